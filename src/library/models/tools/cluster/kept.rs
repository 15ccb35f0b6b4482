//! The promise that no acknowledged update is lost.

use super::kinds::is_read;
use super::workload::Workload;
use crate::consistency::{History, Operation};

/// The promise of `System::keeps_updates`.
pub(crate) const KEPT: &str = "no acknowledged update is lost";

/// Whether the reads from the time `settled` on miss an update that was acknowledged before it, or
/// `None` if the object counts no such update.
pub(crate) fn lost_update<O: Workload>(
    history: &History<O::Call, O::Reply>,
    settled: f64,
) -> Option<bool> {
    let judged = history.operations().iter().filter_map(|it| match it.invoked < settled {
        true if it.ended > settled => {
            Some(Operation::pending(it.process, it.call.clone(), it.invoked))
        }
        true => Some(it.clone()),
        false => is_read::<O>(&it.call).then(|| it.clone()),
    });
    let (lost, all) = O::lost(&History::of(judged.collect()).ok()?, settled);
    (all > 0).then_some(lost > 0)
}
