//! A protocol as rules over the state of the whole system, for the model checker.

use super::Holds;
use crate::chart::Timeline;
use crate::content::Markdown;
use crate::display::{Bundle, Rich};
use crate::runs::words::{banner, marked};
use pillars_core::numbering::{Numbering, hash_of};
use pillars_models::tools::model_check::state_space::{
    PROGRESS, Promise, Searched, StateSpace, Transition, When, explore,
};
use std::fmt::Debug;
use std::hash::Hash;

type Next<'a, S> = Box<dyn Fn(&S, &mut NextSteps<S>) + 'a>;
type Condition<'a, S> = Box<dyn Fn(&S) -> bool + 'a>;

/// A protocol as rules: a function that declares the steps that are possible in a state of the whole
/// system. Rules leave out messages, timers and disks, so they suit a design before it is written
/// as an `Actor`. They make promises in the words of a `System`: [`invariant`](Rules::invariant),
/// [`sometimes`](Rules::sometimes), [`eventually`](Rules::eventually), [`leads_to`](Rules::leads_to)
/// and [`at_end`](Rules::at_end).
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
    promises: Vec<Promise>,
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
}

impl<S: Clone> NextSteps<'_, S> {
    /// Declares a possible step. It returns a copy of the state, which the rule changes into the
    /// state after the step. A step that stays possible is taken in the end; steps with the same words
    /// count as one.
    pub fn step(&mut self, who: &'static str, what: &'static str) -> &mut S {
        self.add((who, what), false)
    }

    /// Declares a possible fault, such as a crash. It is a step that need never happen, and that
    /// happens only finitely often. A state in which only faults are possible is an end.
    pub fn fault(&mut self, who: &'static str, what: &'static str) -> &mut S {
        self.add((who, what), true)
    }

    fn add(&mut self, step: (&'static str, &'static str), is_fault: bool) -> &mut S {
        let place = self.steps.len();
        self.steps.push(Transition { step, is_fault, state: self.state.clone() });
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
        (self.rules)(state, &mut NextSteps { state, steps: &mut self.next });
        for Transition { step, is_fault, state } in self.next.drain(..) {
            let state = number(state, &mut self.states, &mut self.numbering);
            steps.push(Transition { step, is_fault, state });
        }
    }

    fn holds(&self, condition: usize, state: u32) -> bool {
        self.conditions[condition](&self.states[state as usize])
    }
}

impl<'a, S: Clone + Eq + Hash + Debug> Rules<'a, S> {
    /// Rules that begin in the state `start`, and have no promises yet.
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
        Self { space, promises: vec![] }
    }

    /// Promises that a condition holds in every state.
    pub fn invariant(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.promised(name, When::Always, Box::new(holds))
    }

    /// The earlier name of [`Rules::invariant`].
    pub fn always(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.invariant(name, holds)
    }

    /// Promises that a condition holds in some state. If it does in none, the check is empty, and does
    /// not hold.
    pub fn sometimes(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.promised(name, When::Sometimes, Box::new(holds))
    }

    /// Promises that a condition holds at some moment of every fair run: one with finitely many
    /// faults, in which each step that stays possible is taken.
    ///
    /// # Panics
    /// If there are more than 32 promises of progress.
    #[track_caller]
    pub fn eventually(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.promised(name, When::After(None), Box::new(holds))
    }

    /// Promises that whenever `premise` holds in a fair run, `outcome` holds then or later.
    ///
    /// # Panics
    /// If there are more than 32 promises of progress.
    #[track_caller]
    pub fn leads_to(
        mut self,
        name: &str,
        premise: impl Fn(&S) -> bool + 'a,
        outcome: impl Fn(&S) -> bool + 'a,
    ) -> Self {
        let when = When::After(Some(self.space.conditions.len()));
        self.space.conditions.push(Box::new(premise));
        self.promised(name, when, Box::new(outcome))
    }

    /// Promises that a condition holds in every state in which no further step is possible. If there is
    /// no such state, the check is empty, and does not hold.
    pub fn at_end(self, name: &str, holds: impl Fn(&S) -> bool + 'a) -> Self {
        self.promised(name, When::AtEnd, Box::new(holds))
    }

    #[track_caller]
    fn promised(mut self, name: &str, when: When, holds: Condition<'a, S>) -> Self {
        add(&mut self.promises, name, when, self.space.conditions.len());
        self.space.conditions.push(holds);
        self
    }

    /// Tries all steps in all orders. The search gives up after five million states.
    pub fn model_check(mut self) -> RulesCheck {
        RulesCheck::of(&mut self.space, &self.promises)
    }

    /// The earlier name of [`Rules::model_check`].
    pub fn check(self) -> RulesCheck {
        self.model_check()
    }
}

