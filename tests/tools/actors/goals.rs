//! Goals that look at the clients' history.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::*;

use pillars_models::tools::fuzz::{Consistency, FaultKind};

data! {
    /// Answers every call after a timer, and remembers nothing, so only the history tells its runs apart.
    struct Oblivious;
}

impl Actor for Oblivious {
    type Object = RegisterSpec;
    type Message = (Request, bool);

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        cx.set_timer((id, call == RegisterCall::Read), 1.0);
    }

    fn on_message(&mut self, _: usize, (id, is_read): (Request, bool), cx: &mut Context<Self>) {
        cx.reply(id, if is_read { RegisterReply::Value(None) } else { RegisterReply::Written });
    }
}

fn reads_after_a_write(history: &RegisterHistory) -> bool {
    let answered = |is_read: bool| {
        let all = history.operations().iter().filter(|it| it.reply().is_some());
        all.filter(move |it| (it.call == RegisterCall::Read) == is_read)
    };
    answered(true).any(|read| answered(false).any(|write| write.ended < read.invoked))
}

fn game() -> System<RegisterSpec> {
    System::of(2, |_| Oblivious)
        .without(FaultKind::Crash)
        .calls(|_| vec![RegisterCall::Read, RegisterCall::Write(1)])
        .goal("a read after a write", |_, history| reads_after_a_write(history))
}

#[test]
fn a_search_tells_histories_apart_that_leave_the_nodes_alike() {
    let found = game().consistency(Consistency::Unchecked).search().requests(2).timeouts(2).run();
    let run = found.example().unwrap();
    assert!(found.holds() && !found.is_out_of_reach());
    assert!(run.reaches_goal() && !run.prefix(3).reaches_goal(), "{run}");
    assert_eq!(run.verdict(), "The goal “a read after a write” is reached.");
}

#[test]
fn a_goal_is_out_of_reach_only_after_a_complete_search_in_which_calls_succeed() {
    let search = || game().consistency(Consistency::Unchecked).search();
    assert!(search().requests(1).timeouts(1).run().is_out_of_reach());
    for idle in [
        search().requests(2),
        search().requests(2).timeouts(2).limit(3),
        search().requests(2).timeouts(2).depth(3),
    ] {
        let checked = idle.run();
        assert!(!checked.is_out_of_reach() && checked.example().is_none(), "{checked}");
    }
    assert!(!System::of(1, |_| Oblivious).search().requests(1).timeouts(1).run().is_out_of_reach());
}

#[test]
fn a_run_that_reaches_its_goal_by_breaking_a_promise_says_both() {
    let checked = game().search().requests(2).timeouts(2).run();
    let run = checked.counterexample().unwrap();
    assert!(run.reaches_goal() && !checked.is_out_of_reach());
    assert!(run.verdict().contains("is reached. Step 4 breaks the promise"), "{run}");
}
