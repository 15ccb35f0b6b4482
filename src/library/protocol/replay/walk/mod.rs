//! Walks: random runs without time, each of which continues from a rare state that an earlier one has reached.
//!
//! A simulated run spends most of its steps on heartbeats, and must stumble on every stage of a deep bug in a row. A walk
//! makes something happen in each of its [phases](phase), and keeps a copy of each state with a new [signature]. The states
//! that were met least often are continued most (Ecoffet and others, 2021), so each stage has to be found only once.

mod archive;
mod contention;
mod crashes;
mod phase;
mod play;
mod shorten;
mod signature;

use super::Replay;
use super::world::World;
use crate::actor::{Design, Value};
use crate::cluster::{FaultKind, Seen};
use crate::guarantees::Undecided;
use archive::{Archive, Place};
use phase::{Habits, Phase};
use pillars_core::sim::{Rng, replicate};
use play::{act, play};
use shorten::shortened;
use signature::signature;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

/// The number of independent trees of walks.
const TREES: usize = 4;

/// The phases of one walk.
const LENGTH: usize = 8;

/// The steps that it costs to begin a walk.
const OVERHEAD: usize = 30;

/// A tree ends when so many walks in a row have found no new signature.
const BARREN: usize = 150;

/// The number of steps that may be replayed to shorten a run, by phases and then by steps.
const EFFORT: usize = 600_000;

/// How a tree grows.
#[derive(Clone, Copy)]
struct Growth {
    /// The share of the walks that begin at the start.
    restarts: f64,
    /// The number of states among which the rarest is continued, and how strongly their depth counts against them.
    choices: usize,
    aversion: u32,
    /// The numbers of each record that are part of a signature.
    detail: usize,
    /// How often the group changes within a phase, and how often old messages arrive or a node crashes before one.
    unrest: f64,
    /// How often a phase ends at a reply, and how often the next one then asks a majority.
    suspicion: f64,
}

/// A log goes wrong after many changes of the leader, and a single decision within its first few ballots.
const DEEP: Growth =
    Growth { restarts: 0.05, choices: 8, aversion: 0, detail: 2, unrest: 0.1, suspicion: 0.5 };
const SHALLOW: Growth =
    Growth { restarts: 0.2, choices: 20, aversion: 3, detail: 5, unrest: 0.6, ..DEEP };

/// A crowd of clients makes long logs in a few phases, so states near the start are worth more.
const CROWDED: Growth = Growth { choices: 16, aversion: 3, suspicion: 0.8, ..DEEP };

/// The most clients that are no crowd.
const FEW: usize = 8;

pub(crate) struct Walks<'a> {
    pub design: &'a Arc<Design>,
    /// Draws the call with a number, if there is one.
    pub call: &'a (dyn Fn(usize, &mut Rng) -> Option<Value> + Sync),
    pub crashes: bool,
    /// Whether a run that violates a guarantee is shortened.
    pub shortens: bool,
}

#[derive(Default)]
pub(crate) struct Walked {
    pub count: usize,
    /// A run that violates a guarantee.
    pub found: Option<Replay>,
    pub seen: Seen,
}

impl Design {
    /// Whether the system tolerates all that a walk does.
    pub(crate) fn can_walk(&self) -> bool {
        let is_asynchronous = [FaultKind::Delay, FaultKind::Pause].map(|it| self.fuzzer.allows(it));
        is_asynchronous == [true; 2] && self.roles.nodes() > 1
    }
}

impl<'a> Walks<'a> {
    /// Walks for at most about so many steps. `progress` is called now and then.
    pub fn run(&self, seed: u64, steps: usize, progress: &(dyn Fn() + Sync)) -> Walked {
        // The result is that of the trees up to the first that finds a mistake, however many threads there are.
        let first = AtomicUsize::new(TREES);
        let trees = replicate(TREES, |tree| {
            let is_needed = || {
                progress();
                tree as usize <= first.load(Relaxed)
            };
            // All labs with walks replicate a log.
            let growth = match self.design.policy.client_nodes {
                0 if tree % 2 == 1 => SHALLOW,
                clients if clients > FEW => CROWDED,
                _ => DEEP,
            };
            let grown =
                self.tree(growth, &mut Rng::new(seed, tree, "walks"), steps / TREES, &is_needed);
            if grown.1.is_some() {
                first.fetch_min(tree as usize, Relaxed);
            }
            grown
        });
        let mut all = Walked::default();
        for (tree, phases) in trees.into_iter().take(first.into_inner() + 1) {
            all.seen |= tree.seen;
            all.count += tree.count;
            all.found = phases.map(|phases| self.replay(phases, progress));
        }
        all
    }

