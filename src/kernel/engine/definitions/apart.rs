//! Takes some plain functions out of the crate of a protocol, which starts unoptimised and is slow to compile.

use super::scopes::{Scopes, Uses, reach};
use std::collections::{BTreeMap, BTreeSet};

/// Removes up to two groups of functions from a group of definitions, and returns them. Nothing that stays needs them.
pub fn take_apart(group: &mut Vec<usize>, scopes: &Scopes, needs: &[Uses]) -> [Vec<usize>; 2] {
    let of = |at: &usize| scopes.definition(*at);
    let next = |at: usize| Vec::from_iter(needs[at].definitions.iter().copied());
    let below: BTreeMap<usize, _> = group.iter().map(|at| (*at, reach(*at, &next))).collect();
    let needed_by = |is_user: &dyn Fn(&usize) -> bool| -> BTreeSet<usize> {
        below.iter().filter(|(at, _)| is_user(at)).flat_map(|(_, all)| all).copied().collect()
    };
    let is_about_protocol = |at: &usize| below[at].iter().any(|at| of(at).is_protocol);
    if !below.keys().any(is_about_protocol) {
        return Default::default();
    }

    // Functions that have nothing to do with the protocol are optimised at once if one may loop for long, because a call
    // stays unoptimised to its end.
    let is_fixed = |at: &usize| !of(at).is_plain_function();
    let used = needed_by(&|at| is_fixed(at) || is_about_protocol(at));
    let has_loop = group.iter().any(|at| !used.contains(at) && of(at).may_loop_long);
    let loops = group.extract_if(.., |at| has_loop && !used.contains(at)).collect();

    // Functions that use a parameter of another cell, such as a seed, are compiled again without the actors.
    let fixed = needed_by(&is_fixed);
    let is_parameter = |at: &usize| of(at).is_literal && !below.contains_key(at);
    let has_actors = fixed.iter().any(|at| below.contains_key(at) && of(at).is_protocol);
    let is_experiment =
        |at: &mut usize| has_actors && !fixed.contains(at) && below[at].iter().any(is_parameter);
    [loops, group.extract_if(.., is_experiment).collect()]
}
