//! Classifies a type by what its values contain. A type is plain data only if each of its parts is known to be.

use super::Definitions;
use super::definition::{Definition, is_of_type};
use super::text::parse;
use crate::compiler::CRATE_PREFIX;
use crate::kinds::{
    Content, LIBRARY_CODE, LIBRARY_INSTANCES, is_data, is_opaque, is_shared, is_standard_data,
};
use crate::parse::{Kind, has_word, words};
use ra_ap_syntax::SyntaxKind::{
    DYN_TRAIT_TYPE, FN_PTR_TYPE, IMPL_TRAIT_TYPE, MACRO_TYPE, MUT_KW, PTR_TYPE, UNION,
};
use ra_ap_syntax::ast::{self, AstNode, HasName as _};
use std::collections::BTreeSet;

impl Definitions {
    /// What the values of a type contain. The name is the compiler's.
    pub fn content(&self, type_name: &str) -> Content {
        self.content_with(type_name, &[])
    }

    /// The same for a value in which these `extensible` types of the library hold none of the user's code.
    pub fn content_with(&self, type_name: &str, extensible: &[&str]) -> Content {
        let mut seen = BTreeSet::new();
        let is_known = |path: &str| match own_name(path) {
            Some(name) => {
                self.own_type(name).is_some() && self.is_data(name, extensible, &mut seen)
            }
            None => is_data(path, extensible),
        };
        let instances = extensible.iter().filter(|it| it.contains('<')).chain(LIBRARY_INSTANCES);
        let rest = instances.fold(type_name.to_owned(), |rest, it| rest.replace(it, "()"));
        let is_hidden = is_opaque(type_name) || self.older_name(type_name).is_some();
        if !is_hidden && paths(&rest).all(is_known) {
            return Content::Data;
        }

        let has_shared_type = |it: &Definition| {
            it.item.kind == Kind::Type && it.words.iter().any(|word| is_shared(word))
        };
        let is_shared = words(type_name).iter().any(|word| is_shared(word))
            || self.has_part(type_name, &is_shared)
            || has_word(type_name, "dyn") && self.list.iter().any(|it| has_shared_type(it));
        if is_shared { Content::Shared } else { Content::Unknown }
    }

    /// Whether the values of a type may point to compiled functions. A closure or a function item has none: its type names
    /// the code, so it calls the newest version.
    pub fn keeps_code(&self, type_name: &str) -> bool {
        let is_of_library = |path: &str| {
            path.starts_with("pillars")
                && path.rsplit("::").next().is_some_and(|it| LIBRARY_CODE.contains(&it))
        };
        let is_keeper = |word: &str| {
            word == "dyn"
                || LIBRARY_CODE.contains(&word)
                    && self.own_type(word).is_none_or(|it| it.item.kind == Kind::Import)
        };
        let has = |wanted: &str| self.has_part(type_name, &|word| word == wanted);
        let is_named_code = type_name.contains('{');
        has_word(type_name, "dyn")
            || has_word(type_name, "fn") && !is_named_code
            || paths(type_name).any(is_of_library)
            || self.has_part(type_name, &is_keeper)
            // The words of a layout include those of a `const fn` that gives the length of an array.
            || has("fn") && !has("const")
    }

    /// Whether a type may contain one that the user has defined or added.
    pub fn may_hold_own_type(type_name: &str) -> bool {
        is_opaque(type_name) || paths(type_name).any(|it| it.contains("::") && !is_built_in(it))
    }

    fn own_type(&self, name: &str) -> Option<&Definition> {
        self.list.iter().find(|it| is_of_type(&it.item, name)).map(|it| &**it)
    }

    /// Whether a path in a definition names plain data. The types in `seen` are being looked at already.
    fn is_data(&self, path: &str, extensible: &[&str], seen: &mut BTreeSet<String>) -> bool {
        if !seen.insert(path.to_owned()) {
            return true;
        }
        let Some(own) = self.own_type(path) else {
            return is_data(path, extensible) && !self.list.iter().any(|it| may_give(it, path));
        };

        let text = &own.item.piece.text;
        let may_drop = |it: &Definition| {
            it.words.contains("Drop") && (it.words.contains(path) || it.item.kind == Kind::Macro)
        };
        match own.item.kind {
            Kind::Import => {
                paths(text).find(|it| it.contains("::")).is_some_and(|it| is_data(it, extensible))
            }
            Kind::Type if !self.list.iter().any(|it| may_drop(it)) => {
                let parts = own.parts.get_or_init(|| parts_of(text)).as_ref();
                parts.is_some_and(|parts| {
                    parts.iter().all(|part| self.is_data(part, extensible, seen))
                })
            }
            _ => false,
        }
    }
}

