//! Chooses rows and columns, and derives a column from the others.

use super::{Column, Table, Value};
use pillars_core::number::grouped;
use std::cell::{Cell, OnceCell, RefCell};
use std::sync::Arc;

impl Table {
    /// Returns the rows for which `condition` is true. A note under the table counts the others.
    ///
    /// If the condition reads a missing value, the row is dropped and a warning is printed. Ask
    /// [`Row::has`] first to decide about such rows yourself.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let log = Table::new("").texts("label", &["home", "home", "cart"]).numbers("ms", &[80.0, 120.0, 150.0]);
    /// let slow = log.filter(|row| row.number("ms") > 100.0 && row.text("label") == "home");
    /// assert_eq!(slow.column("ms"), [120.0]);
    /// ```
    ///
    /// # Panics
    /// If the condition reads a column that does not exist or has another type.
    pub fn filter<'a>(&'a self, mut condition: impl FnMut(&Row<'a>) -> bool) -> Self {
        self.filtered(&mut condition)
    }

    fn filtered<'a>(&'a self, condition: &mut dyn FnMut(&Row<'a>) -> bool) -> Self {
        let mut row = Row::of(self);
        let (mut kept, mut rejected, mut undecided) = (vec![], 0, 0);
        for number in 0..self.rows() {
            row.move_to(number);
            match (condition(&row), row.is_incomplete.get()) {
                (_, true) => undecided += 1,
                (true, false) => kept.push(number),
                (false, false) => rejected += 1,
            }
        }
        let mut table = self.take(&kept);
        if rejected > 0 {
            let by = listed(&row.columns_read(|_| true), "and");
            let by = if by.is_empty() { by } else { format!(" by {by}") };
            table.notes.push(format!("A filter{by} dropped {}.", self.share(rejected)));
        }
        if undecided == 0 {
            return table;
        }
        table.warn(format!(
            "A filter dropped {} that have no value in {}; ask `row.has(..)` first to decide about them.",
            self.share(undecided),
            listed(&row.columns_read(|read| read.was_missing), "or")
        ))
    }

