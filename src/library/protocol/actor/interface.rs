//! The interface that readers implement: an actor, and the context through which it acts.

use super::disk::Change;
use super::io::{Effect, Io, Output};
use super::property::Property;
use super::value::{Payload, Value, short};
use crate::cluster::{LogEntry, Request, Setting, Workload};
use pillars_history::consistency::Specification;
use std::any::type_name;
use std::marker::PhantomData;
use std::ops::Range;

/// A node of a protocol: a state machine that reacts to requests and messages. Define its type and
/// its messages in `data!`, and put the nodes together in a `System`, which can be simulated,
/// fuzzed, model checked, played by hand and run in real processes.
///
/// A handler acts only through its [`Context`], and returns without waiting. A timer is a message
/// that the node sends to itself for later. After a crash the node begins again from its initial
/// state, and only its disk is left, unless it has [stable storage](Actor::has_stable_storage).
///
/// ```
/// # use pillars_protocol::data;
/// # use pillars_protocol::tools::{actor::*, cluster::*, consistency::*};
/// data! { struct Counter { value: i64 } }
///
/// impl Actor for Counter {
///     type Object = CounterSpec;
///     type Message = ();
///     fn on_start(&mut self, cx: &mut Context<Self>) {
///         self.value = cx.read::<i64>().iter().sum();
///     }
///     fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
///         let CounterCall::Add(amount) = call else {
///             return cx.reply(request, CounterReply::Value(self.value));
///         };
///         self.value += amount;
///         cx.write(amount);
///         cx.sync(); // without this line, a crash can lose an acknowledged addition
///         cx.reply(request, CounterReply::Added);
///     }
///     fn on_message(&mut self, _from: usize, _message: (), _cx: &mut Context<Self>) {}
/// }
/// assert!(System::of(1, |_| Counter { value: 0 }).model_check().holds());
/// ```
pub trait Actor: Payload {
    /// The object that the system offers its clients, such as `RegisterSpec`, `KeyValueSpec`,
    /// `ConsensusSpec` or `TransactionSpec`; `NoClients` if it has none.
    type Object: Service;
    /// The messages and timers. All roles of a system have the same type.
    type Message: Payload;

    /// Starts the node, at first and after each crash. It reads its disk and sets its first timers
    /// here. By default nothing happens.
    fn on_start(&mut self, _cx: &mut Context<Self>) {}

    /// Handles the request of a client. The node may reply now or later, with
    /// `cx.reply(request, reply)`. By default it refuses.
    fn on_request(
        &mut self,
        request: Request,
        _call: <Self::Object as Specification>::Call,
        cx: &mut Context<Self>,
    ) {
        cx.refuse(request);
    }

    /// Handles a message from the node with the number `from`, or one of the node's own timers.
    fn on_message(&mut self, from: usize, message: Self::Message, cx: &mut Context<Self>);

    /// Whether the node's whole state survives a crash; by default it does not.
    ///
    /// Textbooks often assume *stable storage*: what a handler has changed is durable before any of its messages
    /// leaves, and takes no time to write. Such a node needs neither `write` nor `sync`. A crash still cancels
    /// its timers, and [`Actor::on_restart`] takes the place of `on_start`.
    ///
    /// ```
    /// # use pillars_protocol::{tools::{actor::*, cluster::*, consistency::*}, data};
    /// data! { struct Counter { value: i64 } }
    ///
    /// impl Actor for Counter {
    ///     type Object = CounterSpec;
    ///     type Message = ();
    ///     fn has_stable_storage(&self) -> bool { true }
    ///     fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
    ///         let CounterCall::Add(amount) = call else {
    ///             return cx.reply(request, CounterReply::Value(self.value));
    ///         };
    ///         self.value += amount;
    ///         cx.reply(request, CounterReply::Added);
    ///     }
    ///     fn on_message(&mut self, _from: usize, _message: (), _cx: &mut Context<Self>) {}
    /// }
    /// assert!(System::of(1, |_| Counter { value: 0 }).model_check().holds());
    /// ```
    fn has_stable_storage(&self) -> bool {
        false
    }

    /// Restarts a node with [stable storage](Actor::has_stable_storage) after a crash. Clear here what the protocol
    /// keeps only in memory, and set its timers again. By default it calls `on_start`.
    fn on_restart(&mut self, cx: &mut Context<Self>) {
        self.on_start(cx);
    }

