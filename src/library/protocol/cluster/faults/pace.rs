//! The unit of time of the fuzzer and of the labs' judge.
//!
//! Their scenarios are written for timers of 10 to 300 units. The unit is derived from the protocol's own timers, so
//! multiplying all timers by a factor multiplies all times of each run by it, and changes no verdict.

use super::swarm::log_uniform;
use pillars_core::sim::Rng;

/// The most units of the longest timer, and the least and the most units of the shortest periodic one.
const LONGEST: f64 = 300.0;
const PERIOD: (f64, f64) = (10.0, 75.0);

/// The units of the network that the shortest timer lasts at least. A message takes two of them on average.
const SHORTEST: f64 = 20.0;

/// The most by which a run is longer than usual, so that a long timer fires among short ones.
const STRETCH: f64 = 100.0;

/// The runs of one round of measuring, and the most rounds.
const RUNS: u64 = 6;
const ROUNDS: usize = 4;

/// The delays of a protocol's timers, in milliseconds. A random delay counts with its upper end.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Timers {
    /// The shortest and the longest delay, or `None` if there are no timers.
    range: Option<(f64, f64)>,
    /// The shortest delay of a timer that is set again when it fires, such as a heartbeat. It sets the cost of a run.
    period: Option<f64>,
    /// Whether the nodes read a clock, on which they may measure times that no timer shows.
    pub reads_clock: bool,
}

/// The milliseconds for which the times of a scenario stand.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Pace {
    /// The unit of faults, of clients, and of the length of the run.
    pub unit: f64,
    /// The unit of latencies and syncs.
    pub network: f64,
    /// The factor by which the run takes more steps than usual.
    pub cost: f64,
}

impl Pace {
    /// Times are milliseconds.
    pub const PLAIN: Self = Self::of(1.0);

    const fn of(unit: f64) -> Self {
        Self { unit, network: unit, cost: 1.0 }
    }
}

impl Timers {
    pub fn add(&mut self, delay: f64, is_periodic: bool) {
        if delay > 0.0 && delay.is_finite() {
            let (shortest, longest) = self.range.unwrap_or((delay, delay));
            self.range = Some((shortest.min(delay), longest.max(delay)));
            if is_periodic {
                self.period = Some(self.period.map_or(delay, |it| it.min(delay)));
            }
        }
    }

    fn join(mut self, other: Self) -> Self {
        let (shortest, longest) = other.range.unwrap_or_default();
        self.add(shortest, false);
        self.add(longest, false);
        self.add(other.period.unwrap_or_default(), true);
        Self { reads_clock: self.reads_clock || other.reads_clock, ..self }
    }

    /// Measures the timers in some runs with faults. `run` makes the run with a number at a pace. Some timers are set only
    /// after others have fired, so the runs are repeated at the pace that their timers call for.
    pub fn measure(run: &dyn Fn(Pace, u64) -> Self) -> Self {
        let mut known = Self::default();
        for _ in 0..ROUNDS {
            let pace = |number| known.pace(&mut Rng::new(number, 0, "pace"));
            let runs = (0..RUNS).map(|number| run(pace(number), number));
            let found = runs.fold(Self::default(), Self::join);
            if std::mem::replace(&mut known, found) == found {
                break;
            }
        }
        known
    }

    /// Draws the pace of a run. A fine pace is cheap, but a node may count the ticks of a short timer, so the paces differ.
    pub fn pace(&self, random: &mut Rng) -> Pace {
        self.pace_from(0, random)
    }

    /// The coarsest of these paces, for an adversary that needs a long series of elections.
    pub fn long_pace(&self, random: &mut Rng) -> Pace {
        self.pace_from(3, random)
    }

    /// Draws one of four paces, from the one with the index `finest` on.
    fn pace_from(&self, finest: usize, random: &mut Rng) -> Pace {
        let Some((_, longest)) = self.range else {
            return match self.reads_clock && random.below(2) == 0 {
                true => Pace::of(log_uniform(0.1, 1_000.0, random)),
                false => Pace::PLAIN,
            };
        };
        let period = self.period.unwrap_or(longest);
        let (fine, coarse) = ((longest / LONGEST).max(period / PERIOD.1), period / PERIOD.0);
        let unit = if self.reads_clock && random.below(64) == 0 {
            coarse * log_uniform(1.0, STRETCH, random)
        } else if fine <= coarse {
            [fine, fine, (fine * coarse).sqrt(), coarse][finest + random.below(4 - finest)]
        } else {
            // Runs in which the longest timer fires are costly, and rarer in proportion.
            let long = fine.min(STRETCH * coarse);
            if 2.0 * random.uniform() < coarse / long { long } else { coarse }
        };
        Pace { cost: (unit / coarse).max(1.0), ..self.with_unit(unit) }
    }

    /// The pace at which a run has room for the most ticks.
    pub fn coarse_pace(&self) -> Pace {
        let period = self.period.or(self.range.map(|(_, longest)| longest));
        period.map_or(Pace::PLAIN, |period| self.with_unit(period / PERIOD.0))
    }

    fn with_unit(&self, unit: f64) -> Pace {
        let shortest = self.range.map(|(shortest, longest)| shortest.max(longest * 1e-5));
        Pace { network: shortest.map_or(unit, |it| unit.min(it / SHORTEST)), ..Pace::of(unit) }
    }

    /// The milliseconds that the protocol gets to make progress once the faults are over, if `units` are usual.
    pub fn patience(&self, pace: Pace, units: f64) -> f64 {
        let longest = self.range.map_or(0.0, |(_, longest)| longest);
        let period = self.period.unwrap_or(longest);
        let slowest = (longest / LONGEST).max(period / PERIOD.0).min(STRETCH * period);
        // A time that a node measures on a clock is unknown.
        units * pace.unit.max(slowest).max(f64::from(u8::from(self.reads_clock)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn paces(timers: &[(f64, bool)], factor: f64) -> Vec<Pace> {
        let mut all = Timers::default();
        timers.iter().for_each(|(delay, is_periodic)| all.add(factor * delay, *is_periodic));
        (0..1_000).map(|run| all.pace(&mut Rng::new(1, run, "pace"))).collect()
    }

    #[test]
    fn the_pace_is_proportional_to_the_timers() {
        let raft = [(40.0, true), (300.0, true)];
        for timers in [&raft[..], &[(5.0, false)], &[(0.1, false), (10.0, true), (6e4, true)]] {
            for (one, other) in paces(timers, 1.0).iter().zip(paces(timers, 100.0)) {
                assert!((other.unit / one.unit - 100.0).abs() < 1e-9);
                assert!((other.network / one.network - 100.0).abs() < 1e-9);
            }
        }
    }

    #[test]
    fn a_long_timer_among_short_ones_fires_in_some_runs_and_costs_little() {
        let paces = paces(&[(10.0, true), (10_000.0, false)], 1.0);
        assert!(paces.iter().any(|it| 10_000.0 / it.unit <= LONGEST + 1e-9));
        assert!(paces.iter().map(|it| it.cost).sum::<f64>() < 2_000.0);
    }
}
