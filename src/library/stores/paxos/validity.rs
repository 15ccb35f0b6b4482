//! Validity: the decided value was proposed.

use super::consensus::Decides;
use pillars_protocol::tools::actor::{Property, States};
use std::collections::BTreeSet;

/// The validity property of consensus: only a value that a client proposed can be decided. This is
/// the first safety requirement of Lamport (2001, section 2.1).
#[derive(Clone, Debug, Default)]
pub struct Validity {
    proposed: BTreeSet<i64>,
}

impl Validity {
    /// The property, for `Actor::properties`.
    pub fn property<R: Decides + 'static>() -> Property<R> {
        Property::new("validity (Lamport 2001, section 2.1)", Self::default(), Self::check)
    }

    fn check<R: Decides>(&mut self, node: usize, replica: &R, _: &States) -> Result<(), String> {
        self.proposed.extend(replica.proposes());
        match replica.decided() {
            Some(value) if !self.proposed.contains(&value) => {
                Err(format!("node {node} decided {value}, but no client proposed it"))
            }
            _ => Ok(()),
        }
    }
}
