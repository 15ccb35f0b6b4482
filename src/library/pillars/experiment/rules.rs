//! A protocol as rules over the state of the whole system, for the model checker.

use super::rules_check::{RulesCheck, Told};
use pillars_core::numbering::{Numbering, hash_of};
use pillars_models::tools::model_check::liveness::{LivenessProperty, MOST, Premise};
use pillars_models::tools::model_check::rule_search::{
    Demands, StateSpace, Transition, When, explore,
};
use std::fmt::Debug;
use std::hash::Hash;

type Next<'a, S> = Box<dyn Fn(&S, &mut NextSteps<S>) + 'a>;
/// A condition on the states before and after a step. Most ignore the first.
type Condition<'a, S> = Box<dyn Fn(&S, &S) -> bool + 'a>;

/// A protocol as rules: a function that declares the steps that are possible in a state of the whole
/// system. Rules leave out messages, timers and disks, so they suit a design before it is written
/// as an `Actor`. They make guarantees in the words of a `System`: [`invariant`](Rules::invariant),
/// [`step_invariant`](Rules::step_invariant), [`sometimes`](Rules::sometimes),
/// [`eventually`](Rules::eventually), [`eventually_always`](Rules::eventually_always),
/// [`leads_to`](Rules::leads_to) and [`at_end`](Rules::at_end).
///
/// ```
/// # use pillars::prelude::*;
/// // Two clients write their own value to two stores.
/// #[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
/// struct State { stores: [usize; 2], written: [usize; 2] }
/// fn dual_writes(s: &State, next: &mut NextSteps<State>) {
///     for client in (0..2).filter(|&client| s.written[client] < 2) {
///         let t = next.step(["A", "B"][client], "writes");
///         t.stores[s.written[client]] = client;
///         t.written[client] += 1;
///     }
/// }
/// let checked = Rules::new(State::default(), dual_writes)
///     .at_end("the stores agree", |s| s.stores[0] == s.stores[1])
///     .model_check();
/// assert!(!checked.holds() && checked.run.len() == 4);
/// ```
pub struct Rules<'a, S> {
    space: Declared<'a, S>,
    demands: Demands,
}

struct Declared<'a, S> {
    rules: Next<'a, S>,
    /// The conditions of the promises.
    conditions: Vec<Condition<'a, S>>,
    states: Vec<S>,
    numbering: Numbering,
    /// Room for the steps from one state.
    next: Vec<Transition<S>>,
}

/// The steps that are possible in a state of some [`Rules`].
///
/// ```
/// # use pillars::prelude::*;
/// fn count(s: &u8, next: &mut NextSteps<u8>) {
///     if *s < 3 { *next.step("counter", "adds 1") += 1 }
/// }
/// assert_eq!(Rules::new(0, count).model_check().states, 4);
/// ```
pub struct NextSteps<'a, S> {
    state: &'a S,
    steps: &'a mut Vec<Transition<S>>,
    /// The words of the steps, if a counterexample needs them.
    words: Option<Vec<(String, String)>>,
}

impl<S: Clone> NextSteps<'_, S> {
    /// Declares a possible step. It returns a copy of the state, which the rule changes into the
    /// state after the step. A step that stays possible is taken in the end; steps with the same words
    /// count as one.
    pub fn step(&mut self, who: &'static str, what: &'static str) -> &mut S {
        self.add(who, what, false)
    }

    /// Declares a possible fault, such as a crash. It is a step that need never happen, and that
    /// happens only finitely often. A state in which only faults are possible is an end.
    pub fn fault(&mut self, who: &'static str, what: &'static str) -> &mut S {
        self.add(who, what, true)
    }

    /// As [`step`](NextSteps::step), with words that contain values, such as `format!("writes {x}")`.
    pub fn step_with(&mut self, who: impl AsRef<str>, what: impl AsRef<str>) -> &mut S {
        self.add(who.as_ref(), what.as_ref(), false)
    }

    /// As [`fault`](NextSteps::fault), with words that contain values.
    pub fn fault_with(&mut self, who: impl AsRef<str>, what: impl AsRef<str>) -> &mut S {
        self.add(who.as_ref(), what.as_ref(), true)
    }

    fn add(&mut self, who: &str, what: &str, is_fault: bool) -> &mut S {
        let (place, words) = (self.steps.len(), hash_of(&(who, what)));
        self.words.iter_mut().for_each(|all| all.push((who.to_owned(), what.to_owned())));
        self.steps.push(Transition { words, is_fault, state: self.state.clone() });
        &mut self.steps[place].state
    }
}

