//! Comms: connections between the code of a cell and code in the front end, such as a widget. Both
//! sides can send JSON messages with binary attachments. Messages from the front end are handled
//! between cells, in the order in which they arrive.

use crate::{cell, display};
use pillars_ipc::{self as protocol, Message, Step};
use serde_json::{Value, json};
use std::cell::RefCell;
use std::collections::BTreeMap;

/// A connection to code in the front end, such as a widget; Jupyter calls it a comm.
///
/// ```
/// # use pillars::prelude::*;
/// let comm = Comm::open("my-widget", json!({ "rho": 0.5 }));
/// comm.on_message(|comm, message| comm.send(json!({ "got": message.data })));
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comm {
    id: String,
}

/// A message from the front end.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CommMessage {
    /// The JSON content of the message.
    pub data: Value,
    /// The binary attachments.
    pub buffers: Vec<Vec<u8>>,
    /// Whether the message comes from another page than the one that opened the comm, or from the
    /// same page after it was reloaded. In such a page, the outputs of the cell no longer change.
    pub elsewhere: bool,
}

impl Comm {
    /// Opens a comm to the code that the front end has registered under the name `target`, and
    /// sends `data` with the request.
    pub fn open(target: &str, data: Value) -> Self {
        let comm = Self { id: display::next_id() };
        comm.tell(Step::Open { target: target.to_owned() }, data, &[]);
        OPEN.with_borrow_mut(|open| open.insert(comm.id.clone(), None));
        comm
    }

    pub(crate) fn id(&self) -> &str {
        &self.id
    }

    /// Sends a JSON message.
    pub fn send(&self, data: Value) {
        self.tell(Step::Message, data, &[]);
    }

    /// Sends a JSON message with binary attachments.
    pub fn send_with(&self, data: Value, buffers: &[&[u8]]) {
        self.tell(Step::Message, data, buffers);
    }

    /// Sets the function that handles messages from the front end; it replaces an earlier one. It
    /// is called between cells, so it cannot borrow variables of a cell. Use `Rc` and `RefCell` to
    /// share them.
    pub fn on_message(&self, take: impl FnMut(&Comm, CommMessage) + 'static) {
        OPEN.with_borrow_mut(|open| open.insert(self.id.clone(), Some(Box::new(take))));
    }

    /// Closes the comm.
    pub fn close(self) {
        self.tell(Step::Close, json!({}), &[]);
        OPEN.with_borrow_mut(|open| open.remove(&self.id));
    }

    fn tell(&self, step: Step, data: Value, buffers: &[&[u8]]) {
        if display::in_a_cell() {
            let buffers = buffers.iter().map(|buffer| buffer.to_vec()).collect();
            let id = self.id.clone();
            let comm = protocol::Comm { id, step, data, buffers, elsewhere: false };
            display::send(&Message::Comm(comm));
        }
    }
}

/// Sets the function that handles comms which the front end opens for `target`. It gets the comm
/// and the first message.
pub fn comm_target(target: &str, opened: impl FnMut(Comm, CommMessage) + 'static) {
    TARGETS.with_borrow_mut(|targets| targets.insert(target.to_owned(), Some(Box::new(opened))));
}

type Taker = Box<dyn FnMut(&Comm, CommMessage)>;
type Opener = Box<dyn FnMut(Comm, CommMessage)>;

thread_local! {
    /// The open comms with their message handlers. A handler is `None` if there is none, or while
    /// it runs.
    static OPEN: RefCell<BTreeMap<String, Option<Taker>>> = RefCell::default();
    /// The targets with their handlers.
    static TARGETS: RefCell<BTreeMap<String, Option<Opener>>> = RefCell::default();
}

/// Handles a message from the front end as if it were a cell.
pub(crate) fn deliver(told: protocol::Comm) {
    let protocol::Comm { id, step, data, buffers, elsewhere } = told;
    let (comm, message) = (Comm { id }, CommMessage { data, buffers, elsewhere });
    let is_open = || OPEN.with_borrow(|open| open.contains_key(&comm.id));
    match step {
        Step::Open { target } => {
            let opener = TARGETS.with_borrow_mut(|targets| targets.get_mut(&target)?.take());
            let Some(mut opener) = opener else { return cell::refuse_comm() };
            OPEN.with_borrow_mut(|open| open.insert(comm.id.clone(), None));
            cell::whole(|| {
                cell::run(|| {
                    opener(comm, message);
                    Ok(())
                })
            });
            give_back(&TARGETS, &target, opener);
        }
        Step::Close => {
            let known = OPEN.with_borrow_mut(|open| open.remove(&comm.id));
            cell::whole(|| drop(known));
        }
        Step::Message if is_open() => {
            let taker = OPEN.with_borrow_mut(|open| open.get_mut(&comm.id)?.take());
            match taker {
                None => cell::whole(|| {}),
                Some(mut taker) => {
                    cell::whole(|| {
                        cell::run(|| {
                            taker(&comm, message);
                            Ok(())
                        })
                    });
                    give_back(&OPEN, &comm.id, taker);
                }
            }
        }
        Step::Message => cell::refuse_comm(),
    }
}

/// Restores a handler after it has run, unless it has set another one or closed the comm.
fn give_back<T>(
    place: &'static std::thread::LocalKey<RefCell<BTreeMap<String, Option<T>>>>,
    name: &str,
    handler: T,
) {
    place.with_borrow_mut(|all| {
        if let Some(empty @ None) = all.get_mut(name) {
            *empty = Some(handler);
        }
    });
}
