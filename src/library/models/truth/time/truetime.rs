//! Commit wait (Corbett et al., 2012, section 4.1.2): timestamps that follow real time, because
//! each commit waits until the uncertainty of the clocks has passed.

use super::uncertainty::{UncertainClock, Uncertainty};
use pillars_core::checks::{not_negative, positive, several};
use pillars_core::sim::{Estimate, Rng, Seed, Trials, replicate};
use std::collections::BTreeMap;

/// A simulation of commit wait as in Spanner: transactions receive timestamps in the order of real
/// time (external consistency), although clocks are only known up to an uncertainty. All times are
/// in milliseconds.
///
/// Each client runs one transaction after the other, each at a different node than the last. A
/// transaction takes the latest time that its node's clock allows as its timestamp. It is
/// acknowledged when the node is certain that this time has passed.
///
/// By default there is one client with 100 transactions and no pause between them. The uncertainty
/// is 4 ms, and the clocks are really wrong by up to that much, uniformly distributed.
///
/// ```
/// # use pillars_truth::time::CommitWait;
/// let nodes = CommitWait::nodes(4).uncertainty(4.0);
/// assert_eq!(nodes.violation_rate(), Some(0.0));
/// assert_eq!(nodes.mean_latency(), 8.0); // twice the uncertainty
/// // Without the wait, half of the transactions get a timestamp in the wrong order.
/// assert!((nodes.without_wait().violation_rate().unwrap() - 0.5).abs() < 1e-12);
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct CommitWait {
    nodes: usize,
    uncertainty: Uncertainty,
    factor: f64,
    waits: bool,
    gap: f64,
    work: f64,
    clients: usize,
    transactions: usize,
    pub(crate) seed: Seed,
}

/// A transaction of a [`CommitWait`] run. Times are true times in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Committed {
    /// The number of the client.
    pub client: usize,
    /// The number of the node that committed it.
    pub node: usize,
    /// The time at which it began and took its timestamp.
    pub started: f64,
    /// The timestamp, in milliseconds.
    pub timestamp: f64,
    /// The time at which the client learned that it had committed.
    pub acknowledged: f64,
}

/// The result of [`CommitWait::simulate`]. Every estimate is a mean over the runs, with its
/// confidence interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WaitSurvey {
    /// The mean time from the beginning of a transaction to its acknowledgement, in milliseconds:
    /// the commit wait, or the work if that takes longer.
    pub latency: Estimate,
    /// The share of transactions whose timestamp is not greater than that of the transaction which
    /// their client had seen commit before, from 0 to 1.
    pub violations: Estimate,
}

impl CommitWait {
    /// Creates a cluster of this many nodes.
    ///
    /// # Panics
    /// If there are fewer than 2 or more than 1,000 nodes. A single clock cannot violate the order.
    #[track_caller]
    pub fn nodes(nodes: usize) -> Self {
        assert!(
            (2..=1000).contains(&nodes),
            "CommitWait::nodes: there must be from 2 to 1000 nodes, but there are {nodes}"
        );
        Self {
            nodes,
            uncertainty: Uncertainty::Constant(4.0),
            factor: 1.0,
            waits: true,
            gap: 0.0,
            work: 0.0,
            clients: 1,
            transactions: 100,
            seed: Seed::UNSET,
        }
    }

    /// Sets a constant uncertainty, in milliseconds (default: 4). Each clock is wrong by a constant
    /// amount, uniformly distributed between `-eps` and `eps`.
    ///
    /// # Panics
    /// If the uncertainty is negative or not finite.
    #[track_caller]
    pub fn uncertainty(self, eps: f64) -> Self {
        let eps = not_negative("CommitWait::uncertainty", "uncertainty", eps);
        Self { uncertainty: Uncertainty::Constant(eps), ..self }
    }

