//! Sets of nodes that a protocol points out to its picture, such as a quorum.

use super::interface::{Actor, Context};
use std::borrow::Borrow;
use std::cell::RefCell;

type Sets = Vec<(String, Vec<usize>)>;

thread_local! {
    /// What handlers have highlighted, while a run is recorded.
    static SETS: RefCell<Option<Sets>> = const { RefCell::new(None) };
}

impl<A: Actor> Context<'_, A> {
    /// Draws a named set of nodes from this step on, as in `cx.highlight("write quorum", &acknowledged)`.
    /// The picture of a schedule, a board or a counterexample shows the last three sets, and what each
    /// shares with the one before it. The run itself is not changed.
    pub fn highlight(&mut self, name: &str, nodes: impl IntoIterator<Item = impl Borrow<usize>>) {
        add(name, &mut nodes.into_iter().map(|node| *node.borrow()));
    }
}

fn add(name: &str, nodes: &mut dyn Iterator<Item = usize>) {
    SETS.with_borrow_mut(|sets| {
        if let Some(sets) = sets {
            sets.push((name.to_owned(), nodes.collect()));
        }
    });
}

/// Collects the sets on this thread until it is dropped.
pub(crate) struct Collector(Option<Sets>);

impl Collector {
    pub fn begin() -> Self {
        Self(SETS.replace(Some(vec![])))
    }

    /// The sets since the last call.
    pub fn take(&self) -> Sets {
        SETS.replace(Some(vec![])).unwrap_or_default()
    }
}

impl Drop for Collector {
    fn drop(&mut self) {
        SETS.set(self.0.take());
    }
}
