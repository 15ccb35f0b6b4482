//! Refuses a notebook that drops a value earlier than its program would, if that could change what it prints.
//!
//! One `main` keeps its variables to the end. A notebook drops a value when its name is bound again, and a guard also when
//! a later cell needs the lock. For a number or a vector, nobody can tell the difference. So each such value is judged by
//! the types that it owns. Where the compiler does not name them, as for a closure or a type from `:dep`, it is judged by
//! the names in the code that made it.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Result, bail};
use pillars_engine::kinds::{self, GUARDS, Guard};
use pillars_parse::{Form, Kind, Space, Statement, code};

use super::cells::Cell;
use super::moves::{moves, owned_names};
use super::scopes::{Epoch, State};
use super::types::{Id, Types};

type Names = BTreeSet<String>;

/// A variable at the top level of a cell.
#[derive(Clone)]
struct Variable<'a> {
    id: Id,
    cell: &'a str,
    /// The definitions that its cell sees.
    state: &'a State,
    /// The statements that have made its value or may have stored something in it.
    origin: Vec<&'a str>,
    /// The variables that these statements have moved or cloned.
    parts: BTreeSet<Id>,
    is_moved: bool,
}

/// What is known at some statement of the notebook.
struct Course<'a, F> {
    types: LazyCell<Types, F>,
    /// The notebook's code, without white space.
    text: String,
    all: BTreeMap<Id, Variable<'a>>,
    named: BTreeMap<&'a str, Id>,
    /// Sets of variables and statics that a statement has brought together, and that may therefore share a lock.
    links: Vec<Names>,
}

/// Refuses the first value that the notebook drops early with a visible effect. `types` is called only if it is needed.
pub fn refuse_early(cells: &[Cell], epochs: &[Epoch], types: impl FnOnce() -> Types) -> Result<()> {
    let texts = cells
        .iter()
        .flat_map(|cell| cell.items.iter().map(|it| &it.piece.text).chain([&cell.code]));
    let mut course = Course {
        types: LazyCell::new(types),
        text: texts.flat_map(|text| code::plain(text)).collect(),
        all: BTreeMap::new(),
        named: BTreeMap::new(),
        links: vec![],
    };
    for epoch in epochs {
        for cell in &epoch.cells {
            if cell.clears {
                course.clear(cell)?;
            }
            let rest = &cells[cells.partition_point(|it| it.number < cell.number)..];
            course.needs_locks(cell, &epoch.state, rest)?;
            for at in 0..cell.statements.len() {
                course.run(cell, at, &epoch.state)?;
            }
        }
    }
    Ok(())
}

impl<'a, F: FnOnce() -> Types> Course<'a, F> {
    /// Follows `:clear`, which ends the process without dropping anything.
    fn clear(&mut self, cell: &Cell) -> Result<()> {
        for (name, id) in std::mem::take(&mut self.named) {
            let is_handle = |name: &str| kinds::is_handle(name) || name == "File";
            if let Some(what) = self.effect(id, is_handle) {
                bail!(
                    "{} removes `{name}`, which closes {what} from {} in a notebook but not in a program; write `drop({name});` in an earlier cell",
                    cell.name,
                    self.all[&id].cell
                );
            }
        }
        self.links.clear();
        Ok(())
    }

