//! Resources: servers with a queue, and the requests that wait for them.

use super::current::Run;
use super::engine::{Demand, State};
use super::waits::Phase;
use crate::checks::{finite, not_negative, time_limit};
use std::pin::Pin;
use std::task::{Context, Poll};

/// Identical servers with one queue, made by [`Simulation::resource`](super::Simulation::resource).
/// Requests are served by priority, and those of equal priority in their order of arrival. A
/// service is never preempted. A server that becomes free at the instant of a request is free for that
/// request, unless others are waiting; [`Simulation`](super::Simulation) has the rule for simultaneous events.
///
/// | a process that | calls | or, if it may be turned away |
/// |---|---|---|
/// | needs a server for a known time | [`serve`](Self::serve) | [`try_serve`](Self::try_serve) |
/// | keeps a server while it does other things | [`acquire`](Self::acquire) | [`try_acquire`](Self::try_acquire) |
///
/// ```
/// # use pillars_core::{process::Simulation, sim::Distribution, sim::Trials};
/// // M/M/1/3 at full load: each of the four states is equally likely, and one of them is full.
/// let measured = Simulation::run(Trials::new(10, 5_000), |sim| {
///     let server = sim.resource("server", 1).waiting_room(2);
///     sim.arrivals("jobs", Distribution::with_rate(1.0), async move || {
///         let is_served = server.try_serve(sim.exponential("work", 1.0)).await;
///         sim.record("served", is_served);
///     });
/// });
/// assert!(measured.rejected("server").error_in_half_widths(0.25) < 2.0);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Resource {
    pub(super) run: Run,
    pub(super) index: usize,
}

impl Resource {
    /// Limits the queue to `places` waiting requests, not counting those in service. A request that
    /// finds them all taken is rejected, so processes must use [`try_serve`](Self::try_serve) or
    /// [`try_acquire`](Self::try_acquire).
    #[track_caller]
    pub fn waiting_room(self, places: usize) -> Self {
        self.run.with("Resource::waiting_room", |engine| {
            engine.stations.items[self.index].room = Some(places);
        });
        self
    }

    /// Waits for a server, keeps it for `time`, and releases it: `server.serve(2.0).await`.
    ///
    /// # Panics
    /// If the time is negative or not finite, or the waiting room is limited.
    #[track_caller]
    pub fn serve(self, time: f64) -> Serve {
        self.check_unlimited("Resource::serve", "try_serve");
        Serve(self.request("Resource::serve", Some(time)))
    }

    /// Like [`serve`](Self::serve), but gives `false` if the waiting room is full or the
    /// [`patience`](TryServe::patience) runs out: `if server.try_serve(2.0).await { … }`.
    ///
    /// # Panics
    /// If the time is negative or not finite.
    #[track_caller]
    pub fn try_serve(self, time: f64) -> TryServe {
        TryServe(self.request("Resource::try_serve", Some(time)))
    }

    /// Waits for a server: `let _held = server.acquire().await;`. The server is released at the end
    /// of the variable's block, or earlier by `drop`.
    ///
    /// # Panics
    /// If the waiting room is limited.
    #[track_caller]
    pub fn acquire(self) -> Acquire {
        self.check_unlimited("Resource::acquire", "try_acquire");
        Acquire(self.request("Resource::acquire", None))
    }

    /// Like [`acquire`](Self::acquire), but gives `None` if the waiting room is full or the
    /// [`patience`](TryAcquire::patience) runs out:
    /// `if let Some(_held) = server.try_acquire().await { … }`.
    #[track_caller]
    pub fn try_acquire(self) -> TryAcquire {
        TryAcquire(self.request("Resource::try_acquire", None))
    }

    /// Returns the number of requests that are waiting now.
    #[track_caller]
    pub fn queue_length(self) -> usize {
        self.run.with("Resource::queue_length", |engine| {
            let station = &engine.stations.items[self.index];
            station.present().saturating_sub(station.servers)
        })
    }

    /// Returns the number of requests that are waiting or in service now.
    #[track_caller]
    pub fn number_in_system(self) -> usize {
        let place = "Resource::number_in_system";
        self.run.with(place, |engine| engine.stations.items[self.index].present())
    }

    #[track_caller]
    fn check_unlimited(self, place: &str, instead: &str) {
        let limited = self.run.with(place, |engine| {
            let room = engine.stations.items[self.index].room;
            room.map(|_| engine.stations.names[self.index].clone())
        });
        if let Some(name) = limited {
            panic!(
                "{place}: {name:?} has a limited waiting room and may reject this request; use \
                 `{instead}`, which tells whether it did"
            );
        }
    }

    #[track_caller]
    fn request(self, place: &'static str, service: Option<f64>) -> Request {
        if let Some(time) = service {
            not_negative(place, "service time", time);
        }
        let patience = f64::INFINITY;
        let demand = Demand { station: self.index, priority: 0.0, patience, service };
        Request { run: self.run, place, demand, phase: Phase::NotAwaited }
    }
}

