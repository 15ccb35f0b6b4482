//! Registers on a network, with clients that each write once and then read once. The model checker
//! stateright (Nadal, 2018 to 2025) publishes the numbers of states of the same models.

use super::linear::Accesses;
use pillars_tools::model_check::{
    Condition, Envelope, Explored, GlobalOf, ModelChecker, Move, Network, Protocol, Sends, explored,
};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::hash::Hash;

/// A server of a replicated register, for [`Registers`]. It answers clients with
/// [`RegisterMessage::PutOk`] and [`RegisterMessage::GetOk`]. Values are bytes, and `None` is an
/// empty register.
///
/// An earlier model, succeeded by the register that chapter 5a writes.
pub trait RegisterServer: Sized {
    /// The state of a server.
    type State: Clone + Eq + Hash + Debug;
    /// The type of messages between servers.
    type Message: Clone + Ord + Hash + Debug;

    /// Returns the initial state of a server.
    fn start(&self, node: usize) -> Self::State;

    /// Delivers a message from a client or from one of `servers` servers, and returns the server's
    /// new state. If the result is `None`, the server does not accept the message yet.
    fn receive(
        &self,
        servers: usize,
        state: &Self::State,
        envelope: &Envelope<RegisterMessage<Self::Message>>,
        sends: &mut Sends<RegisterMessage<Self::Message>>,
    ) -> Option<Self::State>;

    /// Returns the label of a message between servers in a space-time diagram.
    fn message_label(&self, message: &Self::Message) -> String {
        format!("{message:?}")
    }

    /// Runs a search; see [`Protocol::explored`].
    fn explored(
        search: &ModelChecker<'_, Network<Registers<Self>>>,
    ) -> Explored<GlobalOf<Registers<Self>>, Move<RegisterMessage<Self::Message>>> {
        explored(search)
    }
}

macro_rules! register_explored_here {
    () => {
        fn explored(
            search: &pillars_tools::model_check::ModelChecker<
                '_,
                pillars_tools::model_check::Network<$crate::aliases::register::Registers<Self>>,
            >,
        ) -> pillars_tools::model_check::Explored<
            pillars_tools::model_check::GlobalOf<$crate::aliases::register::Registers<Self>>,
            pillars_tools::model_check::Move<
                $crate::aliases::register::RegisterMessage<Self::Message>,
            >,
        > {
            pillars_tools::model_check::explored(search)
        }
    };
}
pub(super) use register_explored_here;

/// A replicated register with clients, as a [`Protocol`] whose searches check linearizability.
///
/// Client k is node `servers + k`. It writes the value k at one server, and then reads at the next
/// one. An observer records the history.
///
/// ```
/// # use pillars_tools::model_check::ModelChecker;
/// use pillars_truth::explore::{Network as Messages, Registers, SingleCopy};
/// // Two servers that do not tell each other about writes are not linearizable.
/// let single = |servers| Messages::of(Registers::new(SingleCopy, servers, 2));
/// assert!(ModelChecker::of(&single(1)).run().holds());
/// assert!(!ModelChecker::of(&single(2)).run().holds());
/// ```
///
/// An earlier model, succeeded by the register that chapter 5a writes.
#[derive(Clone, Debug)]
pub struct Registers<S> {
    server: S,
    servers: usize,
    clients: usize,
}

/// A message of [`Registers`]. A request is identified by the node of its client and its number
/// there, 1 or 2.
///
/// An earlier model, succeeded by the register that chapter 5a writes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RegisterMessage<M> {
    /// A client asks to write a value.
    Put((usize, u8), u8),
    /// A client asks for the value.
    Get((usize, u8)),
    /// The server has written the value.
    PutOk((usize, u8)),
    /// The server returns the value.
    GetOk((usize, u8), Option<u8>),
    /// A message between servers.
    Among(M),
}

/// The state of a node of [`Registers`].
///
/// An earlier model, succeeded by the register that chapter 5a writes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum RegisterNode<S> {
    /// A server.
    Server(S),
    /// A client, with the number of the request that it waits for, or 3 when it is done.
    Client(u8),
}

