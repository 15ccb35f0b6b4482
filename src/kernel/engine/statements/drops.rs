//! Drops the values that a frame holds besides the variables that it keeps. A frame that stays never ends, so the compiler
//! drops nothing in it.
//!
//! ```text
//! let wait = |load: f64| load / (1.0 - load);
//! let out = create("low.csv");
//! let out = create("high.csv");
//! let line = &format!("{}", wait(0.5));
//! ```
//!
//! The frame stays because of `wait` and `line`. The program ends with a `drop` of the first `out`, which a macro can
//! still name. If the borrow checker rejects that, the value goes to the store, as the temporary behind `line` does. The
//! engine releases such a value like a shadowed variable of an earlier cell: when no history mentions it.
//!
//! All this is added to a program that has already compiled. So an error only tells that a value needs another fate.

use super::codegen::{CELL, Role, Writer, plain, without_unwinding};
use super::effect::Compiled;
use super::facts::Gone;
use super::layout::{Layout, Placed};
use super::learn::{CONFLICTS, MOVED, Report, UNSET};
use crate::kinds::{Content, may_borrow};
use crate::mir_types::has_raw_pointer;
use crate::parse::{Form, has_word, temporaries};
use crate::step::{Chunk, Step, written};
use crate::variable::{Id, Nature, Variable, Variables};
use std::collections::{BTreeMap, BTreeSet};

/// The macros of std, tokio and futures that move a value into the frame, and leave only a reference to it.
const PINS: [&str; 2] = ["pin", "pin_mut"];

/// How a variable that is not kept ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    /// It is dropped after the last step.
    Dropped,
    /// It is assigned after the last step. It may have been moved, and an assignment drops just what is left.
    Overwritten,
    /// It goes to the store, because it may be borrowed.
    Stored,
}

/// What a program does about the values that it does not keep.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Drops {
    variables: BTreeMap<Id, Fate>,
    /// The positions of the steps whose temporaries go to the store.
    temporaries: BTreeSet<usize>,
}

impl Drops {
    /// The drops of the next program, now that this one has compiled and keeps `bound`.
    pub fn next(compiled: &Compiled, bound: &Variables) -> Option<Self> {
        let Some(mut drops) = compiled.facts.drops.clone() else {
            return Some(Self::first(compiled, bound)).filter(|it| *it != Self::default());
        };

        // The borrow checker has let a value go although a raw pointer may point into it.
        let mut alive = bound.values().chain(compiled.layout.used.iter().copied());
        if alive.any(|variable| has_raw_pointer(&variable.type_name)) {
            drops.variables.retain(|_, fate| *fate != Fate::Overwritten);
            drops.variables.values_mut().for_each(|fate| *fate = Fate::Stored);
        }
        Some(drops)
    }

    fn first(compiled: &Compiled, bound: &Variables) -> Self {
        let Compiled { layout, steps, facts, .. } = *compiled;
        let kept = layout.kept(facts);
        let mut drops = Self::default();

        for (at, placed) in layout.placed.iter().enumerate() {
            for id in placed.binds.iter().filter(|id| kept.iter().all(|it| it.id != **id)) {
                drops.variables.extend(first_fate(compiled, id).map(|fate| (id.clone(), fate)));
            }

            // A plain variable borrows no temporary. What looks like one is a constant.
            let is_plain =
                |id: &Id| bound.get(&id.name).is_some_and(|it| it.id == *id && !it.is_tied());
            let may_borrow = placed.binds.is_empty() || !placed.binds.iter().all(is_plain);
            let step = &steps[placed.step];
            let is_own_macro = || {
                compiled.session.definitions.texts().keys().any(|it| PINS.contains(&it.as_str()))
            };
            if placed.takes.is_none()
                && may_borrow
                && !(pins(step) && is_own_macro())
                && with_temporaries(step, at) != step.chunks
            {
                drops.temporaries.insert(at);
            }
        }
        drops
    }

