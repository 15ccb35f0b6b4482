//! The load on a service over time.

use pillars_core::arrivals::Arrivals;
use pillars_core::checks::{not_negative, positive};
use std::fmt;
use std::sync::Arc;

const CONSTANT: &str = "constant";

/// The load on a service, in requests per second, as a function of the time in seconds.
///
/// ```
/// # use pillars_control::Load;
/// let crowd = Load::spike(50.0, 400.0, 600.0, 900.0);
/// assert_eq!((crowd.at(0.0), crowd.at(600.0), crowd.at(900.0)), (50.0, 400.0, 50.0));
/// ```
#[derive(Clone)]
pub struct Load {
    name: String,
    rate: Arc<dyn Fn(f64) -> f64 + Send + Sync>,
}

impl Load {
    /// A constant load of `rate` requests per second.
    ///
    /// # Panics
    /// If `rate` is negative or not a number.
    #[track_caller]
    pub fn constant(rate: f64) -> Self {
        not_negative("Load::constant", "rate", rate);
        Self::by(CONSTANT, move |_| rate)
    }

    /// A load of `before` requests per second that changes to `after` at the time `at`, in seconds.
    ///
    /// # Panics
    /// If an argument is negative or not a number.
    #[track_caller]
    pub fn step(before: f64, after: f64, at: f64) -> Self {
        not_negative("Load::step", "rate before", before);
        not_negative("Load::step", "rate after", after);
        not_negative("Load::step", "time", at);
        Self::by("step", move |now| if now < at { before } else { after })
    }

    /// A flash crowd: `base` requests per second, and `peak` between the times `from` and `to`, in
    /// seconds.
    ///
    /// # Panics
    /// If a rate is negative or not a number, or it is not 0 <= `from` < `to`.
    #[track_caller]
    pub fn spike(base: f64, peak: f64, from: f64, to: f64) -> Self {
        const PLACE: &str = "Load::spike";
        not_negative(PLACE, "rate", base);
        not_negative(PLACE, "rate of the spike", peak);
        assert!(
            0.0 <= from && from < to && to.is_finite(),
            "{PLACE}: the spike must begin at 0 or later and end after that, but it is from {from} \
             to {to}"
        );
        Self::by("spike", move |now| if (from..to).contains(&now) { peak } else { base })
    }

    /// A daily cycle: mean (1 - swing cos(2π t / period)) requests per second, with the minimum at
    /// time 0. `mean` is in requests per second, `swing` a share of the mean from 0 to 1, `period`
    /// in seconds.
    ///
    /// # Panics
    /// If `mean` or `period` is not positive, or `swing` is not from 0 to 1.
    #[track_caller]
    pub fn diurnal(mean: f64, swing: f64, period: f64) -> Self {
        const PLACE: &str = "Load::diurnal";
        positive(PLACE, "mean rate", mean);
        positive(PLACE, "period", period);
        assert!(
            (0.0..=1.0).contains(&swing),
            "{PLACE}: the swing must be from 0 to 1 times the mean, but it is {swing}; give 0.5 for \
             half as much at night and half as much again at noon"
        );
        let turn = std::f64::consts::TAU / period;
        Self::by("diurnal", move |now| mean * (1.0 - swing * (turn * now).cos()))
    }

    /// A recorded load: one rate, in requests per second, for each `step` seconds. The last rate
    /// holds after the end.
    ///
    /// # Panics
    /// If `rates` is empty, a rate is negative or not a number, or `step` is not positive.
    #[track_caller]
    pub fn trace(step: f64, rates: &[f64]) -> Self {
        const PLACE: &str = "Load::trace";
        positive(PLACE, "step", step);
        assert!(
            !rates.is_empty(),
            "{PLACE}: the trace is empty; give at least one rate, as in &[80.0]"
        );
        rates.iter().for_each(|rate| {
            not_negative(PLACE, "rate at each time", *rate);
        });
        let rates: Vec<f64> = rates.to_vec();
        Self::by("trace", move |now| rates[((now / step) as usize).min(rates.len() - 1)])
    }

    /// A load by your own function from the time in seconds to requests per second. `name` appears
    /// in error messages.
    pub fn custom(name: &str, rate: impl Fn(f64) -> f64 + Send + Sync + 'static) -> Self {
        Self::by(name, rate)
    }

    /// The load at the time `now`, in seconds, in requests per second.
    ///
    /// # Panics
    /// If your own function returns a negative rate or NaN.
    #[track_caller]
    pub fn at(&self, now: f64) -> f64 {
        let rate = (self.rate)(now);
        assert!(
            rate >= 0.0 && rate.is_finite(),
            "Load::at: the load {} must be a number of at least 0, but at {now} s it is {rate}",
            self.name
        );
        rate
    }

    /// The rate, if the load is constant.
    #[doc(hidden)]
    pub fn constant_rate(&self) -> Option<f64> {
        (self.name == CONSTANT).then(|| self.at(0.0))
    }

    /// Poisson arrivals that follow the first `seconds` of this load, in 1,000 steps, and then begin again.
    /// `unit` is the model's unit of time in seconds, which is 0.001 for a `Scenario`.
    ///
    /// # Panics
    /// If an argument is not a positive number, or the load is 0 throughout.
    #[track_caller]
    pub fn arrivals(&self, seconds: f64, unit: f64) -> Arrivals {
        const STEPS: u32 = 1_000;
        let step = positive("Load::arrivals", "duration", seconds) / f64::from(STEPS);
        positive("Load::arrivals", "unit of time", unit);
        let period = |at| (self.at((f64::from(at) + 0.5) * step) * unit, step / unit);
        Arrivals::schedule(&(0..STEPS).map(period).collect::<Vec<_>>())
    }

    fn by(name: &str, rate: impl Fn(f64) -> f64 + Send + Sync + 'static) -> Self {
        Self { name: name.to_owned(), rate: Arc::new(rate) }
    }
}

impl fmt::Debug for Load {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}
