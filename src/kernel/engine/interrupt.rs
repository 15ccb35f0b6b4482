//! Interrupts a cell. While the cell compiles, an interrupt kills the compiler. While the cell runs, a signal makes its
//! loops and waits unwind; if the cell has not stopped after a second, the child process is killed.

use parking_lot::{Condvar, Mutex, MutexGuard};
use pillars_jupyter::{CellError, Interrupter};
use pillars_unix::{Signal, children, end_group, has_group, send};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// How long a running cell may take to unwind.
const PATIENCE: Duration = Duration::from_secs(1);

/// Interrupts are ignored for this long after a replay begins. A user often interrupts a stuck cell several times, and does
/// not mean to stop the replay that restores the variables.
const AGAIN: Duration = Duration::from_secs(1);

/// How the error of a cell begins that an interrupt could not unwind.
pub const KILLED: &str = "the cell did not stop within a second, so its process was killed, with all threads of earlier cells";

/// The interrupt state, shared by the interpreter and the thread that interrupts it.
#[derive(Default)]
pub struct Stopper {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    phase: Phase,
    /// Counts cells, so that the timeout for one cell does not kill the next.
    cell: u64,
    /// Whether the running cell has been interrupted.
    interrupted: bool,
    /// Whether an interrupt must be sent to the cell's code as soon as that code runs.
    pending: bool,
    child: Option<ProcessNumber>,
    /// Processes that an interrupt does not kill: cargo, whose build the next cell needs.
    spared: Vec<u32>,
    /// The compiler's temporary folder, which is removed at shutdown.
    folder: Option<PathBuf>,
    /// The process groups of shell commands, which may still have processes in the background.
    left: Vec<u32>,
    /// When the replay of earlier cells began, if there is one.
    repeating: Option<Instant>,
    /// Whether that replay has been interrupted. This does not count as an interrupt of the cell, which has already crashed.
    is_replay_interrupted: bool,
    /// Whether the kernel is shutting down, so that no new process may start.
    is_over: bool,
}

/// Returns the current ID of the process that runs cells, or `None` if there is no such process.
pub type ProcessNumber = Box<dyn Fn() -> Option<u32> + Send>;

#[derive(Clone, Copy, Default, PartialEq)]
enum Phase {
    #[default]
    Idle,
    Compiling,
    /// A new process for cells is starting.
    Starting,
    Running,
}

impl State {
    fn child(&self) -> Option<u32> {
        self.child.as_ref().and_then(|number| number())
    }

    /// Kills the child's process group, which includes the processes that cells have spawned.
    fn kill_child(&self) {
        if let Some(child) = self.child() {
            end_group(child);
        }
    }
}

impl Stopper {
    /// Registers the child process.
    pub fn child_is(&self, child: ProcessNumber) {
        self.lock().child = Some(child);
    }

    /// Registers the compiler's temporary folder.
    pub fn folder_is(&self, folder: &Path) {
        self.lock().folder = Some(folder.to_owned());
    }

    /// Protects this process and its descendants from interrupts. They are still killed at shutdown.
    pub fn spare(&self, number: u32) {
        let mut state = self.lock();
        state.spared.retain(|number| has_group(*number));
        state.spared.push(number);
    }

    /// Whether the running cell has been interrupted.
    pub fn is_interrupted(&self) -> bool {
        self.lock().interrupted
    }

    /// Whether the replay after the running cell's crash has been interrupted.
    pub fn is_replay_interrupted(&self) -> bool {
        self.lock().is_replay_interrupted
    }

    /// Registers a shell's process group, so that its background processes are killed at shutdown.
    pub fn shell_leads(&self, leader: u32) {
        self.lock().left.push(leader);
    }

    /// Records that a new cell has started compiling.
    pub fn cell_begins(&self) {
        let mut state = self.lock();
        state.cell += 1;
        state.phase = Phase::Compiling;
        state.interrupted = false;
        state.pending = false;
        state.repeating = None;
        state.is_replay_interrupted = false;
    }

    /// Records that the cell's code has started to run, and delivers a pending interrupt.
    pub fn code_runs(self: &Arc<Self>) {
        let mut state = self.lock();
        state.phase = Phase::Running;
        if state.pending {
            self.signal(&state);
        }
    }

    /// Records that a new process is starting, for a replay or for tests. Earlier interrupts do not apply to it.
    pub fn starting(&self) {
        let mut state = self.lock();
        state.phase = Phase::Starting;
        state.pending = false;
    }

