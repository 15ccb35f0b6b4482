//! Feedback loops.

use super::super::draw::{COLOURS, TEXT};
use super::super::placing::Area;
use super::sketch::{light, on_circle};
use super::{CENTRE, Diagram, TOP};

const BOX: (i32, i32) = (360, 84);

impl Diagram {
    /// Draws a feedback loop: each step leads to the next, and the last one to the first.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let steps = ["answers are late", "clients retry", "more requests arrive"];
    /// display(Diagram::cycle("A retry storm", &steps));
    /// ```
    ///
    /// # Panics
    /// If there are not 2 to 8 steps.
    #[track_caller]
    pub fn cycle<T: AsRef<str>>(title: &str, steps: &[T]) -> Self {
        let count = steps.len();
        assert!(
            (2..=8).contains(&count),
            "Diagram::cycle: there must be 2 to 8 steps, but there are {count}"
        );
        let told: Vec<&str> = steps.iter().map(AsRef::as_ref).collect();
        let words = format!("A loop: {}, and again from the beginning.", told.join(", then "));
        let (rx, ry) = (410.0, 60.0 + 50.0 * count as f64);
        let centre = (CENTRE, TOP + 50 + ry as i32);
        let height = centre.1 + ry as i32 + 70;
        let mut drawn = Self::new(title, height, words, "");
        let at = |part: f64| on_circle(centre, (rx, ry), part / count as f64);
        let blocks: Vec<Area> = (0..count).map(|step| Area::around(at(step as f64), BOX)).collect();
        for step in 0..count {
            let next = &blocks[(step + 1) % count];
            // The arrow follows the part of the ellipse that lies between the two boxes.
            let way = (0..=100).map(|part| at(step as f64 + f64::from(part) / 100.0));
            let way = way.skip_while(|point| blocks[step].contains(*point));
            let mut way: Vec<_> = way.take_while(|point| !next.contains(*point)).collect();
            // Drop a few points before the tip, so that the last segment is long enough to give the arrowhead a
            // direction.
            let tip = way.pop();
            way.truncate(way.len().saturating_sub(4));
            way.extend(tip);
            drawn.sketch.arrow(way, COLOURS[1], 6);
        }
        for (block, text) in blocks.iter().zip(&told) {
            drawn.sketch.block(*block, light(COLOURS[5]), COLOURS[0], 3);
            let middle = ((block.left + block.right) / 2, (block.top + block.bottom) / 2);
            drawn.sketch.text(middle, text, TEXT, BOX.0 - 20);
        }
        drawn
    }
}
