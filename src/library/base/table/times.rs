//! Columns of times. A column that the reader of its file left as numbers or texts is converted if it has exactly one
//! plausible reading.

use super::named_unit::unit_in;
use super::rows::is_missing;
use super::time_format::{DAY, Format, UNITS};
use super::{Column, Table, Times, Value};
use pillars_core::number::grouped;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

/// The ways in which numbers spell dates, each with the least and the greatest number of digits.
const SPELLED: [(&str, i32, i32); 11] = [
    ("%y%m%d", 6, 6),
    ("%Y%m%d", 8, 8),
    ("%d%m%Y", 7, 8),
    ("%m%d%Y", 7, 8),
    ("%Y%m%d%H", 10, 10),
    ("%y%m%d%H%M", 10, 10),
    ("%Y%m%d%H%M", 12, 12),
    ("%y%m%d%H%M%S", 12, 12),
    ("%Y%m%d%H%M%S", 14, 14),
    ("%y%m%d%H%M%S%f", 15, 15),
    ("%Y%m%d%H%M%S%f", 17, 23),
];

/// The ways in which texts give dates without doubt.
const WRITTEN: [&str; 4] = ["%F", "%F %T%z", "%Y%m%d %T%z", "%Y%m%d %H%M%S%z"];

/// The seconds since 1970 that a spelled date may have: up to the year 2100.
const DATES: Range<f64> = 0.0..4.1e9;
/// The seconds since 1970 that a clock may have logged: from 1990 to 2200.
const EPOCH: Range<f64> = 6.3e8..7.3e9;
/// The seconds that a run may have lasted: about 100 days.
const RUN: f64 = 1e7;
/// The step back, in seconds, from which times of day are taken to be from different days.
const STEP_BACK: f64 = 3600.0;

impl Table {
    /// Returns a column of dates or times in seconds since 1970, for `Chart::time_axis`.
    ///
    /// | in the column | read as |
    /// |---|---|
    /// | `1772442000`, `1772442000000` | seconds, milliseconds, microseconds or nanoseconds since 1970, by their size |
    /// | `12.5` | seconds |
    /// | numbers under a name with a unit, such as `elapsed_ms` or `wait (min)` | that unit |
    /// | `20260302`, `202603020900`, `20260302090000`, `20260302T090000Z` | the date and time that they spell |
    /// | `8:10:05`, `8:10:05.5 PM`, `36:10:05` | seconds since midnight, or a duration |
    ///
    /// # Panics
    /// If there is no such column, it does not contain times, or values are missing. Also if it has
    /// two plausible readings, as `260302` has, or mixes units: [`Table::times_as`] then decides.
    /// Also if times of day are from several days: [`Table::derive_times`] adds their dates.
    #[track_caller]
    pub fn times(&self, name: &str) -> Vec<f64> {
        all_known("Table::times", name, self.some_times("Table::times", name))
    }

    /// Returns a column of dates or times in seconds, read in the given format. The format is the
    /// unit of a column of numbers, `"s"`, `"ms"`, `"us"`, `"ns"`, `"min"`, `"h"` or `"d"`, or a
    /// pattern:
    ///
    /// | field | meaning |
    /// |---|---|
    /// | `%Y`, `%y` | the year, with four or two digits |
    /// | `%m`, `%b`, `%d` | the month as `3` or `Mar`, and the day |
    /// | `%H`, `%M`, `%S`, `%f` | hours, minutes, seconds, and the digits of a fraction of a second |
    /// | `%F` | a date such as `2026-03-02` |
    /// | `%T` | a time such as `8:10`, `8:10:05.5 PM` or `36:10:05` |
    /// | `%z` | a time zone such as `+0100` |
    ///
    /// With a date the seconds count from 1970, and without one from midnight. A column that the
    /// table already has as dates or times is returned as it is.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let days = Table::new("").counts("day", &[700101, 700102]);
    /// assert_eq!(days.times_as("day", "%y%m%d"), [0.0, 86_400.0]);
    /// ```
    ///
    /// # Panics
    /// If there is no such column, or a value is missing or does not have the format.
    #[track_caller]
    pub fn times_as(&self, name: &str, format: &str) -> Vec<f64> {
        all_known("Table::times_as", name, self.formatted("Table::times_as", name, format))
    }

