//! The plot of a run in swarm testing: a series of scenes, each of which closes some links.
//!
//! Many mistakes show only after several changes of the leader, each of whom has reached only a few followers. So most
//! scenes either elect a chosen node, by connecting only that node with others, or let it reign over a chosen audience.
//! The scenes need no knowledge of the protocol, and without a leader they are simply partitions.

use super::swarm::{Swarm, log_uniform, shuffled};
use crate::cluster::audit::Tip;
use pillars_core::sim::Rng;
use pillars_core::sorting::SharedSort as _;
use std::ops::Range;

/// The time after which an election is given up.
const ELECTION: f64 = 700.0;

/// What ends a scene before its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cue {
    None,
    /// So many nodes have responded to a candidate.
    Responses(usize),
    /// A client has got a reply.
    Reply,
    /// The leader's log has changed.
    Entry,
    /// This node has begun to send a new kind of message, as a candidate does.
    News(usize),
}

#[derive(Debug)]
pub(crate) struct Scene {
    /// Whether each link is open, indexed by `from * nodes + to`.
    pub open: Vec<bool>,
    /// The candidates of an election, or the leader.
    pub leads: Vec<usize>,
    pub lasts: f64,
    pub cue: Cue,
    /// The mean time between the requests that clients are made to send.
    pub asks: f64,
    /// Whether the scene exploits a weakness. Closed links then stop messages in flight, and no other fault interferes.
    pub is_coup: bool,
    /// Whether the scene replaces a leader in haste, so that its requests are writes.
    pub is_hasty: bool,
}

#[derive(Debug)]
pub(crate) struct Plot {
    nodes: usize,
    /// The nodes of the role in which leaders are elected. The links of other nodes stay open in elections and reigns.
    pub group: Range<usize>,
    /// The last term and the length of each log in the group.
    pub tips: Vec<Tip>,
    /// The node with the slowest clock, if clocks differ.
    pub slowest: Option<usize>,
    /// The node that takes no part in elections and reigns.
    pub outcast: Option<usize>,
    /// For each node, the length of its log at the end of its last reign.
    legacies: Vec<usize>,
    /// The leaders so far, the latest last.
    pub leaders: Vec<usize>,
    /// The number of scenes that the latest leader still has.
    reign: usize,
    random: Rng,
}

impl Plot {
    pub fn new(nodes: usize, group: Range<usize>, random: Rng) -> Self {
        Self {
            nodes,
            tips: vec![(0, 0); group.len()],
            group,
            slowest: None,
            outcast: None,
            legacies: vec![0; nodes],
            leaders: vec![],
            reign: 0,
            random,
        }
    }

    fn chance(&mut self, probability: f64) -> bool {
        self.random.uniform() < probability
    }

    /// A scene in which all links are open.
    pub fn calm(&self, lasts: f64) -> Scene {
        let open = vec![true; self.nodes * self.nodes];
        Scene {
            open,
            leads: vec![],
            lasts,
            cue: Cue::None,
            asks: f64::INFINITY,
            is_coup: false,
            is_hasty: false,
        }
    }

    /// The scene after `last`. `winner` is the candidate that has got its responses in that scene, if one has.
    pub fn next(&mut self, last: &Scene, winner: Option<usize>, swarm: &Swarm) -> Scene {
        if let Some(winner) = winner {
            if let Some(&leader) = self.leaders.last() {
                self.legacies[leader] = self.tip(leader).1;
            }
            self.leaders.push(winner);
            self.reign = 1 + self.random.below(swarm.reign);
            if let Some(scene) = self.after_election(last, winner, swarm) {
                return scene;
            }
        }
        let latest = self.leaders.last().copied();
        if let (Cue::News(successor), Some(leader)) = (last.cue, latest) {
            return self.election_without(leader, &[successor]);
        }
        let has_reigned =
            last.leads.first() == latest.as_ref() && !matches!(last.cue, Cue::Responses(_));
        let mut scene = match latest {
            Some(leader) if self.reign > 0 => return self.leadership(leader, swarm),
            _ if self.group.len() > 1 && self.chance(swarm.elections) => {
                return match latest {
                    Some(leader) if has_reigned && self.chance(swarm.haste) => {
                        self.hasten_election(leader)
                    }
                    _ => self.election(swarm),
                };
            }
            _ if self.nodes > 1 && self.chance(swarm.splits) => self.partition(swarm),
            _ => {
                let lasts = self.duration(swarm);
                self.calm(lasts)
            }
        };
        self.add_requests(&mut scene, swarm);
        scene
    }

    fn add_requests(&mut self, scene: &mut Scene, swarm: &Swarm) {
        if self.chance(swarm.asking) {
            scene.asks = scene.lasts / log_uniform(1.0, swarm.load, &mut self.random);
        }
    }

