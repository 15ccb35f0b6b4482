//! What follows a model check that has found nothing: runs with crashes if the check of progress has
//! reached none, a smaller check with varied calls, and walks under contention.

use super::calm::try_calls;
use super::crashing::try_each;
use super::result::{ModelCheck, counted};
use super::stages::Stages;
use super::superseding::try_superseding;
use crate::actor::Design;
use crate::check::gaps::EVERY_PROPERTY;
use crate::cluster::{FaultKind, Kinds, kind_of};
use crate::guarantees::{Liveness, Successes, quoted};
use crate::replay::{Action, Replay, Walks};
use pillars_core::sim::Rng;
use std::sync::Arc;

/// The check with varied calls gets one in so many of the states of the first, and at least so many.
/// It gets three times as many if the protocol offers further kinds of call.
const PART: usize = 24;
const LEAST: usize = 20_000;

/// The walks under contention take one step for so many states of the searches.
const STATES_PER_STEP: usize = 10;

impl Stages {
    pub fn run(&self) -> Result<ModelCheck, String> {
        let mut check = self.with_all_calls()?;
        if check.holds() {
            self.try_contention(&mut check);
        }
        if check.found.is_none() && self.goal.is_none() {
            check.leaves_out(self.design.object.left_out(self.design.fuzzer.consistency));
        }
        self.sample(&mut check);
        // After the fuzzer, the verdict keeps to what was searched completely and what was sampled.
        let details = std::mem::take(&mut check.details);
        match check.sampled {
            _ if check.found.is_some() => {}
            Some(_) => check.assumptions.extend(details.iter().map(|it| format!(" {it}"))),
            None => _ = check.remarks.splice(..0, details),
        }
        Ok(check)
    }

    /// Whether the reader has left it to the checker which runs to look at.
    pub(super) fn is_open(&self) -> bool {
        let is_whole = self.prunes.is_empty() && self.before.is_empty() && self.depth == usize::MAX;
        is_whole && self.bounds.is_none() && self.goal.is_none() && self.time.is_none()
    }

    /// Samples conflicts between requests beyond the searches, unless the reader has restricted the search.
    fn try_contention(&self, check: &mut ModelCheck) {
        if !self.is_open() {
            return;
        }

        let seen: usize = check.searches.iter().map(|it| it.states).sum();
        let call = |number: usize, random: &mut Rng| self.design.any_call(number, random);
        let walks = Walks { design: &self.design, call: &call, crashes: false, shortens: true };
        let superseding = || check.progress.as_ref().and_then(|_| try_superseding(&self.design));
        if let Some(run) = walks.under_contention(0, seen / STATES_PER_STEP).or_else(superseding) {
            (check.found, check.never, check.remarks) = (Some(run), vec![], vec![]);
        }
    }

    /// The searches with the usual calls, and then with varied ones.
    fn with_all_calls(&self) -> Result<ModelCheck, String> {
        let (mut check, mut successes) = self.check()?;
        if check.holds() && self.goal.is_none() {
            self.try_crashes(&mut check);
        }
        if check.found.is_some() || self.goal.is_some() || !check.is_finished() {
            return Ok(check);
        }

        let (kinds, has_menu) = (self.design.object.kinds(), self.design.menu.is_some());
        if kinds.varies && !has_menu && self.bounds.is_none_or(|it| it.requests > 0) {
            return self.vary(check, &kinds);
        }
        check.leaves_out(successes.leave_out(&kinds, has_menu));
        Ok(check)
    }

    /// Tries progress after a crash, if the verdict would name crashes that only safety has met.
    fn try_crashes(&self, check: &mut ModelCheck) {
        let design = &self.design;
        let needed = if design.fuzzer.allows(FaultKind::Restart) {
            Liveness::AfterFaults
        } else {
            Liveness::WithMinorityDown
        };
        let can_try = self.prunes.is_empty() && self.before.is_empty();
        if !(check.lacks_crashes() && can_try && design.fuzzer.stated_liveness() >= needed) {
            return;
        }

        match try_each(design, self.bounds.is_none_or(|bounds| bounds.requests > 0)) {
            Err(run) => (check.found, check.never) = (Some(*run), vec![]),
            Ok(runs) => {
                check.has_progress_with_crash = true;
                check.details.push(format!(
                    "Progress after one crash is tried in {}.",
                    counted(runs, "run")
                ));
            }
        }
    }