    /// Returns the table with a column of times that is the sum of other columns, such as a date
    /// and a time of day. Each comes with its format, as for [`Table::times_as`]. If one of the
    /// values is missing, so is the time. A column with the same name is replaced.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let calls = Table::new("").counts("date", &[260302, 260303]).texts("entry", &["23:59:30", "0:00:33"]);
    /// let calls = calls.derive_times("arrival", &[("date", "%y%m%d"), ("entry", "%T")]);
    /// let arrivals = calls.times("arrival");
    /// assert_eq!(arrivals[1] - arrivals[0], 63.0);
    /// ```
    ///
    /// # Panics
    /// If a column does not exist, a value does not have its format, or two columns contain dates.
    #[track_caller]
    pub fn derive_times(&self, name: &str, parts: &[(&str, &str)]) -> Self {
        let caller = "Table::derive_times";
        assert!(!parts.is_empty(), "{caller}: give at least one column with its format");
        let (mut sums, mut dated) = (vec![0.0; self.rows()], None);
        for (part, format) in parts {
            let seconds = self.formatted(caller, part, format);
            if seconds.iter().any(|seconds| *seconds >= EPOCH.start)
                && let Some(other) = dated.replace(part)
            {
                panic!(
                    "{caller}: `{other}` and `{part}` both contain dates, which cannot be added; leave one out"
                );
            }
            sums.iter_mut().zip(seconds).for_each(|(sum, seconds)| *sum += seconds);
        }
        let micros = sums.iter().map(|sum| (!sum.is_nan()).then(|| (sum * 1e6).round() as i64));
        let with_time = sums.iter().any(|sum| sum.rem_euclid(DAY) > 0.0);
        self.with_derived(name, Arc::new(Times { micros: micros.collect(), with_time }))
    }

    /// As [`Table::times`], with NaN for a missing value.
    #[track_caller]
    pub(super) fn some_times(&self, caller: &str, name: &str) -> Vec<f64> {
        let column = self.named(caller, name).as_ref();
        let seconds = match own_times(column) {
            Some(seconds) => Ok(seconds),
            None if self.in_seconds.as_deref() == Some(name) => Ok(numbers(column)),
            None if column.is_numeric() => of_numbers(name, column),
            None => self.of_texts(name, column),
        };
        match seconds {
            Ok(seconds) => seconds,
            Err(problem) => panic!("{caller}: `{name}` {problem}"),
        }
    }

    #[track_caller]
    fn formatted(&self, caller: &str, name: &str, format: &str) -> Vec<f64> {
        let column = self.named(caller, name).as_ref();
        let parsed = match Format::new(format) {
            Ok(parsed) => parsed,
            Err(problem) => panic!("{caller}: {problem}"),
        };
        match own_times(column).map_or_else(|| read_all(column, &parsed), Ok) {
            Ok(seconds) => seconds,
            Err(row) => panic!(
                "{caller}: `{name}` does not have the format `{format}`: {}; give another format, or drop such rows \
                 with `filter`",
                shown(column, row)
            ),
        }
    }

