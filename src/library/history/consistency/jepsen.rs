//! Reads the histories of Jepsen tests, as text logs and in EDN.

use super::calls::RegisterReply;
use super::edn::{Edn, Reader, Wrong};
use super::history::{End, History};
use super::history_error::HistoryError;
use super::jepsen_log::{Lines, LogEvent};
use pillars_core::number::grouped;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::io::Read;
use std::path::Path;

/// The largest file, in bytes, and the largest number of operations in a history that is read.
const MOST_BYTES: u64 = 400_000_000;
const MOST_OPERATIONS: usize = 2_000_000;

/// An operation that can be read from a Jepsen history. Implement it to read the histories of an
/// object of your own.
pub trait JepsenCall: Sized + PartialEq + Display {
    /// The type of the replies.
    type Reply;
    /// The operations that can be read, in words for error messages.
    const FORMS: &'static str;

    /// The operation with this `:f` and `:value`, or `None` if it is unknown.
    fn call(function: &str, value: &Edn) -> Option<Self>;

    /// Names the type of history that can read an operation which this one cannot, as the end of an error message.
    #[doc(hidden)]
    fn advice(_function: &str, _value: &Edn) -> &'static str {
        ""
    }

    /// The reply that an `:ok` with this `:value` means, or `None` if it cannot be one.
    fn reply(&self, value: &Edn) -> Option<Self::Reply>;

    /// The reply that a `:fail` without a reason means. By default it is `None`, as in Jepsen's own
    /// checkers: the operation had no effect, and tells nothing about the object.
    fn refusal(&self) -> Option<Self::Reply> {
        None
    }
}

/// Why a Jepsen history cannot be read.
#[derive(Clone, PartialEq, Eq)]
pub struct ReadError {
    /// The name of the file, if the history comes from one.
    pub file: Option<String>,
    /// The number of the line, from 1, or 0 if the problem concerns the whole file.
    pub line: usize,
    /// The text of the line.
    pub text: String,
    /// What is wrong, and what was expected.
    pub problem: String,
}

impl<Call: JepsenCall> History<Call, Call::Reply> {
    /// Reads a file with the history of a Jepsen test: `history.edn`, `history.txt` or `jepsen.log`.
    /// A file that begins with a map, or whose name ends in `.edn`, is read as EDN, and any other as
    /// a text log. A text log must end with a line break, because otherwise its last line may be
    /// incomplete.
    ///
    /// The type decides which operations are read. `RegisterHistory::open` reads those of one
    /// register, and `KeyValueHistory::open` those whose values begin with a key, as in `:write [7 3]`.
    ///
    /// A read of nil means that the register is empty, whereas Jepsen's checker accepts such a read at
    /// any time. If that decides whether the history is linearizable, the verdict says so, and
    /// [`History::ignoring_reads_of_nil`] gives Jepsen's verdict.
    ///
    /// # Errors
    /// If the file cannot be opened or has more than 400 MB, and in the same cases as
    /// [`History::from_edn`] and [`History::from_log`].
    pub fn open(path: impl AsRef<Path>) -> Result<Self, ReadError> {
        Self::open_path(path.as_ref())
    }

    fn open_path(path: &Path) -> Result<Self, ReadError> {
        let in_file = |error| ReadError { file: Some(path.display().to_string()), ..error };
        let text = text_of(path).map_err(ReadError::whole).map_err(in_file)?;
        let text = text.trim_start_matches('\u{feff}');
        let first = text.trim_start().trim_start_matches(['[', '(']).trim_start();
        let is_edn = path.extension().is_some_and(|it| it.eq_ignore_ascii_case("edn"));
        let read = if first.strip_prefix('{').is_some_and(|it| it.trim_start().starts_with('"')) {
            let problem =
                "this is JSON, which is not read; open the file history.edn of the same test";
            Err(ReadError::whole(problem.to_owned()))
        } else if is_edn || first.starts_with(['{', '#']) {
            Self::from_edn(text)
        } else if !text.is_empty() && !text.ends_with(['\n', '\r']) {
            let problem = "the file ends in the middle of this line; copy the whole file again, or end \
                           the line if it is complete";
            Err(ReadError::at(text, text.len(), problem.to_owned()))
        } else {
            Self::from_log(text)
        };
        read.map_err(in_file)
    }

