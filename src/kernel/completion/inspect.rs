//! Finds what to describe: for the name at the cursor, and for `?name`.

use crate::context::{Before, Context, in_word};
use crate::help::{self, Page};
use crate::library::{Id, Role};
use crate::members::{Found, follows_dot};
use crate::scope::Scope;
use crate::{KEYWORDS, RustAssistant, STANDARD, in_cell, names, search};
use pillars_jupyter::{Detail, Media};
use pillars_parse::{Kind, split, tokens};

/// Rust's own page says only that it applies derive macros.
const DERIVE: &str = "Before a struct or an enum, `derive` has the compiler write routine code for it: `Clone` for `.clone()`, \
                      `Copy` for copying without that call, `Debug` for printing with `{:?}`, `PartialEq` and `Eq` for `==`, \
                      `PartialOrd` and `Ord` for `<`, field by field, `Hash` for hash tables, and `Default` for a value of \
                      zeros and empty collections. See https://doc.rust-lang.org/book/appendix-03-derivable-traits.html.";

/// The most members of the library that are named below a page of Rust's.
const OTHERS: usize = 8;

impl RustAssistant {
    /// The help for `?name`: the item with that name, or else a search of the library. `??name` includes the source.
    pub fn page(&self, name: &str) -> Media {
        let (name, detail) = match name.strip_prefix('?') {
            Some(name) => (name.trim(), Detail::Source),
            None => (name.trim(), Detail::Description),
        };
        let code = name.trim_end_matches("()").trim_end_matches('!');
        let is_phrase = code.contains(' ') && !code.contains(['.', ':', '(']);
        let found =
            (!is_phrase).then(|| self.describe(code, code.chars().count(), detail)).flatten();
        let found = found.or_else(|| self.describe_rusts_own(code));
        let found = found.or_else(|| search::search(self.library(), code, detail));
        let found = crate::topics::with_guide(code, found);
        found.unwrap_or_else(|| Media::plain(format!("there is no description of `{name}`")))
    }

    /// Describes `derive`, or a method of one of Rust's everyday types. It names the library's members of that name too.
    fn describe_rusts_own(&self, word: &str) -> Option<Media> {
        let mut page = match word.trim_start_matches("#[").trim_end_matches(']') {
            "derive" => described(
                "#[derive(Clone, Debug, PartialEq)]\nstruct Point { x: i64, y: i64 }",
                DERIVE,
            ),
            _ => self.standard.everyday_method(word)?,
        };
        let named = self.library().named(word).into_iter();
        let titles: Vec<&str> =
            named.map(|id| self.library().item(id).title.as_str()).take(OTHERS).collect();
        if !titles.is_empty() {
            let others = format!("The library also has: {}", titles.join(", "));
            for (kind, content) in &mut page.data {
                let text = content.as_str().unwrap_or_default().trim_end();
                *content = match kind.as_str() {
                    "text/html" => format!("{text}<p>{others}</p>"),
                    _ => format!("{text}\n\n{others}\n"),
                }
                .into();
            }
        }
        Some(page)
    }

    /// Describes the name at the cursor.
    pub(crate) fn describe(&self, code: &str, cursor: usize, detail: Detail) -> Option<Media> {
        // The word may continue after the cursor.
        let rest = code.chars().skip(cursor).take_while(|c| in_word(*c)).count();
        let Context { start, typed, before } = Context::at(code, cursor + rest);
        match &before {
            _ if typed.is_empty() => None,
            Before::Dot(receiver) => match self.type_before(code, start, receiver) {
                Some(type_name) => {
                    self.describe_among(self.members(&type_name, code), &typed, detail)
                }
                None => {
                    // The receiver may be the name of a type, as in `?Queue.simulate`.
                    let of_type = self.in_library(&format!("{receiver}::{typed}"), code);
                    let mut members =
                        if of_type.is_empty() { self.library().named(&typed) } else { of_type };
                    members.retain(|id| follows_dot(&self.library().item(*id).entry));
                    self.describe_items(&members, &[], detail)
                }
            },
            Before::Path(path) => {
                let whole = format!("{path}::{typed}");
                let found = self.describe_items(&self.in_library(&whole, code), &[], detail);
                let found =
                    found.or_else(|| self.describe_among(self.inside(path, code), &typed, detail));
                found.or_else(|| self.standard.page(&whole))
            }
            Before::Nothing => self.describe_word(&typed, code, detail),
        }
    }

