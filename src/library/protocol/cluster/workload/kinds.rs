//! The kinds of call that the checkers' clients make.
//!
//! The *usual* calls are those of a simulation. If they break no promise, *varied* calls follow: calls
//! of every kind, with values in no order. A *further* kind is one that only the varied calls have.

use super::Workload;
use pillars_core::sim::Rng;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The calls among which a client chooses in the request with a number.
pub(crate) type Menu<Call> = Arc<dyn Fn(usize) -> Vec<Call> + Send + Sync>;

/// The kind of a call, which is the first word of its text: "write" for "write k0 7". A transaction has several.
pub(crate) fn kind_of(call: &str) -> String {
    let parts = call.split(['(', '{', '[']).next().unwrap_or_default().split(", ");
    let words = parts.filter_map(|part| part.split(|it: char| !it.is_alphabetic()).next());
    let mut words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    words.dedup();
    words.join(", ")
}

/// Whether a call is one of those by which the final state of the nodes is read.
pub(crate) fn is_read<O: Workload>(call: &O::Call) -> bool {
    final_reads::<O>().any(|read| read == *call)
}

/// Those calls, for the usual numbers of keys.
pub(crate) fn final_reads<O: Workload>() -> impl Iterator<Item = O::Call> {
    [1, 4, 8, 64].into_iter().flat_map(O::read_all)
}

/// Draws a varied call, which is a usual read in the share `reads` of all cases.
pub(crate) fn varied<O: Workload>(
    number: usize,
    reads: f64,
    keys: u64,
    random: &mut Rng,
) -> O::Call {
    let earlier = number.saturating_sub([1, 1, 2, 3][random.below(4)]);
    let mut calls = O::varied(number, earlier, random.below(keys as usize) as u64);
    if calls.is_empty() || random.uniform() < reads {
        return O::next(number, 1.0, keys, random);
    }
    calls.swap_remove(random.below(calls.len()))
}

/// The kinds of call that an object has.
#[derive(Clone, Debug, Default)]
pub(crate) struct Kinds {
    pub usual: BTreeSet<String>,
    pub further: BTreeSet<String>,
    /// Whether the object has varied calls.
    pub varies: bool,
    usual_code: &'static str,
}

impl Kinds {
    pub fn of<O: Workload>() -> Self {
        if !O::HAS_CLIENTS {
            return Self::default();
        }
        let random = &mut Rng::new(0, 0, "kinds");
        let kind = |call: O::Call| kind_of(&call.to_string());
        let usual: BTreeSet<String> =
            (0..64).map(|number| kind(O::next(number, 0.5, 1, random))).collect();
        let varied: BTreeSet<String> = O::varied(1, 0, 0).into_iter().map(kind).collect();
        Self {
            further: &varied - &usual,
            usual,
            varies: !varied.is_empty(),
            usual_code: O::USUAL_CALLS,
        }
    }

    /// Says how to leave out the kind of the last of these calls that is of a further kind, if one is.
    pub fn advice(&self, calls: &[String], is_system: bool) -> Option<String> {
        let kind = calls
            .iter()
            .rev()
            .map(|call| kind_of(call))
            .find(|kind| self.further.contains(kind))?;
        let how = match is_system {
            true => format!(
                "`cx.refuse(request)`, or omit it with `.calls(|n| vec![{}])`",
                self.usual_code
            ),
            false => "`out.refuse(request)`".to_owned(),
        };
        Some(format!("If the protocol does not offer “{kind}”, answer it with {how}"))
    }
}
