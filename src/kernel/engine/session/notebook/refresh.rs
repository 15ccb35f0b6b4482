//! Chooses the cells that the command for stale cells runs before its *goal*.
//!
//! The fingerprints know most of what the goal needs, but not what reaches it through an imported trait, a file, a setting or
//! the inside of a relay. So the command also runs the cells that *might* matter, unless that could do harm.

use super::Notebook;
use super::expected::Expected;
use crate::definitions::units::Digest;
use crate::kinds::EFFECTS;
use crate::session::SessionState;
use pillars_jupyter::CellId;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The state of a session while cells run in thought: what they have put in the place of the session's values and units.
#[derive(Default)]
struct Rehearsal<'a> {
    values: BTreeMap<&'a String, Digest>,
    /// The cell that has defined each key.
    keys: BTreeMap<&'a String, usize>,
}

impl Notebook {
    /// The goal, and the cells that it is known to need.
    fn needed(&self, goal: usize, expected: &[Expected]) -> BTreeSet<usize> {
        // For each unit that is wanted, its source is the next cell upwards that has it.
        let (mut needed, mut wanted) = (BTreeSet::from([goal]), BTreeSet::new());
        for at in (0..=goal).rev() {
            let (text, played) = (self.text(&self.places[at]), &expected[at].played);
            if needed.contains(&at) || text.written.units().any(|it| wanted.contains(&it.digest)) {
                needed.extend(
                    played.inputs.values().filter_map(|it| self.index(&it.cell)).chain([at]),
                );
                wanted.extend(played.units.keys().copied());
                text.written.units().for_each(|unit| _ = wanted.remove(&unit.digest));
            }
        }
        needed
    }

    /// Whether a cell has `:once` or effects. Until its present text has run, its words must tell.
    fn may_do_harm(&self, at: usize, expected: &Expected) -> bool {
        let place = &self.places[at];
        let text = self.text(place);
        let own = text.statements.iter().flat_map(|(_, it)| it.uses.iter().chain(&it.flow.calls));
        let mut words = own.chain(expected.played.units.values().flat_map(|unit| unit.mentions()));
        // The notebook may have a `Command` or a `save` of its own, whose words count instead.
        let is_own = |word: &String| {
            expected.played.units.values().any(|it| !it.is_import && it.key == *word)
        };
        let is_unwatched = !text.statements.is_empty() && !self.has_compiled(place);

        text.has_command(":once")
            || text.commands.iter().any(|command| command.starts_with('!'))
            || self.outputs.with_effects.contains(&place.id)
            || is_unwatched && words.any(|word| EFFECTS.contains(&word.as_str()) && !is_own(word))
    }

    /// The notice about the cells that the command has left out, if the running cell is its goal.
    pub fn take_left_out(&mut self) -> Option<String> {
        let (running, _) = self.running.as_ref()?;
        let (_, ids) = self.left_out.take_if(|(goal, _)| goal == running)?;
        let places: Vec<usize> = ids.iter().filter_map(|id| self.index(id)).collect();
        let (verb, them) = if places.len() == 1 { ("was", "it") } else { ("were", "them") };
        (!places.is_empty()).then(|| {
            format!(
                "{} {verb} left out, because of `:once` or of effects such as writing a file; run {them} yourself if this cell depends on {them}\n",
                self.cells(&places).plain()
            )
        })
    }
}

impl SessionState {
    /// The cells to run, in order, so that this one is up to date. Their next runs are strict.
    pub fn needed_by(&mut self, id: &CellId) -> Vec<CellId> {
        let notebook = &self.notebook;
        let Some(goal) = notebook.index(id).filter(|_| notebook.has_outline()) else {
            return vec![];
        };
        let expected = notebook.expected_until(goal);
        let (needed, outdated) = (notebook.needed(goal, &expected), notebook.outdated(&expected));

        // Any cell may need a crate.
        let lacks_crates = |at: &usize| {
            let place = &notebook.places[*at];
            [":dep", ":local_dep"].iter().any(|it| place.text.has_command(it))
                && !notebook.has_compiled(place)
        };
        let mut cells = &needed & &outdated;
        cells.extend((0..goal).filter(lacks_crates).chain([goal]));
        let mut cells = self.with_sources(cells, &expected);

        // A cell that is only suspected must not bring in one that does harm, or one that would fail once more.
        let fails = |at: &usize| {
            !outdated.contains(at)
                && notebook.runs.get(&notebook.places[*at].id).is_some_and(|it| it.has_failed)
        };
        let mut left_out = BTreeSet::new();
        for at in self.suspects(goal, &needed, &outdated).into_iter().rev() {
            if cells.contains(&at) {
                continue;
            }
            let more = self.with_sources(&cells | &[at].into(), &expected);
            let harmful =
                more.difference(&cells).filter(|at| notebook.may_do_harm(**at, &expected[**at]));
            let harmful: Vec<usize> = harmful.copied().collect();
            if harmful.is_empty() && !more.difference(&cells).any(fails) {
                cells = more;
            }
            left_out.extend(harmful);
        }

        let ids = |all: &BTreeSet<usize>| {
            Vec::from_iter(all.iter().map(|at| notebook.places[*at].id.clone()))
        };
        let (run, left_out) = (ids(&cells), ids(&left_out));
        self.notebook.left_out = Some((id.clone(), left_out));
        self.notebook.strict = run.iter().cloned().collect();
        run
    }

