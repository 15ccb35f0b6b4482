//! Recognises a disk that cannot keep up with its syncs. The nodes' own queues do not show that.

use pillars_core::doubt::{Cause, Doubt};
use pillars_core::number::short;
use pillars_core::traffic::Occupancy;
use std::ops::Range;

/// An overloaded disk is busy for at least this share of the time, and at least so many syncs wait for it.
const BUSY: f64 = 0.98;
const WAITING: f64 = 10.0;

/// Under a constant overload, the queue in the last quarter of a run is 7/3 times as long as in the second quarter.
const GROWTH: f64 = 1.5;

/// The warning about a period at whose end syncs are piling up. `runs` has the disks of each run, which do one sync at
/// a time, and `sync` is the mean time of a sync.
pub fn overloaded_disk(runs: &[&[Occupancy]], sync: f64, during: &Range<f64>) -> Option<Doubt> {
    let quarter = during.end / 4.0;
    let (earlier, late) = (quarter..2.0 * quarter, during.start.max(3.0 * quarter)..during.end);

    let is_overloaded = |node: &usize| {
        let mean = |of: &dyn Fn(&Occupancy) -> f64| {
            runs.iter().filter_map(|disks| disks.get(*node)).map(of).sum::<f64>()
                / runs.len() as f64
        };
        let waiting = |period| mean(&|disk| disk.waiting.mean(period));
        mean(&|disk| disk.busy.mean(&late)) > BUSY
            && waiting(&late) > WAITING.max(GROWTH * waiting(&earlier))
    };
    let node = (0..runs.iter().map(|disks| disks.len()).max()?).find(is_overloaded)?;

    let sentence = format!(
        "The disk of node {node} is overloaded, because it does one sync at a time and a sync takes {} ms on average, \
         so the results depend on the length of the runs; merge waiting syncs with `group_commit()`, or set a faster \
         `disk`.",
        short(sync, 3)
    );
    Some(Doubt::new(Cause::NoSteadyState, sentence))
}
