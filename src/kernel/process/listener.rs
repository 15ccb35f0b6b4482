//! Handles the messages of a running cell: forwards its output, within limits, answers its
//! questions, and records how it ended.

use crate::bars::{Bars, Told};
use crate::output::Bounded;
use crate::reader::Sent;
use crossbeam_channel::{Receiver, at, never};
use pillars_ipc::{Answer, Outcome};
use pillars_jupyter::{CellError, CellIo};
use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// How many bytes at the end of standard error are kept to explain a crash.
const LAST_WORDS: usize = 4000;

/// The user's answers to a cell's requests for input.
#[derive(Clone, Debug, Default)]
pub struct Answers {
    /// Answers from an earlier run that are still to be replayed.
    again: VecDeque<String>,
    /// All answers given in this run.
    pub given: Vec<String>,
}

impl Answers {
    /// Replays the answers of an earlier run when the same cell runs again.
    pub fn again(given: &[String]) -> Self {
        Self { again: given.iter().cloned().collect(), given: vec![] }
    }

    fn answer(
        &mut self,
        io: Option<&dyn CellIo>,
        prompt: &str,
        password: bool,
    ) -> Result<String, CellError> {
        let line = match (self.again.pop_front(), io) {
            (Some(line), _) => line,
            (None, Some(io)) => io.input(prompt, password)?,
            (None, None) => {
                return Err(CellError::new(
                    "InputNotAllowed",
                    "a cell that is being restored cannot ask for new input",
                ));
            }
        };
        self.given.push(line.clone());
        Ok(line)
    }
}

/// A note that Rust prints when memory runs out. It is removed, because errors show the calls as lines of cells.
const ABOUT_BACKTRACES: &str =
    "note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace\n";

/// How long standard error is buffered at most while a user watches. It is also flushed when the cell ends.
const SOON: Duration = Duration::from_millis(100);

/// How long standard error is buffered at most if no user watches. There is a limit so that the log of a job that hangs
/// contains its errors.
const LATE: Duration = Duration::from_secs(10);

/// How many bytes of standard error are buffered at most.
const MUCH: usize = 1 << 16;

/// Handles the messages of one run of a cell.
pub struct Listener<'a> {
    /// The destination of the output; `None` discards it.
    io: Option<&'a dyn CellIo>,
    output: Option<Bounded<'a>>,
    answers: &'a mut Answers,
    begun: &'a mut dyn FnMut(),
    bars: Bars,
    /// Whether the next output first clears the earlier ones.
    clears: bool,
    /// The cell's outcome, once the cell has reported it.
    pub end: Option<Outcome>,
    /// Whether all of the cell's standard error has arrived.
    pub errors_ended: bool,
    /// The last part of standard error.
    pub stderr_tail: String,
    /// Buffered standard error, and the time at which buffering began. Standard error comes through a
    /// separate pipe, so its order relative to other outputs is unknown. Buffering keeps its position
    /// in the notebook from depending on timing.
    waiting: String,
    since: Option<Instant>,
    /// The backtrace of a crash, as libraries and offsets.
    pub calls: Vec<(String, usize)>,
    /// Whether the library may have called the outermost frame of that backtrace.
    pub called_by_library: bool,
    /// Whether the crash happened on the main thread, which runs the cells.
    pub on_main_thread: bool,
    /// The runs whose effects have been reported.
    pub effects: Vec<u64>,
    /// Answers that wait to be sent.
    pub replies: Vec<Answer>,
}

impl<'a> Listener<'a> {
    /// Creates a listener that forwards output to `io`, and calls `begun` when the cell's code starts to run.
    pub fn new(
        io: Option<&'a dyn CellIo>,
        answers: &'a mut Answers,
        begun: &'a mut dyn FnMut(),
    ) -> Self {
        Self {
            io,
            output: io.map(Bounded::new),
            answers,
            begun,
            bars: Bars::default(),
            clears: false,
            end: None,
            errors_ended: false,
            stderr_tail: String::new(),
            waiting: String::new(),
            since: None,
            calls: vec![],
            called_by_library: false,
            on_main_thread: false,
            effects: vec![],
            replies: vec![],
        }
    }

