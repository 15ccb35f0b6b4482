//! Decides how a cell of the notebook is compiled. The first attempt withholds all that the cell's earlier text has left
//! behind, and all that no cell above it defines. Only what the compiler then misses is given back.

use super::making::{Making, Played, Types, Visible};
use super::{Notebook, Place};
use crate::compiler::diagnostic::Diagnostic;
use crate::definitions::units::{Digest, Mentioned, Replacing, Unit, Written};
use crate::parse::{Form, Split, Statement, has_word};
use crate::session::SessionState;
use crate::step::{Chunk, Step, free_names};
use pillars_jupyter::{Cell, CellNumber};
use std::collections::{BTreeMap, BTreeSet};

/// How a cell is compiled because of its place in the notebook.
#[derive(Clone, Debug, Default)]
pub struct Rerun {
    /// What happens to its earlier definitions.
    pub replacing: Replacing,
    /// The variables and the units that the statements do not see.
    pub(super) hidden: BTreeSet<String>,
    pub(super) withheld: BTreeSet<Digest>,
    /// The guards that did not exist when the notebook first came to this cell, and whose locks it may need.
    pub guards: BTreeSet<String>,
    /// For variables that the cell binds again, the types that later cells have settled.
    types: BTreeMap<String, String>,
    /// Its old writers. They are dropped only after the new ones are made, and must have nothing left to write by then.
    flushed: Vec<String>,
    /// Whether nothing is given back.
    is_strict: bool,
}

impl Notebook {
    /// The session's units that a run from top to bottom would not have at this cell, in any version.
    fn misplaced<'a>(&self, at: usize, session: &'a SessionState) -> Vec<&'a Unit> {
        let Some(expected) = self.has_outline().then(|| self.expected_until(at)) else {
            return vec![];
        };
        let keys: BTreeSet<&String> = expected[at].definitions.units().map(|it| &it.key).collect();
        session.definitions.units().filter(|unit| !keys.contains(&unit.key)).collect()
    }

    /// Plays the cell at `at` on all that the session has, to find out what the cell uses.
    fn played_now(&self, at: usize, session: &SessionState) -> Played {
        let (Place { id, text, .. }, all) = (&self.places[at], BTreeSet::new());
        self.play(id, text, &self.values, &Visible::new(&session.definitions, &all), &Types::new())
    }

    /// Whether the cell at `at` may wait for the lock of a guard. It can reach that only if they have an origin in common.
    fn may_wait_for(&self, guard: &String, at: usize, session: &SessionState) -> bool {
        let (text, played) = (&self.places[at].text, self.played_now(at, session));
        let mut needed = origins(played.inputs.values().map(|it| &**it).collect());
        needed.extend(played.units.values().map(|unit| &unit.name));
        let held = origins(self.values.get(guard).map(|it| &**it).into_iter().collect());

        // Without an outline, the guard's cell may stand above. So a cell that is seen only to probe the lock finds it held.
        let only_probes = |(_, it): &(Digest, Statement)| {
            it.is_pure
                && ["loop", "while"].iter().all(|word| !it.uses.contains(*word))
                && it
                    .flow
                    .calls
                    .iter()
                    .all(|call| call.starts_with("try_") || call.starts_with("is_"))
        };
        let is_probe = played.units.is_empty() && text.statements.iter().all(only_probes);
        !held.is_disjoint(&needed) && (self.has_outline() || !is_probe)
    }

    /// What happens to the definitions of the cell's earlier texts, and to the `misplaced` ones.
    fn replacing(&self, at: usize, misplaced: &[&Unit], session: &SessionState) -> Replacing {
        let (id, text) = (&self.places[at].id, &self.places[at].text);
        let (run, present) = (self.runs.get(id), self.units());
        let earlier = run.and_then(|run| run.compiled.as_ref());
        let is_left = |unit: &&Unit| {
            let was_own = earlier.is_some_and(|(_, it)| it.has_unit(unit.digest));
            !present.contains(&unit.digest)
                && (was_own || self.compiled.get(&unit.digest) == Some(id))
        };
        let left: Vec<&Unit> = session.definitions.units().filter(is_left).collect();
        let mut restored = Written::default();
        for key in BTreeSet::from_iter(left.iter().map(|it| &it.key).filter(|it| !text.has_key(it)))
        {
            let (above, below) = self.places.split_at(at);
            let compiled = above.iter().rev().chain(below).filter_map(|place| {
                let (_, text) =
                    self.runs.get(&place.id)?.compiled.as_ref().filter(|_| place.id != *id)?;
                let unit = text.written.units().find(|unit| unit.key == *key)?;
                (present.contains(&unit.digest) && self.compiled.contains_key(&unit.digest))
                    .then_some(text)
            });
            compiled.take(1).for_each(|text| restored.take_from(&text.written, key));
        }
        // Withholding a name does not hide a method, nor a function from other definitions. So a unit that the cell may
        // use is removed, if its cell has been deleted or has moved from above to below.
        let is_deleted = |unit: &Unit| {
            !present.contains(&unit.digest)
                && self.compiled.get(&unit.digest).is_some_and(|it| self.index(it).is_none())
        };
        let was_used =
            |unit: &Unit| run.is_some_and(|it| it.played.units.contains_key(&unit.digest));
        let mut gone: Vec<&Unit> =
            misplaced.iter().copied().filter(|it| is_deleted(it) || was_used(it)).collect();
        if !gone.is_empty() {
            let used = self.played_now(at, session).units;
            gone.retain(|unit| used.contains_key(&unit.digest));
        }
        Replacing {
            resets_statics: earlier.is_some()
                || text.written.units().any(|it| self.compiled.contains_key(&it.digest)),
            leftovers: left.into_iter().chain(gone).map(|unit| unit.digest).collect(),
            restored,
        }
    }
}

