//! Three registers have the numbers of states that stateright 0.31 (Nadal) publishes for its examples.
//!
//! Each client writes at one server, and then reads at the next. As in stateright, a message that its receiver would
//! ignore stays in the network, and the clients' history is a part of the state.

mod abd;
mod paxos;

use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context, NoClients, Replay, States, StepKind, System};
use pillars_models::tools::fuzz::FaultKind;
use pillars_models::tools::model_check::{Model, ModelChecker};
use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex};

data! {
    enum Message {
        Put(u8),
        PutOk,
        Get,
        GetOk(Option<u8>),
        Abd(abd::Among),
        Paxos(paxos::Among),
    }
    enum Client { Writing, Reading, Done(Option<u8>) }
    struct SingleCopy { value: Option<u8> }
}

impl Actor for Client {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let servers = cx.role("server").len();
        cx.send(cx.node() % servers, Message::Put((cx.node() - servers) as u8));
    }

    fn on_message(&mut self, _: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::PutOk if *self == Self::Writing => {
                *self = Self::Reading;
                cx.send((cx.node() + 1) % cx.role("server").len(), Message::Get);
            }
            Message::GetOk(value) => *self = Self::Done(value),
            _ => {}
        }
    }
}

impl Actor for SingleCopy {
    type Object = NoClients;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        if let Message::Put(value) = message {
            self.value = Some(value);
            cx.send(from, Message::PutOk);
        } else {
            cx.send(from, Message::GetOk(self.value));
        }
    }
}

#[derive(Clone, Debug)]
struct State {
    nodes: String,
    network: Vec<String>,
    /// For each client that has begun its read, how many operations each client had completed by then.
    precedence: [Option<[u8; 2]>; 2],
    run: Replay,
}

impl State {
    fn key(&self) -> impl Eq + Hash {
        (&self.nodes, &self.network, self.precedence)
    }
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

impl Eq for State {}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.key().hash(hasher);
    }
}

/// The runs of a system with two clients, in which messages only arrive.
struct Deliveries {
    system: System<NoClients>,
    view: fn(&States) -> String,
    views: Mutex<BTreeSet<String>>,
}

impl Deliveries {
    fn of<A: Actor<Object = NoClients>>(servers: usize, server: fn(usize) -> A) -> Self {
        let system = System::new().role("server", servers, server);
        let system = system.role("client", 2, |_| Client::Writing).without(FaultKind::Duplication);
        let view = |nodes: &States| {
            format!("{:?}", (Vec::from_iter(nodes.of::<A>()), Vec::from_iter(nodes.of::<Client>())))
        };
        Self { system, view, views: Mutex::default() }
    }

    fn state(&self, run: Replay, mut precedence: [Option<[u8; 2]>; 2]) -> State {
        let clients = Vec::from_iter(run.states().of::<Client>().cloned());
        let completed = [0, 1].map(|client| match clients[client] {
            Client::Writing => 0,
            Client::Reading => 1,
            Client::Done(_) => 2,
        });
        for client in (0..2).filter(|client| completed[*client] == 1) {
            precedence[client].get_or_insert(completed);
        }

        let arrivals = run.possible().into_iter().filter(|it| it.kind == StepKind::Receive);
        let mut network = Vec::from_iter(arrivals.map(|it| it.line));
        network.sort();
        let nodes = (self.view)(&run.states());
        self.views.lock().unwrap().insert(nodes.clone());
        State { nodes, network, precedence, run }
    }

    /// The numbers of states and of steps, and the length of the shortest run after which a value is on its way to a reader.
    fn counts(&self) -> [usize; 3] {
        let is_read = |state: &State| state.network.iter().any(|it| it.contains("GetOk(Some"));
        let found = ModelChecker::of(self).sometimes("a value is read", is_read).run();

        // The actors' own model checker reduces the network, but must reach the same states of the nodes.
        let (reached, view) = (Arc::new(Mutex::new(BTreeSet::new())), self.view);
        let recorded = reached.clone();
        let system = self.system.clone().invariant("recorded", move |nodes| {
            recorded.lock().unwrap().insert(view(nodes));
            true
        });
        assert!(system.search().crashes(0).run().holds());
        assert!(reached.lock().unwrap().is_superset(&self.views.lock().unwrap()));

        [found.states, found.transitions, found.example("a value is read").unwrap().len()]
    }
}

impl Model for Deliveries {
    type State = State;
    type Action = String;

    fn initial(&self) -> Vec<State> {
        vec![self.state(self.system.replay(""), [None; 2])]
    }

    fn steps(&self, state: &State, steps: &mut Vec<(String, State)>) {
        for line in &state.network {
            let next = self.state(state.run.then(line), state.precedence);
            let is_ignored = next.nodes == state.nodes && next.network.len() < state.network.len();
            if !is_ignored {
                steps.push((line.clone(), next));
            }
        }
    }
}

// Stateright counts the first state among those that it has generated.

#[test]
fn a_single_copy_and_abd_have_their_published_numbers() {
    assert_eq!(Deliveries::of(1, |_| SingleCopy { value: None }).counts(), [93, 121 - 1, 3]);
    assert_eq!(Deliveries::of(2, abd::Server::new).counts(), [544, 875 - 1, 11]);
}

#[tier::full(library)]
fn paxos_has_its_published_numbers() {
    assert_eq!(Deliveries::of(3, |_| paxos::Server::default()).counts(), [16_668, 32_971 - 1, 8]);
}
