//! One search for a run without progress: a deadlock, or a fair loop, while something is owed.
//!
//! A run has a bounded number of *faults*: losses, repetitions, crashes and early timers. The other steps of the nodes are *fair*
//! and unbounded, and only they can be part of a loop. Once the nodes have settled, a client may *probe* them with one more
//! request, after which all steps are fair. Under eventual consistency, a second probe repeats a read at another node.

use super::reactions::Reaction;
use super::result::{Allowance, SearchEnd};
use super::sites::{Kind, Move};
use super::space::{Choice, Limits, Look, Space};
use super::tables::Slices;
use super::visited::Visited;
use crate::check::models::{Edge, Edges, Graph};
use crate::guarantees::{Consistency, Liveness};
use crate::replay::{Action, Ending, World};
use std::collections::BTreeSet;

/// What follows the sites in a state.
#[derive(Clone, Copy)]
pub(super) struct Rest {
    pub history: u32,
    pub timetable: u32,
    /// The guarantees that are owed, and the number of the list of requests that must be answered.
    pub owed: u32,
    pub calls: u32,
    crashes: u32,
    /// The number of faults, or [`PROBING`] or [`COMPARING`].
    pub faults: u32,
    /// If a probe is a read that is to be compared: its stimulus, and the number of the first reply, or [`DIFFERS`].
    read: u32,
    reply: u32,
}

pub(super) const PROBING: u32 = u32::MAX;
const COMPARING: u32 = u32::MAX - 1;
const DIFFERS: u32 = u32::MAX;

impl Rest {
    pub const fn is_probed(self) -> bool {
        self.faults >= COMPARING
    }

    const fn words(self) -> [u32; 8] {
        let Self { history, timetable, owed, calls, crashes, faults, read, reply } = self;
        [history, timetable, owed, calls, crashes, faults, read, reply]
    }
}

/// A run without progress.
pub(super) struct Stall {
    pub stem: Vec<u32>,
    /// The index of the first probe in the stem, if there is one.
    pub probe: Option<usize>,
    /// The reactions that repeat, or else how the run ends.
    pub cycle: Result<Vec<u32>, Ending>,
}

/// What a search has met, apart from a stall.
#[derive(Clone, Copy, Default)]
pub(super) struct Met {
    /// The guarantees that have come due.
    pub due: u32,
    pub has_probed: bool,
    /// Whether a probe has read after an acknowledged update.
    pub has_read: bool,
    pub has_compared: bool,
    /// Whether nodes that never rest have gone without a probe.
    pub is_restless: bool,
    /// Whether a loop without progress has been left out because chance ends it.
    pub relies_on_chance: bool,
}

pub(super) struct Stalls<'s, 'a> {
    pub space: &'s mut Space<'a>,
    allowance: Allowance,
    nodes: usize,
    pub visited: Visited,
    /// The fair steps from the states in which progress is guaranteed, as far as a loop through them can matter.
    pub edges: Edges,
    /// The states and reactions of the timers that fire although messages are in flight, because those never end.
    pub overdue: BTreeSet<(u32, u32)>,
    /// The first states of the loops that have been probed.
    pub probed: BTreeSet<u32>,
    lists: Slices<u32>,
    replies: Slices<u8>,
    pub met: Met,
    /// Whether a broken invariant ends the search. If not, the state is pruned.
    pub reports_invariants: bool,
    /// The state and the reaction of a step that has broken a promise of safety.
    failed: Option<(u32, u32)>,
}

