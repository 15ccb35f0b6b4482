//! The steps and the nodes of a run in words, of which a transcript is made.

use crate::fields::changes;
use pillars_models::tools::actor::{NodeView, Replay, StepView};
use std::collections::BTreeMap;

/// The most bytes of states that are compared to find the changes. Each step has the whole state of its node, so for a
/// state that grows, the work would be quadratic.
const COMPARED: usize = 20_000_000;

/// A run, and its steps in words.
#[derive(Clone)]
pub(super) struct ToldRun {
    pub run: Replay,
    pub steps: Vec<Told>,
    /// The number of steps at the beginning whose changes are left out.
    pub outlined: usize,
}

impl ToldRun {
    pub fn of(run: &Replay) -> Self {
        let size =
            |it: &NodeView| it.fields.len() + it.synced.iter().map(String::len).sum::<usize>();
        let largest = run.nodes().iter().map(size).max().unwrap_or(0);
        let outlined = run.steps().len().saturating_sub((COMPARED / largest.max(1)).max(100));
        let (mut steps, mut nodes) = (vec![], BTreeMap::<usize, NodeView>::new());
        run.visit_in_detail_after(outlined, |step| {
            steps.push(Told::of(&step, nodes.get(&step.node).filter(|_| step.number > outlined)));
            nodes.insert(step.node, step.after);
        });
        Self { run: run.clone(), steps, outlined }
    }

    /// The clients' calls, each with the steps in which it began and ended.
    pub fn calls(&self) -> Vec<String> {
        let calls = self.run.operations();
        let mut steps = vec![vec![]; calls.len()];
        for step in &self.steps {
            step.calls.iter().for_each(|call| steps[*call].push(step.number));
        }
        let told = |(call, steps): (String, Vec<usize>)| match steps[..] {
            [begun, ended] if begun < ended => format!("{call} (steps {begun} to {ended})"),
            [begun, ..] => format!("{call} (step {begun})"),
            [] => call,
        };
        calls.into_iter().zip(steps).map(told).collect()
    }

    /// Whether a node has a step after its start, or the system is so small that all nodes are shown.
    pub fn takes_part(&self, node: usize) -> bool {
        let nodes = self.steps.iter().take_while(|it| it.number == 0).count();
        nodes <= 9 || self.steps.iter().any(|it| it.number > 0 && it.node == node)
    }
}

/// A step in words.
#[derive(Clone)]
pub(super) struct Told {
    pub number: usize,
    pub node: usize,
    pub line: String,
    pub changes: Vec<String>,
    pub effects: Vec<String>,
    pub printed: Vec<String>,
    calls: Vec<usize>,
}

impl Told {
    fn of(step: &StepView, before: Option<&NodeView>) -> Self {
        let line = match (step.sent_in, step.line.split_once(": ")) {
            (Some(sent), Some((head, message))) => {
                format!("{head} (sent in step {sent}): {message}")
            }
            _ => step.line.clone(),
        };
        let mut changes = before.map(|before| changed(before, &step.after)).unwrap_or_default();
        changes.extend(merged(&step.lost).iter().map(|effect| format!("lost: {effect}")));
        Self {
            number: step.number,
            node: step.node,
            line,
            changes,
            effects: merged(&step.effects).iter().map(|effect| format!("⇒ {effect}")).collect(),
            calls: step.calls.clone(),
            printed: step.printed.lines().map(|line| format!("│ {line}")).collect(),
        }
    }

    /// Whether it is a first start that the reader need not see.
    pub fn is_plain_start(&self) -> bool {
        self.number == 0 && self.printed.is_empty() && !self.line.contains(" @ ")
    }

    /// The names of the fields that it changes, and of what it does.
    pub fn summary(&self) -> String {
        let name = |line: &String| line.split([':', '[']).next().unwrap_or_default().to_owned();
        let verb = |line: &String| line.split(' ').take(2).collect::<Vec<_>>().join(" ");
        let mut names: Vec<_> =
            self.changes.iter().map(name).chain(self.effects.iter().map(verb)).collect();
        names.dedup();
        names.join(", ").replace(", ⇒", " ⇒")
    }

    /// What it has in common with the steps that take the same path through a handler, or `None` for a crash or a restart.
    pub fn kind(&self) -> Option<String> {
        let (_, message) = self.line.split_once(": ")?;
        let name = message.split(['{', '[']).next().unwrap_or_default();
        Some(name.chars().filter(|it| it.is_alphabetic()).chain(self.summary().chars()).collect())
    }

    /// Its words, if it changes and prints nothing.
    pub fn idle_text(&self) -> Option<String> {
        let head = self.line.split(" (sent in").next()?;
        let is_idle = self.changes.is_empty() && self.printed.is_empty();
        let (_, message) = self.line.split_once(": ").filter(|_| is_idle)?;
        Some(format!("{head}{message}{:?}", self.effects))
    }
}

/// How a node differs from what it was before a step.
fn changed(before: &NodeView, after: &NodeView) -> Vec<String> {
    if !after.is_up {
        return vec![];
    }
    let mut lines =
        changes("", &before.fields.replace('\n', " "), &after.fields.replace('\n', " "));
    for (sign, these, others) in [('−', before, after), ('+', after, before)] {
        let only = these.timers.iter().filter(|it| !others.timers.contains(it));
        lines.extend(only.map(|timer| format!("timers: {sign} {timer}")));
    }
    lines
}

/// The effects, with one line for consecutive writes, and one for a message that goes to several nodes.
fn merged(effects: &[String]) -> Vec<String> {
    fn sent(effect: &str) -> Option<(&str, &str)> {
        effect.strip_prefix("to ")?.split_once(": ")
    }
    let is_alike = |one: &String, next: &String| match sent(one).zip(sent(next)) {
        Some((one, next)) => one.1 == next.1,
        None => one.starts_with("write ") && next.starts_with("write "),
    };
    let line = |alike: &[String]| {
        let receivers: Vec<&str> = alike.iter().filter_map(|it| Some(sent(it)?.0)).collect();
        let send = |(_, message)| format!("send to {}: {message}", receivers.join(", "));
        sent(&alike[0]).map_or_else(|| alike.join(", "), send).replace('\n', " ")
    };
    effects.chunk_by(is_alike).map(line).collect()
}

/// The name of a node, with its label or the word "down".
pub(super) fn heading(node: &NodeView) -> String {
    match (node.is_up, node.label.as_str()) {
        (false, _) => format!("{} (down)", node.name),
        (true, "") => node.name.clone(),
        (true, label) => format!("{} ({label})", node.name),
    }
}
