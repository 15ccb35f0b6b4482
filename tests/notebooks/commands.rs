//! `pillars run`, `check` and `accept` on small notebooks.

use crate::common::notebooks::{notebook_of, read_notebook};
use crate::common::{pillars, scratch, shown};
use std::collections::BTreeMap;
use std::path::PathBuf;

#[test]
fn check_tells_what_a_notebook_shows_no_longer_and_accept_keeps_what_it_shows() {
    let dir = scratch("check");
    let (notebook, junit) = (dir.join("sum.ipynb"), dir.join("junit.xml"));
    let program = |command: &str| {
        let mut program = pillars();
        program.arg(command).arg(&notebook);
        if command == "check" {
            program.arg("--junit").arg(&junit);
        }
        let ran = program.output().unwrap();
        (ran.status.code(), shown(&ran))
    };
    std::fs::write(&notebook, notebook_of(&["println!(\"{}\", 1 + 1);", "assert!(true)"])).unwrap();
    let (status, said) = program("check");
    assert!(status == Some(1) && said.contains("does not record the versions"), "{said}");
    assert_eq!(program("accept").0, Some(0));
    assert_eq!(program("check").0, Some(0));

    let kept = std::fs::read_to_string(&notebook).unwrap();
    // JupyterLab saves a progress bar that the kernel has erased, with each text as a list of lines.
    let mut watched = read_notebook(&notebook);
    let data = serde_json::json!({ "text/html": [], "text/plain": [] });
    let erased = serde_json::json!({ "output_type": "display_data", "metadata": {}, "data": data });
    watched["cells"][0]["outputs"].as_array_mut().unwrap().insert(0, erased);
    std::fs::write(&notebook, watched.to_string()).unwrap();
    assert_eq!(program("check").0, Some(0));

    std::fs::write(&notebook, kept.replace("\"2\\n\"", "\"3\\n\"")).unwrap();
    let (status, said) = program("check");
    let told = said.contains("cell 1 (id cell-0): the output has changed:\n    -3\n    +2\n");
    assert!(status == Some(1) && told, "{said}");
    let xml = std::fs::read_to_string(&junit).unwrap();
    assert!(xml.contains("failures=\"1\"") && xml.contains("<failure message=\"-3\""), "{xml}");
    let old = kept.replace("\"rustc\": \"1.", "\"rustc\": \"0.");
    std::fs::write(&notebook, &old).unwrap();
    let (status, said) = program("check");
    assert!(status == Some(1) && said.contains("rustc has changed from 0."), "{said}");
    assert_eq!(program("accept").0, Some(0));
    assert_eq!(std::fs::read_to_string(&notebook).unwrap(), kept);

    let failing = notebook_of(&["panic!()"]);
    std::fs::write(&notebook, &failing).unwrap();
    let (status, said) = program("accept");
    assert!(status == Some(1) && said.contains("not changed"), "{said}");
    assert_eq!(std::fs::read_to_string(&notebook).unwrap(), failing);
}

