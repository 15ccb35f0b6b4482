//! Promises of progress about the nodes' states. A promise comes *due*, and is then *owed* until its outcome holds.

use super::states::States;
use std::sync::Arc;

/// A condition on the states of all nodes.
pub(super) type Condition = Arc<dyn Fn(&States) -> bool + Send + Sync>;

/// The most promises of progress, and the most `sometimes` conditions. A set of them is one number.
pub(super) const MOST: usize = 32;

/// The promise of `System::answers_every_call`.
pub(crate) const EVERY_CALL: &str = "every call is answered";

/// When a promise comes due.
#[derive(Clone)]
pub(super) enum Premise {
    Start,
    Holds(Condition),
    /// No message is in flight, and no timer is set.
    Rest,
}

#[derive(Clone)]
pub(super) struct Pledge {
    pub name: &'static str,
    pub premise: Premise,
    pub outcome: Condition,
}

#[derive(Clone, Default)]
pub(super) struct Pledges {
    pub all: Vec<Pledge>,
    pub sometimes: Vec<(&'static str, Condition)>,
}

/// The premises, the outcomes and the `sometimes` conditions that hold in one state.
#[derive(Clone, Copy, Default)]
pub(super) struct Marks {
    pub raised: u32,
    pub met: u32,
    pub sighted: u32,
}

/// The set of the indices of the items that pass a test.
fn set_of<T>(items: &[T], passes: impl Fn(&T) -> bool) -> u32 {
    items.iter().enumerate().filter(|(_, it)| passes(it)).map(|(at, _)| 1 << at).sum()
}

/// The indices in a set.
pub(super) fn members(set: u32) -> impl Iterator<Item = usize> {
    (0..MOST).filter(move |at| set >> at & 1 == 1)
}

impl Pledges {
    pub fn is_empty(&self) -> bool {
        self.all.is_empty() && self.sometimes.is_empty()
    }

    /// The promises that are due from the start.
    pub fn at_start(&self) -> u32 {
        set_of(&self.all, |it| matches!(it.premise, Premise::Start))
    }

    /// The promises that count only when the nodes rest. Each is owed whenever its outcome does not hold.
    pub fn at_rest(&self) -> u32 {
        set_of(&self.all, |it| matches!(it.premise, Premise::Rest))
    }

    pub fn marks(&self, states: &States) -> Marks {
        let is_raised = |it: &Pledge| match &it.premise {
            Premise::Start => false,
            Premise::Holds(holds) => holds(states),
            Premise::Rest => true,
        };
        Marks {
            raised: set_of(&self.all, is_raised),
            met: set_of(&self.all, |it| (it.outcome)(states)),
            sighted: set_of(&self.sometimes, |(_, holds)| holds(states)),
        }
    }
}

impl Marks {
    /// The promises that are owed in this state, if these were owed before it.
    pub const fn owed(self, before: u32) -> u32 {
        (before | self.raised) & !self.met
    }
}

/// The promises that a run owes, each with the moment since which it has.
#[derive(Clone)]
pub(super) struct Dues<Moment> {
    pub owed: u32,
    pub since: [Moment; MOST],
    /// The promises whose premise has held, and the `sometimes` conditions that have.
    pub raised: u32,
    pub sighted: u32,
}

impl<Moment: Copy + Default> Dues<Moment> {
    pub fn new(pledges: &Pledges) -> Self {
        let owed = pledges.at_start();
        Self { owed, since: [Moment::default(); MOST], raised: owed, sighted: 0 }
    }

    pub fn note(&mut self, marks: Marks, now: Moment) {
        let owed = marks.owed(self.owed);
        members(owed & !self.owed).for_each(|at| self.since[at] = now);
        self.owed = owed;
        self.raised |= marks.raised;
        self.sighted |= marks.sighted;
    }
}
