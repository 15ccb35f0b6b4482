//! The difference between two designs whose runs have shared their random numbers.

use super::Estimate;
use crate::doubt::{Cause, Doubt, with_doubts};

/// The most groups of runs. Each costs one more evaluation of the measure for both designs.
const GROUPS: usize = 20;

/// The results of some runs, which can be measured again without some of them.
pub trait Runs {
    /// The number of runs.
    fn count(&self) -> usize;

    /// Their seed, if they were simulated.
    fn seed(&self) -> Option<u64>;

    /// The results of the runs whose numbers pass a test.
    fn only(&self, keeps: &dyn Fn(usize) -> bool) -> Self;
}

/// Copies of the runs whose numbers pass a test.
pub fn kept<T: Clone>(runs: &[T], keeps: &dyn Fn(usize) -> bool) -> Vec<T> {
    (0..runs.len()).filter(|run| keeps(*run)).map(|run| runs[run].clone()).collect()
}

/// Estimates by how much a measure is higher for `first` than for `second`.
///
/// Percentiles and shares pool all runs, so they are not means of one value for each run. The interval therefore comes
/// from the jackknife (Efron and Tibshirani, An Introduction to the Bootstrap, 1993, chapter 11): it leaves the same
/// runs out of both designs, and sees how far the difference moves. For a mean this is the paired t-interval.
#[track_caller]
pub fn difference<R: Runs>(
    place: &str,
    first: &R,
    second: &R,
    measure: &dyn Fn(&R) -> Estimate,
) -> Estimate {
    let runs = first.count();
    assert!(
        runs == second.count(),
        "{place}: the runs are compared in pairs, but one design has {runs} and the other {}; simulate both with the \
         same trials",
        second.count()
    );
    if let (Some(ours), Some(theirs)) = (first.seed(), second.seed()) {
        assert!(
            ours == theirs,
            "{place}: the runs are compared in pairs, but one design has the seed {ours} and the other {theirs}; \
             simulate both with the same trials"
        );
    }
    assert!(
        runs >= 3,
        "{place}: the interval of a difference needs at least 3 runs, but has {runs}; simulate more"
    );
    let (ours, theirs) = (measure(first), measure(second));
    let mean = ours.mean - theirs.mean;

    let groups = runs.min(GROUPS);
    let without = |group: usize| {
        let keeps = |run: usize| run % groups != group;
        measure(&first.only(&keeps)).mean - measure(&second.only(&keeps)).mean
    };
    // The doubts about all runs have been raised, and those about a part of them do not concern the reader.
    let (differences, _) = with_doubts(|| (0..groups).map(without).collect::<Vec<f64>>());
    assert!(
        mean.is_finite() && differences.iter().all(|it| it.is_finite()),
        "{place}: the measure is not finite for these runs or for a part of them; choose another measure, or a lower \
         percentile"
    );
    // Two of these differences share all but one group each, so they vary less than single groups would.
    let half_width = (groups - 1) as f64 * Estimate::of(&differences).half_width;

    let own_width = ours.half_width.max(theirs.half_width);
    if own_width > 0.0 && half_width <= 1e-9 * own_width {
        let sentence = "The difference is the same whichever runs are left out, so its interval has no width and may \
                        hide rare events; use more or longer runs.";
        Doubt::new(Cause::FewObservations, sentence).raise();
    }
    Estimate { mean, half_width, n: runs }
}