    /// Reads a text log of Jepsen. An event has the form `0 :invoke :write 3`, with the process, the
    /// type, the operation and the value, separated by spaces or tabs. It stands alone in its line,
    /// or follows the name of a logger, as in `INFO  jepsen.util - ` or, on the console,
    /// `INFO [2026-01-05 09:00:00,001] jepsen worker 0 - jepsen.util `. Its time is the number of its
    /// line.
    ///
    /// `:ok` is a reply. `:info` is a timeout, after which the operation may still take effect at
    /// any time. `:fail` means that the operation had no effect. The actions of the nemesis become
    /// notes.
    ///
    /// Empty lines and stack traces are skipped. So are other messages (a level, then a name with a
    /// dot, then ` - ` or `: `), with the lines that continue them. A line that looks like an event
    /// is never skipped, except for the indented maps by which a message quotes events.
    ///
    /// # Errors
    /// If a line has none of these forms, if the events do not form a history, or if there is no
    /// operation or more than 2 million.
    pub fn from_log(text: &str) -> Result<Self, ReadError> {
        let text = &*with_line_feeds(text);
        let (mut reading, mut lines) = (Reading::new(), Lines::default());
        let mut begin = 0;
        for (number, line) in (1u32..).zip(text.split_inclusive('\n')) {
            let wrong = |problem| ReadError::at(text, begin, problem);
            if let Some(event) = lines.event(line).map_err(wrong)? {
                let LogEvent { process, kind, function, value, has_reason } = &event;
                let at = f64::from(number);
                reading.event(process, kind, function, value, at, *has_reason).map_err(wrong)?;
            }
            begin += line.len();
        }
        reading.finished()
    }

    /// Reads a history in EDN: maps with `:process`, `:type`, `:f`, `:value`, `:time` and
    /// `:index`, in a vector or one after the other. Other keys are ignored. `:time` is in
    /// nanoseconds, and is converted to seconds. Without it, the time of an event is its position.
    ///
    /// As in Jepsen's own checkers, the order of the events decides which operation precedes which:
    /// that of `:index` if each event has its own, and otherwise that of the text. Threads read the
    /// clock before they add an event, so `:time` may be slightly out of order; such an event gets
    /// the time of the one before it.
    ///
    /// `:ok` is a reply. `:info` is a timeout, after which the operation may still take effect at
    /// any time. `:fail` means that the operation had no effect. The actions of the nemesis become
    /// notes.
    ///
    /// # Errors
    /// If the text is not EDN, if a map is not an event, if the events do not form a history, or if
    /// there is no operation or more than 2 million. Without `:index`, also if `:time` shows that
    /// the text is not in the order of the events: an invocation and a completion are out of order
    /// by more than 10 ms, or a whole operation is.
    pub fn from_edn(text: &str) -> Result<Self, ReadError> {
        let mut events = edn_events(text)?;
        events.sort_unstable();
        let is_indexed = events.iter().all(|(index, _)| index.is_some())
            && events.array_windows().all(|[one, next]| one.0 != next.0);
        if !is_indexed {
            events.sort_unstable_by_key(|(_, begin)| *begin);
        }
        let mut reading = Reading::new();
        let mut stamps = Stamps::default();
        let mut timed = None;
        for (count, (_, begin)) in (1u32..).zip(events) {
            let wrong = |problem| ReadError::at(text, begin, problem);
            let map = Reader::new(&text[begin..]).value().map_err(|it| wrong(it.problem))?;
            let field = |name| {
                let missing = || wrong(format!("the event has no :{name}; {EDN_EVENT}"));
                map.get(name).ok_or_else(missing)
            };
            let (process, kind, function) = (field("process")?, field("type")?, field("f")?);
            let value = map.get("value").unwrap_or(&Edn::Nil);
            let mut time = map.get("time").and_then(Edn::int);
            if *timed.get_or_insert(time.is_some()) != time.is_some() {
                return Err(wrong(
                    "some events have a :time and some do not; give all of them one, or none"
                        .to_owned(),
                ));
            }
            if let (Some(client), Some(stamp)) = (process.int(), time) {
                let invokes = matches!(kind, Edn::Keyword(kind) if kind == "invoke");
                if !is_indexed {
                    stamps.check(client, invokes, stamp).map_err(wrong)?;
                }
                time = stamps.add(client, invokes, stamp);
            }
            let at = time.map_or(f64::from(count), |nanoseconds| nanoseconds as f64 / 1e9);
            let has_reason = map.get("error").is_some();
            reading.event(process, kind, function, value, at, has_reason).map_err(wrong)?;
        }
        reading.finished()
    }
}

impl<Call: Clone> History<Call, RegisterReply> {
    /// The history in which each read that returned nil counts as failed. This is the convention of
    /// Jepsen's checker, Knossos, for which nil stands for an unknown value. It hides a bug that
    /// empties a register.
    ///
    /// ```
    /// # use pillars_history::consistency::*;
    /// let log = "0 :invoke :write 6\n0 :ok :write 6\n1 :invoke :read nil\n1 :ok :read nil\n";
    /// let (history, checker) = (RegisterHistory::from_log(log).unwrap(), ConsistencyChecker::new());
    /// assert!(checker.check(&RegisterSpec, &history).is_violation());
    /// assert!(checker.check(&RegisterSpec, &history.ignoring_reads_of_nil()).is_linearizable());
    /// ```
    #[must_use]
    pub fn ignoring_reads_of_nil(&self) -> Self {
        let mut history = self.clone();
        history.fail_if(|reply| *reply == RegisterReply::Value(None));
        history
    }
}

