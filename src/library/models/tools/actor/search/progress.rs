//! The check of progress, as a series of searches with ever more requests and faults.

use super::super::design::Design;
use super::super::pledge::{Condition, EVERY_CALL};
use super::super::step::{Action, Ending, Step};
use super::super::world::World;
use super::network::Network;
use super::path::steps;
use super::reactions::Failure;
use super::result::{Bounds, SearchEnd};
use super::space::{Limits, Space};
use super::stalls::{Allowance, Stall, Stalls};
use crate::fuzz::{FaultKind, Liveness};
use pillars_core::number::grouped;

/// The default limit on states if only new requests must be answered, and if the system promises more.
const STATES: (usize, usize) = (30_000, 1_000_000);

/// What the check of progress has found.
#[derive(Default)]
pub(super) struct Progress {
    /// The steps of a run that breaks a promise.
    pub found: Option<Vec<Step>>,
    /// The promises that have come due.
    pub due: u32,
    /// The widest search that was complete, with the number of its states and of those that were pruned.
    complete: Option<(Allowance, usize, usize)>,
    /// Whether that search has fewer requests or crashes than the reader has set.
    falls_short: bool,
    has_probed: bool,
    /// Why no search was possible.
    obstacle: Option<String>,
}

pub(super) struct Searches<'a> {
    pub design: &'a Design,
    pub prunes: &'a [Condition],
    /// The bounds and the limit on states, if they are set.
    pub bounds: Option<Bounds>,
    pub states: Option<usize>,
    pub limits: Limits,
}

impl Searches<'_> {
    /// Searches from each of these worlds.
    pub fn run(&self, starts: &[World]) -> Progress {
        let design = self.design;
        let mut space = Space::new(design, Network::for_progress(design), self.prunes, None);
        space.histories.is_judged = false;
        let mut left = match design.states_progress() {
            true => self.states.unwrap_or(STATES.1),
            false => self.states.map_or(STATES.0, |it| it.min(STATES.0)),
        };
        let (mut progress, mut before, mut is_last) = (Progress::default(), None, false);
        for stage in 0.. {
            let allowance = self.allowance(stage);
            if before.replace(allowance) == Some(allowance) {
                match allowance == self.allowance(stage + 1) {
                    true => break,
                    false => continue,
                }
            }
            let share = if is_last { left } else { left / 2 };
            let effort = space.effort().saturating_add(share);
            let mut limits = Limits { states: share, effort, ..self.limits };
            let (mut end, mut pruned, mut is_bounded) = (SearchEnd::Complete, 0, false);
            for world in starts {
                let mut stalls = Stalls::new(&mut space, world, allowance);
                // Calm timers go beyond any bounds that the reader has set for safety.
                stalls.reports_invariants = self.bounds.is_none();
                let stall = stalls.search(limits);
                let Stalls { tree, due, has_probed, .. } = stalls;
                (progress.due, progress.has_probed) =
                    (progress.due | due, progress.has_probed || has_probed);
                let path: Vec<u32> = tree.path().iter().map(|(_, reaction)| *reaction).collect();
                match (stall, &space.sites.reactions.failure) {
                    (Some(stall), _) => progress.found = Some(shown(world, &mut space, &stall)),
                    (_, Some(Failure::Unsuitable(why))) => progress.obstacle = Some(why.clone()),
                    (_, failure) if failure.is_some() || tree.end == SearchEnd::Broken => {
                        let again = World::after(design, &world.steps, false);
                        progress.found = Some(steps(again, &mut space, &path, None, 0));
                    }
                    _ => {
                        limits.states = limits.states.saturating_sub(tree.len());
                        end = if tree.end == SearchEnd::Complete { end } else { tree.end };
                        (pruned, is_bounded) =
                            (pruned + tree.pruned, is_bounded || tree.is_bounded);
                        continue;
                    }
                }
                progress.complete = None;
                return progress;
            }
            let states = share - limits.states;
            left -= states.max(space.effort() + share - effort).max(left / 50).min(share);
            if end == SearchEnd::Complete {
                progress.complete = Some((allowance, states, pruned));
            }
            let can_grow = is_bounded
                || self.allowance(stage + 2).requests > allowance.requests
                || self.allowance(stage + 2).crashes > allowance.crashes;
            if is_last || !can_grow || allowance.faults == MOST_FAULTS {
                break;
            }
            // A search with more faults may still find a deadlock near the start.
            is_last = end != SearchEnd::Complete;
        }
        let widest = self.allowance(2 * MOST_FAULTS);
        progress.falls_short = self.bounds.is_some()
            && progress.complete.is_some_and(|(reached, ..)| {
                reached.requests < widest.requests || reached.crashes < widest.crashes
            });
        progress
    }

    /// The bounds of the search with this number. Faults and requests rise in turn.
    fn allowance(&self, stage: usize) -> Allowance {
        let (assumed, has_clients) = (&self.design.fuzzer, self.design.object.has_clients());
        let level = assumed.stated_liveness();
        let faults = if level == Liveness::WithoutFaults { 0 } else { stage.div_ceil(2) };
        let survives = assumed.allows(FaultKind::Restart) || level == Liveness::WithMinorityDown;
        let crashes = if assumed.allows(FaultKind::Crash) && survives { faults } else { 0 };
        let requests = if has_clients { 1 + stage / 2 } else { 0 };
        let most = self.bounds.unwrap_or(Bounds { requests: MOST_FAULTS, crashes, timeouts: 0 });
        Allowance {
            requests: requests.min(most.requests),
            faults,
            crashes: crashes.min(most.crashes),
        }
    }
}

