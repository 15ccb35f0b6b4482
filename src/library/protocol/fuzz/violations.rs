//! The promises by which the fuzzer judges a single run.

use super::protocol::{Observed, Subject};
use super::trial::Trial;
use crate::cluster::{
    Asked, Broken, Debt, FLOODS, FaultKind, KEPT, REPLACED, RETURNS, Scenario, kind_of,
};
use crate::guarantees::{
    ANSWERED, AVAILABLE, Consistency, Fuzzer, Inconsistency, Liveness, PARTIAL, RECOVERS, Undecided,
};
use pillars_core::sorting::SharedSort as _;
use pillars_history::consistency::{Printable, Retention};

/// A property that a run violates.
pub(super) struct Violation {
    pub property: &'static str,
    /// The time at which the violation is certain, in milliseconds.
    pub at: f64,
    /// Whether a part of the run shows the violation. A lack of progress shows only in the whole run.
    pub is_safety: bool,
    /// Whether progress is lacking after a node has lost entries of its log.
    pub has_loss: bool,
    evidence: Evidence,
}

/// What shows a violation. Operations are given by their index in the history.
enum Evidence {
    Told(String),
    Inconsistent(Inconsistency),
    /// Two final reads that have got different replies.
    Disagreement(usize, usize),
    Unanswered(usize),
    /// A final read that misses an update, and a clause that says which.
    Lost(usize, String),
    /// A promise about the nodes' states that has come due and has not been kept.
    Owed(Debt),
}

impl Violation {
    /// The violation of a safety property that is already described.
    pub const fn told(property: &'static str, at: f64, what: String) -> Self {
        Self { property, at, is_safety: true, has_loss: false, evidence: Evidence::Told(what) }
    }

    /// The description, if it does not depend on the history.
    pub fn text(&self) -> &str {
        if let Evidence::Told(what) = &self.evidence { what } else { "" }
    }

    /// Whether a handler does not return or the network is flooded.
    pub fn is_runaway(&self) -> bool {
        matches!(self.property, RETURNS | FLOODS)
    }

    /// The operations that violate the property.
    pub fn operations(&self) -> Vec<usize> {
        match &self.evidence {
            Evidence::Told(_) | Evidence::Owed(_) => vec![],
            Evidence::Inconsistent(found) => vec![found.operation],
            Evidence::Disagreement(one, other) => vec![*one, *other],
            Evidence::Unanswered(operation) | Evidence::Lost(operation, _) => vec![*operation],
        }
    }

    pub fn operation(&self) -> Option<usize> {
        self.operations().first().copied()
    }

    /// The violation in words, followed by its `cause`: an earlier violation in the run. `nodes` are the names of the nodes,
    /// and `time` formats a time.
    pub fn describe(
        &self,
        cause: Option<&Self>,
        outcome: &Observed,
        nodes: &[String],
        time: &dyn Fn(f64) -> String,
    ) -> String {
        let (history, operations) = (&outcome.history, outcome.history.operations());
        let client = |it: usize| format!("the client of {}", nodes[outcome.asked[it].node]);
        let what = match &self.evidence {
            Evidence::Told(what) => what.clone(),
            Evidence::Inconsistent(found) => history.told(found, &client, time),
            Evidence::Disagreement(one, other) => {
                let [one, other] = [*one, *other]
                    .map(|it| format!("{} gets “{}”", client(it), operations[it].label()));
                format!("long after the last write and the last fault, {one}, but {other}")
            }
            Evidence::Lost(read, why) => {
                let (who, reply) = (client(*read), operations[*read].label());
                format!("long after the last fault, {who} gets “{reply}”, {why}")
            }
            Evidence::Unanswered(late) => {
                let (who, at) = (client(*late), time(operations[*late].invoked));
                let gets =
                    if operations[*late].has_failed() { "is refused, so it gets" } else { "gets" };
                format!("{who} asks at {at} ms and {gets} no answer")
            }
            Evidence::Owed(Debt { since, states, .. }) => {
                format!("it is due from {} ms on, but the run ends with {states}", time(*since))
            }
        };
        // What happens after a client has given up is not the reason why it got no answer.
        let end = self.operation().map_or(self.at, |it| operations[it].ended);
        match (cause.filter(|cause| cause.at <= end), history.notes().first()) {
            (Some(cause), _) => {
                let (at, first) = (time(cause.at), cause.describe(None, outcome, nodes, time));
                format!("{what}. The trouble begins at {at} ms, when {first}")
            }
            (None, Some((_, loss))) if self.has_loss => {
                format!("{what}. Data was lost before: {loss}")
            }
            (None, _) => what,
        }
    }
}

