//! The results of the checkers as conditions of claims.

use crate::experiment::Holds;
use crate::prelude::*;

data! { struct Forgetful; }

impl Actor for Forgetful {
    type Object = CounterSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        let is_read = call == CounterCall::Read;
        cx.reply(id, if is_read { CounterReply::Value(0) } else { CounterReply::Added });
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

#[test]
fn a_history_holds_only_if_it_has_answers_and_an_order() {
    let verdict = |history: &RegisterHistory| {
        ConsistencyChecker::new().check(&RegisterSpec, history).verdict()
    };
    let mut history = RegisterHistory::new();
    history.invoke(0, RegisterCall::Write(1), 0.0).times_out(0, 1.0);
    assert!(!verdict(&history).0 && verdict(&history).1.contains("proves nothing"));
    history.invoke(1, RegisterCall::Read, 2.0).returns(1, RegisterReply::Value(Some(1)), 3.0);
    assert!(verdict(&history).0);
    history.invoke(1, RegisterCall::Read, 4.0).returns(1, RegisterReply::Value(None), 5.0);
    assert_eq!(
        verdict(&history),
        (false, "no order explains the first 6 events of the history".to_owned())
    );
}

#[test]
fn a_failed_check_says_which_promise_is_broken() {
    let system = System::of(1, |_| Forgetful);
    let checked = system.search().requests(2).run();
    let replayed = checked.counterexample().unwrap();
    let verdicts = [Holds::verdict(&checked), Holds::verdict(&replayed), system.fuzz(1).verdict()];
    for (holds, found) in verdicts {
        assert!(!holds && found.contains("breaks the promise"), "{found}");
        assert!(found.starts_with(char::is_lowercase) && !found.ends_with('.'), "{found}");
    }
    assert!(Holds::verdict(&system.search().requests(1).run()).0);
}
