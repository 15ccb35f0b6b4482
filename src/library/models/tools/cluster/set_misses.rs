//! The additions and removals that the reads of a set have missed.
//!
//! Each element is judged like a register that holds "present" or "absent". A read that lacks an element misses its
//! addition, unless a later or concurrent removal explains the absence. The same holds the other way round. A read
//! with an element that nobody has added is invented, and shows no update at all.

use super::misses::{Acknowledged, Backlog, JudgedRead, Misses};
use crate::consistency::{History, SetCall, SetReply};
use pillars_core::sorting::SharedSort as _;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

#[derive(Clone, Copy)]
struct Read {
    index: usize,
    began: f64,
    ended: f64,
}

/// The operations on one element.
#[derive(Default)]
struct Element {
    /// Its removals and its additions, in the order of their starts. Without an acknowledgement, the end is infinite.
    changes: [Vec<Acknowledged>; 2],
    /// The positions of the reads of the whole set that contain it.
    seen_by: Vec<usize>,
    /// The reads of this element alone, with their answers.
    questions: Vec<(Read, bool)>,
}

pub(super) fn set_misses(history: &History<SetCall, SetReply>) -> Misses {
    let (elements, reads) = by_element(history);
    let (mut misses, mut invented) = (Misses::default(), BTreeSet::new());
    let mut stale: Vec<(f64, Range<usize>)> = vec![];
    for element in elements.values() {
        let mut judge = Judge::of(element);
        for &at in &element.seen_by {
            stale.extend(judge.observe(reads[at], true).map(|since| (since, at..at + 1)));
            invented.extend(judge.is_invented(reads[at]).then_some(at));
        }
        judge.observe_absences(&element.seen_by, &reads, &mut stale);
        for &(read, is_present) in &element.questions {
            let own_start = (is_present && judge.is_invented(read)).then_some(read.began);
            let stale_since = judge.observe(read, is_present).or(own_start);
            misses.reads.push(JudgedRead { index: read.index, stale_since, is_whole: false });
        }
        misses.updates.extend(judge.backlogs.iter().flat_map(Backlog::last_misses));
    }

    let acknowledged = |index: usize| history.operations()[index].ended;
    let first = misses.updates.iter().map(|it| acknowledged(it.0)).fold(f64::INFINITY, f64::min);
    stale.extend(invented.iter().map(|&at| (first.min(reads[at].began), at..at + 1)));
    if let Some(began) = invented.last().map(|&at| reads[at].began) {
        for (_, last) in misses.updates.iter_mut().filter(|it| acknowledged(it.0) < began) {
            *last = Some(last.map_or(began, |it| it.max(began)));
        }
    }

    let judged = reads.iter().zip(oldest_of_each(stale, reads.len()));
    misses.reads.extend(judged.map(|(read, stale_since)| JudgedRead {
        index: read.index,
        stale_since,
        is_whole: true,
    }));
    misses
}

/// The operations on each element, and the answered reads of the whole set.
fn by_element(history: &History<SetCall, SetReply>) -> (BTreeMap<i64, Element>, Vec<Read>) {
    let (mut elements, mut reads) = (BTreeMap::<i64, Element>::new(), vec![]);
    for (index, it) in history.operations().iter().enumerate().filter(|(_, it)| !it.has_failed()) {
        let read = Read { index, began: it.invoked, ended: it.ended };
        match (&it.call, it.reply()) {
            (SetCall::Add(element) | SetCall::Remove(element), reply) => {
                let kind = usize::from(matches!(it.call, SetCall::Add(_)));
                let ended = reply.map_or(f64::INFINITY, |_| it.ended);
                let change = Acknowledged { index, invoked: it.invoked, ended };
                elements.entry(*element).or_default().changes[kind].push(change);
            }
            (SetCall::Contains(element), Some(SetReply::Contained(is_present))) => {
                elements.entry(*element).or_default().questions.push((read, *is_present));
            }
            (SetCall::Read, Some(SetReply::Elements(present))) => {
                for element in present {
                    elements.entry(*element).or_default().seen_by.push(reads.len());
                }
                reads.push(read);
            }
            _ => {}
        }
    }
    (elements, reads)
}

/// For each of `count` positions, the earliest time of the ranges that contain it.
fn oldest_of_each(mut ranges: Vec<(f64, Range<usize>)>, count: usize) -> Vec<Option<f64>> {
    ranges.order_by(|a, b| a.0.total_cmp(&b.0));
    let (mut oldest, mut open) = (vec![None; count], BTreeSet::from_iter(0..count));
    for (since, range) in ranges {
        while let Some(&at) = open.range(range.clone()).next() {
            oldest[at] = Some(since);
            open.remove(&at);
        }
    }
    oldest
}

/// Judges what reads say about one element. Each array has the removals first, and then the additions.
struct Judge {
    /// The start of each change, and the latest end of it and those before it.
    versions: [Vec<(f64, f64)>; 2],
    backlogs: [Backlog; 2],
}

impl Judge {
    fn of(element: &Element) -> Self {
        let versions = element.changes.each_ref().map(|changes| {
            let mut latest = f64::NEG_INFINITY;
            let version = |change: &Acknowledged| {
                latest = latest.max(change.ended);
                (change.invoked, latest)
            };
            changes.iter().map(version).collect()
        });
        let backlogs = element.changes.each_ref().map(|changes| {
            Backlog::of(changes.iter().copied().filter(|it| it.ended.is_finite()).collect())
        });
        Self { versions, backlogs }
    }

    /// Whether nobody had tried to add the element when a read that contains it ended.
    fn is_invented(&self, read: Read) -> bool {
        self.versions[1].first().is_none_or(|(invoked, _)| *invoked > read.ended)
    }

    /// Notes what a read says, and returns the oldest acknowledgement that it has missed.
    fn observe(&mut self, read: Read, is_present: bool) -> Option<f64> {
        let versions = &self.versions[usize::from(is_present)];
        let called = versions.partition_point(|(invoked, _)| *invoked <= read.ended);
        let version = versions[..called].last().map_or(f64::NEG_INFINITY, |(_, ended)| *ended);
        self.backlogs[usize::from(!is_present)].miss_after(version, read.began)
    }

    /// Observes the reads that lack the element, and adds the stale ones to `stale`.
    ///
    /// Visiting every read for every element would take quadratic time. But reads that begin before the first
    /// addition miss nothing, and those that begin after the last removal all have the same explanation.
    fn observe_absences(
        &mut self,
        seen_by: &[usize],
        reads: &[Read],
        stale: &mut Vec<(f64, Range<usize>)>,
    ) {
        let after = |time: f64| reads.partition_point(|it| it.began <= time);
        let first = self.versions[1].first().map_or(reads.len(), |it| after(it.0));
        let alike = self.versions[0].last().map_or(0, |it| after(it.0));

        let starts = [0].into_iter().chain(seen_by.iter().map(|at| at + 1));
        for (start, end) in starts.zip(seen_by.iter().copied().chain([reads.len()])) {
            let start = start.max(first).min(end);
            let middle = alike.clamp(start, end);
            for (at, read) in (start..).zip(&reads[start..middle]) {
                stale.extend(self.observe(*read, false).map(|since| (since, at..at + 1)));
            }
            if middle < end
                && let Some(since) = self.observe(reads[end - 1], false)
            {
                stale.push((since, after(since).max(middle)..end));
            }
        }
    }
}
