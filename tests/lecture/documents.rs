//! Reading and writing a notebook's file, and the edits that its metadata states.

use std::path::Path;

use pillars_lecture::Lecture;
use pillars_lecture::document::Document;
use pillars_lecture::edits::{self, Edit, Saved};
use serde_json::{Value, json};

use super::support::*;

fn parsed(root: &Value) -> pillars_lecture::Result<Document> {
    Document::parse(Path::new("x.ipynb"), &root.to_string())
}

#[test]
fn what_jupyter_reads_is_read() {
    let cell = |id| with(code(id, "1", ""), json!({"scrolled": "auto"}));
    let mut cells = vec![cell("a"), cell("a"), cell("cell-2")];
    cells[2].as_object_mut().unwrap().remove("id");
    let metadata = json!({"authors": [{"email": "a@example.org"}], "kernelspec": {"name": "pillars", "display_name": "Rust"}});

    let document =
        parsed(&json!({"cells": cells, "metadata": metadata, "nbformat": 4, "nbformat_minor": 6}))
            .unwrap();
    assert_eq!(ids(document.cells()), ["a", "cell-2", "cell-3"]);
    assert_eq!(document.cells()[0]["metadata"]["scrolled"], "auto");
    assert_eq!(document.root()["nbformat_minor"], 6);
}

#[test]
fn a_damaged_cell_is_named() {
    for (field, value, said) in [
        ("cell_type", json!(null), "has no `cell_type`"),
        ("cell_type", json!("text"), "has the unknown type `text`"),
        ("source", json!(["1", 2]), "has no text `source`"),
        ("metadata", json!([]), "has no object `metadata`"),
        ("outputs", json!({}), "has no list `outputs`"),
        ("id", json!("a\nb"), "has an invalid `id`"),
    ] {
        let cell = json!({"cell_type": "code", "metadata": {}, "source": "1", "outputs": []});
        let mut cells = [cell.clone(), cell];
        cells[1][field] = value;
        let root = json!({"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 4});
        assert_has(refusal(parsed(&root)), &format!("notebook: cell 2 {said};"));
    }
}

/// Otherwise a notebook would change whenever Jupyter and Pillars take turns in saving it.
#[test]
fn numbers_and_lines_are_written_as_python_writes_them() {
    let written = |cell: Value| {
        let text = String::from_utf8(notebook(&[cell]).bytes()).unwrap();
        (serde_json::from_str::<Value>(&text).unwrap()["cells"][0]["source"].take(), text)
    };
    for number in [
        "1.0",
        "0.1",
        "1e+16",
        "1000000000000000.0",
        "1.5e-05",
        "0.0001",
        "-2.5e+300",
        "222222222222444.22",
    ] {
        let cell = with(prose("a", ""), json!({"x": number.parse::<f64>().unwrap()}));
        assert_has(written(cell).1, &format!("\"x\": {number}\n"));
    }
    for lines in
        [&[][..], &["a"], &["a\r\n", "b\r", "c"], &["a\n", "\n", "b"], &["a\u{2028}", "b\u{c}"]]
    {
        assert_eq!(written(prose("a", &lines.concat())).0, json!(lines));
    }
}

#[test]
fn an_edit_names_one_place() {
    let edit = |stated: Value| {
        let cell = with(code("a", "x + x - y", ""), json!({"pillars": {"edits": [stated]}}));
        Edit::all(&notebook(&[cell])).map(|mut edits| edits.remove(0).source)
    };
    assert_eq!(edit(json!({"cell": "a", "old": " - y", "new": ""})).unwrap(), "x + x");
    for (stated, told) in [
        (json!({"cell": "a", "old": "x", "new": ""}), "occurs 2 times"),
        (json!({"cell": "b", "old": "y", "new": ""}), "no code cell has the id \"b\""),
        (json!({"cell": "a", "old": "y"}), "needs the text `new`"),
        (json!({"cell": "a", "old": "y", "new": "", "runs": "a"}), "must be a list"),
    ] {
        assert_has(refusal(edit(stated)), told);
    }
}

#[test]
fn the_saved_outputs_of_edits_notice_a_changed_file() {
    for changed in ["shared/ring.rs", "shared/node.rs", "data/runs/1.csv"] {
        let folder = Folder::new();
        let file = folder.write(
            "a.ipynb",
            json_of(&[code("a", ":load shared/ring.rs\nread(\"data/runs\")", "")]),
        );
        for (name, text) in [
            ("shared/ring.rs", "mod node;\n"),
            ("shared/node.rs", "\n"),
            ("data/runs/1.csv", "1\n"),
        ] {
            folder.write(name, text);
        }
        let lecture = Lecture::open(&file).unwrap();
        folder
            .write(edits::file_of(&file), edits::to_save(&lecture, vec![], &[].into()).to_string());

        replace(&folder.path.join(changed), "\n", "\r\n");
        assert_eq!(Saved::of(&lecture).changed_input, None);
        replace(&folder.path.join(changed), "\n", "\n2");
        assert_eq!(Saved::of(&lecture).changed_input.as_deref(), Some(changed));
    }
}
