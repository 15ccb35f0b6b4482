//! Linearizability (Herlihy and Wing, 1990): there is an order of the operations in which each
//! takes effect between its start and its end, and in which all replies are correct.

use super::hint::{Finds, Hint, RegisterHint};
use super::history::{Event, EventKind, History};
use super::limit::{Limit, Turns};
use super::machine::Machine;
use super::real_time::{RealTime, Span};
use super::search::{Answer, Kinds, search};
use super::specification::Specification;
use super::verdict::{Verdict, Violation};
use pillars_core::sorting::SharedSort as _;
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

/// The default number of configurations that a checker visits before it gives up.
const VISITS: usize = 2_000_000;

/// The maximum number of configurations for each of the checks that [`ConsistencyChecker::conflict`] makes.
const EACH: usize = 10_000;

/// Checks whether histories are linearizable or sequentially consistent. The search can take
/// exponential time, so a checker gives up at a limit.
///
/// ```
/// # use pillars_history::consistency::*;
/// // The read started after the write had ended, but did not see it.
/// let history = History::of(vec![
///     Operation::new(0, RegisterCall::Write(1), RegisterReply::Written, 0.0, 1.0),
///     Operation::new(1, RegisterCall::Read, RegisterReply::Value(None), 2.0, 3.0),
/// ]);
/// assert!(ConsistencyChecker::new().check(&RegisterSpec, &history.unwrap()).is_violation());
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConsistencyChecker {
    pub(super) visits: usize,
    pub(super) time: Option<Duration>,
}

impl Default for ConsistencyChecker {
    fn default() -> Self {
        Self::new()
    }
}

/// The operations of one object.
struct Part {
    key: Option<u64>,
    operations: Vec<usize>,
}

/// The result of one search. Operations are given by their index in the history.
pub(super) struct Attempt {
    answer: Answer,
    order: Vec<usize>,
    progress: u32,
}

impl ConsistencyChecker {
    /// A checker that gives up after 2,000,000 configurations and has no time limit.
    pub const fn new() -> Self {
        Self { visits: VISITS, time: None }
    }

    /// Sets the number of configurations after which the checker gives up (default: 2,000,000). The
    /// limit applies to each object separately. A configuration takes a few hundred bytes of
    /// memory.
    pub const fn limit(self, configurations: usize) -> Self {
        Self { visits: configurations, ..self }
    }

    /// Sets the time after which the checker gives up (default: none), for all objects together.
    /// The result then depends on the speed of the machine.
    pub const fn time_limit(self, time: Duration) -> Self {
        Self { time: Some(time), ..self }
    }

    /// Checks whether a history is linearizable. Operations that timed out, or are open at the end,
    /// may or may not have taken effect; failed operations have not.
    ///
    /// The algorithm is the search of Wing and Gong (1993) with the cache of Lowe (2017). If the
    /// specification has several objects, each is checked separately (Horn and Kroening, 2015).
    pub fn check<S: Specification>(
        &self,
        specification: &S,
        history: &History<S::Call, S::Reply>,
    ) -> Verdict {
        specification.judge(self, history)
    }

    /// Finds a small set of answered operations that contradict each other, whatever happened to
    /// all others: if any one of them had not been answered, the history would be linearizable. It
    /// is empty if the history is linearizable, or if that is not known. If there are several such
    /// sets, it is the one that remains when later operations are left out first.
    ///
    /// The history is checked many times, with a limit of 10,000 configurations each. If a check
    /// reaches the limit, the set may contain more operations than necessary.
    pub fn conflict<S: Specification>(
        &self,
        specification: &S,
        history: &History<S::Call, S::Reply>,
    ) -> Vec<usize> {
        let Verdict::Violation(violation) = self.check(specification, history) else {
            return vec![];
        };
        let mut spans = spans(history);
        let part = Part { key: violation.key, operations: violation.operations };
        let mut problem = Problem::new(specification, history, &part);
        let until = violation.prefix as u32 - 1;
        let mut suspects = part.operations.clone();
        suspects.retain(|&it| !spans[it].fails && spans[it].ends.is_some_and(|end| end <= until));
        suspects.order_by_key(|&it| spans[it].ends);
        // Make blocks of operations pending, with ever smaller blocks. A block stays a suspect if the violation
        // disappears without its replies.
        let mut size = suspects.len().div_ceil(2).max(1);
        loop {
            let mut kept = vec![];
            for run in suspects.rchunks(size) {
                let mut without = spans.clone();
                run.iter().for_each(|&it| without[it].ends = None);
                let mut limit = Limit::new(self.visits.min(EACH), self.time);
                let found = problem.attempt(&without, until, &mut limit);
                if found.answer == Answer::NoOrder {
                    spans = without;
                } else {
                    kept.extend(run.iter().rev());
                }
            }
            kept.reverse();
            suspects = kept;
            if size == 1 {
                suspects.sort_unstable();
                return suspects;
            }
            size = size.div_ceil(2);
        }
    }
}

