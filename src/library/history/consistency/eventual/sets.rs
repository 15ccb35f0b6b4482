//! A read of a set returns only elements that a client has added.

use super::superseded::Superseded;
use super::{Crashes, EventualChecks, ReadValidity, Retention, misses, was_refused, wrong_kind};
use crate::consistency::{History, Operation, SetCall, SetReply};
use std::collections::{BTreeMap, BTreeSet};

type SetHistory = History<SetCall, SetReply>;

pub(crate) const SET: EventualChecks<SetCall, SetReply> =
    EventualChecks { validity, retention: Some(retention) };

fn validity(history: &SetHistory) -> ReadValidity {
    let mut added = BTreeSet::new();
    for (index, operation, reply) in history.calls_and_replies() {
        let invented = match (&operation.call, reply) {
            (SetCall::Add(element), None) => {
                added.insert(*element);
                None
            }
            (SetCall::Read, Some(SetReply::Elements(all))) => all.difference(&added).next(),
            (SetCall::Contains(element), Some(SetReply::Contained(is))) => {
                (*is && !added.contains(element)).then_some(element)
            }
            (_, None) | (SetCall::Add(_) | SetCall::Remove(_), Some(SetReply::Changed)) => None,
            _ => return wrong_kind(index),
        };
        if let Some(&element) = invented {
            let why = match history.called_before(index).find(|it| it.call == SetCall::Add(element))
            {
                Some(addition) => was_refused(&addition.call),
                None => format!("no client had asked to add {element}"),
            };
            return ReadValidity::Invented { operation: index, why };
        }
    }
    ReadValidity::Valid
}

/// For each element whose fate is certain at the time `settled`, whether the set must end with it.
///
/// A node may not have seen another client's update, however long ago it was acknowledged. So only the acknowledged
/// updates of one client count as ordered. All others are concurrent, and the set may let either of two opposite updates win.
pub fn required_members(history: &SetHistory, settled: f64) -> BTreeMap<i64, bool> {
    let mut updates: BTreeMap<i64, Vec<&Operation<SetCall, SetReply>>> = BTreeMap::new();
    for operation in history.before_final_reads(settled) {
        if let SetCall::Add(element) | SetCall::Remove(element) = operation.call {
            updates.entry(element).or_default().push(operation);
        }
    }

    let required = |updates: Vec<&Operation<_, _>>| {
        // For each client, whether its last acknowledged update is an addition.
        let (mut has_added, mut removers) = (BTreeMap::new(), BTreeSet::new());
        let (mut may_add, mut may_remove) = (false, false);
        for update in updates {
            let adds = matches!(update.call, SetCall::Add(_));
            if update.is_acknowledged_by(settled) {
                has_added.insert(update.process, adds);
                removers.extend((!adds).then_some(update.process));
            } else {
                (may_add, may_remove) = (may_add || adds, may_remove || !adds);
            }
        }

        // An addition is certain to win only if it follows every removal.
        let wins =
            |(client, adds): (&usize, &bool)| *adds && removers.iter().all(|it| it == client);
        if !may_remove && has_added.iter().any(wins) {
            return Some(true);
        }
        (!may_add && !has_added.is_empty() && has_added.values().all(|adds| !adds)).then_some(false)
    };
    updates.into_iter().filter_map(|(element, all)| Some((element, required(all)?))).collect()
}

fn retention(history: &SetHistory, settled: f64, crashes: Crashes) -> Retention {
    let mut required = required_members(history, settled);
    required.extend(observed_removals(history, settled, crashes).map(|element| (element, false)));

    for (read, _, reply) in history.final_replies(settled) {
        let SetReply::Elements(elements) = reply else { continue };
        if let Some((&element, &is_member)) =
            required.iter().find(|(element, is_member)| elements.contains(element) != **is_member)
        {
            let update = if is_member { SetCall::Add(element) } else { SetCall::Remove(element) };
            return Retention::Lost(read, misses(&update));
        }
    }
    if required.is_empty() { Retention::NoUpdates } else { Retention::Kept }
}

/// The elements of which each addition was removed by a client that had seen it. Each element is its own key.
fn observed_removals(
    history: &SetHistory,
    settled: f64,
    crashes: Crashes,
) -> impl Iterator<Item = i64> {
    let removal = |it: &Operation<_, _>| match it.call {
        SetCall::Remove(element) => Some(element),
        _ => None,
    };
    let removed: BTreeSet<i64> = history.before_final_reads(settled).filter_map(removal).collect();

    let mut superseded = Superseded::new(crashes);
    for (index, operation, reply) in history.events_before_final_reads(settled) {
        match (&operation.call, reply) {
            (&SetCall::Add(element), None) => superseded.calls_write(index, element, element),
            (&SetCall::Add(element), Some(_)) => superseded.sees(operation, element, index),
            (&SetCall::Remove(element), Some(_)) => {
                superseded.supersedes(index, operation, element)
            }
            (&SetCall::Contains(element), Some(SetReply::Contained(true))) => {
                superseded.reads(operation, element, element);
            }
            (SetCall::Read, Some(SetReply::Elements(all))) => {
                removed.intersection(all).for_each(|it| superseded.reads(operation, *it, *it));
            }
            _ => {}
        }
    }
    removed.into_iter().filter(move |it| superseded.successor(*it, *it).is_some())
}
