//! Notices that a cell has an *effect*: that it changes a file, uses a socket or starts a program. After a crash such a cell is
//! not repeated, and one that has read a file may find something else.
//!
//! An effect of a thread belongs to the run that started the thread, however late it happens.

#![cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "only Linux has the stand-ins"))]

use crate::own_files::unnoticed;
use pillars_ipc::{Message, Originals};
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, OnceLock, PoisonError};

/// The number of the current run.
static RUN: AtomicU64 = AtomicU64::new(0);
static HAS_HAPPENED: AtomicBool = AtomicBool::new(false);
static HAS_READ: AtomicBool = AtomicBool::new(false);
static HAS_DRAWN: AtomicBool = AtomicBool::new(false);

/// The process that runs cells, as opposed to its forks.
static PROCESS: AtomicU32 = AtomicU32::new(0);

/// Where the files are kept that cells change, if the run is to be undone.
static ORIGINALS: OnceLock<Originals> = OnceLock::new();

static RUNS: Mutex<Runs> = Mutex::new(Runs { reported: BTreeSet::new(), allowed: None });

struct Runs {
    /// Those whose effects the engine has been told of.
    reported: BTreeSet<u64>,
    /// During a replay, the only ones that may have effects.
    allowed: Option<Vec<u64>>,
}

/// Begins to watch all code in this process, C libraries too.
#[cfg(target_os = "linux")]
pub(crate) fn watch() {
    use crate::inputs::{self, Kind};
    use pillars_core::doubt::provenance;
    use pillars_unix::{Aspect, Effect, Observer};

    /// A thread's label has the run that has started it in its lower half. The upper half has the group of that statement
    /// for the provenance of warnings, counted from 1.
    const HALF: u32 = 32;

    fn label() -> u64 {
        let _paused = crate::allocator::paused(true);
        let is_cell = std::process::id() == PROCESS.load(Relaxed);
        let group = is_cell.then(provenance::for_new_thread).flatten();
        owner() | group.map_or(0, |it| it as u64 + 1) << HALF
    }

    fn own_label() -> Option<u64> {
        pillars_unix::thread_label().filter(|_| rayon::current_thread_index().is_none())
    }

    /// The run for which this thread works. The simulations' pool of threads serves the current one.
    fn owner() -> u64 {
        own_label().map_or(RUN.load(Relaxed), |label| label % (1 << HALF))
    }

    /// Tells the provenance of a file, under one name whichever links lead to it. The parts of a sweep keep the warning of
    /// each point themselves.
    fn trace(note: fn(&Path), path: &Path) {
        let whole = std::path::absolute(path).unwrap_or_default();
        if inputs::is_part(&whole) {
            return;
        }
        let resolve = |it: &Path| Some(it.canonicalize().ok()?.join(whole.strip_prefix(it).ok()?));
        note(&unnoticed(|| whole.ancestors().find_map(resolve)).unwrap_or(whole.clone()));
    }

    fn report(effect: Effect) {
        if crate::own_files::are_in_use() || std::process::id() != PROCESS.load(Relaxed) {
            return;
        }
        let _paused = crate::allocator::paused(true);
        match effect {
            Effect::Read(aspect, path) => {
                HAS_READ.fetch_or(owner() == RUN.load(Relaxed), Relaxed);
                match aspect {
                    Aspect::Content => {
                        trace(provenance::note_read, path);
                        inputs::note_file(Kind::Content, path);
                    }
                    Aspect::Status => inputs::note_file(Kind::Status, path),
                }
            }
            Effect::Write(path) => {
                trace(provenance::note_write, path);
                before_effect(owner(), Some(path));
            }
            Effect::Other => before_effect(owner(), None),
        }
    }

    if let Some(folder) = std::env::var_os(Originals::VARIABLE) {
        ORIGINALS.get_or_init(|| Originals(folder.into()));
    }
    PROCESS.store(std::process::id(), Relaxed);
    provenance::watch(|| ((own_label()? >> HALF) as usize).checked_sub(1));
    pillars_unix::watch_effects(Observer { report, label });
}

fn before_effect(run: u64, path: Option<&Path>) {
    HAS_HAPPENED.fetch_or(run == RUN.load(Relaxed), Relaxed);

    // The engine hears of it at once, because the process may crash before another cell ends.
    let mut runs = RUNS.lock().unwrap_or_else(PoisonError::into_inner);
    if runs.reported.insert(run) {
        crate::display::send_with_errors(&Message::Effect { run });
    }

    // A repeated cell can take another path than before. The engine then starts over without that cell.
    if runs.allowed.as_ref().is_some_and(|allowed| !allowed.contains(&run)) {
        pillars_unix::send(std::process::id(), pillars_unix::Signal::Kill);
    }

    // Without a copy, the file is still written again by a run of the sound code.
    let _ = ORIGINALS.get().map(|originals| unnoticed(|| originals.keep(path)));
}

/// Sets the number of the current run.
pub(crate) fn begin_run(run: u64) {
    RUN.store(run, Relaxed);
}

/// Makes the process end rather than let any but these runs have an effect. `None` allows all.
pub(crate) fn allow_only(runs: Option<Vec<u64>>) {
    RUNS.lock().unwrap_or_else(PoisonError::into_inner).allowed = runs;
}

/// Whether the current run has had an effect since the last call.
pub(crate) fn happened() -> bool {
    HAS_HAPPENED.swap(false, Relaxed)
}

/// Whether it has read a file since the last call.
pub(crate) fn has_read() -> bool {
    HAS_READ.swap(false, Relaxed)
}

/// Records that random bytes are drawn from the system.
#[cfg(feature = "notebook")]
pub(crate) fn draws() {
    HAS_DRAWN.store(true, Relaxed);
}

/// Whether that has happened since the last call.
pub(crate) fn has_drawn() -> bool {
    HAS_DRAWN.swap(false, Relaxed)
}
