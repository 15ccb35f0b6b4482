//! Writes the lines that drop the values which a frame does not keep. `../drops.rs` chooses them.

use super::super::facts::Fate;
use super::super::layout::{Layout, Placed};
use super::{CELL, Role, Writer, plain, without_unwinding};
use crate::parse::{Form, has_word, temporaries};
use crate::step::{Chunk, Step, written};
use crate::variable::{Id, Variable};

/// The macros of std, tokio and futures that move a value into the frame, and leave only a reference to it.
pub const PINS: [&str; 2] = ["pin", "pin_mut"];

/// Whether each statement that seems to bind this variable's name does so. Otherwise two variables might be the same.
pub fn is_certain(id: &Id, layout: &Layout, steps: &[Step]) -> bool {
    let binds = |placed: &&Placed| {
        placed.takes.is_none() && placed.binds.iter().any(|it| it.name == id.name)
    };
    let mut binders = layout.placed.iter().filter(binds).map(|placed| &steps[placed.step]);
    binders.all(|step| {
        let text = written(&step.chunks);
        step.is_let() && !(text.contains("#[") && has_word(&text, "cfg"))
    })
}

pub fn is_set_later(id: &Id, layout: &Layout, steps: &[Step]) -> bool {
    layout.placed[id.at.1].is_declaration(steps)
}

/// What the store calls a value of the step at this position.
fn label(at: usize, name: &str) -> String {
    format!("{at}.{name}")
}

/// The key of a variable's type in the compiler's listing.
pub fn listed(id: &Id) -> String {
    format!("?{}", label(id.at.1, &id.name))
}

/// The macro that ends a variable. Its body means the variable even where another one has the name.
fn ending(id: &Id) -> String {
    format!("__end_{}_{}", id.at.1, plain(&id.name))
}

/// Whether a step pins values.
pub fn pins(step: &Step) -> bool {
    match &step.statement.form {
        Form::Macro(name, _) => PINS.contains(&name.as_str()),
        form => *form == Form::Let && temporaries::pins(&step.statement.piece.text),
    }
}

/// The lines of the step at this position, if its temporaries go to the store.
pub fn with_temporaries(step: &Step, at: usize) -> Vec<Chunk> {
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
