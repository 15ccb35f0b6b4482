//! The states of a system, as all of its searches share them. A state has a site for each node.

use super::deadlines::{Deadlines, Due};
use super::histories::Histories;
use super::memories::Memories;
use super::network::Network;
use super::result::SearchEnd;
use super::sites::{Kind, Move, Sites};
use super::tables::{Slices, Span};
use crate::actor::{Condition, Design, Goal, Node, Nodes, States};
use crate::guarantees::Marks;
use crate::replay::{Action, Fate, World};
use pillars_core::deadline::Deadline;
use std::collections::BTreeMap;

/// The most messages that one move may cause through eager reactions.
const FLOOD: usize = 5_000;

/// A move, with its node and the history that it begins with.
pub(super) type Choice = (usize, Move, u32);

/// What the conditions say about a state.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Look {
    Open,
    Pruned,
    Goal,
    Broken,
}

/// When a search gives up.
#[derive(Clone, Copy)]
pub(super) struct Limits {
    pub states: usize,
    /// The most [effort](Space::effort) of all searches so far.
    pub effort: usize,
    pub memory: usize,
    pub depth: usize,
    /// Whether it goes on from only one of the states in which the nodes' memories are the same.
    pub is_coarse: bool,
    /// Whether it is [narrow](crate::check::actors::narrow).
    pub is_narrow: bool,
    pub deadline: Deadline,
}

pub(super) struct Space<'a> {
    pub design: &'a Design,
    pub network: Network,
    pub sites: Sites<'a>,
    pub histories: Histories<'a>,
    pub memories: Memories,
    deadlines: Deadlines,
    prunes: &'a [Condition],
    goal: Option<&'a Goal>,
    /// The memories of all nodes, with what the conditions see of the history and the number of further crashes, and what
    /// they say about each such view.
    views: Slices<u32>,
    looks: Vec<(Look, Marks)>,
    /// Each node while it is down, the nodes whose crashes have ended a search, and the number of such sets that were tried.
    crashed: Vec<Node>,
    pub last_crashes: Vec<usize>,
    tried: usize,
    /// The `sometimes` conditions that have held.
    pub sighted: u32,
    /// Whether the network has been empty, if timers know that.
    pub has_been_quiet: bool,
    scratch: Vec<u32>,
    pending: Vec<Span>,
    is_flooded: bool,
}

impl<'a> Space<'a> {
    pub fn new(
        design: &'a Design,
        network: Network,
        prunes: &'a [Condition],
        goal: Option<&'a Goal>,
    ) -> Self {
        Self {
            design,
            network,
            sites: Sites::new(design, network),
            histories: Histories::new(design),
            memories: Memories::default(),
            deadlines: Deadlines::default(),
            prunes,
            goal,
            views: Slices::default(),
            looks: vec![],
            crashed: design.nodes(),
            last_crashes: vec![],
            tried: 0,
            sighted: 0,
            has_been_quiet: false,
            scratch: vec![],
            pending: vec![],
            is_flooded: false,
        }
    }

    /// The work of the reader's code and of the checker of histories, as the number of states that would take as long.
    pub fn effort(&self) -> usize {
        let checks = self.histories.effort() + self.memories.effort();
        2 * self.sites.reactions.all.len() + checks + self.tried / 2
    }

    /// Whether a condition can tell a node that is down from one that is silent.
    pub fn sees_crashes(&self) -> bool {
        let Design { invariants, properties, .. } = self.design;
        !invariants.is_empty() || !properties.sometimes.is_empty() || self.goal.is_some()
    }

