//! Which kinds of call have ever got a reply. A history without replies is consistent, whatever the protocol does.

use super::explain::listed;
use crate::cluster::{Kinds, kind_of};
use std::collections::BTreeMap;

/// What has become of a call, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fate {
    Unanswered,
    Refused,
    Replied,
}

/// What has become of the calls of some runs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Successes {
    /// For each kind of call that was made, the best fate of one.
    kinds: BTreeMap<String, Fate>,
    /// Whether updates were counted that must not be lost.
    pub has_updates: bool,
}

impl Successes {
    /// Takes note of a call, which is given as text.
    pub fn add(&mut self, call: &str, fate: Fate) {
        self.add_kind(kind_of(call), fate);
    }

    fn add_kind(&mut self, kind: String, fate: Fate) {
        let best = self.kinds.entry(kind).or_insert(fate);
        *best = fate.max(*best);
    }

    pub fn join(&mut self, other: Self) {
        self.has_updates |= other.has_updates;
        other.kinds.into_iter().for_each(|(kind, fate)| self.add_kind(kind, fate));
    }

    pub fn any(&self) -> bool {
        self.kinds.values().any(|fate| *fate == Fate::Replied)
    }

    pub fn has_reply(&self, kind: &str) -> bool {
        self.kinds.get(kind) == Some(&Fate::Replied)
    }

    /// Whether a kind was only refused, although the usual kinds got replies.
    pub fn refuses(&self, kind: &str, kinds: &Kinds) -> bool {
        self.kinds.get(kind) == Some(&Fate::Refused)
            && kinds.usual.iter().all(|it| self.has_reply(it))
    }

    /// A clause for each kind of call that has never got a reply.
    pub fn missing(&self) -> Vec<String> {
        let failed = self.kinds.keys().filter(|kind| !self.has_reply(kind));
        failed.map(|kind| format!("no call “{kind}” succeeded")).collect()
    }

    /// Forgets the kinds that are left out, and names them in a clause. They are those that a menu omits, or
    /// without a menu the further kinds that the protocol refuses.
    pub fn leave_out(&mut self, kinds: &Kinds, has_menu: bool) -> Option<String> {
        let (left_out, why): (Vec<&String>, _) = match has_menu {
            _ if self.kinds.is_empty() => return None,
            true => (
                kinds
                    .usual
                    .union(&kinds.further)
                    .filter(|it| !self.kinds.contains_key(*it))
                    .collect(),
                "`calls` omits",
            ),
            false => (
                kinds
                    .further
                    .iter()
                    .filter(|it| self.kinds.get(*it) == Some(&Fate::Refused))
                    .collect(),
                "the protocol refuses",
            ),
        };
        self.kinds.retain(|kind, _| !left_out.contains(&kind));
        (!left_out.is_empty()).then(|| format!("{why} {}", quoted(left_out)))
    }
}

/// Some kinds of call, in words.
pub(crate) fn quoted<'a>(kinds: impl IntoIterator<Item = &'a String>) -> String {
    listed(kinds.into_iter().map(|kind| format!("“{kind}”")).collect(), "and")
}
