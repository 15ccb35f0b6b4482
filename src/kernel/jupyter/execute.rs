//! The interpreter's thread, which runs cells one after the other, so that the kernel can
//! answer other requests meanwhile.

use crate::cell_number::CellNumber;
use crate::edits::{Deleted, cell_id};
use crate::interpreter::{
    Cell, CellError, CellId, CellIo, CommMessage, CommStep, Interpreter, Media, Upcoming,
};
use crate::iopub;
use crate::kernel::{Kernel, Replies};
use crate::session;
use crate::widgets;
use crate::wire::{Message, Object};
use bytes::Bytes;
use jupyter_protocol::{ClearOutput, ErrorOutput, Stdio};
use parking_lot::Mutex;
use serde_json::{Value, json};
use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::Receiver;
use std::time::Duration;
use tokio::sync::mpsc::UnboundedSender;
use tokio::sync::oneshot;

const KERNEL_FAILED: &str = "an error in the kernel itself ended this cell; please report it with \
the text of the cell. Other cells can still run";

/// How long to wait for further requests when a cell has failed: a client that runs all cells
/// sends the requests at once, and the first cell may fail within a millisecond.
const ON_THE_WAY: Duration = Duration::from_millis(40);

/// The type of the requests that run cells. The queue also holds messages of comms.
const EXECUTE: &str = "execute_request";

/// Asks the shell loop to queue all requests that have arrived, and to confirm it.
pub type Barrier = oneshot::Sender<()>;

/// The state of the thread.
pub struct Executor {
    pub kernel: Arc<Kernel>,
    pub interpreter: Box<dyn Interpreter>,
    pub requests: Mutex<Queue>,
    pub replies: Replies,
    pub barriers: UnboundedSender<Barrier>,
    pub runtime: tokio::runtime::Handle,
    /// The number of the latest cell.
    pub number: CellNumber,
    pub deleted: Deleted,
}

/// The waiting requests, in order.
pub struct Queue {
    incoming: Receiver<Message>,
    waiting: VecDeque<Message>,
}

impl Queue {
    /// A queue of incoming requests.
    pub fn new(incoming: Receiver<Message>) -> Self {
        Self { incoming, waiting: VecDeque::new() }
    }

    /// Waits for the next request; `None` when the kernel shuts down.
    fn next(&mut self) -> Option<Message> {
        self.waiting.pop_front().or_else(|| self.incoming.recv().ok())
    }

    /// All requests that have arrived so far. They stay in the queue.
    fn all(&mut self) -> &mut VecDeque<Message> {
        self.waiting.extend(self.incoming.try_iter());
        &mut self.waiting
    }
}

impl Executor {
    /// Runs cells until the kernel shuts down.
    pub fn run(mut self) {
        self.interpreter.warm_up();
        while let Some(request) = self.next() {
            match request.kind() {
                EXECUTE => {
                    for waiting in self.execute(&request) {
                        match waiting.kind() {
                            EXECUTE => self.abort(&waiting),
                            _ => self.comm(&waiting),
                        }
                    }
                }
                _ => self.comm(&request),
            }
        }
        self.interpreter.close();
    }

    fn next(&self) -> Option<Message> {
        self.requests.lock().next().filter(|_| !self.kernel.is_ending.load(Ordering::Relaxed))
    }

    fn note_deletions(&mut self, request: &Message) {
        self.deleted.news(request).iter().for_each(|id| self.interpreter.deleted(id));
    }

