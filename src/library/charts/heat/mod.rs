//! Heat maps: a grid of coloured squares, each with its number or its word.

mod grid;
mod words;

use super::checks;
use super::{figure, unreliable};
use crate::Bundle;
use crate::text::printable;
use pillars_core::doubt::{Doubt, gathered};
use pillars_core::number::{digits_for, label, thousands};
use std::fmt::Display;

pub(super) use grid::Grid;

/// A map of a result against two settings. Each square shows a number, a short text or both, so the
/// colour is never the only sign. Equal texts have the same hue, and a larger number has a stronger
/// colour. A square is hollow if its simulation has raised a warning.
///
/// ```
/// # use pillars::prelude::*;
/// let map = HeatMap::new("Quorums of three nodes", 1..=3, 1..=3, |w, r| {
///     (f64::from(r + w), if r + w > 3 { "overlap" } else { "may miss" })
/// });
/// display(map.x("W").y("R").unit("replies"));
/// ```
///
/// A map has up to 30 columns and 30 rows, which are numbers or names. `None` leaves a square empty,
/// and up to six different texts get a hue each. Under a slider, fix the colours with `colour_order`
/// and `colour_limits`. In a window of up to 520 pixels, the map is arranged for 340 pixels if its
/// texts fit.
#[derive(Clone, Debug)]
pub struct HeatMap {
    title: String,
    x: String,
    y: String,
    unit: String,
    columns: Vec<String>,
    rows: Vec<String>,
    /// The squares, row by row.
    squares: Vec<Square>,
    limits: Option<(f64, f64)>,
    /// The texts that get the first hues.
    first_texts: Vec<String>,
    /// The significant digits of the numbers.
    digits: usize,
}

/// The content of a square of a [`HeatMap`]. It is made from an `f64`, from a text, from a pair of
/// both, or from an `Option` of these, whose `None` leaves the square empty.
#[derive(Clone, Debug, Default)]
pub struct Square {
    number: Option<f64>,
    text: String,
    /// The doubts that were raised while it was computed.
    doubts: Vec<Doubt>,
}

impl From<f64> for Square {
    fn from(number: f64) -> Self {
        Self { number: Some(number), ..Self::default() }
    }
}

macro_rules! whole_numbers {
    ($($whole:ty),*) => {$(
        impl From<$whole> for Square {
            fn from(number: $whole) -> Self {
                (number as f64).into()
            }
        }
    )*};
}

whole_numbers!(i32, i64, u32, u64, usize);

impl From<&str> for Square {
    fn from(text: &str) -> Self {
        Self { text: printable(text).into_owned(), ..Self::default() }
    }
}

impl From<String> for Square {
    fn from(text: String) -> Self {
        text.as_str().into()
    }
}

impl<T: AsRef<str>> From<(f64, T)> for Square {
    fn from((number, text): (f64, T)) -> Self {
        Self { number: Some(number), ..text.as_ref().into() }
    }
}

impl<T: Into<Self>> From<Option<T>> for Square {
    fn from(content: Option<T>) -> Self {
        content.map(T::into).unwrap_or_default()
    }
}

/// The largest number of columns, and of rows.
const MOST: usize = 30;
/// The largest number of letters in a square's text.
const LETTERS: usize = 30;

impl HeatMap {
    /// Creates a map with a column for each of `columns` and a row for each of `rows`, the first at
    /// the top. They may be numbers or names. `square` gets a column and a row, and returns an `f64`,
    /// a text, a pair of both, or an `Option` of these.
    ///
    /// # Panics
    /// If there are not 1 to 30 columns and rows, a number is NaN, or a text has more than 30 letters.
    #[track_caller]
    pub fn new<X: Clone + Display, Y: Clone + Display, S: Into<Square>>(
        title: &str,
        columns: impl IntoIterator<Item = X>,
        rows: impl IntoIterator<Item = Y>,
        mut square: impl FnMut(X, Y) -> S,
    ) -> Self {
        let columns: Vec<X> = columns.into_iter().take(MOST + 1).collect();
        let rows: Vec<Y> = rows.into_iter().take(MOST + 1).collect();
        let names =
            (columns.iter().map(X::to_string).collect(), rows.iter().map(Y::to_string).collect());
        Self::of(title, names, &mut |column, row| {
            square(columns[column].clone(), rows[row].clone()).into()
        })
    }