    /// The state of each node of a world, and the messages that can still be received.
    pub fn contents(&mut self, world: &World, may_crash: bool) -> (Vec<u32>, Vec<u32>) {
        let Network { keeps, is_exact, restarts, .. } = self.network;
        let reactions = &mut self.sites.reactions;
        let may_crash = |node: usize| {
            may_crash && (is_exact || restarts) && !world.design.policy.spared.contains(&node)
        };
        let is_quiet = world.is_quiet();
        self.has_been_quiet |= is_quiet;
        let local = |(at, node): (usize, &Node)| {
            let mut node = node.clone();
            if is_quiet {
                node.let_time_pass();
            }
            reactions.local(node, may_crash(at))
        };
        let locals = world.nodes.iter().enumerate().map(local).collect();
        let letters = world.letters.iter();
        let letters = letters.filter(|it| it.is_in_flight() || keeps && it.fate == Fate::Received);
        let messages = letters.map(|it| {
            reactions
                .stimulus(it.to, Action::Receive { from: it.from, message: it.message.clone() })
        });
        (locals, messages.collect())
    }

    /// The sites of a world, followed by its history and its timetable.
    pub fn root(&mut self, world: &World, may_crash: bool) -> Vec<u32> {
        let (locals, messages) = self.contents(world, may_crash);
        let mut state: Vec<u32> = locals.iter().map(|local| self.sites.site(&[*local])).collect();
        let sent = Span::of(&mut self.sites.sent, messages);
        self.deliver(&mut state, sent);
        state.push(self.histories.number(world.ledger.clone(), false));
        state.push(if self.network.has_deadlines { self.deadlines.of(world) } else { 0 });
        state
    }

    /// Puts messages into their inboxes, and then those of the eager reactions to them.
    #[inline]
    fn deliver(&mut self, sites: &mut [u32], sent: Span) {
        self.pending.push(sent);
        let mut count = 0;
        while let Some(sent) = self.pending.pop() {
            for at in sent.indices() {
                let message = self.sites.sent[at];
                let to = self.sites.reactions.stimuli[message as usize].node;
                let (site, more) = self.sites.with_message(sites[to], message);
                count += usize::from(site != sites[to]);
                sites[to] = site;
                if !more.indices().is_empty() {
                    self.pending.push(more);
                }
                if count > FLOOD {
                    self.is_flooded = true;
                    return self.pending.clear();
                }
            }
        }
    }

    /// Changes the sites, the history and the timetable by a move of a node.
    #[inline]
    pub fn apply(
        &mut self,
        sites: &mut [u32],
        (history, timetable): (&mut u32, &mut u32),
        node: usize,
        it: Move,
    ) {
        let Network { has_rounds, has_deadlines, .. } = self.network;
        if has_rounds && it.is_timeout() {
            sites.iter_mut().for_each(|site| *site = self.sites.without_lost(*site));
        }
        *history = self.histories.after(*history, it.reaction, &self.sites.reactions);
        if has_deadlines {
            *timetable = self.deadlines.after(*timetable, it.reaction, &self.sites.reactions);
        }
        let (site, sent) = self.sites.after(sites[node], it);
        sites[node] = site;
        self.deliver(sites, sent);
        if has_rounds && self.is_quiet(sites) {
            sites.iter_mut().for_each(|site| *site = self.sites.after_time(*site));
            self.has_been_quiet = true;
            if has_deadlines {
                *timetable = self.deadlines.after_time(*timetable);
            }
        }
    }

    pub fn is_quiet(&self, sites: &[u32]) -> bool {
        sites.iter().all(|site| self.sites.is_quiet(*site))
    }

    /// Forgets the disks, because no node will crash any more.
    pub fn end_crashes(&mut self, sites: &mut [u32]) {
        for node in 0..sites.len() {
            let (site, sent) = self.sites.without_disk(sites[node]);
            sites[node] = site;
            self.deliver(sites, sent);
        }
    }

