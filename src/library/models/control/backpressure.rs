//! Back-pressure: a stage that is full makes the stage before it wait. The queue does not
//! disappear; it moves to the source, where it can be seen and limited.
//!
//! ```
//! # use pillars_control::TandemQueue;
//! # use pillars_core::sim::Trials;
//! // The second stage is the slowest.
//! let chain = TandemQueue::new(0.7, &[1.2, 0.8, 1.2]);
//! let trials = Trials::new(5, 20_000);
//! let unbounded = chain.clone().simulate(trials);
//! let bounded = chain.capacity(3).simulate(trials);
//! assert!(unbounded.number_in_system()[2].mean > unbounded.number_in_system()[1].mean);
//! assert!(bounded.number_in_system()[0].mean > bounded.number_in_system()[2].mean);
//! ```

#[path = "earlier/backpressure/credits.rs"]
mod credits;

pub use credits::{CreditSurvey, Credits};
use pillars_core::checks::{at_least, positive};
use pillars_core::columns::Columns;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// A tandem queue: a pipeline of stages with one server each and exponential service times, and
/// what happens when the next stage is full.
#[derive(Clone, Debug, PartialEq)]
pub struct TandemQueue {
    /// `None` if the source always has another item.
    arrivals: Option<f64>,
    rates: Vec<f64>,
    room: Option<usize>,
    drops: bool,
}

/// The results of [`TandemQueue::simulate`], as means with confidence intervals over the
/// replications.
#[derive(Clone, Debug, PartialEq)]
pub struct ChainSurvey {
    /// Items that leave the last stage, per unit of time.
    pub throughput: Estimate,
    /// Items dropped between stages, per unit of time: work done in vain.
    pub wasted: Estimate,
    /// Items dropped before the first stage, per unit of time.
    pub refused: Estimate,
    #[doc(hidden)]
    pub standing: Vec<Estimate>,
}

impl ChainSurvey {
    /// The mean number of items at each place: first those waiting at the source, then those in
    /// each stage, including the one in service or blocked.
    pub fn number_in_system(&self) -> &[Estimate] {
        &self.standing
    }

    /// One row for the source and each stage, with the columns `place` (0 for the source),
    /// `standing` (mean number of items) and `half_width`.
    pub fn columns(&self) -> Columns {
        let places: Vec<f64> = (0..self.standing.len()).map(|place| place as f64).collect();
        let of = |part: fn(&Estimate) -> f64| self.standing.iter().map(part).collect::<Vec<_>>();
        Columns::new("where the line stands")
            .numbers("place", &places)
            .numbers("standing", &of(|estimate| estimate.mean))
            .numbers("half_width", &of(|estimate| estimate.half_width))
    }
}

impl TandemQueue {
    /// A pipeline with Poisson arrivals at the rate `arrivals` and one service rate for each stage,
    /// all per unit of time. Its queues are unbounded.
    ///
    /// # Panics
    /// If a rate is not a positive number, or there is no stage.
    #[track_caller]
    pub fn new(arrivals: f64, rates: &[f64]) -> Self {
        positive("TandemQueue::new", "rate of arrivals", arrivals);
        Self { arrivals: Some(arrivals), ..Self::of("TandemQueue::new", rates) }
    }

    /// A pipeline whose source always has another item to send, with one service rate for each
    /// stage, per unit of time. The first stage holds only the item in service, and the items that
    /// wait at the source are not counted. By default the other stages have a capacity of one item
    /// too.
    ///
    /// # Panics
    /// If a rate is not a positive number, or there is no stage.
    #[track_caller]
    pub fn saturated(rates: &[f64]) -> Self {
        Self { room: Some(1), ..Self::of("TandemQueue::saturated", rates) }
    }

    /// Limits each stage to this many items, including the one in service, with back-pressure:
    /// a server whose item finds the next stage full keeps it and stops (blocking after service).
    ///
    /// # Panics
    /// If `each` is 0.
    #[track_caller]
    pub fn capacity(self, each: usize) -> Self {
        at_least("TandemQueue::capacity", "places in each stage", each, 1);
        Self { room: Some(each), ..self }
    }

    /// Drops items that find a full stage, instead of blocking the stage before it.
    pub fn dropping(self) -> Self {
        Self { drops: true, ..self }
    }

    /// The exact throughput, in items per unit of time, or `None` where there is no formula.
    ///
    /// A single saturated stage works at its service rate. For a saturated source, two stages and
    /// back-pressure, the second stage is a queue M/M/1/K with K one more than its capacity,
    /// because a blocked item waits too. For Poisson arrivals and unbounded queues it is the
    /// arrival rate (Jackson, 1957), limited by the slowest stage.
    pub fn throughput(&self) -> Option<f64> {
        match (self.arrivals, self.room, &self.rates[..]) {
            (None, _, [only]) => Some(*only),
            (None, Some(room), [first, second]) if !self.drops => {
                let weight = |n: usize| (first / second).powi(n as i32);
                let total: f64 = (0..=room + 1).map(weight).sum();
                Some(second * (1.0 - 1.0 / total))
            }
            (Some(arrivals), None, rates) => {
                Some(rates.iter().fold(arrivals, |through, rate| through.min(*rate)))
            }
            _ => None,
        }
    }