    /// A run of the model checker in which timers keep their meaning, if it then still violates a guarantee.
    pub fn timed(&self, run: &Replay) -> Option<Replay> {
        let mut world = World::start(self.design, &run.steps, false);
        run.steps.iter().filter(|step| !step.is_start()).for_each(|step| _ = act(&mut world, step));
        world.breach.is_some().then(|| Replay::of(self.design, &world.steps))
    }

    /// Grows one tree. Also returns the phases of a run that breaks a promise.
    fn tree(
        &self,
        growth: Growth,
        random: &mut Rng,
        mut budget: usize,
        is_needed: &dyn Fn() -> bool,
    ) -> (Walked, Option<Vec<Phase>>) {
        let (mut walked, mut archive, mut barren) = (Walked::default(), Archive::default(), 0);
        while budget > 0 && barren < BARREN * self.design.fuzzer.effort && is_needed() {
            pillars_core::interrupt::tick();
            let rare = (random.uniform() >= growth.restarts)
                .then(|| archive.rare(growth.choices, growth.aversion, random));
            let mut place = rare.flatten().unwrap_or_else(|| self.start());
            let (start, answered) = (place.world.number, place.world.ledger.answered);
            let (known, kept) =
                (archive.signatures(), self.walk(&mut place, &mut archive, growth, random));
            let world = &place.world;
            budget = budget.saturating_sub(world.number - start + OVERHEAD);
            barren = if archive.signatures() > known { 0 } else { barren + 1 };
            walked.count += 1;
            walked.seen |= Seen { sighted: world.obligations.sighted, ..world.seen };
            let may_fail = world.ledger.answered > answered || world.breach.is_some();
            match if may_fail { self.fails(world) } else { Ok(false) } {
                Ok(true) => return (walked, Some(place.phases)),
                Ok(false) => kept.into_iter().for_each(|(of, it)| archive.keep(of, it, random)),
                Err(Undecided) => {}
            }
        }
        (walked, None)
    }

    /// Continues a walk, and returns the states that are to be kept, each with its signature.
    fn walk(
        &self,
        place: &mut Place<'a>,
        archive: &mut Archive,
        growth: Growth,
        random: &mut Rng,
    ) -> Vec<(u64, Place<'a>)> {
        let habits = Habits::draw(self.design, self.crashes, growth, random);
        let (mut kept, mut last) = (vec![], None);
        for _ in 0..LENGTH {
            let phase = habits.phase(
                &place.world,
                place.phases.last(),
                place.next_number,
                self.call,
                random,
            );
            let before = place.world.number;
            play(place, &phase);
            if place.world.number == before {
                continue;
            }
            place.phases.push(phase);
            if place.world.breach.is_some() {
                break;
            }
            let signature = signature(&place.world, growth.detail);
            let is_other = last.replace(signature) != Some(signature);
            if is_other && archive.meets(signature, place.phases.len(), random) {
                kept.push((signature, place.copy()));
            }
        }
        kept
    }

    /// The start. The history is checked once after each walk, which is cheaper than after each reply.
    fn start(&self) -> Place<'a> {
        let mut world = World::start(self.design, &[], false);
        world.judges_history = false;
        Place { world, phases: vec![], next_number: 0 }
    }

    fn fails(&self, world: &World) -> Result<bool, Undecided> {
        let Design { object, fuzzer, .. } = &**self.design;
        Ok(world.breach.is_some() || !object.admits(fuzzer.consistency, &world.ledger)?)
    }

    /// The run of these phases. It is shortened by phases first, because a step names its message exactly, and so can be left
    /// out only if no later message depends on it.
    fn replay(&self, phases: Vec<Phase>, progress: &(dyn Fn() + Sync)) -> Replay {
        let effort = if self.shortens { EFFORT } else { 0 };
        let played = |phases: &[Phase]| {
            let mut place = self.start();
            phases.iter().for_each(|phase| play(&mut place, phase));
            place.world
        };
        let fails = |world: &World| {
            progress();
            matches!(self.fails(world), Ok(true))
        };
        let by_phases = |phases: &[Phase]| {
            let world = played(phases);
            (fails(&world), world.number)
        };
        let mut phases = shortened(phases, usize::MAX, effort, &by_phases);
        for at in (0..phases.len()).filter(|_| self.shortens) {
            while let Some(simpler) = phases[at].simpler().into_iter().find(|it| {
                fails(&played(
                    &[&phases[..at], std::slice::from_ref(it), &phases[at + 1..]].concat(),
                ))
            }) {
                phases[at] = simpler;
            }
        }
        let steps = played(&shortened(phases, 1, effort, &by_phases)).steps;
        Replay::of(self.design, &steps).shrunk(effort, progress)
    }
}
