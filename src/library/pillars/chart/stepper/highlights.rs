//! The sets of nodes that a protocol has highlighted, such as quorums, and their overlaps.

use super::lanes::Lanes;
use crate::chart::meaning::Meaning;
use crate::text::{cut, printable};
use pillars_models::tools::cluster::{Moment, Recording};
use std::collections::BTreeSet;

/// The most sets that are seen at once.
const MOST: usize = 3;

/// A set as the picture shows it.
#[derive(Clone, Debug)]
pub struct Highlight {
    pub lanes: Vec<usize>,
    /// Whether it belongs to a read or a write. If not, it has the neutral colour with the number `colour`.
    pub meaning: Option<Meaning>,
    pub colour: usize,
    pub words: String,
}

/// The latest sets, each with its name and the node that has named it.
#[derive(Default)]
pub struct Highlights<'a> {
    /// The number of all sets so far.
    count: usize,
    latest: Vec<(&'a str, usize, BTreeSet<usize>)>,
}

impl<'a> Highlights<'a> {
    pub fn follow(&mut self, moment: &'a Moment) {
        for (name, nodes) in &moment.highlights {
            self.count += 1;
            self.latest.push((name, moment.node, nodes.iter().copied().collect()));
        }
        self.latest.drain(..self.latest.len().saturating_sub(MOST));
    }

    pub fn shown(&self, recording: &Recording, lanes: &Lanes) -> Vec<Highlight> {
        let named = |nodes: &BTreeSet<usize>| {
            let names = nodes.iter().filter_map(|it| recording.nodes.get(*it).cloned());
            names.reduce(|list, name| format!("{list}, {name}")).unwrap_or("no node".to_owned())
        };
        let mut shown = vec![];
        for (at, (name, node, nodes)) in self.latest.iter().enumerate() {
            let mut words = format!("{name} of {}: {}", recording.nodes[*node], named(nodes));
            if let Some((.., before)) = self.latest[..at].last() {
                words += &format!(". Shared with the one above: {}", named(&(nodes & before)));
            }
            shown.push(Highlight {
                lanes: nodes.iter().filter_map(|it| lanes.node(*it)).collect(),
                meaning: Meaning::of_name(name),
                colour: (self.count - self.latest.len() + at) % MOST,
                words: cut(&printable(&words), 200),
            });
        }
        shown
    }
}