/// The names of these values, and of all values and units that they were made from.
fn origins(mut open: Vec<&Making>) -> BTreeSet<&String> {
    let (mut names, mut seen) = (BTreeSet::new(), BTreeSet::new());
    while let Some(making) = open.pop() {
        if seen.insert(std::ptr::from_ref(making)) {
            names.extend(making.units().map(|unit| &unit.name).chain([&making.name]));
            open.extend(making.inputs.values().map(|it| &**it));
        }
    }
    names
}

impl Rerun {
    /// The first attempt for the cell at `at`.
    pub(super) fn of(
        notebook: &Notebook,
        at: usize,
        parts: &Split,
        session: &SessionState,
    ) -> Self {
        let id = &notebook.places[at].id;
        let binder = |name: &String| notebook.index(&notebook.values.get(name)?.binder);
        let free = free_names(&Step::all(
            parts,
            CellNumber::default(),
            &session.definitions,
            &session.variables,
        ));
        // Without an outline, a younger cell may well stand above this one. Hiding its variable destroys nothing.
        let may_be_later =
            |name: &String| notebook.has_outline() || binder(name).is_some_and(|it| it >= at);
        let has_source =
            |name: &String| notebook.places[..at].iter().any(|it| notebook.text(it).binds(name));
        let variables = free.iter().filter(|name| session.variables.contains_key(*name));
        let mut hidden: BTreeSet<String> =
            variables.filter(|it| may_be_later(it) && !has_source(it)).cloned().collect();
        // A check would bring the variables of its history back into scope.
        let used: Vec<_> =
            free.difference(&hidden).filter_map(|it| session.variables.get(it)).collect();
        let groups = session.groups_for(&[], &used);
        hidden.retain(|name| groups.iter().flat_map(|it| &it.ids).all(|it| it.name != *name));
        // The tests of cells below would not exist yet.
        let tests = notebook.values.values().filter(|it| it.is_of_test() && notebook.has_outline());
        hidden.extend(
            tests.map(|it| &it.name).filter(|it| binder(it) > Some(at) && !has_source(it)).cloned(),
        );
        let is_too_new = |guard: &String| match binder(guard) {
            Some(binder) if binder <= at => binder == at,
            None if !notebook.has_outline() => false,
            _ => notebook.may_wait_for(guard, at, session),
        };
        let rebound =
            || parts.bindings.iter().map(|it| &it.name).filter(|it| binder(it) == Some(at));
        let is_writer =
            |name: &&String| session.variables.get(*name).is_some_and(|it| it.is_writer());
        let mut types = notebook.kept_types(id);
        // After a merge or a paste, the present value is still that of the cell in which the statement used to stand.
        let has_moved_here = |name: &String| {
            notebook.values.get(name).is_some_and(|it| !notebook.still_binds(&it.key()))
        };
        types.retain(|name, _| rebound().any(|it| it == name) || has_moved_here(name));
        let misplaced = notebook.misplaced(at, session);
        Self {
            replacing: notebook.replacing(at, &misplaced, session),
            hidden,
            withheld: misplaced.iter().map(|unit| unit.digest).collect(),
            guards: session.guards().into_iter().filter(is_too_new).collect(),
            types,
            flushed: rebound().filter(is_writer).cloned().collect(),
            is_strict: notebook.strict.contains(id),
        }
    }

