//! Sequential consistency (Lamport, 1979): there is an order of the operations that keeps the order
//! of each process, and in which all replies are correct.

use super::hint::{Hint, RegisterHint};
use super::history::History;
use super::limit::Limit;
use super::linearizable::ConsistencyChecker;
use super::machine::Machine;
use super::must::{Must, Programs};
use super::search::{Answer, Kinds, Order, search};
use super::specification::Specification;
use std::collections::BTreeMap;

/// The result of a check for sequential consistency. Operations are given by their index in the
/// history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Sequential {
    /// The history is sequentially consistent.
    Consistent {
        /// An order that explains the replies.
        order: Vec<usize>,
    },
    /// The history is not sequentially consistent.
    Violation {
        /// The longest order that the search found in which all replies are correct.
        order: Vec<usize>,
        /// For each process the next operation, which does not fit after this order.
        stuck: Vec<usize>,
    },
    /// The checker reached its limit before it knew the answer.
    Unknown {
        /// The number of configurations that were searched.
        visited: usize,
        /// Whether it was the time limit.
        out_of_time: bool,
    },
}

impl Sequential {
    /// Whether the history is known to be sequentially consistent.
    pub const fn is_consistent(&self) -> bool {
        matches!(self, Self::Consistent { .. })
    }

    /// Whether the history is known not to be sequentially consistent.
    pub const fn is_violation(&self) -> bool {
        matches!(self, Self::Violation { .. })
    }
}

impl ConsistencyChecker {
    /// Checks whether a history is sequentially consistent, which is like linearizability without
    /// real time. A pending operation comes after the earlier operations of its process, but need
    /// not come before the later ones. All objects are checked together, because each may be
    /// sequentially consistent while the whole history is not.
    ///
    /// If each value is written only once, a check takes about as long as one for linearizability,
    /// because the values show which write each read returned and mostly also the order of the
    /// writes. Otherwise the search may have to visit all combinations of positions in the
    /// processes, and soon reaches the limit.
    pub fn sequential<S: Specification>(
        &self,
        specification: &S,
        history: &History<S::Call, S::Reply>,
    ) -> Sequential {
        let operations = history.operations();
        let known = (0..history.len()).filter(|&it| !operations[it].has_failed());
        let (pending, mut named): (Vec<usize>, Vec<usize>) =
            known.partition(|&it| operations[it].is_pending());
        let completed = named.len();
        // `lanes` has the completed operations of each process, in order. For each pending operation, `after` has its
        // lane and the number of operations that precede it there.
        let mut lanes: BTreeMap<usize, Vec<u32>> = BTreeMap::new();
        for (number, &it) in (0..).zip(&named) {
            lanes.entry(operations[it].process).or_default().push(number);
        }
        for &it in &pending {
            lanes.entry(operations[it].process).or_default();
        }
        let after = |&it: &usize| {
            let process = operations[it].process;
            let lane = lanes.range(..process).count();
            let before = lanes[&process].partition_point(|&number| named[number as usize] < it);
            (lane, before as u32)
        };
        let after: Vec<(usize, u32)> = pending.iter().map(after).collect();
        named.extend(pending);
        let all = named.iter().map(|&it| (&operations[it].call, operations[it].reply()));
        let (mut machine, of, mut hints) = Machine::new(specification, all);
        let calls = named.iter().map(|&it| &operations[it].call);
        let objects = objects(calls.map(|call| specification.partition(call)).collect());
        if objects.is_none() {
            hints.iter_mut().for_each(Hint::forget_register);
        }
        let objects = objects.unwrap_or_default();
        // Only pending operations of the same process can be twins, because different processes may start theirs in any
        // order.
        let mut last = BTreeMap::new();
        let mut twins = vec![None; completed];
        let alike = of[completed..].iter().zip(&after).zip(completed as u32..);
        twins.extend(alike.map(|((&kind, &(lane, _)), it)| last.insert((kind, lane), it)));
        let initial = specification.initial_value();
        let kinds = Kinds { of, hints: &hints, objects, initial, completed, twins };
        let lanes: Vec<Vec<u32>> = lanes.into_values().collect();
        let mut order = Program::new(lanes, after, completed);
        let registers = kinds.registers();
        // A search that never backtracks visits at most one configuration per operation. If this quick attempt is not
        // enough, the search starts again with the ordering constraints of `Must`.
        let quick = match registers {
            Some(_) => self.visits.min(named.len()),
            None => self.visits,
        };
        let mut limit = Limit::new(quick, self.time);
        let mut found = search(&mut order, &mut machine, &kinds, &mut limit);
        let mut visited = limit.visited();
        if let (Answer::Stopped, Some(hints)) = (found.answer, registers)
            && !limit.out_of_time
        {
            if order.concludes(&hints, &kinds.objects, initial) {
                limit = Limit::new(self.visits - quick, self.time);
                found = search(&mut order, &mut machine, &kinds, &mut limit);
                visited += limit.visited();
            } else {
                found.answer = Answer::NoOrder;
            }
        }
        let order: Vec<usize> = found.order.iter().map(|&it| named[it as usize]).collect();
        match found.answer {
            Answer::Order => Sequential::Consistent { order },
            Answer::NoOrder => Sequential::Violation { stuck: stuck(history, &order), order },
            Answer::Stopped => Sequential::Unknown { visited, out_of_time: limit.out_of_time },
        }
    }
}

