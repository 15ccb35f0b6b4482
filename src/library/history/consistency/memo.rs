//! The cache of configurations that a search has visited.

use pillars_core::numbering::{Folded, Numbering};
use std::hash::Hasher;

/// A set of configurations. Each consists of a key and of the set of pending operations that were placed on the way to
/// it. Reaching the same key with a superset of these operations offers nothing new, so it also counts as visited.
pub(super) struct Memo {
    key_words: usize,
    set_words: usize,
    numbers: Numbering,
    /// The words of all keys, concatenated.
    keys: Vec<u64>,
    /// For each key, the index of its newest set, which is the head of a linked list.
    heads: Vec<u32>,
    /// The words of all sets, concatenated. `before` links each set to the previous set of the same key.
    sets: Vec<u64>,
    before: Vec<u32>,
}

const NONE: u32 = u32::MAX;

impl Memo {
    pub(super) fn new(key_words: usize, set_words: usize) -> Self {
        Self {
            key_words,
            set_words,
            numbers: Numbering::default(),
            keys: vec![],
            heads: vec![],
            sets: vec![],
            before: vec![],
        }
    }

    /// Records a configuration, and returns whether it is new: its key has not been visited with this set of pending
    /// operations, or with a subset.
    pub(super) fn is_new(&mut self, key: &[u64], set: &[u64]) -> bool {
        let mut hash = Folded::new();
        key.iter().for_each(|&word| hash.word(word));
        let (keys, words) = (&self.keys, self.key_words);
        let same = |number: u32| {
            let at = number as usize * words;
            &keys[at..at + words] == key
        };
        let (number, new) = self.numbers.number(hash.finish(), same);
        if new {
            self.keys.extend_from_slice(key);
        }
        if self.set_words == 0 {
            return new;
        }
        if new {
            self.heads.push(NONE);
        }
        let head = &mut self.heads[number as usize];
        let mut at = *head;
        while at != NONE {
            let begin = at as usize * self.set_words;
            let seen = &self.sets[begin..begin + self.set_words];
            if seen.iter().zip(set).all(|(seen, set)| seen & !set == 0) {
                return false;
            }
            at = self.before[at as usize];
        }
        self.before.push(*head);
        *head = self.before.len() as u32 - 1;
        self.sets.extend_from_slice(set);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_pending_operations_are_no_news() {
        let mut memo = Memo::new(1, 1);
        assert!(memo.is_new(&[5], &[0b0110]));
        assert!(!memo.is_new(&[5], &[0b0110]));
        assert!(!memo.is_new(&[5], &[0b1110]));
        assert!(memo.is_new(&[5], &[0b1001]));
        assert!(memo.is_new(&[5], &[0b0010]));
        assert!(!memo.is_new(&[5], &[0b1010]));
        assert!(memo.is_new(&[6], &[0b1110]));
    }
}
