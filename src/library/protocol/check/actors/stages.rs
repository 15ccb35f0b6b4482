//! A model check as a series of searches: one for each way in which the nodes can start, within bounds that may rise.
//! The check of progress follows.

use super::explore::COUNTERS;
use super::judged::{CHANCE, Evidence};
use super::network::Network;
use super::path::steps;
use super::progress::{Progress, Searches};
use super::reactions::{Failure, READS_CLOCK};
use super::result::{Bounds, Coverage, ModelCheck, ProgressBounds, Sample, SearchEnd};
use super::rising::{Next, Rising};
use super::space::{Limits, Space};
use crate::actor::{Condition, Design, Goal};
use crate::check::gaps::EVERY_PROPERTY;
use crate::cluster::{FaultKind, Seen};
use crate::guarantees::{Consistency, Successes};
use crate::replay::{Action, Replay, Shrinker, Step, World};
use pillars_core::deadline::Deadline;
use pillars_core::watchdog::Watch;
use std::sync::Arc;
use std::time::Duration;

/// The default limits on states and on bytes, for bounds that are set and for bounds that rise.
const SET: (usize, usize) = (10_000_000, 2_000_000_000);
pub(super) const RISING: (usize, usize) = (1_000_000, 500_000_000);

/// The most searches with rising bounds, and the most states of one that is compared with those of lower bounds.
const SEARCHES: usize = 2_000;
const COMPARED: usize = 20_000;

/// The crashes and timeouts of the narrow searches, in their order.
const NARROW: [(usize, usize); 5] = [(0, 3), (1, 2), (0, 4), (1, 4), (0, 6)];

const UNREPEATABLE: &str = "a run that the search has found cannot be repeated; a handler may depend \
                            only on its node's fields and on its context";

const BUSY: &str = "timers wait until no message is in flight, and one always was";

/// The number of steps that may be replayed to shrink a run.
const EFFORT: usize = 300_000;

/// The most ways in which the nodes together may choose when they start.
const STARTS: usize = 10_000;

/// The requests up to which bounds rise although none gets a reply: if timers may still help, and otherwise.
const UNANSWERED: (usize, usize) = (2, 8);

/// Fuzzes a system. It knows the type of the clients' object, which a search does not.
pub(crate) type Fuzz = fn(&Arc<Design>) -> Sample;

#[derive(Clone)]
pub(crate) struct Stages {
    pub design: Arc<Design>,
    pub fuzz: Option<Fuzz>,
    /// The steps from whose end the search continues, or none.
    pub before: Vec<Step>,
    pub bounds: Option<Bounds>,
    /// The most that bounds may rise to.
    pub ceiling: Option<Bounds>,
    pub depth: usize,
    pub is_coarse: bool,
    pub is_safety_only: bool,
    pub prunes: Vec<Condition>,
    pub goal: Option<Goal>,
    pub states: Option<usize>,
    pub memory: Option<usize>,
    pub time: Option<Duration>,
}

/// The result of the searches within one set of bounds.
struct Searched {
    coverage: Coverage,
    found: Option<Replay>,
    has_more_timeouts: bool,
    has_reply: bool,
    /// The number of states apart from their crashes and timeouts, if it is small.
    distinct: Option<usize>,
}

impl Stages {
    pub fn new(design: Arc<Design>, before: Vec<Step>) -> Self {
        let (bounds, states, memory, time) = (None, None, None, None);
        let goal = design.goal.clone();
        Self {
            design,
            fuzz: None,
            before,
            bounds,
            ceiling: None,
            depth: usize::MAX,
            is_coarse: false,
            is_safety_only: false,
            prunes: vec![],
            goal,
            states,
            memory,
            time,
        }
    }

