//! One search for a run without progress: a deadlock, or a fair loop, while something is owed.
//!
//! A run has a bounded number of *faults*: losses, repetitions, crashes, and timers that overtake a message. The other steps
//! of the nodes are *calm* and unbounded, and only they can be part of a loop. Whenever the nodes rest, a client may *probe*
//! them with one more request, after which all steps are calm.
//!
//! A timer cannot wait for messages that never end. One that a loop of calm steps leaves waiting therefore fires calmly.

use super::super::pledge::members;
use super::super::step::Action;
use super::super::world::World;
use super::result::SearchEnd;
use super::sites::{Kind, Move};
use super::space::{Limits, Look, Space};
use super::tables::Slices;
use super::tree::Tree;
use crate::fuzz::Liveness;
use crate::model_check::cycles::{Edge, Edges, Graph, fair_loop, neglected};

/// The most requests, faults, and crashes among the faults.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Allowance {
    pub requests: usize,
    pub faults: usize,
    pub crashes: usize,
}

/// What follows the sites in a state.
#[derive(Clone, Copy)]
struct Rest {
    history: u32,
    /// The promises that are owed, and the number of the list of requests that must be answered.
    owed: u32,
    calls: u32,
    crashes: u32,
    /// The number of faults, or [`PROBING`].
    faults: u32,
}

const PROBING: u32 = u32::MAX;

/// A run without progress.
pub(super) struct Stall {
    pub stem: Vec<u32>,
    /// The index of the probe in the stem, if there is one.
    pub probe: Option<usize>,
    /// The reactions that repeat, or none for a deadlock.
    pub cycle: Vec<u32>,
}

pub(super) struct Stalls<'s, 'a> {
    space: &'s mut Space<'a>,
    allowance: Allowance,
    nodes: usize,
    pub tree: Tree,
    /// The calm steps from the states in which something is owed.
    edges: Edges,
    lists: Slices<u32>,
    /// The promises that have come due, and whether the nodes have been probed.
    pub due: u32,
    pub has_probed: bool,
    /// Whether a broken invariant ends the search. If not, the state is pruned.
    pub reports_invariants: bool,
}

impl<'s, 'a> Stalls<'s, 'a> {
    pub fn new(space: &'s mut Space<'a>, world: &World, mut allowance: Allowance) -> Self {
        allowance.requests = allowance.requests.saturating_add(world.ledger.requests().count());
        let mut root = space.root(world, allowance.crashes > 0);
        let mut lists = Slices::default();
        lists.number(&[]);
        let open = world.calls.iter().filter(|it| it.answer.is_none()).map(|it| {
            let (client, request, call) = (it.client, it.request, it.call.clone());
            space.sites.reactions.stimulus(it.node, Action::Request { client, request, call })
        });
        root.extend([world.dues.owed, lists.number(&open.collect::<Vec<_>>()).0, 0, 0]);
        let due = world.dues.raised & !space.design.pledges.at_rest();
        let (nodes, tree, edges) = (world.nodes.len(), Tree::new(&root), Edges::default());
        let (has_probed, reports_invariants) = (false, false);
        Self { space, allowance, nodes, tree, edges, lists, due, has_probed, reports_invariants }
    }

    /// Searches, and returns a run without progress if it finds one. The tree says how the search has ended.
    pub fn search(&mut self, limits: Limits) -> Option<Stall> {
        let cycle = match self.grow(limits) {
            Ok(true) => vec![],
            Err(SearchEnd::Broken) => {
                self.tree.end = SearchEnd::Broken;
                return None;
            }
            ended => {
                self.tree.end = ended.err().unwrap_or(SearchEnd::Complete);
                let (first, cycle) = self.fair_loop()?;
                self.tree.last = (first, None);
                cycle.iter().map(|edge| edge.step).collect()
            }
        };
        let (path, is_probing) = (self.tree.path(), |state| self.state(state).1.faults == PROBING);
        let before = path.iter().take_while(|(state, _)| !is_probing(*state)).count();
        let probe = is_probing(self.tree.last.0).then(|| before - 1);
        Some(Stall { stem: path.iter().map(|(_, reaction)| *reaction).collect(), probe, cycle })
    }

