//! Chain replication (van Renesse and Schneider, 2004) without failover: it is linearizable, and blocks while a node is
//! down.

use pillars_models::data;
use pillars_models::tools::actor::{Actor, Context};
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::{RegisterCall, RegisterReply, RegisterSpec};

/// A request, with the node that its client called.
type Command = (usize, Request, RegisterCall);

data! {
    pub enum Message {
        Submit(Command),
        Pass { first: usize, commands: Vec<Command> },
        Stored(usize),
        Reply(Request, RegisterReply),
        Tick,
    }

    #[derive(Default)]
    pub struct Chain {
        /// Whether the head takes a repeated request for a new one.
        pub trusts_network: bool,
        /// Whether every node answers reads from its own copy.
        pub reads_anywhere: bool,
        pub log: Vec<Command>,
        pub passed: usize,
        pub value: Option<i64>,
    }
}

impl Chain {
    fn store(&mut self, command: Command, cx: &mut Context<Self>) {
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
        if cx.node() + 1 == cx.nodes() {
            cx.send(origin, Message::Reply(request, reply));
        } else {
            self.pass(cx);
        }
    }

    fn pass(&self, cx: &mut Context<Self>) {
        if cx.node() + 1 < cx.nodes() && self.passed < self.log.len() {
            let first = self.passed;
            cx.send(cx.node() + 1, Message::Pass { first, commands: self.log[first..].to_vec() });
        }
    }
}

impl Actor for Chain {
    type Object = RegisterSpec;
    type Message = Message;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Message::Tick, 50.0);
    }

    fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
        if let RegisterCall::CompareAndSet(..) = call {
            return cx.refuse(request);
        }
        if call == RegisterCall::Read && self.reads_anywhere {
            return cx.reply(request, RegisterReply::Value(self.value));
        }
        cx.send(0, Message::Submit((cx.node(), request, call)));
    }

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Submit(command) => {
                if self.trusts_network || !self.log.contains(&command) {
                    self.store(command, cx);
                }
            }
            Message::Pass { first, commands } => {
                if let Some(known) = self.log.len().checked_sub(first) {
                    commands.into_iter().skip(known).for_each(|it| self.store(it, cx));
                }
                cx.send(from, Message::Stored(self.log.len()));
            }
            Message::Stored(len) => self.passed = self.passed.max(len),
            Message::Reply(request, reply) => cx.reply(request, reply),
            Message::Tick => {
                self.pass(cx);
                self.on_start(cx);
            }
        }
    }
}
