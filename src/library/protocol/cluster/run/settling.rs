//! Tells whether the nodes are still changing when the final reads begin.
//!
//! The nodes are watched during the second half of their time to settle. They are at rest if nothing changes in that
//! period, and if no earlier message or timer is still pending at its end. Heartbeats and gossip that bring no news
//! therefore do not count, but slow messages and long timers do, because nobody has seen their effect yet.

use super::Run;
use crate::cluster::network::Event;

/// The state of a run at the start of the period in which its nodes are watched.
pub(super) struct SettlingSnapshot {
    memories: Vec<u8>,
    /// The calendar's number for the latest event that had been scheduled.
    scheduled: u64,
}

impl Run<'_> {
    /// The time from which the nodes are watched. The fuzzer's runs are not watched, because it has its own test.
    pub(super) fn start_of_watch(&self) -> f64 {
        if self.scenario.is_caught { f64::INFINITY } else { self.scenario.settled().start }
    }

    #[cold]
    pub(super) fn take_snapshot(&mut self) {
        self.snapshot = Some(SettlingSnapshot {
            memories: self.nodes.memories(),
            scheduled: self.machine.calendar.scheduled(),
        });
    }

    pub(super) fn are_nodes_changing(&self) -> bool {
        let Some(before) = &self.snapshot else { return false };

        let mut pending = self.machine.calendar.pending();
        self.nodes.memories() != before.memories
            || pending.any(|(number, event)| number <= before.scheduled && self.reaches_node(event))
    }

    /// Whether a pending event will make a node take a step.
    fn reaches_node(&self, event: &Event) -> bool {
        match *event {
            Event::Message { .. } => true,
            Event::Served { node, life } => self.machine.nodes[usize::from(node)].life == life,
            Event::Timer { node, life, name } => {
                let node = usize::from(node);
                self.machine.nodes[node].life == life && self.nodes.awaits_timer(node, name)
            }
            _ => false,
        }
    }
}
