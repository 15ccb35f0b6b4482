//! Chaos experiments: a steady state, a fault, a limited blast radius, and a rule to abort.

use super::fault::Fault;
use super::found::{ChaosRun, ChaosSurvey, ChaosVerdict, Share};
use super::run::{Row, STEP, run};
use super::tier::Tier;
use pillars_core::checks::{at_least, positive, probability, several};
use pillars_core::columns::Columns;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// A chaos experiment on a service with many copies of a tier, each with its own traffic.
///
/// Some copies get a fault, and the same number of copies without it are the control group. The
/// hypothesis is that the steady state continues. The experiment observes one minute before the
/// fault and two minutes after it.
///
/// An earlier model, succeeded by the experiments of chapter 11d.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ChaosExperiment {
    tier: Tier,
    steady: f64,
    lasts: f64,
    exposed: usize,
    abort: f64,
}

/// Rows before the fault, after it, and those after it in which its effect may still show.
const BEFORE: usize = 6;
const AFTER: usize = 12;
const RECOVERY: usize = 3;

impl ChaosExperiment {
    /// An experiment on this tier. By default the steady state is that at least 99 % of the
    /// requests are answered, the fault lasts five minutes, one copy is exposed, and the experiment
    /// is never aborted.
    pub fn on(tier: &Tier) -> Self {
        Self { tier: *tier, steady: 0.99, lasts: 300.0, exposed: 1, abort: 0.0 }
    }

    /// Sets the steady state: at least this share of the requests (0 to 1) is answered in time. The
    /// default is 0.99.
    ///
    /// # Panics
    /// If `part` is not from 0 to 1.
    #[track_caller]
    pub fn steady(self, part: f64) -> Self {
        Self { steady: probability("ChaosExperiment::steady", "part answered", part), ..self }
    }

    /// Sets how long the fault lasts, in seconds, rounded up to tens. The default is 300.
    ///
    /// # Panics
    /// If `seconds` is not positive.
    #[track_caller]
    pub fn lasts(self, seconds: f64) -> Self {
        Self { lasts: positive("ChaosExperiment::lasts", "duration of the fault", seconds), ..self }
    }

    /// Sets the blast radius: the number of copies of the tier that get the fault. The default is
    /// 1.
    ///
    /// # Panics
    /// If `copies` is 0.
    #[track_caller]
    pub fn exposed(self, copies: usize) -> Self {
        Self { exposed: at_least("ChaosExperiment::exposed", "copies", copies, 1), ..self }
    }

    /// Aborts the experiment after the first ten seconds in which less than this share of the
    /// exposed requests (0 to 1) was answered. The default is 0, which means never.
    ///
    /// # Panics
    /// If `part` is not from 0 to 1.
    #[track_caller]
    pub fn abort_below(self, part: f64) -> Self {
        const PLACE: &str = "ChaosExperiment::abort_below";
        Self { abort: probability(PLACE, "part answered", part), ..self }
    }

    /// The mean number of requests exposed to the fault.
    pub fn requests(&self) -> f64 {
        self.exposed as f64 * self.tier.rate * (self.lasts / STEP).ceil() * STEP
    }

    /// Runs the experiment once with this fault.
    pub fn run(&self, fault: &Fault, seed: u64) -> ChaosRun {
        self.replication(fault, seed, 0)
    }

    /// Runs the experiment once in each replication, and measures how often the hypothesis held.
    ///
    /// Of `trials`, only the replications and the seed are used.
    ///
    /// # Panics
    /// If there are fewer than 2 replications.
    #[track_caller]
    pub fn simulate(&self, fault: &Fault, trials: Trials) -> ChaosSurvey {
        let Trials { replications, seed, .. } = trials;
        several("ChaosExperiment::simulate", replications);
        let all: Vec<ChaosRun> =
            (0..replications as u64).map(|n| self.replication(fault, seed, n)).collect();
        let part = |verdict: ChaosVerdict| {
            let is = |run: &ChaosRun| f64::from(u8::from(run.verdict == verdict));
            Estimate::of(&all.iter().map(is).collect::<Vec<_>>()).with_bound(1.0)
        };
        ChaosSurvey {
            held: part(ChaosVerdict::Held),
            refuted: part(ChaosVerdict::Refuted),
            undecided: part(ChaosVerdict::Undecided),
            harmed: Estimate::of(&all.iter().map(|run| run.harmed).collect::<Vec<_>>()),
        }
    }

