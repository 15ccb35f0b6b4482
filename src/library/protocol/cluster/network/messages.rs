//! The contents of the messages in flight. The simulator knows a message only by its number.

use std::hash::{Hash, Hasher};

/// Turns the discriminant of an enum into a number.
struct Variant(u64);

impl Hasher for Variant {
    fn write(&mut self, bytes: &[u8]) {
        self.0 = bytes.iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte));
    }

    fn write_isize(&mut self, number: isize) {
        self.0 = number as u64;
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

/// A number for the variant of a value. It is the same for all values of a type that is not an enum.
pub(crate) fn variant_of<T>(value: &T) -> u64 {
    let mut variant = Variant(0);
    std::mem::discriminant(value).hash(&mut variant);
    variant.0
}

/// The messages in flight, each with the number of copies that have yet to arrive.
pub(crate) struct Messages<M> {
    kept: Vec<Option<(M, u32)>>,
    free: Vec<u32>,
}

impl<M: Clone> Messages<M> {
    pub fn new() -> Self {
        Self { kept: vec![], free: vec![] }
    }

    pub fn get(&self, at: u32) -> Option<&M> {
        self.kept[at as usize].as_ref().map(|(message, _)| message)
    }

    pub fn keep(&mut self, message: M) -> u32 {
        match self.free.pop() {
            Some(at) => {
                self.kept[at as usize] = Some((message, 1));
                at
            }
            None => {
                self.kept.push(Some((message, 1)));
                self.kept.len() as u32 - 1
            }
        }
    }

    pub fn copies(&mut self, at: u32, copies: u32) {
        match &mut self.kept[at as usize] {
            Some((_, left)) if copies > 0 => *left = copies,
            kept => {
                *kept = None;
                self.free.push(at);
            }
        }
    }

    pub fn take(&mut self, at: u32) -> Option<M> {
        let kept = &mut self.kept[at as usize];
        match kept {
            Some((message, left)) if *left > 1 => {
                *left -= 1;
                Some(message.clone())
            }
            _ => {
                self.free.push(at);
                kept.take().map(|(message, _)| message)
            }
        }
    }
}
