//! *Plays* a cell: follows its statements without running them, and records what each value is made from.
//!
//! Each value gets a *fingerprint*: a digest of its statement, of the definitions that this may use, and of the fingerprints
//! of the values that it reads. Comments and the boundaries of cells do not enter it. Equal fingerprints mean equal values,
//! unless a file, a clock or a thread has interfered.
//!
//! After `costs.push(rate);`, for example, the fingerprint of `costs` is a digest of that statement
//! and of the fingerprints of `costs` and `rate`. That the statement changes `costs` comes from the
//! compiler, which reports each `mut` that a program does not need.

use super::Notebook;
use super::text::{Class, Known, TEST, Text};
use crate::definitions::Definitions;
use crate::definitions::units::{Digest, Mentioned, Reach, Unit, digest};
use crate::kinds;
use crate::parse::{Binding, Form, Statement, has_word, words};
use crate::session::STATICS;
use parking_lot::Mutex;
use pillars_jupyter::CellId;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

/// Values by name.
pub type Values = BTreeMap<String, Arc<Making>>;

/// A variable, identified by the cell that binds it and by its name.
pub type Key = (CellId, String);

/// The settled types that enter the fingerprints of a cell's statements.
pub type Types = BTreeMap<Key, String>;

/// What speaks for a cell's having changed a value, from the weakest to the strongest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Evidence {
    /// It uses a value that can change without `mut`.
    Use,
    /// It keeps a handle of such a value.
    Handle,
    /// It binds or assigns the value, or the compiler has not ruled out that it needs its `mut`.
    #[default]
    Write,
}

/// The values that a statement reads, each with the evidence of a change.
type Uses = BTreeMap<String, Option<Evidence>>;

/// How a cell has bound or changed a value.
#[derive(Clone, Debug, Default)]
pub struct Making {
    /// The name of the variable, or [`STATICS`] and the name of a unit with statics, or [`TEST`] and that of a test.
    pub name: String,
    /// This cell, and the one that has bound the value.
    pub cell: CellId,
    pub binder: CellId,
    /// Whether the value was there before the cell.
    pub is_change: bool,
    pub evidence: Evidence,
    pub fingerprint: Digest,
    /// A digest of the cell's statements that take part.
    pub statements: Digest,
    /// A digest of all that its type is inferred from, as `settled` describes.
    pub shape: Digest,
    /// The settled types of the variables that these statements read.
    pub settled_types: Types,
    /// The values from before the cell that they read, and the units that they may use.
    pub inputs: Values,
    pub reaches: BTreeMap<Digest, Arc<Reach>>,
    /// The units whose compiled code the value may keep.
    pub code: BTreeMap<Digest, Arc<Reach>>,
    /// Whether its type can keep code.
    keeps_code: bool,
    /// The names of those inputs and units that came from the wrong cell.
    pub flaws: BTreeSet<String>,
    /// Whether it may lack a change, because the recovery from a crash has skipped that.
    pub is_doubtful: bool,
    /// The user's types that the value may have. For a test, its words.
    types: BTreeSet<String>,
    is_mutable: bool,
    /// Whether it can change without being `mut`.
    pub is_shared: bool,
    /// Whether its type hides what it contains.
    is_opaque: bool,
    /// Whether it is declared, and waits for its assignment.
    is_unset: bool,
    /// The values that it may stand for: using it reads them, and may change them.
    aliases: BTreeSet<String>,
}

impl Making {
    pub fn key(&self) -> Key {
        (self.binder.clone(), self.name.clone())
    }

    pub fn is_of_static(&self) -> bool {
        self.name.strip_prefix(STATICS).is_some_and(|rest| rest.starts_with(' '))
    }

    pub fn is_of_test(&self) -> bool {
        self.name.starts_with(TEST)
    }

    /// Whether it is a variable, and not a part of the definitions.
    pub fn is_of_variable(&self) -> bool {
        !self.is_of_static() && !self.is_of_test()
    }

    /// The making of one of the values that a statement with this result binds or changes.
    fn named(&self, name: &String) -> Self {
        Self { name: name.clone(), fingerprint: digest((self.fingerprint, name)), ..self.clone() }
    }