/// The text with `\n` at the end of each line.
fn with_line_feeds(text: &str) -> Cow<'_, str> {
    if text.contains('\r') {
        text.replace("\r\n", "\n").replace('\r', "\n").into()
    } else {
        text.into()
    }
}

fn text_of(path: &Path) -> Result<String, String> {
    let failed = |error| format!("the file cannot be read: {error}");
    let file = std::fs::File::open(path).map_err(failed)?;
    let size = file.metadata().map_err(failed)?.len();
    let mut text = String::new();
    if size <= MOST_BYTES {
        text.reserve_exact(size as usize);
        file.take(MOST_BYTES + 1).read_to_string(&mut text).map_err(failed)?;
    }
    if size.max(text.len() as u64) > MOST_BYTES {
        let most = MOST_BYTES / 1_000_000;
        return Err(format!(
            "the file has more than {most} MB, which is the limit; check a shorter run"
        ));
    }
    Ok(text)
}

/// For each value in a history in EDN, its `:index` and the byte at which it begins. The values
/// themselves would take ten times the memory of the text.
fn edn_events(text: &str) -> Result<Vec<(Option<i64>, usize)>, ReadError> {
    let mut reader = Reader::new(text);
    let mut events = vec![];
    let of = |wrong: Wrong| ReadError::at(text, wrong.at, wrong.problem);
    let opens = reader.begin().map_err(of)?;
    let bracket = [('[', ']'), ('(', ')')].into_iter().find(|&(open, _)| reader.takes(open));
    loop {
        let Some(begin) = reader.begin().map_err(of)? else {
            let Some((_, close)) = bracket else { return Ok(events) };
            let problem = format!("the history lacks its closing {close}");
            return Err(ReadError::at(text, opens.unwrap_or_default(), problem));
        };
        if bracket.is_some_and(|(_, close)| reader.takes(close)) {
            let Some(at) = reader.begin().map_err(of)? else { return Ok(events) };
            let problem = "there is more text after the end of the history".to_owned();
            return Err(ReadError::at(text, at, problem));
        }
        events.push((reader.value().map_err(of)?.get("index").and_then(Edn::int), begin));
    }
}

/// The time for which a thread may be delayed between reading the clock and adding its event, in nanoseconds.
const LONGEST_DELAY: i64 = 10_000_000;

/// The `:time` stamps of the clients' events so far. They tell delayed threads from a file in another order, such as
/// one process after the other, whose verdict would be wrong.
#[derive(Default)]
struct Stamps {
    latest_invocation: Option<i64>,
    latest_completion: Option<i64>,
    /// For each process, the latest stamp before its latest invocation.
    before_invocation: BTreeMap<i64, Option<i64>>,
}

impl Stamps {
    /// Refuses a stamp that no delay of a thread explains. The order of two invocations, or of two completions, does not
    /// affect which operation precedes which, so only the other pairs are compared.
    fn check(&self, process: i64, invokes: bool, stamp: i64) -> Result<(), String> {
        let other_kind = if invokes { self.latest_completion } else { self.latest_invocation };
        let too_late = other_kind.filter(|other| other.saturating_sub(stamp) > LONGEST_DELAY);
        // An operation runs after its invocation was added, so it cannot end before an event that was there already.
        let before = self.before_invocation.get(&process).copied().flatten();
        let impossible = before.filter(|before| !invokes && stamp < *before);
        too_late.or(impossible).map_or(Ok(()), |earlier| {
            Err(format!(
                "the event has :time {stamp}, but follows one with :time {earlier}, which a delayed thread does \
                 not explain; sort the events by :time or, if their order is right, number them with :index"
            ))
        })
    }

    /// Adds a stamp, and returns the latest of all.
    fn add(&mut self, process: i64, invokes: bool, stamp: i64) -> Option<i64> {
        let before = self.latest_invocation.max(self.latest_completion);
        if invokes {
            self.before_invocation.insert(process, before);
            self.latest_invocation = self.latest_invocation.max(Some(stamp));
        } else {
            self.latest_completion = self.latest_completion.max(Some(stamp));
        }
        before.max(Some(stamp))
    }
}

const EDN_EVENT: &str = "expected a map as in {:process 0, :type :invoke, :f :write, :value 3}";

/// A history that is being read.
struct Reading<Call: JepsenCall> {
    history: History<Call, Call::Reply>,
    /// For each process, the function (`:f`) of its latest operation.
    functions: BTreeMap<usize, String>,
}