    /// Sets an uncertainty that grows until the clock is synchronised again, as in Spanner. All
    /// three numbers are in milliseconds.
    ///
    /// Clocks are synchronised every `period`. Their uncertainty is then `least`, and grows
    /// linearly to `most`. Each clock is wrong by an amount that is uniformly distributed within
    /// `least`, and drifts at a rate that is uniformly distributed within the assumed one.
    /// [`Uncertainty::SPANNER`] has Spanner's values.
    ///
    /// # Panics
    /// If one of the numbers is not positive, `least` is greater than `most`, or the uncertainty
    /// grows by more than a tenth of the period.
    #[track_caller]
    pub fn saw_tooth(self, least: f64, most: f64, period: f64) -> Self {
        const PLACE: &str = "CommitWait::saw_tooth";
        positive(PLACE, "least uncertainty", least);
        positive(PLACE, "period", period);
        assert!(
            least <= most && most - least <= 0.1 * period,
            "{PLACE}: the uncertainty must grow from the lower to the higher number, by at most a \
             tenth of the period of {period} ms, but it grows from {least} to {most}"
        );
        Self { uncertainty: Uncertainty::SawTooth { least, most, period }, ..self }
    }

    /// Makes the clocks wrong by up to `factor` times their stated uncertainty (default: 1). Above
    /// 1, the uncertainty is understated, and the order can be violated.
    ///
    /// # Panics
    /// If the factor is negative or not a number.
    #[track_caller]
    pub fn really_off(self, factor: f64) -> Self {
        Self { factor: not_negative("CommitWait::really_off", "factor", factor), ..self }
    }

    /// Removes the commit wait: a transaction is acknowledged as soon as its work is done.
    pub fn without_wait(self) -> Self {
        Self { waits: false, ..self }
    }

    /// Sets the mean time between an acknowledgement and the client's next transaction, in
    /// milliseconds and exponentially distributed (default: 0).
    ///
    /// # Panics
    /// If the time is negative or not a number.
    #[track_caller]
    pub fn gap(self, mean: f64) -> Self {
        Self { gap: not_negative("CommitWait::gap", "mean gap", mean), ..self }
    }

    /// Sets the time that a commit takes in any case, for example to replicate it to a majority, in
    /// milliseconds (default: 0). It runs in parallel with the commit wait.
    ///
    /// # Panics
    /// If the time is negative or not a number.
    ///
    /// ```
    /// # use pillars_truth::time::CommitWait;
    /// let commit = CommitWait::nodes(5).uncertainty(4.0).work(10.0);
    /// assert_eq!(commit.mean_latency(), 10.0); // the commit wait of 8 ms takes no extra time
    /// ```
    #[track_caller]
    pub fn work(self, time: f64) -> Self {
        Self { work: not_negative("CommitWait::work", "work", time), ..self }
    }

    /// Sets the number of concurrent clients (default: 1).
    ///
    /// # Panics
    /// If there are no clients.
    #[track_caller]
    pub fn clients(self, clients: usize) -> Self {
        assert!(clients >= 1, "CommitWait::clients: there must be at least 1 client");
        Self { clients, ..self }
    }

    /// Sets the number of transactions of each client in a run (default: 100).
    ///
    /// # Panics
    /// If there are fewer than 2 transactions.
    #[track_caller]
    pub fn transactions(self, transactions: usize) -> Self {
        assert!(
            transactions >= 2,
            "CommitWait::transactions: there must be at least 2 transactions, because a single one \
             has no order, but the number is {transactions}"
        );
        Self { transactions, ..self }
    }

    /// Sets the seed of [`CommitWait::run`] and [`CommitWait::row_throughput`] (default: 1).
    /// A simulation takes its seed from its [`Trials`].
    pub fn seed(self, seed: u64) -> Self {
        Self { seed: Seed::new(seed), ..self }
    }

