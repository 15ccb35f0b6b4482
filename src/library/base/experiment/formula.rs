//! The points at which a sweep computes a formula, and its values there.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// The values of a formula, with NaN where it unwraps an error, as `theory().unwrap()` does for an
/// overloaded queue. Any other panic ends the cell, and so does this one if there is no value at all.
pub(super) fn values_of(formula: &dyn Fn(f64) -> f64, xs: &[f64]) -> Vec<f64> {
    let value = |x: &f64| {
        catch_unwind(AssertUnwindSafe(|| formula(*x))).unwrap_or_else(|panic| {
            let is_error = panic
                .downcast_ref::<String>()
                .is_some_and(|it| it.starts_with("called `Result::unwrap()`"));
            if is_error { f64::NAN } else { resume_unwind(panic) }
        })
    };
    let values: Vec<f64> = xs.iter().map(value).collect();
    if values.iter().all(|value| value.is_nan()) {
        xs.iter().map(|x| formula(*x)).collect()
    } else {
        values
    }
}

/// The values in ascending order, with further values between them for a smooth curve: at equal
/// distances, or at equal ratios if the values span a factor of 10 or more, as on a logarithmic
/// axis.
pub(super) fn refined(xs: &[f64]) -> Vec<f64> {
    // More parts would not look smoother at the resolution of a chart.
    const PARTS: u32 = 6;
    let mut knots = xs.to_vec();
    knots.sort_by(f64::total_cmp);
    knots.dedup();
    let (least, most) = (knots[0], knots[knots.len() - 1]);
    let by_ratio = least > 0.0 && most >= 10.0 * least;
    let between = |pair: &[f64]| {
        let (from, to) = (pair[0], pair[1]);
        (0..PARTS).map(move |part| match by_ratio {
            true => from * (to / from).powf(f64::from(part) / f64::from(PARTS)),
            false => from + (to - from) / f64::from(PARTS) * f64::from(part),
        })
    };
    let fine: Vec<f64> = knots.windows(2).flat_map(between).collect();
    fine.into_iter().chain(knots.last().copied()).collect()
}
