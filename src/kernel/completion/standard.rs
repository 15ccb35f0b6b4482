//! Reads the standard library's items from the HTML documentation that rustup installs. Each type has a
//! page that lists its methods.

use crate::context::in_word;
use crate::html::{after_each, before, between, split_once, text, without_links};
use crate::types::{Head, last};
use parking_lot::Mutex;
use pillars_jupyter::Media;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

/// Traits whose methods need no `use`. Operator traits are left out.
const IN_PRELUDE: [&str; 17] = [
    "AsMut",
    "AsRef",
    "Clone",
    "DoubleEndedIterator",
    "ExactSizeIterator",
    "Extend",
    "From",
    "FromIterator",
    "Future",
    "Into",
    "IntoIterator",
    "Iterator",
    "Ord",
    "ToOwned",
    "ToString",
    "TryFrom",
    "TryInto",
];

/// The prefixes of rustdoc's file names, each with the kind of completion that it stands for.
const PAGES: [(&str, &str); 9] = [
    ("struct", "struct"),
    ("enum", "enum"),
    ("trait", "trait"),
    ("fn", "function"),
    ("macro", "macro"),
    ("type", "type"),
    ("constant", "constant"),
    ("union", "struct"),
    ("primitive", "type"),
];

/// A method, function or constant on the page of a type or a trait.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    pub name: String,
    /// `method`, `function`, `constant`.
    pub kind: &'static str,
    /// The trait whose method it is.
    by: Option<String>,
    pub signature: String,
    /// HTML.
    docs: String,
    /// How often the page's examples call it.
    pub calls: usize,
}

/// An item that has its own page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// Its path without `std::`.
    pub path: String,
    pub kind: &'static str,
    file: String,
}

/// The documentation of the standard library.
#[derive(Default)]
pub struct Standard {
    /// The folder of `std`, if it is there.
    folder: Option<PathBuf>,
    items: OnceLock<Vec<Item>>,
    pages: Mutex<BTreeMap<String, Arc<Vec<Member>>>>,
}

impl Standard {
    /// The pages in this folder.
    pub fn new(folder: Option<PathBuf>) -> Self {
        Self { folder, ..Self::default() }
    }

    fn read(&self, file: &str) -> Option<String> {
        fs::read_to_string(self.folder.as_ref()?.join(file)).ok()
    }

    /// All items that have a page.
    fn items(&self) -> &[Item] {
        self.items.get_or_init(|| {
            let list = self.read("all.html").unwrap_or_default();
            let items = after_each(&list, "<li><a href=\"").filter_map(|link| {
                let (file, rest) = link.split_once('"')?;
                let path = rest.strip_prefix('>')?.split_once('<')?.0.to_owned();
                let (prefix, _) = file.rsplit('/').next()?.split_once('.')?;
                let (_, kind) = PAGES.iter().find(|(known, _)| *known == prefix)?;
                Some(Item { path, kind, file: file.to_owned() })
            });
            items.collect()
        })
    }

    /// The item with this path or name. If several match, the one with the shortest path wins.
    fn find(&self, path: &str) -> Option<&Item> {
        let path = without_crate(path);
        let is_it = |item: &&Item| {
            item.path == path || item.path.strip_suffix(path).is_some_and(|it| it.ends_with("::"))
        };
        self.items().iter().filter(is_it).min_by_key(|item| (item.path != path, item.path.len()))
    }

