//! The notebooks are tidy, and the exercises of the project can be solved. tests/clients/chapters runs the chapters.

use crate::common::notebooks::{chapters, read_notebook};
use crate::common::{pillars, scratch, shown};
use std::path::Path;

#[test]
fn the_chapters_and_the_exercises_are_easy_to_read() {
    let exercises = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks/exercises/source");
    let ran = pillars().arg("lint").args(chapters()).arg(exercises).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
}

#[tier::run]
fn all_notebooks_are_formatted() {
    let notebooks = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks");
    let folders = ["exercises/source", "labs", "store"].map(|folder| notebooks.join(folder));
    let ran = pillars().args(["fmt", "--check"]).args(chapters()).args(folders).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
}

#[tier::full(chapters)]
fn the_steps_of_the_store_show_what_is_saved_and_the_solved_ones_pass() {
    let store = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks/store");
    let ran = pillars().arg("check").arg(&store).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));

    let solved = store.join("solved");
    for step in std::fs::read_dir(&solved).unwrap() {
        let name = step.unwrap().file_name();
        let notebook = read_notebook(&solved.join(&name));
        let cells = notebook["cells"].as_array().unwrap().iter().filter(|cell| is_exercise(cell));
        // A cell that only defines something shows nothing.
        let said: Vec<String> = cells.map(shown_by).filter(|said| !said.is_empty()).collect();
        assert!(!said.is_empty(), "{name:?} has no exercise");
        assert!(said.iter().all(|said| said.starts_with('✓')), "{name:?}: {said:?}");
    }
}

/// A student runs all cells of a step, and then goes back and solves the exercises in order. The starters of the later
/// exercises are then already defined, and must not make a right answer fail.
#[tier::full(chapters)]
fn the_steps_of_the_store_can_be_solved_after_all_cells_have_run() {
    let store = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks/store");
    let (folder, out) = (scratch("steps"), scratch("steps-solved"));
    std::os::unix::fs::symlink(store.join("solved"), folder.join("solved")).unwrap();
    // In these steps a later exercise changes a function that earlier ones use.
    for name in ["2-election.ipynb", "6-membership.ipynb"] {
        let mut notebook = read_notebook(&store.join(name));
        let solved = read_notebook(&store.join("solved").join(name));
        let cells = notebook["cells"].as_array_mut().unwrap();
        let handed_out = cells.len();
        let again = solved["cells"].as_array().unwrap().iter().skip_while(|it| !is_exercise(it));
        for (place, mut cell) in again.cloned().enumerate() {
            // The solved steps load their neighbours, and the others load the folder `solved`.
            if cell["id"] == "load" {
                cell = cells.iter().find(|it| it["id"] == "load").unwrap().clone();
            }
            cell["id"] = format!("again-{place}").into();
            cells.push(cell);
        }
        let path = folder.join(name);
        std::fs::write(&path, notebook.to_string()).unwrap();
        let ran = pillars().arg("run").arg("--output-dir").arg(&out).arg(&path).output().unwrap();
        assert!(ran.status.success(), "{}", shown(&ran));
        let notebook = read_notebook(&out.join(name));
        for cell in &notebook["cells"].as_array().unwrap()[handed_out..] {
            let said = shown_by(cell);
            assert!(!said.starts_with('○'), "{name:?}: {said}");
        }
    }
}

fn is_exercise(cell: &serde_json::Value) -> bool {
    super::has_tag(cell, &["exercise"])
}

/// The text of a cell's last output.
fn shown_by(cell: &serde_json::Value) -> String {
    let output = cell["outputs"].as_array().and_then(|outputs| outputs.last());
    let text = output.map(|output| &output["data"]["text/plain"]);
    match text {
        Some(serde_json::Value::Array(lines)) => {
            lines.iter().filter_map(serde_json::Value::as_str).collect()
        }
        Some(serde_json::Value::String(text)) => text.clone(),
        _ => String::new(),
    }
}
