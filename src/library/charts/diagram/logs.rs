//! Replicated logs: a row of boxes for each node, coloured by term.

use super::super::draw::{GRID, INK, TEXT};
use super::super::meaning::neutral;
use super::super::placing::{Area, Point};
use super::sketch::{Sketch, light};
use super::{Diagram, MARGIN, TOP, WIDTH, at_most, listed};
use pillars_core::log_entry::LogEntry;

const ROW: i32 = 76;
const BOX: i32 = 56;
/// The horizontal position at which the boxes start.
const NAMES: i32 = 170;
const MOST_LOGS: usize = 100;

impl Diagram {
    /// Draws the replicated logs of all nodes at one moment. Each box is an entry with the term in
    /// which a leader wrote it; a thick border means that the node knows the entry is committed.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let (outcome, _) = System::of(3, Raft::new).trace(&Scenario::nodes(3).until(400.0), 0);
    /// display(Diagram::logs("After 400 ms", &outcome.logs_at(400.0)));
    /// ```
    ///
    /// # Panics
    /// If there are more than 100 logs.
    #[track_caller]
    pub fn logs(title: &str, logs: &[Vec<LogEntry>]) -> Self {
        at_most(MOST_LOGS, "logs", logs.len(), "logs");
        let terms = |log: &Vec<LogEntry>| match log.is_empty() {
            true => "nothing".to_owned(),
            false => log.iter().map(|it| it.term.to_string()).collect::<Vec<_>>().join(" "),
        };
        let told =
            logs.iter().enumerate().map(|(node, log)| format!("node {node} has {}", terms(log)));
        let words =
            format!("Terms of the entries in the logs: {}.", listed(&told.collect::<Vec<_>>()));
        let mut drawn = Self::new(
            title,
            TOP + ROW * (logs.len() as i32 + 1),
            words,
            "A box is an entry, with the term in which a leader wrote it. Thick border: the node knows that the entry \
             is committed.",
        );
        let longest = logs.iter().map(Vec::len).max().unwrap_or(0);
        let most = ((WIDTH - NAMES - MARGIN) / (BOX + 6)) as usize;
        let first = longest.saturating_sub(most);
        for index in first..longest {
            let x = NAMES + (BOX + 6) * (index - first) as i32 + BOX / 2;
            drawn.sketch.text((x, TOP + 20), &(index + 1).to_string(), TEXT * 0.8, BOX);
        }
        for (node, log) in logs.iter().enumerate() {
            let y = TOP + 70 + ROW * node as i32;
            drawn.sketch.text_from((MARGIN, y), &format!("node {node}"), TEXT, NAMES - MARGIN - 10);
            boxes(&mut drawn.sketch, log.get(first..).unwrap_or_default(), (NAMES, y), BOX);
        }
        drawn
    }
}

/// Draws the entries of a log as a row of boxes that starts at `(x, y)` and extends to the right.
pub fn boxes(sketch: &mut Sketch, log: &[LogEntry], (x, y): Point, size: i32) {
    for (place, entry) in log.iter().enumerate() {
        let left = x + (size + size / 10) * place as i32;
        let colour = neutral(entry.term as usize);
        let (border, width) = if entry.is_committed { (INK, 4) } else { (GRID, 2) };
        let area = Area { left, top: y - size / 2, right: left + size, bottom: y + size / 2 };
        sketch.block(area, light(colour), border, width);
        sketch.text((left + size / 2, y), &entry.term.to_string(), f64::from(size) * 0.5, size - 6);
    }
}
