//! The state of a session: the variables and their types, why earlier variables no longer exist, and the log of compiled
//! cells that restores the variables after a crash.

mod groups;
pub mod notebook;
pub mod recipes;

use crate::compiler::{Needed, Source};
use crate::definitions::{Definitions, Scope};
use crate::history::{Group, History};
use crate::parse::{Split, has_word};
use crate::polars;
use crate::step::Step as Statement;
use crate::variable::{Nature, Variable, Variables};
use notebook::Notebook;
use pillars_jupyter::CellNumber;
use recipes::Recipe;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Stands for all statics in a set of variable names. It is a keyword, so no variable can have this name.
pub const STATICS: &str = "static";

/// The session.
#[derive(Clone, Debug, Default)]
pub struct SessionState {
    /// Variables by name.
    pub variables: Variables,
    /// For each variable that no longer exists, the reason.
    pub ended: BTreeMap<String, Ended>,
    /// The declaration of each name that has no value, but may be assigned one.
    pub vacant: BTreeMap<String, String>,
    /// The statements that made the tied variables.
    pub history: History,
    /// Statements that wait for a type.
    pub waiting: Vec<Statement>,
    /// The recipes of the variables that have one.
    pub recipes: Vec<Arc<Recipe>>,
    /// The number that the next run will have.
    pub run: u64,
    /// The user's definitions.
    pub definitions: Definitions,
    /// The optimisation level at which statements are compiled first.
    pub level: u8,
    /// What earlier cells have set for later ones.
    pub settings: crate::parse::Settings,
    /// The cells that have ids.
    pub notebook: Notebook,
}

/// How a variable ended.
#[derive(Clone, Debug)]
pub enum Ended {
    /// The variable was moved in this cell.
    Moved(CellNumber),
    /// The variable could not outlive this cell, for this reason.
    Local(CellNumber, &'static str),
    /// This sentence tells the reason.
    Because(String),
}

impl Ended {
    /// The help for a cell that uses the variable.
    pub fn help(&self, name: &str) -> String {
        match self {
            Self::Moved(by) => format!(
                "`{name}` was moved in cell {by}: run the cell that defined it again. To keep it, write \
                 `&{name}` or `{name}.clone()` in cell {by}"
            ),
            Self::Local(by, reason) => {
                format!("`{name}` was not kept after cell {by}, because it was {reason}")
            }
            Self::Because(help) => help.clone(),
        }
    }
}

/// Whether a text names a standard type with interior mutability.
pub fn has_interior_mutability(text: &str) -> bool {
    const INSIDE: [&str; 7] =
        ["Cell<", "Mutex<", "RwLock<", "Atomic", "OnceLock<", "LazyLock<", "mpsc::"];
    INSIDE.iter().any(|word| text.contains(word))
}

/// What a program needs from the session.
pub struct Context {
    /// The imports of the definitions that the program names.
    pub scope: Scope,
    /// The crates that contain these definitions and the types of the variables.
    pub crates: BTreeSet<String>,
    /// Whether the program needs the library with polars.
    pub with_polars: bool,
}

impl SessionState {
    /// The context for code in `cell` that contains the words `named`, after these variables and groups.
    /// The words in `of_polars` may refer to polars.
    pub fn context(
        &self,
        named: &BTreeSet<String>,
        (known, groups): (&[&Variable], &[Arc<Group>]),
        of_polars: &BTreeSet<String>,
        cell: CellNumber,
    ) -> Context {
        let definitions = &self.definitions;
        let written = || known.iter().filter(|variable| variable.nature != Nature::Inferred);
        let types = || written().map(|variable| variable.type_name.as_str());
        let mut records = groups.iter().flat_map(|group| &group.records);
        let had_polars = records.any(|record| record.with_polars);
        let scope = definitions.scope(named, cell, had_polars || !of_polars.is_empty());
        let mut crates = scope.crates.clone();
        crates.extend(types().flat_map(Definitions::crates_of));
        let with_polars = definitions.mean_polars(of_polars)
            || definitions.with_polars.contains(&cell)
            || definitions.use_polars(&crates)
            || scope.with_polars
            || had_polars
            || types().any(polars::is_in_type);
        Context { scope, crates, with_polars }
    }