    /// The names that only withheld units define.
    pub fn withheld_names(&self, session: &SessionState, parts: &Split) -> BTreeSet<String> {
        let (withheld, others): (Vec<&Unit>, Vec<&Unit>) =
            session.definitions.units().partition(|unit| self.withheld.contains(&unit.digest));
        let mut names: BTreeSet<String> = withheld.iter().flat_map(|it| it.gives.clone()).collect();
        let own = parts.items.iter().map(|item| &item.piece.text);
        names.retain(|name| {
            others.iter().all(|it| !it.gives.contains(name))
                && !own.clone().any(|it| has_word(it, name))
        });
        names
    }

    /// The steps that are compiled: the cell's own, and generated ones.
    pub fn steps(&self, mut steps: Vec<Step>, cell: &Cell) -> Vec<Step> {
        let mut hidden = self.hidden.clone();
        for step in &mut steps {
            step.statement.uses.retain(|name| !hidden.contains(name));
            hidden.retain(|name| step.names().all(|bound| bound != name));
        }
        let generated = |name: Option<&String>, text: String| Step {
            statement: Statement {
                uses: name.into_iter().cloned().collect(),
                form: Form::Report,
                ..Statement::default()
            },
            chunks: vec![Chunk::Generated(text)],
            is_hint: false,
        };
        for (name, of) in &self.types {
            if let Some(at) = steps.iter().rposition(|step| step.names().any(|it| it == name)) {
                let hint = format!("if false {{ loop {{}}; let _: &{of} = &{name}; }}");
                steps.insert(at + 1, generated(Some(name), hint));
            }
        }
        // The same program would be the same library, with the same statics.
        if self.replacing.resets_statics && steps.iter().any(|step| step.statement.has_static) {
            steps.insert(0, generated(None, format!("// {:?}", cell.number)));
        }
        let flush =
            |name| generated(Some(name), format!("let _ = ::std::io::Write::flush(&mut {name});"));
        self.flushed.iter().map(flush).chain(steps).collect()
    }

    /// Gives up what may have caused these errors. Returns `false` if there is nothing.
    pub fn relax(&mut self, errors: &[Diagnostic], session: &SessionState) -> bool {
        let mut named: BTreeSet<String> = errors.iter().flat_map(|it| it.names()).collect();
        // An assignment that lacks its `let` would only fail in another way with the old variable.
        for error in errors.iter().filter(|it| it.says("introduce a new binding")) {
            named.retain(|name| {
                error.subject() != Some(name)
                    || session.variables.get(name).is_none_or(|it| it.mutable)
            });
        }
        let named = if self.is_strict { BTreeSet::new() } else { named };
        let Self { hidden, withheld, replacing: Replacing { leftovers, .. }, .. } = self;
        let before = hidden.len() + withheld.len() + leftovers.len();
        hidden.retain(|name| !named.contains(name));
        let (mut missed, mut given) = (Mentioned::default(), BTreeSet::new());
        let is_absent =
            |it: &&Unit| withheld.contains(&it.digest) || leftovers.contains(&it.digest);
        for unit in session.definitions.units().filter(is_absent) {
            if !named.is_empty() && unit.is_among(&named) {
                missed.add(unit);
                given.insert(unit.digest);
            }
        }
        given.extend(session.definitions.reach(&missed, &BTreeSet::new()).units.keys());
        withheld.retain(|unit| !given.contains(unit));
        leftovers.retain(|unit| !given.contains(unit));
        if hidden.len() + withheld.len() + leftovers.len() < before {
            return true;
        }
        let has_extras = !self.types.is_empty() || !self.flushed.is_empty();
        (self.types, self.flushed) = Default::default();
        has_extras
    }
}
