//! Counts the syncs that wait for a node's disk in a simulation.

use crate::actor::{Effect, Output};

/// The count follows the node's effects as they come, because an overloaded node holds too many to search them at each step.
#[derive(Clone, Copy, Default)]
pub(crate) struct WaitingSyncs {
    pub count: usize,
    /// Whether the node has written since it last asked for a sync. If not, another sync has nothing to do.
    has_written: bool,
}

impl WaitingSyncs {
    /// Takes note of what a handler has just done.
    pub fn add<'a>(&mut self, effects: impl Iterator<Item = &'a Effect>) {
        for effect in effects {
            match effect {
                Effect::Change(_) => self.has_written = true,
                Effect::Output(Output::Sync) => {
                    self.count += usize::from(std::mem::take(&mut self.has_written));
                }
                Effect::SyncThen(_) => (self.count, self.has_written) = (self.count + 1, false),
                Effect::Output(_) => {}
            }
        }
    }
}
