//! What a card says about its node besides the node's own label: whether its copy is up to date, and whether it has
//! lost its memory. Both follow from the whole run, so they are no part of the node's state.

use crate::chart::freshness::{Freshness, WriteLog};
use pillars_models::tools::cluster::{Cause, Moment, NodeView};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Badge {
    pub freshness: Option<Freshness>,
    pub has_forgotten: bool,
}

#[derive(Default)]
pub struct Badges<'a> {
    /// The number of moments so far. It serves as the clock, since several moments can have the same time.
    now: f64,
    writes: WriteLog,
    /// The open call of each client, and the time at which it began.
    calls: BTreeMap<usize, (&'a str, f64)>,
    /// The first and the latest view of each node.
    views: BTreeMap<usize, [&'a NodeView; 2]>,
    forgetful: BTreeSet<usize>,
}

impl<'a> Badges<'a> {
    pub fn follow(&mut self, moment: &'a Moment) {
        self.now += 1.0;
        if let Cause::Call(client, call) = &moment.cause {
            self.writes.begins(call, self.now);
            self.calls.insert(*client, (call, self.now));
        }
        for (client, answer) in &moment.answers {
            if let Some((call, began)) = self.calls.remove(client) {
                self.writes.ends(call, answer, began..self.now);
            }
        }

        let Some(view) = &moment.after else { return };
        let [first, latest] = self.views.entry(moment.node).or_insert([view; 2]);
        let is_like = |other: &NodeView| other.label == view.label && other.fields == view.fields;
        let is_restart = view.is_up && !latest.is_up;
        if is_restart && is_like(first) && !is_like(latest) {
            self.forgetful.insert(moment.node);
        }
        *latest = view;
        // The log must learn when the node got its value, also before the first step that is shown.
        self.writes.judge(moment.node, &view.label, self.now);
    }

    pub fn of(&mut self, node: usize) -> Badge {
        let running = self.views.get(&node).map(|[_, latest]| *latest).filter(|it| it.is_up);
        Badge {
            freshness: running.and_then(|it| self.writes.judge(node, &it.label, self.now)),
            has_forgotten: self.forgetful.contains(&node),
        }
    }
}
