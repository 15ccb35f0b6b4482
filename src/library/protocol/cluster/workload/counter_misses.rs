//! The additions that the reads of a counter have missed.
//!
//! A read is fresh if its value is the sum of all additions that were acknowledged before it began, and of some of
//! the others that began before it ended. A sum does not tell which additions a stale read lacks. We take them to
//! be the most recent ones, and those that other nodes acknowledged before those of the read's own node.

use super::misses::{Acknowledged, Backlog, JudgedRead, Misses, earlier, positions};
use pillars_core::sorting::SharedSort as _;
use pillars_history::consistency::{CounterCall, CounterReply, History};
use std::collections::BTreeMap;

/// The most different amounts, and the most steps, with which we search for a sum. The problem is NP-complete, so
/// beyond these limits any value between the least and the greatest sum passes.
const MOST_AMOUNTS: usize = 16;
const MOST_STEPS: usize = 2_000;

/// An addition that was not refused. Without an acknowledgement, its end is infinite.
struct Addition {
    amount: i128,
    call: Acknowledged,
}

struct Read {
    index: usize,
    began: f64,
    ended: f64,
    value: i128,
}

/// `nodes` has the node of each operation. If it is empty, all operations count as those of one node.
pub(crate) fn counter_misses(
    history: &History<CounterCall, CounterReply>,
    nodes: &[usize],
) -> Misses {
    let (mut additions, mut reads) = (vec![], vec![]);
    let positions = positions(history);
    for (index, it) in history.operations().iter().enumerate().filter(|(_, it)| !it.has_failed()) {
        let (invoked, ended) = positions[index];
        match (it.call, it.reply()) {
            (CounterCall::Add(amount), _) if amount != 0 => {
                let call = Acknowledged { index, invoked, ended };
                additions.push(Addition { amount: amount.into(), call });
            }
            (CounterCall::Read, Some(CounterReply::Value(value))) => {
                reads.push(Read { index, began: invoked, ended, value: (*value).into() });
            }
            _ => {}
        }
    }
    let mut acknowledged = Vec::from_iter(additions.iter().filter(|it| it.call.ended.is_finite()));
    acknowledged.order_by(|a, b| a.call.ended.total_cmp(&b.call.ended));

    let node_of = |index: usize| nodes.get(index).copied().unwrap_or(0);
    let mut stale_by_node: BTreeMap<usize, Vec<(usize, i128)>> = BTreeMap::new();
    for (at, shortfall) in shortfalls(&additions, &acknowledged, &reads) {
        stale_by_node.entry(node_of(reads[at].index)).or_default().push((at, shortfall));
    }

    let fresh = |it: &Read| JudgedRead { index: it.index, stale_since: None, is_whole: true };
    let mut judged = Vec::from_iter(reads.iter().map(fresh));
    let mut last_miss = vec![None::<f64>; history.len()];
    for (node, stale) in stale_by_node {
        let mut ledgers = [(1, false), (1, true), (-1, false), (-1, true)].map(|(sign, is_own)| {
            let belongs = |it: &&Addition| {
                it.amount.signum() == sign && (node_of(it.call.index) == node) == is_own
            };
            Ledger::of(acknowledged.iter().copied().filter(belongs))
        });
        for (at, shortfall) in stale {
            judged[at].stale_since = Some(blame(&mut ledgers, shortfall, reads[at].began));
        }
        for (index, miss) in ledgers.iter().flat_map(|it| it.backlog.last_misses()) {
            last_miss[index] = last_miss[index].into_iter().chain(miss).reduce(f64::max);
        }
    }

    let updates = acknowledged.iter().map(|it| (it.call.index, last_miss[it.call.index]));
    Misses { reads: judged, updates: updates.collect() }
}