impl<Call: JepsenCall> Reading<Call> {
    fn new() -> Self {
        Self { history: History::of_jepsen(), functions: BTreeMap::new() }
    }

    fn finished(self) -> Result<History<Call, Call::Reply>, ReadError> {
        if self.history.is_empty() {
            let problem = "there is no operation of a client, so there is nothing to check; open the \
                           file history.edn of a Jepsen test";
            return Err(ReadError::whole(problem.to_owned()));
        }
        Ok(self.history)
    }

    /// Adds an event to the history. `has_reason` tells whether it says why the operation failed.
    fn event(
        &mut self,
        process: &Edn,
        kind: &Edn,
        function: &Edn,
        value: &Edn,
        at: f64,
        has_reason: bool,
    ) -> Result<(), String> {
        let (Edn::Keyword(kind), Edn::Keyword(function)) = (kind, function) else {
            return Err(
                "the type and the function must be keywords, such as :invoke and :read".to_owned()
            );
        };
        let call = Call::call(function, value);
        if let Edn::Keyword(name) | Edn::Symbol(name) | Edn::Text(name) = process {
            if name != "nemesis" && (kind != "info" || call.is_some()) {
                return Err(format!(
                    "the client has the name {name}, but only :nemesis may have one; number the \
                     clients from 0, without quotes"
                ));
            }
            self.history.note(at, &format!("{name} {function}"));
            return Ok(());
        }
        let Some(process) = process.int().and_then(|number| usize::try_from(number).ok()) else {
            return Err("the process must be a number from 0 on, or :nemesis".to_owned());
        };
        if kind == "invoke" {
            if self.history.len() == MOST_OPERATIONS {
                return Err(format!(
                    "the history has more than {} operations, which is the limit; check a shorter run",
                    grouped(MOST_OPERATIONS)
                ));
            }
            let call = call.ok_or_else(|| {
                format!(
                    "this operation is unknown; expected {}{}",
                    Call::FORMS,
                    Call::advice(function, value)
                )
            })?;
            self.functions.insert(process, function.clone());
            return self.history.try_invoke(process, call, at).map_err(said);
        }
        let Some(open) = self.history.waits_for(process) else {
            return Err(said(HistoryError::NotInvoked { process, at }));
        };
        // The event that ends an operation need not repeat the value: it may have `:timed-out` instead.
        let same = match &call {
            Some(call) => call == open,
            None => self.functions.get(&process).is_some_and(|known| known == function),
        };
        if !same {
            return Err(format!(
                "it does not match the open operation of process {process}, {open}"
            ));
        }
        let end = match kind.as_str() {
            "ok" => match call.and_then(|call| call.reply(value)) {
                Some(reply) => End::Returned(reply),
                None => {
                    return Err(format!(
                        "this value is not a reply to {open}; expected {}{}",
                        Call::FORMS,
                        Call::advice(function, value)
                    ));
                }
            },
            "fail" => match open.refusal().filter(|_| !has_reason && call.is_some()) {
                Some(refusal) => End::Returned(refusal),
                None => End::Failed,
            },
            "info" => End::TimedOut,
            _ => {
                return Err(format!("there is no :{kind}; expected :invoke, :ok, :fail or :info"));
            }
        };
        self.history.try_end(process, end, at).map_err(said)
    }
}

fn said(error: HistoryError) -> String {
    error.to_string()
}

impl ReadError {
    /// An error that concerns no single line.
    const fn whole(problem: String) -> Self {
        Self { file: None, line: 0, text: String::new(), problem }
    }

    /// An error in the line that contains this byte of the text.
    fn at(text: &str, byte: usize, problem: String) -> Self {
        let before = &text.as_bytes()[..byte.min(text.len())];
        let line = 1 + before.iter().filter(|&&it| it == b'\n').count();
        // If the text ends with a line feed, its very end belongs to the last line.
        let line = line.min(text.lines().count().max(1));
        let text = text.lines().nth(line - 1).unwrap_or_default().trim();
        let short: String = text.chars().take(LONGEST).collect();
        let dots = if short.len() < text.len() { ".." } else { "" };
        Self { file: None, line, text: format!("{short}{dots}"), problem }
    }
}

/// The maximum number of characters of a line that an error shows.
const LONGEST: usize = 100;

/// Written as "etcd.log, line 3: INFO  jepsen.util - 0 :inv: there is no :inv; expected ..".
impl Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(file) = &self.file {
            write!(f, "{file}{}", if self.line > 0 { ", " } else { ": " })?;
        }
        if self.line > 0 {
            write!(f, "line {}: \"{}\": ", self.line, self.text)?;
        }
        write!(f, "{}", self.problem)
    }
}

/// Writes the same text as `Display`, because a cell shows an error with `Debug`.
impl fmt::Debug for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl std::error::Error for ReadError {}