    /// Simulates the run with this number. Returns all transactions in the order of their
    /// acknowledgements.
    pub fn run(&self, number: u64) -> Vec<Committed> {
        let mut clocks = self.clocks(number);
        let mut steps = Rng::new(self.seed.get(), number, "clients");
        let mut all = Vec::with_capacity(self.clients * self.transactions);
        for client in 0..self.clients {
            // The run begins at a random point between two synchronisations.
            let mut now = 30_000.0 * steps.uniform();
            let mut node = steps.below(self.nodes);
            for count in 0..self.transactions {
                if count % 1024 == 0 {
                    pillars_core::interrupt::tick();
                }
                let (timestamp, acknowledged) = self.commit(&mut clocks[node], now);
                all.push(Committed { client, node, started: now, timestamp, acknowledged });
                now = acknowledged + self.gap * steps.exponential();
                node = (node + 1 + steps.below(self.nodes - 1)) % self.nodes;
            }
        }
        all.sort_by(|a, b| a.acknowledged.total_cmp(&b.acknowledged));
        all
    }

    fn clocks(&self, number: u64) -> Vec<UncertainClock> {
        let clock = |node: usize| {
            let random = Rng::new(self.seed.get(), number, &format!("clock {node}"));
            UncertainClock::new(self.uncertainty, self.factor, random)
        };
        (0..self.nodes).map(clock).collect()
    }

    /// The timestamp of a transaction that begins at this time, and the time of its
    /// acknowledgement.
    fn commit(&self, clock: &mut UncertainClock, started: f64) -> (f64, f64) {
        let (_, timestamp) = clock.now(started);
        let done = started + self.work;
        let certain = if self.waits { clock.first_after(started, timestamp) } else { done };
        (timestamp, certain.max(done))
    }

    /// Simulates independent runs.
    ///
    /// Of `trials`, only the replications and the seed are used.
    ///
    /// # Panics
    /// If there are fewer than 2 runs, or [`CommitWait::seed`] has set another seed than that
    /// of `trials`.
    #[track_caller]
    pub fn simulate(&self, trials: Trials) -> WaitSurvey {
        const PLACE: &str = "CommitWait::simulate";
        let runs = several(PLACE, trials.replications);
        let model = Self { seed: self.seed.for_trials(PLACE, trials), ..self.clone() };
        let pairs = model.clients * (model.transactions - 1);
        let measured = replicate(runs, |number| {
            let all = model.run(number);
            let took: f64 = all.iter().map(|it| it.acknowledged - it.started).sum();
            let mut before: Vec<Option<f64>> = vec![None; model.clients];
            let mut violations = 0;
            // The transactions of each client are in their order.
            for it in &all {
                let last = before[it.client].replace(it.timestamp);
                violations += usize::from(last.is_some_and(|last| it.timestamp <= last));
            }

            (took / all.len() as f64, violations as f64 / pairs as f64)
        });
        let (latency, violations): (Vec<f64>, Vec<f64>) = measured.into_iter().unzip();
        WaitSurvey {
            latency: Estimate::of(&latency),
            violations: Estimate::of(&violations).with_bound(pairs as f64),
        }
    }

    /// Returns the mean time that a commit takes by the formula, in milliseconds: twice the
    /// uncertainty, or the work where that takes longer.
    ///
    /// With a growing uncertainty it is the mean over time. The formula neglects that the
    /// uncertainty changes slightly while a transaction waits.
    pub fn mean_latency(&self) -> f64 {
        if self.waits { self.uncertainty.means(self.work).0 } else { self.work }
    }

