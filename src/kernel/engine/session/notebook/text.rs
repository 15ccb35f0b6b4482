//! What a cell's text tells without the compiler, and what the compiler adds to that.

use crate::definitions::Definitions;
use crate::definitions::units::{Digest, Written, digest};
use crate::kinds::{Content, is_opaque};
use crate::parse::directives::take_commands;
use crate::parse::testing::tested;
use crate::parse::{Item, Split, Statement, code};
use crate::session::SessionState;
use crate::step::Step;
use crate::variable::{Variable, Variables};
use pillars_jupyter::CellNumber;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// The most characters by which a message quotes a cell that has no number.
const QUOTED: usize = 24;

/// How the name of a test begins, when it is played as a value.
pub const TEST: &str = "#[test] ";

/// The text of a cell.
#[derive(Clone, Debug)]
pub struct Text {
    pub(super) source: String,
    /// The digest of its commands and its tokens, without comments.
    pub(super) typed: Digest,
    /// The same, with the tokens of what it loads.
    pub(super) tokens: Digest,
    /// Its statements, each with the digest of its tokens.
    pub(super) statements: Vec<(Digest, Statement)>,
    pub(super) shows_value: bool,
    pub(super) written: Written,
    /// The digest and the words of each definition that is there for tests.
    pub(super) tests: BTreeMap<String, (Digest, BTreeSet<String>)>,
    /// Its units with statics that can change, by name.
    pub(super) statics: BTreeMap<String, Digest>,
    /// The names of the variables that its definitions hide.
    pub(super) hides: Vec<String>,
    pub(super) commands: Vec<String>,
    /// The files that it loads, as they were when it was parsed.
    files: BTreeMap<PathBuf, Option<(SystemTime, u64)>>,
    /// How it begins.
    pub(super) beginning: String,
}

/// The digest of a cell's commands and tokens.
pub fn tokens_of(source: &str) -> Digest {
    let (commands, code) = take_commands(source);
    digest((commands, code::plain(&code)))
}

fn time_and_size(file: &Path) -> Option<(SystemTime, u64)> {
    let found = file.metadata().ok()?;
    Some((found.modified().ok()?, found.len()))
}

fn tests_of(parts: &Split) -> BTreeMap<String, (Digest, BTreeSet<String>)> {
    let all = parts.items.iter().filter(|item| tested(item, "").is_some()).chain(&parts.tests);
    let described = all.map(|item| {
        let text = &item.piece.text;
        let name = item.name().map_or(text.split('{').next().unwrap_or_default().trim(), |it| it);
        (format!("{TEST}{name}"), (digest(code::plain(text)), code::names(text)))
    });
    described.collect()
}

impl Text {
    /// The text `source`, which has these parts.
    pub fn new(source: &str, parts: &Split, number: CellNumber, session: &SessionState) -> Self {
        let steps = Step::all(parts, number, &session.definitions, &session.variables);
        let with_digest = |step: Step| (digest(&step.statement.flow.tokens), step.statement);
        let origins = parts.items.iter().chain(&parts.tests).flat_map(|it| &it.piece.origins);
        let loaded: BTreeMap<_, _> = origins.map(|it| (&it.of.name, &it.of)).collect();
        let files = loaded.values().flat_map(|it| &it.path).chain(&parts.loaded);
        let loaded = BTreeSet::from_iter(loaded.values().map(|it| tokens_of(&it.text)));
        let typed = tokens_of(source);

        let first =
            source.lines().map(str::trim).find(|it| !it.is_empty() && !it.starts_with("//"));
        let mut beginning: String = first.unwrap_or_default().chars().take(QUOTED).collect();
        beginning.push_str(if first.is_some_and(|it| it.len() > beginning.len()) {
            "…"
        } else {
            ""
        });
        let text = Self {
            source: source.to_owned(),
            typed,
            tokens: digest((typed, loaded)),
            statements: steps.into_iter().map(with_digest).collect(),
            shows_value: parts.tail.is_some(),
            written: Written::new(&parts.items, number),
            tests: tests_of(parts),
            statics: BTreeMap::new(),
            hides: parts.items.iter().flat_map(Item::values).cloned().collect(),
            commands: parts.commands.clone(),
            files: files.map(|file| (file.clone(), time_and_size(file))).collect(),
            beginning,
        };
        text.with_statics(&session.definitions)
    }

