//! The engine's end of the display channel. It parses the output of the child process into printed text and messages.

use pillars_ipc::{self as protocol, Job, MARK, Message, Outcome, Progress, Step};
use pillars_jupyter::{CommMessage, CommStep, Media};
use serde_json::Value;

/// What a cell sent.
#[derive(Debug, PartialEq)]
pub enum Sent {
    /// Text as it was printed.
    Text(String),
    /// A rich output. `is_result` marks the cell's value, and an output with an `id` can be updated later.
    Media { media: Media, is_result: bool, id: Option<String> },
    /// Replaces the output that has this id.
    Update { media: Media, id: String },
    /// The progress of a task.
    Progress(Progress),
    /// A request for input from the user. The cell waits for the answer.
    Ask { prompt: String, password: bool },
    /// A comm message for the front end.
    Comm(CommMessage),
    /// Clears the cell's outputs: at once, or with `wait` when the next output arrives.
    Clear { wait: bool },
    /// The process is ready for the first cell.
    Ready,
    /// The cell's code has begun to run.
    Begun,
    /// This run has had an effect.
    Effect(u64),
    /// The process is about to die.
    Crash {
        /// The backtrace as libraries and offsets, the innermost frame first.
        calls: Vec<(String, usize)>,
        /// Whether the library may have called the outermost frame. If not, it belongs to a thread of the user's.
        called_by_library: bool,
        /// Whether the crash happened on the main thread, which runs the cells.
        on_main_thread: bool,
    },
    /// The cell has ended.
    Ended(Outcome),
}

/// Parses output into [`Sent`] values. A message runs from [`MARK`] to the end of its line, and may follow printed text
/// on that line.
#[derive(Default)]
pub struct Reader {
    /// The bytes of an incomplete line.
    partial: Vec<u8>,
    /// Whether part of the current line has already been forwarded.
    inside: bool,
    /// An open block of content in evcxr's format: its MIME type, and its lines so far.
    block: Option<(String, Vec<String>)>,
    /// Completed blocks. They are held back until it is known whether they are the cell's value.
    content: Option<Media>,
}

/// evcxr's marker lines around the content that a type prints in its `evcxr_display`.
const BEGIN: &str = "EVCXR_BEGIN_CONTENT ";
const END: &str = "EVCXR_END_CONTENT";

/// The line after which evcxr shows the content at once.
const FLUSH: &str = "EVCXR_FLUSH_OUTPUT";

