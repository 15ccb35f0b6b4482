//! The reads of an object of which only the sequential specification is known.
//!
//! The specification does not say how a store merges two concurrent updates: the store may keep both, for example, as no
//! order of them would. So a read can be judged only while at most one update has been called.

use super::ReadValidity;
use crate::consistency::{History, Specification};
use std::collections::BTreeMap;

const LEFT_OUT: &str = "whether reads invent values after a second update, because the specification \
                        does not say how updates merge";

/// What has been called on one independent part of the object.
struct Part<'a, S: Specification> {
    calls: Vec<&'a S::Call>,
    /// The index of the first update, and the state after it.
    update: Option<(usize, S::State)>,
    has_second_update: bool,
}

pub(super) fn validity<S: Specification>(
    object: &S,
    history: &History<S::Call, S::Reply>,
) -> ReadValidity {
    let initial = object.initial();
    let changed = |state: &S::State, call| object.step(state, call, None).filter(|it| it != state);
    let is_split = history.operations().iter().all(|it| object.partition(&it.call).is_some());
    let mut parts: BTreeMap<Option<u64>, Part<S>> = BTreeMap::new();

    for (index, operation, reply) in history.calls_and_replies() {
        let call = &operation.call;
        let key = object.partition(call).filter(|_| is_split);
        let new = || Part { calls: vec![], update: None, has_second_update: false };
        let part = parts.entry(key).or_insert_with(new);
        match (reply, &part.update) {
            _ if part.has_second_update => {}
            (None, None) => match changed(&initial, call) {
                Some(state) => {
                    // An earlier call that changed nothing, such as a removal, may take effect after this one.
                    part.has_second_update =
                        part.calls.iter().any(|it| changed(&state, it).is_some());
                    part.update = Some((index, state));
                }
                None => part.calls.push(call),
            },
            (None, Some((_, state))) => {
                part.has_second_update = changed(&initial, call).or(changed(state, call)).is_some();
            }
            (Some(_), Some((update, _))) if *update == index => {}
            (Some(_), update) => {
                let mut states = [&initial].into_iter().chain(update.iter().map(|it| &it.1));
                if states.all(|state| object.step(state, call, reply).is_none()) {
                    let why = match update {
                        Some((update, _)) => format!(
                            "the specification gives that reply neither before nor after “{}”, the only update so far",
                            history.operations()[*update].call
                        ),
                        None => {
                            "the specification does not give that reply before the first update"
                                .to_owned()
                        }
                    };
                    return ReadValidity::Invented { operation: index, why };
                }
            }
        }
    }
    ReadValidity::PartlyChecked(LEFT_OUT)
}