/// The number of a state, which is added to `states` if it is new.
fn number<S: Eq + Hash>(state: S, states: &mut Vec<S>, numbering: &mut Numbering) -> u32 {
    let (number, is_new) = numbering.number(hash_of(&state), |it| states[it as usize] == state);
    if is_new {
        states.push(state);
    }
    number
}

impl<S: Eq + Hash> StateSpace for Declared<'_, S> {
    fn steps(&mut self, state: u32, steps: &mut Vec<Transition<u32>>) {
        let state = &self.states[state as usize];
        (self.rules)(state, &mut NextSteps { state, steps: &mut self.next, words: None });
        for Transition { words, is_fault, state } in self.next.drain(..) {
            let state = number(state, &mut self.states, &mut self.numbering);
            steps.push(Transition { words, is_fault, state });
        }
    }

    fn holds(&self, condition: usize, before: u32, state: u32) -> bool {
        self.conditions[condition](&self.states[before as usize], &self.states[state as usize])
    }
}

impl<'a, S: Clone + Eq + Hash + Debug> Rules<'a, S> {
    /// Rules that begin in the state `start`, and have no guarantees yet.
    pub fn new(start: S, rules: impl Fn(&S, &mut NextSteps<S>) + 'a) -> Self {
        let (mut states, mut numbering) = (vec![], Numbering::default());
        number(start, &mut states, &mut numbering);
        let space = Declared {
            rules: Box::new(rules),
            conditions: vec![],
            states,
            numbering,
            next: vec![],
        };
        Self { space, demands: Demands::default() }
    }

    /// Guarantees that a condition holds in every state.
    pub fn invariant(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.checked(name, When::Always, Box::new(move |_, state| holds(state)))
    }

    #[doc(hidden)]
    pub fn always(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.invariant(name, holds)
    }

    /// Guarantees that a condition holds between the states before and after each step that changes the
    /// state. "A decision never changes" is
    /// `|before, after| before.decided.is_none() || before.decided == after.decided`.
    pub fn step_invariant(self, name: &str, holds: impl Fn(&S, &S) -> bool + 'a) -> Self {
        self.checked(name, When::InEachStep, Box::new(holds))
    }

    /// Guarantees that a condition holds in some state. If it does in none, the check is empty, and does
    /// not hold.
    pub fn sometimes(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.checked(name, When::Sometimes, Box::new(move |_, state| holds(state)))
    }

    /// Guarantees that a condition holds at some moment of every fair run: one with finitely many
    /// faults, in which each step that stays possible is taken.
    ///
    /// # Panics
    /// If there are more than 32 liveness guarantees.
    #[track_caller]
    pub fn eventually(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.promised(name, Premise::Start, Box::new(move |_, state| holds(state)))
    }

    /// Guarantees that in every fair run a condition comes to hold, and then holds for good.
    ///
    /// # Panics
    /// If there are more than 32 liveness guarantees.
    #[track_caller]
    pub fn eventually_always(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.promised(name, Premise::Always, Box::new(move |_, state| holds(state)))
    }

    /// Guarantees that whenever `premise` holds in a fair run, `outcome` holds then or later.
    ///
    /// # Panics
    /// If there are more than 32 liveness guarantees.
    #[track_caller]
    pub fn leads_to(
        mut self,
        name: &str,
        premise: impl Fn(&S) -> bool + 'a,
        outcome: impl Fn(&S) -> bool + 'a,
    ) -> Self {
        let premise = Premise::Holds(self.index_of(Box::new(move |_, state| premise(state))));
        self.promised(name, premise, Box::new(move |_, state| outcome(state)))
    }

