//! Chain replication (van Renesse and Schneider, 2004) without failover: it is linearizable, and blocks while a node is
//! down.

use pillars_models::tools::cluster::{Outbox, Replica, Request};
use pillars_models::tools::consistency::{RegisterCall, RegisterReply, RegisterSpec};

/// A request, with the node that its client called.
type Command = (usize, Request, RegisterCall);

#[derive(Clone, Debug)]
pub enum Message {
    Submit(Command),
    Pass { first: usize, commands: Vec<Command> },
    Stored(usize),
    Reply(Request, RegisterReply),
}

#[derive(Clone, Default)]
pub struct Chain {
    /// Whether the head takes a repeated request for a new one.
    pub trusts_network: bool,
    /// Whether every node answers reads from its own copy.
    pub reads_anywhere: bool,
    pub log: Vec<Command>,
    pub passed: usize,
    pub value: Option<i64>,
}

impl Chain {
    fn store(&mut self, command: Command, out: &mut Outbox<Self>) {
        let (origin, request, call) = command;
        let reply = match call {
            RegisterCall::Read => RegisterReply::Value(self.value),
            RegisterCall::Write(value) => {
                self.value = Some(value);
                RegisterReply::Written
            }
            RegisterCall::CompareAndSet(..) => unreachable!("a chain has no compare-and-set"),
        };
        self.log.push(command);
        if out.node() + 1 == out.nodes() {
            out.send(origin, Message::Reply(request, reply));
        } else {
            self.pass(out);
        }
    }

    fn pass(&self, out: &mut Outbox<Self>) {
        if out.node() + 1 < out.nodes() && self.passed < self.log.len() {
            let first = self.passed;
            out.send(out.node() + 1, Message::Pass { first, commands: self.log[first..].to_vec() });
        }
    }
}

impl Replica for Chain {
    type Object = RegisterSpec;
    type Message = Message;

    fn start(&mut self, out: &mut Outbox<Self>) {
        out.set_timer(50.0, 0);
    }

    fn timer(&mut self, _: u64, out: &mut Outbox<Self>) {
        self.pass(out);
        self.start(out);
    }

    fn call(&mut self, request: Request, call: RegisterCall, out: &mut Outbox<Self>) {
        if let RegisterCall::CompareAndSet(..) = call {
            return out.refuse(request);
        }
        if call == RegisterCall::Read && self.reads_anywhere {
            return out.reply(request, RegisterReply::Value(self.value));
        }
        out.send(0, Message::Submit((out.node(), request, call)));
    }

    fn message(&mut self, from: usize, message: Message, out: &mut Outbox<Self>) {
        match message {
            Message::Submit(command) => {
                if self.trusts_network || !self.log.contains(&command) {
                    self.store(command, out);
                }
            }
            Message::Pass { first, commands } => {
                if let Some(known) = self.log.len().checked_sub(first) {
                    commands.into_iter().skip(known).for_each(|it| self.store(it, out));
                }
                out.send(from, Message::Stored(self.log.len()));
            }
            Message::Stored(len) => self.passed = self.passed.max(len),
            Message::Reply(request, reply) => out.reply(request, reply),
        }
    }
}
