//! Where the work went: the load of each node, divided into first attempts, retries and the kinds of message.

use super::OverTime;
use super::charts::{BLACK, DASHED};
use crate::chart::stepper::Kinds;
use crate::chart::{Chart, Panels};
use crate::table::Table;
use crate::tools::cluster::Sent;
use pillars_core::doubt::unused;
use pillars_core::sim::Estimate;
use pillars_core::traffic::{JobKind, Level, Work};
use std::collections::BTreeMap;
use std::ops::Range;

/// The most nodes of a figure.
const NODES: usize = 12;

/// The clients' jobs are blue. The colours of the messages mean nothing, and the last one is for all further kinds.
const FIRST_ATTEMPTS: (u8, u8, u8) = (158, 202, 235);
const RETRIES: (u8, u8, u8) = (0, 98, 155);
const MESSAGES: [(u8, u8, u8); 6] = [
    (123, 104, 217),
    (222, 190, 155),
    (60, 122, 132),
    (205, 195, 245),
    (150, 108, 74),
    (205, 205, 210),
];

/// The kinds of job, in the order in which they are listed and stacked.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    FirstAttempts,
    Retries,
    Message(String),
}

impl Kind {
    pub fn name(&self) -> &str {
        match self {
            Self::FirstAttempts => "first attempts",
            Self::Retries => "retries",
            Self::Message(name) => name,
        }
    }
}

/// The jobs of some kinds in a period, as a mean over the runs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Load {
    /// The jobs that arrive in a second, and those among them that repeat an earlier message.
    pub rate: f64,
    pub repeats: f64,
    /// The share of the time that they need, and the share that they get.
    pub offered: f64,
    pub busy: f64,
}

impl std::iter::Sum for Load {
    fn sum<I: Iterator<Item = Self>>(loads: I) -> Self {
        loads.fold(Self::default(), |sum, it| Self {
            rate: sum.rate + it.rate,
            repeats: sum.repeats + it.repeats,
            offered: sum.offered + it.offered,
            busy: sum.busy + it.busy,
        })
    }
}

/// The records of all runs by node and kind, each with the number of its run.
type Records<'a> = BTreeMap<(usize, Kind), Vec<(usize, &'a Work)>>;

impl OverTime {
    /// Where the work went in the selected period. The table has a row for each node and each kind of
    /// job: the clients' first attempts, their retries, and each kind of message from another node. The
    /// scenario must be [`profiled`](crate::tools::cluster::Scenario::profiled).
    ///
    /// | column | meaning |
    /// |---|---|
    /// | `rate` | the jobs that arrive in a second, even if the node then drops them |
    /// | `repeats` | the messages among them that equal an earlier one from the same sender |
    /// | `offered_load` | the share of the node's time that these jobs need. Above 1 in all, the node cannot keep up |
    /// | `utilization` | the share that they get. A node's rows add up to its utilisation |
    ///
    /// The last two columns are there only if nodes have service times. All numbers are means over the
    /// runs, and cover all kinds of call.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let busy = Scenario::nodes(3).arrivals(Arrivals::poisson(0.3)).service(Distribution::exponential(0.2));
    /// let results = System::of(3, Abd::new).simulate(&busy.profiled(), Trials::runs(5));
    /// display(results.during(200.0..1000.0).load_table());
    /// display(results.load_chart("The load of each node"));
    /// ```
    ///
    /// # Panics
    /// If the scenario is not profiled.
    #[track_caller]
    pub fn load_table(&self) -> Table {
        self.covers_all_calls();
        let mut loads = self.loads();
        loads.retain(|_, load| load.rate > 0.0 || load.busy > 0.0);
        let column = |of: fn(&Load) -> f64| Vec::from_iter(loads.values().map(of));

        let Range { start, end } = self.during;
        let table =
            Table::new(&format!("The jobs a second at each node, from {start} to {end} ms"))
                .counts("node", &Vec::from_iter(loads.keys().map(|(node, _)| *node)))
                .texts("kind", &Vec::from_iter(loads.keys().map(|(_, kind)| kind.name())))
                .numbers("rate", &column(|it| it.rate))
                .numbers("repeats", &column(|it| it.repeats));
        match self.runs[0].occupancy.is_empty() {
            true => table,
            false => table
                .numbers("offered_load", &column(|it| it.offered))
                .numbers("utilization", &column(|it| it.busy)),
        }
    }

