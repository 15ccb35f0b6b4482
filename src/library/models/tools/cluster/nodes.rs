//! The interface between the simulator and the code of the nodes. It has no type parameters, so the simulator is compiled
//! once, with optimisation, whichever protocol it runs.

use super::clients::Clients;
use super::logs::Logs;
use super::recording::NodeView;
use super::setting::Setting;
use super::watched::Watched;
use pillars_core::sim::Rng;

/// The maximum number of messages in flight. Without this limit, a protocol that answers each message with several
/// would fill the memory long before it reached the limit on steps.
pub(super) const UNDER_WAY: usize = 2_000_000;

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
    pub(super) const fn verb(self) -> &'static str {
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
    pub(super) const fn new(random: Rng) -> Self {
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

/// All nodes of a run, with the contents of their messages and of their clients' requests.
pub(crate) trait Nodes: Logs {
    /// Panics if the nodes cannot work in this setting.
    fn check(&self, setting: Setting);

    /// Lets the node `turn.node` handle an input.
    fn step(&mut self, input: Input, turn: &mut Turn);

    /// Tells a node that it has crashed.
    fn crash(&mut self, node: usize, random: &mut Rng, time: f64);

    /// Sets how many copies of a message that has just been sent are in flight, if it is not one.
    fn copies(&mut self, message: u32, copies: u32);

    /// Forgets one copy of a message.
    fn lose(&mut self, message: u32);

    /// The `Debug` text of a message in flight.
    fn message(&self, message: u32) -> String;

    /// A number for the variant of a message in flight, by which the fuzzer tells votes from heartbeats.
    fn kind(&self, message: u32) -> u64;

    fn label(&self, node: usize) -> String;

    /// The label that the protocol gives a message in flight from this node. It may be empty.
    fn message_label(&self, node: usize, message: u32) -> String;

    /// What a message that arrives at this node costs it, as a multiple of its service time.
    fn service_factor(&self, node: usize, message: u32) -> f64;

    /// The state of a node that is up.
    fn view(&self, node: usize) -> NodeView;

    /// The name and the text of each timer of a node.
    fn timers(&self, node: usize) -> Vec<(u64, String)>;

    /// The text of a timer that rings at this time by the node's clock, or `None` if it was cancelled or replaced.
    fn due_timer(&self, node: usize, name: u64, clock: f64) -> Option<String>;

    /// Whether a node would still handle this timer, which it has set earlier.
    fn awaits_timer(&self, node: usize, name: u64) -> bool;

    /// The encoded memories of all nodes.
    fn memories(&self) -> Vec<u8>;

    /// The name of a safety property that is violated after a step of this node, and the contradiction.
    fn violation(&mut self, node: usize) -> Option<(&'static str, String)>;

    fn clients(&mut self) -> &mut dyn Clients;

    /// What is known about the run that has ended.
    fn watched(&mut self) -> Watched;
}