/// The position of each stale read, and the amount by which its value is too low. The amount is negative if the
/// value is too high.
fn shortfalls(
    additions: &[Addition],
    acknowledged: &[&Addition],
    reads: &[Read],
) -> Vec<(usize, i128)> {
    let (mut required, mut optional) = (0, Amounts::default());
    let (mut called, mut ended, mut stale) = (0, 0, vec![]);
    for (at, read) in reads.iter().enumerate() {
        // The reads are in the order of their starts, so their ends can go back as well as forward.
        let calls = additions.partition_point(|it| it.call.invoked <= read.ended);
        additions[called.min(calls)..calls].iter().for_each(|it| optional.change(it.amount, 1));
        additions[calls..called.max(calls)].iter().for_each(|it| optional.change(it.amount, -1));
        called = calls;
        while let Some(addition) = acknowledged.get(ended).filter(|it| it.call.ended < read.began) {
            optional.change(addition.amount, -1);
            (required, ended) = (required + addition.amount, ended + 1);
        }

        let rest = read.value - required;
        if !optional.can_sum_to(rest) {
            let outside = rest.clamp(optional.least, optional.most) - rest;
            stale.push((at, if outside == 0 { 1 } else { outside }));
        }
    }
    stale
}

/// Notes the additions that a stale read has missed, and returns the oldest acknowledgement among them. The ledgers
/// have the positive additions of other nodes and of the read's own node, and then the negative ones likewise.
fn blame(ledgers: &mut [Ledger; 4], shortfall: i128, began: f64) -> f64 {
    let (mut left, mut oldest) = (shortfall.abs(), None);
    for ledger in &mut ledgers[if shortfall > 0 { 0..2 } else { 2..4 }] {
        let due = ledger.backlog.updates.partition_point(|it| it.ended < began);
        let missed = left.min(ledger.sums[due]);
        if missed > 0 {
            let first = ledger.sums.partition_point(|sum| *sum <= ledger.sums[due] - missed) - 1;
            oldest = earlier(oldest, ledger.backlog.miss_from(first, began));
            left -= missed;
        }
    }

    // No missing additions explain the value. It is invented, and so shows none of them.
    if left > 0 {
        for ledger in ledgers {
            oldest = earlier(oldest, ledger.backlog.miss_from(0, began));
        }
    }
    oldest.unwrap_or(began)
}

/// Additions of one sign, in the order of their acknowledgements.
struct Ledger {
    backlog: Backlog,
    /// For each position, the absolute sum of the additions before it.
    sums: Vec<i128>,
}

impl Ledger {
    fn of<'a>(additions: impl Iterator<Item = &'a Addition>) -> Self {
        let (mut calls, mut sums) = (vec![], vec![0]);
        for addition in additions {
            sums.push(sums[calls.len()] + addition.amount.abs());
            calls.push(addition.call);
        }
        Self { backlog: Backlog::of(calls), sums }
    }
}

/// The additions that a read may or may not include, and the least and the greatest sum of some of them.
#[derive(Default)]
struct Amounts {
    counts: BTreeMap<i128, i128>,
    least: i128,
    most: i128,
}

impl Amounts {
    fn change(&mut self, amount: i128, by: i128) {
        self.least += by * amount.min(0);
        self.most += by * amount.max(0);
        let count = self.counts.entry(amount).or_default();
        *count += by;
        if *count == 0 {
            self.counts.remove(&amount);
        }
    }

    fn can_sum_to(&self, target: i128) -> bool {
        (self.least..=self.most).contains(&target)
            && (self.counts.len() > MOST_AMOUNTS
                || has_sum(&Vec::from_iter(self.counts.clone()), target, &mut { MOST_STEPS }))
    }
}

/// Whether some of the amounts, each taken at most its count of times, sum to the target. It is also true when the
/// steps run out.
fn has_sum(amounts: &[(i128, i128)], target: i128, steps: &mut usize) -> bool {
    match *amounts {
        [] => target == 0,
        [(amount, count)] => target % amount == 0 && (0..=count).contains(&(target / amount)),
        [(amount, count), ref others @ ..] => (0..=count).any(|taken| {
            *steps = steps.saturating_sub(1);
            *steps == 0 || has_sum(others, target - taken * amount, steps)
        }),
    }
}