    /// The jobs of one kind that the selected nodes receive in a second. The kinds are those of
    /// [`OverTime::load_table`], such as "retries" or "Append". After [`calls`](OverTime::calls), only the
    /// first attempts and retries of that kind of call count.
    ///
    /// # Panics
    /// If the scenario is not profiled, or if no node has received such a message.
    #[track_caller]
    pub fn load(&self, kind: &str) -> Estimate {
        let records = self.records();
        let kinds = [&Kind::FirstAttempts, &Kind::Retries].into_iter();
        let mut names = Vec::from_iter(kinds.chain(records.keys().map(|it| &it.1)).map(Kind::name));
        names.sort_unstable();
        names.dedup();
        assert!(
            names.contains(&kind),
            "OverTime::load: no job is of the kind {kind:?}; choose one of {names:?}"
        );

        let mut rates = vec![0.0; self.runs.len()];
        let selected =
            records.iter().filter(|((node, it), _)| self.nodes[*node] && it.name() == kind);
        for (run, work) in selected.flat_map(|(_, all)| all) {
            rates[*run] +=
                1000.0 * work.arrived.mean(&self.during) * self.selected_share(*run, work);
        }
        Estimate::of(&rates)
    }

    /// The share of some jobs that belongs to the selected kind of call.
    fn selected_share(&self, run: usize, work: &Work) -> f64 {
        let (run, is_retry) = (&self.runs[run], work.kind == JobKind::Retry);
        let Some(call) = &self.call else { return 1.0 };
        if let JobKind::Message(_) = work.kind {
            self.covers_all_calls();
            return 1.0;
        }
        let attempts = run.attempts.iter().filter(|it| {
            it.node == work.node
                && self.during.contains(&it.sent)
                && (it.sent > it.first_sent) == is_retry
        });
        let selected = attempts.clone().filter(|it| run.calls[it.call] == *call).count();
        selected as f64 / attempts.count().max(1) as f64
    }

    fn covers_all_calls(&self) {
        if self.call.is_some() {
            unused(
                "`calls` has no effect here, because a message does not tell which call it serves; leave it out.",
            );
        }
    }

    /// The numbers of [`OverTime::load_table`] over time, with a panel for each node and a stacked area for
    /// each kind of job. If nodes have service times, it shows the offered load, and a node is
    /// overloaded wherever the stack rises above 100 %. Otherwise it shows the jobs a second.
    ///
    /// # Panics
    /// If the scenario is not profiled, or if more than 12 nodes are selected.
    #[track_caller]
    pub fn load_chart(&self, title: &str) -> Panels {
        let count = self.selected().count();
        assert!(
            count <= NODES,
            "OverTime::load_chart: a figure has room for {NODES} nodes, but there are {count}; choose some with `nodes`, or use `load_table`"
        );
        self.covers_all_calls();
        Panels::new(title, self.load_charts())
    }

    /// A chart for each selected node.
    #[track_caller]
    pub(crate) fn load_charts(&self) -> Vec<Chart> {
        let mut records = self.records();
        records.retain(|(node, _), _| self.nodes[*node]);
        let whole = |all: &Vec<_>| self.measured(all, &self.during);

        // A service time may have no finite mean.
        let offered: f64 = records.values().map(|all| whole(all).offered).sum();
        let (label, height): (_, fn(Load) -> f64) = match offered > 0.0 && offered.is_finite() {
            true => ("offered load (%)", |it| 100.0 * it.offered),
            false => ("jobs a second", |it| it.rate),
        };

        let mut totals = BTreeMap::<&Kind, f64>::new();
        for ((_, kind), all) in &records {
            *totals.entry(kind).or_default() += height(whole(all));
        }
        let (layers, intervals) = (layers(totals), self.steps());

        let chart = |node: usize| {
            let mut chart = self.frame(&format!("node {node}"), label);
            for Layer { name, colour, kinds } in &layers {
                let own =
                    records.iter().filter(|((at, kind), _)| *at == node && kinds.contains(&kind));
                let own = Vec::from_iter(own.flat_map(|(_, all)| all.iter().copied()));
                let step =
                    |during: &Range<f64>| (during.clone(), height(self.measured(&own, during)));
                chart = chart.area(name, *colour, &Vec::from_iter(intervals.iter().map(step)));
            }
            if label.ends_with("(%)") {
                let times = [self.during.start, self.during.end];
                chart = chart.line("capacity", &times, &[100.0; 2]).looking((BLACK, DASHED));
            }
            chart
        };
        self.selected().map(chart).collect()
    }

