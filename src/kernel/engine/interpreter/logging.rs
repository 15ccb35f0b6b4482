//! Enters runs and drops in the log, from which the variables are computed again after a crash.

use super::Rust;
use super::run::Ended;
use crate::definitions::Definitions;
use crate::kinds::{Content, EFFECTS, EXTENSIBLE, OF_THREADS};
use crate::parse::has_word;
use crate::recovery::log::{Event, LoggedRun, Replay, Value, statics};
use crate::statements::Program;
use crate::variable::Id;
use pillars_ipc::Outcome;
use pillars_jupyter::Cell;
use std::collections::BTreeSet;

impl Rust {
    /// The code of a program, and of the definitions that it needs.
    fn code_of<'a>(&'a self, program: &'a Program) -> impl Iterator<Item = &'a str> {
        self.session.definitions.texts_of(&program.source.needs).chain([&*program.source.text])
    }

    fn mentions(&self, program: &Program, word: &str) -> bool {
        self.code_of(program).any(|text| has_word(text, word))
    }

    fn uses_added_crate(&self, program: &Program) -> bool {
        self.session.definitions.deps.imports().iter().any(|it| self.mentions(program, &it.name))
    }

    /// Whether a program may call code whose text the kernel does not have: an added crate, or a C library.
    fn calls_foreign_code(&self, program: &Program) -> bool {
        self.uses_added_crate(program) || self.code_of(program).any(names_foreign_function)
    }

    /// Why a program must not be repeated, as far as its text tells. This is only for effects that nobody watches.
    fn judge_by_text(&self, program: &Program) -> Option<Replay> {
        if self.watches_effects {
            return None;
        }
        if EFFECTS.iter().any(|it| self.mentions(program, it)) {
            return Some(Replay::HadEffects);
        }
        let is_foreign = self.calls_foreign_code(program)
            || self.log.may_hold_foreign_code(&program.access.touched);
        is_foreign.then_some(Replay::Unwatched)
    }

    /// Logs a run. The session is still as the run has found it.
    pub(super) fn log_run(&mut self, program: &Program, ended: &Ended, cell: &Cell, asked: Replay) {
        let outcome = &ended.outcome;
        let seen = outcome.had_effects.then_some(Replay::HadEffects);
        let with_effects = seen.or_else(|| self.judge_by_text(program));
        if with_effects.is_some() || outcome.is_complete {
            self.session.notebook.note_effects(with_effects.is_some());
        }
        let replay = match asked {
            _ if ended.was_interrupted() => Replay::Never,
            Replay::WithoutEffects => with_effects.unwrap_or(asked),
            asked => asked,
        };

        // Foreign code may have statics of its own.
        let uses_added_crate = self.uses_added_crate(program);
        let calls_foreign_code = self.calls_foreign_code(program);
        let mut access = program.access.clone();
        access.touched.extend((program.has_statics || calls_foreign_code).then(statics));
        let unextended = self.unextended(program, &access.touched);
        self.classify(program, uses_added_crate, &unextended);

        let may_change = |id: &&Id| {
            let is_written = access.used.contains(id) && !program.unchanged.contains(&id.name);
            !self.log.is_data(id) || self.log.value(id).is_mutable && is_written
        };
        let made = program.effect.made().filter(|_| outcome.is_complete);
        let run = LoggedRun {
            number: self.runs,
            cell: cell.number,
            source: program.source.clone(),
            library: program.library.clone(),
            needs: program.needs.clone(),
            uses_added_crate,
            calls_foreign_code,
            origin: self.origin.clone(),
            answers: ended.answers.clone(),
            facts: ended.facts.clone(),
            changed: access.touched.iter().filter(may_change).cloned().collect(),
            made: made.map(|variable| variable.id.clone()).collect(),
            access,
            outcome: Outcome { kept: Default::default(), ..outcome.clone() },
            took: ended.took,
            replay,
        };
        if !run.access.touched.is_empty() || !run.made.is_empty() {
            self.log.events.push(Event::Run(Box::new(run)));
        }
        self.log.events.extend(outcome.surroundings.clone().map(Event::Enter));
    }

