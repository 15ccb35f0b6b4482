//! Divides the moments of a record into the steps of a film.

use pillars_models::tools::cluster::{Cause, Moment, NodeView, Recording};
use std::ops::Range;

/// The moments of each step. Step 0 is the start. Moments at one time share a step, and a moment in which nothing is
/// to be seen joins the step before it.
pub fn steps(recording: &Recording) -> Vec<Range<usize>> {
    let moments = &recording.moments;
    let is_start = |it: &&Moment| {
        let is_first_state = it.cause == Cause::Unknown && it.after.is_some();
        it.cause == Cause::Start || is_first_state && it.time == moments[0].time
    };
    let started = moments.iter().take_while(is_start).count();
    let mut steps = Vec::from([0..started; 1]);
    let mut latest: Vec<Option<&NodeView>> = vec![None; recording.nodes.len()];
    for (at, moment) in moments.iter().enumerate() {
        let before = latest.get(moment.node).copied().flatten();
        if let Some(after) = &moment.after {
            latest[moment.node] = Some(after);
        }
        if at < started {
            continue;
        }
        let last = steps.len() - 1;
        let is_same_time = last > 0 && moment.time - moments[steps[last].start].time < 1e-9;
        match is_same_time || is_idle(recording, moment, before) {
            true => steps[last].end = at + 1,
            false => steps.push(at..at + 1),
        }
    }
    steps
}

/// Whether a moment has neither a cause nor an effect that a reader would look for, as when an outdated timer rings.
/// A step of a schedule, which has details, is never idle.
pub fn is_idle(recording: &Recording, moment: &Moment, before: Option<&NodeView>) -> bool {
    let is_inward = match &moment.cause {
        Cause::Unknown | Cause::Sync => true,
        Cause::Timer(text) => text.is_empty(),
        Cause::Arrival(message) => recording.messages[*message].from == moment.node,
        _ => false,
    };
    let is_unchanged = |after: &NodeView| match before {
        Some(it) => {
            (&it.label, &it.fields, &it.entries) == (&after.label, &after.fields, &after.entries)
        }
        None => after.label.is_empty() && after.entries.is_empty(),
    };
    let Moment { sent, lost, answers, alarms, details, after, .. } = moment;
    is_inward
        && sent.len() + lost.len() + answers.len() + alarms.len() + details.len() == 0
        && after.as_ref().is_none_or(is_unchanged)
}
