//! Finds what is stale about a run, and says why.
//!
//! With an outline, the fingerprints decide. Without one, only three things are known: that a value was made from a text which
//! its cell no longer has, that a cell reads what it has made itself, and that a cell has put back what a younger one had
//! replaced.

use super::Notebook;
use super::expected::Expected;
use super::making::{Evidence, Key, Making, Played};
use super::warning::{Prerequisites, Warning, some_names};
use crate::definitions::units::{Digest, Unit};
use crate::session::SessionState;
use pillars_jupyter::CellId;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

/// The beginning of the warning, and the most clauses in it.
const STALE: &str = "stale: ";
const CLAUSES: usize = 2;

type Names = BTreeSet<String>;

/// Traces values back to the texts that have changed.
struct Causes<'a> {
    notebook: &'a Notebook,
    /// What each cell makes with its present text, and the units that the cells have.
    now: BTreeMap<&'a CellId, Arc<Played>>,
    units: BTreeSet<Digest>,
    /// The variables whose types are in doubt.
    doubts: BTreeMap<Key, CellId>,
    found: HashMap<*const Making, Arc<Names>>,
}

impl<'a> Causes<'a> {
    fn new(notebook: &'a Notebook) -> Self {
        let ids = notebook.places.iter().map(|place| &place.id);
        let now = match notebook.has_outline() {
            true => ids
                .zip(notebook.expected(&notebook.places).into_iter().map(|it| it.played))
                .collect(),
            false => notebook.runs.iter().map(|(id, run)| (id, run.played.clone())).collect(),
        };
        let doubts = notebook.in_doubt(&notebook.places);
        Self { notebook, now, units: notebook.units(), doubts, found: HashMap::new() }
    }

    /// Whether a unit came from a cell, and no cell has it any more.
    fn is_retired(&self, unit: &Digest) -> bool {
        self.notebook.compiled.contains_key(unit) && !self.units.contains(unit)
    }

    /// Whether the statements of a making are no longer in their cell, nor in a younger one, as after a split.
    fn is_edited(&self, making: &Making) -> bool {
        let has = |played: &Arc<Played>| {
            played.made.get(&making.name).is_some_and(|it| it.statements == making.statements)
        };
        let runs = &self.notebook.runs;
        let Some(own) = runs.get(&making.cell) else { return false };
        let is_younger = |id: &CellId| runs.get(id).is_none_or(|run| run.first > own.number);
        !self.now.get(&making.cell).is_some_and(has)
            && !self.now.iter().any(|(id, played)| is_younger(id) && has(played))
    }

    /// The names of the outdated variables and definitions from which a value was made. It is stale if there are any.
    fn of(&mut self, making: &Arc<Making>) -> Arc<Names> {
        let mut open = vec![making];
        while let Some(&last) = open.last() {
            let known = |it: &Arc<Making>| self.found.get(&Arc::as_ptr(it));
            let unknown: Vec<_> = last.inputs.values().filter(|it| known(it).is_none()).collect();
            if unknown.is_empty() {
                let mut names = last.flaws.clone();
                let is_outdated = self.is_edited(last) || self.doubts.contains_key(&last.key());
                names.extend(is_outdated.then(|| last.name.clone()));
                names.extend(self.notebook.retyped(last).cloned());
                names.extend(
                    last.units().filter(|it| self.is_retired(&it.digest)).map(|it| it.name.clone()),
                );
                // Two shared values that one statement uses would keep each other stale for ever.
                let is_coincidence = |input: &&Arc<Making>| {
                    last.evidence < Evidence::Write && input.is_shared && input.name != last.name
                };
                let inputs = last.inputs.values().filter(|it| !is_coincidence(it));
                names.extend(inputs.filter_map(known).flat_map(|it| it.iter().cloned()));
                self.found.insert(Arc::as_ptr(last), Arc::new(names));
                open.pop();
            }
            open.extend(unknown);
        }
        self.found[&Arc::as_ptr(making)].clone()
    }

