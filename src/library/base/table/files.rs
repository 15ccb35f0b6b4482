//! Tables in files: reading and writing.

use super::{Column, Table, Value};
use pillars_data::{
    CsvFile, ReadError, Reading, Texts, Times, Values, Written, json_reading, write_csv,
    written_time,
};
use std::path::Path;
use std::sync::Arc;

impl Table {
    /// Reads a CSV file with any common separator, with or without a title above the table, and
    /// with numbers and dates in the usual notations. The reading must explain every line of a sample;
    /// if two readings do, the error names the option of [`CsvFile`] that decides. A note under the
    /// table says how the file was read. For the log of a server, use [`Table::read_log`].
    ///
    /// | in the file | in the table |
    /// |---|---|
    /// | commas, semicolons, tabs, `\|` or spaces between fields; UTF-8, UTF-16 or Windows-1252; gzip | the same values |
    /// | titles, empty rows, repeated column names, a last row with sums or means | left out, and counted in the note |
    /// | `1,234.5`, `1.234,5`, `1 234,5`, `1'234.5` | a number |
    /// | `13.02.2024`, `2/13/2024 5:30 PM`, `2024-02-13T17:30:00+01:00`, `13/Feb/2024:17:30:00 +0100` | a date or a time, in UTC if a time zone is given |
    /// | nothing, `-`, `n/a`, `NULL`, `#DIV/0!` | a missing value; [`Table::complete_in`] removes its row |
    /// | `1.860`, `1/2/2024` or `24/02/01`, if no other value shows which notation is meant | an error that names the options |
    /// | `007`, versions, ids and hashes, `12 ms`, `61 %`, `Feb 13 17:30:00` (without a year) | a text |
    /// | `45335.73`, a date that a spreadsheet saved as a number | a number: format the column as a date in the spreadsheet, and save the file again |
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let file = std::env::temp_dir().join("waits.csv");
    /// std::fs::write(&file, "day;wait\n13.02.2024;1,5\n").unwrap();
    /// assert_eq!(Table::read_csv(&file).unwrap().column("wait"), [1.5]);
    /// ```
    ///
    /// The help of [`CsvFile`] explains how the separator and the types of the columns are chosen.
    ///
    /// # Errors
    /// If the file cannot be read, or can be read in two ways.
    pub fn read_csv(path: impl AsRef<Path>) -> Result<Self, ReadError> {
        CsvFile::new(path).read()
    }

    /// Reads a file with a JSON object in each line, a common format of logs, or with one list of
    /// JSON objects. Each field becomes a column; a field `id` within an object `request` is called
    /// `request.id`.
    ///
    /// | in the file | in the table |
    /// |---|---|
    /// | a list | its JSON text |
    /// | `null`, `NaN`, an absent field | a missing value |
    /// | quoted decimals such as `"0.250"`, numbers beside `"-"` | numbers, unless the field's name is that of an id or a version |
    /// | other strings of digits | text, unless the program evidently writes its numbers as strings, as nginx does |
    /// | an integer that would lose a digit | text |
    /// | strings that begin with a date such as `2026-03-02` | times |
    /// | a key that an object has twice | the last value; earlier values are in columns such as `key 2`, with a warning |
    ///
    /// If the last object is cut off, it is left out with a warning.
    ///
    /// # Errors
    /// If the file cannot be read, or a line is not a JSON object.
    pub fn read_json_lines(path: impl AsRef<Path>) -> Result<Self, ReadError> {
        Ok(Self::from_reading(json_reading(path)?))
    }

    /// Writes the table to a CSV file in UTF-8, with commas between the fields and decimal points.
    /// A text that a spreadsheet would take for a formula, a number or a date, such as `=1+1` or `007`,
    /// gets an apostrophe in front, which [`Table::read_csv`] takes away again.
    ///
    /// Such a text is also quoted, so `007` is written as `"'007"`. Other programs keep the apostrophe;
    /// to pass such texts to pandas unchanged, use `write_parquet`.
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn write_csv(&self, path: impl AsRef<Path>) -> Result<(), ReadError> {
        let names: Vec<&str> = self.columns.iter().map(|(name, _)| name.as_str()).collect();
        let text = |column: &Arc<dyn Column>, row| match column.value(row) {
            Value::Null => Written::Value(String::new()),
            // Without an exponent, such a number would look like an identifier.
            Value::Float(number) if number.abs() >= 1e18 => {
                Written::Value(format!("{number:e}").replace('e', "e+"))
            }
            value if column.is_numeric() || column.seconds(row).is_some() => {
                Written::Value(value.to_string())
            }
            value => Written::Text(value.to_string()),
        };
        let row = |row| self.columns.iter().map(|(_, column)| text(column, row)).collect();
        write_csv(path.as_ref(), &names, &mut (0..self.rows()).map(row))
    }

    /// Builds the table of a file. Its warnings are printed at once, because a cell may never show the table.
    pub(crate) fn from_reading(reading: Reading) -> Self {
        let columns = reading.columns.into_iter().map(|(name, values)| (name, column(values)));
        let (notes, resolution) = (vec![reading.how], reading.resolution);
        let table = Self { columns: columns.collect(), notes, resolution, ..Self::new("") };
        reading.warnings.into_iter().fold(table, Self::warn)
    }
}

/// Adds `read` to [`CsvFile`] and [`LogFile`](super::LogFile).
pub trait ReadTable {
    /// Reads the file into a table.
    ///
    /// # Errors
    /// If the file cannot be read, or can be read in two ways; the error then names the option that
    /// decides.
    fn read(&self) -> Result<Table, ReadError>;
}

impl ReadTable for CsvFile {
    fn read(&self) -> Result<Table, ReadError> {
        Ok(Table::from_reading(self.reading()?))
    }
}

fn column(values: Values) -> Arc<dyn Column> {
    match values {
        Values::Integers(values) => Arc::new(values),
        Values::SomeIntegers(values) => Arc::new(values),
        Values::Numbers(values) => Arc::new(values),
        Values::SomeNumbers(values) => Arc::new(values),
        Values::Times(times) => Arc::new(times),
        Values::Texts(texts) => Arc::new(texts),
    }
}

impl Column for Texts {
    fn rows(&self) -> usize {
        self.len()
    }

    fn type_name(&self) -> String {
        "str".to_owned()
    }

    fn is_numeric(&self) -> bool {
        false
    }

    fn value(&self, row: usize) -> Value<'_> {
        Value::Text(self.get(row))
    }

    fn take(&self, rows: &[usize]) -> Arc<dyn Column> {
        Arc::new(rows.iter().map(|row| self.get(*row)).collect::<Self>())
    }
}

impl Column for Times {
    fn rows(&self) -> usize {
        self.micros.len()
    }

    fn type_name(&self) -> String {
        if self.with_time { "times" } else { "dates" }.to_owned()
    }

    fn is_numeric(&self) -> bool {
        false
    }

    fn value(&self, row: usize) -> Value<'_> {
        match self.micros[row] {
            None => Value::Null,
            Some(micros) => Value::Other(written_time(micros, self.with_time)),
        }
    }

    fn seconds(&self, row: usize) -> Option<f64> {
        self.micros[row].map(|micros| micros as f64 / 1e6)
    }

    fn take(&self, rows: &[usize]) -> Arc<dyn Column> {
        let micros = rows.iter().map(|row| self.micros[*row]).collect();
        Arc::new(Self { micros, with_time: self.with_time })
    }
}
