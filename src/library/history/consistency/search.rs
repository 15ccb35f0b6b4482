//! A backtracking search for an order of the operations in which all replies are correct (Wing and Gong, 1993, with the
//! cache of Lowe, 2017). The search builds the order by placing one operation after the other. It tries each operation
//! that may come next, but never continues twice from the same configuration, which is the set of placed operations
//! together with the object's state.
//!
//! These rules prune the search. If a valid order exists, the search still finds one.
//! - A read whose reply is correct in the current state is placed at once, because it does not change the state.
//! - Pending operations need not be placed, so it is enough to consider orders with as few of them as possible. A
//!   pending write is therefore placed only right before an operation that, without the write, would be wrong or would
//!   lead to another state.
//! - Of two operations with the same call and reply, the one that started and ended first is placed first.
//! - For registers, the values that the remaining operations need are known in advance: see [`Lookahead`].
//! - No operation is placed before its predecessor, if the specification names one.

use super::hint::{Hint, RegisterHint};
use super::limit::Limit;
use super::lookahead::Lookahead;
use super::machine::{Machine, REFUSED};
use super::memo::Memo;

/// The ordering rule of a consistency model, which decides the operations that may be placed next. Completed operations
/// are numbered from 0, and pending operations follow them.
pub(super) trait Order {
    /// Appends the completed operations that may be placed next, in the order in which to try them. There are none only
    /// if all completed operations are placed.
    fn candidates(&self, into: &mut Vec<u32>);
    /// Places a completed operation.
    fn place(&mut self, operation: u32);
    /// Undoes the placement of `operation`, which must be the one that was placed last.
    fn take_back(&mut self, operation: u32);
    /// Whether a pending operation may be placed next. Here pending operations are numbered from 0.
    fn may_begin(&self, pending: u32) -> bool;
    /// An additional test for a candidate: whether all operations that must precede it in every valid order are placed.
    fn allows(&self, _operation: u32, _is_placed: &[bool]) -> bool {
        true
    }
    /// A measure of how far the search has come. The search remembers the order with the greatest progress.
    fn progress(&self, candidates: &[u32]) -> u32;
    /// The earliest end of an unplaced completed operation, ignoring those that `passed_over` accepts. It is `None` if
    /// there is no such operation, or if the model ignores real time.
    fn first_end(&self, passed_over: impl Fn(u32) -> bool) -> Option<u32>;
    /// The start of each completed operation, or `u32::MAX` for each if the model ignores real time.
    fn begins(&self) -> Vec<u32>;
    /// Appends the words that identify the set of placed completed operations to a cache key.
    fn key(&self, candidates: &[u32], into: &mut Vec<u64>);
    /// The number of words that `key` appends.
    fn key_words(&self) -> usize;
}

/// The operations, encoded as numbers.
pub(super) struct Kinds<'a> {
    /// The kind of each operation, the completed operations first.
    pub(super) of: Vec<u32>,
    /// The hint for each kind.
    pub(super) hints: &'a [Hint],
    /// The object of each operation, numbered from 0. It may be empty if there is only one object.
    pub(super) objects: Vec<u32>,
    /// The value of each register before the first write.
    pub(super) initial: Option<i64>,
    /// The number of completed operations.
    pub(super) completed: usize,
    /// For each operation, an operation of the same kind that must be placed before it, if there is one.
    pub(super) twins: Vec<Option<u32>>,
}

