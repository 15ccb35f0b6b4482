//! Repeats the session's runs in a new process, without their output. If anything goes another way than it did the first
//! time, the replay starts over without that event.

use super::{Rust, Started};
use crate::compiler::Compile as _;
use crate::interrupt::Stopper;
use crate::library::memory;
use crate::process::listener::Answers;
use crate::process::{Child, Ran};
use crate::recovery::doubt::Doubt;
use crate::recovery::ledger::Ledger;
use crate::recovery::log::{Event, Log, LoggedRun, Replay, statics};
use crate::recovery::report::Report;
use crate::session::SessionState;
use crate::variable::Id;
use pillars_ipc::{Job, Outcome, Request, Surroundings};
use pillars_jupyter::CellNumber;
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Code with doubtful values may wait for ever, as for a message whose sender was skipped. It gets this time, and a multiple
/// of what it took at first.
const PATIENCE: Duration = Duration::from_secs(3);
const SLOWER: u32 = 10;

/// The events that a replay must do without, although it needs them.
#[derive(Default)]
struct Excluded {
    runs: BTreeSet<u64>,
    drops: BTreeSet<Id>,
}

/// Why an attempt has failed.
enum Obstacle {
    Run(u64),
    Drop(Id),
    /// The process has ended between two events.
    Death,
}

/// One attempt at a replay.
struct Attempt<'a> {
    log: &'a Log,
    needed: &'a BTreeSet<u64>,
    excluded: &'a mut Excluded,
    started: &'a mut Started,
    stopper: &'a Arc<Stopper>,
    ledger: Ledger,
    /// The events that have happened in the new process.
    done: Vec<Event>,
}

impl Rust {
    /// Computes the variables again in a new process, and returns a sentence about the result. If a background thread has
    /// caused the crash, `thread` is the shared library with its code.
    pub(super) fn recover(&mut self, thread: Option<&Path>) -> Result<String, String> {
        let begin = Instant::now();
        let needed = self.log.needed_for(self.session.values().cloned().collect());

        // The thread would crash the new process too.
        let starters = thread.map(|it| self.log.starters(it, self.thread.as_deref() == thread));
        self.thread = thread.map(Path::to_owned);
        let excluded = Excluded { runs: starters.unwrap_or_default(), drops: BTreeSet::new() };
        let (ledger, done) = self.replay(&needed, excluded)?;

        let [with_effects, unwatched] = [Replay::HadEffects, Replay::Unwatched].map(|reason| {
            let runs = self.log.runs().filter(|run| needed.contains(&run.number));
            runs.filter(|run| run.replay == reason).map(|run| run.cell).collect()
        });
        let before = self.session.names();
        self.session.lose(&|id| !ledger.present.contains(id));
        self.log.events = done;
        for variable in self.session.variables.values() {
            if ledger.doubts.get(&variable.id).is_some_and(|it| matches!(it, Doubt::Skipped(_))) {
                self.session.notebook.doubt(variable, self.log.is_data(&variable.id));
            }
        }

        let ids = self.session.variables.values().map(|it| &it.id);
        let report = Report {
            back: ids.map(|id| (id.name.clone(), ledger.doubts.get(id).copied())).collect(),
            lost: &before - &self.session.names(),
            statics_may_differ: self.session.definitions.has_statics()
                && ledger.doubts.contains_key(&statics()),
            repeated: self.log.runs().map(|run| run.cell).collect(),
            with_effects,
            unwatched,
            was_interrupted: self.stopper.is_replay_interrupted(),
            took: begin.elapsed(),
        };
        Ok(report.message())
    }

    /// Makes attempts until one succeeds. Each failure rules out one more event.
    fn replay(
        &mut self,
        needed: &BTreeSet<u64>,
        mut excluded: Excluded,
    ) -> Result<(Ledger, Vec<Event>), String> {
        let Some(started) = &mut self.started else { return Ok(Default::default()) };
        self.log.note_effects(started.child.runs_with_effects());

        while !self.stopper.is_over() {
            self.stopper.starting();
            // The old process ends first, to free its memory.
            started.child.end();
            let (runner, toolchain) =
                (started.compiler.library().runner(), self.toolchain.as_ref());
            started.use_child(Child::start(
                &runner,
                memory::limit(),
                toolchain,
                &Surroundings::default(),
            )?);
            self.stopper.repeating();

            let mut attempt = Attempt {
                log: &self.log,
                needed,
                excluded: &mut excluded,
                started,
                stopper: &self.stopper,
                ledger: Ledger::default(),
                done: vec![],
            };
            let ended = attempt.all(&self.session);
            let Attempt { ledger, done, .. } = attempt;
            match ended {
                Ok(()) => return Ok((ledger, done)),
                Err(_) if self.log.note_effects(started.child.runs_with_effects()) => {}
                Err(Obstacle::Run(number)) => _ = excluded.runs.insert(number),
                Err(Obstacle::Drop(id)) => _ = excluded.drops.insert(id),
                Err(Obstacle::Death) => {
                    let latest = done.iter().rev().find_map(Event::run);
                    excluded.runs.insert(latest.ok_or("a new process ends at once")?.number);
                }
            }
        }
        Err("the kernel is shutting down".to_owned())
    }
}

