//! Reads notebooks that jupytext has saved as text: Markdown, MyST, and Rust files with `// %%` between the cells.

use std::path::Path;

use anyhow::{Result, anyhow, bail};
use pillars_parse::{tokens, utf8};
use serde_json::{Value, json};

use crate::notebook::document::{Document, LINE};
use crate::notebook::typed;

pub const ENDINGS: [&str; 7] = ["md", "markdown", "myst", "mystnb", "qmd", "Rmd", "rs"];

/// Whether the file's name says that it is a notebook in one of these forms.
pub fn is_text(path: &Path) -> bool {
    path.extension().is_some_and(|own| ENDINGS.iter().any(|end| own == *end))
}

/// Refuses notebooks in text form, for a command that would write to them.
pub fn refuse(paths: &[impl AsRef<Path>], why: &str) -> Result<()> {
    match paths.iter().map(AsRef::as_ref).find(|path| is_text(path) && !path.is_dir()) {
        Some(path) => {
            bail!("{0} {why}, or convert it with `jupytext --to ipynb {0}`", path.display())
        }
        None => Ok(()),
    }
}

/// Reads a notebook in any form.
pub fn open(path: &Path) -> Result<Document> {
    if is_text(path) { typed::converted(&read(path)?, &[]) } else { Document::open(path) }
}

/// The cells of a text as they are typed.
pub fn read(path: &Path) -> Result<Document> {
    let name = path.display();
    let text = utf8::read(path)
        .map_err(|error| anyhow!("cannot read the notebook {name}: {error}; check the path"))?;
    parse(path, &text)
}

pub fn parse(path: &Path, text: &str) -> Result<Document> {
    let name = path.display();
    let text = text.replace("\r\n", "\n");
    let is_rust = path.extension().is_some_and(|end| end == "rs");
    let (head, body) = header(&text, if is_rust { "// ---" } else { "---" });
    let body = if is_rust { body.to_owned() } else { with_title(head, body) };
    // Blank lines stand in for the header, so that the others keep their numbers.
    let body = "\n".repeat(text.lines().count().saturating_sub(body.lines().count())) + &body;
    let cells = if is_rust { percent(&body) } else { markdown(&body) };
    let metadata = metadata(head);
    let root = json!({"cells": cells, "metadata": metadata, "nbformat": 4, "nbformat_minor": 4});
    let document = Document::parse(path, &root.to_string())?;
    if !document.cells().iter().any(|cell| cell["cell_type"] == "code") {
        let mark = if is_rust { "a line `// %%`" } else { "```rust or ```{code-cell}" };
        bail!(
            "{name} has no code cells: begin each with {mark}, as jupytext does, or convert the file with `jupytext --to ipynb {name}`"
        );
    }
    Ok(document)
}

/// The YAML between two lines `fence`, and the rest of the text.
fn header<'a>(text: &'a str, fence: &str) -> (&'a str, &'a str) {
    let inside = text.strip_prefix(fence).filter(|rest| rest.starts_with('\n'));
    inside.and_then(|it| it.split_once(&format!("\n{fence}\n"))).unwrap_or(("", text))
}

/// Quarto and MyST have the title in the header, and a notebook has it in its first cell.
fn with_title(head: &str, body: &str) -> String {
    match head.lines().find_map(|line| line.strip_prefix("title:")) {
        Some(title) if !body.trim_start().starts_with("# ") => {
            format!("# {}\n\n{body}", title.trim().trim_matches(['"', '\'']))
        }
        _ => body.to_owned(),
    }
}

/// Of the notebook's metadata, only the kernel matters.
fn metadata(head: &str) -> Value {
    let lines = head.lines().map(|line| line.trim_start_matches("//"));
    let mut lines = lines.skip_while(|line| line.trim() != "kernelspec:");
    let indent = |line: &str| line.len() - line.trim_start().len();
    let outer = lines.next().map_or(0, indent);
    let fields = lines.take_while(|line| indent(line) > outer).filter_map(|it| it.split_once(':'));
    let fields = fields.map(|(key, value)| (key.trim(), value.trim().trim_matches(['"', '\''])));
    let kernel: Value = fields.collect();
    if kernel["name"].is_null() { json!({}) } else { json!({"kernelspec": kernel}) }
}

