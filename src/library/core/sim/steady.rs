//! Whether runs can stand for the steady state of their system. The calibration in
//! tests/library/calibration.md rests on the limits in this file.

use super::Distribution;
use crate::doubt::{Cause, Doubt};
use crate::number::short;

/// The most totals that are kept of a run, and the number of batches that are compared.
const MARKS: usize = 256;
pub(super) const BATCHES: usize = 30;

/// The largest correlation of neighbouring batches.
const MEMORY: f64 = 0.45;

/// The standard errors by which the first batch may lie below and above the others. Waits are skewed,
/// so chance makes a high batch more often than a low one.
const START: std::ops::Range<f64> = -4.5..8.0;

/// The largest relative variance of the moment on which a mean rests.
const SPREAD: f64 = 0.01;

/// The running total of a run's observations, at equal distances and in bounded memory.
#[derive(Clone, Debug)]
pub struct Totals {
    distance: u64,
    /// The number of observations at which the next total is due.
    due: u64,
    marks: Vec<f64>,
}

impl Default for Totals {
    fn default() -> Self {
        Self::every(1)
    }
}

impl Totals {
    /// For a run that reports its total at least at each multiple of `distance` observations.
    pub fn every(distance: usize) -> Self {
        Self { distance: distance as u64, due: distance as u64, marks: vec![] }
    }

    /// For a run whose observations were kept.
    pub fn of(observations: &[f64]) -> Self {
        let (mut totals, mut total) = (Self::default(), 0.0);
        for (count, value) in (1..).zip(observations) {
            total += value;
            totals.note(count, total);
        }
        totals
    }

    /// Takes note that the first `count` observations add up to `total`.
    #[inline(always)]
    pub fn note(&mut self, count: u64, total: f64) {
        if count == self.due {
            self.mark(total);
        }
    }

    #[cold]
    fn mark(&mut self, total: f64) {
        self.marks.push(total);
        if self.marks.len() == MARKS {
            self.marks = self.marks.iter().copied().skip(1).step_by(2).collect();
            self.distance *= 2;
        }
        self.due += self.distance;
    }

    /// The means of equal batches, unless there are no observations.
    fn batches(&self) -> Option<[f64; BATCHES]> {
        let each = self.marks.len() as f64 / BATCHES as f64;
        let mark =
            |at: usize| at.min(self.marks.len()).checked_sub(1).map_or(0.0, |at| self.marks[at]);
        let total = |batches: usize| {
            let at = batches as f64 * each;
            mark(at as usize) + at.fract() * (mark(at as usize + 1) - mark(at as usize))
        };
        let mean = |batch| (total(batch + 1) - total(batch)) / (each * self.distance as f64);
        (each > 0.0).then(|| std::array::from_fn(mean))
    }
}

/// What the batch means of several runs show.
#[derive(Clone, Copy, Default)]
#[doc(hidden)]
pub struct Trend {
    /// Neighbouring batches are correlated.
    pub has_memory: bool,
    /// The first batch differs from the others.
    pub shows_start: bool,
    /// It lies below them by more than is usual, which is enough where the start is suspect already.
    pub starts_low: bool,
    /// The batches rise to the end, and by much.
    pub grows: bool,
}

impl Trend {
    pub fn of<'a>(runs: impl IntoIterator<Item = &'a Totals>) -> Self {
        let runs: Vec<_> = runs.into_iter().filter_map(Totals::batches).collect();
        let (count, all) = (runs.len() as f64, runs.as_flattened());
        let mean = all.iter().sum::<f64>() / all.len() as f64;
        let variance =
            all.iter().map(|batch| (batch - mean).powi(2)).sum::<f64>() / all.len() as f64;
        // Constant times differ by rounding alone.
        if runs.is_empty() || variance.sqrt() <= 1e-6 * mean.abs() {
            return Self::default();
        }

        let neighbours = runs.iter().flat_map(|run| run.array_windows());
        let products: f64 = neighbours.map(|[one, next]| (one - mean) * (next - mean)).sum();
        let has_memory = products / (count * (BATCHES - 1) as f64) > MEMORY * variance;

        let batches: [f64; BATCHES] =
            std::array::from_fn(|at| runs.iter().map(|run| run[at]).sum::<f64>() / count);
        let start = (batches[0] - mean) / (variance / count).sqrt();
        let tenths: Vec<f64> = batches.chunks(BATCHES / 10).map(|it| it.iter().sum()).collect();
        let grows = has_memory && tenths.is_sorted() && tenths[9] > 1.5 * tenths[4];
        Self { has_memory, shows_start: !START.contains(&start), starts_low: start < -2.0, grows }
    }

    pub fn doubt(self) -> Option<Doubt> {
        if self.grows {
            let sentence = "The runs never settle, so there is no steady state or they are far too short for it; \
                            look for an overloaded server, or make each run much longer.";
            return Some(Doubt::new(Cause::NoSteadyState, sentence));
        }
        let sentence = "The runs are too short to settle into the steady state, so the results may be further off \
                        than their intervals say; make each run and its warm-up ten times as long.";
        (self.has_memory || self.shows_start).then(|| Doubt::new(Cause::ShortRuns, sentence))
    }
}

/// The warning about runs of queues without a limit, of which the busiest has this load.
pub fn open_queues<'a>(
    load: f64,
    services: impl IntoIterator<Item = &'a Distribution>,
    runs: &[Totals],
) -> Option<Doubt> {
    let draws: f64 = runs.iter().map(|run| run.due as f64).sum();
    let heavy_tail = || services.into_iter().find_map(|times| heavy_tail(times, 2, draws));
    overload(load).or_else(heavy_tail).or_else(|| Trend::of(runs).doubt())
}

/// The warning about a queue without a limit, if its servers get this multiple of the work that they can do.
pub fn overload(load: f64) -> Option<Doubt> {
    (load >= 1.0 - 1e-12).then(|| {
        let sentence = format!(
            "At a load of {} the queue is overloaded and has no steady state, so its waits grow with the length \
             of the run; lower the load below 1, or limit the queue.",
            short(load, 4)
        );
        Doubt::new(Cause::NoSteadyState, sentence)
    })
}

/// The warning about a mean that rests on a moment of `times`, of which there are so many `draws`. A mean
/// wait rests on the second moment of the service times, and a mean without waiting on the first.
pub fn heavy_tail(times: &Distribution, moment: u32, draws: f64) -> Option<Doubt> {
    let square = times.moment(2 * moment);
    let sentence = if square.is_infinite() {
        "The times have so heavy a tail that measured means have infinite variance, and are usually too low; \
         use a formula or a median, or a lighter tail."
    } else if square / times.moment(moment).powi(2) > (SPREAD * draws).max(100.0) {
        "The times have so heavy a tail that the runs miss the rare long ones, and the means are usually too \
         low; use much longer runs, or a formula."
    } else {
        return None;
    };
    Some(Doubt::new(Cause::HeavyTail, sentence))
}

/// The warning about the latencies of one period, if they have not settled in it.
pub fn drift(runs: &[Vec<f64>]) -> Option<Doubt> {
    let totals: Vec<Totals> = runs.iter().map(|run| Totals::of(run)).collect();
    let cause = Trend::of(&totals).doubt()?.cause;
    let sentence = match cause {
        Cause::NoSteadyState => {
            "The latency grows throughout, so it depends on the length of the runs; look for an overloaded node \
             with `over_time`."
        }
        _ => {
            "The latency has not settled, so it describes this period and not a steady state; raise `until`, or \
             choose a later period with `over_time` and `during`."
        }
    };
    Some(Doubt::new(cause, sentence))
}
