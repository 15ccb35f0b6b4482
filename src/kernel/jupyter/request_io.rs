//! Turns what a cell shows and asks into messages.

use crate::content::{self, showing, with};
use crate::interpreter::{CellError, CellId, CellIo, CommMessage, CommStep, Media, Upcoming};
use crate::kernel::Kernel;
use crate::notebook::cell_id;
use crate::queue::{EXECUTE, Queue};
use crate::widgets;
use crate::wire::{Message, Object};
use bytes::Bytes;
use jupyter_protocol::{ClearOutput, DisplayData, ExecuteResult, Payload, Stdio, Transient};
use parking_lot::Mutex;
use serde_json::{Value, json};

/// The outputs and questions of a cell, for one request.
pub struct RequestIo<'a> {
    kernel: &'a Kernel,
    request: &'a Message,
    silent: bool,
    is_watched: bool,
    count: u32,
    /// The pages of help, for the reply.
    pub pages: Mutex<Vec<Value>>,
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

impl<'a> RequestIo<'a> {
    pub fn new(
        kernel: &'a Kernel,
        request: &'a Message,
        count: u32,
        requests: &'a Mutex<Queue>,
    ) -> Self {
        let asked = request.execute_request();
        let (silent, is_watched, (pages, shown)) =
            (asked.silent, asked.allow_stdin, Default::default());
        Self { kernel, request, silent, is_watched, count, pages, requests, shown }
    }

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
        if !self.silent && !widgets::is_view_for_quarto(&media) {
            widgets::name_view(&mut media, self.has_audience(), &self.kernel.session);
            // Notebooks may still contain outputs of an earlier kernel, with the same ids.
            let transient =
                Some(Transient { display_id: id.map(|id| self.kernel.session.unique(id)) });
            let content = showing(DisplayData { transient, ..DisplayData::default() }, &media);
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
            let result = ExecuteResult {
                execution_count: content::count(self.count),
                data: Default::default(),
                metadata: Object::new(),
                transient: Some(Transient::default()),
            };
            let content = showing(result, &media);
            self.kernel.iopub.send("execute_result", content, &self.request.header);
        }
    }

    fn page(&self, media: Media) {
        let page = with(
            Payload::Page { data: Default::default(), start: 0 },
            json!({ "data": media.data }),
        );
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
            .map(|request| Upcoming { code: request.execute_request().code, id: cell_id(request) })
            .collect()
    }

    /// A client that can answer questions has a user who watches.
    fn is_watched(&self) -> bool {
        self.is_watched
    }

    fn input(&self, prompt: &str, password: bool) -> Result<String, CellError> {
        self.kernel.iopub.flush(&tokio::runtime::Handle::current());
        self.kernel.questions.ask(self.request, prompt, password)
    }
}

/// Keeps a cell's value and drops all other outputs.
#[derive(Default)]
pub struct KeepValue {
    pub value: Mutex<Media>,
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