    /// The code that a value keeps if a statement with this result makes it. A closure follows new definitions, but it may
    /// enclose a value that does not.
    fn code_for(&self, keeps_code: bool, may_enclose: bool) -> BTreeMap<Digest, Arc<Reach>> {
        let own = self.reaches.iter().filter(|_| keeps_code);
        let enclosed = self.code.iter().filter(|_| keeps_code || may_enclose);
        own.chain(enclosed).map(|(digest, reach)| (*digest, reach.clone())).collect()
    }

    /// The making by a cell that has failed somewhere.
    pub fn unfinished(&self) -> Self {
        Self { fingerprint: digest((self.fingerprint, "unfinished")), ..self.clone() }
    }

    pub fn doubtful(&self) -> Self {
        Self { is_doubtful: true, ..self.unfinished() }
    }

    pub fn bound_by(&self, binder: &CellId) -> Self {
        Self { binder: binder.clone(), ..self.clone() }
    }

    /// This making, and those of the earlier values that had its name and went into it.
    pub fn lineage(self: &Arc<Self>) -> impl Iterator<Item = &Arc<Self>> {
        std::iter::successors(Some(self), |it| it.inputs.get(&it.name))
    }

    /// The units that it may be made with.
    pub fn units(&self) -> impl Iterator<Item = &Arc<Unit>> {
        self.reaches.values().flat_map(|reach| reach.units.values())
    }
}

/// What a cell makes of the values that it finds.
#[derive(Clone, Debug, Default)]
pub struct Played {
    /// The values that it binds or changes.
    pub made: Values,
    /// The values that it reads, and those of them that it names.
    pub inputs: Values,
    pub named: BTreeSet<String>,
    /// Those of them that it names only to assign a new value.
    pub overwritten: BTreeSet<String>,
    /// The units that it may use.
    pub units: BTreeMap<Digest, Arc<Unit>>,
    /// A digest of its statements' shapes, and of the signatures that they use.
    pub shape: Digest,
    /// The fingerprint of its output, and that of its errors if it does not compile.
    output: Digest,
    errors: Digest,
}

impl Played {
    /// The fingerprint of what the cell shows.
    pub fn shown(&self, is_refused: bool) -> Digest {
        if is_refused { self.errors } else { self.output }
    }
}

/// Definitions, as far as a cell sees them.
pub struct Visible<'a> {
    definitions: &'a Definitions,
    withheld: &'a BTreeSet<Digest>,
    digest: Digest,
}

impl<'a> Visible<'a> {
    pub fn new(definitions: &'a Definitions, withheld: &'a BTreeSet<Digest>) -> Self {
        let units = definitions.units().map(|unit| unit.digest).filter(|it| !withheld.contains(it));
        Self { definitions, withheld, digest: digest(Vec::from_iter(units)) }
    }
}

impl Notebook {
    /// What the compiler has found about the statements of a cell: in that cell, or else in another.
    pub(super) fn known(&self, id: &CellId, text: &Text) -> Vec<Arc<Known>> {
        let known = |&(tokens, _): &(Digest, Statement)| {
            let other = self
                .known
                .range((tokens, CellId::default())..)
                .next()
                .filter(|(it, _)| it.0 == tokens);
            self.known
                .get(&(tokens, id.clone()))
                .or(other.map(|(_, it)| it))
                .cloned()
                .unwrap_or_default()
        };
        text.statements.iter().map(known).collect()
    }

    /// Plays a cell on these values.
    pub(super) fn play(
        &self,
        id: &CellId,
        text: &Text,
        values: &Values,
        visible: &Visible,
        settled_types: &Types,
    ) -> Played {
        let reach = |mentioned: Mentioned| {
            let key = digest((visible.digest, &mentioned));
            self.memo.reaches.get(key, || visible.definitions.reach(&mentioned, visible.withheld))
        };
        let (own, played) = Default::default();
        let mut play = Play { id, text, values, settled_types, own, played };
        let mut defined = Mentioned::default();
        text.written.units().for_each(|unit| defined.add(unit));
        let needed = reach(defined);
        play.played.units.clone_from(&needed.units);
        for (name, &unit) in &text.statics {
            play.define(format!("{STATICS} {name}"), unit, BTreeSet::new());
        }
        for (name, (tokens, words)) in &text.tests {
            play.define(name.clone(), *tokens, words.clone());
        }

        let mut fingerprints = vec![];
        for ((tokens, statement), known) in text.statements.iter().zip(self.known(id, text)) {
            let is_shown = text.shows_value && fingerprints.len() + 1 == text.statements.len();
            let reach = |it: Mentioned| reach(Mentioned { formats: it.formats || is_shown, ..it });
            fingerprints.push(play.statement(*tokens, statement, &known, &reach));
        }
        fingerprints.extend(text.has_command(":test").then(|| play.tests(&reach)));

        // The kernel compiles a definition again when those that it uses change, so their texts matter only to its errors.
        let output = digest((text.tokens, fingerprints, needed.keys()));
        let made = play.own.into_iter().map(|(name, making)| (name, Arc::new(making))).collect();
        Played { made, output, errors: digest((output, needed.texts)), ..play.played }
    }
}

