//! Nodes in rows and columns, with two sets among them.

use super::super::draw::{INK, OUTLINE, TEXT};
use super::super::meaning::{Meaning, neutral};
use super::super::placing::Area;
use super::sketch::light;
use super::{Diagram, TOP, WIDTH, at_most, listed};
use plotters::style::{RGBColor, WHITE};

const PITCH: i32 = 120;
/// The largest number of rows, and of columns.
const MOST: usize = 6;

impl Diagram {
    /// Draws nodes in rows and columns, with two sets of them, such as a read quorum and a write
    /// quorum. The members of the first stand in squares, and those of the second in discs.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let rows = [["a", "b"], ["c", "d"]];
    /// display(Diagram::grid("A row meets a column", &rows, [("read", &["a", "b"]), ("write", &["b", "d"])]));
    /// ```
    ///
    /// # Panics
    /// If there are more than 6 rows or columns, or a set names a node that is in no row.
    #[track_caller]
    pub fn grid<const COLUMNS: usize>(
        title: &str,
        rows: &[[&str; COLUMNS]],
        sets: [(&str, &[&str]); 2],
    ) -> Self {
        at_most(MOST, "rows", rows.len(), "grid");
        at_most(MOST, "columns", COLUMNS, "grid");
        let nodes = rows.as_flattened();
        for (name, set) in sets {
            if let Some(node) = set.iter().find(|node| !nodes.contains(node)) {
                panic!(
                    "Diagram::grid: the set `{name}` names `{node}`, which is in no row; add it to one"
                );
            }
        }
        let [(first, squares), (second, discs)] = sets;
        let named = |set: &[&str]| listed(&set.iter().map(ToString::to_string).collect::<Vec<_>>());
        let common: Vec<&str> = squares.iter().copied().filter(|it| discs.contains(it)).collect();
        let lines: Vec<String> = rows.iter().map(|row| row.join(" ")).collect();
        let words = format!(
            "Rows: {}. {first}: {}; {second}: {}. In common: {}.",
            lines.join("; "),
            named(squares),
            named(discs),
            named(&common)
        );
        let height = TOP + PITCH * rows.len().max(2) as i32 + 20;
        let mut drawn = Self::new(title, height, words, "");
        let left = (WIDTH - PITCH * COLUMNS as i32 - 400) / 2;
        let place = |column: usize, row: usize| {
            (left + PITCH * column as i32 + PITCH / 2, TOP + PITCH * row as i32 + PITCH / 2)
        };
        let colours =
            [0, 1].map(|at| Meaning::of_name(sets[at].0).map_or(neutral(at), Meaning::colour));
        for (at, node) in nodes.iter().enumerate() {
            let is_in = [squares, discs].map(|set| set.contains(node));
            drawn.member(place(at % COLUMNS, at / COLUMNS), 52, is_in, colours);
            drawn.sketch.text(place(at % COLUMNS, at / COLUMNS), node, TEXT * 1.2, 64);
        }
        for (row, name) in [first, second].into_iter().enumerate() {
            let (x, y) = (place(COLUMNS, 0).0 + 60, TOP + 80 + 80 * row as i32);
            drawn.member((x, y), 26, [row == 0, row == 1], colours);
            drawn.sketch.text_from((x + 48, y), name, TEXT, 220);
        }
        drawn
    }

    /// Adds a node with the signs of the sets that it is in.
    fn member(
        &mut self,
        at: (i32, i32),
        radius: i32,
        [has_square, has_disc]: [bool; 2],
        colours: [RGBColor; 2],
    ) {
        let (fill, border) =
            if has_square { (light(colours[0]), colours[0]) } else { (WHITE, OUTLINE) };
        if has_square || !has_disc {
            let width = if has_square { 5 } else { 1 };
            self.sketch.block(Area::around(at, (2 * radius, 2 * radius)), fill, border, width);
        }
        if has_disc {
            self.sketch.dot(at, radius * 4 / 5, INK);
            self.sketch.dot(at, radius * 4 / 5 - 3, light(colours[1]));
        }
    }
}
