//! Global snapshots, assembled from the states that the processes record (Chandy and Lamport,
//! 1985).

use super::execution::Execution;
use pillars_core::sim::Estimate;
use pillars_core::sorting::SharedSort as _;
use pillars_protocol::tools::cluster::{Arrow, LocalEvent, SpaceTime};

/// How the processes decide when to record their states for a global snapshot.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_truth::time::*;
/// let bank = Transfers::accounts(4);
/// assert_eq!(bank.simulate(SnapshotBy::Markers, Trials::runs(20)).right.mean, 1.0);
/// assert!(bank.simulate(SnapshotBy::Clocks, Trials::runs(20)).right.mean < 0.5);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotBy {
    /// The algorithm of Chandy and Lamport (1985): markers separate the messages that were sent
    /// before the snapshot from those sent after it. Messages that arrive between a process's own
    /// record and the marker of a channel are recorded as under way on that channel.
    Markers,
    /// Each process records its state when its own clock shows an agreed time. Messages under way
    /// are not recorded.
    Clocks,
}

/// The snapshot of one run of [`Transfers`](super::Transfers).
#[derive(Clone, Debug, PartialEq)]
pub struct Snapshot {
    /// The recorded balance of each account.
    pub balances: Vec<u64>,
    /// The recorded money under way: sender, receiver and amount.
    pub under_way: Vec<(usize, usize, u64)>,
    /// The true time at which each account recorded its balance, in milliseconds.
    pub times: Vec<f64>,
    /// The cut: for each account, the number of transfers that it had sent or received by then.
    pub cut: Vec<usize>,
    /// The amount of money that there really is.
    pub money: u64,
    /// All transfers as an execution. Message k carries the amount `amounts[k]`.
    pub execution: Execution,
    /// The amount of each message.
    pub amounts: Vec<u64>,
    /// The markers: sender, time of sending, receiver and time of arrival. Times are in
    /// milliseconds.
    pub markers: Vec<(usize, f64, usize, f64)>,
}

/// The result of [`Transfers::simulate`](super::Transfers::simulate). Every estimate is a mean over the runs, with its
/// confidence interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SnapshotSurvey {
    /// The share of snapshots with the correct amount of money, from 0 to 1.
    pub right: Estimate,
    /// The share of snapshots in which money is missing, from 0 to 1.
    pub less: Estimate,
    /// The share of snapshots that contain more money than there is, from 0 to 1.
    pub more: Estimate,
    /// The size of the error as a share of all money.
    pub off_by: Estimate,
    /// The share of snapshots whose cut is consistent, from 0 to 1.
    pub consistent: Estimate,
}

impl Snapshot {
    /// Returns the amount of money in the snapshot, in accounts and under way.
    pub fn total(&self) -> u64 {
        let under_way = self.under_way.iter().map(|(_, _, amount)| amount);
        self.balances.iter().chain(under_way).sum()
    }

    /// Returns whether the cut is consistent: it contains no arrival of a message that was sent
    /// after it.
    pub fn is_consistent(&self) -> bool {
        self.execution.is_consistent(&self.cut)
    }

    /// Returns the run as a space-time diagram, with the transfers, the markers, and the moment at
    /// which each account recorded its balance. The cut is at `times`.
    pub fn space_time(&self) -> SpaceTime {
        let blank = vec![""; self.execution.events().len()];
        let mut drawn = self.execution.space_time(&blank);
        drawn.processes = (0..self.times.len()).map(|it| format!("account {it}")).collect();
        for (arrow, amount) in drawn.messages.iter_mut().zip(&self.amounts) {
            arrow.label = amount.to_string();
        }
        for (process, (time, balance)) in self.times.iter().zip(&self.balances).enumerate() {
            let label = format!("has {balance}");
            drawn.events.push(LocalEvent { process, time: *time, label, is_marked: true });
        }
        drawn.events.order_by(|a, b| a.time.total_cmp(&b.time));
        drawn.messages.extend(self.markers.iter().map(|&(from, sent, to, arrived)| Arrow {
            from,
            sent,
            to,
            arrived: Some(arrived),
            lost: None,
            label: "marker".to_owned(),
        }));
        drawn.messages.order_by(|a, b| a.sent.total_cmp(&b.sent));
        drawn
    }

    pub(super) fn summary(snapshots: &[[f64; 5]]) -> SnapshotSurvey {
        let over = |i: usize| Estimate::of(&snapshots.iter().map(|it| it[i]).collect::<Vec<_>>());
        let (right, less, more) =
            (over(0).with_bound(1.0), over(1).with_bound(1.0), over(2).with_bound(1.0));
        SnapshotSurvey { right, less, more, off_by: over(3), consistent: over(4).with_bound(1.0) }
    }

    /// The measures in the order of [`SnapshotSurvey`].
    pub(super) fn measures(&self) -> [f64; 5] {
        let (total, money) = (self.total(), self.money);
        let off_by = total.abs_diff(money) as f64 / money as f64;
        let flag = |it: bool| f64::from(u8::from(it));
        [
            flag(total == money),
            flag(total < money),
            flag(total > money),
            off_by,
            flag(self.is_consistent()),
        ]
    }
}
