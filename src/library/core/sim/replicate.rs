//! Independent replications, run in parallel on all processors. The results do not depend on the
//! number of processors.

use crate::doubt::{Doubt, gathered_for, provenance};
use crate::progress::Task;
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

/// How much to simulate: the number of independent replications, and the number of customers (or
/// requests) in each. Every replication starts with a warm-up, which is simulated but not counted.
/// For a model that fixes the length of a run itself, see [`Trials::runs`].
///
/// ```
/// # use pillars_core::sim::Trials;
/// const TRIALS: Trials = Trials::new(20, 200_000).seed(7);
/// assert_eq!((TRIALS.replications, TRIALS.warmup), (20, 20_000));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trials {
    /// The number of independent replications, at least 2. Confidence intervals follow from the
    /// differences between them.
    pub replications: usize,
    /// The number of customers counted in each replication, at least 1.
    pub customers: usize,
    /// The number of customers served before counting starts; a tenth of `customers` by default.
    pub warmup: usize,
    /// The seed of all random numbers: the same seed gives the same results. The default is 1.
    pub seed: u64,
}

impl Trials {
    /// Creates a plan of `replications` with `customers` counted in each. The warm-up is a tenth of
    /// that, and the seed is 1. The function can be used for a `const`.
    ///
    /// # Panics
    /// If there are fewer than 2 replications, or no customers.
    #[track_caller]
    pub const fn new(replications: usize, customers: usize) -> Self {
        assert!(
            replications >= 2,
            "Trials::new: an interval needs at least 2 replications, as in Trials::new(10, 100_000)"
        );
        assert!(
            customers >= 1,
            "Trials::new: each replication needs at least 1 customer, as in Trials::new(10, 100_000)"
        );
        Self { replications, customers, warmup: customers / 10, seed: 1 }
    }

    /// Creates a plan of `replications` runs with the seed 1, for a model whose own settings or
    /// arguments fix the length of a run. Such a model uses only the replications and the seed.
    /// Any other model counts 10,000 customers in each run.
    ///
    /// ```
    /// # use pillars_core::sim::Trials;
    /// const RUNS: Trials = Trials::runs(100).seed(7);
    /// assert_eq!((RUNS.replications, RUNS.seed), (100, 7));
    /// ```
    ///
    /// # Panics
    /// If there are fewer than 2 replications.
    #[track_caller]
    pub const fn runs(replications: usize) -> Self {
        assert!(
            replications >= 2,
            "Trials::runs: an interval needs at least 2 replications, as in Trials::runs(10)"
        );
        Self::new(replications, 10_000)
    }

    /// Changes the seed, for another set of random numbers.
    pub const fn seed(self, seed: u64) -> Self {
        Self { seed, ..self }
    }

    /// Changes the number of customers that each replication serves before counting starts.
    pub const fn warmup(self, customers: usize) -> Self {
        Self { warmup: customers, ..self }
    }
}

/// Runs `one` for each of the replications 0, 1, 2 and so on, in parallel, and returns the results
/// in this order.
///
/// ```
/// # use pillars_core::sim::{Estimate, Rng, replicate};
/// let means = replicate(10, |replication| {
///     let mut random = Rng::new(1, replication, "example");
///     (0..1000).map(|_| random.uniform()).sum::<f64>() / 1000.0
/// });
/// assert!(Estimate::of(&means).error_in_half_widths(0.5) < 3.0);
/// ```
///
/// # Panics
/// If a replication panics. If several do, the panic of the replication with the lowest number is propagated.
pub fn replicate<T: Send>(replications: usize, one: impl Fn(u64) -> T + Sync) -> Vec<T> {
    collected(replications, &one, run_counted)
}

/// Like [`replicate`], but shows no progress.
#[doc(hidden)]
pub fn in_parallel<T: Send>(count: usize, one: impl Fn(usize) -> T + Sync) -> Vec<T> {
    collected(count, &|number| one(number as usize), run)
}

/// Computes and stores the result that has a number. Its type hides that of the result, so that rayon is compiled once.
type Job<'a> = &'a (dyn Fn(u64) + Sync);

fn collected<T: Send>(count: usize, one: &(dyn Fn(u64) -> T + Sync), run: fn(u64, Job)) -> Vec<T> {
    let mut slots = Vec::with_capacity(count);
    for _ in 0..count {
        slots.push(Mutex::new(None));
    }
    run(count as u64, &|number| {
        let result = one(number);
        if let Ok(mut slot) = slots[number as usize].lock() {
            *slot = Some(result);
        }
    });
    let mut results = Vec::with_capacity(count);
    for slot in slots {
        let Ok(Some(result)) = slot.into_inner() else { unreachable!("each job has ended") };
        results.push(result);
    }
    results
}

fn run_counted(count: u64, job: Job) {
    let task = Task::begin("replications", Some(count));
    run(count, &|number| {
        job(number);
        task.step();
    });
}

fn run(count: u64, job: Job) {
    let first_failed = AtomicU64::new(u64::MAX);
    let (raised, caller) = (Mutex::new(BTreeMap::new()), provenance::caller());
    (0..count).into_par_iter().for_each(|number| {
        if first_failed.load(Ordering::Relaxed) < number {
            // An earlier job has failed, so skip this one. This payload is never seen, because the panic of the lowest
            // number is the one that propagates.
            resume_unwind(Box::new(()));
        }
        let tried = catch_unwind(AssertUnwindSafe(|| {
            crate::interrupt::tick();
            let ((), doubts) = gathered_for(&caller, || job(number));
            if !doubts.is_empty()
                && let Ok(mut raised) = raised.lock()
            {
                raised.insert(number, doubts);
            }
        }));
        if let Err(panic) = tried {
            first_failed.fetch_min(number, Ordering::Relaxed);
            resume_unwind(panic);
        }
    });

    // The caller gets the doubts in the order of the jobs, whichever threads have run them.
    raised.into_inner().unwrap_or_default().values().flatten().for_each(Doubt::raise);
}

#[cfg(test)]
mod tests {
    use super::*;

    /// If a reader's protocol never terminates, the error must appear after one replication and not after all of them.
    #[test]
    fn the_first_panic_is_told_and_ends_the_rest() {
        let begun = AtomicU64::new(0);
        let all_panic = || {
            replicate(10_000, |i| {
                begun.fetch_add(1, Ordering::Relaxed);
                resume_unwind(Box::new(i))
            })
        };
        let Err(panic) = catch_unwind(AssertUnwindSafe(|| drop::<Vec<()>>(all_panic()))) else {
            panic!("it went on")
        };
        assert_eq!(panic.downcast_ref(), Some(&0u64));
        assert!(begun.into_inner() < 1000);
    }

    #[test]
    fn results_come_in_order() {
        assert_eq!(replicate(1000, |i| i * i), (0..1000).map(|i| i * i).collect::<Vec<_>>());
    }

    #[test]
    #[should_panic(expected = "at least 2 replications")]
    fn one_replication_has_no_interval() {
        Trials::new(1, 100);
    }
}
