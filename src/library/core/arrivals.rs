//! Arrival processes: when customers arrive at a queue.

use crate::checks::{not_negative, positive};
use crate::sim::drawn::Drawn;
use crate::sim::{Distribution, Rng};
use std::fmt;
use std::sync::Arc;

/// An arrival process: when customers arrive at a queue, a load balancer, a `Simulation` or a `Scenario`.
///
/// ```
/// # use pillars_core::arrivals::Arrivals;
/// // Bursts: 10 requests per second for 1 s, then 0.5 per second for 20 s.
/// let bursts = Arrivals::modulated(&[(10.0, 1.0), (0.5, 20.0)]);
/// assert_eq!(bursts.rate(), 20.0 / 21.0);
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct Arrivals(Kind);

#[derive(Clone, Debug, PartialEq)]
enum Kind {
    /// Independent times between arrivals.
    Renewal(Distribution),
    /// Poisson arrivals at a changing rate: the rate and mean duration of each state.
    Modulated(Arc<[(f64, f64)]>),
    /// Poisson arrivals at a rate that follows the clock: the rate and duration of each period.
    Scheduled(Arc<[(f64, f64)]>),
    /// The recorded times between arrivals.
    Trace(Arc<[f64]>),
}

impl Arrivals {
    /// A Poisson process: customers arrive independently of each other, `rate` of them per unit of
    /// time.
    ///
    /// # Panics
    /// If `rate` is not a positive number.
    #[track_caller]
    pub fn poisson(rate: f64) -> Self {
        let rate = positive("Arrivals::poisson", "rate", rate);
        Self(Kind::Renewal(Distribution::with_rate(rate)))
    }

    /// A renewal process: independent times between arrivals with this distribution.
    ///
    /// # Panics
    /// If its mean is not a positive number.
    #[track_caller]
    pub fn renewal(between: Distribution) -> Self {
        positive("Arrivals::renewal", "mean time between arrivals", between.mean());
        Self(Kind::Renewal(between))
    }

    /// A Markov-modulated Poisson process: Poisson arrivals at a rate that changes between states.
    /// Each state has a rate (0 or more per unit of time) and a mean duration; the states follow
    /// each other in turn. Two states make bursts: `&[(10.0, 1.0), (0.5, 20.0)]`.
    ///
    /// # Panics
    /// If `states` is empty, a duration is not positive, or no rate is.
    #[track_caller]
    pub fn modulated(states: &[(f64, f64)]) -> Self {
        const PLACE: &str = "Arrivals::modulated";
        for (rate, stay) in states {
            assert!(
                *rate >= 0.0 && rate.is_finite(),
                "{PLACE}: each rate must be a number of at least 0, but one is {rate}"
            );
            positive(PLACE, "mean stay in each state", *stay);
        }
        assert!(
            states.iter().any(|(rate, _)| *rate > 0.0),
            "{PLACE}: at least one state must have a rate above 0, as in &[(10.0, 1.0), (0.5, \
             20.0)]"
        );
        Self(Kind::Modulated(states.into()))
    }

    /// Poisson arrivals at a rate that follows a schedule, as in a day with a rush hour. Each period
    /// has a rate (0 or more per unit of time) and an exact duration. After the last period the
    /// schedule begins again.
    ///
    /// ```
    /// # use pillars_core::arrivals::Arrivals;
    /// // Two hours of calm, a rush hour, and five more hours of calm, in minutes.
    /// let day = Arrivals::schedule(&[(0.5, 120.0), (1.5, 60.0), (0.5, 300.0)]);
    /// assert_eq!(day.rate(), 0.625);
    /// ```
    ///
    /// # Panics
    /// If `periods` is empty, a duration is not positive, or no rate is.
    #[track_caller]
    pub fn schedule(periods: &[(f64, f64)]) -> Self {
        const PLACE: &str = "Arrivals::schedule";
        for (rate, duration) in periods {
            not_negative(PLACE, "rate of each period", *rate);
            positive(PLACE, "duration of each period", *duration);
        }
        assert!(
            periods.iter().any(|(rate, _)| *rate > 0.0),
            "{PLACE}: at least one period must have a rate above 0, as in &[(0.5, 120.0), (1.5, \
             60.0)]"
        );
        Self(Kind::Scheduled(periods.into()))
    }