/// The variable to which a statement such as `system = build();` assigns a value without using the old one.
fn overwritten_by(statement: &Statement) -> Option<&String> {
    let (name, value) = statement.flow.tokens.split_once(" = ")?;
    statement.assigns.get(name).filter(|_| !has_word(value, name))
}

/// A cell that is being played.
struct Play<'a> {
    id: &'a CellId,
    text: &'a Text,
    settled_types: &'a Types,
    /// The values before the cell, and those that its statements have made so far.
    values: &'a Values,
    own: BTreeMap<String, Making>,
    played: Played,
}

impl Play<'_> {
    fn get(&self, name: &String) -> Option<&Making> {
        let earlier = || self.values.get(name).filter(|_| !self.text.hides.contains(name));
        self.own.get(name).or_else(|| earlier().map(|it| &**it))
    }

    /// Adds a static or a test, which is made from nothing but its text.
    fn define(&mut self, name: String, text: Digest, types: BTreeSet<String>) {
        let making = Making {
            name: name.clone(),
            cell: self.id.clone(),
            binder: self.id.clone(),
            is_shared: true,
            fingerprint: text,
            statements: text,
            types,
            ..Making::default()
        };
        self.own.insert(name, making);
    }

    /// Plays `:test`, and returns its fingerprint.
    fn tests(&mut self, reach: &dyn Fn(Mentioned) -> Arc<Reach>) -> Digest {
        let all = self.values.keys().chain(self.own.keys()).filter_map(|name| self.get(name));
        let tests: Vec<&Making> = all.filter(|it| it.is_of_test()).collect();
        let words: BTreeSet<String> = tests.iter().flat_map(|it| it.types.clone()).collect();
        let uses: Uses = tests.iter().map(|it| (it.name.clone(), None)).collect();
        self.result(0, &uses, reach(Mentioned { calls: words.clone(), words, formats: true }))
            .fingerprint
    }

    /// What speaks for a change of a variable by a statement that names it.
    fn evidence(
        &self,
        value: &Making,
        statement: &Statement,
        known: &Known,
        touches: &dyn Fn(&String) -> bool,
    ) -> Option<Evidence> {
        let name = &value.name;
        let is_earlier = self.own.get(name).is_none_or(|own| own.is_change);
        let is_written = value.is_mutable && !(is_earlier && known.unchanged.contains(name))
            || value.is_unset && statement.assigns.contains(name);
        let is_open = value.is_shared || !value.aliases.is_empty();
        match statement.form {
            Form::Report => None,
            _ if is_written => Some(Evidence::Write),
            _ => (is_open && touches(name)).then_some(Evidence::Use),
        }
    }

    /// Plays a statement, and returns its fingerprint.
    fn statement(
        &mut self,
        tokens: Digest,
        statement: &Statement,
        known: &Known,
        reach: &dyn Fn(Mentioned) -> Arc<Reach>,
    ) -> Digest {
        let flow = &statement.flow;
        let named: Vec<&Making> =
            flow.reads.intersection(&statement.uses).filter_map(|it| self.get(it)).collect();
        let mut types: BTreeSet<String> =
            named.iter().flat_map(|it| it.types.iter().cloned()).collect();
        let formats =
            named.iter().any(|it| it.is_opaque) || known.classes.values().any(|it| it.is_opaque);
        let mentioned =
            Mentioned { words: &flow.reads | &types, calls: flow.calls.clone(), formats };
        // After `let f = price;` it is each user of `f` that depends on the function.
        let is_function =
            statement.binds.len() == 1 && known.classes.values().any(|it| it.is_function);
        let reach = if is_function && statement.is_pure {
            types = mentioned.words;
            Arc::default()
        } else {
            reach(mentioned)
        };
        types.extend(reach.types.iter().cloned());

        // Only of a standard method is it known that it just reads.
        let calls_own_method = || {
            reach
                .units
                .values()
                .any(|it| flow.calls.contains(&it.name) || !it.gives.is_disjoint(&flow.calls))
        };
        let touches = |name: &String| flow.touches.contains(name) || calls_own_method();
        let used = named.iter().map(|it| (*it, self.evidence(it, statement, known, &touches)));
        let statics = reach.statics.iter().filter_map(|(unit, is_direct)| {
            let may_change = !is_direct || touches(unit);
            Some((self.get(&format!("{STATICS} {unit}"))?, may_change.then_some(Evidence::Use)))
        });
        let mut uses = Uses::new();
        for (value, evidence) in used.chain(statics) {
            for name in
                value.aliases.iter().filter(|it| self.get(it).is_some()).chain([&value.name])
            {
                let known = uses.entry(name.clone()).or_default();
                *known = evidence.max(*known);
            }
        }
        let code = digest((&flow.shape, reach.signatures));
        let shape = digest((code, Vec::from_iter(named.iter().map(|it| it.shape))));
        let named = named.iter().map(|it| it.name.clone()).filter(|it| !self.own.contains_key(it));
        let named: Vec<String> = named.collect();
        let overwritten = overwritten_by(statement);
        self.played
            .overwritten
            .extend(overwritten.filter(|it| !self.played.named.contains(*it)).cloned());
        self.played.named.extend(named);
        self.played.shape = digest((self.played.shape, code));
        let kept = uses.keys().filter(|it| Some(*it) != overwritten).filter_map(|it| self.get(it));
        let code = kept.flat_map(|it| it.code.clone()).collect();
        let result = Making { types, shape, code, ..self.result(tokens, &uses, reach) };
        let bound = self.bound(statement, known, &uses, &result);
        let changed = self.changed(&uses, &bound, &result);
        self.own.extend(changed.into_iter().chain(bound).map(|it| (it.name.clone(), it)));
        result.fingerprint
    }

    /// The variables that a statement binds.
    fn bound(
        &self,
        statement: &Statement,
        known: &Known,
        uses: &Uses,
        result: &Making,
    ) -> Vec<Making> {
        // The two ends of a channel belong together.
        let first_shared = known.classes.iter().find(|(_, it)| it.is_shared).map(|(name, _)| name);
        let may_hide_state = || {
            let called = result.units().filter(|_| !statement.flow.is_closure);
            called
                .flat_map(|it| it.mentions())
                .chain(&statement.uses)
                .any(|it| kinds::is_shared(it))
        };
        // The compiler names no type for a variable that its own cell moves, for example into a closure.
        let by_its_words = || {
            let own = words(&statement.flow.tokens);
            let mut all = result.units().flat_map(|it| it.mentions()).chain(&own);
            let keeps_code =
                all.any(|it| it == "dyn" || kinds::LIBRARY_CODE.contains(&it.as_str()));
            Class { keeps_code, ..Class::default() }
        };
        let making = |Binding { name, mutable }: &Binding| {
            let class = known.classes.get(name).copied().unwrap_or_else(by_its_words);
            let Class { is_shared, is_opaque, keeps_borrows, keeps_handles, is_foreign, .. } =
                class;
            let is_shared = is_shared || is_opaque && may_hide_state();
            let is_kept = |(name, evidence): &(&String, &Option<Evidence>)| {
                keeps_borrows && evidence.is_some()
                    || (keeps_borrows || keeps_handles)
                        && self.get(name).is_some_and(|it| it.is_shared)
            };
            let aliases = uses
                .iter()
                .filter(is_kept)
                .map(|(name, _)| name)
                .chain(first_shared.filter(|_| is_shared));
            Making {
                types: if is_foreign { BTreeSet::new() } else { result.types.clone() },
                code: result.code_for(class.keeps_code, is_opaque || keeps_borrows),
                keeps_code: class.keeps_code,
                is_mutable: *mutable,
                is_shared,
                is_opaque,
                // A kernel that does not know of this yet cannot vouch for what is made from the value.
                fingerprint: digest((result.fingerprint, name, is_shared)),
                is_unset: statement.form == Form::Declaration,
                aliases: aliases.filter(|it| *it != name).cloned().collect(),
                ..result.named(name)
            }
        };
        statement.binds.iter().map(making).collect()
    }

    /// The values that a statement may change.
    fn changed(&self, uses: &Uses, bound: &[Making], result: &Making) -> Vec<Making> {
        let making = |(name, evidence): (&String, &Option<Evidence>)| {
            let handle =
                bound.iter().any(|it| it.aliases.contains(name)).then_some(Evidence::Handle);
            let (old, own) = (self.get(name)?, self.own.get(name));
            // A list of senders may get one whose receiver is elsewhere.
            let takes_handles =
                *evidence == Some(Evidence::Write) && (old.is_shared || old.is_opaque);
            let is_handle = |other: &&String| {
                takes_handles && *other != name && self.get(other).is_some_and(|it| it.is_shared)
            };
            Some(Making {
                binder: old.binder.clone(),
                is_change: own.is_none_or(|own| own.is_change),
                evidence: handle.max(*evidence)?.max(own.map_or(Evidence::Use, |own| own.evidence)),
                types: if old.is_opaque { &old.types | &result.types } else { old.types.clone() },
                code: result.code_for(old.keeps_code, old.is_opaque),
                keeps_code: old.keeps_code,
                shape: old.shape,
                is_mutable: old.is_mutable,
                is_shared: old.is_shared,
                is_opaque: old.is_opaque,
                aliases: uses.keys().filter(is_handle).chain(&old.aliases).cloned().collect(),
                ..result.named(name)
            })
        };
        uses.iter().filter_map(making).collect()
    }

    /// What a statement makes of the values that it reads.
    fn result(&mut self, tokens: Digest, uses: &Uses, reach: Arc<Reach>) -> Making {
        let mut result =
            Making { cell: self.id.clone(), binder: self.id.clone(), ..Making::default() };
        let fingerprints = uses.keys().filter_map(|name| Some(self.get(name)?.fingerprint));
        result.fingerprint = digest((tokens, reach.texts, Vec::from_iter(fingerprints)));
        for key in uses.keys().filter_map(|name| Some(self.get(name)?.key())) {
            let Some(settled) = self.settled_types.get(&key) else { continue };
            result.fingerprint = digest((result.fingerprint, settled));
            result.settled_types.insert(key, settled.clone());
        }

        let mut statements = vec![tokens];
        for name in uses.keys() {
            if let Some(own) = self.own.get(name) {
                statements.push(own.statements);
                result.inputs.extend(own.inputs.clone());
                result.settled_types.extend(own.settled_types.clone());
                result.reaches.extend(own.reaches.clone());
            } else if let Some(input) = self.values.get(name) {
                result.inputs.insert(name.clone(), input.clone());
                self.played.inputs.insert(name.clone(), input.clone());
            }
        }
        result.statements = digest(statements);
        self.played.units.append(&mut reach.units.clone());
        result.reaches.insert(reach.texts, reach);
        result
    }
}

/// Results by the digests of all that they depend on. The notebook is played anew after each edit, and most of it is the same.
#[derive(Clone, Debug, Default)]
pub struct Memo {
    pub reaches: Results<Reach>,
    pub plays: Results<Played>,
    pub programs: Results<Definitions>,
}

#[derive(Debug, Default)]
pub struct Results<T>(Arc<Mutex<HashMap<Digest, Arc<T>>>>);

impl<T> Clone for Results<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T> Results<T> {
    /// With this many results, all are forgotten.
    const MOST: usize = 10_000;

    pub fn get(&self, key: Digest, make: impl FnOnce() -> T) -> Arc<T> {
        if let Some(known) = self.0.lock().get(&key) {
            return known.clone();
        }
        let made = Arc::new(make());
        let mut all = self.0.lock();
        if all.len() >= Self::MOST {
            all.clear();
        }
        all.insert(key, made.clone());
        made
    }
}
