//! What a specification can say about an operation without knowing the state, which shortens the search.

/// What is known about an operation without knowing the object's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hint {
    /// Nothing is known. It is always correct.
    Nothing,
    /// The operation never changes the state, because it only reads.
    OnlyReads,
    /// The object is a register, or one of several that [`Specification::partition`](super::Specification::partition) separates.
    Register(RegisterHint),
}

/// What is known about an operation on a register that holds one value, and nil at first. For a
/// pending operation it describes the case in which the operation changes the register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RegisterHint {
    /// The values of the register for which the reply is correct.
    pub finds: Finds,
    /// The value of the register after the operation, or `None` if the operation does not change
    /// it.
    pub leaves: Option<i64>,
}

/// The values of a register for which a reply is correct.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Finds {
    /// Any value.
    Anything,
    /// Only this value, or nil.
    Only(Option<i64>),
    /// Any value except this one.
    NotThis(i64),
}

impl Hint {
    /// Whether the hint says that the operation never changes the state.
    pub(super) const fn only_reads(self) -> bool {
        matches!(self, Self::OnlyReads | Self::Register(RegisterHint { leaves: None, .. }))
    }

    /// Drops the information about a register's values, for a search that cannot tell several registers apart.
    pub(super) const fn forget_register(&mut self) {
        *self = if self.only_reads() { Self::OnlyReads } else { Self::Nothing };
    }
}
