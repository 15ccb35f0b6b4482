//! Progress of long computations. This module only counts steps and has no clock: the program that
//! runs a computation regularly asks for a report by [`sign`].

use std::cell::RefCell;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

/// The receiver of progress reports.
#[derive(Clone, Copy, Debug)]
pub struct Listener {
    /// Returns a new name for a task.
    pub name: fn() -> String,
    /// Takes a report, and returns whether it is shown.
    pub tell: fn(&Told) -> bool,
}

/// A progress report of a task.
#[derive(Clone, Copy, Debug)]
pub struct Told<'a> {
    /// The task's name, from [`Listener::name`].
    pub id: &'a str,
    /// What the steps are, such as "replications"; empty for a loop of the user's.
    pub label: &'static str,
    /// The number of finished steps, with a fraction for the step in progress.
    pub done: f64,
    /// The number of all steps, if it is known.
    pub total: Option<u64>,
    /// Whether the task has ended.
    pub ended: bool,
}

static LISTENER: OnceLock<Listener> = OnceLock::new();
/// Whether a report was asked for. The thread that reports resets it.
static SIGN: AtomicBool = AtomicBool::new(false);

/// Sends all reports to `listener`. Only the first call has an effect.
pub fn listen(listener: Listener) {
    let _ = LISTENER.set(listener);
}

/// Asks the running task for a report. It may be called from a signal handler.
pub fn sign() {
    SIGN.store(true, Ordering::Relaxed);
}

/// Starts a new cell: tasks of earlier cells that are kept in variables are no longer shown.
pub fn begin_cell() {
    SIGN.store(false, Ordering::Relaxed);
    OUTERMOST.set(None);
}

thread_local! {
    /// The outermost task on this thread, whose progress is shown.
    static OUTERMOST: RefCell<Option<Arc<Count>>> = const { RefCell::new(None) };
}

/// A task of several steps, which several threads may take.
#[derive(Debug)]
pub struct Task {
    own: Arc<Count>,
    /// The task of which this one is a step.
    outer: Option<Arc<Count>>,
}

#[derive(Debug)]
struct Count {
    id: String,
    label: &'static str,
    total: Option<u64>,
    done: AtomicU64,
    told: AtomicBool,
}

impl Task {
    /// Starts a task. `label` says what its steps are, and `total` is their number, if it is known.
    pub fn begin(label: &'static str, total: Option<u64>) -> Self {
        let outer = OUTERMOST.with_borrow(Clone::clone);
        // Only the outermost task is shown, so only that task needs an id.
        let id = match (&outer, LISTENER.get()) {
            (None, Some(listener)) => (listener.name)(),
            _ => String::new(),
        };
        let (done, told) = (AtomicU64::new(0), AtomicBool::new(false));
        let own = Arc::new(Count { id, label, total, done, told });
        if outer.is_none() {
            OUTERMOST.set(Some(own.clone()));
        }
        Self { own, outer }
    }

    /// Counts one more step as finished.
    pub fn step(&self) {
        let done = self.own.done.fetch_add(1, Ordering::Relaxed) + 1;
        if SIGN.load(Ordering::Relaxed) && SIGN.swap(false, Ordering::Relaxed) {
            match (&self.outer, self.own.total) {
                (None, _) => self.own.tell(0.0, false),
                (Some(outer), Some(total @ 1..)) => outer.tell(done as f64 / total as f64, false),
                (Some(outer), _) => outer.tell(0.0, false),
            }
        }
    }

    /// Returns the number of finished steps.
    pub fn done(&self) -> u64 {
        self.own.done.load(Ordering::Relaxed)
    }

    /// Returns the number of all steps, if it is known.
    pub fn total(&self) -> Option<u64> {
        self.own.total
    }
}

impl Count {
    /// Reports the progress to the listener. `part` is the completed fraction of the current step.
    fn tell(&self, part: f64, ended: bool) {
        let Some(listener) = LISTENER.get() else { return };
        let done = self.done.load(Ordering::Relaxed) as f64 + part.min(1.0);
        let Self { id, label, total, .. } = self;
        if (listener.tell)(&Told { id, label, done, total: *total, ended }) {
            self.told.store(true, Ordering::Relaxed);
        }
    }
}

impl Drop for Task {
    fn drop(&mut self) {
        if self.outer.is_some() {
            return;
        }
        OUTERMOST.with_borrow_mut(|outermost| {
            outermost.take_if(|other| Arc::ptr_eq(other, &self.own));
        });
        if self.own.told.load(Ordering::Relaxed) {
            self.own.tell(0.0, true);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_task_within_another_is_a_step_of_it() {
        let outer = Task::begin("outer", Some(2));
        let inner = Task::begin("inner", Some(2));
        assert!(inner.outer.as_ref().is_some_and(|other| Arc::ptr_eq(other, &outer.own)));
        drop((inner, outer));
        assert!(Task::begin("next", None).outer.is_none());
    }
}
