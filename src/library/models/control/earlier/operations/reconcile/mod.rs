//! Reconcile loops: controllers make objects match their desired state. They learn of changes over
//! a channel that loses, repeats and reorders events. Edge-triggered controllers act on the events,
//! level-triggered ones on the current state.
//!
//! ```
//! # use pillars_control::operations::{Controller, Reconcile};
//! # use pillars_core::sim::Trials;
//! // A hundred objects; one event in a hundred is lost; the last controller resyncs every 30 s.
//! let objects = Reconcile::new(100, 0.01).lost(0.01);
//! let trials = Trials::new(10, 5000);
//! for (controller, resync) in
//!     [(Controller::changes(), None), (Controller::values(), None), (Controller::level(), Some(30.0))]
//! {
//!     let run = resync.map_or(objects.clone(), |period| objects.clone().resync(period));
//!     println!("{:14} {}", controller.name(), run.simulate(&controller, trials).wrong);
//! }
//! ```

use pillars_core::checks::{at_least, not_negative, positive, probability};

mod controller;
mod simulate;
mod theory;

pub use controller::{Controller, Glance};
pub use simulate::{Divergence, Reconciled};

/// Objects whose desired values change at random, and the channel that notifies a controller.
///
/// The desired value of each object changes at Poisson times by a normally distributed step. Each
/// change sends an event. By default events arrive at once and are never lost. All times are in the
/// same unit, which you choose.
///
/// ```
/// # use pillars_control::{operations::Controller, operations::Reconcile};
/// # use pillars_core::sim::Trials;
/// let objects = Reconcile::new(100, 0.01).lost(0.05);
/// let resynced = objects.clone().resync(30.0);
/// // The share of the time in which an object is wrong, from a closed form.
/// let wrong = |of: &Reconcile| of.wrong(&Controller::level()).unwrap();
/// assert!(wrong(&resynced) < 0.2 * wrong(&objects));
/// ```
///
/// An earlier model, succeeded by the controller that chapter 10 writes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reconcile {
    objects: usize,
    rate: f64,
    lost: f64,
    repeated: f64,
    delay: f64,
    reorders: bool,
    resync: Option<f64>,
    spread: bool,
    work: f64,
}

impl Reconcile {
    /// This many objects, each of which changes `rate` times per unit of time.
    ///
    /// # Panics
    /// If `objects` is 0, or `rate` is not a positive number.
    #[track_caller]
    pub fn new(objects: usize, rate: f64) -> Self {
        const PLACE: &str = "Reconcile::new";
        Self {
            objects: at_least(PLACE, "objects", objects, 1),
            rate: positive(PLACE, "rate of changes of an object", rate),
            lost: 0.0,
            repeated: 0.0,
            delay: 0.0,
            reorders: false,
            resync: None,
            spread: false,
            work: 0.0,
        }
    }

    /// Sets the probability that an event is lost. The default is 0.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn lost(self, p: f64) -> Self {
        Self { lost: probability("Reconcile::lost", "probability of a loss", p), ..self }
    }

    /// Sets the probability that an event that is not lost arrives twice, with independent delays.
    /// The default is 0.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn repeated(self, p: f64) -> Self {
        Self {
            repeated: probability("Reconcile::repeated", "probability of a second copy", p),
            ..self
        }
    }

    /// Sets a constant delay of all events, which keeps them in order. The default is 0.
    ///
    /// # Panics
    /// If `delay` is negative or not a number.
    #[track_caller]
    pub fn delay(self, delay: f64) -> Self {
        let delay = not_negative("Reconcile::delay", "delay of events", delay);
        Self { delay, reorders: false, ..self }
    }

    /// Gives each event an exponential delay with this mean, so that a later event can arrive
    /// first.
    ///
    /// # Panics
    /// If `mean_delay` is not a positive number.
    #[track_caller]
    pub fn reordered(self, mean_delay: f64) -> Self {
        let delay = positive("Reconcile::reordered", "mean delay of events", mean_delay);
        Self { delay, reorders: true, ..self }
    }

    /// Adds a resync: the controller handles every object once per period. By default there is
    /// none.
    ///
    /// # Panics
    /// If `period` is not a positive number.
    #[track_caller]
    pub fn resync(self, period: f64) -> Self {
        Self { resync: Some(positive("Reconcile::resync", "period", period)), ..self }
    }

    /// Spreads the resyncs of the objects evenly over the period, instead of starting all at once.
    pub fn spread(self) -> Self {
        Self { spread: true, ..self }
    }

    /// Sets how long the controller's single worker takes for an object; others wait in the work
    /// queue. The worker reads the state at the end of this time. The default is 0.
    ///
    /// # Panics
    /// If `time` is negative or not a number.
    #[track_caller]
    pub fn work(self, time: f64) -> Self {
        Self { work: not_negative("Reconcile::work", "time of work", time), ..self }
    }

    /// The utilisation of the worker if no events are merged: events and resyncs per unit of time,
    /// multiplied by the work for each. At 1 and above, a queue without merging grows for ever.
    pub fn load(&self) -> f64 {
        let events = self.rate * (1.0 - self.lost) * (1.0 + self.repeated);
        let resyncs = self.resync.map_or(0.0, |period| 1.0 / period);
        self.objects as f64 * (events + resyncs) * self.work
    }

    /// How long a resync of all objects at once keeps the worker busy: objects × work.
    pub fn storm(&self) -> f64 {
        self.objects as f64 * self.work
    }
}