impl<'s, 'a> Stalls<'s, 'a> {
    pub fn new(space: &'s mut Space<'a>, world: &World, mut allowance: Allowance) -> Self {
        allowance.requests = allowance.requests.saturating_add(world.ledger.requests().count());
        let mut root = space.root(world, allowance.crashes > 0);
        let (mut lists, mut replies) = (Slices::default(), Slices::default());
        lists.number(&[]);
        replies.number(&[]);
        let open = world.calls.iter().filter(|it| it.answer.is_none()).map(|it| {
            let (client, request, call) = (it.client, it.request, it.call.clone());
            space.sites.reactions.stimulus(it.node, Action::Request { client, request, call })
        });
        root.extend([
            world.obligations.owed,
            lists.number(&open.collect::<Vec<_>>()).0,
            0,
            0,
            0,
            0,
        ]);
        let due = world.obligations.raised & !space.design.properties.at_rest();
        Self {
            space,
            allowance,
            nodes: world.nodes.len(),
            visited: Visited::new(&root),
            edges: Edges::default(),
            overdue: BTreeSet::new(),
            probed: BTreeSet::new(),
            lists,
            replies,
            met: Met { due, ..Met::default() },
            reports_invariants: false,
            failed: None,
        }
    }

    /// Searches, and returns a run without progress if it finds one. [`Visited::end`] says how the search has ended.
    pub fn search(&mut self, limits: Limits) -> Option<Stall> {
        let cycle = match self.grow(limits) {
            Ok(Some(ending)) => Err(ending),
            Err(SearchEnd::Broken) => {
                self.visited.end = SearchEnd::Broken;
                return None;
            }
            ended => {
                self.visited.end = ended.err().unwrap_or(SearchEnd::Complete);
                let found = self.fair_loop()?;
                self.visited.tree.last = (found.first, None);
                Ok(found.edges.iter().map(|edge| edge.step).collect())
            }
        };
        let (tree, is_probed) = (&self.visited.tree, |state| self.state(state).1.is_probed());
        let before = tree.path().iter().take_while(|(state, _)| !is_probed(*state)).count();
        let probe = is_probed(tree.last.0).then(|| before - 1);
        Some(Stall { stem: self.visited.reactions(), probe, cycle })
    }

    pub fn state(&self, number: u32) -> (&[u32], Rest) {
        let (sites, rest) = self.visited.states.get(number).split_at(self.nodes);
        let [history, timetable, owed, calls, crashes, faults, read, reply] =
            std::array::from_fn(|at| rest[at]);
        (sites, Rest { history, timetable, owed, calls, crashes, faults, read, reply })
    }

    /// Whether progress is promised if the nodes that are down stay down.
    fn is_tolerated(&self, sites: &[u32]) -> bool {
        let (design, is_up) =
            (self.space.design, |node: usize| self.space.sites.node(sites[node]).is_up);
        (0..self.nodes).all(is_up)
            || design.fuzzer.liveness == Liveness::WithMinorityDown && design.tolerates(is_up)
    }

    /// Visits the states. Returns how the run to the last one ends, if that breaks a promise.
    fn grow(&mut self, limits: Limits) -> Result<Option<Ending>, SearchEnd> {
        let mut at = 0;
        while at < self.visited.len() || self.fire_overdue() || self.probe_loops() {
            if at < self.visited.len() {
                self.visited.tree.visits(at);
                let bytes = self.visited.memory() + self.edges.memory();
                let end = (at % 64 == 0).then(|| self.space.limit(bytes, limits)).flatten();
                let end = end.or((self.visited.len() > limits.states).then_some(SearchEnd::States));
                end.or((self.visited.tree.depth == limits.depth).then_some(SearchEnd::Depth))
                    .map_or(Ok(()), Err)?;
                if let Some(ending) = self.visit(at as u32)? {
                    return Ok(Some(ending));
                }
                at += 1;
            }
            if let Some((state, reaction)) = self.failed {
                self.visited.tree.last = (state, Some(reaction));
                return Err(SearchEnd::Broken);
            }
        }
        self.space.trouble().map_or(Ok(None), Err)
    }