    /// Takes a variable's name away. Its value stays until nothing can borrow it.
    pub fn shadow(&mut self, name: &str) {
        self.history.former.extend(self.variables.remove(name).map(|old| (old.id.clone(), old)));
        self.ended.remove(name);
        self.vacant.remove(name);
    }

    /// Adds a variable.
    pub fn bind(&mut self, variable: Variable) {
        self.shadow(&variable.id.name);
        self.variables.insert(variable.id.name.clone(), variable);
    }

    /// Ends a variable.
    pub fn end(&mut self, name: &str, why: Ended) {
        let vacant = self.variables.get(name).filter(|it| it.mutable).map(|it| {
            // A type of the user's may be outdated before the variable is assigned.
            match it.type_name.contains('{') || !Definitions::crates_of(&it.type_name).is_empty() {
                true => format!("let mut {name};"),
                false => format!("let mut {name}: {};", it.written_type()),
            }
        });
        self.shadow(name);
        self.ended.insert(name.to_owned(), why);
        self.vacant.extend(vacant.map(|text| (name.to_owned(), text)));
    }

    /// Whether a cell can change this variable, because it is `mut`, has interior mutability, or may borrow mutably.
    pub fn is_changeable(&self, name: &String) -> bool {
        let is_changeable = |it: &Variable| {
            let is_shared = it.type_name.starts_with('&')
                && !it.type_name.contains(['{', '\''])
                && !it.type_name.contains("mut ");
            it.mutable || it.is_tied() && !is_shared || self.is_shared_mutably(&it.type_name)
        };
        self.variables.get(name).is_some_and(is_changeable)
    }

    /// The state that a callback, such as a slider's handler, can change without taking any variable: the variables with
    /// interior mutability, and [`STATICS`].
    pub fn shared(&self) -> BTreeSet<String> {
        let shared = self.variables.iter().filter(|(_, it)| self.is_shared_mutably(&it.type_name));
        shared.map(|(name, _)| name.clone()).chain([STATICS.to_owned()]).collect()
    }

    /// Whether a value of this type may have interior mutability.
    pub fn is_shared_mutably(&self, type_name: &str) -> bool {
        let is_of_reader = !Definitions::crates_of(type_name).is_empty();
        has_interior_mutability(type_name)
            || is_of_reader && has_interior_mutability(&self.definitions.source())
    }

    /// The variables that are, or contain, a type with one of these names.
    pub fn holding(&self, types: &[&str]) -> BTreeSet<String> {
        let holds = |it: &Variable| {
            types.iter().any(|name| has_word(&it.type_name, name))
                || self.definitions.is_made_of(&it.type_name, types)
        };
        self.variables.iter().filter(|(_, it)| holds(it)).map(|(name, _)| name.clone()).collect()
    }

    /// The variables that hold a lock, or a borrow of a `RefCell`.
    pub fn guards(&self) -> BTreeSet<String> {
        self.holding(&["MutexGuard", "RwLockReadGuard", "RwLockWriteGuard", "Ref", "RefMut"])
    }

    /// The names in a cell that only polars has.
    pub fn polars_in_cell(&self, parts: &Split) -> BTreeSet<String> {
        let is_defined = |name: &String| parts.items.iter().any(|item| item.name() == Some(name));
        let items = polars::names_in(&parts.in_items).into_iter();
        let names = items.chain(self.polars_in_statements(parts));
        self.definitions.left_to_polars(names.filter(|name| !is_defined(name)).collect())
    }

