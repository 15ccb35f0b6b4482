//! Acknowledged updates that the final reads do not show.

use pillars_history::consistency::{
    CounterCall, CounterReply, FinalSums, History, SetCall, SetReply, required_members,
};
use std::collections::BTreeSet;

/// The amount by which the worst final read of a counter is wrong, and the amount of all acknowledged changes. A value
/// that is too high is as wrong as one that is too low.
pub(crate) fn lost_amount(
    history: &History<CounterCall, CounterReply>,
    settled: f64,
) -> (usize, usize) {
    let sums = FinalSums::of(history, settled);
    let finals = history.operations().iter().filter(|it| it.invoked >= settled);
    let errors = finals.filter_map(|it| match it.reply()? {
        CounterReply::Value(value) => Some(sums.distance(*value)),
        CounterReply::Added => None,
    });
    let [lost, all] = [errors.max().unwrap_or(0).min(sums.volume), sums.volume]
        .map(|amount| usize::try_from(amount).unwrap_or(usize::MAX));
    (lost, all)
}

/// The number of elements whose last change is missing from a final read of a set, and of all whose fate is certain.
pub(crate) fn lost_elements(history: &History<SetCall, SetReply>, settled: f64) -> (usize, usize) {
    let finals = history.operations().iter().filter(|it| it.invoked >= settled);
    let finals: Vec<&BTreeSet<i64>> = finals
        .filter_map(|it| if let SetReply::Elements(all) = it.reply()? { Some(all) } else { None })
        .collect();
    let required = required_members(history, settled);
    let is_lost = |(element, is_member): &(&i64, &bool)| {
        finals.iter().any(|it| it.contains(element) != **is_member)
    };
    (required.iter().filter(is_lost).count(), required.len())
}
