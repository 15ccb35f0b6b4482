//! The blocking window of two-phase commit: how long participants hold their locks in doubt if the
//! coordinator can crash, by simulation and in closed form.

use pillars_core::checks::{not_negative, positive};
use pillars_core::sim::{Calendar, Distribution, Estimate, Rng, replicate};
use pillars_core::sorting::sort_numbers;

/// A model of how long two-phase commit blocks its participants when the coordinator crashes. All
/// times are in milliseconds.
///
/// The coordinator asks the participants to prepare at time 0. A participant is in doubt from its
/// vote until it learns the decision. The time until the coordinator crashes and the time until it
/// has restarted are exponentially distributed. If it crashes before it has decided, the
/// transaction aborts once it has restarted.
///
/// By default the coordinator never crashes, and participants prepare without delay.
///
/// ```
/// # use pillars_truth::commit::BlockingWindow;
/// // 3 participants, 5 ms for each message: in doubt for two messages.
/// let healthy = BlockingWindow::new(3, 5.0);
/// assert_eq!(healthy.mean_in_doubt(), 10.0);
/// // A crash every 10 s on average, which takes 60 s to repair.
/// assert!(healthy.crashes(10_000.0, 60_000.0).mean_in_doubt() > 60.0);
/// ```
///
/// An earlier model, succeeded by the protocol that chapter 7e writes.
#[derive(Clone, Debug)]
pub struct BlockingWindow {
    participants: usize,
    latency: Distribution,
    prepare: f64,
    to_failure: f64,
    to_repair: f64,
    seed: u64,
}

/// The result of [`BlockingWindow::simulate`].
///
/// An earlier model, succeeded by the protocol that chapter 7e writes.
#[derive(Clone, Debug)]
pub struct Blocked {
    /// The share of transactions that were blocked until the coordinator had restarted, from 0 to
    /// 1.
    pub blocked: Estimate,
    /// The mean time for which the first participant was in doubt, in milliseconds.
    pub in_doubt: Estimate,
    /// The share of transactions that committed, from 0 to 1.
    pub committed: Estimate,
    /// The time for which the first participant was in doubt in each transaction, in milliseconds
    /// and in ascending order.
    pub times: Vec<f64>,
}

enum Event {
    Asked(usize),
    Votes(usize),
    Heard(usize),
    Told(usize),
    Crashes,
    Returns,
}

impl BlockingWindow {
    /// Creates a transaction with this number of participants. `latency` is the time that each
    /// message takes, in milliseconds. The coordinator never crashes.
    ///
    /// # Panics
    /// If there are no participants, or the latency is not a positive number.
    #[track_caller]
    pub fn new(participants: usize, latency: f64) -> Self {
        const PLACE: &str = "BlockingWindow::new";
        assert!(participants >= 1, "{PLACE}: there must be at least 1 participant");
        let latency = Distribution::deterministic(positive(PLACE, "latency", latency));
        let (to_failure, to_repair) = (f64::INFINITY, 0.0);
        Self { participants, latency, prepare: 0.0, to_failure, to_repair, seed: 1 }
    }

    /// Sets the distribution of the time that a message takes, in milliseconds. The closed forms
    /// only apply if it is constant.
    pub fn latency(self, latency: Distribution) -> Self {
        Self { latency, ..self }
    }

    /// Sets how long a participant takes to prepare, in milliseconds (default: 0).
    ///
    /// # Panics
    /// If the time is negative or not a number.
    #[track_caller]
    pub fn prepare(self, time: f64) -> Self {
        not_negative("BlockingWindow::prepare", "time to prepare", time);
        Self { prepare: time, ..self }
    }

    /// Lets the coordinator crash. `to_failure` is the mean time until it crashes and `to_repair`
    /// the mean time until it has restarted, both in milliseconds and exponentially distributed.
    ///
    /// # Panics
    /// If one of them is not a positive number.
    #[track_caller]
    pub fn crashes(self, to_failure: f64, to_repair: f64) -> Self {
        const PLACE: &str = "BlockingWindow::crashes";
        let to_failure = positive(PLACE, "mean time to failure", to_failure);
        let to_repair = positive(PLACE, "mean time to repair", to_repair);
        Self { to_failure, to_repair, ..self }
    }

    /// Sets the seed of all random numbers (default: 1).
    pub fn seed(self, seed: u64) -> Self {
        Self { seed, ..self }
    }

    /// The time from the coordinator's request to its decision, in milliseconds.
    fn window(&self) -> f64 {
        2.0 * self.latency.mean() + self.prepare
    }

    /// Returns the probability that the coordinator crashes before it has decided.
    ///
    /// It is `1 - e^(-w / f)`, where w is the time of two messages and the preparation, and f the
    /// mean time to failure.
    ///
    /// # Panics
    /// If the time that messages take is not constant.
    #[track_caller]
    pub fn blocks(&self) -> f64 {
        self.check("BlockingWindow::blocks");
        -(-self.window() / self.to_failure).exp_m1()
    }

    /// Returns the mean time for which a participant is in doubt, in milliseconds.
    ///
    /// Without a crash this is the time of two messages. After a crash at time t it is `t + R - prepare`, where R is
    /// the time to repair, because the decision to abort travels as long as the request did. If this is negative, the
    /// decision arrives before the participant votes, and the participant is never in doubt.
    ///
    /// # Panics
    /// If the time that messages take is not constant.
    #[track_caller]
    pub fn mean_in_doubt(&self) -> f64 {
        self.check("BlockingWindow::mean_in_doubt");
        let usual = 2.0 * self.latency.mean();
        if self.to_failure.is_infinite() {
            return usual;
        }
        let (failure, repair) = (1.0 / self.to_failure, 1.0 / self.to_repair);
        // If the coordinator fails at t < prepare, the repair must take longer than the rest of the
        // preparation.
        let gap = repair - failure;
        let early = failure * self.to_repair * decayed(repair * self.prepare, gap, self.prepare);
        // If it fails later, within the following two messages: E[S + R; S < usual].
        let within = -(-usual * failure).exp_m1();
        let late = (self.to_failure + self.to_repair) * within - usual * (1.0 - within);
        let later = (-failure * self.prepare).exp();
        (1.0 - self.blocks()) * usual + early + later * late
    }

