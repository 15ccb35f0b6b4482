//! What chapters share: copies of code, and links to each other's cells.

use super::{has_tag, root, source};
use crate::common::notebooks::{chapters, read_notebook};
use serde_json::Value;
use std::collections::BTreeMap;

/// The cells of each chapter, by the name of its file.
fn book() -> BTreeMap<String, Vec<Value>> {
    let chapter = |path: std::path::PathBuf| {
        let cells = read_notebook(&path)["cells"].as_array().unwrap().clone();
        (path.file_name().unwrap().to_str().unwrap().to_owned(), cells)
    };
    chapters().into_iter().map(chapter).collect()
}

/// Code without comments, indentation, blank lines, and the lines that only group definitions.
fn bare(code: &str) -> String {
    let lines = code.lines().map(|line| line.split("//").next().unwrap().trim());
    lines
        .filter(|line| !["", "}", "data! {"].contains(line))
        .flat_map(|line| [line, "\n"])
        .collect()
}

fn file(name: &str) -> String {
    std::fs::read_to_string(root().join("notebooks").join(name)).unwrap()
}

#[test]
fn a_shared_file_is_the_code_that_an_earlier_chapter_shows() {
    let book = book();
    for (name, chapter, ids) in [
        ("shared/ring.rs", "04-placement.ipynb", "hash-ring"),
        ("shared/register.rs", "05-quorums.ipynb", "register-state coordinator words register"),
        ("shared/goals.rs", "05-quorums.ipynb", "anomalies"),
    ] {
        let cells = book[chapter].iter().filter(|cell| ids.split(' ').any(|id| cell["id"] == id));
        let shown: String = cells.map(|cell| bare(&source(cell))).collect();
        assert!(shown.contains(&bare(&file(name))), "{name}");
    }
}

#[test]
fn a_method_of_the_store_is_shown_as_its_file_has_it() {
    let mut compared = 0;
    for (name, cells) in book() {
        let Some(loading) =
            cells.iter().map(source).find(|it| it.contains(":load shared/gateway.rs"))
        else {
            continue;
        };
        let files = loading.lines().filter_map(|line| line.strip_prefix(":load "));
        let store = bare(&files.map(file).collect::<String>());

        let is_shown =
            |cell: &&Value| has_tag(cell, &["algorithm"]) && !has_tag(cell, &["exercise"]);
        let shown: String =
            cells.iter().filter(is_shown).map(|it| format!("\n{}", source(it))).collect();
        for block in shown.split("\nimpl ").skip(1).filter_map(|it| it.split("\n}").next()) {
            let (head, methods) = block.split_once('\n').unwrap();
            if store.contains(&format!("impl {head}")) {
                for method in methods.split("\n    }").map(bare) {
                    assert!(store.contains(&method), "{name}: {method}");
                }
                compared += 1;
            }
        }
    }
    assert!(compared > 0);
}

#[test]
fn a_link_to_a_cell_of_a_chapter_finds_it() {
    let book = book();
    for (name, cells) in &book {
        for text in cells.iter().filter(|cell| cell["cell_type"] == "markdown").map(source) {
            let targets = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
            for (chapter, id) in targets.filter_map(|it| it.split_once("#cell-id=")) {
                let Some(cells) = book.get(chapter) else { continue };
                assert!(cells.iter().any(|cell| cell["id"] == id), "{name}: {chapter} has no {id}");
            }
        }
    }
}
