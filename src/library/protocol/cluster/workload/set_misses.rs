//! The additions and removals that the reads of a set have missed.
//!
//! Each element is judged like a register that holds "present" or "absent". A read that lacks an element misses its
//! addition, unless a later or concurrent removal explains the absence. The same holds the other way round. A read
//! with an element that nobody has added is invented, and shows no update at all.

use super::misses::{Acknowledged, Backlog, JudgedRead, Misses, earlier, positions};
use crate::cluster::packed_reads::{PackedReads, Reader, SetHistory};
use pillars_history::consistency::{EventKind, SetCall, SetReply};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy)]
struct Read {
    began: f64,
    ended: f64,
}

/// Goes through the events in their order, and judges each read at its start.
pub(crate) fn set_misses(history: &SetHistory, packed: &PackedReads) -> Misses {
    let positions = positions(history);
    let mut set = Expected::of(history, &positions);
    let (mut reader, mut reads, mut last_invention) = (Reader::of(packed), vec![], None);
    for (position, event) in history.events().iter().enumerate() {
        let (index, operation) = (event.operation, &history.operations()[event.operation]);
        let read = Read { began: positions[index].0, ended: positions[index].1 };
        match (&operation.call, event.kind, operation.reply()) {
            (SetCall::Add(element) | SetCall::Remove(element), ..) => {
                set.update(*element, position)
            }
            (
                SetCall::Contains(element),
                EventKind::Invoked,
                Some(SetReply::Contained(is_present)),
            ) => {
                let own_start =
                    (*is_present && set.is_invented(*element, read)).then_some(read.began);
                let stale_since = set.observe(*element, read, *is_present).or(own_start);
                reads.push(JudgedRead { index, stale_since, is_whole: false });
            }
            (SetCall::Read, EventKind::Invoked, Some(SetReply::Elements(kept))) => {
                let (stale_since, is_invented) = set.judge(reader.elements(index, kept), read);
                last_invention = is_invented.then_some(read.began).or(last_invention);
                reads.push(JudgedRead { index, stale_since, is_whole: true });
            }
            _ => {}
        }
    }

    let backlogs = set.judges.values().flat_map(|judge| &judge.backlogs);
    let updates = backlogs.flat_map(Backlog::last_misses).map(|(index, last)| {
        let invention = last_invention.filter(|began| positions[index].1 < *began);
        (index, last.into_iter().chain(invention).reduce(f64::max))
    });
    Misses { reads, updates: updates.collect() }
}

/// What a read may return if it begins at the present position. Only its other elements need a closer look.
struct Expected {
    judges: BTreeMap<i64, Judge>,
    /// The elements whose absence the calls so far do not explain, and those whose presence they do explain.
    required: BTreeSet<i64>,
    allowed: BTreeSet<i64>,
    first_acknowledgement: f64,
}

impl Expected {
    fn of(history: &SetHistory, positions: &[(f64, f64)]) -> Self {
        let mut changes = BTreeMap::<i64, [Vec<Acknowledged>; 2]>::new();
        let mut first_acknowledgement = f64::INFINITY;
        for (index, it) in
            history.operations().iter().enumerate().filter(|(_, it)| !it.has_failed())
        {
            if let SetCall::Add(element) | SetCall::Remove(element) = it.call {
                let (kind, (invoked, ended)) =
                    (usize::from(it.call == SetCall::Add(element)), positions[index]);
                changes.entry(element).or_default()[kind].push(Acknowledged {
                    index,
                    invoked,
                    ended,
                });
                first_acknowledgement = first_acknowledgement.min(ended);
            }
        }
        let judges = changes.into_iter().map(|(element, all)| (element, Judge::of(all))).collect();
        Self { judges, required: BTreeSet::new(), allowed: BTreeSet::new(), first_acknowledgement }
    }

    /// Takes in that a change of an element has begun or ended at this position.
    fn update(&mut self, element: i64, position: usize) {
        let Some(judge) = self.judges.get(&element) else { return };
        // A read that takes longer has only more calls to explain it.
        let instant = Read { began: position as f64 + 0.5, ended: position as f64 + 0.5 };
        let is_required = judge.is_stale(instant, false);
        let is_allowed = !judge.is_invented(instant) && !judge.is_stale(instant, true);
        for (set, is_member) in [(&mut self.required, is_required), (&mut self.allowed, is_allowed)]
        {
            _ = if is_member { set.insert(element) } else { set.remove(&element) };
        }
    }

    /// The oldest acknowledgement that a read of the whole set has missed, and whether it has an invented element.
    fn judge(&mut self, elements: &BTreeSet<i64>, read: Read) -> (Option<f64>, bool) {
        let missing = self.required.difference(elements).map(|it| (*it, false));
        let surplus = elements.difference(&self.allowed).map(|it| (*it, true));
        let (mut oldest, mut is_invented) = (None, false);
        for (element, is_present) in Vec::from_iter(missing.chain(surplus)) {
            oldest = earlier(oldest, self.observe(element, read, is_present));
            is_invented |= is_present && self.is_invented(element, read);
        }
        let all = self.first_acknowledgement.min(read.began);
        (if is_invented { Some(all) } else { oldest }, is_invented)
    }

    /// Notes what a read says about an element, and returns the oldest acknowledgement that it has missed.
    fn observe(&mut self, element: i64, read: Read, is_present: bool) -> Option<f64> {
        let judge = self.judges.get_mut(&element)?;
        let version = judge.version(read, is_present);
        judge.backlogs[usize::from(!is_present)].miss_after(version, read.began)
    }

    fn is_invented(&self, element: i64, read: Read) -> bool {
        self.judges.get(&element).is_none_or(|judge| judge.is_invented(read))
    }
}

/// Judges what reads say about one element. Each array has the removals first, and then the additions.
struct Judge {
    /// The start of each change, and the latest end of it and those before it.
    versions: [Vec<(f64, f64)>; 2],
    backlogs: [Backlog; 2],
}

impl Judge {
    /// The changes are in the order of their starts. Without an acknowledgement, the end is infinite.
    fn of(changes: [Vec<Acknowledged>; 2]) -> Self {
        let versions = changes.each_ref().map(|changes| {
            let mut latest = f64::NEG_INFINITY;
            let version = |change: &Acknowledged| {
                latest = latest.max(change.ended);
                (change.invoked, latest)
            };
            changes.iter().map(version).collect()
        });
        let backlogs = changes.map(|mut changes| {
            changes.retain(|it| it.ended.is_finite());
            Backlog::of(changes)
        });
        Self { versions, backlogs }
    }

    /// Whether nobody had tried to add the element when a read that contains it ended.
    fn is_invented(&self, read: Read) -> bool {
        self.versions[1].first().is_none_or(|(invoked, _)| *invoked > read.ended)
    }

    /// Whether a read that says so would miss a change.
    fn is_stale(&self, read: Read, is_present: bool) -> bool {
        self.backlogs[usize::from(!is_present)]
            .is_missed(self.version(read, is_present), read.began)
    }

    /// The latest end of a change that can explain what a read says.
    fn version(&self, read: Read, is_present: bool) -> f64 {
        let versions = &self.versions[usize::from(is_present)];
        let called = versions.partition_point(|(invoked, _)| *invoked <= read.ended);
        versions[..called].last().map_or(f64::NEG_INFINITY, |(_, ended)| *ended)
    }
}
