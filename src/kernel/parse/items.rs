//! Classifies the items of a cell, and finds the names that each item defines.

use super::outline::is_standard_macro;
use super::source::{Piece, words};
use crate::tokens::Blank as _;
use ra_ap_syntax::ast::{self, AstNode, HasGenericParams, HasName};
use ra_ap_syntax::{SyntaxElement, SyntaxKind, SyntaxNode, TextRange, TextSize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// A definition: function, type, trait, implementation, import, macro, ...
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// The item's text and its position in the cell.
    pub piece: Piece,
    /// What it defines.
    pub kind: Kind,
    /// The names that the item defines.
    pub names: BTreeSet<Name>,
}

impl Item {
    /// The first of its names.
    pub fn name(&self) -> Option<&String> {
        self.names.first().map(|(_, name)| name)
    }

    /// The Rust file from which `:load` has read it.
    pub fn file(&self) -> Option<&PathBuf> {
        self.piece.origins.first()?.of.path.as_ref()
    }

    /// The names that the item defines in the value namespace, where they would clash with variables.
    pub fn values(&self) -> impl Iterator<Item = &String> {
        let is_value = |(space, name): &&Name| match self.kind {
            Kind::Import => *space == Space::Values && name.starts_with(char::is_uppercase),
            _ => *space == Space::Values,
        };
        self.names.iter().filter(is_value).map(|(_, name)| name)
    }
}

/// One of Rust's three namespaces. A function and a module, for example, may have the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Space {
    /// Types, traits and modules.
    Types,
    /// Functions, constants and statics.
    Values,
    /// Macros.
    Macros,
}

/// A name with its namespace.
pub type Name = (Space, String);

/// What an item defines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A plain function, which no type depends on.
    Function,
    /// A struct, enum, union, type alias, constant or `const fn`: anything that a value's layout can depend on.
    Type,
    /// A module.
    Module,
    /// A macro.
    Macro,
    /// A macro call that expands to definitions.
    MacroCall,
    /// A trait.
    Trait,
    /// A static.
    Static,
    /// An `impl` block. The first list has the names of its type and its trait, and the second has all words of its
    /// header. Rust's orphan rule requires the block to be in the crate of that type or trait. If the user has defined
    /// neither, a type from the second list decides.
    Implementation([Vec<String>; 2]),
    /// The import of one name, or a glob import.
    Import,
    /// An `extern` block, or any other item.
    Other,
}

/// Classifies an item and collects its names.
pub fn describe(item: &ast::Item, piece: Piece) -> Item {
    let kind = match item {
        ast::Item::Fn(item) if item.const_token().is_none() => Kind::Function,
        ast::Item::Struct(_)
        | ast::Item::Enum(_)
        | ast::Item::Union(_)
        | ast::Item::TypeAlias(_)
        | ast::Item::Fn(_)
        | ast::Item::Const(_) => Kind::Type,
        ast::Item::Module(_) => Kind::Module,
        ast::Item::MacroRules(_) => Kind::Macro,
        ast::Item::Trait(_) => Kind::Trait,
        ast::Item::Static(_) => Kind::Static,
        ast::Item::Impl(item) => {
            let names = [item.self_ty(), item.trait_()].into_iter().flatten();
            let names = names.filter_map(|part| own_name(&part)).collect();
            let generics = item.generic_param_list().map(|list| list.syntax().clone());
            let parts = [item.self_ty(), item.trait_()].into_iter().flatten();
            let parts = parts.map(|part| part.syntax().clone()).chain(generics);
            let words = parts.flat_map(|part| words(&part.text().to_string()).into_iter());
            Kind::Implementation([names, words.collect()])
        }
        ast::Item::Use(_) | ast::Item::ExternCrate(_) => Kind::Import,
        _ => Kind::Other,
    };
    Item { piece, kind, names: names_of(item) }
}