impl Attempt<'_> {
    fn all(&mut self, session: &SessionState) -> Result<(), Obstacle> {
        let log = self.log;
        let allowed = log.runs().filter(|run| run.replay == Replay::WithEffects);
        self.tell(Job::AllowEffects(Some(allowed.map(|run| run.number).collect())))?;

        for event in &log.events {
            let has_happened = match event {
                Event::Run(run) => self.needed.contains(&run.number) && self.run(run)?,
                Event::Drop { id, cell, is_repeatable } => {
                    self.release(id, *cell, *is_repeatable)?
                }
                Event::Handlers => {
                    self.ledger.skipped_handlers(log);
                    false
                }
                Event::Enter(changed) => self.tell(Job::Enter(changed.clone())).map(|()| true)?,
            };
            self.done.extend(has_happened.then(|| event.clone()));
            self.check_guards()?;
        }

        // The loss of a variable ends those that are tied to it.
        let mut after = session.clone();
        after.lose(&|id| !self.ledger.present.contains(id));
        let remaining: BTreeSet<&Id> = after.values().collect();
        self.ledger.abandon(session.values().filter(|id| !remaining.contains(id)));
        self.check_guards()?;

        // The answer also shows that the process lives.
        self.tell(Job::AllowEffects(None))
    }

    /// An abandoned guard would hold its lock for ever, so it must not be made at all.
    fn check_guards(&self) -> Result<(), Obstacle> {
        let guard = self.ledger.abandoned.iter().find(|id| self.log.value(id).is_guard);
        guard.map_or(Ok(()), |id| Err(Obstacle::Run(id.at.0)))
    }

    /// Repeats a run if that is safe, and returns whether it has.
    fn run(&mut self, run: &LoggedRun) -> Result<bool, Obstacle> {
        let is_safe = matches!(run.replay, Replay::WithoutEffects | Replay::WithEffects)
            && !self.excluded.runs.contains(&run.number)
            && run.access.used.is_subset(&self.ledger.present);
        let Some(run) = is_safe.then(|| self.compiled(run)).flatten() else {
            self.ledger.skipped(run, self.log);
            return Ok(false);
        };

        let builds = self.log.quick_builds(&run.source, &run.access);
        let job = Job::Cell {
            replacements: self.started.optimiser.before_cell(&builds),
            needs: run.needs.clone(),
            library: run.library.clone(),
            origin: run.origin.clone(),
            id: None,
            again: true,
            hash_key: run.outcome.hash_key,
            defers_claims: !run.outcome.failed_claims.is_empty(),
            facts: run.facts.clone(),
        };
        let _timer = self.started.optimiser.timer();
        let limit = self.ledger.doubt_about_inputs(&run).map(|_| PATIENCE + SLOWER * run.took);
        let again = self.send(&Request { run: run.number, job }, &run.answers, limit);
        let again = again.ok_or(Obstacle::Run(run.number))?;

        // The user wants to wait no longer. Starting over would take as long again.
        if again.was_interrupted() {
            let rest = self.log.runs().map(|it| it.number).filter(|it| *it >= run.number);
            self.excluded.runs.extend(rest);
            self.ledger.skipped(&run, self.log);
            return Ok(false);
        }

        let ending =
            |it: &Outcome| (it.is_complete, it.fault.as_ref().map(|fault| fault.at.clone()));
        if ending(&again) != ending(&run.outcome) {
            return Err(Obstacle::Run(run.number));
        }
        self.ledger.repeated(&run, Doubt::about(&run, &again), self.log);
        self.ledger
            .present
            .retain(|id| again.kept.contains(&id.name) || !run.access.taken.contains(id));
        Ok(true)
    }

    /// The run with libraries that exist. The cache may have been emptied meanwhile.
    fn compiled(&self, run: &LoggedRun) -> Option<LoggedRun> {
        if run.library.exists() && run.needs.iter().all(|file| file.exists()) {
            return Some(run.clone());
        }
        let (_, entry) = self.started.compiler.compile(&run.source).ok()?;
        Some(LoggedRun { library: entry.library(), ..run.clone() })
    }

    /// Drops a value if that is safe, and returns whether it has.
    fn release(
        &mut self,
        id: &Id,
        cell: CellNumber,
        is_repeatable: bool,
    ) -> Result<bool, Obstacle> {
        if !is_repeatable || self.excluded.drops.contains(id) {
            self.ledger.abandon([id]);
        }
        if self.ledger.abandoned.contains(id) {
            self.ledger.doubt([id.clone()].into(), Doubt::Skipped(cell), self.log);
        }
        if !self.ledger.present.remove(id) {
            return Ok(false);
        }

        let limit = self.ledger.doubts.get(id).map(|_| PATIENCE);
        let ended = self.send(&Request { run: 0, job: Job::Release(vec![id.key()]) }, &[], limit);
        ended.map(|_| true).ok_or_else(|| Obstacle::Drop(id.clone()))
    }

    fn tell(&mut self, job: Job) -> Result<(), Obstacle> {
        self.send(&Request { run: 0, job }, &[], None).map(drop).ok_or(Obstacle::Death)
    }

    /// Returns `None` if the process has died, or has exceeded the limit.
    fn send(
        &mut self,
        request: &Request,
        answers: &[String],
        limit: Option<Duration>,
    ) -> Option<Outcome> {
        if self.stopper.is_over() {
            return None;
        }
        let child = &mut self.started.child;
        let _deadline = limit.map(|time| child.deadline(time));
        let ran = child
            .run(request, None, &mut Answers::again(answers), &mut || self.stopper.code_runs());
        self.stopper.code_ends();
        match ran {
            Ran::Ended(outcome) => Some(*outcome),
            Ran::Died(_) => None,
        }
    }
}