    /// The names in a module, each with its kind. Submodules have the kind `module`.
    pub fn inside(&self, module: &str) -> BTreeMap<String, &'static str> {
        let module = without_crate(module);
        let prefix = if module.is_empty() { String::new() } else { format!("{module}::") };
        let inner = self.items().iter().filter_map(|item| {
            let rest = item.path.strip_prefix(&prefix)?;
            Some(match rest.split_once("::") {
                Some((name, _)) => (name.to_owned(), "module"),
                None => (rest.to_owned(), item.kind),
            })
        });
        inner.filter(|(name, _)| name != "core_arch").collect()
    }

    /// The methods, functions and variants of a type or a trait.
    pub fn members(&self, of: &Head) -> Arc<Vec<Member>> {
        let file = match of {
            Head::Primitive(name) => Some(format!("primitive.{name}.html")),
            Head::Named(path) | Head::Trait(path) => self.find(path).map(|item| item.file.clone()),
        };
        let Some(file) = file else { return Arc::default() };
        if let Some(known) = self.pages.lock().get(&file) {
            return known.clone();
        }
        let members = Arc::new(members(&self.read(&file).unwrap_or_default()));
        self.pages.lock().insert(file, members.clone());
        members
    }

    /// The documentation of a member. For a trait method it comes from the trait's page, which has the full text.
    pub fn describe(&self, member: &Member) -> Media {
        let Member { name, by, signature, docs, .. } = member;
        let of_trait = by.as_ref().map(|by| self.members(&Head::Trait(by.clone())));
        let whole = of_trait.iter().flat_map(|all| all.iter()).find(|it| it.name == *name);
        described(signature, whole.map_or(docs, |whole| &whole.docs))
    }

    /// The documentation of a method of the first everyday type that has one of this name.
    pub fn everyday_method(&self, name: &str) -> Option<Media> {
        let types =
            ["option::Option", "vec::Vec", "collections::BTreeMap", "collections::BTreeSet"];
        let types = types.into_iter().map(|path| Head::Named(path.to_owned()));
        let others = [Head::Primitive("f64"), Head::Primitive("usize"), Head::Primitive("str")];
        let mut all =
            [Head::Trait("iter::Iterator".to_owned())].into_iter().chain(types).chain(others);
        all.find_map(|of| {
            let is_it = |it: &&Member| it.name == name && it.kind == "method" && it.is_in_scope("");
            self.members(&of).iter().find(is_it).map(|member| self.describe(member))
        })
    }

    /// The page of a type, a function, a macro, a keyword.
    pub fn page(&self, name: &str) -> Option<Media> {
        let name = name.trim_end_matches('!');
        let keyword = || (!name.contains([':', '/'])).then(|| format!("keyword.{name}.html"));
        let file = self.find(name).map(|item| item.file.clone()).or_else(keyword)?;
        let page = self.read(&file)?;
        let declared = between(&page, "item-decl\"><code>", "</code></pre>").map(text);
        let docs = between(&page, "<div class=\"docblock\">", "</div></details>")?;
        Some(described(&declared.unwrap_or_else(|| name.to_owned()), docs))
    }
}

impl Member {
    /// Whether a cell can use this member. `session` is the session's source, which may import the member's trait.
    pub fn is_in_scope(&self, session: &str) -> bool {
        let is_known =
            |by: &String| IN_PRELUDE.contains(&by.as_str()) || pillars_parse::has_word(session, by);
        self.by.as_ref().is_none_or(is_known) || self.name == "partial_cmp"
    }
}

/// Removes the crate from a path: `std::fs::File` becomes `fs::File`.
fn without_crate(path: &str) -> &str {
    let (first, rest) = path.split_once("::").unwrap_or((path, ""));
    if ["std", "core", "alloc"].contains(&first) { rest } else { path }
}

fn described(signature: &str, docs: &str) -> Media {
    let escaped = signature.replace('&', "&amp;").replace('<', "&lt;");
    let html = format!("<pre><code>{escaped}</code></pre>{}", without_links(docs));
    Media::plain(format!("{signature}\n\n{}", text(docs))).with("text/html", html)
}

fn members(page: &str) -> Vec<Member> {
    let calls = calls(page);
    let mut seen = BTreeSet::new();
    let members = after_each(page, "<section id=\"").filter_map(member);
    let members = members.filter(|member| seen.insert(member.name.clone()));
    members.map(|it| Member { calls: calls.get(&*it.name).copied().unwrap_or(0), ..it }).collect()
}

/// How often each name occurs in a method call, `.name(`.
fn calls(page: &str) -> BTreeMap<&str, usize> {
    let mut calls = BTreeMap::new();
    for (at, _) in page.match_indices('(') {
        let rest = page[..at].trim_end_matches(in_word);
        if rest.ends_with('.') {
            *calls.entry(&page[rest.len()..at]).or_default() += 1;
        }
    }
    calls
}

