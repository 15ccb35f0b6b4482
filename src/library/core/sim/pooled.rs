//! Quantiles of the observations of all runs together. The mean of the runs' own quantiles is too
//! low in the tail, and more runs only narrow its interval around the wrong value.

use super::Estimate;
use super::statistics::{FEW, Z, student_t};
use crate::doubt::{Cause, Doubt};
use crate::number::short;
use crate::sorting::{SharedSort as _, sort_numbers};

/// Gives the observation that has a rank, from 0 to their number.
pub type ByRank = Box<dyn Fn(f64) -> f64>;

/// What one run has observed.
pub trait Observations {
    /// The number of observations.
    fn count(&self) -> f64;

    /// The number of those above a value.
    fn above(&self, value: f64) -> f64;

    /// The observations of all runs, in order.
    fn pooled(runs: &[&Self]) -> ByRank;

    /// How far an observation of this size may be from what is kept of it.
    fn resolution(value: f64) -> f64;
}

impl Observations for Vec<f64> {
    fn count(&self) -> f64 {
        self.len() as f64
    }

    fn above(&self, value: f64) -> f64 {
        self.iter().filter(|it| **it > value).count() as f64
    }

    fn pooled(runs: &[&Self]) -> ByRank {
        let mut all: Self = runs.iter().copied().flatten().copied().collect();
        sort_numbers(&mut all);
        Box::new(move |rank| all[rank as usize])
    }

    // Equal durations differ by rounding, because they are differences of times.
    fn resolution(value: f64) -> f64 {
        1e-10 * value.abs()
    }
}

/// Observations, each with the number of those that it stands for.
#[doc(hidden)]
#[derive(Clone, Debug, Default)]
pub struct Weighted(pub Vec<(f64, f64)>);

impl Observations for Weighted {
    fn count(&self) -> f64 {
        self.0.iter().map(|(_, weight)| weight).sum()
    }

    fn above(&self, value: f64) -> f64 {
        self.0.iter().filter(|it| it.0 > value).map(|(_, weight)| weight).sum()
    }

    fn pooled(runs: &[&Self]) -> ByRank {
        let mut all: Vec<(f64, f64)> = runs.iter().flat_map(|run| &run.0).copied().collect();
        all.order_by(|a, b| a.0.total_cmp(&b.0));
        let mut so_far = 0.0;
        for (_, weight) in &mut all {
            so_far += *weight;
            *weight = so_far;
        }
        Box::new(move |rank| all[all.partition_point(|it| it.1 <= rank).min(all.len() - 1)].0)
    }

    fn resolution(value: f64) -> f64 {
        <Vec<f64>>::resolution(value)
    }
}

/// The largest standard error of the share in the tail, relative to that share. Beyond it, a few runs
/// carry the tail. The calibration in tests/library/calibration.md rests on it.
const UNEVEN: f64 = 0.3;

/// Estimates the `p`-quantile, and raises a warning if too few observations lie beyond it.
///
/// The share of observations above the quantile has an interval, from its spread over the runs. The
/// quantiles at the ends of that interval bound the estimate (Woodruff's method). Observations may be infinite.
#[track_caller]
pub fn quantile<'a, O: Observations + 'a>(
    runs: impl IntoIterator<Item = &'a O>,
    p: f64,
) -> Estimate {
    let runs: Vec<&O> = runs.into_iter().collect();
    let all: f64 = runs.iter().map(|run| run.count()).sum();
    if all == 0.0 {
        let sentence = "No run has an observation, so the percentile means nothing; check that requests are served.";
        Doubt::new(Cause::NothingAnswered, sentence).raise();
        return Estimate { mean: 0.0, half_width: 0.0, n: runs.len() };
    }

    let by_rank = O::pooled(&runs);
    let at = |p: f64| by_rank((p * all).min(all - 0.5).max(0.5));
    let value = at(p);
    let beyond = value.min(f64::MAX);
    let above: Vec<_> = runs.iter().map(|run| (run.above(beyond), run.count())).collect();
    let spread = Estimate::of_ratio(&above).half_width;
    // Runs may agree by chance, but are taken to be no more precise than independent observations.
    let reach = spread.max(Z * (p * (1.0 - p) / all).sqrt());
    if at(p + reach).is_infinite() {
        return near_infinity(value, at(p - reach), p, runs.len());
    }
    let (half_width, resolution) =
        ((at(p + reach) - value).max(value - at(p - reach)), O::resolution(value));

    let tail = p.min(1.0 - p);
    let is_uneven = half_width > resolution && spread / student_t(runs.len() - 1) > UNEVEN * tail;
    let needed = if at(1.0) - at(0.0) <= resolution { 2.0 } else { FEW };
    if p > 0.0 && ((tail * all).round() < needed || is_uneven) {
        let sentence = format!(
            "Too few independent observations lie beyond the {}-quantile, so it may be further off than \
             its interval says; use more or longer runs.",
            short(p, 12)
        );
        Doubt::new(Cause::FewObservations, sentence).raise();
    }
    // Mere rounding is no uncertainty.
    let half_width =
        Some(half_width.max(resolution)).filter(|it| *it > 1e-9 * value.abs()).unwrap_or(0.0);
    Estimate { mean: value, half_width, n: runs.len() }
}

/// The estimate of a quantile whose interval reaches from `least` to infinity.
fn near_infinity(value: f64, least: f64, p: f64, n: usize) -> Estimate {
    if least.is_infinite() {
        return Estimate { mean: value, half_width: 0.0, n };
    }
    let sentence = format!(
        "The runs cannot tell whether the {}-quantile is finite, because about as many observations are infinitely \
         late as lie beyond it; use more runs, or another percentile.",
        short(p, 12)
    );
    Doubt::new(Cause::FewObservations, sentence).raise();
    Estimate { mean: value, half_width: f64::INFINITY, n }
}
