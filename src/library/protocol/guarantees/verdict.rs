//! The sign of a check. The model checker, `Rules`, the fuzzer and the judge of the labs say what has
//! become of each guarantee, and a [`Judgement`] decides what that makes of the whole.
//!
//! ```
//! # use pillars_protocol::tools::verdict::*;
//! let judgement = Judgement::default().held("agreement").unchecked("termination", "no run ends");
//! assert_eq!((judgement.sign(), judgement.doubt()), (Sign::Unchecked, Some("no run ends")));
//! ```

/// What has become of a guarantee, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Sign {
    /// It was checked, and has held: ✓.
    Held,
    /// It is a goal, which may well be a bug, and a run reaches it: ⚑.
    Reached,
    /// It is a goal, and no run within the bounds reaches it: ⚐.
    OutOfReach,
    /// It was not checked, or the check was empty: ?.
    Unchecked,
    /// A run breaks it: ✗.
    Broken,
}

impl Sign {
    /// The sign as a character.
    pub const fn mark(self) -> char {
        match self {
            Self::Held => '✓',
            Self::Reached => '⚑',
            Self::OutOfReach => '⚐',
            Self::Unchecked => '?',
            Self::Broken => '✗',
        }
    }
}

/// The sign of a promise that was checked: whether it has held.
impl From<bool> for Sign {
    fn from(holds: bool) -> Self {
        if holds { Self::Held } else { Self::Broken }
    }
}

/// One guarantee of a [`Judgement`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Judged {
    /// Its name.
    pub promise: String,
    /// What has become of it.
    pub sign: Sign,
    /// Why it was not checked, as a clause. It is empty for the other signs.
    pub why: String,
}

/// What a check says about each guarantee.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Judgement(Vec<Judged>);

impl Judgement {
    /// The judgement of a check that names only its violated guarantees, and its warning about the others.
    pub fn of<'a>(broken: impl IntoIterator<Item = &'a str>, doubt: Option<&str>) -> Self {
        const OTHERS: &str = "every other promise";
        let judgement = broken.into_iter().fold(Self::default(), Self::broken);
        match doubt {
            Some(why) => judgement.unchecked(OTHERS, why),
            None => judgement.held(OTHERS),
        }
    }

    /// Adds a guarantee that was checked, and has held.
    pub fn held(self, promise: &str) -> Self {
        self.with(promise, Sign::Held, "")
    }

    /// Adds a goal that a run reaches.
    pub fn reached(self, goal: &str) -> Self {
        self.with(goal, Sign::Reached, "")
    }

    /// Adds a goal that a complete search has not reached.
    pub fn out_of_reach(self, goal: &str) -> Self {
        self.with(goal, Sign::OutOfReach, "")
    }

    /// Adds a guarantee that was not checked, and a clause that says why.
    pub fn unchecked(self, promise: &str, why: &str) -> Self {
        self.with(promise, Sign::Unchecked, why)
    }

    /// Adds a guarantee that a run breaks.
    pub fn broken(self, promise: &str) -> Self {
        self.with(promise, Sign::Broken, "")
    }

    /// A promise that is added twice keeps its worse sign.
    fn with(mut self, promise: &str, sign: Sign, why: &str) -> Self {
        let new = Judged { promise: promise.to_owned(), sign, why: why.to_owned() };
        match self.0.iter_mut().find(|it| it.promise == promise) {
            Some(known) if known.sign < sign => *known = new,
            Some(_) => {}
            None => self.0.push(new),
        }
        self
    }

    /// The guarantees, in the order in which they were added.
    pub fn promises(&self) -> &[Judged] {
        &self.0
    }

    /// The worst sign of any guarantee. Without guarantees, nothing was checked.
    pub fn sign(&self) -> Sign {
        self.0.iter().map(|it| it.sign).max().unwrap_or(Sign::Unchecked)
    }

    /// Whether the sign is a tick, or the flag of a goal that is reached.
    pub fn holds(&self) -> bool {
        self.sign() <= Sign::Reached
    }

    /// Why the sign is a question mark, if it is one.
    pub fn doubt(&self) -> Option<&str> {
        let first = self.0.iter().find(|it| it.sign == Sign::Unchecked);
        first.filter(|_| self.sign() == Sign::Unchecked).map(|it| it.why.as_str())
    }
}
