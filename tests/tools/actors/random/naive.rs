//! A search without reductions, through the steps that a replay offers.

use super::machines::{DELAYS, View, view};
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Arrow;
use pillars_models::tools::fuzz::FaultKind;
use std::collections::BTreeMap;

pub struct Naive<'a> {
    pub excluded: &'a [FaultKind],
    pub crashes: usize,
    /// The bound on timeouts, if there is one.
    pub timeouts: Option<usize>,
    /// Whether a promise is owed in a view, given whether it was before. The start owes it if `owes_at_start`.
    pub owes: &'a dyn Fn(bool, View) -> bool,
    pub owes_at_start: bool,
    pub limit: usize,
}

pub struct State {
    pub run: Replay,
    pub owes: bool,
    pub edges: Vec<(NextStep, usize)>,
}

pub fn in_flight(run: &Replay) -> impl Iterator<Item = &Arrow> {
    run.diagram().messages.iter().filter(|it| it.arrived.is_none() && it.lost.is_none())
}

fn count(run: &Replay, word: &str) -> usize {
    run.steps().iter().filter(|it| it.contains(word)).count()
}

impl Naive<'_> {
    fn allows(&self, kind: FaultKind) -> bool {
        !self.excluded.contains(&kind)
    }

    /// All states, and whether they are fewer than the limit.
    pub fn states(&self, system: &System<NoClients>) -> (Vec<State>, bool) {
        let run = system.replay("");
        let owes = (self.owes)(self.owes_at_start, view(&run.states()));
        let mut numbers = BTreeMap::from([((self.key(&run), owes), 0)]);
        let (mut states, mut at) = (vec![State { run, owes, edges: vec![] }], 0);
        while at < states.len() && states.len() < self.limit {
            for step in states[at].run.possible() {
                let Some(run) = self.after(&states[at].run, &step) else { continue };
                let owes = (self.owes)(states[at].owes, view(&run.states()));
                let to = *numbers.entry((self.key(&run), owes)).or_insert(states.len());
                if to == states.len() {
                    states.push(State { run, owes, edges: vec![] });
                }
                states[at].edges.push((step, to));
            }
            at += 1;
        }
        let is_complete = at == states.len();
        (states, is_complete)
    }

    /// The run after a step, unless the bounds or the system model rule the step out. A replay is more lenient: it lets a
    /// message vanish long after its sender or receiver was down, or wait for it while timers fire.
    fn after(&self, run: &Replay, step: &NextStep) -> Option<Replay> {
        let (up, may_lose) = (view(&run.states()), self.allows(FaultKind::Loss));
        let is_first = || {
            let first = in_flight(run).find(|it| it.to == step.node);
            first.is_some_and(|it| step.line.contains(&format!(": {}", it.label)))
        };
        let is_next = || self.allows(FaultKind::Reordering) || is_first();
        let timers_wait = !DELAYS.iter().any(|it| self.allows(*it));
        let is_allowed = match step.kind {
            StepKind::Receive => is_next(),
            StepKind::Lose if may_lose || up[step.node].is_none() => is_next(),
            StepKind::Lose => up[1 - step.node].is_none(),
            StepKind::Crash => count(run, "crashes") < self.crashes,
            StepKind::Timer => {
                self.timeouts.is_none_or(|most| count(run, "times out") < most)
                    && (!timers_wait || in_flight(run).all(|it| up[it.to].is_some()))
            }
            _ => true,
        };
        is_allowed.then(|| run.then(&step.line))
    }

    /// A text that is the same only for runs that can go on alike.
    fn key(&self, run: &Replay) -> String {
        let letter = |it: &Arrow| (it.to, it.label.clone());
        let mut waiting: Vec<_> = in_flight(run).map(letter).collect();
        let mut arrived: Vec<_> =
            run.diagram().messages.iter().filter(|it| it.arrived.is_some()).collect();
        arrived.retain(|_| self.allows(FaultKind::Duplication));
        arrived.sort_by_key(|it| it.arrived.map(|step| -step as i64));
        let mut repeatable: Vec<_> = arrived.into_iter().map(letter).collect();
        if self.allows(FaultKind::Reordering) {
            waiting.sort();
            repeatable.sort();
            repeatable.dedup();
        } else {
            waiting.sort_by_key(|it| it.0);
            repeatable.sort_by_key(|it| it.0);
            repeatable.dedup_by_key(|it| it.0);
        }
        if self.allows(FaultKind::Duplication) {
            // A copy does all that two equal messages in a row do.
            waiting.dedup();
        }
        let timers = run.possible().into_iter().filter(|it| it.kind == StepKind::Timer);
        let ripe: Vec<usize> = timers.map(|it| it.node).collect();
        let used = (count(run, "crashes"), self.timeouts.map(|_| count(run, "times out")));
        format!("{:?}", (run.nodes(), waiting, repeatable, ripe, used))
    }
}