    /// The safety properties of every system that has such nodes; by default there are none. A [`Property`] may
    /// remember the past.
    fn properties() -> Vec<Property<Self>> {
        vec![]
    }

    /// Panics, before a simulation begins, if the node cannot work in this setting. Its quorums may need more nodes
    /// than there are, for example. By default every setting is accepted.
    fn check_setting(&self, _setting: Setting) {}

    /// What a message from another node costs, as a multiple of the scenario's service time; by default 1.
    /// A message that costs 0, such as a health check, passes the queue. The node is asked when it arrives.
    /// A node's message to itself takes no time, so a result has a warning if its factor is neither 0 nor 1.
    fn service_factor(&self, _message: &Self::Message) -> f64 {
        1.0
    }

    /// The state of the node for pictures, such as "leader, term 3". The part before the first comma
    /// is written in bold and gives the node its colour. By default the label is empty, and a picture
    /// shows the short fields that change in the run.
    ///
    /// Commas separate the lines. The first word chooses the colour, or the first line does if all labels
    /// begin alike. A label that starts with ✓ is green, one with ✗ vermilion, one with "new" blue, and one
    /// with "old" amber.
    ///
    /// If a node of a register has a label such as "holds 5" or "holds nil", animations and live views also
    /// say whether its copy is "up to date" or "behind". A copy is behind once a write has completed that
    /// began after the copy's value was written.
    fn label(&self) -> String {
        String::new()
    }

    /// A few words for a message or a timer in pictures, such as "vote". By default it is empty, and a
    /// picture shows the name of the message and its first fields.
    fn message_label(_message: &Self::Message) -> String {
        String::new()
    }

    /// The node's log, if the protocol replicates one. Diagrams show it, and committed entries must
    /// never be replaced. By default it is empty.
    ///
    /// An animation shows the logs of all nodes in one grid, and moves the space-time diagram into a fold.
    fn entries(&self) -> Vec<LogEntry> {
        vec![]
    }

    /// How many entries come before [`Actor::entries`], because only a snapshot still has them.
    fn compacted(&self) -> usize {
        0
    }
}

/// An object that a system of actors can offer: a `Workload` whose calls and replies are defined in
/// `data!`, as those of the library's objects are.
pub trait Service: Workload<Call: Payload, Reply: Payload> + 'static {}

impl<O: Workload<Call: Payload, Reply: Payload> + 'static> Service for O {}

/// The delay of a timer in milliseconds: a number such as `20.0`, or a range such as
/// `150.0..300.0`, from which it is drawn uniformly.
pub trait Delay {
    /// The shortest and the longest delay.
    fn bounds(self) -> (f64, f64);
}

impl Delay for f64 {
    fn bounds(self) -> (f64, f64) {
        (self, self)
    }
}

impl Delay for i32 {
    fn bounds(self) -> (f64, f64) {
        f64::from(self).bounds()
    }
}

impl Delay for Range<i32> {
    fn bounds(self) -> (f64, f64) {
        (self.start.into(), self.end.into())
    }
}

impl Delay for Range<f64> {
    fn bounds(self) -> (f64, f64) {
        (self.start, self.end)
    }
}

/// Everything that an [`Actor`] can do in a handler: send, reply, set timers, use its disk, choose
/// at random, and read clocks.
///
/// Messages, replies and writes happen in the order of the calls. Those that follow a
/// [`sync`](Context::sync) wait until the sync is complete. The network may lose, repeat, delay and
/// reorder messages.
///
/// ```
/// # use pillars_protocol::data;
/// # use pillars_protocol::tools::actor::*;
/// data! {
///     struct Pinger { pings: usize }
///     enum Message { Tick, Ping }
/// }
/// impl Actor for Pinger {
///     type Object = NoClients;
///     type Message = Message;
///     fn on_start(&mut self, cx: &mut Context<Self>) {
///         cx.set_timer(Message::Tick, 10.0..20.0);
///     }
///     fn on_message(&mut self, _from: usize, message: Message, cx: &mut Context<Self>) {
///         match message {
///             Message::Tick => cx.broadcast(Message::Ping),
///             Message::Ping => self.pings += 1,
///         }
///     }
/// }
/// let run = System::of(2, |_| Pinger { pings: 0 }).replay(
///     "node 0 times out: Tick
///      node 1 receives from node 0: Ping",
/// );
/// assert_eq!(run.states().get::<Pinger>(1).unwrap().pings, 1);
/// ```
pub struct Context<'a, A: Actor> {
    io: Io<'a>,
    of: PhantomData<A>,
}

