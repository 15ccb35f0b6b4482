//! `pillars text`: notebooks as plain text, for diffs.

use std::fmt::Write as _;
use std::io::{Write as _, stdout};
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Result;
use clap::Args;
use serde_json::Value;

use crate::notebook::compare::shown;
use crate::notebook::storage;

/// Print the cells of a notebook and the text of their outputs, for diffs
///
/// Figures appear as their descriptions, at every position of their sliders and menus, and a recorded run appears as a
/// checksum. Execution counts are left out, and so is all metadata except tags and slides. For
/// `git diff`, put `*.ipynb diff=pillars` in .gitattributes, and run `git config diff.pillars.textconv "pillars text"`.
#[derive(Args)]
pub struct Text {
    /// The notebook
    notebook: PathBuf,
}

impl Text {
    pub fn run(self) -> Result<ExitCode> {
        let text: String = storage::open(&self.notebook)?.cells().iter().map(as_text).collect();
        // The reader may have closed the pipe.
        let _ = stdout().write_all(text.as_bytes());
        Ok(ExitCode::SUCCESS)
    }
}

/// A line with the cell's type, id and tags; its source; its outputs, with `> ` before each line; and its slides.
fn as_text(cell: &Value) -> String {
    let tags = cell["metadata"]["tags"].as_array().into_iter().flatten();
    let head = [&cell["cell_type"], &cell["id"]].into_iter().chain(tags).filter_map(Value::as_str);
    let source = cell["source"].as_str().unwrap_or_default().trim_end();
    let mut text = format!("%% {}\n{source}\n", head.collect::<Vec<_>>().join(" "));
    for line in shown(cell).lines() {
        let _ = writeln!(text, "> {line}");
    }

    if let Some(kind) = cell["metadata"]["slideshow"]["slide_type"].as_str() {
        let _ = writeln!(text, "% slide type: {kind}");
    }
    let slides = &cell["metadata"]["pillars"]["slides"];
    let slides = slides.as_array().map_or(std::slice::from_ref(slides), Vec::as_slice);
    for (number, slide) in (1..).zip(slides) {
        for (key, value) in slide.as_object().into_iter().flatten() {
            for line in value.as_str().map_or_else(|| value.to_string(), str::to_owned).lines() {
                let _ = writeln!(text, "% slide {number}, {key}: {line}");
            }
        }
    }
    text + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn slides_in_the_metadata_are_shown() {
        let slides = json!([{"title": "41 % wait", "text": "One\nTwo"}]);
        let cell = json!({"cell_type": "markdown", "source": "A", "metadata": {"pillars": {"slides": slides}}});
        let lines = "% slide 1, title: 41 % wait\n% slide 1, text: One\n% slide 1, text: Two\n";
        assert_eq!(as_text(&cell), format!("%% markdown\nA\n{lines}\n"));
    }

    #[test]
    fn pictures_counts_and_erased_outputs_are_left_out() {
        let output = |data| json!({"output_type": "display_data", "data": data});
        let cell = json!({
            "cell_type": "code", "id": "wait", "metadata": {"tags": ["look"]}, "execution_count": 7, "source": "chart",
            "outputs": [
                output(json!({"text/html": "", "text/plain": ""})),
                output(json!({"image/png": "AAAA", "text/plain": "Chart: the wait rises."})),
            ],
        });
        assert_eq!(as_text(&cell), "%% code wait look\nchart\n> Chart: the wait rises.\n\n");
    }
}