impl Reader {
    /// Parses a chunk of bytes from a pipe. Text is forwarded at once, even without a line feed, unless it could be the
    /// start of a message. Invalid UTF-8 becomes replacement characters.
    pub fn bytes(&mut self, bytes: &[u8]) -> Vec<Sent> {
        let mut sent = Vec::new();
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            self.partial.extend_from_slice(part);
            if self.partial.last() == Some(&b'\n') {
                self.partial.pop();
                let line = std::mem::take(&mut self.partial);
                sent.extend(self.line(&String::from_utf8_lossy(&line)));
            }
        }
        let length = self.certain_text();
        if length > 0 {
            let rest = self.partial.split_off(length);
            let text = std::mem::replace(&mut self.partial, rest);
            sent.extend(self.take_media(false));
            sent.push(Sent::Text(String::from_utf8_lossy(&text).into_owned()));
            self.inside = true;
        }
        sent
    }

    /// How many bytes of the incomplete line are text, whatever follows them.
    fn certain_text(&self) -> usize {
        let may_start = |at: usize, mark: &str| {
            self.partial[at..].iter().zip(mark.as_bytes()).all(|(byte, wanted)| byte == wanted)
        };
        if self.block.is_some() || !self.inside && (may_start(0, BEGIN) || may_start(0, FLUSH)) {
            return 0;
        }
        let message = (0..self.partial.len()).find(|at| may_start(*at, MARK));
        message.unwrap_or_else(|| whole_characters(&self.partial))
    }

    /// Parses one line, given without its line feed.
    pub fn line(&mut self, line: &str) -> Vec<Sent> {
        let Some((text, json)) = line.rsplit_once(MARK) else { return self.text(line, "\n") };
        if is_cut_off(json) {
            return self.text(text, "");
        }
        let Some(message) = serde_json::from_str(json).ok().and_then(Message::from_json) else {
            return self.text(line, "\n");
        };
        let mut sent = self.text(text, "");
        sent.extend(self.unfinished());
        sent.extend(self.take_media(message == Message::ShownByItself));
        sent.extend(sent_of(message));
        sent
    }

    /// Parses the printed text of a line. Its `ending` is a line feed, or nothing if a message follows the text.
    fn text(&mut self, text: &str, ending: &str) -> Vec<Sent> {
        let starts_line = !std::mem::take(&mut self.inside);
        if text.is_empty() && ending.is_empty() {
            return vec![];
        }
        if let Some((_, lines)) = &mut self.block {
            match text {
                END => self.content_ends(),
                line => lines.push(line.to_owned()),
            }
            return vec![];
        }
        if starts_line && text == FLUSH {
            return self.take_media(false).into_iter().collect();
        }
        if let Some(mime) = text.strip_prefix(BEGIN).filter(|it| starts_line && it.contains('/')) {
            // Jupyter knows media types without parameters, such as `; charset=utf-8`.
            let mime = mime.split(';').next().unwrap_or_default().trim_end();
            let again = self.content.as_ref().is_some_and(|media| media.data.contains_key(mime));
            let earlier = if again { self.take_media(false) } else { None };
            self.block = Some((mime.to_owned(), vec![]));
            return earlier.into_iter().collect();
        }
        self.take_media(false).into_iter().chain([Sent::Text(format!("{text}{ending}"))]).collect()
    }

    fn content_ends(&mut self) {
        let Some((mime, lines)) = self.block.take() else { return };
        let text = lines.join("\n");
        let json = mime.ends_with("json").then(|| serde_json::from_str(&text).ok()).flatten();
        let media = self.content.get_or_insert_default();
        media.data.insert(mime, json.unwrap_or(Value::String(text)));
    }

    /// Takes the completed blocks as one output, and adds a `text/plain` form if there is none.
    fn take_media(&mut self, is_result: bool) -> Option<Sent> {
        let mut media = self.content.take()?;
        if !media.data.contains_key("text/plain") {
            let mimes: Vec<&str> = media.data.keys().map(String::as_str).collect();
            let plain = Value::String(format!("<{}>", mimes.join(", ")));
            media.data.insert("text/plain".to_owned(), plain);
        }
        Some(Sent::Media { media, is_result, id: None })
    }

    /// Takes a block that has no end marker, and returns it as ordinary text.
    fn unfinished(&mut self) -> Option<Sent> {
        let (mime, lines) = self.block.take()?;
        let lines: String = lines.iter().map(|line| format!("{line}\n")).collect();
        Some(Sent::Text(format!("{BEGIN}{mime}\n{lines}")))
    }

    /// Flushes the parser at the end of a cell's output.
    pub fn end(&mut self) -> Vec<Sent> {
        let shown = self.unfinished().into_iter().chain(self.take_media(false));
        let mut sent: Vec<Sent> = shown.collect();
        let partial = std::mem::take(&mut self.partial);
        let partial = String::from_utf8_lossy(&partial);
        let text = match partial.rsplit_once(MARK) {
            Some((text, json)) if is_cut_off(json) => text,
            _ => &partial,
        };
        self.inside = false;
        sent.extend((!text.is_empty()).then(|| Sent::Text(text.to_owned())));
        sent
    }
}

/// Whether the text after [`MARK`] is a truncated crash message. The process can crash again while it writes the
/// backtrace, because little stack is left after a stack overflow.
fn is_cut_off(json: &str) -> bool {
    json.starts_with("{\"kind\":\"crash\"") && !json.ends_with("]}")
}

/// The length of `bytes` without an incomplete UTF-8 sequence at the end.
pub fn whole_characters(bytes: &[u8]) -> usize {
    match std::str::from_utf8(bytes) {
        Err(error) if error.error_len().is_none() => error.valid_up_to(),
        _ => bytes.len(),
    }
}

