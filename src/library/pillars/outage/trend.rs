//! Tells a lasting outage from a backlog that drains slowly.
//!
//! A server at a load of 0.95 needs twenty times the length of a pause to work off its backlog, and all that time its
//! clients may time out. They cannot tell that from an outage, but the trend of the backlog can.

use super::baseline::Norm;
use super::scales::WATCH;
use super::windows::Window;
use pillars_core::sim::Estimate;

/// A backlog that loses this share in half of the watch is draining, whatever the noise.
const CLEARLY: f64 = 0.25;
/// If the runs agree closely, this share is enough.
const BARELY: f64 = 0.01;
/// In a lasting outage, the runs must rule out that the backlog loses this share, or less if the watch is short.
const STEADY: f64 = 0.1;

/// The state of one run at the end of its watch.
#[derive(Clone, Debug)]
pub struct Ending {
    /// The seed of the run, and how long it was watched after the fault.
    pub seed: u64,
    pub watch: f64,
    /// The timer for which the watch has waited, and the time from the end of the fault until it was due.
    pub awaited: Option<(String, f64)>,
    /// A periodic timer that no longer fires.
    pub stopped: Option<String>,
    /// The last quarter of the watch.
    pub last: Window,
    /// For how many quarters the run has been abnormal, counted back from its end.
    pub abnormal: usize,
    /// Whether requests still fail, and whether the throughput is still low, and not just by chance.
    pub is_failing: bool,
    pub is_slow: bool,
    /// Whether far more responses stay stale than without a fault.
    pub is_stale: bool,
    pub has_backlog: bool,
    /// Whether it has a backlog that has grown in each quarter. In a single run, that may be chance.
    pub is_growing: bool,
    /// The share of the backlog that has gone between the second quarter and the last. It is negative if the backlog grows.
    pub shrinkage: f64,
}

impl Ending {
    /// Judges the four quarters of a watch. The first is left out of the trend, because it still shows the fault itself.
    pub fn of(quarters: &[Window], norm: &Norm, seed: u64, watch: f64) -> Self {
        let (second, third, last) = (&quarters[1], &quarters[2], &quarters[3]);
        let backlog = match (second.age, third.age, last.age) {
            _ if norm.has_long_queue(third) => Some([second.queue, third.queue, last.queue]),
            (Some(second), Some(age), Some(last)) if norm.has_late_replies(third) => {
                Some([second, age, last])
            }
            _ => None,
        };
        let lost = |before: f64, after: f64| ((before - after) / before.max(1e-9)).max(-1.0);
        let bad = |it: &Window| match norm.is_stale(last) && !norm.fails(last) {
            true => it.all.staleness(),
            false => it.all.failing(),
        };
        let shrinkage = match backlog {
            Some([before, _, after]) => lost(before, after),
            // Without a backlog only the bad responses can show a recovery. They are noisy, so only a steep fall counts.
            None => {
                Some(lost(bad(second), bad(last))).filter(|it| *it > 2.0 * CLEARLY).unwrap_or(0.0)
            }
        };

        let lasts = |is: fn(&Norm, &Window) -> bool| quarters[1..].iter().all(|it| is(norm, it));
        Self {
            seed,
            watch,
            awaited: None,
            stopped: None,
            last: last.clone(),
            abnormal: quarters.iter().rev().take_while(|it| norm.is_abnormal(it)).count(),
            is_failing: norm.fails(last) && (norm.fails(third) || norm.has_backlog(last))
                || lasts(Norm::fails_unusually),
            is_slow: lasts(Norm::is_slow),
            is_stale: lasts(Norm::is_stale),
            has_backlog: norm.has_backlog(last),
            is_growing: backlog.is_some_and(|it| it.is_sorted_by(|before, after| before < after)),
            shrinkage,
        }
    }

    /// Whether the clients still suffer from the fault.
    pub const fn is_down(&self) -> bool {
        self.is_failing || self.is_slow || self.is_stale
    }

    /// Whether the system is still not as good as before, and not just by chance.
    pub const fn is_worse(&self) -> bool {
        self.abnormal > 2 || self.stopped.is_some()
    }

    /// The time from the end of the fault to the end of the watch.
    pub fn horizon(&self) -> f64 {
        self.watch + self.awaited.as_ref().map_or(0.0, |(_, due)| *due)
    }

    pub fn is_clearly_draining(&self) -> bool {
        self.shrinkage > CLEARLY
    }

    /// Whether this run alone looks like a lasting outage.
    pub fn is_stuck(&self) -> bool {
        self.is_down() && !self.is_clearly_draining()
    }
}

/// Whether the backlog keeps growing in those of the runs that end with one. A backlog may also be steady and harmless, as
/// that of a new leader on a slower machine is, and chance then makes it grow in some runs.
pub fn keeps_growing(endings: &[Ending]) -> bool {
    let backed_up: Vec<&Ending> = endings.iter().filter(|it| it.has_backlog).collect();
    let growing = backed_up.iter().filter(|it| it.is_growing).count();
    if growing < 2 || 2 * growing <= backed_up.len() {
        return false;
    }
    let growth = Estimate::of(&backed_up.iter().map(|it| -it.shrinkage).collect::<Vec<_>>());
    growth.mean > BARELY.max(1.5 * growth.half_width)
}

/// What several runs that are down have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trend {
    Draining,
    Steady,
    Growing,
    Unclear,
}

impl Trend {
    /// The trend of at least two runs, after a fault of this duration.
    pub fn of(down: &[Ending], duration: f64) -> Self {
        let steady = STEADY * (down[0].watch / (WATCH * duration)).min(1.0);
        let shrinkage = Estimate::of(&down.iter().map(|it| it.shrinkage).collect::<Vec<_>>());
        let Estimate { mean, half_width, .. } = shrinkage;
        if mean > CLEARLY || mean > BARELY.max(1.5 * half_width) {
            Self::Draining
        } else if down.iter().all(|it| it.shrinkage < -STEADY) {
            Self::Growing
        } else if shrinkage.high() < steady {
            Self::Steady
        } else {
            Self::Unclear
        }
    }
}
