//! Summaries of a column: as a whole, by the values of another column, or over time.

use super::{Column, Table, Value};
use pillars_core::numbering::{Numbering, hash_of};
use rayon::prelude::*;
use std::borrow::Cow;
use std::collections::BTreeMap;

/// The quantiles in a summary, each with the name of its column.
const PARTS: [(&str, f64); 3] = [("median", 0.5), ("95 %", 0.95), ("99 %", 0.99)];

impl Table {
    /// Returns a quantile of a column: the value that a share `part` of all values does not exceed.
    /// `quantile("wait", 0.99)` is the 99th percentile. Between two values it is interpolated
    /// linearly.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let waits = Table::new("").numbers("wait", &[1.0, 2.0, 3.0, 4.0]);
    /// assert_eq!(waits.quantile("wait", 0.5), 2.5);
    /// ```
    ///
    /// # Panics
    /// If there is no such column of numbers, values are missing, the table has no rows, or `part`
    /// is not from 0 to 1.
    #[track_caller]
    pub fn quantile(&self, name: &str, part: f64) -> f64 {
        assert!(
            (0.0..=1.0).contains(&part),
            "Table::quantile: the order of the quantile must be from 0 to 1, but it is {part}; give 0.99 for the 99th \
             percentile"
        );
        let mut values = self.column(name);
        assert!(!values.is_empty(), "Table::quantile: `{name}` has no values");
        quantiles(&mut values, &[part])[0]
    }

    /// Groups the rows by the column `name` and summarises the column `values` in each group:
    /// `count`, `mean`, `median`, and the 95th and the 99th percentile (`95 %`, `99 %`).
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let log = Table::new("").texts("server", &["a", "b", "a"]).numbers("ms", &[10.0, 50.0, 30.0]);
    /// assert_eq!(log.by("server", "ms").column("mean"), [20.0, 50.0]);
    /// ```
    ///
    /// # Panics
    /// If a column does not exist, or `values` does not contain numbers or has missing values.
    #[track_caller]
    pub fn by(&self, name: &str, values: &str) -> Self {
        let (names, places) = groups(&**self.named("Table::by", name));
        let mut sizes = vec![0; names.len()];
        places.iter().for_each(|place| sizes[*place] += 1);
        let mut groups: Vec<Vec<f64>> = sizes.into_iter().map(Vec::with_capacity).collect();
        for (place, value) in places.into_iter().zip(self.column(values)) {
            groups[place].push(value);
        }
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        Self::new(&format!("{values} by {name}")).texts(name, &names).summed(groups)
    }

    /// Groups the rows into time intervals of `seconds` and summarises the column `values` in each,
    /// as [`Table::by`] does. `time` is a column of dates or times; in the result it holds the
    /// start of each interval, in seconds since 1970.
    ///
    /// # Panics
    /// If a column does not exist or has missing values, `values` does not contain numbers, or
    /// `seconds` is not positive.
    #[track_caller]
    pub fn over_time(&self, time: &str, seconds: f64, values: &str) -> Self {
        assert!(
            seconds > 0.0,
            "Table::over_time: the length of an interval must be positive, but it is {seconds} s"
        );
        let mut found: BTreeMap<i64, Vec<f64>> = BTreeMap::new();
        let times = self.times(time);
        let spans: Vec<i64> = times.iter().map(|at| (at / seconds).floor() as i64).collect();
        // Most logs are sorted by time, or nearly, so copy whole runs of rows that fall into the same interval.
        let (all, mut begin) = (self.column(values), 0);
        for together in spans.chunk_by(|a, b| a == b) {
            let end = begin + together.len();
            found.entry(together[0]).or_default().extend_from_slice(&all[begin..end]);
            begin = end;
        }
        let begins: Vec<f64> = found.keys().map(|span| *span as f64 * seconds).collect();
        let groups = found.into_values().collect();
        let table = Self::new(&format!("{values} over time")).numbers(time, &begins);
        Self { in_seconds: Some(time.to_owned()), ..table.summed(groups) }
    }

    fn summed(self, mut groups: Vec<Vec<f64>>) -> Self {
        let counts: Vec<usize> = groups.iter().map(Vec::len).collect();
        let means = groups.iter().map(|group| group.iter().sum::<f64>() / group.len() as f64);
        let table = self.counts("count", &counts).numbers("mean", &means.collect::<Vec<_>>());
        let parts = PARTS.map(|(_, part)| part);
        let found: Vec<Vec<f64>> =
            groups.par_iter_mut().map(|group| quantiles(group, &parts)).collect();
        PARTS.iter().enumerate().fold(table, |table, (at, (name, _))| {
            table.numbers(name, &found.iter().map(|found| found[at]).collect::<Vec<_>>())
        })
    }
}

/// A value that can be hashed without being turned into text.
#[derive(Hash, PartialEq, Eq)]
enum Key<'a> {
    Bits(u64),
    Integer(i128),
    Text(Cow<'a, str>),
}

/// The different values of a column as texts, in alphabetical order, and for each row the place of its value among them.
fn groups(column: &dyn Column) -> (Vec<String>, Vec<usize>) {
    let (mut numbering, mut keys, mut texts) = (Numbering::default(), vec![], vec![]);
    let mut number_of = |row: usize| {
        let key = match column.value(row) {
            Value::Float(number) => Key::Bits(number.to_bits()),
            Value::Integer(number) => Key::Integer(number),
            Value::Text(text) => Key::Text(Cow::Borrowed(text)),
            other => Key::Text(Cow::Owned(other.to_string())),
        };
        let (number, is_new) = numbering.number(hash_of(&key), |it| keys[it as usize] == key);
        let number = number as usize;
        if is_new {
            keys.push(key);
            texts.push((column.value(row).to_string(), number));
        }
        number
    };
    let numbers: Vec<usize> = (0..column.rows()).map(&mut number_of).collect();

    // Different keys can have the same text, as two kinds of NaN do.
    texts.sort_unstable();
    let (mut names, mut places) = (vec![], vec![0; texts.len()]);
    for (text, number) in texts {
        if names.last() != Some(&text) {
            names.push(text);
        }
        places[number] = names.len() - 1;
    }
    (names, numbers.into_iter().map(|number| places[number]).collect())
}

/// Quantiles of `values`, in ascending order of `parts`, with linear interpolation between two
/// values.
fn quantiles(values: &mut [f64], parts: &[f64]) -> Vec<f64> {
    let (last, mut done) = (values.len() - 1, 0);
    let one = |part: &f64| {
        let at = part * last as f64;
        let below = at.floor() as usize;
        // The values below the previous quantile are already partitioned off, so search only the rest.
        let (_, low, rest) = values[done..].select_nth_unstable_by(below - done, f64::total_cmp);
        let low = *low;
        done = below;
        if at.fract() == 0.0 {
            return low;
        }
        let high = rest.iter().copied().min_by(f64::total_cmp).unwrap_or(low);
        low + at.fract() * (high - low)
    };
    parts.iter().map(one).collect()
}
