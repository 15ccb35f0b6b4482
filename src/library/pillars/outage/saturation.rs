//! Compares the work before a fault with the work during the outage, and says which node is saturated, and by what.

use super::faults::named;
use super::subject::Subject;
use super::words::{listed, rate, whole_percent};
use crate::experiment::OverTime;
use crate::experiment::over_time::{Kind, Load};
use pillars_core::number::short;
use pillars_core::traffic::{Occupancy, Traffic};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// A saturated node or disk is busy for at least this share of the time.
const BUSY: f64 = 0.9;
/// The syncs that wait for a saturated disk.
const WAITING: f64 = 10.0;

/// A kind of job is to blame only if it needs this much more of the node's time than before. The largest such kinds are
/// named, until they explain the second share of the rise.
const RISE: f64 = 0.05;
const EXPLAINED: f64 = 0.7;
const MOST_KINDS: usize = 3;

/// A rate has risen if it is so many standard deviations higher, and a cost if it is higher by this factor.
const DEVIATIONS: f64 = 3.0;
const COSTLIER: f64 = 1.5;
/// Without a saturated node, a kind of message stands out if its rate has risen by this factor.
const STRIKING: f64 = 3.0;

/// The periods that are compared.
#[derive(Clone)]
pub struct Periods {
    pub before: Range<f64>,
    pub late: Range<f64>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Bottleneck {
    Node(usize),
    Disk(usize),
}

impl Bottleneck {
    /// What is saturated late in a run. Of several nodes, it is the one whose offered load has risen most.
    pub fn of(run: &Traffic, Periods { before, late }: &Periods) -> Option<Self> {
        let rise = |node: &usize| {
            let own = run.profile.iter().flatten().filter(|it| it.node == *node);
            own.map(|it| it.offered.mean(late) - it.offered.mean(before)).sum::<f64>()
        };
        let busy =
            (0..run.occupancy.len()).filter(|node| run.occupancy[*node].busy.mean(late) >= BUSY);
        let node = busy.filter(|it| rise(it) >= RISE).max_by(|a, b| rise(a).total_cmp(&rise(b)));

        let is_backed_up = |disk: &Occupancy| {
            let waiting = disk.waiting.mean(late);
            disk.busy.mean(late) >= BUSY
                && waiting > WAITING.max(STRIKING * disk.waiting.mean(before))
        };
        node.map(Self::Node).or_else(|| run.disks.iter().position(is_backed_up).map(Self::Disk))
    }

    pub const fn node(self) -> usize {
        let (Self::Node(node) | Self::Disk(node)) = self;
        node
    }
}

/// The load of some runs in both periods.
pub struct Comparison<'a> {
    subject: &'a dyn Subject,
    before: BTreeMap<(usize, Kind), Load>,
    late: BTreeMap<(usize, Kind), Load>,
    /// The seconds that each period lasts in all runs together.
    seconds: (f64, f64),
}

impl<'a> Comparison<'a> {
    pub fn of(
        subject: &'a dyn Subject,
        results: &OverTime,
        runs: usize,
        periods: &Periods,
    ) -> Self {
        let loads = |period: &Range<f64>| results.during(period.clone()).loads();
        let seconds = |period: &Range<f64>| runs as f64 * (period.end - period.start) / 1000.0;
        Self {
            subject,
            before: loads(&periods.before),
            late: loads(&periods.late),
            seconds: (seconds(&periods.before), seconds(&periods.late)),
        }
    }

    /// What keeps the outage going, as far as the work shows it.
    pub fn sentences(&self, bottleneck: Option<Bottleneck>) -> String {
        match bottleneck {
            Some(Bottleneck::Node(node)) => self.saturated(node),
            Some(Bottleneck::Disk(node)) => {
                let change = self.largest_change(|at, _| at == node);
                let change = change.map(|it| format!(", and {it}")).unwrap_or_default();
                format!("The disk of {} is saturated{change}.", self.named(node))
            }
            // Retries are left out, because clients retry in any outage, whatever its cause.
            None => match self.largest_change(|_, kind| matches!(kind, Kind::Message(_))) {
                Some(change) => format!(
                    "No node is saturated. The largest change in the work is that {change}."
                ),
                None => match self.stopped_work() {
                    Some(stopped) => {
                        format!("No node is saturated, but some work has dried up: {stopped}.")
                    }
                    None => "No node is saturated, and no kind of message stands out.".to_owned(),
                },
            },
        }
    }