    /// The names from polars in a cell's statements, except for names of variables.
    pub fn polars_in_statements(&self, parts: &Split) -> BTreeSet<String> {
        let mut mentions = parts.in_statements.clone();
        // The name of a variable that no longer exists does not refer to polars either.
        mentions
            .free
            .retain(|name| !self.variables.contains_key(name) && !self.ended.contains_key(name));
        polars::names_in(&mentions)
    }

    /// The names of all variables.
    pub fn names(&self) -> BTreeSet<String> {
        self.variables.keys().cloned().collect()
    }
}

/// A cell that has run, with everything needed to replay it after a crash.
#[derive(Clone, Debug)]
pub struct Step {
    /// The cell's number.
    pub cell: CellNumber,
    /// The generated source, which is compiled again if the library file has been deleted.
    pub source: Source,
    /// Libraries that must be loaded first.
    pub needs: Vec<PathBuf>,
    /// The cell's shared library.
    pub library: PathBuf,
    /// The variables that the cell took from the session.
    pub handed: BTreeSet<String>,
    /// The variables in `handed` that the cell could change, and perhaps [`STATICS`].
    pub changeable: BTreeSet<String>,
    /// The tied variables whose borrows may be wrong unless the cell does again what it did.
    pub tied: BTreeSet<String>,
    /// Whether the cell ran to its end.
    pub is_complete: bool,
    /// The keys of the values that were dropped since the previous step. [`Log::add`] sets this field.
    pub released: Vec<String>,
    /// The variables that the cell defined.
    pub put: BTreeSet<String>,
    /// Whether the cell is replayed.
    pub replay: Replay,
    /// Whether the cell reads a clock, so that a replay gives other values.
    pub reads_clock: bool,
    /// The folder and the environment after the cell, if it has changed them.
    pub surroundings: Option<pillars_ipc::Surroundings>,
    /// Whether the cell ran for a long time.
    pub is_long: bool,
    /// The number of the original run. A replay reuses it, so that outputs keep their display IDs.
    pub run: u64,
    /// The hash of the session's history up to this cell.
    pub origin: String,
    /// The user's answers to the cell's input prompts.
    pub answers: Vec<String>,
    /// The variables that widget callbacks may have changed since the previous step. [`Log::add`] sets this field.
    pub changed_by_widgets: BTreeSet<String>,
}

/// What a replay does with a cell. An *effect* is to write a file or to start a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replay {
    /// It runs the cell, and gives up on it just before an effect.
    WithoutEffects,
    /// It runs the cell, which has `:repeat`.
    WithEffects,
    /// It skips the cell, which has `:once`, or was interrupted and so might end differently or never.
    Never,
    /// It skips the cell, which has had an effect.
    HadEffects,
}

/// The steps of a session, in order.
#[derive(Clone, Debug, Default)]
pub struct Log {
    steps: Vec<Step>,
    /// The variables that widget callbacks may have changed since the latest step. A replay does not repeat callbacks.
    pub changed_by_widgets: BTreeSet<String>,
    /// The keys of the values that were dropped since the latest step.
    pub released: Vec<String>,
}

impl Log {
    /// Whether these variables may hold code from `library`: a cell that defined them, or their inputs, used that library.
    pub fn made(&self, names: &BTreeSet<String>, library: &Path) -> bool {
        let mut names = names.clone();
        self.steps.iter().rev().any(|step| {
            if step.put.is_disjoint(&names) {
                return false;
            }
            names.extend(step.handed.iter().cloned());
            step.library == library || step.needs.iter().any(|need| need == library)
        })
    }

