//! The time until an update is visible at every node, as the clients' reads reveal it.
//!
//! The time runs from the update's acknowledgement to the start of the last read that misses the update. Jepsen's
//! checker for sets measures its "stable latency" in much the same way. Reads of our own would be more precise, but
//! they would change the run.

use crate::cluster::outcome::Outcome;
use crate::cluster::workload::{Misses, Spread, Workload, positions, set_misses};
use pillars_core::doubt::{Cause, Doubt};
use pillars_core::number::{grouped, label};
use pillars_core::sim::{Estimate, pooled};
use pillars_history::consistency::{Event, History};
use std::collections::{BTreeMap, BTreeSet};

/// How the updates of one run have spread.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Visibility {
    pub updates: Vec<Spread>,
    /// The index of each answered read, and the age of the oldest update that it missed, which is 0 if it missed
    /// none. Unlike the delay of an update, this age is known as soon as the read ends.
    pub lags: Vec<(usize, f64)>,
}

impl Visibility {
    /// That of a bare history, whose nodes are unknown. An update must be shown by the last read of its key.
    pub fn observed<O: Workload>(history: &History<O::Call, O::Reply>) -> Option<Self> {
        Some(Self::of(
            &O::misses(history, &[])?,
            history.events(),
            &positions(history),
            &[],
            history.len(),
        ))
    }

    /// `spans` has the positions of each operation's start and end among the `events`, and `nodes` its node, if that
    /// is known. The final reads begin at the index `finals`.
    fn of(
        keys: &[Misses],
        events: &[Event],
        spans: &[(f64, f64)],
        nodes: &[usize],
        finals: usize,
    ) -> Self {
        let between = |from: f64, to: f64| events[to as usize].at - events[from as usize].at;
        let node_count = BTreeSet::from_iter(nodes).len().max(1);
        let duration = spans[..finals].last().map_or(0.0, |last| between(spans[0].0, last.0));

        let mut found = Self::default();
        for key in keys {
            let (mut last_reads, mut client_reads) = (BTreeMap::new(), 0);
            for read in &key.reads {
                let began = spans[read.index].0;
                if read.index < finals {
                    found
                        .lags
                        .push((read.index, between(read.stale_since.unwrap_or(began), began)));
                    client_reads += usize::from(read.is_whole);
                }
                if read.is_whole {
                    last_reads.insert(nodes.get(read.index), began);
                }
            }

            // Up to this position, every node has answered a later read. A silent node has confirmed nothing.
            let confirmed = last_reads.values().copied().reduce(f64::min);
            let confirmed = confirmed.filter(|_| last_reads.len() == node_count);
            let read_interval = duration * node_count as f64 / client_reads.max(1) as f64;
            for &(operation, last_miss) in key.updates.iter().filter(|it| it.0 < finals) {
                let acknowledged = spans[operation].1;
                let delay = match (last_miss, confirmed) {
                    (None, Some(confirmed)) if acknowledged <= confirmed => 0.0,
                    (Some(miss), Some(confirmed)) if miss < confirmed => {
                        between(acknowledged, miss)
                    }
                    _ => f64::INFINITY,
                };
                let is_rarely_read = client_reads < 2 * node_count;
                found.updates.push(Spread { operation, delay, read_interval, is_rarely_read });
            }
        }
        found
    }

    /// The `p`-quantile of the delays of the updates of several runs, with its warnings.
    #[track_caller]
    pub fn quantile(place: &str, runs: &[Vec<Spread>], p: f64) -> Estimate {
        let all = Vec::from_iter(runs.iter().flatten());
        assert!(
            !all.is_empty(),
            "{place}: there is no acknowledged update to measure; send updates to a register, a key-value store, \
             a counter or a set, and select a period that has some"
        );

        let never = all.iter().filter(|it| it.delay.is_infinite()).count();
        if never > 0 {
            let sentence = format!(
                "{} of the {} updates were not visible at every node by the end, and count as infinitely late; \
                 raise `settling`, or check whether the store loses updates or leaves reads unanswered.",
                grouped(never),
                grouped(all.len())
            );
            Doubt::new(Cause::StillChanging, sentence).raise();
        }

        // If reads are much rarer than the delays that they reveal, most delays go unnoticed.
        let late = Vec::from_iter(all.iter().map(|it| it.delay).filter(|it| it.is_normal()));
        let interval = Self::resolution(runs);
        let is_coarse = interval * late.len() as f64 > 2.0 * late.iter().sum::<f64>();
        if is_coarse || 2 * all.iter().filter(|it| it.is_rarely_read).count() > all.len() {
            let sentence = format!(
                "The time until an update is visible may be much too low, because only reads reveal it, and at \
                 least {} ms pass between a node's reads of a key on average; send more reads, or use fewer `keys`.",
                label(interval, 2)
            );
            Doubt::new(Cause::Imprecise, sentence).raise();
        }

        let delays = |run: &Vec<Spread>| Vec::from_iter(run.iter().map(|it| it.delay));
        pooled::quantile(&Vec::from_iter(runs.iter().map(delays)), p)
    }

    /// The mean time between two reads of an update's key at one node.
    pub fn resolution(runs: &[Vec<Spread>]) -> f64 {
        let count = runs.iter().map(Vec::len).sum::<usize>().max(1);
        runs.iter().flatten().map(|it| it.read_interval).sum::<f64>() / count as f64
    }
}

impl<O: Workload> Outcome<O> {
    /// How the updates have spread, if the object defines that.
    #[doc(hidden)]
    #[inline(never)]
    pub fn visibility(&self) -> Option<Visibility> {
        Some(self.visibility_of(&self.misses()?))
    }

    pub(crate) fn visibility_of(&self, keys: &[Misses]) -> Visibility {
        let (history, finals) = (&self.history, self.course.0.client_attempts);
        Visibility::of(keys, history.events(), &positions(history), &self.nodes(), finals)
    }

    /// For each key, which reads have missed which updates, if the object defines that.
    pub(crate) fn misses(&self) -> Option<Vec<Misses>> {
        match self.packed_set() {
            Some((history, packed)) => Some(vec![set_misses(history, packed)]),
            None => O::misses(&self.history, &self.nodes()),
        }
    }

    fn nodes(&self) -> Vec<usize> {
        self.asked.iter().map(|it| it.node).collect()
    }
}
