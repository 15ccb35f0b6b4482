//! What only the compiler knows about a cell, such as which variables it moves or borrows. An error at a generated line
//! tells such a fact, and the program is then generated again. Facts are only added, and each question is asked once, so the retries end.

use crate::variable::Id;
use std::collections::{BTreeMap, BTreeSet};

/// The facts that are known so far. The first five are about earlier variables, the next four about the program's own.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    /// Variables that leave the store, each before the step with this index.
    pub taken: BTreeMap<String, usize>,
    /// Variables that end because the program invalidates what they borrow, each with the name of that.
    pub broken: BTreeMap<String, String>,
    /// Variables that end if the program fails.
    pub fragile: BTreeSet<String>,
    /// Tied variables that something borrows mutably when the steps begin, so that their watches cannot borrow them.
    pub lent_out: BTreeSet<String>,
    /// Variables that the program may change, or that something borrows mutably.
    pub changed: BTreeSet<String>,
    /// Variables that borrow, or whose types cannot be written.
    pub tied: BTreeSet<String>,
    /// Variables that cannot be kept.
    pub gone: BTreeMap<String, Gone>,
    /// For each variable that is partly moved, the paths of the moved fields.
    pub holes: BTreeMap<String, Vec<String>>,
    /// Variables that cannot be probed, because a value with a destructor borrows them mutably.
    pub borrowed_mutably: BTreeSet<String>,
    /// Earlier variables that the program moves or changes as a whole, although they are borrowed.
    pub overwritten: Vec<String>,
    /// Whether the next program asks for all borrowers of the last of these. This is done once for each.
    pub asks: bool,
    /// Whether a variable is still borrowed at the end.
    pub is_borrowed: bool,
    /// Whether the program may store a reference in an earlier variable.
    pub lends: bool,
    /// Whether the program awaits something outside of any `async` block.
    pub awaits: bool,
    /// Whether the tied variables end with the cell, because it compiles only so.
    pub gives_up: bool,
    /// Whether the program is compiled with the [`plain`](crate::plain) library. This is tried once, after an ambiguity.
    pub is_plain: Option<bool>,
    /// Whether the last expression never returns. This is tried once, if the compiler cannot infer its type.
    pub never_ends: Option<bool>,
    /// How a frame that stays drops the values that it does not keep. This is planned once the program has compiled.
    pub drops: Option<Drops>,
}

/// How a variable that is not kept ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It is dropped after the last step.
    Dropped,
    /// It is assigned after the last step. It may have been moved, and an assignment drops just what is left.
    Overwritten,
    /// It goes to the store, because it may be borrowed.
    Stored,
}

/// What a program does about the values that it does not keep.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Drops {
    pub variables: BTreeMap<Id, Fate>,
    /// The positions of the steps whose temporaries go to the store.
    pub temporaries: BTreeSet<usize>,
}

/// Why a variable of the program cannot be kept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Gone {
    Moved,
    /// It may have no value.
    Unset,
    /// There is no such variable, as after `#[cfg(windows)]` on another system.
    Unbound,
    /// The program invalidates what it borrows, which has this name.
    Broken(String),
}
