//! What has never happened in a check, and whether the check is empty because of it.

use super::design::Design;
use super::pledge::Premise;
use crate::cluster::Seen;
use crate::fuzz::{Successes, listed};

#[derive(Clone, Default)]
pub(super) struct Gaps {
    /// A clause for each thing that has never happened.
    pub never: Vec<String>,
    /// The one among them that keeps the check from holding.
    pub doubt: Option<String>,
}

const IDLE: &str = "no message arrived, no timer fired and no call succeeded";
const NO_PROGRESS: &str = "“liveness” requires nothing of a system without clients; say what must \
                           happen with eventually or leads_to";

impl Design {
    pub(super) fn gaps(&self, seen: Seen, successes: &Successes) -> Gaps {
        let mut empty = vec![];
        if !seen.has_arrived && seen.fired == 0 && !successes.any() {
            empty.push(IDLE.to_owned());
        }
        empty.extend(successes.missing());
        let is_missing = |set: u32, at: usize| set >> at & 1 == 0;
        for (at, (name, _)) in self.pledges.sometimes.iter().enumerate() {
            empty.extend(is_missing(seen.sighted, at).then(|| format!("“{name}” never held")));
        }
        for (at, pledge) in self.pledges.all.iter().enumerate() {
            let clause = match pledge.premise {
                Premise::Rest => {
                    format!("no run came to an end, so “{}” never applied", pledge.name)
                }
                _ => format!("the premise of “{}” never held", pledge.name),
            };
            if is_missing(seen.due, at) && !empty.contains(&clause) {
                empty.push(clause);
            }
        }
        let promises_nothing =
            self.states_liveness && !self.object.has_clients() && self.pledges.all.is_empty();
        let doubt = empty.first().cloned().or(promises_nothing.then(|| NO_PROGRESS.to_owned()));
        Gaps { never: empty.into_iter().chain(self.unused_kinds(seen)).collect(), doubt }
    }

    /// The clauses for the timers that never fired, and for the messages that no node handled.
    fn unused_kinds(&self, seen: Seen) -> Vec<String> {
        // The timers of a replica are numbers, not messages.
        let seen = if self.has_replicas() { Seen { set: 0, fired: 0, ..seen } } else { seen };
        let among = |set: u64| {
            let kinds = (0..).zip(self.variants).filter(|(at, _)| set & Seen::kind(*at) != 0);
            let names: Vec<String> = kinds.map(|(_, name)| (*name).to_owned()).collect();
            (!names.is_empty()).then(|| listed(names, "or"))
        };
        let timers = among(seen.set & !seen.fired).map(|it| format!("no timer {it} fired"));
        let unhandled = among(!(seen.handled | seen.set | seen.fired));
        timers.into_iter().chain(unhandled.map(|it| format!("no message {it} arrived"))).collect()
    }
}
