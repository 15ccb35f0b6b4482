//! Reads tables from CSV files and JSON lines with the variations found in practice. If a value can
//! be read in two ways, the error names the value and the option that decides; no value is silently
//! misread.

mod cells;
mod csv;
mod encoding;
mod foreign;
mod json;
mod limits;
mod logs;
mod notation;
mod numbers;

mod source;
mod texts;
mod times;
mod typed;
mod values;

pub use csv::{CsvFile, Written, write_csv};
pub use json::{json_reading, read_json_lines};
pub use logs::LogFile;
pub use texts::Texts;
pub use times::{Times, date_time, written as written_time};

use std::fmt::{self, Display, Formatter};

/// The columns of a file, with their names.
pub type Columns = Vec<(String, Values)>;

/// The columns of a file, and how they were read.
#[derive(Clone, Debug, PartialEq)]
pub struct Reading {
    /// The columns.
    pub columns: Columns,
    /// One line on how the file was read and what was skipped.
    pub how: String,
    /// Sentences on data that was left out or may mislead.
    pub warnings: Vec<String>,
    /// The unit to which a log rounds its times, in seconds.
    pub resolution: Option<f64>,
}

/// The values of a column. A missing value is `None`, or an empty text in a column of texts.
#[derive(Clone, Debug, PartialEq)]
pub enum Values {
    /// Integers.
    Integers(Vec<i64>),
    /// Integers, some of which are missing.
    SomeIntegers(Vec<Option<i64>>),
    /// Floating-point numbers.
    Numbers(Vec<f64>),
    /// Floating-point numbers, some of which are missing.
    SomeNumbers(Vec<Option<f64>>),
    /// Dates, or dates with a time of day.
    Times(Times),
    /// Any other values, as they are written in the file.
    Texts(Texts),
}

/// What the values of a column reveal about their notation.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Told<T> {
    /// The values are not numbers, or not dates, in any notation.
    Nothing,
    /// The values mean the same in every notation.
    Any,
    /// At least one value is valid only in this notation.
    Only(T),
    /// The values are ambiguous. This is the first one whose meaning depends on the notation.
    Either(String),
}

/// Why a file cannot be read or written: what is wrong, where, and how to correct it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadError(String);

impl Display for ReadError {
    fn fmt(&self, f: &mut Formatter) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for ReadError {}

impl ReadError {
    /// An error in the file at `path`.
    pub(crate) fn new(path: &std::path::Path, reason: &str) -> Self {
        Self(format!("{}: {reason}", path.display()))
    }
}

/// A count with its noun, such as `2 lines`.
fn counted(count: usize, what: &str) -> String {
    format!("{count} {what}{}", if count == 1 { "" } else { "s" })
}

#[cfg(test)]
mod testing;
