//! The results of a simulated queue, with confidence intervals.

use super::doubts::Known;
use super::run::{Order, Run, ratio};
use pillars_core::checks::{fraction, positive};
use pillars_core::columns::Columns;
use pillars_core::doubt::{Cause, Doubt, with_doubts};
use pillars_core::sim::output::imprecise;
use pillars_core::sim::paired::{Runs, difference, kept};
use pillars_core::sim::pooled::{self, Observations};
use pillars_core::sim::steady::{Totals, Trend};
use pillars_core::sim::{Estimate, Histogram, Trials, mser5, replicate};

/// The results of a simulated queue or load balancer, as means with confidence intervals over the
/// replications. Names and units are those of [`Theory`](super::Theory), so that you can compare
/// them. Quantiles are those of all replications together.
#[derive(Clone, Debug)]
pub struct Estimates {
    /// The mean waiting time of the customers that are served, Wq, in units of time. With retries
    /// it covers only the last attempt, without the earlier backoff.
    pub wait: Estimate,
    /// The mean time from arrival to departure of the customers that are served, W, in units of
    /// time. With retries it starts at the last attempt.
    pub time_in_system: Estimate,
    /// The mean number of waiting customers, Lq.
    pub queue_length: Estimate,
    /// The mean number of customers in the system, L.
    pub number_in_system: Estimate,
    /// The utilisation: the share of the servers' time spent busy, from 0 to 1.
    pub utilization: Estimate,
    /// The share of the served customers that had to wait, from 0 to 1.
    pub probability_of_waiting: Estimate,
    /// The number of customers served per unit of time.
    pub throughput: Estimate,
    /// The share of customers that were lost for good because the queue was full or they balked,
    /// from 0 to 1.
    pub lost: Estimate,
    /// The share of customers that lost patience for good, from 0 to 1.
    pub abandoned: Estimate,
    /// The mean number of attempts per customer: 1 without retries. For hedged requests, it is the
    /// mean number of copies per request.
    pub attempts: Estimate,
    runs: Vec<Run>,
    doubt: Option<Doubt>,
    may_wait: bool,
    seed: u64,
}

impl Estimates {
    /// The means of some runs, without doubts and without bounds for rare events.
    fn means(runs: Vec<Run>, may_wait: bool, seed: u64) -> Self {
        let over = |measure: fn(&Run) -> f64| {
            Estimate::of(&runs.iter().map(measure).collect::<Vec<f64>>())
        };
        Self {
            wait: over(|run| ratio(run.wait_sum, run.served())),
            time_in_system: over(Run::time),
            queue_length: over(|run| run.waiting / run.span),
            number_in_system: over(|run| run.present / run.span),
            // With unlimited servers the utilisation is 0.
            utilization: over(|run| match run.servers {
                usize::MAX => 0.0,
                servers => run.busy / (servers as f64 * run.span),
            }),
            probability_of_waiting: over(|run| {
                if run.waits.is_empty() { 0.0 } else { run.waits.positive() }
            }),
            throughput: over(|run| run.served() / run.span),
            lost: over(|run| ratio(run.lost as f64, run.customers())),
            abandoned: over(|run| ratio(run.abandoned as f64, run.customers())),
            attempts: over(|run| ratio(run.attempts as f64, run.customers())),
            runs,
            doubt: None,
            may_wait,
            seed,
        }
    }

    pub(super) fn of(known: &Known, runs: Vec<Run>) -> Self {
        let doubt = known.doubt(&runs);
        doubt.iter().for_each(Doubt::raise);
        let mut all = Self { doubt, ..Self::means(runs, known.may_wait, known.trials.seed) };

        // Only an event that can happen needs a bound.
        let burst = all.burst();
        if known.may_lose {
            all.lost = all.share(burst, |run| (run.lost as f64, run.customers()));
        }
        if known.may_abandon {
            all.abandoned = all.share(burst, |run| (run.abandoned as f64, run.customers()));
        }
        if known.may_wait {
            all.probability_of_waiting =
                all.share(burst, |run| (run.waits.above(0.0), run.served()));
        }
        all
    }

    /// Why the means may be further off than their intervals say. A quantile can have a warning of its own.
    pub fn doubts(&self) -> &[Doubt] {
        self.doubt.as_slice()
    }

    /// About how many customers meet a full system once it has filled: 1 / (1 − ρ) in M/M/c.
    fn burst(&self) -> f64 {
        // If all runs are alike, nothing is random, and no chance can make a queue build up.
        let sums = |run: &Run| (run.span, run.wait_sum, run.service_sum);
        if self.runs.array_windows().all(|[one, next]| sums(one) == sums(next)) {
            return 1.0;
        }
        let ahead = ratio(self.queue_length.mean, self.probability_of_waiting.mean);
        (1.0 + ahead).max(1.0 / (1.0 - self.utilization.mean).abs())
    }

    /// The share of some events, given their number and that of all customers in each run.
    fn share(&self, burst: f64, count: impl Fn(&Run) -> (f64, f64)) -> Estimate {
        let parts: Vec<(f64, f64)> = self.runs.iter().map(count).collect();
        let shares: Vec<f64> = parts.iter().map(|(part, all)| ratio(*part, *all)).collect();
        Estimate::of(&shares).in_bursts(&parts, burst)
    }

