//! Liveness properties, for actors and for rules. A property comes *due*, and is then *owed* until its outcome holds.

/// The most liveness guarantees, and the most `sometimes` conditions. A set of them is one number.
pub const MOST: usize = 32;

/// When a guarantee comes due.
#[derive(Clone)]
#[doc(hidden)]
pub enum Premise<Condition> {
    Start,
    Holds(Condition),
    /// Nothing is left to happen.
    Rest,
    /// Again and again: the outcome must come to hold for good.
    Always,
}

#[derive(Clone)]
#[doc(hidden)]
pub struct LivenessProperty<Name, Condition> {
    pub name: Name,
    pub premise: Premise<Condition>,
    pub outcome: Condition,
}

#[derive(Clone)]
#[doc(hidden)]
pub struct LivenessProperties<Name, Condition> {
    pub all: Vec<LivenessProperty<Name, Condition>>,
    pub sometimes: Vec<(Name, Condition)>,
}

impl<Name, Condition> Default for LivenessProperties<Name, Condition> {
    fn default() -> Self {
        Self { all: vec![], sometimes: vec![] }
    }
}

/// The premises, the outcomes and the `sometimes` conditions that hold in one state.
#[derive(Clone, Copy, Default)]
pub(crate) struct Marks {
    pub raised: u32,
    pub met: u32,
    pub sighted: u32,
}

/// The set of the indices of the items that pass a test.
fn set_of<T>(items: &[T], passes: impl Fn(&T) -> bool) -> u32 {
    items.iter().enumerate().filter(|(_, it)| passes(it)).map(|(at, _)| 1 << at).sum()
}

/// The indices in a set.
pub(crate) fn members(set: u32) -> impl Iterator<Item = usize> {
    (0..MOST - set.leading_zeros() as usize).filter(move |at| set >> at & 1 == 1)
}

impl<Name, Condition> LivenessProperties<Name, Condition> {
    pub(crate) fn is_empty(&self) -> bool {
        self.all.is_empty() && self.sometimes.is_empty()
    }

    /// The promises that are due from the start.
    pub(crate) fn at_start(&self) -> u32 {
        set_of(&self.all, |it| matches!(it.premise, Premise::Start))
    }

    /// The promises that count only when nothing is left to happen. Each is owed whenever its outcome does not hold.
    pub(crate) fn at_rest(&self) -> u32 {
        set_of(&self.all, |it| matches!(it.premise, Premise::Rest))
    }

    /// The promises that a loop breaks if they are owed in just one of its states.
    pub(crate) fn for_good(&self) -> u32 {
        set_of(&self.all, |it| matches!(it.premise, Premise::Always))
    }

    /// The marks of a state, in which only the promises `owed` can have been owed before. The outcome of any other is
    /// evaluated only if its premise holds.
    pub(crate) fn marks(&self, owed: u32, holds: impl Fn(&Condition) -> bool) -> Marks {
        let raised = set_of(&self.all, |it| match &it.premise {
            Premise::Start => false,
            Premise::Holds(premise) => holds(premise),
            Premise::Rest | Premise::Always => true,
        });
        let is_met = |at: &usize| self.all.get(*at).is_some_and(|it| holds(&it.outcome));
        Marks {
            raised,
            met: members(owed | raised).filter(is_met).map(|at| 1 << at).sum(),
            sighted: set_of(&self.sometimes, |(_, condition)| holds(condition)),
        }
    }
}

impl Marks {
    /// The guarantees that are owed in this state, if these were owed before it.
    pub const fn owed(self, before: u32) -> u32 {
        (before | self.raised) & !self.met
    }
}

/// The promises that a run owes.
#[derive(Clone)]
pub(crate) struct Obligations<Moment> {
    pub owed: u32,
    /// For each guarantee, the latest moment at which it has come to be owed.
    pub since: [Moment; MOST],
    /// The guarantees whose premise has held, and the `sometimes` conditions that have.
    pub raised: u32,
    pub sighted: u32,
}

impl<Moment: Copy + Default> Obligations<Moment> {
    /// `owed` are the guarantees that are due from the start.
    pub fn new(owed: u32) -> Self {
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

/// Why a promise that has never applied proves nothing, as a clause.
pub(crate) fn never_applied<Condition>(name: &str, premise: Option<&Premise<Condition>>) -> String {
    match premise {
        None => format!("“{name}” never held"),
        Some(Premise::Rest) => format!("no run came to an end, so “{name}” never applied"),
        Some(_) => format!("the premise of “{name}” never held"),
    }
}
