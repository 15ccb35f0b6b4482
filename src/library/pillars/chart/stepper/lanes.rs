//! Chooses the nodes and the clients that a film shows. Each has a *lane*, as in a space-time diagram.

use crate::text::{cut, printable};
use pillars_models::tools::cluster::{Cause, Moment, Recording};
use std::collections::BTreeSet;

pub const MOST_NODES: usize = 12;
/// If there are more clients, the last lane has all the rest.
const MOST_CLIENTS: usize = 4;
const NAME: usize = 28;

/// The nodes come first, and then the clients.
#[derive(Clone, Debug)]
pub struct Lanes {
    pub names: Vec<String>,
    /// The numbers of the nodes that are shown, in order.
    pub nodes: Vec<usize>,
    clients: Vec<usize>,
}

impl Lanes {
    /// Of too many nodes, it keeps the chosen one and those that are the last to act in these moments.
    pub fn of(recording: &Recording, moments: &[Moment], chosen: Option<usize>) -> Self {
        let active = moments.iter().rev().filter(|it| it.after.is_some() || !it.sent.is_empty());
        let ranked = chosen.into_iter().chain(active.map(|it| it.node));
        let mut nodes = BTreeSet::new();
        for node in ranked.chain(0..recording.nodes.len()) {
            if nodes.len() < MOST_NODES && node < recording.nodes.len() {
                nodes.insert(node);
            }
        }
        let clients = moments.iter().flat_map(clients_in).filter(|_| !recording.nodes_are_clients);
        let clients: BTreeSet<usize> = clients.collect();
        let mut names: Vec<String> =
            nodes.iter().map(|it| cut(&printable(&recording.nodes[*it]), NAME)).collect();
        names.extend(clients.iter().take(MOST_CLIENTS).map(|it| format!("client {it}")));
        if clients.len() > MOST_CLIENTS {
            names[nodes.len() + MOST_CLIENTS - 1] = "other clients".to_owned();
        }
        Self { names, nodes: nodes.into_iter().collect(), clients: clients.into_iter().collect() }
    }

    pub fn node(&self, node: usize) -> Option<usize> {
        self.nodes.binary_search(&node).ok()
    }

    pub fn client(&self, client: usize) -> Option<usize> {
        Some(self.nodes.len() + self.clients.binary_search(&client).ok()?.min(MOST_CLIENTS - 1))
    }
}

fn clients_in(moment: &Moment) -> impl Iterator<Item = usize> {
    let caller = match moment.cause {
        Cause::Call(client, _) | Cause::GivingUp(client) => Some(client),
        _ => None,
    };
    caller.into_iter().chain(moment.answers.iter().map(|it| it.0))
}
