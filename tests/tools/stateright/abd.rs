//! The register of Attiya, Bar-Noy and Dolev. A server works on one request at a time.

use super::Message;
use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context, NoClients};
use std::collections::{BTreeMap, BTreeSet};

/// A version, which is a counter and a server, and its value.
type Copy = ((u8, usize), Option<u8>);
/// A client, and whether it reads.
type Request = (usize, bool);

data! {
    pub enum Among { Ask(Request), Tell(Request, Copy), Store(Request, Copy), Stored(Request) }
    enum Phase {
        Idle,
        Asking { request: Request, writes: Option<u8>, answers: BTreeMap<usize, Copy> },
        Storing { request: Request, reply: Message, stored: BTreeSet<usize> },
    }
    pub struct Server { copy: Copy, phase: Phase }
}

impl Server {
    pub fn new(node: usize) -> Self {
        Self { copy: ((0, node), None), phase: Phase::Idle }
    }

    fn ask(&mut self, client: usize, writes: Option<u8>, cx: &mut Context<Self>) {
        let (request, answers) = ((client, writes.is_none()), [(cx.node(), self.copy)].into());
        self.phase = Phase::Asking { request, writes, answers };
        cx.broadcast(Message::Abd(Among::Ask(request)));
    }
}

impl Actor for Server {
    type Object = NoClients;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match (message, &mut self.phase) {
            (Message::Put(value), Phase::Idle) => self.ask(from, Some(value), cx),
            (Message::Get, Phase::Idle) => self.ask(from, None, cx),
            (Message::Abd(Among::Ask(request)), _) => {
                cx.send(from, Message::Abd(Among::Tell(request, self.copy)));
            }
            (Message::Abd(Among::Tell(of, copy)), Phase::Asking { request, writes, answers })
                if of == *request =>
            {
                answers.insert(from, copy);
                if answers.len() == cx.majority() {
                    let ((counter, server), value) = *answers.values().max().unwrap();
                    let (copy, reply) = match writes {
                        Some(_) => (((counter + 1, cx.node()), *writes), Message::PutOk),
                        None => (((counter, server), value), Message::GetOk(value)),
                    };
                    cx.broadcast(Message::Abd(Among::Store(of, copy)));
                    self.copy = self.copy.max(copy);
                    self.phase = Phase::Storing { request: of, reply, stored: [cx.node()].into() };
                }
            }
            (Message::Abd(Among::Store(request, copy)), _) => {
                self.copy = self.copy.max(copy);
                cx.send(from, Message::Abd(Among::Stored(request)));
            }
            (Message::Abd(Among::Stored(of)), Phase::Storing { request, reply, stored })
                if of == *request =>
            {
                stored.insert(from);
                if stored.len() == cx.majority() {
                    cx.send(of.0, reply.clone());
                    self.phase = Phase::Idle;
                }
            }
            _ => {}
        }
    }
}
