//! The calls and the replies of the common objects, whose specifications are in `objects.rs`.

use std::collections::BTreeSet;

/// An operation on a register.
///
/// ```
/// # use pillars_history::consistency::*;
/// let mut history = RegisterHistory::new();
/// history.invoke(0, RegisterCall::Write(7), 0.0).returns(0, RegisterReply::Written, 1.0);
/// history.invoke(1, RegisterCall::Read, 2.0).returns(1, RegisterReply::Value(Some(7)), 3.0);
/// assert!(ConsistencyChecker::new().check(&RegisterSpec, &history).is_linearizable());
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RegisterCall {
    /// Reads the value.
    Read,
    /// Writes this value.
    Write(i64),
    /// Writes the second value if the register holds the first one.
    CompareAndSet(i64, i64),
}

/// The reply to an operation on a register.
///
/// ```
/// # use pillars_history::consistency::*;
/// let read = Operation::new(0, RegisterCall::Read, RegisterReply::Value(Some(7)), 0.0, 1.0);
/// assert_eq!(read.label(), "read → 7");
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RegisterReply {
    /// The value that a read returned; `None` means nil, because nothing was written yet.
    Value(Option<i64>),
    /// A write was successful.
    Written,
    /// The result of a compare-and-set: `true` if it found the expected value and wrote the new
    /// one.
    Swapped(bool),
}

/// An operation on a key of a key-value store. The reply is a [`RegisterReply`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct KeyValueCall {
    /// The key.
    pub key: u64,
    /// The operation on the key's register.
    pub call: RegisterCall,
}

impl KeyValueCall {
    /// Reads the value of a key.
    pub const fn read(key: u64) -> Self {
        Self { key, call: RegisterCall::Read }
    }

    /// Writes a value to a key.
    pub const fn write(key: u64, value: i64) -> Self {
        Self { key, call: RegisterCall::Write(value) }
    }

    /// Writes `to` to a key if it holds `from`.
    pub const fn compare_and_set(key: u64, from: i64, to: i64) -> Self {
        Self { key, call: RegisterCall::CompareAndSet(from, to) }
    }
}

/// The reply of a store that keeps conflicting values.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MultiValueReply {
    /// The values that a read returned; none if nothing was written yet.
    Values(BTreeSet<i64>),
    /// A write was successful.
    Written,
}

impl MultiValueReply {
    /// The equivalent reply of a register with a single value, or `None` if the read returned several values.
    pub(super) fn of_one(&self) -> Option<RegisterReply> {
        match self {
            Self::Written => Some(RegisterReply::Written),
            Self::Values(values) if values.len() > 1 => None,
            Self::Values(values) => Some(RegisterReply::Value(values.first().copied())),
        }
    }
}

/// An operation on a counter.
///
/// ```
/// # use pillars_history::consistency::*;
/// let mut history = History::new();
/// history.invoke(0, CounterCall::Add(2), 0.0).returns(0, CounterReply::Added, 1.0);
/// history.invoke(1, CounterCall::Read, 2.0).returns(1, CounterReply::Value(2), 3.0);
/// assert!(ConsistencyChecker::new().check(&CounterSpec, &history).is_linearizable());
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CounterCall {
    /// Reads the counter.
    Read,
    /// Adds this number, which may be negative.
    Add(i64),
}

/// The reply to an operation on a counter.
///
/// ```
/// # use pillars_history::consistency::*;
/// let add = Operation::new(0, CounterCall::Add(2), CounterReply::Added, 0.0, 1.0);
/// let read = Operation::new(1, CounterCall::Read, CounterReply::Value(0), 2.0, 3.0);
/// let history = History::of(vec![add, read]).unwrap();
/// assert!(ConsistencyChecker::new().check(&CounterSpec, &history).is_violation()); // the addition is lost
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CounterReply {
    /// The value that a read returned.
    Value(i64),
    /// An addition was successful.
    Added,
}

/// An operation on a set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SetCall {
    /// Reads all elements.
    Read,
    /// Asks whether this element is in the set.
    Contains(i64),
    /// Adds this element.
    Add(i64),
    /// Removes this element.
    Remove(i64),
}

/// The reply to an operation on a set.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum SetReply {
    /// The elements that a read returned.
    Elements(BTreeSet<i64>),
    /// Whether the element is in the set.
    Contained(bool),
    /// An addition or a removal was successful.
    Changed,
}

/// An operation on a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum QueueCall {
    /// Appends this element to the end.
    Enqueue(i64),
    /// Removes the first element.
    Dequeue,
}

/// The reply to an operation on a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum QueueReply {
    /// An element was appended.
    Enqueued,
    /// The element that was removed; `None` if the queue was empty.
    Dequeued(Option<i64>),
}