/// Converts a message to the kernel's types. Returns `None` for `ShownByItself`, which only marks another output.
fn sent_of(message: Message) -> Option<Sent> {
    let media = |protocol::Media { data, metadata }| Media { data, metadata };
    Some(match message {
        Message::ShownByItself => return None,
        Message::Ready => Sent::Ready,
        Message::Begun => Sent::Begun,
        Message::Effect { run } => Sent::Effect(run),
        Message::Result(shown) => Sent::Media { media: media(shown), is_result: true, id: None },
        Message::Display { media: shown, id } => {
            Sent::Media { media: media(shown), is_result: false, id }
        }
        Message::Update { media: shown, id } => Sent::Update { media: media(shown), id },
        Message::Clear { wait } => Sent::Clear { wait },
        Message::Progress(told) => Sent::Progress(told),
        Message::Ask { prompt, password } => Sent::Ask { prompt, password },
        Message::Comm(comm) => Sent::Comm(for_front_end(comm)),
        Message::Crash { calls, called_by_library, on_main_thread } => {
            Sent::Crash { calls, called_by_library, on_main_thread }
        }
        Message::Ended(outcome) => Sent::Ended(outcome),
    })
}

fn for_front_end(comm: protocol::Comm) -> CommMessage {
    let step = match comm.step {
        Step::Open { target } => CommStep::Open { target },
        Step::Message => CommStep::Message,
        Step::Close => CommStep::Close,
    };
    let data = comm.data.as_object().cloned().unwrap_or_default();
    CommMessage { id: comm.id, step, data, buffers: comm.buffers, elsewhere: comm.elsewhere }
}

