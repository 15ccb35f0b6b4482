//! The results of the checkers as conditions of claims and exercises. A condition that fails says
//! what the checker has found.

use super::Holds;
use pillars_models::tools::actor::{Fuzzed, ModelCheck, Replay};
use pillars_models::tools::consistency::Verdict;
use pillars_models::tools::fuzz::FuzzReport;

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

impl Holds for FuzzReport {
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
        FuzzReport::verdict(self)
    }
}

/// Holds if the history is linearizable, and at least one of its operations was answered.
impl Holds for Verdict {
    fn verdict(&self) -> (bool, String) {
        let found = match self {
            _ if self.proves_nothing() => {
                "the history proves nothing, because no operation was answered".to_owned()
            }
            Self::Linearizable { .. } => String::new(),
            Self::Violation(it) => {
                let note =
                    it.note_on_jepsen().map_or_else(String::new, |it| format!("; {}", clause(it)));
                format!("no order explains the first {} events of the history{note}", it.prefix)
            }
            Self::Unknown { .. } => {
                "the checker reached its limit before it knew the answer".to_owned()
            }
        };
        (found.is_empty(), found)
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
        let verdicts =
            [Holds::verdict(&checked), Holds::verdict(&replayed), system.fuzz(1).verdict()];
        for (holds, found) in verdicts {
            assert!(!holds && found.contains("breaks the promise"), "{found}");
            assert!(found.starts_with(char::is_lowercase) && !found.ends_with('.'), "{found}");
        }
        assert!(Holds::verdict(&system.search().requests(1).run()).0);
    }
}
