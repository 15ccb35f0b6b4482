//! What each node has done with each kind of timer in a run. The outage finder learns from this which periodic work has
//! stopped, and which timers are still to fire.

use crate::actor::{Node, Timer};
use std::collections::BTreeMap;

/// One kind of timer at one node. All times are in milliseconds.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct TimerUse {
    /// The name of the kind.
    pub name: String,
    /// When it last fired, if it has, and the longest time between two firings or after the last.
    pub fired: Option<f64>,
    pub longest_silence: f64,
    /// The longest time for which it has waited before it fired or was set again, or until the end.
    pub longest_wait: f64,
    /// If one is still set at the end: since when, and when it is due.
    pub pending: Option<(f64, f64)>,
    set: Option<f64>,
}

/// By the node and the variant of the timer's message.
pub type TimerUses = BTreeMap<(usize, u64), TimerUse>;

fn of<'a>(all: &'a mut TimerUses, node: &Node, timer: &Timer) -> &'a mut TimerUse {
    all.entry((node.number(), timer.value.variant())).or_insert_with(|| {
        let text = timer.value.line();
        let name = text.split(['(', '{']).next().map(str::trim).filter(|it| !it.is_empty());
        TimerUse { name: name.unwrap_or(&text).to_owned(), ..TimerUse::default() }
    })
}

pub(super) fn is_set(all: &mut TimerUses, node: &Node, timer: &Timer, now: f64) {
    let kind = of(all, node, timer);
    let waited = kind.set.replace(now).map_or(0.0, |set| now - set);
    kind.longest_wait = kind.longest_wait.max(waited.min(timer.delays.1));
}

pub(super) fn fires(all: &mut TimerUses, node: &Node, timer: &Timer, now: f64) {
    let kind = of(all, node, timer);
    let silence = kind.fired.replace(now).map_or(0.0, |fired| now - fired);
    kind.longest_silence = kind.longest_silence.max(silence);
    kind.longest_wait = kind.longest_wait.max(timer.deadline - timer.set_at);
}

/// Completes the record at the time `end`. `true_time` translates the clock of a node.
pub(super) fn close(
    all: &mut TimerUses,
    nodes: &[Node],
    end: f64,
    true_time: impl Fn(usize, f64) -> f64,
) {
    for node in nodes {
        for timer in &node.timers {
            let [set, due] = [timer.set_at, timer.deadline].map(|it| true_time(node.number(), it));
            let kind = of(all, node, timer);
            kind.longest_wait = kind.longest_wait.max(end - set);
            kind.pending = kind.pending.filter(|(earlier, _)| *earlier <= set).or(Some((set, due)));
        }
    }
    for kind in all.values_mut() {
        kind.longest_silence = kind.longest_silence.max(end - kind.fired.unwrap_or(0.0));
    }
}
