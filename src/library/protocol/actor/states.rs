//! The states of all nodes at one moment, as invariants see them.

use super::node::Node;
use super::value::short;
use std::any::{Any, type_name};

/// The states of a system's nodes at one moment, for an invariant or for the goal of a search. A
/// node that is down has no state.
pub struct States<'a> {
    pub(crate) nodes: Nodes<'a>,
    pub(crate) answered: usize,
}

/// A run has its nodes side by side, and need not list them at each step. A search gathers them from its tables.
#[derive(Clone, Copy)]
pub(crate) enum Nodes<'a> {
    Adjacent(&'a [Node]),
    Gathered(&'a [&'a Node]),
}

impl<'a> Nodes<'a> {
    pub fn len(self) -> usize {
        match self {
            Self::Adjacent(nodes) => nodes.len(),
            Self::Gathered(nodes) => nodes.len(),
        }
    }

    pub fn get(self, node: usize) -> Option<&'a Node> {
        match self {
            Self::Adjacent(nodes) => nodes.get(node),
            Self::Gathered(nodes) => nodes.get(node).copied(),
        }
    }

    pub fn iter(self) -> impl Iterator<Item = &'a Node> + Clone {
        (0..self.len()).filter_map(move |node| self.get(node))
    }
}

impl<'a> States<'a> {
    pub(crate) const fn new(nodes: &'a [Node], answered: usize) -> Self {
        Self { nodes: Nodes::Adjacent(nodes), answered }
    }

    /// The nodes of the type `A` that are up, in the order of their numbers.
    ///
    /// # Panics
    /// If the system has no node of this type.
    #[track_caller]
    pub fn of<A: Any>(&self) -> impl Iterator<Item = &'a A> + Clone {
        assert!(
            self.nodes.iter().any(|node| node.program.state().is::<A>()),
            "States::of: the system has no node of the type {}; if you have changed that type, make \
             the system again",
            short(type_name::<A>())
        );
        let up = self.nodes.iter().filter(|node| node.is_up);
        up.filter_map(|node| node.program.state().downcast_ref())
    }

    /// The node with this number, or `None` if it is down.
    ///
    /// # Panics
    /// If there is no such node, or if it has another type.
    #[track_caller]
    pub fn get<A: Any>(&self, node: usize) -> Option<&'a A> {
        let found = self.nodes.get(node).and_then(|it| it.program.state().downcast_ref());
        assert!(
            found.is_some(),
            "States::get: there is no node {node} of the type {}; the {} nodes are numbered from 0",
            short(type_name::<A>()),
            self.nodes.len()
        );
        found.filter(|_| self.nodes.get(node).is_some_and(|it| it.is_up))
    }

    /// The number of nodes, including those that are down.
    pub fn count(&self) -> usize {
        self.nodes.len()
    }

    /// The number of requests that have got a reply.
    pub fn answered(&self) -> usize {
        self.answered
    }
}