    /// Learns from the compiler's errors. Returns `false` if nothing is left to give up.
    pub fn learn(&mut self, reports: &[Report], layout: &Layout, steps: &[Step]) -> bool {
        let before = self.clone();
        for (id, fate) in &before.variables {
            let role = Role::Drops(id.clone());
            let blaming: Vec<_> =
                reports.iter().filter(|it| it.roles().any(|it| *it == role)).collect();
            let is_whole = |it: &&Report| it.code == UNSET || CONFLICTS.contains(&it.code);
            let is_moved = |it: &&Report| it.code == MOVED && it.is_at(&role);

            match fate {
                _ if blaming.is_empty() => None,
                Fate::Dropped if blaming.iter().all(is_whole) => {
                    self.variables.insert(id.clone(), Fate::Stored)
                }
                Fate::Dropped
                    if blaming.iter().any(is_moved) && !is_set_later(id, layout, steps) =>
                {
                    self.variables.insert(id.clone(), Fate::Overwritten)
                }
                _ => self.variables.remove(id),
            };
        }

        // The call around a temporary can keep the compiler from inferring its type.
        let is_blamed =
            |at: &usize| reports.iter().any(|it| it.step() == Some(layout.placed[*at].step));
        if *self == before {
            self.temporaries.retain(|at| !is_blamed(at));
        }
        if *self == before {
            *self = Self::default();
        }
        *self != before
    }
}

/// The fate to try first, or `None` if a variable needs none.
fn first_fate(compiled: &Compiled, id: &Id) -> Option<Fate> {
    let Compiled { layout, steps, facts, session, .. } = *compiled;
    let is_last = layout.own[&id.name].id == *id;
    let is_moved = is_last && facts.gone.get(&id.name) == Some(&Gone::Moved);

    if is_set_later(id, layout, steps) {
        let is_assigned = steps.iter().any(|step| step.statement.assigns.contains(&id.name));
        let is_needed = is_assigned && !is_moved && is_certain(id, layout, steps);
        return is_needed.then_some(Fate::Dropped);
    }

    // Each of these cases saves a run of the compiler. Plain data that a statement has moved is nearly always gone.
    let type_name = compiled.type_of(&listed(id))?;
    let is_primitive = !type_name.contains(char::is_uppercase) && !may_borrow(&type_name);
    let is_data = session.definitions.content(&type_name) == Content::Data;
    match is_moved {
        _ if is_primitive || type_name.starts_with('&') => None,
        true => (!is_data).then_some(Fate::Overwritten),
        false => Some(Fate::Dropped),
    }
}

/// Whether each statement that seems to bind this variable's name does so. Otherwise two variables might be the same.
fn is_certain(id: &Id, layout: &Layout, steps: &[Step]) -> bool {
    let binds = |placed: &&Placed| {
        placed.takes.is_none() && placed.binds.iter().any(|it| it.name == id.name)
    };
    let mut binders = layout.placed.iter().filter(binds).map(|placed| &steps[placed.step]);
    binders.all(|step| {
        let text = written(&step.chunks);
        step.is_let() && !(text.contains("#[") && has_word(&text, "cfg"))
    })
}

fn is_set_later(id: &Id, layout: &Layout, steps: &[Step]) -> bool {
    layout.placed[id.at.1].is_declaration(steps)
}

/// What the store calls a value of the step at this position.
fn label(at: usize, name: &str) -> String {
    format!("{at}.{name}")
}

/// The key of a variable's type in the compiler's listing.
fn listed(id: &Id) -> String {
    format!("?{}", label(id.at.1, &id.name))
}

/// The macro that ends a variable. Its body means the variable even where another one has the name.
fn ending(id: &Id) -> String {
    format!("__end_{}_{}", id.at.1, plain(&id.name))
}

/// The values that a program gives to the store without a name.
pub fn unnamed(compiled: &Compiled) -> Vec<Variable> {
    let value = |label: &String| {
        let at = label.split_once('.')?.0.parse().ok()?;
        Some(Variable {
            id: Id { at: (compiled.session.run, at), name: label.clone() },
            type_name: compiled.type_of(label)?,
            cell: compiled.cell,
            nature: Nature::Inferred,
            ..Variable::default()
        })
    };
    compiled.types.keys().filter_map(value).collect()
}

/// Whether a step pins values.
fn pins(step: &Step) -> bool {
    match &step.statement.form {
        Form::Macro(name, _) => PINS.contains(&name.as_str()),
        form => *form == Form::Let && temporaries::pins(&step.statement.piece.text),
    }
}

