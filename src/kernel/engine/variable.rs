//! What the engine knows about a variable. Its value is in the process that runs cells.

use crate::kinds::{WRITERS, may_borrow};
use crate::parse::{has_word, words};
use pillars_jupyter::CellNumber;
use std::collections::BTreeMap;

/// A variable of the session.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Variable {
    /// Its type, as the compiler writes it, but with a closure's signature in the place of its position.
    pub type_name: String,
    /// Whether it was declared `mut`.
    pub mutable: bool,
    /// Where it was bound.
    pub id: Id,
    /// The cell that bound it.
    pub cell: CellNumber,
    /// The later cell that has settled its type, if one has.
    pub settled_by: Option<CellNumber>,
    /// What later programs must know about it.
    pub nature: Nature,
    /// The fields that have been moved out of it, such as `user.name`.
    pub holes: Vec<String>,
    /// For the guard of a lock, the calls that would block or panic while it lives.
    pub blocks: Vec<String>,
    /// Whether a check has shown that nothing borrows it mutably, and every later program has only read it.
    pub is_only_read: bool,
}

/// What later programs must know about a variable. One that is not plain is *tied* to the statements that made it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Nature {
    /// It borrows nothing, and its type can be written. That type says all about it.
    #[default]
    Plain,
    /// It was plain, but a later cell may have stored a reference in it.
    Lent,
    /// It borrows, or its type cannot be written.
    Inferred,
}

/// Tells a variable from others of its name. Identities are ordered by age.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Id {
    /// The number of the run that bound it, and the position of its statement in that run.
    pub at: (u64, usize),
    /// Its name.
    pub name: String,
}

impl Id {
    /// What the process that runs cells calls the value.
    pub fn key(&self) -> String {
        format!("{} {}", self.at.0, self.name)
    }
}

impl Variable {
    /// Whether later programs must check the statements that made it.
    pub fn is_tied(&self) -> bool {
        self.nature != Nature::Plain
    }

    /// Whether a cell could assign it a reference.
    pub fn may_be_lent(&self) -> bool {
        self.mutable && may_borrow(&self.type_name) && self.holes.is_empty()
    }

    /// Whether it is a function, as after `let f = price;`. Its type names the function, so it calls the newest version.
    pub fn is_function(&self) -> bool {
        let name = &self.type_name;
        (name.starts_with("fn(") || name.starts_with("for<")) && name.ends_with('}')
    }

    /// Whether it is a buffered writer that a cell can flush.
    pub fn is_writer(&self) -> bool {
        self.mutable
            && WRITERS.iter().any(|it| self.type_name.starts_with(&format!("std::io::{it}<")))
    }

    /// Whether code that has only a shared reference to it cannot make it borrow more.
    pub fn is_safe_to_share(&self) -> bool {
        const DATA: &str = "std vec Vec string String option Option boxed Box collections VecDeque HashMap HashSet BTreeMap BTreeSet \
            static str char bool f32 f64 i8 i16 i32 i64 i128 isize u8 u16 u32 u64 u128 usize";
        let is_data = || words(&self.type_name).iter().all(|word| has_word(DATA, word));
        self.holes.is_empty() && (!self.is_tied() && !self.may_be_lent() || is_data())
    }

    /// `let x` or `let mut x`.
    pub fn declaration(&self) -> String {
        format!("let {}{}", if self.mutable { "mut " } else { "" }, self.id.name)
    }

    /// Whether this code can neither make it borrow more nor demand more of its borrows: it is a reference that cannot be
    /// assigned, or a closure that the code only calls, and there is no other lifetime in its type.
    pub fn is_sealed_in(&self, code: &str) -> bool {
        let name = &self.id.name;
        let uses = words(code).iter().filter(|word| *word == name).count();
        let in_word = |c: char| c.is_alphanumeric() || c == '_';
        let calls = code
            .match_indices(&format!("{name}("))
            .filter(|(at, _)| !code[..*at].ends_with(in_word))
            .count();
        let referred = self.type_name.strip_prefix('&').filter(|_| !self.mutable);
        // A `move` closure that calls it gets a copy, of which the code may demand anything.
        let is_called = calls == uses && !has_word(code, "move");
        let called = self.type_name.strip_prefix("{closure(").filter(|_| is_called);
        !may_borrow(referred.or(called).unwrap_or(&self.type_name))
    }

    /// Whether it is a shared reference or a closure that this code, unless it moves the variable, can only read.
    pub fn is_frozen_in(&self, code: &str) -> bool {
        let name = &self.type_name;
        let is_shared = name.starts_with(['&', '{']) && !name.contains("mut ");
        self.is_tied() && !self.mutable && is_shared && self.is_sealed_in(code)
    }
}

/// The variables of a session, by name.
pub type Variables = BTreeMap<String, Variable>;
