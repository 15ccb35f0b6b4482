//! The state of a session: the variables and their types, and why earlier variables no longer exist.

pub mod notebook;
pub mod recipes;

use crate::definitions::{Definitions, Scope};
use crate::history::{Group, History};
use crate::kinds::{Content, GUARDS};
use crate::parse::{Split, has_word};
use crate::polars;
use crate::step::{Step as Statement, written};
use crate::variable::{Id, Nature, Variable, Variables};
use notebook::Notebook;
use pillars_jupyter::CellNumber;
use recipes::Recipe;
use std::collections::{BTreeMap, BTreeSet};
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
    /// The sentences of the warnings whose results may have got into a file or another program.
    pub written_warnings: BTreeSet<String>,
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
                false => format!("let mut {name}: {};", it.type_name),
            }
        });
        self.shadow(name);
        self.ended.insert(name.to_owned(), why);
        self.vacant.extend(vacant.map(|text| (name.to_owned(), text)));
    }

    /// What a variable contains.
    pub fn content(&self, variable: &Variable) -> Content {
        self.definitions.content(&variable.type_name)
    }

    /// Whether a variable is meant to be changed: it is `mut`, has interior mutability, or may borrow mutably.
    pub fn is_changeable(&self, name: &String) -> bool {
        self.variables.get(name).is_some_and(|it| match self.content(it) {
            Content::Data => it.mutable,
            Content::Shared => true,
            Content::Unknown => it.mutable || it.is_tied(),
        })
    }

    /// Whether a variable is, or contains, a type with one of these names.
    pub fn holds(&self, variable: &Variable, types: &[&str]) -> bool {
        types.iter().any(|name| has_word(&variable.type_name, name))
            || self.definitions.is_made_of(&variable.type_name, types)
    }

    /// The variables that do.
    pub fn holding(&self, types: &[&str]) -> BTreeSet<String> {
        let holders = self.variables.values().filter(|it| self.holds(it, types));
        holders.map(|it| it.id.name.clone()).collect()
    }

    /// Whether a variable holds a lock, or a borrow of a `RefCell`.
    pub fn is_guard(&self, variable: &Variable) -> bool {
        self.holds(variable, &GUARDS.map(|guard| guard.name))
    }

    /// The variables that do.
    pub fn guards(&self) -> BTreeSet<String> {
        self.holding(&GUARDS.map(|guard| guard.name))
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

    /// The variable with this identity, if it has a value or had one after its cell.
    pub fn variable(&self, id: &Id) -> Option<&Variable> {
        self.current(id).or_else(|| self.history.former.get(id))
    }

    /// The variable with this identity, if it has a name.
    pub fn current(&self, id: &Id) -> Option<&Variable> {
        self.variables.get(&id.name).filter(|variable| variable.id == *id)
    }

    /// What a check needs of the history. The variables that it `reads` and their borrowers cannot come into conflict, so
    /// their origins suffice. Each of the `others` needs all groups that mention it.
    pub fn groups_for(&self, reads: &[&Variable], others: &[&Variable]) -> Vec<Arc<Group>> {
        let part = |group: &Arc<Group>| {
            if others.iter().any(|it| group.ids.contains(&it.id)) {
                return Some(group.clone());
            }
            let tied = reads.iter().map(|it| &it.id).filter(|id| group.tied.contains(id));
            let tied: BTreeSet<Id> = tied.cloned().collect();
            (!tied.is_empty()).then(|| Arc::new(group.origins(tied)))
        };
        self.history.groups.iter().filter_map(part).collect()
    }

    /// How many tied variables may borrow this one.
    pub fn borrowers(&self, id: &Id) -> usize {
        self.history.groups.iter().filter(|it| it.ids.contains(id)).map(|it| it.tied.len()).sum()
    }

    /// Ends the tied variables of a group. Unless `drops` is set, their values are leaked, because a destructor might read
    /// what is gone.
    pub fn end_group(&mut self, group: &Group, reason: &str, drops: bool) {
        for id in &group.tied {
            if let Some(made) = self.current(id).map(|variable| variable.cell) {
                let help = format!(
                    "`{}` from cell {made} has ended, because {reason}; run cell {made} again",
                    id.name
                );
                self.end(&id.name, Ended::Because(help));
            }
            if !drops {
                self.history.former.remove(id);
            }
        }
        self.collect();
    }

    /// Removes the variables whose values a crash has destroyed, and the tied variables that may borrow them.
    pub fn lose(&mut self, is_lost: &dyn Fn(&Id) -> bool) {
        let lost: Vec<Id> = self.values().filter(|id| is_lost(id)).cloned().collect();
        self.history.lost.extend(lost);
        self.history.unused.retain(|id| !is_lost(id));

        for group in self.history.groups.clone() {
            if group.ids.iter().any(|id| self.current(id).is_some() && is_lost(id)) {
                self.end_group(&group, "a crash lost a variable that it needs", false);
            }
        }
        for (name, Variable { cell, .. }) in self.variables.extract_if(.., |_, it| is_lost(&it.id))
        {
            let help = format!(
                "`{name}` was lost when the process that runs cells ended; run cell {cell} again"
            );
            self.ended.insert(name, Ended::Because(help));
        }
    }

    /// All values that the session may still use or drop.
    pub fn values(&self) -> impl Iterator<Item = &Id> {
        let named = self.variables.values().map(|it| &it.id);
        named.chain(self.history.former.keys()).chain(&self.history.unused)
    }

    /// Ends the groups whose statements or types contain all the words of one of these lists.
    pub fn end_groups_with(&mut self, lists: &[Vec<String>], reason: &dyn Fn(&str) -> String) {
        for group in self.history.groups.clone() {
            let mut text = written(group.records.iter().flat_map(|record| &record.chunks));
            let variables = group.ids.iter().filter_map(|id| self.variable(id));
            text.extend(variables.map(|variable| format!(" {}", variable.type_name)));
            if let Some(list) = lists.iter().find(|list| list.iter().all(|it| has_word(&text, it)))
            {
                self.end_group(&group, &reason(list.first().map_or("", |it| it)), true);
            }
        }
    }

    /// Forgets the groups that have ended, and lists the values that nothing can borrow any more: first the tied ones, and
    /// of each kind the youngest first.
    pub fn collect(&mut self) {
        let mut groups = std::mem::take(&mut self.history.groups);
        groups.retain(|group| group.tied.iter().any(|id| self.current(id).is_some()));
        let is_free = |id: &Id, _: &mut Variable| groups.iter().all(|it| !it.ids.contains(id));
        let mut free: Vec<(Id, Variable)> = self.history.former.extract_if(.., is_free).collect();
        free.sort_by_key(|(_, variable)| variable.is_tied());
        let ids = free.iter().rev().map(|(id, _)| id).filter(|id| !self.history.lost.contains(id));
        self.history.unused.extend(ids.cloned());
        self.history.groups = groups;
    }
}