    /// A game day: runs one experiment for each fault. Each row has the `fault`, the shares of
    /// requests answered `during` and `after` it (0 to 1), the `verdict`, and the number of
    /// requests `harmed`.
    ///
    /// # Panics
    /// If `faults` is empty.
    #[track_caller]
    pub fn game_day(&self, faults: &[Fault], seed: u64) -> Columns {
        at_least("ChaosExperiment::game_day", "faults", faults.len(), 1);
        let runs: Vec<ChaosRun> = faults.iter().map(|fault| self.run(fault, seed)).collect();
        let texts = |of: &dyn Fn(usize) -> String| (0..runs.len()).map(of).collect::<Vec<_>>();
        let (names, verdicts) =
            (texts(&|i| faults[i].to_string()), texts(&|i| runs[i].verdict.to_string()));
        let of = |part: fn(&ChaosRun) -> f64| runs.iter().map(part).collect::<Vec<_>>();
        Columns::new("a game day")
            .texts("fault", &names.iter().map(String::as_str).collect::<Vec<_>>())
            .numbers("during", &of(|run| run.during.part()))
            .numbers("after", &of(|run| run.after.part()))
            .texts("verdict", &verdicts.iter().map(String::as_str).collect::<Vec<_>>())
            .numbers("harmed", &of(|run| run.harmed))
    }

    fn replication(&self, fault: &Fault, seed: u64, number: u64) -> ChaosRun {
        let planned = (self.lasts / STEP).ceil() as usize;
        let rows = BEFORE + planned + AFTER;
        let of = |fault: &Fault, group: &str, lasts: usize| -> Vec<Row> {
            let during = BEFORE as f64 * STEP..(BEFORE + lasts) as f64 * STEP;
            let copies = replicate(self.exposed, |copy| {
                let stream = |name: &str| {
                    let number = number * self.exposed as u64 + copy;
                    Rng::new(seed, number, &format!("{group} {name}"))
                };
                run(&self.tier, fault, during.clone(), rows, stream)
            });
            let sum = |row: usize, part: usize| copies.iter().map(|copy| copy[row][part]).sum();
            (0..rows).map(|row| [0, 1, 2].map(|part| sum(row, part))).collect()
        };
        let mut exposed = of(fault, "exposed", planned);
        // A run up to the abort does not depend on its end, so it is repeated and ends there.
        let is_bad = |row: &Row| Share::of([row]).part() < self.abort;
        let lasted = exposed[BEFORE..BEFORE + planned - 1].iter().position(is_bad);
        let lasted = lasted.map(|row| row + 1);
        if let Some(lasted) = lasted {
            exposed = of(fault, "exposed", lasted);
        }
        let end = BEFORE + lasted.unwrap_or(planned);
        let control = of(&Fault::nothing(), "control", planned);
        let during = Share::of(&exposed[BEFORE..end]);
        let after = Share::of(&exposed[end + RECOVERY..]);
        let without = Share::of(&control[BEFORE..]);
        let failed = |rows: &[Row]| -> f64 { rows.iter().map(|row| row[0] - row[1]).sum() };
        use ChaosVerdict::{Held, Refuted, Undecided};
        let verdict = match [during, after, without].map(|share| share.verdict(self.steady)) {
            // Without a steady state in the control group there is no decision.
            [_, _, Refuted] => Undecided,
            [Refuted, ..] | [_, Refuted, _] => Refuted,
            [Held, Held, _] => Held,
            _ => Undecided,
        };
        ChaosRun {
            verdict,
            during,
            after,
            control: without,
            harmed: failed(&exposed[BEFORE..]) - failed(&control[BEFORE..]),
            aborted: lasted.map(|rows| rows as f64 * STEP),
            steady: self.steady,
            exposed_rows: exposed,
            control_rows: control,
        }
    }
}
