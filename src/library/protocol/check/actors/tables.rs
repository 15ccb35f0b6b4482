//! Tables that give numbers to the distinct values which a search finds.

use pillars_core::numbering::{Numbering, hash_of};
use std::hash::Hash;

/// The memory that the index of a table takes for each entry, in bytes.
const INDEX: usize = 40;

/// Numbers distinct slices, and stores them end to end.
pub(super) struct Slices<T> {
    numbering: Numbering,
    items: Vec<T>,
    /// Where each slice begins, and where the last one ends.
    bounds: Vec<usize>,
}

impl<T> Default for Slices<T> {
    fn default() -> Self {
        Self { numbering: Numbering::default(), items: vec![], bounds: vec![0] }
    }
}

impl<T: Copy + Eq + Hash> Slices<T> {
    /// The number of a slice, and whether it is new.
    #[inline]
    pub fn number(&mut self, slice: &[T]) -> (u32, bool) {
        let Self { numbering, items, bounds } = self;
        let same = |it: u32| items[bounds[it as usize]..bounds[it as usize + 1]] == *slice;
        let (number, is_new) = numbering.number(hash_of(&slice), same);
        if is_new {
            items.extend_from_slice(slice);
            bounds.push(items.len());
        }
        (number, is_new)
    }

    #[inline]
    pub fn get(&self, number: u32) -> &[T] {
        &self.items[self.bounds[number as usize]..self.bounds[number as usize + 1]]
    }

    pub fn len(&self) -> usize {
        self.bounds.len() - 1
    }

    pub fn memory(&self) -> usize {
        self.items.capacity() * size_of::<T>() + self.len() * INDEX
    }
}

/// Remembers a result for each pair of numbers.
pub(super) struct Memo<T> {
    /// Open addressing with linear probing. The key of an empty slot is [`EMPTY`].
    slots: Vec<(u64, T)>,
    len: usize,
}

const EMPTY: u64 = u64::MAX;

impl<T: Copy + Default> Default for Memo<T> {
    fn default() -> Self {
        Self { slots: vec![(EMPTY, T::default()); 64], len: 0 }
    }
}

impl<T: Copy + Default> Memo<T> {
    #[inline]
    fn slot(&self, key: u64) -> usize {
        let mask = self.slots.len() - 1;
        let mut at = hash_of(&key) as usize & mask;
        while self.slots[at].0 != key && self.slots[at].0 != EMPTY {
            at = (at + 1) & mask;
        }
        at
    }

    #[inline]
    pub fn get(&self, first: u32, second: u32) -> Option<T> {
        let (key, result) = self.slots[self.slot(u64::from(first) << 32 | u64::from(second))];
        (key != EMPTY).then_some(result)
    }

    pub fn insert(&mut self, first: u32, second: u32, result: T) -> T {
        if 2 * self.len >= self.slots.len() {
            let larger = vec![(EMPTY, T::default()); 2 * self.slots.len()];
            for slot in std::mem::replace(&mut self.slots, larger) {
                if slot.0 != EMPTY {
                    let at = self.slot(slot.0);
                    self.slots[at] = slot;
                }
            }
        }
        let key = u64::from(first) << 32 | u64::from(second);
        let at = self.slot(key);
        self.slots[at] = (key, result);
        self.len += 1;
        result
    }

    pub fn memory(&self) -> usize {
        size_of_val(&self.slots[..])
    }
}

/// A range of indices into a list that only grows.
#[derive(Clone, Copy, Default)]
pub(super) struct Span(u32, u32);

impl Span {
    /// Appends the items to the list, and returns where they are.
    pub fn of<T>(list: &mut Vec<T>, items: impl IntoIterator<Item = T>) -> Self {
        let start = list.len() as u32;
        list.extend(items);
        Self(start, list.len() as u32)
    }

    pub fn indices(self) -> std::ops::Range<usize> {
        self.0 as usize..self.1 as usize
    }
}
