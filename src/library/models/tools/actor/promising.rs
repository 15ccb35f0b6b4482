//! The methods by which a system says what it promises, and what it assumes.

use super::design::{Condition, Design};
use super::interface::Service;
use super::states::States;
use super::system::System;
use super::value::short;
use crate::fuzz::{Consistency, FaultKind, Liveness};
use crate::model_check::promises::{MOST, Premise, Promise};
use std::any::{Any, type_name};
use std::sync::Arc;

impl<O: Service> System<O> {
    /// Guarantees that a condition on the nodes' states holds after every step, also after a crash.
    ///
    /// A node that is down has no state, so `States::of` skips it, and `States::get` gives `None`.
    pub fn invariant(
        self,
        name: &'static str,
        holds: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.changed(|design| design.invariants.push((name, Arc::new(holds))))
    }

    /// Says in a sentence what the latest [`invariant`](System::invariant) means, such as "No two
    /// nodes lead the same term." A counterexample begins with that sentence.
    ///
    /// # Panics
    /// If the system has no invariant.
    #[track_caller]
    pub fn meaning(self, sentence: &str) -> Self {
        let Some(&(name, _)) = self.design.invariants.last() else {
            panic!("System::meaning: the system has no invariant yet; call meaning after invariant")
        };
        self.changed(|design| design.meanings.push((name, sentence.to_owned())))
    }

    /// Guarantees that a condition holds between the states of a node of the type `A` before and after
    /// each step that changes it. A step is the handling of a request, a message or a timer; a restart
    /// is none. "A decision never changes" is
    /// `|before: &Voter, after| before.decided.is_none() || before.decided == after.decided`.
    ///
    /// # Panics
    /// If the system has no node of this type.
    #[track_caller]
    pub fn step_invariant<A: Any>(
        self,
        name: &'static str,
        holds: impl Fn(&A, &A) -> bool + Send + Sync + 'static,
    ) -> Self {
        assert!(
            self.design.nodes().iter().any(|node| node.program.state().is::<A>()),
            "System::step_invariant: the system has no node of the type {}; add its role first",
            short(type_name::<A>())
        );
        let holds = move |before: &dyn Any, after: &dyn Any| {
            let states = before.downcast_ref().zip(after.downcast_ref());
            states.is_none_or(|(before, after)| holds(before, after))
        };
        self.changed(|design| design.step_invariants.push((name, Arc::new(holds))))
    }

    /// Guarantees that a condition holds at some moment of some run. A check in which it never does is
    /// empty, and does not hold. So "a node is inside" guards the invariant "at most one node is inside"
    /// against a protocol that lets nobody in.
    ///
    /// # Panics
    /// If there are more than 32 such conditions.
    #[track_caller]
    pub fn sometimes(
        self,
        name: &'static str,
        holds: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        has_room("System::sometimes", self.design.promises.sometimes.len());
        self.changed(|design| design.promises.sometimes.push((name, Arc::new(holds))))
    }

    /// Guarantees that a condition holds at some moment of every run whose faults end.
    ///
    /// ```
    /// # use pillars_tools::data;
    /// # use pillars_tools::{actor::*, fuzz::*};
    /// data! { struct Listener { has_heard: bool } }
    /// impl Actor for Listener {
    ///     type Object = NoClients;
    ///     type Message = ();
    ///     fn on_start(&mut self, cx: &mut Context<Self>) { cx.broadcast(()) } // only once
    ///     fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) { self.has_heard = true }
    /// }
    /// let system = System::of(2, |_| Listener { has_heard: false })
    ///     .without(FaultKind::Crash)
    ///     .eventually("all hear", |nodes| nodes.of::<Listener>().all(|it| it.has_heard));
    /// let deadlock = system.model_check().counterexample().unwrap();
    /// assert!(deadlock.schedule().contains("misses") && deadlock.schedule().ends_with("nothing more happens"));
    /// assert!(system.without(FaultKind::Loss).model_check().holds());
    /// ```
    ///
    /// # Panics
    /// If there are more than 32 liveness guarantees.
    #[track_caller]
    pub fn eventually(
        self,
        name: &'static str,
        holds: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.promised(
            "System::eventually",
            Promise { name, premise: Premise::Start, outcome: Arc::new(holds) },
        )
    }