/// The job that delivers a comm message to the process that runs cells.
pub fn comm_job(message: &CommMessage) -> Job {
    let step = match &message.step {
        CommStep::Open { target } => Step::Open { target: target.clone() },
        CommStep::Message => Step::Message,
        CommStep::Close => Step::Close,
    };
    Job::Comm(protocol::Comm {
        id: message.id.clone(),
        step,
        data: Value::Object(message.data.clone()),
        buffers: message.buffers.clone(),
        elsewhere: message.elsewhere,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(output: &str) -> (String, usize) {
        let mut reader = Reader::default();
        let mut sent: Vec<Sent> = output.lines().flat_map(|line| reader.line(line)).collect();
        sent.extend(reader.end());
        let text = sent.iter().filter_map(|sent| match sent {
            Sent::Text(text) => Some(text.as_str()),
            _ => None,
        });
        (text.collect(), sent.iter().filter(|sent| !matches!(sent, Sent::Text(_))).count())
    }

    /// `@` stands for a message as the library writes it.
    #[test]
    fn text_around_messages_comes_out_as_it_was_printed() {
        let message = format!("{MARK}{{\"kind\":\"outcome\",\"status\":\"ok\"}}\n");
        for printed in ["@", "a@", "a\n@", "a\n\n@", "\n@", "a\n@b@", "a\nb\n@c\n@", "é@@"] {
            let (text, messages) = read(&printed.replace('@', &message));
            assert_eq!(text, printed.replace('@', ""), "{printed:?}");
            assert_eq!(messages, printed.matches('@').count(), "{printed:?}");
        }
    }

    /// The result does not depend on how the pipe splits the output into chunks.
    #[test]
    fn bytes_in_pieces_of_any_size_give_the_same_text() {
        let message = format!("{MARK}{{\"kind\":\"outcome\",\"status\":\"ok\"}}\n");
        for printed in
            ["@", "a@", "a\n@", "a\n\n@", "\n@", "a\n@b@", "a\nb\n@c\n@", "é@@", "é\nü", "a"]
        {
            let output = printed.replace('@', &message);
            for size in 1..=output.len() {
                let mut reader = Reader::default();
                let pieces = output.as_bytes().chunks(size);
                let mut sent: Vec<Sent> = pieces.flat_map(|piece| reader.bytes(piece)).collect();
                sent.extend(reader.end());
                let text = sent.iter().filter_map(|sent| match sent {
                    Sent::Text(text) => Some(text.as_str()),
                    _ => None,
                });
                assert_eq!(
                    text.collect::<String>(),
                    printed.replace('@', ""),
                    "{printed:?} by {size}"
                );
                let messages = sent.iter().filter(|sent| !matches!(sent, Sent::Text(_))).count();
                assert_eq!(messages, printed.matches('@').count(), "{printed:?} by {size}");
            }
        }
    }

    /// Crates written for evcxr print its markers. Consecutive blocks with different MIME types form one output.
    #[test]
    fn content_in_the_form_of_evcxr_is_an_output() {
        let own = format!("{MARK}{{\"kind\":\"own\"}}\n");
        let html = "EVCXR_BEGIN_CONTENT text/html\n<b>\nx</b>\nEVCXR_END_CONTENT\n";
        let plain = "EVCXR_BEGIN_CONTENT text/plain\nx\nEVCXR_END_CONTENT\n";
        let cases = [
            (html.to_owned(), "<html> = <b>\nx</b>"),
            (format!("a\n{html}b"), "a\n, <html> = <b>\nx</b>, b"),
            (format!("{plain}{html}{own}"), "result x = <b>\nx</b>"),
            (format!("{html}{html}{own}"), "<html> = <b>\nx</b>, result <html> = <b>\nx</b>"),
            (format!("{}{own}", html.trim_end()), "result <html> = <b>\nx</b>"),
            ("EVCXR_BEGIN_CONTENT text/html\nx\n".to_owned(), "EVCXR_BEGIN_CONTENT text/html\nx\n"),
            (format!("{html}{FLUSH}\nb"), "<html> = <b>\nx</b>, b"),
            ("EVCXR_BEGIN\n".to_owned(), "EVCXR_BEGIN\n"),
        ];
        for (output, expected) in cases {
            for size in 1..=output.len() {
                let mut reader = Reader::default();
                let mut sent: Vec<Sent> =
                    output.as_bytes().chunks(size).flat_map(|piece| reader.bytes(piece)).collect();
                sent.extend(reader.end());
                let mut told = String::new();
                for sent in sent {
                    let text = |media: &Media, mime: &str| {
                        media.data[mime].as_str().unwrap_or_default().replace("text/", "")
                    };
                    let (shown, is_text) = match &sent {
                        Sent::Text(text) => (text.clone(), true),
                        Sent::Media { media, is_result, .. } => {
                            let kind = if *is_result { "result " } else { "" };
                            let (plain, html) =
                                (text(media, "text/plain"), text(media, "text/html"));
                            (format!("{kind}{plain} = {html}"), false)
                        }
                        other => panic!("{other:?}"),
                    };
                    // Text may come in pieces.
                    if !told.is_empty() && (!is_text || told.ends_with("</b>")) {
                        told.push_str(", ");
                    }
                    told.push_str(&shown);
                }
                assert_eq!(told, expected, "{output:?} by {size}");
            }
        }
    }

    #[test]
    fn what_is_not_utf8_or_has_no_end_is_handed_on() {
        let mut reader = Reader::default();
        assert_eq!(reader.bytes(b"12%"), [Sent::Text("12%".to_owned())]);
        assert_eq!(reader.bytes(b"\xff."), [Sent::Text("\u{fffd}.".to_owned())]);
    }

    /// Tools such as papermill save each piece as an output of its own.
    #[test]
    fn a_line_is_forwarded_with_its_line_feed() {
        let mut reader = Reader::default();
        assert_eq!(reader.bytes(b"first\n"), [Sent::Text("first\n".to_owned())]);
        assert_eq!(reader.bytes(b"\n"), [Sent::Text("\n".to_owned())]);
    }

    #[test]
    fn a_truncated_crash_message_is_dropped_and_the_text_before_it_is_kept() {
        let output = format!("12%{MARK}{{\"kind\":\"crash\",\"lent");
        assert_eq!(read(&output), ("12%".to_owned(), 0));
        let mut reader = Reader::default();
        assert_eq!(reader.bytes(output.as_bytes()), [Sent::Text("12%".to_owned())]);
        assert_eq!(reader.end(), []);
    }

    #[test]
    fn what_only_looks_like_a_message_is_text() {
        let line = format!("{MARK}not json");
        assert_eq!(read(&format!("{line}\n")).0, format!("{line}\n"));
    }
}