    /// Answers an execute_request. If its cell failed, returns the requests that
    /// are not to be run.
    fn execute(&mut self, request: &Message) -> Vec<Message> {
        let kernel = self.kernel.clone();
        let silent = request.flag("silent", false);
        let started = session::now();
        let code = request.text("code").to_owned();
        let begin = kernel.begin(request);
        self.note_deletions(request);
        if !silent && request.flag("store_history", true) {
            self.number = self.number.next_stored();
            kernel.history.lock().add(self.number.count(), &code);
        } else {
            self.number = self.number.next_unstored();
        }
        let count = self.number.count();
        let pages = Mutex::default();
        let io = RequestIo {
            shown: Mutex::default(),
            kernel: &kernel,
            request,
            silent,
            count,
            pages: &pages,
            requests: &self.requests,
        };
        if !silent {
            let input = json!({ "code": code, "execution_count": count });
            kernel.iopub.send("execute_input", input, &request.header);
        }
        let cell = Cell { code, number: self.number };
        let interpreter = &mut self.interpreter;
        // A panic in the interpreter must not end its thread.
        let ended = catch_unwind(AssertUnwindSafe(|| interpreter.execute(&cell, &io)))
            .unwrap_or_else(|_| Err(CellError::new("KernelError", KERNEL_FAILED)));
        let content = match &ended {
            Ok(()) => json!({
                "status": "ok", "execution_count": count, "payload": taken(&pages),
                "user_expressions": self.user_expressions(request),
            }),
            Err(error) => {
                let CellError { ename, evalue, traceback } = error;
                if !silent {
                    kernel.iopub.send("error", error_output(error), &request.header);
                }
                json!({
                    "status": "error", "execution_count": count, "ename": ename,
                    "evalue": evalue, "traceback": traceback, "payload": [], "user_expressions": {},
                })
            }
        };
        kernel.iopub.flush(&self.runtime);
        // This happens before the reply, because cells that a client sends after the reply must run. The error of a
        // silent request is not shown, so nobody would know why the other cells did not run.
        let stop = ended.is_err() && !silent && request.flag("stop_on_error", true);
        if ended.as_ref().is_err_and(|error| error.ename != "Interrupted") && stop {
            // An interrupted cell needs no wait: it has run for a while, so all requests have arrived.
            std::thread::sleep(ON_THE_WAY);
        }
        let queued = if stop { self.queued() } else { vec![] };
        kernel.finish(request, begin);
        // JupyterLab shows the time from here to the reply as the cell's run time.
        let metadata = session::object(json!({ "started": started }));
        kernel.reply_with("execute_reply", content, metadata, request, &self.replies);
        kernel.iopub.status("idle", &request.header);
        queued
    }

    /// Forwards a comm's message. A comm that nobody accepts is closed, as the protocol says.
    fn comm(&mut self, request: &Message) {
        let kernel = self.kernel.clone();
        let begin = kernel.begin(request);
        if let Some(echo) = widgets::echo(request).filter(|_| kernel.comms().is_widget(request)) {
            let buffers = request.buffers.clone();
            kernel.iopub.send_with(("comm_msg", echo), Object::new(), buffers, &request.header);
        }
        let received = match self.is_overtaken(request) {
            true => None,
            false => kernel.comms().received(request, &kernel.session),
        };
        if let Some(message) = received {
            let pages = Mutex::default();
            let io = RequestIo {
                shown: Mutex::default(),
                kernel: &kernel,
                request,
                silent: false,
                count: self.number.count(),
                pages: &pages,
                requests: &self.requests,
            };
            let interpreter = &mut self.interpreter;
            let taken = catch_unwind(AssertUnwindSafe(|| interpreter.comm(&message, &io)))
                .unwrap_or_else(|_| Err(CellError::new("KernelError", KERNEL_FAILED)));
            match taken {
                Ok(true) => {}
                Ok(false) if message.step == CommStep::Close => {}
                Ok(false) => {
                    let id = request.text("comm_id");
                    kernel.comms().refused(id);
                    let content = json!({ "comm_id": id, "data": {} });
                    kernel.iopub.send("comm_close", content, &request.header);
                }
                Err(error) => kernel.iopub.send("error", error_output(&error), &request.header),
            }
        }
        kernel.iopub.flush(&self.runtime);
        kernel.finish(request, begin);
        kernel.iopub.status("idle", &request.header);
    }