fn member(part: &str) -> Option<Member> {
    let (id, rest) = part.split_once('"')?;
    let (kind, name) = id.split_once('.')?;
    // rustdoc appends a number to an id that already occurs on the page, as in `method.len-1`.
    let name = name.split('-').next()?.to_owned();
    let (head, rest) = split_once(rest, "</section>")?;
    let declared = between(head, "code-header\">", "</h")?;
    let signature = text(before(declared, "<div class=\"where\">"));
    let kind = match kind {
        "method" | "tymethod" if takes_self(&signature) => "method",
        "method" | "tymethod" => "function",
        "variant" | "associatedconstant" => "constant",
        _ => return None,
    };
    let (notes, docs) = split_once(rest, "docblock").unwrap_or((rest, ""));
    if head.contains("stab unstable") || notes.contains("stab unstable") {
        return None;
    }
    let docs = docs.split_once('>').map_or("", |(_, docs)| docs);
    let docs = before(docs, "</div></details>").to_owned();
    let is_of_trait = head.contains("trait-impl");
    let by = between(declared, "trait.", ".html#").filter(|_| is_of_trait);
    Some(Member { name, kind, by: by.map(|by| last(by).to_owned()), signature, docs, calls: 0 })
}

fn takes_self(signature: &str) -> bool {
    let arguments = signature.split_once('(').map_or("", |(_, arguments)| arguments);
    let first = arguments.split([',', ')', ':']).next().unwrap_or_default();
    first.ends_with("self")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn standard() -> Standard {
        let toolchain = pillars_prebuild::Toolchain::find(env!("CARGO_MANIFEST_DIR").as_ref());
        Standard::new(toolchain.unwrap().documentation())
    }

    #[test]
    fn a_bare_name_finds_the_method_of_an_everyday_type() {
        let text =
            |name| standard().everyday_method(name).map(|it| it.data["text/plain"].to_string());
        for (name, words) in [
            ("is_none_or", "None"),
            ("fold", "accumulator"),
            ("entry", "in-place"),
            ("sqrt", "square root"),
        ] {
            assert!(text(name).unwrap().contains(words), "{name}");
        }
        assert_eq!(text("simulate"), None);
    }

    #[test]
    fn types_have_the_methods_that_can_be_called() {
        let standard = standard();
        for (of, wanted, unwanted) in [
            (Head::Named("std::vec::Vec".into()), vec!["push", "len", "iter", "sort"], "sum"),
            (Head::Named("std::iter::Map".into()), vec!["sum", "collect", "map"], "array_chunks"),
            (Head::Primitive("f64"), vec!["sqrt", "powi", "max"], "push"),
            (Head::Trait("std::iter::Iterator".into()), vec!["next", "sum"], "push"),
            (Head::Named("std::collections::HashMap".into()), vec!["entry", "get"], "type_id"),
        ] {
            let members = standard.members(&of);
            let has = |name: &str| {
                members
                    .iter()
                    .any(|it| it.name == name && it.kind == "method" && it.is_in_scope(""))
            };
            assert!(wanted.iter().all(|name| has(name)), "{of:?}: {wanted:?}");
            assert!(!has(unwanted), "{of:?}: {unwanted}");
        }
        let new = standard.members(&Head::Named("Vec".into()));
        assert!(new.iter().any(|it| it.name == "new" && it.kind == "function"));
    }

    #[test]
    fn what_has_a_page_is_described() {
        let standard = standard();
        for (name, said) in [
            ("HashMap", "quadratic probing"),
            ("std::fs::read", "entire contents of a file"),
            ("println!", "with a newline"),
            ("match", "Control flow"),
        ] {
            let page = standard.page(name).unwrap_or_else(|| panic!("{name}"));
            assert!(page.data["text/plain"].as_str().unwrap().contains(said), "{name}");
        }
        let map = standard.members(&Head::Named("std::iter::Map".into()));
        let sum = map.iter().find(|it| it.name == "sum").unwrap();
        let said = standard.describe(sum).data["text/plain"].as_str().unwrap().to_owned();
        assert!(
            said.starts_with("fn sum<S>(self) -> S") && said.contains("empty iterator"),
            "{said}"
        );
        assert_eq!(standard.inside("std::collections")["HashMap"], "struct");
        assert_eq!(standard.inside("std")["collections"], "module");
    }
}
