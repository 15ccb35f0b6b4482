//! Reads the lines of a log by a pattern, block by block and in parallel.

use super::kind::{Cell, Kind, is_local};
use super::log::Log;
use super::pattern::{Pattern, Row};
use crate::cells::Cells;
use crate::notation::Notation;
use crate::source::Source;
use crate::{Times, Values, counted, typed};
use rayon::prelude::*;

/// The fields before which HAProxy writes `+` if it logs a request before its end. Before the
/// retries, a `+` means that the request went to another server.
const TOTALS: [&str; 3] = ["Ta", "Tt", "bytes_read"];

/// How many lines of some sort there are, and the number of the first.
#[derive(Clone, Copy, Default)]
pub struct Tally {
    pub count: usize,
    pub first: usize,
}

impl Tally {
    fn add(&mut self, count: usize, first: usize) {
        self.first = if self.count == 0 { first } else { self.first };
        self.count += count;
    }
}

/// The fields of successive lines.
struct Part {
    columns: Vec<Column>,
    lines: usize,
    rows: usize,
    /// The most fields that a line had.
    width: usize,
    /// Requests that do not fit the pattern.
    misfits: Tally,
    messages: Tally,
    cut: Tally,
    /// Requests with a total such as `+12`, which HAProxy logs before they end.
    unfinished: usize,
    is_local: bool,
}

enum Column {
    Texts(Cells),
    Numbers(Vec<Option<f64>>),
    Times(Vec<Option<i64>>),
}

/// The fields of the lines that fit, and the requests that do not.
pub fn read(
    mut source: Source,
    pattern: &Pattern,
    is_request: fn(&str) -> bool,
) -> Result<(Log, Tally), String> {
    let mut all = Part::new(pattern);
    loop {
        let blocks = std::iter::from_fn(|| source.lines().transpose());
        let blocks: Vec<String> =
            blocks.take(4 * rayon::current_num_threads()).collect::<Result<_, _>>()?;
        if blocks.is_empty() {
            let misfits = all.misfits;
            return Ok((all.log(pattern), misfits));
        }
        let parts: Vec<Part> =
            blocks.par_iter().map(|block| Part::read(block, pattern, is_request)).collect();
        parts.into_iter().for_each(|part| all.append(part));
    }
}

impl Part {
    fn new(pattern: &Pattern) -> Self {
        let column = |kind| match kind {
            Kind::Integer | Kind::Duration => Column::Numbers(vec![]),
            Kind::Time => Column::Times(vec![]),
            _ => Column::Texts(Cells::default()),
        };
        let columns = pattern.fields.iter().map(|field| column(field.kind)).collect();
        let none = Tally::default();
        Self {
            columns,
            lines: 0,
            rows: 0,
            width: 0,
            misfits: none,
            messages: none,
            cut: none,
            unfinished: 0,
            is_local: false,
        }
    }

    fn read(block: &str, pattern: &Pattern, is_request: fn(&str) -> bool) -> Self {
        let (mut part, mut row, mut previous) = (Self::new(pattern), vec![], vec![]);
        for whole in block.split_inclusive('\n') {
            part.lines += 1;
            let line = whole.trim_end();
            if line.is_empty() {
                continue;
            }
            let fits = pattern.matches(line, &mut row);
            if !whole.ends_with('\n') && (!fits || is_shorter(line, &row, &previous)) {
                part.cut.add(1, part.lines);
            } else if fits {
                part.push(&row, pattern);
                std::mem::swap(&mut row, &mut previous);
            } else if is_request(line) {
                part.misfits.add(1, part.lines);
            } else {
                part.messages.add(1, part.lines);
            }
        }
        part
    }

    fn push(&mut self, row: &Row, pattern: &Pattern) {
        let mut is_unfinished = false;
        for (at, column) in self.columns.iter_mut().enumerate() {
            let (text, cell) = row.get(at).copied().unwrap_or(("", Cell::Missing));
            match (column, cell) {
                (Column::Texts(cells), _) => cells.push(text.trim_ascii_end()),
                (Column::Numbers(numbers), Cell::Number(number)) => {
                    is_unfinished |=
                        text.starts_with('+') && TOTALS.contains(&&*pattern.fields[at].name);
                    numbers.push(Some(number));
                }
                (Column::Numbers(numbers), _) => numbers.push(None),
                (Column::Times(times), Cell::Time(time)) => {
                    self.is_local |= times.is_empty() && is_local(text);
                    times.push(Some(time));
                }
                (Column::Times(times), _) => times.push(None),
            }
        }
        self.unfinished += usize::from(is_unfinished);
        self.width = self.width.max(row.len());
        self.rows += 1;
    }

    fn append(&mut self, part: Self) {
        for pair in self.columns.iter_mut().zip(part.columns) {
            match pair {
                (Column::Texts(all), Column::Texts(more)) => all.append(more),
                (Column::Numbers(all), Column::Numbers(more)) => all.extend(more),
                (Column::Times(all), Column::Times(more)) => all.extend(more),
                _ => {}
            }
        }
        let tallies = [&mut self.misfits, &mut self.messages, &mut self.cut];
        for (all, more) in tallies.into_iter().zip([part.misfits, part.messages, part.cut]) {
            all.add(more.count, self.lines + more.first);
        }
        self.lines += part.lines;
        self.rows += part.rows;
        self.unfinished += part.unfinished;
        self.width = self.width.max(part.width);
        self.is_local |= part.is_local;
    }

    fn log(self, pattern: &Pattern) -> Log {
        let columns = self.columns.into_par_iter().zip(&pattern.fields).take(self.width);
        let columns = columns.map(|(column, field)| {
            let values = match column {
                Column::Times(micros) => Values::Times(Times { micros, with_time: true }),
                Column::Numbers(numbers) if field.kind == Kind::Integer => Values::from_integers(
                    numbers.into_iter().map(|it| it.map(|it| it as i64)).collect(),
                ),
                Column::Numbers(numbers) => Values::from_numbers(numbers),
                Column::Texts(cells) => typed::values(&field.name, cells, Notation::PLAIN),
            };
            (field.name.clone(), values)
        });
        let mut log = Log { columns: columns.collect(), is_local: self.is_local, ..Log::default() };
        for (tally, why) in
            [(self.misfits, "not in the format"), (self.messages, "without a request")]
        {
            if tally.count > 0 {
                let lines = counted(tally.count, "line");
                log.warnings
                    .push(format!("Left out {lines} {why}; the first is line {}.", tally.first));
            }
        }
        if self.cut.count > 0 {
            let line = self.cut.first;
            log.warnings.push(format!(
                "Left out line {line}, the last, which has no line end and seems cut off."
            ));
        }
        if self.unfinished > 0 {
            log.warnings.push(format!(
                "The times of {} are too short: a `+` shows that they were logged before their end \
                 (HAProxy's option logasap).",
                counted(self.unfinished, "request")
            ));
        }
        log
    }
}

/// Whether a line has fewer fields than the one before, or ends within a shorter last field.
fn is_shorter(line: &str, row: &Row, previous: &Row) -> bool {
    let last =
        |row: &Row| row.last().map_or(0, |(text, _)| text.rsplit('.').next().map_or(0, str::len));
    row.len() < previous.len()
        || !line.ends_with(['"', ']', '}', '-']) && last(row) < last(previous)
}
