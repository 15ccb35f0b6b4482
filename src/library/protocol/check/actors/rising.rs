//! Bounds that rise for as long as a budget of states allows, those that promise to be cheapest first.

use super::result::{Bounds, Coverage, SearchEnd};

/// The factors by which one more request, crash or timeout is expected to multiply the states.
const GROWTH: [usize; 3] = [20, 4, 25];

/// A bound rises by one up to this, and then by half.
const STEADY: usize = 8;

pub(super) struct Rising {
    /// The bounds that are next, each with an estimate of its states.
    open: Vec<(usize, Bounds)>,
    /// Bounds for which a complete search is too large.
    coarse: Vec<Bounds>,
    /// The searches so far, each with the number of its distinct states if they were counted.
    done: Vec<(Coverage, Option<usize>)>,
    has_timeouts: bool,
}

pub(super) struct Next {
    pub bounds: Bounds,
    /// An estimate of its states.
    pub estimate: usize,
    pub is_coarse: bool,
    /// Whether no other bounds are open.
    pub is_only: bool,
}

fn parts(bounds: Bounds) -> [usize; 3] {
    [bounds.requests, bounds.crashes, bounds.timeouts]
}

impl Rising {
    pub fn new(first: Bounds) -> Self {
        Self { open: vec![(0, first)], coarse: vec![], done: vec![], has_timeouts: false }
    }

    /// The next bounds. They have the lowest estimate among those that include no others that are open.
    pub fn next(&mut self) -> Option<Next> {
        let open = &mut self.open;
        let is_lowest =
            |it: Bounds| open.iter().all(|(_, other)| *other == it || !it.include(*other));
        // Few mistakes need many crashes, or show in the answer to a single request.
        let cost = |(estimate, bounds): (usize, Bounds)| {
            let is_idle = bounds.requests == 1 && bounds.crashes + bounds.timeouts > 1;
            // Two requests show most wrong answers, once timeouts have come between them.
            let is_busy = self.has_timeouts && bounds.requests > 2 + bounds.timeouts / 2;
            estimate * bounds.crashes.max(1).pow(2) * if is_idle || is_busy { 30 } else { 1 }
        };
        let at =
            (0..open.len()).filter(|at| is_lowest(open[*at].1)).min_by_key(|at| cost(open[*at]))?;
        let (estimate, bounds) = open.remove(at);
        let is_coarse = self.coarse.iter().any(|it| bounds.include(*it));
        Some(Next { bounds, estimate, is_coarse, is_only: open.is_empty() })
    }

    /// Opens bounds again, for a coarse search.
    pub fn retry(&mut self, bounds: Bounds, estimate: usize) {
        self.coarse.push(bounds);
        self.open.push((estimate, bounds));
    }

    /// Adds a search. `may_rise` tells for requests, crashes and timeouts whether more are possible, and `must_rise`
    /// whether they are worth trying even if the last one has led to no new state.
    pub fn add(
        &mut self,
        coverage: Coverage,
        distinct: Option<usize>,
        may_rise: [bool; 3],
        must_rise: [bool; 3],
    ) {
        let own = parts(coverage.bounds);
        self.has_timeouts |= may_rise[2];
        self.done.retain(|(it, _)| it.bounds != coverage.bounds);
        self.coarse.extend((coverage.end == SearchEnd::Coarse).then_some(coverage.bounds));
        if !coverage.is_through() {
            self.open.retain(|(_, it)| *it == coverage.bounds || !it.include(coverage.bounds));
        }
        for part in (0..3).filter(|part| may_rise[*part] && coverage.is_through()) {
            let is_lower = |other: [usize; 3]| {
                (0..3).all(|it| (other[it] < own[it]) == (it == part) && other[it] <= own[it])
            };
            let lower = self.done.iter().filter(|(it, _)| is_lower(parts(it.bounds)));
            let lower = lower.max_by_key(|(it, _)| parts(it.bounds)[part]);
            if distinct.is_some() && !must_rise[part] && lower.is_some_and(|it| it.1 == distinct) {
                continue;
            }
            let mut next = own;
            next[part] += if own[part] < STEADY { 1 } else { own[part] / 2 };
            let [requests, crashes, timeouts] = next;
            // The last rise tells whether growth has slowed down.
            let seen = lower.filter(|(it, _)| it.end == coverage.end).map(|(it, _)| {
                let rises = (next[part] - own[part]).div_ceil(own[part] - parts(it.bounds)[part]);
                (coverage.states as f64 / it.states as f64).powi(rises as i32).ceil() as usize
            });
            let estimate = seen.unwrap_or(usize::MAX).clamp(1, GROWTH[part]) * coverage.states;
            let next = Bounds { requests, crashes, timeouts };
            match self.open.iter_mut().find(|(_, other)| *other == next) {
                Some((known, _)) => *known = estimate.max(*known),
                None if self.done.iter().all(|(it, _)| {
                    it.bounds != next && (it.is_through() || !next.include(it.bounds))
                }) =>
                {
                    self.open.push((estimate, next))
                }
                None => {}
            }
        }
        self.done.push((coverage, distinct));
    }

    /// The searches that no other includes that is at least as thorough.
    pub fn widest(&self) -> Vec<Coverage> {
        let all = || self.done.iter().map(|(it, _)| it);
        let includes = |other: &Coverage, it: &Coverage| {
            let is_thorough = other.is_complete() || other.is_through() && !it.is_complete();
            other.bounds != it.bounds && is_thorough && other.bounds.include(it.bounds)
        };
        // A coarse search that has seen fewer states than a complete one within it adds little.
        let adds_little = |it: &Coverage, other: &Coverage| {
            it.end == SearchEnd::Coarse
                && other.is_complete()
                && it.bounds.include(other.bounds)
                && it.states <= other.states
        };
        let is_told =
            |it: &&Coverage| !all().any(|other| includes(other, it) || adds_little(it, other));
        all().filter(is_told).cloned().collect()
    }
}