    fn is_overtaken(&self, request: &Message) -> bool {
        let mut requests = self.requests.lock();
        widgets::is_overtaken(request, requests.all())
    }

    /// Evaluates each expression as a cell whose value goes into the reply.
    fn user_expressions(&mut self, request: &Message) -> Value {
        let Some(Value::Object(expressions)) = request.content.get("user_expressions") else {
            return json!({});
        };
        let mut values = Object::new();
        for (name, expression) in expressions {
            let code = expression.as_str().unwrap_or_default().to_owned();
            let io = KeepValue::default();
            self.number = self.number.next_unstored();
            let value = match self.interpreter.execute(&Cell { code, number: self.number }, &io) {
                Ok(()) => {
                    let Media { data, metadata } = taken(&io.value);
                    json!({ "status": "ok", "data": data, "metadata": metadata })
                }
                Err(CellError { ename, evalue, traceback }) => json!({
                    "status": "error", "ename": ename, "evalue": evalue, "traceback": traceback,
                }),
            };
            values.insert(name.clone(), value);
        }
        Value::Object(values)
    }

    /// All requests that have arrived so far.
    fn queued(&self) -> Vec<Message> {
        let (done, passed) = oneshot::channel();
        match self.barriers.send(done).is_ok() && self.runtime.block_on(passed).is_ok() {
            true => {
                let mut requests = self.requests.lock();
                requests.all().drain(..).collect()
            }
            false => vec![],
        }
    }

    fn abort(&mut self, request: &Message) {
        self.note_deletions(request);
        self.kernel.iopub.status("busy", &request.header);
        // The reply has no execution count, because clients would write it beside the cell, which has not run.
        let content = json!({ "status": "aborted", "payload": [], "user_expressions": {} });
        self.kernel.reply("execute_reply", content, request, &self.replies);
        self.kernel.iopub.status("idle", &request.header);
    }
}

fn error_output(CellError { ename, evalue, traceback }: &CellError) -> Value {
    json!(ErrorOutput {
        ename: (*ename).to_owned(),
        evalue: evalue.clone(),
        traceback: traceback.clone(),
    })
}

/// The outputs and questions of a cell, for one request.
struct RequestIo<'a> {
    kernel: &'a Kernel,
    request: &'a Message,
    silent: bool,
    count: u32,
    pages: &'a Mutex<Vec<Value>>,
    requests: &'a Mutex<Queue>,
    shown: Mutex<Shown>,
}

/// What a cell has shown so far.
#[derive(Default)]
struct Shown {
    outputs: usize,
    /// The id of the visible status line, which counts as an output.
    status: Option<String>,
}

impl RequestIo<'_> {
    fn text(&self, stream: Stdio, text: &str) {
        self.shown.lock().outputs += 1;
        if !self.silent {
            self.kernel.iopub.text(stream, text, &self.request.header);
        }
    }

    /// Whether a user will see widgets. That is so if the request is a comm message, if a user watches the cell, or
    /// under Voila, which runs cells unattended and then shows their outputs.
    fn has_audience(&self) -> bool {
        let is_voila =
            || std::env::var("SERVER_SOFTWARE").is_ok_and(|name| name.starts_with("voila/"));
        self.request.kind() != EXECUTE || self.is_watched() || is_voila()
    }

    fn media(&self, kind: &str, mut media: Media, id: Option<&str>) {
        if !self.silent {
            widgets::name_view(&mut media, self.has_audience(), &self.kernel.session);
            let mut content = iopub::media(&media);
            if let Some(id) = id {
                // Notebooks may still contain outputs of an earlier kernel, with the same ids.
                content["transient"] = json!({ "display_id": self.kernel.session.unique(id) });
            }
            self.kernel.iopub.send(kind, content, &self.request.header);
        }
    }
}

