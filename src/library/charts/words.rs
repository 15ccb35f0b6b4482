//! Describes a chart in words, for screen readers and where only text can be shown.

use super::scale::ROUNDING;
use super::times::moment;
use super::{Chart, Kind, Sample, Series, Ticks, bins, omitted};
use pillars_core::number::{digits_for, grouped, label};

/// The largest number of bars that are listed with their values.
const MANY: usize = 12;

/// Describes the chart in one line: the title, the axes, and the end points and trend of each series.
pub fn describe(chart: &Chart) -> String {
    format!("Chart: {}.{}", chart.title, content(chart)).replace('\n', " ")
}

/// The sentences that follow the title, each after a space.
pub fn content(chart: &Chart) -> String {
    let mut words = String::new();
    let axis = |label: &str, log: bool| match (label.is_empty(), log) {
        (true, _) => None,
        (false, true) => Some(format!("{label} (logarithmic)")),
        (false, false) => Some(label.to_owned()),
    };
    let (x, y) = (axis(&chart.x.label, chart.x.log), axis(&chart.y.label, chart.y.log));
    if let (Some(x), Some(y)) = (x, y) {
        words += &format!(" Across: {x}. Up: {y}.");
    }
    words.extend(chart.periods.iter().map(|period| period.words()));
    if chart.series.is_empty() {
        words += " It has no series yet.";
    }
    for series in &chart.series {
        words += &format!(" {}.", sentence(series, &chart.x.ticks));
    }
    words.extend(omitted::sentences(chart).iter().map(|sentence| format!(" {sentence}")));
    words
}

/// An edge of a histogram's range. It is not rounded, because a count is only true for the exact edges.
pub fn edge(edge: f64, ticks: &Ticks) -> String {
    if matches!(ticks, Ticks::Times) { moment(edge) } else { bins::written(edge) }
}

/// Describes a histogram: how many values its bars hold and where, and its tallest bar.
fn histogram(series: &Series, sample: &Sample, ticks: &Ticks) -> String {
    let counts: Vec<usize> = series.points.iter().map(|bar| bar.y as usize).collect();
    let edge = |at: usize| edge(sample.edges[at], ticks);
    let values =
        |count: usize| format!("{} value{}", grouped(count), if count == 1 { "" } else { "s" });
    let (name, outside) = (&series.name, values(sample.outside));
    let is_filled = |count: &usize| *count > 0;
    let (Some(first), Some(last)) =
        (counts.iter().position(is_filled), counts.iter().rposition(is_filled))
    else {
        return match sample.outside {
            0 => format!("“{name}” without values"),
            _ => format!("Histogram “{name}” without bars, and with {outside} outside its ranges"),
        };
    };
    let held = values(counts.iter().sum());
    let mut words =
        format!("Histogram “{name}” of {held} from {} to {}", edge(first), edge(last + 1));
    if sample.outside > 0 {
        words += &format!(", and {outside} outside its ranges");
    }
    let most = counts.iter().copied().max().unwrap_or(0);
    let tallest: Vec<usize> = (0..counts.len()).filter(|at| counts[*at] == most).collect();
    let (most, range) =
        (grouped(most), format!("from {} to {}", edge(tallest[0]), edge(tallest[0] + 1)));
    match tallest.len() {
        1 => format!("{words}; the tallest bar has {most}, {range}"),
        count => format!("{words}; each of the {count} tallest bars has {most}, the first {range}"),
    }
}

/// Describes measured values: how many there are, and their range.
fn measured(series: &Series, names: &Ticks) -> String {
    let (name, points) = (&series.name, &series.points);
    let bars = points.iter().filter(|_| series.kind == Kind::Bars);
    let digits = digits_for(bars.map(|point| point.y), 3);
    let number = |value: f64| label(value, digits);
    if let (Kind::Bars, Ticks::Names(names)) = (series.kind, names) {
        let bars = names.iter().zip(points).take(MANY);
        let bars: Vec<String> =
            bars.map(|(name, point)| format!("{name} {}", number(point.y))).collect();
        let more = if points.len() > MANY { ", and others" } else { "" };
        return format!("Bars “{name}”: {}{more}", bars.join(", "));
    }
    let ends = |of: &dyn Fn(&super::Point) -> f64| {
        let values = points.iter().map(of);
        let low = values.clone().fold(f64::INFINITY, f64::min);
        (number(low), number(values.fold(f64::NEG_INFINITY, f64::max)))
    };
    if points.is_empty() {
        return format!("“{name}” without values");
    }
    let ((mut left, mut right), (low, high)) = (ends(&|point| point.x), ends(&|point| point.y));
    if matches!(names, Ticks::Times) {
        let times = points.iter().map(|point| point.x);
        left = moment(times.clone().fold(f64::INFINITY, f64::min));
        right = moment(times.fold(f64::NEG_INFINITY, f64::max));
    }
    let count = grouped(points.len());
    format!("{count} dots “{name}” from {left} to {right}, between {low} and {high}")
}

fn sentence(series: &Series, names: &Ticks) -> String {
    if let Some(sample) = &series.sample {
        return histogram(series, sample, names);
    }
    let what = match series.kind {
        Kind::Line => "Line",
        Kind::Steps => "Distribution",
        Kind::Dots => "Dots with error bars",
        Kind::Area(_) => "Area",
        Kind::Band => "Middle of the band",
        Kind::Scatter | Kind::Histogram | Kind::Bars => return measured(series, names),
    };
    let name = &series.name;
    let mut points = series.points.clone();
    if let Kind::Area(_) = series.kind {
        points.iter_mut().for_each(|point| point.y = 2.0 * point.bar);
    }
    points.sort_by(|a, b| a.x.total_cmp(&b.x));
    let (Some(first), Some(last)) = (points.first(), points.last()) else {
        return format!("{what} “{name}” without points");
    };
    let ys = points.iter().map(|point| point.y);
    let (low, high) =
        (ys.clone().fold(f64::INFINITY, f64::min), ys.fold(f64::NEG_INFINITY, f64::max));
    let number = |value: f64| label(value, digits_for([first.y, last.y, low, high], 3));
    let place = |x: f64| {
        if matches!(names, Ticks::Times) {
            moment(x)
        } else {
            label(x, digits_for([first.x, last.x], 3))
        }
    };
    if points.len() == 1 {
        return format!("{what} “{name}”: {} at {}", number(first.y), place(first.x));
    }
    let step = |(from, to): (f64, f64)| {
        let is_rounding = (to - from).abs() <= ROUNDING * from.abs().max(to.abs());
        if is_rounding { 0.0 } else { to - from }
    };
    let steps: Vec<f64> = points.array_windows().map(|[from, to]| step((from.y, to.y))).collect();
    if steps.iter().all(|step| *step == 0.0) {
        let (y, from, to) = (number(first.y), place(first.x), place(last.x));
        return format!("{what} “{name}”: {y} from {from} to {to}");
    }
    let way = if steps.iter().all(|step| *step >= 0.0) {
        "rises"
    } else if steps.iter().all(|step| *step <= 0.0) {
        "falls"
    } else {
        "goes"
    };
    let mut text = format!(
        "{what} “{name}” {way} from {} at {} to {} at {}",
        number(first.y),
        place(first.x),
        number(last.y),
        place(last.x)
    );
    if way == "goes" {
        text += &format!(", between {} and {}", number(low), number(high));
    }
    text
}
