//! `pillars chapters`: copies for readers.

use crate::common::notebooks::{chapters, read_notebook, without_pngs};
use crate::common::{bare_pillars, scratch, shown};
use serde_json::Value;
use std::fs;
use std::path::Path;

fn copy(folder: &Path, options: &[&str]) -> String {
    let ran = bare_pillars().arg("chapters").arg(folder).args(options).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
    shown(&ran)
}

/// One field of each code cell.
fn of_code(notebook: &Path, field: &str) -> Vec<Value> {
    let notebook = read_notebook(notebook);
    let cells = notebook["cells"].as_array().unwrap().iter();
    cells.filter(|cell| cell["cell_type"] == "code").map(|cell| cell[field].clone()).collect()
}

#[test]
fn a_copy_gives_no_result_away_and_then_shows_what_the_original_shows() {
    let folder = scratch("copy");
    copy(&folder, &[]);
    for chapter in chapters() {
        let copy = folder.join(chapter.file_name().unwrap());
        let text = fs::read_to_string(&copy).unwrap();
        assert!(!text.contains("\"output_type\""), "{}", copy.display());
        assert!(of_code(&copy, "execution_count").iter().all(Value::is_null));
        assert!(text.contains("spoilers/"), "{} has its claims", copy.display());
        assert!(!text.contains("fn answer_key"), "{} shows its key", copy.display());
    }
    let (name, sentence) = ("00-pillars.ipynb", "A second look cuts the time by three quarters");
    let code = |notebook: &Path| Value::from(of_code(notebook, "source")).to_string();
    let (original, copy) = (&chapters()[0], folder.join(name));
    assert!(code(original).contains(sentence) && !code(&copy).contains(sentence));
    let checks = |notebook| code(notebook).matches("claim(").count();
    assert!(checks(&copy) < checks(original), "the numbers in claims give results away too");
    let unfolded = fs::read_to_string(folder.join("02-load-balancing.ipynb")).unwrap();
    assert!(unfolded.contains("<summary>The explanation</summary>"));

    let ran = bare_pillars().args(["run", "--in-place"]).arg(&copy).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
    let outputs =
        |notebook| without_pngs(&format!("{:#}", Value::from(of_code(notebook, "outputs"))));
    assert!(outputs(&copy) == outputs(original));
}

#[test]
fn a_copy_with_results_does_not_look_as_if_it_had_run_and_no_file_is_replaced() {
    let folder = scratch("copy-with-results");
    fs::write(folder.join("01-queueing.ipynb"), "mine").unwrap();
    std::os::unix::fs::symlink("elsewhere", folder.join("05-quorums.ipynb")).unwrap();
    let said = copy(&folder, &["--with-results"]);
    assert!(said.contains("are unchanged: 2;"), "{said}");
    assert_eq!(fs::read_to_string(folder.join("01-queueing.ipynb")).unwrap(), "mine");
    assert!(folder.join("05-quorums.ipynb").is_symlink() && !folder.join("exercises").exists());

    let text = fs::read_to_string(folder.join("00-pillars.ipynb")).unwrap();
    let counts: Vec<_> = text.lines().filter(|line| line.contains("\"execution_count\"")).collect();
    assert!(counts.len() > 3 && counts.iter().all(|line| line.contains("null")));
    assert!(text.contains("image/png") && !text.contains("spoilers/"));
}

#[test]
fn a_copy_has_no_solved_step_unless_some_are_asked_for() {
    let folder = scratch("copy-solutions");
    let notebooks = |part: &str| {
        let entries = fs::read_dir(folder.join(part)).into_iter().flatten();
        let paths = entries.map(|entry| entry.unwrap().path());
        paths.filter(|path| path.is_file()).collect::<std::collections::BTreeSet<_>>()
    };
    let update = || assert!(bare_pillars().arg("update").arg(&folder).status().unwrap().success());
    update();
    assert!(!copy(&folder, &["--with-results"]).contains("has solutions"));
    assert!(folder.join("store/3-log.ipynb").exists() && !folder.join("store/solved").exists());

    // Each step has a choice between the solution and a file that the student has.
    let steps = notebooks("store");
    let cells = steps.iter().flat_map(|step| of_code(step, "source"));
    let loaded = cells.flat_map(|cell| cell.as_array().unwrap().clone()).filter_map(|line| {
        let files = line.as_str()?.trim().strip_prefix(":load ")?;
        let (solved, own) = files.split_once(" or ").unwrap();
        assert!(steps.contains(&folder.join("store").join(own)), "{own}");
        Some(folder.join("store").join(solved))
    });
    copy(&folder, &["--with-results", "--solutions", "loaded"]);
    update();
    assert_eq!(notebooks("store/solved"), loaded.collect());

    copy(&folder, &["--with-results", "--solutions", "all"]);
    assert_eq!(notebooks("store/solved").len(), steps.len());
    let said = copy(&folder, &["--with-results"]);
    assert!(said.contains("store/solved was there already and has solutions"), "{said}");
}