impl<'a, A: Actor> Context<'a, A> {
    pub(crate) const fn new(io: Io<'a>) -> Self {
        Self { io, of: PhantomData }
    }

    /// The number of this node. Nodes are numbered from 0, through all roles.
    pub fn node(&self) -> usize {
        self.io.node
    }

    /// The number of nodes in the system, this one included.
    pub fn nodes(&self) -> usize {
        self.io.roles.nodes()
    }

    /// The numbers of the nodes that have the same role as this one, its own included.
    pub fn peers(&self) -> Range<usize> {
        self.io.roles.0[self.io.roles.of(self.io.node)].1.clone()
    }

    /// The size of a majority of the [`peers`](Context::peers).
    pub fn majority(&self) -> usize {
        self.peers().len() / 2 + 1
    }

    /// The numbers of the nodes that have the role with this name.
    ///
    /// # Panics
    /// If there is no such role.
    #[track_caller]
    pub fn role(&self, name: &str) -> Range<usize> {
        self.io.roles.named("Context::role", name)
    }

    /// Sends a message to the node with the number `to`. A node handles a message to itself right
    /// after the current handler.
    ///
    /// # Panics
    /// If there is no such node.
    #[track_caller]
    pub fn send(&mut self, to: usize, message: A::Message) {
        self.io.send(to, Value::new(message));
    }

    /// Sends a message to all [`peers`](Context::peers) except this node.
    pub fn broadcast(&mut self, message: A::Message) {
        let (message, node) = (Value::new(message), self.node());
        self.peers().filter(|to| *to != node).for_each(|to| self.io.send(to, message.clone()));
    }

    /// Sends a message to all [`peers`](Context::peers), this node included.
    pub fn to_all(&mut self, message: A::Message) {
        let message = Value::new(message);
        self.peers().for_each(|to| self.io.send(to, message.clone()));
    }

    /// Sends a message to all nodes that have the role with this name.
    ///
    /// # Panics
    /// If there is no such role.
    #[track_caller]
    pub fn to_role(&mut self, name: &str, message: A::Message) {
        let (message, nodes) = (Value::new(message), self.io.roles.named("Context::to_role", name));
        nodes.for_each(|to| self.io.send(to, message.clone()));
    }

    /// Replies to a request, which another node may have received and passed on. A second reply is
    /// ignored, and so is one that comes after the client has given up.
    pub fn reply(&mut self, request: Request, reply: <A::Object as Specification>::Reply) {
        self.io.output(Output::Reply(request, Value::new(reply)));
    }

    /// Refuses a request, or aborts a transaction. This promises that it has no effect, ever.
    pub fn refuse(&mut self, request: Request) {
        self.io.output(Output::Refuse(request));
    }

    /// Whether the client's timeout for a request has passed, so that nobody waits for the reply. The node may
    /// then forget the request, but must not refuse it if it may still take effect. Requests expire in the order
    /// in which their clients sent them.
    ///
    /// Only a simulation knows its clients' timeout. In the other tools no request expires.
    pub fn has_expired(&self, request: Request) -> bool {
        request.number() < self.io.around.expired
    }

    /// Sets a timer: the node receives `timer` as a message from itself after `delay` milliseconds,
    /// such as `20.0`, or `150.0..300.0` for a random delay. An equal timer that has not fired is
    /// replaced. A crash cancels all timers.
    ///
    /// # Panics
    /// If the delay is negative or not a number.
    #[track_caller]
    pub fn set_timer(&mut self, timer: A::Message, delay: impl Delay) {
        self.io.set_timer(Value::new(timer), delay.bounds());
    }

    /// Cancels the timer that equals `timer`, if one is set.
    pub fn cancel_timer(&mut self, timer: A::Message) {
        self.io.cancel_timer(&Value::new(timer));
    }

    /// Appends a record to the node's disk. Until the next [`sync`](Context::sync), a crash may lose
    /// the record and all later ones. All records of a node must have the same type.
    pub fn write(&mut self, record: impl Payload) {
        self.io.change(Change::Append(Value::new(record)));
    }