/// The cells that have been found in a text so far.
struct Cells<'a> {
    text: &'a str,
    found: Vec<Value>,
}

impl Cells<'_> {
    /// Adds a cell, unless it is text without any words. `options` are its metadata, in any of jupytext's notations.
    fn add(&mut self, kind: &str, options: &str, lines: &[&str]) {
        let source = lines.join("\n");
        let mut cell =
            json!({"cell_type": kind, "metadata": {}, "source": source.trim_matches('\n')});
        if let Some(tags) = tags(options) {
            cell["metadata"]["tags"] = json!(tags);
        }
        if kind == "code" {
            (cell["outputs"], cell["execution_count"]) = (json!([]), Value::Null);
        }

        let mut written = lines.iter().filter(|line| !line.is_empty());
        if let Some(first) = written.find_map(|line| self.text.substr_range(line)) {
            cell[LINE] = json!(self.text[..first.start].matches('\n').count() + 1);
        }
        if kind == "code" || !source.trim().is_empty() {
            self.found.push(cell);
        }
    }
}

/// The tags in `tags=["a", "b"]`, in `tags: [a, b]`, or on the lines `- a` after `tags:`.
pub fn tags(options: &str) -> Option<Vec<&str>> {
    let (_, rest) = options.split_once("tags=").or_else(|| options.split_once("tags:"))?;
    let tags: Vec<&str> = match rest.trim_start().strip_prefix('[') {
        Some(list) => list.split(']').next()?.split(',').collect(),
        None => rest.lines().skip(1).map_while(|line| line.trim().strip_prefix("- ")).collect(),
    };
    let tags = tags.into_iter().map(|tag| tag.trim().trim_matches(['"', '\'']));
    Some(tags.filter(|tag| !tag.is_empty()).collect())
}

/// Whether a cell with these options is code in the notebook, and not only in the text.
fn is_active(options: &str) -> bool {
    let mut forms = options.split(['=', ' ']).skip_while(|word| *word != "active").skip(1);
    !options.contains(".noeval") && forms.next().is_none_or(|forms| forms.contains("ipynb"))
}

fn percent(text: &str) -> Vec<Value> {
    let mut parts: Vec<(&str, Vec<&str>)> = vec![("", vec![])];
    for (line, is_in_string) in tokens::lines(text) {
        let line = line.trim_end_matches('\n');
        let comment = line.trim_start().strip_prefix("//").filter(|_| !is_in_string);
        let options = comment.and_then(|comment| comment.trim_start().strip_prefix("%%"));
        match options.filter(|it| it.is_empty() || it.starts_with([' ', '%'])) {
            Some(options) => parts.push((options, vec![])),
            None => parts.last_mut().into_iter().for_each(|(_, lines)| lines.push(line)),
        }
    }
    let mut cells = Cells { text, found: vec![] };
    // Without a mark it is a plain Rust file.
    let is_notebook = parts.len() > 1;
    for (at, (options, mut lines)) in parts.into_iter().enumerate().filter(|_| is_notebook) {
        let kind = match options {
            _ if options.contains("[markdown]") || options.contains("[md]") => "markdown",
            _ if options.contains("[raw]") || !is_active(options) => "raw",
            _ => "code",
        };
        // Jupytext turns text into comments, and also commands such as `:dep`.
        let is_leading = |line: &&mut &str| line.trim().is_empty() || line.starts_with("//");
        for line in lines.iter_mut().take_while(is_leading) {
            let Some(rest) = line.strip_prefix("//") else { continue };
            let rest = rest.strip_prefix(' ').unwrap_or(rest);
            let is_command =
                rest.strip_prefix(':').is_some_and(|it| it.starts_with(char::is_alphabetic));
            if kind != "code" || is_command {
                *line = rest;
            }
        }
        if at > 0 || lines.iter().any(|line| !line.trim().is_empty()) {
            cells.add(kind, options, &lines);
        }
    }
    cells.found
}

