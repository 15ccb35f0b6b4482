//! How a program changes the session's variables, if it runs to its end and if it does not.

use super::codegen::{END, owned, recorded};
use super::facts::{Facts, Gone};
use super::layout::{Layout, Placed};
use crate::history::Record;
use crate::kinds::{Content, blocked_by, may_borrow};
use crate::mir_types;
use crate::parse::{Form, Split};
use crate::session::{Ended, SessionState};
use crate::step::{Chunk, Step, written};
use crate::variable::{Id, Nature, Variable, Variables};
use pillars_jupyter::CellNumber;
use std::collections::{BTreeMap, BTreeSet};

const UNFINISHED: &str =
    "defined by that cell, and the cell ended with an error; correct that cell and run it again";
const FRAGILE: &str = "in the middle of a change of what it borrows when the cell failed; run the cell that defined it again";
const LOCAL: &str = "a closure or a borrow in a cell that needs an older edition of Rust";
const UNSET: &str = "not given a value on every path";
const STATIC: &str = "its statement defines a `static`, which must stand outside of it";

/// The changes that a program makes.
#[derive(Debug, Default)]
pub struct Effect {
    /// The variables that it keeps.
    pub bound: Variables,
    /// The values without a name that it leaves in its frame, for the engine to release.
    pub unnamed: Vec<Variable>,
    /// The steps that run.
    pub steps: Vec<Step>,
    /// Earlier variables that may get a reference.
    lent: Vec<String>,
    /// The earlier variables that it uses, and whether a guard has shown that it only reads them.
    used: Vec<(String, bool)>,
    complete: Changes,
    failed: Changes,
}

#[derive(Debug, Default)]
struct Changes {
    /// The names that end, each with the reason and with whether it may be assigned again.
    ends: Vec<(String, Ended, bool)>,
    records: Vec<Record>,
    /// Tied variables that later programs cannot compile again.
    with_static: BTreeSet<Id>,
}

/// A compiled program.
pub struct Compiled<'a> {
    pub parts: &'a Split,
    pub cell: CellNumber,
    pub steps: &'a [Step],
    pub session: &'a SessionState,
    pub layout: &'a Layout<'a>,
    pub facts: &'a Facts,
    pub types: &'a BTreeMap<String, String>,
    pub with_polars: bool,
}

