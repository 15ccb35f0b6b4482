//! An adversary, which injects faults in reaction to what the nodes do. It knows no protocol: it sees only which node
//! sends messages to which, and when clients send requests and get replies.

use super::swarm::shuffled;
use super::{Attack, Fault, Target, between};
use pillars_core::sim::Rng;
use pillars_core::sorting::SharedSort as _;

/// The faults and requests that the adversary asks the simulation for.
#[derive(Debug, Default)]
pub(crate) struct Wish {
    /// All faults that are active from now on, or `None` if the active faults do not change.
    pub faults: Option<Vec<Fault>>,
    /// The nodes whose clients must send a request now.
    pub asks: Vec<usize>,
}

#[derive(Debug)]
pub(crate) struct Adversary {
    attack: Attack,
    random: Rng,
    nodes: usize,
    /// The current stage of the attack, the time at which the stage began, and its planned duration.
    stage: usize,
    since: f64,
    lasts: f64,
    /// The nodes, ordered by their roles in the attack.
    parts: Vec<usize>,
    /// The number of messages on each link during this stage, indexed by `from * nodes + to`.
    sent: Vec<u32>,
    /// The nodes that most recently received a client's request, and answered one, during this stage.
    pub asked: Option<usize>,
    pub answered: Option<usize>,
    latest: usize,
    /// The time of the next request that the adversary makes a client send.
    asks_at: f64,
    /// The active faults of [`Attack::Chase`], each with the time at which it ends.
    chased: Vec<(Fault, f64)>,
}

impl Adversary {
    pub fn new(attack: Attack, target: &Target, mut random: Rng) -> Self {
        let nodes = target.nodes;
        let mut parts = shuffled(nodes, &mut random);
        // Sort the nodes by the speed of their clocks, the slowest first.
        parts.order_by(|a, b| target.drifts[*a].total_cmp(&target.drifts[*b]));
        Self {
            attack: if nodes < 3 { Attack::Chase } else { attack },
            random,
            nodes,
            stage: 0,
            since: 0.0,
            lasts: 0.0,
            parts,
            sent: vec![0; nodes * nodes],
            asked: None,
            answered: None,
            latest: 0,
            asks_at: 0.0,
            chased: vec![],
        }
    }

    pub fn sends(&mut self, from: usize, to: usize) {
        self.sent[from * self.nodes + to] += 1;
        self.latest = from;
    }

    /// The number of broadcasts by a node in this stage: the fewest messages that it has sent to any other node.
    fn broadcasts(&self, node: usize) -> u32 {
        let sent = &self.sent[node * self.nodes..(node + 1) * self.nodes];
        (0..self.nodes).filter(|to| *to != node).map(|to| sent[to]).min().unwrap_or(0)
    }

    /// Guesses the leader among these nodes: the node with the most broadcasts, if it has made at least three.
    fn leader(&self, of: &[usize]) -> Option<usize> {
        let loudest = of.iter().copied().max_by_key(|node| self.broadcasts(*node))?;
        (self.broadcasts(loudest) >= 3).then_some(loudest)
    }

    /// Whether one of these nodes has sent a message that was not part of a broadcast, such as a vote.
    fn has_answered(&self, nodes: &[usize]) -> bool {
        let all = |node: usize| self.sent[node * self.nodes..(node + 1) * self.nodes].iter().max();
        nodes.iter().any(|node| all(*node).is_some_and(|most| *most > self.broadcasts(*node)))
    }

    /// Begins the next stage with these faults.
    fn goes_on(&mut self, now: f64, lasts: f64, faults: Vec<Fault>) -> Wish {
        (self.stage, self.since, self.lasts) = (self.stage + 1, now, lasts);
        self.sent.fill(0);
        (self.asked, self.answered) = (None, None);
        Wish { faults: Some(faults), asks: vec![] }
    }

    /// A uniform random number from `low` to `high`.
    fn between(&mut self, low: f64, high: f64) -> f64 {
        low + (high - low) * self.random.uniform()
    }

    /// Decides what to do after an event, or after a little time has passed. All faults end at the time `until`.
    pub fn reacts(&mut self, now: f64, until: f64) -> Wish {
        if now >= until {
            let is_over = self.stage == usize::MAX;
            self.stage = usize::MAX;
            return Wish { faults: (!is_over).then(Vec::new), asks: vec![] };
        }
        match self.attack {
            Attack::Chase => self.chases(now),
            Attack::TwoLogs => self.divides_logs(now),
            Attack::TwoHalves => self.divides_votes(now),
            Attack::SlowLeader => self.slows_leader(now),
            Attack::PowerFailure => self.fails_power(now),
            Attack::Latecomers => self.starts_late(now),
        }
    }