    /// Records that the new process has started, and that the replay begins.
    pub fn repeating(&self) {
        let mut state = self.lock();
        state.phase = Phase::Compiling;
        state.repeating.get_or_insert_with(Instant::now);
    }

    /// Whether the kernel is shutting down. A replay must not run then, because its cells could overwrite finished files.
    pub fn is_over(&self) -> bool {
        self.lock().is_over
    }

    /// Records that the cell's code has ended, which cancels the timeout for killing the process.
    pub fn code_ends(&self) {
        self.lock().phase = Phase::Compiling;
        self.changed.notify_all();
    }

    /// Records that the cell has ended. Returns whether it was interrupted.
    pub fn cell_ends(&self) -> bool {
        let mut state = self.lock();
        state.phase = Phase::Idle;
        // Groups that have ended are forgotten, because the system may reuse their IDs.
        state.left.retain(|leader| has_group(*leader));
        self.changed.notify_all();
        state.interrupted
    }

    fn signal(self: &Arc<Self>, state: &State) {
        let Some(child) = state.child() else { return };
        send(child, Signal::Interrupt);
        let (stopper, cell) = (self.clone(), state.cell);
        std::thread::spawn(move || stopper.lose_patience(cell));
    }

    fn lose_patience(&self, cell: u64) {
        let runs = |state: &mut State| state.cell == cell && state.phase == Phase::Running;
        let mut state = self.lock();
        self.changed.wait_while_for(&mut state, runs, PATIENCE);
        if runs(&mut state) {
            state.kill_child();
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }
}

/// Replaces a cell's error after an interrupt: the message is about the interrupt, and not about the
/// compiler or the process that was killed.
pub fn as_interrupted(error: CellError) -> CellError {
    match error.ename {
        "Crashed" => {
            let told = error.evalue.split_once("); ").map_or("", |(_, told)| told);
            let reason = format!("{KILLED}; {told}");
            CellError::new("Interrupted", reason)
        }
        // If a library was being built, the next cell continues the build.
        "CompileError" | "CommandError" | "NotReady" => {
            CellError::new("Interrupted", "the cell was interrupted before it ran")
        }
        _ => error,
    }
}

/// The handle through which the kernel interrupts cells and shuts the engine down.
pub struct Handle(pub Arc<Stopper>);

impl Interrupter for Handle {
    fn interrupt(&self) {
        let mut state = self.0.lock();
        let repeating = state.repeating.map(|since| since.elapsed());
        match state.phase {
            Phase::Idle | Phase::Starting => {}
            _ if repeating.is_some_and(|time| time < AGAIN) => {}
            phase if repeating.is_some() => {
                state.is_replay_interrupted = true;
                state.pending = true;
                // Killing the compiler would skip only one cell, so the interrupt waits for the code to run.
                if phase == Phase::Running {
                    self.0.signal(&state);
                }
            }
            Phase::Compiling => {
                state.interrupted = true;
                state.pending = true;
                let runner = state.child().into_iter();
                end_compilers(&runner.chain(state.spared.iter().copied()).collect::<Vec<_>>());
            }
            Phase::Running => {
                state.interrupted = true;
                state.pending = true;
                self.0.signal(&state);
            }
        }
    }

    fn wind_down(&self) -> bool {
        self.0.lock().is_over = true;
        self.interrupt();
        self.0.lock().child.is_some()
    }

    fn shut_down(&self) {
        let mut state = self.0.lock();
        state.is_over = true;
        state.left.drain(..).for_each(end_group);
        state.kill_child();
        end_compilers(&[]);
        if let Some(folder) = &state.folder {
            // If this fails, a later kernel removes the folder when it starts.
            let _ = std::fs::remove_dir_all(folder);
        }
    }
}

/// Kills all descendants of this process, except the processes in `keep` and their descendants.
fn end_compilers(keep: &[u32]) {
    let mut found = vec![std::process::id()];
    let mut looked_at = 0;
    // All descendants are collected before any is killed, because orphans get another parent.
    while let Some(parent) = found.get(looked_at) {
        let of_it = children(*parent).into_iter();
        found.extend(of_it.filter(|child| !keep.contains(child)).collect::<Vec<_>>());
        looked_at += 1;
    }
    found.into_iter().skip(1).for_each(|child| send(child, Signal::Kill));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn children_are_found_and_only_ours() {
        let mut child = std::process::Command::new("sleep").arg("60").spawn().unwrap();
        let found = children(std::process::id());
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(found.contains(&child.id()));
        assert!(!children(child.id()).contains(&std::process::id()));
    }
}