    /// The scene after an election, if the links stay as they are: the new leader keeps its voters, and a rival goes on
    /// with its own election.
    fn after_election(&mut self, last: &Scene, winner: usize, swarm: &Swarm) -> Option<Scene> {
        let scene = Scene { open: last.open.clone(), leads: vec![winner], ..self.calm(0.0) };
        if last.is_coup {
            Some(Scene { lasts: 150.0, asks: 30.0, is_coup: true, ..scene })
        } else if last.is_hasty {
            Some(Scene { lasts: 40.0, asks: 20.0, is_hasty: true, ..scene })
        } else if last.leads.len() > 1 && self.chance(swarm.reach) {
            self.reign -= 1;
            let asks = if self.chance(0.5) { 30.0 } else { f64::INFINITY };
            Some(Scene { lasts: 200.0, asks, leads: last.leads.clone(), ..scene })
        } else {
            None
        }
    }

    /// Begins to replace a leader that still serves. Either all others may succeed it, or one is first cut off until it
    /// stands for election.
    fn hasten_election(&mut self, leader: usize) -> Scene {
        let mut others = self.others(leader);
        // A slow clock makes a lease last longest, but its node wins an election only with a head start.
        others.order_by_key(|other| Some(*other) != self.slowest);
        if self.chance(self.slowest.map_or(0.3, |node| if node == leader { 0.8 } else { 0.1 })) {
            return self.election_without(leader, &others);
        }
        Scene { cue: Cue::News(others[0]), ..self.star(leader, &others[1..], 400.0) }
    }

    /// An election among all nodes but the leader.
    fn election_without(&mut self, leader: usize, candidates: &[usize]) -> Scene {
        let (others, mut scene) = (self.others(leader), self.star(leader, &[], ELECTION / 2.0));
        others.iter().for_each(|node| self.connect(&mut scene, *node, &others));
        let cue = Cue::Responses(self.group.len() / 2);
        Scene { leads: candidates.to_vec(), cue, is_hasty: true, ..scene }
    }

    fn duration(&mut self, swarm: &Swarm) -> f64 {
        log_uniform(swarm.brief, swarm.tempo, &mut self.random)
    }

    /// The other nodes of the group, in a random order.
    fn others(&mut self, node: usize) -> Vec<usize> {
        let all = shuffled(self.group.len(), &mut self.random).into_iter();
        all.map(|it| self.group.start + it)
            .filter(|it| *it != node && Some(*it) != self.outcast)
            .collect()
    }

    fn tip(&self, node: usize) -> Tip {
        self.tips[node - self.group.start]
    }

    /// Whether a node has entries, and another has entries of a later term.
    fn is_contested(&self, node: usize) -> bool {
        let (term, len) = self.tip(node);
        len > 0 && self.tips.iter().any(|tip| tip.0 > term)
    }

    /// A scene in which, within the group, only the links between `centre` and each of `others` are open.
    fn star(&self, centre: usize, others: &[usize], lasts: f64) -> Scene {
        let mut scene = Scene { leads: vec![centre], ..self.calm(lasts) };
        for from in self.group.clone() {
            scene.open[from * self.nodes..][self.group.clone()].fill(false);
        }
        self.connect(&mut scene, centre, others);
        scene
    }

    fn connect(&self, scene: &mut Scene, centre: usize, others: &[usize]) {
        for other in others {
            scene.open[centre * self.nodes + other] = true;
            scene.open[other * self.nodes + centre] = true;
        }
    }

    /// Chooses a candidate. Likelier than others are earlier leaders, above all if their logs have been truncated since;
    /// nodes whose entries are contested; the node with the slowest clock; and nodes whose logs a majority would accept.
    fn candidate(&mut self, swarm: &Swarm) -> usize {
        let latest = self.leaders.last().copied();
        let weight = |node: usize| {
            let voters = self.tips.iter().filter(|tip| **tip <= self.tip(node)).count();
            let factors = [
                (latest == Some(node), 0.1),
                (2 * voters <= self.group.len(), 0.01 + 0.2 * swarm.oddity),
                (self.leaders.iter().rev().skip(1).take(3).any(|it| *it == node), 2.0),
                (self.is_contested(node), 4.0),
                (self.tip(node).1 < self.legacies[node], 8.0),
                (self.outcast == Some(node), 0.0),
                (self.slowest == Some(node), 4.0),
            ];
            factors.iter().filter(|it| it.0).map(|it| it.1).product::<f64>()
        };
        let weights: Vec<f64> = self.group.clone().map(weight).collect();
        let mut luck = self.random.uniform() * weights.iter().sum::<f64>();
        let is_hit = |weight: &f64| {
            luck -= weight;
            luck < 0.0
        };
        self.group.start + weights.iter().position(is_hit).unwrap_or(0)
    }

