//! Takes the answers to a chapter's predictions and problems out of sight, for viewers that do not collapse cells.
//!
//! A prediction has a question, cells that show the result, a folded answer, an explanation, and a cell with claims.

use std::collections::BTreeMap;

use serde_json::Value;

use pillars_lecture::document::has_tag;
use pillars_lecture::similarity::hash;

/// How the Markdown cell with the answer to a prediction begins, and how the answer ends.
const ANSWER: (&str, &str) = ("<details><summary><b>The answer</b>", "</details>");

/// How the summary goes on if the fold has the explanation too.
const EXPLAINED: &str = " and its explanation";

/// How a cell begins whose claims were moved to a file.
const INCLUDED: &str = "// Checks the text above.\ninclude!";

/// What the cell with the key of an answer sheet defines.
const ANSWER_KEY: &str = "fn answer_key(";

/// The calls whose first argument is a title or a claimed sentence.
const CALLS: [&str; 6] = ["claim(", "arithmetic(", "::new(", "::logs(", ".title(", ".caption("];

/// How the first line of a collapsed cell begins in a copy, and the words by which the text refers to such cells.
const HELPER: &str = "// Helper cell. ";
const RENAMED: [(&str, &str); 3] = [
    ("collapsed cell", "helper cell"),
    ("collapsed function", "helper function"),
    ("the collapsed one", "the helper cell"),
];

/// What was moved out of the code, by the paths of its files from the notebook's folder.
pub type Spoilers = BTreeMap<String, String>;

/// Folds the explanations. Moves the titles of results, the claims about them and the answer key to files, which the cells read.
/// With the returned files beside it, the notebook gives the same outputs as before.
pub fn conceal(cells: &mut [Value]) -> Spoilers {
    let mut spoilers = Spoilers::new();
    for at in 0..cells.len() {
        let (before, [answer, after @ ..]) = cells.split_at_mut(at) else { continue };
        if answer["cell_type"] != "markdown" || !source(answer).starts_with(ANSWER.0) {
            continue;
        }
        if !source(answer)[ANSWER.0.len()..].starts_with(EXPLAINED) {
            fold_explanation(answer, after.first_mut());
        }
        let results = before.iter_mut().rev().take_while(|cell| cell["cell_type"] == "code");
        for cell in results.filter(|cell| has_tag(cell, "result") || has_tag(cell, "look")) {
            cell["source"] = without_sentences(source(cell), &mut spoilers).into();
        }
        let claims = after.iter_mut().find(|cell| has_tag(cell, "claims"));
        // Two predictions can share a cell with claims.
        if let Some(cell) = claims.filter(|cell| !source(cell).starts_with(INCLUDED)) {
            let path = moved(source(cell).to_owned(), "rs", &mut spoilers);
            cell["source"] = format!("{INCLUDED}(\"{path}\")").into();
        }
    }

    let has_key =
        |cell: &&mut Value| cell["cell_type"] == "code" && source(cell).contains(ANSWER_KEY);
    for cell in cells.iter_mut().filter(has_key) {
        let path = moved(source(cell).to_owned(), "rs", &mut spoilers);
        cell["source"] =
            format!("// Loads what checks your answers to the problems.\n:load {path}").into();
    }
    spoilers
}

/// Calls each collapsed cell a helper cell, in its first line and in the text, because VS Code shows it like any other.
pub fn name_helpers(cells: &mut [Value]) {
    for cell in cells {
        let text = source(cell);
        if cell["cell_type"] == "markdown" {
            let renamed =
                RENAMED.iter().fold(text.to_owned(), |text, (old, new)| text.replace(old, new));
            cell["source"] = renamed.into();
        } else if cell["metadata"]["jupyter"]["source_hidden"] == true
            && let Some(comment) = text.strip_prefix("// ")
        {
            cell["source"] = format!("{HELPER}{comment}").into();
        }
    }
}

/// Returns the path of a file with this text. It is named after the content, so that chapters of different versions can
/// share the folder.
fn moved(text: String, ending: &str, spoilers: &mut Spoilers) -> String {
    let path = format!("spoilers/{:016x}.{ending}", hash(&text));
    spoilers.insert(path.clone(), text);
    path
}

fn source(cell: &Value) -> &str {
    cell["source"].as_str().unwrap_or_default()
}