impl CellIo for RequestIo<'_> {
    fn stdout(&self, text: &str) {
        self.text(Stdio::Stdout, text);
    }

    fn stderr(&self, text: &str) {
        self.text(Stdio::Stderr, text);
    }

    fn display(&self, media: Media, id: Option<&str>) {
        self.shown.lock().outputs += 1;
        self.media("display_data", media, id);
    }

    fn update(&self, media: Media, id: &str) {
        self.media("update_display_data", media, Some(id));
    }

    fn result(&self, media: Media) {
        self.shown.lock().outputs += 1;
        if !self.silent {
            let mut content = iopub::media(&media);
            content["execution_count"] = json!(self.count);
            self.kernel.iopub.send("execute_result", content, &self.request.header);
        }
    }

    fn page(&self, media: Media) {
        let page = json!({ "source": "page", "data": media.data, "start": 0 });
        self.pages.lock().push(page);
    }

    fn clear(&self, wait: bool) {
        if !self.silent {
            let content = json!(ClearOutput { wait });
            self.kernel.iopub.send("clear_output", content, &self.request.header);
        }
    }

    fn status(&self, line: Option<&str>) {
        let mut shown = self.shown.lock();
        match (line, shown.status.clone()) {
            (Some(line), Some(id)) => self.update(Media::plain(line), &id),
            (Some(line), None) => {
                let id = format!("status {}", uuid::Uuid::new_v4());
                self.media("display_data", Media::plain(line), Some(&id));
                (shown.outputs, shown.status) = (shown.outputs + 1, Some(id));
            }
            (None, Some(id)) => {
                shown.status = None;
                self.update(Media::erased(), &id);
                // The protocol can remove only all outputs of a cell.
                if shown.outputs == 1 {
                    shown.outputs = 0;
                    self.clear(false);
                }
            }
            (None, None) => {}
        }
    }

    fn comm(&self, message: CommMessage) {
        if matches!(&message.step, CommStep::Open { target } if target == widgets::TARGET)
            && !self.has_audience()
        {
            return;
        }
        let metadata = widgets::metadata(&message);
        let sent = self.kernel.comms().sent(&message, self.request, &self.kernel.session);
        let buffers = message.buffers.into_iter().map(Bytes::from).collect();
        self.kernel.iopub.send_with(sent, metadata, buffers, &self.request.header);
    }

    fn lost(&self) {
        self.kernel.comms().desert_widgets();
    }

    fn cell_id(&self) -> Option<CellId> {
        cell_id(self.request)
    }

    fn upcoming(&self) -> Vec<Upcoming> {
        let mut requests = self.requests.lock();
        let cells = requests.all().iter().filter(|request| request.kind() == EXECUTE);
        cells
            .map(|request| Upcoming { code: request.text("code").to_owned(), id: cell_id(request) })
            .collect()
    }

    /// A client that can answer questions has a user who watches.
    fn is_watched(&self) -> bool {
        self.request.flag("allow_stdin", false)
    }

    fn input(&self, prompt: &str, password: bool) -> Result<String, CellError> {
        self.kernel.iopub.flush(&tokio::runtime::Handle::current());
        self.kernel.questions.ask(self.request, prompt, password)
    }
}

/// Keeps a cell's value and drops all other outputs.
#[derive(Default)]
struct KeepValue {
    value: Mutex<Media>,
}

fn taken<T: Default>(value: &Mutex<T>) -> T {
    std::mem::take(&mut *value.lock())
}

impl CellIo for KeepValue {
    fn stdout(&self, _: &str) {}
    fn stderr(&self, _: &str) {}
    fn display(&self, _: Media, _: Option<&str>) {}
    fn update(&self, _: Media, _: &str) {}
    fn page(&self, _: Media) {}
    fn clear(&self, _: bool) {}

    fn result(&self, media: Media) {
        *self.value.lock() = media;
    }

    fn input(&self, _: &str, _: bool) -> Result<String, CellError> {
        Err(CellError::new("InputNotAllowed", "a user expression cannot ask for input"))
    }
}
