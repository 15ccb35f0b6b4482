//! Recognises a saved output that differs because somebody played with it before saving the notebook.
//!
//! A board, a live view and `interact` each show a widget, and below it an ordinary output that follows the reader's moves.
//! That output carries its unplayed form in its metadata, and the check compares that form. Earlier releases saved none,
//! so for their outputs the check can only explain the difference.

use serde_json::Value;

use super::markup::Page;

const CURE: &str = "`pillars accept` saves it as the cell first shows it";

/// The output as the cell alone has made it.
pub fn unplayed(output: &Value) -> Value {
    let (mut output, first) = (output.clone(), &output["metadata"]["pillars_unplayed"]);
    if first["data"].is_object() {
        output["data"] = first["data"].clone();
        output["metadata"] = first["metadata"].clone();
    }
    output
}

/// The message for the output `kept`, if it was played with. `above` is the output before it.
pub fn message(above: Option<&Value>, kept: &Value, now: &Value) -> Option<String> {
    if kept["data"] == now["data"] {
        return None;
    }
    match above.is_some_and(|it| form(it, "text/plain").starts_with("(run this cell to move ")) {
        true => moved_controls(kept, now),
        false => played_view(kept, now),
    }
}

fn form<'a>(output: &'a Value, mime: &str) -> &'a str {
    output["data"][mime].as_str().unwrap_or_default()
}

/// The first line of the figure gives the positions of the controls, as in "servers = 2, load = 0.5".
fn moved_controls(kept: &Value, now: &Value) -> Option<String> {
    let [saved, first] = [kept, now].map(|it| form(it, "text/plain").lines().next());
    let (saved, first) = (saved?, first?);
    let label = |title: &str| title.split_once(" = ").map(|(label, _)| label.to_owned());

    (saved != first && label(saved)? == label(first)?).then(|| {
        format!(
            "somebody has played with the controls, or their initial position has changed: the figure was saved at {saved}, but starts at {first}; {CURE}"
        )
    })
}

fn played_view(kept: &Value, now: &Value) -> Option<String> {
    let [saved, first] = [kept, now].map(|output| {
        let html = form(output, "text/html");
        html.contains("class=\"pillars-play-record\"").then(|| moves(&Page::read(html)))
    });
    let (saved, first) = (saved?, first?);

    let mut added = saved.clone();
    for known in &first {
        if let Some(at) = added.iter().position(|it| it == known) {
            added.remove(at);
        }
    }
    let example = match &added[..] {
        [] => String::new(),
        [only] => format!(" (the saved run has the extra move “{only}”)"),
        [one, ..] => {
            format!(" (the saved run has {} extra moves, beginning with “{one}”)", added.len())
        }
    };

    // To answer a move quickly, the library draws no bitmap. No other output of a view lacks one.
    if form(kept, "image/png").is_empty() && !form(now, "image/png").is_empty() {
        return Some(format!(
            "somebody has played with this view before it was saved{example}; {CURE}"
        ));
    }
    // A board repeats the reader's moves when its cell runs again, and then it does draw the bitmap.
    let goes_further = !added.is_empty() && first.len() + added.len() == saved.len();
    goes_further.then(|| {
        format!(
            "somebody has played with this view, or its cell now makes fewer moves{example}; {CURE}"
        )
    })
}

/// The interventions in a live view, or the steps on a board.
fn moves(page: &Page) -> Vec<String> {
    let Some(run) = page.figure.runs.first() else { return vec![] };
    let interventions = run["script"].as_array().into_iter().flatten();
    let steps = run["steps"].as_array().into_iter().flatten().skip(1).map(|it| &it["sentence"]);
    interventions.chain(steps).filter_map(Value::as_str).map(str::to_owned).collect()
}
