//! The phases of a walk. In each, one node, the *focus*, gets a request, times out or crashes. Messages then reach a *group* of
//! nodes, back and forth for a few *waves*, and the rest are left behind. A phase knows nothing about the protocol.

use super::Growth;
use crate::actor::{Design, Value};
use crate::cluster::{FaultKind, log_uniform, shuffled};
use crate::replay::world::World;
use pillars_core::sim::Rng;

/// The most waves of one phase.
pub(super) const WAVES: usize = 12;

/// A call, with the number for which it was drawn.
pub(super) type Numbered = (usize, Value);

#[derive(Clone)]
pub(super) enum Cause {
    /// The focus gets calls. If a node has only one client, the next nodes get the further ones.
    Calls(Vec<Numbered>),
    /// The timers of the focus fire, so many times.
    Timers(usize),
    /// The focus crashes, loses up to so many writes, and restarts if it may.
    Crash(usize),
    /// The last messages of the focus that were left behind go on.
    Resume,
    /// An old message to the focus arrives, which this number chooses.
    Echo(usize),
    /// This node gets a call, and timers fire until the group has answered it. That shows what the group knows.
    Serve(usize, Numbered),
}

#[derive(Clone)]
pub(super) struct Phase {
    /// The nodes that the first waves reach. The last of these groups also gets all later waves.
    pub groups: Vec<Vec<bool>>,
    pub focus: usize,
    pub cause: Cause,
    pub waves: usize,
    /// Whether the waves end as soon as a client is answered.
    pub ends_at_reply: bool,
    /// Whether a message that misses its wave stays behind, even if a later wave reaches its receiver.
    pub is_lockstep: bool,
    /// A node that crashes and restarts first, and whether the messages that were left behind then reach the group.
    pub victim: Option<usize>,
    pub flushes: bool,
    /// The seed of the order within a wave.
    pub seed: u64,
    /// The number of replies before the phase.
    pub answered: usize,
}

impl Phase {
    /// The phases that do one thing less.
    pub fn simpler(&self) -> Vec<Self> {
        let fewer = match &self.cause {
            Cause::Calls(calls) if calls.len() > 1 => Some(Cause::Calls(calls[1..].to_vec())),
            Cause::Timers(count @ 2..) => Some(Cause::Timers(count - 1)),
            _ => None,
        };
        let all = [
            fewer.map(|cause| Self { cause, ..self.clone() }),
            self.victim.map(|_| Self { victim: None, ..self.clone() }),
            self.flushes.then(|| Self { flushes: false, ..self.clone() }),
        ];
        all.into_iter().flatten().collect()
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Calls,
    Timers,
    Crash,
    Resume,
    Echo,
}

/// How the phases of one walk are drawn. As in swarm testing, each walk prefers other causes.
pub(super) struct Habits {
    weights: [(Kind, f64); 5],
    unrest: f64,
    suspicion: f64,
    crashes: bool,
}

pub(super) fn chance(probability: f64, random: &mut Rng) -> bool {
    random.uniform() < probability
}

fn any(nodes: &[usize], random: &mut Rng) -> Option<usize> {
    nodes.get(random.below(nodes.len().max(1))).copied()
}

impl Habits {
    pub fn draw(design: &Design, crashes: bool, growth: Growth, random: &mut Rng) -> Self {
        let crashes = crashes && design.fuzzer.allows(FaultKind::Crash);
        let weights = [
            (Kind::Calls, if design.object.has_clients() { 3.0 } else { 0.0 }),
            (Kind::Timers, 4.0),
            (Kind::Crash, if crashes { 0.7 } else { 0.0 }),
            (Kind::Resume, 1.5),
            (Kind::Echo, 1.0),
        ];
        let weights = weights.map(|(kind, it)| (kind, it * log_uniform(1.0 / 3.0, 3.0, random)));
        Self { weights, unrest: growth.unrest, suspicion: growth.suspicion, crashes }
    }

