//! The results of the checkers as conditions of claims and exercises. A condition that fails says
//! what the checker has found.

use super::Holds;
use pillars_models::tools::actor::{Fuzzed, ModelCheck, Replay};
use pillars_models::tools::fuzz::ReplicaCheck;

impl Holds for ModelCheck {
    fn verdict(&self) -> (bool, String) {
        (self.holds(), clause(&Self::verdict(self)))
    }
}

impl Holds for Replay {
    fn verdict(&self) -> (bool, String) {
        (self.holds(), clause(&Self::verdict(self)))
    }
}

impl Holds for ReplicaCheck {
    fn verdict(&self) -> (bool, String) {
        let first = self.mistakes.first();
        let found =
            first.map(|it| format!("a run breaks the promise “{}”: {}", it.property, it.what));
        let doubt = self.doubt.as_ref().map(|why| format!("the runs prove nothing, because {why}"));
        (self.holds(), clause(&found.or(doubt).unwrap_or_default()))
    }
}

impl Holds for Fuzzed {
    fn verdict(&self) -> (bool, String) {
        ReplicaCheck::verdict(self)
    }
}

/// A sentence as a part of another one.
fn clause(sentence: &str) -> String {
    let mut letters = sentence.trim_end_matches('.').chars();
    letters.next().into_iter().flat_map(char::to_lowercase).chain(letters).collect()
}

#[cfg(test)]
mod tests {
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
    fn a_failed_check_says_which_promise_is_broken() {
        let system = System::of(1, |_| Forgetful);
        let checked = system.search().requests(2).run();
        let replayed = checked.counterexample().unwrap();
        let verdicts =
            [Holds::verdict(&checked), Holds::verdict(&replayed), system.fuzz(1).verdict()];
        for (holds, found) in verdicts {
            assert!(!holds && found.contains("breaks the promise"), "{found}");
            assert!(found.starts_with(char::is_lowercase) && !found.ends_with('.'), "{found}");
        }
        assert!(Holds::verdict(&system.search().requests(1).run()).0);
    }
}
