//! Errors in the events of a history.

use std::fmt;

/// Why events or operations do not form a history.
#[derive(Clone, PartialEq)]
pub enum HistoryError {
    /// A process starts an operation while another one is open.
    Overlap {
        /// The number of the process.
        process: usize,
        /// The open operation, and the time at which it started.
        open: (String, f64),
        /// The new operation, and the time at which it should start.
        next: (String, f64),
    },
    /// An operation ends, but the process has no open one.
    NotInvoked {
        /// The number of the process.
        process: usize,
        /// The time of the event.
        at: f64,
    },
    /// An event is earlier than the one before it.
    Backwards {
        /// The number of the process.
        process: usize,
        /// The time of the event.
        at: f64,
        /// The time of the event before it.
        before: f64,
    },
    /// A time is not a finite number.
    NotATime {
        /// The number of the process.
        process: usize,
        /// The value that was given as a time.
        at: f64,
    },
}

impl fmt::Display for HistoryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Overlap { process, open: (open, since), next: (next, at) } => write!(
                f,
                "process {process} invokes {next} at {at} while its {open}, invoked at {since}, is \
                 still open; a process has one operation at a time, so end the first one before, or \
                 use another process"
            ),
            Self::NotInvoked { process, at } => write!(
                f,
                "process {process} has no open operation to end at {at}; invoke one first"
            ),
            Self::Backwards { process, at, before } => write!(
                f,
                "process {process} has an event at {at}, but the event before it is at {before}; add \
                 events in the order of their times, and let each operation end after it begins"
            ),
            Self::NotATime { process, at } => write!(
                f,
                "process {process} has an event at {at}, but a time must be a finite number"
            ),
        }
    }
}

/// Writes the same text as `Display`, because a cell shows an error with `Debug`.
impl fmt::Debug for HistoryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl std::error::Error for HistoryError {}