    /// The quick builds whose code a program may run: its own, and those of the cells that made or changed its variables.
    pub fn quick_builds<'a>(
        &'a self,
        program: &'a Source,
        handed: &BTreeSet<String>,
    ) -> Vec<&'a Needed> {
        let mut names: BTreeSet<&String> = handed.iter().collect();
        let mut crates: Vec<&Needed> = program.needs.iter().collect();
        for step in self.steps.iter().rev() {
            if step.put.iter().chain(&step.changeable).any(|name| names.contains(name)) {
                names.retain(|name| !step.put.contains(*name));
                names.extend(&step.handed);
                crates.extend(&step.source.needs);
            }
        }
        let mut seen = BTreeSet::new();
        crates.retain(|needed| needed.optimised.is_some() && seen.insert(&needed.key));
        crates
    }

    /// Adds a step. It replaces the previous step if it overwrites all effects of that step, and the previous step either
    /// has the same code or ran for a long time.
    pub fn add(&mut self, mut step: Step) {
        step.changed_by_widgets = std::mem::take(&mut self.changed_by_widgets);
        step.released.splice(..0, std::mem::take(&mut self.released));
        let is_overwritten = |old: &mut Step| {
            (old.is_long || old.source.text == step.source.text)
                && !old.changeable.contains(STATICS)
                && old.surroundings.is_none()
                && !old.put.is_empty()
                && old.handed.is_empty()
                && old.put.is_subset(&step.put)
                && old.put.is_disjoint(&step.handed)
        };
        if let Some(old) = self.steps.pop_if(is_overwritten) {
            step.changed_by_widgets.extend(old.changed_by_widgets);
            step.released.splice(..0, old.released);
        }
        self.steps.push(step);
    }

    /// The steps.
    pub fn steps(&self) -> &[Step] {
        &self.steps
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(cell: u32, is_long: bool, handed: &[&str], put: &[&str]) -> Step {
        let names = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
        Step {
            cell: cell.into(),
            source: Source {
                name: String::new(),
                text: format!("{handed:?} {put:?}"),
                is_definitions: false,
                wants_types: false,
                level: 0,
                imports: vec![],
                needs: vec![],
            },
            needs: vec![],
            library: PathBuf::new(),
            handed: names(handed),
            changeable: names(handed),
            put: names(put),
            tied: BTreeSet::new(),
            is_complete: true,
            released: vec![],
            replay: Replay::WithoutEffects,
            reads_clock: false,
            surroundings: None,
            is_long,
            run: 0,
            origin: String::new(),
            answers: vec![],
            changed_by_widgets: BTreeSet::new(),
        }
    }

    /// The variables that a cell takes, and those that it defines.
    type Cell = (&'static [&'static str], &'static [&'static str]);

    #[test]
    fn only_what_nothing_is_left_of_is_forgotten() {
        let cases: [(&[Cell], &[u32]); 5] = [
            (&[(&[], &["x"]), (&[], &["x"])], &[2]),
            (&[(&[], &["x"]), (&["x"], &["y"]), (&[], &["x"])], &[1, 2, 3]),
            (&[(&[], &["x", "y"]), (&[], &["x"])], &[1, 2]),
            (&[(&[], &["x"]), (&[], &["y"]), (&[], &["x"])], &[1, 2, 3]),
            (&[(&[], &["x"]), (&["x"], &["x"])], &[1, 2]),
        ];
        for ((steps, left), is_long) in cases.iter().flat_map(|case| [(case, false), (case, true)])
        {
            let mut log = Log::default();
            for (at, (handed, put)) in steps.iter().enumerate() {
                log.changed_by_widgets.insert(format!("before {at}"));
                log.add(step(at as u32 + 1, is_long, handed, put));
            }
            let cells: Vec<u32> = log.steps().iter().map(|step| step.cell.count()).collect();
            assert_eq!(cells, *left, "{steps:?}, long: {is_long}");
            // A step inherits the widget changes that were recorded for the step that it replaces.
            let changed_by_widgets: usize =
                log.steps().iter().map(|step| step.changed_by_widgets.len()).sum();
            assert_eq!(
                (changed_by_widgets, log.changed_by_widgets.len()),
                (steps.len(), 0),
                "{steps:?}, long: {is_long}"
            );
        }
    }
}
