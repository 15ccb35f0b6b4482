//! The lines of Jepsen's text logs. An event is recognised by its form, whichever logger wrote it.

use super::edn::{Edn, Reader};

const EXPECTED: &str = "expected a process, then :invoke, :ok, :fail or :info, a function and a value, \
                        as in 0 :invoke :write 3";
const TYPES: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];
const LEVELS: [&str; 6] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"];
/// The loggers of events. What they say is an event, unless it begins with a letter.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];
/// The number of separators in a line among which the one after the logger is sought.
const SEPARATORS: usize = 6;

/// The fields of a line about an operation.
pub(super) struct LogEvent {
    pub process: Edn,
    pub kind: Edn,
    pub function: Edn,
    pub value: Edn,
    /// Whether a reason follows the value.
    pub has_reason: bool,
}

/// Reads the lines of a log, one after the other.
#[derive(Default)]
pub(super) struct Lines {
    /// Whether the last line belongs to a message that is no event, which the next line may continue.
    is_in_message: bool,
}

impl Lines {
    /// The event in the next line, or `None` if the line is other output.
    pub fn event(&mut self, line: &str) -> Result<Option<LogEvent>, String> {
        let logged = logged(line.trim_end());
        let said = logged.map_or(line, |(_, said)| said).trim();
        let must_be_event = logged.is_some_and(|(logger, _)| LOGGERS.contains(&logger))
            && !said.starts_with(char::is_alphabetic);
        if must_be_event || event_begins(said) == Some(0) {
            self.is_in_message = false;
            return LogEvent::of(said).map(Some);
        }
        // The report at the end of a log quotes events as indented maps.
        let is_indented = line.starts_with([' ', '\t']);
        let is_map = said.contains(":process") && said.contains(":type");
        if event_begins(said).is_some() || (is_map && !(is_indented && self.is_in_message)) {
            return Err(format!(
                "this looks like an event, but is not in a known form; {EXPECTED}"
            ));
        }
        let is_trace = said.starts_with("Caused by:")
            || (is_indented && (said.starts_with("at ") || said.starts_with("...")));
        self.is_in_message |= logged.is_some();
        match self.is_in_message || is_trace || said.is_empty() {
            true => Ok(None),
            false => Err(format!("this is not a line of a Jepsen log; {EXPECTED}")),
        }
    }
}

/// The name of the logger and its message, if the line has a level, then a name with a dot, then
/// ` -` or `:`. The loggers of events need no level.
fn logged(line: &str) -> Option<(&str, &str)> {
    // A message may quote a whole line of either form, so the logger that comes first counts.
    let forms = [logged_in_file(line), logged_on_console(line)];
    forms.into_iter().flatten().max_by_key(|(_, said)| said.len())
}

/// The console's form, in which only a space follows the logger:
/// `INFO [2026-01-05 09:00:00,001] jepsen worker 0 - jepsen.util 0 :invoke :write 1`.
fn logged_on_console(line: &str) -> Option<(&str, &str)> {
    let (head, rest) = line.split_once(" - ")?;
    let (level, thread) = head.split_once('[')?;
    let (logger, said) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
    // In a file's form, the logger comes before the dash.
    let is_thread = !LOGGERS.iter().any(|it| thread.ends_with(it));
    (LEVELS.contains(&level.trim()) && is_thread && logger.contains('.') && !said.starts_with("- "))
        .then_some((logger.trim_end_matches(':'), said))
}

/// The form of `jepsen.log`, in which a separator follows the logger.
fn logged_in_file(line: &str) -> Option<(&str, &str)> {
    let ends = line.match_indices([':', '-']).map(|(at, _)| at);
    ends.filter(|at| line[at + 1..].chars().next().is_none_or(char::is_whitespace))
        .take(SEPARATORS)
        .find_map(|at| {
            let mut words = line[..at].split_whitespace();
            let logger = words.next_back()?;
            let has_level = words.any(|word| LEVELS.contains(&word));
            (LOGGERS.contains(&logger) || (has_level && logger.contains('.')))
                .then(|| (logger, &line[at + 1..]))
        })
}

/// The number of words before the first three that have the form of an event: a process, a type
/// and a function.
fn event_begins(text: &str) -> Option<usize> {
    let words: Vec<&str> = text.split_whitespace().collect();
    words.windows(3).position(|it| {
        !it[0].ends_with(":type") && TYPES.contains(&it[1]) && it[2].starts_with(':')
    })
}

impl LogEvent {
    fn of(said: &str) -> Result<Self, String> {
        let mut reader = Reader::new(said);
        let mut next = |what| {
            let missing = |problem| format!("there is no {what}: {problem}; {EXPECTED}");
            reader.value().map_err(|wrong| missing(wrong.problem))
        };
        let (process, kind) = (next("process")?, next("type")?);
        let function = next("function")?;
        let value = match (&process, next("value")) {
            (Edn::Keyword(_), Err(_)) => Edn::Nil, // the value of a nemesis event need not be valid EDN
            (_, value) => value?,
        };
        // If an operation failed or timed out, the log may give a reason after the value.
        let has_reason = !matches!(reader.begin(), Ok(None));
        let is_certain = matches!(&kind, Edn::Keyword(name) if name == "invoke" || name == "ok");
        if is_certain && has_reason {
            return Err(format!("there is more text after the value; {EXPECTED}"));
        }
        Ok(Self { process, kind, function, value, has_reason })
    }
}
