//! Tables: named columns with a caption, shown as HTML and as plain text.

mod column;
mod files;
mod grid;
mod logs;
mod named_unit;
mod requests;
mod rows;
mod summary;
mod time_format;
mod times;

use crate::display::{Bundle, Rich};
use crate::text::with_collapsed_hint;
use grid::Grid;
use pillars_core::columns::{Column as Values, Columns};
use pillars_core::number::grouped;
use std::any::Any;
use std::sync::Arc;

pub use column::{Column, Value};
pub use files::ReadTable;
pub use pillars_data::{CsvFile, LogFile, ReadError, Texts, Times};
pub use rows::Row;

/// A table with a caption, built column by column or read from a file. A cell shows its first 20
/// rows.
///
/// In a cell that uses polars, `frame` turns a table into a data frame, and `Table::from` turns a
/// data frame into a table.
///
/// ```
/// # use pillars::prelude::*;
/// let waits = Table::new("Mean waits at 80 % load")
///     .texts("queue", &["M/M/1", "M/D/1"])
///     .numbers("wait", &[4.0, 2.0]);
/// assert_eq!(waits.column("wait"), [4.0, 2.0]);
/// ```
#[derive(Clone, Debug)]
pub struct Table {
    caption: String,
    columns: Vec<(String, Arc<dyn Column>)>,
    digits: usize,
    limit: usize,
    /// The lines below the table: how it was read, and which rows were left out.
    notes: Vec<String>,
    /// The unit to which a log rounds its times, in seconds.
    resolution: Option<f64>,
    /// Whether `read_log` has made the columns, so that their units and meanings are known.
    is_log: bool,
    /// The column that `over_time` has converted to seconds, whatever unit its name states.
    in_seconds: Option<String>,
}

/// The number of rows shown by default.
const ROWS_SHOWN: usize = 20;
/// The number of significant digits shown by default.
const DIGITS: usize = 4;

/// Values that [`Table::from`] can turn into a table. The compiler finds `By`, which distinguishes
/// types of this library from data frames.
pub trait Tabular<By> {
    /// Turns the value into a table.
    fn into_table(self) -> Table;
}

/// Marks types that implement `Into<Table>`.
#[derive(Debug)]
pub struct ByInto;

impl<T: Into<Table>> Tabular<ByInto> for T {
    fn into_table(self) -> Table {
        self.into()
    }
}

impl From<Columns> for Table {
    fn from(columns: Columns) -> Self {
        columns.columns.into_iter().fold(Self::new(&columns.caption), |table, (name, column)| {
            match column {
                Values::Numbers(values) => table.with(&name, Arc::new(values)),
                Values::Texts(values) => table.with(&name, Arc::new(values)),
            }
        })
    }
}

impl Table {
    /// Creates a table without columns.
    pub fn new(caption: &str) -> Self {
        Self {
            caption: caption.to_owned(),
            columns: vec![],
            digits: DIGITS,
            limit: ROWS_SHOWN,
            notes: vec![],
            resolution: None,
            is_log: false,
            in_seconds: None,
        }
    }

    /// Turns the result of a model, or a data frame, into a table.
    pub fn from<By>(value: impl Tabular<By>) -> Self {
        value.into_table()
    }

    /// Adds a column of numbers.
    ///
    /// # Panics
    /// If the table already has a column with this name, or its columns have another length.
    #[track_caller]
    pub fn numbers(self, name: &str, values: &[f64]) -> Self {
        self.with(name, Arc::new(values.to_vec()))
    }

    /// Adds a column of whole numbers.
    ///
    /// # Panics
    /// If the table already has a column with this name, or its columns have another length.
    #[track_caller]
    pub fn counts(self, name: &str, values: &[usize]) -> Self {
        let values: Vec<u64> = values.iter().map(|&count| count as u64).collect();
        self.with(name, Arc::new(values))
    }

    /// Adds a column of texts.
    ///
    /// # Panics
    /// If the table already has a column with this name, or its columns have another length.
    #[track_caller]
    pub fn texts(self, name: &str, values: &[&str]) -> Self {
        let values: Vec<String> = values.iter().map(|&text| text.to_owned()).collect();
        self.with(name, Arc::new(values))
    }

    /// Returns the table with another caption. An empty caption is not shown.
    pub fn caption(&self, caption: &str) -> Self {
        Self { caption: caption.to_owned(), ..self.clone() }
    }

    /// Returns the table with another number of significant digits for the numbers shown, at least
    /// 1; the default is 4. The values themselves do not change.
    pub fn digits(&self, digits: usize) -> Self {
        Self { digits: digits.max(1), ..self.clone() }
    }

    /// Returns the table with another limit of rows shown; the default is 20. A note below the
    /// table says how many rows are left out.
    pub fn limit(&self, rows: usize) -> Self {
        Self { limit: rows, ..self.clone() }
    }

