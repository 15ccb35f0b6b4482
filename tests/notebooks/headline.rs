//! What the chapters on queues, quorums, CAP and consensus have beyond the others.

use super::{root, source};
use crate::common::notebooks::read_notebook;
use serde_json::Value;

const CHAPTERS: [&str; 7] = [
    "00-pillars",
    "01-queueing",
    "05-quorums",
    "05a-linearizability",
    "06-cap",
    "07-consensus",
    "07a-replicated-log",
];

fn cells(chapter: &str) -> Vec<Value> {
    let notebook = read_notebook(&root().join(format!("notebooks/{chapter}.ipynb")));
    notebook["cells"].as_array().unwrap().clone()
}

fn code(chapter: &str, id: &str) -> String {
    source(cells(chapter).iter().find(|cell| cell["id"] == id).unwrap())
}

#[test]
fn a_moving_picture_follows_the_title_with_nothing_but_collapsed_code_between() {
    for chapter in CHAPTERS {
        let cells = cells(chapter);
        let is_collapsed = |cell: &&Value| cell["metadata"]["jupyter"]["source_hidden"] == true;
        let mut opening = cells[1..].iter().take_while(is_collapsed);
        let moves = |cell: &Value| cell["outputs"].to_string().contains("pillars-motion");
        assert!(opening.any(moves), "{chapter}");
    }
}

#[test]
fn guards_stand_only_in_collapsed_cells() {
    for chapter in CHAPTERS {
        let cells = cells(chapter);
        let guards: Vec<_> = cells.iter().filter(|it| source(it).contains("const _:")).collect();
        assert!(!guards.is_empty(), "{chapter}");
        for cell in guards {
            let is_collapsed = cell["metadata"]["jupyter"]["source_hidden"] == true;
            assert!(is_collapsed, "{chapter}, cell {}", cell["id"]);
        }
    }
}

#[test]
fn ticks_share_a_line_and_an_answer_has_its_explanation_in_its_fold() {
    for chapter in CHAPTERS {
        for cell in cells(chapter) {
            let outputs = cell["outputs"].as_array().into_iter().flatten();
            let ticks = outputs.filter(|it| it.to_string().contains("pillars-claim")).count();
            let is_bare = source(&cell).contains("<b>The answer</b></summary>");
            assert!(ticks <= 1 && !is_bare, "{chapter}, cell {}", cell["id"]);
        }
    }
}

/// Chapter 6 replaces parts of the register in a collapsed cell, and says in its text how they differ.
#[test]
fn the_register_of_chapter_6_adds_only_a_deadline() {
    let original = std::fs::read_to_string(root().join("notebooks/shared/register.rs")).unwrap();
    let abd = original + &code("05a-linearizability", "abd");
    let without_comment = |line: &str| line.split("//").next().unwrap().trim().to_owned();
    let known: Vec<String> = abd.lines().map(without_comment).collect();
    for line in code("06-cap", "register").lines().skip(2).map(without_comment) {
        let is_of_deadline =
            line.to_lowercase().contains("deadline") || line.ends_with("remove(&id);");
        assert!(known.contains(&line) || is_of_deadline, "{line}");
    }
}
