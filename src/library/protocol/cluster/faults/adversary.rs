//! The adversary of swarm testing. It decides the fate of every message, and strikes at telling moments: when a node sends
//! a kind of message that it has not sent for a while, answers a client, waits for its disk, or restarts.
//! Its times are in the units of the scenario's pace.

use super::Target;
use super::archive::{Archive, Envelope};
use super::scenes::{Cue, Plot, Scene};
use super::swarm::{Swarm, log_uniform};
use crate::cluster::audit::Audit;
use crate::cluster::turn::{Input, SYNC};
use pillars_core::sim::Rng;

/// A kind of message is news if its sender has not sent that kind for so long.
const NEWS: f64 = 60.0;

/// The number of times that an old message may be repeated.
const ECHOES: u32 = 50;

/// The time after the other faults at which old messages arrive once more.
const FINALE: f64 = 250.0;

/// Makes up for rounding, so that the time has come when the adversary wakes.
const MARGIN: f64 = 1e-6;

/// What the adversary asks of the simulation.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Order {
    Deliver(Envelope),
    /// A node crashes after some time, and is down for some time.
    Crash {
        node: usize,
        after: f64,
        lasts: f64,
    },
    Pause {
        node: usize,
        lasts: f64,
    },
    Ask {
        client: usize,
        reads: Option<bool>,
        after: f64,
    },
    /// The adversary wants to react again after some time.
    Wake(f64),
}

/// What a node has done in a step, apart from sending.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NodeStep {
    pub node: usize,
    pub has_answered: bool,
    pub begins_sync: bool,
}

#[derive(Debug)]
pub(crate) struct SwarmAdversary<'a> {
    target: Target,
    swarm: &'a Swarm,
    /// The time at which the faults end.
    until: f64,
    random: Rng,
    /// The role in which leaders are elected.
    pub role: usize,
    plot: Plot,
    scene: Scene,
    /// The times at which the scene ends, a client is made to ask, old messages arrive, and the adversary is woken.
    ends_at: f64,
    asks_at: f64,
    echoes_at: f64,
    wakes_at: f64,
    /// The time before which no reply is followed by another request. Nodes that answer at once would be asked without end.
    checks_at: f64,
    /// Whether closed links hold their messages back in this scene, and the kind of message that no link carries.
    holds: bool,
    censored: Option<u64>,
    /// What the node that takes the current step handles.
    pub input: Input,
    /// The pairs of a candidate and a node that has responded to it in this scene.
    votes: Vec<(usize, usize)>,
    held: Vec<Envelope>,
    archive: Archive,
    /// For each node, the kinds of message that it has sent, each with the latest time.
    kinds: Vec<Vec<(u64, f64)>>,
    /// The receivers of the messages of the current step, and whether one of these is news.
    receivers: Vec<usize>,
    has_news: bool,
    stale_elections: u32,
    /// The number of further votes after each of which a new leader is asked to write at once.
    early_writes: usize,
    /// The number of requests that the adversary has asked of each node's clients.
    asked: Vec<usize>,
    /// The nodes that have crashed, if they cannot restart.
    dead: Vec<usize>,
    is_over: bool,
    pub orders: Vec<Order>,
}

impl<'a> SwarmAdversary<'a> {
    pub fn new(target: Target, swarm: &'a Swarm, run: u64) -> Self {
        let mut random = Rng::new(target.seed, run, "saboteur");
        let exposed: Vec<usize> =
            (0..target.nodes).filter(|node| !target.spared.contains(node)).collect();
        let (role, group) = target.role_of(exposed[random.below(exposed.len())]);
        let mut plot = Plot::new(target.nodes, group, Rng::new(target.seed, run, "plot"));
        let drift = |node: &usize| target.drifts[*node];
        let slowest = plot.group.clone().min_by(|a, b| drift(a).total_cmp(&drift(b)));
        plot.slowest = slowest.filter(|node| drift(node) < 0.0);
        if swarm.has_outcast && plot.group.len() >= 4 {
            plot.outcast = Some(plot.group.start + random.below(plot.group.len()));
        }
        Self {
            swarm,
            until: target.until,
            random,
            role,
            scene: plot.calm(0.0),
            plot,
            ends_at: 0.0,
            asks_at: f64::INFINITY,
            echoes_at: if swarm.echoes > 0.0 { 0.0 } else { f64::INFINITY },
            wakes_at: 0.0,
            checks_at: 0.0,
            holds: false,
            censored: None,
            votes: vec![],
            input: Input::Start,
            held: vec![],
            archive: Archive::new(target.nodes),
            kinds: vec![vec![]; target.nodes],
            receivers: vec![],
            has_news: false,
            stale_elections: swarm.stale_elections,
            early_writes: 0,
            asked: vec![0; target.nodes],
            dead: vec![],
            is_over: false,
            orders: vec![],
            target,
        }
    }

