//! What a run may cost.

use super::faults::Layout;
use super::usage::Usage;
use crate::cluster::{Outcome, Workload};

/// Calls before this time do not count towards the latency, so that a first election does not. In milliseconds.
const WARM_UP: f64 = 1_000.0;

/// The limits of a run. Costs are means over all operations.
#[derive(Clone, Copy)]
pub(super) struct Budget {
    /// The milliseconds, the messages, the bytes sent and the bytes written, or `None` if only space is limited.
    pub costs: Option<[f64; 4]>,
    /// The most bytes in the memory of a server, and on its disk.
    pub memory: f64,
    pub disk: f64,
}

/// The most bytes in the memory or on the disk of a node that is not a server.
const OTHERS: f64 = 1_000.0;

/// A measured cost, and its limit.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Figure {
    /// What was measured, such as "messages per operation".
    pub name: &'static str,
    /// The measured value.
    pub used: f64,
    /// The highest value that passes.
    pub limit: f64,
}

impl Budget {
    pub fn figures<O: Workload>(
        &self,
        layout: &Layout,
        outcome: &Outcome<O>,
        usage: &Usage,
    ) -> Vec<Figure> {
        let answered = || outcome.history.operations().iter().filter(|it| it.reply().is_some());
        let warm = answered().filter(|it| it.invoked >= WARM_UP);
        let latencies: Vec<f64> = warm.map(|it| it.ended - it.invoked).collect();
        let each = |all: usize| all as f64 / answered().count().max(1) as f64;
        let costs = [
            (
                "milliseconds per operation",
                latencies.iter().sum::<f64>() / latencies.len().max(1) as f64,
            ),
            ("messages per operation", each(outcome.messages.0 as usize)),
            ("bytes sent per operation", each(usage.sent)),
            ("bytes written per operation", each(usage.written)),
        ];
        let most = |bytes: &[usize], of_servers: bool| {
            let counts = |node: &usize| layout.servers().any(|it| it == *node) == of_servers;
            (0..bytes.len()).filter(counts).map(|node| bytes[node]).max().unwrap_or(0) as f64
        };
        let others = most(&usage.memory, false).max(most(&usage.disk, false));
        let space = [
            (("bytes in a server's memory", most(&usage.memory, true)), self.memory),
            (("bytes on a server's disk", most(&usage.disk, true)), self.disk),
            (("bytes in the memory or on the disk of any other node", others), OTHERS),
        ];
        let all = costs.into_iter().zip(self.costs.into_iter().flatten()).chain(space);
        all.map(|((name, used), limit)| Figure { name, used, limit }).collect()
    }
}
