//! Each cell in the chapters of an earlier release gives either its saved output or the corrected output that is pinned.
//!
//! `pillars check` decides which cells differ from their saved outputs. `corrected/COMMIT.txt` must have a line for exactly
//! these cells, with a digest of the present output. When you have corrected a result on purpose, describe the correction
//! in the changelog, renew the pins, and read their diff:
//!
//! ```text
//! RENEW_PINS=1 cargo test --test release -- --ignored chapters_give_their_saved_outputs
//! ```

use crate::common::notebooks::read_notebook;
use crate::common::{pillars, shown};
use crate::digest::{digest_of, text_of};
use crate::earlier::{files_in, files_of, passes, record_current_versions};
use serde_json::{Value, json};
use similar::TextDiff;
use std::fs;
use std::path::Path;

const HEADER: &str = "\
# The cells whose outputs differ from those that this release saved. tests/release/pins.rs says how to renew this file.
# Each line has a chapter, a cell's id, a digest of its whole present output, and the first change in its text.
";

/// Runs the chapters of a release once. A chapter also fails if a cell does not compile, or if a claim no longer holds.
pub fn check_chapters(commit: &str) {
    let folder = files_of(commit, &format!("chapters-{commit}"));
    let (notebooks, executed) = (folder.join("notebooks"), folder.join("executed"));
    let mut chapters = files_in(&notebooks, "ipynb");
    chapters.retain(|path| path.parent() == Some(&notebooks));
    assert!(chapters.len() > 35, "{chapters:?}");
    passes(pillars().args(["run", "--output-dir"]).arg(&executed).args(&chapters));

    let present: String = chapters.iter().map(|chapter| pins_of(chapter, &executed)).collect();
    let present = format!("{HEADER}{present}");
    let file = format!("{}/tests/release/corrected/{commit}.txt", env!("CARGO_MANIFEST_DIR"));
    if std::env::var("RENEW_PINS").is_ok_and(|value| value == "1") {
        fs::write(&file, &present).unwrap();
    }

    let pinned = fs::read_to_string(&file).unwrap_or_default();
    assert!(
        pinned == present,
        "the chapters of {commit} no longer give the outputs that {file} pins (-), but others (+):\n{}\n\
         The reports of `pillars check` are in {}. If the change is right, run this test with RENEW_PINS=1.",
        TextDiff::from_lines(&pinned, &present).unified_diff().context_radius(0),
        executed.display()
    );
}

/// A line for each cell that `pillars check` finds changed in the chapter's copy in the folder `executed`.
fn pins_of(chapter: &Path, executed: &Path) -> String {
    let copy = executed.join(chapter.file_name().unwrap());
    mark_as_executed(&copy);
    record_current_versions(chapter);

    let junit = copy.with_extension("xml");
    let mut check = pillars();
    check.arg("check").arg(chapter).arg("--executed").arg(executed).arg("--junit").arg(&junit);
    let checked = check.output().unwrap();
    let report = shown(&checked);
    fs::write(copy.with_extension("txt"), &report).unwrap();
    let junit = fs::read_to_string(junit).unwrap_or_default();
    let failures = failed_cases(&junit);
    assert_eq!(checked.status.success(), failures.is_empty(), "{report}");

    let (saved, present) = (read_notebook(chapter), read_notebook(&copy));
    let name = chapter.file_stem().unwrap().display();
    let mut lines = String::new();
    for failure in failures {
        let is_named = |cell: &Value| failure.ends_with(&format!("(id {})", id_of(cell)));
        let Some(index) = saved["cells"].as_array().unwrap().iter().position(is_named) else {
            panic!("only the output of a cell can be pinned, but `{failure}` has failed: {report}");
        };
        let (saved, present) = (&saved["cells"][index], &present["cells"][index]);
        let change = first_change(&text_of(saved), &text_of(present));
        lines += &format!("{name} {} {} {change}\n", id_of(saved), digest_of(present));
    }
    lines
}

fn id_of(cell: &Value) -> &str {
    cell["id"].as_str().unwrap()
}

/// `check --executed` asks for the record that Jupyter's tools leave in each cell that they run.
fn mark_as_executed(path: &Path) {
    let mut notebook = read_notebook(path);
    for cell in notebook["cells"].as_array_mut().unwrap() {
        if cell["execution_count"].is_number() {
            cell["metadata"]["execution"] = json!({ "shell.execute_reply": "" });
        }
    }
    fs::write(path, notebook.to_string()).unwrap();
}

/// The names of the test cases in JUnit XML that have not passed.
fn failed_cases(junit: &str) -> Vec<&str> {
    let cases = junit.split("<testcase name=\"").skip(1);
    let failed = cases.filter(|case| case.contains("<failure") || case.contains("<error"));
    failed.map(|case| case.split('"').next().unwrap()).collect()
}

/// A few words of both texts around their first difference, so that a reader of the pins sees what was corrected.
fn first_change(saved: &str, present: &str) -> String {
    let [saved, present] = [saved, present].map(|text| Vec::from_iter(text.split_whitespace()));
    if saved == present {
        return "(the same text)".to_owned();
    }

    let common = saved.iter().zip(&present).take_while(|(one, other)| one == other).count();
    let [saved, present] = [saved, present].map(|words| {
        let start = common.saturating_sub(2);
        words[start..words.len().min(start + 6)].join(" ")
    });
    format!("`{saved}` is now `{present}`")
}
