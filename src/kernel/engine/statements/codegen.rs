//! Generates the program for some steps. `src/library/base/runtime/cell/variables.rs` explains each function that it calls.
//!
//! The steps run in a closure that captures the earlier variables. If one of these is tied or borrowed, a *check* comes
//! first: code that never runs, with the history, the steps once more, and a probe for each variable. The check decides
//! what is allowed. The steps that run get only their types from it, through unreachable code, which the borrow checker skips.

pub mod drops;

use super::facts::Facts;
use super::layout::{Layout, Placed};
use crate::kinds::may_borrow;
use crate::lines::Lines;
use crate::parse::Form;
use crate::parse::provenance::settable;
use crate::session::SessionState;
use crate::step::{Chunk, Step};
use crate::variable::{Id, Nature, Variable};
use std::collections::BTreeMap;

/// What follows the last expression. `src/library/base/runtime/cell/show.rs` explains how these calls show a value.
pub const SHOWN: &str = ")).evcxr_display()).show_as_result();";

/// The import that [`SHOWN`] needs.
pub const SHOWING: &str = "#[allow(unused_imports)] use ::pillars::cell::show::{Offered as _, ViaDebug as _, ViaRich as _};";

/// The end of the steps.
pub const END: &str = "#[allow(unreachable_code)] Ok::<(), ::pillars::cell::Failure>(())";

/// The prefix of the name that watches a variable.
pub const WATCH: &str = "__watch_";

/// The prefix of the name that guards a variable.
pub const GUARD: &str = "__guard_";

const WAIT: &str = "::std::future::pending::<()>().await;";
const UNDROPPED: &str = "::std::mem::ManuallyDrop";
const CELL: &str = "::pillars::cell";

/// What a line of a program is for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Role {
    /// It belongs to the history, in the group with this index.
    History(usize),
    /// It belongs to the step with this index.
    Step(usize),
    /// It keeps or probes a variable of the program.
    Keeps(String),
    /// It borrows an earlier variable while the steps run, so that they can only read it.
    Guards(String),
    /// It watches an earlier variable while the steps run.
    Watches(String),
    /// It probes an earlier variable after the steps.
    Probes(String),
    /// It asks whether an earlier variable borrows the one that the steps overwrite.
    Asks(String),
    /// It needs the stand-in of an earlier variable after the steps.
    Leaves(String),
    /// It drops a variable of the program that is not kept, or prepares for that.
    Drops(Id),
}

/// The text of a program. Lines count from 1.
#[derive(Default)]
pub struct Text {
    pub text: String,
    pub lines: Lines,
    pub roles: BTreeMap<usize, Role>,
    /// The lines that declare the stand-ins of earlier variables.
    pub stand_ins: BTreeMap<usize, String>,
    /// The last line of the check, or 0.
    pub checked: usize,
    count: usize,
}

/// Writes a program.
pub struct Writer<'a> {
    pub steps: &'a [Step],
    pub session: &'a SessionState,
    pub layout: &'a Layout<'a>,
    pub facts: &'a Facts,
    /// Whether the user's code stands without instrumentation, for error messages.
    pub as_written: bool,
    pub out: Text,
}

/// A name as a part of another name.
pub fn plain(name: &str) -> &str {
    name.trim_start_matches("r#")
}

impl<'a> Writer<'a> {
    /// Adds lines.
    pub fn line(&mut self, text: &str) {
        self.out.text.extend([text, "\n"]);
        self.out.count += text.matches('\n').count() + 1;
    }

    fn line_for(&mut self, role: &Role, text: &str) {
        let first = self.out.count + 1;
        self.line(text);
        self.out.roles.extend((first..=self.out.count).map(|line| (line, role.clone())));
    }

