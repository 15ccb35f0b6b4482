//! Makes the record of a run from the data of its diagram.

use super::spacetime::SpaceTime;
use crate::cluster::logs::{LogChange, LogEntry};
use crate::cluster::recording::{Cause, Moment, NodeView, Recording, Sent};
use pillars_core::sorting::SharedSort as _;

/// A change of a node that a diagram shows.
enum Change<'a> {
    Label(&'a str),
    Log(&'a [LogEntry]),
    Up(bool),
}

impl Recording {
    /// The record of what a diagram and the changes of the nodes' logs show.
    ///
    /// # Panics
    /// If they name a process that the diagram does not have.
    #[track_caller]
    pub fn of(drawn: &SpaceTime, logs: &[LogChange]) -> Self {
        let at = |time, node, cause| Moment { time, node, cause, ..Moment::default() };
        let (mut all, mut messages) = (Vec::<(Moment, Option<Change>)>::new(), vec![]);
        for (number, it) in drawn.messages.iter().enumerate() {
            let (text, label) = (it.label.clone(), it.label.clone());
            messages.push(Sent { from: it.from, to: it.to, text, label, variant: None });
            all.push((Moment { sent: vec![number], ..at(it.sent, it.from, Cause::Unknown) }, None));
            let loss = |time| Moment { lost: vec![number], ..at(time, it.to, Cause::Unknown) };
            let arrival = |time| at(time, it.to, Cause::Arrival(number));
            all.extend(it.arrived.map(arrival).or(it.lost.map(loss)).map(|end| (end, None)));
        }
        for it in &drawn.events {
            let moment = at(it.time, it.process, Cause::Unknown);
            all.push(match it.is_marked {
                true => (Moment { alarms: vec![format!("◆ {}", it.label)], ..moment }, None),
                false => (moment, Some(Change::Label(&it.label))),
            });
        }
        for it in &drawn.whiles {
            let ends = match it.label.as_str() {
                "down" => [(Cause::Crash, Some(false)), (Cause::Restart, Some(true))],
                label => [label, ""].map(|it| (Cause::Condition(it.to_owned()), None)),
            };
            for (time, (cause, is_up)) in [it.from, it.to].into_iter().zip(ends) {
                all.push((at(time, it.process, cause), is_up.map(Change::Up)));
            }
        }
        for it in logs {
            all.push((at(it.time, it.node, Cause::Unknown), Some(Change::Log(&it.entries))));
        }
        all.order_by(|a, b| a.0.time.total_cmp(&b.0.time));
        // A diagram ends each period when the run ends, which is no event of the run.
        let is_an_end =
            |it: &Moment| it.cause == Cause::Restart || it.cause == Cause::Condition(String::new());
        while all.pop_if(|(moment, _)| is_an_end(moment)).is_some() {}

        let nodes = drawn.processes.clone();
        let named = all.iter().map(|it| it.0.node).chain(messages.iter().map(|it| it.to));
        if let Some(node) = named.max().filter(|node| *node >= nodes.len()) {
            panic!(
                "Stepper: the run has {} processes, numbered from 0, but something happens at process {node}",
                nodes.len()
            );
        }
        let view =
            |name: &String| NodeView { name: name.clone(), is_up: true, ..NodeView::default() };
        let mut views: Vec<NodeView> = nodes.iter().map(view).collect();
        let changed = |(moment, change): (Moment, Option<Change>)| {
            let view = &mut views[moment.node];
            match change {
                Some(Change::Label(label)) => label.clone_into(&mut view.label),
                Some(Change::Log(entries)) => view.entries = entries.to_vec(),
                Some(Change::Up(is_up)) => view.is_up = is_up,
                None => return moment,
            }
            Moment { after: Some(view.clone()), ..moment }
        };
        Self { moments: all.into_iter().map(changed).collect(), nodes, messages, ..Self::default() }
    }
}
