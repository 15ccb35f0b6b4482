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
    /// Whether the code of a program, or of the definitions that it needs, has this word.
    fn mentions(&self, program: &Program, word: &str) -> bool {
        has_word(&program.source.text, word)
            || self.session.definitions.mention(&program.source.needs, word)
    }

    /// Whether a run has had an effect. Only on Linux does the process notice that by itself.
    fn had_effects(&self, program: &Program, outcome: &Outcome) -> bool {
        outcome.had_effects
            || !cfg!(target_os = "linux") && EFFECTS.iter().any(|it| self.mentions(program, it))
    }

    /// Logs a run. The session is still as the run has found it.
    pub(super) fn log_run(&mut self, program: &Program, ended: &Ended, cell: &Cell, asked: Replay) {
        let outcome = &ended.outcome;
        let had_effects = self.had_effects(program, outcome);
        if had_effects || outcome.is_complete {
            self.session.notebook.note_effects(had_effects);
        }
        let replay = match asked {
            _ if ended.was_interrupted() => Replay::Never,
            Replay::WithoutEffects if had_effects => Replay::HadEffects,
            asked => asked,
        };

        // An added crate may have statics of its own.
        let added = self.session.definitions.deps.imports();
        let uses_added_crate = added.iter().any(|it| self.mentions(program, &it.name));
        let mut access = program.access.clone();
        access.touched.extend((program.has_statics || uses_added_crate).then(statics));
        let unextended = self.unextended(program, &access.touched);
        self.classify(program, uses_added_crate, &unextended);

        let may_change = |id: &&Id| {
            let is_written = access.used.contains(id) && !program.unchanged.contains(&id.name);
            !self.log.is_data(id) || self.log.value(id).is_mutable && is_written
        };
        let made = program.effect.bound.values().filter(|_| outcome.is_complete);
        let run = LoggedRun {
            number: self.runs,
            cell: cell.number,
            source: program.source.clone(),
            library: program.library.clone(),
            needs: program.needs.clone(),
            uses_added_crate,
            origin: self.origin.clone(),
            answers: ended.answers.clone(),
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
        for variable in earlier.chain(program.effect.bound.values()) {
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
        // Elsewhere, a replay cannot stop a destructor before its effect.
        let is_harmless = is_harmless && cfg!(target_os = "linux");
        for id in ids {
            let is_repeatable = is_harmless || !self.log.value(&id).has_destructor;
            self.log.events.push(Event::Drop { id, cell: self.cell_number, is_repeatable });
        }
    }

    /// Logs a run that has crashed after an effect. It may have saved a value, whose destructor must not undo that.
    pub(super) fn log_crash_after_effect(&mut self, program: &Program) {
        let touched = program.access.touched.iter();
        let saved = touched.filter(|id| self.log.value(id).has_destructor).cloned().collect();
        self.log_drops(saved, false);
        self.session.notebook.note_effects(true);
    }
}
