//! Results over time as a table.

use super::{OverTime, Summary};
use crate::table::Table;
use std::sync::Arc;

impl OverTime {
    /// A row for each interval, or for each kind of call and node in it. The columns are `time`, at which
    /// the interval begins, `call` and `node` if they were asked for, the fields of [`Summary`], and `answered`.
    /// `queue` and `utilization` are there only if the nodes have service times, and `disk_queue` and
    /// `disk_utilization` only if some node syncs. The columns on visibility
    /// are there for registers, key-value stores, counters and sets. Of these, a live view's results have only `lag`.
    pub fn table(&self) -> Table {
        let groups = self.groups();
        let mut rows: Vec<(&Self, Summary)> = vec![];
        for group in &groups {
            rows.extend(group.intervals().into_iter().map(|summary| (group, summary)));
        }
        rows.sort_by(|a, b| a.1.during.start.total_cmp(&b.1.during.start));
        let counts =
            |of: &dyn Fn(&Summary) -> usize| Vec::from_iter(rows.iter().map(|row| of(&row.1)));
        let numbers = |of: fn(&Summary) -> Option<f64>| {
            Arc::new(Vec::from_iter(rows.iter().map(|row| of(&row.1))))
        };

        let runs = match self.runs.len() {
            1 => "one run".to_owned(),
            runs => format!("{runs} runs together"),
        };
        let latency = self.timed("latency");
        let caption = match self.is_answered_only {
            true => format!("The answered requests of {runs}, and their {latency}"),
            false if rows.iter().any(|row| row.1.slowest == Some(f64::INFINITY)) => format!(
                "The requests of {runs}, and their {latency}; ∞ means no response, and the mean is that of the responses"
            ),
            false => format!("The requests of {runs}, and their {latency}"),
        };
        let mut table = Table::new(&caption)
            .noted(&self.shared_doubts())
            .with("time", numbers(|it| Some(it.during.start)));
        if self.is_by_call {
            table = table.texts(
                "call",
                &Vec::from_iter(rows.iter().map(|row| row.0.call.as_deref().unwrap_or_default())),
            );
        }
        if self.is_by_node {
            table =
                table.counts("node", &Vec::from_iter(rows.iter().flat_map(|row| row.0.selected())));
        }

        table = table
            .counts("requests", &counts(&|it| it.requests))
            .counts("attempts", &counts(&|it| it.attempts));
        for (at, name) in self.outcome_names() {
            table = table.counts(name, &counts(&|it| it.outcomes()[at]));
        }
        if self.runs[0].judges_reads {
            table = table.counts("answered", &counts(&|it| it.fresh + it.stale));
        }
        table = table
            .with("mean", numbers(|it| it.mean))
            .with("median", numbers(|it| it.median))
            .with("p99", numbers(|it| it.p99))
            .with("slowest", numbers(|it| it.slowest));
        if !self.runs[0].occupancy.is_empty() {
            table = table
                .with("queue", numbers(|it| it.queue))
                .with("utilization", numbers(|it| it.utilization));
        }
        if self.has_disks() {
            table = table
                .with("disk_queue", numbers(|it| it.disk_queue))
                .with("disk_utilization", numbers(|it| it.disk_utilization));
        }
        if self.visibility.is_empty() {
            return table;
        }
        if !self.counts_ends {
            table = table
                .with("visible_median", numbers(|it| it.visible_median))
                .with("visible_slowest", numbers(|it| it.visible_slowest))
                .counts("never_visible", &counts(&|it| it.never_visible));
        }
        table.with("lag", numbers(|it| it.lag))
    }
}

impl From<OverTime> for Table {
    fn from(results: OverTime) -> Self {
        results.table()
    }
}
