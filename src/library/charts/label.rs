//! Texts that are wrapped to fit their place.

use super::figure::Failure;
use super::pen::{INK, Lettering, MARGIN, TITLE, is_wide, style, width};
use crate::text::printable;
use plotters::coord::Shift;
use plotters::prelude::{DrawingArea, DrawingBackend, RGBColor};
use plotters::style::text_anchor::{HPos, Pos, VPos};

/// A text may shrink to this share of its size. If that is not enough, it is wrapped.
pub const SMALLEST: f64 = 0.85;

/// A text in one or more lines.
#[derive(Clone, Debug)]
pub struct Label {
    pub lines: Vec<String>,
    pub size: f64,
}

impl Label {
    /// A text that is no wider than `room`. It shrinks a little if it then fits in one line.
    pub fn fitted(text: &str, size: f64, room: i32, most_lines: usize) -> Self {
        let share = (f64::from(room) / f64::from(width(text, size).max(1))).min(1.0);
        match share >= SMALLEST {
            true => Self { lines: vec![printable(text).into_owned()], size: size * share },
            false => Self::wrapped(text, size, room, most_lines),
        }
    }

    /// A text in lines that are no wider than `room`. If it needs more than `most_lines`, the last
    /// line loses its middle: long names often differ only at their ends.
    pub fn wrapped(text: &str, size: f64, room: i32, most_lines: usize) -> Self {
        let text = printable(text);
        let (mut rest, mut lines) = (text.trim(), vec![]);
        while lines.len() + 1 < most_lines && fitting_part(rest, size, room) < rest.len() {
            let end = fitting_part(rest, size, room);
            let end = breaks(rest).take_while(|at| *at <= end).last().unwrap_or(end);
            lines.push(rest[..end].trim_end().to_owned());
            rest = rest[end..].trim_start();
        }
        lines.push(shortened(rest, size, room));
        Self { lines, size }
    }

    /// The same, but only if no word is cut and nothing is left out.
    pub fn whole(text: &str, size: f64, room: i32, most_lines: usize) -> Option<Self> {
        let label = Self::wrapped(text, size, room, most_lines);
        let kept = label.lines.iter().flat_map(|line| words(line));
        let is_whole = kept.eq(words(&printable(text))) && label.width() <= room;
        is_whole.then_some(label)
    }

    /// The title of a figure of this width.
    pub fn title(text: &str, width: i32) -> Self {
        Self::fitted(text, TITLE, width - 2 * MARGIN, 3)
    }

    pub fn width(&self) -> i32 {
        self.lines.iter().map(|line| width(line, self.size)).max().unwrap_or(0)
    }

    /// The distance between two lines.
    pub fn spacing(&self) -> i32 {
        (1.15 * self.size) as i32
    }

    /// The height that the lines after the first take.
    pub fn further(&self) -> i32 {
        self.spacing() * (self.lines.len() as i32 - 1)
    }

    /// Writes the lines. The middle of the first is at the height `y`, and `side` lies at `x`.
    pub fn write<DB: DrawingBackend>(
        &self,
        area: &DrawingArea<DB, Shift>,
        side: HPos,
        at: (i32, i32),
    ) -> Result<(), Failure<DB>> {
        self.write_in(&INK, area, side, at)
    }

    /// The same, in another colour.
    pub fn write_in<DB: DrawingBackend>(
        &self,
        colour: &RGBColor,
        area: &DrawingArea<DB, Shift>,
        side: HPos,
        (x, y): (i32, i32),
    ) -> Result<(), Failure<DB>> {
        let style = style(self.size).color(colour).pos(Pos::new(side, VPos::Center));
        let mut lines = (0..).zip(&self.lines);
        lines.try_for_each(|(nth, line)| area.write(line, &style, (x, y + nth * self.spacing())))
    }
}

/// The places at which a line may end: at a space, after a sign that joins words, and after a wide letter.
fn breaks(text: &str) -> impl Iterator<Item = usize> {
    let pairs = text.char_indices().zip(text.char_indices().skip(1));
    pairs.filter_map(|((from, before), (at, after))| {
        let is_inside = text[..from].ends_with(|it: char| !it.is_whitespace());
        let joins = is_inside && "/-_".contains(before) && after.is_alphabetic();
        (after.is_whitespace() || joins || is_wide(before)).then_some(at)
    })
}

/// The parts of a text that stay in one line.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let mut from = 0;
    let parts = breaks(text).chain([text.len()]);
    parts
        .map(move |to| text[std::mem::replace(&mut from, to)..to].trim())
        .filter(|it| !it.is_empty())
}

/// The length in bytes of the longest beginning that is no wider than `room`, but at least one letter.
fn fitting_part(text: &str, size: f64, room: i32) -> usize {
    let ends = text.char_indices().map(|(at, letter)| at + letter.len_utf8());
    // No more letters than pixels can be seen, however long the text is.
    let ends: Vec<usize> = ends.take(room.max(1) as usize).collect();
    let count = ends.partition_point(|end| width(&text[..*end], size) <= room);
    ends.get(count.saturating_sub(1)).copied().unwrap_or(0)
}

/// The text, with an ellipsis in place of its middle if it is wider than `room`.
fn shortened(text: &str, size: f64, room: i32) -> String {
    if fitting_part(text, size, room) == text.len() {
        return text.to_owned();
    }
    let half = (room - width("…", size)) / 2 - 1;
    let backwards: String = text.chars().rev().collect();
    let (head, tail) = (fitting_part(text, size, half), fitting_part(&backwards, size, half));
    format!("{}…{}", text[..head].trim_end(), text[text.len() - tail..].trim_start())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_end_between_words_and_after_the_parts_of_a_path() {
        let lines = |text, room| Label::whole(text, 28.0, room, 3).map(|label| label.lines);
        assert_eq!(lines("join shortest queue", 170).unwrap(), ["join shortest", "queue"]);
        assert_eq!(lines("/api/v1/orders/create", 130).unwrap(), ["/api/v1/", "orders/", "create"]);
        assert_eq!(lines("平均待ち時間", 100).unwrap(), ["平均待ち", "時間"]);
        assert_eq!(lines("", 100).unwrap(), [""]);
        assert_eq!((lines("linearizable", 100), lines("a b c d", 20)), (None, None));
    }

    #[test]
    fn a_text_that_is_too_long_keeps_both_its_ends() {
        let label = Label::wrapped(&format!("first {} last", "ρ".repeat(100_000)), 28.0, 300, 1);
        let [line] = &label.lines[..] else { panic!("{label:?}") };
        assert!(line.starts_with("first ρ") && line.contains('…') && line.ends_with("ρ last"));
        assert!(label.width() <= 300);
    }
}