impl Compiled<'_> {
    /// The type with this key in the listing.
    pub fn type_of(&self, key: &str) -> Option<String> {
        let listed = self.session.definitions.qualified(self.types.get(key)?);
        // The base and the library with polars have other crate names, but cells import each as `pillars`. The errors of
        // channels are listed under a path that is unstable.
        Some(
            listed
                .replace("pillars_base::", "pillars::")
                .replace("pillars_polars::", "pillars::")
                .replace("std::sync::mpmc::", "std::sync::mpsc::"),
        )
    }

    /// The variables that the program keeps. One in code that is never reached has no type.
    pub fn bound(&self) -> Variables {
        let mut bound = Variables::new();
        for variable in self.layout.kept(self.facts).into_iter().rev() {
            bound.extend(self.typed(variable, &bound).map(|it| (it.id.name.clone(), it)));
        }
        bound
    }

    /// A variable of the program with its type and its nature. `older` has those that are bound before it.
    fn typed(&self, variable: &Variable, older: &Variables) -> Option<Variable> {
        let Self { layout, facts, session, .. } = self;
        let name = &variable.id.name;
        let type_name = self.type_of(name)?;
        // A value that can be changed through a reference could never be lent anything once it is plain.
        let is_shared = type_name.contains(['&', '\''])
            && session.definitions.content(&type_name) == Content::Shared;
        let is_open = variable.mutable && layout.stays(facts) && !facts.holes.contains_key(name);
        let placed = &layout.placed[variable.id.at.1];
        let code = written(&self.steps[placed.step].chunks);
        // It may share a lifetime with a tied variable. If it were plain, neither of them could borrow later.
        let is_tied = |id: &Id| match session.variable(id) {
            Some(earlier) => layout.is_tied(earlier) && !earlier.is_sealed_in(&code),
            None => older.get(&id.name).is_some_and(|it| it.id == *id && it.is_tied()),
        };
        let is_linked = placed.uses.iter().any(is_tied) && !facts.holes.contains_key(name);
        let borrows = is_shared
            || (is_open || is_linked || facts.tied.contains(name)) && may_borrow(&type_name);
        let is_plain = !borrows && self.can_write(&type_name);
        let blocks = blocked_by(&type_name, &self.steps[placed.step].statement.flow.methods);
        Some(Variable {
            blocks: placed.takes.map_or(blocks, |old| old.blocks.clone()),
            cell: placed.takes.map_or(self.cell, |old| old.cell),
            nature: if is_plain { Nature::Plain } else { Nature::Inferred },
            holes: facts.holes.get(name).cloned().unwrap_or_default(),
            type_name,
            ..variable.clone()
        })
    }

    /// The values that the program gives to the store without a name.
    fn unnamed(&self) -> Vec<Variable> {
        let value = |label: &String| {
            let at = label.split_once('.')?.0.parse().ok()?;
            Some(Variable {
                id: Id { at: (self.session.run, at), name: label.clone() },
                type_name: self.type_of(label)?,
                cell: self.cell,
                nature: Nature::Inferred,
                ..Variable::default()
            })
        };
        self.types.keys().filter_map(value).collect()
    }

    /// Whether later programs can write this type.
    pub fn can_write(&self, type_name: &str) -> bool {
        mir_types::can_be_written(type_name, &|| self.session.definitions.source())
    }

    /// The effect of the program, which keeps `bound`.
    pub fn effect(&self, bound: Variables) -> Effect {
        let Self { layout, facts, session, cell, .. } = *self;
        let lent = layout.used.iter().filter(|it| layout.is_tied(it) && !it.is_tied());
        let lent = lent.map(|variable| variable.id.name.clone()).collect();
        let used = layout.used.iter().map(|it| (it.id.name.clone(), layout.guarded.contains(it)));
        let used = used.collect();
        let mut effect = Effect { lent, used, steps: self.steps.to_vec(), ..Effect::default() };
        let (complete, failed) = (&mut effect.complete, &mut effect.failed);
        let broken = |name: &String, made: CellNumber, owner: &str| {
            Ended::Because(format!(
                "`{name}` from cell {made} borrowed `{owner}`, and ended when cell {cell} moved, changed or borrowed that; run cell {made} again"
            ))
        };
        for Variable { id: Id { name, .. }, cell: made, .. } in layout.exposed(session) {
            if let Some(owner) = facts.broken.get(name) {
                complete.ends.push((name.clone(), broken(name, *made, owner), false));
                failed.ends.push((name.clone(), broken(name, *made, owner), false));
            } else if facts.fragile.contains(name) {
                failed.ends.push((name.clone(), Ended::Local(cell, FRAGILE), false));
            }
        }
        for variable in layout.taken().filter(|_| layout.is_checked) {
            failed.ends.push((variable.id.name.clone(), Ended::Moved(cell), false));
        }
        for (name, variable) in &layout.own {
            let earlier = session.variables.get(name);
            if earlier.is_none() {
                failed.ends.push((name.clone(), Ended::Local(cell, UNFINISHED), false));
            }
            let is_intact = earlier.is_some_and(|it| layout.taken().all(|taken| taken != it));
            let why = match facts.gone.get(name) {
                _ if bound.contains_key(name) => continue,
                Some(Gone::Unbound) => continue,
                // A clone that is moved, for example into a thread, leaves the earlier variable in the session.
                Some(Gone::Moved)
                    if is_intact
                        && self.parts.clones.contains(name)
                        && !facts.fragile.contains(name) =>
                {
                    continue;
                }
                Some(Gone::Moved) => Ended::Moved(cell),
                Some(Gone::Unset) => Ended::Local(cell, UNSET),
                Some(Gone::Broken(owner)) => broken(name, cell, owner),
                None => Ended::Local(cell, LOCAL),
            };
            let is_unset = facts.gone.get(name) == Some(&Gone::Unset);
            complete.ends.push((name.clone(), why, variable.mutable || is_unset));
        }
        effect.unnamed = self.unnamed();
        if layout.is_checked || layout.stays(facts) {
            self.record(&bound, &mut effect);
        }
        Effect { bound, ..effect }
    }

    /// Adds the records. A variable of the program that is not known to be plain counts as tied.
    fn record(&self, bound: &Variables, effect: &mut Effect) {
        let Self { layout, session, steps, with_polars, .. } = *self;
        let is_tied = |id: &&Id| match session.variable(id) {
            Some(earlier) => layout.is_tied(earlier),
            None => bound.get(&id.name).is_none_or(|it| it.id != **id || it.is_tied()),
        };
        let record = |at: usize, ids: BTreeSet<Id>, chunks: Vec<Chunk>| {
            let tied: BTreeSet<Id> = ids.iter().filter(is_tied).cloned().collect();
            let code = written(&chunks);
            let is_sealed = |id: &Id| session.variable(id).is_some_and(|it| it.is_sealed_in(&code));
            let (at, awaits) = ((session.run, at), self.facts.awaits);
            (!tied.iter().all(is_sealed)).then_some(Record {
                at,
                chunks,
                read: layout.read.iter().map(|it| it.id.clone()).collect(),
                ids,
                tied,
                awaits,
                with_polars,
            })
        };
        let line = |text: &str| Chunk::Generated(text.to_owned());
        // A failed cell is recorded as a closure, which may have done any part of its work.
        let mut failed =
            vec![line(if self.facts.awaits { "let _ = async {" } else { "let _ = || {" })];
        for (at, placed @ Placed { uses, binds, step, .. }) in layout.placed.iter().enumerate() {
            let mut chunks = recorded(placed, steps);
            failed.extend(chunks.clone());
            let statement = &steps[*step].statement;
            // A variable that a macro binds unnoticed must not shadow one of the session.
            if binds.is_empty() && matches!(statement.form, Form::Macro(..)) {
                chunks = [vec![line("{")], chunks, vec![line("}")]].concat();
            }
            // What made a variable plain must hold in later checks, which declare it by its type.
            let is_plain = |id: &&Id| !is_tied(id) && may_borrow(&bound[&id.name].type_name);
            if statement.form != Form::Declaration {
                chunks.extend(binds.iter().filter(is_plain).map(|id| line(&owned(&id.name))));
            }
            if statement.has_static {
                effect.complete.with_static.extend(binds.iter().filter(is_tied).cloned());
            }
            let unnamed = effect.unnamed.iter().map(|it| &it.id).filter(|id| id.at.1 == at);
            let ids = uses.iter().chain(binds).chain(unnamed).cloned().collect();
            effect.complete.records.extend(record(at, ids, chunks));
        }
        failed.extend([line(END), line("};")]);
        let used = layout.used.iter().map(|variable| variable.id.clone());
        effect.failed.records.extend(record(0, used.collect(), failed));
    }
}