    fn chunks(&mut self, role: &Role, chunks: &[Chunk]) {
        for chunk in chunks {
            let (cell, piece) = match chunk {
                Chunk::Generated(text) => {
                    self.line_for(role, text);
                    continue;
                }
                Chunk::Own(cell, piece) | Chunk::Shown(cell, piece) => (*cell, piece),
            };
            let never_ends = self.facts.never_ends == Some(true) && matches!(role, Role::Step(_));
            // In an error message, a bracket around the expression would make the compiler propose changes behind it.
            let around = matches!(chunk, Chunk::Shown(..)).then_some(match self.as_written {
                _ if never_ends => ("let _: ! = (", ");"),
                true => ("(&(&::pillars::it!(", SHOWN),
                false => ("(&(&(", SHOWN),
            });
            around.inspect(|(open, _)| self.line_for(role, open));
            let first = self.out.count + 1;
            self.line_for(role, if self.as_written { &piece.text } else { &piece.ready });
            self.out.lines.add_piece(first..self.out.count + 1, cell, piece);
            around.inspect(|(_, close)| self.line_for(role, close));
        }
    }

    /// Writes the function that the process for cells calls.
    pub fn program(&mut self) {
        let Self { layout, facts, session, .. } = *self;
        self.line(&format!(
            "#[unsafe(no_mangle)] pub fn run_cell() {{ {CELL}::whole(|| {{\n{SHOWING}"
        ));
        let stays = layout.stays(facts);
        if stays || layout.is_checked {
            // Closures capture differently before edition 2021, which this literal rules out.
            self.line("let _ = c\"\";");
        }
        if layout.is_checked {
            self.check();
            // Stand-ins that borrow each other could not be forgotten one by one.
            self.line("let __stand_ins = async {");
        }
        for variable in &layout.borrowed {
            let (name, value) = (&variable.id.name, self.value(variable, "stand_in"));
            let mutable = if variable.mutable && variable.holes.is_empty() { "mut " } else { "" };
            self.line(&format!("let {mutable}{name} = {value};"));
            self.out.stand_ins.insert(self.out.count, name.clone());
            self.line(&format!("{CELL}::stands_at({name:?}, &raw const {name} as *const ());"));
        }
        // A closure of one or two references is passed in registers, and the optimiser then assumes that they do not alias.
        if layout.is_checked {
            self.line("let (__one, __two, __three) = (0u8, 0u8, 0u8);");
        }
        self.line(&format!("{CELL}::run(|| {{"));
        if layout.is_checked {
            // A variable is captured whole, because a path through its stand-in would miss a change by a borrower.
            let whole: String =
                layout.borrowed.iter().map(|it| format!("&{}, ", it.id.name)).collect();
            self.line(&format!("let _ = (&__one, &__two, &__three, {whole});"));
        }
        let mut executor = format!("{CELL}::block_on");
        if let Some(made) = session.definitions.deps.runtime() {
            let runtime = format!("{CELL}::resident(|| ::tokio::runtime::{}.unwrap())", made.make);
            let on = |part| format!("(|it| {runtime}{part}.block_on({CELL}::interruptible(it)))");
            match (facts.awaits, made.is_old) {
                (true, true) => executor = on(".handle()"),
                (true, false) => executor = on(""),
                (false, true) => {}
                (false, false) => self.line(&format!("let _entered = {runtime}.enter();")),
            }
        }
        let (open, close) = match (stays, facts.awaits) {
            (true, _) => {
                (format!("{executor}({CELL}::staying(::std::boxed::Box::pin(async {{"), "})))")
            }
            (false, true) => (format!("{executor}(async {{"), "})"),
            (false, false) => (String::new(), ""),
        };
        self.line(&open);
        if !self.as_written {
            self.hide_ended();
        }
        self.steps(false);
        // An interrupt may have cut a wait short, or ended a thread whose results the steps have collected.
        self.line(&format!("{CELL}::tick();"));
        self.drop_hidden();
        self.keep();
        self.line(&format!("{END}\n{close} }});"));
        for name in layout.borrowed.iter().rev().map(|variable| &variable.id.name) {
            let text = match layout.is_checked {
                true => format!("if false {{ {CELL}::usable(&{name}); loop {{}} }}"),
                false => format!("{CELL}::leave({name});"),
            };
            self.line_for(&Role::Leaves(name.clone()), &text);
        }
        if layout.is_checked {
            self.line(&format!("{WAIT} }}; unsafe {{ {CELL}::abandon(__stand_ins) }};"));
        }
        self.line("}) }");
    }