/// The result of a search.
pub(super) struct Found {
    pub(super) answer: Answer,
    /// The valid order, or else the incomplete order with which the search came farthest.
    pub(super) order: Vec<u32>,
    /// The greatest progress of the search, as [`Order::progress`] measures it.
    pub(super) progress: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Answer {
    Order,
    NoOrder,
    Stopped,
}

/// A point to which the search can backtrack.
struct Choice {
    /// The number of operations that were placed at this point.
    placed: usize,
    state: u32,
    before: u32,
    /// The index in the pool at which the moves of this choice begin.
    begin: usize,
    /// The index in the pool of the next move to try.
    next: usize,
    /// Whether pending operations have been added to the moves. They are tried after all completed operations.
    with_pending: bool,
}

/// The value of `before` unless the last placed operation is a pending one.
const NONE: u32 = u32::MAX;

struct Search<'a, 'm, O> {
    order: &'a mut O,
    machine: &'a mut Machine<'m>,
    kinds: &'a Kinds<'a>,
    /// The lookahead, which exists only if all objects are registers.
    ahead: Option<Lookahead>,
    /// For each operation, one that must be placed before it. The list may be empty.
    predecessors: Vec<Option<usize>>,
    /// The placed operations, in order. `is_placed` has a flag for each operation, and `used` is the bit set of the
    /// placed pending operations.
    placed: Vec<u32>,
    is_placed: Vec<bool>,
    used: Vec<u64>,
    state: u32,
    /// The state before the last placed operation if that operation is pending, or else [`NONE`].
    before: u32,
    candidates: Vec<u32>,
    /// The moves of all choices, as a stack. A move is an operation and the state after it.
    pool: Vec<(u32, u32)>,
    choices: Vec<Choice>,
    farthest: Farthest,
}

/// The incomplete order with the greatest progress so far. In a tie the longer order is kept.
struct Farthest {
    progress: u32,
    order: Vec<u32>,
    /// The length of the prefix that `order` shares with the currently placed operations. It need not be copied again.
    shared: usize,
}

impl Farthest {
    fn reach(&mut self, progress: u32, placed: &[u32]) {
        if (progress, placed.len()) > (self.progress, self.order.len()) {
            self.progress = progress;
            self.order.truncate(self.shared);
            self.order.extend_from_slice(&placed[self.shared..]);
            self.shared = placed.len();
        }
    }
}

/// Searches for an order of the operations that `order` allows and in which all replies are correct.
pub(super) fn search<O: Order>(
    order: &mut O,
    machine: &mut Machine<'_>,
    kinds: &Kinds<'_>,
    limit: &mut Limit,
) -> Found {
    let count = kinds.of.len();
    let set_words = (count - kinds.completed).div_ceil(64);
    let ahead = kinds.lookahead(&order.begins());
    let held = ahead.as_ref().map_or(0, Lookahead::key_words);
    let mut memo = Memo::new(1 + held + order.key_words(), set_words);
    let mut search = Search {
        order,
        predecessors: machine.predecessors(&kinds.of),
        machine,
        kinds,
        ahead,
        placed: vec![],
        is_placed: vec![false; count],
        used: vec![0; set_words],
        state: 0,
        before: NONE,
        candidates: vec![],
        pool: vec![],
        choices: vec![],
        farthest: Farthest { progress: 0, order: vec![], shared: 0 },
    };
    let hopeless = search.ahead.as_ref().is_some_and(Lookahead::is_hopeless);
    let answer = if hopeless { Answer::NoOrder } else { search.run(&mut memo, limit) };
    let Farthest { progress, order, .. } = search.farthest;
    match answer {
        Answer::Order => Found { answer, progress, order: search.placed },
        _ => Found { answer, progress, order },
    }
}

impl Kinds<'_> {
    /// The register hint of each operation, or `None` unless all operations have one.
    pub(super) fn registers(&self) -> Option<Vec<RegisterHint>> {
        let hint = |&kind: &u32| match self.hints[kind as usize] {
            Hint::Register(hint) => Some(hint),
            Hint::Nothing | Hint::OnlyReads => None,
        };
        self.of.iter().map(hint).collect()
    }

    fn lookahead(&self, begins: &[u32]) -> Option<Lookahead> {
        let hints = self.registers()?;
        match self.objects.is_empty() {
            true => Some(Lookahead::new(&hints, &vec![0; hints.len()], begins, self.initial)),
            false => Some(Lookahead::new(&hints, &self.objects, begins, self.initial)),
        }
    }
}

impl<O: Order> Search<'_, '_, O> {
    fn run(&mut self, memo: &mut Memo, limit: &mut Limit) -> Answer {
        let mut key = vec![];
        loop {
            let begin = self.pool.len();
            self.place_forced(begin);
            if self.candidates.is_empty() {
                return Answer::Order;
            }
            if self.before == NONE {
                self.farthest.reach(self.order.progress(&self.candidates), &self.placed);
            }
            key.clear();
            self.state_key(&mut key);
            self.order.key(&self.candidates, &mut key);
            if memo.is_new(&key, &self.used) {
                if limit.is_reached() {
                    return Answer::Stopped;
                }
                self.choices.push(Choice {
                    placed: self.placed.len(),
                    state: self.state,
                    before: self.before,
                    begin,
                    next: begin,
                    with_pending: false,
                });
            } else {
                self.pool.truncate(begin);
            }
            if !self.advance() {
                return Answer::NoOrder;
            }
        }
    }

    /// Appends the state to a cache key, together with the previous state if the last operation was pending. Register
    /// values on which no remaining operation depends all count as equal.
    fn state_key(&self, into: &mut Vec<u64>) {
        let exact = u64::from(self.state) << 32 | u64::from(self.before);
        match &self.ahead {
            Some(ahead) if ahead.key_words() == 0 => {
                let is_one = self.before == NONE && ahead.is_forgotten(0);
                into.push(if is_one { u64::MAX } else { exact });
            }
            Some(ahead) if self.before == NONE => {
                into.push(u64::MAX);
                ahead.key(into);
            }
            Some(ahead) => {
                into.push(exact);
                into.resize(into.len() + ahead.key_words(), 0);
            }
            None => into.push(exact),
        }
    }

    /// Places operations that need no choice, as long as there are any. Afterwards the pool has the possible moves of
    /// the other candidates, from the index `begin` on.
    fn place_forced(&mut self, begin: usize) {
        loop {
            let mut candidates = std::mem::take(&mut self.candidates);
            candidates.clear();
            self.order.candidates(&mut candidates);
            self.pool.truncate(begin);
            let first_end = self.order.first_end(|_| false).unwrap_or_default();
            let mut is_done = true;
            for &operation in &candidates {
                let here = (self.state, self.before);
                if self.place_or_pool(operation, first_end) {
                    is_done = false;
                    if here != (self.state, self.before) {
                        break; // the state has changed, so skipped candidates may be correct now
                    }
                }
            }
            self.candidates = candidates;
            if is_done {
                return;
            }
        }
    }

