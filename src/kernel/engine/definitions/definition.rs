//! A definition, and the facts that are read from its text.

use super::text::{
    Member, alias, called_methods, derives_types, form_of, head, implements_trait, is_literal,
    members, members_of_trait, named, names_in, parse, plain, signature, types_of, without,
};
use super::unit::Unit;
use crate::compiler::uses_files_or_env;
use crate::parse::loops::may_loop_long;
use crate::parse::outline::{Inside, Outline};
use crate::parse::protocol::is_protocol;
use crate::parse::{Item, Kind, Mentions, Space, words};
use crate::polars;
use crate::sharing::Sharer;
use pillars_jupyter::CellNumber;
use ra_ap_syntax::{AstNode as _, SourceFile, SyntaxKind};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

/// A definition, or the import of one name.
#[derive(Debug)]
pub struct Definition {
    /// The parsed item, with its kind and its text.
    pub item: Item,
    /// The number of its cell.
    pub cell: CellNumber,
    /// Words that may be names of other definitions.
    pub words: BTreeSet<String>,
    /// The names of the methods that it calls.
    pub calls: BTreeSet<String>,
    /// The methods of a trait.
    pub methods: BTreeSet<String>,
    /// The variants of an enum, or the names in a module.
    pub inner: BTreeSet<String>,
    /// The header `impl Trait for Type`, without bounds and with uniform parameter names; empty if this is not an `impl`.
    pub head: String,
    /// The members of an `impl`.
    members: Vec<Member>,
    /// The type that a type alias stands for.
    pub alias: Option<String>,
    /// Whether a `derive` on it may generate more types.
    pub derives_types: bool,
    /// Whether it is a part of a protocol.
    pub is_protocol: bool,
    /// Whether it has a loop whose length is unknown or great.
    pub may_loop_long: bool,
    /// Whether it is a constant whose value is a literal, and so needs nothing else.
    pub is_literal: bool,
    has_static: bool,
    /// The parts of the text that can define a type or a static.
    pub outline: Outline,
    /// The parts of the text on which the layout of values can depend.
    pub layout: Vec<Part>,
    /// The names in the text that polars has. The user's definitions may shadow them.
    pub polars: BTreeSet<String>,
    /// The standard names, such as `Result`, that this glob import shadows.
    pub gives: Vec<&'static str>,
    /// The first cell that had a definition with this text. An import that code uses without naming it, such as a trait,
    /// applies only to later definitions.
    pub since: CellNumber,
    /// How its statics are told from those of an equal definition, so that they start afresh.
    pub fresh: Option<Fresh>,
    pub units: OnceLock<Vec<Arc<Unit>>>,
    pub sharer: OnceLock<Sharer>,
    /// For a type, the paths of the types in it, unless it hides some.
    pub parts: OnceLock<Option<Vec<String>>>,
}

/// What gets the number of a definition's cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fresh {
    /// The symbols of its statics.
    Symbols,
    /// The name of its crate, on which the symbol of a static that a macro hides depends.
    Crate,
}

/// A part of a definition on which the layout of values can depend.
#[derive(Debug)]
pub struct Part {
    /// The name by which a type refers to it.
    pub name: String,
    /// Whether this is an associated item, which is named after a `::`, as in `Grid::SIZE`.
    pub is_member: bool,
    /// Its text without comments.
    pub text: String,
}

impl Definition {
    /// A definition of the cell with this number.
    pub fn new(item: Item, cell: CellNumber) -> Self {
        let text = &item.piece.text;
        let file = &parse(text);
        let (head, members) = (head(file), members(file));
        let outline = Outline::of(text);
        let mut words = &named(file) & &outline.free;
        let mut methods = BTreeSet::new();
        let mut inner = BTreeSet::new();
        match item.kind {
            Kind::Import => words = self::words(text).into_iter().collect(),
            Kind::Trait => methods = members_of_trait(file),
            Kind::Module => inner = names_in(file),
            Kind::Type if words.contains("enum") => inner = names_in(file),
            _ => {}
        }
        let layout = layout(&item, file, cell, &head, &members);
        let polars = polars::names_in(&Mentions::of(&[file.syntax().clone()]));
        let (alias, calls) = (alias(file), called_methods(file));
        let derives_types = derives_types(text);
        let mut parts = file.syntax().descendants_with_tokens();
        let has_static = parts.any(|part| part.kind() == SyntaxKind::STATIC_KW);
        Self {
            item,
            cell,
            words,
            calls,
            methods,
            inner,
            head,
            members,
            alias,
            derives_types,
            is_protocol: is_protocol(file.syntax()),
            may_loop_long: may_loop_long(file.syntax()),
            is_literal: is_literal(file),
            has_static,
            outline,
            layout,
            polars,
            gives: vec![],
            since: cell,
            fresh: None,
            units: OnceLock::new(),
            sharer: OnceLock::new(),
            parts: OnceLock::new(),
        }
    }

