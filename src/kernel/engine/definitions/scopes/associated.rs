//! Finds the associated types and constants that a generic type can reach from its argument, as `Peekable<Lexer>` reaches
//! the `Item` of `Lexer`.

use super::{Layout, Scopes};
use crate::parse::{Kind, words};
use std::collections::BTreeSet;

/// The associated items of an `impl`, or of all `impl`s inside another definition.
pub(super) struct Implemented {
    /// The user's types and traits through which they are reached.
    owners: BTreeSet<String>,
    layouts: Vec<Layout>,
}

impl Scopes {
    /// The hashes of the layouts of all that can be reached from the type with this layout, in the definition `at`.
    pub fn associated(&self, at: usize, layout: &Layout) -> BTreeSet<String> {
        let set = self.places[at].set;
        let is_seen = |it: &usize| !self.places[*it].is_older || self.places[*it].set == set;
        let all = (0..self.places.len()).filter(is_seen);
        let mut open: Vec<&Implemented> = all.filter_map(|it| self.implemented(it)).collect();
        let (mut named, mut hashes) = (layout.words.clone(), BTreeSet::new());
        loop {
            let is_reached = |it: &mut &Implemented| !it.owners.is_disjoint(&named);
            let reached: Vec<&Implemented> = open.extract_if(.., is_reached).collect();
            if reached.is_empty() {
                return hashes;
            }
            for Layout { hash, words, .. } in reached.iter().flat_map(|it| &it.layouts) {
                named.extend(words.iter().cloned());
                hashes.insert(hash.clone());
            }
        }
    }

    /// The words in the header of an `impl`, and those that its aliases and imports stand for.
    fn owners_in(&self, at: usize) -> BTreeSet<String> {
        let (mut open, mut found) = (words(&self.definition(at).head), BTreeSet::new());
        while let Some(word) = open.pop() {
            if found.insert(word.clone()) {
                let meant = self
                    .meant(self.places[at].set, &word)
                    .into_iter()
                    .map(|it| self.definition(it));
                let others = meant.filter(|it| it.alias.is_some() || it.item.kind == Kind::Import);
                open.extend(others.flat_map(|it| it.words.iter().cloned()));
            }
        }
        found
    }

    fn implemented(&self, at: usize) -> Option<&Implemented> {
        let (definition, set) = (self.definition(at), self.places[at].set);
        let find = || {
            let (header, layouts) = if definition.is_of_trait() {
                let parts = definition.layout.iter().map(|part| self.layout(at, &part.text));
                (self.owners_in(at), parts.collect())
            } else {
                let (text, _) =
                    definition.outline.parts.first().filter(|_| definition.may_hide_impls())?;
                let whole = self.layout(at, text);
                (whole.words.clone(), vec![whole])
            };
            let is_own = |word: &String| {
                let mut meant = self.meant(set, word).into_iter();
                meant.any(|it| {
                    !matches!(
                        self.definition(it).item.kind,
                        Kind::Import | Kind::Function | Kind::Macro
                    )
                })
            };
            Some(Implemented { owners: header.into_iter().filter(is_own).collect(), layouts })
        };
        self.implemented[at].get_or_init(find).as_ref()
    }
}