    /// Returns the table with a column whose values `value` computes from each row: numbers, texts,
    /// or truth values, which become 0 and 1. A column with the same name is replaced.
    ///
    /// The result is missing where `value` reads a missing value, or returns `None` or NaN. A note
    /// under the table counts such rows.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let log = Table::new("").numbers("elapsed", &[250.0, 1500.0]);
    /// let log = log.derive("service (s)", |row| row.number("elapsed") / 1000.0);
    /// let log = log.derive("speed", |row| if row.number("service (s)") < 1.0 { "fast" } else { "slow" });
    /// assert_eq!(log.column("service (s)"), [0.25, 1.5]);
    /// assert_eq!(log.text_column("speed"), ["fast", "slow"]);
    /// ```
    ///
    /// # Panics
    /// If `value` reads a column that does not exist or has another type.
    pub fn derive<'a, T: Into<Value<'a>>>(
        &'a self,
        name: &str,
        mut value: impl FnMut(&Row<'a>) -> T,
    ) -> Self {
        self.derived(name, &mut |row| value(row).into())
    }

    fn derived<'a>(&'a self, name: &str, value: &mut dyn FnMut(&Row<'a>) -> Value<'a>) -> Self {
        let mut row = Row::of(self);
        let values = (0..self.rows()).map(|number| {
            row.move_to(number);
            match value(&row) {
                Value::Float(number) if number.is_nan() => Value::Null,
                _ if row.is_incomplete.get() => Value::Null,
                value => value,
            }
        });
        let values: Vec<Value> = values.collect();
        let mut table = self.with_derived(name, column_of(&values));
        let missing = values.iter().filter(|value| matches!(value, Value::Null)).count();
        if missing > 0 {
            let causes = listed(&row.columns_read(|read| read.was_missing), "or");
            let cause = if causes.is_empty() { causes } else { format!(", for lack of {causes}") };
            table.notes.push(format!(
                "`{name}` was derived without a value in {}{cause}.",
                self.share(missing)
            ));
        }
        table
    }

    /// Returns the rows that have a value in each of the given columns. Empty texts and NaN count
    /// as missing. A note under the table counts the other rows.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let log = Table::new("").numbers("ms", &[80.0, f64::NAN]).texts("error", &["", "timeout"]);
    /// assert_eq!(log.complete_in(&["ms"]).column("ms"), [80.0]);
    /// ```
    ///
    /// # Panics
    /// If a column does not exist.
    #[track_caller]
    pub fn complete_in(&self, names: &[&str]) -> Self {
        let mut positions = vec![];
        for name in names {
            positions.push(self.position("Table::complete_in", name));
        }
        let (mut table, dropped) = self.whole_rows(&positions, is_missing);
        table.notes.extend(dropped.map(|dropped| format!("{dropped}.")));
        table
    }

    /// Returns the table without the rows in which any value is missing, and prints how many those
    /// are. Logs often have a column that is empty unless a request failed, so prefer
    /// [`Table::complete_in`].
    pub fn complete(&self) -> Self {
        let all: Vec<usize> = (0..self.columns.len()).collect();
        match self.whole_rows(&all, |value| matches!(value, Value::Null)) {
            (table, None) => table,
            (table, Some(dropped)) => table.warn(format!(
                "{dropped}; name the columns that you need with `complete_in(&[..])` to keep more."
            )),
        }
    }

    /// Returns the given columns, in that order.
    ///
    /// # Panics
    /// If a column does not exist, or is given twice.
    #[track_caller]
    pub fn select(&self, names: &[&str]) -> Self {
        let mut table = Self { columns: vec![], ..self.clone() };
        for name in names {
            let (name, column) = &self.columns[self.position("Table::select", name)];
            table = table.with(name, Arc::clone(column));
        }
        table
    }

    /// Returns the values of a column as texts. A missing value is an empty text.
    ///
    /// # Panics
    /// If there is no such column.
    #[track_caller]
    pub fn text_column(&self, name: &str) -> Vec<String> {
        let column = self.named("Table::text_column", name);
        (0..self.rows()).map(|row| as_text(&column.value(row))).collect()
    }

    /// Drops the rows that lack a value in one of the columns at `positions`, and says which those were.
    fn whole_rows(&self, positions: &[usize], lacks: fn(&Value) -> bool) -> (Self, Option<String>) {
        let (mut is_whole, mut causes) = (vec![true; self.rows()], vec![]);
        for (name, column) in positions.iter().map(|at| &self.columns[*at]) {
            let lacking = (0..self.rows()).filter(|row| lacks(&column.value(*row)));
            if lacking.map(|row| is_whole[row] = false).count() > 0 {
                causes.push(name.as_str());
            }
        }
        let kept: Vec<usize> = (0..self.rows()).filter(|row| is_whole[*row]).collect();
        let share = self.share(self.rows() - kept.len());
        let dropped = format!("Dropped {share} that have no value in {}", listed(&causes, "or"));
        (self.take(&kept), (!causes.is_empty()).then_some(dropped))
    }

    /// The table with these rows, which are in ascending order.
    fn take(&self, rows: &[usize]) -> Self {
        if rows.len() == self.rows() {
            return self.clone();
        }
        let columns = self.columns.iter().map(|(name, column)| (name.clone(), column.take(rows)));
        Self { columns: columns.collect(), ..self.clone() }
    }

    /// Adds a column, or replaces the one with this name.
    pub(super) fn with_derived(&self, name: &str, column: Arc<dyn Column>) -> Self {
        let mut table = self.clone();
        // The resolution is that of the arrivals as they were logged.
        table.resolution = self.resolution.filter(|_| !name.eq_ignore_ascii_case("arrival"));
        table.in_seconds.take_if(|converted| converted == name);
        match table.columns.iter_mut().find(|(other, _)| other == name) {
            Some((_, replaced)) => *replaced = column,
            None => table = table.with(name, column),
        }
        table
    }

    /// "2 of 3 rows".
    pub(super) fn share(&self, rows: usize) -> String {
        format!("{} of {} rows", grouped(rows), grouped(self.rows()))
    }
}

/// A row of a table, as [`Table::filter`] and [`Table::derive`] pass it. Reading a missing value
/// makes the result for this row unknown, whatever is computed from it.
#[derive(Debug)]
pub struct Row<'a> {
    table: &'a Table,
    number: usize,
    /// The columns that were asked for so far. They are few, even if the table is wide.
    read: RefCell<Vec<Read>>,
    /// For each column, its times, which only the whole column can tell.
    times: Vec<OnceCell<Vec<f64>>>,
    is_incomplete: Cell<bool>,
}

