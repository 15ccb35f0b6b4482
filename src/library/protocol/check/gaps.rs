//! What has never happened in a check, and whether the check is empty because of it.

use crate::actor::Design;
use crate::cluster::Seen;
use crate::guarantees::{PARTIAL, Successes, listed, never_applied};

#[derive(Clone, Default)]
pub(crate) struct Gaps {
    /// A clause for each thing that has never happened.
    pub never: Vec<String>,
    /// The guarantees whose check is empty because of one of them, each with that clause.
    pub empty: Vec<(&'static str, String)>,
}

/// Stands for all promises of a system.
pub(crate) const EVERY_PROPERTY: &str = "every promise";

const IDLE: &str = "no message arrived, no timer fired and no call succeeded";
const NO_PROGRESS: &str = "“liveness” requires nothing of a system without clients; say what must \
                           happen with eventually or leads_to";

impl Design {
    pub(crate) fn gaps(&self, seen: Seen, successes: &Successes) -> Gaps {
        let mut empty = vec![];
        if !seen.has_arrived && seen.fired == 0 && !successes.any() {
            empty.push((EVERY_PROPERTY, IDLE.to_owned()));
        }
        empty.extend(successes.missing().into_iter().map(|why| (EVERY_PROPERTY, why)));
        let is_missing = |set: u32, at: usize| set >> at & 1 == 0;
        for (at, (name, _)) in self.properties.sometimes.iter().enumerate() {
            let why = || (*name, never_applied::<()>(name, None));
            empty.extend(is_missing(seen.sighted, at).then(why));
        }
        for (at, property) in self.properties.all.iter().enumerate() {
            let gap = (property.name, never_applied(property.name, Some(&property.premise)));
            if is_missing(seen.due, at) && !empty.contains(&gap) {
                empty.push(gap);
            }
        }
        let never = empty.iter().map(|it| it.1.clone()).chain(self.unused_kinds(seen)).collect();
        if self.states_liveness && !self.object.has_clients() && self.properties.all.is_empty() {
            empty.push((EVERY_PROPERTY, NO_PROGRESS.to_owned()));
        }
        if self.fuzzer.survives_partial_partitions
            && !self.object.has_clients()
            && self.properties.all.is_empty()
        {
            empty.push((PARTIAL, NO_PROGRESS.replace("liveness", "survives_partial_partitions")));
        }
        Gaps { never, empty }
    }

    /// The clauses for the timers that never fired, and for the messages that no node handled.
    fn unused_kinds(&self, seen: Seen) -> Vec<String> {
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
