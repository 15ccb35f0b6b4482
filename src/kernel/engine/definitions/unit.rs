//! A unit of the definitions, and the digest that stands for its text.

use crate::parse::words;
use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

/// A hash that stands for a text.
pub type Digest = u64;

/// The digest of a value.
pub fn digest(value: impl Hash) -> Digest {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// The smallest part of the definitions that an edit changes or removes: a member of an inherent `impl`, a `derive`, or any other
/// definition as a whole.
#[derive(Debug)]
pub struct Unit {
    /// What messages call it.
    pub name: String,
    /// What a unit that replaces it has in common with it.
    pub key: String,
    /// The digest of its text, without comments.
    pub digest: Digest,
    /// The digest of the part of its text that matters to the types of its users.
    pub signature: Digest,
    pub is_import: bool,
    /// The names that it defines, also inside of it.
    pub gives: BTreeSet<String>,
    pub(super) words: BTreeSet<String>,
    pub(super) calls: BTreeSet<String>,
}

impl Unit {
    /// The names that its text uses, with those of methods.
    pub fn mentions(&self) -> impl Iterator<Item = &String> {
        self.words.iter().chain(&self.calls)
    }

    /// Whether one of these words names it, or the trait that it implements.
    pub fn is_among(&self, named: &BTreeSet<String>) -> bool {
        match self.name.split_once(' ') {
            Some(("impl", rest)) => words(rest).first().is_some_and(|it| named.contains(it)),
            // Any unknown name may have come from a glob.
            Some(_) if self.name.contains('*') => true,
            _ => named.contains(&self.name) || !self.gives.is_disjoint(named),
        }
    }
}
