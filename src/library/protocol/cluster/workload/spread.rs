//! What a run keeps of each update, to estimate the time until updates are visible.

/// How one acknowledged update has spread.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub struct Spread {
    /// Its index in the history.
    pub operation: usize,
    /// The time until it was visible at every node. It is infinite unless every node has answered a read since.
    pub delay: f64,
    /// The mean time between two reads of its key at one node, while the clients ran.
    pub read_interval: f64,
    /// Whether the nodes had, on average, fewer than two such reads each.
    pub(crate) is_rarely_read: bool,
}
