//! Validity for each slot of a replicated log.

use super::command::{Command, ReplicatedLog};
use pillars_protocol::tools::actor::{Property, States};
use pillars_protocol::tools::consistency::KeyValueCall;
use std::collections::BTreeMap;

/// The validity property of a replicated log: every committed command is a no-op, or a client sent
/// it to the node that it names, with this number (Lamport, 2001, sections 2.1 and 3). Replicas
/// that do not follow the protocol are ignored.
#[derive(Clone, Debug, Default)]
pub struct SlotValidity {
    /// For each node, the first slot that has not been checked yet, and how many calls of its
    /// clients are known.
    seen: BTreeMap<usize, (u64, usize)>,
    /// The clients' calls, by node and number. They are kept here because a node may lose its disk.
    asked: BTreeMap<(usize, usize), KeyValueCall>,
}

impl SlotValidity {
    /// The property, for `Actor::properties`.
    pub fn property<R: ReplicatedLog + 'static>() -> Property<R> {
        Property::new(
            "validity in every slot (Lamport 2001, section 2.1)",
            Self::default(),
            Self::check,
        )
    }

    fn check<R: ReplicatedLog>(
        &mut self,
        node: usize,
        replica: &R,
        _: &States,
    ) -> Result<(), String> {
        let (applied, asked) = (replica.applied(), replica.asked());
        let (from, known) = self.seen.insert(node, (applied, asked.len())).unwrap_or_default();
        let news = asked.get(known..).unwrap_or(asked);
        self.asked.extend(news.iter().map(|(number, call)| ((node, *number), *call)));
        if !replica.is_honest() {
            return Ok(());
        }
        for (slot, command) in replica.log().range(from.min(applied)..) {
            let Command::Call { node: asked, number, call } = *command else { continue };
            if self.asked.get(&(asked, number)) != Some(&call) {
                return Err(format!(
                    "slot {slot} has {command:?}, but no client sent this command"
                ));
            }
        }
        Ok(())
    }
}