    /// The runs, for a further estimate, which shares their doubt.
    fn runs(&self) -> impl Iterator<Item = &Run> {
        self.doubt.iter().for_each(Doubt::raise);
        self.runs.iter()
    }

    /// Adds replications, doubling their number each time, until the confidence interval of the
    /// mean time in the system is narrow enough, there are `most`, or more cannot help.
    #[track_caller]
    pub(super) fn until(
        place: &str,
        known: &Known,
        relative: f64,
        most: usize,
        trials: Trials,
        one: impl Fn(u64) -> Run + Sync,
    ) -> Self {
        positive(place, "relative half width", relative);
        let first = trials.replications;
        assert!(
            most >= first,
            "{place}: `most` must be at least {first}, the replications of the trials, but it is \
             {most}"
        );
        let (mut runs, mut target) = (vec![], first);
        loop {
            let done = runs.len();
            runs.extend(replicate(target - done, |more| one(done as u64 + more)));
            let times: Vec<f64> = runs.iter().map(Run::time).collect();
            let time = Estimate::of(&times);
            let imprecise = imprecise(time, relative);
            let is_hopeless = known.doubt(&runs).is_some_and(|it| it.cause == Cause::NoSteadyState);
            if imprecise.is_none() || is_hopeless || target == most {
                let mut all = Self::of(known, runs);
                all.doubt = all.doubt.or(imprecise);
                all.doubt.iter().for_each(Doubt::raise);
                return all;
            }
            target = most.min(2 * target);
        }
    }

    /// The share of the served customers (0 to 1) that waited longer than `t` units of time.
    pub fn wait_exceeds(&self, t: f64) -> Estimate {
        if !self.may_wait {
            return self.over(|_| 0.0);
        }
        self.doubt.iter().for_each(Doubt::raise);
        // A queue stays above a level for much longer than it stays full.
        let burst = 2.0 * self.burst().powi(2);
        self.share(burst, |run| (run.waits.count_above(t.max(0.0)), run.served()))
    }

    /// The `p`-quantile of the waiting time, in units of time: use 0.99 for the 99th percentile.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn wait_quantile(&self, p: f64) -> Estimate {
        fraction("Estimates::wait_quantile", p);
        self.quantile(|run| &run.waits, p)
    }

    /// The `p`-quantile of the time in the system, in units of time: use 0.99 for the 99th
    /// percentile.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn time_quantile(&self, p: f64) -> Estimate {
        fraction("Estimates::time_quantile", p);
        self.quantile(|run| &run.times, p)
    }

    /// The mean waiting time of one class of customers, in units of time, over the customers of all
    /// replications, because some replications may have none. Without classes, class 0 has all
    /// customers.
    ///
    /// # Panics
    /// If there is no such class.
    #[track_caller]
    pub fn wait_of_class(&self, class: usize) -> Estimate {
        let count = self.runs.first().map_or(0, |run| run.classes.len());
        if (count, class) == (0, 0) {
            return self.wait;
        }
        assert!(
            class < count,
            "Estimates::wait_of_class: there are {count} classes, numbered from 0, but you asked \
             for number {class}"
        );
        let waits = |run: &Run| (run.classes[class].1, run.classes[class].0 as f64);
        Estimate::of_ratio(&self.runs().map(waits).collect::<Vec<_>>())
    }

    /// The share of a load balancer's customers (0 to 1) that were sent to this server.
    ///
    /// # Panics
    /// If there is no such server, or the results are those of a [`Queue`](super::Queue), whose
    /// customers take any free server.
    #[track_caller]
    pub fn share_of_server(&self, server: usize) -> Estimate {
        let count = self.runs.first().map_or(0, |run| run.sent.len());
        assert!(
            server < count,
            "Estimates::share_of_server: the balancer has {count} servers, numbered from 0, but \
             you asked for number {server}"
        );
        self.over(|run| ratio(run.sent[server] as f64, run.sent.iter().sum::<u64>() as f64))
    }

    /// The share of a load balancer's customers (0 to 1) that were sent to another server than the
    /// one for their key, because of the bound of
    /// [`LoadBalancingPolicy::Ring`](super::LoadBalancingPolicy::Ring).
    ///
    /// # Panics
    /// With any other policy.
    #[track_caller]
    pub fn sent_away(&self) -> Estimate {
        assert!(
            self.runs.iter().all(|run| run.away.is_some()),
            "Estimates::sent_away: only with LoadBalancingPolicy::Ring do customers have a server of their own"
        );
        let away = |run: &Run| run.away.unwrap_or_default() as f64;
        self.over(|run| ratio(away(run), run.sent.iter().sum::<u64>() as f64))
    }

    /// The difference of a measure between this design and another, with its confidence interval. It is positive
    /// if the measure is higher here. Simulate both designs with the same trials.
    ///
    /// With the same seed, both designs get the same customers. A run that is unlucky for one design is then
    /// unlucky for the other too, and this luck cancels in the difference. So the interval can show a small gain
    /// even if the intervals of the two designs overlap.
    ///
    /// ```
    /// # use pillars_core::sim::Trials;
    /// # use pillars_work::Queue;
    /// let trials = Trials::new(10, 20_000);
    /// let (old, new) = (Queue::mm1(0.8, 1.0).simulate(trials), Queue::mm1(0.8, 1.005).simulate(trials));
    /// assert!(old.minus(&new, |it| it.time_in_system).low() > 0.0);
    /// ```
    ///
    /// # Panics
    /// If the seeds or the numbers of replications differ, or if there are fewer than 3 replications.
    #[track_caller]
    pub fn minus(&self, other: &Self, measure: impl Fn(&Self) -> Estimate) -> Estimate {
        self.doubt.iter().chain(&other.doubt).for_each(Doubt::raise);
        difference("Estimates::minus", self, other, &measure)
    }

    /// All results as a table, with one row for each.
    pub fn columns(&self) -> Columns {
        let mut rows = vec![
            ("mean wait", self.wait),
            ("mean time in system", self.time_in_system),
            ("mean queue length", self.queue_length),
            ("utilization", self.utilization),
            ("probability of waiting", self.probability_of_waiting),
            ("99 % of waits are below", self.wait_quantile(0.99)),
        ];
        let more =
            [("lost", self.lost), ("abandoned", self.abandoned), ("attempts", self.attempts)];
        rows.extend(more.into_iter().filter(|(_, each)| ![0.0, 1.0].contains(&each.mean)));
        let names: Vec<&str> = rows.iter().map(|(name, _)| *name).collect();
        let of = |part: fn(&Estimate) -> f64| rows.iter().map(|(_, each)| part(each)).collect();
        let (means, bars): (Vec<f64>, Vec<f64>) =
            (of(|each| each.mean), of(|each| each.half_width));
        Columns::new("measured, with 95 % confidence intervals")
            .texts("measure", &names)
            .numbers("mean", &means)
            .numbers("±", &bars)
    }

    fn quantile(&self, of: fn(&Run) -> &Histogram, p: f64) -> Estimate {
        let runs = self.runs().map(of);
        let (quantile, doubts) = with_doubts(|| pooled::quantile(runs, p));
        // Runs that have not settled explain an uneven tail, and more of them would not help.
        if !self
            .doubts()
            .iter()
            .any(|it| matches!(it.cause, Cause::NoSteadyState | Cause::ShortRuns))
        {
            doubts.iter().for_each(Doubt::raise);
        }
        quantile
    }

    fn over(&self, measure: impl Fn(&Run) -> f64) -> Estimate {
        Estimate::of(&self.runs().map(measure).collect::<Vec<f64>>())
    }
}