    /// Recorded arrivals: the times at which customers arrived, in ascending order. Every
    /// replication has the same arrivals, and no more than the trace.
    ///
    /// Time starts at 0. Subtract the first time from timestamps such as Unix times; otherwise the
    /// queue counts as empty since time 0.
    ///
    /// # Panics
    /// If `times` is empty, negative or not in ascending order.
    #[track_caller]
    pub fn trace(times: &[f64]) -> Self {
        assert!(
            !times.is_empty(),
            "Arrivals::trace: the trace is empty; give at least one time, as in &[0.5]"
        );
        let mut before = 0.0;
        let between = times.iter().map(|&time| {
            assert!(
                time >= before && time.is_finite(),
                "Arrivals::trace: the times must be numbers in ascending order from 0 on, but \
                 {time} follows {before}"
            );
            time - std::mem::replace(&mut before, time)
        });
        Self(Kind::Trace(between.collect()))
    }

    /// The mean number of arrivals per unit of time.
    pub fn rate(&self) -> f64 {
        match &self.0 {
            Kind::Renewal(between) => {
                between.rate_if_exponential().unwrap_or_else(|| 1.0 / between.mean())
            }
            Kind::Modulated(states) | Kind::Scheduled(states) => {
                let (came, time) = states.iter().fold((0.0, 0.0), |(came, time), (rate, stay)| {
                    (came + rate * stay, time + stay)
                });
                came / time
            }
            Kind::Trace(between) => between.len() as f64 / between.iter().sum::<f64>(),
        }
    }

    /// The distribution of the times between arrivals; `None` if these times are not independent.
    pub fn between(&self) -> Option<&Distribution> {
        match &self.0 {
            Kind::Renewal(between) => Some(between),
            _ => None,
        }
    }

    /// The states of a modulated process: the rate and mean duration of each.
    #[doc(hidden)]
    pub fn states(&self) -> Option<&[(f64, f64)]> {
        match &self.0 {
            Kind::Modulated(states) => Some(states),
            _ => None,
        }
    }

    /// The mean number of arrivals in one cycle of a schedule, unless its rate is constant.
    #[doc(hidden)]
    pub fn cycle(&self) -> Option<f64> {
        let Kind::Scheduled(periods) = &self.0 else { return None };
        let varies = periods.iter().any(|(rate, _)| *rate != periods[0].0);
        varies.then(|| periods.iter().map(|(rate, duration)| rate * duration).sum())
    }

    /// The periods before `end` in which a schedule has its highest rate. There are none if the rate
    /// is constant, or changes too often to be drawn.
    #[doc(hidden)]
    pub fn rushes(&self, end: f64) -> Vec<(f64, f64)> {
        let Kind::Scheduled(periods) = &self.0 else { return vec![] };
        let peak = periods.iter().map(|(rate, _)| *rate).fold(0.0, f64::max);
        let round: f64 = periods.iter().map(|(_, duration)| duration).sum();
        if periods.iter().all(|(rate, _)| *rate == peak) || end > 50.0 * round {
            return vec![];
        }
        let (mut rushes, mut from) = (vec![], 0.0);
        for (rate, duration) in periods.iter().cycle() {
            if from >= end {
                break;
            }
            rushes.extend((*rate == peak).then_some((from, end.min(from + duration))));
            from += duration;
        }
        rushes
    }

    /// Whether this is a Poisson process with a constant rate.
    pub fn is_poisson(&self) -> bool {
        self.between().is_some_and(|between| between.rate_if_exponential().is_some())
    }