/// The implementation of [`ConsistencyChecker::check`].
#[doc(hidden)]
pub fn judge<S: Specification>(
    specification: &S,
    checker: &ConsistencyChecker,
    history: &History<S::Call, S::Reply>,
) -> Verdict {
    let mut spans = spans(history);
    let mut verdict = judge_spans(specification, checker, history, &spans);
    let (Verdict::Violation(violation), true) = (&mut verdict, history.is_from_jepsen()) else {
        return verdict;
    };

    // Jepsen's checker accepts a read of nil in any state, so such a read constrains it as little as one that has failed.
    let reads_nil = Hint::Register(RegisterHint { finds: Finds::Only(None), leaves: None });
    let mut has_any = false;
    for (span, operation) in spans.iter_mut().zip(history.operations()) {
        if specification.hint(&operation.call, operation.reply()) == reads_nil {
            (span.fails, has_any) = (true, true);
        }
    }
    violation.differs_from_jepsen =
        has_any && !judge_spans(specification, checker, history, &spans).is_violation();
    verdict
}

fn judge_spans<S: Specification>(
    specification: &S,
    checker: &ConsistencyChecker,
    history: &History<S::Call, S::Reply>,
    spans: &[Span],
) -> Verdict {
    let parts = parts(specification, history);
    let mut waiting: VecDeque<&Part> = parts.iter().collect();
    let mut turns = Turns::new(checker.visits, checker.time, parts.len());
    // The objects whose search reached a limit. They may still hide an earlier violation.
    let mut stopped = VecDeque::new();
    let mut orders = vec![];
    let mut worst: Option<Violation> = None;
    let (mut visited, mut out_of_time) = (0, false);
    while let Some(part) = waiting.pop_front() {
        pillars_core::interrupt::tick();
        // Once a violation is known, only the events before it need to be checked.
        let until = worst.as_ref().map_or(u32::MAX, |known| known.prefix as u32 - 2);
        let mut limit = turns.next(waiting.len());
        let mut problem = Problem::new(specification, history, part);
        let found = problem.attempt(spans, until, &mut limit);
        match found.answer {
            Answer::Order => orders.push(found.order),
            Answer::Stopped if limit.out_of_time && turns.has_another() => waiting.push_back(part),
            Answer::Stopped => {
                visited = visited.max(limit.visited());
                out_of_time |= limit.out_of_time;
                stopped.push_back(part);
            }
            Answer::NoOrder => {
                let run = |until| problem.attempt(spans, until, &mut limit);
                let violation = violation(found, until, part, spans, history, run);
                // Try the stopped objects again: they now need an order only up to this violation, which may be easier.
                waiting.append(&mut stopped);
                if !violation.shortest {
                    stopped.push_back(part);
                }
                worst = Some(violation);
            }
        }
    }
    match worst {
        Some(violation) => {
            Verdict::Violation(Violation { shortest: stopped.is_empty(), ..violation })
        }
        None if !stopped.is_empty() => Verdict::Unknown { visited, out_of_time },
        None => Verdict::Linearizable { order: merged(orders, spans) },
    }
}

/// The span of each operation.
fn spans<Call, Reply>(history: &History<Call, Reply>) -> Vec<Span> {
    let mut spans = vec![Span { begins: 0, ends: None, fails: false }; history.len()];
    for (number, event) in (0..).zip(history.events()) {
        let span = &mut spans[event.operation];
        match event.kind {
            EventKind::Invoked => span.begins = number,
            EventKind::Returned => span.ends = Some(number),
            EventKind::TimedOut => {}
            EventKind::Failed => (span.ends, span.fails) = (Some(number), true),
        }
    }
    spans
}

/// Groups the operations by their object.
fn parts<S: Specification>(specification: &S, history: &History<S::Call, S::Reply>) -> Vec<Part> {
    let mut parts: BTreeMap<Option<u64>, Vec<usize>> = BTreeMap::new();
    for (it, operation) in history.operations().iter().enumerate() {
        parts.entry(specification.partition(&operation.call)).or_default().push(it);
    }
    if parts.len() > 1 && parts.contains_key(&None) {
        // Some operations concern all objects, so the history cannot be split.
        return vec![Part { key: None, operations: (0..history.len()).collect() }];
    }
    parts.into_iter().map(|(key, operations)| Part { key, operations }).collect()
}

