//! One timer for each server, with a fast lookup of the earliest. Unlike an event in a calendar, a timer can be
//! changed.

use super::time::{SimTime, horizon};
use std::hint::select_unpredictable;

/// One timer for each server. Of simultaneous timers, the one with the lowest number comes first.
#[derive(Clone, Debug)]
pub struct Clocks {
    times: Vec<SimTime>,
    /// A tournament tree (Knuth, The Art of Computer Programming 3, 5.4.1) with the root at index 1 and a timer at each
    /// leaf. Each node holds the earliest exact time below it and the number of that timer; of equal times, the lowest
    /// number. Times are stored as their bits, which have the same order and are faster to compare.
    tree: Vec<(u64, usize)>,
}

/// Below this node, an update of the tree stops as soon as nothing changes. Above it, going on is cheaper than the
/// unpredictable branch.
const SHALLOW: usize = 256;

impl Clocks {
    /// Creates `count` timers, none of which is set.
    pub fn new(count: usize) -> Self {
        let size = count.next_power_of_two();
        let mut tree = vec![(f64::INFINITY.to_bits(), 0); 2 * size];
        for node in (1..2 * size).rev() {
            tree[node].1 = if node >= size { node - size } else { tree[2 * node].1 };
        }
        Self { times: vec![SimTime::NEVER; count], tree }
    }

    /// Sets a timer to a time; `SimTime::NEVER` stops it.
    #[inline(always)]
    pub fn set(&mut self, clock: usize, time: SimTime) {
        self.times[clock] = time;
        let (mut node, mut key, mut winner) =
            (self.tree.len() / 2 + clock, time.exact().abs().to_bits(), clock);
        while node > 1 {
            if node > SHALLOW && self.tree[node] == (key, winner) {
                return;
            }
            self.tree[node] = (key, winner);
            let (rival_key, rival) = self.tree[node ^ 1];
            // A rival on the left also wins a draw.
            let loses = rival_key < key.wrapping_add(node as u64 & 1);
            key = select_unpredictable(loses, rival_key, key);
            winner = select_unpredictable(loses, rival, winner);
            node /= 2;
        }
        self.tree[1] = (key, winner);
    }

    /// The exact time of the earliest timer.
    #[inline(always)]
    pub fn first(&self) -> f64 {
        f64::from_bits(self.tree[1].0)
    }

    /// The number and the time of the first timer that is due by `horizon`. There must be one.
    #[inline(always)]
    pub fn due(&self, horizon: f64) -> (usize, SimTime) {
        let (key, earliest) = self.tree[1];
        let clock =
            if horizon.to_bits() > key { self.lowest_until(horizon.to_bits()) } else { earliest };
        (clock, self.times[clock])
    }

    /// The time to which a timer is set.
    #[inline(always)]
    pub fn time(&self, clock: usize) -> SimTime {
        self.times[clock]
    }

    /// The number of the latest timer, if it is set to a time after `time`.
    #[inline]
    pub fn last_after(&self, time: SimTime) -> Option<usize> {
        let set =
            || self.times.iter().map(|it| if it.clock < f64::INFINITY { it.exact() } else { 0.0 });
        let latest = set().fold(0.0, |latest, it| if it > latest { it } else { latest });
        (latest > horizon(time.exact())).then(|| set().position(|it| horizon(it) >= latest))?
    }

    /// The lowest number among the timers up to the time with these bits.
    #[inline]
    fn lowest_until(&self, key: u64) -> usize {
        // Any such timer with a lower number than the earliest lies to the left of its path to the root.
        let leaves = self.tree.len() / 2;
        let mut node = leaves + self.tree[1].1;
        let mut lowest = node;
        while node > 1 {
            let is_left = (self.tree[node ^ 1].0 <= key) & (node & 1 == 1);
            lowest = select_unpredictable(is_left, node ^ 1, lowest);
            node /= 2;
        }
        while lowest < leaves {
            lowest = 2 * lowest + usize::from(self.tree[2 * lowest].0 > key);
        }
        lowest - leaves
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::Rng;

    #[test]
    fn of_timers_that_differ_only_by_rounding_the_lowest_is_first_and_last() {
        let mut stream = Rng::new(2, 0, "clocks");
        for count in [1, 2, 3, 4, 7, 8, 16, 17, 33, 300] {
            let mut clocks = Clocks::new(count);
            let mut tenths = vec![None; count];
            for _ in 0..2000 {
                let (clock, steps) = (stream.below(count), [0; 2].map(|_| stream.below(10)));
                let time = SimTime::at(0.1 * steps[0] as f64).after(steps[1] as f64 / 10.0);
                tenths[clock] = (stream.below(4) > 0).then_some(steps[0] + steps[1]);
                clocks.set(clock, tenths[clock].map_or(SimTime::NEVER, |_| time));

                let lowest_at = |time: &usize| tenths.iter().position(|it| *it == Some(*time));
                let is_set = clocks.first() < f64::INFINITY;
                let first = is_set.then(|| clocks.due(horizon(clocks.first())).0);
                assert_eq!(first, tenths.iter().flatten().min().and_then(lowest_at), "{count}");
                let last = tenths.iter().flatten().max().filter(|it| **it > 7).and_then(lowest_at);
                assert_eq!(clocks.last_after(SimTime::at(0.7)), last, "{count}");
            }
        }
    }
}