    /// The check with the calls of the design, and what has become of them.
    pub fn check(&self) -> Result<(ModelCheck, Successes), String> {
        let _watch = Watch::begin();
        let (design, goal) = (&*self.design, self.goal.as_ref());
        let mut space = Space::new(design, Network::for_safety(design), &self.prunes, goal);
        let (limits, starts) = (self.limits(), self.starts()?);
        let (mut searches, mut found) = match self.bounds {
            Some(bounds) => {
                let Searched { coverage, found, .. } =
                    self.search(&mut space, &starts, bounds, limits)?;
                (vec![coverage], found)
            }
            None => self.rise(&mut space, &starts, limits)?,
        };
        let mut seen = Seen { sighted: space.sighted, ..space.sites.reactions.seen };
        let (assumptions, successes) =
            (space.network.described(design), space.histories.successes());
        let (has_logs, sees_idle_steps) =
            (space.sites.reactions.has_logs, space.memories.sees_idle_steps);
        let waits_in_vain = space.network.timers_wait && !space.has_been_quiet;
        drop(space);
        let has_failed = |it: &Coverage| matches!(it.end, SearchEnd::Flood | SearchEnd::Time);
        let is_open =
            self.bounds.or(self.ceiling).is_none() && goal.is_none() && self.before.is_empty();
        let has_timed_calls = design.object.has_clients() && seen.set != 0;
        if found.is_none() && is_open && has_timed_calls && !searches.iter().any(has_failed) {
            found = self.narrow(
                &starts,
                Limits { states: limits.states / 4, ..limits },
                &mut searches,
            )?;
        }
        let goes_on = found.is_none() && goal.is_none() && !self.is_safety_only;
        let is_promised =
            design.promises_progress() || design.fuzzer.consistency == Consistency::Eventual;
        let progress = (goes_on && is_promised).then(|| {
            if searches.iter().any(has_failed) {
                return Progress::unfinished();
            }
            let (prunes, bounds, states) =
                (&self.prunes[..], self.bounds.or(self.ceiling), self.states);
            let worlds: Vec<World> = starts.iter().map(|start| self.world(start)).collect();
            Searches { design, prunes, bounds, states, limits }.run(&worlds)
        });
        if let Some(Progress { found: Some(steps), .. }) = &progress {
            found = Some(Replay::of(&self.design, steps)).filter(|run| run.broken().is_some());
            found.as_ref().ok_or(UNREPEATABLE)?;
        }
        let before = self.world(&starts[0]);
        seen |= Seen { sighted: before.obligations.sighted, ..before.seen };
        seen.due = progress.as_ref().map_or(u32::MAX, |it| it.met.due);
        let mut gaps = design.gaps(seen, &successes);
        if searches.iter().all(|it| it.transitions == 0) {
            gaps.empty.push((EVERY_PROPERTY, "no step changed the state of the system".to_owned()));
        }
        if waits_in_vain && seen.set != 0 {
            gaps.empty.insert(0, (EVERY_PROPERTY, BUSY.to_owned()));
        }
        let is_bounded = self.bounds.is_some()
            || self.depth < usize::MAX
            || self.is_coarse
            || self.is_safety_only;
        let evidence =
            Evidence { design, has_logs, sees_idle_steps, progress: progress.as_ref(), is_bounded };
        let chance = progress.as_ref().filter(|it| it.met.relies_on_chance).map(|_| CHANCE);
        let reached = progress.as_ref().and_then(|it| it.complete);
        let check = ModelCheck {
            has_rising_bounds: self.bounds.is_none(),
            searches,
            has_progress_with_crash: reached.is_some_and(|(allowance, ..)| allowance.crashes > 0),
            remarks: vec![],
            details: vec![],
            sampled: None,
            is_coarse: self.is_coarse,
            has_clients: design.object.has_clients(),
            properties: evidence.judgement(&gaps),
            progress: evidence.reach().zip(reached).map(|(reach, (allowance, _, pruned))| {
                ProgressBounds { allowance, is_pruned: pruned > 0, reach, chance }
            }),
            uncovered: evidence.excused(),
            never: if found.is_none() { gaps.never } else { vec![] },
            found,
            goal: self.goal.as_ref().map(|goal| goal.name.clone()),
            assumptions: format!(
                "Checked: {}. {assumptions} {}",
                evidence.safety().join("; "),
                evidence.described()
            ),
        };
        Ok((check, successes))
    }

    fn limits(&self) -> Limits {
        let (states, memory) = if self.bounds.is_some() { SET } else { RISING };
        Limits {
            states: self.states.unwrap_or(states),
            effort: usize::MAX,
            memory: self.memory.unwrap_or(memory),
            depth: self.depth,
            is_coarse: self.is_coarse,
            is_narrow: false,
            deadline: Deadline::after(self.time),
        }
    }

