//! Makes the optimised builds that replace quick ones, when a cell runs for long enough to need them.
//!
//! Four fifths of the machine code of ABD are instances of `BTreeMap`. Optimising them takes
//! several times as long as most checks of the protocol run. So a crate that belongs to a protocol
//! first gets a *quick build*, at level 0. Other crates and the statements are always compiled
//! against that build, so no cache key depends on timing.
//!
//! | step | where |
//! |---|---|
//! | The text must allow a quick build, and so must its statics and stack frames. | `src/kernel/parse/protocol.rs`, `definitions/needs.rs` |
//! | When a cell runs long, the same source is compiled at level 3. Both builds have the same crate name, and so the same types and symbols. | this file |
//! | The engine pairs the functions of the two libraries, and writes the pairs to a file. | `src/kernel/process/functions.rs`, `src/shared/ipc/replacement.rs` |
//! | The process that runs cells loads the optimised library, and overwrites the old addresses in the vtables and import tables of all cells. | `src/library/base/runtime/builds.rs`, `src/shared/unix/redirect.rs` |
//!
//! The next call of a handler is then optimised, even in a running simulation. A call that has
//! begun stays in its build, which is why other definitions, such as a numeric loop, are optimised
//! at once. Rustc's incremental compilation is not used: it cannot help the first run, or an edit
//! that gives the crate a new name.

use crate::compiler::cache::Entry;
use crate::compiler::{Compile as _, Compiler, Needed, Source};
use crate::process::functions;
use parking_lot::Mutex;
use pillars_ipc::Replacement;
use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::{self, ThreadId};
use std::time::Duration;

/// How long a cell runs before its quick builds are optimised. A shorter cell would only lose a processor to the compiler.
const PATIENCE: Duration = Duration::from_secs(2);

/// A quick build, and what is needed to replace it.
#[derive(Clone)]
struct Job {
    quick: PathBuf,
    source: Arc<Source>,
    /// The file for the [`Replacement`].
    file: PathBuf,
}

/// Optimises the quick builds of the latest cell that has any, one at a time.
pub struct Optimiser {
    compiler: Arc<Compiler>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The jobs that have not ended.
    wanted: Vec<Job>,
    /// The thread that compiles, and the file of its job.
    working: Option<(ThreadId, PathBuf)>,
    /// Whether the work has been asked for.
    is_due: bool,
}

/// Starts the optimiser unless it is dropped in time.
pub struct Timer {
    _cancel: mpsc::Sender<()>,
}

impl Optimiser {
    pub fn new(compiler: Arc<Compiler>) -> Arc<Self> {
        Arc::new(Self { compiler, state: Mutex::default() })
    }

    /// Prepares for a cell that may run the code of these crates. Returns the files in which replacements arrive.
    pub fn before_cell(&self, crates: &[&Needed]) -> Vec<PathBuf> {
        let mut jobs: Vec<Job> = crates.iter().filter_map(|needed| self.job(needed)).collect();
        let files: Vec<PathBuf> = jobs.iter().map(|job| job.file.clone()).collect();
        if !jobs.is_empty() {
            let mut state = self.state.lock();
            // After an edit, nobody waits for the earlier version.
            if let Some((thread, _)) = state.working.take_if(|(_, file)| !files.contains(file)) {
                self.compiler.stop(thread);
            }
            jobs.retain(|job| self.announce(job));
            (state.wanted, state.is_due) = (jobs, false);
        }
        files
    }

    /// A timer to keep while the user's code runs.
    pub fn timer(self: &Arc<Self>) -> Timer {
        let (cancel, cancelled) = mpsc::channel();
        if !self.state.lock().wanted.is_empty() {
            let optimiser = self.clone();
            thread::spawn(move || {
                if cancelled.recv_timeout(PATIENCE) == Err(RecvTimeoutError::Timeout) {
                    optimiser.start();
                }
            });
        }
        Timer { _cancel: cancel }
    }

    /// Starts the work in the background.
    pub fn start(self: &Arc<Self>) {
        self.state.lock().is_due = true;
        let optimiser = self.clone();
        thread::spawn(move || optimiser.work());
    }

    fn job(&self, needed: &Needed) -> Option<Job> {
        let source = needed.optimised.clone()?;
        let file = self.compiler.folder().join(format!("{}.replacement", needed.key.text()));
        Some(Job { quick: needed.library.clone(), source, file })
    }

    /// Writes the replacement if the cache has it, and otherwise an empty file. Returns whether the job is still to do.
    fn announce(&self, job: &Job) -> bool {
        if fs::metadata(&job.file).is_ok_and(|file| file.len() > 0) {
            return false;
        }
        let Some(entry) = self.compiler.cached(&job.source) else {
            return fs::write(&job.file, "").is_ok();
        };
        job.finish(Some(entry));
        false
    }

    fn work(&self) {
        let this = thread::current().id();
        let mut state = self.state.lock();
        while state.is_due
            && state.working.is_none()
            && let Some(job) = state.wanted.first().cloned()
        {
            state.working = Some((this, job.file.clone()));
            drop(state);
            log::debug!("{} is optimised, because a cell has run for long", job.source.name);
            let compiled = self.compiler.compile(&job.source);

            state = self.state.lock();
            // A job that was stopped has not failed.
            if state.working.take_if(|(thread, _)| *thread == this).is_some() {
                job.finish(compiled.ok().map(|(_, entry)| entry));
                state.wanted.retain(|other| other.file != job.file);
            }
        }
    }
}

impl Job {
    /// Hands the optimised build over. Without one, the quick build stays, and the next long cell tries again.
    fn finish(&self, optimised: Option<Entry>) {
        let write = |entry: Entry| {
            let (quick, optimised) = (self.quick.clone(), entry.library());
            let functions = functions::interchangeable(&quick, &optimised)?;
            let beside = self.file.with_extension("new");
            fs::write(&beside, Replacement { quick, optimised, functions }.to_text()).ok()?;
            fs::rename(beside, &self.file).ok()
        };
        if optimised.and_then(write).is_none() {
            let _ = fs::remove_file(&self.file);
        }
    }
}
