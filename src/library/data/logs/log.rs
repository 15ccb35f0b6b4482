//! The fields of a log, before the standard columns are derived from them.

use super::kind::{self, Cell};
use super::meaning::Edge;
use crate::{Columns, CsvFile, ReadError, Reading, Times, Values, json_reading};
use std::borrow::Cow;
use std::collections::HashSet;
use std::path::PathBuf;

/// What the user has said about a file.
#[derive(Clone, Debug, Default)]
pub struct Options {
    pub path: PathBuf,
    pub format: Option<String>,
    pub log_format: Option<String>,
    pub zone: Option<String>,
    pub edge: Option<Edge>,
    pub all_rows: bool,
}

impl Options {
    pub fn error(&self, reason: &str) -> ReadError {
        ReadError::new(&self.path, reason)
    }
}

#[derive(Debug, Default)]
pub struct Log {
    pub columns: Columns,
    /// The clauses of `Reading::how`.
    pub notes: Vec<String>,
    pub warnings: Vec<String>,
    /// Whether the times are written without a zone.
    pub is_local: bool,
    /// The rows with which further files begin.
    pub joints: Vec<usize>,
}

impl From<Reading> for Log {
    fn from(reading: Reading) -> Self {
        Self { columns: reading.columns, warnings: reading.warnings, ..Self::default() }
    }
}

impl Log {
    /// Reads a program's CSV file, which begins with `sample`. Programs write commas between fields and decimal points, but
    /// a file with another separator may come from a spreadsheet with other notations.
    pub fn from_csv(options: &Options, sample: &str) -> Result<Self, ReadError> {
        let has_commas = sample.lines().next().is_some_and(|names| names.contains(','));
        let file = CsvFile::new(&options.path);
        Ok(if has_commas { file.decimal_point() } else { file }.reading()?.into())
    }

    pub fn from_json(options: &Options, _sample: &str) -> Result<Self, ReadError> {
        Ok(json_reading(&options.path)?.into())
    }

    pub fn rows(&self) -> usize {
        self.columns.first().map_or(0, |(_, values)| values.len())
    }

    pub fn get(&self, name: &str) -> Option<&Values> {
        self.columns.iter().find(|(each, _)| each == name).map(|(_, values)| values)
    }

    pub fn remove(&mut self, name: &str) -> Option<Values> {
        let at = self.columns.iter().position(|(each, _)| each == name)?;
        Some(self.columns.remove(at).1)
    }

    /// The texts of a field by row. They are empty if the log lacks the field.
    pub fn texts<'a>(&'a self, name: &str) -> impl Fn(usize) -> Cow<'a, str> + use<'a> {
        let values = self.get(name);
        move |row| match values {
            Some(Values::Texts(texts)) => texts.get(row).into(),
            Some(values) => number(values, row).map(|it| it.to_string()).unwrap_or_default().into(),
            None => "".into(),
        }
    }

    /// The numbers of a field by row. They are missing if the log lacks the field.
    pub fn numbers<'a>(&'a self, name: &str) -> impl Fn(usize) -> Option<f64> + use<'a> {
        let values = self.get(name);
        move |row| number(values?, row)
    }

    /// Keeps these rows, and returns how many others there were.
    pub fn keep(&mut self, rows: &[usize]) -> usize {
        let others = self.rows() - rows.len();
        if others > 0 {
            self.arrange(rows);
        }
        others
    }

    /// Keeps these rows, in this order.
    pub fn arrange(&mut self, rows: &[usize]) {
        fn chosen<T: Copy>(all: &[T], rows: &[usize]) -> Vec<T> {
            rows.iter().map(|row| all[*row]).collect()
        }
        for (_, values) in &mut self.columns {
            *values = match &*values {
                Values::Integers(all) => Values::Integers(chosen(all, rows)),
                Values::SomeIntegers(all) => Values::from_integers(chosen(all, rows)),
                Values::Numbers(all) => Values::Numbers(chosen(all, rows)),
                Values::SomeNumbers(all) => Values::from_numbers(chosen(all, rows)),
                Values::Times(all) => {
                    Values::Times(Times { micros: chosen(&all.micros, rows), ..*all })
                }
                Values::Texts(all) => Values::Texts(rows.iter().map(|row| all.get(*row)).collect()),
            };
        }
    }

    /// Puts columns before the others.
    pub fn prepend(&mut self, first: Vec<(&str, Values)>) {
        self.columns.splice(..0, first.into_iter().map(|(name, values)| (name.to_owned(), values)));
    }

    /// Adds a number to each name that an earlier column has.
    pub fn make_names_distinct(&mut self) {
        let mut taken = HashSet::new();
        for (name, _) in &mut self.columns {
            let numbered = (2..).map(|number| format!("{name} {number}"));
            let mut names = std::iter::once(name.clone()).chain(numbered);
            *name = names.find(|name| taken.insert(name.clone())).unwrap_or_default();
        }
    }
}

/// A value as a number; a time is one of microseconds.
pub fn number(values: &Values, row: usize) -> Option<f64> {
    match values {
        Values::Integers(all) => Some(all[row] as f64),
        Values::SomeIntegers(all) => all[row].map(|it| it as f64),
        Values::Numbers(all) => Some(all[row]),
        Values::SomeNumbers(all) => all[row],
        Values::Times(all) => all.micros[row].map(|it| it as f64),
        Values::Texts(all) => match kind::duration(all.get(row))? {
            Cell::Number(number) => Some(number),
            _ => None,
        },
    }
}

/// A column as microseconds since 1970. `unit` has the microseconds in a unit of a number.
pub fn moments(values: &Values, unit: Option<f64>) -> Vec<Option<i64>> {
    let moment = |row| match (values, number(values, row), unit) {
        (Values::Times(all), ..) => all.micros[row],
        (_, Some(number), None) => kind::since_1970(number),
        // A program that has not taken the time writes 0.
        (_, Some(number), Some(unit)) => {
            Some(number * unit).filter(|it| *it > 0.0 && *it < 1e17).map(|it| it as i64)
        }
        (Values::Texts(all), ..) => kind::moment(all.get(row)),
        _ => None,
    };
    (0..values.len()).map(moment).collect()
}
