//! Decides how to drop the values that a frame holds besides the variables that it keeps. A frame that stays never ends, so
//! the compiler drops nothing in it.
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

use super::codegen::Role;
use super::codegen::drops::{PINS, is_certain, is_set_later, listed, pins, with_temporaries};
use super::effect::Compiled;
use super::facts::{Drops, Fate, Gone};
use super::layout::Layout;
use super::learn::{CONFLICTS, MOVED, Report, UNSET};
use crate::kinds::{Content, may_borrow};
use crate::mir_types::has_raw_pointer;
use crate::step::Step;
use crate::variable::{Id, Variables};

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
