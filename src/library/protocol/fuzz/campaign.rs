//! Tests a user's replica in hundreds of runs with faults of every kind. The report lists the properties that were
//! violated, each with a short run that shows the violation.

use super::probe::Abilities;
use super::protocol::{Protocol, Subject};
use super::report::{Case, Mistake, Shown};
use super::trial::{Trial, partial_partition};
use super::violations::{Judge, Violation};
use crate::cluster::{Kinds, PANICS, Scenario, Seen, panicked};
use crate::guarantees::{Consistency, Fate, Fuzzer, Judgement, Successes};
use pillars_core::number::grouped;
use pillars_core::sim::replicate;
use pillars_core::sorting::SharedSort as _;
use pillars_history::consistency::Retention;
use std::cmp::Reverse;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

/// The result of the runs of one [`Trial`].
#[derive(Clone, Debug, PartialEq)]
pub struct Tried {
    /// The kind of fault in these runs.
    pub trial: Trial,
    /// The number of runs. It is smaller if bugs are found early, and 0 if the trial's faults are switched off.
    pub runs: usize,
    /// The number of runs that violated a property.
    pub wrong: usize,
}

/// The result of the fuzzer's simulated runs.
#[derive(Clone, Debug)]
pub struct FuzzReport {
    /// The result of each trial, in the order of [`Trial::ALL`].
    pub tried: Vec<Tried>,
    /// The violated properties: causes before their consequences, and otherwise the most frequently violated first.
    pub mistakes: Vec<Mistake>,
    /// What has happened in no run, as clauses such as "the timer Retry never fired".
    pub never: Vec<String>,
    /// The number of runs whose history the checker could not decide.
    pub undecided: usize,
    /// Why the runs prove nothing even if they show no bug, as a clause. The check then does not hold.
    pub doubt: Option<String>,
}

/// A check, with what a system of actors needs to complete it.
pub(crate) struct Tested {
    pub check: FuzzReport,
    /// The run that shows each bug.
    pub shown: Vec<Option<Shown>>,
    pub seen: Seen,
    pub successes: Successes,
    /// Which kinds of call are left out and why, and what the model cannot check, as a clause.
    pub left_out: Option<String>,
}

impl Fuzzer {
    /// Tests a protocol.
    #[track_caller]
    pub(crate) fn test(&self, subject: &Subject, protocol: &dyn Protocol) -> Tested {
        let Subject { roles, kinds, .. } = subject;
        let nodes: usize = roles.iter().sum();
        assert!(
            !roles.contains(&0) && (1..=1000).contains(&nodes),
            "Fuzzer: there must be from 1 to 1000 nodes, and at least 1 in each role, but there are {}",
            roles.iter().map(usize::to_string).collect::<Vec<_>>().join(" + ")
        );
        let mut abilities = Abilities::of(protocol, subject, self);
        // The check for causal consistency does not cover the atomicity of a compare-and-set.
        abilities.conditional &= self.consistency != Consistency::Causal;
        let has_menu = subject.has_menu || self.has_usual_calls;
        let judged = |trial: Trial, scenario: Scenario| {
            let patience = abilities.patience(scenario.pace());
            self.judged(protocol, subject, trial, scenario, patience)
        };

        let mut search = Search::of(self, &|trial, run| {
            judged(trial, trial.scenario(self, roles, run, abilities))
        });
        if kinds.varies && !has_menu {
            search.vary(self, kinds, &|trial, run| {
                judged(
                    trial,
                    trial.scenario(self, roles, run, abilities).varied(trial == Trial::Healthy),
                )
            });
        }
        let sizes = roles.iter().flat_map(|size| std::iter::repeat_n(*size, *size));
        let spare: Vec<usize> =
            sizes.enumerate().filter(|(_, size)| *size >= 3).map(|(node, _)| node).collect();
        if self.survives_partial_partitions {
            assert!(
                !spare.is_empty(),
                "System::survives_partial_partitions: no role keeps a majority without one node; use at least 3"
            );
            let run =
                |trial, run| judged(trial, partial_partition(self, roles, &spare, run, abilities));
            search.more(Trial::Partitions, 0..BATCH * self.effort, &run);
        }

        let Search { tried, cases, undecided, seen, mut successes, .. } = search.ranked();
        let left_out = match (successes.leave_out(kinds, has_menu), subject.left_out) {
            (Some(calls), Some(part)) => Some(format!("{calls}; {part}")),
            (calls, part) => calls.or(part.map(str::to_owned)),
        };
        let shown = |at: u64| cases[at as usize].report(self, subject, protocol);
        let (mistakes, shown) = replicate(cases.len(), shown).into_iter().unzip();
        let (never, runs) = (successes.missing(), tried.iter().map(|it| it.runs).sum::<usize>());
        let doubt = never.first().cloned().or((undecided * UNDECIDED > runs).then(|| {
            let [undecided, runs] = [undecided, runs].map(grouped);
            format!("the checker could not decide {undecided} of the {runs} histories")
        }));
        let is_empty = self.keeps_updates && !successes.has_updates;
        let doubt = doubt
            .or(is_empty
                .then(|| "no acknowledged update was counted by `Workload::lost`".to_owned()));
        let check = FuzzReport { tried, mistakes, never, undecided, doubt };
        Tested { check, shown, seen, successes, left_out }
    }

