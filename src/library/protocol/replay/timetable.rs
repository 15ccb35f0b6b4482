//! The order in which the timers of a synchronous system can fire.
//!
//! Messages take no time worth counting, so time passes only while none is in flight. Deadlines are not known exactly: a delay
//! may be random, a request comes at any time, and a clock may drift. A *zone* has all that is known about them, as a bound on
//! the difference of each two (Dill, 1989). Equal zones allow the same futures, so a search can go through all of them.

use crate::actor::{Design, Timer, TimerSetting};
use crate::cluster::FaultKind;
use crate::guarantees::DRIFT;

/// The most nodes whose timers are ordered. A zone grows with the square of its timers.
const MOST: usize = 50;

/// A timer's node and its name.
type Key = (usize, u64);

/// What makes a node take a step.
#[derive(Clone, Copy)]
pub(crate) enum Occasion {
    FirstStart,
    Timer(u64),
    Other,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Zone {
    /// The timers, in order. The one with the index k has the variable k + 1, and the present time has the variable 0.
    timers: Vec<Key>,
    /// For two variables, the most nanoseconds by which the first exceeds the second. No bound can be made tighter.
    bounds: Vec<Vec<i64>>,
}

impl Zone {
    fn new() -> Self {
        Self { timers: vec![], bounds: vec![vec![0]] }
    }

    fn variable(&self, timer: Key) -> Option<usize> {
        self.timers.binary_search(&timer).ok().map(|at| at + 1)
    }

    fn set(&mut self, timer: Key, (least, most): (f64, f64)) {
        let [least, most] = [least, most].map(|delay| (delay * 1e6).round().min(1e18) as i64);
        self.retain(|it| it != timer);
        let at = self.timers.partition_point(|it| *it < timer);
        let mut own: Vec<i64> = self.bounds[0].iter().map(|bound| most + bound).collect();
        own.insert(at + 1, 0);
        self.bounds.iter_mut().for_each(|row| row.insert(at + 1, row[0] - least));
        self.bounds.insert(at + 1, own);
        self.timers.insert(at, timer);
    }

    fn retain(&mut self, keeps: impl Fn(Key) -> bool) {
        for at in (0..self.timers.len()).rev() {
            if !keeps(self.timers[at]) {
                self.timers.remove(at);
                self.bounds.remove(at + 1);
                self.bounds.iter_mut().for_each(|row| _ = row.remove(at + 1));
            }
        }
    }

    /// Lets any time pass, up to the first deadline.
    fn wait(&mut self) {
        for timer in 1..self.bounds.len() {
            self.bounds[0][timer] =
                self.bounds[1..].iter().map(|row| row[timer]).min().unwrap_or(0);
        }
    }

    fn may_fire(&self, timer: Key) -> bool {
        self.variable(timer).is_none_or(|it| self.bounds[0][it] >= 0)
    }

    fn must_fire(&self, timer: Key) -> bool {
        self.variable(timer).is_some_and(|it| self.bounds[it][0] <= 0)
    }

    /// Takes note that the deadline of a timer is now.
    fn fire(&mut self, timer: Key) {
        let Some(fired) = self.variable(timer) else { return };
        let from_now = self.bounds[0].clone();
        for row in &mut self.bounds {
            let to_fired = row[fired];
            row.iter_mut().zip(&from_now).for_each(|(it, more)| *it = (to_fired + more).min(*it));
        }
    }

