//! What a model check says about each promise.

use super::progress::Progress;
use super::result::{Allowance, counted, up_to};
use crate::actor::{Design, EVERY_CALL};
use crate::check::gaps::Gaps;
use crate::cluster::KEPT;
use crate::guarantees::{Consistency, Judgement, PARTIAL};
use pillars_core::number::grouped;

const NEW_CALL: &str = "a new call is answered once the nodes have settled";
const OWN: &str = "the actors' own properties";

const UNFINISHED: &str =
    "the search for a lack of progress has not finished; prune it, or raise the limit";
const RESTLESS: &str = "the nodes do not settle within the states that were searched; fuzz the \
                        system, or ask for search().safety_only()";
const UNCOMPARED: &str =
    "no two reads were compared; fuzz the system, or ask for search().safety_only()";
const UNREAD: &str = "no read by settled nodes followed an update; fuzz the system";
const IDLE: &str =
    "one of them notices steps that change nothing, which a search leaves out; fuzz the system";

pub(super) const CHANCE: &str = "Progress relies on chance: a run without it exists, but needs bad \
                                 luck for ever.";

/// The evidence of a model check that has found no counterexample.
pub(super) struct Evidence<'a> {
    pub design: &'a Design,
    pub has_logs: bool,
    /// Whether an actor's property could notice a step that the search has left out.
    pub sees_idle_steps: bool,
    pub progress: Option<&'a Progress>,
    /// Whether the reader has set bounds, and so is taken to ask for no progress but what the system states.
    pub is_bounded: bool,
}

impl Evidence<'_> {
    /// The safety guarantees that every search checks.
    pub fn safety(&self) -> Vec<&'static str> {
        let design = self.design;
        let mut names: Vec<&str> = design.invariants.iter().map(|(name, _)| *name).collect();
        names.extend(design.step_invariants.iter().map(|(name, _)| *name));
        if design.object.has_clients() && design.fuzzer.consistency.is_safety() {
            names.push(design.fuzzer.consistency.safety_name());
        }
        names.extend((!design.monitor.is_empty() && !self.sees_idle_steps).then_some(OWN));
        names.extend(self.has_logs.then_some("the nodes' committed entries agree"));
        names.push("no handler fails");
        names.dedup();
        names
    }

    /// The promises of progress that were asked for, each with the reason why it is not checked, if it is not.
    fn liveness(&self) -> Vec<(&'static str, Option<String>)> {
        let mut all = self.all_liveness();
        all.retain(|it| !self.is_excused(it));
        all
    }

    /// Whether a promise of progress is not checked, and need not be, because the reader has set bounds.
    fn is_excused(&self, (name, doubt): &(&'static str, Option<String>)) -> bool {
        self.is_bounded
            && doubt.is_some()
            && [NEW_CALL, Consistency::Eventual.name()].contains(name)
    }

    /// What a tick leaves unchecked although its verdict does not say "safety only", as parts of a sentence.
    pub fn excused(&self) -> Vec<String> {
        let liveness = self.reach().map_or_else(Vec::new, |_| self.all_liveness());
        let excused = liveness.iter().filter(|it| self.is_excused(it));
        excused.map(|(name, _)| format!("the promise “{name}”")).collect()
    }

    fn all_liveness(&self) -> Vec<(&'static str, Option<String>)> {
        let (design, Some(progress)) = (self.design, self.progress) else { return vec![] };
        let obstacle =
            progress.obstacle.as_ref().map(|why| format!("progress cannot be checked: {why}"));
        let unless = |is_checked: bool, why: &str| {
            let is_checked = is_checked && progress.complete.is_some();
            (!is_checked).then(|| obstacle.clone().unwrap_or_else(|| why.to_owned()))
        };
        let stated = design.properties.all.iter().map(|it| it.name);
        let stated = stated.chain(design.answers_every_call.then_some(EVERY_CALL));
        let mut all: Vec<_> =
            stated.map(|name| (name, unless(!progress.falls_short, UNFINISHED))).collect();
        all.dedup();
        let has_settled = progress.met.has_probed && !progress.met.is_restless;
        let new_call = design.must_answer().then(|| (NEW_CALL, unless(has_settled, RESTLESS)));
        let eventual = (design.object.has_clients()
            && design.fuzzer.consistency == Consistency::Eventual)
            .then(|| {
                (
                    Consistency::Eventual.name(),
                    unless(has_settled && progress.met.has_compared, UNCOMPARED),
                )
            });
        all.extend(new_call.into_iter().chain(eventual));
        all.extend(
            design
                .fuzzer
                .keeps_updates
                .then(|| (KEPT, unless(has_settled && progress.met.has_read, UNREAD))),
        );
        all.extend(
            design
                .fuzzer
                .survives_partial_partitions
                .then(|| (PARTIAL, Some("only fuzz checks it".to_owned()))),
        );
        all
    }

    pub fn judgement(&self, gaps: &Gaps) -> Judgement {
        let (mut judgement, liveness) = (Judgement::default(), self.liveness());
        let sometimes = self.design.properties.sometimes.iter().map(|it| it.0);
        // An unfinished search explains why a promise has never applied, and an empty one why no call was answered.
        let (stated, implied) =
            liveness.split_at(liveness.iter().take_while(|it| it.0 != NEW_CALL).count());
        let doubts = |all: &[(&'static str, Option<String>)]| -> Vec<(&str, String)> {
            all.iter().filter_map(|(name, why)| Some((*name, why.clone()?))).collect()
        };
        for (name, why) in [doubts(stated), gaps.empty.clone(), doubts(implied)].concat() {
            judgement = judgement.unchecked(name, &why);
        }
        if self.sees_idle_steps {
            judgement = judgement.unchecked(OWN, IDLE);
        }
        let all = self.safety().into_iter().chain(sometimes).chain(liveness.iter().map(|it| it.0));
        all.fold(judgement, Judgement::held)
    }

    /// The bounds within which progress is checked, as a sentence, if it is checked.
    pub fn reach(&self) -> Option<String> {
        let progress = self.progress?;
        let (Allowance { requests, faults, .. }, ..) = progress.complete?;
        let bounds = [(requests, "request"), (faults, "fault")];
        let bounds = up_to(&bounds[usize::from(!self.design.object.has_clients())..]);
        let is_checked = self.liveness().iter().any(|(_, doubt)| doubt.is_none());
        is_checked.then(|| format!("Progress is checked with {bounds}"))
    }

    /// What has been checked of progress, and under which fairness.
    pub fn described(&self) -> String {
        let Some(progress) = self.progress else { return "Progress is not checked.".to_owned() };
        let order = if progress.has_deadlines { " and keep to their deadlines" } else { "" };
        let fairness = format!(
            "It assumes that after the last fault every message arrives, timers wait for messages{order}, \
             and a timer that stays set fires."
        );
        if progress.found.is_some() {
            return format!("Progress is checked too. {fairness}");
        }
        let Some((reach, (_, states, pruned))) = self.reach().zip(progress.complete) else {
            return "Progress is not checked, because its search has not finished.".to_owned();
        };
        let pruned = if pruned > 0 {
            format!(", {} of them pruned", grouped(pruned))
        } else {
            String::new()
        };
        let checked = self.liveness().into_iter().filter(|(_, doubt)| doubt.is_none());
        let names: Vec<&str> = checked.map(|(name, _)| name).collect();
        format!(
            "{reach}, in {}{pruned}: {}. {fairness}",
            counted(states, "state"),
            names.join("; ")
        )
    }
}
