//! Agreement for each slot of a replicated log.

use super::command::{Command, ReplicatedLog};
use pillars_protocol::tools::actor::{Property, States};
use std::collections::BTreeMap;

/// The agreement property of a replicated log: no two replicas commit different commands in the
/// same slot.
///
/// Each slot is a decision of its own (Lamport, 2001, section 3; for Byzantine faults Castro and
/// Liskov, 1999, section 4.5.1). Replicas that do not follow the protocol are ignored.
#[derive(Clone, Debug, Default)]
pub struct SlotAgreement {
    /// For each slot, the first committed command and the node that held it.
    first: BTreeMap<u64, (usize, Command)>,
    /// For each node, the first slot that has not been checked yet.
    seen: BTreeMap<usize, u64>,
}

impl SlotAgreement {
    /// The property, for `Actor::properties`.
    pub fn property<R: ReplicatedLog + 'static>() -> Property<R> {
        Property::new(
            "agreement in every slot (Lamport 2001, section 3)",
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
        if !replica.is_honest() {
            return Ok(());
        }
        let from = self.seen.insert(node, replica.applied()).unwrap_or(0);
        // A replica that has lost its disk is filled again, so its slots are checked again.
        for (slot, command) in replica.log().range(from.min(replica.applied())..) {
            let (first, held) = *self.first.entry(*slot).or_insert((node, *command));
            if held != *command {
                return Err(format!(
                    "in slot {slot}, node {first} has {held:?}, but node {node} has {command:?}"
                ));
            }
        }
        Ok(())
    }
}
