//! The interface between a protocol and the search: nodes that react to messages.

use super::condition::Condition;
use super::explored::Explored;
use super::network::{GlobalOf, Move, Network};
use super::search::{ModelChecker, explored};
use std::fmt::Debug;
use std::hash::Hash;

/// A message-passing protocol, which a [`Network`] can run so that a search tries every order of
/// messages. Implement it for a protocol of your own.
///
/// ```
/// # use pillars_tools::model_check::ModelChecker;
/// use pillars_tools::model_check::{Envelope, Network as Messages, Protocol, Sends};
/// /// Node 0 sends a ping, and node 1 answers. The state of a node counts its messages.
/// struct Ping;
/// impl Protocol for Ping {
///     type Node = u8;
///     type Message = &'static str;
///     type Seen = ();
///     fn nodes(&self) -> usize { 2 }
///     fn start(&self, node: usize, sends: &mut Sends<&'static str>) -> u8 {
///         if node == 0 { sends.send(1, "ping"); }
///         0
///     }
///     fn receive(&self, node: usize, received: &u8, envelope: &Envelope<&'static str>,
///         sends: &mut Sends<&'static str>) -> Option<u8> {
///         if node == 1 { sends.send(envelope.from, "pong"); }
///         Some(received + 1)
///     }
/// }
/// let found = ModelChecker::of(&Messages::of(Ping)).run();
/// assert_eq!((found.states, found.terminal), (3, 1));
/// ```
///
/// An earlier model, succeeded by `Actor`.
pub trait Protocol: Sized {
    /// The state of a node.
    type Node: Clone + Eq + Hash + Debug;
    /// The type of messages.
    type Message: Clone + Ord + Hash + Debug;
    /// The notes of an observer, which sees every message but is seen by no node. They are part of
    /// the state, so that conditions can refer to the past. Use `()` for no observer.
    type Seen: Clone + Eq + Hash + Debug + Default;

    /// Returns the number of nodes, which are numbered from 0.
    fn nodes(&self) -> usize;

    /// Starts a node: returns its initial state, and sends its first messages.
    fn start(&self, node: usize, sends: &mut Sends<Self::Message>) -> Self::Node;

    /// Delivers a message to a node, and returns the node's new state. If the result is `None`, the
    /// node does not accept the message yet: it stays under way, and can be delivered later.
    fn receive(
        &self,
        node: usize,
        state: &Self::Node,
        envelope: &Envelope<Self::Message>,
        sends: &mut Sends<Self::Message>,
    ) -> Option<Self::Node>;

    /// Tells a node that another one has become unreachable, after everything that it had sent to
    /// this node has arrived. Returns the node's new state, or `None` if it does not react, which
    /// is the default.
    fn lost(
        &self,
        _node: usize,
        _state: &Self::Node,
        _other: usize,
        _sends: &mut Sends<Self::Message>,
    ) -> Option<Self::Node> {
        None
    }

    /// Lets a node act on its own initiative, at any time. `choice` counts its possibilities from
    /// 0; the result is `None` if there is no such possibility. By default there are none.
    fn act(
        &self,
        _node: usize,
        _state: &Self::Node,
        _choice: usize,
        _sends: &mut Sends<Self::Message>,
    ) -> Option<Self::Node> {
        None
    }

    /// Lets the observer see that a message is sent.
    fn sees_sent(&self, _seen: &mut Self::Seen, _envelope: &Envelope<Self::Message>) {}

    /// Lets the observer see that a message is accepted.
    fn sees_taken(&self, _seen: &mut Self::Seen, _envelope: &Envelope<Self::Message>) {}

    /// Returns the conditions that every search checks. By default there are none.
    fn conditions(&self) -> Vec<Condition<'_, GlobalOf<Self>>> {
        vec![]
    }

    /// Returns the name of a node, which labels its lane in a space-time diagram.
    fn name(&self, node: usize) -> String {
        format!("node {node}")
    }

    /// Returns the text that a space-time diagram shows whenever the state of a node changes.
    fn label(&self, _node: &Self::Node) -> String {
        String::new()
    }

    /// Returns the label of a message in a space-time diagram.
    fn message_label(&self, message: &Self::Message) -> String {
        format!("{message:?}")
    }

    /// Runs a search. You do not need to implement it: the library's own protocols repeat the
    /// default body so that their searches are compiled with the library, at full speed.
    fn explored(
        search: &ModelChecker<'_, Network<Self>>,
    ) -> Explored<GlobalOf<Self>, Move<Self::Message>> {
        explored(search)
    }
}

/// Used in an implementation of [`Protocol`] to compile its searches here.
#[doc(hidden)]
#[macro_export]
macro_rules! network_explored_here {
    () => {
        fn explored(
            search: &$crate::model_check::ModelChecker<'_, $crate::model_check::Network<Self>>,
        ) -> $crate::model_check::Explored<
            $crate::model_check::GlobalOf<Self>,
            $crate::model_check::Move<Self::Message>,
        > {
            $crate::model_check::explored(search)
        }
    };
}
#[doc(hidden)]
pub use network_explored_here;

/// A message with its sender and receiver.
///
/// An earlier model, succeeded by `Actor`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Envelope<M> {
    /// The number of the sender.
    pub from: usize,
    /// The number of the receiver.
    pub to: usize,
    /// The message itself.
    pub message: M,
}

/// Collects the messages that a node sends in one step.
///
/// An earlier model, succeeded by `Actor`.
#[derive(Clone, Debug)]
pub struct Sends<M> {
    pub(super) node: usize,
    pub(super) nodes: usize,
    pub(super) envelopes: Vec<Envelope<M>>,
}

impl<M: Clone> Sends<M> {
    /// Sends a message to a node.
    ///
    /// # Panics
    /// If there is no node with this number.
    #[track_caller]
    pub fn send(&mut self, to: usize, message: M) {
        assert!(
            to < self.nodes,
            "Sends::send: there are {} nodes, numbered from 0, so no message can be sent to node \
             {to}",
            self.nodes
        );
        self.envelopes.push(Envelope { from: self.node, to, message });
    }

    /// Sends a message to each of these nodes.
    ///
    /// # Panics
    /// If there is no node with one of the numbers.
    #[track_caller]
    pub fn to_each(&mut self, to: impl IntoIterator<Item = usize>, message: M) {
        for to in to {
            self.send(to, message.clone());
        }
    }
}
