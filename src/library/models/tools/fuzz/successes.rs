//! Which kinds of call have ever got a reply. A history without replies is consistent, whatever the protocol does.

use crate::cluster::kind_of;
use std::collections::BTreeMap;

/// For each kind of call that was made, whether one has got a reply.
#[derive(Clone, Debug, Default)]
pub(crate) struct Successes(BTreeMap<String, bool>);

impl Successes {
    /// Takes note of a call, which is given as text.
    pub fn add(&mut self, call: &str, has_reply: bool) {
        *self.0.entry(kind_of(call)).or_default() |= has_reply;
    }

    pub fn join(&mut self, other: Self) {
        other.0.into_iter().for_each(|(kind, has)| *self.0.entry(kind).or_default() |= has);
    }

    pub fn any(&self) -> bool {
        self.0.values().any(|has_reply| *has_reply)
    }

    /// A clause for each kind of call that has never got a reply.
    pub fn missing(&self) -> Vec<String> {
        let failed = self.0.iter().filter(|(_, has_reply)| !**has_reply);
        failed.map(|(kind, _)| format!("no call “{kind}” succeeded")).collect()
    }
}