    /// Describes the innermost function, method or macro that has help, and whose arguments contain the byte offset `at`.
    pub(crate) fn describe_call(&self, code: &str, at: usize, detail: Detail) -> Option<Media> {
        // Each attempt may ask the compiler for the type of a receiver.
        const ATTEMPTS: usize = 8;
        let calls = tokens::open_calls(&code[..at]);
        let mut ends = calls.into_iter().take(ATTEMPTS).map(|end| code[..end].chars().count());
        ends.find_map(|end| self.describe(code, end, detail))
    }

    /// Describes those of the names that are `word`.
    fn describe_among(&self, mut found: Vec<Found>, word: &str, detail: Detail) -> Option<Media> {
        found.retain(|each| each.completion().text == word);
        match found.first()? {
            Found::Entry(entry) => {
                let code = if detail == Detail::Source { &entry.text } else { &entry.signature };
                Some(described(code, &entry.docs))
            }
            Found::Standard(member) => Some(self.standard.describe(member)),
            Found::Library(..) => {
                let ids = found.iter().filter_map(|each| match each {
                    Found::Library(_, name) => Some(name.item),
                    _ => None,
                });
                self.describe_items(&ids.collect::<Vec<_>>(), &[], detail)
            }
        }
    }

    /// Describes items of the library. What it takes from the standard library has its page there.
    fn describe_items(&self, ids: &[Id], others: &[Id], detail: Detail) -> Option<Media> {
        let first = self.library().item(*ids.first()?);
        let standard = (first.role == Role::Foreign).then(|| self.standard.page(&first.entry.text));
        standard.flatten().or_else(|| help::of_items(self.library(), ids, others, detail))
    }

    /// Describes a word that follows neither a dot nor a path.
    fn describe_word(&self, word: &str, code: &str, detail: Detail) -> Option<Media> {
        let session = self.engine.session();
        if let Some(type_name) = session.variables.get(word) {
            return Some(described(&format!("{word}: {type_name}"), ""));
        }
        // The cell's own definition is newer than the session's.
        if let Some(text) = defined_in(code, word).as_ref().or(session.items.get(word))
            && let Some((code, docs)) = names::of_definition(text)
        {
            let code = if detail == Detail::Source { names::bare(text) } else { &code };
            return Some(described(code, &docs));
        }
        // A local variable or a parameter shadows the library's function of the same name.
        if in_cell(code, usize::MAX).any(|item| item.text == word) {
            return None;
        }
        let scope = Scope::new(self.library(), &(session.source + code));
        let anywhere = scope.anywhere(word);
        let is_standard = KEYWORDS.contains(&word)
            || STANDARD.iter().any(|(name, ..)| name.trim_end_matches('!') == word);
        let found = match scope.bound(word) {
            Some(ids) => self.describe_items(&ids, &anywhere, detail),
            None if is_standard => None,
            None => self.describe_items(&anywhere, &[], detail),
        };
        // The toolchain's documentation may not be installed.
        let usage = STANDARD.iter().find(|(name, ..)| name.strip_suffix('!') == Some(word));
        found.or_else(|| self.standard.page(word)).or_else(|| Some(described(usage?.2, "")))
    }
}

/// The text of the cell's last definition of this name. The cell may be unfinished.
fn defined_in(code: &str, word: &str) -> Option<String> {
    let items = split(code).items.into_iter().filter(|item| item.kind != Kind::Import);
    let mut named = items.filter(|item| item.names.iter().any(|(_, name)| name == word));
    named.rfind(|item| item.kind != Kind::MacroCall).map(|item| item.piece.text.trim().to_owned())
}

/// Formats code and its documentation.
fn described(code: &str, docs: &str) -> Media {
    let mut page = Page::default();
    page.code(code);
    page.text(docs);
    page.media()
}