    /// Guarantees that in every run whose faults end, a condition comes to hold and then holds for good.
    /// A leader that changes for ever keeps `eventually("a leader", ..)`, but violates this guarantee.
    ///
    /// # Panics
    /// If there are more than 32 liveness guarantees.
    #[track_caller]
    pub fn eventually_always(
        self,
        name: &'static str,
        holds: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        let promise = Promise { name, premise: Premise::Always, outcome: Arc::new(holds) as _ };
        self.promised("System::eventually_always", promise)
    }

    /// Guarantees that whenever `premise` holds, `outcome` holds then or later, in every run whose faults
    /// end. For a guarantee about each node, such as "whoever asks enters", call it once for each.
    ///
    /// # Panics
    /// If there are more than 32 liveness guarantees.
    #[track_caller]
    pub fn leads_to(
        self,
        name: &'static str,
        premise: impl Fn(&States) -> bool + Send + Sync + 'static,
        outcome: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        let premise = Premise::Holds(Arc::new(premise) as Condition);
        self.promised("System::leads_to", Promise { name, premise, outcome: Arc::new(outcome) })
    }

    /// Guarantees that a condition holds whenever no message is in flight and no timer is set. If that
    /// never happens, the check is empty, and does not hold.
    ///
    /// # Panics
    /// If there are more than 32 liveness guarantees.
    #[track_caller]
    pub fn at_end(
        self,
        name: &'static str,
        holds: impl Fn(&States) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.promised(
            "System::at_end",
            Promise { name, premise: Premise::Rest, outcome: Arc::new(holds) },
        )
    }

    /// Guarantees that every call gets a reply or a refusal once the faults are over, unless the node that
    /// it was sent to crashes. By default only new calls must be answered, and those in flight may be lost.
    ///
    /// # Panics
    /// If the system has no clients.
    #[track_caller]
    pub fn answers_every_call(self) -> Self {
        assert!(
            O::HAS_CLIENTS,
            "System::answers_every_call: the system has no clients; say what must happen with \
             eventually or leads_to"
        );
        self.changed(|design| design.answers_every_call = true)
    }

    /// Guarantees that no acknowledged update is lost: once the nodes have settled, a read shows it, or an
    /// update that did not end before it began. `Consistency::Eventual` alone guarantees only that the nodes
    /// agree and invent nothing, which is also true of a store that ignores all writes.
    ///
    /// | object | a final read returns |
    /// |---|---|
    /// | register, key-value store | the value of the last acknowledged write or compare-and-set, or of a concurrent or unanswered one |
    /// | multi-value store | at least one such value, and no value that a client has seen and then overwritten |
    /// | counter | the sum of all acknowledged additions, and of any of the unanswered ones |
    /// | set | every element that was added and not removed, and none that a client has seen and then removed. Otherwise either an addition or another client's removal may win |
    /// | any other | a reply in which `Workload::lost` finds no loss |
    ///
    /// A client has *seen* a write or an addition if it has made it, or has read a value that only this update
    /// can explain. If a node crashes before the client's next update, the check no longer counts on that,
    /// because the node may have forgotten the value. Only a client's own additions to a set always count.
    ///
    /// Writes are also ordered by real time: a write must win against one that had ended before it began.
    /// A last-writer-wins register therefore fails if it uses Lamport timestamps, or if its clocks differ.
    /// For transactions, each key is treated as a register.
    ///
    /// # Panics
    /// If the system has no clients.
    #[must_use]
    #[track_caller]
    pub fn keeps_updates(self) -> Self {
        assert!(
            O::HAS_CLIENTS,
            "System::keeps_updates: the system has no clients; state an invariant instead"
        );
        self.changed(|design| design.fuzzer.keeps_updates = true)
    }

