//! Summaries of a column: as a whole, by the values of another column, or over time.

use super::{Column, Table, Value};
use pillars_core::numbering::{Numbering, hash_of};
use pillars_core::sorting::sort_numbers;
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
        quantiles(&mut values, [part])[0]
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
        let (groups, rows) = groups(&**self.named("Table::by", name));
        let all = self.column(values);
        let mut grouped: Vec<f64> = rows.into_iter().map(|row| all[row]).collect();
        let mut rest = &mut grouped[..];
        let (names, groups): (Vec<&str>, Vec<&mut [f64]>) = groups
            .iter()
            .filter_map(|(name, size)| Some((name.as_str(), rest.split_off_mut(..*size)?)))
            .unzip();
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
        let groups = found.values_mut().map(Vec::as_mut_slice).collect();
        let table = Self::new(&format!("{values} over time")).numbers(time, &begins);
        Self { in_seconds: Some(time.to_owned()), ..table.summed(groups) }
    }

    fn summed(self, mut groups: Vec<&mut [f64]>) -> Self {
        let counts: Vec<usize> = groups.iter().map(|group| group.len()).collect();
        let means = groups.iter().map(|group| group.iter().sum::<f64>() / group.len() as f64);
        let table = self.counts("count", &counts).numbers("mean", &means.collect::<Vec<_>>());
        let parts = PARTS.map(|(_, part)| part);
        let found: Vec<_> = groups.par_iter_mut().map(|group| quantiles(group, parts)).collect();
        PARTS.iter().enumerate().fold(table, |table, (at, (name, _))| {
            table.numbers(name, &found.iter().map(|found| found[at]).collect::<Vec<_>>())
        })
    }
}

/// The different values of a column as texts, in alphabetical order and each with its number of rows, and the rows in the
/// order of these groups.
fn groups(column: &dyn Column) -> (Vec<(String, usize)>, Vec<usize>) {
    // Rows are sorted by a code for their value, so only one row of each group is turned into text. Texts are numbered.
    let (mut numbering, mut texts) = (Numbering::default(), Vec::<Cow<str>>::new());
    let mut number_of = |text| {
        let (number, is_new) = numbering.number(hash_of(&text), |it| texts[it as usize] == text);
        texts.extend(is_new.then_some(text));
        u64::from(number)
    };
    let code = |row: usize| {
        let (kind, bits): (u8, u64) = match column.value(row) {
            Value::Float(number) if !number.is_nan() => (0, number.to_bits()),
            Value::Integer(number) if i64::try_from(number).is_ok() => (1, number as u64),
            Value::Text(text) => (2, number_of(Cow::Borrowed(text))),
            other => (2, number_of(Cow::Owned(other.to_string()))),
        };
        u128::from(kind) << 120 | u128::from(bits) << ROW | row as u128
    };
    let mut codes: Vec<u128> = (0..column.rows()).map(code).collect();
    codes.sort_unstable();

    let row = |code: &u128| (code % (1 << ROW)) as usize;
    let mut groups = Vec::from_iter(codes.chunk_by(|a, b| a >> ROW == b >> ROW).map(|group| {
        let text = column.value(row(&group[0])).to_string();
        (first_bytes(&text), text, group)
    }));
    groups.sort_unstable();
    let rows = groups.iter().flat_map(|(.., group)| group.iter().map(row)).collect();
    (groups.into_iter().map(|(_, text, group)| (text, group.len())).collect(), rows)
}

/// The number of bits at the end of a code that hold the row.
const ROW: u32 = 56;

/// The beginning of a text as a number. It decides most comparisons without a look at the text itself.
fn first_bytes(text: &str) -> u64 {
    u64::from_be_bytes(std::array::from_fn(|at| text.as_bytes().get(at).copied().unwrap_or(0)))
}

/// Quantiles of `values`, in ascending order of `parts`, with linear interpolation between two
/// values.
fn quantiles<const N: usize>(values: &mut [f64], parts: [f64; N]) -> [f64; N] {
    // A few values are sorted faster than several quantiles are selected.
    let is_sorted = values.len() <= 100;
    if is_sorted {
        sort_numbers(values);
    }

    let (last, mut done) = (values.len() - 1, 0);
    let one = |part: f64| {
        let at = part * last as f64;
        let below = at.floor() as usize;
        // The values below the previous quantile are already partitioned off, so search only the rest.
        if !is_sorted {
            values[done..].select_nth_unstable_by(below - done, f64::total_cmp);
        }
        let (low, rest) = (values[below], &values[below + 1..]);
        done = below;
        if at.fract() == 0.0 {
            return low;
        }
        let high = rest.iter().copied().min_by(f64::total_cmp).unwrap_or(low);
        low + at.fract() * (high - low)
    };
    parts.map(one)
}
