//! Models of the ipywidgets protocol (version 2). After a page is reloaded, the front end asks for
//! them by `request_state`.

use crate::comm::{Comm, CommMessage};
use crate::display::{self, Bundle};
use serde_json::{Map, Value, json};
use std::cell::RefCell;
use std::rc::Rc;

/// The model of a widget, with its state here and in the front end.
#[derive(Clone)]
pub struct Model {
    comm: Comm,
    state: Rc<RefCell<Value>>,
}

impl Model {
    /// Opens a model. `name` is a name such as `FloatSlider`; widgets without a view have none.
    pub fn open(name: &str, has_view: bool, more: Value) -> Self {
        let module = "@jupyter-widgets/controls";
        let mut state = json!({
            "_model_module": module, "_model_module_version": "2.0.0",
            "_model_name": format!("{name}Model"),
        });
        if has_view {
            state["_view_module"] = json!(module);
            state["_view_module_version"] = json!("2.0.0");
            state["_view_name"] = json!(format!("{name}View"));
        }
        merge(&mut state, &more);
        let comm = Comm::open("jupyter.widget", json!({ "state": state, "buffer_paths": [] }));
        let model = Self { comm, state: Rc::new(RefCell::new(state)) };
        model.on_change(|_, _| {});
        model
    }

    /// The name by which other models refer to this one.
    pub fn name(&self) -> String {
        format!("IPY_MODEL_{}", self.comm.id())
    }

    /// The output that shows the widget, or else the text.
    pub fn view(&self, text: &str) -> Bundle {
        let view = json!({ "version_major": 2, "version_minor": 0, "model_id": self.comm.id() });
        Bundle::plain(text).with("application/vnd.jupyter.widget-view+json", view.to_string())
    }

    pub fn set(&self, name: &str, value: Value) {
        self.send(&json!({ name: value }));
    }

    /// Sets those of the attributes that have another value now, in one message.
    pub fn adjust(&self, wanted: &Value) {
        let is_new = |(name, value): &(&String, &Value)| self.state.borrow()[*name] != **value;
        let changed = wanted.as_object().into_iter().flatten().filter(is_new);
        let change: Map<_, _> = changed.map(|(name, it)| (name.clone(), it.clone())).collect();
        if !change.is_empty() {
            self.send(&Value::Object(change));
        }
    }

    fn send(&self, change: &Value) {
        merge(&mut self.state.borrow_mut(), change);
        self.comm.send(update(change));
    }

    /// Sets the function that gets the attributes which the reader has changed, or `null` for a
    /// click on a button. It is also told whether that was in another page, or in a reloaded one.
    pub fn on_change(&self, mut changed: impl FnMut(&Value, bool) + 'static) {
        if display::runs_again() {
            // The cell is being replayed after a crash, so the kernel does not know where the reader left the controls.
            // Close the comm: the front end's next message is then refused, and it closes the widget.
            return self.comm.clone().close();
        }
        let state = self.state.clone();
        self.comm.on_message(move |comm, CommMessage { data, elsewhere, .. }| match data["method"]
            .as_str()
        {
            Some("request_state") => comm.send(update(&state.borrow())),
            Some("update") => {
                merge(&mut state.borrow_mut(), &data["state"]);
                changed(&data["state"], elsewhere);
            }
            Some("custom") if data["content"]["event"] == "click" => {
                changed(&Value::Null, elsewhere);
            }
            _ => {}
        });
    }

    pub fn close(self) {
        self.comm.close();
    }
}

fn update(state: &Value) -> Value {
    json!({ "method": "update", "state": state, "buffer_paths": [] })
}

pub fn merge(state: &mut Value, change: &Value) {
    for (name, value) in change.as_object().into_iter().flatten() {
        state[name] = value.clone();
    }
}
