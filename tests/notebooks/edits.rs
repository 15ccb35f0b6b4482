//! What `pillars accept` saves for the edits of a notebook, and what these leave behind.

use crate::common::notebooks::{notebook_of, read_notebook};
use crate::common::{pillars, scratch, shown};
use serde_json::{Value, json};
use std::fs;
use std::path::PathBuf;

/// Accepts and checks a notebook with an edit of its first cell. Returns its folder, and what its last cell then shows.
fn accepted(name: &str, cells: &[&str], [old, new]: [&str; 2], tags: &[&str]) -> (PathBuf, Value) {
    let (folder, last) = (scratch(name), cells.len() - 1);
    let mut notebook: Value = serde_json::from_str(&notebook_of(cells)).unwrap();
    let edit =
        json!({ "cell": "cell-0", "old": old, "new": new, "runs": [format!("cell-{last}")] });
    notebook["cells"][last]["metadata"] = json!({ "tags": tags, "pillars": { "edits": [edit] } });
    fs::write(folder.join("a.ipynb"), notebook.to_string()).unwrap();

    for command in [&["accept"][..], &["check", "--edits"]] {
        let ran = pillars().args(command).arg(folder.join("a.ipynb")).output().unwrap();
        assert!(ran.status.success(), "{}", shown(&ran));
    }
    let saved = read_notebook(&folder.join("broken/a.json"));
    (folder, saved["edits"][0]["cells"][0]["outputs"][0]["data"]["text/plain"].clone())
}

#[tier::run]
fn an_edit_reaches_its_result_through_other_cells() {
    let cells =
        ["let quorum = 3;", "let overlaps = 2 * quorum > 5;", "assert!(overlaps);", "overlaps"];
    assert_eq!(accepted("edit-between", &cells, ["3", "2"], &[]).1, "false");
}

#[tier::run]
fn a_deleted_method_is_gone() {
    let method = "impl Store { fn quorum(&self) -> u32 { 3 } }";
    let rule = "trait Rule { fn quorum(&self) -> u32 { 1 } } struct Store; impl Rule for Store {}";
    let cells = [&format!("{rule} {method}"), "Store.quorum()"];
    assert_eq!(accepted("edit-deletes", &cells, [method, ""], &[]).1, "1");
}

#[tier::run]
fn the_files_are_those_of_the_sound_code() {
    let write = r#"std::fs::write("result", &n)?;
        std::fs::create_dir_all(&n)?;
        std::fs::write(format!("{n}/result"), &n)?;
        if n == "2" || !std::fs::exists("first")? { std::fs::write("first", &n)? }
        std::process::Command::new("cp").args(["result", "copy"]).status()?;"#;
    let (folder, _) = accepted("edit-writes", &["let n = 3.to_string();", write], ["3", "2"], &[]);
    for file in ["result", "3/result", "first", "copy"] {
        assert_eq!(fs::read_to_string(folder.join(file)).unwrap(), "3", "{file}");
    }
    assert!(!folder.join("2").exists());
}

#[tier::run]
fn an_ignored_output_is_saved_but_not_compared() {
    let cells = ["let n = 3;", "(n, std::time::SystemTime::now())"];
    let (_, saved) = accepted("edit-ignored", &cells, ["3", "2"], &["nbval-ignore-output"]);
    assert!(saved.as_str().unwrap().starts_with("(2,"), "{saved}");
}