/// Judges the runs of a scenario by the promises of a fuzzer.
pub(super) struct Judge<'a> {
    pub fuzzer: &'a Fuzzer,
    pub subject: &'a Subject,
    pub trial: Trial,
    pub scenario: &'a Scenario,
}

impl Judge<'_> {
    /// The violations in a run, the earliest first, and whether the checker has decided its history.
    pub fn violations(&self, outcome: &Observed) -> (Vec<Violation>, bool) {
        let broken = outcome.broken.as_ref();
        let broken = broken.map(|it| Violation::told(it.property, it.at, it.what.clone()));
        let inconsistent = self.inconsistent(outcome);
        let mut is_decided = inconsistent.is_ok();
        // An invented value also spoils the final reads, and it is the better explanation.
        let is_invented =
            self.fuzzer.consistency == Consistency::Eventual && matches!(inconsistent, Ok(Some(_)));
        let mut all: Vec<Violation> =
            broken.into_iter().chain(inconsistent.ok().flatten()).collect();
        all.order_by(|a, b| a.at.total_cmp(&b.at));
        // A run that a violation has ended says nothing about what was still due.
        let is_cut = |it: &Broken| it.property != REPLACED || outcome.settled.is_infinite();
        if self.faults_end() && !outcome.broken.as_ref().is_some_and(is_cut) {
            if self.scenario.stays_cut {
                all.extend(self.stalled(outcome));
            } else {
                all.extend(self.unanswered(outcome));
                all.extend(self.owed(outcome));
                if !is_invented {
                    let loss = self.loss(outcome);
                    is_decided &= loss.is_ok();
                    all.extend(self.disagreement(outcome));
                    all.extend(loss.ok().flatten());
                }
            }
        }
        (all, is_decided)
    }

    /// Whether a run violates this safety property.
    pub fn violates(&self, property: &str, outcome: &Observed) -> bool {
        outcome.broken.as_ref().is_some_and(|it| it.property == property)
            || property == self.fuzzer.consistency.safety_name()
                && matches!(self.inconsistent(outcome), Ok(Some(_)))
    }

    fn inconsistent(&self, outcome: &Observed) -> Result<Option<Violation>, Undecided> {
        let model = self.fuzzer.consistency;
        Ok(outcome.history.inconsistency(model)?.map(|found| {
            let (at, evidence) = (found.at, Evidence::Inconsistent(found));
            Violation {
                property: model.safety_name(),
                at,
                is_safety: true,
                has_loss: false,
                evidence,
            }
        }))
    }

    /// The promise about requests that applies to the trial, and the level from which it is made.
    const fn level(&self) -> (&'static str, Liveness) {
        match self.trial {
            Trial::Healthy => (ANSWERED, Liveness::WithoutFaults),
            Trial::Minority => (AVAILABLE, Liveness::WithMinorityDown),
            _ => (RECOVERS, Liveness::AfterFaults),
        }
    }

    /// The protocol's own promises of progress that have been due for half of the time to settle.
    fn owed(&self, outcome: &Observed) -> Vec<Violation> {
        let (_, settling) = self.scenario.waits();
        let is_promised = self.fuzzer.stated_liveness() >= self.level().1;
        let mut all: Vec<Violation> = vec![];
        for debt in &outcome.watched.debts {
            let is_overdue = is_promised && debt.since <= outcome.settled - settling / 2.0;
            if is_overdue && all.iter().all(|it| it.property != debt.property) {
                let evidence =
                    debt.request.map_or(Evidence::Owed(debt.clone()), Evidence::Unanswered);
                all.push(lack(debt.property, outcome, evidence));
            }
        }
        all
    }

    /// Whether the faults of the run come to an end. In some planned runs, messages are lost until the very end, and a
    /// clock that drifts never stops doing so.
    fn faults_end(&self) -> bool {
        match self.trial {
            Trial::Healthy | Trial::Minority | Trial::Partitions => true,
            _ if !self.fuzzer.allows(FaultKind::Restart)
                && self.fuzzer.allows(FaultKind::Crash) =>
            {
                self.trial == Trial::Network && self.scenario.is_swarmed()
            }
            Trial::Crashes | Trial::Aimed => true,
            Trial::Network | Trial::Clocks | Trial::Everything => {
                self.scenario.is_swarmed() && !self.scenario.has_drift()
            }
        }
    }

    /// Two final reads that contradict eventual consistency, if there are any.
    fn disagreement(&self, outcome: &Observed) -> Option<Violation> {
        if self.fuzzer.consistency != Consistency::Eventual {
            return None;
        }
        let operations = outcome.history.operations();
        let all = 0..operations.len();
        let is_read =
            |at: &usize| operations[*at].reply().is_some() && outcome.history.is_read(*at);
        let finals = all.filter(|it| outcome.asked[*it].is_final);
        let reads: Vec<usize> = finals.filter(is_read).collect();
        let (one, other) = reads.iter().find_map(|&one| {
            Some((one, *reads.iter().find(|other| outcome.history.differ(one, **other))?))
        })?;
        Some(lack(Consistency::Eventual.name(), outcome, Evidence::Disagreement(one, other)))
    }

    /// A final read that misses an acknowledged update, if the protocol promises to keep them.
    fn loss(&self, outcome: &Observed) -> Result<Option<Violation>, Undecided> {
        if !self.fuzzer.keeps_updates {
            return Ok(None);
        }
        match outcome.history.retention(outcome.settled, Some(&outcome.watched.crashes)) {
            Retention::Lost(read, why) => Ok(Some(lack(KEPT, outcome, Evidence::Lost(read, why)))),
            Retention::Kept | Retention::NoUpdates => Ok(None),
            Retention::Unknown => Err(Undecided),
        }
    }

    /// A lack of progress late in a partial partition: a kind of call that succeeds at no node, or a promise
    /// about the nodes that stays due.
    fn stalled(&self, outcome: &Observed) -> Option<Violation> {
        let (end, (timeout, settling)) = (self.scenario.end(), self.scenario.waits());
        let operations = outcome.history.operations().into_iter().enumerate();
        let late = operations.filter(|(_, it)| (end - 3.0 * timeout..end).contains(&it.invoked));
        let late: Vec<_> = late
            .map(|(at, it)| (at, kind_of(&it.call.to_string()), it.reply().is_some()))
            .collect();
        let succeeds =
            |kind: &String| late.iter().any(|(_, other, has_reply)| *has_reply && other == kind);
        let starved = late
            .iter()
            .find(|(_, kind, _)| !succeeds(kind))
            .map(|(at, ..)| Evidence::Unanswered(*at));

        let is_overdue =
            |debt: &&Debt| debt.request.is_none() && debt.since <= outcome.settled - settling / 2.0;
        let owed = outcome.watched.debts.iter().find(is_overdue).cloned().map(Evidence::Owed);
        Some(lack(PARTIAL, outcome, starved.or(owed)?))
    }

    /// A request that must be answered and is not, if there is one.
    fn unanswered(&self, outcome: &Observed) -> Option<Violation> {
        let (property, level) = self.level();
        if self.fuzzer.liveness < level {
            return None;
        }
        let operations = outcome.history.operations();
        // Without recovery, only requests from three timeouts to one before the end must be answered. The cluster has had
        // time for several elections by then, and still has time to answer before the faults end.
        let (end, (timeout, _)) = (self.scenario.end(), self.scenario.waits());
        let is_further =
            |it: &Printable| self.subject.kinds.further.contains(&kind_of(&it.call.to_string()));
        let is_due = |(it, asked): &(&Printable, &Asked)| match property {
            _ if self.scenario.is_varied && it.has_failed() && is_further(it) => false,
            RECOVERS => asked.is_final,
            _ => (end - 3.0 * timeout..end - timeout).contains(&it.invoked),
        };
        let due = || operations.iter().zip(&outcome.asked).enumerate().filter(|it| is_due(&it.1));
        // A node that is down refuses its clients, so refusals count against availability only if no request is answered.
        let are_all_refused = !due().any(|(_, (it, _))| it.reply().is_some());
        let is_late = |it: &Printable| match property {
            ANSWERED if self.subject.may_abort && !are_all_refused => it.is_pending(),
            AVAILABLE if !are_all_refused => it.reply().is_none() && !it.has_failed(),
            _ => it.reply().is_none(),
        };
        // A request that fails at once may never have reached a node, so another one shows more.
        let late = due().filter(|(_, (it, _))| is_late(it));
        let (late, _) =
            late.min_by_key(|(_, (it, _))| it.has_failed() && it.ended == it.invoked)?;
        Some(lack(property, outcome, Evidence::Unanswered(late)))
    }
}

/// A lack of progress.
fn lack(property: &'static str, outcome: &Observed, evidence: Evidence) -> Violation {
    let has_loss = !outcome.history.notes().is_empty();
    Violation { property, at: outcome.settled, is_safety: false, has_loss, evidence }
}