    fn state(&self, number: u32) -> (&[u32], Rest) {
        let (sites, rest) = self.tree.states.get(number).split_at(self.nodes);
        let [history, owed, calls, crashes, faults] = [0, 1, 2, 3, 4].map(|at| rest[at]);
        (sites, Rest { history, owed, calls, crashes, faults })
    }

    /// Whether progress is promised if the nodes that are down stay down.
    fn is_tolerated(&self, sites: &[u32]) -> bool {
        let (design, is_up) =
            (self.space.design, |node: usize| self.space.sites.node(sites[node]).is_up);
        (0..self.nodes).all(is_up)
            || design.fuzzer.liveness == Liveness::WithMinorityDown
                && design.roles.have_majorities(is_up)
    }

    fn fair_loop(&self) -> Option<(u32, Vec<Edge>)> {
        // The draws of a replica are fixed, so a loop may be one that chance would end.
        if self.space.sites.reactions.has_fixed_draws {
            return None;
        }
        let loops = self.debts().filter_map(|is_owed| fair_loop(self, &is_owed));
        loops.min_by_key(|(first, _)| *first)
    }

    /// For each promise that a loop can break, whether it is owed in a state.
    fn debts(&self) -> impl Iterator<Item = impl Fn(u32) -> bool> {
        let pledges = members(self.due & !self.space.design.pledges.at_rest());
        pledges.map(Some).chain([None]).map(move |pledge| {
            move |state| {
                let rest = self.state(state).1;
                pledge.map_or(rest.calls != 0, |at| rest.owed >> at & 1 == 1)
            }
        })
    }

    /// Fires the timers that wait in vain, because a loop neglects nothing else. Returns whether there were any.
    fn fire_overdue(&mut self) -> bool {
        let loops: Vec<_> = self.debts().flat_map(|is_owed| neglected(self, &is_owed)).collect();
        let (mut has_fired, mut moves) = (false, vec![]);
        for (states, tasks) in loops {
            let stimuli = &self.space.sites.reactions.stimuli;
            if tasks.is_empty() || tasks.iter().any(|it| stimuli[*it as usize].has_message()) {
                continue;
            }
            for state in states {
                let (sites, rest) = self.state(state);
                let sites = sites.to_vec();
                self.space.moves(&sites, rest.history, &mut moves);
                self.tree.last = (state, None);
                for (node, it, _) in moves.drain(..).filter(|it| tasks.contains(&it.1.stimulus)) {
                    if self.edges(state).iter().all(|edge| edge.step != it.reaction)
                        && let Some(edge) =
                            self.follow(&sites, rest, node, Move { kind: Kind::Timer, ..it })
                    {
                        self.edges.add(state, edge);
                        has_fired = true;
                    }
                }
            }
        }
        has_fired
    }

    /// Visits the states. Returns whether the last one is a deadlock.
    fn grow(&mut self, limits: Limits) -> Result<bool, SearchEnd> {
        let (design, mut moves, mut edges) = (self.space.design, vec![], vec![]);
        let can_come_due = design.pledges.all.len() as u32 > design.pledges.at_start().count_ones()
            || design.object.has_clients();
        let mut at = 0;
        while at < self.tree.len() || self.fire_overdue() {
            if at == self.tree.len() {
                continue;
            }
            self.tree.visits(at);
            let bytes = self.tree.memory() + self.edges.memory();
            let end = (at % 64 == 0).then(|| self.space.limit(bytes, limits)).flatten();
            let end = end.or((self.tree.len() > limits.states).then_some(SearchEnd::States));
            end.or((self.tree.depth == limits.depth).then_some(SearchEnd::Depth))
                .map_or(Ok(()), Err)?;
            let (sites, rest) = self.state(at as u32);
            let (sites, waits) = (sites.to_vec(), rest.owed != 0 || rest.calls != 0);
            let (is_due, rests) = (self.is_tolerated(&sites), self.space.sites.rest(&sites));
            if is_due && rests {
                self.due |= design.pledges.at_rest();
                if waits {
                    return Ok(true);
                }
            }
            let is_settled =
                if rest.faults == PROBING { rest.calls == 0 } else { !waits && !can_come_due };
            let look = self.space.look(&sites, rest.history, 0).0;
            if look == Look::Broken && self.reports_invariants {
                return Err(SearchEnd::Broken);
            }
            let is_open = look == Look::Open;
            self.tree.pruned += usize::from(!is_open);
            if is_open && !is_settled {
                self.space.moves(&sites, rest.history, &mut moves);
                let requests = self.space.histories.all[rest.history as usize].requests as usize;
                if rest.faults != PROBING && requests < self.allowance.requests {
                    self.space.requests(&sites, rest.history, &mut moves);
                }
                let usual = moves.len();
                if is_due && rests && rest.faults != PROBING && design.must_answer() {
                    self.space.requests(&sites, rest.history, &mut moves);
                    self.has_probed = true;
                }
                self.space.trouble().map_or(Ok(()), Err)?;
                for (index, (node, it, history)) in moves.drain(..).enumerate() {
                    let faults = if index < usual { rest.faults } else { PROBING };
                    let edge = self.follow(&sites, Rest { history, faults, ..rest }, node, it);
                    edges.extend(edge.filter(|_| waits && is_due));
                }
            }
            self.edges.push(edges.drain(..));
            at += 1;
        }
        Ok(false)
    }