    /// Returns the lines below the table: how its file was read, and which rows were left out.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// Adds notes that stand below the table.
    #[doc(hidden)]
    pub fn noted(mut self, notes: &[impl ToString]) -> Self {
        self.notes.extend(notes.iter().map(ToString::to_string));
        self
    }

    /// Prints a note, and keeps it for the lines below the table.
    #[doc(hidden)]
    pub fn warn(mut self, note: String) -> Self {
        println!("{note}");
        self.notes.push(note);
        self
    }

    /// Returns the number of rows.
    pub fn rows(&self) -> usize {
        self.columns.first().map_or(0, |(_, column)| column.rows())
    }

    /// Returns the names and the values of all columns.
    pub fn columns(&self) -> &[(String, Arc<dyn Column>)] {
        &self.columns
    }

    /// Returns the values of a column of numbers. Upper and lower case in the name need not match
    /// if only one column has that name.
    ///
    /// # Panics
    /// If there is no such column, it does not contain numbers, or values are missing.
    #[track_caller]
    pub fn column(&self, name: &str) -> Vec<f64> {
        let column = self.named("Table::column", name);
        let any: &dyn Any = column.as_ref();
        if let Some(numbers) = any.downcast_ref::<Vec<f64>>() {
            return numbers.clone();
        }
        let type_name = column.type_name();
        if !column.is_numeric() {
            assert!(
                (0..self.rows()).all(|row| column.seconds(row).is_none()),
                "Table::column: `{name}` contains {type_name}, not numbers; `.times(\"{name}\")` gives them in seconds"
            );
            let text = |row| column.value(row).to_string();
            let is_number = |row: &usize| text(*row).parse::<f64>().is_ok();
            let (numbers, others): (Vec<usize>, Vec<usize>) = (0..self.rows()).partition(is_number);
            match others.first() {
                // A single non-numeric cell turns a whole column of a file into text, so name that cell.
                Some(row) if !numbers.is_empty() => panic!(
                    "Table::column: `{name}` contains texts, not numbers, because row {1} is `{0}`; correct that value in \
                     the data",
                    text(*row),
                    grouped(row + 1)
                ),
                Some(row) => panic!(
                    "Table::column: `{name}` contains {type_name}, not numbers: row {} is `{}`",
                    grouped(row + 1),
                    text(*row)
                ),
                None => panic!(
                    "Table::column: `{name}` contains {type_name}, not numbers; if a CSV file's values look like ids or \
                     versions but are numbers, read it with `CsvFile::new(path).numbers(\"{name}\").read()`"
                ),
            }
        }
        let numbers: Vec<f64> =
            (0..self.rows()).filter_map(|row| column.value(row).number()).collect();
        assert!(
            numbers.len() == self.rows(),
            "Table::column: `{name}` has no number in {} of {} rows; drop those rows with `.complete_in(&[\"{name}\"])`",
            grouped(self.rows() - numbers.len()),
            grouped(self.rows())
        );
        numbers
    }

    #[track_caller]
    fn named(&self, caller: &str, name: &str) -> &Arc<dyn Column> {
        &self.columns[self.position(caller, name)].1
    }

    /// The position of a column.
    fn find(&self, name: &str) -> Option<usize> {
        // Prefer an exact match. Otherwise ignore case, provided that only one column then matches.
        let alike = |other: &str| other.to_lowercase() == name.to_lowercase();
        let mut similar = (0..self.columns.len()).filter(|at| alike(&self.columns[*at].0));
        let exact = self.columns.iter().position(|(other, _)| other == name);
        exact.or_else(|| similar.next().filter(|_| similar.next().is_none()))
    }

    #[track_caller]
    fn position(&self, caller: &str, name: &str) -> usize {
        let Some(position) = self.find(name) else {
            let names: Vec<&str> = self.columns.iter().map(|(name, _)| name.as_str()).collect();
            panic!("{caller}: there is no column `{name}`; the columns are {}", names.join(", "))
        };
        position
    }

    /// Adds a column of any type, such as one from another library.
    ///
    /// # Panics
    /// If the table already has a column with this name, or its columns have another length.
    #[track_caller]
    pub fn with(mut self, name: &str, column: Arc<dyn Column>) -> Self {
        assert!(
            self.columns.is_empty() || column.rows() == self.rows(),
            "Table: the column `{name}` has {} rows, but the columns before it have {}; give each \
             column the same length",
            grouped(column.rows()),
            grouped(self.rows())
        );
        assert!(
            self.columns.iter().all(|(other, _)| other != name),
            "Table: there are two columns called `{name}`; rename one of them"
        );
        self.columns.push((name.to_owned(), column));
        self
    }
}

impl Rich for Table {
    fn bundle(&self) -> Bundle {
        let grid = Grid::of(self);
        Bundle::plain(grid.plain()).with("text/html", with_collapsed_hint(&grid.html()))
    }
}

impl Rich for Columns {
    fn bundle(&self) -> Bundle {
        Table::from(self.clone()).bundle()
    }
}

#[cfg(test)]
#[path = "table_tests.rs"]
mod tests;