    #[track_caller]
    fn of(
        title: &str,
        (columns, rows): (Vec<String>, Vec<String>),
        square: &mut dyn FnMut(usize, usize) -> Square,
    ) -> Self {
        for (what, count) in [("columns", columns.len()), ("rows", rows.len())] {
            assert!(count > 0, "HeatMap::new: there are no {what}; give at least one");
            assert!(
                count <= MOST,
                "HeatMap::new: there is room for at most {MOST} {what}; choose larger steps"
            );
        }
        let [columns, rows] =
            [columns, rows].map(|names| names.into_iter().map(rounded).collect::<Vec<_>>());
        let mut squares = vec![];
        for (row, row_name) in rows.iter().enumerate() {
            for (column, name) in columns.iter().enumerate() {
                let (square, doubts) = gathered(|| square(column, row));
                doubts.iter().for_each(Doubt::raise);
                let place = format!("the square in column `{name}` and row `{row_name}`");
                assert!(
                    !square.number.is_some_and(f64::is_nan),
                    "HeatMap::new: {place} has NaN, which is not a number; return `None` to leave a square empty"
                );
                assert!(
                    square.text.chars().count() <= LETTERS,
                    "HeatMap::new: {place} has a text of more than {LETTERS} letters; shorten it"
                );
                squares.push(Square { doubts, ..square });
            }
        }
        let digits = digits_for(squares.iter().filter_map(|square| square.number), 3);
        let (title, [x, y, unit]) = (title.to_owned(), <[String; 3]>::default());
        Self {
            title,
            x,
            y,
            unit,
            columns,
            rows,
            squares,
            limits: None,
            first_texts: vec![],
            digits,
        }
    }

    /// What a hollow square means, if there is one.
    fn key(&self) -> Option<String> {
        let mut doubts = self.squares.iter().flat_map(|square| &square.doubts).peekable();
        doubts.peek().is_some().then(|| unreliable::with_causes(doubts))
    }

    /// Says what the columns stand for.
    pub fn x(self, label: &str) -> Self {
        Self { x: label.to_owned(), ..self }
    }

    /// Says what the rows stand for.
    pub fn y(self, label: &str) -> Self {
        Self { y: label.to_owned(), ..self }
    }

    /// Sets the unit that follows each number, such as `"%"` or `"ms"`.
    ///
    /// # Panics
    /// If it has more than 30 letters.
    #[track_caller]
    pub fn unit(self, unit: &str) -> Self {
        assert!(
            printable(unit).chars().count() <= LETTERS,
            "HeatMap::unit: the unit stands in every square, but has more than {LETTERS} letters; shorten it"
        );
        Self { unit: unit.to_owned(), ..self }
    }

    /// Sets the numbers that get the faintest and the strongest colour, instead of the smallest and
    /// the largest one. Use it in `explore`, so that a colour keeps its meaning.
    ///
    /// # Panics
    /// Unless `low` is below `high`, and both are finite.
    #[track_caller]
    pub fn colour_limits(self, low: f64, high: f64) -> Self {
        Self { limits: Some(checks::limits("HeatMap::colour_limits", low, high)), ..self }
    }

    /// Gives these texts the first hues: blue, orange and green. Other texts follow in the order in
    /// which they appear. Without this call, a map whose texts are all outcomes, such as "works",
    /// "stale" and "stops", gets the colours that these outcomes have in all pictures.
    pub fn colour_order(self, texts: &[&str]) -> Self {
        Self {
            first_texts: texts.iter().map(|text| printable(text).into_owned()).collect(),
            ..self
        }
    }

    /// The number of a square as it is shown, or an empty text.
    fn number(&self, square: &Square) -> String {
        let Some(number) = square.number else { return String::new() };
        format!("{} {}", thousands(&label(number, self.digits)), self.unit).trim_end().to_owned()
    }

    /// The numbers that get the faintest and the strongest colour, unless all numbers are equal.
    fn span(&self) -> Option<(f64, f64)> {
        let finite = || self.squares.iter().filter_map(|it| it.number).filter(|it| it.is_finite());
        let ends = finite().reduce(f64::min).zip(finite().reduce(f64::max));
        self.limits.or(ends.filter(|(low, high)| low < high))
    }

    /// Each text once, in the order of their hues.
    fn texts(&self) -> Vec<&str> {
        let mut texts = vec![];
        for text in self.first_texts.iter().chain(self.squares.iter().map(|it| &it.text)) {
            if !text.is_empty() && !texts.contains(&text.as_str()) {
                texts.push(text.as_str());
            }
        }
        texts
    }
}

/// A name without the rounding error of a computed number: 0.3 for 0.30000000000000004.
fn rounded(name: String) -> String {
    let is_long = name.split_once('.').is_some_and(|(_, places)| places.len() > 10);
    name.parse().ok().filter(|_| is_long).map_or(name, |number| label(number, 9))
}

impl HeatMap {
    #[doc(hidden)]
    pub fn bundle(&self) -> Bundle {
        figure::bundle(&self.grid())
    }

    /// The figure as it is drawn on a page.
    #[doc(hidden)]
    pub fn grid(&self) -> Grid<'_> {
        Grid::new(self)
    }
}
