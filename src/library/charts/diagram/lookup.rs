//! The hops of a lookup among nodes on a ring.

use super::super::draw::{COLOURS, INK, OUTLINE, TEXT};
use super::sketch::{arc, light, on_circle};
use super::{CENTRE, Diagram, TOP, at_most, listed};
use plotters::style::WHITE;

const RADIUS: f64 = 270.0;
const NODE: i32 = 26;
const MOST: usize = 32;

impl Diagram {
    /// Draws a lookup in a distributed hash table. The nodes stand clockwise on a ring with this many
    /// positions, and arrows lead along the path towards the key.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// display(Diagram::lookup("Two hops", 16, &[1, 5, 9, 12, 15], &[1, 9, 12], 14));
    /// ```
    ///
    /// # Panics
    /// If there are more than 32 nodes, a node or the key is beyond the ring, or the path names no node.
    #[track_caller]
    pub fn lookup(title: &str, positions: u64, nodes: &[u64], path: &[u64], key: u64) -> Self {
        at_most(MOST, "nodes", nodes.len(), "lookup");
        if let Some(beyond) = nodes.iter().chain([&key]).find(|it| **it >= positions) {
            panic!(
                "Diagram::lookup: the ring has {positions} positions from 0, so {beyond} is not on it; give it more"
            );
        }
        if let Some(stranger) = path.iter().find(|it| !nodes.contains(it)) {
            panic!(
                "Diagram::lookup: the path visits {stranger}, where there is no node; add it to the nodes"
            );
        }
        let named = |all: &[u64]| listed(&all.iter().map(u64::to_string).collect::<Vec<_>>());
        let words = format!(
            "A ring of {positions} positions with nodes at {}. The lookup of {key} visits {}.",
            named(nodes),
            named(path)
        );
        let mut drawn =
            Self::new(title, TOP + 700, words, "Positions rise clockwise from the top.");
        let (sketch, centre) = (&mut drawn.sketch, (CENTRE, TOP + 370));
        let at = |position: u64, radius: f64| {
            on_circle(centre, (radius, radius), position as f64 / positions as f64)
        };
        sketch.line(arc(centre, RADIUS, 0.0, 1.0), OUTLINE, 3);
        for hop in path.windows(2) {
            let inner = RADIUS - f64::from(NODE) - 4.0;
            let [from, to] = [hop[0], hop[1]].map(|node| at(node, inner));
            // A hop bends towards the centre, so that a short one stays clear of the ring.
            let towards = |a: i32, b: i32, centre: i32| f64::from(a + b + centre) / 3.0;
            let bend = (towards(from.0, to.0, centre.0), towards(from.1, to.1, centre.1));
            let along = |t: f64, a: i32, bend: f64, b: i32| {
                let rest = 1.0 - t;
                (rest * rest * f64::from(a) + 2.0 * t * rest * bend + t * t * f64::from(b)) as i32
            };
            let point = |t| (along(t, from.0, bend.0, to.0), along(t, from.1, bend.1, to.1));
            let curve = (0..=40).map(|step| point(f64::from(step) / 40.0));
            sketch.curved_arrow(curve.collect(), COLOURS[0], 5);
        }
        for &node in nodes {
            let fill = if path.contains(&node) { light(COLOURS[0]) } else { WHITE };
            sketch.dot(at(node, RADIUS), NODE, INK);
            sketch.dot(at(node, RADIUS), NODE - 3, fill);
            sketch.text(at(node, RADIUS), &node.to_string(), TEXT * 0.9, 2 * NODE - 10);
        }
        sketch.arrow(vec![at(key, RADIUS + 72.0), at(key, RADIUS + 12.0)], COLOURS[1], 5);
        sketch.text(at(key, RADIUS + 98.0), &format!("key {key}"), TEXT, 120);
        drawn
    }
}