    fn visit(&mut self, state: u32) -> Result<Option<Ending>, SearchEnd> {
        let (design, (sites, rest)) = (self.space.design, self.state(state));
        let (sites, waits) = (sites.to_vec(), rest.owed != 0 || rest.calls != 0);
        let (is_due, rests) = (self.is_tolerated(&sites), self.space.sites.rest(&sites));
        if is_due && rests {
            self.met.due |= design.properties.at_rest();
        }
        if is_due && rests && waits {
            return Ok(Some(Ending::Rest));
        }
        let misses_update = self.misses_update(&sites, rest);
        self.met.has_read |= misses_update.is_some();
        if rest.reply == DIFFERS || misses_update == Some(true) {
            return Ok(Some(if rests { Ending::Rest } else { Ending::Late }));
        }
        let look = self.space.look(&sites, rest.history, 0).0;
        if look == Look::Broken && self.reports_invariants {
            return Err(SearchEnd::Broken);
        }
        let can_come_due = design.properties.all.len() as u32
            > design.properties.at_start().count_ones()
            || design.object.has_clients();
        let is_open = if rest.is_probed() { rest.calls != 0 } else { waits || can_come_due };
        let (mut moves, mut edges) = (vec![], vec![]);
        if look != Look::Open {
            self.visited.pruned += 1;
        } else if is_open {
            self.space.moves(&sites, rest.history, rest.timetable, &mut moves);
            let requests = self.space.histories.all[rest.history as usize].requests as usize;
            if !rest.is_probed() && requests < self.allowance.requests {
                self.space.requests(&sites, rest.history, &mut moves);
            }
            self.space.trouble().map_or(Ok(()), Err)?;
            let matters =
                is_due && (waits || design.must_answer() || design.properties.for_good() != 0);
            for choice in moves {
                edges.extend(self.follow(&sites, rest, choice).filter(|_| matters));
            }
            if is_due && rests && !rest.is_probed() && design.must_answer() {
                self.probe(&sites, Rest { faults: PROBING, ..rest });
            }
        } else if rest.faults == PROBING
            && rest.reply != 0
            && design.fuzzer.consistency == Consistency::Eventual
        {
            self.probe(&sites, Rest { faults: COMPARING, ..rest });
        }
        self.edges.push(edges);
        self.space.trouble().map_or(Ok(None), Err)
    }

    /// Whether the first probe is a read whose reply misses an acknowledged update.
    fn misses_update(&self, sites: &[u32], rest: Rest) -> Option<bool> {
        let space = &self.space;
        let are_all_up = || sites.iter().all(|site| space.sites.node(*site).is_up);
        if rest.faults != PROBING
            || rest.reply == 0
            || !space.design.must_show_updates(are_all_up())
        {
            return None;
        }
        let ledger = &space.histories.all[rest.history as usize].ledger;
        // A state does not remember when its nodes have crashed.
        let crashes = (self.allowance.crashes == 0).then_some(&[][..]);
        match space.sites.reactions.stimuli[rest.read as usize - 1].action {
            Action::Request { request, .. } => {
                space.design.object.misses_update(ledger, request, crashes)
            }
            _ => None,
        }
    }

    /// Adds the states after each request that can be this probe.
    pub fn probe(&mut self, sites: &[u32], rest: Rest) {
        let (design, mut moves) = (self.space.design, vec![]);
        self.space.requests(sites, rest.history, &mut moves);
        self.met.has_probed = true;
        for choice in moves {
            let call = |stimulus: u32| match &self.space.sites.reactions.stimuli[stimulus as usize]
                .action
            {
                Action::Request { call, .. } => Some(call),
                _ => None,
            };
            let own = call(choice.1.stimulus);
            let is_judged =
                design.fuzzer.consistency == Consistency::Eventual || design.fuzzer.keeps_updates;
            let is_read = is_judged && own.is_some_and(|it| design.object.is_read(it));
            let is_same = || own.map(|it| it.bytes()) == call(rest.read - 1).map(|it| it.bytes());
            if rest.faults == PROBING || is_same() {
                let read = if is_read { choice.1.stimulus + 1 } else { 0 };
                self.follow(sites, Rest { read, ..rest }, choice);
            }
        }
    }

