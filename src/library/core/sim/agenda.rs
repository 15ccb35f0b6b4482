//! The future events of a calendar, in the order of their exact times.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

/// A priority queue. Most events of a simulation are due soon, whereas its timeouts lie far ahead. So the earliest
/// items are kept in a short sorted list, which is much faster than a heap, and only the others in a heap.
#[derive(Clone, Debug)]
pub(super) struct Agenda<T> {
    /// The earliest item is last. The list is empty only if the heap is, and has no item that is later than one there.
    near: Vec<Timed<T>>,
    far: BinaryHeap<Timed<T>>,
}

/// The most items in the list, and how many move there at once when it is empty.
const NEAR: usize = 32;
const REFILL: usize = 8;

#[derive(Clone, Debug)]
struct Timed<T> {
    /// The bits of the time. Non-negative floats are ordered like their bits.
    key: u64,
    item: T,
}

impl<T> Agenda<T> {
    pub const fn new() -> Self {
        Self { near: vec![], far: BinaryHeap::new() }
    }

    pub fn len(&self) -> usize {
        self.near.len() + self.far.len()
    }

    /// The earliest time, which is infinite if there is no item.
    #[inline(always)]
    pub fn first_time(&self) -> f64 {
        self.near.last().map_or(f64::INFINITY, |it| f64::from_bits(it.key))
    }

    #[inline(always)]
    pub fn first(&self) -> Option<&T> {
        self.near.last().map(|it| &it.item)
    }

    #[inline(always)]
    pub fn push(&mut self, time: f64, item: T) {
        // Adding 0 turns -0 into 0. The two are equal, but their bits would sort differently.
        let key = (time + 0.0).to_bits();
        if self.far.peek().is_some_and(|it| it.key <= key) {
            return self.push_far(Timed { key, item });
        }

        let later = self.near.iter().rposition(|it| it.key > key).map_or(0, |at| at + 1);
        self.near.insert(later, Timed { key, item });
        if self.near.len() > NEAR {
            self.spill();
        }
    }

    /// Removes the earliest item. Of items with the same time it may take any.
    #[inline(always)]
    pub fn pop(&mut self) -> Option<T> {
        let first = self.near.pop()?;
        if self.near.is_empty() && !self.far.is_empty() {
            self.refill();
        }
        Some(first.item)
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.near.iter().chain(&self.far).map(|it| &it.item)
    }

    pub fn retain(&mut self, is_wanted: impl Fn(&T) -> bool) {
        self.far.extend(self.near.drain(..));
        self.far.retain(|it| is_wanted(&it.item));
        self.refill();
    }

    #[inline(never)]
    fn push_far(&mut self, item: Timed<T>) {
        self.far.push(item);
    }

    #[inline(never)]
    fn spill(&mut self) {
        self.far.extend(self.near.drain(..REFILL));
    }

    #[inline(never)]
    fn refill(&mut self) {
        self.near.extend(std::iter::from_fn(|| self.far.pop()).take(REFILL));
        self.near.reverse();
    }
}

/// The order is reversed, because `BinaryHeap` is a max-heap and the earliest item must come first.
impl<T> Ord for Timed<T> {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        other.key.cmp(&self.key)
    }
}

impl<T> PartialOrd for Timed<T> {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> PartialEq for Timed<T> {
    fn eq(&self, other: &Self) -> bool {
        self.key == other.key
    }
}

impl<T> Eq for Timed<T> {}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::Rng;

    #[test]
    fn the_earliest_item_comes_first_however_many_there_are() {
        let (mut random, mut agenda, mut sorted) =
            (Rng::new(1, 0, "agenda"), Agenda::new(), vec![]);
        for step in 0..20_000 {
            // It grows and shrinks in turn.
            if random.below(5) < 2 + step / 500 % 2 {
                let time = random.below(300);
                agenda.push(time as f64, time);
                sorted.insert(sorted.partition_point(|it| *it > time), time);
            } else {
                assert_eq!(agenda.pop(), sorted.pop());
            }
            if step % 777 == 0 {
                agenda.retain(|it| it % 3 > 0);
                sorted.retain(|it| it % 3 > 0);
            }
            assert_eq!((agenda.len(), agenda.first()), (sorted.len(), sorted.last()));
        }
    }
}
