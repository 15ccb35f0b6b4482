//! Finds stale values, and the cells that make them fresh.

use super::Notebook;
use super::making::{Making, is_state};
use crate::definitions::units::Reached;
use crate::language::quoted;
use crate::session::SessionState;
use crate::variable::Variables;
use pillars_jupyter::CellId;
use std::collections::{BTreeMap, BTreeSet};

/// The beginning of the line about the stale values that a cell uses.
const STALE: &str = "stale: ";

impl Notebook {
    /// The makings of a value and of all its inputs.
    pub(super) fn ancestry(&self, name: &str) -> Vec<&Making> {
        let mut open: Vec<&Making> = self.values.get(name).into_iter().map(|it| &**it).collect();
        let (mut all, mut seen) = (vec![], BTreeSet::new());
        while let Some(making) = open.pop() {
            if seen.insert(std::ptr::from_ref(making)) {
                open.extend(making.inputs.iter().map(|it| &**it));
                all.push(making);
            }
        }
        all
    }

    /// The outdated variables and definitions from which a value was made, each with the cell that had its text, if known.
    fn outdated(&self, name: &str) -> Vec<(&String, Option<&CellId>)> {
        let mut outdated = vec![];
        for making in self.ancestry(name) {
            let edited = making.statements.as_ref().filter(|(cell, text)| {
                let mut cells =
                    self.places.iter().filter(|it| it.id == *cell || it.origins.contains(cell));
                cells.all(|it| it.makes.get(&making.name) != Some(text))
            });
            outdated.extend(edited.map(|(cell, _)| (&making.name, Some(cell))));
            let retired = |(unit, name)| Some((name, Some(self.retired.get(unit)?)));
            outdated.extend(making.units.iter().filter_map(retired));
            outdated.extend(making.flaws.iter().map(|name| (name, None)));
        }
        outdated
    }

    /// The names of the outdated variables and definitions from which a value was made. It is stale if there are any.
    pub(super) fn causes(&self, name: &str) -> BTreeSet<String> {
        self.outdated(name).into_iter().map(|(name, _)| name.clone()).collect()
    }

