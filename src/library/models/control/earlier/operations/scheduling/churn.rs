//! How many tasks run at the same time, from how many start: Little's law at the size of published
//! clusters.

use pillars_core::checks::positive;

/// The number of tasks that run at the same time when `started` of them start per `period` and live
/// for the mean time `life`, both in the same unit: Little's law, rate × life.
///
/// Google said in a talk at GlueCon in May 2014 (Beda, "Containers at Scale") that it started 2
/// billion containers per week. That is 3,307 per second, not the number of running containers. If
/// they live for a minute, 198,413 run at the same time.
///
/// ```
/// # use pillars_control::operations::churn;
/// let week = 7.0 * 86_400.0;
/// assert_eq!(churn(2e9, week, 60.0).round(), 198_413.0);
/// ```
///
/// # Panics
/// If an argument is not a positive number.
///
/// An earlier model, succeeded by `Cluster`.
#[track_caller]
pub fn churn(started: f64, period: f64, life: f64) -> f64 {
    const PLACE: &str = "churn";
    positive(PLACE, "number that start in a period", started) / positive(PLACE, "period", period)
        * positive(PLACE, "mean life", life)
}

/// The largest size for which a cluster is designed.
///
/// An earlier model, succeeded by `Cluster`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClusterLimits {
    /// The number of machines.
    pub nodes: u64,
    /// The number of pods in the cluster.
    pub pods: u64,
    /// The number of containers in the cluster.
    pub containers: u64,
    /// The number of pods on one machine.
    pub pods_a_node: u64,
}

impl ClusterLimits {
    /// The limits of one Kubernetes cluster ("Considerations for large clusters", in its
    /// documentation): 5,000 nodes, 150,000 pods, 300,000 containers, and 110 pods on a node.
    pub const KUBERNETES: Self =
        Self { nodes: 5_000, pods: 150_000, containers: 300_000, pods_a_node: 110 };

    /// The number of clusters needed for this many containers at the same time.
    ///
    /// # Panics
    /// If `containers` is not a positive number.
    #[track_caller]
    pub fn clusters(&self, containers: f64) -> u64 {
        let all = positive("ClusterLimits::clusters", "number of containers", containers);
        (all / self.containers as f64).ceil() as u64
    }

    /// The mean number of pods on each node if both nodes and pods are at their limits: 30 in
    /// Kubernetes, far below the limit of a single node. Not all limits can be reached together.
    pub fn pods_at_the_limit(&self) -> f64 {
        self.pods as f64 / self.nodes as f64
    }
}
