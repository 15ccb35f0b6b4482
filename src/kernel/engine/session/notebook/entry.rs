//! Enters a run in the notebook.

use super::making::{Values, Visible};
use super::rerun::Rerun;
use super::settled::Inference;
use super::text::{Findings, Text};
use super::{Ending, Notebook, Place, Run, old_code};
use crate::parse::Split;
use crate::session::SessionState;
use crate::step::Step;
use crate::variable::Variables;
use pillars_jupyter::{Cell, CellId, CellNumber};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A cell that is being compiled.
pub struct Entry {
    /// The notebook, in which the cell has its new text.
    notebook: Notebook,
    number: CellNumber,
    /// Its position, unless it is no cell of the notebook.
    at: Option<usize>,
    text: Arc<Text>,
}

impl Entry {
    pub fn new(parts: &Split, cell: &Cell, session: &SessionState) -> Self {
        let (mut notebook, number) = (session.notebook.clone(), cell.number);
        let text = |source: &str| Text::new(source, parts, number, session);
        let Some((id, source)) = notebook.running.clone() else {
            let text = Arc::new(text(&cell.code));
            return Self { notebook, number, at: None, text };
        };
        let text = Arc::new(text(&source));
        let place = Place { id: id.clone(), source: None, text: text.clone() };
        let at = notebook.index(&id).unwrap_or(notebook.places.len());
        notebook.places.splice(at..notebook.places.len().min(at + 1), [place]);
        // The same tokens may mean something else than before, if a macro has changed.
        if let Some(run) = notebook.runs.get_mut(&id).filter(|run| run.text.tokens == text.tokens) {
            Arc::make_mut(run).text = text.clone();
        }
        Self { notebook, number, at: Some(at), text }
    }

    /// How the cell is compiled first.
    pub fn rerun(&self, parts: &Split, session: &SessionState) -> Rerun {
        self.at.map(|at| Rerun::of(&self.notebook, at, parts, session)).unwrap_or_default()
    }

    /// Records that the cell's own program settles the types of these variables, which the earlier `steps` make.
    pub fn settle(&mut self, steps: &[Step], variables: &Variables) {
        self.notebook.settle(steps, variables);
    }

    /// The notebook after the cell has compiled. `now` has the cell's definitions, and `before` the variables.
    pub fn compiled(
        mut self,
        rerun: &Rerun,
        found: Option<Findings>,
        inference: Inference,
        before: &SessionState,
        now: &SessionState,
    ) -> Notebook {
        let text = Arc::new(Text::clone(&self.text).with_statics(&now.definitions));
        let (id, notebook) = (self.id(), &mut self.notebook);
        notebook.unsettle(&id, found.map_or(&Variables::new(), |found| found.bound));
        let known = found.map(|found| text.known(found, now)).unwrap_or_default();
        let known = known.into_iter().map(|(tokens, it)| ((tokens, id.clone()), Arc::new(it)));
        Arc::make_mut(&mut notebook.known).extend(known);
        let compiled = Arc::make_mut(&mut notebook.compiled);
        for unit in text.written.units() {
            match self.at {
                Some(_) => compiled.insert(unit.digest, id.clone()),
                None => compiled.remove(&unit.digest),
            };
        }
        let previous = notebook.runs.get(&id).cloned();
        let is_edit = previous.as_ref().is_some_and(|run| run.text.tokens != text.tokens);
        notebook.replaced = previous.and_then(|run| Some(run.compiled.as_ref()?.0));
        text.hides.iter().for_each(|name| drop(notebook.values.remove(name)));
        notebook.values.retain(|_, it| !it.is_of_test() || it.cell != id);
        let mut values = notebook.values.clone();
        values.retain(|name, _| !rerun.hidden.contains(name));
        let (gone, number) = (self.left_behind(&text), self.number);
        let (mut notebook, played) = self.enter(text, true, inference, &values, rerun, now);
        notebook.warning =
            notebook.warning.or_else(|| old_code::warning(&played, before, &now.definitions));
        // With an outline, the margin has shown that since the edit was typed.
        let stale = (is_edit && !notebook.has_outline()).then(|| before.stale_variables());
        notebook.ending = Some(Arc::new(Ending { number, played, gone, is_edit, stale }));
        notebook
    }

