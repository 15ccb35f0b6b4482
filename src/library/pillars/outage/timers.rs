//! Compares the timers after a fault with those of the runs without one. The clients may see nothing wrong, while a lease
//! is no longer renewed or a breaker is about to close.

use super::scales::Scales;
use crate::tools::actor::{TimerUse, TimerUses};
use std::collections::BTreeMap;

/// A timer is unusual if it has waited, or has been silent, this many times as long as any without a fault.
const UNUSUAL: f64 = 2.0;

/// What is usual for each kind of timer.
#[derive(Clone, Debug, Default)]
pub struct UsualTimers(BTreeMap<u64, Usual>);

#[derive(Clone, Debug, Default)]
struct Usual {
    name: String,
    longest_wait: f64,
    /// The fewest nodes at which it fires throughout a run, and its longest silence at those nodes.
    periodic_at: usize,
    longest_silence: f64,
}

impl UsualTimers {
    pub fn of(runs: &[TimerUses], scales: Scales) -> Self {
        let mut all = BTreeMap::<u64, Usual>::new();
        let is_periodic = |it: &TimerUse| it.longest_silence < scales.glance / UNUSUAL;
        for ((_, kind), timer) in runs.iter().flatten() {
            let usual = all.entry(*kind).or_default();
            usual.name.clone_from(&timer.name);
            usual.longest_wait = usual.longest_wait.max(timer.longest_wait);
            if is_periodic(timer) {
                usual.longest_silence = usual.longest_silence.max(timer.longest_silence);
            }
        }
        for (kind, usual) in &mut all {
            let nodes = |run: &TimerUses| of_kind(run, *kind).filter(|it| is_periodic(it)).count();
            usual.periodic_at = runs.iter().map(nodes).min().unwrap_or(0);
        }
        Self(all)
    }

    /// The name of a periodic timer that has stopped at some node by the time `end`.
    pub fn stopped(&self, run: &TimerUses, end: f64) -> Option<String> {
        let has_stopped = |(kind, usual): &(&u64, &Usual)| {
            let since = end - UNUSUAL * usual.longest_silence;
            let is_alive = |it: &&TimerUse| it.pending.is_some() || it.fired > Some(since);
            of_kind(run, **kind).filter(is_alive).count() < usual.periodic_at
        };
        self.0.iter().find(has_stopped).map(|(_, usual)| usual.name.clone())
    }

    /// The name of the last unusual timer that is pending at the time `end`, and when it is due. A kind that has fired since
    /// the time `seen` has shown what it does.
    pub fn pending(&self, run: &TimerUses, seen: f64, end: f64) -> Option<(String, f64)> {
        let unusual = run.iter().filter_map(|((_, kind), timer)| {
            let (set, due) = timer.pending.filter(|_| timer.fired < Some(seen))?;
            let usual = self.0.get(kind).map_or(0.0, |it| it.longest_wait);
            (end - set > UNUSUAL * usual && due > end).then(|| (timer.name.clone(), due))
        });
        unusual.max_by(|a, b| a.1.total_cmp(&b.1))
    }
}

fn of_kind(run: &TimerUses, kind: u64) -> impl Iterator<Item = &TimerUse> {
    run.iter().filter(move |(key, _)| key.1 == kind).map(|(_, timer)| timer)
}
