//! Runs a compiled cell in the child process, and records the result in the session.

use super::faults::place_of;
use super::locations::WithPlaces;
use super::{Rust, not_started};
use crate::compiler::{Compile as _, Compiler, FAST, Source};
use crate::parse::{Split, words};
use crate::process::figures::redrawn;
use crate::process::listener::Answers;
use crate::process::reader::comm_job;
use crate::process::{Death, Ran};
use crate::recovery::log::{Event, Replay};
use crate::session::Ended as Gone;
use crate::statements::Program;
use crate::variable::Id;
use pillars_ipc::{Fault, Job, Outcome, Request};
use pillars_jupyter::{Cell, CellError, CellIo, CommMessage};
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// A cell that runs longer than this is compiled again with optimisation.
const LONG: Duration = Duration::from_millis(300);

/// The same limit for a batch run. Such a run executes each cell once, so optimising can only help a later run. It takes
/// about half a second per cell, and gains nothing for a cell that spends its time in the library.
const LONG_IN_BATCH: Duration = Duration::from_secs(5);

/// How the run of a cell ended.
pub(super) struct Ended {
    pub outcome: Outcome,
    /// The user's answers to the cell's input prompts.
    pub answers: Vec<String>,
    pub took: Duration,
    /// What the process was told about the cell, for a replay.
    pub facts: String,
    is_worth_optimising: bool,
}

impl Ended {
    /// Whether the statements ran to their end.
    pub(super) fn is_complete(&self) -> bool {
        self.outcome.is_complete
    }

    /// Whether an interrupt has stopped them, or only one of their threads.
    pub(super) fn was_interrupted(&self) -> bool {
        self.outcome.was_interrupted() || self.outcome.met_interrupt
    }

    /// The error that ended them, if any.
    pub(super) fn fault(self) -> Option<Fault> {
        self.outcome.fault
    }
}

impl Rust {
    /// Runs a compiled cell in its process, and recovers the session if that process dies.
    pub(super) fn run(
        &mut self,
        program: &Program,
        cell: &Cell,
        io: &dyn CellIo,
    ) -> Result<Ended, CellError> {
        if let Some(started) = &self.started {
            self.ahead.work(io.upcoming(), cell.number, program, &self.session, &started.compiler);
        }
        self.run_program(program, io)?.map_err(|death| {
            // If the outermost frame is not in this cell's code, a thread spawned by an earlier cell has crashed.
            let first = death.calls.last().map(|(file, _)| Path::new(file));
            let is_own = |file: &Path| {
                file == program.library || program.needs.iter().any(|need| need == file)
            };
            // The exception is an earlier cell's closure that the library calls for this cell, as in a simulation.
            let is_lent = |file: &Path| {
                death.called_by_library && self.log.may_hold_code(&program.access.used, file)
            };
            let left =
                first.filter(|file| !death.on_main_thread && !is_own(file) && !is_lent(file));
            self.log_crash(program);
            self.died(&death, left, io)
        })
    }

    /// Runs a program. The inner `Err` tells how its process died.
    pub(super) fn run_program(
        &mut self,
        program: &Program,
        io: &dyn CellIo,
    ) -> Result<Result<Ended, Death>, CellError> {
        let (facts, about_files) = (self.facts(program), self.facts_about_files());
        let Some(started) = &mut self.started else { return Err(not_started()) };
        self.programs.insert(format!("{}.rs", program.source.name), program.lines.clone());
        let stopper = self.stopper.clone();
        let begin = Instant::now();
        self.runs += 1;
        let builds = self.log.quick_builds(&program.source, &program.access);
        let replacements = started.optimiser.before_cell(&builds);
        let timer = started.optimiser.timer();
        let job = Job::Cell {
            replacements,
            needs: program.needs.clone(),
            library: program.library.clone(),
            origin: self.origin.clone(),
            id: io.cell_id().map(|id| id.to_string()),
            again: false,
            hash_key: None,
            defers_claims: self.failed_claims.is_some(),
            facts: about_files + &facts,
        };
        let mut answers = Answers::default();
        let begun = &mut || stopper.code_runs();
        let (programs, definitions) = (&self.programs, &self.session.definitions);
        let place_of = |file: &str, line: usize| place_of(programs, definitions, file, line);
        // After an interrupt the cell has only a second to end, and many of its figures may still be in the pipe.
        let library = started.compiler.library();
        let filter =
            &|media| if stopper.is_interrupted() { media } else { redrawn(media, library) };
        let placed = WithPlaces { io, place_of: &place_of, filter };
        let request = Request { run: self.runs, job };
        let ran = started.child.run(
            &request,
            (!program.is_repeated).then_some(&placed),
            &mut answers,
            begun,
        );
        self.stopper.code_ends();
        drop(timer);
        let took = begin.elapsed();
        let is_worth_optimising = took > if io.is_watched() { LONG } else { LONG_IN_BATCH };
        Ok(match ran {
            Ran::Ended(outcome) => Ok(Ended {
                outcome: *outcome,
                answers: answers.given,
                took,
                facts,
                is_worth_optimising,
            }),
            Ran::Died(death) => Err(death),
        })
    }