    /// Places an operation if that needs no choice, and returns whether it did. Otherwise adds the operation to the
    /// pool, provided that it can be placed next.
    fn place_or_pool(&mut self, operation: u32, first_end: u32) -> bool {
        let Some(to) = self.next(operation) else { return false };
        let kind = self.kinds.of[operation as usize];
        let is_free = |ahead: &Lookahead| ahead.is_free(operation, first_end);
        let at_once = self.kinds.hints[kind as usize].only_reads()
            || self.ahead.as_ref().is_some_and(is_free);
        if at_once {
            self.place(operation, to);
        } else {
            self.pool.push((operation, to));
        }
        at_once
    }

    /// The state after an operation, or `None` if the operation cannot be placed next.
    fn next(&mut self, operation: u32) -> Option<u32> {
        let twin = self.kinds.twins[operation as usize];
        if twin.is_some_and(|twin| !self.is_placed[twin as usize]) {
            return None;
        }
        let predecessor = self.predecessors.get(operation as usize).copied().flatten();
        if predecessor.is_some_and(|it| !self.is_placed[it]) {
            return None;
        }
        if !self.order.allows(operation, &self.is_placed) {
            return None;
        }
        let kind = self.kinds.of[operation as usize];
        let to = self.machine.step(self.state, kind);
        // A pending operation was useless if the next operation leads to the same state without it.
        if to == REFUSED || (self.before != NONE && self.machine.step(self.before, kind) == to) {
            return None;
        }
        let is_dead_end = |ahead: &Lookahead| {
            ahead.is_dead_end(operation) || self.comes_too_early(operation, ahead)
        };
        (!self.ahead.as_ref().is_some_and(is_dead_end)).then_some(to)
    }

    /// Whether another unplaced operation must come before this write. That is so if the other operation ends before a
    /// read of the written value starts, but cannot be correct between the write and that read.
    fn comes_too_early(&self, operation: u32, ahead: &Lookahead) -> bool {
        let first_end = self.order.first_end(|_| false).unwrap_or(u32::MAX);
        let Some(until) = ahead.is_read_until(operation, first_end) else { return false };
        let passed_over = |it| it == operation || ahead.fits_behind(it, operation);
        self.order.first_end(passed_over).is_some_and(|end| end < until)
    }

    /// Moves to the next configuration, backtracking if necessary. Returns `false` if no move is left.
    fn advance(&mut self) -> bool {
        loop {
            let Some(choice) = self.choices.last_mut() else { return false };
            let (placed, begin) = (choice.placed, choice.begin);
            (self.state, self.before) = (choice.state, choice.before);
            if choice.next < self.pool.len() {
                let (operation, to) = self.pool[choice.next];
                choice.next += 1;
                self.take_back_to(placed);
                self.place(operation, to);
                return true;
            }
            let with_pending = choice.with_pending;
            choice.with_pending = true;
            self.take_back_to(placed);
            if with_pending {
                self.pool.truncate(begin);
                self.choices.pop();
            } else {
                self.pending_moves();
            }
        }
    }

    fn place(&mut self, operation: u32, to: u32) {
        self.before = match (operation as usize).checked_sub(self.kinds.completed) {
            None => {
                self.order.place(operation);
                NONE
            }
            Some(pending) => {
                self.used[pending / 64] |= 1 << (pending % 64);
                self.state
            }
        };
        self.is_placed[operation as usize] = true;
        if let Some(ahead) = &mut self.ahead {
            ahead.place(operation);
        }
        self.placed.push(operation);
        self.state = to;
    }

    fn take_back_to(&mut self, count: usize) {
        while self.placed.len() > count
            && let Some(operation) = self.placed.pop()
        {
            match (operation as usize).checked_sub(self.kinds.completed) {
                None => self.order.take_back(operation),
                Some(pending) => self.used[pending / 64] &= !(1 << (pending % 64)),
            }
            self.is_placed[operation as usize] = false;
            if let Some(ahead) = &mut self.ahead {
                ahead.take_back(operation);
            }
        }
        self.farthest.shared = self.farthest.shared.min(count);
    }

    fn pending_moves(&mut self) {
        let completed = self.kinds.completed as u32;
        for operation in completed..self.kinds.of.len() as u32 {
            let is_vain = |ahead: &Lookahead| ahead.is_vain(operation);
            if self.is_placed[operation as usize]
                || self.ahead.as_ref().is_some_and(is_vain)
                || !self.order.may_begin(operation - completed)
            {
                continue;
            }
            if let Some(to) = self.next(operation).filter(|&to| to != self.state) {
                self.pool.push((operation, to));
            }
        }
    }
}
