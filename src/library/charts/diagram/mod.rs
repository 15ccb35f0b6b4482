//! Diagrams of mechanisms, drawn from the data of a simulation.

mod cycle;
mod graph;
mod grid;
mod logs;
mod lookup;
mod merkle;
mod quorums;
mod relation;
mod ring;
pub mod sketch;
mod states;

pub use logs::boxes;

use super::draw::{MARGIN, TITLE};
use super::figure::{self, Canvas, Failure, Picture};
use super::tips::Tip;
use crate::Bundle;
use pillars_core::number::grouped;
use plotters::coord::Shift;
use plotters::prelude::DrawingArea;
use sketch::Sketch;

/// A diagram of a mechanism: a hash ring, a Merkle tree, two quorums, replicated logs, a feedback
/// loop or a relation. A notebook shows it as a figure. For runs of protocols there are `Stepper`
/// and `SpaceTimeDiagram`.
///
/// ```
/// # use pillars::prelude::*;
/// let system = QuorumSystem::symmetric(majority(Node::numbered(3))).unwrap();
/// display(Diagram::quorums("Two majorities share a node", &system));
/// ```
#[derive(Clone, Debug)]
pub struct Diagram {
    height: i32,
    /// The description for screen readers.
    words: String,
    caption: String,
    sketch: Sketch,
}

const WIDTH: i32 = 1280;
const CENTRE: i32 = WIDTH / 2;
/// The vertical position at which the drawing starts, below the title.
const TOP: i32 = MARGIN + 64;

impl Diagram {
    fn new(title: &str, height: i32, words: String, caption: &str) -> Self {
        let mut sketch = Sketch::default();
        sketch.text((CENTRE, MARGIN + 16), title, TITLE, WIDTH - 2 * MARGIN);
        let words = format!("{title}. {words}");
        Self { height, words, caption: caption.to_owned(), sketch }
    }
}

impl Diagram {
    #[doc(hidden)]
    pub fn bundle(&self) -> Bundle {
        figure::bundle(self)
    }
}

impl Picture for Diagram {
    fn size(&self) -> (u32, u32) {
        (WIDTH as u32, self.height as u32)
    }

    fn words(&self) -> String {
        self.words.clone()
    }

    fn caption(&self) -> Option<String> {
        (!self.caption.is_empty()).then(|| self.caption.clone())
    }

    fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<Vec<Tip>, Failure<DB>> {
        self.sketch.draw(area)?;
        Ok(vec![])
    }
}

/// Refuses a diagram with too many parts, before any time is spent on them.
#[track_caller]
fn at_most(most: usize, what: &str, count: usize, diagram: &str) {
    assert!(
        count <= most,
        "Diagram::{diagram}: at most {} {what} can be shown, but there are {}; draw fewer",
        grouped(most),
        grouped(count)
    );
}

/// Joins words: "a", "a and b", "a, b and c".
pub fn listed(words: &[String]) -> String {
    match words {
        [] => "none".to_owned(),
        [one] => one.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

#[cfg(test)]
mod tests;
