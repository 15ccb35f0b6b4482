//! Pieces of text and HTML for runs. Colours are translucent, so that they suit light and dark pages.

use crate::text::{content, cut};
use pillars_models::tools::verdict::Sign;

/// The most characters of a verdict.
pub const VERDICT: usize = 1500;

/// A verdict as plain text.
pub fn marked(sign: Sign, text: &str) -> String {
    format!("{} {}", sign.mark(), cut(text, VERDICT))
}

/// A verdict in a green, red or amber box. One about a goal is violet or grey.
pub fn banner(sign: Sign, text: &str) -> String {
    let tint = match sign {
        Sign::Held => "56,160,70",
        Sign::Reached => "123,104,217",
        Sign::OutOfReach => "128,128,128",
        Sign::Broken => "229,57,53",
        _ => "230,145,0",
    };
    format!(
        "<div style=\"margin:.4em 0;padding:.3em .6em;border-left:4px solid rgb({tint});\
         background-color:rgba({tint},0.13)\">{}</div>",
        content(&marked(sign, text)).replace('\n', "<br>")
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