    fn of_texts(&self, name: &str, column: &dyn Column) -> Result<Vec<f64>, String> {
        let Some(first) = present(column).next() else { return Ok(vec![f64::NAN; column.rows()]) };
        let text = column.value(first).to_string();
        let fits = |format: &&str| Format::pattern(format).read(&text).is_some();
        if let Some(format) = WRITTEN.into_iter().chain(["%T"]).find(fits) {
            let seconds = read_all(column, &Format::pattern(format)).map_err(|row| {
                format!(
                    "contains times such as `{text}`, but {}; correct that value, or drop its row with `filter`",
                    shown(column, row)
                )
            })?;
            return match (format == "%T").then(|| self.other_day(column, &seconds)).flatten() {
                None => Ok(seconds),
                Some(reason) => Err(format!(
                    "contains times of day that seem to be from several days, because {reason}; add their dates, as in \
                     `.derive_times(\"arrival\", &[(\"date\", \"%y%m%d\"), (\"{name}\", \"%T\")])`, or use \
                     `.times_as(\"{name}\", \"%T\")` if they are durations or from one day"
                )),
            };
        }
        if Format::pattern("%Y %b %d %T").read(&format!("2000 {text}")).is_some() {
            return Err(format!(
                "has no year: {}; add one with `.derive(\"{name}\", |row| format!(\"2026 {{}}\", row.text(\"{name}\")))`, \
                 and then use `.times_as(\"{name}\", \"%Y %b %d %T\")`",
                shown(column, first)
            ));
        }
        let is_spelled = text.len() >= 14 && text.bytes().all(|byte| byte.is_ascii_digit());
        let spelled = is_spelled.then(|| spelled(name, column, &numbers(column), None));
        spelled.transpose()?.flatten().ok_or_else(|| {
            format!(
                "contains {}, not dates or times: {}; if they are times, give their format, as in \
                 `.times_as(\"{name}\", \"%y%m%d\")`",
                column.type_name(),
                shown(column, first)
            )
        })
    }

    /// The reason to think that times of day are not all from the same day.
    fn other_day(&self, column: &dyn Column, seconds: &[f64]) -> Option<String> {
        if seconds.iter().any(|seconds| *seconds >= DAY) {
            return None;
        }
        let rows: Vec<usize> = present(column).collect();
        let step = |pair: &[usize]| seconds[pair[1]] - seconds[pair[0]];
        // A log that has its newest rows first steps forward at midnight.
        let goes_back = rows.windows(2).any(|pair| step(pair) < 0.0);
        let is_jump =
            |pair: &&[usize]| step(pair) < -STEP_BACK || (goes_back && step(pair) > DAY / 2.0);
        if let Some(pair) = rows.windows(2).find(is_jump) {
            return Some(format!("{} after `{}`", shown(column, pair[1]), column.value(pair[0])));
        }
        let (name, _) =
            self.columns.iter().find(|(name, column)| has_several_dates(name, column.as_ref()))?;
        Some(format!("`{name}` has several dates"))
    }
}

/// Whether a column has dates without a time of day, by its name or its values, and more than one of them.
fn has_several_dates(name: &str, column: &dyn Column) -> bool {
    let name = name.to_lowercase();
    let is_named =
        name.split(|sign: char| !sign.is_alphabetic()).any(|word| ["date", "day"].contains(&word));
    let has_format = |format: &&str| {
        let dates = read_all(column, &Format::pattern(format));
        dates.is_ok_and(|dates| dates.iter().all(|date| date.is_nan() || *date >= EPOCH.start))
    };
    let has_dates = || match own_times(column) {
        Some(dates) => dates.iter().all(|date| date.is_nan() || (*date > 0.0 && date % DAY == 0.0)),
        None => ["%F", "%Y%m%d", "%y%m%d"].iter().any(has_format),
    };
    let Some(first) = present(column).next().map(|row| column.value(row)) else { return false };
    let is_long = first.to_string().len() >= 6;
    (is_named || (is_long && has_dates())) && present(column).any(|row| column.value(row) != first)
}