    /// Guarantees that a condition holds in every state in which no further step is possible. If there is
    /// no such state, the check is empty, and does not hold.
    pub fn at_end(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.checked(name, When::AtEnd, Box::new(move |_, state| holds(state)))
    }

    fn index_of(&mut self, condition: Condition<'a, S>) -> usize {
        self.space.conditions.push(condition);
        self.space.conditions.len() - 1
    }

    fn checked(mut self, name: &str, when: When, holds: Condition<'a, S>) -> Self {
        let condition = self.index_of(holds);
        self.demands.checks.push((name.to_owned(), when, condition));
        self
    }

    #[track_caller]
    fn promised(mut self, name: &str, premise: Premise<usize>, holds: Condition<'a, S>) -> Self {
        assert!(
            self.demands.progress.all.len() < MOST,
            "Rules: there may be {MOST} promises with eventually or leads_to; join some into one condition"
        );
        let outcome = self.index_of(holds);
        self.demands.progress.all.push(LivenessProperty {
            name: name.to_owned(),
            premise,
            outcome,
        });
        self
    }

    /// Tries all steps in all orders. The search gives up after five million states.
    pub fn model_check(mut self) -> RulesCheck {
        let searched = explore(&mut self.space, &self.demands);
        let Declared { rules, states, .. } = &self.space;
        let told = |&(from, index): &(u32, usize)| {
            let (state, mut steps) = (&states[from as usize], vec![]);
            let mut next = NextSteps { state, steps: &mut steps, words: Some(vec![]) };
            rules(state, &mut next);
            let (who, what) = next.words.unwrap_or_default().swap_remove(index);
            Told {
                who,
                what,
                before: format!("{state:?}"),
                after: format!("{:?}", steps[index].state),
            }
        };
        RulesCheck::of(&searched, &mut searched.run.iter().map(told))
    }