    fn chance(&mut self, probability: f64) -> bool {
        probability > 0.0 && self.random.uniform() < probability
    }

    /// Whether a fault with this probability strikes now.
    fn strikes(&mut self, probability: f64) -> bool {
        !self.scene.is_coup && self.chance(probability)
    }

    fn is_open(&self, from: usize, to: usize) -> bool {
        self.scene.open[from * self.target.nodes + to]
    }

    fn carries(&self, envelope: &Envelope) -> bool {
        self.is_open(envelope.from, envelope.to) && self.censored != Some(envelope.kind)
    }

    /// Whether a message in flight is lost.
    pub fn drops(&self, from: usize, to: usize) -> bool {
        self.scene.is_coup && self.swarm.cuts && !self.is_open(from, to)
    }

    /// Whether a message of the current step to this node is a response. One that follows a sync is taken for one.
    const fn responds_to(&self, node: usize) -> bool {
        match self.input {
            Input::Message { from, .. } => from == node,
            input => matches!(input, Input::Timer(SYNC)),
        }
    }

    /// The factor by which a sync is slower now.
    pub fn disk(&self) -> f64 {
        if self.is_over || self.scene.is_coup { 1.0 } else { self.swarm.disk }
    }

    /// The time by which the next message is slower than usual.
    pub fn lag(&mut self) -> f64 {
        let lags = !self.is_over && self.strikes(self.swarm.lagging);
        if lags { log_uniform(3.0, 60.0, &mut self.random) } else { 0.0 }
    }

    /// Decides the fate of a message. Returns the number of copies that leave now, and of those that may arrive later.
    pub fn route(&mut self, envelope: Envelope, now: f64) -> (u32, u32) {
        self.receivers.push(envelope.to);
        if self.is_over {
            return (1, 0);
        }
        let kinds = &mut self.kinds[envelope.from];
        match kinds.iter_mut().find(|(kind, _)| *kind == envelope.kind) {
            Some((_, sent)) => self.has_news |= now - std::mem::replace(sent, now) > NEWS,
            None => {
                kinds.push((envelope.kind, now));
                self.has_news = true;
            }
        }
        let (copies, mut later) = match self.carries(&envelope) {
            true if self.strikes(self.swarm.loss) => (0, 0),
            true => (1 + u32::from(self.strikes(self.swarm.duplication)), 0),
            false if self.holds => {
                self.held.push(envelope);
                (0, 1)
            }
            false => (0, 0),
        };
        let echoes = if self.swarm.repeats { ECHOES } else { u32::from(copies + later == 0) };
        if self.swarm.echoes > 0.0
            && echoes > 0
            && self.archive.offers(envelope, echoes, self.has_news, &mut self.random)
        {
            later += echoes;
        }
        (copies, later)
    }

    /// Whether the adversary would use a chance to elect a node that lacks a committed entry.
    pub fn plans_stale_election(&self) -> bool {
        self.stale_elections > 0 && !self.scene.is_coup && !self.is_over
    }

    /// Reacts to a change of a node's log.
    pub fn on_log_change(&mut self, audit: &Audit, node: usize, now: f64) {
        if self.is_over || !self.plot.group.contains(&node) {
            return;
        }
        let first = self.plot.group.start;
        let before = self.plot.tips[node - first];
        self.plot.tips.iter_mut().enumerate().for_each(|(member, tip)| *tip = audit.tip(member));
        if self.plans_stale_election()
            && let Some(stale_node) = audit.stale_node()
        {
            self.stale_elections -= 1;
            let scene = self.plot.stale_election(first + stale_node);
            self.begin_scene(scene, now);
        } else if matches!(self.scene.cue, Cue::Responses(_))
            && self.scene.leads.contains(&node)
            && self.plot.tips.iter().filter(|tip| tip.0 >= self.plot.tips[node - first].0).count()
                == 1
            && self.plot.tips[node - first].0 > before.0
        {
            // Only a leader creates the first entry of a term.
            let scene = self.plot.next(&self.scene, Some(node), self.swarm);
            self.begin_scene(scene, now);
        } else if self.scene.cue == Cue::Entry
            && self.scene.leads.contains(&node)
            && before != self.plot.tips[node - first]
        {
            self.ends_at = now;
        }
    }

