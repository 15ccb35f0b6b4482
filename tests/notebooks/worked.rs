//! Each exercise of the core has a worked solution below its answer cell. Its code is that of the folder `solutions`,
//! which tests/clients/chapters/test_solved.py runs against the judges.

use crate::common::notebooks::{chapters, read_notebook};
use crate::{has_tag, root, source};
use serde_json::Value;
use std::path::Path;

const OPENING: &str = "<details><summary>A worked solution</summary>\n\n";

/// Whether the cell is the worked solution of an exercise.
fn is_worked_solution(cell: &Value) -> bool {
    cell["id"].as_str().is_some_and(|id| id.starts_with("worked-answer-"))
}

fn is_core(chapter: &Path) -> bool {
    let table = std::fs::read_to_string(root().join("docs/chapters.md")).unwrap();
    !table.contains(&format!("(../notebooks/{}) ◇", chapter.file_name().unwrap().display()))
}

/// The solved cell up to its call of `exercise`.
fn solved_code(chapter: &Path, id: &str) -> String {
    let file = root().join("tests/notebooks/solutions").join(chapter.file_name().unwrap());
    let solutions = std::fs::read_to_string(file.with_extension("txt")).unwrap();
    let solved = solutions.split("%%% ").find_map(|it| it.strip_prefix(&format!("{id}\n")));
    solved.unwrap().split_once("\nexercise(").unwrap().0.trim().to_owned()
}

#[test]
fn each_exercise_of_the_core_shows_the_solution_that_passes() {
    let mut faults = vec![];
    for path in chapters().into_iter().filter(|path| is_core(path)) {
        let chapter = read_notebook(&path);
        let cells = chapter["cells"].as_array().unwrap();
        let mut expected = vec![];
        for (at, cell) in cells.iter().enumerate() {
            // The problems of an answer sheet have their worked solutions beside them.
            if !has_tag(cell, &["exercise"]) || source(cell).contains("AnswerSheet") {
                continue;
            }
            let id = cell["id"].as_str().unwrap();
            let (code, fold) = (solved_code(&path, id), &cells[at + 1]);

            // If the reader only fills in values, a model answer has said all that there is to say.
            let task = cells[..at].iter().rfind(|it| it["cell_type"] == "markdown").unwrap();
            let is_value = |line: &str| line.starts_with("let ") && line.contains(';');
            let is_told = source(task).contains("<summary>A model answer</summary>");
            if is_told && code.lines().all(is_value) && !is_worked_solution(fold) {
                continue;
            }

            expected.push(&fold["id"]);
            let (text, ending) = (source(fold), format!("\n\n```rust\n{code}\n```\n\n</details>"));
            let explanation = text.strip_prefix(OPENING).and_then(|it| it.strip_suffix(&ending));
            let is_right = fold["id"] == format!("worked-{id}")
                && explanation.is_some_and(|it| !it.trim().is_empty())
                && fold["metadata"]["slideshow"]["slide_type"] == "skip";
            if !is_right {
                faults.push(format!("{}, below {id}", path.display()));
            }
        }

        let folds = cells.iter().filter(|it| is_worked_solution(it)).map(|it| &it["id"]);
        let stray = folds.filter(|id| !expected.contains(id));
        faults.extend(stray.map(|id| format!("{}, {id} has no exercise", path.display())));
    }
    assert!(faults.is_empty(), "a worked solution is missing or differs: {faults:#?}");
}
