//! Reads a prediction from its task list, and hides its result and the text that explains the result.

use anyhow::{Result, bail, ensure};
use serde_json::{Value, json};

use super::blocks::{Block, below, blocks};
use super::{add_tag, figures, fold_code, is_code, source};

pub const ANSWER: &str = "<details><summary><b>The answer</b> and its explanation</summary>";

pub fn read(cells: &mut [Value]) -> Result<()> {
    for at in 0..cells.len() {
        let [cell, after @ ..] = &mut cells[at..] else { continue };
        if cell["cell_type"] != "markdown" || !take_questions(cell)? {
            continue;
        }

        let Some((result, after)) = after.split_first_mut().filter(|it| is_code(it.0)) else {
            bail!(
                "{}: the prediction has no result: put its experiment directly below it",
                super::place(cell)
            );
        };
        add_tag(result, "result");
        fold_code(result);
        add_tag(result, "hide-output");
        result["metadata"]["jupyter"]["outputs_hidden"] = json!(true);
        result["metadata"]["collapsed"] = json!(true);

        let is_explanation = |it: &&mut Value| !is_code(it) && !figures::is_caption(it);
        after.iter_mut().find(is_explanation).into_iter().for_each(fold_explanation);
    }
    Ok(())
}

/// Moves the choices from the text into the metadata, since the tick gives the answer away. Returns whether there were any.
fn take_questions(cell: &mut Value) -> Result<bool> {
    let (mut text, mut questions) = (source(cell).to_owned(), vec![]);
    for (block, place) in below(&Block::Predict, source(cell)).into_iter().rev() {
        let Block::Tasks(items) = block else { continue };
        if items.is_empty() {
            continue;
        }

        let ticked = Vec::from_iter(items.iter().filter(|it| it.0).map(|it| &it.1));
        ensure!(
            ticked.len() == 1 && items.len() > 1,
            "{}: the prediction has {} of its {} choices ticked: give it several choices, and tick the right one with [x]",
            super::place(cell),
            ticked.len(),
            items.len()
        );
        let choices = Vec::from_iter(items.iter().map(|it| &it.1));
        questions.insert(0, json!({"answer": ticked[0], "choices": choices}));
        text.replace_range(place, "");
    }

    let has_questions = !questions.is_empty();
    if has_questions {
        cell["source"] = json!(text.trim_end());
        cell["metadata"]["pillars"]["questions"] = json!(questions);
    }
    Ok(has_questions)
}

/// Folds the text up to the next heading or invitation, unless it begins with a fold of the author's own.
fn fold_explanation(cell: &mut Value) {
    let text = source(cell);
    let next_topic = blocks(text).into_iter().find(|(block, _)| block.begins_topic());
    let (explanation, rest) = text.split_at(next_topic.map_or(text.len(), |it| it.1.start));
    if !explanation.trim().is_empty() && !explanation.starts_with("<details") {
        let whole = format!("{ANSWER}\n\n{}\n\n</details>\n\n{rest}", explanation.trim_end());
        cell["source"] = json!(whole.trim_end());
    }
}