    /// Adds the state after a move, if the move is allowed. Returns its edge if it is fair.
    pub fn follow(
        &mut self,
        sites: &[u32],
        rest: Rest,
        (node, it, history): Choice,
    ) -> Option<Edge> {
        let (reactions, mut rest) = (&self.space.sites.reactions, Rest { history, ..rest });
        let reaction = &reactions.all[it.reaction as usize];
        let (crashes, is_random) = (reaction.crashes, reaction.is_random);
        let is_up = self.space.sites.node(sites[node]).is_up;
        let is_fault =
            matches!(it.kind, Kind::Repeat | Kind::EarlyTimer) || it.kind == Kind::Lose && is_up;
        let faults = crashes + u32::from(is_fault);
        let is_fair = faults == 0 && matches!(it.kind, Kind::Receive | Kind::Timer);
        let is_request =
            matches!(reactions.stimuli[it.stimulus as usize].action, Action::Request { .. });
        let is_possible = match rest.is_probed() {
            _ if it.kind == Kind::EarlyTimer && self.space.network.timers_wait => false,
            true => is_fair || is_request && faults == 0,
            false => (rest.crashes + crashes) as usize <= self.allowance.crashes,
        };
        if !is_possible {
            return None;
        }
        if rest.is_probed() {
            rest.crashes = 0;
        } else if (rest.faults + faults) as usize <= self.allowance.faults {
            (rest.crashes, rest.faults) = (rest.crashes + crashes, rest.faults + faults);
        } else {
            self.visited.is_bounded = true;
            return None;
        }
        if reaction.fails {
            let failed = (self.visited.tree.last.0, it.reaction);
            self.failed = self.failed.or(self.reports_invariants.then_some(failed));
            return None;
        }
        self.note_answers(&mut rest, it, is_request);
        let mut next = sites.to_vec();
        self.space.apply(&mut next, (&mut rest.history, &mut rest.timetable), node, it);
        let is_last = rest.crashes as usize == self.allowance.crashes
            || rest.faults as usize >= self.allowance.faults;
        if is_last && (faults > 0 || is_request) {
            self.space.end_crashes(&mut next);
        }
        let marks = self.space.look(&next, rest.history, 0).1;
        self.met.due |= marks.raised & !self.space.design.properties.at_rest();
        next.extend(Rest { owed: marks.owed(rest.owed), ..rest }.words());
        let (to, _) = self.visited.reaches(&next, it.reaction);
        is_fair.then_some(Edge { to, step: it.reaction, is_random })
    }

    /// Brings the requests that must be answered, and the reply to a read, up to date.
    fn note_answers(&mut self, rest: &mut Rest, it: Move, is_request: bool) {
        let reactions = &self.space.sites.reactions;
        let reaction @ Reaction { answers, crashes, .. } = &reactions.all[it.reaction as usize];
        let is_owed = is_request && (rest.is_probed() || self.space.design.answers_every_call);
        if !is_owed && (rest.calls == 0 || *crashes == 0 && answers.is_empty()) {
            return;
        }
        let mut calls = self.lists.get(rest.calls).to_vec();
        calls.extend(is_owed.then_some(it.stimulus));
        let read = rest.read.checked_sub(1).filter(|read| calls.contains(read));
        if let Some(Action::Request { request, .. }) =
            read.map(|it| &reactions.stimuli[it as usize].action)
            && let Some((_, Some(reply))) = answers.iter().find(|it| it.0 == *request)
        {
            let reply = self.replies.number(&[&[0], &reply.bytes()[..]].concat()).0;

            self.met.has_compared |= rest.faults == COMPARING;
            rest.reply =
                if rest.faults == PROBING || reply == rest.reply { reply } else { DIFFERS };
        }
        calls.retain(|call| reactions.leaves_open(*call, reaction));
        calls.sort_unstable();
        rest.calls = self.lists.number(&calls).0;
    }
}

/// The tasks are the messages in flight and the timers that are set, each as its stimulus.
impl Graph for Stalls<'_, '_> {
    fn states(&self) -> usize {
        self.visited.len()
    }

    fn edges(&self, state: u32) -> &[Edge] {
        self.edges.of(state)
    }

    fn tasks(&self, state: u32) -> Vec<u32> {
        self.state(state).0.iter().flat_map(|site| self.space.sites.tasks(*site)).collect()
    }

    fn serves(&self, edge: Edge, task: u32) -> bool {
        let reaction = &self.space.sites.reactions.all[edge.step as usize];
        reaction.stimulus == task || reaction.timers.contains(&task)
    }
}
