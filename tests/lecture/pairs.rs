//! A text and its notebook are one lecture.

use std::fs;
use std::path::PathBuf;

use pillars_lecture::Lecture;
use pillars_lecture::document::Document;
use pillars_lecture::pair::{self, Keep};
use serde_json::{Value, json};

use super::support::*;

const TEXT: &str =
    "# A ring\n\n```rust\n//| label: key\nlet key = 21;\n```\n\n## Messages\n\nCount them.\n";

/// The folder, the text and the notebook.
fn accepted() -> (Folder, PathBuf, PathBuf) {
    let folder = Folder::new();
    let text = folder.write("ring.md", TEXT);
    let notebook = accept(&text).unwrap().path;
    (folder, text, notebook)
}

fn edit(notebook: &PathBuf, change: impl FnOnce(&mut Vec<Value>)) {
    let mut document = Document::open(notebook).unwrap();
    change(document.root_mut()["cells"].as_array_mut().unwrap());
    fs::write(notebook, document.bytes()).unwrap();
}

type Change = fn(&mut Vec<Value>);

#[test]
fn a_changed_text_must_be_accepted() {
    let (_folder, text, notebook) = accepted();
    replace(&text, "A ring", "Her ring");
    assert_has(refusal(Lecture::open(&notebook)), "ring.md has changed since");
    assert_eq!(source(&accept(&text).unwrap().cells()[0]), "# Her ring");
    Lecture::open(&notebook).unwrap();
}

#[test]
fn what_is_typed_into_the_notebook_is_neither_dropped_nor_published() {
    let changes: [Change; 6] = [
        |cells| cells[0]["source"] = json!("# Her ring"),
        |cells| cells[1]["metadata"]["tags"] = json!(["private"]),
        |cells| cells[2]["metadata"]["pillars"]["questions"] = json!([{"name": "n", "answer": 2}]),
        |cells| cells.push(prose("more", "More.")),
        |cells| _ = cells.pop(),
        |cells| cells.swap(1, 2),
    ];
    for (change, is_text_changed) in changes.into_iter().flat_map(|it| [(it, false), (it, true)]) {
        let (_folder, text, notebook) = accepted();
        edit(&notebook, change);
        if is_text_changed {
            replace(&text, "A ring", "His ring");
        }
        assert_has(refusal(Lecture::open(&notebook)), "was edited");
        assert_has(refusal(accept(&text)), "--keep text");
        assert_eq!(pair::to_accept(&text, Some(Keep::Text)).unwrap().cells().len(), 3);
    }
}

#[test]
fn an_edit_that_was_copied_into_the_text_is_accepted() {
    let (_folder, text, notebook) = accepted();
    replace(&notebook, "A ring", "Her ring");
    replace(&text, "A ring", "Her ring");
    replace(&text, "Count them", "Count all");
    accept(&text).unwrap();
}

#[test]
fn stepping_through_the_notebook_or_stripping_it_is_no_edit() {
    let changes: [Change; 4] = [
        |cells| cells.push(code("new", "", "")),
        |cells| cells[1]["outputs"] = json!([printed("21")]),
        |cells| {
            let view = [
                ("editable", json!(true)),
                ("tags", json!([])),
                ("slideshow", json!({"slide_type": ""})),
                ("scrolled", json!(true)),
            ];
            view.into_iter().for_each(|(name, value)| cells[1]["metadata"][name] = value);
        },
        |cells| cells.iter_mut().zip(["0", "1", "2"]).for_each(|(cell, id)| cell["id"] = json!(id)),
    ];
    for change in changes {
        let (_folder, text, notebook) = accepted();
        edit(&notebook, change);
        replace(&text, "Count them", "Count all");
        assert_eq!(ids(accept(&text).unwrap().cells())[1], "key");
    }
}

#[test]
fn a_notebook_whose_text_is_gone_is_not_published_until_it_is_kept() {
    let (_folder, text, notebook) = accepted();
    fs::rename(&text, text.with_file_name("rings.md")).unwrap();
    assert_has(refusal(Lecture::open(&notebook)), "which is missing");

    fs::write(&notebook, pair::to_accept(&notebook, Some(Keep::Notebook)).unwrap().bytes())
        .unwrap();
    Lecture::open(&notebook).unwrap();
}

#[test]
fn a_notebook_of_the_same_name_is_not_replaced() {
    let (_folder, text, notebook) = accepted();
    fs::write(&notebook, json_of(&[code("a", "1", "")])).unwrap();
    assert_has(refusal(accept(&text)), "was not made from");
    fs::write(&notebook, "<<<<<<< HEAD").unwrap();
    assert_has(refusal(accept(&text)), "ring.ipynb");
}

/// `tests/release/stored` has this pair as `pillars accept` left it in 3837a991.
#[test]
fn a_pair_of_version_1_agrees_and_keeps_its_ids_and_its_edits() {
    let stored = || {
        let folder = Folder::new();
        let copy = |name| {
            folder
                .write(name, fs::read(in_checkout("tests/release/stored/pair").join(name)).unwrap())
        };
        (copy("ring.md"), copy("ring.ipynb"), folder)
    };

    let (text, notebook, _folder) = stored();
    let before = Document::open(&notebook).unwrap();
    Lecture::open(&notebook).unwrap().public().unwrap();
    replace(&text, "How many", "So how many");
    let after = accept(&text).unwrap();
    assert_eq!(ids(after.cells()), ids(before.cells()));
    assert_eq!(after.metadata()[pair::RECORD]["version"], 2);

    let changes: [Change; 2] = [
        |cells| cells[0]["source"] = json!("# Her ring"),
        |cells| cells[0]["metadata"]["pillars"]["questions"] = json!([{"name": "n", "answer": 2}]),
    ];
    for change in changes {
        let (text, notebook, _folder) = stored();
        edit(&notebook, change);
        replace(&text, "How many", "So how many");
        assert_has(refusal(accept(&text)), "was edited");
    }
}