    /// An expression that gets an earlier variable by `take` or `stand_in`.
    fn value(&self, variable: &Variable, by: &str) -> String {
        let name = &variable.id.name;
        match self.layout.is_tied(variable) {
            true => format!(
                "unsafe {{ if false {{ loop {{}}; __type_{}.read() }} else {{ {CELL}::{by}_inferred({name:?}) }} }}",
                plain(name)
            ),
            false => format!("unsafe {{ {CELL}::{by}::<{}>({name:?}) }}", variable.type_name),
        }
    }

    /// Writes the history, after which each variable that the steps use has its name.
    pub fn history(&mut self) {
        let Self { layout, session, facts, .. } = *self;
        let mut lines: Vec<_> = vec![];
        for (at, group) in layout.groups.iter().enumerate() {
            lines.extend(
                group.records.iter().map(|it| (it.at, Some(Role::History(at)), it.chunks.clone())),
            );
        }
        for variable in layout.known(session).into_iter().filter(|it| it.nature != Nature::Inferred)
        {
            let mutable = variable.mutable || !variable.holes.is_empty();
            let head = Variable { mutable, ..variable.clone() }.declaration();
            let text = format!("{head} = {CELL}::any::<{}>();", variable.type_name);
            let is_static = !layout.is_tied(variable) && may_borrow(&variable.type_name);
            let text = if is_static { text + &owned(&variable.id.name) } else { text };
            lines.push((variable.id.at, None, vec![Chunk::Generated(text)]));
        }
        // A variable that is lent out gives its type to its watch as soon as it is bound.
        for Variable { id: Id { at, name }, .. } in self.watched() {
            let like = format!("__like_{}", plain(name));
            let text = format!("let mut {like} = {UNDROPPED}::new({CELL}::watch(&{name}));");
            let line = (*at, Some(Role::Watches(name.clone())), vec![Chunk::Generated(text)]);
            lines.extend(facts.lent_out.contains(name).then_some(line));
        }
        lines.sort_by_key(|(at, ..)| *at);
        for (_, role, chunks) in lines {
            self.chunks(&role.unwrap_or(Role::History(usize::MAX)), &chunks);
        }
    }

