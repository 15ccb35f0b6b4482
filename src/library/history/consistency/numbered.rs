//! Numbers the states and operations of a specification, which makes it a [`Machine`].

use super::hint::Hint;
use super::machine::{Machine, REFUSED, Steps};
use super::specification::Specification;
use pillars_core::numbering::{Numbering, hash_of};

struct Known<'a, S: Specification> {
    specification: &'a S,
    states: Vec<S::State>,
    known: Numbering,
    kinds: Vec<Kind<'a, S>>,
}

/// A kind of operation: a call and its reply, which is `None` if the operation is pending.
pub(super) type Kind<'a, S> =
    (&'a <S as Specification>::Call, Option<&'a <S as Specification>::Reply>);

impl<'a> Machine<'a> {
    /// Returns the machine, whose initial state is 0, the number of each operation's kind, and the hint for each kind.
    pub(super) fn new<S: Specification>(
        specification: &'a S,
        operations: impl Iterator<Item = Kind<'a, S>>,
    ) -> (Self, Vec<u32>, Vec<Hint>) {
        let mut known = Numbering::default();
        let mut kinds: Vec<Kind<'a, S>> = vec![];
        let numbers = operations.map(|kind| {
            let (number, new) = known.number(hash_of(&kind), |at| kinds[at as usize] == kind);
            if new {
                kinds.push(kind);
            }
            number
        });
        let numbers = numbers.collect();
        let initial = specification.initial();
        let mut known = Numbering::default();
        known.number(hash_of(&initial), |_| false);
        let count = kinds.len();
        let hints = kinds.iter().map(|(call, reply)| specification.hint(call, *reply)).collect();
        let known = Known { specification, states: vec![initial], known, kinds };
        (Self::of(Box::new(known), count), numbers, hints)
    }
}

impl<S: Specification> Steps for Known<'_, S> {
    fn step(&mut self, state: u32, kind: u32) -> u32 {
        let (call, reply) = self.kinds[kind as usize];
        let Some(next) = self.specification.step(&self.states[state as usize], call, reply) else {
            return REFUSED;
        };
        let states = &mut self.states;
        let (number, new) = self.known.number(hash_of(&next), |at| states[at as usize] == next);
        if new {
            states.push(next);
        }
        number
    }

    fn predecessors(&self, kinds: &[u32]) -> Vec<Option<usize>> {
        let operations: Vec<_> = kinds.iter().map(|&kind| self.kinds[kind as usize]).collect();
        self.specification.predecessors(&operations)
    }
}

#[cfg(test)]
mod tests {
    use super::super::calls::{RegisterCall, RegisterReply};
    use super::super::objects::RegisterSpec;
    use super::*;

    #[test]
    fn a_register_in_numbers() {
        let calls = [
            (RegisterCall::Write(7), Some(RegisterReply::Written)),
            (RegisterCall::Read, Some(RegisterReply::Value(Some(7)))),
            (RegisterCall::Write(7), Some(RegisterReply::Written)),
            (RegisterCall::Write(7), None),
        ];
        let (mut machine, kinds, hints) =
            Machine::new(&RegisterSpec, calls.iter().map(|(call, reply)| (call, reply.as_ref())));
        assert_eq!(kinds, [0, 1, 0, 2]);
        assert_eq!([0, 1, 2].map(|kind: usize| hints[kind].only_reads()), [false, true, false]);
        for _ in 0..2 {
            assert_eq!([0, 1].map(|kind| machine.step(0, kind)), [1, REFUSED]);
            assert_eq!([0, 1, 2].map(|kind| machine.step(1, kind)), [1, 1, 1]);
        }
    }
}
