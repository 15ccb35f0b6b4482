//! The options at the top of a code cell, which are written as in Quarto: `//| label: fig-wait`.

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use super::{add_tag, fold_code, source};
use crate::notebook::document::LINE;
use crate::notebook::jupytext;

/// The options that are switches, each with the value that has an effect, and the tag that it stands for.
const SWITCHES: [(&str, &str, &str); 5] = [
    ("echo", "false", "remove-input"),
    ("output", "false", "remove-output"),
    ("include", "false", "remove-cell"),
    ("eval", "false", "skip-execution"),
    ("error", "true", "raises-exception"),
];
const OTHERS: [&str; 4] = ["label", "fig-cap", "code-fold", "tags"];

/// This leaves room for the prefixes of the ids that are made from a label.
const LONGEST_LABEL: usize = 56;

/// The key and the value, if the line has one of our options. Any other option stays in the code as a comment.
fn option(line: &str) -> Option<(&str, &str)> {
    let (key, value) = line.strip_prefix("//|").or(line.strip_prefix("#|"))?.split_once(':')?;
    let (key, value) = (key.trim(), value.trim());
    let is_ours = OTHERS.contains(&key) || SWITCHES.iter().any(|it| it.0 == key);
    let unquoted = ['"', '\''].iter().find_map(|it| value.strip_prefix(*it)?.strip_suffix(*it));
    is_ours.then(|| (key, unquoted.unwrap_or(value)))
}

fn head(code: &str) -> impl Iterator<Item = &str> {
    code.lines().take_while(|line| line.starts_with("//|") || line.starts_with("#|"))
}

pub(super) fn are_typed(code: &str) -> bool {
    head(code).any(|line| option(line).is_some())
}

/// The line of Quarto's for one of MyST's options, such as `:label: wait`.
pub fn of_myst(line: &str) -> Option<String> {
    let (key, value) = line.trim_start_matches(':').split_once(':')?;
    match key {
        "label" | "name" => Some(format!("//| label:{value}")),
        "caption" => Some(format!("//| fig-cap:{value}")),
        _ => None,
    }
}

/// The cell without its options, and with the id and the metadata that they ask for.
pub(super) fn applied(typed: &Value, is_text: bool) -> Result<Value> {
    let (mut cell, code) = (typed.clone(), source(typed));
    for (key, value) in head(code).filter_map(option) {
        // An option that is misread could publish what it was meant to withhold.
        let is_on_one_line = !value.is_empty() && !value.starts_with(['|', '>']);
        ensure!(is_on_one_line, "the option `{key}` has no value on its line: write it there");
        let value_in_lower_case = value.to_lowercase();
        match key {
            "label" => cell["id"] = json!(checked_label(value)?),
            "fig-cap" => cell["metadata"]["pillars"]["caption"] = json!(value),
            "code-fold" if value_in_lower_case == "true" => fold_code(&mut cell),
            "tags" => {
                let list = format!("tags: [{}", value.trim_start_matches('['));
                jupytext::tags(&list).into_iter().flatten().for_each(|it| add_tag(&mut cell, it));
            }
            _ => {
                let chosen =
                    SWITCHES.iter().filter(|it| (it.0, it.1) == (key, &value_in_lower_case));
                chosen.for_each(|(.., tag)| add_tag(&mut cell, tag));
            }
        }
    }

    if are_typed(code) {
        let others = head(code).filter(|line| option(line).is_none());
        let lines = Vec::from_iter(others.chain(code.lines().skip(head(code).count())));
        cell["source"] = json!(lines.join("\n").trim_start_matches('\n'));
        if let Some(first) = cell[LINE].as_u64() {
            let removed = code.lines().count() - source(&cell).lines().count();
            cell[LINE] = json!(first + removed as u64);
        }
    }
    if is_text && ["claim(", "claims("].iter().any(|call| source(&cell).starts_with(call)) {
        add_tag(&mut cell, "claims");
        fold_code(&mut cell);
    }
    Ok(cell)
}

fn checked_label(label: &str) -> Result<&str> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    ensure!(
        label.len() <= LONGEST_LABEL && label.chars().all(is_allowed),
        "{label:?} cannot be a label: use up to {LONGEST_LABEL} letters from a to z, digits and hyphens"
    );
    Ok(label)
}
