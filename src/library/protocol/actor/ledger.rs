//! The history of the clients in a run without time, and without the types of their calls.

use super::value::Value;
use crate::cluster::Request;
use crate::encoding::Data;
use crate::guarantees::Fate;

#[derive(Clone, Debug)]
pub(crate) enum Entry {
    Invoked(Request, usize, Value),
    Returned(Value),
    Failed,
    TimedOut,
}

/// What each client did, in order. An invocation has its request, its node and its call.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ledger {
    pub entries: Vec<(usize, Entry)>,
    /// The clients that wait, each with its request.
    waiting: Vec<(usize, Request)>,
    pub answered: usize,
}

impl Ledger {
    /// A client that still waits gives up its earlier request.
    pub fn invoke(&mut self, client: usize, request: Request, node: usize, call: Value) {
        if let Some(at) = self.waiting.iter().position(|(other, _)| *other == client) {
            self.waiting.remove(at);
            self.entries.push((client, Entry::TimedOut));
        }
        self.waiting.push((client, request));
        self.entries.push((client, Entry::Invoked(request, node, call)));
    }

    /// Records a reply, or a refusal for `None`. Returns the client, if one waits for it.
    pub fn answer(&mut self, request: Request, reply: Option<Value>) -> Option<usize> {
        let at = self.waiting.iter().position(|(_, other)| *other == request)?;
        let (client, _) = self.waiting.remove(at);
        self.answered += usize::from(reply.is_some());
        self.entries.push((client, reply.map_or(Entry::Failed, Entry::Returned)));
        Some(client)
    }

    /// The requests so far, each with its node.
    pub fn requests(&self) -> impl Iterator<Item = (Request, usize)> {
        self.entries.iter().filter_map(|(_, entry)| match entry {
            Entry::Invoked(request, node, _) => Some((*request, *node)),
            _ => None,
        })
    }

    /// The calls so far, each with its fate.
    pub fn calls(&self) -> impl Iterator<Item = (&Value, Fate)> {
        self.entries.iter().enumerate().filter_map(|(at, (client, entry))| {
            let Entry::Invoked(_, _, call) = entry else { return None };
            let end = self.entries[at + 1..].iter().find(|(other, _)| other == client);
            let fate = match end {
                Some((_, Entry::Returned(_))) => Fate::Replied,
                Some((_, Entry::Failed)) => Fate::Refused,
                _ => Fate::Unanswered,
            };
            Some((call, fate))
        })
    }

    pub fn is_waiting(&self, client: usize) -> bool {
        self.waiting.iter().any(|(other, _)| *other == client)
    }

    /// The number of clients that wait.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// The client and the request that come next at a node, of the `serving` nodes that have clients. Both depend only
    /// on what has happened at that node, so requests at different nodes commute.
    pub fn next_at(&self, node: usize, serving: usize) -> (usize, Request) {
        let mine = |first: usize| (first..).map(|round| node + round * serving);
        let client = mine(0).find(|it| !self.is_waiting(*it));
        let last = self.requests().filter(|(_, at)| *at == node).map(|(request, _)| request).max();
        let is_new = |it: &Request| Some(*it) > last && self.requests().all(|(old, _)| old != *it);
        let request =
            mine(last.map_or(0, |it| it.number() / serving)).map(Request::numbered).find(is_new);
        (client.unwrap_or(node), request.unwrap_or(Request::numbered(node)))
    }

    /// Appends bytes that are equal only for histories with the same operations in the same real-time order. The order
    /// among adjacent invocations does not matter, nor that among adjacent responses.
    pub fn encode(&self, out: &mut Vec<u8>) {
        let is_invoked = |it: &(usize, Entry)| matches!(it.1, Entry::Invoked(..));
        for run in self.entries.chunk_by(|a, b| is_invoked(a) == is_invoked(b)) {
            let mut run: Vec<&(usize, Entry)> = run.iter().collect();
            run.sort_by_key(|(client, _)| *client);
            for (client, entry) in run {
                client.write(out);
                match entry {
                    Entry::Invoked(request, _, call) => {
                        (0_u8, *request).write(out);
                        call.encode(out);
                    }
                    Entry::Returned(reply) => {
                        out.push(1);
                        reply.encode(out);
                    }
                    Entry::Failed => out.push(2),
                    Entry::TimedOut => out.push(3),
                }
            }
        }
    }
}