    /// Replaces all records on the disk, as after a snapshot. Until the next
    /// [`sync`](Context::sync), a crash leaves either the old records or the new ones.
    pub fn rewrite(&mut self, records: impl IntoIterator<Item = impl Payload>) {
        self.io.change(Change::Rewrite(records.into_iter().map(Value::new).collect()));
    }

    /// Makes all writes so far durable, as `fsync` does. Later messages and replies leave the node
    /// only when that is done. The node goes on handling messages meanwhile, including those that it
    /// sends to itself.
    ///
    /// In a simulation the disk does one sync at a time (`Scenario::disk`). With
    /// `Scenario::group_commit`, it merges all the syncs that wait into one.
    pub fn sync(&mut self) {
        self.io.output(Output::Sync);
    }

    /// Syncs as [`sync`](Context::sync) does. When the sync is complete, the node receives `synced` as a message
    /// from itself, unless it has crashed.
    ///
    /// A node can thus write in batches. It collects what arrives during one sync, and writes all of that in the next.
    ///
    /// ```
    /// # use pillars_protocol::{tools::{actor::*, cluster::*, consistency::*}, data};
    /// data! {
    ///     #[derive(Default)]
    ///     struct Counter { value: i64, batch: Vec<(Request, CounterReply)>, is_syncing: bool }
    /// }
    ///
    /// impl Actor for Counter {
    ///     type Object = CounterSpec;
    ///     type Message = ();
    ///     fn on_start(&mut self, cx: &mut Context<Self>) {
    ///         self.value = cx.read().pop().unwrap_or(0);
    ///     }
    ///     fn on_request(&mut self, request: Request, call: CounterCall, cx: &mut Context<Self>) {
    ///         let reply = match call {
    ///             CounterCall::Read => CounterReply::Value(self.value),
    ///             CounterCall::Add(amount) => {
    ///                 self.value += amount;
    ///                 CounterReply::Added
    ///             }
    ///         };
    ///         self.batch.push((request, reply));
    ///         if !self.is_syncing { self.flush(cx) }
    ///     }
    ///     fn on_message(&mut self, _from: usize, _synced: (), cx: &mut Context<Self>) {
    ///         self.is_syncing = false;
    ///         if !self.batch.is_empty() { self.flush(cx) }
    ///     }
    /// }
    ///
    /// impl Counter {
    ///     fn flush(&mut self, cx: &mut Context<Self>) {
    ///         self.is_syncing = true;
    ///         cx.write(self.value);
    ///         cx.sync_then(());
    ///         for (request, reply) in self.batch.drain(..) { cx.reply(request, reply) }
    ///     }
    /// }
    /// assert!(System::of(1, |_| Counter::default()).model_check().holds());
    /// ```
    pub fn sync_then(&mut self, synced: A::Message) {
        self.io.effect(Effect::SyncThen(Value::new(synced)));
    }

    /// The records on the disk, the oldest first.
    ///
    /// # Panics
    /// Outside [`Actor::on_start`], or if the records have another type.
    #[track_caller]
    pub fn read<Record: Payload>(&self) -> Vec<Record> {
        let Some(records) = self.io.records else {
            panic!("Context::read: a node reads its disk only in on_start; keep the rest in fields")
        };
        let mut read = Vec::with_capacity(records.len());
        for record in records {
            let Some(record) = record.get() else {
                let [found, wanted] = [record.type_name(), type_name::<Record>()].map(short);
                panic!(
                    "Context::read: the disk has a record of the type {found}, not {wanted}; write \
                     records of one type, such as an enum"
                );
            };
            read.push(record);
        }
        read
    }

    /// A random number from 0 to `options - 1`. The model checker tries every one.
    ///
    /// # Panics
    /// If there are no options.
    #[track_caller]
    pub fn choose(&mut self, options: usize) -> usize {
        self.io.choose(options)
    }

    /// The node's monotonic clock, in milliseconds. It never goes back, but it may run fast or slow,
    /// and the clocks of two nodes cannot be compared. The model checker has no clocks.
    pub fn now(&mut self) -> f64 {
        self.io.around.has_read_now = true;
        self.io.around.now
    }

    /// The node's wall clock, in milliseconds. It is close to those of other nodes unless something
    /// is wrong, and it may jump in either direction. The model checker has no clocks.
    pub fn wall_clock(&mut self) -> f64 {
        self.io.around.has_read_wall = true;
        self.io.around.wall
    }
}