/// The operations of one object, encoded as numbers for the search.
struct Problem<'a> {
    part: &'a Part,
    machine: Machine<'a>,
    /// For each operation of the part, its kind with its reply, and its kind when it is treated as pending.
    kinds: Vec<[u32; 2]>,
    hints: Vec<Hint>,
    initial: Option<i64>,
}

impl<'a> Problem<'a> {
    fn new<S: Specification>(
        specification: &'a S,
        history: &'a History<S::Call, S::Reply>,
        part: &'a Part,
    ) -> Self {
        let both = part.operations.iter().flat_map(|&it| {
            let operation = &history.operations()[it];
            [(&operation.call, operation.reply()), (&operation.call, None)]
        });
        let (machine, of, mut hints) = Machine::new(specification, both);
        let mut calls = part.operations.iter().map(|&it| &history.operations()[it].call);
        if part.key.is_none() && calls.any(|call| specification.partition(call).is_some()) {
            // The part has several objects, so hints about a single register do not apply.
            hints.iter_mut().for_each(Hint::forget_register);
        }
        let kinds = of.as_chunks().0.to_vec();
        Self { part, machine, kinds, hints, initial: specification.initial_value() }
    }

    /// Searches for an order that explains the events up to the event `until`. Operations that end later count as
    /// pending.
    fn attempt(&mut self, spans: &[Span], until: u32, limit: &mut Limit) -> Attempt {
        let (mut completed, mut pending) = (vec![], vec![]);
        let (mut of, mut named) = (vec![], vec![]);
        let (mut of_pending, mut named_pending) = (vec![], vec![]);
        for (&it, [kind, if_pending]) in self.part.operations.iter().zip(&self.kinds) {
            match spans[it] {
                Span { begins, .. } if begins > until => break,
                Span { ends: Some(end), fails: true, .. } if end <= until => {}
                Span { begins, ends: Some(end), .. } if end <= until => {
                    completed.push((begins, end));
                    of.push(*kind);
                    named.push(it);
                }
                Span { begins, .. } => {
                    pending.push(begins);
                    of_pending.push(*if_pending);
                    named_pending.push(it);
                }
            }
        }
        of.extend(of_pending);
        named.extend(named_pending);
        let twins = twins(&of, &completed, self.hints.len());
        let (hints, objects, initial) = (self.hints.as_slice(), vec![], self.initial);
        let kinds = Kinds { of, hints, objects, initial, completed: completed.len(), twins };
        let mut order = RealTime::new(completed, pending);
        let found = search(&mut order, &mut self.machine, &kinds, limit);
        let order = found.order.into_iter().map(|it| named[it as usize]).collect();
        Attempt { answer: found.answer, order, progress: found.progress }
    }
}

/// For each operation, its twin: the previous operation of the same kind, if that one also ended no later. The search
/// may always place the twin first, because the two can be swapped in any order that has them the other way round.
fn twins(of: &[u32], completed: &[(u32, u32)], kinds: usize) -> Vec<Option<u32>> {
    let mut last = vec![None; kinds];
    let alike = of.iter().zip(0..).map(|(&kind, number)| {
        let twin: Option<u32> = last[kind as usize].replace(number);
        let ends = |number: u32| completed.get(number as usize).map_or(u32::MAX, |span| span.1);
        twin.filter(|&twin| ends(twin) <= ends(number))
    });
    alike.collect()
}

/// Describes the violation in a part, after the attempt `found` has shown that no order explains the events up to
/// `until`.
///
/// That attempt explained all replies before the event `found.progress`. From there, a galloping search (with steps
/// that double and then halve) finds the shortest prefix that has no order.
fn violation<Call, Reply>(
    found: Attempt,
    until: u32,
    part: &Part,
    spans: &[Span],
    history: &History<Call, Reply>,
    mut run: impl FnMut(u32) -> Attempt,
) -> Violation {
    let mut ends: Vec<u32> = part.operations.iter().filter_map(|&it| spans[it].ends).collect();
    ends.retain(|&end| found.progress <= end && end <= until);
    ends.sort_unstable();
    // The shortest such prefix ends at one of `ends[low..=high]`, and the prefix up to `ends[high]` has no order.
    let (mut low, mut high, mut step) = (0, ends.len() - 1, 0);
    let (mut explained, mut shortest) = (None, true);
    while low < high {
        let probe = low.midpoint(high).min(low + step);
        let attempt = run(ends[probe]);
        match attempt.answer {
            Answer::NoOrder => high = probe,
            Answer::Order => {
                (low, step) = (probe + 1, 2 * step + 1);
                explained = Some(attempt);
            }
            Answer::Stopped => {
                shortest = false;
                break;
            }
        }
    }
    let end = ends[high];
    let order = explained.unwrap_or_else(|| run(end - 1)).order;
    let begun = |it: &usize| spans[*it].begins <= end;
    let operations = part.operations.iter().copied().filter(begun).collect();
    let Event { at, operation: unplaced, .. } = history.events()[end as usize];
    Violation {
        key: part.key,
        prefix: end as usize + 1,
        at,
        operations,
        unplaced,
        order,
        shortest,
        differs_from_jepsen: false,
    }
}