    /// The cells that make these values again for the cell at `reader`. They come in the order of their first runs, unless one
    /// has read what a younger one made. A younger cell that has only used a shared value is left out.
    fn remedy(&mut self, goals: Vec<&Arc<Making>>, reader: usize) -> Vec<usize> {
        let (mut cells, mut seen, mut is_ordered) = (vec![], BTreeSet::new(), true);
        let mut open: Vec<_> = goals.into_iter().rev().map(|goal| (goal, false)).collect();
        while let Some((making, is_ready)) = open.pop() {
            let at = self.notebook.index(&making.cell);
            let counts = making.evidence == Evidence::Write || at < Some(reader);
            if is_ready {
                let now = self.now.get(&making.cell);
                let makes_it = now.is_some_and(|it| it.made.contains_key(&making.name));
                cells.extend(at.filter(|at| counts && makes_it && !cells.contains(at)));
            } else if seen.insert(Arc::as_ptr(making)) && !self.is_at_hand(making) {
                let inputs = making.inputs.values().filter(|it| counts || it.name == making.name);
                let mut sure = inputs.clone().filter(|it| it.evidence > Evidence::Use);
                is_ordered &= making.evidence == Evidence::Use
                    || sure.all(|it| self.notebook.index(&it.cell) <= at);
                open.push((making, true));
                open.extend(inputs.rev().map(|input| (input, false)));
            }
        }
        if is_ordered {
            cells.sort_unstable();
        }
        cells
    }

    /// Whether the session has the value that the cell of this making would make now.
    fn is_at_hand(&mut self, making: &Making) -> bool {
        let present = self.notebook.values.get(&making.name).filter(|it| it.cell == making.cell);
        present.is_some_and(|it| self.of(it).is_empty())
    }
}