    /// The moves of the nodes.
    #[inline]
    pub fn moves(&mut self, sites: &[u32], history: u32, timetable: u32, moves: &mut Vec<Choice>) {
        for (node, site) in sites.iter().enumerate() {
            let span = self.sites.moves(*site, node);
            moves.extend(self.sites.moves[span.indices()].iter().map(|it| (node, *it, history)));
        }
        if self.network.is_exact {
            moves.retain(|(node, it, _)| match it.kind {
                Kind::CutOff => !self.sites.node(sites[self.sites.sender(it.stimulus)]).is_up,
                _ => !self.sites.adds_only_copies(sites, *node, *it),
            });
            self.limit_crashes(sites, moves);
        }
        if self.network.has_deadlines {
            self.apply_deadlines(sites, timetable, moves);
        }
    }

    fn limit_crashes(&self, sites: &[u32], moves: &mut Vec<Choice>) {
        let down = || sites.iter().filter(|site| !self.sites.node(**site).is_up).count();
        if self.design.fuzzer.most_down.is_some() && !self.design.may_crash_beside(down()) {
            moves.retain(|(_, it, _)| self.sites.reactions.all[it.reaction as usize].crashes == 0);
        }
    }

    /// Marks the timers that are not due as early. In a system that is synchronous only in the end, so is one that would
    /// have to fall by chance into the moment in which messages are in flight.
    fn apply_deadlines(&mut self, sites: &[u32], timetable: u32, moves: &mut Vec<Choice>) {
        if self.deadlines.holds_messages(timetable) {
            moves.retain(|(_, it, _)| !matches!(it.kind, Kind::Receive | Kind::Repeat));
        }
        let may_coincide = self.network.timers_wait || self.is_quiet(sites);
        for (_, it, _) in moves.iter_mut().filter(|it| it.1.kind == Kind::Timer) {
            let due = self.deadlines.due(timetable, it.stimulus, &self.sites.reactions);
            if due == Due::No || due == Due::Perhaps && !may_coincide {
                it.kind = Kind::EarlyTimer;
            }
        }
    }

    /// The moves in which a node gets a new request.
    pub fn requests(&mut self, sites: &[u32], history: u32, moves: &mut Vec<Choice>) {
        for at in self.histories.next(history, &mut self.sites.reactions).indices() {
            let (stimulus, history) = self.histories.requests[at];
            let node = self.sites.reactions.stimuli[stimulus as usize].node;
            if self.sites.node(sites[node]).is_up {
                let local = self.sites.local(sites[node]);
                let reactions = self.sites.reactions.of(local, stimulus).indices();
                let of = |it| Move { stimulus, reaction: it as u32, kind: Kind::Outside };
                moves.extend(reactions.map(|reaction| (node, of(reaction), history)));
            }
        }
        self.limit_crashes(sites, moves);
    }

    /// What the conditions say about a state. If crashes are not steps of their own, they also see it after up to
    /// `crashes` nodes have crashed: a node that crashes earlier and stays down is as good as silent until then.
    #[inline]
    pub fn look(&mut self, sites: &[u32], history: u32, crashes: usize) -> (Look, Marks) {
        let known = &self.histories.all[history as usize];
        if !known.is_consistent {
            return (Look::Broken, Marks::default());
        }
        let has_logs = self.sites.reactions.has_logs;
        let has_others = has_logs || !self.prunes.is_empty() || !self.design.properties.is_empty();
        if !self.sees_crashes() && !has_others {
            return (Look::Open, Marks::default());
        }
        let crashes = if self.sees_crashes() && !self.network.is_exact { crashes } else { 0 };
        let memories = sites.iter().map(|site| self.sites.memory_of(*site));
        let sees_history = self.goal.is_some_and(|goal| goal.sees_history);
        let seen = if sees_history { history } else { known.answered };
        self.scratch.clear();
        self.scratch.extend(memories.chain([seen, crashes.min(sites.len()) as u32]));
        let (view, is_new) = self.views.number(&self.scratch);
        if is_new {
            let look = self.first_look(sites, history, crashes);
            self.looks.push(look);
        }
        self.looks[view as usize]
    }