    /// The number of arrivals in a trace; `None` if there is no end.
    pub fn count(&self) -> Option<usize> {
        match &self.0 {
            Kind::Trace(between) => Some(between.len()),
            _ => None,
        }
    }

    /// The letter of the arrivals in Kendall's notation: M, D, G and so on, MMPP, M(t), or trace.
    pub fn letter(&self) -> String {
        match &self.0 {
            Kind::Renewal(between) => between.letter(),
            Kind::Modulated(_) => "MMPP".to_owned(),
            Kind::Scheduled(_) => "M(t)".to_owned(),
            Kind::Trace(_) => "trace".to_owned(),
        }
    }

    /// Starts the sequence of arrivals.
    #[doc(hidden)]
    pub fn begin(&self, stream: Rng) -> Coming<'_> {
        match &self.0 {
            Kind::Renewal(between) => Coming::Renewal(Drawn::new(between, stream)),
            Kind::Modulated(states) => Coming::Modulated { states, stream, state: 0, left: None },
            Kind::Scheduled(periods) => {
                Coming::Scheduled { periods, stream, period: 0, left: periods[0].1 }
            }
            Kind::Trace(between) => Coming::Trace(between.iter()),
        }
    }
}

impl From<Distribution> for Arrivals {
    /// Independent times between arrivals.
    #[track_caller]
    fn from(between: Distribution) -> Self {
        Self::renewal(between)
    }
}

impl fmt::Display for Arrivals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.letter())
    }
}

/// The arrivals during a simulation.
#[doc(hidden)]
pub enum Coming<'a> {
    Renewal(Drawn<'a>),
    Modulated {
        states: &'a [(f64, f64)],
        stream: Rng,
        /// The current state, and how much longer it lasts.
        state: usize,
        left: Option<f64>,
    },
    Scheduled {
        periods: &'a [(f64, f64)],
        stream: Rng,
        /// The current period, and how much longer it lasts.
        period: usize,
        left: f64,
    },
    Trace(std::slice::Iter<'a, f64>),
}

impl Coming<'_> {
    /// The time until the next arrival; infinity after the last one.
    #[inline]
    #[expect(clippy::should_implement_trait, reason = "the times never end")]
    pub fn next(&mut self) -> f64 {
        match self {
            Self::Renewal(between) => between.next(),
            Self::Trace(between) => between.next().copied().unwrap_or(f64::INFINITY),
            Self::Modulated { states, stream, state, left } => {
                modulated(states, stream, state, left)
            }
            Self::Scheduled { periods, stream, period, left } => {
                scheduled(periods, stream, period, left)
            }
        }
    }
}

/// The next arrival comes when the integral of the rate has grown by an exponential amount.
#[inline]
fn scheduled(periods: &[(f64, f64)], stream: &mut Rng, period: &mut usize, left: &mut f64) -> f64 {
    let (mut needed, mut waited) = (stream.exponential(), 0.0);
    loop {
        let rate = periods[*period].0;
        if needed < rate * *left {
            *left -= needed / rate;
            return waited + needed / rate;
        }
        crate::interrupt::tick();
        needed -= rate * *left;
        waited += *left;
        *period = (*period + 1) % periods.len();
        *left = periods[*period].1;
    }
}

#[inline]
fn modulated(
    states: &[(f64, f64)],
    stream: &mut Rng,
    state: &mut usize,
    left: &mut Option<f64>,
) -> f64 {
    let mut waited = 0.0;
    loop {
        let (rate, stay) = states[*state];
        let lasts = *left.get_or_insert_with(|| stay * stream.exponential());
        // Exponential times can be drawn again in each state, because they have no memory.
        let next = match rate > 0.0 {
            true => stream.exponential() / rate,
            false => f64::INFINITY,
        };
        if next <= lasts {
            *left = Some(lasts - next);
            return waited + next;
        }
        waited += lasts;
        *state = (*state + 1) % states.len();
        *left = None;
    }
}
