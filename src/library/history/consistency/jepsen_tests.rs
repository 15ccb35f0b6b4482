//! Where Jepsen's conventions differ from ours.

use super::*;

const READ_OF_NIL: &str =
    "0 :invoke :write 6\n0 :ok :write 6\n1 :invoke :read nil\n1 :ok :read nil\n";

fn names_jepsen<S: Specification>(specification: &S, history: &History<S::Call, S::Reply>) -> bool {
    let verdict = ConsistencyChecker::new().check(specification, history);
    assert!(verdict.is_violation());
    verdict.explain(history).contains("Jepsen")
}

#[test]
fn a_verdict_that_rests_on_a_read_of_nil_says_so() {
    for end in ["\n", "\r\n", "\r"] {
        let history = RegisterHistory::from_log(&READ_OF_NIL.replace('\n', end)).unwrap();
        assert!(
            names_jepsen(&RegisterSpec, &history)
                && names_jepsen(&RegisterSpec, &history.prefix(4))
        );
        assert!(names_jepsen(&RegisterSpec.starting_at(0), &history));
    }

    let events = [
        (0, "invoke :f :write", "6"),
        (0, "ok :f :write", "6"),
        (1, "invoke :f :read", "nil"),
        (1, "ok :f :read", "nil"),
    ];
    let edn = events.map(|(process, event, value)| {
        format!("{{:process {process} :type :{event} :value [3 {value}]}}\n")
    });
    let history = KeyValueHistory::from_edn(&edn.concat()).unwrap();
    assert!(names_jepsen(&KeyValueSpec, &history));
    let lenient = history.ignoring_reads_of_nil();
    assert!(ConsistencyChecker::new().check(&KeyValueSpec, &lenient).is_linearizable());
}

#[test]
fn no_other_verdict_names_jepsen() {
    let also_wrong = format!("{READ_OF_NIL}1 :invoke :read nil\n1 :ok :read 5\n");
    assert!(!names_jepsen(&RegisterSpec, &RegisterHistory::from_log(&also_wrong).unwrap()));

    let operations = RegisterHistory::from_log(READ_OF_NIL).unwrap().operations().to_vec();
    assert!(!names_jepsen(&RegisterSpec, &History::of(operations).unwrap()));
}
