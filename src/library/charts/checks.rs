//! What a chart refuses to show. These checks wait until it is shown, because they concern several settings together.

use super::scale::ROUNDING;
use super::{Axis, Chart, Ticks};

/// The last second of the year 9999, counted from 1970.
const LAST_TIME: f64 = 253_402_300_799.0;

/// # Panics
/// If the axes cannot show the values, the limits or the ranges of the histograms.
pub fn check(chart: &Chart) {
    assert!(
        !(chart.x.log && matches!(chart.x.ticks, Ticks::Names(_))),
        "Chart::log_x: the horizontal axis has the names of bars, which have no logarithm; drop log_x()"
    );
    logarithmic_limits("x", &chart.x);
    logarithmic_limits("y", &chart.y);
    if let Err(refusal) = chart.edges() {
        panic!("{refusal}");
    }
    if matches!(chart.x.ticks, Ticks::Times) {
        times(chart);
    }
}

/// The ends of an axis.
///
/// # Panics
/// If no axis can have these ends.
#[track_caller]
pub fn limits(caller: &str, low: f64, high: f64) -> (f64, f64) {
    assert!(
        (high - low).is_finite(),
        "{caller}: the limits and their distance must be finite numbers, but they are {low:?} and {high:?}"
    );
    assert!(low < high, "{caller}: {low} is not below {high}; give the smaller one first");
    assert!(
        high - low > (ROUNDING * low.abs().max(high.abs())).max(1e-300),
        "{caller}: {low:?} and {high:?} differ only by a rounding error; move them apart"
    );
    (low, high)
}

fn logarithmic_limits(name: &str, axis: &Axis) {
    if let Some((low, _)) = axis.limits.filter(|(low, _)| axis.log && *low <= 0.0) {
        panic!(
            "Chart::{name}_limits: a logarithmic axis shows only values above 0, but its lower limit is {low}; \
             raise the limit or drop log_{name}()"
        );
    }
}

fn times(chart: &Chart) {
    let values = chart.series.iter().flat_map(|series| &series.points).map(|point| point.x);
    let limits = chart.x.limits.into_iter().flat_map(|(low, high)| [low, high]);
    if let Some(time) = values.chain(limits).find(|time| time.abs() > LAST_TIME) {
        panic!(
            "Chart::time_axis: times are seconds since 1970, but {time:e} is more than 8,000 years from then; \
             divide milliseconds by 1e3, microseconds by 1e6 and nanoseconds by 1e9"
        );
    }
}
