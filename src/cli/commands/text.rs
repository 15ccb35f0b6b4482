//! `pillars text`: notebooks as plain text, for diffs.

use std::fmt::Write as _;
use std::io::{Write as _, stdout};
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Result;
use clap::Args;
use serde_json::Value;

use crate::notebook::compare::shown;
use crate::notebook::jupytext;

/// Print the cells of a notebook and the text of their outputs, for diffs
///
/// Figures appear as their descriptions; execution counts and other metadata than tags are left out. For `git diff`, put
/// `*.ipynb diff=pillars` in .gitattributes, and run `git config diff.pillars.textconv "pillars text"`.
#[derive(Args)]
pub struct Text {
    /// The notebook
    notebook: PathBuf,
}

impl Text {
    pub fn run(self) -> Result<ExitCode> {
        let text: String = jupytext::open(&self.notebook)?.cells().iter().map(as_text).collect();
        // The reader may have closed the pipe.
        let _ = stdout().write_all(text.as_bytes());
        Ok(ExitCode::SUCCESS)
    }
}

/// A line with the cell's type, id and tags; its source; and its outputs, with `> ` before each line.
fn as_text(cell: &Value) -> String {
    let tags = cell["metadata"]["tags"].as_array().into_iter().flatten();
    let head = [&cell["cell_type"], &cell["id"]].into_iter().chain(tags).filter_map(Value::as_str);
    let source = cell["source"].as_str().unwrap_or_default().trim_end();
    let mut text = format!("%% {}\n{source}\n", head.collect::<Vec<_>>().join(" "));
    for line in shown(cell).lines() {
        let _ = writeln!(text, "> {line}");
    }
    text + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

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
