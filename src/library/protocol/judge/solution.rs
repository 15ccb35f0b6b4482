//! A solution: the actors of a lab in their roles.

use super::calls::Calls;
use super::faults::{CLIENTS, CROWD, Layout};
use super::groups::NAMES;
use super::objects::{ShardSpec, StoreSpec};
use super::run::{Examination, inconsistency};
use super::stage::{Heading, Judged, Stage};
use super::trials::Object;
use crate::actor::{Actor, Node, Policy, States, Value};
use crate::cluster::Asking;
use crate::judge::stages;
use crate::replay::Replay;
use crate::system::System;
use pillars_core::sim::Rng;
use pillars_history::consistency::TransactionSpec;
use pillars_history::consistency::{EventKind, History};
use std::sync::Arc;

const CLIENT: &str = "client";
const SERVER: &str = "server";
const VIEW_SERVICE: &str = "view service";
const CONTROLLER: &str = "controller";

type Invariant = (&'static str, Arc<dyn Fn(&States) -> bool + Send + Sync>);

/// Makes the system with so many clients, and so many servers in each group.
type Make<O> = Box<dyn Fn(usize, usize) -> System<O> + Send + Sync>;

/// The actors of one of the five labs, with the stages by which they are judged. `pillars::labs::Lab`
/// wraps it for cells, and describes the labs.
#[derive(Clone)]
pub struct Solution {
    lab: usize,
    actors: Arc<dyn Actors>,
    invariants: Vec<Invariant>,
}

/// What a program needs to run a solution in real processes, with encoded calls and replies.
pub trait Running: Sync {
    /// The nodes before their first start, each with its name. The clients come first.
    fn nodes(&self) -> Vec<(String, Node)>;

    /// The number of clients.
    fn clients(&self) -> usize;

    /// A call of the workload. No two calls may have the same number.
    fn call(&self, number: usize) -> Vec<u8>;

    /// Describes how a history violates the lab's consistency model, if it does. The call of each
    /// operation is given by its number.
    fn violation(&self, history: &History<usize, Vec<u8>>) -> Option<String>;
}

/// A solution without the type of its object, so that the judge is compiled here, with optimisation.
trait Actors: Running + Send {
    fn headings(&self) -> Vec<Heading>;
    fn judge(&self, stage: usize, invariants: &[Invariant], how: Examination) -> Judged;
    fn replay(&self, servers: usize, invariants: &[Invariant], schedule: &str) -> Replay;
}

struct Typed<O: Object> {
    make: Make<O>,
    stages: Vec<Stage<O>>,
}

fn clients<C: Actor>(count: usize, client: &C) -> System<C::Object> {
    with_role(System::new(), CLIENT, count, client)
}

fn with_role<A: Actor>(
    system: System<A::Object>,
    name: &str,
    count: usize,
    actor: &A,
) -> System<A::Object> {
    let actor = actor.clone();
    system.role(name, count, move |_| actor.clone())
}

fn with_groups<S: Actor>(system: System<S::Object>, size: usize, server: &S) -> System<S::Object> {
    NAMES.iter().fold(system, |system, name| with_role(system, name, size, server))
}

impl Solution {
    /// Lab 1.
    pub fn key_value<C, S>(client: C, server: S) -> Self
    where
        C: Actor<Object = StoreSpec>,
        S: Actor<Object = StoreSpec, Message = C::Message>,
    {
        let make = move |count, size| with_role(clients(count, &client), SERVER, size, &server);
        Self::of_store(1, Box::new(make))
    }

    /// Lab 2.
    pub fn primary_backup<C, V, S>(client: C, view_service: V, server: S) -> Self
    where
        C: Actor<Object = StoreSpec>,
        V: Actor<Object = StoreSpec, Message = C::Message>,
        S: Actor<Object = StoreSpec, Message = C::Message>,
    {
        let make = move |count, size| {
            let system = with_role(clients(count, &client), VIEW_SERVICE, 1, &view_service);
            with_role(system, SERVER, size, &server)
        };
        Self::of_store(2, Box::new(make))
    }

    /// Lab 3.
    pub fn replicated_log<C, S>(client: C, server: S) -> Self
    where
        C: Actor<Object = StoreSpec>,
        S: Actor<Object = StoreSpec, Message = C::Message>,
    {
        let make = move |count, size| with_role(clients(count, &client), SERVER, size, &server);
        Self::of_store(3, Box::new(make))
    }

    /// Lab 4.
    pub fn sharded_store<C, M, S>(client: C, controller: M, server: S) -> Self
    where
        C: Actor<Object = ShardSpec>,
        M: Actor<Object = ShardSpec, Message = C::Message>,
        S: Actor<Object = ShardSpec, Message = C::Message>,
    {
        let make = move |count, size| {
            let system = with_role(clients(count, &client), CONTROLLER, 1, &controller);
            with_groups(system, size, &server)
        };
        Self::of_shards(Box::new(make))
    }

    /// Lab 5.
    pub fn transactions<C, S>(client: C, server: S) -> Self
    where
        C: Actor<Object = TransactionSpec>,
        S: Actor<Object = TransactionSpec, Message = C::Message>,
    {
        let make = move |count, size| with_groups(clients(count, &client), size, &server);
        Self::of_transactions(Box::new(make))
    }

    fn of_store(lab: usize, make: Make<StoreSpec>) -> Self {
        let stages = [stages::key_value, stages::primary_backup, stages::replicated_log][lab - 1]();
        Self { lab, actors: Arc::new(Typed { make, stages }), invariants: vec![] }
    }

    fn of_shards(make: Make<ShardSpec>) -> Self {
        let actors = Arc::new(Typed { make, stages: stages::sharded_store() });
        Self { lab: 4, actors, invariants: vec![] }
    }

    fn of_transactions(make: Make<TransactionSpec>) -> Self {
        let actors = Arc::new(Typed { make, stages: stages::transactions() });
        Self { lab: 5, actors, invariants: vec![] }
    }

    /// Adds a condition that must hold after every step.
    pub fn invariant(
        mut self,
        name: &'static str,
        holds: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.invariants.push((name, Arc::new(holds)));
        self
    }

    /// The same solution without its invariants.
    pub fn without_invariants(&self) -> Self {
        Self { invariants: vec![], ..self.clone() }
    }

    /// The number of the lab, from 1 to 5.
    pub fn lab(&self) -> usize {
        self.lab
    }

    /// The stages of the lab.
    pub fn headings(&self) -> Vec<Heading> {
        self.actors.headings()
    }

    /// Judges the stage with this index, in this process.
    ///
    /// # Panics
    /// If there is no such stage.
    pub fn judge(&self, stage: usize, how: Examination) -> Judged {
        self.actors.judge(stage, &self.invariants, how)
    }

    /// Takes the steps of a schedule, with so many servers in each group.
    ///
    /// # Panics
    /// If a line is not a step.
    pub fn replay(&self, servers: usize, schedule: &str) -> Replay {
        self.actors.replay(servers, &self.invariants, schedule)
    }

    /// The solution for real processes.
    pub fn running(&self) -> &dyn Running {
        &*self.actors
    }
}

impl<O: Object> Typed<O> {
    fn build(&self, clients: usize, servers: usize, all: &[Invariant]) -> (System<O>, Layout) {
        let add = |system: System<O>, (name, holds): Invariant| {
            system.invariant(name, move |it| holds(it))
        };
        let system = all.iter().cloned().fold((self.make)(clients, servers), add);
        let of = |names: &[&str]| -> Vec<_> {
            let roles = system.roles().iter().filter(|(name, _)| names.contains(&name.as_str()));
            roles.map(|(_, nodes)| nodes.clone()).collect()
        };
        let layout = Layout {
            roles: system.roles().iter().map(|(_, nodes)| nodes.len()).collect(),
            groups: of(&[&[SERVER], &NAMES[..]].concat()),
            spared: of(&[CLIENT, VIEW_SERVICE]).into_iter().flatten().collect(),
        };
        let (client_nodes, spared) = (clients, layout.spared.clone());
        (
            system.judged_by(Policy {
                client_nodes,
                spared,
                always_answers: true,
                needs_disks: true,
            }),
            layout,
        )
    }

    /// The system of the last trial, which has the lab's usual size.
    fn usual(&self) -> System<O> {
        let last = self.stages.iter().flat_map(|stage| &stage.trials).next_back();
        self.build(CLIENTS, last.map_or(1, |trial| trial.servers), &[]).0
    }

    fn numbered(number: usize) -> O::Call {
        let asking = Asking { client: 0, own: number, number, reads: 0.35 };
        (O::Call::on((0..30).collect()).next)(asking, &mut Rng::new(0, number as u64, "calls"))
    }
}

impl<O: Object> Actors for Typed<O> {
    fn headings(&self) -> Vec<Heading> {
        self.stages.iter().map(|stage| stage.heading).collect()
    }

    fn judge(&self, stage: usize, invariants: &[Invariant], how: Examination) -> Judged {
        self.stages[stage].judge(&|clients, servers| self.build(clients, servers, invariants), how)
    }

    fn replay(&self, servers: usize, invariants: &[Invariant], schedule: &str) -> Replay {
        // The servers are numbered after the clients, so their names tell whether those are a crowd.
        let (crowded, layout) = self.build(CROWD, servers, invariants);
        match layout.servers().any(|node| schedule.contains(&crowded.name(node))) {
            true => crowded.replay(schedule),
            false => self.build(CLIENTS, servers, invariants).0.replay(schedule),
        }
    }
}

impl<O: Object> Running for Typed<O> {
    fn nodes(&self) -> Vec<(String, Node)> {
        self.usual().unstarted()
    }

    fn clients(&self) -> usize {
        CLIENTS
    }

    fn call(&self, number: usize) -> Vec<u8> {
        let mut bytes = vec![];
        Value::new(Self::numbered(number)).encode(&mut bytes);
        bytes
    }

    fn violation(&self, history: &History<usize, Vec<u8>>) -> Option<String> {
        let mut typed = History::new();
        for event in history.events() {
            let it = &history.operations()[event.operation];
            let reply = it.reply().and_then(|bytes| Value::encoded(bytes.clone(), None).get());
            match (event.kind, reply) {
                (EventKind::Invoked, _) => {
                    typed.invoke(it.process, Self::numbered(it.call), event.at)
                }
                (_, Some(reply)) => typed.returns(it.process, reply, event.at),
                (_, None) => typed.times_out(it.process, event.at),
            };
        }
        inconsistency(&self.usual(), &typed)
    }
}
