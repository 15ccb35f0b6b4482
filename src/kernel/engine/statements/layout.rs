//! Resolves the names in a program's steps to variables, and inserts the steps that take a variable out of the store.
//!
//! A cell that only reads a variable cannot end a shared borrow of it. So if a variable has many
//! borrowers, the check holds a shared borrow of its own, and leaves their histories out. If the
//! compiler rejects that, the cell is checked with all of them.

use super::facts::Facts;
use crate::history::Group;
use crate::parse::Form;
use crate::session::SessionState;
use crate::step::{Step, free_names, written};
use crate::variable::{Id, Variable, Variables};
use std::collections::BTreeSet;
use std::sync::Arc;

/// With this many borrowers of a variable, a program first tries to do without their history. If it then turns out to change
/// the variable, that costs a run of the compiler.
const MANY_BORROWERS: usize = 8;

/// A step, or the line before it that takes an earlier variable and binds it anew.
pub struct Placed<'a> {
    /// The index of the step.
    pub step: usize,
    /// The variable that is taken.
    pub takes: Option<&'a Variable>,
    pub uses: BTreeSet<Id>,
    pub binds: Vec<Id>,
}

impl Placed<'_> {
    /// Whether it is a `let` without a value.
    pub fn is_declaration(&self, steps: &[Step]) -> bool {
        self.takes.is_none() && steps[self.step].statement.form == Form::Declaration
    }
}

/// The variables of a program.
pub struct Layout<'a> {
    pub placed: Vec<Placed<'a>>,
    /// The earlier variables that the steps use, oldest first.
    pub used: Vec<&'a Variable>,
    /// Those of them that stay in the store while a step uses them.
    pub borrowed: Vec<&'a Variable>,
    /// The program's own variables that have a name at its end. They have no types yet.
    pub own: Variables,
    /// The variables for which the check proves that the steps only read them, and that nothing borrows them mutably.
    pub guarded: Vec<&'a Variable>,
    /// The variables that the steps only read, and whose other borrowers therefore need no check.
    pub read: Vec<&'a Variable>,
    /// The groups of the earlier variables, as far as the check needs them.
    pub groups: Vec<Arc<Group>>,
    /// Whether the steps are checked after the history, and not only compiled.
    pub is_checked: bool,
}

/// What a program does with earlier values.
#[derive(Clone, Debug, Default)]
pub struct Access {
    /// Those that it names.
    pub used: BTreeSet<Id>,
    /// These, and those that it may reach through their borrows.
    pub touched: BTreeSet<Id>,
    /// Those that it moves.
    pub taken: BTreeSet<Id>,
    /// The tied ones that may borrow something else afterwards.
    pub retied: BTreeSet<Id>,
}

impl<'a> Layout<'a> {
    pub fn new(steps: &[Step], session: &'a SessionState, facts: &Facts) -> Self {
        let free = free_names(steps);
        let mut used: Vec<&Variable> =
            free.iter().filter_map(|it| session.variables.get(it)).collect();
        used.sort_by_key(|variable| &variable.id);
        let staying = || used.iter().copied().filter(|it| !facts.taken.contains_key(&it.id.name));
        let is_guarded = |it: &&Variable| {
            let name = &it.id.name;
            // A guard would keep in use what the variable borrows.
            let may_end = facts.broken.contains_key(name) || facts.fragile.contains(name);
            it.is_safe_to_share()
                && !may_end
                && !facts.changed.contains(name)
                && session.borrowers(&it.id) >= MANY_BORROWERS
        };
        let guarded: Vec<&Variable> = staying().filter(is_guarded).collect();
        let code = written(steps.iter().flat_map(|step| &step.chunks));
        let read: Vec<&Variable> = staying()
            .filter(|it| it.is_only_read && guarded.contains(it) || it.is_frozen_in(&code))
            .collect();
        let others: Vec<&Variable> = used.iter().copied().filter(|it| !read.contains(it)).collect();
        let groups = session.groups_for(&read, &others);
        // A new variable may borrow an earlier one mutably, and later store a reference in it.
        let may_lend =
            (facts.is_borrowed || !facts.tied.is_empty()) && used.iter().any(|it| it.may_be_lent());
        let is_checked = may_lend
            || !groups.is_empty()
            || !guarded.is_empty()
            || facts.lends
            || used.iter().any(|it| it.is_tied() || !it.holes.is_empty());
        let mut layout = Self {
            placed: vec![],
            used,
            borrowed: vec![],
            own: Variables::new(),
            guarded,
            read,
            groups,
            is_checked,
        };
        for (at, step) in steps.iter().enumerate() {
            let earlier = layout
                .used
                .clone()
                .into_iter()
                .filter(|variable| step.statement.uses.contains(&variable.id.name));
            for variable in earlier {
                let name = &variable.id.name;
                // Without a check, nothing would stop a step from using a reference to the place that the variable has left.
                let is_moved = facts.taken.get(name).is_some_and(|from| *from <= at || !is_checked);
                if layout.own.contains_key(name) {
                    continue;
                } else if is_moved {
                    let uses = [variable.id.clone()].into();
                    layout.place(session, at, Some(variable), uses, &[(name, variable.mutable)]);
                } else if !layout.borrowed.contains(&variable) {
                    layout.borrowed.push(variable);
                }
            }
            let meant = |name| layout.own.get(name).or_else(|| session.variables.get(name));
            let uses =
                step.statement.uses.iter().filter_map(meant).map(|it| it.id.clone()).collect();
            let binds: Vec<_> =
                step.statement.binds.iter().map(|it| (&it.name, it.mutable)).collect();
            layout.place(session, at, None, uses, &binds);
        }
        layout.borrowed.sort_by_key(|variable| &variable.id);
        layout
    }

