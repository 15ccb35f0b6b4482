//! Output analysis: where a long run reaches its steady state, and how precise its mean is.

use super::steady::{BATCHES, Totals, Trend};
use super::{Estimate, replicate};
use crate::checks::{fraction, positive};
use crate::doubt::{Cause, Doubt};
use crate::sorting::sort_numbers;

/// Returns how many observations to discard at the start of a long run, because the system has not
/// reached its steady state yet. The method is MSER-5 (White, 1997): it averages the observations
/// in groups of five and chooses the start that minimises the squared standard error of the mean of
/// the rest. It discards at most about half of the run.
///
/// ```
/// # use pillars_core::sim::mser5;
/// let mut waits = vec![0.0; 100]; // the queue starts empty
/// waits.extend([4.0, 5.0, 6.0].repeat(100));
/// assert_eq!(mser5(&waits), 100);
/// ```
///
/// # Panics
/// If there are fewer than 20 observations.
#[track_caller]
pub fn mser5(observations: &[f64]) -> usize {
    const FIVE: usize = 5;
    assert!(
        observations.len() >= 4 * FIVE,
        "mser5: at least 20 observations are needed, but there are {}",
        observations.len()
    );
    let fives: Vec<f64> = observations
        .as_chunks::<FIVE>()
        .0
        .iter()
        .map(|five| five.iter().sum::<f64>() / 5.0)
        .collect();
    // Iterate backwards, so that the running sums cover everything from each candidate start to the end.
    let (mut sum, mut squares, mut best) = (0.0, 0.0, (f64::INFINITY, 0));
    for (start, value) in fives.iter().enumerate().rev() {
        sum += value;
        squares += value * value;
        let count = (fives.len() - start) as f64;
        let error = (squares - sum * sum / count).max(0.0) / (count * count);
        if start <= fives.len() / 2 && error <= best.0 {
            best = (error, start);
        }
    }
    best.1 * FIVE
}

/// Estimates the mean of one long run, with a 95 % confidence interval, by the method of batch
/// means (Conway, 1963). Observations of one run are correlated, so the run is cut into `batches`
/// of equal length whose means count as independent. Each batch must be much longer than the time
/// over which observations are correlated; otherwise the estimate has a warning.
///
/// # Panics
/// If there are fewer than 2 batches, or fewer observations than batches.
#[track_caller]
pub fn batch_means(observations: &[f64], batches: usize) -> Estimate {
    assert!(
        batches >= 2 && observations.len() >= batches,
        "batch_means: there must be at least 2 batches, and an observation for each, but there are \
         {batches} batches and {} observations",
        observations.len()
    );
    let each = observations.len() / batches;
    // Observations that do not fill a whole batch are dropped from the start of the run.
    let whole = &observations[observations.len() - each * batches..];
    check_memory(whole, batches);
    let means = whole.chunks_exact(each).map(|batch| batch.iter().sum::<f64>() / each as f64);
    Estimate::of(&means.collect::<Vec<_>>())
}

/// Returns the lower and the upper end of a 95 % confidence interval for the `p`-quantile, given
/// independent observations. Both ends are observations, chosen by rank; no distribution is
/// assumed.
///
/// ```
/// # use pillars_core::sim::quantile_interval;
/// let latencies: Vec<f64> = (1..=100).map(f64::from).collect();
/// assert_eq!(quantile_interval(&latencies, 0.5), (40.0, 60.0));
/// ```
///
/// # Panics
/// Unless 0 <= p < 1, and if there are too few observations for such an interval.
#[track_caller]
pub fn quantile_interval(observations: &[f64], p: f64) -> (f64, f64) {
    fraction("quantile_interval", p);
    let n = observations.len() as f64;
    // Ranks by the normal approximation of the binomial distribution.
    let spread = 1.959_964 * (n * p * (1.0 - p)).sqrt();
    let (low, high) = ((n * p - spread).floor(), (n * p + spread).ceil());
    assert!(
        low >= 1.0 && high <= n,
        "quantile_interval: {n} observations are too few for an interval of the quantile {p}; give \
         more"
    );
    let mut sorted = observations.to_vec();
    sort_numbers(&mut sorted);
    (sorted[low as usize - 1], sorted[high as usize - 1])
}

