//! What chapters share: copies of code, and links to each other's cells.

use crate::common::notebooks::{chapters, read_notebook};
use crate::source;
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

/// The code of these cells of a chapter, without comments and blank lines.
fn lines(cells: &[Value], ids: &[&str]) -> Vec<String> {
    let chosen = cells.iter().filter(|cell| ids.iter().any(|id| cell["id"] == *id));
    let code = chosen.map(source).collect::<Vec<_>>().join("\n");
    let lines = code.lines().map(|line| line.split("//").next().unwrap().trim());
    lines.filter(|line| !line.is_empty()).map(str::to_owned).collect()
}

#[test]
fn a_collapsed_copy_is_the_code_that_an_earlier_chapter_shows() {
    let book = book();
    let of = |number: &str, ids: &[&str]| {
        let found = book.iter().find(|(name, _)| name.starts_with(&format!("{number}-")));
        let code = lines(found.unwrap().1, ids);
        assert!(!code.is_empty(), "chapter {number} has no {ids:?}");
        code
    };
    let store = ["replicas", "service-nodes"];
    for chapter in ["09b", "10", "10b", "11", "11d", "13"] {
        assert_eq!(of(chapter, &store), of("09", &store), "the store of chapter {chapter}");
    }
    // The store's Raft adds the lines for its disk.
    let mut raft = of("09", &["replicas"]);
    raft.retain(|line| !line.starts_with("self.save"));
    let raft = raft.join("\n");
    let handlers = "candidate ballot voter winner sender receiver consistency follower commitment";
    for handler in handlers.split(' ') {
        for method in of("07a", &[handler]).join("\n").split("\nfn ").skip(1) {
            assert!(raft.contains(method.trim_end_matches(['}', '\n'])), "Raft's {method}");
        }
    }
    assert_eq!(of("10", &["monitor"]), of("09b", &["monitor"]));
    for chapter in ["11d", "13"] {
        let shown = of("10", &["monitor", "reconciler", "reconciler-actor"]);
        assert_eq!(of(chapter, &["manager"]), shown, "the reconciler of chapter {chapter}");
    }
    for chapter in ["04a", "06e"] {
        assert_eq!(of(chapter, &["hash-ring"]), of("04", &["hash-ring"]));
    }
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