    fn saturated(&self, node: usize) -> String {
        let name = self.named(node).replacen('n', "N", 1);
        let (usual, now) = self.sum(|at, _| at == node);
        let total =
            format!("from {} to {}", whole_percent(usual.offered), whole_percent(now.offered));
        let kinds = self.culprits(node);
        if kinds.is_empty() {
            return format!(
                "{name} is saturated, but no kind of work stands out. Its offered load has gone {total}."
            );
        }

        let (before, late) = self.sum(|at, kind| at == node && kinds.contains(&kind));
        let mut sentences = vec![format!(
            "{name} is saturated by {}: it receives {} a second, and received {} before the fault.",
            jobs(&kinds),
            rate(late.rate),
            rate(before.rate)
        )];
        if is_costlier(before, late) {
            let factor = short(cost(late) / cost(before), 2);
            sentences.push(format!("Each of them also takes {factor} times as long."));
        }
        // Messages without content, such as heartbeats, equal each other at all times.
        if 2.0 * late.repeats > late.rate && 2.0 * before.repeats < before.rate {
            let share = whole_percent(late.repeats / late.rate);
            sentences.push(format!("Of these messages, {share} repeat an earlier one."));
        }
        sentences.extend(self.shift(node, &kinds, late.rate - before.rate));

        let is_saturated = |other: &usize| {
            let (before, late) = self.sum(|at, _| at == *other);
            *other != node && late.busy >= BUSY && late.offered - before.offered >= RISE
        };
        let others = match (0..self.subject.nodes()).filter(is_saturated).count() {
            0 => String::new(),
            1 => ", and one other node is saturated too".to_owned(),
            count => format!(", and {count} other nodes are saturated too"),
        };
        sentences.push(format!("The node's offered load has risen {total}{others}."));
        sentences.join(" ")
    }

    /// The kinds of job that account for most of the rise in a node's offered load, the largest first.
    fn culprits(&self, node: usize) -> Vec<&Kind> {
        let own = self.late.iter().filter(|((at, _), _)| *at == node);
        let mut rises = Vec::from_iter(own.filter_map(|(key, late)| {
            let before = self.before[key];
            let is_real = self.is_more_frequent(before, *late) || is_costlier(before, *late);
            is_real.then_some((&key.1, late.offered - before.offered))
        }));
        rises.retain(|(_, rise)| *rise >= RISE);
        rises.sort_by(|a, b| b.1.total_cmp(&a.1));

        let mut unexplained = EXPLAINED * rises.iter().map(|(_, rise)| rise).sum::<f64>();
        let largest = rises.into_iter().take(MOST_KINDS).take_while(|(_, rise)| {
            let is_needed = unexplained > 0.0;
            unexplained -= rise;
            is_needed
        });
        largest.map(|(kind, _)| kind).collect()
    }

    /// Says where the jobs have come from, if another node has lost at least half as many as this one has gained.
    fn shift(&self, node: usize, kinds: &[&Kind], gain: f64) -> Option<String> {
        let loads = (0..self.subject.nodes())
            .filter(|other| *other != node)
            .map(|other| (other, self.sum(|at, kind| at == other && kinds.contains(&kind))));
        let loss = |(_, (before, late)): &(usize, (Load, Load))| before.rate - late.rate;
        let loser = loads.max_by(|a, b| loss(a).total_cmp(&loss(b)))?;

        let (other, (before, late)) = loser;
        (gain > 0.0 && 2.0 * loss(&loser) >= gain && 2.0 * late.rate < before.rate).then(|| {
            let [other, now, then] = [self.named(other), rate(late.rate), rate(before.rate)];
            format!(
                "This work has moved over from {other}, which receives {now} instead of {then}."
            )
        })
    }

