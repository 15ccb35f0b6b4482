use super::*;

/// Applies the calls in order. Each comes with a correct reply, which must be accepted, and a wrong one, which must
/// not.
fn follows<S: Specification>(specification: &S, calls: &[(S::Call, S::Reply, S::Reply)]) {
    let mut state = specification.initial();
    for (call, right, wrong) in calls {
        assert!(specification.step(&state, call, Some(wrong)).is_none(), "{call} → {wrong}");
        let without = specification.step(&state, call, None);
        let next = specification.step(&state, call, Some(right));
        assert!(next.is_some() && next == without, "{call} → {right}");
        let reads = specification.hint(call, Some(right)).only_reads();
        assert!(!reads || next.as_ref() == Some(&state), "{call} is no read");
        state = next.unwrap_or(state);
    }
}

#[test]
fn registers() {
    use RegisterCall::*;
    use RegisterReply::*;
    let calls = [
        (Read, Value(None), Value(Some(0))),
        (CompareAndSet(0, 1), Swapped(false), Swapped(true)),
        (Write(3), Written, Swapped(true)),
        (Read, Value(Some(3)), Value(None)),
        (CompareAndSet(3, 4), Swapped(true), Swapped(false)),
        (CompareAndSet(3, 5), Swapped(false), Swapped(true)),
        (CompareAndSet(4, 4), Swapped(true), Written),
        (Read, Value(Some(4)), Value(Some(3))),
    ];
    follows(&RegisterSpec, &calls);
    let keyed =
        |key| calls.map(|(call, right, wrong)| (KeyValueCall { key, call }, right, wrong)).to_vec();
    follows(&KeyValueSpec, &[keyed(7), keyed(2), keyed(9)].concat());
    assert_eq!(KeyValueSpec.partition(&KeyValueCall::read(7)), Some(7));
    let values = |of: &[i64]| MultiValueReply::Values(of.iter().copied().collect());
    let written = || MultiValueReply::Written;
    let calls = [
        (KeyValueCall::read(7), values(&[]), values(&[1])),
        (KeyValueCall::write(7, 1), written(), values(&[1])),
        (KeyValueCall::write(2, 3), written(), values(&[])),
        (KeyValueCall::read(7), values(&[1]), values(&[1, 3])),
    ];
    follows(&MultiValueSpec, &calls);
}

#[test]
fn counters_sets_and_queues() {
    use CounterReply::{Added, Value};
    let calls = [
        (CounterCall::Read, Value(0), Value(1)),
        (CounterCall::Add(5), Added, Value(5)),
        (CounterCall::Add(-2), Added, Value(3)),
        (CounterCall::Read, Value(3), Value(5)),
    ];
    follows(&CounterSpec, &calls);
    use SetReply::{Changed, Contained, Elements};
    let elements = |of: &[i64]| Elements(of.iter().copied().collect());
    let calls = [
        (SetCall::Read, elements(&[]), elements(&[1])),
        (SetCall::Add(2), Changed, Contained(true)),
        (SetCall::Add(1), Changed, elements(&[1, 2])),
        (SetCall::Add(1), Changed, Contained(false)),
        (SetCall::Contains(1), Contained(true), Contained(false)),
        (SetCall::Remove(1), Changed, Contained(true)),
        (SetCall::Contains(1), Contained(false), Changed),
        (SetCall::Read, elements(&[2]), elements(&[1, 2])),
    ];
    follows(&SetSpec, &calls);
    use QueueReply::{Dequeued, Enqueued};
    let calls = [
        (QueueCall::Dequeue, Dequeued(None), Dequeued(Some(1))),
        (QueueCall::Enqueue(1), Enqueued, Dequeued(Some(1))),
        (QueueCall::Enqueue(2), Enqueued, Dequeued(None)),
        (QueueCall::Dequeue, Dequeued(Some(1)), Dequeued(Some(2))),
        (QueueCall::Dequeue, Dequeued(Some(2)), Dequeued(None)),
        (QueueCall::Dequeue, Dequeued(None), Dequeued(Some(2))),
    ];
    follows(&QueueSpec, &calls);
}
