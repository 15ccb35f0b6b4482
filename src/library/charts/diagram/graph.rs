//! Boxes on a grid, with labelled arrows between them.

use super::super::draw::{COLOURS, MARGIN, TEXT};
use super::super::placing::{Area, Point};
use super::sketch::light;
use super::{Diagram, TOP, WIDTH, at_most};
use crate::text::printable;
use plotters::style::{RGBColor, WHITE};
use std::collections::BTreeSet;

const ROW: i32 = 170;
const HEIGHT: i32 = 84;
const MOST: usize = 6;
const MOST_ARROWS: usize = 200;
const GREY: RGBColor = RGBColor(100, 100, 100);
/// About the width of a letter in a label.
const LETTER: i32 = 15;

impl Diagram {
    /// Draws boxes on a grid, and an arrow for each `(from, label, to)`. An empty text leaves its place
    /// free. A box `"name: remark"` has two lines, and boxes with equal remarks have the same colour.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let rows = [["", "undecided", ""], ["commit: final", "", "abort: final"]];
    /// let arrows = [("undecided", "all say yes", "commit"), ("undecided", "one says no", "abort")];
    /// let drawn = Diagram::graph("The outcomes", &rows, &arrows).bundle();
    /// assert!(drawn.text("text/plain").unwrap().contains("From undecided, one says no leads to abort."));
    /// ```
    ///
    /// # Panics
    /// If there are not 1 to 6 rows and columns, if there are more than 200 arrows, or if an arrow
    /// names no box.
    #[track_caller]
    pub fn graph<const COLUMNS: usize>(
        title: &str,
        rows: &[[&str; COLUMNS]],
        arrows: &[(&str, &str, &str)],
    ) -> Self {
        assert!(
            (1..=MOST).contains(&rows.len()) && (1..=MOST).contains(&COLUMNS),
            "Diagram::graph: there must be 1 to {MOST} rows and columns, but there are {} and {COLUMNS}",
            rows.len()
        );
        at_most(MOST_ARROWS, "arrows", arrows.len(), "graph");
        let column = (WIDTH - 2 * MARGIN) / COLUMNS as i32;
        let size = ((column * 2 / 3).min(330), HEIGHT);
        let mut boxes: Vec<(&str, &str, Point)> = vec![];
        for (down, row) in (0..).zip(rows) {
            for (across, text) in (0..).zip(row).filter(|(_, text)| !text.is_empty()) {
                let (name, remark) = text.split_once(": ").unwrap_or((text, ""));
                let centre = (MARGIN + column * across + column / 2, TOP + HEIGHT / 2 + ROW * down);
                boxes.push((name, remark, centre));
            }
        }

        let steps =
            arrows.iter().map(|(from, label, to)| format!("From {from}, {label} leads to {to}."));
        let remarks =
            boxes.iter().filter(|it| !it.1.is_empty()).map(|it| format!("{}: {}.", it.0, it.1));
        let words = steps.chain(remarks).collect::<Vec<_>>().join(" ");
        let mut drawn =
            Self::new(title, TOP + HEIGHT + ROW * (rows.len() as i32 - 1) + MARGIN, words, "");

        for (from, label, to) in arrows {
            let [start, end] = [from, to].map(|name| boxes.iter().find(|it| it.0 == *name));
            let (Some((.., start)), Some((.., end))) = (start, end) else {
                panic!(
                    "Diagram::graph: the arrow from {from:?} to {to:?} must join the names of two boxes"
                )
            };
            drawn.labelled_arrow(edge(*start, *end, size), edge(*end, *start, size), label);
        }
        let remarks: BTreeSet<&str> =
            boxes.iter().map(|it| it.1).filter(|it| !it.is_empty()).collect();
        for (name, remark, (x, y)) in boxes {
            let place = remarks.iter().position(|it| *it == remark);
            let colour = place.map_or(GREY, |place| COLOURS[place % COLOURS.len()]);
            drawn.sketch.block(Area::around((x, y), size), light(light(colour)), colour, 3);
            let lift = if remark.is_empty() { 0 } else { 17 };
            drawn.sketch.text((x, y - lift), name, TEXT, size.0 - 16);
            drawn.sketch.text((x, y + 19), remark, TEXT * 0.85, size.0 - 16);
        }
        drawn
    }

    fn labelled_arrow(&mut self, start: Point, end: Point, label: &str) {
        self.sketch.arrow(vec![start, end], GREY, 3);
        // The label stands before the middle, to keep clear of the arrowhead.
        let at = ((3 * start.0 + 2 * end.0) / 5, (3 * start.1 + 2 * end.1) / 5);
        let width = LETTER * printable(label).chars().count() as i32 + 8;
        self.sketch.block(Area::around(at, (width, 30)), WHITE, WHITE, 1);
        self.sketch.text(at, label, TEXT, width);
    }
}

/// The point at which the line from the centre of a box to another point leaves the box.
fn edge(centre: Point, other: Point, (width, height): (i32, i32)) -> Point {
    let (dx, dy) = (f64::from(other.0 - centre.0), f64::from(other.1 - centre.1));
    let part = (f64::from(width) / dx.abs()).min(f64::from(height) / dy.abs()) / 2.0;
    (centre.0 + (dx * part) as i32, centre.1 + (dy * part) as i32)
}