/// What the four kinds of request have in common.
#[derive(Debug)]
struct Request {
    run: Run,
    place: &'static str,
    demand: Demand,
    phase: Phase,
}

/// How a request has ended.
enum Answer {
    Served,
    Acquired(Held),
    Refused,
}

impl Request {
    fn poll(&mut self) -> Poll<Answer> {
        let Self { run, place, demand, .. } = *self;
        run.with(place, |engine| {
            let ticket = match self.phase {
                Phase::NotAwaited => engine.request(demand),
                Phase::Waiting(ticket) => ticket,
                Phase::Over => panic!("{place}: this request has ended; make a new one"),
            };
            self.phase = Phase::Over;
            let answer = match engine.watch(ticket) {
                State::Done => Answer::Served,
                State::Refused => Answer::Refused,
                State::Holding => {
                    let held = Held { run, ticket, station: demand.station, step: engine.steps };
                    return Poll::Ready(Answer::Acquired(held));
                }
                State::Sleeping | State::Arriving | State::Queued(_) | State::Serving => {
                    self.phase = Phase::Waiting(ticket);
                    return Poll::Pending;
                }
            };
            engine.discard(ticket);
            Poll::Ready(answer)
        })
    }

    /// Polls a request whose caller has no way to handle a refusal.
    fn poll_unrefused(&mut self) -> Poll<Answer> {
        let answer = self.poll();
        assert!(
            !matches!(answer, Poll::Ready(Answer::Refused)),
            "{}: the waiting room was limited after this request was made; call `waiting_room` \
             where the resource is created",
            self.place
        );
        answer
    }
}

impl Drop for Request {
    fn drop(&mut self) {
        self.phase.dropped(self.run, self.place);
    }
}

/// A server that a process has acquired. Dropping this value releases the server.
#[derive(Debug)]
#[must_use = "the server is released at once unless you keep this in a variable, such as `_held`"]
pub struct Held {
    run: Run,
    ticket: usize,
    station: usize,
    /// The step of the engine in which the process got the server.
    step: u64,
}

impl Drop for Held {
    fn drop(&mut self) {
        self.run.if_current(|engine| {
            let station = &mut engine.stations.items[self.station];
            station.was_dropped_at_once |= engine.steps == self.step;
            station.was_kept |= engine.steps != self.step;
            engine.discard(self.ticket);
        });
    }
}

macro_rules! request {
    ($(#[$doc:meta])* $name:ident -> $output:ty, $poll:ident, $result:expr) => {
        $(#[$doc])*
        #[derive(Debug)]
        #[must_use = "the request is made only if you add `.await`"]
        pub struct $name(Request);

        impl $name {
            /// Sets the priority, which is 0 by default. Lower numbers are served first. With the
            /// service time as the priority, the shortest job goes first.
            ///
            /// # Panics
            /// If the priority is not finite.
            #[track_caller]
            pub fn priority(mut self, priority: impl Into<f64>) -> Self {
                self.0.demand.priority = finite(self.0.place, "priority", priority.into());
                self
            }
        }

        impl Future for $name {
            type Output = $output;

            fn poll(mut self: Pin<&mut Self>, _: &mut Context) -> Poll<$output> {
                self.0.$poll().map($result)
            }
        }
    };
}

request! {
    /// A request for a service; see [`Resource::serve`].
    Serve -> (), poll_unrefused, drop
}

request! {
    /// A request for a service that may be turned away; see [`Resource::try_serve`].
    TryServe -> bool, poll, |answer| matches!(answer, Answer::Served)
}

request! {
    /// A request for a server; see [`Resource::acquire`].
    Acquire -> Held, poll_unrefused, |answer| match answer {
        Answer::Acquired(held) => held,
        Answer::Served | Answer::Refused => unreachable!("a server is acquired or refused"),
    }
}

request! {
    /// A request for a server that may be turned away; see [`Resource::try_acquire`].
    TryAcquire -> Option<Held>, poll, |answer| match answer {
        Answer::Acquired(held) => Some(held),
        Answer::Served | Answer::Refused => None,
    }
}

impl TryServe {
    /// Leaves the queue (reneges) if the service has not begun within `time`. A service that has
    /// begun is completed.
    ///
    /// # Panics
    /// If the time is negative or not a number.
    #[track_caller]
    pub fn patience(mut self, time: f64) -> Self {
        self.0.demand.patience = time_limit(self.0.place, "patience", time);
        self
    }
}

impl TryAcquire {
    /// Leaves the queue (reneges) if no server has become free within `time`.
    ///
    /// # Panics
    /// If the time is negative or not a number.
    #[track_caller]
    pub fn patience(mut self, time: f64) -> Self {
        self.0.demand.patience = time_limit(self.0.place, "patience", time);
        self
    }
}
