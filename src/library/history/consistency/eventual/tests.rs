//! Compares each check with a statement of it that tries every selection and order of the updates.

use super::{ReadValidity, Retention};
use crate::consistency::*;
use pillars_core::sim::Rng;
use std::collections::BTreeSet;
use std::fmt::Debug;

type HistoryOf<S> = History<<S as Specification>::Call, <S as Specification>::Reply>;
type OperationOf<S> = Operation<<S as Specification>::Call, <S as Specification>::Reply>;

/// Draws a call and its reply, which is a read if the flag is set.
type Draw<S> = fn(&mut Rng, bool) -> (<S as Specification>::Call, <S as Specification>::Reply);

/// A condition on a state and on the order of calls that has led to it.
type Wanted<'a, S> = dyn Fn(&<S as Specification>::State, &[&OperationOf<S>]) -> bool + 'a;

const HISTORIES: u64 = 2_000;
const SETTLED: f64 = 100.0;

/// Up to five calls by three clients, of which some are refused or unanswered, and then a final read.
fn random_history<S: Specification>(seed: u64, draw: Draw<S>) -> HistoryOf<S> {
    let (random, mut history) = (&mut Rng::new(seed, 0, "eventual"), History::new());
    let (mut waiting, mut calls) = ([None, None, None], 1 + random.below(5));
    for time in (0..20).map(f64::from) {
        let client = random.below(3);
        match (waiting[client].take(), random.below(6)) {
            (Some(_), 0) => _ = history.fails(client, time),
            (Some(_), 1) => _ = history.times_out(client, time),
            (Some(reply), _) => _ = history.returns(client, reply, time),
            (None, kind) if calls > 0 => {
                let (call, reply) = draw(random, kind == 0);
                history.invoke(client, call, time);
                (waiting[client], calls) = (Some(reply), calls - 1);
            }
            (None, _) => {}
        }
    }
    let (read, reply) = draw(random, true);
    history.invoke(3, read, SETTLED).returns(3, reply, SETTLED);
    history
}