impl Effect {
    /// The values that the program leaves to the session if it runs to its end.
    pub fn made(&self) -> impl Iterator<Item = &Variable> {
        self.bound.values().chain(&self.unnamed)
    }

    /// Changes the session after the program has run.
    pub fn apply(&self, session: &mut SessionState, is_complete: bool) {
        let changes = if is_complete { &self.complete } else { &self.failed };
        for name in &self.lent {
            session.variables.entry(name.clone()).and_modify(|it| it.nature = Nature::Lent);
        }
        for (name, is_guarded) in &self.used {
            session.variables.entry(name.clone()).and_modify(|it| it.is_only_read = *is_guarded);
        }
        for (name, why, is_assignable) in &changes.ends {
            session.end(name, why.clone());
            if *is_assignable {
                session.vacant.entry(name.clone()).or_insert(format!("let mut {name};"));
            }
        }
        for variable in self.bound.values().filter(|_| is_complete) {
            session.bind(variable.clone());
        }
        for value in self.unnamed.iter().filter(|_| is_complete) {
            session.history.former.insert(value.id.clone(), value.clone());
        }
        changes.records.iter().for_each(|record| session.history.add(record.clone()));
        for group in session.history.groups.clone() {
            if !group.tied.is_disjoint(&changes.with_static) {
                session.end_group(&group, STATIC, true);
            }
        }
        session.collect();
        // In the history, a clone that was moved would hide the earlier variable of its name.
        for id in changes.records.iter().flat_map(|record| &record.ids) {
            let is_hidden = session.variables.get(&id.name).is_some_and(|it| it.id < *id);
            if is_hidden && session.history.groups.iter().any(|group| group.ids.contains(id)) {
                let help = format!("`{}` was shadowed by a clone, which was moved", id.name);
                session.end(&id.name, Ended::Because(help));
                session.collect();
            }
        }
        crate::session::recipes::note_recipes(session, &self.steps, is_complete);
    }
}
