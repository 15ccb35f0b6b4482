//! The hash ring of consistent hashing, with keys on it.

use super::super::draw::{COLOURS, INK, TEXT};
use super::sketch::{arc, on_circle};
use super::{Diagram, TOP, WIDTH, at_most, listed};
use pillars_state::placement::{Key, Placement};
use std::fmt::Display;

const RADIUS: f64 = 270.0;
const CENTRE: (i32, i32) = (430, TOP + 330);
/// With more points than this, only the arcs are drawn.
const FEW: usize = 40;
const MOST_POINTS: usize = 20_000;
const MOST_KEYS: usize = 1000;

impl Diagram {
    /// Draws the ring of consistent hashing. Each arc has the colour of the node that owns it, and
    /// an arrow leads from each key to the point that decides its node.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// display(Diagram::ring("Three nodes, one point each", &Placement::ring(3, 1), &["ann", "bob"]));
    /// ```
    ///
    /// # Panics
    /// If the placement is not a ring or has more than 20,000 points, or there are more than 1,000 keys.
    #[track_caller]
    pub fn ring<K: Key + Display>(title: &str, placement: &Placement, keys: &[K]) -> Self {
        let points = placement.ring_points();
        at_most(MOST_POINTS, "points", points.len(), "ring");
        at_most(MOST_KEYS, "keys", keys.len(), "ring");
        let nodes = placement.nodes();
        let colour = |node: usize| {
            let at = nodes.iter().position(|other| *other == node).unwrap_or(0);
            COLOURS[at % COLOURS.len()]
        };
        let mut shares = vec![0.0; nodes.len()];
        let mut drawn = Self::new(
            title,
            TOP + 680,
            String::new(),
            "Each arc has the colour of the node that owns its keys. A key belongs to the next point clockwise.",
        );
        let sketch = &mut drawn.sketch;
        let mut before = points.last().map_or(0.0, |(at, _)| at - 1.0);
        for &(at, node) in &points {
            sketch.line(arc(CENTRE, RADIUS, before, at), colour(node), 26);
            if let Some(member) = nodes.iter().position(|other| *other == node) {
                shares[member] += at - before;
            }
            before = at;
        }
        if points.len() <= FEW {
            for &(at, node) in &points {
                let place = on_circle(CENTRE, (RADIUS, RADIUS), at);
                sketch.dot(place, 24, INK);
                sketch.dot(place, 21, plotters::style::WHITE);
                sketch.text(place, &node.to_string(), TEXT * 0.8, 34);
            }
        }
        let mut placed = vec![];
        for key in keys {
            let at = placement.ring_position(key);
            let next = points.iter().find(|(point, _)| *point >= at);
            let Some(&(to, node)) = next.or(points.first()) else { continue };
            let to = if to < at { to + 1.0 } else { to };
            let path = arc(CENTRE, RADIUS + 36.0, at, to);
            sketch.arrow(path, colour(node), 4);
            sketch.dot(on_circle(CENTRE, (RADIUS + 36.0, RADIUS + 36.0), at), 8, INK);
            let label = on_circle(CENTRE, (RADIUS + 84.0, RADIUS + 62.0), at);
            sketch.text(label, &key.to_string(), TEXT * 0.85, 120);
            placed.push(format!("{key} on node {node}"));
        }
        let mut told = vec![];
        for (row, (node, share)) in nodes.iter().zip(&shares).enumerate().take(14) {
            let y = TOP + 60 + 44 * row as i32;
            let share = format!("{:.0} %", 100.0 * share);
            sketch.dot((860, y), 14, colour(*node));
            sketch.text_from(
                (890, y),
                &format!("node {node}: {share} of the circle"),
                TEXT,
                WIDTH - 900,
            );
            told.push(format!("node {node} owns {share}"));
        }
        drawn.words += &format!("A ring with {} points; {}.", points.len(), listed(&told));
        if !placed.is_empty() {
            drawn.words += &format!(" Keys: {}.", listed(&placed));
        }
        drawn
    }
}
