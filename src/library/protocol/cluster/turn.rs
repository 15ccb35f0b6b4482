//! One step of a node, as the simulator sees it.

use pillars_core::sim::Rng;

/// The name of the timer that completes a sync.
pub(crate) const SYNC: u64 = u64::MAX;

/// What a node handles in one step. Messages and requests are given by their numbers.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input {
    Start,
    Restart { lost_disk: bool },
    Message { from: usize, message: u32 },
    Timer(u64),
    Request(usize),
}

impl Input {
    /// What the node does, for a report.
    pub(crate) const fn verb(self) -> &'static str {
        match self {
            Self::Start => "starts",
            Self::Restart { .. } => "restarts",
            Self::Message { .. } => "handles a message",
            Self::Timer(_) => "handles a timer",
            Self::Request(_) => "handles a request",
        }
    }
}

/// What a node knows in a step, and what it does.
#[derive(Debug)]
pub(crate) struct Turn {
    pub node: usize,
    /// The node's monotonic clock, its wall clock, and the true time.
    pub now: f64,
    pub wall: f64,
    pub time: f64,
    pub random: Rng,
    /// The clients' timeouts have passed for all requests with a lower number than this.
    pub expired: usize,
    /// The receiver and the number of each message.
    pub sends: Vec<(usize, u32)>,
    /// The delay and the name of each timer.
    pub timers: Vec<(f64, u64)>,
    /// The requests that are answered. The replies themselves are with the [`Clients`], in the same order.
    pub replies: Vec<usize>,
    pub refusals: Vec<usize>,
    pub begins_sync: bool,
    /// The number of records in the sync that begins.
    pub records: usize,
    /// Whether the node waits for its disk. Its memory is then ahead of what others can have seen.
    pub is_syncing: bool,
    /// The syncs that wait behind the one in progress.
    pub waiting_syncs: usize,
}

impl Turn {
    pub(crate) const fn new(random: Rng) -> Self {
        Self {
            node: 0,
            now: 0.0,
            wall: 0.0,
            time: 0.0,
            random,
            expired: 0,
            sends: vec![],
            timers: vec![],
            replies: vec![],
            refusals: vec![],
            begins_sync: false,
            records: 0,
            is_syncing: false,
            waiting_syncs: 0,
        }
    }
}