    /// Returns the share of transactions whose timestamp is not greater than that of the
    /// transaction which their client saw before, from 0 to 1, by the formula. It is `None` if the
    /// uncertainty is not constant.
    ///
    /// The errors of two clocks are independent and uniformly distributed on ±E, so their
    /// difference D has a triangular distribution on ±2E. The order is violated if D is greater
    /// than h, the time between the beginnings of the two transactions, which is the latency plus
    /// the exponential gap. The probability is E[max(0, 2E - h)²] / (8 E²).
    pub fn violation_rate(&self) -> Option<f64> {
        let Uncertainty::Constant(eps) = self.uncertainty else { return None };
        let error = self.factor * eps;
        if error == 0.0 && self.gap == 0.0 && self.mean_latency() == 0.0 {
            // Both transactions happen at the same moment, and both clocks show the same.
            return Some(1.0);
        }
        let left = 2.0 * error - self.mean_latency();
        // With the commit wait and honest clocks there are no violations, but rounding could
        // suggest some.
        if left <= 1e-9 * eps {
            return Some(0.0);
        }
        let square = if self.gap == 0.0 {
            left * left
        } else {
            let b = left / self.gap;
            self.gap * self.gap * (b * b - 2.0 * b - 2.0 * (-b).exp_m1())
        };
        Some(square / (8.0 * error * error))
    }

    /// Measures how many transactions per second a single row allows, if clients are always waiting
    /// for it. Each transaction locks the row until it is acknowledged.
    ///
    /// # Panics
    /// If there are fewer than 2 runs, or a commit takes no time because there is neither commit
    /// wait nor work.
    #[track_caller]
    pub fn row_throughput(&self, runs: usize) -> Estimate {
        const PLACE: &str = "CommitWait::row_throughput";
        several(PLACE, runs);
        self.check_takes_time(PLACE);
        let rates = replicate(runs, |number| {
            let mut clocks = self.clocks(number);
            let begin = 30_000.0 * Rng::new(self.seed.get(), number, "clients").uniform();
            let mut now = begin;
            for _ in 0..self.transactions {
                (_, now) = self.commit(&mut clocks[0], now);
            }
            self.transactions as f64 / (now - begin) * 1e3
        });
        Estimate::of(&rates)
    }

    /// Returns how many transactions per second a single row allows by the formula: 1000 divided by
    /// the time that each takes, averaged over time.
    ///
    /// With a growing uncertainty and no work this is 1000 ln(most / least) / (2 (most - least)).
    /// It is more than 1000 divided by the mean latency, because most transactions commit while the
    /// uncertainty is small.
    ///
    /// # Panics
    /// If a commit takes no time, because there is neither commit wait nor work.
    #[track_caller]
    pub fn row_limit(&self) -> f64 {
        self.check_takes_time("CommitWait::row_limit");
        1e3 * if self.waits { self.uncertainty.means(self.work).1 } else { 1.0 / self.work }
    }

    #[track_caller]
    fn check_takes_time(&self, place: &str) {
        assert!(
            self.waits || self.work > 0.0,
            "{place}: a commit takes no time without commit wait and work, so there is no limit; \
             add some with CommitWait::work"
        );
    }
}

impl Committed {
    /// Returns whether transactions are externally consistent: a transaction that began after
    /// another one was acknowledged has the greater timestamp, whichever clients they belong to
    /// (Corbett et al., 2012, section 4.1.2).
    ///
    /// This includes the next transaction of a client, which may begin at the very moment at which
    /// the last one is acknowledged. The transactions of each client must be in their order.
    pub fn externally_consistent(all: &[Self]) -> bool {
        let mut latest = BTreeMap::new();
        let rises = |it: &Self| {
            let last = latest.insert(it.client, it.timestamp);
            last.is_none_or(|last| it.timestamp > last)
        };
        if !all.iter().all(rises) {
            return false;
        }
        let mut by_start: Vec<&Self> = all.iter().collect();
        by_start.sort_by(|a, b| a.started.total_cmp(&b.started));
        let mut by_end: Vec<&Self> = all.iter().collect();
        by_end.sort_by(|a, b| a.acknowledged.total_cmp(&b.acknowledged));
        // The greatest timestamp of all transactions that were acknowledged before the next one
        // begins.
        let (mut ended, mut greatest) = (0, f64::NEG_INFINITY);
        by_start.into_iter().all(|it| {
            while ended < by_end.len() && by_end[ended].acknowledged < it.started {
                greatest = greatest.max(by_end[ended].timestamp);
                ended += 1;
            }
            it.timestamp > greatest
        })
    }
}
