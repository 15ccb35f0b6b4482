//! Controllers: what they do when they are notified of a change.

use std::cell::Cell;
use std::fmt;
use std::sync::Arc;

/// What a controller can see when it handles an object: the event, and the current state.
///
/// An earlier model, succeeded by the controller that chapter 10 writes.
#[derive(Debug)]
pub struct Glance {
    pub(super) told: Option<(f64, f64)>,
    pub(super) desired: f64,
    pub(super) actual: f64,
    pub(super) looked: Cell<bool>,
}

impl Glance {
    /// The desired value that the event reports, which can be out of date; `None` at a resync.
    pub fn value(&self) -> Option<f64> {
        self.told.map(|(value, _)| value)
    }

    /// How much the desired value changed according to the event; `None` at a resync.
    pub fn change(&self) -> Option<f64> {
        self.told.map(|(_, change)| change)
    }

    /// The desired value now. Each call counts as a read of the store.
    pub fn desired(&self) -> f64 {
        self.looked.set(true);
        self.desired
    }

    /// The actual value of the object now.
    pub fn actual(&self) -> f64 {
        self.actual
    }
}

/// A controller, which makes objects match their desired values.
///
/// ```
/// # use pillars_control::{operations::Controller, operations::Reconcile};
/// # use pillars_core::sim::Trials;
/// // 100 objects; one event in a hundred is lost.
/// let objects = Reconcile::new(100, 0.01).lost(0.01);
/// let run = |controller| objects.simulate(&controller, Trials::new(5, 5_000)).wrong.mean;
/// // A controller that adds up changes never recovers from a lost event.
/// assert!(run(Controller::level()) < 0.1 * run(Controller::changes()));
/// ```
///
/// An earlier model, succeeded by the controller that chapter 10 writes.
#[derive(Clone)]
pub struct Controller {
    name: String,
    pub(super) kind: Kind,
    pub(super) merges: bool,
    act: Arc<dyn Fn(&Glance) -> f64 + Send + Sync>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Changes,
    Values,
    Level,
    Custom,
}

impl Controller {
    /// Edge-triggered by changes: adds the change that an event reports. It never recovers from a
    /// lost event without a resync.
    pub fn changes() -> Self {
        let act = |seen: &Glance| match seen.change() {
            Some(change) => seen.actual() + change,
            None => seen.desired(),
        };
        Self::of("edge: changes", Kind::Changes, false, act)
    }

    /// Edge-triggered by values: sets the object to the value that an event reports, which can be
    /// out of date.
    pub fn values() -> Self {
        let act = |seen: &Glance| seen.value().unwrap_or_else(|| seen.desired());
        Self::of("edge: values", Kind::Values, false, act)
    }

    /// Level-triggered: an event only says which object to look at, and the controller sets it to
    /// its current desired value. Events for an object that is already in the work queue are
    /// merged. Kubernetes controllers work this way.
    pub fn level() -> Self {
        Self::of("level", Kind::Level, true, |seen: &Glance| seen.desired())
    }

    /// Your own controller: a function that returns the new value of the object, for example
    /// `Controller::custom("half way", |seen| (seen.actual() + seen.desired()) / 2.0)`.
    pub fn custom(name: &str, act: impl Fn(&Glance) -> f64 + Send + Sync + 'static) -> Self {
        Self::of(name, Kind::Custom, false, act)
    }

    /// Sets whether the work queue merges the events of an object that is already in it. Merging is
    /// correct only for controllers that ignore the contents of events.
    pub fn merging(self, merges: bool) -> Self {
        Self { merges, ..self }
    }

    /// The name of the controller for charts and tables.
    pub fn name(&self) -> &str {
        &self.name
    }

    #[track_caller]
    pub(super) fn act(&self, seen: &Glance) -> f64 {
        let value = (self.act)(seen);
        assert!(
            value.is_finite(),
            "Controller::custom: the controller must return a finite number, but {} returned {value}",
            self.name
        );
        value
    }

    fn of(
        name: &str,
        kind: Kind,
        merges: bool,
        act: impl Fn(&Glance) -> f64 + Send + Sync + 'static,
    ) -> Self {
        Self { name: name.to_owned(), kind, merges, act: Arc::new(act) }
    }
}

impl fmt::Debug for Controller {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}