    /// The text with those of its statics that these definitions have compiled.
    pub(super) fn with_statics(self, definitions: &Definitions) -> Self {
        let statics = self.written.stateful(definitions).map(|it| (it.name.clone(), it.digest));
        Self { statics: statics.collect(), ..self }
    }

    pub(super) fn has_command(&self, name: &str) -> bool {
        self.commands.iter().any(|it| it.split_whitespace().next() == Some(name))
    }

    pub(super) fn clears(&self) -> bool {
        self.has_command(":clear") || self.has_command(":restart")
    }

    pub(super) fn has_changed_files(&self) -> bool {
        self.files.iter().any(|(file, before)| time_and_size(file) != *before)
    }

    /// Whether a statement binds this name, or a test has it.
    pub(super) fn binds(&self, name: &String) -> bool {
        self.statements.iter().flat_map(|(_, it)| &it.binds).any(|binding| binding.name == *name)
            || self.tests.contains_key(name)
    }

    pub(super) fn has_unit(&self, digest: Digest) -> bool {
        self.written.units().any(|unit| unit.digest == digest)
    }

    pub(super) fn has_key(&self, key: &str) -> bool {
        self.written.units().any(|unit| unit.key == key)
    }

    /// What the compiler has found about each statement.
    pub(super) fn known(&self, found: Findings, session: &SessionState) -> Vec<(Digest, Known)> {
        let (mut later, mut all) = (BTreeSet::new(), vec![]);
        for (tokens, statement) in self.statements.iter().rev() {
            // The compiler names the type of the last variable of each name.
            let last = statement.binds.iter().map(|it| &it.name).filter(|name| later.insert(*name));
            let bound = last.filter_map(|name| found.bound.get_key_value(name));
            let classes = bound.map(|(name, it)| (name.clone(), Class::of(it, session)));
            let unchanged = found.unchanged & &statement.uses;
            all.push((*tokens, Known { unchanged, classes: classes.collect() }));
        }
        all
    }
}

/// What the compiler has found about all statements of a cell.
#[derive(Clone, Copy)]
pub struct Findings<'a> {
    /// The variables that they bind.
    pub bound: &'a Variables,
    /// The `mut` variables of earlier cells that they leave unchanged.
    pub unchanged: &'a BTreeSet<String>,
}

/// What the compiler has found about a statement. Without it, each use of a `mut` variable counts as a change.
#[derive(Debug, Default, Hash)]
pub struct Known {
    /// The `mut` variables of earlier cells that it leaves unchanged.
    pub unchanged: BTreeSet<String>,
    /// The variables that it binds.
    pub classes: BTreeMap<String, Class>,
}

/// What the type of a variable tells about its changes.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub struct Class {
    /// Whether it can change without being `mut`.
    pub is_shared: bool,
    /// Whether it has a closure or a trait object, which may hide that.
    pub is_opaque: bool,
    /// Whether it may keep a mutable borrow of what its statement changes.
    pub keeps_borrows: bool,
    /// Whether it may keep a handle of what can change without being `mut`, such as a clone of an `Rc` or a call of a static.
    pub keeps_handles: bool,
    /// Whether none of the user's methods can apply to it.
    pub is_foreign: bool,
    /// Whether it is a function, and so calls the newest version of that.
    pub is_function: bool,
    /// Whether it may point to compiled functions, which a new definition does not replace.
    pub keeps_code: bool,
}

impl Class {
    fn of(variable: &Variable, session: &SessionState) -> Self {
        let name = &variable.type_name;
        let content = session.content(variable);
        let is_shared = content == Content::Shared || name.contains("mut ") && !is_opaque(name);
        let is_opaque = is_opaque(name) || session.holds(variable, &["dyn"]);
        Self {
            is_shared,
            is_opaque,
            keeps_borrows: variable.is_tied(),
            keeps_handles: is_shared || is_opaque || name.contains("JoinHandle"),
            is_foreign: !is_opaque && Definitions::crates_of(name).is_empty(),
            is_function: variable.is_function(),
            keeps_code: session.definitions.keeps_code(name),
        }
    }
}
