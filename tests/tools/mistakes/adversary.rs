//! Builds a replay in larger moves than single steps. A move takes only the steps that are possible, so the same moves
//! can be played against a protocol with and without a mistake.

use pillars_models::tools::actor::{Replay, Service, StepKind, System};
use std::fmt::Display;

/// The most syncs that one step of these protocols begins.
const MOST_SYNCS: usize = 3;

pub struct Adversary {
    pub run: Replay,
    /// The nodes whose syncs do not complete. All others complete at once.
    slow: Vec<usize>,
    /// A link whose messages stay in flight, unless they are passed by name.
    delayed: Option<(usize, usize)>,
    requests: usize,
}

impl Adversary {
    pub fn of<O: Service>(system: &System<O>) -> Self {
        Self { run: system.replay(""), slow: vec![], delayed: None, requests: 0 }
    }

    fn step(&mut self, node: usize, line: &str) -> &mut Self {
        let syncs = if self.slow.contains(&node) { 0 } else { MOST_SYNCS };
        // A replay stops at the first line that is not possible.
        self.run =
            self.run.then(&(line.to_owned() + &format!("\nnode {node} syncs").repeat(syncs)));
        self
    }

    /// Takes steps of this kind for as long as there is one whose sender, receiver and message are wanted.
    fn take_all(&mut self, kind: StepKind, is_wanted: impl Fn(usize, usize, &str) -> bool) {
        while let Some(step) = self.run.possible().into_iter().find(|step| {
            let sent = step.line.split_once(" from node ").and_then(|(_, it)| it.split_once(": "));
            let is_wanted =
                |(from, text): (&str, _)| is_wanted(from.parse().unwrap(), step.node, text);
            step.kind == kind && sent.is_some_and(is_wanted)
        }) {
            self.step(step.node, &step.line);
        }
    }

    /// A new client sends a request.
    pub fn call(&mut self, node: usize, call: impl Display) -> &mut Self {
        let number = self.requests;
        self.requests += 1;
        self.step(node, &format!("node {node} gets request {number} from client {number}: {call}"))
    }

    pub fn fire(&mut self, node: usize, timer: &str) -> &mut Self {
        self.step(node, &format!("node {node} times out: {timer}"))
    }

    /// Delivers the messages of one variant that are in flight on a link.
    pub fn pass(&mut self, from: usize, to: usize, variant: &str) -> &mut Self {
        self.take_all(StepKind::Receive, |sender, receiver, text| {
            (sender, receiver) == (from, to) && text.split(' ').next() == Some(variant)
        });
        self
    }

    /// Delivers the messages within a group until there are none.
    pub fn settle(&mut self, group: &[usize]) -> &mut Self {
        let delayed = self.delayed;
        self.take_all(StepKind::Receive, |from, to, _| {
            group.contains(&from) && group.contains(&to) && Some((from, to)) != delayed
        });
        self
    }

    /// Loses the messages in flight.
    pub fn lose(&mut self) -> &mut Self {
        let delayed = self.delayed;
        self.take_all(StepKind::Lose, |from, to, _| Some((from, to)) != delayed);
        self
    }

    pub fn delay(&mut self, from: usize, to: usize) -> &mut Self {
        self.delayed = Some((from, to));
        self
    }

    /// Stalls the syncs of a node until it reboots.
    pub fn stall(&mut self, node: usize) -> &mut Self {
        self.slow.push(node);
        self
    }

    /// Crashes a node, which loses its latest write if that is not synced, and restarts it.
    pub fn reboot(&mut self, node: usize) -> &mut Self {
        self.slow.retain(|it| *it != node);
        let lines = format!("node {node} crashes and loses 1 unsynced write\nnode {node} restarts");
        self.step(node, &lines)
    }
}