/// The names that an item defines. A `use` has none here, because `imports.rs` splits it into its names.
fn names_of(item: &ast::Item) -> BTreeSet<Name> {
    use Space::{Macros, Types, Values};
    let text = |name: Option<ast::Name>| name.map(|name| name.text().to_string());
    let of = |name: Option<ast::Name>, spaces: &[Space]| -> BTreeSet<Name> {
        let name = text(name);
        name.into_iter().flat_map(|name| spaces.iter().map(move |it| (*it, name.clone()))).collect()
    };
    match item {
        // Tuple structs and unit structs also define a value, their constructor.
        ast::Item::Struct(item) => match item.field_list() {
            Some(ast::FieldList::RecordFieldList(_)) => of(item.name(), &[Types]),
            _ => of(item.name(), &[Types, Values]),
        },
        ast::Item::Enum(item) => of(item.name(), &[Types]),
        ast::Item::Union(item) => of(item.name(), &[Types]),
        ast::Item::TypeAlias(item) => of(item.name(), &[Types]),
        ast::Item::Trait(item) => of(item.name(), &[Types]),
        ast::Item::Module(item) => of(item.name(), &[Types]),
        ast::Item::Fn(item) => of(item.name(), &[Values]),
        ast::Item::Const(item) => of(item.name(), &[Values]),
        ast::Item::Static(item) => of(item.name(), &[Values]),
        ast::Item::MacroRules(item) => of(item.name(), &[Macros]),
        ast::Item::ExternCrate(item) => {
            let renamed = item.rename().and_then(|rename| text(rename.name()));
            let own = || item.name_ref().map(|name| name.text().to_string());
            renamed.or_else(own).into_iter().map(|name| (Types, name)).collect()
        }
        ast::Item::ExternBlock(item) => {
            let members = item.extern_item_list().into_iter().flat_map(|list| list.extern_items());
            let names = members.filter_map(|member| match member {
                ast::ExternItem::Fn(member) => text(member.name()),
                ast::ExternItem::Static(member) => text(member.name()),
                _ => None,
            });
            names.map(|name| (Values, name)).collect()
        }
        _ => BTreeSet::new(),
    }
}

/// The name of a type or a trait, without its path and generic arguments. For `&T` it is the name of `T`.
pub fn own_name(part: &ast::Type) -> Option<String> {
    match part {
        ast::Type::PathType(part) => Some(part.path()?.segment()?.name_ref()?.text().to_string()),
        ast::Type::RefType(part) => own_name(&part.ty()?),
        _ => None,
    }
}

/// The keywords with which a definition in a macro's expansion can start.
const BEGINNINGS: [SyntaxKind; 12] = [
    SyntaxKind::PUB_KW,
    SyntaxKind::STRUCT_KW,
    SyntaxKind::ENUM_KW,
    SyntaxKind::FN_KW,
    SyntaxKind::IMPL_KW,
    SyntaxKind::TRAIT_KW,
    SyntaxKind::MOD_KW,
    SyntaxKind::CONST_KW,
    SyntaxKind::STATIC_KW,
    SyntaxKind::TYPE_KW,
    SyntaxKind::USE_KW,
    SyntaxKind::EXTERN_KW,
];

/// The right-hand sides of the rules of a macro.
fn right_sides(rules: &ast::MacroRules) -> Vec<SyntaxNode> {
    let rules = rules.token_tree().map(|tree| tree.syntax().clone());
    let parts = rules.into_iter().flat_map(|rules| rules.children_with_tokens());
    let parts: Vec<_> = parts.filter(|part| !part.kind().is_blank()).collect();
    let is_written = |at: usize| at > 0 && parts[at - 1].kind() == SyntaxKind::R_ANGLE;
    let trees = parts.iter().enumerate().filter(|(at, _)| is_written(*at));
    trees.filter_map(|(_, part)| part.as_node().cloned()).collect()
}

/// The right-hand sides of those rules of a macro that start with a definition.
pub fn written_items(rules: &ast::MacroRules) -> Vec<SyntaxNode> {
    let is_item = |first: SyntaxElement| BEGINNINGS.contains(&first.kind());
    right_sides(rules).into_iter().filter(|tree| first_word(tree).is_some_and(is_item)).collect()
}