    /// The run that narrow searches alone find within so many states, if they find one and the system suits them.
    pub fn narrowly(design: &Arc<Design>, states: usize) -> Option<Replay> {
        let (_watch, stages) = (Watch::begin(), Self::new(design.clone(), vec![]));
        let limits = Limits { states, ..stages.limits() };
        stages.narrow(&stages.starts().ok()?, limits, &mut vec![]).ok()?
    }

    /// Adds narrow searches within the bounds that no complete one has covered.
    fn narrow(
        &self,
        starts: &[Vec<Step>],
        limits: Limits,
        searches: &mut Vec<Coverage>,
    ) -> Result<Option<Replay>, String> {
        let space =
            &mut Space::new(&self.design, Network::for_safety(&self.design), &self.prunes, None);
        let limits = Limits { effort: limits.states, is_narrow: true, is_coarse: false, ..limits };
        for (crashes, timeouts) in NARROW {
            let bounds = Bounds { requests: 2, crashes, timeouts };
            let is_covered =
                searches.iter().any(|it| it.is_complete() && it.bounds.include(bounds));
            if is_covered || crashes > 0 && !self.design.fuzzer.allows(FaultKind::Crash) {
                continue;
            }
            let Searched { coverage, found, .. } = self.search(space, starts, bounds, limits)?;
            let end = coverage.end;
            searches
                .extend(matches!(end, SearchEnd::Coarse | SearchEnd::Broken).then_some(coverage));
            if end != SearchEnd::Coarse {
                return Ok(found);
            }
        }
        Ok(None)
    }

    /// Searches within ever higher bounds.
    fn rise(
        &self,
        space: &mut Space,
        starts: &[Vec<Step>],
        mut limits: Limits,
    ) -> Result<(Vec<Coverage>, Option<Replay>), String> {
        let (design, all) = (&self.design, limits.states);
        let can_tell = space.network.restarts || space.network.is_exact || space.sees_crashes();
        let has_crashes = design.fuzzer.allows(FaultKind::Crash) && can_tell;
        let has_clients = design.object.has_clients();
        let mut rising = Rising::new(Bounds { requests: has_clients.into(), ..Bounds::default() });
        while let Some(Next { bounds, estimate, is_coarse, is_only }) = rising.next() {
            // One search may not use up everything, unless it is the only one.
            let share = if is_only { limits.states } else { limits.states / 2 };
            if share < (all / 25).max(1) || self.ceiling.is_some_and(|most| !most.include(bounds)) {
                continue;
            }
            // A complete search that is much larger than expected gives way to a coarse one.
            let is_coarse = is_coarse || limits.is_coarse || estimate > share;
            let share = if is_coarse || is_only { share } else { share.min(estimate + all / 10) };
            let effort = space.effort();
            let own = Limits { states: share, effort: effort + share, is_coarse, ..limits };
            let Searched { coverage, found, has_more_timeouts, has_reply, distinct } =
                self.search(space, starts, bounds, own)?;
            let cost = coverage.states.max(space.effort() - effort).max(all / SEARCHES);
            limits.states = limits.states.saturating_sub(cost);
            let has_nodes = bounds.crashes < design.roles.nodes();
            let may_crash = has_crashes && (has_nodes || space.network.restarts);
            // A crash that only a condition sees leads to no new state.
            let must_crash = has_nodes && space.sees_crashes();
            let end = coverage.end;
            if end == SearchEnd::States && !is_coarse {
                rising.retry(bounds, estimate);
            }
            // Without a leader, for example, further requests are only refused or kept waiting.
            let in_vain = if has_more_timeouts { UNANSWERED.0 } else { UNANSWERED.1 };
            let may_request = has_clients && (has_reply || bounds.requests < in_vain);
            rising.add(
                coverage,
                distinct,
                [may_request, may_crash, has_more_timeouts],
                [false, must_crash, false],
            );
            if !matches!(
                end,
                SearchEnd::Complete | SearchEnd::Depth | SearchEnd::Coarse | SearchEnd::States
            ) {
                return Ok((rising.widest(), found));
            }
        }
        Ok((rising.widest(), None))
    }

