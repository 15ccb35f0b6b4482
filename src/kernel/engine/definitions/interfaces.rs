//! Finds the changes of definitions after which an old statement might have other types or other borrows.

use super::Definitions;
use super::definition::Definition;
use super::text::{form_of, parse, signature};
use crate::parse::{Kind, has_word, words};
use std::collections::BTreeMap;

/// The text of a definition without the bodies of functions, unless a body decides a type.
fn interface(definition: &Definition) -> String {
    let text = &definition.item.piece.text;
    let signature = signature(&parse(text));
    let hides_type = signature.split("->").skip(1).any(|rest| has_word(rest, "impl"))
        || has_word(&signature, "async");
    let is_copy = if has_word(text, "Copy") { " Copy" } else { "" };
    form_of(&parse(if hides_type { text } else { &signature })) + is_copy
}

impl Definitions {
    fn interfaces(&self) -> BTreeMap<String, &Definition> {
        let all = self.list.iter().chain(self.pinned.iter().map(|each| &each.function));
        all.map(|each| (interface(each), &**each)).collect()
    }

    /// Lists of words. A statement that contains all words of a list may mean something else than with the `old` definitions.
    pub fn changes_since(&self, old: &Self) -> Vec<Vec<String>> {
        let (before, old, new) = (old, old.interfaces(), self.interfaces());
        let gone = old.iter().filter(|(text, _)| !new.contains_key(*text));
        let mut changed: Vec<_> =
            gone.chain(new.iter().filter(|(text, _)| !old.contains_key(*text))).collect();
        let mut others: Vec<_> = new.iter().filter(|(text, _)| old.contains_key(*text)).collect();
        let mut lists: Vec<Vec<String>> = vec![];
        while let Some((text, definition)) = changed.pop() {
            let names = definition.names().into_iter().chain(&definition.methods);
            lists.extend(names.map(|name| vec![name.clone()]));
            lists.extend(definition.gives.iter().map(|name| vec![(*name).to_owned()]));
            if old.contains_key(text) {
                lists.extend(before.implemented_by(definition).into_iter().map(|name| vec![name]));
            }
            if let Kind::Implementation([names, _]) = &definition.item.kind {
                // These traits change how a value is captured, borrowed or dropped, without being named.
                let is_implicit = ["Copy", "Deref", "DerefMut", "Drop"]
                    .iter()
                    .any(|it| has_word(&definition.head, it));
                let own = names.first().cloned().into_iter();
                let is_added = !old.contains_key(text);
                lists.extend(
                    (is_implicit || !is_added && definition.is_of_trait())
                        .then(|| own.clone().collect()),
                );
                // A new method can only hide a trait's method for the same type.
                let own = own.filter(|_| is_added);
                lists.extend(
                    definition.members().into_iter().map(|it| own.clone().chain([it]).collect()),
                );
            }
            changed.extend(others.extract_if(.., |(text, _)| {
                let words = words(text);
                lists.iter().any(|list| list.iter().all(|word| words.contains(word)))
            }));
        }
        lists
    }
}