    /// Records a cell's result: the variables that exist now, and how they were made.
    pub(super) fn record(
        &mut self,
        program: Program,
        ended: Ended,
        cell: &Cell,
        replay: Replay,
    ) -> Result<(), CellError> {
        if let Some(started) = &self.started
            && ended.is_worth_optimising
            && !ended.was_interrupted()
        {
            compile_for_speed(&started.compiler, &program);
            started.optimiser.start();
        }
        self.log_run(&program, &ended, cell, replay);
        if let Some(failed) = &mut self.failed_claims {
            failed.extend_from_slice(&ended.outcome.failed_claims);
        }

        let (session, end) = (&mut self.session, ended.outcome);
        session.written_warnings.extend(end.written_warnings);
        let before = session.names();
        program.effect.apply(session, end.is_complete);
        let gone: Vec<String> = before.difference(&end.kept).cloned().collect();
        for name in gone.iter().filter(|_| !end.is_complete) {
            session.end(name, Gone::Moved(cell.number));
        }
        session.collect();

        match end.fault {
            // The interrupt stopped one of the cell's threads, but the cell itself ran to its end.
            None if end.met_interrupt => {
                Err(CellError::new("Interrupted", "the cell was interrupted"))
            }
            None => Ok(()),
            Some(fault) => Err(self.fault_error(fault, &gone)),
        }
    }

    /// Drops the values that nothing can use any more.
    pub(super) fn release(&mut self, io: &dyn CellIo) -> Result<(), CellError> {
        let ids = std::mem::take(&mut self.session.history.unused);
        let Some(started) = self.started.as_mut().filter(|_| !ids.is_empty()) else {
            return Ok(());
        };
        let request = Request { run: 0, job: Job::Release(ids.iter().map(Id::key).collect()) };
        let (stopper, mut answers) = (self.stopper.clone(), Answers::default());
        let ran = started.child.run(&request, Some(io), &mut answers, &mut || stopper.code_runs());
        self.stopper.code_ends();
        self.log_drops(
            ids,
            matches!(&ran, Ran::Ended(end) if !end.had_effects && end.fault.is_none()),
        );
        match ran {
            Ran::Ended(end) => end.fault.map_or(Ok(()), |fault| Err(self.fault_error(fault, &[]))),
            Ran::Died(death) => Err(self.died(&death, None, io)),
        }
    }

    /// Changes the history hash, `origin`, after a cell has failed, if later cells may see another state than after a
    /// success. Otherwise, their stored sweep results would be reused by a run in which the cell succeeds.
    pub(super) fn ended_early(&mut self, parts: &Split, cell: &Cell, error: &CellError) {
        let Some(started) = &self.started else { return };
        let session = &self.session;
        let is_bound = parts.bindings.iter().any(|it| session.variables.contains_key(&it.name));
        // A cell that does not compile leaves the older definitions in place.
        let is_defined =
            ["CompileError", "NotReady"].contains(&error.ename) && !parts.items.is_empty();
        let is_changed = session.definitions.has_statics()
            || words(&cell.code).iter().any(|name| session.is_changeable(name));
        if is_bound || is_defined || is_changed {
            self.origin = started.compiler.origin(&[&self.origin, error.ename]);
        }
    }

    /// Passes a comm message, such as a slider's move, to its handler. Returns whether there was a handler.
    pub(super) fn run_comm(
        &mut self,
        message: &CommMessage,
        io: &dyn CellIo,
    ) -> Result<bool, CellError> {
        let Some(started) = &mut self.started else { return Ok(false) };
        self.runs += 1;
        let request = Request { run: self.runs, job: comm_job(message) };
        let _timer = started.optimiser.timer();
        let (stopper, mut answers) = (self.stopper.clone(), Answers::default());
        let ran = started.child.run(&request, Some(io), &mut answers, &mut || stopper.code_runs());
        self.stopper.code_ends();
        if matches!(&ran, Ran::Ended(end) if !end.refused)
            && !matches!(self.log.events.last(), Some(Event::Handlers))
        {
            self.log.events.push(Event::Handlers);
        }
        match ran {
            Ran::Ended(end) => match end.fault {
                Some(fault) => Err(self.fault_error(fault, &[])),
                None => Ok(!end.refused),
            },
            Ran::Died(death) => Err(self.died(&death, None, io)),
        }
    }
}

/// Compiles a program with optimisation in the background, so that its next run finds that version in the cache.
fn compile_for_speed(compiler: &Arc<Compiler>, program: &Program) {
    let (compiler, source) = (compiler.clone(), Source { level: FAST, ..program.source.clone() });
    std::thread::spawn(move || {
        log::debug!("{} is optimised for its next run", source.name);
        let _ = compiler.compile(&source);
    });
}