    /// The extensible types, such as `Queue`, whose new values cannot get the user's code from this program. It can get there
    /// through a hook that the program names, or from a value that has it from an earlier run.
    fn unextended(&mut self, program: &Program, touched: &BTreeSet<Id>) -> Vec<&'static str> {
        let meets_only_data = touched.iter().all(|id| self.log.is_data(id));
        let mut types = vec![];
        for family in &EXTENSIBLE {
            let named = family.hooks.iter().copied().filter(|hook| self.mentions(program, hook));
            let named: Vec<&str> = named.collect();
            let was_named = family.hooks.iter().any(|hook| self.log.hooks.contains(hook));
            if named.is_empty() && (meets_only_data || !was_named) {
                types.extend(family.types);
            }
            self.log.hooks.extend(named);
        }
        types
    }

    /// Records what the values are that a program touches or makes.
    fn classify(&mut self, program: &Program, uses_added_crate: bool, unextended: &[&str]) {
        let (session, touched) = (&self.session, &program.access.touched);
        // A closure or a trait object may take in whatever the run can get hold of.
        let meets_destructor = uses_added_crate
            || self.mentions(program, "Drop")
            || touched.iter().any(|id| self.log.value(id).has_destructor);

        let all: Vec<&str> = EXTENSIBLE.iter().flat_map(|it| it.types).copied().collect();
        let earlier = touched.iter().filter_map(|id| session.variable(id));
        for variable in earlier.chain(program.effect.made()) {
            // Only a variable that cannot be assigned is sure to stay without the user's code.
            let extensible = match self.log.values.get(&variable.id) {
                _ if variable.mutable => &[],
                Some(known) if known.content == Content::Data => &all[..],
                Some(_) => &[],
                None => unextended,
            };
            let content = session.definitions.content_with(&variable.type_name, extensible);
            let value = Value {
                content,
                is_mutable: variable.mutable,
                is_tied: variable.is_tied(),
                is_guard: session.is_guard(variable),
                has_destructor: meets_destructor
                    && content != Content::Data
                    && Definitions::may_hold_own_type(&variable.type_name),
                is_of_thread: session.holds(variable, &OF_THREADS),
            };
            self.log.values.insert(variable.id.clone(), value);
        }
    }

    /// Logs that the kernel has dropped these values. `is_harmless` tells that this has had no effect, and has not failed.
    pub(super) fn log_drops(&mut self, ids: Vec<Id>, is_harmless: bool) {
        // A replay cannot stop a destructor before an effect that nobody watches.
        let is_harmless = is_harmless && self.watches_effects;
        for id in ids {
            let is_repeatable = is_harmless || !self.log.value(&id).has_destructor;
            self.log.events.push(Event::Drop { id, cell: self.cell_number, is_repeatable });
        }
    }

    /// Logs a run that has crashed. If it has had an effect, it may have saved a value, whose destructor must not undo that.
    pub(super) fn log_crash(&mut self, program: &Program) {
        let is_seen =
            self.started.iter().any(|it| it.child.runs_with_effects().contains(&self.runs));
        if !is_seen && self.judge_by_text(program).is_none() {
            return;
        }

        let touched = program.access.touched.iter();
        let saved = touched.filter(|id| self.log.value(id).has_destructor).cloned().collect();
        self.log_drops(saved, false);
        self.session.notebook.note_effects(true);
    }
}

/// Whether code has an `extern` block, or the type of a pointer to a C function.
fn names_foreign_function(code: &str) -> bool {
    let mut continuations = code.split("extern").skip(1).map(str::trim_start);
    continuations.any(|rest| rest.starts_with(['"', '{']) || rest.starts_with("fn"))
}