/// Runs replications until the mean is precise enough: until half the width of its 95 % confidence
/// interval is at most `relative` times the mean. `replicate_until(0.01, 1000, |n| ...)` asks for 1
/// %. It gives up after `most` replications, with a warning. `one` gets the number of the
/// replication, from 0 on, and returns its result.
///
/// The precision is checked after 10, 20, 40 and so on replications. Checking after each one would
/// often stop too early, by chance.
///
/// # Panics
/// If `relative` is not a positive number, or `most` is below 10.
#[track_caller]
pub fn replicate_until(relative: f64, most: usize, one: impl Fn(u64) -> f64 + Sync) -> Estimate {
    const FIRST: usize = 10;
    positive("replicate_until", "relative half width", relative);
    assert!(
        most >= FIRST,
        "replicate_until: at least {FIRST} replications must be allowed, but only {most} are"
    );
    let mut values: Vec<f64> = vec![];
    let mut target = FIRST;
    loop {
        let done = values.len();
        values.extend(replicate(target - done, |replication| one(done as u64 + replication)));
        let estimate = Estimate::of(&values);
        let unseen = values.iter().all(|value| *value == 0.0).then(|| {
            let sentence = format!(
                "All {target} runs gave 0, which does not rule out a rare event; \
                 use more or longer runs, or `Estimate::with_bound`."
            );
            Doubt::new(Cause::FewObservations, sentence)
        });
        let doubt = unseen.or_else(|| imprecise(estimate, relative));
        if doubt.is_none() || target == most {
            doubt.iter().for_each(Doubt::raise);
            return estimate;
        }
        target = most.min(2 * target);
    }
}

/// Raises a doubt if the batches of one run are too short to count as runs of their own.
fn check_memory(observations: &[f64], batches: usize) {
    // The trend then compares thirds of batches, where there are enough observations.
    let length =
        (BATCHES * observations.len() / (3 * batches)).max(BATCHES).min(observations.len());
    let parts: Vec<Totals> = observations.chunks_exact(length).map(Totals::of).collect();
    if length >= BATCHES && Trend::of(&parts).has_memory {
        let sentence = "The batches are too short to be independent, so the interval is too narrow; use fewer \
                        batches, or a longer run.";
        Doubt::new(Cause::ShortRuns, sentence).raise();
    }
}

/// The warning about an estimate whose half width is still more than `relative` times its mean.
#[doc(hidden)]
pub fn imprecise(estimate: Estimate, relative: f64) -> Option<Doubt> {
    (estimate.half_width > relative * estimate.mean.abs()).then(|| {
        let sentence = format!(
            "After {} runs, {estimate} is less precise than was asked for; allow more runs.",
            estimate.n
        );
        Doubt::new(Cause::Imprecise, sentence)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::Rng;

    /// A first-order autoregressive process with mean 0 that begins at `start`.
    fn drifting(seed: u64, start: f64) -> Vec<f64> {
        let mut stream = Rng::new(seed, 0, "drift");
        let mut at = start;
        (0..4000)
            .map(|_| {
                at = 0.9 * at + stream.normal();
                at
            })
            .collect()
    }

    #[test]
    fn a_run_that_begins_far_off_is_cut_where_it_settles() {
        // After 43 steps, 200 * 0.9^n is below the standard deviation of the process, 2.3.
        let cuts: Vec<usize> = (0..20).map(|seed| mser5(&drifting(seed, 200.0))).collect();
        assert!(cuts.iter().all(|cut| (20..400).contains(cut) && cut % 5 == 0), "{cuts:?}");
        let settled: Vec<usize> = (0..20).map(|seed| mser5(&drifting(seed, 0.0))).collect();
        assert!(settled.iter().sum::<usize>() < cuts.iter().sum(), "{settled:?}");
        assert_eq!(mser5(&[1.0; 20]), 0);
    }

    #[test]
    fn means_of_batches_know_what_observations_do_not() {
        let covered = |of: &dyn Fn(&[f64]) -> Estimate| {
            (0..200).filter(|seed| of(&drifting(*seed, 0.0)).covers(0.0)).count()
        };
        // Of 200 intervals, 190 should cover the mean. Four standard deviations are 12.
        assert!((178..=200).contains(&covered(&|run| batch_means(run, 20))));
        // Treating the observations as independent gives intervals that are far too narrow.
        assert!(covered(&Estimate::of) < 100);
    }

    #[test]
    fn an_interval_of_a_quantile_covers_it() {
        let mut stream = Rng::new(4, 0, "quantile");
        let mut covered = 0;
        for _ in 0..400 {
            let values: Vec<f64> = (0..500).map(|_| stream.uniform()).collect();
            let (low, high) = quantile_interval(&values, 0.9);
            covered += usize::from(low <= 0.9 && 0.9 <= high);
        }
        // Of 400 intervals, at least 380 should cover the quantile on average. Four standard deviations are 17.
        assert!((363..=400).contains(&covered), "{covered}");
    }

    #[test]
    fn replications_end_when_the_interval_is_narrow_enough() {
        let uniform = |n: u64| Rng::new(8, n, "until").uniform();
        let estimate = replicate_until(0.02, 100_000, uniform);
        assert!(estimate.half_width <= 0.02 * estimate.mean && estimate.n > 100);
        assert_eq!(replicate_until(1e-9, 25, uniform).n, 25);
    }
}
