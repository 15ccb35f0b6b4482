//! Waiting for time to pass and for other processes, and time limits on any wait.

use super::current::Run;
use super::engine::{ProcessId, State};
use crate::sim::time::Precedence;
use std::pin::Pin;
use std::task::{Context, Poll};

/// How far a wait has come.
#[derive(Clone, Copy, Debug)]
pub(super) enum Phase {
    NotAwaited,
    /// The wait has this ticket.
    Waiting(usize),
    Over,
}

impl Phase {
    /// Cleans up after a wait that the function `place` made, and that is dropped.
    pub fn dropped(self, run: Run, place: &str) {
        match self {
            Self::NotAwaited => run.never_awaited(place),
            Self::Waiting(ticket) => _ = run.if_current(|engine| engine.discard(ticket)),
            Self::Over => {}
        }
    }
}

/// A wait for time to pass; see [`Simulation::wait`](super::Simulation::wait).
#[derive(Debug)]
#[must_use = "time passes only if you add `.await`"]
pub struct Wait {
    run: Run,
    delay: f64,
    precedence: Precedence,
    phase: Phase,
}

impl Wait {
    pub(super) fn new(run: Run, delay: f64, precedence: Precedence) -> Self {
        Self { run, delay, precedence, phase: Phase::NotAwaited }
    }

    fn place(&self) -> &'static str {
        if self.precedence == Precedence::Limit {
            "Simulation::timeout"
        } else {
            "Simulation::wait"
        }
    }

    fn is_over(&mut self) -> bool {
        self.run.with(self.place(), |engine| {
            let ticket = match self.phase {
                Phase::NotAwaited => engine.sleep(self.delay, self.precedence),
                Phase::Waiting(ticket) => ticket,
                Phase::Over => return true,
            };
            let is_over = engine.watch(ticket) == State::Done;
            self.phase = if is_over { Phase::Over } else { Phase::Waiting(ticket) };
            if is_over {
                engine.discard(ticket);
            }
            is_over
        })
    }

    fn dismiss(&mut self) {
        if let Phase::Waiting(_) = self.phase {
            self.phase.dropped(self.run, self.place());
        }
        self.phase = Phase::Over;
    }
}

impl Future for Wait {
    type Output = ();

    fn poll(self: Pin<&mut Self>, _: &mut Context) -> Poll<()> {
        if self.get_mut().is_over() { Poll::Ready(()) } else { Poll::Pending }
    }
}

impl Drop for Wait {
    fn drop(&mut self) {
        self.phase.dropped(self.run, self.place());
    }
}

/// A wait with a time limit; see [`Simulation::timeout`](super::Simulation::timeout).
#[derive(Debug)]
#[must_use = "nothing happens unless you add `.await`"]
pub struct TimeLimit<F> {
    pub(super) limit: Wait,
    pub(super) work: Option<Pin<Box<F>>>,
}

impl<F: Future> Future for TimeLimit<F> {
    type Output = Option<F::Output>;

    fn poll(self: Pin<&mut Self>, context: &mut Context) -> Poll<Self::Output> {
        let Self { limit, work } = self.get_mut();
        if let Some(running) = work
            && let Poll::Ready(result) = running.as_mut().poll(context)
        {
            limit.dismiss();
            *work = None;
            return Poll::Ready(Some(result));
        }
        if !limit.is_over() {
            return Poll::Pending;
        }
        limit.run.cancelling(&mut || *work = None);
        Poll::Ready(None)
    }
}

/// A process that has been started by [`Simulation::spawn`](super::Simulation::spawn) or
/// [`Simulation::customer`](super::Simulation::customer). `process.await` waits until it has ended
/// or has been cancelled. The process also runs if nobody waits for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Process {
    pub(super) run: Run,
    pub(super) id: ProcessId,
}

impl Process {
    /// Returns whether the process has ended or has been cancelled.
    #[track_caller]
    pub fn has_ended(self) -> bool {
        self.run.with("Process::has_ended", |engine| !engine.is_alive(self.id))
    }

    /// Ends the process now, if it has not ended: it leaves any queue and releases its servers.
    /// Processes that it has started go on.
    ///
    /// # Panics
    /// If a process cancels itself.
    #[track_caller]
    pub fn cancel(self) {
        const PLACE: &str = "Process::cancel";
        let (is_running, mut body) = self
            .run
            .with(PLACE, |engine| (engine.running == Some(self.id), engine.take_body(self.id)));
        assert!(!is_running, "{PLACE}: a process cannot cancel itself; use `return`");
        if body.is_some() {
            self.run.cancelling(&mut || body = None);
            self.run.with(PLACE, |engine| engine.end(self.id, false));
        }
    }

    /// Has the running process resumed when this one ends. Returns whether it has ended already.
    fn join(self) -> bool {
        self.run.with("Process::await", |engine| {
            let is_alive = engine.is_alive(self.id);
            if is_alive {
                engine.join(self.id);
            }
            !is_alive
        })
    }
}

impl IntoFuture for Process {
    type Output = ();
    type IntoFuture = Join;

    fn into_future(self) -> Join {
        Join(self)
    }
}

/// A wait for the end of a [`Process`].
#[derive(Debug)]
#[must_use = "nothing waits unless you add `.await`"]
pub struct Join(Process);

impl Future for Join {
    type Output = ();

    fn poll(self: Pin<&mut Self>, _: &mut Context) -> Poll<()> {
        if self.0.join() { Poll::Ready(()) } else { Poll::Pending }
    }
}

/// A wait for the first of several processes; see [`Simulation::first`](super::Simulation::first).
#[derive(Debug)]
#[must_use = "nothing waits unless you add `.await`"]
pub struct First {
    pub(super) run: Run,
    pub(super) processes: Vec<Process>,
    pub(super) phase: Phase,
}

impl Future for First {
    type Output = usize;

    fn poll(mut self: Pin<&mut Self>, _: &mut Context) -> Poll<usize> {
        self.phase = Phase::Over;
        self.processes.iter().position(|process| process.join()).map_or(Poll::Pending, Poll::Ready)
    }
}

impl Drop for First {
    fn drop(&mut self) {
        self.phase.dropped(self.run, "Simulation::first");
    }
}
