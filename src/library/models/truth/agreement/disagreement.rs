//! The shortest run that ends in a disagreement.

use super::bivalence::Run;
use super::configuration::{Configuration, Message};
use super::voting::Voting;
use pillars_protocol::tools::cluster::{LocalEvent, SpaceTime};
use std::collections::{BTreeSet, VecDeque};

/// The most configurations that are explored.
const LIMIT: usize = 300_000;

/// A shortest run in which two processes decide different values; see `Voters::disagreement`.
#[derive(Clone, Debug, PartialEq)]
pub struct Disagreement {
    /// The number of messages that are delivered.
    pub steps: usize,
    /// The run as a space-time diagram. Each step takes one unit of time, and the last decision is
    /// highlighted.
    pub drawn: SpaceTime,
}

/// Searches breadth first, in the phases before `last`.
pub(super) fn disagreement(
    initial: Configuration,
    voting: Voting,
    last: u32,
) -> Option<Disagreement> {
    let first = initial.clone().canonical();
    let mut seen = BTreeSet::from([first.clone()]);
    let mut queue = VecDeque::from([(first, vec![])]);
    while let Some((configuration, path)) = queue.pop_front() {
        pillars_core::interrupt::tick();
        if configuration.disagrees() {
            return Some(drawn(initial, voting, &path));
        }
        assert!(
            seen.len() <= LIMIT,
            "Voters::disagreement: more than {LIMIT} configurations can be reached; explore fewer \
             rounds or use fewer processes"
        );
        for index in configuration.awaited() {
            let message = configuration.messages[index];
            if configuration.processes[message.to].phase >= last {
                continue;
            }
            for coin in [0, 1] {
                let mut next = configuration.clone();
                let step = next.deliver(index, voting, |_| coin);
                let next = next.canonical();
                if (coin == 0 || step.is_tossed) && seen.insert(next.clone()) {
                    queue.push_back((next, [&path[..], &[(message, coin)]].concat()));
                }
            }
        }
    }
    None
}

fn drawn(initial: Configuration, voting: Voting, path: &[(Message, u8)]) -> Disagreement {
    let mut run = Run::new(initial);
    for (number, (message, coin)) in path.iter().enumerate() {
        let Some(at) = run.configuration.messages.iter().position(|it| it == message) else {
            continue;
        };
        let before = run.configuration.processes[message.to].decided;
        run.deliver(at, voting, *coin);
        let process = message.to;
        let after = run.configuration.processes[process].decided;
        if let (None, Some(decided)) = (before, after) {
            let label = format!("decides {decided}");
            let is_marked = number + 1 == path.len();
            let time = number as f64 + 1.0;
            run.drawn.events.push(LocalEvent { process, time, label, is_marked });
        }
    }
    Disagreement { steps: path.len(), drawn: run.drawn }
}