    /// The cells above the goal that might matter to it: the outdated ones, those whose imports or settings the session
    /// lacks, and the needed ones that have run before some cell above them changed.
    fn suspects(
        &self,
        goal: usize,
        needed: &BTreeSet<usize>,
        outdated: &BTreeSet<usize>,
    ) -> Vec<usize> {
        let notebook = &self.notebook;
        let units: BTreeSet<Digest> = self.definitions.units().map(|unit| unit.digest).collect();
        let cleared = notebook.places[..=goal].iter().rposition(|place| place.text.clears());

        let (mut suspects, mut latest_change) = (vec![], None);
        for at in cleared.map_or(0, |at| at + 1)..goal {
            let place = &notebook.places[at];
            let (text, run) = (notebook.text(place), notebook.runs.get(&place.id));
            let is_lacking =
                text.written.units().any(|it| it.is_import && !units.contains(&it.digest))
                    || text.has_command(":env") && run.is_none();
            let is_overtaken = needed.contains(&at)
                && !text.statements.is_empty()
                && (!suspects.is_empty() || run.map(|it| it.number) < latest_change);
            if outdated.contains(&at) || is_lacking || is_overtaken {
                suspects.push(at);
            }
            latest_change = latest_change.max(run.and_then(|it| it.changed));
        }
        suspects
    }

    /// These cells, and those that must run with them so that each gets the expected values and units.
    pub(super) fn with_sources(
        &self,
        mut cells: BTreeSet<usize>,
        expected: &[Expected],
    ) -> BTreeSet<usize> {
        let notebook = &self.notebook;
        let index: BTreeMap<&CellId, usize> =
            notebook.places.iter().map(|it| &it.id).zip(0..).collect();
        let units: BTreeSet<Digest> = self.definitions.units().map(|unit| unit.digest).collect();
        let doubts = notebook.in_doubt(&notebook.places);
        let lacking = |at: usize, before: &Rehearsal| -> Vec<usize> {
            let played = &expected[at].played;
            let values = played.inputs.iter().filter(|(name, wanted)| {
                let exists = |it: &&Arc<_>| self.has_value(it) || !played.named.contains(*name);
                let present = notebook.values.get(*name).filter(exists).map(|it| it.fingerprint);
                before.values.get(name).copied().or(present) != Some(wanted.fingerprint)
            });
            let units = played.units.iter().filter(|(unit, it)| match before.keys.get(&it.key) {
                Some(by) => !notebook.text(&notebook.places[*by]).has_unit(**unit),
                None => !units.contains(unit),
            });
            let units = units.filter_map(|(unit, _)| notebook.source_of_unit(at + 1, *unit));

            // Only the cell that binds a variable can open its type again.
            let retyped = played.inputs.values().filter(|it| doubts.contains_key(&it.key()));
            let sources = values.map(|(_, it)| &it.cell).chain(retyped.map(|it| &it.binder));
            sources.filter_map(|id| index.get(id).copied()).chain(units).collect()
        };
        loop {
            let (mut open, mut before) = (vec![], Rehearsal::default());
            for &at in &cells {
                open.extend(lacking(at, &before));
                before.values.extend(
                    expected[at].played.made.iter().map(|(name, it)| (name, it.fingerprint)),
                );
                before.keys.extend(
                    notebook.text(&notebook.places[at]).written.units().map(|it| (&it.key, at)),
                );
            }
            let count = cells.len();
            // Following the sources at once saves a round for each link of a chain.
            while let Some(at) = open.pop() {
                if cells.insert(at) {
                    open.extend(lacking(at, &Rehearsal::default()));
                }
            }
            if cells.len() == count {
                return cells;
            }
        }
    }
}
