//! Paths as space-time diagrams, in which each step takes one unit of time.

use super::explored::Path;
use super::happening::Happening;
use super::model::Model;
use crate::cluster::{Arrow, During, LocalEvent, SpaceTime};
use pillars_core::sorting::SharedSort as _;

impl<S, A> Path<S, A> {
    /// Returns the path as a space-time diagram. Step k happens at time k, and what is sent before
    /// the first step at time 0.
    pub fn space_time<M: Model<State = S, Action = A>>(&self, model: &M) -> SpaceTime {
        let mut drawn = SpaceTime { processes: model.processes(), ..SpaceTime::default() };
        let mut before = &self.start;
        for (number, (action, after)) in self.steps.iter().enumerate() {
            let happening = model.happening(before, action, after);
            add(&mut drawn, number as f64 + 1.0, happening);
            before = after;
        }
        let end = self.len() as f64 + 1.0;
        drawn.whiles.iter_mut().for_each(|it| it.to = end);
        drawn.messages.order_by(|a, b| a.sent.total_cmp(&b.sent));
        if let Some(event) = drawn.events.last_mut() {
            event.is_marked = true;
        }
        drawn
    }
}

fn add(drawn: &mut SpaceTime, time: f64, happening: Happening) {
    let Happening { process, label, is_marked, received, also, just_sent, sent, lost, whiles } =
        happening;
    if let Some((from, label)) = just_sent {
        let (sent, arrived) = (time - 0.5, Some(time));
        drawn.messages.push(Arrow { from, sent, to: process, arrived, lost: None, label });
    }
    for (from, label) in received.into_iter().chain(also) {
        arrives(drawn, from, process, time, label);
    }
    if !label.is_empty() || is_marked {
        drawn.events.push(LocalEvent { process, time, label, is_marked });
    }
    for (to, label) in sent {
        let (arrived, lost) = (None, None);
        drawn.messages.push(Arrow { from: process, sent: time, to, arrived, lost, label });
    }
    for (from, to, label) in lost {
        if let Some(arrow) = under_way(drawn, from, to, &label) {
            arrow.lost = Some(time);
        } else if sent_at(drawn, from, to, &label).is_none() {
            let (arrived, lost) = (None, Some(time));
            drawn.messages.push(Arrow { from, sent: 0.0, to, arrived, lost, label });
        }
    }
    for (process, label) in whiles {
        drawn.whiles.push(During { process, from: time, to: time, label });
    }
}

/// The oldest message with this label that is under way.
fn under_way<'a>(
    drawn: &'a mut SpaceTime,
    from: usize,
    to: usize,
    label: &str,
) -> Option<&'a mut Arrow> {
    let is_it = |it: &&mut Arrow| (it.from, it.to) == (from, to) && it.label == label;
    let mut all = drawn.messages.iter_mut().filter(is_it);
    all.find(|it| it.arrived.is_none() && it.lost.is_none())
}

/// The time at which the first message with this label was sent, if it is known.
fn sent_at(drawn: &SpaceTime, from: usize, to: usize, label: &str) -> Option<f64> {
    let is_it = |it: &&Arrow| (it.from, it.to) == (from, to) && it.label == label;
    drawn.messages.iter().find(is_it).map(|it| it.sent)
}

/// The oldest message with this label that is under way arrives. If there is none, a copy of a
/// message that has arrived arrives again, or a message that was sent before the first step.
fn arrives(drawn: &mut SpaceTime, from: usize, to: usize, time: f64, label: String) {
    if let Some(arrow) = under_way(drawn, from, to, &label) {
        arrow.arrived = Some(time);
        return;
    }
    let sent = sent_at(drawn, from, to, &label).unwrap_or(0.0);
    drawn.messages.push(Arrow { from, sent, to, arrived: Some(time), lost: None, label });
}