impl<S: RegisterServer> Registers<S> {
    /// Creates a register with this number of servers and clients.
    ///
    /// # Panics
    /// If there are no servers or no clients, or more than 8 of either.
    #[track_caller]
    pub fn new(server: S, servers: usize, clients: usize) -> Self {
        assert!(
            (1..=8).contains(&servers) && (1..=8).contains(&clients),
            "Registers::new: there must be from 1 to 8 servers and from 1 to 8 clients, but there \
             are {servers} and {clients}; with more, a search would take too long"
        );
        Self { server, servers, clients }
    }

    fn client_of(&self, node: usize) -> usize {
        node - self.servers
    }
}

impl<S: RegisterServer> Protocol for Registers<S> {
    type Node = RegisterNode<S::State>;
    type Message = RegisterMessage<S::Message>;
    type Seen = Accesses;

    fn nodes(&self) -> usize {
        self.servers + self.clients
    }

    fn start(&self, node: usize, sends: &mut Sends<Self::Message>) -> Self::Node {
        if node < self.servers {
            return RegisterNode::Server(self.server.start(node));
        }
        let value = self.client_of(node) as u8;
        sends.send(node % self.servers, RegisterMessage::Put((node, 1), value));
        RegisterNode::Client(1)
    }

    fn receive(
        &self,
        node: usize,
        state: &Self::Node,
        envelope: &Envelope<Self::Message>,
        sends: &mut Sends<Self::Message>,
    ) -> Option<Self::Node> {
        match (state, &envelope.message) {
            (RegisterNode::Server(server), _) => {
                let server = self.server.receive(self.servers, server, envelope, sends)?;
                Some(RegisterNode::Server(server))
            }
            (RegisterNode::Client(1), RegisterMessage::PutOk((_, 1))) => {
                sends.send((node + 1) % self.servers, RegisterMessage::Get((node, 2)));
                Some(RegisterNode::Client(2))
            }
            (RegisterNode::Client(2), RegisterMessage::GetOk((_, 2), _)) => {
                Some(RegisterNode::Client(3))
            }
            (RegisterNode::Client(_), _) => None,
        }
    }

    fn sees_sent(&self, seen: &mut Accesses, envelope: &Envelope<Self::Message>) {
        match envelope.message {
            RegisterMessage::Put(_, value) => {
                seen.begins(self.client_of(envelope.from), Some(value));
            }
            RegisterMessage::Get(_) => seen.begins(self.client_of(envelope.from), None),
            _ => {}
        }
    }

    fn sees_taken(&self, seen: &mut Accesses, envelope: &Envelope<Self::Message>) {
        match envelope.message {
            RegisterMessage::PutOk(_) => seen.ends(self.client_of(envelope.to), None),
            RegisterMessage::GetOk(_, value) => seen.ends(self.client_of(envelope.to), value),
            _ => {}
        }
    }

    fn conditions(&self) -> Vec<Condition<'_, GlobalOf<Self>>> {
        let is_read =
            |it: &Envelope<Self::Message>| matches!(it.message, RegisterMessage::GetOk(_, Some(_)));
        vec![
            Condition::always("linearizable", |state: &GlobalOf<Self>| {
                state.seen.is_linearizable()
            }),
            Condition::sometimes("a value is read", move |state: &GlobalOf<Self>| {
                state.flying.iter().any(is_read)
            }),
        ]
    }

    fn name(&self, node: usize) -> String {
        match node.checked_sub(self.servers) {
            None => format!("server {node}"),
            Some(client) => format!("client {client}"),
        }
    }

    fn message_label(&self, message: &Self::Message) -> String {
        match message {
            RegisterMessage::Put(_, value) => format!("write {value}"),
            RegisterMessage::Get(_) => "read".to_owned(),
            RegisterMessage::PutOk(_) => "written".to_owned(),
            RegisterMessage::GetOk(_, None) => "nothing there".to_owned(),
            RegisterMessage::GetOk(_, Some(value)) => format!("it is {value}"),
            RegisterMessage::Among(message) => self.server.message_label(message),
        }
    }

    fn explored(
        search: &ModelChecker<'_, Network<Self>>,
    ) -> Explored<GlobalOf<Self>, Move<Self::Message>> {
        S::explored(search)
    }
}