    fn place(
        &mut self,
        session: &SessionState,
        step: usize,
        takes: Option<&'a Variable>,
        uses: BTreeSet<Id>,
        binds: &[(&String, bool)],
    ) {
        let at = (session.run, self.placed.len());
        let binds = binds.iter().map(|&(name, mutable)| {
            let id = Id { at, name: name.clone() };
            self.own
                .insert(name.clone(), Variable { id: id.clone(), mutable, ..Default::default() });
            id
        });
        let binds = binds.collect();
        self.placed.push(Placed { step, takes, uses, binds });
    }

    /// Whether an earlier variable is tied in this program. One that can be assigned a reference is, if there is a check.
    pub fn is_tied(&self, variable: &Variable) -> bool {
        variable.is_tied()
            || self.is_checked && variable.may_be_lent() && self.used.contains(&variable)
    }

    /// The earlier variables that the program takes.
    pub fn taken(&self) -> impl Iterator<Item = &'a Variable> {
        self.placed.iter().filter_map(|placed| placed.takes)
    }

    /// The earlier variables that the check declares or infers, oldest first.
    pub fn known(&self, session: &'a SessionState) -> Vec<&'a Variable> {
        let ids = self.groups.iter().flat_map(|group| &group.ids);
        let ids: BTreeSet<&Id> = ids.chain(self.used.iter().map(|it| &it.id)).collect();
        ids.into_iter().filter_map(|id| session.variable(id)).collect()
    }

    /// What the program does with earlier values.
    pub fn access(&self, session: &'a SessionState) -> Access {
        let ids = |all: &[&Variable]| all.iter().map(|it| it.id.clone()).collect();
        let tied: Vec<_> = self.used.iter().filter(|it| self.is_tied(it)).collect();
        let touched = if tied.is_empty() { self.used.clone() } else { self.known(session) };

        let only_reads = tied.iter().all(|it| self.read.contains(it));
        let mut retied = touched.clone();
        retied.retain(|it| !only_reads && self.is_tied(it));
        Access {
            used: ids(&self.used),
            touched: ids(&touched),
            taken: self.taken().map(|it| it.id.clone()).collect(),
            retied: ids(&retied),
        }
    }

    /// The earlier variables whose borrows the program may end.
    pub fn exposed(&self, session: &'a SessionState) -> Vec<&'a Variable> {
        let mut known = self.known(session);
        known.retain(|it| {
            self.is_tied(it)
                && session.current(&it.id).is_some()
                && self.taken().all(|taken| taken != *it)
        });
        known
    }

    /// The names that the steps use, and that belong to variables of the history which have ended.
    pub fn hidden(&self, steps: &[Step], session: &SessionState) -> BTreeSet<&String> {
        let names = self.groups.iter().flat_map(|group| &group.ids).map(|id| &id.name);
        let is_used = |name: &&String| steps.iter().any(|step| step.statement.uses.contains(*name));
        names.filter(|name| !session.variables.contains_key(*name)).filter(is_used).collect()
    }

    /// The program's own variables that it keeps, youngest first.
    pub fn kept(&self, facts: &Facts) -> Vec<&Variable> {
        let mut kept: Vec<&Variable> = self.own.values().collect();
        kept.retain(|variable| !facts.gone.contains_key(&variable.id.name));
        kept.sort_by(|one, other| other.id.cmp(&one.id));
        kept
    }

    /// Whether the program's frame stays, because something may point into it.
    pub fn stays(&self, facts: &Facts) -> bool {
        let is_tied = |variable: &&Variable| facts.tied.contains(&variable.id.name);
        let may_be_borrowed = facts.is_borrowed || self.kept(facts).iter().any(is_tied);
        !facts.gives_up && may_be_borrowed || self.taken().any(|variable| self.is_tied(variable))
    }
}