    #[doc(hidden)]
    pub fn check(self) -> RulesCheck {
        self.model_check()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::display::Rich as _;
    use crate::experiment::Holds as _;

    fn count(s: &u32, next: &mut NextSteps<u32>) {
        if *s < 4 {
            *next.step("A", "adds 1") += 1;
            *next.step("B", "adds 2") += 2;
        }
    }

    #[test]
    fn a_broken_promise_is_named_with_a_shortest_run() {
        let checked = Rules::new(0, count).at_end("it ends at 4", |s| *s == 4).model_check();
        let found = "this run breaks the promise “it ends at 4”: A adds 1, B adds 2, B adds 2";
        assert_eq!(checked.verdict(), (false, found.to_owned()));
        assert!(checked.bundle().text("text/plain").unwrap().contains("it ends at 4"));
        let at_once = Rules::new(0, count).invariant("positive", |s| *s > 0).model_check();
        assert_eq!(at_once.verdict().1, "the first state breaks the promise “positive”");
    }

    #[test]
    fn promises_hold_only_if_every_state_was_visited() {
        let checked = Rules::new(0, count).invariant("small", |s| *s < 6).model_check();
        assert_eq!(checked.verdict(), (true, "the promises hold in all 6 states".to_owned()));
        let endless = Rules::new(0_u32, |_, next| *next.step("A", "adds 1") += 1).model_check();
        assert!(!endless.holds && endless.verdict().1.contains("bound the rules"));
    }

    #[test]
    fn a_promise_that_never_applies_gets_no_tick() {
        let flip = |_: &u32, next: &mut NextSteps<u32>| *next.step("A", "flips") ^= 1;
        let checks = [
            (Rules::new(0, flip).at_end("it is 7", |s| *s == 7), "no run came to an end"),
            (Rules::new(0, count).sometimes("it is 7", |s| *s == 7), "“it is 7” never held"),
            (Rules::new(0, count).leads_to("7 to 8", |s| *s == 7, |s| *s == 8), "the premise of"),
            (Rules::new(9, count).invariant("it is odd", |s| s % 2 == 1), "no step changed"),
        ];
        for (rules, why) in checks {
            let (holds, found) = rules.model_check().verdict();
            assert!(!holds && found.contains("proves nothing") && found.contains(why), "{found}");
        }
    }

    /// B waits for a lock that A takes again and again. The state is whether A has it, and whether B has had it.
    fn lock(&(is_taken, _): &(bool, bool), next: &mut NextSteps<(bool, bool)>) {
        next.step("A", if is_taken { "leaves" } else { "enters" }).0 = !is_taken;
        if !is_taken {
            next.step("B", "enters").1 = true;
        }
    }

    #[test]
    fn a_step_that_is_possible_only_now_and_then_may_starve() {
        let starved =
            Rules::new((false, false), lock).eventually("B enters", |s| s.1).model_check();
        assert!(starved.verdict().1.ends_with("and then for ever: A enters, A leaves"));
        assert!(starved.bundle().text("text/plain").unwrap().contains("B enters"));
        let leaves = Rules::new((false, false), lock).leads_to("A leaves", |s| s.0, |s| !s.0);
        assert!(leaves.model_check().holds());
    }

    #[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
    struct Vote {
        decided: Option<u8>,
        turn: u8,
    }

    fn waver(s: &Vote, next: &mut NextSteps<Vote>) {
        *next.step_with(format!("node {}", s.turn), format!("decides {}", s.turn + 7)) =
            Vote { decided: Some(s.turn + 7), turn: 1 - s.turn };
    }

    #[test]
    fn a_counterexample_shows_its_values_and_states() {
        let stays = |before: &Vote, after: &Vote| {
            before.decided.is_none() || before.decided == after.decided
        };
        let checked =
            Rules::new(Vote::default(), waver).step_invariant("it stays", stays).model_check();
        assert_eq!(checked.run, [("node 0", "decides 7"), ("node 1", "decides 8")]);
        let other = Rules::new(0, count).invariant("small", |s| *s < 3).model_check();
        assert_eq!(other.trace(), ["0", "1", "3"]);
        assert_eq!(checked.clone().trace()[2], "Vote { decided: Some(8), turn: 0 }");
        let shown = checked.bundle();
        let shown = shown.text("text/plain").unwrap();
        assert!(shown.starts_with('✗') && shown.contains("decided: Some(7) → Some(8)"), "{shown}");
        let grows = Rules::new(0, count).step_invariant("it grows", |before, after| before < after);
        assert!(
            grows
                .model_check()
                .bundle()
                .text("text/plain")
                .unwrap()
                .starts_with("✓ The promises hold")
        );
    }

    #[test]
    fn a_condition_that_comes_and_goes_does_not_hold_for_good() {
        let (rules, is_7) =
            (|| Rules::new(Vote::default(), waver), |s: &Vote| s.decided == Some(7));
        assert!(
            rules().eventually("7", is_7).leads_to("7 again", |_| true, is_7).model_check().holds()
        );
        assert_eq!(rules().eventually_always("7", is_7).model_check().repeats, 2);
        assert!(
            rules().eventually_always("decided", |s| s.decided.is_some()).model_check().holds()
        );
    }

    #[test]
    fn a_deadlock_is_called_one() {
        let stuck = Rules::new(0, count).eventually("it is 4", |s| *s == 4).model_check();
        assert!(stuck.verdict().1.ends_with("B adds 2, and then there is a deadlock"));
    }

    #[test]
    fn a_fault_need_not_happen_and_does_not_happen_for_ever() {
        let climb = |s: &u32, next: &mut NextSteps<u32>| {
            *next.step("A", "climbs") = 3.min(s + 1);
            *next.fault("A", "falls") = 0;
        };
        assert!(Rules::new(0, climb).eventually("the top", |s| *s == 3).model_check().holds());
        assert!(Rules::new(0, climb).at_end("the top", |s| *s == 3).model_check().holds());
        let falls = Rules::new(0, climb).leads_to("down", |s| *s == 3, |s| *s == 0).model_check();
        assert_eq!((falls.run.len(), falls.repeats), (3, 0));
    }
}