/// Whether some of the `others`, in some order, lead from `state` to a state and an order that are `wanted`.
fn some_order<'a, S: Specification>(
    object: &S,
    (state, order): (&S::State, &[&'a OperationOf<S>]),
    others: &[&'a OperationOf<S>],
    wanted: &Wanted<S>,
) -> bool {
    wanted(state, order)
        || (0..others.len()).any(|at| {
            let (it, rest) = (others[at], [&others[..at], &others[at + 1..]].concat());
            let next = object.step(state, &it.call, it.reply());
            next.is_some_and(|next| {
                some_order(object, (&next, &[order, &[it]].concat()), &rest, wanted)
            })
        })
}

/// The first operation whose reply follows from no order of other calls that began before it ended.
fn first_unexplained<S: Specification>(object: &S, history: &HistoryOf<S>) -> Option<usize> {
    let all = history.operations();
    let returns = history.events().iter().filter(|it| it.kind == EventKind::Returned);
    returns.map(|it| it.operation).find(|&index| {
        let read = &all[index];
        let is_other = |at: &usize| *at != index && all[*at].invoked < read.ended;
        let others = (0..all.len()).filter(is_other).map(|at| &all[at]);
        let others: Vec<_> = others.filter(|it| !it.has_failed()).collect();
        !some_order(object, (&object.initial(), &[]), &others, &|state, _| {
            object.step(state, &read.call, read.reply()).is_some()
        })
    })
}

fn invented<S: Specification>(object: &S, history: &HistoryOf<S>) -> Option<usize> {
    match history.read_validity(object) {
        ReadValidity::Invented { operation, .. } => Some(operation),
        ReadValidity::Unknown => panic!("a small history is undecided"),
        _ => None,
    }
}

/// Compares both checks with their statements. `is_kept` judges the last read of a history that invents nothing.
fn compare<S: Specification<Call: Debug, Reply: Debug>>(
    object: &S,
    draw: Draw<S>,
    is_kept: impl Fn(&[OperationOf<S>], &OperationOf<S>) -> bool,
) {
    let retention = object.eventual_checks().and_then(|it| it.retention).unwrap();
    let [mut inventing, mut losing, mut keeping] = [0; 3];
    for seed in 0..HISTORIES {
        let history = random_history::<S>(seed, draw);
        let expected = first_unexplained(object, &history);
        assert_eq!(invented(object, &history), expected, "{:#?}", history.operations());
        if expected.is_some() {
            inventing += 1;
            continue;
        }

        let (read, before) = history.operations().split_last().unwrap();
        let is_lost = matches!(retention(&history, SETTLED, None), Retention::Lost(..));
        assert_eq!(is_lost, !is_kept(before, read), "{:#?}", history.operations());
        // An update that follows the final read at once changes nothing.
        let (mut longer, (call, reply)) =
            (history.clone(), draw(&mut Rng::new(seed, 1, "last"), false));
        longer.invoke(3, call, SETTLED).returns(3, reply, SETTLED);
        assert_eq!(retention(&longer, SETTLED, None), retention(&history, SETTLED, None));
        *(if is_lost { &mut losing } else { &mut keeping }) += 1;
    }
    assert!(inventing.min(losing).min(keeping) > 30, "{inventing}, {losing}, {keeping}");
}

fn counter_call(random: &mut Rng, reads: bool) -> (CounterCall, CounterReply) {
    match reads {
        true => (CounterCall::Read, CounterReply::Value(random.below(9) as i64 - 2)),
        false => (CounterCall::Add([-2, 0, 1, 2, 4, 6][random.below(6)]), CounterReply::Added),
    }
}

#[test]
fn a_counter_is_checked_as_by_brute_force() {
    compare(&CounterSpec, counter_call, |before, read| {
        let all: Vec<_> =
            before.iter().filter(|it| it.call != CounterCall::Read && !it.has_failed()).collect();
        some_order(&CounterSpec, (&0, &[]), &all, &|total, order| {
            read.reply() == Some(&CounterReply::Value(*total))
                && all.iter().all(|it| it.is_pending() || order.contains(it))
        })
    });
}

#[test]
fn a_key_value_store_is_checked_as_by_brute_force() {
    let draw: Draw<KeyValueSpec> = |random, reads| {
        let (key, value) = (random.below(4) as u64 / 3, random.below(3) as i64);
        let (call, reply) = match (reads, random.below(5)) {
            (true, kind) => (RegisterCall::Read, RegisterReply::Value((kind > 0).then_some(value))),
            (_, 0..3) => (RegisterCall::Write(value), RegisterReply::Written),
            _ => {
                let swap = RegisterCall::CompareAndSet((value + 1) % 3, value);
                (swap, RegisterReply::Swapped(random.below(3) > 0))
            }
        };
        (KeyValueCall { key, call }, reply)
    };
    compare(&KeyValueSpec, draw, |before, read| {
        let is_update = |it: &&OperationOf<KeyValueSpec>| {
            let is_void = it.has_failed() || it.reply() == Some(&RegisterReply::Swapped(false));
            it.call.key == read.call.key && it.call != read.call && !is_void
        };
        let updates: Vec<_> = before.iter().filter(is_update).collect();
        let acknowledged = || updates.iter().filter(|it| it.reply().is_some());
        let can_write = |it: &OperationOf<KeyValueSpec>, value| match it.call.call {
            RegisterCall::CompareAndSet(from, to) => {
                let holds = |state: &Vec<_>, _: &[&_]| state[..] == [(it.call.key, from)];
                to == value && some_order(&KeyValueSpec, (&vec![], &[]), &updates, &holds)
            }
            call => call == RegisterCall::Write(value),
        };
        match read.reply() {
            Some(RegisterReply::Value(Some(value))) => updates.iter().any(|it| {
                can_write(it, *value)
                    && (it.is_pending() || acknowledged().all(|other| other.invoked <= it.ended))
            }),
            _ => acknowledged().count() == 0,
        }
    });
}

fn set_call(random: &mut Rng, reads: bool) -> (SetCall, SetReply) {
    let element = random.below(4) as i64 / 3;
    match (reads, random.below(6)) {
        (true, _) => {
            let elements = (0..2).filter(|it| random.below(2 + 3 * *it as usize) == 0);
            (SetCall::Read, SetReply::Elements(elements.collect()))
        }
        (_, 0) => (SetCall::Contains(element), SetReply::Contained(random.below(2) == 0)),
        (_, 1 | 2) => (SetCall::Remove(element), SetReply::Changed),
        _ => (SetCall::Add(element), SetReply::Changed),
    }
}

#[test]
fn a_set_is_checked_as_by_brute_force() {
    compare(&SetSpec, set_call, |before, read| {
        let Some(SetReply::Elements(found)) = read.reply() else { return false };
        let follows = |one: &OperationOf<SetSpec>, other: &OperationOf<SetSpec>| {
            let are_acknowledged = one.reply().and(other.reply()).is_some();
            are_acknowledged && one.process == other.process && one.invoked > other.ended
        };
        (0..2).all(|element| {
            let all = |call| before.iter().filter(move |it| it.call == call && !it.has_failed());
            let (adds, removes) = (|| all(SetCall::Add(element)), || all(SetCall::Remove(element)));
            match found.contains(&element) {
                true => adds().any(|add| removes().all(|remove| !follows(remove, add))),
                false => adds()
                    .all(|add| add.is_pending() || removes().any(|remove| !follows(add, remove))),
            }
        })
    });
}

#[test]
fn a_set_has_the_same_linearizations_with_packed_states() {
    let checker = ConsistencyChecker::new();
    for history in (0..HISTORIES).map(|seed| random_history::<SetSpec>(seed, set_call)) {
        assert_eq!(checker.check(&SetSpec, &history), judge(&SetSpec, &checker, &history));
    }
}

#[test]
fn an_object_of_ones_own_raises_no_false_alarm() {
    let mut alarms = 0;
    for seed in 0..HISTORIES {
        let history = random_history::<SetSpec>(seed, set_call);
        if let ReadValidity::Invented { .. } = super::own_objects::validity(&SetSpec, &history) {
            assert!(first_unexplained(&SetSpec, &history).is_some(), "{:#?}", history.operations());
            alarms += 1;
        }
    }
    assert!(alarms > 30, "{alarms}");
}

#[test]
fn a_transaction_is_checked_key_by_key() {
    let draw: Draw<TransactionSpec> = |random, reads| {
        let keys: BTreeSet<u64> = (0..2).filter(|_| reads || random.below(4) == 0).collect();
        let write = (!reads).then(|| (random.below(2) as u64, random.below(2) as i64));
        let found = keys.iter().map(|key| (*key, [None, None, Some(0), Some(1)][random.below(4)]));
        let reply = Committed(found.collect());
        (Transaction { reads: keys, writes: write.into_iter().collect() }, reply)
    };
    for history in (0..HISTORIES).map(|seed| random_history::<TransactionSpec>(seed, draw)) {
        let all = history.operations();
        let invents = |read: &OperationOf<TransactionSpec>| {
            let others = || {
                all.iter().filter(|it| *it != read && !it.has_failed() && it.invoked < read.ended)
            };
            let mut found = read.reply().into_iter().flat_map(|it| &it.0);
            found.any(|(key, value)| {
                value.is_some() && others().all(|it| it.call.writes.get(key) != value.as_ref())
            })
        };
        assert_eq!(
            invented(&TransactionSpec, &history).is_some(),
            all.iter().any(invents),
            "{all:#?}"
        );
    }

    let mut silent = History::new();
    let read = Transaction { reads: [0].into(), writes: [].into() };
    silent.invoke(0, read, 0.0).returns(0, Committed::default(), 1.0);
    assert_eq!(invented(&TransactionSpec, &silent), Some(0));
}

#[test]
fn every_sibling_must_have_been_written() {
    let read = |values: &[i64]| {
        let mut history = History::new();
        history.invoke(0, KeyValueCall::write(0, 1), 0.0).invoke(1, KeyValueCall::write(0, 2), 0.0);
        let reply = MultiValueReply::Values(values.iter().copied().collect());
        invented(
            &MultiValueSpec,
            history.invoke(2, KeyValueCall::read(0), 1.0).returns(2, reply, 2.0),
        )
    };
    assert_eq!([read(&[]), read(&[1, 2]), read(&[1, 3])], [None, None, Some(2)]);
}

/// The validity of a read of `value` after these additions.
fn read_after(amounts: impl Iterator<Item = i64>, value: i64) -> ReadValidity {
    let mut history = History::new();
    for amount in amounts {
        history.invoke(0, CounterCall::Add(amount), 0.0).returns(0, CounterReply::Added, 0.0);
    }
    history.invoke(0, CounterCall::Read, 1.0).returns(0, CounterReply::Value(value), 2.0);
    history.read_validity(&CounterSpec)
}

#[test]
fn a_long_history_of_a_counter_is_decided() {
    let amounts = || (0..100_000).map(|number| [10, -20, 50][number % 3]);
    assert_eq!(read_after(amounts(), 12_340), ReadValidity::Valid);
    std::assert_matches!(read_after(amounts(), 12_345), ReadValidity::Invented { .. });
}

#[test]
fn too_many_sums_leave_the_check_undecided() {
    let amounts = || (0..30).map(|power| 3_i64.pow(power));
    assert_eq!(read_after(amounts(), 2), ReadValidity::Unknown);
    std::assert_matches!(read_after(amounts(), -1), ReadValidity::Invented { .. });
    assert_eq!(read_after([i64::MAX, 1].into_iter(), i64::MIN), ReadValidity::Unknown);
}