    /// Adds the state after a move, if the move is allowed. Returns its edge if it is calm.
    fn follow(&mut self, sites: &[u32], mut rest: Rest, node: usize, it: Move) -> Option<Edge> {
        let reactions = &self.space.sites.reactions;
        let reaction = &reactions.all[it.reaction as usize];
        let (crashes, is_random) = (reaction.crashes, reaction.is_random);
        let is_up = self.space.sites.node(sites[node]).is_up;
        let is_fault =
            matches!(it.kind, Kind::Repeat | Kind::HastyTimer) || it.kind == Kind::Lose && is_up;
        let faults = crashes + u32::from(is_fault);
        let is_calm = faults == 0 && matches!(it.kind, Kind::Receive | Kind::Timer);
        let is_request =
            matches!(reactions.stimuli[it.stimulus as usize].action, Action::Request { .. });
        let is_possible = match rest.faults {
            _ if it.kind == Kind::HastyTimer && self.space.network.timers_wait => false,
            PROBING => is_calm || is_request && faults == 0,
            _ => (rest.crashes + crashes) as usize <= self.allowance.crashes,
        };
        if !is_possible {
            return None;
        }
        if rest.faults == PROBING {
            rest.crashes = 0;
        } else if (rest.faults + faults) as usize <= self.allowance.faults {
            (rest.crashes, rest.faults) = (rest.crashes + crashes, rest.faults + faults);
        } else {
            self.tree.is_bounded = true;
            return None;
        }
        let is_owed =
            is_request && (rest.faults == PROBING || self.space.design.answers_every_call);
        if is_owed || rest.calls != 0 && (crashes > 0 || !reaction.answers.is_empty()) {
            let mut calls = self.lists.get(rest.calls).to_vec();
            calls.extend(is_owed.then_some(it.stimulus));
            calls.retain(|call| reactions.leaves_open(*call, reaction));
            calls.sort_unstable();
            rest.calls = self.lists.number(&calls).0;
        }
        let mut next = sites.to_vec();
        self.space.apply(&mut next, &mut rest.history, node, it);
        let is_last = rest.crashes as usize == self.allowance.crashes
            || rest.faults as usize >= self.allowance.faults;
        if is_last && (faults > 0 || is_request) {
            self.space.end_crashes(&mut next);
        }
        let marks = self.space.look(&next, rest.history, 0).1;
        self.due |= marks.raised & !self.space.design.pledges.at_rest();
        next.extend([rest.history, marks.owed(rest.owed), rest.calls, rest.crashes, rest.faults]);
        let (to, _) = self.tree.reaches(&next, it.reaction);
        is_calm.then_some(Edge { to, step: it.reaction, is_random })
    }
}

/// The tasks are the messages in flight and the timers that are set, each as its stimulus.
impl Graph for Stalls<'_, '_> {
    fn states(&self) -> usize {
        self.tree.len()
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
