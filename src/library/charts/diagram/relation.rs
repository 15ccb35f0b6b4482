//! Relations between two sets.

use super::super::draw::{COLOURS, MARGIN, TEXT};
use super::super::placing::Area;
use super::sketch::light;
use super::{Diagram, TOP, WIDTH, listed};
use std::collections::BTreeSet;

const BOX: (i32, i32) = (380, 62);
const ROW: i32 = 84;
const MOST: usize = 12;

impl Diagram {
    /// Draws a relation: two columns of boxes, and a line for each pair. The first items of the pairs
    /// stand on the left, in alphabetical order, and the second ones on the right, in the order of
    /// the pairs.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let uses = [("search", "cache"), ("search", "index"), ("shop", "cache")];
    /// display(Diagram::relation("What each service needs", &uses));
    /// ```
    ///
    /// # Panics
    /// If there is no pair, or a column has more than 12 boxes.
    #[track_caller]
    pub fn relation(title: &str, pairs: &[(&str, &str)]) -> Self {
        let pairs = distinct(pairs.iter().copied());
        let mut left = distinct(pairs.iter().map(|pair| pair.0));
        left.sort_unstable();
        let right = distinct(pairs.iter().map(|pair| pair.1));
        let rows = left.len().max(right.len());
        assert!(
            (1..=MOST).contains(&rows),
            "Diagram::relation: a column must have 1 to {MOST} boxes, but one has {rows}"
        );

        let related = |item: &&str| {
            let others = pairs.iter().filter(|pair| pair.1 == *item).map(|pair| pair.0.to_owned());
            format!("{item}: {}.", listed(&others.collect::<Vec<_>>()))
        };
        let words = right.iter().map(related).collect::<Vec<_>>().join(" ");
        let height = ROW * rows as i32;
        let mut drawn = Self::new(title, TOP + height + MARGIN, words, "");

        let place = |column: &[&str], item: &str| column.iter().position(|it| *it == item);
        let level = |column: &[&str], item: &str| {
            let place = place(column, item).unwrap_or_default() as i32;
            TOP + height * (2 * place + 1) / (2 * column.len() as i32)
        };
        let colour = |item: &str| COLOURS[place(&right, item).unwrap_or_default() % COLOURS.len()];
        let (inner, outer) = (MARGIN + BOX.0, WIDTH - MARGIN - BOX.0);
        for (from, to) in &pairs {
            let ends = vec![(inner, level(&left, from)), (outer, level(&right, to))];
            drawn.sketch.line(ends, colour(to), 4);
        }
        let lefts = left.iter().map(|it| (it, inner - BOX.0 / 2, level(&left, it), COLOURS[6]));
        let rights = right.iter().map(|it| (it, outer + BOX.0 / 2, level(&right, it), colour(it)));
        for (item, x, y, colour) in lefts.chain(rights) {
            drawn.sketch.block(Area::around((x, y), BOX), light(light(colour)), colour, 3);
            drawn.sketch.text((x, y), item, TEXT, BOX.0 - 20);
        }
        drawn
    }
}

/// Each item once, in the order of first appearance.
fn distinct<T: Copy + Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut seen = BTreeSet::new();
    items.filter(|item| seen.insert(*item)).collect()
}
