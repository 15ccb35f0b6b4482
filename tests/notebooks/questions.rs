//! What the book checks in its pages agrees with the chapters.

use super::{has_tag, root, source};
use crate::common::notebooks::{chapters, read_notebook};
use serde_json::Value;

fn questions(cell: &Value) -> &[Value] {
    cell["metadata"]["pillars"]["questions"].as_array().map_or(&[], Vec::as_slice)
}

#[test]
fn each_prediction_has_choices_of_which_one_is_right() {
    for path in chapters() {
        for cell in read_notebook(&path)["cells"].as_array().unwrap() {
            let is_sound = |it: &Value| it["choices"].as_array().unwrap().contains(&it["answer"]);
            if source(cell).contains("**Predict before you run.**") {
                let asked = questions(cell);
                assert!(
                    !asked.is_empty() && asked.iter().all(is_sound),
                    "{path:?}, {}",
                    cell["id"]
                );
            }
        }
    }
}

/// The judges accept the solutions, as runs.rs shows.
#[test]
fn the_numerical_answers_are_those_of_the_solutions() {
    for path in chapters() {
        let file = root().join("tests/notebooks/solutions").join(path.file_name().unwrap());
        let solutions = std::fs::read_to_string(file.with_extension("txt")).unwrap();
        let chapter = read_notebook(&path);
        for cell in
            chapter["cells"].as_array().unwrap().iter().filter(|it| has_tag(it, &["exercise"]))
        {
            if questions(cell).is_empty() {
                assert!(
                    !source(cell).contains("AnswerSheet"),
                    "{path:?}: its sheet has no questions"
                );
                continue;
            }
            let head = format!("{}\n", cell["id"].as_str().unwrap());
            let solution = solutions.split("%%% ").find(|it| it.starts_with(&head)).unwrap();
            let solved: Vec<f64> = solution.lines().filter_map(number_in).collect();
            assert_eq!(solved.len(), questions(cell).len(), "{path:?}, {}", cell["id"]);
            for (question, solved) in questions(cell).iter().zip(solved) {
                let answer = question["answer"].as_f64().unwrap();
                assert!((answer - solved).abs() <= 1e-4 * solved.abs(), "{path:?}: {question}");
            }
        }
    }
}

/// The number or the quotient in `let name = ..;` or `sheet.answer("P1", ..);`.
fn number_in(line: &str) -> Option<f64> {
    let (statement, _) = line.split_once(';')?;
    let (_, value) = statement.split_once(" = ").or(statement.split_once("\", "))?;
    let value = value.trim_end_matches(')').replace('_', "");
    let (above, below) = value.split_once(" / ").unwrap_or((&value, "1"));
    Some(above.parse::<f64>().ok()? / below.parse::<f64>().ok()?)
}