    /// The names that it defines, in any namespace.
    pub fn names(&self) -> BTreeSet<&String> {
        self.item.names.iter().map(|(_, name)| name).collect()
    }

    /// Its cell and its first name.
    pub fn label(&self) -> (CellNumber, Option<String>) {
        (self.cell, self.item.name().cloned())
    }

    /// Whether it is a function that defines no static, and no type that other code can get.
    pub fn is_plain_function(&self) -> bool {
        self.item.kind == Kind::Function && self.outline.inside() < Inside::Items
    }

    /// Whether a macro or a `derive` may write `impl`s for it.
    pub fn is_expanded(&self) -> bool {
        let is_type = self.item.kind == Kind::Type && self.item.piece.text.contains(['#', '!']);
        is_type || self.item.kind == Kind::MacroCall
    }

    /// Whether it may implement a trait without being an `impl`: by a macro, or inside a module or a body.
    pub fn may_hide_impls(&self) -> bool {
        let text = &self.item.piece.text;
        match self.item.kind {
            Kind::Implementation(_) | Kind::Macro | Kind::Import => false,
            Kind::MacroCall => {
                text.split('!').next().is_some_and(|it| !it.trim_end().ends_with("data"))
            }
            _ => text.contains("impl") && implements_trait(&parse(text)),
        }
    }

    /// Whether conditional compilation may remove it, as in `#[cfg(test)] mod tests { .. }`.
    pub fn is_conditional(&self) -> bool {
        self.item.piece.text.contains("#[cfg")
    }

    /// Whether it is a glob import. An import such as `use std::fmt::Write as _` also defines no name, but is not one.
    pub fn is_glob(&self) -> bool {
        self.item.kind == Kind::Import
            && self.item.names.is_empty()
            && self.item.piece.text.contains('*')
    }

    /// Whether an import may be used without being named: a glob import, a trait, or a crate's macros.
    pub fn may_be_trait(&self) -> bool {
        let is_type = |name: &String| name.starts_with(char::is_uppercase);
        let has_macros = self.item.piece.text.contains("#[macro_use");
        self.item.names.is_empty() || has_macros || self.names().into_iter().any(is_type)
    }

    /// Whether it is an enum or a module, from which names can be imported.
    pub fn is_container(&self) -> bool {
        !self.inner.is_empty() || self.item.kind == Kind::Module
    }

    /// Whether the new definition replaces this one.
    pub fn gives_way_to(&self, new: &Self) -> bool {
        // The names of a macro call may be a guess, so a call replaces only one of the same macro with the same names.
        let is_call = |each: &Self| each.item.kind == Kind::MacroCall;
        let called = |each: &Self| each.item.piece.text.split('!').next().map(words);
        match self.item.names.is_empty() || is_call(self) || is_call(new) {
            true if !self.item.names.is_empty() && self.item.names == new.item.names => {
                called(self) == called(new)
            }
            true => self.head.is_empty() && self.item.piece.text == new.item.piece.text,
            false => !self.item.names.is_disjoint(&new.item.names),
        }
    }

    /// The Rust file from which `:load` has read it.
    pub fn file(&self) -> Option<&PathBuf> {
        self.item.piece.origins.first()?.of.path.as_ref()
    }

    /// Whether it contains a `static`. The lifetime `'static` does not count.
    pub fn has_static(&self) -> bool {
        self.has_static
    }

    /// Whether it implements a trait.
    pub fn is_of_trait(&self) -> bool {
        self.head.contains(" for ")
    }