    /// Handles text or a message from standard output.
    pub fn out(&mut self, sent: Sent) {
        match sent {
            Sent::Begun => (self.begun)(),
            Sent::Crash { calls, called_by_library, on_main_thread } => {
                (self.calls, self.called_by_library, self.on_main_thread) =
                    (calls, called_by_library, on_main_thread);
            }
            Sent::Ended(end) => self.end = Some(end),
            Sent::Ask { prompt, password } => self.ask(&prompt, password),
            Sent::Ready => {}
            shown => self.show(shown),
        }
    }

    fn show(&mut self, sent: Sent) {
        let (Some(output), Some(io)) = (&mut self.output, self.io) else { return };
        let is_cleared = match &sent {
            Sent::Clear { wait } => {
                self.clears = *wait;
                !wait
            }
            // The final report of a progress bar creates no new output, so it does not trigger the clear.
            Sent::Text(_) | Sent::Media { .. } | Sent::Progress(Told { ended: false, .. }) => {
                std::mem::take(&mut self.clears)
            }
            _ => false,
        };
        if is_cleared {
            // The outputs of the progress bars have been cleared, so the bars need new ones.
            self.bars = Bars::default();
        }
        match sent {
            Sent::Text(text) => output.stdout(&text),
            Sent::Media { media, is_result: true, .. } => output.result(media),
            Sent::Media { media, id, .. } => output.display(media, id.as_deref()),
            Sent::Update { media, id } => output.update(media, &id),
            Sent::Clear { wait } => output.clear(wait),
            Sent::Comm(message) => io.comm(message),
            Sent::Progress(told) => self.bars.show(&told, io),
            // `out` has already handled these messages.
            Sent::Begun
            | Sent::Ready
            | Sent::Crash { .. }
            | Sent::Ended(_)
            | Sent::Ask { .. }
            | Sent::Effect(_) => {}
        }
    }

    fn ask(&mut self, prompt: &str, password: bool) {
        self.replies.push(match self.answers.answer(self.io, prompt, password) {
            Ok(line) => Answer::Line(line),
            Err(error) if error.ename == "Interrupted" => Answer::Interrupted,
            Err(error) => Answer::Refused(error.evalue),
        });
    }

    /// A channel that fires when the buffered standard error must be shown. It never fires if the buffer is empty.
    pub fn due(&self) -> Receiver<Instant> {
        // If no user watches, standard error comes last if possible, so that the order is the same on every machine.
        let is_watched = self.io.is_some_and(|io| io.is_watched());
        let patience = if is_watched { SOON } else { LATE };
        self.since.map_or_else(never, |since| at(since + patience))
    }

    /// Shows the buffered standard error.
    pub fn show_errors(&mut self) {
        self.since = None;
        if let Some(output) = &mut self.output {
            output.stderr(&std::mem::take(&mut self.waiting));
        }
    }

    /// Handles text and messages from standard error.
    pub fn err(&mut self, sent: Vec<Sent>) {
        for sent in sent {
            match sent {
                Sent::Text(text) => {
                    let text = text.replace(ABOUT_BACKTRACES, "");
                    if self.output.is_some() {
                        self.waiting.push_str(&text);
                        self.since.get_or_insert_with(Instant::now);
                        if self.waiting.len() > MUCH {
                            self.show_errors();
                        }
                    }
                    self.stderr_tail.push_str(&text);
                    if self.stderr_tail.len() > 2 * LAST_WORDS {
                        let cut = self.stderr_tail.len() - LAST_WORDS;
                        self.stderr_tail.drain(..self.stderr_tail.ceil_char_boundary(cut));
                    }
                }
                Sent::Effect(run) => self.effects.push(run),
                Sent::Ended(_) => self.errors_ended = true,
                _ => {}
            }
        }
    }
}
