//! The shared state of a running kernel, and the handlers of requests that are answered at once. To support another
//! request, add a function and a row in [`ANSWERS`].

use crate::comms::Comms;
use crate::content::{leniently, showing, with, without};
use crate::history::History;
use crate::interpreter::{Assistant, Completeness, Detail, Interrupter, Language};
use crate::iopub::IoPub;
use crate::session::{PROTOCOL, Session, object};
use crate::sockets::Frames;
use crate::stdin::Questions;
use crate::wire::{Codec, Message, Object};
use jupyter_protocol::{
    CommInfoRequest, CompleteReply, CompleteRequest, ExecutionState, HelpLink, InspectReply,
    InspectRequest, InterruptReply, IsCompleteReply, IsCompleteReplyStatus, IsCompleteRequest,
    KernelInfoReply, ReplyStatus, ShutdownReply, ShutdownRequest,
};
use parking_lot::{Mutex, MutexGuard};
use serde_json::{Value, json};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Instant;
use tokio::sync::Notify;
use tokio::sync::mpsc::UnboundedSender;

/// Shared by shell, control, stdin and the interpreter's thread.
pub struct Kernel {
    pub session: Arc<Session>,
    pub codec: Arc<Mutex<Codec>>,
    pub iopub: IoPub,
    pub questions: Questions,
    pub language: Language,
    pub assistant: Arc<dyn Assistant>,
    pub interrupter: Arc<dyn Interrupter>,
    pub history: Mutex<History>,
    pub comms: Mutex<Comms>,
    /// The header of the request that the interpreter's thread is working on.
    pub running: Mutex<Option<Object>>,
    /// Notified when the kernel must shut down.
    pub ended: Notify,
    /// Set once it shuts down, so that no further cell begins.
    pub is_ending: AtomicBool,
}

/// A socket's outgoing side.
pub type Replies = UnboundedSender<Frames>;

/// The request's type, the reply's type, and how it is answered.
type Answer = (&'static str, &'static str, fn(&Kernel, &Message) -> Value);

const ANSWERS: &[Answer] = &[
    ("kernel_info_request", "kernel_info_reply", kernel_info),
    ("is_complete_request", "is_complete_reply", is_complete),
    ("complete_request", "complete_reply", complete),
    ("inspect_request", "inspect_reply", inspect),
    ("history_request", "history_reply", history),
    ("comm_info_request", "comm_info_reply", comm_info),
    ("interrupt_request", "interrupt_reply", interrupt),
    ("shutdown_request", "shutdown_reply", shutdown),
];

impl Kernel {
    /// Reads a message; a bad one is logged and dropped.
    pub fn decode(&self, frames: &Frames) -> Option<Message> {
        let decoded = self.codec.lock().decode(frames);
        decoded.map_err(|error| log::warn!("dropped a message: {error}")).ok()
    }

    /// Handles a request between the statuses `busy` and `idle`. An unknown request gets these statuses but no reply.
    ///
    /// No cell begins or ends between the first effect that a client can see and the last status. Otherwise this
    /// `idle` could arrive in the middle of the next cell that the client sends.
    pub fn handle(&self, request: &Message, replies: &Replies) {
        let begin = Instant::now();
        self.iopub.status(ExecutionState::Busy, &request.header);
        // The first effect of an interrupt is the end of a cell. For any other request it is the reply.
        let early = (request.kind() == "interrupt_request").then(|| self.running.lock());
        let row = ANSWERS.iter().find(|(kind, ..)| *kind == request.kind());
        let reply = row.map(|(_, kind, answer)| (kind, answer(self, request)));
        log::debug!("{}: {:.1?}", request.kind(), begin.elapsed());
        let running = early.unwrap_or_else(|| self.running.lock());
        if let Some((kind, content)) = reply {
            self.reply(kind, content, request, replies);
        }
        self.iopub.status(ExecutionState::Idle, &request.header);
        // Front ends show the latest status of any request, so that `idle` alone would hide a running cell.
        if let Some(header) = &*running {
            self.iopub.status(ExecutionState::Busy, header);
        }
        if request.kind() == "shutdown_request" {
            self.ended.notify_one();
        }
    }

    /// Publishes `busy` for a request that the interpreter's thread starts to work on, and returns the time.
    pub fn begin(&self, request: &Message) -> Instant {
        log::debug!("{} begins", request.kind());
        let mut running = self.running.lock();
        *running = Some(request.header.clone());
        self.iopub.status(ExecutionState::Busy, &request.header);
        Instant::now()
    }

    /// Records that the interpreter's thread has finished its request. The caller then sends the reply and `idle`.
    pub fn finish(&self, request: &Message, begin: Instant) {
        log::debug!("{}: {:.1?}", request.kind(), begin.elapsed());
        *self.running.lock() = None;
    }

