//! The promise that no acknowledged update is lost.

use super::Workload;
use super::kinds::is_read;
use pillars_history::consistency::{History, Operation, Retention};

/// The promise of `System::keeps_updates`.
pub(crate) const KEPT: &str = "no acknowledged update is lost";

/// Whether the reads from the time `settled` on show the updates that were acknowledged before it. `crashes` has
/// the times at which nodes have crashed, if these are known.
pub(crate) fn retention<O: Workload>(
    history: &History<O::Call, O::Reply>,
    settled: f64,
    crashes: Option<&[f64]>,
) -> Retention {
    if let Some(check) = O::default().eventual_checks().and_then(|it| it.retention) {
        return check(history, settled, crashes);
    }

    let judged = history.operations().iter().filter_map(|it| match it.invoked < settled {
        true if it.ended > settled => {
            Some(Operation::pending(it.process, it.call.clone(), it.invoked))
        }
        true => Some(it.clone()),
        false => is_read::<O>(&it.call).then(|| it.clone()),
    });
    let (lost, all) = History::of(judged.collect()).map_or((0, 0), |it| O::lost(&it, settled));
    let is_final = |it: &Operation<_, _>| it.invoked >= settled && it.reply().is_some();
    match history.operations().iter().position(is_final) {
        _ if all == 0 => Retention::NoUpdates,
        Some(read) if lost > 0 => {
            Retention::Lost(read, "which misses an acknowledged update".to_owned())
        }
        _ => Retention::Kept,
    }
}