    /// Forgets everything but the longest time that each timer can still take.
    fn blur(&mut self) {
        for (at, row) in self.bounds.iter_mut().enumerate() {
            let longest = row[0];
            row.fill(longest);
            row[at] = 0;
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Timetable {
    /// The zone of all timers. If clocks drift, one for each node follows, on that node's own clock.
    zones: Vec<Zone>,
    /// If the nodes run in lockstep, the timers that follow from their common start by fixed delays alone. Those with one
    /// deadline all fire before a message that they send arrives.
    in_step: Option<Vec<Key>>,
}

impl Timetable {
    /// The timetable before the start, or `None` if the deadlines of this system cannot be followed.
    pub fn new(design: &Design) -> Option<Self> {
        let (nodes, is_synchronous) = (design.roles.nodes(), design.fuzzer.timers_wait());
        let drifts = design.fuzzer.allows(FaultKind::ClockDrift);
        let zones = vec![Zone::new(); if is_synchronous && drifts { 1 + nodes } else { 1 }];
        let in_step = (is_synchronous && !drifts).then(Vec::new);
        (nodes <= MOST).then_some(Self { zones, in_step })
    }

    /// Takes note of a step of a node that sets some timers, and after which it has the timers `left`.
    pub fn steps(&mut self, node: usize, occasion: Occasion, set: &[TimerSetting], left: &[Timer]) {
        let is_in_step = match occasion {
            Occasion::FirstStart => true,
            Occasion::Timer(name) => self.fire((node, name)),
            Occasion::Other => false,
        };
        let slowest = if self.zones.len() > 1 { 1.0 - DRIFT } else { 1.0 };
        for &(name, (least, most)) in set {
            self.zones[0].set((node, name), (least * slowest, most / slowest));
            if let Some(own) = self.zones.get_mut(1 + node) {
                own.set((node, name), (least, most));
            }
            if let Some(in_step) = &mut self.in_step {
                in_step.retain(|it| *it != (node, name));
                in_step.extend((is_in_step && least == most && most > 0.0).then_some((node, name)));
                in_step.sort_unstable();
            }
        }
        let is_left = |(of, name): Key| of != node || left.iter().any(|it| it.name == name);
        self.zones.iter_mut().for_each(|zone| zone.retain(is_left));
        self.in_step.iter_mut().for_each(|timers| timers.retain(|it| is_left(*it)));
    }

    /// Returns whether the timer was in step. After one that fires out of order, the order of the others is unknown.
    fn fire(&mut self, timer: Key) -> bool {
        if !self.may_fire(timer.0, timer.1) {
            self.blur();
        }
        self.zones.iter_mut().for_each(|zone| zone.fire(timer));
        self.in_step.as_ref().is_some_and(|timers| timers.contains(&timer))
    }

    pub fn blur(&mut self) {
        self.zones.iter_mut().for_each(Zone::blur);
        self.in_step.iter_mut().for_each(Vec::clear);
    }

    /// Lets any time pass, up to the first deadline.
    pub fn wait(&mut self) {
        self.zones.iter_mut().for_each(Zone::wait);
    }

    /// Whether the deadline of a timer can be now.
    pub fn may_fire(&self, node: usize, name: u64) -> bool {
        self.zones.iter().all(|zone| zone.may_fire((node, name)))
    }

    /// Whether the deadline of a timer is now for certain.
    pub fn must_fire(&self, node: usize, name: u64) -> bool {
        self.zones[0].must_fire((node, name))
    }

    /// Whether messages wait for the rest of the timers that begin a round.
    pub fn holds_messages(&self) -> bool {
        self.in_step.iter().flatten().any(|timer| self.zones[0].must_fire(*timer))
    }

    pub fn memory(&self) -> usize {
        self.zones.iter().map(|zone| 64 + 8 * (zone.bounds.len() + 3).pow(2)).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pillars_core::sim::Rng;
    use std::collections::{BTreeMap, BTreeSet};

    /// Every way in which some timers can stand, as the whole milliseconds that each has left.
    type Clocks = BTreeSet<BTreeMap<Key, i64>>;

    fn after_waiting(clocks: &Clocks) -> Clocks {
        let later = |left: &BTreeMap<Key, i64>| -> Vec<BTreeMap<Key, i64>> {
            let first = left.values().copied().min().unwrap_or(0);
            (0..=first).map(|time| left.iter().map(|(it, at)| (*it, at - time)).collect()).collect()
        };
        clocks.iter().flat_map(later).collect()
    }

    #[test]
    fn a_zone_allows_exactly_the_timers_that_some_clocks_do() {
        let mut refused = 0;
        for number in 0..300 {
            let random = &mut Rng::new(1, number, "zone");
            let (mut zone, mut clocks) = (Zone::new(), Clocks::from([BTreeMap::new()]));
            for _ in 0..25 {
                let timer = (random.below(4), 0);
                let is_due = |left: &BTreeMap<Key, i64>| left.get(&timer) == Some(&0);
                if zone.variable(timer).is_none() {
                    let least = random.below(5) as i64;
                    let most = least + [0, 0, 2][random.below(3)];
                    zone.set(timer, (least as f64, most as f64));
                    let with = |left: &BTreeMap<Key, i64>| -> Vec<BTreeMap<Key, i64>> {
                        let set = |it| left.clone().into_iter().chain([(timer, it)]).collect();
                        (least..=most).map(set).collect()
                    };
                    clocks = clocks.iter().flat_map(with).collect();
                } else if random.below(3) == 0 {
                    zone.wait();
                    clocks = after_waiting(&clocks);
                } else {
                    assert_eq!(zone.may_fire(timer), clocks.iter().any(is_due), "case {number}");
                    assert_eq!(zone.must_fire(timer), clocks.iter().all(is_due), "case {number}");
                    if !zone.may_fire(timer) {
                        refused += 1;
                        continue;
                    }
                    zone.fire(timer);
                    zone.retain(|it| it != timer);
                    let without = |mut left: BTreeMap<Key, i64>| left.remove(&timer).map(|_| left);
                    clocks = clocks.into_iter().filter(is_due).filter_map(without).collect();
                }
            }
        }
        assert!(refused > 500, "{refused}");
    }
}
