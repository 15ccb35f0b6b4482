//! A log whose prefixes can be compared in constant time.

use crate::encoding::Data;
use std::fmt::{self, Debug};
use std::hash::{DefaultHasher, Hasher as _};
use std::ops::{Deref, DerefMut, Index, IndexMut};
use std::slice::SliceIndex;

/// The most entries that one `push` hashes. It thus takes constant time, and still catches up after a change.
const HASHED: usize = 8;

/// A `Vec` for the log of a replica, with one more method: `prefix`, whose results are compared in constant time.
///
/// An invariant is checked after every step. If it compares two whole logs, a run that is four times as long therefore
/// takes sixteen times as long to simulate. With a `Log`, it takes only four times as long.
///
/// ```
/// # use pillars_protocol::tools::actor::Log;
/// let leader = Log::from(vec![1, 1, 2]);
/// let mut follower = Log::from(vec![1, 1]);
/// follower.push(3);
/// assert!(leader.prefix(2) == follower.prefix(2));
/// assert!(leader.prefix(3) != follower.prefix(3));
/// ```
///
/// Beside each entry, the log keeps a hash of that entry and of the hash before it, as git does for its commits. Two
/// different prefixes have the same hash with a probability of about 1 in 10¹⁹. The methods `push`, `extend`, `pop` and
/// `truncate` keep the hashes up to date. After `log[i] = entry`, the hashes from `i` on are discarded, and after any other
/// change all of them. Each `push` then restores a few, and prefixes without a hash are compared entry by entry. So are those
/// with different hashes, because equal values such as `0.0` and `-0.0` may be stored differently.
#[derive(Clone)]
pub struct Log<T> {
    entries: Vec<T>,
    /// The hashes of the prefixes with 1, 2, ... entries. The list may end before the entries do.
    hashes: Vec<u64>,
}

/// The first entries of a [`Log`].
#[derive(Debug)]
pub struct Prefix<'a, T> {
    entries: &'a [T],
    hash: Option<u64>,
}

impl<T> Log<T> {
    /// An empty log.
    pub const fn new() -> Self {
        Self { entries: vec![], hashes: vec![] }
    }

    /// The first `count` entries, or all of them if there are fewer.
    pub fn prefix(&self, count: usize) -> Prefix<'_, T> {
        let entries = &self.entries[..count.min(self.entries.len())];
        let last = entries.len().checked_sub(1);
        Prefix { entries, hash: last.and_then(|last| self.hashes.get(last).copied()) }
    }

    /// Keeps only the first `count` entries.
    pub fn truncate(&mut self, count: usize) {
        self.entries.truncate(count);
        self.hashes.truncate(count);
    }

    /// The last entry, to change it.
    pub fn last_mut(&mut self) -> Option<&mut T> {
        self.hashes.truncate(self.entries.len().saturating_sub(1));
        self.entries.last_mut()
    }

    /// Removes the last entry, and returns it.
    pub fn pop(&mut self) -> Option<T> {
        let last = self.entries.pop();
        self.hashes.truncate(self.entries.len());
        last
    }
}

impl<T: Data> Log<T> {
    /// Appends an entry.
    pub fn push(&mut self, entry: T) {
        self.entries.push(entry);
        self.hash_more(HASHED);
    }

    fn hash_more(&mut self, most: usize) {
        let mut bytes = Vec::with_capacity(64);
        for entry in self.entries[self.hashes.len()..].iter().take(most) {
            bytes.clear();
            entry.write(&mut bytes);
            append_hash(&mut self.hashes, &bytes);
        }
    }
}

/// This is a function of its own so that cells need not compile the hasher.
#[inline(never)]
fn append_hash(hashes: &mut Vec<u64>, entry: &[u8]) {
    let mut hasher = DefaultHasher::new();
    hasher.write_u64(hashes.last().copied().unwrap_or_default());
    hasher.write(entry);
    hashes.push(hasher.finish());
}

impl<T: PartialEq> PartialEq for Prefix<'_, T> {
    fn eq(&self, other: &Self) -> bool {
        // Two logs that differ mostly do so at their ends.
        self.hash.is_some() && self.hash == other.hash
            || self.entries.len() == other.entries.len()
                && self.entries.iter().rev().eq(other.entries.iter().rev())
    }
}

impl<T> Default for Log<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T> Deref for Log<T> {
    type Target = Vec<T>;

    fn deref(&self) -> &Vec<T> {
        &self.entries
    }
}

