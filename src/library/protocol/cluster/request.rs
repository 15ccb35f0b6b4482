//! The identity of a client's request.

/// Identifies a client's request, so that a node can reply to it later.
///
/// ```
/// # use pillars_protocol::tools::cluster::Request;
/// assert_eq!(Request::numbered(7).number(), 7);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Request(pub(crate) usize);

impl Request {
    /// The number of the request. It is unique in the run, even after a node has lost its disk, so a protocol can
    /// use it as an identifier.
    pub const fn number(self) -> usize {
        self.0
    }

    /// The request with this number, for a test of your own.
    pub const fn numbered(number: usize) -> Self {
        Self(number)
    }
}
