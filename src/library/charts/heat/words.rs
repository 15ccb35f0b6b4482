//! Describes a heat map in words.

use super::{HeatMap, Square};

/// The largest number of squares that are all listed.
const MANY: usize = 100;

/// The largest number of unreliable squares that are named.
const FEW: usize = 12;

/// Describes the map in one line: every square, or the extremes and the counts of a large map.
pub fn describe(map: &HeatMap) -> String {
    let mut words = format!("Heat map: {}.", map.title);
    for (way, label) in [("Across", &map.x), ("Down", &map.y)] {
        if !label.is_empty() {
            words += &format!(" {way}: {label}.");
        }
    }
    words += &if map.squares.len() <= MANY { rows(map) } else { summary(map) };
    if let Some(key) = map.key() {
        let hollow =
            Vec::from_iter((0..map.squares.len()).filter(|at| !map.squares[*at].doubts.is_empty()));
        let places = Vec::from_iter(hollow.iter().take(FEW).map(|at| place(map, *at)));
        let more = if hollow.len() > FEW { "; and others" } else { "" };
        words += &format!(" Hollow squares are {key}. They are at {}{more}.", places.join("; "));
    }
    words.replace('\n', " ")
}

/// A square and its place, as in `49 %, stale for W = 1 and R = 1`.
fn placed(map: &HeatMap, at: usize) -> String {
    format!("{} for {}", content(map, &map.squares[at]), place(map, at))
}

fn place(map: &HeatMap, at: usize) -> String {
    let (row, column) = (&map.rows[at / map.columns.len()], &map.columns[at % map.columns.len()]);
    format!("{} and {}", named(&map.x, column), named(&map.y, row))
}

fn named(label: &str, name: &str) -> String {
    if label.is_empty() { name.to_owned() } else { format!("{label} = {name}") }
}

fn content(map: &HeatMap, square: &Square) -> String {
    match (map.number(square), square.text.as_str()) {
        (number, "") if number.is_empty() => "nothing".to_owned(),
        (number, "") => number,
        (number, text) if number.is_empty() => text.to_owned(),
        (number, text) => format!("{number}, {text}"),
    }
}

fn rows(map: &HeatMap) -> String {
    let row = |(name, squares): (&String, &[Square])| {
        let square = |(column, square): (&String, &Square)| {
            format!("{} for {}", content(map, square), named(&map.x, column))
        };
        let squares: Vec<String> = map.columns.iter().zip(squares).map(square).collect();
        format!(" Row {}: {}.", named(&map.y, name), squares.join("; "))
    };
    map.rows.iter().zip(map.squares.chunks(map.columns.len())).map(row).collect()
}

fn summary(map: &HeatMap) -> String {
    let mut words = format!(" {} columns and {} rows.", map.columns.len(), map.rows.len());
    let numbers = || map.squares.iter().enumerate().filter_map(|(at, it)| Some((at, it.number?)));
    let order = |a: &(usize, f64), b: &(usize, f64)| a.1.total_cmp(&b.1);
    for (which, extreme) in
        [("Smallest", numbers().min_by(order)), ("Largest", numbers().max_by(order))]
    {
        if let Some((at, _)) = extreme {
            words += &format!(" {which}: {}.", placed(map, at));
        }
    }
    let texts = map.texts();
    for text in texts.iter().take(12) {
        let count = map.squares.iter().filter(|square| square.text == *text).count();
        words += &format!(" Squares with “{text}”: {count}.");
    }
    if texts.len() > 12 {
        words += &format!(" Other texts: {}.", texts.len() - 12);
    }
    words
}
