//! Agreement: at most one value is decided.

use super::consensus::Decides;
use pillars_protocol::tools::actor::{Property, States};

/// The agreement property of consensus: no two replicas decide different values, and none changes
/// its decision.
///
/// Lamport calls it "consistency" (1998, section 2.2, theorem 1); it is also the second safety
/// requirement of Lamport (2001, section 2.1).
#[derive(Clone, Debug, Default)]
pub struct Agreement {
    /// The first decision, and the node that made it.
    first: Option<(usize, i64)>,
}

impl Agreement {
    /// The property, for `Actor::properties`.
    pub fn property<R: Decides + 'static>() -> Property<R> {
        Property::new("agreement (Lamport 2001, section 2.1)", Self::default(), Self::check)
    }

    fn check<R: Decides>(&mut self, node: usize, replica: &R, _: &States) -> Result<(), String> {
        let Some(decided) = replica.decided() else { return Ok(()) };
        let (first, value) = *self.first.get_or_insert((node, decided));
        if value == decided {
            return Ok(());
        }
        if first == node {
            return Err(format!("node {node} decided {value}, and later {decided}"));
        }
        Err(format!("node {first} decided {value}, but node {node} decided {decided}"))
    }
}