/// A server that answers immediately from its own copy and does not communicate with others. It is
/// linearizable only if it is the only server.
///
/// An earlier model, succeeded by the register that chapter 5a writes.
#[derive(Clone, Copy, Debug, Default)]
pub struct SingleCopy;

impl RegisterServer for SingleCopy {
    type State = Option<u8>;
    type Message = ();

    register_explored_here!();

    fn start(&self, _: usize) -> Self::State {
        None
    }

    fn receive(
        &self,
        _: usize,
        state: &Self::State,
        envelope: &Envelope<RegisterMessage<()>>,
        sends: &mut Sends<RegisterMessage<()>>,
    ) -> Option<Self::State> {
        match envelope.message {
            RegisterMessage::Put(request, value) => {
                sends.send(envelope.from, RegisterMessage::PutOk(request));
                Some(Some(value))
            }
            RegisterMessage::Get(request) => {
                sends.send(envelope.from, RegisterMessage::GetOk(request, *state));
                Some(*state)
            }
            _ => None,
        }
    }
}

/// A server of the ABD register, which reads and writes at majorities (Attiya, Bar-Noy and Dolev,
/// 1995). It works on one request at a time.
///
/// An earlier model, succeeded by the register that chapter 5a writes.
#[derive(Clone, Copy, Debug, Default)]
pub struct AbdServer {
    quorum: Option<usize>,
}

/// The state of an [`AbdServer`].
///
/// An earlier model, succeeded by the register that chapter 5a writes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct AbdState {
    /// What the server stores: the version, which consists of a counter and the number of the
    /// server that chose it, and the value.
    pub held: ((u8, usize), Option<u8>),
    round: Option<Round>,
}

/// The phase of the request that a server works on.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Round {
    First { request: (usize, u8), writes: Option<u8>, answers: BTreeMap<usize, Held> },
    Second { request: (usize, u8), read: Option<Option<u8>>, stored: BTreeSet<usize> },
}

type Held = ((u8, usize), Option<u8>);

/// A message between servers of the ABD register, with the request that it belongs to.
///
/// An earlier model, succeeded by the register that chapter 5a writes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum AbdMessage {
    /// Asks for the stored version and value.
    Ask((usize, u8)),
    /// Returns the stored version and value.
    Tell((usize, u8), (u8, usize), Option<u8>),
    /// Asks the receiver to store this version and value, if it is newer than its own.
    Store((usize, u8), (u8, usize), Option<u8>),
    /// Acknowledges `Store`.
    Stored((usize, u8)),
}

impl AbdServer {
    /// Creates a server that uses majorities.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the size of a quorum. If two quorums need not intersect, the register is broken.
    ///
    /// # Panics
    /// If the size is 0.
    #[track_caller]
    pub fn with_quorums_of(self, servers: usize) -> Self {
        assert!(
            servers >= 1,
            "AbdServer::with_quorums_of: a quorum must have at least 1 server, but the size is 0"
        );
        Self { quorum: Some(servers) }
    }

    fn is_quorum(&self, answers: usize, servers: usize) -> bool {
        answers == self.quorum.unwrap_or(servers / 2 + 1)
    }

    fn second(
        &self,
        node: usize,
        servers: usize,
        state: &mut AbdState,
        sends: &mut Sends<RegisterMessage<AbdMessage>>,
    ) {
        let Some(Round::First { request, writes, answers }) = &state.round else { return };
        let request = *request;
        let newest = answers.values().copied().max().unwrap_or(state.held);
        let newest = match writes {
            Some(value) => ((newest.0.0 + 1, node), Some(*value)),
            None => newest,
        };
        let read = writes.is_none().then_some(newest.1);
        let store = AbdMessage::Store(request, newest.0, newest.1);
        let others = (0..servers).filter(|other| *other != node);
        sends.to_each(others, RegisterMessage::Among(store));
        state.held = state.held.max(newest);
        state.round = Some(Round::Second { request, read, stored: BTreeSet::from([node]) });
        self.ends(servers, state, sends);
    }

