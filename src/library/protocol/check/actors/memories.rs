//! The actors' own properties in a search. Their memory is a part of each state, like a history variable in TLA+.

use super::tables::{Memo, Slices};
use crate::actor::{Monitor, States};

/// Stands for the memory after a violation.
pub const BROKEN: u32 = u32::MAX;

/// The distinct memories. Each check runs once for each memory and each state of the nodes' fields.
#[derive(Default)]
pub(super) struct Memories {
    texts: Slices<u8>,
    all: Vec<Monitor>,
    /// A node that has taken a step, the number of replies, and the fields of all nodes.
    pub views: Slices<u32>,
    pub after: Memo<u32>,
    bytes: usize,
    /// Whether a step that changes nothing could matter to a property. The search leaves such steps out.
    pub sees_idle_steps: bool,
}

impl Memories {
    pub fn number(&mut self, monitor: &Monitor) -> u32 {
        let text = monitor.memory();
        let (number, is_new) = self.texts.number(text.as_bytes());
        if is_new {
            self.bytes += 512 + 2 * text.len();
            self.all.push(monitor.clone());
        }
        number
    }

    pub fn memory(&self) -> usize {
        self.bytes + self.texts.memory() + self.views.memory() + self.after.memory()
    }

    /// The work of the checks, as the number of states that would take as long.
    pub fn effort(&self) -> usize {
        self.views.len()
    }

    pub fn check(&mut self, memory: u32, node: usize, states: &States) -> u32 {
        let mut monitor = self.all[memory as usize].clone();
        if monitor.breach(node, states).is_some() {
            return BROKEN;
        }
        let number = self.number(&monitor);

        if !self.sees_idle_steps {
            let is_broken = (0..states.count()).any(|it| monitor.breach(it, states).is_some());
            self.sees_idle_steps =
                is_broken || self.texts.get(number) != monitor.memory().as_bytes();
        }
        number
    }
}