impl<T> DerefMut for Log<T> {
    fn deref_mut(&mut self) -> &mut Vec<T> {
        self.hashes.clear();
        &mut self.entries
    }
}

impl<T, I: SliceIndex<[T]>> Index<I> for Log<T> {
    type Output = I::Output;

    #[track_caller]
    fn index(&self, index: I) -> &I::Output {
        &self.entries[index]
    }
}

impl<T, I: SliceIndex<[T]>> IndexMut<I> for Log<T> {
    #[track_caller]
    fn index_mut(&mut self, index: I) -> &mut I::Output {
        // The index may be a number or any kind of range, so only its address tells where the part begins.
        let first = self.entries.as_ptr().addr();
        let part = &mut self.entries[index];
        let offset = std::ptr::from_mut(part).cast::<u8>().addr() - first;
        self.hashes.truncate(offset.checked_div(size_of::<T>()).unwrap_or(0));
        part
    }
}

impl<T: Data> FromIterator<T> for Log<T> {
    fn from_iter<Entries: IntoIterator<Item = T>>(entries: Entries) -> Self {
        Vec::from_iter(entries).into()
    }
}

impl<T: Data> From<Vec<T>> for Log<T> {
    fn from(entries: Vec<T>) -> Self {
        let mut log = Self { entries, hashes: vec![] };
        log.hash_more(usize::MAX);
        log
    }
}

impl<T: Data> Extend<T> for Log<T> {
    fn extend<Entries: IntoIterator<Item = T>>(&mut self, entries: Entries) {
        for entry in entries {
            self.push(entry);
        }
    }
}

impl<'a, T> IntoIterator for &'a Log<T> {
    type Item = &'a T;
    type IntoIter = std::slice::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.entries.iter()
    }
}

impl<T: PartialEq> PartialEq for Log<T> {
    fn eq(&self, other: &Self) -> bool {
        self.prefix(usize::MAX) == other.prefix(usize::MAX)
    }
}

impl<T: Debug> Debug for Log<T> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        self.entries.fmt(f)
    }
}

impl<T: Data> Data for Log<T> {
    fn write(&self, out: &mut Vec<u8>) {
        self.entries.write(out);
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Vec::read(bytes).map(Self::from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pillars_core::sim::Rng;

    #[test]
    fn prefixes_are_equal_exactly_if_their_entries_are_after_any_changes() {
        let mut random = Rng::new(1, 0, "logs");
        let (mut logs, mut lists) = ([Log::new(), Log::new()], [vec![], vec![]]);
        let mut equal = 0;
        for _ in 0..20_000 {
            let (which, entry, place) = (random.below(2), random.below(2), random.below(6));
            let (log, list) = (&mut logs[which], &mut lists[which]);
            match random.below(6) {
                0 => _ = (log.truncate(place), list.truncate(place)),
                1 => assert_eq!(log.pop(), list.pop()),
                2 if place < list.len() => (log[place], list[place]) = (entry, entry),
                3 => _ = (log.extend([entry, 0]), list.extend([entry, 0])),
                _ => _ = (log.push(entry), list.push(entry)),
            }

            assert_eq!(logs[0] == logs[1], lists[0] == lists[1]);
            for count in 0..8 {
                let [one, other] = lists.each_ref().map(|it| &it[..count.min(it.len())]);
                assert_eq!(logs[0].prefix(count) == logs[1].prefix(count), one == other);
                equal += usize::from(one.len() > 2 && one == other);
            }
        }
        assert!(equal > 100, "{equal}");
    }

    #[test]
    fn equal_numbers_are_equal_however_they_are_stored() {
        assert_eq!(Log::from_iter([0.0]), Log::from_iter([-0.0]));
    }

    #[test]
    fn a_change_keeps_the_hashes_before_it_and_a_push_restores_only_a_few() {
        let mut log = Log::from_iter(0..1000);
        log[999] = 0;
        log[990..].fill(0);
        assert_eq!(log.hashes.len(), 990);
        log.reverse();
        log.push(1);
        assert_eq!(log.hashes.len(), HASHED);
    }

    #[test]
    fn a_comparison_reads_no_entry() {
        struct Unreadable;
        crate::encoded!(struct Unreadable);
        impl PartialEq for Unreadable {
            fn eq(&self, _: &Self) -> bool {
                panic!("two entries were compared")
            }
        }

        let (mut one, other) = (Log::new(), Log::from(vec![Unreadable, Unreadable]));
        one.extend([Unreadable, Unreadable, Unreadable]);
        assert!(one.prefix(2) == other.prefix(2) && one != other);
    }
}
