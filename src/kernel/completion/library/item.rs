//! An item of the library, and its form as text.

use crate::names::Entry;
use pillars_jupyter::Completion;

/// The number of an item.
pub type Id = usize;

/// ASCII's record separator, which ends an item, and its unit separator, which ends a field.
pub(super) const RECORD: char = '\u{1e}';
pub(super) const FIELD: char = '\u{1f}';

/// What an item is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    #[default]
    Module,
    Struct,
    Enum,
    Alias,
    Trait,
    Function,
    Macro,
    Variant,
    Field,
    Constant,
    /// An item of another library, which this one re-exports.
    Foreign,
    AssociatedType,
    /// A function in an `impl` block.
    Method,
    /// A function of a trait, without a body.
    Required,
    /// A function of a trait, with a body.
    Provided,
}

impl Role {
    /// All roles in the order of their declaration, each with its heading in help and its kind in completion.
    pub const ALL: [(Self, &str, &str); 15] = [
        (Self::Module, "Modules", "module"),
        (Self::Struct, "Structs", "struct"),
        (Self::Enum, "Enums", "enum"),
        (Self::Alias, "Type aliases", "type"),
        (Self::Trait, "Traits", "trait"),
        (Self::Function, "Functions", "function"),
        (Self::Macro, "Macros", "macro"),
        (Self::Variant, "Variants", "constant"),
        (Self::Field, "Fields", "property"),
        (Self::Constant, "Constants", "constant"),
        (Self::Foreign, "From other crates", "function"),
        (Self::AssociatedType, "Associated types", "type"),
        (Self::Method, "Methods", "method"),
        (Self::Required, "Required methods", "method"),
        (Self::Provided, "Provided methods", "method"),
    ];

    /// The kind, as front ends name it.
    pub fn kind(self) -> &'static str {
        Self::ALL[self as usize].2
    }
}

/// A name that can follow the path of an item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Name {
    pub name: String,
    /// The item that it means.
    pub item: Id,
    /// A hidden name is understood, but never offered or listed.
    pub is_hidden: bool,
}

/// A module, a definition or a member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Item {
    pub entry: Entry,
    pub role: Role,
    /// The type, trait or variant that defines this member.
    pub owner: Option<Id>,
    /// The shortest public path. It is empty if the item is not public.
    pub path: String,
    /// The shortest way to name the item in a cell: its path, or less if it is in the prelude.
    pub title: String,
    /// The path that a cell must import to use the item, or nothing if the prelude suffices.
    pub import: String,
    /// For a store, a cell that defines a copy of it. It is empty for all other items.
    pub cell: String,
    /// Whether a path without hidden names leads to the item.
    pub is_listed: bool,
    /// The exports of a module, or the members of a type or a trait.
    pub names: Vec<Name>,
}

impl Item {
    pub(super) fn new(entry: Entry, role: Role) -> Self {
        Self { entry: Entry { kind: role.kind(), ..entry }, role, ..Self::default() }
    }

    /// The completion that inserts the item under this name.
    pub fn completion(&self, name: &str) -> Completion {
        let text = if self.role == Role::Macro { format!("{name}!") } else { name.to_owned() };
        let is_type = self.role == Role::Foreign && name.starts_with(char::is_uppercase);
        let kind = if is_type { "struct" } else { self.entry.kind };
        Completion { text, kind, signature: self.entry.signature.clone() }
    }

    /// The record starts with the name, so that an item can be found without decoding.
    fn encode(&self, out: &mut String) {
        let Entry { name, signature, docs, text, .. } = &self.entry;
        let role = (self.role as usize).to_string();
        let owner = self.owner.map_or(String::new(), |owner| owner.to_string());
        let listed = self.is_listed.to_string();
        let Self { path, title, import, cell, .. } = self;
        let fields =
            [name, &role, &owner, &listed, path, title, import, cell, signature, docs, text];
        for field in fields {
            out.push_str(field);
            out.push(FIELD);
        }
        for Name { name, item, is_hidden } in &self.names {
            out.push_str(&format!("{name}{}{item} ", if *is_hidden { '-' } else { '+' }));
        }
        out.push(RECORD);
    }

    pub(super) fn decode(record: &str) -> Option<Self> {
        let mut fields = record.split(FIELD);
        let mut next = || fields.next().map(str::to_owned);
        let (name, role, owner, listed) = (next()?, next()?, next()?, next()?);
        let (path, title, import, cell) = (next()?, next()?, next()?, next()?);
        let (signature, docs, text, names) = (next()?, next()?, next()?, next()?);
        let (role, _, kind) = *Role::ALL.get(role.parse::<usize>().ok()?)?;
        let names = names.split_terminator(' ').map(|text| {
            let (name, item) = text.split_once('+').or_else(|| text.split_once('-'))?;
            let is_hidden = text.as_bytes()[name.len()] == b'-';
            Some(Name { name: name.to_owned(), item: item.parse().ok()?, is_hidden })
        });
        let names = names.collect::<Option<_>>()?;
        let entry = Entry { name, kind, of: None, signature, docs, text };
        let (owner, is_listed) = (owner.parse().ok(), listed == "true");
        Some(Self { entry, role, owner, path, title, import, cell, is_listed, names })
    }
}

/// One record for each item, followed by their number.
pub(super) fn encode(items: &[Item]) -> String {
    let mut text = String::new();
    items.iter().for_each(|item| item.encode(&mut text));
    text + &items.len().to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_role_is_its_place_in_the_table() {
        assert!(Role::ALL.iter().enumerate().all(|(at, (role, ..))| *role as usize == at));
    }
}