/// Whether a definition may give this name to another type than the prelude's, without saying so. The library has common
/// names, such as `Queue` and `Table`, which a macro or another crate may well use too.
fn may_give(definition: &Definition, name: &str) -> bool {
    let is_of_library = !is_standard_data(name) && !name.contains("::");
    let is_foreign = |path: &str| {
        let is_of_enum =
            path.rsplit("::").nth(1).is_some_and(|it| it.starts_with(char::is_uppercase));
        path.contains("::")
            && !is_of_enum
            && !path.starts_with("std::")
            && !path.starts_with("pillars::prelude::")
    };
    match definition.item.kind {
        Kind::Module => definition.inner.contains(name),
        Kind::Macro => is_of_library && definition.words.contains(name),
        _ => {
            is_of_library
                && definition.is_glob()
                && paths(&definition.item.piece.text).any(is_foreign)
        }
    }
}

/// The paths and keywords in a type, without its lifetimes and numbers.
fn paths(text: &str) -> impl Iterator<Item = &str> {
    let all = text.split(|sign: char| !sign.is_alphanumeric() && !"_:'".contains(sign));
    all.filter(|it| it.starts_with(|sign: char| sign != '\'' && !sign.is_numeric()))
}

/// The path of one of the user's types, without its crate.
fn own_name(path: &str) -> Option<&str> {
    Some(path.strip_prefix(CRATE_PREFIX)?.split_once("::")?.1)
}

fn is_built_in(path: &str) -> bool {
    ["std::", "core::", "alloc::", "pillars", "polars"].iter().any(|it| path.starts_with(it))
}

/// The paths of the types that the definition of a type names, without its parameters. `None` if a part hides its content.
fn parts_of(definition: &str) -> Option<Vec<String>> {
    let file = parse(definition);
    let hiding =
        [DYN_TRAIT_TYPE, FN_PTR_TYPE, IMPL_TRAIT_TYPE, MACRO_TYPE, MUT_KW, PTR_TYPE, UNION];
    if file.syntax().descendants_with_tokens().any(|it| hiding.contains(&it.kind())) {
        return None;
    }

    let nodes = || file.syntax().descendants();
    let parameters = nodes().filter_map(|it| Some(ast::TypeParam::cast(it)?.name()?.to_string()));
    let parameters: Vec<String> = parameters.chain(["Self".to_owned()]).collect();
    let written = |path: ast::Path| {
        let names = path.segments().map(|it| Some(it.name_ref()?.to_string()));
        Some(names.collect::<Option<Vec<_>>>()?.join("::"))
    };
    let types = nodes().filter(|it| it.ancestors().all(|it| !ast::TypeBound::can_cast(it.kind())));
    let types = types.filter_map(|it| ast::PathType::cast(it)?.path()).map(written);
    types.filter(|path| path.as_ref().is_none_or(|it| !parameters.contains(it))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::definitions::units::Written;

    #[test]
    fn a_type_is_data_only_if_all_its_parts_are_known() {
        for (code, is_data) in [
            ("struct T { name: String, next: Option<Box<T>> }", true),
            ("enum T<A: Clone> { One(A), Two(GridCell) } struct GridCell([u8; 2]);", true),
            ("use std::time::Duration as Time; struct T(Time, Estimate);", true),
            ("use std::cell::Cell as Vec; struct T(Vec<u8>);", false),
            ("type Count = std::cell::Cell<u8>; struct T(Count);", false),
            ("use std::collections::*; use Shape::*; struct T(Network);", true),
            ("use other::*; struct T(Network);", false),
            ("macro_rules! make { () => { struct Network(Cell<u8>); } } struct T(Network);", false),
            ("struct T(Queue);", false),
            ("struct T(Box<dyn Fn()>);", false),
            ("struct T<'a>(&'a mut u8);", false),
            ("struct T<I: Iterator>(I::Item);", false),
            ("struct T(pillars::real::Relay);", false),
            ("struct T(Log); struct Log; impl Drop for Log { fn drop(&mut self) {} }", false),
        ] {
            let mut all = Definitions::default();
            all.assume(&Written::new(&crate::parse::split(code).items, 1.into()));
            let content = all.content("std::vec::Vec<cell_0123456789ab::T>");
            assert_eq!(content == Content::Data, is_data, "{code}");
        }
    }

    #[test]
    fn what_hides_its_content_is_unknown() {
        for (name, content) in [
            ("std::collections::HashMap<u8, [&'static str; 2]>", Content::Data),
            ("std::rc::Rc<std::cell::RefCell<u8>>", Content::Shared),
            ("std::sync::mpsc::Sender<u8>", Content::Shared),
            ("std::rc::Rc<u8>", Content::Unknown),
            ("std::boxed::Box<dyn Fn() -> u32>", Content::Unknown),
            ("&mut u8", Content::Unknown),
            ("*const u8", Content::Unknown),
            ("other::Vec<u8>", Content::Unknown),
            ("cell_0123456789ab::Network", Content::Unknown),
            ("pillars::prelude::Outcome<pillars::prelude::RegisterSpec>", Content::Data),
            ("pillars::prelude::Outcome<u8>", Content::Unknown),
        ] {
            assert_eq!(Definitions::default().content(name), content, "{name}");
        }
    }
}