/// Faults and requests rise no further than this, however small the searches are.
const MOST_FAULTS: usize = 12;

/// The steps of a run without progress. A loop of the search may have to be repeated before a replay sees the same one,
/// because it tells equal messages apart.
fn shown(start: &World, space: &mut Space, stall: &Stall) -> Vec<Step> {
    let design = start.design;
    let mut unrolled = |rounds: usize| {
        let path = [stall.stem.clone(), stall.cycle.repeat(rounds)].concat();
        steps(World::after(design, &start.steps, false), space, &path, stall.probe, 0)
    };
    let mut last = vec![];
    for (stem, cycle) in [(0, 1), (1, 1), (0, 2), (1, 2), (2, 4), (4, 12)] {
        let before = unrolled(stem).len();
        last = unrolled(stem + cycle);
        let ending =
            if stall.cycle.is_empty() { Ending::Rest } else { Ending::Loop(last.len() - before) };
        last.push(Step::new(0, Action::End(ending)));
        if World::after(design, &last, false).breach.is_some() {
            break;
        }
    }
    last
}

impl Progress {
    /// Why the system's own promises of progress count as unchecked, if they do.
    pub fn doubt(&self, design: &Design) -> Option<String> {
        let why = || match &self.obstacle {
            Some(why) => format!("progress cannot be checked: {why}"),
            None => {
                "the search for a lack of progress has not finished; prune it, or raise the limit"
                    .to_owned()
            }
        };
        (design.states_progress() && (self.complete.is_none() || self.falls_short)).then(why)
    }

    /// What has been checked, and under which fairness.
    pub fn described(&self, design: &Design) -> String {
        const FAIRNESS: &str = "It assumes that after the last fault every message arrives, timers wait \
                                for messages, and a timer that stays set fires.";
        if self.found.is_some() {
            return format!("Progress is checked too. {FAIRNESS}");
        }
        let mut promises: Vec<&str> = design.pledges.all.iter().map(|it| it.name).collect();
        promises.dedup();
        promises.extend(design.answers_every_call.then_some(EVERY_CALL));
        promises.extend(self.has_probed.then_some("a new call is answered once the nodes rest"));
        let Some((Allowance { requests, faults, .. }, states, pruned)) = self.complete else {
            return "Progress is not checked, because its search has not finished.".to_owned();
        };
        if promises.is_empty() {
            return "Progress is not checked, because the nodes never rest; fuzz checks it."
                .to_owned();
        }
        let count = |count: usize, what: &str| {
            format!("{} {what}{}", grouped(count), if count == 1 { "" } else { "s" })
        };
        let requests = match design.object.has_clients() {
            true => format!("{} and ", count(requests, "request")),
            false => String::new(),
        };
        let pruned = if pruned > 0 {
            format!(", {} of them pruned", grouped(pruned))
        } else {
            String::new()
        };
        format!(
            "Progress is checked with up to {requests}{}, in {}{pruned}: {}. {FAIRNESS}",
            count(faults, "fault"),
            count(states, "state"),
            promises.join("; ")
        )
    }
}