    /// The selected kind of job whose rate at a node has risen most, as a clause, if it has risen strikingly.
    fn largest_change(&self, is_selected: impl Fn(usize, &Kind) -> bool) -> Option<String> {
        let all = self.late.iter().map(|(key, late)| (key, self.before[key], *late));
        let striking = all.filter(|((node, kind), before, late)| {
            is_selected(*node, kind)
                && late.rate > STRIKING * before.rate
                && self.is_more_frequent(*before, *late)
        });
        let ((node, kind), before, late) =
            striking.max_by(|a, b| (a.2.rate - a.1.rate).total_cmp(&(b.2.rate - b.1.rate)))?;

        let jobs = if let Kind::Message(_) = kind { jobs(&[kind]) } else { kind.name().to_owned() };
        Some(format!(
            "{} receives {} {jobs} a second, and received {} before the fault",
            self.named(*node),
            rate(late.rate),
            rate(before.rate)
        ))
    }

    /// The kinds of message that have become strikingly rare at all nodes together, as a clause.
    fn stopped_work(&self) -> Option<String> {
        let kinds = BTreeSet::from_iter(self.late.keys().map(|(_, kind)| kind));
        let has_stopped = |kind: &&Kind| {
            let (before, late) = self.sum(|_, it| it == *kind);
            matches!(kind, Kind::Message(_))
                && before.rate > STRIKING * late.rate
                && self.differ(before, late)
        };
        let kinds = Vec::from_iter(kinds.into_iter().filter(has_stopped).take(MOST_KINDS));
        let (before, late) = self.sum(|_, kind| kinds.contains(&kind));
        (!kinds.is_empty()).then(|| {
            let [now, then] = [late.rate, before.rate].map(rate);
            format!(
                "the nodes received {then} {} a second before the fault, and now receive {now}",
                jobs(&kinds)
            )
        })
    }

    fn is_more_frequent(&self, before: Load, late: Load) -> bool {
        late.rate > before.rate && self.differ(before, late)
    }

    /// Whether a rate has changed by more than the noise of two Poisson counts with the same rate.
    fn differ(&self, before: Load, late: Load) -> bool {
        let (earlier, later) = self.seconds;
        let pooled = (before.rate * earlier + late.rate * later) / (earlier + later);
        (late.rate - before.rate).abs() > DEVIATIONS * (pooled / earlier + pooled / later).sqrt()
    }

    /// The selected jobs together, before the fault and late in the outage.
    fn sum(&self, is_selected: impl Fn(usize, &Kind) -> bool) -> (Load, Load) {
        let sum = |loads: &BTreeMap<(usize, Kind), Load>| {
            loads.iter().filter(|((node, kind), _)| is_selected(*node, kind)).map(|it| *it.1).sum()
        };
        (sum(&self.before), sum(&self.late))
    }

    fn named(&self, node: usize) -> String {
        named(&[node], self.subject)
    }
}

/// The mean time of a job. It is not a number if there is no job.
fn cost(load: Load) -> f64 {
    load.offered / load.rate
}

fn is_costlier(before: Load, late: Load) -> bool {
    cost(before) > 0.0 && cost(late) > COSTLIER * cost(before)
}

/// "the clients' retries and “Vote” and “Append” messages".
fn jobs(kinds: &[&Kind]) -> String {
    let (messages, clients): (Vec<&Kind>, Vec<&Kind>) =
        kinds.iter().partition(|it| matches!(it, Kind::Message(_)));
    let names = |kinds: &[&Kind], written: fn(&str) -> String| {
        (!kinds.is_empty())
            .then(|| listed(&Vec::from_iter(kinds.iter().map(|it| written(it.name())))))
    };
    let clients = names(&clients, str::to_owned).map(|it| format!("the clients' {it}"));
    let messages = names(&messages, |name| format!("“{name}”")).map(|it| format!("{it} messages"));
    Vec::from_iter(clients.into_iter().chain(messages)).join(" and by ")
}