    /// Draws the phase that continues a walk. `made` is the number of the next call, and `call` draws the call with a number.
    pub fn phase(
        &self,
        world: &World,
        last: Option<&Phase>,
        made: usize,
        call: &dyn Fn(usize, &mut Rng) -> Option<Value>,
        random: &mut Rng,
    ) -> Phase {
        let (design, answered) = (world.design, world.ledger.answered);
        let call = |number: usize, random: &mut Rng| Some((number, call(number, random)?));
        // What a client has just been told must hold for every majority.
        let has_replied =
            last.is_some_and(|it| it.answered < answered && !matches!(it.cause, Cause::Serve(..)));
        let serves = design.object.has_clients()
            && chance(if has_replied { self.suspicion } else { 0.15 }, random);
        let last = last.filter(|_| !serves && chance(0.5 - self.unrest / 2.0, random));
        let group = last.map_or_else(|| group(design, serves, random), |it| it.groups[0].clone());
        let mut phase = Phase {
            groups: vec![group],
            focus: 0,
            cause: Cause::Resume,
            waves: if !serves && chance(0.6, random) { random.below(5) } else { WAVES },
            ends_at_reply: chance(self.suspicion, random),
            is_lockstep: false,
            victim: None,
            flushes: chance(self.unrest.powi(2), random),
            seed: random.bits(),
            answered,
        };
        let apt = |kind: Kind| -> Vec<usize> {
            let members = (0..world.nodes.len()).filter(|node| phase.groups[0][*node]);
            members.filter(|node| is_apt(world, kind, *node)).collect()
        };
        if serves {
            let at = any(&apt(Kind::Calls), random).unwrap_or(0);
            let driven =
                any(&apt(Kind::Timers), random).filter(|_| design.policy.has_client_nodes());
            return Phase {
                focus: driven.unwrap_or(at),
                cause: call(made, random).map_or(Cause::Resume, |call| Cause::Serve(at, call)),
                ..phase
            };
        }
        let kind = self.kind(random);
        let (apt, same) = (apt(kind), last.map(|it| it.focus));
        let same = same.filter(|node| apt.contains(node) && chance(0.75, random));
        phase.focus = same.or_else(|| any(&apt, random)).unwrap_or(0);
        phase.cause = match kind {
            Kind::Calls => {
                let count =
                    if chance(0.2, random) { log_uniform(2.0, 48.0, random) as usize } else { 1 };
                Cause::Calls(
                    (made..made + count).filter_map(|number| call(number, random)).collect(),
                )
            }
            Kind::Timers => Cause::Timers(log_uniform(1.0, 3.5, random) as usize),
            Kind::Crash => Cause::Crash([0, 1, usize::MAX, usize::MAX][random.below(4)]),
            Kind::Resume => Cause::Resume,
            Kind::Echo => Cause::Echo(random.below(1 << 20)),
        };
        self.disturb(design, &mut phase, random);
        phase
    }

    fn kind(&self, random: &mut Rng) -> Kind {
        let mut luck = random.uniform() * self.weights.iter().map(|it| it.1).sum::<f64>();
        let hit = self.weights.iter().find(|(_, weight)| {
            luck -= weight;
            luck < 0.0
        });
        hit.map_or(Kind::Timers, |it| it.0)
    }

    /// Lets the group change from wave to wave, or a node crash first.
    fn disturb(&self, design: &Design, phase: &mut Phase, random: &mut Rng) {
        for _ in 0..if chance(self.unrest, random) { 4 } else { 0 } {
            let mut other = group(design, false, random);
            other[phase.focus] = true;
            phase.groups.push(other);
        }
        if self.crashes && chance(self.unrest / 5.0, random) {
            phase.victim = Some(random.below(design.roles.nodes()));
        }
    }
}

/// Whether a node can be the focus of a kind of phase. A node that stands for a client only makes calls.
fn is_apt(world: &World, kind: Kind, node: usize) -> bool {
    let is_serving = node < world.design.roles.serving();
    let is_client = world.design.policy.is_client(node);
    match kind {
        Kind::Calls => is_serving,
        Kind::Timers => !is_client && !world.nodes[node].timers.is_empty(),
        Kind::Crash | Kind::Echo => !is_client,
        Kind::Resume => !is_client && world.deliverable().any(|it| it.from == node),
    }
}

/// Draws some nodes of each role: a bare majority, or else sometimes all or fewer.
fn group(design: &Design, is_majority: bool, random: &mut Rng) -> Vec<bool> {
    let mut group = vec![];
    for (role, (_, nodes)) in design.roles.0.iter().enumerate() {
        if role == 0 && design.policy.has_client_nodes() {
            group.resize(nodes.len(), true);
            continue;
        }
        let size = match (nodes.len(), random.below(20)) {
            (all, 0..3) if !is_majority => all,
            (all, 3..6) if !is_majority => 1 + random.below(all.div_ceil(2).max(2) - 1),
            (2, luck) => 1 + luck % 2,
            (all, _) => all / 2 + 1,
        };
        group.extend(shuffled(nodes.len(), random).iter().map(|rank| *rank < size));
    }
    group
}
