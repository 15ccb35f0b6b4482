//! Completion, inspection, and the check whether a cell is complete. These requests are answered even while a cell
//! runs. Names come from an index of the library and from the session's source, the type of an expression comes from
//! the compiler, and the standard library's items come from the toolchain's documentation.

mod context;
mod crates;
mod examples;
mod help;
mod html;
mod imports;
mod index;
mod inspect;
mod library;
mod members;
mod names;
mod question;
mod scope;
mod search;
mod standard;
#[cfg(test)]
mod tests;
mod topics;
mod types;

use context::{Before, Context, commands_at, in_word};
pub use index::update as update_index;
use library::{Library, Role};
use members::{Found, follows_dot};
use names::{Entry, kind_of};
use parking_lot::Mutex;
use pillars_jupyter::{Assistant, Completeness, Completion, Completions, Detail, Media};
use pillars_parse::{brackets, nesting, split, tokens};
use scope::Scope;
use standard::Standard;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

const KEYWORDS: &[&str] = &[
    "as", "async", "await", "break", "const", "continue", "else", "enum", "false", "fn", "for",
    "if", "impl", "in", "let", "loop", "match", "mod", "move", "mut", "pub", "ref", "return",
    "self", "static", "struct", "trait", "true", "type", "unsafe", "use", "where", "while",
];

/// Names of the standard library that a beginner types most.
const STANDARD: &[(&str, &str, &str)] = &[
    ("println!", "macro", "println!(\"{}\", value)"),
    ("print!", "macro", "print!(\"{}\", value)"),
    ("format!", "macro", "format!(\"{}\", value) -> String"),
    ("assert!", "macro", "assert!(condition)"),
    ("assert_eq!", "macro", "assert_eq!(left, right)"),
    ("vec!", "macro", "vec![1, 2, 3] -> Vec<T>"),
    ("panic!", "macro", "panic!(\"reason\")"),
    ("Vec", "struct", "struct Vec<T>"),
    ("String", "struct", "struct String"),
    ("Option", "enum", "enum Option<T> { None, Some(T) }"),
    ("Some", "constant", "Some(value)"),
    ("None", "constant", "None"),
    ("Result", "enum", "enum Result<T, E> { Ok(T), Err(E) }"),
    ("Ok", "constant", "Ok(value)"),
    ("Err", "constant", "Err(error)"),
    ("Box", "struct", "struct Box<T>"),
];

/// The session, as of the latest cell.
#[derive(Clone, Default)]
pub struct Session {
    /// The types of variables, by name.
    pub variables: BTreeMap<String, String>,
    /// The texts of definitions, by name.
    pub items: BTreeMap<String, String>,
    /// Imports and definitions.
    pub source: String,
    /// The versions of the crates that the user has added, by name.
    pub crates: BTreeMap<String, String>,
}

/// The assistant's view of the engine that runs the cells.
pub trait Engine: Send + Sync {
    /// The session, as of the latest cell.
    fn session(&self) -> Session;

    /// Compiles a cell that calls `.pillars_type()`, and returns the type of the call's receiver.
    fn type_of(&self, code: &str) -> Option<String>;
}

/// An engine that only holds a session and cannot infer types.
impl Engine for Mutex<Session> {
    fn session(&self) -> Session {
        self.lock().clone()
    }

    fn type_of(&self, _: &str) -> Option<String> {
        None
    }
}

/// The assistant.
pub struct RustAssistant {
    engine: Arc<dyn Engine>,
    library: OnceLock<Library>,
    standard: Standard,
    /// Methods of types from other crates, by path.
    others: Mutex<BTreeMap<String, Arc<Vec<Entry>>>>,
    /// The interpreter's commands, such as `:vars`.
    commands: Vec<Completion>,
}

impl RustAssistant {
    /// Creates an assistant that also completes `commands`. `pages` is the folder with the standard
    /// library's HTML documentation.
    pub fn new(commands: Vec<Completion>, pages: Option<PathBuf>, engine: Arc<dyn Engine>) -> Self {
        Self {
            engine,
            library: OnceLock::new(),
            standard: Standard::new(pages),
            others: Mutex::default(),
            commands,
        }
    }

    /// The names that cells have from the library. One that is from the standard library comes with its path.
    pub fn prelude() -> BTreeMap<String, Option<String>> {
        let library = index::library();
        let names = library.inside(&library.prelude()).into_iter().map(|name| {
            let item = library.item(name.item);
            let is_standard = item.role == Role::Foreign && item.entry.text.starts_with("std::");
            (
                name.name.trim_end_matches('!').to_owned(),
                is_standard.then(|| item.entry.text.clone()),
            )
        });
        names.collect()
    }

    fn library(&self) -> &Library {
        self.library.get_or_init(index::library)
    }

