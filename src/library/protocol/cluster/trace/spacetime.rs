//! The data of a space-time diagram (Lamport, 1978): what each process did at which time, and the
//! messages between the processes.

use crate::cluster::outcome::{Asked, Outcome};
use crate::cluster::workload::Workload;
use pillars_core::number::apart;
use pillars_core::sorting::SharedSort as _;
use pillars_history::consistency::{End, Printable};
use std::cmp::Reverse;
use std::ops::Range;

/// The data of a space-time diagram: processes, their events, and the messages between them.
/// `System::trace` records one from a run, with times in milliseconds. A cell draws it with
/// `SpaceTimeDiagram`.
///
/// ```
/// # use pillars_protocol::tools::actor::System;
/// # use pillars_stores::*;
/// # use pillars_protocol::tools::cluster::*;
/// let (_, drawn) = System::of(3, Abd::new).trace(&Scenario::nodes(3), 0);
/// assert_eq!(drawn.processes.len(), 3);
/// let start = drawn.during(0.0, 50.0); // the first 50 ms alone
/// assert!(start.messages.len() < drawn.messages.len());
/// ```
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SpaceTime {
    /// The names of the processes. Elsewhere a process is named by its index in this list.
    pub processes: Vec<String>,
    /// The events of all processes, in the order of time.
    pub events: Vec<LocalEvent>,
    /// The messages, in the order in which they were sent.
    pub messages: Vec<Arrow>,
    /// Periods in which a process was in a special state, such as being down.
    pub whiles: Vec<During>,
}

/// An event at one process.
#[derive(Clone, Debug, PartialEq)]
pub struct LocalEvent {
    /// The index of the process.
    pub process: usize,
    /// The time of the event.
    pub time: f64,
    /// The text beside the event; it is often empty.
    pub label: String,
    /// Whether the diagram highlights the event.
    pub is_marked: bool,
}

/// A message from one process to another.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The index of the process that sent it.
    pub from: usize,
    /// The time at which it was sent.
    pub sent: f64,
    /// The index of the process that it was sent to.
    pub to: usize,
    /// The time at which it arrived, if it did.
    pub arrived: Option<f64>,
    /// The time at which it was lost, if it was. A message that neither arrived nor was lost is
    /// still under way at the end.
    pub lost: Option<f64>,
    /// The text beside the message.
    pub label: String,
}

/// A period in which a process was in a special state.
#[derive(Clone, Debug, PartialEq)]
pub struct During {
    /// The index of the process.
    pub process: usize,
    /// The start of the period.
    pub from: f64,
    /// The end of the period.
    pub to: f64,
    /// The name of the state, such as "down".
    pub label: String,
}

impl SpaceTime {
    /// Adds the clients of a run: each client that asks something becomes a process, and its requests and their responses
    /// become messages.
    ///
    /// ```
    /// # use pillars_protocol::tools::actor::System;
    /// # use pillars_stores::Abd;
    /// # use pillars_protocol::tools::cluster::Scenario;
    /// let short = Scenario::nodes(3).clients(1).until(50.0);
    /// let (outcome, run) = System::of(3, Abd::new).trace(&short, 0);
    /// assert_eq!(run.with_clients(&outcome).processes[3], "client of node 0");
    /// ```
    pub fn with_clients<O: Workload>(self, outcome: &Outcome<O>) -> Self {
        self.with_clients_of(&outcome.history.printable(), &outcome.asked, None, usize::MAX)
    }

    /// Adds clients until the diagram has `most` processes: the client of the operation `first`, and then the clients
    /// with the most recent requests.
    pub(crate) fn with_clients_of(
        mut self,
        operations: &[Printable],
        asked: &[Asked],
        first: Option<usize>,
        most: usize,
    ) -> Self {
        let nodes = self.processes.len();
        let operations = operations.iter().zip(asked);
        let mut clients: Vec<(usize, usize)> = vec![];
        let first = first.and_then(|it| operations.clone().nth(it));
        for (operation, asked) in first.into_iter().chain(operations.clone().rev()) {
            let client = (asked.node, operation.process);
            if !clients.contains(&client) && nodes + clients.len() < most {
                clients.push(client);
            }
        }
        // Reverse the order of the clients. When the processes are drawn on a circle, the clients of the first and the
        // last node are then beside their nodes.
        clients.sort_unstable_by_key(|(node, process)| (Reverse(*node), *process));
        for (place, (node, _)) in clients.iter().enumerate() {
            let others = clients[..place].iter().filter(|(other, _)| other == node).count();
            let number = if others == 0 { String::new() } else { format!(" ({})", others + 1) };
            self.processes.push(format!("client of node {node}{number}"));
        }
        for (operation, Asked { node, .. }) in operations {
            let is_it = |(_, client): &(usize, usize)| *client == operation.process;
            let Some(lane) = clients.iter().position(is_it).map(|place| nodes + place) else {
                continue;
            };
            let mut tells = |from: usize, to: usize, time: f64, label: String| {
                let arrow = Arrow { from, sent: time, to, arrived: Some(time), lost: None, label };
                self.messages.push(arrow);
            };
            tells(lane, *node, operation.invoked, operation.call.to_string());
            match &operation.end {
                Some(End::Returned(reply)) => {
                    tells(*node, lane, operation.ended, reply.to_string());
                }
                Some(End::Failed) => tells(*node, lane, operation.ended, "refused".to_owned()),
                Some(End::TimedOut) | None => {}
            }
        }
        self.messages.order_by(|a, b| a.sent.total_cmp(&b.sent));
        self
    }