/// Reads numbers as the dates that they spell, or as a count of seconds or of smaller units.
fn of_numbers(name: &str, column: &dyn Column) -> Result<Vec<f64>, String> {
    let mut numbers = numbers(column);
    let latest = numbers.iter().copied().fold(0.0, f64::max);
    if let Some(seconds) = in_named_unit(name, column, &numbers)? {
        return Ok(seconds);
    }
    let (unit, per_second) = unit_of(latest);
    let is_plausible = latest < RUN || EPOCH.contains(&(latest / per_second));
    if let Some(dates) = spelled(name, column, &numbers, is_plausible.then_some(unit))? {
        return Ok(dates);
    }
    let latest_row =
        || shown(column, numbers.iter().position(|number| *number == latest).unwrap_or(0));
    let decide = format!("`.times_as(\"{name}\", \"{unit}\")`");
    if let Some(row) = numbers.iter().position(|it| *it >= EPOCH.start && unit_of(*it).0 != unit) {
        return Err(format!(
            "seems to mix units: {}, but {}; convert them to one unit with `derive`, or name it, as in {decide}",
            shown(column, row),
            latest_row()
        ));
    }
    if latest / per_second >= EPOCH.end {
        return Err(format!(
            "contains a number that is no plausible time: {}; name its unit or its format, as in {decide}",
            latest_row()
        ));
    }
    if (1e4..24e4).contains(&latest) && spells_times_of_day(&numbers) {
        return Err(two_readings(name, column, ["%H%M%S", "s"]));
    }
    numbers.iter_mut().for_each(|number| *number /= per_second);
    Ok(numbers)
}

/// Reads numbers in the unit that the column's name states. Returns `None` if there is none, or if they are too large for it.
fn in_named_unit(
    name: &str,
    column: &dyn Column,
    numbers: &[f64],
) -> Result<Option<Vec<f64>>, String> {
    let Some(unit) = unit_in(name) else { return Ok(None) };
    let format = Format::new(unit)?;
    let seconds = Vec::from_iter(numbers.iter().map(|number| format.in_seconds(*number)));
    if seconds.iter().any(|seconds| *seconds >= EPOCH.end) {
        return Ok(None);
    }

    // Numbers that look like times since 1970 in a larger unit would be durations of at least a week in the named one.
    let least = numbers.iter().copied().fold(f64::INFINITY, f64::min);
    let (by_size, per_second) = unit_of(least);
    if by_size != unit
        && EPOCH.contains(&(least / per_second))
        && format.in_seconds(least) > 7.0 * DAY
    {
        // Despite its name, nginx's `$msec` has seconds.
        return if name == "msec" {
            Ok(None)
        } else {
            Err(two_readings(name, column, [unit, by_size]))
        };
    }
    // Without brackets, `min` may also be short for a minimum.
    if name.to_lowercase().ends_with("min") && unit == "min" {
        return Err(two_readings(name, column, [unit, "s"]));
    }
    Ok(Some(seconds))
}

/// The unit in which a number is a time since 1970. As seconds, 100 billion would be in the year 5138.
fn unit_of(number: f64) -> (&'static str, f64) {
    UNITS.into_iter().rfind(|(_, per_second)| number >= 1e8 * per_second).unwrap_or(UNITS[0])
}

/// Whether numbers avoid 60 to 99 in their last two pairs of digits too consistently for a count of seconds.
fn spells_times_of_day(numbers: &[f64]) -> bool {
    let known = || numbers.iter().filter(|number| !number.is_nan());
    let distinct =
        |part: fn(u32) -> u32| known().map(|it| part(*it as u32)).collect::<BTreeSet<_>>().len();
    known().all(|number| number % 100.0 < 60.0 && number % 1e4 < 6e3)
        && distinct(|number| number % 100) >= 12
        && distinct(|number| number / 100) >= 3
}