    /// Follows one statement of a cell.
    fn run(&mut self, cell: &'a Cell, at: usize, state: &'a State) -> Result<()> {
        let statement = &cell.statements[at];
        let text = statement.piece.text.as_str();
        let tokens = code::plain(text);
        let used: Vec<(&str, Id)> = self.used_by(statement).collect();
        let is_cloned = |name: &str| {
            tokens.windows(3).any(|it| it == [name, ".", "clone"])
                || tokens.windows(4).any(|it| it == ["clone", "(", "&", name])
        };
        let parts = used.iter().filter(|(name, _)| moves(text, name) || is_cloned(name));
        let parts: BTreeSet<Id> = parts.map(|it| it.1).collect();
        for (name, id) in used {
            let Some(variable) = self.all.get_mut(&id) else { continue };
            let is_assigned = statement.assigns.contains(name);
            variable.is_moved = !is_assigned && (variable.is_moved || moves(text, name));
            if is_assigned || tokens.windows(2).any(|it| it == [name, "."]) && is_storing(&tokens) {
                variable.origin.push(text);
                variable.parts.extend(&parts);
            }
        }
        if statement.form != Form::Report {
            let mut link = self.holders(&reach(state, statement.uses.clone()), state);
            link.extend(statement.binds.iter().map(|binding| binding.name.clone()));
            self.links.push(link);
        }
        for (position, binding) in statement.binds.iter().enumerate() {
            let (name, id) = (binding.name.as_str(), (cell.number, at, position));
            if let Some(old) = self.named.insert(name, id)
                && let Some(what) = self.effect(old, |_| true)
            {
                bail!(
                    "{} binds `{name}` again, which drops {what} from {} in a notebook but not in a program; write `drop({name});` before that, or choose another name",
                    cell.name,
                    self.all[&old].cell
                );
            }
            let (origin, parts) = (vec![text], parts.clone());
            self.all.insert(
                id,
                Variable { id, cell: &cell.name, state, origin, parts, is_moved: false },
            );
        }
        Ok(())
    }

    fn used_by(&self, statement: &Statement) -> impl Iterator<Item = (&'a str, Id)> {
        let named = self.named.iter().map(|(name, id)| (*name, *id));
        named.filter(|(name, _)| statement.uses.contains(*name))
    }

    /// Refuses a cell that may need a lock whose guard an earlier cell has left. `rest` are this cell and the later ones: a
    /// guard that they use is held on purpose, and the notebook keeps it too.
    fn needs_locks(&self, cell: &Cell, state: &State, rest: &[Cell]) -> Result<()> {
        let mut words = code::names(&cell.code);
        // A variable may be a closure that takes the lock.
        let is_closure = |text: &&&str| code::plain(text).contains(&"|");
        let used = cell.statements.iter().flat_map(|statement| self.used_by(statement));
        let closures = used.flat_map(|(_, id)| self.all[&id].origin.iter().filter(is_closure));
        words.extend(closures.flat_map(|text| code::names(text)));
        let words = reach(state, words);
        let guards = GUARDS.iter().filter(|it| it.noticed_by().any(|call| words.contains(call)));
        let guards: Vec<&Guard> = guards.collect();
        if guards.is_empty() {
            return Ok(());
        }
        let mut shared = self.holders(&words, state);
        while let Some(link) =
            self.links.iter().find(|link| !link.is_disjoint(&shared) && !link.is_subset(&shared))
        {
            shared.extend(link.iter().cloned());
        }
        for (name, id) in &self.named {
            let variable = &self.all[id];
            if shared.contains(*name)
                && !variable.is_moved
                && !is_used(name, rest)
                && self.owned(variable).iter().any(|it| guards.iter().any(|guard| guard.is(it)))
            {
                bail!(
                    "{} may need what the guard `{name}` from {} holds, which a notebook then releases and a program does not; write `drop({name});` after the guard's last use",
                    cell.name,
                    variable.cell
                );
            }
        }
        Ok(())
    }

    /// Those of these names that belong to a variable or a static.
    fn holders(&self, words: &Names, state: &State) -> Names {
        let statics = state.iter().filter(|it| it.has_static()).flat_map(|it| it.names());
        let all = statics.map(String::as_str).chain(self.named.keys().copied());
        all.filter(|name| words.contains(*name)).map(str::to_owned).collect()
    }

    /// What a drop of this variable would visibly end, as words for a message. Only the types that `counts` accepts count.
    fn effect(&self, id: Id, counts: impl Fn(&str) -> bool) -> Option<String> {
        let variable = Some(&self.all[&id]).filter(|it| !it.is_moved)?;
        let is_noticed =
            |name: &str| kinds::drop_noticed_by(name).iter().any(|call| self.text.contains(call));
        let mut owned = self.owned(variable);
        owned.retain(|name| counts(name));
        let is_effective = |name: &&String| kinds::drops_visibly(name);
        let name = owned.iter().find(is_effective).or(owned.iter().find(|it| is_noticed(it)))?;
        Some(match name.as_str() {
            "Drop" => "a value with your `Drop`".to_owned(),
            _ => format!("the `{name}`"),
        })
    }