    /// The part of this definition that remains after `new` is added. An `impl` of a trait is replaced as a whole. An
    /// inherent `impl` keeps the members that `new` does not define.
    pub fn beside(self: Arc<Self>, new: &Self) -> Option<Arc<Self>> {
        if self.head.is_empty() || self.head != new.head {
            return Some(self);
        }
        if self.is_of_trait() {
            return None;
        }
        let names = new.members();
        match names.iter().any(|name| self.has_member(name)) {
            true => self.without(&names),
            false => Some(self),
        }
    }

    /// This `impl` without these members, or `None` if no member remains.
    pub fn without(&self, names: &[String]) -> Option<Arc<Self>> {
        let mut item = self.item.clone();
        item.piece.text = without(&item.piece.text, names)?;
        item.piece.ready = without(&item.piece.ready, names)?;
        Some(Arc::new(Self { fresh: self.fresh, ..Self::new(item, self.cell) }))
    }

    /// An `impl` with this member only.
    pub fn only(&self, name: &str) -> Option<Arc<Self>> {
        let others: Vec<String> = self.members().into_iter().filter(|it| it != name).collect();
        self.without(&others)
    }

    /// The names of the members of an `impl`.
    pub fn members(&self) -> Vec<String> {
        self.members.iter().map(|member| member.name.clone()).collect()
    }

    /// Whether it is an `impl` with this member.
    pub fn has_member(&self, name: &str) -> bool {
        self.members.iter().any(|member| member.name == name)
    }

    /// The member at a line and column of the text.
    pub fn member_at(&self, text: &str, line: usize, column: usize) -> Option<String> {
        let before: usize = text.split_inclusive('\n').take(line).map(str::len).sum();
        let own = text[before..].chars().take(column.saturating_sub(1));
        let offset = before + own.map(char::len_utf8).sum::<usize>();
        members(&parse(text)).into_iter().find(|it| it.range.contains(&offset)).map(|it| it.name)
    }
}

/// Keeps only the last definition of each name in a cell, as if each had its own cell. Returns notices about the others.
pub fn last_of_each(new: &mut Vec<Definition>) -> Vec<String> {
    let is_replaced = |at: usize| {
        let later = new[at + 1..].iter().filter(|later| !later.is_conditional());
        !new[at].is_conditional() && later.into_iter().any(|later| new[at].gives_way_to(later))
    };
    let replaced: Vec<bool> = (0..new.len()).map(is_replaced).collect();
    let mut notices = vec![];
    let mut at = replaced.iter();
    new.retain(|each| {
        let is_replaced = at.next() == Some(&true);
        if is_replaced && each.item.kind != Kind::Import {
            let name = each.display_name();
            notices.push(format!(
                "`{name}` is defined twice in this cell; the last definition is used\n"
            ));
        }
        !is_replaced
    });
    notices
}

fn layout(
    item: &Item,
    file: &SourceFile,
    cell: CellNumber,
    head: &str,
    members: &[Member],
) -> Vec<Part> {
    let own = &item.piece.text;
    let text = match &item.kind {
        Kind::Function | Kind::Other | Kind::MacroCall => return vec![],
        Kind::Implementation(_) => {
            let members = members.iter().filter(|member| !member.is_function);
            let part = |Member { name, range, .. }: &Member| Part {
                name: name.clone(),
                is_member: true,
                text: format!("{head} {}", form_of(&parse(&own[range.clone()]))),
            };
            return members.map(part).collect();
        }
        Kind::Trait => form_of(&parse(&signature(file))),
        Kind::Import => plain(file),
        // An included file can change the layout of a type.
        _ if uses_files_or_env(own) => format!("{} by cell {cell}", form_of(file)),
        Kind::Module => form_of(&parse(&types_of(file))),
        _ => form_of(file),
    };
    let names: BTreeSet<&String> = item.names.iter().map(|(_, name)| name).collect();
    let part = |name: &String| Part { name: name.clone(), is_member: false, text: text.clone() };
    names.into_iter().map(part).collect()
}

/// Whether the item defines a type, trait or module of this name.
pub fn is_of_type(item: &Item, name: &str) -> bool {
    item.names.iter().any(|(space, own)| *space == Space::Types && own == name)
}
