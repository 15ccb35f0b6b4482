//! Tells the user what a cell is waiting for.

use pillars_jupyter::CellIo;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

const SECOND: Duration = Duration::from_secs(1);

/// Calls `compile`, and counts the seconds below the cell if it takes long.
pub fn while_compiling<T>(io: &dyn CellIo, compile: impl FnOnce() -> T) -> T {
    counting(io, 2 * SECOND, &|seconds| format!("compiling… {seconds} s"), compile)
}

/// Calls `recover`, and counts the seconds likewise. The line appears before an interrupt can stop the recovery, because
/// the user might otherwise take the recovery for a hang. `how` tells how the process has ended.
pub fn while_recovering<T>(io: &dyn CellIo, how: &str, recover: impl FnOnce() -> T) -> T {
    let line = |seconds| {
        format!(
            "the process that ran the cell ended ({how})\n\
             computing the variables again… {seconds} s; an interrupt now loses those that are not back yet"
        )
    };
    counting(io, SECOND / 2, &line, recover)
}

/// Calls `work`. After a `quiet` time, the `line` for the seconds so far stands below the cell until the work is done.
fn counting<T>(
    io: &dyn CellIo,
    quiet: Duration,
    line: &(dyn Fn(u64) -> String + Sync),
    work: impl FnOnce() -> T,
) -> T {
    if !io.is_watched() {
        return work();
    }
    std::thread::scope(|scope| {
        let (_working, ended) = mpsc::channel::<()>();
        scope.spawn(move || {
            let (begin, mut pause) = (Instant::now(), quiet);
            while ended.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
                io.status(Some(&line(begin.elapsed().as_secs())));
                pause = SECOND;
            }
            io.status(None);
        });
        work()
    })
}