    /// Answers the client if a quorum has stored the value.
    fn ends(
        &self,
        servers: usize,
        state: &mut AbdState,
        sends: &mut Sends<RegisterMessage<AbdMessage>>,
    ) {
        let Some(Round::Second { request, read, stored }) = &state.round else { return };
        if self.is_quorum(stored.len(), servers) {
            let reply = match read {
                Some(value) => RegisterMessage::GetOk(*request, *value),
                None => RegisterMessage::PutOk(*request),
            };
            sends.send(request.0, reply);
            state.round = None;
        }
    }
}

impl RegisterServer for AbdServer {
    type State = AbdState;
    type Message = AbdMessage;

    register_explored_here!();

    fn message_label(&self, message: &AbdMessage) -> String {
        // A request is written as its client's node and number, and a version as its counter and
        // server.
        let of = |(client, number): (usize, u8)| format!("{client}.{number}");
        let held = |(count, server): (u8, usize), value: Option<u8>| match value {
            None => "nothing".to_owned(),
            Some(value) => format!("{value} (v{count}.{server})"),
        };
        match *message {
            AbdMessage::Ask(request) => format!("ask for {}", of(request)),
            AbdMessage::Tell(request, version, value) => {
                format!("{} for {}", held(version, value), of(request))
            }
            AbdMessage::Store(request, version, value) => {
                format!("store {} for {}", held(version, value), of(request))
            }
            AbdMessage::Stored(request) => format!("stored for {}", of(request)),
        }
    }

    fn start(&self, node: usize) -> AbdState {
        AbdState { held: ((0, node), None), round: None }
    }

    fn receive(
        &self,
        servers: usize,
        state: &AbdState,
        envelope: &Envelope<RegisterMessage<AbdMessage>>,
        sends: &mut Sends<RegisterMessage<AbdMessage>>,
    ) -> Option<AbdState> {
        let (from, node) = (envelope.from, envelope.to);
        let mut state = state.clone();
        match &envelope.message {
            RegisterMessage::Put(..) | RegisterMessage::Get(_) if state.round.is_some() => {
                return None;
            }
            RegisterMessage::Put(request, _) | RegisterMessage::Get(request) => {
                let writes = match envelope.message {
                    RegisterMessage::Put(_, value) => Some(value),
                    _ => None,
                };
                let others = (0..servers).filter(|other| *other != node);
                sends.to_each(others, RegisterMessage::Among(AbdMessage::Ask(*request)));
                let answers = BTreeMap::from([(node, state.held)]);
                state.round = Some(Round::First { request: *request, writes, answers });
                if self.is_quorum(1, servers) {
                    self.second(node, servers, &mut state, sends);
                }
            }
            RegisterMessage::Among(AbdMessage::Ask(request)) => {
                let (version, value) = state.held;
                let tell = AbdMessage::Tell(*request, version, value);
                sends.send(from, RegisterMessage::Among(tell));
            }
            RegisterMessage::Among(AbdMessage::Tell(of, version, value)) => {
                let Some(Round::First { request, answers, .. }) = &mut state.round else {
                    return None;
                };
                if request != of {
                    return None;
                }
                answers.insert(from, (*version, *value));
                if self.is_quorum(answers.len(), servers) {
                    self.second(node, servers, &mut state, sends);
                }
            }
            RegisterMessage::Among(AbdMessage::Store(request, version, value)) => {
                sends.send(from, RegisterMessage::Among(AbdMessage::Stored(*request)));
                state.held = state.held.max((*version, *value));
            }
            RegisterMessage::Among(AbdMessage::Stored(of)) => {
                let Some(Round::Second { request, stored, .. }) = &mut state.round else {
                    return None;
                };
                if request != of || !stored.insert(from) {
                    return None;
                }
                self.ends(servers, &mut state, sends);
            }
            RegisterMessage::PutOk(_) | RegisterMessage::GetOk(..) => return None,
        }
        Some(state)
    }
}