    /// Carries out a run, and finds its violations. If it only lacks progress, it is repeated with `patience` milliseconds
    /// more, because a correct protocol may be slow.
    fn judged(
        &self,
        protocol: &dyn Protocol,
        subject: &Subject,
        trial: Trial,
        scenario: Scenario,
        patience: f64,
    ) -> Judged {
        let judged = |scenario: &Scenario| {
            let outcome = protocol.run(scenario);
            let judge = Judge { fuzzer: self, subject, trial, scenario };
            let ((violations, is_decided), mut successes) =
                (judge.violations(&outcome), Successes::default());
            for operation in outcome.history.operations() {
                let fate = match operation.reply() {
                    Some(_) => Fate::Replied,
                    // In other trials, a node that is down makes calls fail.
                    None if operation.has_failed() && trial == Trial::Healthy => Fate::Refused,
                    None => Fate::Unanswered,
                };
                successes.add(&operation.call.to_string(), fate);
            }
            let scenario = (!violations.is_empty()).then(|| scenario.clone());
            successes.has_updates = self.keeps_updates
                && outcome.history.retention(outcome.settled, None) != Retention::NoUpdates;
            let (steps, seen) = (outcome.steps, outcome.watched.seen);
            let is_undecided = !is_decided;
            Judged { scenario, violations, steps, is_undecided, seen, successes, is_last: false }
        };
        let confirmed = || {
            let mut first = judged(&scenario);
            // A correct protocol may need many steps to work off a backlog.
            if first.steps > scenario.most_steps() && first.violations.len() == 1 {
                let longer = judged(&scenario.clone().steps(5 * first.steps));
                first = if longer.violations.iter().any(Violation::is_runaway) {
                    first
                } else {
                    longer
                };
            }
            if first.violations.iter().all(|it| it.is_safety) {
                return first;
            }
            let longer = match trial {
                Trial::Healthy | Trial::Minority => scenario.prolonged(patience),
                _ if scenario.stays_cut => scenario.prolonged(patience),
                _ => scenario.clone(),
            };
            let growth = 20.0 + 8.0 * patience / (scenario.end() + scenario.waits().1);
            let longer = longer.settling_for(patience).steps(growth as u64 * first.steps + 100_000);
            judged(&longer).or_shorter(first)
        };
        catch_unwind(AssertUnwindSafe(confirmed)).unwrap_or_else(|payload| {
            let violations = vec![Violation::told(PANICS, 0.0, panicked(payload))];
            Judged { violations, steps: BUDGET, ..Judged::default() }
        })
    }
}

/// A check is in doubt if more than one in so many histories is undecided.
const UNDECIDED: usize = 10;

/// Swarm testing ends when so many runs have violated safety properties. That is tested after each batch of runs.
const ENOUGH: usize = 50;
const BATCH: usize = 64;

/// The last trial goes on until all runs together have taken so many steps, or until it has made so many further runs. A
/// protocol that decides only once has short runs, and few chances to fail in each.
const BUDGET: u64 = 800_000;
const FURTHER: usize = 4_000;

/// The whole search ends with a run that has taken more steps than this and still lacks progress. The verdict is certain
/// by then, and each further run would be likely to take as long.
const FUTILE: u64 = 500_000;

/// The result of a run.
#[derive(Default)]
struct Judged {
    /// The scenario of a run that fails, unless the protocol panicked outside its handlers.
    scenario: Option<Scenario>,
    /// The violations, the earliest first.
    violations: Vec<Violation>,
    steps: u64,
    is_undecided: bool,
    seen: Seen,
    successes: Successes,
    /// Whether the search ends with this run.
    is_last: bool,
}

impl Judged {
    /// The result of a run that has repeated `first` with more time. If it was futile, the search ends, and `first` is
    /// reported for the violations that both runs have, because it is much quicker to draw.
    fn or_shorter(self, mut first: Self) -> Self {
        let only_stalls =
            !self.violations.is_empty() && self.violations.iter().all(|it| !it.is_safety);
        if self.steps <= FUTILE || !only_stalls {
            return self;
        }

        first.violations.retain(|old| self.violations.iter().any(|it| it.property == old.property));
        let shown = if first.violations.is_empty() { self } else { first };
        Self { is_last: true, ..shown }
    }
}

type Run<'a> = &'a (dyn Fn(Trial, usize) -> Judged + Sync);

