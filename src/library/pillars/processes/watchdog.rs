//! Stops a node whose handler does not return or whose memory grows without bound, or whose parent has ended.

use super::place::{Place, end};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::thread;
use std::time::Duration;

const PERIOD: Duration = Duration::from_millis(50);

/// The periods that a handler may take. Counting them, unlike reading a clock, forgives a suspended machine.
const PERIODS: u32 = 100;

/// The memory that a node may add to what it has inherited, in KiB.
pub const MEMORY: u64 = 1 << 20;

pub struct Watchdog {
    /// Counts the beginnings and ends of handlers, so it is odd while one runs.
    steps: Arc<AtomicU64>,
}

impl Watchdog {
    pub fn start(place: Arc<Place>) -> Self {
        let steps = Arc::new(AtomicU64::new(0));
        let (watched, inherited) = (steps.clone(), resident());
        thread::spawn(move || watch(&place, &watched, inherited));
        Self { steps }
    }

    /// Runs code of the reader.
    pub fn watched<T>(&self, handler: impl FnOnce() -> T) -> T {
        self.steps.fetch_add(1, Relaxed);
        let result = handler();
        self.steps.fetch_add(1, Relaxed);
        result
    }
}

fn watch(place: &Place, steps: &AtomicU64, inherited: u64) -> ! {
    let (mut last, mut periods) = (0, 0);
    while pillars_unix::parent() == place.parent {
        thread::sleep(PERIOD);
        let step = steps.load(Relaxed);
        periods = if step == last && step % 2 == 1 { periods + 1 } else { 0 };
        last = step;
        if periods == PERIODS {
            place.stop(
                "a handler has not returned after 5 seconds; it must return, and wait for a \
                 message or a timer instead of looping",
            );
        }
        if resident() > inherited + MEMORY {
            place.stop("it uses more than 1 GiB of memory; look for a collection that only grows");
        }
    }
    end()
}

/// The memory of this process in KiB, or 0 if the system does not tell.
pub fn resident() -> u64 {
    pillars_unix::memory_of(std::process::id()).unwrap_or(0) >> 10
}
