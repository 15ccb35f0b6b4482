//! `pillars lint`: finds what makes notebooks hard to read or to trust.

use std::collections::BTreeMap;
use std::io::{Write as _, stdout};
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Result;
use clap::Args;
use pillars_lecture::document::{cell_name, has_tag};
use pillars_lecture::text::is_text;
use pillars_parse::{nesting, without_commands};
use serde_json::Value;

use crate::commands::check::documents;
use crate::notebook::rustfmt::WIDTH;
use crate::notebook::{hiding, storage};

/// The end of `--help`.
const DETAILS: &str = "\
Collapsed cells:
  MyST and Quarto ignore that a cell is collapsed. They read the following tags
  instead, which --fix adds:

    collapsed   MyST folds    Quarto omits
    code        hide-input    hide-code
    outputs     hide-output   hide-output";

/// Find problems that make notebooks hard to read or to trust, without running them
///
/// This command reports long lines; cells that ran out of order, failed or wrote to standard error; unused names;
/// pictures without alternative text; collapsed cells that MyST or Quarto would show; and notebooks without claims.
/// The exit status is 1 if something is found.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Lint {
    /// Notebooks or folders; a folder means all notebooks in it and its subfolders
    #[arg(required = true, value_name = "NOTEBOOK|DIR")]
    paths: Vec<PathBuf>,
    /// Add the tags that collapsed cells lack, and save the notebooks
    #[arg(long)]
    fix: bool,
}

impl Lint {
    pub fn run(self) -> Result<ExitCode> {
        let mut clean = true;
        for (path, mut document) in documents(&self.paths)? {
            if self.fix {
                let cells = document.cells_mut().iter_mut();
                let changed: usize = cells.map(|cell| usize::from(hiding::add_tags(cell))).sum();
                if changed > 0 && storage::save(&document, &path)? {
                    let plural = if changed == 1 { "" } else { "s" };
                    told!("{}: added tags to {changed} cell{plural}", path.display());
                } else if changed > 0 {
                    clean = false;
                }
            }
            for found in findings(document.cells(), !is_text(&path)) {
                let _ = writeln!(stdout(), "{}: {found}", path.display());
                clean = false;
            }
        }
        Ok(if clean { ExitCode::SUCCESS } else { ExitCode::FAILURE })
    }
}

/// One sentence for each finding, in the order of the cells. A notebook in text form has no outputs.
fn findings(cells: &[Value], has_outputs: bool) -> Vec<String> {
    let source = |cell: &Value| cell["source"].as_str().unwrap_or_default().to_owned();
    let is_code = |cell: &&Value| cell["cell_type"] == "code" && !source(cell).trim().is_empty();
    let code: String = cells.iter().filter(is_code).map(|cell| source(cell) + "\n").collect();
    let words = counted(&code);
    // After `:load`, a definition that looks unused may be used by the loaded notebook.
    let has_loaded = code.lines().any(|line| line.starts_with(":load "));
    let (mut found, mut ran) = (Vec::new(), 0);
    for (index, cell) in cells.iter().enumerate() {
        let (name, text) = (cell_name(index, cell), source(cell));
        let mut tell = |what: String| found.push(format!("{name} {what}"));
        if !is_code(&cell) {
            if undescribed(&text) {
                tell("has a picture without alternative text: write ![what it shows](..)".into());
            }
            continue;
        }
        if let Some(at) = text.lines().position(|line| line.chars().count() > WIDTH) {
            tell(format!("has more than {WIDTH} characters in line {}: break the line", at + 1));
        }
        if let Some(deep) = nesting::in_cell(&without_commands(&text)) {
            tell(format!("cannot run, because in line {} {deep}", deep.line));
        }
        for defined in definitions(&text) {
            if !has_loaded && words.get(defined).is_some_and(|count| *count == 1) {
                tell(format!("defines `{defined}`, which is never used: use it or remove it"));
            }
        }
        let missing = hiding::missing_tags(cell).join("`, `");
        if !missing.is_empty() {
            tell(format!(
                "is collapsed, but MyST or Quarto would show it: add `{missing}` to its tags, or run `pillars lint --fix`"
            ));
        }
        if !has_outputs || has_tag(cell, "skip-execution") {
            continue;
        }
        ran += 1;
        match cell["execution_count"].as_u64() {
            Some(count) if count == ran => {}
            Some(count) => {
                tell(format!(
                    "ran as number {count} instead of {ran}: run the notebook from the start"
                ));
                ran = count;
            }
            None => tell("has not run: run the notebook from the start".into()),
        }
        for output in cell["outputs"].as_array().into_iter().flatten() {
            if output["output_type"] == "error" && !has_tag(cell, "raises-exception") {
                tell(format!(
                    "failed with the error {}: correct it, or give the cell the tag `raises-exception`",
                    output["ename"].as_str().unwrap_or("unnamed")
                ));
            }
            if output["name"] == "stderr" {
                tell(
                    "wrote to standard error, which `nbgrader validate` reports as a failure"
                        .into(),
                );
            }
            if undescribed(output["data"]["text/html"].as_str().unwrap_or_default()) {
                tell("shows a picture without alternative text (the attribute `alt`)".into());
            }
        }
    }
    if !["claim(", "assert", ".judge()", "labs::grade("].iter().any(|check| code.contains(check)) {
        found.push(
            "no cell has a claim, so nothing checks what the text says: add a `claim(..)`"
                .to_owned(),
        );
    }
    found
}