/// The results of the runs so far.
#[derive(Default)]
struct Search {
    tried: Vec<Tried>,
    cases: Vec<Case>,
    /// The number of runs that have violated a safety property.
    unsafe_runs: usize,
    steps: u64,
    undecided: usize,
    seen: Seen,
    successes: Successes,
    /// Whether a run has ended the search.
    is_over: bool,
}

impl Search {
    fn of(fuzzer: &Fuzzer, run: Run) -> Self {
        let mut search = Self::default();
        for trial in Trial::ALL {
            let (planned, more) = trial.runs(fuzzer);
            let (more, budget) = (more * fuzzer.effort, BUDGET * fuzzer.effort as u64);
            let mut tried = Tried { trial, runs: 0, wrong: 0 };
            let mut goes_on = search.batch(&mut tried, 0..planned, run);
            while goes_on && search.is_promising() {
                let has_time = trial == Trial::Everything && more > 0 && search.steps < budget;
                let all = planned + more + if has_time { FURTHER * fuzzer.effort } else { 0 };
                if tried.runs >= all {
                    break;
                }
                let batch = tried.runs..(tried.runs + BATCH).min(all);
                goes_on = search.batch(&mut tried, batch, run);
            }
            search.tried.push(tried);
        }
        search
    }

    /// Repeats a part of each trial with varied calls. The part is larger if they reach code that was not tried yet.
    fn vary(&mut self, fuzzer: &Fuzzer, kinds: &Kinds, run: Run) {
        let offered = |search: &Self| {
            kinds.further.iter().filter(|it| search.successes.has_reply(it)).count()
        };
        let before = offered(self);
        for trial in Trial::ALL {
            let part = if offered(self) > before { 2 } else { 16 };
            let (planned, more) = trial.runs(fuzzer);
            self.more(trial, 0..planned.div_ceil(part), run);
            self.more(trial, planned..planned + (more * fuzzer.effort).div_ceil(part), run);
        }
    }

    /// Adds runs to a trial, unless a mistake is known.
    fn more(&mut self, trial: Trial, runs: Range<usize>, run: Run) {
        if self.cases.is_empty() {
            let mut tried = self.tried[trial as usize].clone();
            self.batch(&mut tried, runs, run);
            self.tried[trial as usize] = tried;
        }
    }

    fn ranked(mut self) -> Self {
        // A property that is mostly violated after another one is a consequence, and so is a lack of progress.
        let rank = |case: &Case| {
            (!case.violation.is_safety, 2 * case.leads < case.runs, Reverse(case.runs))
        };
        self.cases.order_by_key(rank);
        self
    }

    /// Whether rare mistakes are worth looking for. They are not if the protocol fails often, or even without faults.
    fn is_promising(&self) -> bool {
        self.unsafe_runs < ENOUGH && self.tried.first().is_none_or(|it| 2 * it.wrong <= it.runs)
    }

    /// Carries out some runs of a trial, and returns whether the trial goes on. It ends with the first run in which a
    /// handler does not return or the network is flooded, because such runs are slow.
    fn batch(&mut self, tried: &mut Tried, runs: Range<usize>, run: Run) -> bool {
        if self.is_over {
            return false;
        }

        let (trial, last) = (tried.trial, AtomicUsize::new(usize::MAX));
        let all = replicate(runs.len(), |at| {
            let at = at as usize;
            let judged = (at < last.load(Relaxed)).then(|| run(trial, runs.start + at))?;
            if judged.is_last || judged.violations.iter().any(Violation::is_runaway) {
                last.fetch_min(at, Relaxed);
            }
            Some(judged)
        });
        let last = last.into_inner();
        for judged in all.into_iter().take(last.saturating_add(1)).flatten() {
            tried.runs += 1;
            tried.wrong += usize::from(!judged.violations.is_empty());
            self.add(trial, judged);
        }
        last == usize::MAX
    }

    fn add(&mut self, trial: Trial, judged: Judged) {
        let Judged { scenario, violations, steps, is_undecided, seen, successes, is_last } = judged;
        self.is_over |= is_last;
        self.steps += steps;
        self.undecided += usize::from(is_undecided);
        self.seen |= seen;
        self.successes.join(successes);
        self.unsafe_runs += usize::from(violations.iter().any(|it| it.is_safety));
        for (place, violation) in violations.into_iter().enumerate() {
            let (scenario, leads) = (scenario.clone(), usize::from(place == 0));
            let new =
                Case { trial, scenario, has_cause: place > 0, violation, steps, runs: 1, leads };
            match self.cases.iter_mut().find(|it| it.violation.property == new.violation.property) {
                Some(case) => case.merge(new),
                None => self.cases.push(new),
            }
        }
    }
}

impl FuzzReport {
    /// Whether all properties held in every run, and the runs leave no doubt.
    pub fn holds(&self) -> bool {
        self.judgement().holds()
    }

    /// The violated guarantees, and whether the others were checked.
    pub fn judgement(&self) -> Judgement {
        Judgement::of(self.mistakes.iter().map(|it| it.property.as_str()), self.doubt.as_deref())
    }
}
