use super::*;

#[test]
fn bad_events_are_named() {
    let mut history: History<&str, &str> = History::new();
    history.invoke(1, "write 3", 0.5);
    let said = |error: Result<(), HistoryError>| error.unwrap_err().to_string();
    assert_eq!(
        said(history.try_invoke(1, "read", 1.0)),
        "process 1 invokes read at 1 while its write 3, invoked at 0.5, is still open; a process \
         has one operation at a time, so end the first one before, or use another process"
    );
    assert_eq!(
        said(history.try_end(2, End::Failed, 1.0)),
        "process 2 has no open operation to end at 1; invoke one first"
    );
    assert!(
        said(history.try_end(1, End::TimedOut, 0.25))
            .starts_with("process 1 has an event at 0.25, but the event before it is at")
    );
    assert!(
        said(history.try_invoke(2, "read", f64::NAN))
            .contains("NaN, but a time must be a finite number")
    );
    // None of the rejected events has changed the history.
    assert_eq!((history.len(), history.events().len()), (1, 1));
}

#[test]
#[should_panic(expected = "History::returns: process 0 has no open operation")]
fn a_reply_to_nothing() {
    History::<&str, &str>::new().returns(0, "ok", 1.0);
}

#[test]
fn a_process_that_timed_out_goes_on() {
    let mut history = History::new();
    history.invoke(0, "write 1", 0.0).times_out(0, 1.0).invoke(0, "read", 1.0);
    history.returns(0, "1", 2.0);
    let operations = history.operations();
    assert!(operations[0].is_pending() && !operations[1].is_pending());
    assert_eq!(operations[0].to_string(), "process 0: write 1 ? [0, ∞)");
    assert_eq!(operations[1].to_string(), "process 0: read → 1 [1, 2]");
}

#[test]
fn whole_operations_in_any_order() {
    let touching = vec![
        Operation::new(1, "b", "ok", 1.0, 2.0),
        Operation::new(0, "c", "ok", 1.0, 1.0),
        Operation::new(0, "a", "ok", 0.0, 1.0),
        Operation::pending(0, "d", 1.0),
        Operation::new(0, "e", "ok", 1.0, 3.0),
    ];
    let history = History::of(touching).unwrap();
    let calls: Vec<&str> = history.operations().iter().map(|it| it.call).collect();
    assert_eq!(calls, ["a", "b", "c", "d", "e"]);
    let order = history.events().iter().map(|it| (it.operation, it.kind));
    use EventKind::{Invoked, Returned, TimedOut};
    let expected = [
        (0, Invoked),
        (1, Invoked),
        (0, Returned),
        (2, Invoked),
        (2, Returned),
        (3, Invoked),
        (3, TimedOut),
        (4, Invoked),
        (1, Returned),
        (4, Returned),
    ];
    assert_eq!(order.collect::<Vec<_>>(), expected);
    // A prefix equals the history in which the later events never happened.
    assert_eq!(history.prefix(10), history);
    let two = vec![
        Operation { end: None, ended: f64::INFINITY, ..history.operations()[1].clone() },
        history.operations()[0].clone(),
    ];
    assert_eq!(history.prefix(3), History::of(two).unwrap());
}

#[test]
fn whole_operations_that_cannot_be() {
    let of = |operations| History::<&str, &str>::of(operations).unwrap_err().to_string();
    let overlapping =
        vec![Operation::new(4, "a", "ok", 0.0, 2.0), Operation::new(4, "b", "ok", 1.0, 3.0)];
    assert!(of(overlapping).starts_with("process 4 invokes b at 1 while its a, invoked at 0,"));
    let backwards = vec![Operation::new(4, "a", "ok", 2.0, 1.0)];
    assert!(of(backwards).contains("an event at 1, but the event before it is at 2"));
    let never = vec![Operation::new(4, "a", "ok", 0.0, f64::NAN)];
    assert!(of(never).contains("an event at NaN, but a time must be"));
}