/// What is stale about a run.
#[derive(Default)]
struct Findings {
    /// The values that were made from outdated texts, and the names in those texts.
    stale: Names,
    causes: Names,
    /// For each predicate in the singular and the plural, the names of which it is true.
    others: BTreeMap<([&'static str; 2], Warning), Names>,
    undefined: Names,
    /// The cells from which names are missing.
    awaited: BTreeSet<usize>,
    /// The names that come from the wrong cell.
    flaws: Names,
    /// Without an outline: the values to make again, and further cells to run.
    goals: Vec<Arc<Making>>,
    cells: Vec<usize>,
}

const COMES: [&str; 2] = ["comes from ", "come from "];
const CHANGED: [&str; 2] = ["may have been changed by "; 2];
const LACKS: [&str; 2] = ["lacks the changes by ", "lack the changes by "];
const EDITED: [&str; 2] = ["is from before an edit of ", "are from before an edit of "];
const DOUBTFUL: [&str; 2] = ["may lack a change since "; 2];
const MISSING: [&str; 2] = ["must first come from "; 2];
const SETTLED: [&str; 2] = ["has a type that ", "have types that "];
const KEPT: [&str; 2] = ["is kept in an old version for ", "are kept in old versions for "];

impl Findings {
    fn add(&mut self, name: &str, verb: [&'static str; 2], rest: Warning) {
        self.others.entry((verb, rest)).or_default().insert(name.to_owned());
        self.flaws.extend((verb != EDITED && verb != SETTLED).then(|| name.to_owned()));
    }

    fn clauses(mut self, has_outline: bool) -> Vec<Warning> {
        let mut clauses = vec![];
        if !self.stale.is_empty() {
            self.causes.retain(|cause| !self.stale.contains(cause));
            let origin = match self.causes.len() {
                0 => "by an earlier version of a cell".to_owned(),
                1 => format!("with an outdated {}", some_names(&self.causes)),
                _ => format!("with outdated versions of {}", some_names(&self.causes)),
            };
            let verb = if self.stale.len() == 1 { "was" } else { "were" };
            clauses.push(format!("{} {verb} made {origin}", some_names(&self.stale)).into());
        }
        for ((verb, rest), names) in self.others {
            let verb = verb[usize::from(names.len() > 1)];
            clauses.push(Warning::from(format!("{} {verb}", some_names(&names))).and(rest));
        }
        clauses.truncate(CLAUSES - usize::from(!self.undefined.is_empty()));
        let names = some_names(&self.undefined);
        clauses.extend((!self.undefined.is_empty()).then(|| match has_outline {
            true => format!("no cell above defines {names}").into(),
            false => format!("no cell defines {names} any more").into(),
        }));
        clauses
    }
}

impl Notebook {
    /// Adds that a cell gets a value from another cell than its `source`.
    fn displaced(
        &self,
        found: &mut Findings,
        got: &Making,
        giver: usize,
        source: usize,
        is_changed_there: bool,
    ) {
        match (giver < source && is_changed_there, giver > source && got.is_change) {
            (true, _) => found.add(&got.name, LACKS, self.cells(&[source])),
            (_, true) => found.add(&got.name, CHANGED, self.cells(&[giver])),
            _ => found.add(&got.name, COMES, self.instead(giver, source)),
        }
    }

    fn instead(&self, giver: usize, source: usize) -> Warning {
        self.cells(&[giver]).and(", not from ").and(self.cells(&[source]))
    }

    /// Adds that a unit is older than the text of its cell.
    fn edited(&self, found: &mut Findings, name: &str, source: usize) {
        let run = self.runs.get(&self.places[source].id);
        let is_refused = run
            .is_some_and(|it| it.is_refused() && it.text.tokens == self.places[source].text.tokens);
        let is_of_file = run
            .map(|it| (&it.text, &self.places[source].text))
            .is_some_and(|(old, new)| old.typed == new.typed && old.tokens != new.tokens);
        let cell = self.cells(&[source]);
        let edited = match is_of_file {
            true => Warning::from("a file that ").and(cell).and(" loads"),
            false => cell.and(if is_refused { ", which does not compile" } else { "" }),
        };
        found.add(name, EDITED, edited);
    }

    /// Adds that the type of a variable is in doubt, which the cell `by` has settled and the cell at `reader` uses.
    fn doubted(&self, found: &mut Findings, name: &str, by: &CellId, reader: usize) {
        let rest = match self.index(by) {
            Some(at) if at == reader => "this cell settled before an edit".into(),
            Some(at) => self.cells(&[at]).and(" settled before an edit"),
            None => "a deleted cell settled".into(),
        };
        found.add(name, SETTLED, rest);
    }

    /// Without an outline: whether to report that the cell `giver` has put back a name of the younger cell `source`. That
    /// cell may have been deleted, so a user who has been told, and has run the older cell once more, is left alone.
    fn reports(&mut self, name: &str, giver: usize, source: usize) -> bool {
        let number = |at: usize| self.runs[&self.places[at].id].number;
        let runs = (number(source), number(giver));
        let first = self.reported.entry(name.to_owned()).or_insert(runs);
        if first.0 != runs.0 {
            *first = runs;
        }
        *first == runs
    }
}

impl SessionState {
    /// Sets the warning about the latest run of the cell at `at`. Returns the names that came from the wrong cell.
    pub(super) fn check(&mut self, at: usize) -> Names {
        let id = self.notebook.places[at].id.clone();
        let run = self.notebook.runs[&id].clone();
        let (mut found, cells) = match self.notebook.has_outline() {
            true => {
                let expected = self.notebook.expected_until(at);
                let is_right = run.played.shown(run.is_refused())
                    == expected[at].played.shown(run.is_refused());
                let found = if is_right {
                    Findings::default()
                } else {
                    self.differences(at, &run.played, &expected[at])
                };
                let cells = if is_right {
                    BTreeSet::new()
                } else {
                    self.with_sources([at].into(), &expected)
                };
                (found, Vec::from_iter(cells))
            }
            false => {
                let found = self.known_faults(at, &run.played);
                let mut cells = found.cells.clone();
                if !found.goals.is_empty() {
                    let more = Causes::new(&self.notebook).remedy(found.goals.iter().collect(), at);
                    cells.extend(more.into_iter().filter(|at| !found.cells.contains(at)));
                }
                (found, cells)
            }
        };
        let notebook = &mut self.notebook;
        let units = run.played.units.keys().copied().collect();
        for (unit, cell) in self.definitions.kept_for(&units) {
            if notebook.compiled.contains_key(&unit.digest)
                && !notebook.units().contains(&unit.digest)
            {
                found.add(&unit.name, KEPT, format!("cell {cell}, until you correct that").into());
            }
        }
        let mut earlier =
            found.awaited.iter().filter_map(|at| notebook.runs.get(&notebook.places[*at].id));
        let sentence = match earlier.clone().find(|it| it.has_failed) {
            Some(failed) => {
                Some(format!("This cell needs cell {}, which has failed.", failed.number))
            }
            // A cell that has run may have lost its variable to a move, which the compiler's error explains.
            None if found.awaited.is_empty() || earlier.next().is_some() => None,
            None => Some("This cell needs cells above it that have not run yet.".to_owned()),
        };
        notebook.prerequisites =
            sentence.map(|sentence| Prerequisites { sentence, of: id.clone() });

        let flaws = std::mem::take(&mut found.flaws);
        let mut clauses = found.clauses(notebook.has_outline());
        let cells: Vec<usize> = cells.into_iter().filter(|it| *it != at).collect();
        if !clauses.is_empty() && !cells.is_empty() {
            let has_run = |at: &usize| notebook.runs.contains_key(&notebook.places[*at].id);
            let again = if cells.iter().all(has_run) { " again" } else { "" };
            let advice = Warning::running("run", &id).and(" ").and(notebook.cells(&cells));
            clauses.push(advice.and(again).and(", and then this one"));
        }
        let line = clauses.into_iter().reduce(|line, clause| line.and("; ").and(clause));
        notebook.warning = line.map(|line| Warning::from(STALE).and(line));
        flaws
    }

    /// How a run differs from the expected one.
    fn differences(&self, at: usize, played: &Played, expected: &Expected) -> Findings {
        let (notebook, mut found) = (&self.notebook, Findings::default());
        let mut causes = Causes::new(notebook);
        for (name, wanted) in &expected.played.inputs {
            let Some(source) = notebook.index(&wanted.cell) else { continue };
            let Some(got) = played.inputs.get(name) else {
                // Other inputs are missing only because these are.
                if expected.played.named.contains(name) {
                    found.add(name, MISSING, notebook.cells(&[source]));
                    found.awaited.insert(source);
                }
                continue;
            };
            let is_right = got.fingerprint == wanted.fingerprint;
            match notebook.index(&got.cell) {
                _ if is_right => {
                    if let Some(by) = causes.doubts.get(&got.key()) {
                        notebook.doubted(&mut found, name, by, at);
                    }
                }
                _ if got.is_doubtful => found.add(name, DOUBTFUL, "the crash".into()),
                _ if got.cell.is_empty() => found.add(name, COMES, "outside this notebook".into()),
                Some(giver) if giver == at => found.add(name, verb_of(got), OWN_RUN.into()),
                Some(giver) if giver != source => {
                    notebook.displaced(&mut found, got, giver, source, wanted.is_change)
                }
                _ => {
                    found.stale.insert(name.clone());
                    found.causes.extend(causes.of(got).iter().cloned());
                }
            }
        }
        let unexpected = played.named.iter().filter(|it| !expected.played.inputs.contains_key(*it));
        found.undefined.extend(unexpected.cloned());
        let present: BTreeMap<&String, Digest> =
            self.definitions.units().map(|it| (&it.key, it.digest)).collect();
        let digests: BTreeSet<Digest> = self.definitions.units().map(|unit| unit.digest).collect();
        for Unit { digest: unit, key, name, .. } in expected
            .played
            .units
            .values()
            .map(Arc::as_ref)
            .filter(|it| !digests.contains(&it.digest))
        {
            let Some(source) = notebook.source_of_unit(at, *unit) else { continue };
            let Some(other) = present.get(key) else {
                found.add(name, MISSING, notebook.cells(&[source]));
                found.awaited.insert(source);
                continue;
            };
            let compiler = notebook.compiled.get(other).and_then(|id| notebook.index(id));
            match notebook.source_of_unit(notebook.places.len(), *other).filter(|it| *it != source)
            {
                Some(giver) => found.add(name, COMES, notebook.instead(giver, source)),
                None if compiler.is_some() => {
                    notebook.edited(&mut found, name, compiler.unwrap_or(source))
                }
                None => found.add(name, COMES, "a cell that is not in the notebook".into()),
            }
        }
        let keys: BTreeSet<&String> = expected.definitions.units().map(|unit| &unit.key).collect();
        let unexpected = played.units.values().filter(|unit| !keys.contains(&unit.key));
        found.undefined.extend(unexpected.map(|unit| unit.name.clone()));
        found
    }

    /// What is stale about a run, as far as that is known without the order of the cells.
    fn known_faults(&mut self, at: usize, played: &Played) -> Findings {
        let (notebook, mut found) = (&self.notebook, Findings::default());
        let (id, mut causes) = (&notebook.places[at].id, Causes::new(notebook));
        // The names that an older cell has given, with that cell and a younger one that has them too.
        let mut values = vec![];
        for (name, got) in &played.inputs {
            let binder = notebook.index(&got.binder).map(|it| &notebook.places[it]);
            let own =
                got.lineage().filter(|it| it.cell == *id && it.evidence == Evidence::Write).last();
            let (stale, counts) = (causes.of(got), |it: &&Arc<Making>| it.evidence > Evidence::Use);
            let made = |at: &usize| {
                notebook.runs[&notebook.places[*at].id].played.made.get(name).filter(counts)
            };
            let source = (0..at).rev().find(|at| made(at).is_some());
            let giver = got.lineage().find(counts).and_then(|it| notebook.index(&it.cell));
            if binder.is_some_and(|it| !got.is_of_static() && !notebook.text(it).binds(name))
                && !stale.is_empty()
            {
                found.undefined.insert(name.clone());
            } else if let Some(own) = own {
                found.add(name, verb_of(own), OWN_RUN.into());
                found.goals.extend(own.inputs.get(name).cloned());
            } else if let Some(by) = causes.doubts.get(&got.key()) {
                notebook.doubted(&mut found, name, by, at);
                found.goals.push(got.clone());
            } else if !stale.is_empty() {
                found.stale.insert(name.clone());
                found.causes.extend(stale.iter().cloned());
                found.goals.push(got.clone());
            } else if let Some((giver, source)) =
                giver.zip(source).filter(|(giver, source)| giver < source)
            {
                values.push((got, giver, source, made(&source).is_some_and(|it| it.is_change)));
            }
        }
        let mut units = vec![];
        for Unit { digest: unit, key, name, .. } in played.units.values().map(Arc::as_ref) {
            let Some(giver) = notebook.compiled.get(unit).and_then(|id| notebook.index(id)) else {
                continue;
            };
            let source =
                notebook.places[..=at].iter().rposition(|it| notebook.text(it).has_key(key));
            let is_other = |source: &usize| {
                giver < *source && !notebook.text(&notebook.places[*source]).has_unit(*unit)
            };
            if !causes.is_retired(unit) {
                units.extend(source.filter(is_other).map(|source| (name, giver, source)));
            } else if giver != at && !notebook.has_compiled(&notebook.places[giver]) {
                notebook.edited(&mut found, name, giver);
                found.cells.push(giver);
            } else {
                found.undefined.insert(name.clone());
            }
        }
        let notebook = &mut self.notebook;
        for (got, giver, source, is_changed_there) in values {
            if notebook.reports(&got.name, giver, source) {
                notebook.displaced(&mut found, got, giver, source, is_changed_there);
                found.cells.push(source);
            }
        }
        for (name, giver, source) in units {
            if notebook.reports(name, giver, source) {
                found.add(name, COMES, notebook.instead(giver, source));
                found.cells.push(source);
            }
        }
        found.cells.sort_unstable();
        found.cells.dedup();
        found
    }

    /// The names of the stale variables.
    pub fn stale_variables(&self) -> Names {
        let mut causes = Causes::new(&self.notebook);
        let makings = self.variables.keys().filter_map(|name| self.notebook.values.get(name));
        makings.filter(|it| !causes.of(it).is_empty()).map(|it| it.name.clone()).collect()
    }

    /// The advice that makes these stale variables fresh.
    pub fn refresh<'a>(&self, names: impl IntoIterator<Item = &'a String>) -> String {
        let goals = names.into_iter().filter_map(|name| self.notebook.values.get(name));
        match Causes::new(&self.notebook).remedy(goals.collect(), usize::MAX) {
            cells if cells.is_empty() => "no cell defines it any more".to_owned(),
            cells => format!("run {} again", self.notebook.cells(&cells).plain()),
        }
    }

    /// The notice about the variables that are stale now, and were not `before`.
    pub(super) fn newly_stale(&self, before: &Names) -> Option<String> {
        let names = &self.stale_variables() - before;
        let verb = if names.len() == 1 { "is" } else { "are" };
        (!names.is_empty())
            .then(|| format!("{} {verb} stale now; {}\n", some_names(&names), self.refresh(&names)))
    }
}

const OWN_RUN: &str = "an earlier run of this cell";

/// The verb for what a cell has done to a value.
fn verb_of(making: &Making) -> [&'static str; 2] {
    if making.is_change { CHANGED } else { COMES }
}
