//! Each coding exercise has one solution, directly below its answer cell. It shows the whole solved cell of the folder
//! `solutions`, which tests/clients/chapters/test_solved.py runs in place of the answer cell, as a reader would paste it.

use super::{has_tag, root, source};
use crate::common::notebooks::{chapters, read_notebook};
use serde_json::Value;
use std::path::Path;

const OPENING: &str = "<details><summary>A worked solution</summary>\n\n";

fn solved_cell(chapter: &Path, id: &str) -> String {
    let file = root().join("tests/notebooks/solutions").join(chapter.file_name().unwrap());
    let solutions = std::fs::read_to_string(file.with_extension("txt")).unwrap();
    let solved = solutions.split("%%% ").find_map(|it| it.strip_prefix(&format!("{id}\n")));
    solved.unwrap().trim().to_owned()
}

/// The places of the answer cells. The problems of an answer sheet have their solutions beside them.
fn answers(cells: &[Value]) -> impl Iterator<Item = usize> {
    let is_answer = |it: &Value| has_tag(it, &["exercise"]) && !source(it).contains("AnswerSheet");
    (0..cells.len()).filter(move |at| is_answer(&cells[*at]))
}

/// The text from the last label, such as `**3. Title.**`, to the end of these cells. A proof may stand before that label.
fn last_task(cells: &[Value]) -> String {
    let is_label = |line: &str| {
        let number = line.strip_prefix("**").and_then(|it| it.split_once(". "));
        number.is_some_and(|it| it.0.trim_start_matches("Exercise ").parse::<u32>().is_ok())
    };
    let texts: Vec<String> =
        cells.iter().filter(|it| it["cell_type"] == "markdown").map(source).collect();
    let lines: Vec<&str> = texts.iter().flat_map(|text| text.lines()).collect();
    let start = lines.iter().rposition(|line| is_label(line) || line.starts_with("## "));
    lines[start.unwrap()..].join("\n")
}

#[test]
fn each_coding_exercise_shows_the_whole_cell_that_solves_it() {
    let mut faults = vec![];
    for path in chapters() {
        let chapter = read_notebook(&path);
        let cells = chapter["cells"].as_array().unwrap();
        for at in answers(cells) {
            let id = cells[at]["id"].as_str().unwrap();
            let (code, fold) = (solved_cell(&path, id), &cells[at + 1]);
            let (text, ending) = (source(fold), format!("\n\n```rust\n{code}\n```\n\n</details>"));
            let explanation = text.strip_circumfix(OPENING, &ending);
            let is_right = fold["id"] == format!("worked-{id}")
                && fold["cell_type"] == "markdown"
                && fold["metadata"]["slideshow"]["slide_type"] == "skip"
                && explanation.is_some_and(|it| !it.trim().is_empty())
                && code.contains("\nexercise(");
            if !is_right {
                faults.push(format!("{}, below {id}", path.display()));
            }
        }
    }
    assert!(faults.is_empty(), "a worked solution is missing or differs: {faults:#?}");
}

#[test]
fn no_coding_exercise_has_a_second_solution() {
    let mut faults = vec![];
    for path in chapters() {
        let chapter = read_notebook(&path);
        let cells = chapter["cells"].as_array().unwrap();
        let answers: Vec<usize> = answers(cells).collect();
        for at in &answers {
            let task = last_task(&cells[..*at]);
            if task.split("<summary>").skip(1).any(|fold| !fold.starts_with("Hint")) {
                let id = &cells[*at]["id"];
                faults.push(format!("{}: a fold above {id} is not a hint", path.display()));
            }
        }

        for (at, cell) in cells.iter().enumerate().skip(1) {
            let id = cell["id"].as_str().unwrap();
            let is_solution = id.starts_with("worked-answer-") || source(cell).starts_with(OPENING);
            if is_solution && !answers.contains(&(at - 1)) {
                faults.push(format!("{}: {id} is not below an answer cell", path.display()));
            }
        }
    }
    assert!(faults.is_empty(), "{faults:#?}");
}
