//! Reads one definition or `impl` block, with its fields, variants and methods.

use super::tree::{Access, Gives, Impl};
use super::{Id, Item, Name, Role};
use crate::imports::segments;
use crate::names::{described, on_one_line};
use ra_ap_syntax::SyntaxNode;
use ra_ap_syntax::ast::{self, AstNode, HasVisibility};

/// The attributes of a node, without their brackets and spaces.
pub struct Attributes(Vec<String>);

impl Attributes {
    pub fn of(node: &SyntaxNode) -> Self {
        let metas = node.children().filter_map(|child| ast::Attr::cast(child)?.meta());
        Self(metas.map(|meta| meta.syntax().to_string().replace(' ', "")).collect())
    }

    pub fn has(&self, attribute: &str) -> bool {
        self.0.iter().any(|own| own == attribute)
    }

    pub fn is_hidden(&self) -> bool {
        self.has("doc(hidden)")
    }

    pub fn is_for_tests(&self) -> bool {
        self.has("cfg(test)") || self.0.iter().any(|own| own.starts_with("cfg(all(test,"))
    }

    /// The file in `#[path = "file"]`.
    pub fn path(&self) -> Option<&str> {
        self.0.iter().find_map(|own| own.strip_circumfix("path=\"", '"'))
    }

    /// Who can see the item that has these attributes.
    pub fn access(&self, item: &impl HasVisibility) -> Access {
        match item.visibility() {
            None => Access::Private,
            Some(visibility) if visibility.syntax().text() != "pub" => Access::Restricted,
            Some(_) if self.is_hidden() => Access::Hidden,
            Some(_) => Access::Public,
        }
    }
}

/// A definition with the members inside it, before it has a number.
pub struct Member {
    item: Item,
    is_hidden: bool,
    inside: Vec<Member>,
}

impl Member {
    /// Appends the definition and its members to `items`, and returns its number.
    pub fn add_to(self, items: &mut Vec<Item>, owner: Option<Id>) -> Id {
        let id = items.len();
        if let Some(owner) = owner {
            let name = self.item.entry.name.clone();
            items[owner].names.push(Name { name, item: id, is_hidden: self.is_hidden });
        }
        items.push(Item { owner, ..self.item });
        for member in self.inside {
            member.add_to(items, Some(id));
        }
        id
    }
}

/// Reads a definition. Returns `None` if it has no name or exists only in tests.
pub fn member(node: &SyntaxNode, role: Role) -> Option<Member> {
    let attributes = Attributes::of(node);
    if attributes.is_for_tests() {
        return None;
    }
    let mut entry = described(&ast::AnyHasName::cast(node.clone())?, role.kind(), None)?;
    let parts = node.children().flat_map(|list| list.children());
    let inside = match role {
        Role::Struct => parts.filter(is_public).filter_map(field).collect(),
        Role::Variant => {
            entry.signature = on_one_line(&entry.text).replace(", }", " }");
            parts.filter_map(field).collect()
        }
        Role::Enum => {
            let variants = parts.filter(|part| ast::Variant::can_cast(part.kind()));
            variants.filter_map(|variant| member(&variant, Role::Variant)).collect()
        }
        Role::Trait => {
            let role =
                |function: &ast::Fn| function.body().map_or(Role::Required, |_| Role::Provided);
            parts.filter_map(ast::AssocItem::cast).filter_map(|it| associated(&it, role)).collect()
        }
        _ => vec![],
    };
    Some(Member { item: Item::new(entry, role), is_hidden: attributes.is_hidden(), inside })
}

fn field(node: SyntaxNode) -> Option<Member> {
    member(ast::RecordField::cast(node)?.syntax(), Role::Field)
}

fn is_public(node: &SyntaxNode) -> bool {
    let visibility = ast::AnyHasVisibility::cast(node.clone()).and_then(|it| it.visibility());
    visibility.is_some_and(|visibility| visibility.syntax().text() == "pub")
}

/// Reads an item of a trait or of an `impl` block. `role` gives the role of a function.
fn associated(item: &ast::AssocItem, role: impl Fn(&ast::Fn) -> Role) -> Option<Member> {
    let role = match item {
        ast::AssocItem::Fn(function) => role(function),
        ast::AssocItem::Const(_) => Role::Constant,
        ast::AssocItem::TypeAlias(_) => Role::AssociatedType,
        ast::AssocItem::MacroCall(_) => return None,
    };
    member(item.syntax(), role)
}

/// The segments of a type that is written as a path.
pub fn path_of(written: Option<ast::Type>) -> Option<Vec<String>> {
    let ast::Type::PathType(written) = written? else { return None };
    Some(segments(&written.path()?))
}

/// What an `impl` block in `module` gives to its type.
pub fn of_impl(module: Id, block: &ast::Impl) -> Vec<Impl> {
    let Some(of) = path_of(block.self_ty()) else { return vec![] };
    let is_hidden = Attributes::of(block.syntax()).is_hidden();
    let mut items = block.assoc_item_list().into_iter().flat_map(|list| list.assoc_items());
    let gives = match path_of(block.trait_()) {
        Some(_) if is_hidden => vec![],
        Some(path) if path.last().is_some_and(|name| name == "Deref") => {
            let target =
                items.find_map(|it| path_of(ast::TypeAlias::cast(it.syntax().clone())?.ty()));
            target.map(Gives::Target).into_iter().collect()
        }
        Some(path) => vec![Gives::Trait(path)],
        None => {
            let public = items.filter(|item| is_public(item.syntax()));
            public.filter_map(|item| inherent(&item, is_hidden)).collect()
        }
    };
    gives.into_iter().map(|gives| Impl { module, of: of.clone(), gives }).collect()
}

/// Reads a public item of an `impl` block without a trait. `is_hidden` tells whether the block is hidden.
fn inherent(item: &ast::AssocItem, is_hidden: bool) -> Option<Gives> {
    let mut member = associated(item, |_| Role::Method)?;
    member.is_hidden |= is_hidden;
    Some(Gives::Member(Box::new(member)))
}