fn markdown(text: &str) -> Vec<Value> {
    // In MyST, a block of Rust is only an illustration.
    let is_myst = text.lines().any(|line| line.starts_with("```") && line.contains("`{code-cell}"));
    let mut cells = Cells { text, found: vec![] };
    let (mut prose, mut lines) = (vec![], text.lines());
    while let Some(line) = lines.next() {
        let info = line.trim_start_matches(['`', '~']);
        let fence = &line[..line.len() - info.len()];
        if ["<!-- #region", "<!-- #raw", "<!-- #md", "<!-- #markdown"]
            .iter()
            .any(|it| line.starts_with(it))
        {
            prose.extend(lines.by_ref().take_while(|line| !line.starts_with("<!-- #end")));
        } else if fence.len() >= 3 && !info.contains('`') {
            let block: Vec<&str> = lines.by_ref().take_while(|it| !it.starts_with(fence)).collect();
            let (language, options) = info.trim().split_once(' ').unwrap_or((info.trim(), ""));
            let is_rust = ["rust", "Rust", "{rust}", "{rust"].contains(&language);
            if language == "{code-cell}" {
                cells.add("markdown", "", &std::mem::take(&mut prose));
                let (options, code) = block.split_at(options_of_myst(&block));
                let named =
                    Vec::from_iter(options.iter().copied().filter_map(typed::options::of_myst));
                let lines = named.iter().map(String::as_str).chain(code.iter().copied());
                cells.add("code", &options.join("\n"), &Vec::from_iter(lines));
            } else if is_rust && !is_myst && fence.starts_with('`') && is_active(options) {
                cells.add("markdown", "", &std::mem::take(&mut prose));
                cells.add("code", options, &block);
            } else {
                prose.extend([line].into_iter().chain(block).chain([fence]));
            }
        } else if is_myst && line.starts_with("+++") {
            cells.add("markdown", "", &std::mem::take(&mut prose));
        } else {
            prose.push(line);
        }
    }
    cells.add("markdown", "", &prose);
    cells.found
}

/// The number of lines with options at the start of a MyST cell: YAML between two `---`, or lines such as `:tags: [a]`.
fn options_of_myst(block: &[&str]) -> usize {
    if let ["---", rest @ ..] = block {
        return rest.iter().position(|line| *line == "---").map_or(0, |end| end + 2);
    }
    let is_option = |line: &&&str| {
        let key = line.split(' ').next().unwrap_or_default();
        key.len() > 2 && key.starts_with(':') && key.ends_with(':')
    };
    block.iter().take_while(is_option).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(cells: Vec<Value>) -> Vec<Value> {
        let code = cells.into_iter().filter(|cell| cell["cell_type"] == "code");
        code.map(|cell| json!([cell["source"], cell["metadata"]["tags"]])).collect()
    }

    #[test]
    fn each_form_gives_the_same_cells() {
        let expected = [json!([":dep a\nlet s = \"\n// %%\";", null]), json!(["s", ["a", "b-c"]])];
        let rust = "// %% [markdown]\n// # Title\n\n// %%\n// :dep a\nlet s = \"\n// %%\";\n\n\
                    // %% active=\"md\"\n// no\n\n// %% Title tags=[\"a\", \"b-c\"]\ns\n";
        assert_eq!(code(percent(rust)), expected);
        let first = ":dep a\nlet s = \"\n// %%\";\n```\n";
        let plain = format!(
            "# Title\n```rust\n{first}````text\n```rust\nno\n```\n````\n<!-- #region -->\n```rust\nno\n```\n\
             <!-- #endregion -->\n```rust .noeval\nno\n```\n```rust tags=[\"a\", \"b-c\"]\ns\n```"
        );
        assert_eq!(code(markdown(&plain)), expected);
        for options in [":tags: [a, b-c]\n", "---\nid: x\ntags:\n  - a\n  - b-c\n---"] {
            let myst = format!(
                "```{{code-cell}} rust\n{first}```rust\nno\n```\n```{{code-cell}}\n{options}\ns\n```\n"
            );
            assert_eq!(code(markdown(&myst)), expected);
        }
    }

    #[test]
    fn the_header_names_the_kernel() {
        let text = "// ---\n// jupyter:\n//   kernelspec:\n//     name: 'x'\n//   other:\n//     name: y\n// ---\nrest";
        let (head, rest) = header(text, "// ---");
        assert_eq!((metadata(head), rest), (json!({"kernelspec": {"name": "x"}}), "rest"));
    }
}
