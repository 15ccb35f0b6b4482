//! Prunes the search on registers, by counting which values the remaining operations read and write.

use super::hint::{Finds, RegisterHint};

/// Stands for the absence of a value.
const NONE: u32 = u32::MAX;

/// Counts, for each value, the unplaced operations that depend on it or write it. Values are numbered, and equal values
/// in different registers have different numbers.
pub(super) struct Lookahead {
    steps: Vec<Step>,
    completed: usize,
    /// For each value, the number of completed operations that are correct only if the register holds it.
    needed: Vec<u32>,
    /// For each value, the number of completed operations that read it and write nothing.
    read: Vec<u32>,
    /// For each value, the number of operations that need the register to hold it, or not to hold it.
    cared: Vec<u32>,
    /// For each value, the number of operations that write it.
    left: Vec<u32>,
    /// For each register, the number of operations that need it not to hold some value, such as a refused
    /// compare-and-set.
    avoiding: Vec<u32>,
    /// The current value of each register.
    held: Vec<u32>,
    /// A stack of the values that the placed operations have overwritten, for backtracking.
    undo: Vec<u32>,
    /// For each value, whether its only source is one operation, placed or not.
    is_unique: Vec<bool>,
    /// For each value, the latest start of a completed operation that needs it, placed or not.
    latest: Vec<u32>,
}

#[derive(Clone, Copy)]
struct Step {
    object: u32,
    needs: u32,
    avoids: u32,
    leaves: u32,
}

impl Lookahead {
    /// `hints` describes the completed operations, followed by the pending ones. `objects` has the register of each
    /// operation, numbered from 0, and `begins` has the start of each completed operation. All registers start with
    /// `initial`.
    pub(super) fn new(
        hints: &[RegisterHint],
        objects: &[u32],
        begins: &[u32],
        initial: Option<i64>,
    ) -> Self {
        let count = objects.iter().max().map_or(1, |&last| last + 1);
        let mut values: Vec<(u32, Option<i64>)> =
            (0..count).map(|object| (object, initial)).collect();
        for (hint, &object) in hints.iter().zip(objects) {
            values.extend(hint.leaves.map(|value| (object, Some(value))));
            values.extend(match hint.finds {
                Finds::Anything => None,
                Finds::Only(value) => Some((object, value)),
                Finds::NotThis(value) => Some((object, Some(value))),
            });
        }
        values.sort_unstable();
        values.dedup();
        let number = |object: u32, value: Option<i64>| {
            values.binary_search(&(object, value)).map_or(NONE, |at| at as u32)
        };
        let step = |(hint, &object): (&RegisterHint, &u32)| Step {
            object,
            needs: if let Finds::Only(it) = hint.finds { number(object, it) } else { NONE },
            avoids: match hint.finds {
                Finds::NotThis(value) => number(object, Some(value)),
                Finds::Anything | Finds::Only(_) => NONE,
            },
            leaves: hint.leaves.map_or(NONE, |value| number(object, Some(value))),
        };
        let zeros = vec![0; values.len()];
        let mut lookahead = Self {
            steps: hints.iter().zip(objects).map(step).collect(),
            completed: begins.len(),
            needed: zeros.clone(),
            read: zeros.clone(),
            cared: zeros.clone(),
            left: zeros.clone(),
            avoiding: vec![0; count as usize],
            held: (0..count).map(|object| number(object, initial)).collect(),
            undo: vec![],
            is_unique: vec![],
            latest: zeros,
        };
        (0..hints.len()).for_each(|operation| lookahead.add(operation as u32, 1));
        lookahead.is_unique = lookahead.left.iter().map(|&left| left == 1).collect();
        lookahead.held.iter().for_each(|&held| lookahead.is_unique[held as usize] = false);
        for (step, &begins) in lookahead.steps.iter().zip(begins) {
            if let Some(latest) = lookahead.latest.get_mut(step.needs as usize) {
                *latest = begins.max(*latest);
            }
        }
        lookahead
    }

    pub(super) fn place(&mut self, operation: u32) {
        self.add(operation, u32::MAX);
        let Step { object, leaves, .. } = self.steps[operation as usize];
        if leaves != NONE {
            let held = &mut self.held[object as usize];
            self.undo.push(std::mem::replace(held, leaves));
        }
    }

    /// Undoes the placement of `operation`, which must be the one that was placed last.
    pub(super) fn take_back(&mut self, operation: u32) {
        self.add(operation, 1);
        let Step { object, leaves, .. } = self.steps[operation as usize];
        if leaves != NONE
            && let Some(held) = self.undo.pop()
        {
            self.held[object as usize] = held;
        }
    }

    fn add(&mut self, operation: u32, count: u32) {
        let Step { object, needs, avoids, leaves } = self.steps[operation as usize];
        let add = |counts: &mut [u32], value: u32| {
            if let Some(there) = counts.get_mut(value as usize) {
                *there = there.wrapping_add(count);
            }
        };
        if (operation as usize) < self.completed {
            add(&mut self.needed, needs);
            if leaves == NONE {
                add(&mut self.read, needs);
            }
        }
        add(&mut self.cared, needs);
        add(&mut self.cared, avoids);
        add(&mut self.left, leaves);
        if avoids != NONE {
            add(&mut self.avoiding, object);
        }
    }

    /// Whether some operation needs a value that its register does not hold and that no remaining operation writes.
    pub(super) fn is_hopeless(&self) -> bool {
        let mut values = (0..).zip(self.needed.iter().zip(&self.left));
        values
            .any(|(value, (&needed, &left))| needed > 0 && left == 0 && !self.held.contains(&value))
    }

