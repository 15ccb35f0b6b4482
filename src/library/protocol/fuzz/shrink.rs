//! Shrinking: reduces a failing run to a short schedule that shows the failure.
//! The method is delta debugging (Zeller and Hildebrandt, 2002), which Scott and others (2016) applied to the
//! schedules of distributed systems.

use crate::cluster::Schedule;

/// Shrinks a failing schedule to one from which no step can be removed. Also returns the number of runs that this
/// took. Large blocks of steps are removed first, and later steps before the earlier ones on which they may depend.
/// Shrinking ends early when about `effort` steps have been replayed. `fails` follows a schedule, and if the run fails,
/// returns the steps that did happen.
pub(crate) fn shortened(
    mut schedule: Schedule,
    mut effort: usize,
    fails: &dyn Fn(&Schedule) -> Option<Schedule>,
) -> (Schedule, usize) {
    let mut size = schedule.len().div_ceil(2);
    let (mut tried, mut before) = (1, schedule.len());
    loop {
        let (mut end, mut is_shorter) = (schedule.len(), false);
        while end > 0 {
            pillars_core::interrupt::tick();
            let Some(left) = effort.checked_sub(schedule.len()) else { return (schedule, tried) };
            effort = left;
            let start = end.saturating_sub(size);
            tried += 1;
            if let Some(taken) = fails(&schedule.without(start..end)) {
                (schedule, is_shorter) = (taken, true);
            }
            end = start.min(schedule.len());
        }
        if size <= 1 && !is_shorter {
            // Start again with large blocks if the schedule has shrunk: a block may have been needed only by steps that
            // are now gone.
            if schedule.len() == before {
                return (schedule, tried);
            }
            before = schedule.len();
            size = before;
        }
        size = size.div_ceil(2).max(1);
    }
}
