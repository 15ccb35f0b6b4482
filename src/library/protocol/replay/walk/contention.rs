//! Walks under contention: two nodes, the *rivals*, take turns with their requests, and most attempts stay unfinished.
//!
//! An attempt is a request or a timeout, followed by round trips. Each round trip reaches a bare majority, except that the last one
//! of an unfinished attempt reaches only a minority. Such an attempt leaves traces at a few nodes, which the next attempts may
//! or may not see. The other walks draw their groups freely, and so rarely string several unfinished attempts together.

use super::archive::Place;
use super::phase::{Cause, Phase, WAVES, chance};
use super::play::play;
use super::{OVERHEAD, Walks};
use crate::cluster::shuffled;
use crate::replay::Replay;
use pillars_core::sim::Rng;

/// The attempts of one walk.
const ATTEMPTS: usize = 6;

/// The most round trips of an attempt.
const TRIPS: usize = WAVES / 2;

/// How the attempts of a walk are drawn.
#[derive(Clone, Copy)]
struct Odds {
    /// How often an attempt is finished.
    completion: f64,
    /// How often a round trip prefers other nodes than the one before it.
    unrest: f64,
    /// How often the last messages of an unfinished attempt reach nobody, and how often the messages that a rival has left
    /// behind arrive just before its next attempt.
    lateness: f64,
}

/// As in swarm testing, each walk concentrates on one kind of trouble: attempts that break off, or messages that come late.
const BROKEN_OFF: Odds = Odds { completion: 0.2, unrest: 0.3, lateness: 0.0 };
const DELAYED: Odds = Odds { completion: 0.5, unrest: 1.0, lateness: 0.8 };

/// How often the other rival makes the next attempt.
const ALTERNATION: f64 = 0.85;

/// What stays the same during one walk.
struct Contest {
    rivals: [usize; 2],
    /// The round trip, counted from 0, in which an unfinished attempt reaches only a minority.
    last_trip: usize,
    odds: Odds,
}

impl Walks<'_> {
    /// Walks for about so many steps, if the system suits these walks. Returns a run that violates a guarantee.
    pub fn under_contention(&self, seed: u64, mut budget: usize) -> Option<Replay> {
        if !(self.design.can_walk() && self.design.object.has_clients()) {
            return None;
        }

        let random = &mut Rng::new(seed, 0, "contention");
        let trips = self.round_trips(random);
        while budget > 0 {
            pillars_core::interrupt::tick();
            let contest = Contest::draw(self.design.roles.serving(), trips, random);
            let place = self.contend(&contest, random);
            if matches!(self.fails(&place.world), Ok(true)) {
                return Some(self.replay(place.phases, &|| ())).filter(|it| it.broken().is_some());
            }
            budget = budget.saturating_sub(place.world.number + OVERHEAD);
        }
        None
    }

    /// The round trips after which a first call is answered, if that needs no timeout.
    fn round_trips(&self, random: &mut Rng) -> Option<usize> {
        let call = (0, (self.call)(0, random)?);
        let everyone = vec![true; self.design.roles.nodes()];
        (1..=TRIPS).find(|trips| {
            let (mut place, cause) = (self.start(), Cause::Calls(vec![call.clone()]));
            play(&mut place, &attempt(0, cause, vec![everyone.clone(); *trips], random));
            place.world.ledger.answered > 0
        })
    }

    /// Makes one walk.
    fn contend(&self, contest: &Contest, random: &mut Rng) -> Place<'_> {
        let (mut place, mut turn) = (self.start(), 0);
        for _ in 0..ATTEMPTS {
            let focus = contest.rivals[turn % 2];
            let groups = self.groups(focus, contest, random);
            if is_waiting(&place, focus) && chance(contest.odds.lateness, random) {
                extend(&mut place, attempt(focus, Cause::Resume, groups[..1].to_vec(), random));
            }

            let cause = self.cause(&place, focus, random);
            extend(&mut place, attempt(focus, cause, groups, random));
            turn += usize::from(chance(ALTERNATION, random));
        }
        place
    }

    /// A rival whose client waits tries again. Otherwise it usually gets a new call.
    fn cause(&self, place: &Place, focus: usize, random: &mut Rng) -> Cause {
        let (world, number) = (&place.world, place.next_number);
        if !world.nodes[focus].timers.is_empty()
            && (is_waiting(place, focus) || chance(0.3, random))
        {
            return Cause::Timers(1);
        }
        let call = (self.call)(number, random);
        call.map_or(Cause::Timers(1), |call| Cause::Calls(vec![(number, call)]))
    }

    /// The nodes that each round trip of an attempt reaches.
    fn groups(&self, focus: usize, contest: &Contest, random: &mut Rng) -> Vec<Vec<bool>> {
        let is_finished = chance(contest.odds.completion, random);
        let trips = if is_finished { TRIPS } else { contest.last_trip + 1 };
        let (mut preferred, mut groups) = (vec![], vec![]);
        for trip in 0..trips {
            if trip == 0 || chance(contest.odds.unrest, random) {
                preferred = shuffled(self.design.roles.nodes(), random);
                preferred.sort_by_key(|node| *node != focus);
            }

            let is_cut_short = !is_finished && trip == contest.last_trip;
            let mut group = vec![false; preferred.len()];
            if is_cut_short && chance(contest.odds.lateness, random) {
                groups.push(group);
                break;
            }
            for (_, nodes) in &self.design.roles.0 {
                let half = nodes.len() / 2;
                let size = if is_cut_short { 1 + random.below(half.max(1)) } else { half + 1 };
                let members = preferred.iter().filter(|node| nodes.contains(node));
                members.take(size).for_each(|node| group[*node] = true);
            }
            groups.push(group);
        }
        groups
    }
}

impl Contest {
    /// `serving` nodes have clients, and a call needs so many round trips, if that is known.
    fn draw(serving: usize, trips: Option<usize>, random: &mut Rng) -> Self {
        let nodes = shuffled(serving, random);
        // An attempt that fails just before its answer leaves the most traces.
        let last_trip = match trips {
            Some(trips) if chance(0.7, random) => trips - 1,
            _ => random.below(trips.unwrap_or(TRIPS / 2)),
        };
        let odds = if chance(0.5, random) { BROKEN_OFF } else { DELAYED };
        Self { rivals: [nodes[0], nodes[1 % serving]], last_trip, odds }
    }
}

/// Whether the first client of a node waits for an answer. That client has the number of the node.
fn is_waiting(place: &Place, node: usize) -> bool {
    place.world.ledger.is_waiting(node)
}

/// Adds a phase to a walk, unless a promise is broken already.
fn extend(place: &mut Place, phase: Phase) {
    if place.world.breach.is_none() {
        play(place, &phase);
        place.phases.push(phase);
    }
}

/// The phase in which each group gets two waves, one for the messages to it and one for its answers.
fn attempt(focus: usize, cause: Cause, groups: Vec<Vec<bool>>, random: &mut Rng) -> Phase {
    Phase {
        waves: 2 * groups.len(),
        groups: groups.into_iter().flat_map(|group| [group.clone(), group]).collect(),
        focus,
        cause,
        ends_at_reply: false,
        is_lockstep: true,
        victim: None,
        flushes: false,
        seed: random.bits(),
        answered: 0,
    }
}
