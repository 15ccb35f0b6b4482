//! Numbers the distinct values that a search finds: the first is 0, the next new one is 1, and so
//! on.

use std::hash::{Hash, Hasher};

/// A hash table with open addressing and linear probing that stores numbers. The caller keeps the
/// values and compares them, so two values with the same hash remain distinct. No result depends on
/// the order in the table.
#[derive(Default)]
pub struct Numbering {
    /// The upper half of a hash together with a number plus 1, or 0 for an empty slot.
    slots: Vec<u64>,
    /// The hash of each number.
    hashes: Vec<u64>,
}

const NUMBER: u64 = u32::MAX as u64;

impl Numbering {
    /// Returns the number of the value with this hash for which `same` is true, and whether it is
    /// new.
    #[inline]
    pub fn number(&mut self, hash: u64, same: impl Fn(u32) -> bool) -> (u32, bool) {
        if self.hashes.len() * 2 >= self.slots.len() {
            self.grow();
        }
        let mask = self.slots.len() - 1;
        let mut at = hash as usize & mask;
        while self.slots[at] != 0 {
            let number = (self.slots[at] & NUMBER) as u32 - 1;
            if self.slots[at] & !NUMBER == hash & !NUMBER && same(number) {
                return (number, false);
            }
            at = (at + 1) & mask;
        }
        let number = self.hashes.len() as u32;
        self.hashes.push(hash);
        self.slots[at] = hash & !NUMBER | u64::from(number + 1);
        (number, true)
    }

    #[cold]
    fn grow(&mut self) {
        let size = (self.slots.len() * 2).max(64);
        self.slots = vec![0; size];
        for (number, &hash) in self.hashes.iter().enumerate() {
            let mut at = hash as usize & (size - 1);
            while self.slots[at] != 0 {
                at = (at + 1) & (size - 1);
            }
            self.slots[at] = hash & !NUMBER | (number as u64 + 1);
        }
    }
}

/// The hash of a value, the same in every run.
#[inline]
pub fn hash_of(value: &impl Hash) -> u64 {
    let mut hash = Folded::new();
    value.hash(&mut hash);
    hash.finish()
}

/// A fast hash function without a secret: each word is mixed in by a multiplication to 128 bits,
/// whose halves are folded.
pub struct Folded(u64);

impl Default for Folded {
    fn default() -> Self {
        Self::new()
    }
}

impl Folded {
    pub const fn new() -> Self {
        Self(0x243f_6a88_85a3_08d3)
    }

    #[inline]
    pub fn word(&mut self, word: u64) {
        let product = u128::from(self.0 ^ word) * 0x9fb2_1c65_1e98_df25;
        self.0 = (product as u64).wrapping_add((product >> 64) as u64) ^ 0x1319_8a2e_0370_7344;
    }
}

impl Hasher for Folded {
    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.word(u64::from_le_bytes(*word));
        }
        if !rest.is_empty() {
            let mut word = [0; 8];
            word[..rest.len()].copy_from_slice(rest);
            self.word(u64::from_le_bytes(word) ^ (rest.len() as u64) << 56);
        }
    }

    #[inline]
    fn write_u8(&mut self, value: u8) {
        self.word(u64::from(value));
    }

    #[inline]
    fn write_u16(&mut self, value: u16) {
        self.word(u64::from(value));
    }

    #[inline]
    fn write_u32(&mut self, value: u32) {
        self.word(u64::from(value));
    }

    #[inline]
    fn write_u64(&mut self, value: u64) {
        self.word(value);
    }

    #[inline]
    fn write_u128(&mut self, value: u128) {
        self.word(value as u64);
        self.word((value >> 64) as u64);
    }

    #[inline]
    fn write_usize(&mut self, value: usize) {
        self.word(value as u64);
    }

    #[inline]
    fn finish(&self) -> u64 {
        let mixed = (self.0 ^ self.0 >> 32).wrapping_mul(0xd6e8_feb8_6659_fd93);
        mixed ^ mixed >> 32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_has_one_hash_stays_apart() {
        let mut numbering = Numbering::default();
        let mut known: Vec<u64> = vec![];
        for round in 0..2 {
            for value in 0..10_000u64 {
                // Force collisions: a hundred values share each hash.
                let hash = hash_of(&(value / 100));
                let (number, new) = numbering.number(hash, |it| known[it as usize] == value);
                assert_eq!((u64::from(number), new), (value, round == 0));
                if new {
                    known.push(value);
                }
            }
        }
    }

    /// The hashes of small values occupy as many slots as random hashes would.
    #[test]
    fn small_values_lie_far_apart() {
        let places = |hashes: &mut dyn Iterator<Item = u64>| {
            let mut places: Vec<u64> = hashes.map(|hash| hash % 8192).collect();
            assert_eq!(places.len(), 4096);
            places.sort_unstable();
            places.dedup();
            places.len()
        };
        let pairs = &mut (0..4096u16).map(|value| hash_of(&((value / 64) as u8, value % 64)));
        let numbers = &mut (0..4096i64).map(|value| hash_of(&Some(value)));
        // Random hashes would occupy 8192 (1 - e^-0.5) = 3223 slots, with a standard deviation of at most 46.
        for taken in [places(pairs), places(numbers)] {
            assert!((3085..3362).contains(&taken), "{taken}");
        }
        let bytes = (0..4096u32).map(|value| hash_of(&value.to_le_bytes().map(|b| b % 64)));
        let mut distinct: Vec<u64> = bytes.collect();
        distinct.sort_unstable();
        distinct.dedup();
        // Modulo 64, the low byte has 64 distinct values and the next byte has 16.
        assert_eq!(distinct.len(), 64 * 16);
    }
}