    /// Completes the check with the usual calls by one with varied calls.
    fn vary(&self, mut check: ModelCheck, kinds: &Kinds) -> Result<ModelCheck, String> {
        let has_progress = check.progress.is_some();
        let is_whole = self.prunes.is_empty() && self.before.is_empty() && self.depth == usize::MAX;
        let calm = is_whole.then(|| try_calls(&self.varied(vec![]), self.bounds, has_progress));
        let mut successes = match calm.transpose() {
            Ok(successes) => successes.unwrap_or_default(),
            Err(run) => {
                return Ok(ModelCheck { found: Some(*run), never: vec![], ..check }.advised(kinds));
            }
        };

        let refused: Vec<String> =
            kinds.further.iter().filter(|it| successes.refuses(it, kinds)).cloned().collect();
        let seen: usize = check.searches.iter().map(|it| it.states).sum();
        let states =
            (seen / PART).max(LEAST) * if refused.len() < kinds.further.len() { 3 } else { 1 };
        let second = Self {
            design: self.varied(refused),
            bounds: None,
            ceiling: self.bounds,
            states: Some(states.min(self.states.unwrap_or(usize::MAX))),
            is_safety_only: !has_progress,
            ..self.clone()
        };
        let (varied, more) = second.check()?;
        if varied.found.is_some() {
            return Ok(varied.advised(kinds));
        }

        successes.join(more);
        check.tell_of(&varied, successes, kinds);
        Ok(check)
    }

    /// The design with the varied calls, but for those of some kinds.
    fn varied(&self, without: Vec<String>) -> Arc<Design> {
        let (object, serving) = (self.design.object.clone(), self.design.roles.serving());
        let menu = move |number: usize| {
            // A call refers to the first request of all, or to the one before it at its node.
            let mut calls = object.varied(number, [0, number.saturating_sub(serving)]);
            calls.retain(|call| {
                without.is_empty() || !without.contains(&kind_of(&object.call_text(call)))
            });
            calls
        };
        Arc::new(Design { menu: Some(Arc::new(menu)), ..(*self.design).clone() })
    }
}

impl ModelCheck {
    fn advised(mut self, kinds: &Kinds) -> Self {
        self.remarks = self.found.iter().filter_map(|run| Some(run.advice(kinds)? + ".")).collect();
        self
    }

    /// Adds what the check with varied calls has covered, and what it has left out.
    fn tell_of(&mut self, varied: &Self, mut successes: Successes, kinds: &Kinds) {
        if kinds.further.is_empty() {
            return;
        }
        // A search that is too small for the usual answers says nothing about the others.
        if !kinds.usual.iter().all(|kind| successes.has_reply(kind)) {
            return self.leaves_out(Some(format!(
                "the search is too large for {}",
                quoted(&kinds.further)
            )));
        }

        let offered: Vec<&String> =
            kinds.further.iter().filter(|kind| successes.has_reply(kind)).collect();
        if !self.is_covered_by(varied) {
            self.uncovered.extend(offered.iter().map(|kind| format!("“{kind}”")));
        }
        let bounds = varied.complete_bounds();
        if !offered.is_empty() && bounds != self.complete_bounds() {
            self.details.push(format!(
                "With {} among the calls, safety is checked {bounds}.",
                quoted(offered)
            ));
        }
        self.leaves_out(successes.leave_out(kinds, false));
        for why in successes.missing() {
            self.properties = self.properties.clone().unchecked(EVERY_PROPERTY, &why);
            self.never.push(why);
        }
    }
}

impl Replay {
    /// How to leave out a further kind of call, if this run has one.
    pub(crate) fn advice(&self, kinds: &Kinds) -> Option<String> {
        let calls = self.healed().into_iter().filter_map(|step| match step.action {
            Action::Request { call, .. } => Some(self.design.object.call_text(&call)),
            _ => None,
        });
        kinds.advice(&calls.collect::<Vec<_>>(), true)
    }
}
