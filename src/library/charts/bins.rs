//! The arithmetic of histograms: the edges of their ranges, and the number of values in each.
//!
//! Measured values are usually rounded, so many of them lie exactly on an edge. An edge is therefore the `f64` nearest
//! to a decimal number, as a value read from a file is. A product would not do: 3 × 0.1 is above 0.3.

use super::scale::round_step;
use super::{Axis, Bins};
use pillars_core::number::grouped;

/// About the largest number of ranges that are chosen automatically.
const CHOSEN: f64 = 60.0;

/// The largest number of ranges that a reader can ask for; more would be narrower than a pixel.
pub const MOST: usize = 1000;

/// A value that misses an edge by less than this share of a range has a rounding error, and counts as on the edge.
const SLACK: f64 = 1e-9;

/// The edges of the ranges for all these samples, each of which is sorted.
///
/// # Errors
/// If the ranges that the reader has asked for cannot be drawn on this axis.
pub fn edges(bins: &Bins, axis: &Axis, samples: &[&[f64]]) -> Result<Vec<f64>, String> {
    let given = match (bins, axis.log) {
        (Bins::Edges(edges), true) if edges[0] <= 0.0 => {
            return Err(format!(
                "Chart::bin_edges: a logarithmic axis shows only values above 0, but the first edge is {}; \
                 raise it or drop log_x()",
                edges[0]
            ));
        }
        (Bins::Edges(edges), _) => return Ok(edges.clone()),
        (Bins::Width(_), true) => {
            let advice = "give bin_edges(..) instead, or drop log_x()";
            return Err(format!(
                "Chart::bin_width: ranges on a logarithmic axis have no common width; {advice}"
            ));
        }
        (Bins::Width(width), false) => Some(*width),
        (Bins::Chosen, _) => None,
    };
    let limits = axis.limits.filter(|(low, _)| !axis.log || *low > 0.0);
    let samples = samples.iter().map(|all| limits.map_or(*all, |limits| within(all, limits)));
    let samples: Vec<&[f64]> = samples.filter(|sample| !sample.is_empty()).collect();
    let ends = samples.iter().map(|sample| (sample[0], sample[sample.len() - 1]));
    let ends = ends.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)));
    let Some((low, high)) = limits.or(ends) else { return Ok(vec![]) };

    let scaled = |value: f64| if axis.log { value.log10() } else { value };
    let (from, to) = (scaled(low), scaled(high));
    let width = given.unwrap_or_else(|| {
        let advised = samples.iter().filter_map(|sample| advised(sample, &scaled));
        chosen_width(advised.reduce(f64::min), (from, to), limits.is_some())
    });
    if to / width - from / width > MOST as f64 || from.abs().max(to.abs()) / width > 1e14 {
        return Err(format!(
            "Chart::bin_width: ranges of the width {} are too narrow for values from {} to {}, because a histogram has \
             at most {}; choose a larger width, or set x_limits",
            written(width),
            written(low),
            written(high),
            grouped(MOST)
        ));
    }
    // The divisions may round either way, so begin with spare ranges at both ends.
    let steps = (from / width).floor() as i64 - 1..=(to / width).floor() as i64 + 2;
    let edge = |step| if axis.log { power(step, width) } else { multiple(step, width) };
    let mut edges: Vec<f64> = steps.map(edge).collect();
    edges.dedup();
    let last = match limits {
        Some(_) => edges.partition_point(|edge| *edge < high),
        None => (0..edges.len()).take_while(|at| threshold(&edges, *at) <= high).count(),
    };
    edges.truncate(last + 1);
    let first = edges.partition_point(|edge| *edge <= low).saturating_sub(1);
    Ok(edges.split_off(first))
}

/// How many of the sorted values lie in each range. A range includes its lower edge. The last one also includes its
/// upper edge, unless there are larger values: it is then one range among others that are not shown.
pub fn counts(sorted: &[f64], edges: &[f64]) -> Vec<usize> {
    let [.., _, end] = *edges else { return vec![] };
    let below = |at| sorted.partition_point(|value| *value < threshold(edges, at));
    let mut below: Vec<usize> = (0..edges.len()).map(below).collect();
    let last = edges.len() - 1;
    if sorted.last().is_some_and(|largest| *largest <= end + (end - threshold(edges, last))) {
        below[last] = sorted.len();
    }
    below.array_windows().map(|[low, high]| high - low).collect()
}

/// An edge with all its digits.
pub fn written(edge: f64) -> String {
    match edge == 0.0 || (1e-4..1e15).contains(&edge.abs()) {
        true => (edge + 0.0).to_string(),
        false => format!("{edge:e}"),
    }
}

/// The `f64` nearest to the decimal number with the first `digits` digits of this one.
pub fn rounded(value: f64, digits: usize) -> f64 {
    format!("{value:.*e}", digits - 1).parse().unwrap_or(value).clamp(f64::MIN, f64::MAX)
}

/// The smallest value that counts as on an edge.
fn threshold(edges: &[f64], at: usize) -> f64 {
    let beside = edges.get(if at == 0 { 1 } else { at - 1 }).unwrap_or(&edges[at]);
    edges[at] - SLACK * (edges[at] - beside).abs().min(edges[at].abs())
}

fn within(sorted: &[f64], (low, high): (f64, f64)) -> &[f64] {
    &sorted[sorted.partition_point(|it| *it < low)..sorted.partition_point(|it| *it <= high)]
}

/// The width by the rule of Freedman and Diaconis (1981), unless the middle half of the values are all equal.
fn advised(sorted: &[f64], scaled: &dyn Fn(f64) -> f64) -> Option<f64> {
    let quartile = |share: f64| scaled(sorted[((sorted.len() - 1) as f64 * share) as usize]);
    let width = 2.0 * (quartile(0.75) - quartile(0.25)) / (sorted.len() as f64).cbrt();
    (width > 0.0).then_some(width)
}

/// A round width near the advised one, which makes neither too many ranges nor, between limits, too few.
fn chosen_width(advised: Option<f64>, (from, to): (f64, f64), is_limited: bool) -> f64 {
    let part = |count: f64| to / count - from / count;
    let width =
        advised.unwrap_or(0.0).max(part(CHOSEN)).min(part(if is_limited { 8.0 } else { 1.0 }));
    let size = from.abs().max(to.abs());
    let width = if width > 0.0 { width } else { size.max(1.0) / 10.0 };
    // The edges must differ in the digits that an `f64` has.
    round_step(width.max(size * 1e-13).clamp(1e-300, 1e307))
}

/// `count` times `width`, calculated with their decimal digits.
fn multiple(count: i64, width: f64) -> f64 {
    let text = format!("{width:e}");
    let exact = text.split_once('e').and_then(|(digits, exponent)| {
        let places = digits.split_once('.').map_or(0, |(_, behind)| behind.len()) as i32;
        let digits: i128 = digits.replace('.', "").parse().ok()?;
        let exponent = exponent.parse::<i32>().ok()? - places;
        format!("{}e{exponent}", digits * i128::from(count)).parse().ok()
    });
    exact.unwrap_or(count as f64 * width).clamp(f64::MIN, f64::MAX)
}

/// Ten to the power of `count` times `width`, with just enough digits for ranges that look equally wide.
fn power(count: i64, width: f64) -> f64 {
    let digits = (2.0 - width.log10().floor()).clamp(3.0, 15.0) as usize;
    rounded(10f64.powf(multiple(count, width)).clamp(f64::MIN_POSITIVE, f64::MAX), digits)
}