    /// The exact mean number of items in each stage with unbounded queues, ρ / (1 - ρ). Returns
    /// `None` if the queues are bounded or a stage is overloaded.
    pub fn number_in_system(&self) -> Option<Vec<f64>> {
        let (Some(arrivals), None) = (self.arrivals, self.room) else { return None };
        let stage = |rate: &f64| (arrivals < *rate).then(|| arrivals / (rate - arrivals));
        self.rates.iter().map(stage).collect()
    }

    /// Simulates the pipeline for `trials.customers` mean service times of the slowest stage, after
    /// a warm-up of `trials.warmup` of them.
    pub fn simulate(&self, trials: Trials) -> ChainSurvey {
        let slowest = self.rates.iter().copied().fold(f64::INFINITY, f64::min);
        let runs = replicate(trials.replications, |replication| {
            let mut stream = Rng::new(trials.seed, replication, "chain");
            let begin = trials.warmup as f64 / slowest;
            self.run(begin, begin + trials.customers as f64 / slowest, &mut stream)
        });
        let of = |value: &dyn Fn(&Counted) -> f64| {
            Estimate::of(&runs.iter().map(value).collect::<Vec<_>>())
        };
        ChainSurvey {
            throughput: of(&|run| run.out),
            wasted: of(&|run| run.wasted),
            refused: of(&|run| run.refused),
            standing: (0..=self.rates.len()).map(|at| of(&|run| run.standing[at])).collect(),
        }
    }

    fn run(&self, begin: f64, end: f64, stream: &mut Rng) -> Counted {
        let stages = self.rates.len();
        let room = self.room.unwrap_or(usize::MAX);
        // The items at the source and in each stage, and the stages that are blocked.
        let mut line = vec![0usize; stages + 1];
        let mut blocked = vec![false; stages];
        let mut counted = Counted { standing: vec![0.0; stages + 1], ..Counted::default() };
        let (mut now, mut events) = (0.0, 0u32);
        loop {
            events = events.wrapping_add(1);
            if events % 1024 == 0 {
                pillars_core::interrupt::tick();
            }
            // Items enter the first stage as far as there is room.
            if self.arrivals.is_none() {
                line[1] = line[1].max(1);
            } else if line[0] > 0 && line[1] < room {
                let moves = line[0].min(room - line[1]);
                line[0] -= moves;
                line[1] += moves;
            }
            let works = |at: usize| line[at + 1] > 0 && !blocked[at];
            let of_stage = |at: usize| if works(at) { self.rates[at] } else { 0.0 };
            let comes = self.arrivals.unwrap_or(0.0);
            let total = comes + (0..stages).map(of_stage).sum::<f64>();
            let next = now + stream.exponential() / total;
            let counts = next.min(end) - f64::max(now, begin);
            if counts > 0.0 {
                let numbers = counted.standing.iter_mut().zip(&line);
                numbers.for_each(|(sum, number)| *sum += *number as f64 * counts);
            }
            now = next;
            if now >= end {
                let span = end - begin;
                let Counted { out, wasted, refused, .. } = &mut counted;
                for count in [out, wasted, refused] {
                    *count /= span;
                }
                counted.standing.iter_mut().for_each(|sum| *sum /= span);
                return counted;
            }
            let one = if now >= begin { 1.0 } else { 0.0 };
            let mut left = stream.uniform() * total - comes;
            if left < 0.0 {
                if self.drops && line[1] >= room {
                    counted.refused += one;
                } else {
                    line[0] += 1;
                }
                continue;
            }
            // Rounding may leave a remainder, which counts for the last working stage.
            let mut done = None;
            for at in (0..stages).filter(|at| works(*at)) {
                done = Some(at);
                left -= self.rates[at];
                if left < 0.0 {
                    break;
                }
            }
            let Some(at) = done else { continue };
            if at + 1 == stages {
                counted.out += one;
            } else if line[at + 2] < room {
                line[at + 2] += 1;
            } else if self.drops {
                counted.wasted += one;
            } else {
                blocked[at] = true;
                continue;
            }
            line[at + 1] -= 1;
            // A place is free: a blocked stage before it moves its item on, which frees a place in
            // turn.
            for before in (0..at).rev() {
                if !blocked[before] {
                    break;
                }
                blocked[before] = false;
                line[before + 1] -= 1;
                line[before + 2] += 1;
            }
        }
    }

    #[track_caller]
    fn of(place: &str, rates: &[f64]) -> Self {
        assert!(!rates.is_empty(), "{place}: there must be at least 1 stage, as in &[1.2, 1.0]");
        rates.iter().for_each(|rate| {
            positive(place, "service rate of each stage", *rate);
        });
        Self { arrivals: None, rates: rates.to_vec(), room: None, drops: false }
    }
}

#[derive(Default)]
struct Counted {
    out: f64,
    wasted: f64,
    refused: f64,
    standing: Vec<f64>,
}