    /// The world at the end of a schedule, after its pending syncs.
    fn world(&self, start: &[Step]) -> World<'_> {
        let mut world = World::after(&self.design, start, false);
        for node in 0..world.nodes.len() {
            while world.take(&Step::new(node, Action::Sync)) {}
        }
        world
    }

    /// Searches within one set of bounds, from each way in which the nodes can start.
    fn search(
        &self,
        space: &mut Space,
        starts: &[Vec<Step>],
        bounds: Bounds,
        mut limits: Limits,
    ) -> Result<Searched, String> {
        let end = SearchEnd::Complete;
        let coverage = Coverage { bounds, states: 0, transitions: 0, pruned: 0, depth: 0, end };
        let mut searched = Searched {
            coverage,
            found: None,
            has_more_timeouts: false,
            has_reply: false,
            distinct: Some(0),
        };
        for (number, start) in starts.iter().enumerate() {
            let world = self.world(start);
            let coverage = &mut searched.coverage;
            if world.breach.is_some() {
                (coverage.states, coverage.end) = (coverage.states + 1, SearchEnd::Broken);
                searched.found = Some(Replay::of(&self.design, &world.steps));
                break;
            }
            if self.before.is_empty() && world.has_read_clock {
                return Err(format!("at the start, {READS_CLOCK}"));
            }
            let visited = space.explore(&world, bounds, limits);
            limits.states = limits.states.saturating_sub(visited.len());
            coverage.states += visited.len();
            coverage.transitions += visited.tree.transitions;
            coverage.pruned += visited.pruned;
            coverage.depth = coverage.depth.max(visited.tree.depth);
            searched.has_more_timeouts |= visited.is_bounded;
            searched.has_reply |= visited.has_reply;
            let is_compared = self.bounds.is_none() && coverage.states <= COMPARED;
            searched.distinct =
                searched.distinct.filter(|_| is_compared).map(|it| it + visited.distinct(COUNTERS));
            if let Some(Failure::Unsuitable(why)) = &space.sites.reactions.failure {
                return Err(why.clone());
            }
            if visited.end != SearchEnd::Complete {
                coverage.end = visited.end;
            }
            if matches!(visited.end, SearchEnd::Broken | SearchEnd::Goal) {
                let steps = steps(world, space, &visited.reactions(), None, bounds.crashes);
                searched.found = Some(self.replay(&steps, visited.end)?);
            }
            if !coverage.is_through() {
                coverage.depth = if number + 1 == starts.len() { visited.tree.depth } else { 0 };
                break;
            }
        }
        Ok(searched)
    }

    /// The schedules from whose ends the search begins.
    fn starts(&self) -> Result<Vec<Vec<Step>>, String> {
        if !self.before.is_empty() {
            return Ok(vec![self.before.clone()]);
        }
        let (unstarted, mut starts) = (World::unstarted(&self.design, false), vec![vec![]]);
        for node in 0..unstarted.nodes.len() {
            let start = Step::new(node, Action::Start);
            let variants = unstarted.variants(&start, STARTS + 1);
            if starts.len() * variants.len() > STARTS {
                return Err(
                    "the nodes can start in more than 10,000 ways; give set_timer a range \
                            for a random delay, or choose among fewer options"
                        .to_owned(),
                );
            }
            let with =
                |steps: &Vec<Step>, given| [steps, &[Step { given, ..start.clone() }][..]].concat();
            let longer =
                starts.iter().flat_map(|steps| variants.iter().map(|it| with(steps, it.clone())));
            starts = longer.collect();
        }
        Ok(starts)
    }

    /// The shortened run of these steps, which the search has found.
    fn replay(&self, steps: &[Step], end: SearchEnd) -> Result<Replay, String> {
        let whole = World::after(&self.design, steps, false);
        let property = whole.breach.as_ref().map(|(property, _)| *property);
        let is_found = |world: &World| match (&self.goal, &world.breach) {
            (_, Some((broken, _))) => Some(*broken) == property,
            (Some(goal), None) => {
                let is_wanted = property.is_none() && end == SearchEnd::Goal;
                is_wanted && (goal.is_reached)(&world.states(), &world.ledger)
            }
            (None, None) => false,
        };
        if !is_found(&whole) {
            return Err(UNREPEATABLE.to_owned());
        }
        let fails = |world: &mut World| {
            world.judge_history();
            is_found(world)
        };
        let short = Shrinker::shrunk(&self.design, &whole.steps, self.before.len(), EFFORT, &fails);
        let short = short.filter(|steps| is_found(&World::after(&self.design, steps, false)));
        Ok(Replay::of(&self.design, &short.unwrap_or(whole.steps)))
    }
}