    fn first_look(&mut self, sites: &[u32], history: u32, crashes: usize) -> (Look, Marks) {
        let ledger = &self.histories.all[history as usize].ledger;
        let (design, goal, crashed) = (self.design, self.goal, &self.crashed);
        let nodes: Vec<&Node> = sites.iter().map(|site| self.sites.node(*site)).collect();
        let mut sighted = 0;
        let mut judge = |states: &States| {
            if design.invariants.iter().any(|(_, holds)| !holds(states)) {
                return (Look::Broken, Marks::default());
            }
            let marks = design.marks(states);
            sighted |= marks.sighted;
            let is_reached = goal.is_some_and(|goal| (goal.is_reached)(states, ledger));
            (if is_reached { Look::Goal } else { Look::Open }, marks)
        };
        let states = States { nodes: Nodes::Gathered(&nodes), answered: ledger.answered };
        let (mut look, marks) = judge(&states);
        if self.sites.reactions.has_logs && logs_conflict(design, &states) {
            look = Look::Broken;
        }
        let is_pruned = look == Look::Open && self.prunes.iter().any(|prune| prune(&states));
        let may_crash = |node: &usize| nodes[*node].is_up && !design.policy.spared.contains(node);
        let down = nodes.iter().filter(|node| !node.is_up).count();
        let may_grow =
            |set: &Vec<usize>| set.len() < crashes && design.may_crash_beside(down + set.len());
        // Smaller sets of nodes come first. Each is extended only by nodes with higher numbers.
        let mut sets = std::collections::VecDeque::from([vec![]]);
        while let Some(set) = sets.pop_front().filter(|it| look == Look::Open && may_grow(it)) {
            for node in (set.last().map_or(0, |last| last + 1)..nodes.len()).filter(may_crash) {
                pillars_core::interrupt::tick();
                let down = [&set[..], &[node]].concat();
                let mut after = nodes.clone();
                down.iter().for_each(|it| after[*it] = &crashed[*it]);
                let states = States { nodes: Nodes::Gathered(&after), ..states };
                (look, self.tried) = (judge(&states).0, self.tried + 1);
                if look != Look::Open {
                    self.last_crashes = down;
                    break;
                }
                sets.push_back(down);
            }
        }
        self.sighted |= sighted;
        (if is_pruned && look == Look::Open { Look::Pruned } else { look }, marks)
    }

    /// The reason to stop that the last handlers have given, if they have given one.
    #[inline]
    pub fn trouble(&self) -> Option<SearchEnd> {
        let failure = self.sites.reactions.failure.as_ref().map(|_| SearchEnd::Broken);
        failure.or(self.is_flooded.then_some(SearchEnd::Flood))
    }

    /// The limit that a search has reached, if it has. Its own tables take so many bytes.
    pub fn limit(&self, bytes: usize, limits: Limits) -> Option<SearchEnd> {
        pillars_core::interrupt::tick();
        let tables = self.histories.memory() + self.deadlines.memory() + self.views.memory();
        let memory = bytes + self.sites.memory() + self.memories.memory() + tables;
        // Tables that grow take half as much again for a while.
        let end = (memory + memory / 2 > limits.memory).then_some(SearchEnd::Memory);
        end.or((self.effort() > limits.effort).then_some(SearchEnd::States))
            .or(limits.deadline.has_passed().then_some(SearchEnd::Time))
    }
}

/// Whether two nodes of one role have committed entries of different terms at one index.
fn logs_conflict(design: &Design, states: &States) -> bool {
    design.roles.0.iter().any(|(_, nodes)| {
        let mut terms = BTreeMap::new();
        nodes.clone().filter_map(|node| states.nodes.get(node)).filter(|node| node.is_up).any(
            |node| {
                let (compacted, entries) = node.program.log();
                let mut committed =
                    (compacted..).zip(entries).filter(|(_, entry)| entry.is_committed);
                committed
                    .any(|(index, entry)| *terms.entry(index).or_insert(entry.term) != entry.term)
            },
        )
    })
}