/// The first sweep has 5 points; the chart, the claim and what follows from them need all. The second would be of
/// another factor where the cell that sets it has not come to its end.
#[tier::run]
fn a_sweep_in_parts_gives_the_bytes_of_one_run() {
    let dir = scratch("parts");
    let notebook = dir.join("sweep.ipynb");
    let cells = [
        "const SEED: u64 = 7; let most = 0.0;",
        "let wait = sweep(\"load\", &[0.1, 0.3, 0.5, 0.7, 0.9]).measured(\"simulated\", |rho| \
         Queue::mm1(rho, 1.0).simulate(Trials::new(4, 1000).seed(SEED)).wait);",
        "let (most, _) = with_doubts(|| wait.at(\"simulated\", 0.9));",
        "claim(\"one waits longest at the highest load\", most > wait.at(\"simulated\", 0.1));",
        "wait.chart(\"mean wait\")",
        "let twice = sweep(\"factor\", &[2.0]).measured(\"of the longest\", |factor| \
         Estimate::of(&[factor * most; 2]));",
    ];
    std::fs::write(&notebook, notebook_of(&cells)).unwrap();
    let run = |folder: &str, more: &[&str]| {
        let mut program = pillars();
        program.arg("run").arg(&notebook).arg("--parts").arg(dir.join(folder)).args(more);
        let ran = program.output().unwrap();
        (ran.status.code(), shown(&ran))
    };
    for index in ["1", "0"] {
        let (status, said) = run("parts", &["--index", index, "--of", "2"]);
        let left = "skipped cells that need other parts: cell 3 (id cell-2), cell 4 (id cell-3), cell 5 (id cell-4)";
        assert!(status == Some(0) && said.contains(left), "{said}");
    }
    for folder in ["parts", "whole"] {
        let (status, said) = run(folder, &[]);
        assert!(status == Some(0) && !said.contains("skipped"), "{said}");
    }
    let whole = |folder: &str| {
        let files = std::fs::read_dir(dir.join(folder)).unwrap().map(|file| file.unwrap().path());
        let files = files.filter(|file| !file.to_string_lossy().contains(".part-"));
        let named =
            |file: PathBuf| (file.file_name().unwrap().to_owned(), std::fs::read(file).unwrap());
        let files: BTreeMap<_, _> = files.map(named).collect();
        assert_eq!(files.len(), 2, "{:?}", files.keys());
        files
    };
    assert!(whole("parts") == whole("whole"));
    let (status, said) = run("parts", &["--index", "2", "--of", "2"]);
    assert!(status == Some(1) && said.contains("choose an --index from 0 to 1"), "{said}");
}

#[tier::run]
fn a_run_says_which_points_it_reuses_but_the_notebook_does_not() {
    let dir = scratch("reused");
    let (notebook, parts) = (dir.join("sweep.ipynb"), dir.join("parts"));
    let cells = [
        "let factor: f64 = std::env::var(\"FACTOR\")?.parse()?;",
        "let line = sweep(\"x\", &[1.0, 2.0, 3.0]).measured(\"y\", |x| Estimate::of(&[factor * x; 2]));",
        "claim(\"the slope is the factor\", line.at(\"y\", 1.0) == factor);",
    ];
    std::fs::write(&notebook, notebook_of(&cells)).unwrap();
    let run = |factor: &str, more: &[&str]| {
        let mut program = pillars();
        program.arg("run").arg(&notebook).arg("--parts").arg(&parts).args(more);
        let ran = program.env("FACTOR", factor).output().unwrap();
        (ran.status.success(), String::from_utf8(ran.stderr).unwrap())
    };
    let reused = |count: &str| format!("reused {count} points from {}", parts.display());
    let part = ["--index", "0", "--of", "2"];
    let (passed, said) = run("1", &part);
    assert!(passed && !said.contains("points from"), "{said}");
    for (more, count) in [(&part[..], "2 of 2"), (&["--in-place"], "2 of 3")] {
        let (passed, said) = run("1", more);
        assert!(passed && said.contains(&reused(count)), "{said}");
    }
    assert!(!std::fs::read_to_string(&notebook).unwrap().contains("reused"));
    let (passed, said) = run("2", &[]);
    assert!(passed && !said.contains("points from"), "{said}");
}