/// A column that was asked for.
#[derive(Debug)]
struct Read {
    name: String,
    position: usize,
    was_missing: bool,
}

impl<'a> Row<'a> {
    /// Returns the number in a column.
    ///
    /// # Panics
    /// If there is no such column, or it does not contain numbers.
    #[track_caller]
    pub fn number(&self, name: &str) -> f64 {
        match self.value("row.number", name) {
            value if is_missing(&value) => self.lacks(name, f64::NAN),
            Value::Float(number) => number,
            Value::Integer(number) => number as f64,
            _ => self.wrong_type("row.number", name, "numbers"),
        }
    }

    /// Returns the text in a column. An empty text is a value like any other.
    ///
    /// # Panics
    /// If there is no such column, or it does not contain texts.
    #[track_caller]
    pub fn text(&self, name: &str) -> &'a str {
        match self.value("row.text", name) {
            Value::Text(text) => text,
            Value::Null => self.lacks(name, ""),
            _ => self.wrong_type("row.text", name, "texts"),
        }
    }

    /// Returns the time in a column in seconds, as [`Table::times`] does.
    ///
    /// # Panics
    /// If there is no such column, or it does not contain times.
    #[track_caller]
    pub fn time(&self, name: &str) -> f64 {
        let known = &self.times[self.position("row.time", name)];
        // A closure would report its own place in a panic.
        let fresh =
            if known.get().is_none() { self.table.some_times("row.time", name) } else { vec![] };
        let time = known.get_or_init(|| fresh)[self.number];
        if time.is_nan() { self.lacks(name, time) } else { time }
    }

    /// Returns whether a column has 1, `true` or `yes`, and not 0, `false` or `no`.
    ///
    /// # Panics
    /// If there is no such column, or it has another value.
    #[track_caller]
    pub fn is_true(&self, name: &str) -> bool {
        let value = self.value("row.is_true", name);
        match truth(&value) {
            Some(truth) => truth,
            None if is_missing(&value) => self.lacks(name, false),
            None => self.wrong_type("row.is_true", name, "truth values"),
        }
    }

    /// Returns whether a column has a value in this row. Empty texts and NaN count as missing.
    ///
    /// # Panics
    /// If there is no such column.
    #[track_caller]
    pub fn has(&self, name: &str) -> bool {
        !is_missing(&self.value("row.has", name))
    }

    fn of(table: &'a Table) -> Self {
        let times = vec![OnceCell::new(); table.columns.len()];
        Self { table, number: 0, read: RefCell::default(), times, is_incomplete: Cell::new(false) }
    }

    fn move_to(&mut self, number: usize) {
        self.number = number;
        self.is_incomplete.set(false);
    }

    #[track_caller]
    fn value(&self, caller: &str, name: &str) -> Value<'a> {
        self.table.columns[self.position(caller, name)].1.value(self.number)
    }

    #[track_caller]
    fn position(&self, caller: &str, name: &str) -> usize {
        let mut read = self.read.borrow_mut();
        if let Some(known) = read.iter().find(|known| known.name == name) {
            return known.position;
        }
        let position = self.table.position(caller, name);
        read.push(Read { name: name.to_owned(), position, was_missing: false });
        position
    }

    /// Records that a missing value was read, and returns what stands in for it.
    fn lacks<T>(&self, name: &str, stand_in: T) -> T {
        self.is_incomplete.set(true);
        let mut read = self.read.borrow_mut();
        read.iter_mut().filter(|read| read.name == name).for_each(|read| read.was_missing = true);
        stand_in
    }

    #[track_caller]
    fn wrong_type(&self, caller: &str, name: &str, expected: &str) -> ! {
        let column = self.table.named(caller, name);
        let value = column.value(self.number);
        let advice = match value {
            Value::Float(_) | Value::Integer(_) => format!("use `row.number(\"{name}\")`"),
            Value::Text(_) => format!("use `row.text(\"{name}\")`"),
            _ => format!("use `row.time(\"{name}\")` for dates, times and durations"),
        };
        panic!(
            "{caller}: `{name}` contains {}, not {expected}: row {} is `{value}`; {advice}",
            column.type_name(),
            grouped(self.number + 1)
        )
    }

    fn columns_read(&self, counts: fn(&Read) -> bool) -> Vec<&'a str> {
        let read = self.read.borrow();
        let counted = read.iter().filter(|read| counts(read));
        counted.map(|read| self.table.columns[read.position].0.as_str()).collect()
    }
}

