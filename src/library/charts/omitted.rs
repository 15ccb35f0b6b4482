//! What a chart does not draw: values outside its limits, gaps in its lines, and doubts.

use super::scale::{ROUNDING, off_scale};
use super::{Chart, Kind, Point, Series, Ticks, infinite, logarithmic};
use crate::text::some_of;
use pillars_core::number::{digits_for, label, thousands};

/// A sentence for each of them.
pub fn sentences(chart: &Chart) -> Vec<String> {
    let gap = |series: &Series| {
        let marked = infinite::marked(chart, series);
        let missing = series.gaps.iter().filter(|gap| !gap.point.y.is_finite());
        let xs: Vec<f64> = missing.map(|gap| gap.point.x).filter(|x| !marked.contains(x)).collect();
        let own = || format!("“{}” has no finite value at {}.", series.name, some_of(&xs));
        (!xs.is_empty()).then(|| chart.why_gaps.map_or_else(own, str::to_owned))
    };
    let mut gaps: Vec<String> = chart.series.iter().filter_map(gap).collect();
    gaps.extend(chart.series.iter().filter_map(|series| infinite::sentence(chart, series)));
    gaps.dedup();
    let outside: Vec<String> =
        chart.series.iter().filter_map(|series| outside(chart, series)).collect();
    let outside =
        (!outside.is_empty()).then(|| format!("Values outside the axes: {}.", outside.join("; ")));
    let doubts = chart.doubts.iter().map(ToString::to_string);
    outside
        .into_iter()
        .chain(gaps)
        .chain(logarithmic::sentence(chart))
        .chain(hollow(chart))
        .chain(at_the_edge(chart))
        .chain(doubts)
        .collect()
}

/// Which values are unreliable.
fn hollow(chart: &Chart) -> Option<String> {
    let clause = |series: &Series| {
        let marked = series.points.iter().zip(&series.unreliable).filter(|(_, flag)| **flag);
        let xs = in_order(marked.map(|(point, _)| point.x));
        let places = match &chart.x.ticks {
            _ if xs.is_empty() => return None,
            Ticks::Names(names) if series.kind == Kind::Bars => {
                Vec::from_iter(xs.iter().map(|x| names[*x as usize].as_str())).join(", ")
            }
            _ => some_of(&xs),
        };
        Some(format!("“{}” at {places}", series.name))
    };
    let clauses = Vec::from_iter(chart.series.iter().filter_map(clause));
    (!clauses.is_empty())
        .then(|| format!("Unreliable values are drawn hollow: {}.", clauses.join("; ")))
}

/// Which unreliable values lie off the scale.
fn at_the_edge(chart: &Chart) -> Option<String> {
    let clause = |dots: &[(usize, usize)]| {
        let series = &chart.series[dots[0].0];
        let xs = in_order(dots.iter().map(|(_, at)| series.points[*at].x));
        format!("“{}” at {}", series.name, some_of(&xs))
    };
    let clauses = Vec::from_iter(off_scale(chart).chunk_by(|a, b| a.0 == b.0).map(clause));
    (!clauses.is_empty())
        .then(|| format!("Arrows mark the values that are off the scale: {}.", clauses.join("; ")))
}

fn in_order(xs: impl Iterator<Item = f64>) -> Vec<f64> {
    let mut xs = Vec::from_iter(xs);
    xs.sort_by(f64::total_cmp);
    xs
}

/// Where a series leaves the plot, as a clause.
fn outside(chart: &Chart, series: &Series) -> Option<String> {
    let ends = |limits: Option<(f64, f64)>| {
        let (low, high) = limits.unwrap_or((f64::NEG_INFINITY, f64::INFINITY));
        let slack = ROUNDING * low.abs().max(high.abs());
        (low - slack, high + slack)
    };
    // A histogram names the values outside its ranges itself, and an empty range has no bar.
    let is_histogram = series.kind == Kind::Histogram;
    let points = || series.points.iter().filter(|point| !is_histogram || point.y > 0.0);
    let ((left, right), (bottom, top)) =
        (ends(chart.x.limits.filter(|_| !is_histogram)), ends(chart.y.limits));
    let is_across = |point: &&Point| (left..=right).contains(&point.x);
    let ys = || points().filter(is_across).map(|point| point.y);
    let number = |y: f64, limit: f64| thousands(&label(y, digits_for([y, limit], 3)));

    let sides = [
        ys().reduce(f64::max)
            .filter(|y| *y > top)
            .map(|y| format!("above, up to {}", number(y, top))),
        ys().reduce(f64::min)
            .filter(|y| *y < bottom)
            .map(|y| format!("below, down to {}", number(y, bottom))),
        points().any(|point| point.x < left).then(|| "to the left".to_owned()),
        points().any(|point| point.x > right).then(|| "to the right".to_owned()),
    ];
    let sides: Vec<String> = sides.into_iter().flatten().collect();
    let amount = if ys().any(|y| (bottom..=top).contains(&y)) { "part" } else { "all" };
    (!sides.is_empty())
        .then(|| format!("{amount} of “{}” lies {}", series.name, sides.join(", and ")))
}