    /// The earlier variables that must stay usable even if the steps fail.
    fn watched(&self) -> Vec<&'a Variable> {
        let Facts { broken, fragile, .. } = self.facts;
        let mut exposed = self.layout.exposed(self.session);
        exposed.retain(|it| !broken.contains_key(&it.id.name) && !fragile.contains(&it.id.name));
        exposed
    }

    fn check(&mut self) {
        let Self { layout, facts, session, .. } = *self;
        let tied = layout.used.iter().filter(|variable| layout.is_tied(variable));
        let tied: Vec<(&String, &str)> = tied.map(|it| (&it.id.name, plain(&it.id.name))).collect();
        for (_, plain) in &tied {
            self.line(&format!("let __type_{plain} = {CELL}::unknown();"));
        }
        let awaits =
            facts.awaits || layout.groups.iter().flat_map(|it| &it.records).any(|it| it.awaits);
        self.line(if awaits { "if false { let _ = async {" } else { "if false { let _ = || {" });
        self.history();
        for (name, plain) in &tied {
            self.line(&format!(
                "if false {{ loop {{}}; {CELL}::same(__type_{plain}, &raw const {name}); }}"
            ));
        }
        self.hide_ended();
        for hole in layout.used.iter().flat_map(|variable| &variable.holes) {
            self.line(&format!("{hole} = {CELL}::any(); ::std::mem::forget({hole});"));
        }
        self.ask_borrowers();
        for name in layout.guarded.iter().map(|variable| &variable.id.name) {
            let text = format!("let {GUARD}{} = {CELL}::watch(&&{name});", plain(name));
            self.line_for(&Role::Guards(name.clone()), &text);
        }
        let watched = self.watched();
        for name in watched.iter().map(|variable| &variable.id.name) {
            let plain = plain(name);
            // `let _` is no access, but keeps what the variable borrows in use until the watch begins.
            let text = match facts.lent_out.contains(name) {
                true => format!(
                    "__like_{plain} = unsafe {{ ::std::ptr::read({CELL}::unknown()) }}; let {WATCH}{plain} = {UNDROPPED}::into_inner(__like_{plain}); let _ = {name};"
                ),
                false => format!("let {WATCH}{plain} = {CELL}::watch(&{name});"),
            };
            self.line_for(&Role::Watches(name.clone()), &text);
        }
        self.steps(true);
        self.drop_hidden();
        for name in watched.iter().map(|variable| &variable.id.name) {
            self.line_for(
                &Role::Watches(name.clone()),
                &format!("::std::mem::drop({WATCH}{});", plain(name)),
            );
        }
        for name in layout.exposed(session).into_iter().map(|variable| &variable.id.name) {
            let is_fragile = facts.fragile.contains(name) && !facts.broken.contains_key(name);
            if is_fragile && !layout.own.contains_key(name) {
                self.probe(&Role::Probes(name.clone()), name, "usable");
            }
        }
        self.probe_own();
        self.line(&format!("{END}\n}}; }}"));
        self.out.checked = self.out.count;
        for (name, plain) in tied {
            self.line(&format!("{CELL}::list(\"={name}\", __type_{plain});"));
        }
    }

    /// The compiler names only one borrower for each access. So the steps' access is repeated for each possible borrower.
    fn ask_borrowers(&mut self) {
        let Some(owner) = self.facts.overwritten.last().filter(|_| self.facts.asks) else { return };
        let access = match self.session.variables[owner].mutable {
            true => format!("let _ = &mut {owner};"),
            false => format!("::std::mem::forget({owner});"),
        };
        for name in self.watched().into_iter().map(|variable| &variable.id.name) {
            if name != owner && self.steps.iter().all(|it| !it.statement.assigns.contains(name)) {
                let text = format!("if false {{ {access} let _ = {name}; loop {{}} }}");
                self.line_for(&Role::Asks(name.clone()), &text);
            }
        }
    }

    /// Hides the names in the history whose variables have ended. Otherwise the check could mean the variable, and the steps
    /// that run a function of that name.
    fn hide_ended(&mut self) {
        for name in self.layout.hidden(self.steps, self.session) {
            self.line(&format!("let {name}: {CELL}::Ended;"));
        }
    }

    fn steps(&mut self, is_check: bool) {
        let Self { layout, facts, steps, .. } = *self;
        let kept = layout.kept(facts);
        for (at, placed @ Placed { step, takes, binds, .. }) in layout.placed.iter().enumerate() {
            let role = &Role::Step(*step);
            match takes {
                Some(_) if is_check => {
                    // A message about this line points at the statement that needs the variable.
                    if let Some(Chunk::Own(cell, piece) | Chunk::Shown(cell, piece)) =
                        steps[*step].chunks.first()
                    {
                        self.out.lines.add_piece(
                            self.out.count + 1..self.out.count + 2,
                            *cell,
                            piece,
                        );
                    }
                    self.chunks(role, &recorded(placed, steps));
                }
                Some(it) => self
                    .line_for(role, &format!("{} = {};", it.declaration(), self.value(it, "take"))),
                None => {
                    let Step { statement, chunks, is_hint } = &steps[*step];
                    if !is_check && !is_hint && !self.as_written {
                        let binds = settable(&statement.binds, statement.form == Form::Declaration);
                        self.line(&statement.provenance.announcement(&binds));
                    }
                    match is_check {
                        true => self.chunks(role, chunks),
                        false => self.chunks(role, &self.noting(at)),
                    }
                }
            }
            for id in binds {
                let (name, plain) = (&id.name, plain(&id.name));
                let is_kept = kept.iter().any(|variable| variable.id == *id);
                if is_kept && facts.holes.contains_key(name) {
                    let bytes = format!("unsafe {{ {CELL}::bytes_of(&{name}) }}");
                    self.line(&format!("let mut {name} = {name}; let __bytes_{plain} = {bytes};"));
                }
                // Later, a borrow of the variable might forbid taking its address.
                if is_kept && !is_check && layout.stays(facts) && !placed.is_declaration(steps) {
                    self.address(name);
                }
                if !is_kept && layout.stays(facts) {
                    self.prepare_drop(id, is_check);
                }
            }
            for hole in takes.iter().flat_map(|variable| &variable.holes) {
                self.line(&format!("::std::mem::forget({hole});"));
            }
        }
    }

    fn address(&mut self, name: &str) {
        let at = format!("&raw const {name}");
        let text = format!(
            "let __at_{} = if false {{ loop {{}}; {at} }} else {{ {CELL}::address({at}) }};",
            plain(name)
        );
        self.line_for(&Role::Keeps(name.to_owned()), &text);
    }

    /// A probe has its own branch, which ends at once, so that it keeps no borrow alive for the other probes.
    fn probe(&mut self, role: &Role, name: &str, by: &str) {
        if !self.facts.borrowed_mutably.contains(name) {
            self.line_for(role, &format!("if false {{ {CELL}::{by}(&{name}); loop {{}} }}"));
        }
    }

    fn probe_own(&mut self) {
        self.fill_holes();
        for Variable { id, .. } in self.layout.kept(self.facts) {
            let by = if self.facts.tied.contains(&id.name) { "usable" } else { "owned" };
            self.probe(&Role::Keeps(id.name.clone()), &id.name, by);
        }
    }

    /// Makes partly moved variables whole for the compiler, with bytes that are never used.
    fn fill_holes(&mut self) {
        for Variable { id: Id { name, .. }, .. } in self.layout.kept(self.facts) {
            for hole in self.facts.holes.get(name).into_iter().flatten() {
                let text =
                    format!("{hole} = unsafe {{ ::std::ptr::read(&__bytes_{}) }};", plain(hole));
                self.line_for(&Role::Keeps(name.clone()), &without_unwinding(&text));
            }
        }
    }

    fn keep(&mut self) {
        let Self { layout, facts, .. } = *self;
        let stays = layout.stays(facts);
        match stays && !layout.is_checked {
            true => self.probe_own(),
            false => self.fill_holes(),
        }
        for Variable { id, .. } in layout.kept(facts) {
            let name = &id.name;
            if stays && layout.placed[id.at.1].is_declaration(self.steps) {
                self.address(name);
            }
            let text = match (stays, facts.tied.contains(name)) {
                (true, _) => format!("unsafe {{ {CELL}::keep({name:?}, __at_{}) }};", plain(name)),
                (false, true) => format!("::std::mem::drop({name});"),
                (false, false) => format!("{CELL}::put({name:?}, {name});"),
            };
            self.line_for(&Role::Keeps(name.clone()), &text);
            if let Some(holes) = facts.holes.get(name) {
                let forget: String =
                    holes.iter().map(|hole| format!("::std::mem::forget({hole}); ")).collect();
                let like = format!("&__bytes_{}", plain(name));
                self.line(&format!(
                    "unsafe {{ {CELL}::drop_rest({name:?}, {like}, |{name}| {{ {forget}}}) }};"
                ));
            }
        }
        self.line(&format!("{CELL}::complete();"));
        if stays {
            self.line(WAIT);
        }
    }
}

/// Guards statements that overwrite a value with a copy of its bytes. If its destructor panicked, the copy would be dropped too.
fn without_unwinding(statements: &str) -> String {
    format!("{{ let __once = {CELL}::NoUnwinding; {statements} ::std::mem::forget(__once); }}")
}

/// A statement which demands that a variable borrows nothing.
pub fn owned(name: &str) -> String {
    format!("{CELL}::owned(&{name});")
}

/// The lines of a step for a check. Taking a variable is a move there, which ends all borrows of it.
pub fn recorded(placed: &Placed, steps: &[Step]) -> Vec<Chunk> {
    let Some(variable) = placed.takes else { return steps[placed.step].chunks.clone() };
    let name = &variable.id.name;
    let whole: String =
        variable.holes.iter().map(|hole| format!("{hole} = {CELL}::any(); ")).collect();
    vec![Chunk::Generated(format!("{whole}{} = {name};", variable.declaration()))]
}