macro_rules! into_value {
    ($($type:ty => $value:expr;)*) => {
        $(impl<'a> From<$type> for Value<'a> {
            fn from(value: $type) -> Self {
                $value(value)
            }
        })*
    };
}

into_value! {
    f64 => Value::Float;
    i32 => |number| Value::Integer(i128::from(number));
    i64 => |number| Value::Integer(i128::from(number));
    u32 => |number| Value::Integer(i128::from(number));
    u64 => |number| Value::Integer(i128::from(number));
    usize => |number| Value::Integer(number as i128);
    bool => |truth| Value::Integer(i128::from(truth));
    &'a str => Value::Text;
    String => Value::Other;
}

impl<'a, T: Into<Value<'a>>> From<Option<T>> for Value<'a> {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Null, Into::into)
    }
}

/// A column of the narrowest type that holds all values.
fn column_of(values: &[Value]) -> Arc<dyn Column> {
    let integer = |value: &Value| match value {
        Value::Integer(number) => i64::try_from(*number).ok().map(Some),
        Value::Null => Some(None),
        _ => None,
    };
    if let Some(integers) = values.iter().map(integer).collect::<Option<Vec<_>>>() {
        Arc::new(integers)
    } else if let Some(numbers) = values.iter().map(Value::number).collect::<Option<Vec<_>>>() {
        Arc::new(numbers)
    } else if values.iter().any(|value| matches!(value, Value::Text(_) | Value::Other(_))) {
        Arc::new(values.iter().map(as_text).collect::<Vec<_>>())
    } else {
        Arc::new(values.iter().map(Value::number).collect::<Vec<_>>())
    }
}

/// Whether a value is null, NaN or an empty text.
pub(super) fn is_missing(value: &Value) -> bool {
    match value {
        Value::Float(number) => number.is_nan(),
        other => matches!(other, Value::Null | Value::Text("")),
    }
}

/// The truth value that a number or a word stands for.
pub(super) fn truth(value: &Value) -> Option<bool> {
    let means = |number: f64, words: [&str; 2]| match value {
        Value::Text(text) => words.iter().any(|word| text.eq_ignore_ascii_case(word)),
        other => other.number() == Some(number),
    };
    if means(1.0, ["true", "yes"]) {
        Some(true)
    } else {
        means(0.0, ["false", "no"]).then_some(false)
    }
}

fn as_text(value: &Value) -> String {
    if is_missing(value) { String::new() } else { value.to_string() }
}

/// "`a`, `b` or `c`".
fn listed(names: &[&str], word: &str) -> String {
    match names {
        [] => String::new(),
        [name] => format!("`{name}`"),
        [names @ .., last] => format!("`{}` {word} `{last}`", names.join("`, `")),
    }
}

#[cfg(test)]
#[path = "rows_tests.rs"]
pub(super) mod tests;