    /// The type of the receiver in `receiver.name`. `start` is the offset of `name` in code points.
    fn type_before(&self, code: &str, start: usize, receiver: &str) -> Option<String> {
        let is_bound = || in_cell(code, usize::MAX).any(|item| item.text == receiver);
        let before: String = code.chars().take(start - 1).collect();
        let is_variable = before.ends_with(receiver)
            && !before[..before.len() - receiver.len()].trim_end().ends_with(['.', ':', '&', '*']);
        if is_variable
            && let Some(known) = self.engine.session().variables.get(receiver).cloned()
            && !is_bound()
        {
            return Some(known);
        }
        let dot = before.len();
        let end = dot
            + 1
            + code[dot + 1..]
                .chars()
                .take_while(|c| in_word(*c))
                .map(char::len_utf8)
                .sum::<usize>();
        let question = question::question(&pillars_parse::without_commands(code), dot, end)?;
        self.engine.type_of(&question)
    }

    /// The fields and methods of the prelude's types that start with `typed`, for a value whose type is unknown.
    fn all_members(&self, typed: &str) -> Vec<Completion> {
        let library = self.library();
        let prelude = library.inside(&library.prelude()).into_iter();
        let mut names = library.inside(&prelude.map(|name| name.item).collect::<Vec<_>>());
        names.retain(|it| it.name.starts_with(typed) && follows_dot(&library.item(it.item).entry));
        names.sort_by_key(|it| &it.name);
        names.iter().map(|it| library.item(it.item).completion(&it.name)).collect()
    }

    /// All names and keywords that can start an expression. Of the library's names, it has only those that start with `typed`.
    fn words(&self, typed: &str, code: &str) -> Vec<Completion> {
        let session = self.engine.session();
        let variables = session.variables.iter().map(|(name, type_name)| Completion {
            text: name.clone(),
            kind: "variable",
            signature: format!("{name}: {type_name}"),
        });
        let items = session.items.iter().map(|(name, text)| Completion {
            text: name.clone(),
            kind: kind_of(text),
            signature: names::head(names::bare(text)),
        });
        let library = Scope::new(self.library(), &(session.source + code)).completions(typed);
        let standard = STANDARD.iter().map(|(name, kind, signature)| Completion {
            text: (*name).to_owned(),
            kind,
            signature: (*signature).to_owned(),
        });
        let keywords = KEYWORDS.iter().map(|word| Completion {
            text: (*word).to_owned(),
            kind: "keyword",
            signature: String::new(),
        });
        variables.chain(items).chain(library).chain(standard).chain(keywords).collect()
    }
}

impl Assistant for RustAssistant {
    fn is_complete(&self, code: &str) -> Completeness {
        if nesting::in_cell(&pillars_parse::without_commands(code)).is_some() {
            return Completeness::Invalid;
        }
        if let Some(indent) = brackets::indent_to_follow(code) {
            return Completeness::Incomplete { indent };
        }
        match split(code).has_errors {
            true => Completeness::Invalid,
            false => Completeness::Complete,
        }
    }

    fn complete(&self, code: &str, cursor: usize) -> Completions {
        if let Some(commands) = commands_at(code, cursor, &self.commands) {
            return commands;
        }
        let Context { start, typed, before } = Context::at(code, cursor);
        let all = |found: Vec<Found>| {
            found.iter().filter(|it| it.is_offered()).map(Found::completion).collect::<Vec<_>>()
        };
        let candidates = match &before {
            Before::Dot(receiver) => match self.type_before(code, start, receiver) {
                Some(type_name) => all(self.members(&type_name, code)),
                None => self.all_members(&typed),
            },
            Before::Path(path) => {
                let found = self.inside(path, code);
                let is_standard = !found.iter().any(|each| matches!(each, Found::Library(..)));
                let modules = self.standard.inside(path).into_iter().filter(|_| is_standard);
                let modules =
                    modules.map(|(text, kind)| Completion { text, kind, signature: String::new() });
                all(found).into_iter().chain(modules).collect()
            }
            Before::Nothing => in_cell(code, cursor).chain(self.words(&typed, code)).collect(),
        };
        let mut items: Vec<Completion> =
            candidates.into_iter().filter(|item| item.text.starts_with(&typed)).collect();
        if !matches!(before, Before::Dot(_)) {
            items.sort_by(|a, b| a.text.cmp(&b.text));
        }
        let mut seen = BTreeSet::new();
        items.retain(|item| seen.insert(item.text.clone()));
        Completions { start, end: cursor, items }
    }

    fn inspect(&self, code: &str, cursor: usize, detail: Detail) -> Option<Media> {
        let at = code.char_indices().nth(cursor).map_or(code.len(), |(at, _)| at);
        let name = || self.describe(code, cursor, detail);
        let call = || self.describe_call(code, at, detail);
        // A word in a literal or a comment is seldom meant as a name.
        if tokens::is_in_literal(code, at) { call().or_else(name) } else { name().or_else(call) }
    }
}

/// The names that the cell itself defines.
fn in_cell(code: &str, cursor: usize) -> impl Iterator<Item = Completion> {
    let at = code.char_indices().nth(cursor).map_or(code.len(), |(at, _)| at);
    let names = names::of_cell(&pillars_parse::without_commands(code), at);
    names.into_iter().map(|(text, kind)| Completion { text, kind, signature: String::new() })
}