    /// The open comms.
    pub fn comms(&self) -> MutexGuard<'_, Comms> {
        self.comms.lock()
    }

    /// Sends a reply.
    pub fn reply(&self, kind: &str, content: Value, request: &Message, replies: &Replies) {
        self.reply_with(kind, content, Object::new(), request, replies);
    }

    /// Sends a reply with metadata.
    pub fn reply_with(
        &self,
        kind: &str,
        content: Value,
        metadata: Object,
        request: &Message,
        replies: &Replies,
    ) {
        let message = Message { metadata, ..self.session.reply(kind, content, request) };
        let frames = self.codec.lock().encode(&message);
        // The writer ends only with the process.
        let _ = replies.send(frames);
    }
}

fn kernel_info(kernel: &Kernel, _: &Message) -> Value {
    let Language { implementation: (name, version), banner, info, help_links } = &kernel.language;
    let link =
        |&(text, url): &(&str, &str)| HelpLink { text: text.to_owned(), url: url.to_owned() };
    let reply = KernelInfoReply {
        status: ReplyStatus::Ok,
        protocol_version: PROTOCOL.to_owned(),
        implementation: (*name).to_owned(),
        implementation_version: (*version).to_owned(),
        language_info: info.clone(),
        banner: banner.clone(),
        help_links: help_links.iter().map(link).collect(),
        debugger: false,
        error: None,
    };
    with(reply, json!({ "supported_features": [] }))
}

fn is_complete(kernel: &Kernel, request: &Message) -> Value {
    let asked = leniently(&request.content, IsCompleteRequest { code: String::new() });
    // Only a cell that goes on has an indent.
    let ended = |status| without(IsCompleteReply { status, indent: String::new() }, "indent");
    match kernel.assistant.is_complete(&asked.code) {
        Completeness::Complete => ended(IsCompleteReplyStatus::Complete),
        Completeness::Invalid => ended(IsCompleteReplyStatus::Invalid),
        Completeness::Incomplete { indent } => {
            json!(IsCompleteReply {
                status: IsCompleteReplyStatus::Incomplete,
                indent: " ".repeat(indent)
            })
        }
    }
}

fn complete(kernel: &Kernel, request: &Message) -> Value {
    let asked = leniently(
        &request.content,
        CompleteRequest { code: String::new(), cursor_pos: usize::MAX },
    );
    let found = kernel.assistant.complete(&asked.code, within(&asked.code, asked.cursor_pos));
    let types = found.items.iter().map(|item| {
        json!({
            "start": found.start, "end": found.end, "text": item.text, "type": item.kind,
            "signature": item.signature,
        })
    });
    json!(CompleteReply {
        matches: found.items.iter().map(|item| item.text.clone()).collect(),
        cursor_start: found.start,
        cursor_end: found.end,
        metadata: object(json!({ "_jupyter_types_experimental": types.collect::<Vec<_>>() })),
        ..CompleteReply::default()
    })
}

fn inspect(kernel: &Kernel, request: &Message) -> Value {
    let default =
        InspectRequest { code: String::new(), cursor_pos: usize::MAX, detail_level: None };
    let InspectRequest { code, cursor_pos, detail_level } = leniently(&request.content, default);
    let detail = if detail_level > Some(0) { Detail::Source } else { Detail::Description };
    let found = kernel.assistant.inspect(&code, within(&code, cursor_pos), detail);
    showing(
        InspectReply { found: found.is_some(), ..InspectReply::default() },
        &found.unwrap_or_default(),
    )
}

/// A cursor past the end of the code stands at its end.
fn within(code: &str, cursor: usize) -> usize {
    cursor.min(code.chars().count())
}

fn history(kernel: &Kernel, request: &Message) -> Value {
    kernel.history.lock().answer(&request.content)
}

fn comm_info(kernel: &Kernel, request: &Message) -> Value {
    let asked = leniently(&request.content, CommInfoRequest { target_name: None });
    kernel.comms().info(asked.target_name.as_deref())
}

fn interrupt(kernel: &Kernel, _: &Message) -> Value {
    kernel.questions.interrupt();
    kernel.interrupter.interrupt();
    json!(InterruptReply { status: ReplyStatus::Ok, error: None })
}

fn shutdown(kernel: &Kernel, request: &Message) -> Value {
    let ShutdownRequest { restart } =
        leniently(&request.content, ShutdownRequest { restart: false });
    let content = json!(ShutdownReply { restart, status: ReplyStatus::Ok, error: None });
    kernel.iopub.send("shutdown_reply", content.clone(), &request.header);
    content
}