    /// The names of the types from other crates that a variable may own, and `Drop` if it may own one with the notebook's.
    fn owned(&self, variable: &Variable) -> Names {
        let (mut owned, mut seen, mut open) = (Names::new(), BTreeSet::new(), vec![variable]);
        while let Some(variable) = open.pop() {
            if !seen.insert(variable.id) {
                continue;
            }
            let known = self.types.get(&variable.id);
            match known {
                Some(text) => owned.extend(foreign(vec![text], variable.state, false)),
                None => owned.extend(guard_made_by(variable.origin[0]).map(str::to_owned)),
            }
            let hides = |name: &str| ["_", "async", "closure", "dyn", "impl"].contains(&name);
            let is_opaque = known.is_none_or(|text| {
                foreign(vec![text], variable.state, false).iter().any(|name| hides(name))
            });
            if is_opaque {
                owned.extend(foreign(variable.origin.clone(), variable.state, true));
                open.extend(variable.parts.iter().map(|id| &self.all[id]));
            }
        }
        owned
    }
}

/// These names, and those in the definitions that they reach. A method is reached by its name alone.
fn reach(state: &State, mut words: Names) -> Names {
    loop {
        let count = words.len();
        for definition in state {
            if definition.names().chain(&definition.members).any(|name| words.contains(name)) {
                words.extend(definition.words.iter().cloned());
            }
        }
        if words.len() == count {
            return words;
        }
    }
}

/// The names that these texts own, with each of the notebook's types replaced by what its definition owns. If the texts
/// are statements, so is each function.
fn foreign<'a>(mut open: Vec<&'a str>, state: &'a State, are_statements: bool) -> Names {
    let (mut found, mut seen) = (Names::new(), BTreeSet::new());
    while let Some(text) = open.pop() {
        for (name, has_module) in owned_names(text).into_iter().filter(|it| seen.insert(*it)) {
            let mut is_own = false;
            for definition in state {
                let mut names = definition.item.names.iter();
                if names.any(|it| it.1 == name && (are_statements || it.0 == Space::Types)) {
                    is_own |= definition.item.kind != Kind::Import;
                    open.push(&definition.item.piece.text);
                }
                let is_drop = definition.header.is_none() && definition.members.contains("drop");
                if is_drop && definition.owners().first().is_some_and(|owner| owner == name) {
                    found.insert("Drop".to_owned());
                }
            }
            if has_module || !is_own {
                found.insert(name.to_owned());
            }
        }
    }
    found
}

/// Whether a statement may store a value in a collection or a cell.
fn is_storing(tokens: &[&str]) -> bool {
    let methods = ["extend", "insert", "or_insert", "push", "replace", "set"];
    tokens
        .array_windows()
        .any(|&[dot, word]| dot == "." && methods.iter().any(|it| word.starts_with(it)))
}

/// The guard that a statement binds, if it ends as `let guard = mutex.lock().unwrap();` does.
fn guard_made_by(statement: &str) -> Option<&'static str> {
    let text = code::plain(statement).concat();
    let found = GUARDS.iter().find(|Guard { made_by: method, .. }| {
        text.rsplit_once(&format!(".{method}()")).is_some_and(|(before, after)| {
            let is_end = [";", "?;", ".unwrap();", ".await;"].contains(&after)
                || after.starts_with(".expect(\"") && after.ends_with("\");");
            is_end && !before.contains("=*")
        })
    });
    found.map(|guard| guard.name)
}

/// Whether these cells use the variable that has this name before them.
fn is_used(name: &str, cells: &[Cell]) -> bool {
    let binds = |it: &Statement| it.binds.iter().any(|binding| binding.name == name);
    let mut statements = cells.iter().flat_map(|cell| &cell.statements);
    statements
        .find(|it| it.uses.contains(name) || binds(it))
        .is_some_and(|it| it.uses.contains(name))
}
