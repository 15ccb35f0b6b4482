//! The replication that runs on this thread, through which handles reach their engine.

use super::engine::Engine;
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};

/// The limit on the model's calls at one instant of simulated time.
const MOST_CALLS: u64 = 10_000_000;

type Shared = Rc<RefCell<Engine>>;

thread_local! {
    static CURRENT: RefCell<Option<(Run, Shared)>> = const { RefCell::new(None) };
}

/// The identity of a replication, which every handle carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Run(u64);

impl Run {
    /// Gives the engine to `action` on behalf of the public function `place`. The action must
    /// neither call nor drop the reader's code.
    #[track_caller]
    #[inline(always)]
    pub fn with<T>(self, place: &str, action: impl FnOnce(&mut Engine) -> T) -> T {
        let Some(shared) = self.engine() else { foreign_handle(place) };
        let engine = &mut *shared.borrow_mut();
        engine.calls += 1;
        if engine.calls > MOST_CALLS {
            stands_still(place, engine.now);
        }
        action(engine)
    }

    /// Gives the engine to `action`, unless the replication is over or runs on another thread.
    #[inline(always)]
    pub fn if_current<T>(self, action: impl FnOnce(&mut Engine) -> T) -> Option<T> {
        Some(action(&mut self.engine()?.borrow_mut()))
    }

    #[inline]
    fn engine(self) -> Option<Shared> {
        CURRENT.with_borrow(|current| match current {
            Some((run, engine)) if *run == self => Some(Rc::clone(engine)),
            _ => None,
        })
    }

    /// Calls `drop_waits`, and counts the waits that it drops as cancelled.
    pub fn cancelling(self, drop_waits: &mut dyn FnMut()) {
        let set = |to| self.if_current(|engine| std::mem::replace(&mut engine.is_cancelling, to));
        let before = set(true);
        drop_waits();
        set(before == Some(true));
    }

    /// Reports a wait that was dropped without an `.await`, and so would silently take no time.
    pub fn never_awaited(self, place: &str) {
        let is_mistake = self.if_current(|engine| !engine.is_cancelling) == Some(true);
        assert!(
            !is_mistake || std::thread::panicking(),
            "{place}: nothing waits for this call, so it has no effect; add `.await` after it, \
             inside a process"
        );
    }
}

#[cold]
#[track_caller]
fn foreign_handle(place: &str) -> ! {
    panic!(
        "{place}: this handle belongs to another run or another thread; create it inside the \
         closure of `Simulation::run`, and use it only there"
    )
}

#[cold]
#[track_caller]
fn stands_still(place: &str, now: f64) -> ! {
    panic!(
        "{place}: the clock has stood at {now} for {MOST_CALLS} calls, so a process never lets \
         time pass; put a wait of more than 0 into its loop, as in `sim.wait(1.0).await`"
    )
}

/// Keeps an engine current. Replications nest if a process runs a simulation of its own.
pub(super) struct Entered {
    pub run: Run,
    outer: Option<(Run, Shared)>,
}

impl Entered {
    pub fn new(engine: Engine) -> Self {
        static RUNS: AtomicU64 = AtomicU64::new(0);
        let run = Run(RUNS.fetch_add(1, Ordering::Relaxed));
        Self { run, outer: CURRENT.replace(Some((run, Rc::new(RefCell::new(engine))))) }
    }
}

impl Drop for Entered {
    fn drop(&mut self) {
        // The remaining processes are dropped after the swap, so their waits find no engine.
        drop(CURRENT.replace(self.outer.take()));
    }
}