    /// Those of these cells that seem to be gone.
    fn gone<'a>(&self, cells: impl IntoIterator<Item = &'a CellId>) -> BTreeSet<usize> {
        cells.into_iter().filter(|id| self.is_gone(id)).filter_map(|id| self.index(id)).collect()
    }

    /// Whether a unit is there only because its cell may come back.
    pub(super) fn is_orphan(&self, unit: &Reached) -> bool {
        unit.kept_for.is_none() && !self.gone(self.retired.get(&unit.unit.digest)).is_empty()
    }

    /// The cells that seem to be gone, and from whose text a value was made.
    fn gone_behind(&self, name: &str) -> BTreeSet<usize> {
        self.gone(self.outdated(name).into_iter().filter_map(|(_, cell)| cell))
    }

    /// `cell 3, which seems to be gone`.
    fn seem_gone(&self, cells: &BTreeSet<usize>) -> String {
        let verb = if cells.len() == 1 { "seems" } else { "seem" };
        format!("{}, which {verb} to be gone", self.cells(cells))
    }

    /// Whether a value is stale.
    pub fn is_stale(&self, name: &str) -> bool {
        !self.causes(name).is_empty()
    }

    /// If a cell gets a value from another cell than in a run from top to bottom, the clause that says so.
    pub(super) fn displaced(&self, id: &CellId, name: &str) -> Option<String> {
        let (at, binder) = (self.index(id)?, self.binder(name)?);
        let actual = match binder == at {
            true => "an earlier run of this cell".to_owned(),
            false => self.cells(&[binder].into()),
        };
        match self.source(at, name) {
            Some(source) if source != binder => Some(format!(
                "`{name}` comes from {actual}, not from {}",
                self.cells(&[source].into())
            )),
            None if binder > at && !is_state(name) => {
                Some(format!("`{name}` comes from {actual}, which seems to stand below this one"))
            }
            _ => None,
        }
    }

    /// The cells that must run, in order, so that the `goals` and they themselves read only fresh values.
    fn remedy(&self, goals: BTreeSet<usize>, variables: &Variables) -> BTreeSet<usize> {
        let mut cells = goals;
        loop {
            // The cell that has bound each name, as these cells run one after the other.
            let mut bound: BTreeMap<&String, usize> = BTreeMap::new();
            let mut more = BTreeSet::new();
            for &at in &cells {
                for name in &self.places[at].reads {
                    let Some(source) = self.source(at, name) else { continue };
                    let exists = variables.contains_key(name) || is_state(name);
                    let is_fresh =
                        exists && self.binder(name) == Some(source) && !self.is_stale(name);
                    if bound.get(name).map_or(!is_fresh, |by| *by != source) {
                        more.insert(source);
                    }
                    if more.contains(&source) || cells.contains(&source) {
                        more.extend(
                            (source..at).filter(|it| self.places[*it].makes.contains_key(name)),
                        );
                    }
                }
                bound.extend(self.places[at].binds.iter().map(|name| (name, at)));
            }
            if more.is_subset(&cells) {
                return cells;
            }
            cells.extend(more);
        }
    }

    /// `cell 3` or `cells 3, 7, 5`.
    fn cells(&self, places: &BTreeSet<usize>) -> String {
        let numbers: Vec<String> =
            places.iter().map(|at| self.places[*at].number.to_string()).collect();
        format!("{} {}", if numbers.len() == 1 { "cell" } else { "cells" }, numbers.join(", "))
    }

    /// The line about the stale values and the retired definitions that a cell uses.
    pub(super) fn stale_line(
        &self,
        id: &CellId,
        reached: &[Reached],
        variables: &Variables,
    ) -> Option<String> {
        let at = self.index(id)?;
        let (mut clauses, mut undefined) = (vec![], BTreeSet::new());
        let (mut stale, mut causes) = (vec![], BTreeSet::new());
        let (mut orphans, mut gone) = (BTreeSet::new(), BTreeSet::new());
        for name in &self.places[at].reads {
            let own = self.causes(name);
            let binder = self
                .binder(name)
                .filter(|it| *it != at && self.places[*it].makes.contains_key(name));
            let behind = self.gone_behind(name);
            if !behind.is_empty() {
                orphans.insert(name);
                gone.extend(behind);
            } else if let Some(clause) = self.displaced(id, name) {
                clauses.push(clause);
            } else if binder.is_none()
                && variables.contains_key(name)
                && self.values.contains_key(name)
            {
                undefined.insert(name.clone());
            } else if !own.is_empty() {
                stale.push(name);
                causes.extend(own);
            }
        }
        if !stale.is_empty() {
            causes.retain(|cause| !stale.contains(&cause));
            let origin = match causes.len() {
                0 => "by an earlier version of a cell".to_owned(),
                1 => format!("with an outdated {}", quoted(&causes)),
                _ => format!("with outdated versions of {}", quoted(&causes)),
            };
            let verb = if stale.len() == 1 { "was" } else { "were" };
            clauses.insert(0, format!("{} {verb} made {origin}", quoted(stale)));
        }
        for old in reached.iter().filter(|it| self.retired.contains_key(&it.unit.digest)) {
            let name = &old.unit.name;
            let behind = self.gone(self.retired.get(&old.unit.digest));
            match old.kept_for {
                Some(cell) => {
                    clauses.push(format!("cell {cell} needs the old `{name}` until you correct it"))
                }
                None if behind.is_empty() => undefined.extend([name.clone()]),
                None => {
                    orphans.insert(name);
                    gone.extend(behind);
                }
            }
        }
        if !orphans.is_empty() {
            let verb = if orphans.len() == 1 { "depends" } else { "depend" };
            clauses.push(format!("{} {verb} on {}", quoted(orphans), self.seem_gone(&gone)));
        }
        if !undefined.is_empty() {
            clauses.push(format!("no cell defines {} any more", quoted(&undefined)));
        }
        if clauses.is_empty() {
            return None;
        }
        let mut cells = self.remedy([at].into(), variables);
        cells.remove(&at);
        if !cells.is_empty() {
            clauses.push(format!("run {} again, and then this one", self.cells(&cells)));
        } else if !gone.is_empty() {
            let (them, are) = if gone.len() == 1 { ("it", "it is") } else { ("them", "they are") };
            clauses.push(format!("run {them} again if {are} still in the notebook"));
        }
        Some(format!("{STALE}{}\n", clauses.join("; ")))
    }
}

impl SessionState {
    /// The names of the stale variables.
    pub fn stale_variables(&self) -> BTreeSet<String> {
        self.variables.keys().filter(|name| self.notebook.is_stale(name)).cloned().collect()
    }

    /// What `:vars` says about a variable if it is stale.
    pub fn staleness(&self, name: &String) -> Option<String> {
        let notebook = &self.notebook;
        notebook.is_stale(name).then(|| match notebook.gone_behind(name) {
            gone if gone.is_empty() => self.refresh([name]),
            gone => format!("it depends on {}", notebook.seem_gone(&gone)),
        })
    }

    /// The advice that makes these stale variables fresh.
    fn refresh<'a>(&self, names: impl IntoIterator<Item = &'a String>) -> String {
        let notebook = &self.notebook;
        let makers = names.into_iter().flat_map(|name| {
            let binder =
                notebook.binder(name).filter(|at| notebook.places[*at].makes.contains_key(name));
            let changes = move |at: &usize| {
                notebook.places[*at].makes.contains_key(name)
                    && !notebook.places[*at].binds.contains(name)
            };
            let changers = binder
                .into_iter()
                .flat_map(move |at| (at + 1..notebook.places.len()).filter(changes));
            binder.into_iter().chain(changers)
        });
        match notebook.remedy(makers.collect(), &self.variables) {
            cells if cells.is_empty() => "its cell no longer defines it".to_owned(),
            cells => format!("run {} again", notebook.cells(&cells)),
        }
    }

    /// The notice about the variables that are stale now, and were not `before`.
    pub(super) fn newly_stale(&self, before: &BTreeSet<String>) -> Option<String> {
        let names = &self.stale_variables() - before;
        let verb = if names.len() == 1 { "is" } else { "are" };
        (!names.is_empty())
            .then(|| format!("{} {verb} stale now; {}\n", quoted(&names), self.refresh(&names)))
    }
}
