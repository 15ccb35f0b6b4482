//! What the saved outputs of a cell show.

use serde_json::Value;

use crate::cell::Cell;

/// In the metadata of an output that was played with, this field has the output as the cell alone made it.
const UNPLAYED: &str = "pillars_unplayed";

pub fn plain(output: &Value) -> &str {
    output["data"]["text/plain"].as_str().or(output["text"].as_str()).unwrap_or_default()
}

pub fn page(output: &Value) -> &str {
    output["data"]["text/html"].as_str().unwrap_or_default()
}

pub fn printed<'a>(outputs: impl IntoIterator<Item = &'a Value>) -> String {
    Vec::from_iter(outputs.into_iter().map(plain)).join("\n")
}

/// Takes back the moves that the author has made on a board, in a live view or with a slider.
pub fn unplay(output: &mut Value) {
    let first = &output["metadata"][UNPLAYED];
    if first["data"].is_object() {
        let metadata = first.get("metadata").cloned().unwrap_or_else(|| serde_json::json!({}));
        (output["data"], output["metadata"]) = (first["data"].clone(), metadata);
    }
}

/// `board` or `view`, if this is what a saved notebook has in place of a board or a live view.
pub fn placeholder_of(output: &Value) -> Option<&'static str> {
    match plain(output) {
        "(run this cell to play the adversary)" => Some("board"),
        "(run this cell to disturb the experiment)" => Some("view"),
        _ => None,
    }
}

/// Whether this stands for a board, a live view or the sliders of `interact`.
pub fn is_board(output: &Value) -> bool {
    plain(output).starts_with("(run this cell to ")
        || page(output).contains("class=\"pillars-play-record\"")
}

/// Whether this is the line that `pillars update` puts before outputs that may no longer be right.
pub fn is_stale_mark(output: &Value) -> bool {
    output["metadata"]["pillars"]["stale"] == true
}

/// The outputs without claims that hold, which repeat the text, and without boards, which need a kernel. A live view is
/// represented by its recorded run.
pub fn results(outputs: &[Value]) -> Vec<Value> {
    let is_result = |output: &&Value| {
        let is_claim = || page(output).contains("class=\"pillars-claim\"");
        !(is_board(output) || is_stale_mark(output) || is_claim())
            || page(output).contains("<pillars-live-")
    };
    outputs.iter().filter(is_result).cloned().collect()
}

/// The title of a chart or the caption of a table, as Markdown.
pub fn title(output: &Value) -> Option<String> {
    let chart =
        regex!(r"(?m)^Chart: (.+?)\. Across: ").captures(plain(output)).map(|it| it[1].to_owned());
    let title = chart.or_else(|| {
        let from_caption = &page(output)[page(output).find("<caption")?..];
        let caption = regex!("<caption[^>]*>([^<]+)</caption>").captures(from_caption)?;
        Some(html_escape::decode_html_entities(&caption[1]).into_owned())
    })?;

    let title = crate::markdown::on_one_line(&title);
    let title = html_escape::encode_text(&title);
    Some(regex!(r"[\\`*_\[$]").replace_all(&title, r"\$0").into_owned()).filter(|it| !it.is_empty())
}

/// Whether a cell of code would show anything on a slide.
pub fn is_blank(cell: &Cell) -> bool {
    cell.is_code()
        && (cell.is_folded() || cell.source.trim().is_empty())
        && results(&cell.outputs).is_empty()
}
