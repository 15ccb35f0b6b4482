//! The nodes and the steps of a run without time, in words.

use super::step::{Action, Step};
use super::world::World;
use crate::actor::{Change, Design, Effect, Entry, Node, Output};
use crate::cluster::NodeView;
use std::collections::BTreeMap;

/// A step of a `Replay`, with what it has done.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct StepView {
    /// Its number. The first start of each node has the number 0.
    pub number: usize,
    /// Its line in the schedule.
    pub line: String,
    /// The number of the step that sent its message, if it has one.
    pub sent_in: Option<usize>,
    /// What its handlers have done, such as "to itself: Vote", "write 5", "sync" and "to node 1: Ack".
    pub effects: Vec<String>,
    /// What a crash has undone: the writes that were not synced, and the effects that waited for a sync.
    pub lost: Vec<String>,
    /// What its handlers have printed.
    pub printed: String,
    /// The calls that begin or end in it, as indices into `Replay::operations`.
    pub calls: Vec<usize>,
    /// The number of its node.
    pub node: usize,
    /// That node after the step.
    pub after: NodeView,
}

impl Design {
    pub(crate) fn view(&self, node: &Node) -> NodeView {
        let (compacted, entries) = node.program.log();
        NodeView {
            fields: format!("{:?}", node.program.shown()),
            timers: node.timers.iter().map(|timer| format!("{:?}", timer.value)).collect(),
            synced: node.disk.synced.iter().map(|record| format!("{record:?}")).collect(),
            unsynced: node.disk.unsynced.iter().map(change_text).collect(),
            waiting: node.held.iter().map(|effect| self.effect_text(effect)).collect(),
            compacted,
            entries,
            ..self.outline(node)
        }
    }

    /// The part of a node's view that does not grow with its state.
    fn outline(&self, node: &Node) -> NodeView {
        let (name, label) = (self.roles.name(node.number()), node.program.label());
        NodeView { name, is_up: node.is_up, label, ..NodeView::default() }
    }

    fn effect_text(&self, effect: &Effect) -> String {
        match effect {
            Effect::Change(it) => format!("write {}", change_text(it)),
            Effect::Output(Output::Send(to, it)) => format!("to {}: {it:?}", self.roles.name(*to)),
            Effect::Output(Output::Reply(_, it)) => format!("reply {}", self.object.reply_text(it)),
            Effect::Output(Output::Refuse(_)) => "refuse".to_owned(),
            Effect::Output(Output::Sync | Output::Timer(..)) | Effect::SyncThen(_) => {
                "sync".to_owned()
            }
        }
    }

    /// The writes that a step is about to lose, if it is a crash.
    pub(crate) fn lost_writes(&self, step: &Step, node: &Node) -> Vec<String> {
        let lost = self.lost_in(step, node).into_iter();
        lost.filter_map(|it| Some(it.strip_prefix("write ")?.to_owned())).collect()
    }

    fn lost_in(&self, step: &Step, node: &Node) -> Vec<String> {
        let Action::Crash { loses } = step.action else { return vec![] };
        let writes = node.disk.unsynced[node.disk.unsynced.len().saturating_sub(loses)..].iter();
        let lost = writes.cloned().map(Effect::Change).chain(node.held.iter().cloned());
        lost.map(|effect| self.effect_text(&effect)).collect()
    }

    /// Takes steps that are possible, each of which has a line, and shows each to `visit`: the world after it, its
    /// view, and the number of its message. In the first `outlined` steps after the starts, only the last view of each
    /// node is complete.
    pub(crate) fn visit(
        &self,
        steps: &[Step],
        lines: &[String],
        outlined: usize,
        visit: &mut dyn FnMut(&World, StepView, Option<usize>),
    ) {
        let early = steps.len().min(self.roles.nodes().saturating_add(outlined));
        let last: BTreeMap<usize, usize> =
            steps[..early].iter().map(|it| it.node).zip(0..).collect();
        let mut world = World::unstarted(self, true);
        (world.judges_states, world.judges_history) = (false, false);
        // The latest call of each client, and the number of all calls.
        let (mut latest, mut begun) = (BTreeMap::new(), 0);
        for (at, (step, line)) in steps.iter().zip(lines).enumerate() {
            let lost = self.lost_in(step, &world.nodes[step.node]);
            let known = world.ledger.entries.len();
            let letter = world.letter(step);
            world.take(step);
            let mut calls = vec![];
            for (client, entry) in &world.ledger.entries[known..] {
                if matches!(entry, Entry::Invoked(..)) {
                    latest.insert(*client, begun);
                    begun += 1;
                }
                calls.push(latest[client]);
            }
            let traces = std::mem::take(&mut world.traces);
            let (node, is_whole) = (&world.nodes[step.node], at >= early || last[&step.node] == at);
            let own = traces.own.iter().map(|it| format!("to itself: {it:?}"));
            let view = StepView {
                number: world.number,
                line: line.clone(),
                sent_in: step.sent_in,
                effects: own.chain(traces.effects.iter().map(|it| self.effect_text(it))).collect(),
                lost,
                printed: traces.printed,
                calls,
                node: step.node,
                after: if is_whole { self.view(node) } else { self.outline(node) },
            };
            visit(&world, view, letter);
        }
    }
}

fn change_text(change: &Change) -> String {
    match change {
        Change::Append(record) => format!("{record:?}"),
        Change::Rewrite(records) => format!("rewrite as {records:?}"),
    }
}
