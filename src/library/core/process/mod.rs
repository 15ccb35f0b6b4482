//! Queueing models of your own, written as processes in the style of SimPy.
//!
//! A process is an `async` block. It waits for time to pass, for a [`Resource`] or for another
//! [`Process`], and the simulated clock jumps from one event to the next. [`Simulation::run`] runs
//! the replications and returns their [`Statistics`].
//!
//! ```
//! # use pillars_core::{process::Simulation, sim::Distribution, sim::Trials};
//! // M/M/1 at half load: the mean wait equals the mean service time.
//! let measured = Simulation::run(Trials::new(10, 10_000), |sim| {
//!     let server = sim.resource("server", 1);
//!     sim.arrivals("jobs", Distribution::with_rate(0.5), async move || {
//!         server.serve(sim.exponential("work", 1.0)).await;
//!     });
//! });
//! assert!(measured.wait("server").error_in_half_widths(1.0) < 2.0);
//! ```
//!
//! All handles are `Copy`: they are indices into the state of the replication that runs on this
//! thread. That state and the executor are not generic, so they are optimised even where a cell is
//! not.

mod current;
mod engine;
mod executor;
mod filming;
mod gauge;
mod measures;
mod resource;
mod simulation;
mod station;
mod statistics;
mod waits;
mod window;

pub use gauge::Gauge;
pub use resource::{Acquire, Held, Resource, Serve, TryAcquire, TryServe};
pub use simulation::Simulation;
pub use statistics::Statistics;
pub use waits::{First, Join, Process, TimeLimit, Wait};