    /// Reacts to a step of a node, after its messages have been routed.
    pub fn on_step(&mut self, node_step: NodeStep, now: f64) {
        let (node, input, swarm) = (node_step.node, self.input, self.swarm);
        let (winner, is_broadcast) = (self.count_response(node), self.receivers.len() > 1);
        self.receivers.clear();
        if self.is_over {
            return;
        }
        let has_news = std::mem::take(&mut self.has_news);
        let has_restarted = matches!(input, Input::Restart { .. });
        if has_news || has_restarted || node_step.has_answered {
            if self.strikes(swarm.echoes) {
                // A broadcast of news asks for responses, which old ones may pass for.
                (0..if has_news && is_broadcast { 3 } else { 1 })
                    .for_each(|_| self.repeat_old_messages(node));
            }
            // A crash after a response may undo a promise. Most other crashes only hold up the run.
            let weight =
                if has_restarted || is_broadcast && !node_step.has_answered { 0.25 } else { 1.0 };
            if self.strikes(swarm.reply_crashes * weight) {
                self.order_crash(node, 0.0, now);
            }
            if self.strikes(swarm.pauses) {
                let lasts = log_uniform(10.0, 500.0, &mut self.random).min(self.until - now);
                self.orders.push(Order::Pause { node, lasts });
            }
        } else if is_broadcast && self.strikes(swarm.echoes * 0.05) {
            self.repeat_old_messages(node);
        }
        if has_news && is_broadcast && self.scene.cue == Cue::News(node) {
            self.ends_at = now;
        }
        if node_step.begins_sync && self.strikes(swarm.sync_crashes) {
            let after = self.target.sync * swarm.disk * self.random.uniform();
            self.order_crash(node, after, now);
        }
        if node_step.has_answered {
            if now >= self.checks_at {
                self.checks_at = now + 5.0;
                self.query_old_leader(node);
            }
            if self.scene.cue == Cue::Reply {
                self.ends_at = now;
            }
        }
        if self.scene.leads == [node]
            && matches!(input, Input::Message { from, .. } if from != node)
            && self.early_writes > 0
        {
            self.early_writes -= 1;
            self.order_request(node, Some(false), 0.0);
        }
        if winner.is_some() {
            let scene = self.plot.next(&self.scene, winner, swarm);
            self.begin_scene(scene, now);
            self.early_writes = if self.scene.is_hasty { self.plot.group.len() / 2 } else { 0 };
        }
        self.on_wake(now);
    }

    /// Counts a node's response to a candidate, and returns the candidate if it now has enough.
    fn count_response(&mut self, node: usize) -> Option<usize> {
        let (Cue::Responses(needed), &[to]) = (self.scene.cue, &self.receivers[..]) else {
            return None;
        };
        if !self.responds_to(to)
            || !self.scene.leads.contains(&to)
            || !self.is_open(node, to)
            || self.votes.contains(&(to, node))
        {
            return None;
        }
        self.votes.push((to, node));
        (self.votes.iter().filter(|it| it.0 == to).count() >= needed).then_some(to)
    }

    /// After a reply, an earlier leader is asked too, because it may not know of what the reply has confirmed.
    fn query_old_leader(&mut self, node: usize) {
        let earlier = self.plot.leaders.iter().rev().take(3).find(|it| **it != node).copied();
        if let Some(earlier) = earlier
            && (self.scene.is_hasty || self.chance(0.3 * self.swarm.asking))
        {
            let has_echoes = self.strikes(self.swarm.echoes);
            if has_echoes {
                (0..3).for_each(|_| self.repeat_old_messages(earlier));
            }
            let after = if has_echoes { 8.0 } else { 0.0 };
            self.order_request(earlier, Some(true), after);
        }
    }

    /// Does what is due at this time.
    pub fn on_wake(&mut self, now: f64) {
        if self.is_over {
            // What the last old messages do is not covered up by later requests.
            if now >= self.echoes_at {
                let Self { archive, random, orders, .. } = self;
                archive.empties(random, |envelope| orders.push(Order::Deliver(envelope)));
                self.echoes_at = f64::INFINITY;
            }
            return;
        }
        if now >= self.until {
            if self.swarm.echoes > 0.0 {
                self.echoes_at = now + FINALE;
                self.orders.push(Order::Wake(FINALE + MARGIN));
            }
            (self.is_over, self.scene) = (true, self.plot.calm(f64::INFINITY));
            return self.orders.extend(self.held.drain(..).map(Order::Deliver));
        }
        if now >= self.ends_at {
            let scene = self.plot.next(&self.scene, None, self.swarm);
            self.begin_scene(scene, now);
        }
        if now >= self.asks_at {
            let node = self.target(if self.scene.is_hasty { 1.0 } else { self.swarm.focus });
            self.order_request(node, self.scene.is_hasty.then_some(false), 0.0);
            self.asks_at = now + self.scene.asks * self.random.exponential();
        }
        if now >= self.echoes_at {
            let node = self.target(0.4);
            if !self.scene.is_coup {
                self.repeat_old_messages(node);
            }
            self.echoes_at =
                now + self.swarm.echo_gap / self.swarm.echoes * self.random.exponential();
        }
        let next = self.ends_at.min(self.asks_at).min(self.echoes_at).min(self.until);
        if next < self.wakes_at || self.wakes_at <= now {
            self.orders.push(Order::Wake(next - now + MARGIN));
            self.wakes_at = next;
        }
    }

