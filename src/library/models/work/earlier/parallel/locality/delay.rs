//! Delay scheduling: how tasks come to run where their data are (Zaharia and others, Delay
//! scheduling, EuroSys 2010).

use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// Delay scheduling of a job whose tasks each read a block of data, of which some machines have a
/// copy.
///
/// The machines of a large cluster become free at random and are offered to the job. The job
/// accepts a machine that has the block of a remaining task. Otherwise it skips the offer, up to a
/// given number of times, and then accepts any machine.
///
/// An earlier model, succeeded by the experiments on locality in chapter 3c.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DelayScheduling {
    tasks: usize,
    machines: usize,
    copies: usize,
    /// `None`: the tasks run in their order, wherever their data are.
    skips: Option<usize>,
}

/// The results of [`DelayScheduling::simulate`], as means with confidence intervals over the
/// replications.
///
/// An earlier model, succeeded by the experiments on locality in chapter 3c.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Placed {
    /// The share of the tasks (0 to 1) that ran where their block was.
    pub local: Estimate,
    /// The number of skipped offers per task.
    pub skipped: Estimate,
}

impl DelayScheduling {
    /// A job of this many tasks on a cluster of this many machines, with `copies` copies of each
    /// block on random machines. By default it skips no offers, but chooses a local task if there
    /// is one.
    ///
    /// # Panics
    /// If `tasks` or `copies` is 0, or there are more copies than machines.
    #[track_caller]
    pub fn new(tasks: usize, machines: usize, copies: usize) -> Self {
        assert!(
            tasks >= 1 && (1..=machines).contains(&copies),
            "DelayScheduling::new: there must be at least 1 task, and from 1 copy to one on each \
             machine, but there are {tasks} tasks, {machines} machines and {copies} copies"
        );
        Self { tasks, machines, copies, skips: Some(0) }
    }

    /// Sets how many offers the job may skip for each task. The default is 0.
    pub fn skips(self, offers: usize) -> Self {
        Self { skips: Some(offers), ..self }
    }

    /// Starts the tasks in their order without regard to their data, for comparison.
    pub fn blind(self) -> Self {
        Self { skips: None, ..self }
    }

    /// The probability that an offer has no data for any of the remaining tasks.
    fn useless(&self, left: usize) -> f64 {
        (1.0 - self.copies as f64 / self.machines as f64).powi(left as i32)
    }

    /// The mean over the tasks, by the number of remaining tasks at each turn.
    fn over_tasks(&self, of: impl Fn(f64) -> f64) -> f64 {
        (1..=self.tasks).map(|left| of(self.useless(left))).sum::<f64>() / self.tasks as f64
    }

    /// The approximate share of the tasks (0 to 1) that run where their block is.
    ///
    /// With K tasks left, an offer has none of their blocks with the probability q = (1 - r/M)^K,
    /// and a task runs elsewhere after D + 1 such offers in a row. This is exact for one task, and
    /// close for a job that is small compared to the cluster. With as many tasks as machines it is
    /// 5 % too high, because the last tasks find the machines with their blocks taken.
    pub fn local(&self) -> f64 {
        match self.skips {
            None => self.copies as f64 / self.machines as f64,
            Some(skips) => self.over_tasks(|useless| 1.0 - useless.powf(skips as f64 + 1.0)),
        }
    }

    /// The approximate number of skipped offers per task, q + q² + … + q^D; see
    /// [`DelayScheduling::local`].
    pub fn skipped(&self) -> f64 {
        let skips = self.skips.unwrap_or(0);
        self.over_tasks(|useless| {
            if useless < 1.0 {
                useless * (1.0 - useless.powf(skips as f64)) / (1.0 - useless)
            } else {
                skips as f64
            }
        })
    }

    /// A number of skips that is enough for this share of the tasks (0 to 1) to be local, by the
    /// authors' bound: D ≥ -(M / r) ln((1 - λ) N / (1 + (1 - λ) N)).
    ///
    /// # Panics
    /// If `local` is not above 0 and below 1.
    #[track_caller]
    pub fn skips_enough(&self, local: f64) -> f64 {
        assert!(
            local > 0.0 && local < 1.0,
            "DelayScheduling::skips_enough: the part of local tasks must be above 0 and below 1, but \
             it is {local}; for 95 % give 0.95"
        );
        let remote = (1.0 - local) * self.tasks as f64;
        self.machines as f64 / self.copies as f64 * (1.0 + 1.0 / remote).ln()
    }

    /// Simulates `trials.customers` jobs per replication.
    pub fn simulate(&self, trials: Trials) -> Placed {
        let runs = replicate(trials.replications, |replication| {
            let stream = |name| Rng::new(trials.seed, replication, name);
            let mut streams = (stream("copies"), stream("offers"));
            let mut sums = [0.0; 2];
            for _ in 0..trials.customers {
                pillars_core::interrupt::tick();
                let job = self.job(&mut streams.0, &mut streams.1);
                sums.iter_mut().zip(job).for_each(|(sum, part)| *sum += part as f64);
            }
            sums.map(|sum| sum / (trials.customers * self.tasks) as f64)
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        Placed { local: of(0).with_bound(trials.customers as f64), skipped: of(1) }
    }

    /// The number of local tasks of one job, and of its skipped offers.
    fn job(&self, copies: &mut Rng, offers: &mut Rng) -> [usize; 2] {
        // For each machine the tasks whose block it has, and for each task whether it still waits.
        let mut held: Vec<Vec<usize>> = vec![vec![]; self.machines];
        let mut machines: Vec<usize> = (0..self.machines).collect();
        for task in 0..self.tasks {
            for copy in 0..self.copies {
                machines.swap(copy, copy + copies.below(self.machines - copy));
                held[machines[copy]].push(task);
            }
        }
        let mut waits = vec![true; self.tasks];
        let (mut next, mut local, mut skipped) = (0, 0, 0);
        for _ in 0..self.tasks {
            let mut patience = self.skips.unwrap_or(0);
            loop {
                let here = &held[offers.below(self.machines)];
                let fits = match self.skips {
                    None => here.iter().find(|task| **task == next),
                    Some(_) => here.iter().find(|task| waits[**task]),
                };
                if let Some(task) = fits {
                    waits[*task] = false;
                    local += 1;
                    break;
                }
                if patience == 0 {
                    waits[next] = false;
                    break;
                }
                patience -= 1;
                skipped += 1;
            }
            while next < self.tasks && !waits[next] {
                next += 1;
            }
        }
        [local, skipped]
    }
}