#[tier::run]
fn saved_points_are_reused_until_a_file_that_they_rest_on_changes() {
    let dir = scratch("changed-data");
    std::fs::create_dir(dir.join("logs")).unwrap();
    let write = |file: &str, text: &str| std::fs::write(dir.join(file), text).unwrap();
    let cells = [
        "fn number(file: &str) -> f64 { std::fs::read_to_string(file).map_or(0.0, |it| it.parse().unwrap()) }
         let early = number(\"early.txt\") + number(\"absent.txt\") + std::fs::read_dir(\"logs\")?.count() as f64;
         let table = Table::read_csv(\"table.csv\")?.column(\"n\")[0];
         let included: f64 = include_str!(\"included.txt\").parse()?;",
        // What a notebook writes is no input.
        "std::fs::create_dir_all(\"out\")?;
         Table::new(\"\").numbers(\"n\", &[table]).write_csv(\"out/copy.csv\")?;
         Chart::new(\"\").save(\"out/chart.svg\")?;",
        "let first = sweep(\"x\", &[1.0, 2.0])
             .measured(\"y\", |_| Estimate::of(&[early + table + included + number(\"inner.txt\"); 2]));",
        "let second = sweep(\"x\", &[1.0]).measured(\"z\", |_| Estimate::of(&[first.at(\"y\", 1.0); 2]));",
        "println!(\"sum {}.\", second.at(\"z\", 1.0) + number(\"later.txt\"));",
    ];
    write("sweep.ipynb", &notebook_of(&cells));
    ["early.txt", "included.txt", "inner.txt", "later.txt"]
        .iter()
        .for_each(|file| write(file, "1"));
    write("table.csv", "n\n1\n");
    let run = |more: &[&str]| {
        let mut program = pillars();
        program.current_dir(&dir).args(["run", "sweep.ipynb", "--parts", "parts"]);
        let ran = program.args(more).output().unwrap();
        assert!(ran.status.success(), "{}", shown(&ran));
        shown(&ran) + &std::fs::read_to_string(dir.join("ran/sweep.ipynb")).unwrap_or_default()
    };
    let expect = |words: [&str; 2]| {
        let said = run(&["--output-dir", "ran"]);
        assert!(words.iter().all(|it| said.contains(it)), "{words:?} in {said}");
    };
    run(&["--index", "0", "--of", "2"]);
    run(&["--index", "1", "--of", "2"]);
    expect(["sum 5.", "reused 2 of 3 points"]);

    write("early.txt", "1");
    write("later.txt", "2");
    expect(["sum 6.", "reused 3 of 3 points"]);
    for (sum, (file, text, named)) in (7..).zip([
        ("early.txt", "2", "early.txt"),
        ("inner.txt", "2", "inner.txt"),
        ("table.csv", "n\n2\n", "table.csv"),
        ("absent.txt", "1", "absent.txt"),
        ("logs/new.log", "", "logs"),
    ]) {
        write(file, text);
        expect([&format!("sum {sum}."), &format!("because `{named}` has changed")]);
    }
    expect(["sum 11.", "reused 3 of 3 points"]);
    write("included.txt", "2");
    expect(["sum 12.", ""]);
}

#[test]
fn a_notebook_that_is_edited_while_it_runs_keeps_the_edit() {
    let dir = scratch("edited");
    let notebook = dir.join("edited.ipynb");
    let edit = "std::fs::write(\"edited.ipynb\", \"by the reader\")?; 6 * 7";
    std::fs::write(&notebook, notebook_of(&[edit])).unwrap();
    let ran = pillars().args(["run", "--in-place"]).arg(&notebook).output().unwrap();
    // Whoever goes on with the notebook would go on with old outputs.
    assert_eq!(ran.status.code(), Some(1));
    assert!(shown(&ran).contains("edited.ran.ipynb"), "{}", shown(&ran));
    assert_eq!(std::fs::read_to_string(&notebook).unwrap(), "by the reader");
    assert!(std::fs::read_to_string(dir.join("edited.ran.ipynb")).unwrap().contains("42"));
}

#[test]
fn outputs_that_nobody_understands_are_replaced_without_a_word() {
    let notebook = scratch("odd").join("odd.ipynb");
    let odd = notebook_of(&["1 + 1"]).replace(
        "\"outputs\":[]",
        "\"outputs\":[{\"output_type\":\"stream\",\"no\":\"text\"},{\"odd\":true}]",
    );
    assert!(odd.contains("odd"));
    std::fs::write(&notebook, odd).unwrap();
    let ran = pillars().args(["run", "--in-place"]).arg(&notebook).output().unwrap();
    assert!(ran.status.success() && !shown(&ran).contains("Warning"), "{}", shown(&ran));
    let run = std::fs::read_to_string(&notebook).unwrap();
    assert!(run.contains("\"text/plain\"") && !run.contains("odd"), "{run}");
}