    fn election(&mut self, swarm: &Swarm) -> Scene {
        let candidate = self.candidate(swarm);
        let mut others = self.others(candidate);
        // Mostly, the latest leader does not hear of its successor, and the voters' logs are no better than the candidate's.
        if self.chance(0.6) {
            others.order_by_key(|other| Some(other) == self.leaders.last());
        }
        if !self.chance(0.3 * swarm.oddity) {
            others.order_by_key(|other| self.tip(*other) > self.tip(candidate));
        }
        let needed = self.group.len() / 2;
        let count = match self.chance(0.3 * swarm.oddity) {
            true => [(needed - 1).max(1), others.len()][self.random.below(2)],
            false => needed,
        };
        let (voters, rest) = others.split_at(count);
        let mut scene = self.star(candidate, voters, ELECTION);
        scene.cue = Cue::Responses(count.min(needed));
        if let Some((&rival, rest)) = rest.split_first()
            && self.chance(swarm.rivals)
        {
            // A rival needs one of the same voters, or else competes with too few.
            let shared = usize::from(self.chance(0.8));
            self.connect(&mut scene, rival, &[rest, &voters[..shared]].concat());
            if Some(&rival) != self.leaders.last() {
                scene.leads.push(rival);
            }
        }
        if count < needed || self.tip(voters[0]) > self.tip(candidate) {
            scene.lasts /= 2.0;
        }
        if swarm.needs_requests {
            (scene.lasts, scene.asks) = (scene.lasts / 5.0, 100.0);
        } else if self.chance(0.4 * swarm.oddity) {
            scene.asks = log_uniform(20.0, 400.0, &mut self.random);
        }
        scene
    }

    /// The election of a node that lacks a committed entry, by the nodes whose logs are no better.
    pub fn stale_election(&mut self, stale_node: usize) -> Scene {
        let mut voters = self.others(stale_node);
        voters.retain(|voter| self.tip(*voter) <= self.tip(stale_node));
        let cue = Cue::Responses(self.group.len() / 2);
        Scene { cue, is_coup: true, ..self.star(stale_node, &voters, ELECTION) }
    }

    fn leadership(&mut self, leader: usize, swarm: &Swarm) -> Scene {
        self.reign -= 1;
        let (mut others, half) = (self.others(leader), self.group.len() / 2);
        // Contested entries should reach a majority without the node that contests them.
        let is_contested = self.is_contested(leader) && self.chance(0.4);
        let count = if is_contested {
            others.order_by_key(|other| self.tip(*other) > self.tip(leader));
            half
        } else if self.chance(swarm.reach) {
            if self.chance(swarm.reach) || swarm.has_outcast { others.len() } else { half }
        } else {
            // Earlier leaders often lose entries to this one.
            if self.chance(0.6) {
                others.order_by_key(|other| self.legacies[*other] <= self.tip(leader).1 + 1);
            }
            let is_alone = self.chance(if half > 1 { 0.2 } else { 0.6 });
            if is_alone { 0 } else { 1 + self.random.below(half.max(2) - 1) }
        };
        let (audience, rest) = others.split_at(count);
        let lasts = if is_contested { 60.0 } else { 25.0 } + self.duration(swarm);
        let mut scene = self.star(leader, audience, lasts);
        if !(is_contested || swarm.needs_requests) || self.chance(0.15) {
            self.add_requests(&mut scene, swarm);
        }
        match self.random.below(12) {
            // The others hear the leader, but it does not hear them; or the other way round.
            0 => rest.iter().for_each(|to| scene.open[leader * self.nodes + to] = true),
            1 => rest.iter().for_each(|from| scene.open[from * self.nodes + leader] = true),
            2 => rest.iter().for_each(|node| self.connect(&mut scene, *node, rest)),
            _ => {}
        }
        scene.cue = match self.random.below(16) {
            0 => Cue::Reply,
            1 => Cue::Entry,
            _ => Cue::None,
        };
        scene
    }

    /// A full, partial or one-way partition of all nodes, or a random set of closed links.
    fn partition(&mut self, swarm: &Swarm) -> Scene {
        let (nodes, lasts) = (self.nodes, self.duration(swarm));
        let rank = shuffled(nodes, &mut self.random);
        let (border, shape) = (1 + self.random.below(nodes - 1), self.random.below(5));
        let mut scene = self.calm(lasts);
        for (link, open) in scene.open.iter_mut().enumerate() {
            let (from, to) = (rank[link / nodes], rank[link % nodes]);
            let are_together = (from < border) == (to < border);
            *open = match shape {
                0 => are_together || from == border || to == border,
                1 => are_together || from < border,
                2 => self.random.below(2) == 0,
                _ => are_together,
            };
        }
        if self.chance(0.3) {
            scene.cue = Cue::Reply;
        }
        scene
    }
}
