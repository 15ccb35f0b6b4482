//! Numbers that processes share, with their time averages.

use super::current::Run;
use crate::checks::finite;

/// A number that all processes can read and change, such as a stock or a retry budget; see
/// [`Simulation::gauge`](super::Simulation::gauge). [`Statistics::mean`](super::Statistics::mean)
/// is its average over time.
///
/// ```
/// # use pillars_core::{process::Simulation, sim::Trials};
/// let measured = Simulation::run(Trials::runs(2), |sim| {
///     let stock = sim.gauge("stock", 10.0);
///     sim.spawn(async move {
///         sim.wait(3.0).await;
///         stock.change_by(-4.0);
///         sim.wait(1.0).await;
///     });
/// });
/// assert_eq!(measured.mean("stock").mean, 9.0);
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Gauge {
    pub(super) run: Run,
    pub(super) index: usize,
}

impl Gauge {
    /// Returns the present value.
    #[track_caller]
    pub fn get(self) -> f64 {
        self.run.with("Gauge::get", |engine| engine.gauges.items[self.index].value)
    }

    /// Sets the value, which must be finite.
    #[track_caller]
    pub fn set(self, value: f64) {
        finite("Gauge::set", "value", value);
        self.run.with("Gauge::set", |engine| {
            let clock = engine.clock();
            engine.gauges.items[self.index].set(clock, value);
        });
    }

    /// Adds `change` to the value. The change may be negative, and must be finite.
    #[track_caller]
    pub fn change_by(self, change: f64) {
        self.set(self.get() + finite("Gauge::change_by", "change", change));
    }
}