/// The explanation is the rest of the answer's cell, or else the next cell.
fn fold_explanation(answer: &mut Value, next: Option<&mut Value>) {
    let Some((head, rest)) = source(answer).split_once(ANSWER.1) else { return };
    if !rest.trim().is_empty() {
        answer["source"] = format!("{head}{}\n\n{}", ANSWER.1, folded(rest.trim())).into();
    } else if let Some(next) = next.filter(|cell| cell["cell_type"] == "markdown") {
        next["source"] = folded(source(next)).into();
    }
}

/// Folds a text up to its first heading or its next prediction.
fn folded(text: &str) -> String {
    let is_end = |line: &&str| line.starts_with('#') || line.contains("**Predict");
    let length = text.split_inclusive('\n').take_while(|line| !is_end(line)).map(str::len).sum();
    let (explanation, rest) = text.split_at(length);
    if explanation.trim().is_empty() {
        return text.to_owned();
    }
    let explanation = explanation.trim_end();
    let whole = format!(
        "<details><summary>The explanation</summary>\n\n{explanation}\n\n</details>\n\n{rest}"
    );
    whole.trim_end().to_owned()
}

fn without_sentences(code: &str, spoilers: &mut Spoilers) -> String {
    let (mut new, mut rest) = (String::new(), code);
    while let Some(at) = rest.find('"') {
        let (before, from) = rest.split_at(at);
        let Some((text, after)) = literal(from) else { break };
        new.push_str(before);
        let is_argument = CALLS.iter().any(|call| before.trim_end().ends_with(call));
        // Shorter texts are names, as in `Node::new("a")`.
        match text.filter(|text| is_argument && text.split(' ').count() > 2) {
            Some(text) => new += &format!("include_str!(\"{}\")", moved(text, "txt", spoilers)),
            None => new.push_str(&from[..from.len() - after.len()]),
        }
        rest = after;
    }
    new + rest
}

/// The value of the string literal at the start of `code`, unless it has an unusual escape, and the code after it.
fn literal(code: &str) -> Option<(Option<String>, &str)> {
    let (mut text, mut is_plain) = (String::new(), true);
    let mut chars = code[1..].chars();
    loop {
        match chars.next()? {
            '"' => return Some((is_plain.then_some(text), chars.as_str())),
            '\\' => match chars.next()? {
                '\n' => chars = chars.as_str().trim_start_matches([' ', '\t', '\n']).chars(),
                escaped @ ('"' | '\\') => text.push(escaped),
                _ => is_plain = false,
            },
            other => text.push(other),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn sentences_move_to_files_and_other_strings_stay() {
        let kept = r#"Node::new("a"); Chart::new(&format!("at {a} or so")).x("a b c"); claim("a b\tc d", x);"#;
        let code = format!("claim(\n  \"It \\\n   is \\\"so\\\".\", true); {kept}");
        let mut sentences = Spoilers::new();
        let new = without_sentences(&code, &mut sentences);
        let (path, text) = sentences.pop_first().unwrap();
        assert_eq!(new, format!("claim(\n  include_str!(\"{path}\"), true); {kept}"));
        assert!(text == "It is \"so\"." && sentences.is_empty());
    }

    #[test]
    fn the_text_and_the_first_line_call_a_collapsed_cell_a_helper() {
        let code = |is_hidden| json!({"cell_type": "code", "source": "// Draws.\nx", "metadata": {"jupyter": {"source_hidden": is_hidden}}});
        let text = json!({"cell_type": "markdown", "source": "Run the collapsed cells. The goodput has collapsed."});
        let mut cells = [text, code(true), code(false)];
        name_helpers(&mut cells);
        let expected = [
            "Run the helper cells. The goodput has collapsed.",
            "// Helper cell. Draws.\nx",
            "// Draws.\nx",
        ];
        assert_eq!(cells.each_ref().map(source), expected);
    }

    #[test]
    fn the_explanation_is_folded_but_no_heading() {
        let answer = format!("{}</summary>\n\nYes.\n\n{}", ANSWER.0, ANSWER.1);
        let explained = answer.replace("</b>", &format!("</b>{EXPLAINED}"));
        let why = "<details><summary>The explanation</summary>\n\nWhy.\n\n</details>";
        for (before, after) in [
            ([&*answer, "Why.\n\n## Next"], [&*answer, &format!("{why}\n\n## Next")]),
            ([&format!("{answer}\n\nWhy."), "More."], [&format!("{answer}\n\n{why}"), "More."]),
            ([&answer, "## Next"], [&answer, "## Next"]),
            ([&explained, "More."], [&explained, "More."]),
        ] {
            let mut cells = before.map(|text| json!({"cell_type": "markdown", "source": text}));
            conceal(&mut cells);
            assert_eq!(cells.each_ref().map(source), after);
        }
    }
}
