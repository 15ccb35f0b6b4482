//! Axes that several charts share, so that equal values stand at equal places: in panels, and at all positions of the
//! controls of `explore`.

use super::scale::{self, Span};
use super::{Axis, Bins, Chart, Ticks, bins};
use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Makes all axes that show the same quantity cover the same values, and gives their histograms the same ranges.
/// The charts also agree on which series their legends name.
pub fn share(charts: &mut [&mut Chart]) {
    let has_free_ranges =
        |chart: &Chart| matches!(chart.bins, Bins::Chosen) && !chart.samples().is_empty();
    let limits = |chart: &Chart| chart.x.limits.map(|(low, high)| [low, high].map(f64::to_bits));
    let ranges =
        |chart: &Chart| has_free_ranges(chart).then(|| (quantity(&chart.x), limits(chart)));
    for group in groups(charts, ranges) {
        share_ranges(group);
    }
    let free = |axis: &Axis| axis.limits.is_none().then(|| quantity(axis));
    for group in groups(charts, |chart| free(&chart.x)) {
        let covers = joined(group.iter().filter_map(|chart| scale::span_across(chart)));
        group.into_iter().for_each(|chart| chart.x.covers = covers);
    }
    for group in groups(charts, |chart| free(&chart.y)) {
        let covers = joined(group.iter().filter_map(|chart| scale::span_up(chart)));
        group.into_iter().for_each(|chart| chart.y.covers = covers);
    }
    share_legends(charts);
}

/// Lists an empty series if another chart has values for it, so that one legend suits all charts.
fn share_legends(charts: &mut [&mut Chart]) {
    let all = charts.iter().flat_map(|chart| &chart.series);
    let listed: BTreeSet<String> =
        all.filter(|it| it.is_listed).map(|it| it.name.clone()).collect();
    for series in charts.iter_mut().flat_map(|chart| &mut chart.series) {
        series.is_listed = listed.contains(&series.name);
    }
}

/// What an axis shows. Axes with other labels, such as a latency and a throughput, have nothing in common.
pub(super) fn quantity(axis: &Axis) -> (String, bool, u8) {
    let ticks = match axis.ticks {
        Ticks::Numbers => 0,
        Ticks::Times => 1,
        Ticks::Names(_) => 2,
    };
    (axis.label.clone(), axis.log, ticks)
}

/// The charts with equal keys, without those that have no key or keep their own axes.
fn groups<'a, K: Ord>(
    charts: &'a mut [&mut Chart],
    key: impl Fn(&Chart) -> Option<K>,
) -> Vec<Vec<&'a mut Chart>> {
    let mut groups: BTreeMap<K, Vec<&mut Chart>> = BTreeMap::new();
    for chart in charts.iter_mut().filter(|chart| !chart.has_own_axes) {
        if let Some(key) = key(chart) {
            groups.entry(key).or_default().push(chart);
        }
    }
    groups.into_values().collect()
}

fn joined(spans: impl Iterator<Item = Span>) -> Option<Span> {
    spans.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)))
}

fn share_ranges(group: Vec<&mut Chart>) {
    let samples: Vec<&[f64]> = group.iter().flat_map(|chart| chart.samples()).collect();
    let edges = bins::edges(&Bins::Chosen, &group[0].x, &samples).unwrap_or_default();
    for chart in group.into_iter().filter(|_| edges.len() > 1) {
        chart.bins = Bins::Edges(edges.clone());
        chart.count();
    }
}

/// The charts of an output that is being made.
struct Watch {
    /// The charts to draw in place of the next ones.
    instead: VecDeque<Chart>,
    /// The charts that were drawn as they are.
    met: Vec<Chart>,
}

thread_local! {
    static WATCH: RefCell<Option<Watch>> = const { RefCell::new(None) };
}

/// Makes an output, and also returns the charts in it. They can lie within a value of any type, so they report
/// themselves when they are drawn. To change them, make the output again, with the changed charts as `instead`.
pub fn watched<T>(instead: Vec<Chart>, make: impl FnOnce() -> T) -> (T, Vec<Chart>) {
    struct Back(Option<Watch>);
    impl Drop for Back {
        fn drop(&mut self) {
            WATCH.set(self.0.take());
        }
    }
    let _back = Back(WATCH.replace(Some(Watch { instead: instead.into(), met: vec![] })));
    let made = make();
    (made, WATCH.take().map(|watch| watch.met).unwrap_or_default())
}

/// The chart to draw for this one: see [`watched`].
pub(super) fn reported(chart: &Chart) -> Cow<'_, Chart> {
    let other = WATCH.with_borrow_mut(|watch| {
        let watch = watch.as_mut()?;
        let other = watch.instead.pop_front();
        watch.met.extend(other.is_none().then(|| chart.clone()));
        other
    });
    other.map_or(Cow::Borrowed(chart), Cow::Owned)
}