/// The first keyword or name in a token tree, after any attributes. If the tree starts with a repetition `$(..)*`, the
/// search continues inside the repetition.
fn first_word(tree: &SyntaxNode) -> Option<SyntaxElement> {
    for part in tree.children_with_tokens().skip(1) {
        let text = part.as_node().map(|node| node.text().to_string());
        match (part.kind(), text) {
            (SyntaxKind::POUND | SyntaxKind::DOLLAR | SyntaxKind::STAR, _) => {}
            (kind, None) if kind.is_blank() => {}
            // `#[derive(Debug)]`, `$(#[$meta])*`
            (_, Some(text)) if text.starts_with('[') || text.starts_with("(#") => {}
            (_, Some(text)) if text.starts_with('(') => return first_word(part.as_node()?),
            _ => return Some(part),
        }
    }
    None
}

/// The macros that a file defines, and for each whether it expands to definitions. A macro is left out if that depends on
/// another macro or on an argument that is a definition.
pub fn macros(file: &SyntaxNode) -> BTreeMap<String, bool> {
    let is_call = |first: SyntaxElement| {
        let name = first.to_string();
        let is_marked = first.next_sibling_or_token().is_some_and(|it| it.to_string() == "!");
        is_marked && !is_standard_macro(&name)
    };
    let rules = file.descendants().filter_map(ast::MacroRules::cast);
    let named = rules.filter_map(|rules| {
        let writes = !written_items(&rules).is_empty();
        let is_open = right_sides(&rules).iter().filter_map(first_word).any(is_call)
            || [":item", ":vis"].iter().any(|it| rules.to_string().contains(it));
        (writes || !is_open).then_some((rules.name()?.text().to_string(), writes))
    });
    named.collect()
}

/// Macros that take items as input but do not define them.
const QUOTING: [&str; 5] = ["parse_quote", "quote", "quote_spanned", "stringify", "test"];

/// Macros that take any number of types and expand each independently, to the type and its `impl` blocks.
const BY_ITSELF: [&str; 1] = ["data"];

/// A definition among the arguments of a macro call.
pub struct Given {
    pub name: String,
    /// The offset of the definition's keyword, if the definition is not `pub`.
    pub private: Option<TextSize>,
}

/// For a call of a macro in `BY_ITSELF`, the range of each type up to its closing brace or its semicolon.
pub fn each_given(name: &str, call: &ast::MacroCall) -> Vec<TextRange> {
    let tree = call.token_tree().filter(|_| BY_ITSELF.contains(&name));
    let parts = tree.iter().flat_map(|tree| tree.syntax().children_with_tokens());
    let ends = parts.filter(|part| match part.as_node() {
        Some(tree) => tree.text().char_at(TextSize::new(0)) == Some('{'),
        None => part.kind() == SyntaxKind::SEMICOLON,
    });
    let start = tree.iter().filter_map(|tree| tree.l_curly_token());
    let mut start = start.map(|bracket| bracket.text_range().end()).next().unwrap_or_default();
    let part = |last: SyntaxElement| {
        let end = last.text_range().end();
        TextRange::new(std::mem::replace(&mut start, end), end)
    };
    ends.map(part).collect()
}

/// The definitions that a macro is called with, as in `bitflags! { struct Flags: u8 { .. } }`.
pub fn given(name: &str, call: &ast::MacroCall) -> Vec<Given> {
    const KEYWORDS: [SyntaxKind; 4] =
        [SyntaxKind::STRUCT_KW, SyntaxKind::ENUM_KW, SyntaxKind::FN_KW, SyntaxKind::TRAIT_KW];
    let tree = call.token_tree().filter(|_| !QUOTING.contains(&name));
    let parts = tree.iter().flat_map(|tree| tree.syntax().children_with_tokens());
    let parts: Vec<_> = parts.filter(|part| !part.kind().is_blank()).collect();
    let found = parts.windows(3).filter_map(|part| {
        // A definition starts after the opening bracket, after an attribute, or after another definition.
        let is_private = match part[0].kind() {
            SyntaxKind::PUB_KW => false,
            SyntaxKind::TOKEN_TREE | SyntaxKind::SEMICOLON | SyntaxKind::L_CURLY => true,
            _ => return None,
        };
        let is_alias = part[1].kind() == SyntaxKind::TYPE_KW && BY_ITSELF.contains(&name);
        let name = part[2].as_token().filter(|_| is_alias || KEYWORDS.contains(&part[1].kind()))?;
        let private = is_private.then(|| part[1].text_range().start());
        Some(Given { name: name.text().to_owned(), private })
    });
    found.collect()
}