/// The lines of the step at this position, if its temporaries go to the store.
fn with_temporaries(step: &Step, at: usize) -> Vec<Chunk> {
    let around = |nth: usize| {
        (format!("(*{CELL}::temporary({:?}, ", label(at, &nth.to_string())), "))".to_owned())
    };
    let mut chunks = step.chunks.clone();
    if step.statement.form == Form::Let {
        rewrite(&mut chunks, |text| temporaries::wrapped(text, around));
    }

    for (nth, name) in step.names().enumerate().filter(|_| pins(step)) {
        let label = label(at, &nth.to_string());
        let call = format!("unsafe {{ {CELL}::drop_later({label:?}, {CELL}::pinned(&{name})) }};");
        chunks.push(Chunk::Generated(call));
    }
    chunks
}

fn rewrite(chunks: &mut [Chunk], change: impl Fn(&str) -> String) {
    for chunk in chunks {
        if let Chunk::Own(_, piece) | Chunk::Shown(_, piece) = chunk {
            piece.ready = change(&piece.ready);
        }
    }
}

impl Writer<'_> {
    fn fates(&self) -> Vec<(Id, Fate)> {
        let all = self.facts.drops.iter().flat_map(|drops| &drops.variables);
        all.map(|(id, fate)| (id.clone(), *fate)).collect()
    }

    /// The lines of the step at this position, with the calls that give its values to the store.
    pub(super) fn noting(&self, at: usize) -> Vec<Chunk> {
        let Self { layout, steps, facts, .. } = *self;
        let (placed, step) = (&layout.placed[at], &steps[layout.placed[at].step]);
        let mut chunks = match &facts.drops {
            Some(drops) if drops.temporaries.contains(&at) => with_temporaries(step, at),
            _ => step.chunks.clone(),
        };

        // A variable that is only declared has no address before it is assigned.
        for (id, fate) in self.fates() {
            if fate == Fate::Stored && placed.uses.contains(&id) && is_set_later(&id, layout, steps)
            {
                let call = format!("{}!();", ending(&id));
                rewrite(&mut chunks, |text| temporaries::after_assignments(text, &id.name, &call));
            }
        }
        chunks
    }

    /// Writes the lines after the binding of a variable that is not kept.
    pub(super) fn prepare_drop(&mut self, id: &Id, is_check: bool) {
        let Self { layout, steps, facts, .. } = *self;
        let (name, role) = (&id.name, Role::Drops(id.clone()));
        let has_value = !is_set_later(id, layout, steps);
        if has_value && !is_check && !self.as_written && is_certain(id, layout, steps) {
            self.line(&format!("{CELL}::list({:?}, &raw const {name});", listed(id)));
        }

        let Some(fate) = facts.drops.as_ref().and_then(|it| it.variables.get(id)) else { return };
        let body = match fate {
            Fate::Dropped => format!("::std::mem::drop({name});"),
            Fate::Overwritten => {
                self.line_for(&role, &format!("let mut {name} = {name};"));
                self.address(name);
                let copy = format!("unsafe {{ ::std::ptr::read(__at_{}) }}", plain(name));
                without_unwinding(&format!("{name} = {copy}; ::std::mem::forget({name});"))
            }
            Fate::Stored if is_check => return,
            Fate::Stored => {
                let label = label(id.at.1, name);
                format!("unsafe {{ {CELL}::drop_later({label:?}, &raw const {name}) }};")
            }
        };
        self.line_for(&role, &format!("macro_rules! {} {{ () => {{ {body} }} }}", ending(id)));
        if *fate == Fate::Stored && has_value {
            self.line_for(&role, &format!("{}!();", ending(id)));
        }
    }

    /// Writes the drops after the last step, the youngest variable first.
    pub(super) fn drop_hidden(&mut self) {
        let Self { layout, facts, .. } = *self;
        let mut ending_now = self.fates();
        ending_now.retain(|(_, fate)| *fate != Fate::Stored);
        if ending_now.is_empty() {
            return;
        }

        for id in layout.placed.iter().flat_map(|placed| &placed.binds).rev() {
            if ending_now.iter().any(|(it, _)| it == id) {
                self.line_for(&Role::Drops(id.clone()), &format!("{}!();", ending(id)));
            }
        }
        // These variables get no probe, but what they borrow must stay. `let _` keeps it in use, and is no access.
        for Variable { id, .. } in layout.kept(facts) {
            if facts.borrowed_mutably.contains(&id.name) {
                self.line(&format!("if false {{ let _ = {}; loop {{}} }}", id.name));
            }
        }
    }
}