/// How often each word occurs.
fn counted(code: &str) -> BTreeMap<&str, usize> {
    let mut words = BTreeMap::new();
    for word in code.split(|c: char| !c.is_alphanumeric() && c != '_') {
        *words.entry(word).or_default() += 1;
    }
    words
}

/// The functions, constants and variables that a cell defines outside of blocks.
fn definitions(text: &str) -> Vec<&str> {
    let mut names = Vec::new();
    for line in text.lines() {
        let Some((keyword, rest)) = line.split_once(' ') else { continue };
        let end = match keyword {
            "fn" => rest.find(['(', '<']),
            "const" | "static" => rest.find(':'),
            "let" => rest.find(['=', ':']),
            _ => None,
        };
        let pattern = &rest[..end.unwrap_or(0)];
        let words = pattern.split(|c: char| !c.is_alphanumeric() && c != '_');
        // `let Some(one) = ..` defines `one`.
        let is_type = |word: &str| keyword == "let" && word.starts_with(char::is_uppercase);
        let is_name = |word: &&str| {
            word.starts_with(char::is_alphabetic)
                && !is_type(word)
                && !["mut", "ref"].contains(word)
        };
        names.extend(words.filter(is_name));
    }
    names
}

/// Whether a text has a picture without alternative text.
fn undescribed(text: &str) -> bool {
    let images = text.split("<img").skip(1).filter_map(|rest| rest.split_once('>'));
    let silent = |attributes: &str| match attributes.split_once("alt=") {
        Some((_, rest)) => rest.starts_with("\"\"") || rest.starts_with("''"),
        None => true,
    };
    text.contains("![](") || images.map(|(attributes, _)| attributes).any(silent)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn each_finding_names_its_cell_and_what_to_do() {
        let code = |source: &str, count: u64, output: Value| {
            json!({"cell_type": "code", "id": "c", "source": source, "execution_count": count,
                "outputs": [output]})
        };
        let tagged = |tag: &str, mut cell: Value| {
            cell["metadata"] = json!({"tags": [tag]});
            cell
        };
        let nothing = json!({"output_type": "stream", "name": "stdout", "text": ""});
        let error = json!({"output_type": "error", "ename": "Panic"});
        let html = |html: &str| json!({"output_type": "display_data", "data": {"text/html": html}});
        let claim = "claim(\"x\", true);";
        let table = [
            (code(claim, 1, nothing.clone()), ""),
            (code(&format!("{claim}\n").repeat(200), 1, nothing.clone()), ""),
            (code(&format!("{claim}//{}", "x".repeat(80)), 1, nothing.clone()), "more than 88"),
            (code(&"(".repeat(50_000), 1, nothing.clone()), "nested too deeply"),
            (code(claim, 2, nothing.clone()), "ran as number 2 instead of 1"),
            (code("1 + 1", 1, nothing.clone()), "no cell has a claim"),
            (code(&format!("let (one, two) = (1, 2);\n{claim} one"), 1, nothing.clone()), "`two`"),
            (code(&format!("let Ok(one) = two;\n{claim} one"), 1, nothing.clone()), ""),
            (code(&format!("fn one() {{}}\n{claim}"), 1, nothing.clone()), "defines `one`"),
            (code(&format!(":load a.ipynb\nfn one() {{}}\n{claim}"), 1, nothing.clone()), ""),
            (code(claim, 1, html("<img src='x'>")), "picture without alternative text"),
            (code(claim, 1, html("<img alt='a circle' src='x'>")), ""),
            (code(claim, 1, json!({"name": "stderr"})), "nbgrader"),
            (code(claim, 1, error.clone()), "error Panic"),
            (tagged("raises-exception", code(claim, 1, error)), ""),
        ];
        for (cell, expected) in table {
            let found = findings(std::slice::from_ref(&cell), true);
            assert_eq!(found.is_empty(), expected.is_empty(), "{cell}: {found:?}");
            assert!(found.concat().contains(expected), "{cell}: {found:?}");
        }
        // A skipped cell keeps the execution count of an earlier run, and does not affect the next cell's count.
        let cells = [
            json!({"cell_type": "markdown", "source": "![](x.png)"}),
            tagged("skip-execution", code("1 + 1", 7, nothing.clone())),
            code(claim, 1, nothing),
        ];
        let found = findings(&cells, true);
        assert_eq!(found.len(), 1, "{found:?}");
        assert!(found[0].starts_with("cell 1 has a picture without alternative text"), "{found:?}");
    }
}