    /// Guarantees progress during a partial or asymmetric partition that lasts: one node cannot hear, cannot be
    /// heard, or is cut off from one other node. Calls of each kind must then succeed at some node, and the
    /// other liveness guarantees must be kept. Only [`fuzz`](System::fuzz) checks it, and it needs a role of
    /// at least three nodes.
    #[must_use]
    pub fn survives_partial_partitions(self) -> Self {
        self.changed(|design| design.fuzzer.survives_partial_partitions = true)
    }

    /// Assumes that clocks differ by at most so many milliseconds. The fuzzer then sets them up to that far
    /// apart. They do not drift, and wall clocks jump only within the bound.
    ///
    /// # Panics
    /// If the bound is negative or not finite.
    #[must_use]
    #[track_caller]
    pub fn clock_skew(self, most: f64) -> Self {
        let most = pillars_core::checks::not_negative("System::clock_skew", "bound", most);
        self.without(FaultKind::ClockDrift).changed(|design| design.fuzzer.skew = Some(most))
    }

    /// Sets the consistency model of the clients' history (default: linearizability, which for
    /// transactions is strict serializability).
    ///
    /// # Panics
    /// If the model is not defined for the object.
    #[track_caller]
    pub fn consistency(self, consistency: Consistency) -> Self {
        consistency.must_apply::<O>();
        self.changed(|design| design.fuzzer.consistency = consistency)
    }

    /// Sets under which faults the system must make progress (default: even while a minority of each
    /// role is down). That applies to requests, and to its other liveness guarantees.
    pub fn liveness(self, liveness: Liveness) -> Self {
        self.changed(|design| {
            design.fuzzer.liveness = liveness;
            design.states_liveness = liveness > Liveness::NotRequired;
        })
    }

    /// Assumes that faults of this kind do not happen. The fuzzer, the model checker and a replay then
    /// leave them out.
    ///
    /// | without | the system model |
    /// |---|---|
    /// | `Restart` | crash-stop: a node that crashes stays down. A protocol without a disk usually needs it |
    /// | `Loss`, `Duplication` | reliable links: a message arrives unless its sender or its receiver crashes |
    /// | `Reordering` | FIFO links |
    /// | `Delay`, `Pause`, `Partition` | a synchronous system: timers wait for messages, and fire in the order of their deadlines |
    pub fn without(self, kind: FaultKind) -> Self {
        self.changed(|design| design.fuzzer = design.fuzzer.clone().without(kind))
    }

    /// Assumes that at most `nodes` nodes are down at any time: the *f* of the textbooks. Progress is
    /// then guaranteed while any such set of nodes is down, whether or not it is a minority.
    pub fn at_most_down(self, nodes: usize) -> Self {
        let system = self.changed(|design| design.fuzzer.most_down = Some(nodes));
        if nodes == 0 { system.without(FaultKind::Crash) } else { system }
    }

    /// Lets [`fuzz`](System::fuzz) search so many times as long (default: 1).
    ///
    /// # Panics
    /// If the factor is 0, or more than 1,000.
    #[track_caller]
    pub fn effort(self, factor: usize) -> Self {
        let fuzzer = self.design.fuzzer.clone().effort(factor);
        self.changed(|design| design.fuzzer = fuzzer)
    }

    #[track_caller]
    fn promised(self, place: &str, promise: Promise<&'static str, Condition>) -> Self {
        has_room(place, self.design.promises.all.len());
        self.changed(|design| design.promises.all.push(promise))
    }

    fn changed(mut self, change: impl FnOnce(&mut Design)) -> Self {
        change(Arc::make_mut(&mut self.design));
        self
    }
}

#[track_caller]
fn has_room(place: &str, count: usize) {
    assert!(
        count < MOST,
        "{place}: a system may have {MOST} promises of this kind; join some into one condition"
    );
}