/// Merges the orders of the objects into one order of all operations. Each operation takes effect as soon as it has
/// started and its predecessors in its object's order have taken effect.
fn merged(mut orders: Vec<Vec<usize>>, spans: &[Span]) -> Vec<usize> {
    if orders.len() <= 1 {
        return orders.pop().unwrap_or_default();
    }
    let mut all = vec![];
    for order in orders {
        let mut at = 0;
        for (place, it) in order.into_iter().enumerate() {
            at = at.max(spans[it].begins);
            all.push((at, place, it));
        }
    }
    // Operations on different objects never tie, because each point is the start event of an operation on its object.
    all.sort_unstable();
    all.into_iter().map(|(_, _, it)| it).collect()
}

#[cfg(test)]
mod tests {
    use super::super::calls::{KeyValueCall, RegisterCall, RegisterReply::*};
    use super::super::history::Operation;
    use super::super::objects::KeyValueSpec;
    use super::super::random::RandomHistory;
    use super::*;

    /// Checks a history with two keys. The key `difficult` has operations that need a long search. The key `wrong` has
    /// two writes and then a read of each value, and no order explains the second read. The operations on `wrong` start
    /// at the time `after`.
    fn verdict([difficult, wrong]: [u64; 2], after: f64, checker: ConsistencyChecker) -> Verdict {
        let random = RandomHistory::new(12, 300).values(4).compare_and_set(0.5).register(3);
        let operations = random.operations().iter().cloned().map(|it| Operation {
            process: it.process,
            call: KeyValueCall { key: difficult, call: it.call },
            invoked: it.invoked,
            end: it.end,
            ended: it.ended,
        });
        let own = [
            (20, RegisterCall::Write(1), Written, 0.0),
            (21, RegisterCall::Write(2), Written, 0.0),
            (20, RegisterCall::Read, Value(Some(1)), 2.0),
            (20, RegisterCall::Read, Value(Some(2)), 4.0),
        ];
        let own = own.map(|(process, call, reply, at)| {
            let call = KeyValueCall { key: wrong, call };
            Operation::new(process, call, reply, after + at, after + at + 1.0)
        });
        let history = History::of(operations.chain(own).collect()).unwrap();
        checker.check(&KeyValueSpec, &history)
    }

    /// Forty additions time out. One read sees every second element, and a later read sees `last`.
    #[test]
    fn additions_that_time_out_need_no_long_search() {
        use super::super::calls::{SetCall, SetReply};
        use super::super::objects::SetSpec;
        let verdict = |last: Vec<i64>| {
            let mut history = History::new();
            for element in 0..40 {
                history.invoke(element as usize, SetCall::Add(element), 0.0);
            }
            for (at, seen) in [(1.0, (1..40).step_by(2).collect()), (3.0, last)] {
                history.invoke(40, SetCall::Read, at);
                history.returns(40, SetReply::Elements(seen.into_iter().collect()), at + 1.0);
            }
            ConsistencyChecker::new().limit(1_000).check(&SetSpec, &history)
        };
        assert!(verdict((1..40).collect()).is_linearizable());
        assert!(verdict(vec![0]).is_violation());
    }

    /// Both writes have ended before the reads, so the read of 1 shows which write was last, and the read of 2 is
    /// wrong. The result must not depend on which object has which key.
    #[test]
    fn a_difficult_object_hides_no_violation_in_another() {
        for (limit, after, shortest) in [(30, 0.0, true), (30, 1e6, false), (1000, 1e6, true)] {
            for [difficult, wrong] in [[0, 1], [1, 0]] {
                let checker = ConsistencyChecker::new().limit(limit);
                let Verdict::Violation(found) = verdict([difficult, wrong], after, checker) else {
                    panic!("object {difficult} hides the violation in object {wrong}");
                };
                assert_eq!((found.key, found.at), (Some(wrong), after + 5.0));
                assert_eq!(found.shortest, shortest, "{limit} configurations, {after}");
            }
        }
    }
}
