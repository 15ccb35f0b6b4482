use super::Data;
use crate::data;
use pillars_history::consistency::*;
use std::collections::BTreeSet;

data! {
    #[derive(Default)]
    struct Kept { term: u64, log: Vec<(u64, KeyValueCall)>, votes: BTreeSet<usize>, name: String }

    enum Told { Nothing, Vote { term: u64, to: Option<usize> }, All { kept: Kept }, Pair(u8, Box<Id>, [Unit; 2]) }

    struct Id(u64, String);

    struct Unit;
}

#[test]
fn what_is_written_can_be_read() {
    let log = vec![(1, KeyValueCall::read(7)), (2, KeyValueCall::write(7, -1))];
    let kept = Kept { term: 3, log, votes: BTreeSet::from([0, 2]), name: "é".to_owned() };
    let all = [
        Told::Nothing,
        Told::Vote { term: 1, to: Some(2) },
        Told::All { kept },
        Told::Pair(1, Box::new(Id(2, "b".into())), [Unit, Unit]),
    ];
    for told in all {
        let mut bytes = vec![];
        told.write(&mut bytes);
        assert_eq!(Told::read(&mut &*bytes), Some(told));
        // A truncated message cannot be decoded.
        let short = &bytes[..bytes.len() - 1];
        assert_eq!(Told::read(&mut &*short), None);
    }
    assert_eq!(Told::read(&mut &[9, 0][..]), None);
}

#[track_caller]
fn is_read_back<T: Data + std::fmt::Debug + PartialEq>(all: &[T]) {
    for one in all {
        let mut bytes = vec![];
        one.write(&mut bytes);
        assert_eq!(T::read(&mut &*bytes).as_ref(), Some(one));
    }
}

#[test]
fn clients_can_ask_for_every_object() {
    let some = BTreeSet::from([-1, 7]);
    is_read_back(&[RegisterCall::Read, RegisterCall::Write(-1), RegisterCall::CompareAndSet(1, 2)]);
    is_read_back(&[
        RegisterReply::Value(None),
        RegisterReply::Written,
        RegisterReply::Swapped(true),
    ]);
    is_read_back(&[MultiValueReply::Values(some.clone()), MultiValueReply::Written]);
    is_read_back(&[CounterCall::Read, CounterCall::Add(-3)]);
    is_read_back(&[CounterReply::Value(4), CounterReply::Added]);
    is_read_back(&[SetCall::Read, SetCall::Contains(1), SetCall::Add(2), SetCall::Remove(3)]);
    is_read_back(&[
        SetReply::Elements(some),
        SetReply::Contained(true),
        SetReply::Contained(false),
    ]);
    is_read_back(&[SetReply::Changed]);
}
