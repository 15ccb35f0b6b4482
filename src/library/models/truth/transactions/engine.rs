//! The interface between the store and a method of concurrency control.

use pillars_protocol::tools::isolation::Version;

/// A version of an object with its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Held {
    pub version: Version,
    pub value: i64,
}

/// The store's answer to a step.
#[derive(Debug)]
pub(super) enum Outcome<T> {
    Done(T),
    /// The transaction must wait until another one has ended.
    Waits,
    /// The transaction must abort.
    Aborts,
}

/// The implementation of an isolation level. Objects and transactions are identified by number.
pub(super) trait Engine {
    fn read(&mut self, transaction: usize, object: usize) -> Outcome<Held>;
    fn write(&mut self, transaction: usize, object: usize, value: i64) -> Outcome<Held>;
    /// Returns whether the transaction may commit.
    fn commit(&mut self, transaction: usize) -> bool;
    fn abort(&mut self, transaction: usize);
    fn values(&self) -> Vec<i64>;
}
