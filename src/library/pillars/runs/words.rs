//! Pieces of text and HTML for runs. Colours are translucent, so that they suit light and dark pages.

use crate::text::{content, cut};

/// The most characters of a verdict.
pub const VERDICT: usize = 1500;

/// A verdict as plain text. `holds` is `None` if the question is still open.
pub fn marked(holds: Option<bool>, text: &str) -> String {
    let mark = holds.map_or("? ", |holds| if holds { "✓ " } else { "✗ " });
    format!("{mark}{}", cut(text, VERDICT))
}

/// A verdict in a green, red or amber box.
pub fn banner(holds: Option<bool>, text: &str) -> String {
    let tint = holds.map_or("230,145,0", |holds| if holds { "56,160,70" } else { "229,57,53" });
    format!(
        "<div style=\"margin:.4em 0;padding:.3em .6em;border-left:4px solid rgb({tint});\
         background-color:rgba({tint},0.13)\">{}</div>",
        content(&marked(holds, text))
    )
}

/// A remark in small print.
pub fn note(text: &str) -> String {
    format!("<div style=\"margin:.3em 0;font-size:90%;opacity:0.8\">{}</div>", content(text))
}

/// HTML that is hidden until the reader clicks on the summary.
pub fn folded(summary: &str, html: &str) -> String {
    format!(
        "<details><summary style=\"cursor:pointer\">{}</summary>{html}</details>",
        content(summary)
    )
}