    fn chases(&mut self, now: f64) -> Wish {
        let before = self.chased.len();
        self.chased.retain(|(_, end)| *end > now);
        let most = if self.nodes < 3 { 1 } else { (self.nodes - 1) / 2 };
        let is_due = now >= self.since + self.lasts && self.chased.len() < most;
        if is_due && self.sent.iter().any(|count| *count > 0) {
            let node = self.latest;
            let fault = match self.random.below(3) {
                0 => alone(node, self.nodes),
                _ => down(node),
            };
            let long = if self.random.below(2) == 0 { 5.0 } else { 300.0 };
            if !self.chased.iter().any(|(other, _)| *other == fault) {
                let end = now + self.between(1.0, long);
                self.chased.push((fault, end));
            }
            (self.since, self.lasts) = (now, -80.0 * (1.0 - self.random.uniform()).ln());
            self.sent.fill(0);
        } else if self.chased.len() == before {
            return Wish::default();
        }
        let faults = self.chased.iter().map(|(fault, _)| fault.clone()).collect();
        Wish { faults: Some(faults), asks: vec![] }
    }

    fn divides_logs(&mut self, now: f64) -> Wish {
        let few = self.nodes - self.nodes / 2 - 1;
        let time = now - self.since;
        let (first, rest) = self.parts.split_at(few);
        let (first, rest) = (first.to_vec(), rest.to_vec());
        let is_late = time > self.lasts;
        match self.stage {
            0 => {
                let Some(leader) = self.leader(&self.parts) else { return Wish::default() };
                let place = self.parts.iter().position(|node| *node == leader).unwrap_or_default();
                self.parts.swap(0, place);
                let lasts = self.between(0.0, 60.0);
                let wish = self.goes_on(now, lasts, vec![]);
                let asks = (0..self.random.below(3)).map(|_| leader).collect();
                Wish { asks, ..wish }
            }
            // Partition the network, so that the leader's next entry reaches only a minority.
            1 if is_late => {
                let wish = self.goes_on(now, 900.0, vec![cut(&[&first, &rest])]);
                Wish { asks: vec![first[0]], ..wish }
            }
            // The majority elects a second leader. Isolate that leader, so that its entry reaches no other node.
            2 if time > 15.0 => match self.leader(&rest) {
                Some(leader) => {
                    let place = rest.iter().position(|node| *node == leader).unwrap_or_default();
                    self.parts.swap(few, few + place);
                    let others: Vec<usize> =
                        rest.iter().copied().filter(|it| *it != leader).collect();
                    let wish = self.goes_on(now, 10.0, vec![cut(&[&first, &[leader], &others])]);
                    Wish { asks: vec![leader], ..wish }
                }
                None if is_late => self.goes_on(now, f64::INFINITY, vec![]),
                None => Wish::default(),
            },
            // In half of the runs the first leader restarts, and so forgets its open requests.
            3 if is_late => {
                let mut faults = self.few_and_one(&first, &rest);
                if self.random.below(2) == 0 {
                    faults.push(down(first[0]));
                }
                self.goes_on(now, 3.0, faults)
            }
            // The first leader is elected again, and its entry reaches a majority.
            4 if is_late => {
                let lasts = self.between(400.0, 800.0);
                let faults = self.few_and_one(&first, &rest);
                self.goes_on(now, lasts, faults)
            }
            5 if is_late || self.answered.is_some() => {
                let mut groups: Vec<&[usize]> = first.chunks(1).collect();
                groups.push(&rest);
                self.goes_on(now, 900.0, vec![cut(&groups)])
            }
            6 if is_late || self.leader(&rest).is_some() => {
                self.goes_on(now, f64::INFINITY, vec![])
            }
            _ => Wish::default(),
        }
    }

    /// A partition that connects the nodes `first` with just enough of `rest` to form a majority. All other nodes are
    /// isolated, including the second leader, `rest[0]`.
    fn few_and_one(&self, first: &[usize], rest: &[usize]) -> Vec<Fault> {
        let (friends, others) = rest[1..].split_at(self.nodes / 2 + 1 - first.len());
        let together = [first, friends].concat();
        let mut groups: Vec<&[usize]> = vec![&together, &rest[..1]];
        groups.extend(others.chunks(1));
        vec![cut(&groups)]
    }