    /// Returns the probability that a participant is in doubt for longer than `x` milliseconds.
    ///
    /// The closed form applies if `x` is at least the time of two messages; below that the result
    /// is NaN. It is the integral of `e^(-t / f) / f · e^(-(x + prepare - t) / r)` over the time t
    /// until the decision, where f is the mean time to failure and r the mean time to repair.
    ///
    /// # Panics
    /// If the time that messages take is not constant.
    #[track_caller]
    pub fn in_doubt_longer(&self, x: f64) -> f64 {
        self.check("BlockingWindow::in_doubt_longer");
        if x < 2.0 * self.latency.mean() {
            return f64::NAN;
        }
        if self.to_failure.is_infinite() {
            return 0.0;
        }
        let (failure, repair) = (1.0 / self.to_failure, 1.0 / self.to_repair);
        let (window, gap) = (self.window(), repair - failure);
        failure * decayed(repair * (x + self.prepare), gap, window)
    }

    /// Checks that the closed forms apply.
    #[track_caller]
    fn check(&self, place: &str) {
        assert!(
            self.latency.scv() == 0.0,
            "{place}: the closed form only applies if every message takes the same time; leave out \
             BlockingWindow::latency, or use BlockingWindow::simulate"
        );
    }

    /// Simulates `transactions` independent transactions, each with a coordinator that has just
    /// started.
    ///
    /// # Panics
    /// If there are fewer than 2 transactions.
    #[track_caller]
    pub fn simulate(&self, transactions: usize) -> Blocked {
        assert!(
            transactions >= 2,
            "BlockingWindow::simulate: there must be at least 2 transactions, but there are \
             {transactions}"
        );
        let runs = replicate(transactions, |number| self.one(number));
        let part = |of: &dyn Fn(&(bool, bool, f64)) -> bool| {
            let values: Vec<f64> = runs.iter().map(|run| f64::from(u8::from(of(run)))).collect();
            Estimate::of(&values).with_bound(1.0)
        };
        let (blocked, committed) = (part(&|run| run.0), part(&|run| run.1));
        let mut times: Vec<f64> = runs.iter().map(|run| run.2).collect();
        sort_numbers(&mut times);
        Blocked { blocked, in_doubt: Estimate::of(&times), committed, times }
    }

    /// Simulates one transaction. Returns whether it was blocked, whether it committed, and how
    /// long the first participant was in doubt.
    fn one(&self, number: u64) -> (bool, bool, f64) {
        let mut messages = Rng::new(self.seed, number, "messages");
        let mut failures = Rng::new(self.seed, number, "failures");
        let mut calendar = Calendar::new();
        for participant in 0..self.participants {
            calendar.schedule(self.latency.sample(&mut messages), Event::Asked(participant));
        }
        if self.to_failure.is_finite() {
            calendar.schedule(self.to_failure * failures.exponential(), Event::Crashes);
        }
        let mut heard = vec![false; self.participants];
        let (mut is_down, mut voted, mut decision) = (false, None, None);
        let mut blocked = false;
        while let Some(event) = calendar.next() {
            let mut decides = None;
            match event {
                Event::Asked(participant) => {
                    calendar.schedule(self.prepare, Event::Votes(participant))
                }
                Event::Votes(participant) => {
                    if participant == 0 {
                        voted = Some(calendar.now());
                    }
                    calendar
                        .schedule(self.latency.sample(&mut messages), Event::Heard(participant));
                }
                // A vote that arrives while the coordinator is down is lost.
                Event::Heard(participant) => {
                    heard[participant] |= !is_down;
                    if decision.is_none() && heard.iter().all(|heard| *heard) {
                        decides = Some(true);
                    }
                }
                Event::Told(0) => {
                    let in_doubt = voted.map_or(0.0, |voted| calendar.now() - voted);
                    return (blocked, decision == Some(true), in_doubt);
                }
                Event::Told(_) => {}
                Event::Crashes => {
                    if decision.is_none() {
                        (is_down, blocked) = (true, true);
                        calendar.schedule(self.to_repair * failures.exponential(), Event::Returns);
                    }
                }
                // The coordinator finds no decision on its disk, so it aborts.
                Event::Returns => {
                    is_down = false;
                    decides = Some(false);
                }
            }
            if let Some(commits) = decides {
                decision = Some(commits);
                for participant in 0..self.participants {
                    calendar.schedule(self.latency.sample(&mut messages), Event::Told(participant));
                }
            }
        }
        unreachable!("every transaction is decided, and the first participant told")
    }
}

/// `e^-decay` times the integral of `e^(gap t)` from 0 to `until`, computed so that neither factor
/// overflows or underflows.
fn decayed(decay: f64, gap: f64, until: f64) -> f64 {
    if gap.abs() * until < 1e-12 {
        return until * (-decay).exp();
    }
    match gap > 0.0 {
        true => (gap * until - decay).exp() * -(-gap * until).exp_m1() / gap,
        false => (-decay).exp() * (gap * until).exp_m1() / gap,
    }
}
