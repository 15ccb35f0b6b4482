//! The *record*: the ordinary output below a widget, which follows the reader and is saved with the notebook.

use crate::display::Bundle;
use serde_json::json;

/// A widget does not outlive its kernel, and JupyterLab then shows an error in its place. This hides the error, which is
/// a bare text, also where the extension is missing. `pillars check` counts a style sheet with our classes as the player.
const HIDE_ERROR: &str = "<style class=\"pillars-record\">\
    .jp-OutputArea-child:has(+ * .pillars-record) \
    .jp-OutputArea-output.jupyter-widgets:not(:has(*)) { display: none; }</style>";

/// The record, with the style sheet that hides a dead widget above it.
pub fn below_widget(record: Bundle) -> Bundle {
    let Some(html) = record.text("text/html") else { return record };
    let html = format!("{html}{HIDE_ERROR}");
    record.with("text/html", html)
}

/// The record after the reader has played. Its metadata has the record as the cell alone makes it, which is what
/// `pillars check` compares, and what is published.
pub fn played(record: Bundle, unplayed: &Bundle) -> Bundle {
    let unplayed = crate::display::media(unplayed);
    let unplayed = json!({ "data": unplayed.data, "metadata": unplayed.metadata });
    below_widget(record).with_metadata("pillars_unplayed", unplayed)
}