    /// The load of each kind at each selected node.
    #[track_caller]
    pub(crate) fn loads(&self) -> BTreeMap<(usize, Kind), Load> {
        let selected = self.records().into_iter().filter(|((node, _), _)| self.nodes[*node]);
        selected.map(|(key, all)| (key, self.measured(&all, &self.during))).collect()
    }

    fn measured(&self, records: &[(usize, &Work)], during: &Range<f64>) -> Load {
        let mean = |level: fn(&Work) -> &Level| {
            let sum = records.iter().fold(0.0, |sum, (_, work)| sum + level(work).mean(during));
            sum / self.runs.len() as f64
        };
        Load {
            rate: 1000.0 * mean(|it| &it.arrived),
            repeats: 1000.0 * mean(|it| &it.repeated),
            offered: mean(|it| &it.offered),
            busy: mean(|it| &it.busy),
        }
    }

    /// The records of all nodes. A message has the name that it has in an animation.
    #[track_caller]
    fn records(&self) -> Records<'_> {
        assert!(
            self.runs.iter().all(|run| run.profile.is_some()),
            "OverTime: these runs have not counted the nodes' load; add `.profiled()` to the scenario, and simulate it again"
        );
        let all = || {
            let runs = self.runs.iter().enumerate();
            runs.flat_map(|(at, run)| run.profile.iter().flatten().map(move |work| (at, work)))
        };
        let samples = Vec::from_iter(all().filter_map(|(_, work)| match &work.kind {
            JobKind::Message(text) => Some(Sent::of(text)),
            _ => None,
        }));
        let kinds = Kinds::of(&samples);
        let names = kinds.names();

        let mut records = Records::new();
        for (run, work) in all() {
            let kind = match &work.kind {
                JobKind::FirstAttempt => Kind::FirstAttempts,
                JobKind::Retry => Kind::Retries,
                JobKind::Message(text) => {
                    let name = names.get(kinds.kind(&Sent::of(text)));
                    Kind::Message(name.map_or("others", String::as_str).to_owned())
                }
            };
            records.entry((work.node, kind)).or_default().push((run, work));
        }
        records
    }
}

/// An area of a chart.
struct Layer<'a> {
    name: &'a str,
    colour: (u8, u8, u8),
    kinds: Vec<&'a Kind>,
}

/// The areas for kinds with these totals. The clients' jobs lie at the bottom, and the largest kind of message on top,
/// where its growth moves no other area.
fn layers(totals: BTreeMap<&Kind, f64>) -> Vec<Layer<'_>> {
    let (mut messages, clients): (Vec<_>, Vec<_>) =
        totals.into_iter().partition(|(kind, _)| matches!(kind, Kind::Message(_)));
    messages.sort_by(|a, b| b.1.total_cmp(&a.1));
    let rest = if messages.len() > MESSAGES.len() {
        messages.split_off(MESSAGES.len() - 1)
    } else {
        vec![]
    };

    let single = |kind, colour| Layer { name: Kind::name(kind), colour, kinds: vec![kind] };
    let mut layers = Vec::from_iter(clients.into_iter().map(|(kind, _)| {
        single(kind, if *kind == Kind::Retries { RETRIES } else { FIRST_ATTEMPTS })
    }));
    if !rest.is_empty() {
        let kinds = rest.into_iter().map(|(kind, _)| kind).collect();
        layers.push(Layer { name: "other messages", colour: MESSAGES[MESSAGES.len() - 1], kinds });
    }
    layers.extend(
        messages.into_iter().zip(MESSAGES).rev().map(|((kind, _), colour)| single(kind, colour)),
    );
    layers
}
