//! The encoding of the requests and replies of the library's objects.

use super::as_other;
use crate::cluster::Request;
use crate::encoded;
use pillars_history::consistency::{
    Committed, CounterCall, CounterReply, KeyValueCall, MultiValueReply, QueueCall, QueueReply,
    RegisterCall, RegisterReply, SetCall, SetReply, Transaction,
};
use std::collections::{BTreeMap, BTreeSet};

as_other! {
    Request, usize, |it| it.number(), |it| Some(Self::numbered(it));
}

encoded! { enum RegisterCall { Read, Write(i64), CompareAndSet(i64, i64) } }
encoded! { enum RegisterReply { Value(Option<i64>), Written, Swapped(bool) } }
encoded! { struct KeyValueCall { key, call } }
encoded! { enum MultiValueReply { Values(BTreeSet<i64>), Written } }
encoded! { enum CounterCall { Read, Add(i64) } }
encoded! { enum CounterReply { Value(i64), Added } }
encoded! { enum SetCall { Read, Contains(i64), Add(i64), Remove(i64) } }
encoded! { enum SetReply { Elements(BTreeSet<i64>), Contained(bool), Changed } }
encoded! { enum QueueCall { Enqueue(i64), Dequeue } }
encoded! { enum QueueReply { Enqueued, Dequeued(Option<i64>) } }
encoded! { struct Transaction { reads, writes } }
encoded! { struct Committed(BTreeMap<u64, Option<i64>>) }
