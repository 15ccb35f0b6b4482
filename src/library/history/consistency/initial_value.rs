//! Registers that hold a value before the first write.

use super::calls::{KeyValueCall, RegisterCall, RegisterReply};
use super::hint::Hint;
use super::objects::{KeyValueSpec, RegisterSpec};
use super::specification::{Specification, judged_here};

/// The specification of a register, or of a key-value store, in which each register starts with a value instead of nil.
/// [`RegisterSpec::starting_at`] and [`KeyValueSpec::starting_at`] make it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WithInitialValue<S> {
    specification: S,
    value: i64,
}

impl RegisterSpec {
    /// The specification of a register that holds `value` before the first write.
    ///
    /// ```
    /// # use pillars_history::consistency::*;
    /// let history = RegisterHistory::from_log("0 :invoke :read nil\n0 :ok :read 0\n").unwrap();
    /// let checker = ConsistencyChecker::new();
    /// assert!(checker.check(&RegisterSpec, &history).is_violation()); // nobody wrote 0
    /// assert!(checker.check(&RegisterSpec.starting_at(0), &history).is_linearizable());
    /// ```
    pub const fn starting_at(self, value: i64) -> WithInitialValue<Self> {
        WithInitialValue { specification: self, value }
    }
}

impl KeyValueSpec {
    /// The specification of a store in which every key holds `value` before its first write.
    pub const fn starting_at(self, value: i64) -> WithInitialValue<Self> {
        WithInitialValue { specification: self, value }
    }
}

impl Specification for WithInitialValue<RegisterSpec> {
    type Call = RegisterCall;
    type Reply = RegisterReply;
    type State = Option<i64>;

    judged_here!();

    fn initial(&self) -> Option<i64> {
        Some(self.value)
    }

    fn initial_value(&self) -> Option<i64> {
        Some(self.value)
    }

    fn step(
        &self,
        state: &Option<i64>,
        call: &RegisterCall,
        reply: Option<&RegisterReply>,
    ) -> Option<Option<i64>> {
        self.specification.step(state, call, reply)
    }

    fn hint(&self, call: &RegisterCall, reply: Option<&RegisterReply>) -> Hint {
        self.specification.hint(call, reply)
    }
}

/// The state has the keys whose values differ from the initial one, in order.
impl Specification for WithInitialValue<KeyValueSpec> {
    type Call = KeyValueCall;
    type Reply = RegisterReply;
    type State = Vec<(u64, i64)>;

    judged_here!();

    fn initial(&self) -> Self::State {
        vec![]
    }

    fn initial_value(&self) -> Option<i64> {
        Some(self.value)
    }

    fn step(
        &self,
        state: &Self::State,
        call: &KeyValueCall,
        reply: Option<&RegisterReply>,
    ) -> Option<Self::State> {
        let mut state = state.clone();
        if let Err(at) = state.binary_search_by_key(&call.key, |(key, _)| *key) {
            state.insert(at, (call.key, self.value));
        }
        let mut next = self.specification.step(&state, call, reply)?;
        next.retain(|(_, value)| *value != self.value);
        Some(next)
    }

    fn partition(&self, call: &KeyValueCall) -> Option<u64> {
        self.specification.partition(call)
    }

    fn hint(&self, call: &KeyValueCall, reply: Option<&RegisterReply>) -> Hint {
        self.specification.hint(call, reply)
    }
}

#[cfg(test)]
mod tests {
    use super::super::{ConsistencyChecker, History, Operation, RandomHistory, Sequential};
    use super::*;

    /// The same specification without hints, so that the search takes no short cut.
    struct Plain<S>(S);

    impl<S: Specification> Specification for Plain<S> {
        type Call = S::Call;
        type Reply = S::Reply;
        type State = S::State;

        fn initial(&self) -> S::State {
            self.0.initial()
        }

        fn step(
            &self,
            state: &S::State,
            call: &S::Call,
            reply: Option<&S::Reply>,
        ) -> Option<S::State> {
            self.0.step(state, call, reply)
        }
    }

    /// Checks a history in which each read of nil returns `value` instead. Returns whether it is linearizable.
    fn agrees<S>(specification: S, history: &History<S::Call, RegisterReply>, value: i64) -> bool
    where
        S: Specification<Reply = RegisterReply> + Copy,
    {
        let mut history = history.clone();
        for at in 0..history.len() {
            if history.operations()[at].reply() == Some(&RegisterReply::Value(None)) {
                history.replace_reply(at, RegisterReply::Value(Some(value)));
            }
        }
        let (checker, plain) = (ConsistencyChecker::new(), Plain(specification));
        let holds = checker.check(&specification, &history).is_linearizable();
        assert_eq!(holds, checker.check(&plain, &history).is_linearizable());
        let kind = |verdict: Sequential| (verdict.is_consistent(), verdict.is_violation());
        let sequential = kind(checker.sequential(&specification, &history));
        assert_eq!(sequential, kind(checker.sequential(&plain, &history)));
        holds
    }

    #[test]
    fn hints_change_no_verdict_if_the_initial_value_is_also_written() {
        let mut counts = [0, 0];
        for seed in 0..400 {
            let random = RandomHistory::new(3, 14).values(5).compare_and_set(0.2).timeouts(0.1);
            let (initial, read) = ((seed % 3) as i64, (seed / 3 % 3) as i64);
            let register = agrees(RegisterSpec.starting_at(initial), &random.register(seed), read);
            let store = agrees(KeyValueSpec.starting_at(initial), &random.key_value(seed), read);
            counts[usize::from(register)] += 1;
            counts[usize::from(store)] += 1;
        }
        assert!(counts.iter().all(|count| *count > 100), "{counts:?}");
    }

    #[test]
    fn every_key_holds_the_initial_value_until_it_is_written() {
        let holds = |key: u64, read: Option<i64>| {
            let history = History::of(vec![
                Operation::new(0, KeyValueCall::write(1, 7), RegisterReply::Written, 0.0, 1.0),
                Operation::new(1, KeyValueCall::read(key), RegisterReply::Value(read), 2.0, 3.0),
            ]);
            ConsistencyChecker::new()
                .check(&KeyValueSpec.starting_at(0), &history.unwrap())
                .is_linearizable()
        };
        assert!(holds(2, Some(0)) && holds(1, Some(7)));
        assert!(!holds(1, Some(0)) && !holds(2, None));
    }
}
