//! The kernel's part in the ipywidgets protocol. Only the kernel knows which comm ids clients use, whether a user is
//! watching, and which updates of a slider have been superseded by later ones.

use crate::content::comm_msg;
use crate::interpreter::{CommMessage, CommStep, Media};
use crate::session::{Session, object};
use crate::wire::{Message, Object};
use serde_json::{Value, json};
use std::collections::VecDeque;
use std::path::{Path, PathBuf};

/// The target that front ends register for widgets.
pub const TARGET: &str = "jupyter.widget";

/// The MIME type of a widget output.
const VIEW: &str = "application/vnd.jupyter.widget-view+json";

/// The prefix of an id with which one widget refers to another.
const MODEL: &str = "IPY_MODEL_";

/// The metadata of a comm message. The message that opens a widget must state the protocol's version.
pub fn metadata(message: &CommMessage) -> Object {
    match &message.step {
        CommStep::Open { target } if target == TARGET => object(json!({ "version": "2.1.0" })),
        _ => Object::new(),
    }
}

/// Rewrites the comm ids with which widgets refer to each other into the ids that clients know.
pub fn name_models(value: &mut Value, session: &Session) {
    match value {
        Value::String(text) => {
            if let Some(id) = text.strip_prefix(MODEL) {
                *text = format!("{MODEL}{}", session.unique(id));
            }
        }
        Value::Array(values) => values.iter_mut().for_each(|value| name_models(value, session)),
        Value::Object(object) => object.values_mut().for_each(|value| name_models(value, session)),
        _ => {}
    }
}

/// Rewrites the comm id in a widget output. If no user watches, it removes the widget and leaves the other MIME types,
/// so that a saved notebook shows those instead of a dead widget.
pub fn name_view(media: &mut Media, is_watched: bool, session: &Session) {
    if !is_watched {
        media.data.remove(VIEW);
    } else if let Some(view) = media.data.get_mut(VIEW)
        && let Some(id) = view["model_id"].as_str()
    {
        view["model_id"] = json!(session.unique(id));
    }
}

/// The file that Quarto is rendering, if Quarto has started this kernel.
pub fn quarto_document() -> Option<PathBuf> {
    let [folder, name] = ["QUARTO_DOCUMENT_PATH", "QUARTO_DOCUMENT_FILE"].map(std::env::var_os);
    Some(Path::new(&folder?).join(name?))
}

/// Whether an output is a widget for Quarto, which would make a second figure of the sentence that stands for it.
pub fn is_view_for_quarto(media: &Media) -> bool {
    media.data.contains_key(VIEW) && quarto_document().is_some()
}

/// If `request` updates a widget, the `echo_update` that tells other browser windows about the change.
pub fn echo(request: &Message) -> Option<Value> {
    let data = request.content.get("data")?.as_object()?;
    if request.kind() != "comm_msg" || data.get("method")? != "update" {
        return None;
    }
    let mut data = data.clone();
    data.insert("method".to_owned(), json!("echo_update"));
    Some(comm_msg(request.text("comm_id"), Value::Object(data)))
}

/// Whether a later update of the same widget is already queued before the next cell. If so, this function merges the
/// state of `request` into that update, and `request` can be skipped.
pub fn is_overtaken(request: &Message, waiting: &mut VecDeque<Message>) -> bool {
    let id = request.text("comm_id");
    let Some(state) = update(request) else { return false };
    let mut before_cell = waiting.iter_mut().take_while(|later| later.kind() == "comm_msg");
    let Some(later) = before_cell.find(|later| later.text("comm_id") == id) else { return false };
    if update(later).is_none() {
        return false;
    }
    let mut merged = state.clone();
    if let Some(Value::Object(newer)) = later.content["data"].get_mut("state") {
        merged.append(newer);
        *newer = merged;
    }
    true
}

/// The new state, if the message is a widget update without binary buffers.
fn update(message: &Message) -> Option<&Object> {
    let data = message.content.get("data")?;
    let is_update = message.kind() == "comm_msg" && data["method"] == "update";
    data["state"].as_object().filter(|_| is_update && message.buffers.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn moved(kind: &str, id: &str, data: Value) -> Message {
        let content = object(json!({ "comm_id": id, "data": data }));
        Message { header: object(json!({ "msg_type": kind })), content, ..Message::default() }
    }

    #[test]
    fn only_the_latest_move_before_the_next_cell_counts() {
        let to = |id: &str, state: Value| {
            moved("comm_msg", id, json!({ "method": "update", "state": state }))
        };
        let first = to("a", json!({ "value": 1, "playing": true }));
        let cell = || moved("execute_request", "", json!({}));
        let asked = moved("comm_msg", "a", json!({ "method": "request_state" }));
        let cases = [
            (vec![to("b", json!({})), to("a", json!({ "value": 2 }))], true),
            (vec![to("b", json!({ "value": 2 }))], false),
            (vec![cell(), to("a", json!({ "value": 2 }))], false),
            (vec![asked, to("a", json!({ "value": 2 }))], false),
            (vec![], false),
        ];
        for (at, (waiting, overtaken)) in cases.into_iter().enumerate() {
            let mut waiting = VecDeque::from(waiting);
            assert_eq!(is_overtaken(&first, &mut waiting), overtaken, "case {at}");
            if overtaken {
                let state = json!({ "value": 2, "playing": true });
                assert_eq!(waiting[1].content["data"]["state"], state);
            }
        }
    }
}
