//! Stale reads under leader leases when clocks drift further apart than the leases allow for.

use super::replica::Raft;
use super::scenarios::slow_leader;
use pillars_core::sim::Estimate;

/// An experiment with leader leases and drifting clocks: how many reads are stale if the leader's
/// clock is slow, the other clocks are fast, and the leader is cut off from the other nodes but not
/// from its clients (Ongaro 2014, section 6.4.1).
///
/// Election timeouts are 150 to 165 ms. By the leader's clock, a lease lasts 150 ms divided by the
/// bound from the sending of the last heartbeat that was answered. By their own clocks, the other
/// nodes wait for at least 150 ms after its arrival.
///
/// ```
/// # use pillars_truth::raft::Leases;
/// // The leases allow for a ratio of 1.1 between the clocks; a drift of 1 % stays below it.
/// let rows = Leases::bound(1.1).stale_reads(&[0.01], 10);
/// assert_eq!(rows[0].stale.mean, 0.0);
/// ```
///
/// An earlier model, succeeded by the leases of chapter 7c.
#[derive(Clone, Copy, Debug)]
pub struct Leases {
    bound: f64,
    seed: u64,
}

/// The results of [`Leases::stale_reads`] for one drift.
///
/// An earlier model, succeeded by the leases of chapter 7c.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LeaseRow {
    /// By which share the leader's clock is slow and the other clocks are fast: 0.05 is 5 %.
    pub drift: f64,
    /// How many times as fast as the leader's clock the other clocks run. Leases are safe if this
    /// is not greater than their bound.
    pub ratio: f64,
    /// How long the lease can last after the other nodes have stood for election, in milliseconds,
    /// if messages take no time. The election and the first write take some of this time.
    pub exposed: f64,
    /// The share of reads that were stale, from 0 to 1.
    pub stale: Estimate,
    /// The share of runs that were linearizable, from 0 to 1.
    pub linearizable: Estimate,
}

/// The election timeouts, in milliseconds. The range is narrow, because random timeouts would hide
/// the drift.
const TIMEOUTS: (f64, f64) = (150.0, 165.0);

impl Leases {
    /// Creates the experiment with leases that are safe as long as no clock runs more than `bound`
    /// times as fast as another one.
    ///
    /// # Panics
    /// If the bound is not a number of at least 1.
    #[track_caller]
    pub fn bound(bound: f64) -> Self {
        assert!(
            bound >= 1.0 && bound.is_finite(),
            "Leases::bound: the bound on the ratio of two clocks' speeds must be at least 1, but it \
             is {bound}; use 1.1 for a difference of 10 %"
        );
        Self { bound, seed: 1 }
    }

    /// Sets the seed of all random numbers.
    pub fn seed(self, seed: u64) -> Self {
        Self { seed, ..self }
    }

    /// Measures stale reads for each drift, in `runs` runs of 700 ms, in each of which the leader
    /// is cut off once.
    ///
    /// # Panics
    /// If there are fewer than 2 runs, or a drift is not at least 0 and below 1.
    #[track_caller]
    pub fn stale_reads(&self, drifts: &[f64], runs: usize) -> Vec<LeaseRow> {
        let (bound, (low, high)) = (self.bound, TIMEOUTS);
        if let Some(drift) = drifts.iter().find(|drift| !(0.0..1.0).contains(*drift)) {
            panic!(
                "Leases::stale_reads: a drift must be at least 0 and below 1, but one is {drift}; \
                 use 0.05 for 5 %"
            );
        }
        let replica =
            |node| Raft::new(node).timeouts(low, high).heartbeat(25.0).led_by(0).leases(bound);
        let row = |&drift: &f64| {
            let survey = slow_leader(drift).seed(self.seed).survey(replica, runs);
            let ends = low / bound / (1.0 - drift);
            LeaseRow {
                drift,
                ratio: (1.0 + drift) / (1.0 - drift),
                exposed: (ends - low / (1.0 + drift)).max(0.0),
                stale: survey.stale_reads(),
                linearizable: survey.linearizable(),
            }
        };
        drifts.iter().map(row).collect()
    }
}
