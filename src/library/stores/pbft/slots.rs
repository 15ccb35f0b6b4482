//! A PBFT replica's state for each slot, and the slots with which a new view begins.

use super::message::{Certificates, PreparedCertificate};
use crate::paxos::Command;
use pillars_protocol::encoded;
use std::collections::{BTreeMap, BTreeSet};

/// Votes, each with its sender, view and command. Repeated votes are stored once.
#[derive(Clone, Debug, Default)]
pub(super) struct Votes(Vec<(usize, u64, Command)>);

impl Votes {
    pub fn add(&mut self, from: usize, view: u64, command: Command) {
        if !self.0.contains(&(from, view, command)) {
            self.0.push((from, view, command));
        }
    }

    pub fn count(&self, view: u64, command: Command) -> usize {
        self.0.iter().filter(|(_, at, what)| (*at, *what) == (view, command)).count()
    }

    /// Removes the votes of earlier views.
    pub fn forget_before(&mut self, view: u64) {
        self.0.retain(|(_, at, _)| *at >= view);
    }
}

/// The state of a slot at one replica.
#[derive(Clone, Debug, Default)]
pub(super) struct Slot {
    /// The view and the request that the primary assigned first.
    pub accepted: Option<(u64, Command)>,
    /// The request that a quorum has accepted, from the highest view.
    pub prepared: Option<(u64, Command)>,
    pub prepares: Votes,
    pub commits: Votes,
    /// The replicas that an equivocating replica has already agreed with, each with the view.
    pub votes_sent: BTreeSet<(usize, u64)>,
}

encoded! { struct Votes(Vec<(usize, u64, Command)>) }
encoded! { struct Slot { accepted, prepared, prepares, commits, votes_sent } }

/// Returns the slot with which a new view begins, and the commands from there on: those that may
/// have been committed in an earlier view, and no-ops in between (Castro and Liskov, 1999, section
/// 4.4).
pub(super) fn first_slots(
    view_changes: &[(usize, Certificates)],
    quorum: usize,
) -> (u64, Vec<Command>) {
    // Slots that a quorum has executed need no new agreement.
    let mut applied: Vec<u64> =
        view_changes.iter().map(|(_, certificates)| certificates.applied).collect();
    applied.sort_unstable_by(|a, b| b.cmp(a));
    let by_quorum = applied.get(quorum - 1).copied().unwrap_or(0);
    let stable = view_changes
        .iter()
        .map(|(_, certificates)| certificates.stable)
        .max()
        .unwrap_or(0)
        .max(by_quorum);

    // If a request was committed, no later view has prepared another one for its slot. So the latest certificate is safe.
    let mut highest: BTreeMap<u64, (u64, Command)> = BTreeMap::new();
    for PreparedCertificate { slot, view, command } in
        view_changes.iter().flat_map(|(_, certificates)| certificates.prepared.iter().copied())
    {
        let held = highest.entry(slot).or_insert((view, command));
        if view > held.0 {
            *held = (view, command);
        }
    }

    let end = highest.keys().next_back().map_or(stable, |slot| stable.max(slot + 1));
    let command = |slot: u64| highest.get(&slot).map_or(Command::Nothing, |(_, command)| *command);
    (stable, (stable..end).map(command).collect())
}
