//! Selects the steps of a run that a report shows.

use crate::cluster::{Arrow, LogChange, SpaceTime};

/// The number of messages that a report shows. Each is sent and arrives, and a reader can follow some hundred steps.
const MOST: usize = 56;

/// The steps from a request on, up to the client's timeout at most.
pub(super) fn from_request(mut run: SpaceTime, invoked: f64, timeout: f64) -> SpaceTime {
    run.messages.retain(|it| it.from != it.to && it.sent >= invoked);
    let end = run.messages.get(MOST).map_or(f64::INFINITY, |it| it.sent).min(invoked + timeout);
    run.messages.truncate(MOST);
    // Each process begins in the state that it has reached.
    let state = |process: usize| {
        let latest = run.events.iter().rfind(|it| it.process == process && it.time < invoked);
        latest.filter(|it| !it.is_marked).cloned()
    };
    let mut states: Vec<_> = (0..run.processes.len()).filter_map(state).collect();
    states.iter_mut().for_each(|event| event.time = invoked);
    run.events.splice(..0, states);
    run.during(invoked, end)
}

/// The steps of a run up to the time `end`. If they are too many, messages are left out: first the lost ones, then those
/// that change neither a label nor a log, and then the middle of the run. Lost messages are shown only if `has_losses`.
pub(super) fn essentials(
    run: SpaceTime,
    logs: &[LogChange],
    end: f64,
    has_losses: bool,
) -> SpaceTime {
    let mut run = run.during(0.0, end);
    run.messages.retain(|it| it.from != it.to);
    let is_lost = |it: &Arrow| it.arrived.is_none_or(|time| time > end);
    if !has_losses {
        run.messages.retain(|it| !is_lost(it));
    }
    thin(&mut run.messages, is_lost);
    let changes = run.events.iter().map(|it| (it.process, it.time));
    let mut changes: Vec<(usize, u64)> = changes
        .chain(logs.iter().map(|it| (it.node, it.time)))
        .map(|(process, time)| (process, time.to_bits()))
        .collect();
    changes.sort_unstable();
    let is_idle = |it: &Arrow| {
        // A message between a client and its node takes no time.
        let arrived = it.arrived.unwrap_or_default();
        arrived != it.sent && changes.binary_search(&(it.to, arrived.to_bits())).is_err()
    };
    thin(&mut run.messages, is_idle);
    if run.messages.len() > MOST {
        run.messages.drain(MOST / 4..run.messages.len() - (MOST - MOST / 4));
    }
    run
}

/// Leaves out messages that `is_minor` accepts, the earliest first, until few enough remain.
fn thin(messages: &mut Vec<Arrow>, is_minor: impl Fn(&Arrow) -> bool) {
    let mut excess = messages.len().saturating_sub(MOST);
    messages.retain(|message| {
        let is_left_out = excess > 0 && is_minor(message);
        excess -= usize::from(is_left_out);
        !is_left_out
    });
}