    /// Formats a time with enough digits to distinguish it from the nearest event.
    pub(crate) fn time(&self, time: f64) -> String {
        let Self { events, messages, whiles, .. } = self;
        let times = events.iter().map(|event| event.time);
        let times = times
            .chain(messages.iter().flat_map(|it| [Some(it.sent), it.arrived, it.lost]).flatten());
        let times = times.chain(whiles.iter().flat_map(|it| [it.from, it.to]));
        let gaps = times.map(|other| (other - time).abs()).filter(|gap| *gap > 1e-9);
        apart(time, gaps.fold(f64::INFINITY, f64::min), 2)
    }

    /// A diagram of these processes, without events or messages yet.
    pub fn of(processes: &[&str]) -> Self {
        let processes = processes.iter().map(|&name| name.to_owned()).collect();
        Self { processes, ..Self::default() }
    }

    /// Adds a message that is under way `during` a period.
    ///
    /// ```
    /// # use pillars_protocol::tools::cluster::SpaceTime;
    /// let run = SpaceTime::of(&["client", "server"])
    ///     .message(0, 1, 0.0..2.0, "add 1").event(1, 2.5, "adds").lost(1, 0, 3.0..4.0, "done");
    /// assert_eq!((run.messages[0].arrived, run.messages[1].arrived), (Some(2.0), None));
    /// ```
    pub fn message(self, from: usize, to: usize, during: Range<f64>, label: &str) -> Self {
        let (sent, arrived, label) = (during.start, Some(during.end), label.to_owned());
        self.with_arrow(Arrow { from, sent, to, arrived, lost: None, label })
    }

    /// Adds a message that is sent at the start of a period, and lost at its end.
    pub fn lost(self, from: usize, to: usize, during: Range<f64>, label: &str) -> Self {
        let (sent, lost, label) = (during.start, Some(during.end), label.to_owned());
        self.with_arrow(Arrow { from, sent, to, arrived: None, lost, label })
    }

    fn with_arrow(mut self, arrow: Arrow) -> Self {
        self.messages.insert(self.messages.partition_point(|it| it.sent <= arrow.sent), arrow);
        self
    }

    /// Adds an event at a process.
    pub fn event(mut self, process: usize, time: f64, label: &str) -> Self {
        let event = LocalEvent { process, time, label: label.to_owned(), is_marked: false };
        self.events.insert(self.events.partition_point(|it| it.time <= time), event);
        self
    }

    /// Gives the first processes other names.
    pub fn named(mut self, names: &[&str]) -> Self {
        for (process, name) in self.processes.iter_mut().zip(names) {
            (*name).clone_into(process);
        }
        self
    }

    /// Gives each message the label that `label` makes of its number and its present label.
    ///
    /// ```
    /// # use pillars_protocol::tools::cluster::SpaceTime;
    /// let run = SpaceTime::of(&["0", "1"]).message(0, 1, 0.0..2.0, "Query(7)").named(&["Ann"]);
    /// let short = run.relabelled(|_, label| label.replace("(7)", ""));
    /// assert_eq!((&*short.processes[0], &*short.messages[0].label), ("Ann", "Query"));
    /// ```
    pub fn relabelled(mut self, label: impl Fn(usize, &str) -> String) -> Self {
        for (number, message) in self.messages.iter_mut().enumerate() {
            message.label = label(number, &message.label);
        }
        self
    }

    /// The part of the diagram between the times `from` and `to`. It keeps messages that were sent
    /// or arrived in that period.
    pub fn during(&self, from: f64, to: f64) -> Self {
        let within = |time: f64| (from..=to).contains(&time);
        Self {
            processes: self.processes.clone(),
            events: self.events.iter().filter(|event| within(event.time)).cloned().collect(),
            messages: self
                .messages
                .iter()
                .filter(|it| within(it.sent) || it.arrived.is_some_and(within))
                .cloned()
                .collect(),
            whiles: self
                .whiles
                .iter()
                .filter(|it| it.from <= to && it.to >= from)
                .map(|it| During { from: it.from.max(from), to: it.to.min(to), ..it.clone() })
                .collect(),
        }
    }
}