    /// Whether the operation would overwrite a value that another operation still needs, and that no remaining
    /// operation writes again.
    pub(super) fn is_dead_end(&self, operation: u32) -> bool {
        let Step { object, needs, leaves, .. } = self.steps[operation as usize];
        let held = self.held[object as usize];
        if leaves == NONE || leaves == held {
            return false;
        }
        let itself = needs == held && (operation as usize) < self.completed;
        let needed = self.needed[held as usize] - u32::from(itself);
        needed > 0 && self.left[held as usize] == 0
    }

    /// Whether placing a pending operation is useless: no remaining operation depends on the value that it writes, or
    /// needs the current value to be overwritten.
    pub(super) fn is_vain(&self, pending: u32) -> bool {
        let Step { object, leaves, .. } = self.steps[pending as usize];
        self.avoiding[object as usize] == 0 && (leaves == NONE || self.cared[leaves as usize] == 0)
    }

    /// Whether no remaining operation depends on the current value of a register.
    pub(super) fn is_forgotten(&self, object: u32) -> bool {
        self.cared[self.held[object as usize] as usize] == 0
    }

    /// Appends the current value of each register to a cache key. All values on which no operation depends count as
    /// equal.
    pub(super) fn key(&self, into: &mut Vec<u64>) {
        let held = |object: u32| match self.is_forgotten(object) {
            true => NONE,
            false => self.held[object as usize],
        };
        let count = self.held.len() as u32;
        into.extend((0..count).step_by(2).map(|object| {
            let other = if object + 1 < count { held(object + 1) } else { NONE };
            u64::from(held(object)) << 32 | u64::from(other)
        }));
    }

    /// The number of words that `key` appends. It is 0 for a single register, because the state already gives its
    /// value.
    pub(super) fn key_words(&self) -> usize {
        if self.held.len() == 1 { 0 } else { self.held.len().div_ceil(2) }
    }

    /// Whether a write can be placed now without trying alternatives. This needs three conditions:
    /// - No remaining operation depends on the value that the write replaces.
    /// - The new value is needed only by reads that all start before `first_end`, the earliest end of an unplaced
    ///   operation. So these reads can be placed right after the write.
    /// - No remaining operation needs the register not to hold some value.
    pub(super) fn is_free(&self, operation: u32, first_end: u32) -> bool {
        let Step { object, needs, leaves, .. } = self.steps[operation as usize];
        self.avoiding[object as usize] == 0
            && needs == NONE
            && leaves != NONE
            && self.is_forgotten(object)
            && self.cared[leaves as usize] == self.read[leaves as usize]
            && (self.cared[leaves as usize] == 0 || self.latest[leaves as usize] < first_end)
    }

    /// If this operation is the only one that writes its value, returns the start of the last read of the value,
    /// provided that it is after `first_end`, the earliest end of an unplaced operation. Any operation that ends before
    /// that read starts, and does not fit between the write and the read, must come before the write.
    pub(super) fn is_read_until(&self, operation: u32, first_end: u32) -> Option<u32> {
        let leaves = self.steps[operation as usize].leaves;
        let until = *self.latest.get(leaves as usize)?;
        (self.is_unique[leaves as usize] && until > first_end).then_some(until)
    }

    /// Whether `operation` can be correct between the write `other` and a read of the value that `other` writes.
    pub(super) fn fits_behind(&self, operation: u32, other: u32) -> bool {
        let value = self.steps[other as usize].leaves;
        let Step { needs, avoids, leaves, .. } = self.steps[operation as usize];
        needs == value || (leaves == NONE && needs == NONE && avoids != value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_needed_cannot_be_overwritten() {
        let write = |value| RegisterHint { finds: Finds::Anything, leaves: Some(value) };
        let read = |value| RegisterHint { finds: Finds::Only(value), leaves: None };
        let hints = [write(1), write(2), read(Some(1)), read(Some(2)), write(3), write(1)];
        let mut ahead = Lookahead::new(&hints, &[0; 6], &[0, 1, 2, 5, 4], None);
        assert!(ahead.is_forgotten(0) && !ahead.is_hopeless());
        let free = |first_end| [0, 1, 4].map(|it| ahead.is_free(it, first_end));
        assert_eq!(free(3), [true, false, true]);
        assert_eq!(free(6), [true, true, true]);
        // The value 1 is written twice, and the value 3 is never read.
        assert_eq!([0, 1, 4].map(|it| ahead.is_read_until(it, 3)), [None, Some(5), None]);
        assert_eq!([0, 2, 3].map(|it| ahead.fits_behind(it, 1)), [false, false, true]);
        assert!(ahead.is_vain(4) && !ahead.is_vain(5));
        ahead.place(1);
        assert_eq!([0, 4, 3].map(|it| ahead.is_dead_end(it)), [true, true, false]);
        ahead.place(3);
        assert!(!ahead.is_dead_end(0) && ahead.is_forgotten(0));
        ahead.place(0);
        // The pending write of 1 can still restore the value.
        assert!(!ahead.is_dead_end(4) && !ahead.is_forgotten(0));
        ahead.place(5);
        assert!(ahead.is_dead_end(4));
        assert!(Lookahead::new(&[read(Some(7))], &[0], &[0], None).is_hopeless());
        assert!(!Lookahead::new(&[read(None)], &[0], &[0], None).is_hopeless());
        // With two registers, a read that still needs the value of one register does not constrain the other.
        let hints = [write(1), write(1), write(2), read(Some(1))];
        let mut ahead = Lookahead::new(&hints, &[0, 1, 1, 0], &[0; 4], None);
        ahead.place(0);
        ahead.place(1);
        assert_eq!((ahead.is_forgotten(0), ahead.is_forgotten(1)), (false, true));
        assert!(!ahead.is_dead_end(2));
        ahead.take_back(1);
        ahead.take_back(0);
        assert!(ahead.is_forgotten(0) && ahead.undo.is_empty());
    }
}
