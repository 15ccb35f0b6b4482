//! How often each anomaly occurs at an isolation level, over many runs of random transactions.

use super::program::{Program, Step};
use super::store::{Execution, Store};
use pillars_core::checks::{probability, several};
use pillars_core::sim::{Estimate, Rng, Seed, Trials, replicate};
use pillars_protocol::tools::isolation::Anomaly;
use pillars_protocol::tools::isolation::IsolationLevel;
use std::collections::BTreeMap;

/// A workload of random transactions, which measures how often each anomaly occurs at an isolation
/// level.
///
/// By default half of the steps are writes, all objects are equally likely, 4 transactions run
/// concurrently, and 10 % of the transactions abort by themselves before they commit.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_protocol::tools::isolation::*;
/// # use pillars_truth::transactions::*;
/// // 8 transactions of 4 steps on 3 objects.
/// let workload = TransactionWorkload::new(8, 4, 3);
/// let rates = workload.simulate(IsolationLevel::TwoPhaseLocking, Trials::runs(20));
/// assert_eq!(rates.serializable.mean, 1.0);
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TransactionWorkload {
    transactions: usize,
    steps: usize,
    objects: usize,
    writes: f64,
    at_once: usize,
    aborts: f64,
    pub(crate) seed: Seed,
}

/// How often anomalies occurred in the runs of a [`TransactionWorkload`] at one isolation level.
/// Every estimate is a mean over the runs, with its confidence interval.
#[derive(Clone, Debug)]
pub struct AnomalyRates {
    /// The isolation level.
    pub level: IsolationLevel,
    /// For each anomaly, the share of runs that contain it, from 0 to 1.
    pub rates: BTreeMap<Anomaly, Estimate>,
    /// The share of runs that are serializable, from 0 to 1.
    pub serializable: Estimate,
    /// The share of transactions that the store aborted because of a conflict or a deadlock, from 0
    /// to 1.
    pub aborted: Estimate,
}

impl TransactionWorkload {
    /// Creates a workload of `transactions` transactions, each with `steps` steps on `objects`
    /// objects.
    ///
    /// # Panics
    /// If one of the numbers is 0.
    #[track_caller]
    pub fn new(transactions: usize, steps: usize, objects: usize) -> Self {
        assert!(
            transactions >= 1 && steps >= 1 && objects >= 1,
            "TransactionWorkload::new: there must be at least 1 transaction, 1 step and 1 object, but there are \
             {transactions}, {steps} and {objects}"
        );
        let (writes, at_once, aborts, seed) = (0.5, 4, 0.1, Seed::UNSET);
        Self { transactions, steps, objects, writes, at_once, aborts, seed }
    }

    /// Sets the share of writes among the steps, from 0 to 1 (default: 0.5).
    ///
    /// # Panics
    /// If the share is not between 0 and 1.
    #[track_caller]
    pub fn writes(self, share: f64) -> Self {
        Self { writes: probability("TransactionWorkload::writes", "share", share), ..self }
    }

    /// Sets how many transactions run concurrently (default: 4).
    ///
    /// # Panics
    /// If the number is 0.
    #[track_caller]
    pub fn at_once(self, transactions: usize) -> Self {
        assert!(
            transactions >= 1,
            "TransactionWorkload::at_once: at least 1 transaction must run at once"
        );
        Self { at_once: transactions, ..self }
    }

    /// Sets the share of transactions that abort by themselves, from 0 to 1 (default: 0.1).
    ///
    /// # Panics
    /// If the share is not between 0 and 1.
    #[track_caller]
    pub fn aborts(self, share: f64) -> Self {
        Self { aborts: probability("TransactionWorkload::aborts", "share", share), ..self }
    }

    /// Sets the seed of [`Self::programs`] and [`Self::run`] (default: 1).
    /// A simulation takes its seed from its [`Trials`].
    pub fn seed(self, seed: u64) -> Self {
        Self { seed: Seed::new(seed), ..self }
    }

    /// Returns the transactions of the run with this number. They are the same at all isolation
    /// levels.
    pub fn programs(&self, run: u64) -> Vec<Program> {
        let mut random = Rng::new(self.seed.get(), run, "programs");
        let program = |_| {
            let mut program = Program::new();
            for _ in 0..self.steps {
                let object = letters(random.below(self.objects));
                let is_write = random.uniform() < self.writes;
                let step = if is_write { Step::Set(object, 1) } else { Step::Read(object) };
                program = program.step(step);
            }
            if random.uniform() < self.aborts { program.abort() } else { program }
        };
        (0..self.transactions).map(program).collect()
    }

    /// Executes the run with this number at an isolation level.
    pub fn run(&self, level: IsolationLevel, run: u64) -> Execution {
        let programs = self.programs(run);
        let schedule = Rng::new(self.seed.get(), run, "schedules").bits();
        Store::new(level).at_once(self.at_once).run(&programs, schedule)
    }

    /// Executes independent runs at an isolation level, and measures how often each anomaly occurs.
    ///
    /// Of `trials`, only the replications and the seed are used.
    ///
    /// # Panics
    /// If there are fewer than 2 runs, or [`TransactionWorkload::seed`] has set another seed than
    /// that of `trials`.
    #[track_caller]
    pub fn simulate(&self, level: IsolationLevel, trials: Trials) -> AnomalyRates {
        const PLACE: &str = "TransactionWorkload::simulate";
        let runs = several(PLACE, trials.replications);
        let model = Self { seed: self.seed.for_trials(PLACE, trials), ..*self };
        let one = |number| {
            let execution = model.run(level, number);
            let report = execution.history.check();
            let aborted = execution.aborted.len() as f64 / model.transactions as f64;
            (report.anomalies(), report.is_serializable(), aborted)
        };
        let all = replicate(runs, one);
        type Run = (Vec<Anomaly>, bool, f64);
        let mean =
            |of: &dyn Fn(&Run) -> f64| Estimate::of(&all.iter().map(of).collect::<Vec<f64>>());
        let part = |is: bool| f64::from(u8::from(is));
        let rate = |anomaly: Anomaly| {
            (anomaly, mean(&|run| part(run.0.contains(&anomaly))).with_bound(1.0))
        };
        AnomalyRates {
            level,
            rates: Anomaly::ALL.into_iter().map(rate).collect(),
            serializable: mean(&|run| part(run.1)).with_bound(1.0),
            aborted: mean(&|run| run.2),
        }
    }
}

/// The name of an object by its number: x, y, z, a, b, and so on.
fn letters(number: usize) -> String {
    const LETTERS: &[u8; 26] = b"xyzabcdefghijklmnopqrstuvw";
    let letter = char::from(LETTERS[number % 26]).to_string();
    if number < 26 { letter } else { letters(number / 26 - 1) + &letter }
}
