//! Moving pictures of the queueing models.

use crate::chart::QueueAnimation;
use crate::tools::process::Simulation;
use crate::work::{Balancer, Network, Queue};

/// Adds `animate` to [`Queue`], [`Balancer`] and [`Network`].
pub trait Animate {
    /// Returns an animation of the first `customers` arrivals: `queue.animate(200, 7)`. It shows
    /// replication 0 of a simulation with this seed, without a warm-up, as `observe` does. In a closed
    /// network, an arrival is a customer that leaves the first station.
    ///
    /// So few customers say little about a mean. If the model has a steady state, the same run
    /// therefore goes on unseen for up to a million arrivals, and the picture's last step draws its
    /// mean. A record is cut after 12,000 moves, of which a visit to a station makes three.
    ///
    /// # Panics
    /// If the model cannot be simulated, has more than 100 queues, or hedges its requests.
    fn animate(&self, customers: usize, seed: u64) -> QueueAnimation;
}

impl Animate for Queue {
    #[track_caller]
    fn animate(&self, customers: usize, seed: u64) -> QueueAnimation {
        QueueAnimation::of(self.recorded(customers, seed))
    }
}

impl Animate for Balancer {
    #[track_caller]
    fn animate(&self, customers: usize, seed: u64) -> QueueAnimation {
        QueueAnimation::of(self.recorded(customers, seed))
    }
}

impl Animate for Network {
    #[track_caller]
    fn animate(&self, customers: usize, seed: u64) -> QueueAnimation {
        QueueAnimation::of(self.recorded(customers, seed))
    }
}

/// Adds `animate` to [`Simulation`].
pub trait AnimateSimulation {
    /// Returns an animation of the resources of a model, for its first `customers`. It takes the
    /// model that `Simulation::run` takes, and shows replication 0 of this seed.
    ///
    /// A job is drawn while it waits for a resource or holds one. Each request of a process that
    /// works for no customer counts as a customer.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// display(Simulation::animate(100, 7, |sim| {
    ///     let server = sim.resource("server", 1);
    ///     sim.arrivals("jobs", Distribution::with_rate(0.8), async move || {
    ///         server.serve(sim.exponential("work", 1.0)).await;
    ///     });
    /// }));
    /// ```
    ///
    /// # Panics
    /// As `Simulation::run`; if the model uses no resource, or has more than 100.
    fn animate(customers: usize, seed: u64, model: impl Fn(Simulation)) -> QueueAnimation;
}

impl AnimateSimulation for Simulation {
    #[track_caller]
    fn animate(customers: usize, seed: u64, model: impl Fn(Simulation)) -> QueueAnimation {
        QueueAnimation::of(Simulation::recorded(customers, seed, &model))
    }
}
