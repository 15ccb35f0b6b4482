//! Acknowledged updates that the final reads do not show.

use crate::consistency::{CounterCall, CounterReply, History, Operation, SetCall, SetReply};
use std::collections::{BTreeMap, BTreeSet};

/// The amount that the best final read of a counter misses, and the amount of all acknowledged changes.
pub(super) fn lost_amount(
    history: &History<CounterCall, CounterReply>,
    settled: f64,
) -> (usize, usize) {
    // The counter must end from `least` to `most`, because a change without an answer may have taken effect.
    let (mut least, mut most, mut added, mut taken, mut finals) = (0, 0, 0, 0, vec![]);
    for operation in history.operations().iter().filter(|it| !it.has_failed()) {
        match (operation.call, operation.reply()) {
            (CounterCall::Add(amount), Some(_)) => {
                (least, most) = (least + amount, most + amount);
                (added, taken) = (added + amount.max(0), taken - amount.min(0));
            }
            (CounterCall::Add(amount), None) => {
                (least, most) = (least + amount.min(0), most + amount.max(0))
            }
            (_, Some(CounterReply::Value(value))) if operation.invoked >= settled => {
                finals.push(*value)
            }
            _ => {}
        }
    }
    let missing = |value: &i64| (least - value).clamp(0, added) + (value - most).clamp(0, taken);
    (finals.iter().map(missing).min().unwrap_or(0) as usize, (added + taken) as usize)
}

/// The number of elements whose last change no final read of a set shows, and of all whose fate is certain.
pub(super) fn lost_elements(history: &History<SetCall, SetReply>, settled: f64) -> (usize, usize) {
    let mut changes: BTreeMap<i64, Vec<&Operation<SetCall, SetReply>>> = BTreeMap::new();
    let mut finals: Vec<&BTreeSet<i64>> = vec![];
    for operation in history.operations().iter().filter(|it| !it.has_failed()) {
        match (&operation.call, operation.reply()) {
            (SetCall::Add(element) | SetCall::Remove(element), _) => {
                changes.entry(*element).or_default().push(operation)
            }
            (_, Some(SetReply::Elements(elements))) if operation.invoked >= settled => {
                finals.push(elements)
            }
            _ => {}
        }
    }

    let (mut lost, mut all) = (0, 0);
    for (element, changes) in &changes {
        let Some(last) = changes.iter().rfind(|it| it.reply().is_some()) else { continue };
        // Either of two opposite changes may win, unless one client has made them one after the other.
        let is_overruled =
            |it: &&Operation<_, _>| it.process == last.process && it.reply().is_some();
        if changes.iter().all(|it| it.call == last.call || is_overruled(it)) {
            let is_member = matches!(last.call, SetCall::Add(_));
            lost += usize::from(
                !finals.is_empty() && finals.iter().all(|it| it.contains(element) != is_member),
            );
            all += 1;
        }
    }
    (lost, all)
}