impl Runs for Estimates {
    fn count(&self) -> usize {
        self.runs.len()
    }

    fn seed(&self) -> Option<u64> {
        Some(self.seed)
    }

    fn only(&self, keeps: &dyn Fn(usize) -> bool) -> Self {
        Self::means(kept(&self.runs, keeps), self.may_wait, self.seed)
    }
}

/// Returns `trials` with the warm-up that MSER-5 finds in the mean waits of ten runs.
#[track_caller]
pub(super) fn settled(
    place: &str,
    trials: Trials,
    waits: impl Fn(Order) -> Vec<f64> + Sync,
) -> Trials {
    const RUNS: usize = 10;
    let Trials { customers: counted, seed, .. } = trials;
    assert!(
        counted >= 20,
        "{place}: the warm-up cannot be detected with fewer than 20 customers, but there are \
         {counted}; use more, as in Trials::new(10, 100_000)"
    );
    // Uses replication numbers that no measurement uses.
    let runs = replicate(RUNS, |run| {
        waits(Order { seed, replication: u64::MAX - run, warmup: 0, counted })
    });
    let shortest = runs.iter().map(Vec::len).min().unwrap_or(0);
    let mean = |at: usize| runs.iter().map(|waits| waits[at]).sum::<f64>() / RUNS as f64;
    let means: Vec<f64> = (0..shortest).map(mean).collect();
    // If nobody waits, as with unlimited servers, the waits do not show when the system is full.
    if means.iter().all(|wait| *wait == 0.0) {
        return trials;
    }
    let warmup = mser5(&means);
    let totals: Vec<Totals> = runs.iter().map(|waits| Totals::of(&waits[warmup..])).collect();
    if Trend::of(&totals).has_memory {
        let sentence = "The runs never settle, so no warm-up is long enough; make them ten times as long, and check \
                        that the load allows a steady state.";
        Doubt::new(Cause::ShortRuns, sentence).raise();
    }
    trials.warmup(warmup)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_without_customers_of_a_class_says_nothing_of_their_wait() {
        let run = |class| Run { servers: 1, span: 1.0, classes: vec![class], ..Run::default() };
        let runs = vec![run((0, 0.0)), run((2, 6.0)), run((1, 0.0))];
        let queue = crate::Queue::mm1(0.5, 1.0);
        assert_eq!(Estimates::of(&queue.known(Trials::runs(2)), runs).wait_of_class(0).mean, 2.0);
    }
}