    fn divides_votes(&mut self, now: f64) -> Wish {
        let half = self.nodes - self.nodes / 2 - 1;
        let parts = self.parts.clone();
        let (one, rest) = parts.split_at(half);
        let (middle, other) = rest.split_at(self.nodes - 2 * half);
        let is_late = now - self.since > self.lasts;
        let far = cut(&[one, other]);
        match self.stage {
            0 => self.goes_on(now, 500.0, late(other)),
            // The middle node's vote still reaches the first half, but no further message from that half reaches the
            // middle node.
            1 if is_late || self.has_answered(middle) => {
                let deaf = one_way(one, middle);
                let lasts = self.between(4.0, 12.0);
                self.goes_on(now, lasts, [vec![deaf], late(other)].concat())
            }
            2 if is_late => {
                let restarted = middle.iter().map(|node| down(*node));
                let restarted = restarted.chain([cut(&[one, rest])]).collect();
                let lasts = self.between(1.0, 3.0);
                self.goes_on(now, lasts, restarted)
            }
            3 if is_late => self.goes_on(now, 600.0, vec![cut(&[one, rest])]),
            4 if is_late || self.has_answered(middle) => {
                let lasts = self.between(10.0, 40.0);
                self.goes_on(now, lasts, vec![cut(&[one, rest])])
            }
            5 if is_late => self.goes_on(now, 250.0, vec![far]),
            6 if is_late => self.goes_on(now, f64::INFINITY, vec![]),
            6 if now >= self.asks_at => {
                self.asks_at = now + 2.0;
                Wish { faults: None, asks: vec![self.random.below(self.nodes)] }
            }
            _ => Wish::default(),
        }
    }

    fn slows_leader(&mut self, now: f64) -> Wish {
        let parts = self.parts.clone();
        let (slow, fast) = parts.split_at(1);
        let is_late = now - self.since > self.lasts;
        match self.stage {
            0 => self.goes_on(now, 600.0, late(fast)),
            1 if is_late || self.broadcasts(slow[0]) > 0 => self.goes_on(now, 400.0, vec![]),
            2 if is_late || self.leader(slow).is_some() => {
                let lasts = self.between(20.0, 80.0);
                self.goes_on(now, lasts, vec![])
            }
            3 if is_late => self.goes_on(now, 350.0, vec![cut(&[slow, fast])]),
            4 if is_late => self.goes_on(now, f64::INFINITY, vec![]),
            _ => Wish::default(),
        }
    }

    fn starts_late(&mut self, now: f64) -> Wish {
        let parts = self.parts.clone();
        let (first, few) = parts.split_at(self.nodes / 2 + 1);
        match (self.stage, self.leader(first)) {
            (0, _) => self.goes_on(now, 0.0, late(few)),
            (1, Some(_)) => {
                let lasts = self.between(20.0, 100.0);
                self.goes_on(now, lasts, late(few))
            }
            (2, Some(leader)) if now - self.since > self.lasts => {
                self.goes_on(now, f64::INFINITY, vec![down(leader)])
            }
            _ => Wish::default(),
        }
    }

    fn fails_power(&mut self, now: f64) -> Wish {
        let parts = self.parts.clone();
        let (one, others) = parts.split_at(1);
        let is_late = now - self.since > self.lasts;
        match self.stage {
            0 => {
                let Some(leader) = self.leader(&parts) else { return Wish::default() };
                if leader == one[0] {
                    self.parts.swap(0, 1);
                }
                self.goes_on(now, 50.0, vec![])
            }
            // The node has forwarded its client's request to the leader. Drop the leader's answer.
            1 if is_late && self.asked == Some(one[0]) => {
                self.goes_on(now, 20.0, vec![one_way(others, one)])
            }
            2 if is_late => {
                let lasts = self.between(100.0, 300.0);
                self.goes_on(now, lasts, vec![cut(&[one, others])])
            }
            3 if is_late => {
                let restarted = others.iter().map(|node| down(*node));
                let faults = restarted.chain([cut(&[one, others])]).collect();
                self.goes_on(now, 3.0, faults)
            }
            4 if is_late => self.goes_on(now, 700.0, vec![cut(&[one, others])]),
            5 if is_late || self.leader(others).is_some() => {
                self.goes_on(now, f64::INFINITY, vec![])
            }
            _ => Wish::default(),
        }
    }
}

/// The period of the adversary's faults. It has no end, because the adversary ends each fault explicitly.
const DURING: std::ops::Range<f64> = 0.0..f64::INFINITY;

fn cut(groups: &[&[usize]]) -> Fault {
    Fault::Cut { links: between(groups), during: DURING }
}

fn alone(node: usize, nodes: usize) -> Fault {
    let others: Vec<usize> = (0..nodes).filter(|other| *other != node).collect();
    cut(&[&[node], &others])
}

fn one_way(from: &[usize], to: &[usize]) -> Fault {
    let links = from.iter().flat_map(|from| to.iter().map(|to| (*from, *to))).collect();
    Fault::Cut { links, during: DURING }
}

/// Delays the start of these nodes. A crash that destroys the disk at time 0 has the same effect as a late start.
fn late(nodes: &[usize]) -> Vec<Fault> {
    let fault = |node: &usize| Fault::Crash { node: *node, during: DURING, loses_disk: true };
    nodes.iter().map(fault).collect()
}

fn down(node: usize) -> Fault {
    Fault::Crash { node, during: DURING, loses_disk: false }
}
