//! The message about a replay.

use super::doubt::Doubt;
use crate::language::quoted;
use pillars_jupyter::CellNumber;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The most variables that are named as being back.
const NAMED: usize = 12;

/// What has become of the variables.
pub struct Report {
    pub back: BTreeMap<String, Option<Doubt>>,
    pub lost: BTreeSet<String>,
    pub statics_may_differ: bool,
    /// The cells that ran again, and those that did not because they have had effects, or may have had some.
    pub repeated: BTreeSet<CellNumber>,
    pub with_effects: BTreeSet<CellNumber>,
    pub unwatched: BTreeSet<CellNumber>,
    pub was_interrupted: bool,
    pub took: Duration,
}

impl Report {
    pub fn message(&self) -> String {
        let lost = (!self.lost.is_empty())
            .then(|| format!("these variables are lost: {}", quoted(&self.lost)));
        let repeated = match self.repeated.len() {
            0 => None,
            1 => Some("for this, 1 earlier cell ran again".to_owned()),
            count => Some(format!("for this, {count} earlier cells ran again")),
        };
        let statics = self.statics_may_differ.then(|| "statics may have other values".to_owned());
        let interrupt = self.was_interrupted.then(|| "the recovery was interrupted".to_owned());

        let variables =
            interrupt.into_iter().chain(self.computed()).chain(lost).chain(self.doubts());
        Vec::from_iter(variables.chain(repeated).chain(statics).chain(self.effects())).join("; ")
    }

    fn computed(&self) -> Option<String> {
        if self.back.is_empty() {
            return self.lost.is_empty().then(|| "there were no variables".to_owned());
        }
        let sure = Vec::from_iter(self.back.iter().filter(|it| it.1.is_none()).map(|it| it.0));
        let subject = match sure.len() {
            0 => "the variables were".to_owned(),
            1 => format!("{} was", quoted(sure)),
            2..=NAMED => format!("{} were", quoted(sure)),
            many => format!("{many} variables were"),
        };

        // A short time is not given exactly, so that the same notebook gives the same outputs.
        Some(match self.took.as_secs_f64() {
            ..0.1 => format!("{subject} computed again, in under 0.1 s"),
            time => format!("{subject} computed again, in {time:.1} s"),
        })
    }

    /// A clause for each kind of doubt.
    fn doubts(&self) -> impl Iterator<Item = String> {
        let mut kinds = BTreeMap::<_, (BTreeSet<Doubt>, Vec<&String>)>::new();
        for (name, doubt) in self.back.iter().filter_map(|(name, it)| Some((name, (*it)?))) {
            let deed = if let Doubt::Repeated(_, deed) = doubt { Some(deed) } else { None };
            let (doubts, names) = kinds.entry(deed).or_default();
            doubts.insert(doubt);
            names.push(name);
        }

        let agent = |doubt| match doubt {
            Doubt::Skipped(cell) | Doubt::Repeated(cell, _) => format!("cell {cell}"),
            Doubt::Handlers => "sliders and widgets".to_owned(),
        };
        kinds.into_iter().map(move |(deed, (doubts, names))| {
            let agents = Vec::from_iter(doubts.into_iter().map(agent)).join(", ");
            let cause = match deed {
                Some(deed) => format!("{agents} {deed}"),
                None => format!("changes by {agents} were not repeated"),
            };
            format!("{cause}, so these variables may have other values: {}", quoted(names))
        })
    }

    /// A clause for each reason why cells were left out, and how to have them repeated.
    fn effects(&self) -> Option<String> {
        const EFFECT: &str = "wrote a file, used a socket or started a program";
        const UNWATCHED: &str = "may call an added crate or a C library, whose side effects the kernel cannot see on this system";

        let clause = |(numbers, reason): (&BTreeSet<CellNumber>, &str)| {
            let (cells, they) = match numbers.len() {
                0 => return None,
                1 => ("cell", "it"),
                _ => ("cells", "they"),
            };
            let numbers = Vec::from_iter(numbers.iter().map(CellNumber::to_string)).join(", ");
            Some(format!("{cells} {numbers} did not run again, because {they} {reason}; "))
        };
        let reasons = [(&self.with_effects, EFFECT), (&self.unwatched, UNWATCHED)];
        let clauses: String = reasons.into_iter().filter_map(clause).collect();
        (!clauses.is_empty()).then(|| clauses + "`:repeat` on a cell's first line allows that")
    }
}