/// The dates that a column spells, or `None` if it spells none. `unit` is the unit in which the numbers are also
/// plausible as a count.
fn spelled(
    name: &str,
    column: &dyn Column,
    numbers: &[f64],
    unit: Option<&str>,
) -> Result<Option<Vec<f64>>, String> {
    let known = present(column).count();
    let (mut readings, mut partly) = (vec![], None);
    for (format, least, most) in SPELLED {
        let (parsed, size) = (Format::pattern(format), 10f64.powi(least - 1)..10f64.powi(most));
        let date = |row: usize| {
            size.contains(&numbers[row]).then_some(())?;
            read(&column.value(row), &parsed).filter(|date| DATES.contains(date))
        };
        let date_or_gap = |row| {
            date(row).or_else(|| is_missing(&column.value(row)).then_some(f64::NAN)).ok_or(row)
        };
        match (0..numbers.len()).map(date_or_gap).collect::<Result<Vec<f64>, usize>>() {
            Ok(dates) => readings.push((format, dates)),
            // A few wrong dates must not turn all others into a count.
            Err(row)
                if unit.is_none() && 2 * (0..numbers.len()).filter_map(date).count() >= known =>
            {
                partly = partly.or(Some((format, row)));
            }
            Err(_) => {}
        }
    }
    readings.dedup_by(|(_, one), (_, other)| present(column).all(|row| one[row] == other[row]));
    match (readings.as_slice(), unit, partly) {
        _ if known == 0 => Ok(None),
        ([(one, _), (other, _), ..], ..) => Err(two_readings(name, column, [one, other])),
        ([(format, _)], Some(unit), _) => Err(two_readings(name, column, [format, unit])),
        ([], _, Some((format, row))) => Err(format!(
            "spells dates as `{format}`, but {}; correct that value, or drop its row with `filter`",
            shown(column, row)
        )),
        _ => Ok(readings.pop().map(|(_, dates)| dates)),
    }
}

fn two_readings(name: &str, column: &dyn Column, [one, other]: [&str; 2]) -> String {
    format!(
        "can be read in two ways: {}; decide with `.times_as(\"{name}\", \"{one}\")` or \
         `.times_as(\"{name}\", \"{other}\")`, or give the format to `derive_times` for a column of times",
        shown(column, present(column).next().unwrap_or(0))
    )
}

/// The seconds in a column whose type is dates, times or durations.
fn own_times(column: &dyn Column) -> Option<Vec<f64>> {
    column.seconds(present(column).next()?)?;
    Some((0..column.rows()).map(|row| column.seconds(row).unwrap_or(f64::NAN)).collect())
}

/// The values as numbers; NaN where they are none.
fn numbers(column: &dyn Column) -> Vec<f64> {
    let number = |row| match column.value(row) {
        Value::Text(text) => text.parse().ok(),
        value => value.number(),
    };
    (0..column.rows()).map(|row| number(row).unwrap_or(f64::NAN)).collect()
}

/// Reads all values in a format, or returns the first row that does not have it.
fn read_all(column: &dyn Column, format: &Format) -> Result<Vec<f64>, usize> {
    let seconds = |row| match column.value(row) {
        value if is_missing(&value) => Ok(f64::NAN),
        value => read(&value, format).ok_or(row),
    };
    (0..column.rows()).map(seconds).collect()
}

fn read(value: &Value, format: &Format) -> Option<f64> {
    match value {
        Value::Text(text) => format.read(text),
        Value::Other(text) => format.read(text),
        // A number has lost its leading zeros.
        number => {
            let text = number.to_string();
            let zeros = format.digits().saturating_sub(text.find('.').unwrap_or(text.len()));
            format.read(&("0".repeat(zeros) + &text))
        }
    }
}

/// The rows that have a value.
fn present(column: &dyn Column) -> impl Iterator<Item = usize> {
    (0..column.rows()).filter(move |row| !is_missing(&column.value(*row)))
}

fn shown(column: &dyn Column, row: usize) -> String {
    format!("row {} is `{}`", grouped(row + 1), column.value(row))
}

#[track_caller]
fn all_known(caller: &str, name: &str, seconds: Vec<f64>) -> Vec<f64> {
    let missing = seconds.iter().filter(|seconds| seconds.is_nan()).count();
    assert!(
        missing == 0,
        "{caller}: `{name}` has no time in {} of {} rows; drop those rows with `.complete_in(&[\"{name}\"])`",
        grouped(missing),
        grouped(seconds.len())
    );
    seconds
}

#[cfg(test)]
#[path = "times_tests.rs"]
mod tests;