/// Numbers the object of each operation, from 0. Returns `None` if some operations concern all of several objects.
fn objects(parts: Vec<Option<u64>>) -> Option<Vec<u32>> {
    let mut all = parts.clone();
    all.sort_unstable();
    all.dedup();
    let is_one = all.len() <= 1 || all[0].is_some();
    let number = |part| all.binary_search(&part).map_or(0, |at| at as u32);
    is_one.then(|| parts.into_iter().map(number).collect())
}

/// For each process, its first answered operation that is not in the order.
fn stuck<Call, Reply>(history: &History<Call, Reply>, order: &[usize]) -> Vec<usize> {
    let mut placed = vec![false; history.len()];
    order.iter().for_each(|&it| placed[it] = true);
    let mut first = BTreeMap::new();
    for (it, operation) in history.operations().iter().enumerate() {
        if operation.reply().is_some() && !placed[it] {
            first.entry(operation.process).or_insert(it);
        }
    }
    first.into_values().collect()
}

/// The program order: the operations of each process, its lane, must keep their order.
struct Program {
    lanes: Vec<Vec<u32>>,
    /// For each lane, the number of its operations that are placed.
    placed: Vec<u32>,
    /// The lane of each completed operation.
    lane_of: Vec<u32>,
    /// For each pending operation, its lane and the number of operations that precede it there.
    after: Vec<(usize, u32)>,
    must: Must,
}

impl Program {
    fn new(lanes: Vec<Vec<u32>>, after: Vec<(usize, u32)>, completed: usize) -> Self {
        let mut lane_of = vec![0; completed];
        for (number, lane) in (0..).zip(&lanes) {
            lane.iter().for_each(|&it| lane_of[it as usize] = number);
        }
        let must = Must::nothing(completed + after.len());
        Self { placed: vec![0; lanes.len()], lanes, lane_of, after, must }
    }

    /// Resets the search and derives the ordering constraints. Returns `false` if the constraints contradict each
    /// other.
    fn concludes(&mut self, hints: &[RegisterHint], objects: &[u32], initial: Option<i64>) -> bool {
        self.placed.fill(0);
        let programs = Programs { hints, objects, lanes: &self.lanes, after: &self.after, initial };
        let must = Must::of(&programs);
        let is_possible = must.is_some();
        self.must = must.unwrap_or_else(|| Must::nothing(hints.len()));
        is_possible
    }
}

impl Order for Program {
    /// The operation that started first is tried first, because a valid order is usually close to the real-time order.
    fn candidates(&self, into: &mut Vec<u32>) {
        let next = |(lane, &placed): (&Vec<u32>, &u32)| lane.get(placed as usize).copied();
        into.extend(self.lanes.iter().zip(&self.placed).filter_map(next));
        into.sort_unstable();
    }

    fn allows(&self, operation: u32, is_placed: &[bool]) -> bool {
        self.must.allows(operation, is_placed)
    }

    fn place(&mut self, operation: u32) {
        self.placed[self.lane_of[operation as usize] as usize] += 1;
    }

    fn take_back(&mut self, operation: u32) {
        self.placed[self.lane_of[operation as usize] as usize] -= 1;
    }

    fn may_begin(&self, pending: u32) -> bool {
        let (lane, before) = self.after[pending as usize];
        self.placed[lane] >= before
    }

    fn progress(&self, _: &[u32]) -> u32 {
        self.placed.iter().sum()
    }

    fn first_end(&self, _: impl Fn(u32) -> bool) -> Option<u32> {
        None
    }

    fn begins(&self) -> Vec<u32> {
        vec![u32::MAX; self.lane_of.len()]
    }

    fn key(&self, _: &[u32], into: &mut Vec<u64>) {
        let word = |pair: &[u32]| pair.iter().fold(0, |word, &it| word << 32 | u64::from(it));
        into.extend(self.placed.chunks(2).map(word));
    }

    fn key_words(&self) -> usize {
        self.placed.len().div_ceil(2)
    }
}
