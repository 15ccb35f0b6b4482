//! What the second release offered still works.

use crate::common::notebooks::notebook_of;
use crate::common::{jupyter, pillars};
use crate::earlier::{SECOND, files_in, files_of, notebooks_and_assignments_run, passes};

#[test]
#[ignore = "older: needs git's history"]
fn notebooks_run() {
    notebooks_and_assignments_run(SECOND);
}

#[test]
#[ignore = "older: needs git's history"]
fn examples_of_the_guides_run() {
    let folder = files_of(SECOND, "guides");
    // This row shows the refusal of a closure in a variable, which is allowed now.
    let guide = folder.join("docs/students.md");
    let text = std::fs::read_to_string(&guide).unwrap();
    // A false claim is shown as a result. The name and the text of its error, which scripts read, are the same.
    let text = text.replace("Panic: claim failed", "✗ claim failed");
    let rows = text.split_inclusive('\n').filter(|row| !row.contains("it is a closure"));
    std::fs::write(guide, rows.collect::<String>()).unwrap();

    let clients = folder.join("tests/clients");
    passes(jupyter("python").arg(clients.join("test_guide.py")));
    passes(jupyter("python").arg(clients.join("test_polars.py")).args(["-k", "guide"]));
}

/// Each example in the documentation of the models and the library is a cell.
#[test]
#[ignore = "older: needs git's history"]
fn examples_of_the_help_run() {
    let folder = files_of(SECOND, "examples");
    let sources = ["src/models", "src/pillars"].map(|it| files_in(&folder.join(it), "rs"));
    let mut cells = vec![];
    for file in sources.concat() {
        let text = std::fs::read_to_string(file).unwrap().replace("pillars_models::", "pillars::");
        let lines = text.lines().map(str::trim_start);
        let docs = lines.filter_map(|it| it.strip_prefix("///").or(it.strip_prefix("//!")));
        let docs: Vec<&str> = docs.map(|line| line.trim_start().trim_start_matches("# ")).collect();
        let docs = docs.join("\n");
        // An example with a word after its fence, such as `text` or `no_run`, is not run.
        let examples = docs.split("```").skip(1).step_by(2).filter(|it| it.starts_with('\n'));
        cells.extend(examples.map(|example| format!("let _ = {{{example}}};")));
    }
    assert!(cells.len() > 200, "{} examples", cells.len());
    let notebook = folder.join("examples.ipynb");
    let cells: Vec<&str> = cells.iter().map(String::as_str).collect();
    std::fs::write(&notebook, notebook_of(&cells)).unwrap();
    passes(pillars().arg("run").arg(notebook));
}
