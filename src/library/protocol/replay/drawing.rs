//! The space-time diagram of a run without time. Its axis counts steps.

use super::step::{Action, Ending, Step};
use crate::actor::{Design, Node, Output, Roles};
use crate::cluster::{Arrow, During, LocalEvent, SpaceTime, arrow_label, brief};
use pillars_core::sorting::SharedSort as _;

/// The part of a step that a request or a reply takes between a client and its node.
const HOP: f64 = 0.4;

pub(crate) struct Drawing {
    drawn: SpaceTime,
    time: f64,
    /// The arrow of each message, in the order in which they were sent.
    arrows: Vec<usize>,
    labels: Vec<String>,
    down: Vec<Option<f64>>,
    /// The latest step of each node.
    acted: Vec<f64>,
}

impl Drawing {
    pub fn new(roles: &Roles) -> Self {
        let nodes = roles.nodes();
        let processes = (0..nodes).map(|node| roles.name(node)).collect();
        let drawn = SpaceTime { processes, ..SpaceTime::default() };
        let (labels, down) = (vec![String::new(); nodes], vec![None; nodes]);
        Self { drawn, time: 0.0, arrows: vec![], labels, down, acted: vec![0.0; nodes] }
    }

    /// Draws the cause of a step. `letter` is the number of its message, if it has one.
    pub fn begins(&mut self, design: &Design, step: &Step, letter: Option<usize>) {
        self.time += f64::from(u8::from(!step.is_start()));
        let (node, time) = (step.node, self.time);
        if step.event().is_some() {
            self.acted[node] = time;
        }
        let arrow = letter.map(|letter| self.arrows[letter]);
        match (&step.action, arrow.map(|at| &mut self.drawn.messages[at])) {
            (Action::Lose { .. }, Some(arrow)) => arrow.lost = Some(time),
            (_, Some(arrow)) if arrow.arrived.is_none() => arrow.arrived = Some(time),
            (_, Some(arrow)) => {
                let again = Arrow { arrived: Some(time), ..arrow.clone() };
                self.drawn.messages.push(again);
            }
            // A node that is a client needs no second lane.
            (Action::Request { call, .. }, _) if design.policy.is_client(node) => {
                self.event(node, design.object.call_text(call), false);
            }
            (Action::Request { client, call, .. }, _) => {
                let client = self.lane(*client);
                self.hop((client, node), time - HOP, design.object.call_text(call));
            }
            (Action::Timer(timer), _) => {
                self.event(node, format!("timer {}", brief(format!("{timer:?}"))), false);
            }
            (Action::Sync, _) => self.event(node, "synced".to_owned(), false),
            (Action::Crash { loses }, _) => {
                self.down[node] = Some(time);
                if *loses > 0 {
                    let writes = if *loses == 1 { "write" } else { "writes" };
                    self.event(node, format!("loses {loses} {writes}"), true);
                }
            }
            (Action::Restart { .. }, _) => self.comes_back(node),
            (Action::End(Ending::Loop(length)), _) => self.loops(*length),
            _ => {}
        }
    }

    /// Draws what leaves a node. `client` is the client that gets it, if one does.
    pub fn output(&mut self, design: &Design, node: &Node, output: &Output, client: Option<usize>) {
        let from = node.number();
        let label = match output {
            Output::Send(to, message) => {
                let label =
                    arrow_label(&format!("{message:?}"), &node.program.message_label(message));
                let (to, sent) = (*to, self.time);
                self.arrows.push(self.drawn.messages.len());
                let arrow = Arrow { from, sent, to, arrived: None, lost: None, label };
                return self.drawn.messages.push(arrow);
            }
            Output::Reply(_, reply) => design.object.reply_text(reply),
            Output::Refuse(_) => "refused".to_owned(),
            Output::Timer(..) | Output::Sync => return,
        };
        match client {
            Some(_) if design.policy.is_client(from) => {
                self.event(from, format!("→ {label}"), false)
            }
            Some(client) => {
                let client = self.lane(client);
                self.hop((from, client), self.time, label);
            }
            None => {}
        }
    }

    /// Draws the state of a node after its step, and the guarantee that the step has broken.
    pub fn ends(&mut self, number: usize, node: &Node, broken: Option<&str>) {
        let label = node.program.label();
        if label != self.labels[number] {
            self.labels[number].clone_from(&label);
            self.event(number, label, false);
        }
        if let Some(property) = broken {
            self.event(number, format!("broken: {property}"), true);
        }
    }

    pub fn finish(mut self) -> SpaceTime {
        self.time += HOP;
        (0..self.down.len()).for_each(|node| self.comes_back(node));
        self.drawn.messages.order_by(|a, b| a.sent.total_cmp(&b.sent));
        self.drawn
    }

    fn event(&mut self, process: usize, label: String, is_marked: bool) {
        let time = self.time;
        // Two events of one step would be drawn over each other.
        match self.drawn.events.last_mut().filter(|it| (it.process, it.time) == (process, time)) {
            Some(last) if label.is_empty() => last.is_marked |= is_marked,
            Some(last) => {
                last.label = format!("{}; {label}", last.label);
                last.is_marked |= is_marked;
            }
            None => self.drawn.events.push(LocalEvent { process, time, label, is_marked }),
        }
    }

    fn hop(&mut self, (from, to): (usize, usize), sent: f64, label: String) {
        let arrow = Arrow { from, sent, to, arrived: Some(sent + HOP), lost: None, label };
        self.drawn.messages.push(arrow);
    }

    fn lane(&mut self, client: usize) -> usize {
        let (name, processes) = (format!("client {client}"), &mut self.drawn.processes);
        let clients = &processes[self.down.len()..];
        let known = clients.iter().position(|other| *other == name);
        known.map(|at| at + self.down.len()).unwrap_or_else(|| {
            processes.push(name);
            processes.len() - 1
        })
    }

    /// Marks the steps before this one as a loop, on the lanes of the nodes that take part.
    fn loops(&mut self, length: usize) {
        let (from, to) = (self.time - length as f64 - HOP, self.time - 1.0 + HOP);
        for process in (0..self.acted.len()).filter(|node| self.acted[*node] > from) {
            self.drawn.whiles.push(During { process, from, to, label: "loop".to_owned() });
        }
    }

    fn comes_back(&mut self, process: usize) {
        if let Some(from) = self.down[process].take() {
            let during = During { process, from, to: self.time, label: "down".to_owned() };
            self.drawn.whiles.push(during);
        }
    }
}