    /// With this probability a leader or candidate of the scene, and otherwise any node.
    fn target(&mut self, probability: f64) -> usize {
        match self.scene.leads.len() {
            leads if leads > 0 && self.chance(probability) => {
                self.scene.leads[self.random.below(leads)]
            }
            _ => self.random.below(self.target.nodes),
        }
    }

    fn begin_scene(&mut self, scene: Scene, now: f64) {
        let swarm = self.swarm;
        self.ends_at = now + scene.lasts;
        self.asks_at = match scene.asks.is_finite() {
            true => now + scene.asks.min(12.0) * (0.3 + self.random.uniform()),
            false => f64::INFINITY,
        };
        self.scene = scene;
        self.votes.clear();
        self.early_writes = 0;
        self.holds = swarm.holds && (!swarm.cuts || self.strikes(swarm.holding));
        self.censored = None;
        if !matches!(self.scene.cue, Cue::Responses(_)) && self.strikes(swarm.censoring) {
            let node = self.target(0.5);
            let kinds = &self.kinds[node];
            self.censored = kinds.get(self.random.below(kinds.len())).map(|(kind, _)| *kind);
        }
        let mut held = std::mem::take(&mut self.held);
        let released = held.extract_if(.., |envelope| self.carries(envelope));
        let released: Vec<Order> = released.map(Order::Deliver).collect();
        self.orders.extend(released);
        self.held = held;
        let leader = self.plot.leaders.last().copied();
        let is_election = matches!(self.scene.cue, Cue::Responses(_));
        if let Some(leader) = leader.filter(|_| is_election && !self.scene.is_hasty)
            && self.strikes(swarm.depositions)
        {
            self.order_crash(leader, 0.0, now);
        }
        if now > 0.0 && (is_election || !self.scene.is_hasty) && self.strikes(swarm.scene_crashes) {
            if self.scene.is_hasty {
                // The voters restart, and may forget what they have promised to the leader.
                for node in self.plot.group.clone().filter(|node| Some(*node) != leader) {
                    if !self.scene.leads.contains(&node) && self.target.restarts {
                        self.orders.push(Order::Crash { node, after: 0.0, lasts: 0.5 });
                    }
                }
            } else {
                let node = self.random.below(self.target.nodes);
                self.order_crash(node, 0.0, now);
            }
        }
    }

    /// Makes the clients of a node send a request in turn, or any client if the node has none.
    fn order_request(&mut self, node: usize, reads: Option<bool>, after: f64) {
        let (clients, first) = (self.target.clients, self.target.roles[0]);
        self.asked[node] += 1;
        let client = match node < first.min(clients) {
            true => node + first * (self.asked[node] % (clients - node).div_ceil(first)),
            false => self.random.below(clients),
        };
        self.orders.push(Order::Ask { client, reads, after: after + 0.01 });
    }

    fn repeat_old_messages(&mut self, node: usize) {
        let Self { archive, random, orders, .. } = self;
        archive.takes(node, random, |envelope| orders.push(Order::Deliver(envelope)));
    }

    /// Crashes a node after some time, and in a power failure others with it.
    fn order_crash(&mut self, node: usize, after: f64, now: f64) {
        let left = self.until - now - after;
        if left <= 0.0 {
            return;
        }
        if !self.target.restarts {
            let (_, role) = self.target.role_of(node);
            let dead = self.dead.iter().filter(|it| role.contains(it)).count();
            if !self.dead.contains(&node) && (2 * (dead + 1) < role.len() || self.chance(0.05)) {
                self.dead.push(node);
                self.orders.push(Order::Crash { node, after, lasts: left });
            }
            return;
        }
        let share = match self.chance(self.swarm.power_failures) {
            true => [0.5, 1.0][self.random.below(2)],
            false => 0.0,
        };
        let longest = if self.chance(0.75) { 5.0 } else { self.swarm.tempo };
        for other in 0..self.target.nodes {
            if other == node || self.chance(share) {
                let lasts = log_uniform(1.0, longest, &mut self.random).min(left);
                self.orders.push(Order::Crash { node: other, after, lasts });
            }
        }
    }
}