    /// The notebook after the cell has failed to compile. What it defined before is then from an outdated text.
    pub fn refused(self, rerun: &Rerun, inference: Inference, session: &SessionState) -> Notebook {
        if self.at.is_none() {
            return self.notebook;
        }
        let text = self.text.clone();
        let mut values = self.notebook.values.clone();
        values.retain(|name, making| !rerun.hidden.contains(name) && session.has_value(making));
        let mut session = session.clone();
        session.definitions.assume(&text.written);
        let mut rerun = rerun.clone();
        rerun.withheld.extend(&rerun.replacing.leftovers);
        self.enter(text, false, inference, &values, &rerun, &session).0
    }

    /// The cell's id; empty for code from elsewhere.
    fn id(&self) -> CellId {
        self.at.map(|at| self.notebook.places[at].id.clone()).unwrap_or_default()
    }

    /// The variables of the cell's earlier texts that its new text neither binds nor uses.
    fn left_behind(&self, text: &Text) -> BTreeSet<String> {
        let (id, notebook) = (self.id(), &self.notebook);
        let own = notebook.values.values().filter(|it| self.at.is_some() && it.binder == id);
        let is_used = |name: &String| text.statements.iter().any(|(_, it)| it.uses.contains(name));
        // A split leaves a part of the text in another cell.
        let has_moved = |name: &String| {
            let mut others =
                notebook.places.iter().filter(|it| !notebook.runs.contains_key(&it.id));
            others.any(|place| place.text.binds(name))
        };
        let names = own.filter(|it| it.is_of_variable()).map(|making| &making.name);
        names.filter(|it| !text.binds(it) && !is_used(it) && !has_moved(it)).cloned().collect()
    }

    /// Plays the cell on the session's values, and records that as its run.
    fn enter(
        self,
        text: Arc<Text>,
        has_compiled: bool,
        inference: Inference,
        values: &Values,
        rerun: &Rerun,
        session: &SessionState,
    ) -> (Notebook, Arc<super::Played>) {
        let (id, Self { mut notebook, number, at, .. }) = (self.id(), self);
        let visible = Visible::new(&session.definitions, &rerun.withheld);
        let play = |notebook: &Notebook| {
            let types = at.map(|at| notebook.present_types(at, &session.variables));
            notebook.play(&id, &text, values, &visible, &types.unwrap_or_default())
        };
        let mut played = play(&notebook);
        let Some(at) = at else { return (notebook, Arc::new(played)) };
        if notebook.review(at, &played, has_compiled, inference) {
            played = play(&notebook);
        }

        let previous = notebook.runs.get(&id);
        let is_as_before = match previous {
            Some(run) => run.played.shown(false) == played.shown(false),
            None => notebook.was_opened_with(&id, &text),
        };
        let mut run = Run {
            changed: if is_as_before { previous.and_then(|run| run.changed) } else { Some(number) },
            has_failed: false,
            number,
            first: previous.map_or(number, |run| run.first),
            compiled: has_compiled
                .then(|| (number, text.clone()))
                .or_else(|| previous?.compiled.clone()),
            text,
            played: Arc::new(played.clone()),
            is_cut_short: false,
        };
        notebook.runs.insert(id.clone(), Arc::new(run.clone()));
        notebook.strict.remove(&id);
        notebook.outputs.replace(&id);
        let mut session = SessionState { notebook, ..session.clone() };
        let flaws = session.check(at);
        for making in played.made.values_mut().filter(|_| !flaws.is_empty()) {
            let used = making.inputs.keys().chain(making.units().map(|unit| &unit.name));
            Arc::make_mut(making).flaws =
                used.filter(|name| flaws.contains(*name)).cloned().collect();
        }
        run.played = Arc::new(played);
        let played = run.played.clone();
        session.notebook.runs.insert(id, Arc::new(run));
        (session.notebook, played)
    }
}
