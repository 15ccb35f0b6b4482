//! Sets of nodes and their intersection.

use super::super::draw::{INK, OUTLINE, TEXT};
use super::super::meaning::{Meaning, neutral};
use super::super::placing::Area;
use super::sketch::light;
use super::{Diagram, MARGIN, TOP, WIDTH, at_most, listed};
use pillars_state::quorum::QuorumSystem;
use plotters::style::WHITE;

const ROW: i32 = 96;
/// The horizontal position at which the names of the sets end.
const NAMES: i32 = 300;
/// The largest number of nodes.
const MOST: usize = 25;
const MOST_SETS: usize = 100;

impl Diagram {
    /// Draws a read quorum and a write quorum of a system and highlights the nodes that they share.
    /// Of all pairs it chooses one that shares the fewest nodes.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let system = QuorumSystem::symmetric(majority(Node::numbered(3))).unwrap();
    /// display(Diagram::quorums("Two majorities share a node", &system));
    /// ```
    ///
    /// # Panics
    /// If there are more than 25 nodes.
    #[track_caller]
    pub fn quorums(title: &str, system: &QuorumSystem) -> Self {
        let nodes = system.nodes();
        let names: Vec<&str> = nodes.iter().map(|node| node.name).collect();
        let meeting = system.closest();
        let members = |quorum: &pillars_state::quorum::Quorum| -> Vec<usize> {
            (0..nodes.len()).filter(|node| quorum.contains(nodes[*node])).collect()
        };
        let (reads, writes) = (members(&meeting.first), members(&meeting.second));
        Self::sets(title, &names, &[("a read quorum", &reads), ("a write quorum", &writes)])
    }

    /// Draws sets of nodes in rows and highlights the nodes that all sets share. Each set has a
    /// name and the indexes of its nodes in `nodes`, counted from 0.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let nodes = ["a", "b", "c", "d"];
    /// display(Diagram::sets("No common node", &nodes, &[("read", &[0, 1]), ("write", &[2, 3])]));
    /// ```
    ///
    /// # Panics
    /// If there are more than 25 nodes or 100 sets, or a set contains an index that does not exist.
    #[track_caller]
    pub fn sets(title: &str, nodes: &[&str], sets: &[(&str, &[usize])]) -> Self {
        let count = nodes.len();
        assert!(
            count <= MOST,
            "Diagram::sets: at most {MOST} nodes can be told apart, but there are {count}; draw fewer"
        );
        at_most(MOST_SETS, "sets", sets.len(), "sets");
        if let Some((name, _)) = sets.iter().find(|(_, set)| set.iter().any(|node| *node >= count))
        {
            panic!(
                "Diagram::sets: the {count} nodes are numbered from 0, but the set `{name}` contains a larger number"
            );
        }
        let common: Vec<usize> =
            (0..count).filter(|node| sets.iter().all(|(_, set)| set.contains(node))).collect();
        let named = |set: &[usize]| {
            listed(&set.iter().map(|node| nodes[*node].to_owned()).collect::<Vec<_>>())
        };
        let told: Vec<String> =
            sets.iter().map(|(name, set)| format!("{name}: {}", named(set))).collect();
        let words = format!("{}. In common: {}.", told.join("; "), named(&common));
        let caption = match common.is_empty() {
            true => "No node is in all of the sets.".to_owned(),
            false => {
                format!("The highlight marks the nodes that are in every set: {}.", named(&common))
            }
        };
        let height = TOP + ROW * (sets.len() as i32 + 1) + 20;
        let mut drawn = Self::new(title, height, words, &caption);
        let column = (WIDTH - NAMES - 2 * MARGIN) / count.max(1) as i32;
        let across = |node: usize| NAMES + MARGIN + column * node as i32 + column / 2;
        let middle = |row: usize| TOP + ROW / 2 + ROW * row as i32;
        let sketch = &mut drawn.sketch;
        for node in &common {
            let (x, wide) = (across(*node), (column - 8).min(96));
            let area =
                Area { left: x - wide / 2, top: TOP, right: x + wide / 2, bottom: height - 20 };
            sketch.block(area, light(OUTLINE), INK, 3);
        }
        for (node, name) in nodes.iter().enumerate() {
            sketch.text((across(node), middle(0)), name, TEXT, column - 6);
        }
        let radius = (column / 2 - 6).min(32);
        for (row, (name, set)) in sets.iter().enumerate() {
            let y = middle(row + 1);
            let colour = Meaning::of_name(name).map_or(neutral(row), Meaning::colour);
            sketch.text_to((NAMES, y), name, TEXT, NAMES - MARGIN);
            for node in 0..count {
                let at = (across(node), y);
                let (border, fill) =
                    if set.contains(&node) { (INK, colour) } else { (OUTLINE, WHITE) };
                sketch.dot(at, radius, border);
                sketch.dot(at, radius - 3, fill);
            }
        }
        drawn
    }
}