#[track_caller]
fn add(promises: &mut Vec<Promise>, name: &str, when: When, condition: usize) {
    promises.push(Promise { name: name.to_owned(), when, condition });
    assert!(
        promises.iter().filter(|it| matches!(it.when, When::After(_))).count() <= PROGRESS,
        "Rules: there may be {PROGRESS} promises with eventually or leads_to; join some into one condition"
    );
}

/// The result of [`Rules::model_check`]. At the end of a cell it shows a shortest run that breaks a
/// promise, and it can be the condition of a claim or an exercise.
///
/// ```
/// # use pillars::prelude::*;
/// let flip = |_: &bool, next: &mut NextSteps<bool>| *next.step("switch", "flips") ^= true;
/// let checked = Rules::new(false, flip).invariant("off", |is_on| !is_on).model_check();
/// assert_eq!((checked.broken.as_deref(), checked.run), (Some("off"), vec![("switch", "flips")]));
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RulesCheck {
    /// Whether every state was visited, all promises hold, and there is no doubt.
    pub holds: bool,
    /// The number of states that were visited.
    pub states: usize,
    /// The name of the promise that is broken, if one is.
    pub broken: Option<String>,
    /// A shortest run that breaks it: who takes each step, and what it does.
    pub run: Vec<(&'static str, &'static str)>,
    /// The number of the run's last steps that repeat for ever, or 0 if it ends.
    pub repeats: usize,
    /// Why the check proves nothing although no promise is broken, as a clause.
    pub doubt: Option<String>,
}

impl RulesCheck {
    fn of(space: &mut dyn StateSpace, promises: &[Promise]) -> Self {
        let Searched { states, is_finished, broken, run, repeats, idle } = explore(space, promises);
        let doubt = idle.map(|at| &promises[at]).map(|Promise { name, when, .. }| match when {
            When::AtEnd => format!("no run came to an end, so “{name}” never applied"),
            When::After(_) => format!("the premise of “{name}” never held"),
            _ => format!("“{name}” never held"),
        });
        let is_idle = states == 1 && broken.is_none();
        let doubt = doubt.or(is_idle.then(|| "no step changed the state".to_owned()));
        let broken = broken.map(|at| promises[at].name.clone());
        let holds = is_finished && broken.is_none() && doubt.is_none();
        Self { holds, states, broken, run, repeats, doubt }
    }

    /// The field [`holds`](RulesCheck#structfield.holds), as the results of a `System` offer it.
    pub const fn holds(&self) -> bool {
        self.holds
    }
}

impl Holds for RulesCheck {
    fn verdict(&self) -> (bool, String) {
        let mut steps: Vec<_> =
            self.run.iter().map(|(who, what)| format!("{who} {what}")).collect();
        if let Some(first) = steps.get_mut(self.run.len() - self.repeats) {
            first.insert_str(0, "and then for ever: ");
        }
        let found = match (&self.broken, &self.doubt) {
            (Some(name), _) if steps.is_empty() => {
                format!("the first state breaks the promise “{name}”")
            }
            (Some(name), _) => {
                format!("this run breaks the promise “{name}”: {}", steps.join(", "))
            }
            (None, Some(doubt)) => format!("the search proves nothing, because {doubt}"),
            _ if self.holds => format!("the promises hold in all {} states", self.states),
            _ => format!("there are more than {} states; bound the rules", self.states),
        };
        (self.holds, found)
    }
}

impl Rich for RulesCheck {
    fn bundle(&self) -> Bundle {
        let (_, found) = self.verdict();
        let sentence = format!("{}{}.", found[..1].to_uppercase(), &found[1..]);
        let (end, start) = (self.run.len() as f64, (self.run.len() - self.repeats) as f64);
        match &self.broken {
            Some(name) if self.repeats > 0 => {
                let drawn =
                    Timeline::of_steps(&format!("A run that breaks “{name}”"), self.run.clone());
                drawn.band(start..end, "repeats for ever").bundle()
            }
            Some(name) if !self.run.is_empty() => {
                let title = format!("A shortest run that breaks “{name}”");
                Timeline::of_steps(&title, self.run.clone()).bundle()
            }
            None if !self.holds => {
                Bundle::plain(marked(None, &sentence)).with("text/html", banner(None, &sentence))
            }
            _ => Markdown(sentence).bundle(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
