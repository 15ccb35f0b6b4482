//! Whether the first row of a table names its columns.

use super::dialect::Field;
use super::row::Shape;
use crate::cells::is_missing;
use crate::numbers::{self, Mark, Number};
use crate::times::{self, Order};
use crate::typed::is_value;
use std::collections::{HashMap, HashSet};

/// Compares the first row with the rows below it. Returns `None` if it may be names as well as data.
pub fn is_header(first: &[Field], below: &[&[Field]], shape: &Shape) -> Option<bool> {
    let column = |at: usize| {
        let cells = below.iter().filter_map(move |row| Some(row.get(at)?.cell()));
        cells.filter(|cell| !is_missing(cell))
    };
    let cells = || first.iter().map(Field::cell).enumerate().filter(|(_, cell)| !is_missing(cell));
    let is_repeat = |row: &&[Field]| row.iter().map(Field::cell).eq(first.iter().map(Field::cell));
    // No name begins like an address, a path or a time of day that the next row has too.
    let is_data = |(at, cell): (usize, &str)| {
        cell.starts_with(|sign: char| sign.is_ascii_digit() || sign == '/')
            && column(at).next().is_some_and(|next| outline(next) == outline(cell))
    };
    let texts = || cells().filter(|(_, cell)| !is_value(cell));
    let recurs = !below.iter().any(is_repeat)
        && texts().any(|(at, cell)| column(at).any(|other| other == cell));
    let has_text_over_values = shape.typed_cells(first).any(|cell| !is_value(cell));
    if texts().count() == cells().count() {
        let is_quoted = |row: &[Field]| row.iter().all(|field| field.is_quoted);
        let is_only_quoted_row =
            !shape.is_typed() && is_quoted(first) && !below.iter().all(|row| is_quoted(row));
        return match () {
            () if has_text_over_values || is_only_quoted_row => Some(true),
            () if cells().next().is_some() && cells().all(is_data) => Some(false),
            () => (!recurs && !cells().any(is_data)).then_some(true),
        };
    }
    // Programs that quote names but not values settle the question.
    let is_set_off = |(at, field): (usize, &Field)| {
        let is_bare = |row: &&[Field]| row.get(at).is_none_or(|it| !it.is_quoted);
        !is_value(field.cell()) || field.is_quoted && below.iter().all(is_bare)
    };
    if shape.is_typed() && first.iter().enumerate().all(is_set_off) && !recurs {
        return Some(true);
    }
    let may_name = !recurs && !texts().any(is_data);
    // Values can be names: percentiles, years, status codes. Then they ascend, and are unlike the values below them.
    let labels: Vec<f64> = cells().filter_map(|(_, cell)| magnitude(cell)).collect();
    let ascend = labels.is_sorted_by(|a, b| a < b);
    if has_text_over_values {
        let is_named = shape.typed[0] && first[0].cell().starts_with(char::is_alphabetic);
        return (may_name && is_named && ascend && labels.len() > 1 && !is_value(first[0].cell()))
            .then_some(true);
    }
    let unlike = |(at, field): &(usize, &Field)| stands_out(field.cell(), column(*at), below.len());
    let standing: Vec<_> = first.iter().enumerate().filter(unlike).collect();
    let stand_out =
        2 * standing.len() >= first.len() && standing.iter().any(|(_, it)| is_value(it.cell()));
    let has_corner = !is_value(first[0].cell());
    let is_index = first[0].cell().is_empty()
        && labels.iter().copied().eq((0..labels.len()).map(|it| it as f64));
    // A single value ascends anyway, so it must be a year.
    let are_enough = match labels[..] {
        [label] => has_corner && (1900.0..2100.0).contains(&label),
        _ => has_corner || labels.len() > 2,
    };
    let are_labels = ascend && are_enough && (is_index || stand_out || is_series(&labels));
    (!(may_name && are_labels)).then_some(false)
}

/// Whether numbers are such as name columns: percentiles, successive years, or doublings.
fn is_series(labels: &[f64]) -> bool {
    const PERCENTILES: [f64; 10] = [25.0, 50.0, 66.0, 75.0, 80.0, 90.0, 95.0, 98.0, 99.0, 99.9];
    let is_percentile =
        |it: &f64| PERCENTILES.iter().any(|one| one == it || (one - 100.0 * it).abs() < 1e-9);
    let steps =
        |is_step: fn(f64, f64) -> bool| labels.array_windows().all(|&[from, to]| is_step(from, to));
    labels.len() > 1
        && (labels.iter().all(is_percentile)
            || steps(|a, b| (1900.0..2100.0).contains(&a) && b == a + 1.0))
        || labels.len() > 3 && steps(|a, b| b == 2.0 * a)
}

/// Whether a cell is unlike all cells below it: in its outline, or by a factor of two.
fn stands_out<'a>(cell: &str, below: impl Iterator<Item = &'a str> + Clone, rows: usize) -> bool {
    if is_missing(cell) {
        return below.count() == rows;
    }
    let (own, size) = (outline(cell), magnitude(cell).map(|it| it.abs() + 1.0));
    let sizes = below.clone().filter_map(magnitude).map(|it| it.abs() + 1.0);
    let is_far = |size: f64| {
        sizes.clone().all(|it| 2.0 * it < size) || sizes.clone().all(|it| it > 2.0 * size)
    };
    below.clone().next().is_some()
        && (below.clone().all(|other| outline(other) != own) || size.is_some_and(is_far))
}

/// A number or a date as a number.
fn magnitude(cell: &str) -> Option<f64> {
    match numbers::parse(cell, Mark::Point).or_else(|| numbers::parse(cell, Mark::Comma)) {
        Some(Number::Integer(number)) => Some(number as f64),
        Some(Number::Float(number)) => Some(number),
        None => Order::ALL.iter().find_map(|order| Some(times::parse(cell, *order)?.0 as f64)),
    }
}

/// A cell with each run of letters as `a` and each run of digits as `9`: `web-12` becomes `a-9`.
fn outline(cell: &str) -> Vec<char> {
    let class = |sign: char| match sign {
        _ if sign.is_ascii_digit() => '9',
        _ if sign.is_alphabetic() => 'a',
        _ => sign,
    };
    let mut outline: Vec<char> = cell.trim_start_matches('-').chars().map(class).collect();
    outline.dedup();
    outline
}

/// Makes the column names unique, and generates names for unnamed columns.
pub fn unique(names: Vec<String>) -> Vec<String> {
    let (mut taken, mut tried) = (HashSet::new(), HashMap::new());
    let free = |(at, name): (usize, String)| {
        let plain = if name.is_empty() { format!("column {}", at + 1) } else { name };
        let mut free = plain.clone();
        while !taken.insert(free.clone()) {
            let number = tried.entry(plain.clone()).or_insert(1);
            *number += 1;
            free = format!("{plain} {number}");
        }
        free
    };
    names.into_iter().enumerate().map(free).collect()
}
