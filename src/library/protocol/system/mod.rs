//! A system: nodes in their roles, their promises, and the things that can be done with them.

mod conditions;
mod probe;
mod short_forms;
mod timer_use;

pub use probe::{Probe, Stop};
pub use timer_use::{TimerUse, TimerUses};

use crate::actor::{
    Actor, Condition, Design, Goal, Ledger, Make, Monitor, NODE, Node, Policy, Service, States,
    Typed, Value, history, program_of, short,
};
use crate::check::{ModelCheck, StateSearch};
use crate::cluster::{FaultKind, Outcome, Scenario, ScenarioResults, SpaceTime};
use crate::encoding::Data;
use crate::fuzz::{Fuzzed, mark_inventions};
use crate::guarantees::{
    Consistency, Fuzzer, Liveness, LivenessProperties, LivenessProperty, MOST, Premise,
};
use crate::replay::Replay;
use crate::simulate::Simulation;
use pillars_core::checks::within;
use pillars_core::sim::{Rng, Trials, replicate};
use pillars_history::consistency::History;
use std::any::{Any, TypeId, type_name};
use std::marker::PhantomData;
use std::ops::Range;
use std::sync::Arc;
use std::{fmt, slice};

/// The most nodes of a system, as of a `Scenario`.
const MOST_NODES: usize = 1000;

/// The nodes of a protocol, and what they guarantee. `O` is the object that they offer their clients.
///
/// | method | what it does |
/// |---|---|
/// | [`simulate`](System::simulate), [`trace`](System::trace) | runs with latencies and faults, for charts and diagrams |
/// | [`fuzz`](System::fuzz) | searches long runs with random faults for a violated guarantee |
/// | [`model_check`](System::model_check), [`search`](System::search) | tries every interleaving up to a bound |
/// | `play`, [`replay`](System::replay) | lets you choose each step, perhaps towards a [`goal`](System::goal) |
/// | `run` | starts a real process for each node |
///
/// By default a system guarantees linearizable responses, and that it answers while a minority of each
/// role is down, under faults of every kind. It can guarantee more:
///
/// | method | guarantee |
/// |---|---|
/// | [`invariant`](System::invariant) | a condition holds after every step |
/// | [`step_invariant`](System::step_invariant) | a condition relates a node's states before and after each step |
/// | [`sometimes`](System::sometimes) | a condition holds in some run |
/// | [`eventually`](System::eventually), [`leads_to`](System::leads_to) | a condition comes to hold in every run |
/// | [`eventually_always`](System::eventually_always) | a condition comes to hold for good |
/// | [`at_end`](System::at_end) | a condition holds when nothing more can happen |
/// | [`answers_every_call`](System::answers_every_call) | calls in flight complete |
/// | [`keeps_updates`](System::keeps_updates) | no acknowledged update is lost |
/// | [`survives_partial_partitions`](System::survives_partial_partitions) | there is progress while some links of one node are cut |
///
/// [`without`](System::without) rules out a kind of fault, [`at_most_down`](System::at_most_down)
/// limits the crashes, [`clock_skew`](System::clock_skew) bounds the clocks, and
/// [`liveness`](System::liveness) says under which faults progress is due.
///
/// ```
/// # use pillars_protocol::data;
/// # use pillars_protocol::tools::actor::*;
/// data! { struct Member { leads: bool } }
/// impl Actor for Member {
///     type Object = NoClients;
///     type Message = ();
///     fn on_start(&mut self, cx: &mut Context<Self>) { cx.set_timer((), 100.0..200.0) }
///     fn on_message(&mut self, from: usize, _: (), cx: &mut Context<Self>) {
///         self.leads = from == cx.node(); // whoever times out leads, and tells the others
///         if self.leads { cx.broadcast(()) } else { cx.cancel_timer(()) }
///     }
/// }
/// let system = System::of(3, |_| Member { leads: false })
///     .invariant("one leader", |nodes| nodes.of::<Member>().filter(|it| it.leads).count() <= 1);
/// let found = system.model_check();
/// assert_eq!(found.counterexample().unwrap().steps().len(), 2); // two nodes time out
/// ```
pub struct System<O> {
    pub(crate) design: Arc<Design>,
    /// Whether simulations make the calls that the design lists. The usual calls are only listed for the checkers.
    pub(crate) lists_calls: bool,
    of: PhantomData<fn() -> O>,
}

impl<O> Clone for System<O> {
    fn clone(&self) -> Self {
        Self { design: self.design.clone(), ..*self }
    }
}

/// Written with the number of nodes in each role: "System of 1 × coordinator, 2 × shard".
impl<O> fmt::Debug for System<O> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let roles =
            self.design.roles.0.iter().map(|(role, nodes)| format!("{} × {role}", nodes.len()));
        write!(f, "System of {}", roles.collect::<Vec<_>>().join(", "))
    }
}

impl<O> System<O> {
    /// The name of each role, and the numbers of its nodes.
    pub fn roles(&self) -> &[(String, Range<usize>)] {
        &self.design.roles.0
    }

    /// The names of the invariants.
    pub fn invariants(&self) -> Vec<&'static str> {
        self.design.invariants.iter().map(|(name, _)| *name).collect()
    }
}

impl<O: Service> Default for System<O> {
    fn default() -> Self {
        Self::new()
    }
}

impl<O: Service> System<O> {
    /// A system without nodes. Add them with [`System::role`].
    #[inline(never)]
    pub fn new() -> Self {
        let strongest = if O::MAY_ABORT {
            Consistency::StrictlySerializable
        } else {
            Consistency::Linearizable
        };
        let design = Design {
            roles: Arc::default(),
            makes: vec![],
            message: None,
            variants: &[],
            object: Arc::new(Typed::<O>(PhantomData)),
            invariants: vec![],
            meanings: vec![],
            step_invariants: vec![],
            properties: LivenessProperties::default(),
            goal: None,
            explanation: None,
            answers_every_call: false,
            states_liveness: false,
            monitor: Monitor::default(),
            menu: None,
            fuzzer: Fuzzer::new().consistency(strongest),
            policy: Policy::default(),
        };
        Self { design: Arc::new(design), lists_calls: false, of: PhantomData }
    }

    /// A system of `nodes` actors that all have the same role. `actor(k)` makes the initial state of
    /// node k.
    ///
    /// The library's stores are actors too: `Abd`, `Dynamo`, `LastWriterWins`, `MultiPaxos`, `Raft` and others.
    ///
    /// ```
    /// # use pillars_core::sim::Trials;
    /// # use pillars_stores::*;
    /// # use pillars_protocol::tools::{actor::*, cluster::*};
    /// let crash = Scenario::nodes(3).crash(0, 300.0..700.0);
    /// let results = System::of(3, Abd::new).simulate(&crash, Trials::runs(10));
    /// assert_eq!(results.linearizable().mean, 1.0);
    /// ```
    ///
    /// # Panics
    /// If there are no nodes, or more than 1,000.
    #[track_caller]
    pub fn of<A: Actor<Object = O>>(
        nodes: usize,
        actor: impl Fn(usize) -> A + Send + Sync + 'static,
    ) -> Self {
        Self::new().role(NODE, nodes, actor)
    }

    /// Adds `nodes` actors in a role such as "shard". `actor(k)` makes the initial state of node k.
    /// Nodes are numbered from 0 through all roles, and clients call the nodes of the first role.
    ///
    /// # Panics
    /// If there are no nodes or more than 1,000, if the name is taken, or if an earlier role has
    /// another type of message.
    #[track_caller]
    pub fn role<A: Actor<Object = O>>(
        mut self,
        name: &str,
        nodes: usize,
        actor: impl Fn(usize) -> A + Send + Sync + 'static,
    ) -> Self {
        let design = Arc::make_mut(&mut self.design);
        let make: Make = Arc::new(move |node| program_of(actor(node)));
        add_role(design, name, nodes, make, &MessageType::of::<A::Message>());
        design.monitor.add(A::properties());
        self
    }

    /// Sets the calls among which simulations, the fuzzer, the model checker and the player choose.
    /// `calls(n)` lists them for the request with the number n, which makes a good unique value. A verdict
    /// names the kinds that they omit. By default the checkers make every kind of call, and the player
    /// offers a few changes and reads.
    ///
    /// In a simulation, a client chooses one of the listed reads with the probability `Scenario::reads`,
    /// and otherwise one of the listed changes. If the list has only one of the two, the client chooses from
    /// that, and if it is empty, the client sends nothing. There are final reads only if reads are listed.
    ///
    /// The checkers begin with the *usual* calls, which a simulation makes by default. If these violate no
    /// guarantee, a smaller check with *varied* calls follows. For the model checker, that check consists
    /// of 40 runs of twelve calls without faults, and a search. The bounds in the first sentence of its
    /// verdict are those of the usual calls, and a further sentence gives those of the other kinds.
    ///
    /// | object | usual calls | varied calls |
    /// |---|---|---|
    /// | register, key-value store | read; write of rising values | also compare-and-set; values in no order |
    /// | set | read; add of new elements | also remove and contains, on three elements |
    /// | counter | read; add 1 | the amounts 1, 2, 3 and 5 |
    /// | queue, consensus, transactions | rising values | values in no order |
    /// | your own | `Workload::next` | `Workload::varied` |
    ///
    /// A `todo!()`, a wrong response or a missing response fails the check. If your protocol does not offer
    /// compare-and-set, remove or contains, either respond to them with `cx.refuse`, or list the calls
    /// here. To try subtractions from a counter, you must list them too. A board and the search for a goal
    /// use only the usual or the listed calls.
    #[must_use]
    pub fn calls(mut self, calls: impl Fn(usize) -> Vec<O::Call> + Send + Sync + 'static) -> Self {
        let menu = move |number| calls(number).into_iter().map(Value::new).collect();
        Arc::make_mut(&mut self.design).menu = Some(Arc::new(menu));
        Self { lists_calls: true, ..self }
    }

    /// Restricts the checkers and the player to the [`calls`](System::calls) that a simulation makes by
    /// default, on one key: for a set, adding a new element and reading all.
    pub fn usual_calls(self) -> Self {
        let listed = self.calls(|number| {
            let random = &mut Rng::new(0, number as u64, "calls");
            vec![O::next(number, 0.0, 1, random), O::next(number, 1.0, 1, random)]
        });
        Self { lists_calls: false, ..listed }
    }

    /// Simulates a scenario `trials.replications` times, with the seed of `trials`, and measures the
    /// runs. A run ends when it breaks an invariant. It has the scenario's faults, even those that the
    /// system rules out, but its links are FIFO if the system's are.
    ///
    /// If the system guarantees `Consistency::Eventual`, a run in which a read invents a value goes on
    /// to its end, but counts as broken: see `safe` and `broken` of the results.
    ///
    /// # Panics
    /// If the scenario has another number of nodes, or if a handler panics.
    #[track_caller]
    #[inline(never)]
    pub fn simulate(&self, scenario: &Scenario, trials: Trials) -> ScenarioResults<O> {
        let scenario = self.fitted("System::simulate", scenario).reseeded(trials.seed).packing();
        let mut runs =
            replicate(trials.replications, |number| self.simulation().run(&scenario, number));
        mark_inventions(self.design.fuzzer.consistency, &mut runs);
        ScenarioResults::of(&scenario, runs)
    }

    /// Simulates the run of a scenario that has the number `run`.
    ///
    /// # Panics
    /// If the scenario has another number of nodes, or if a handler panics.
    #[track_caller]
    #[inline(never)]
    pub fn outcome(&self, scenario: &Scenario, run: u64) -> Outcome<O> {
        let scenario = self.fitted("System::outcome", scenario);
        let mut outcome = self.simulation().run(&scenario, run);
        mark_inventions(self.design.fuzzer.consistency, slice::from_mut(&mut outcome));
        outcome
    }

    /// Simulates the run of a scenario that has the number `run`, and records it as a space-time
    /// diagram.
    ///
    /// A traced run, a replay or a counterexample at the end of a cell is shown as an animation, with the
    /// nodes, their timers and logs, the messages and the space-time diagram. `Stepper::of` gives it a
    /// title and a period. To choose what it shows, see `Actor::label`, `Actor::message_label`,
    /// `Actor::entries`, `Context::highlight` (which has no effect in a simulation) and `System::meaning`.
    ///
    /// Each colour has one meaning in animations, live views and charts of outcomes, and a word, a sign or
    /// a pattern always goes with it.
    ///
    /// | colour | meaning |
    /// |---|---|
    /// | blue | a write, the new value, a copy that is up to date |
    /// | reddish purple | a read |
    /// | amber | a stale response, a copy that is behind |
    /// | green | a correct response, a guarantee that holds |
    /// | vermilion | a wrong response, a violated guarantee, a cut link |
    /// | grey | a node that is down, a request that is refused or gets no response |
    /// | brown, violet and teal | none: they only tell roles, terms and other kinds of message apart |
    ///
    /// During a partition, each group of nodes moves to an island of its own. A link that is cut in one
    /// direction, or within a group, gets a bar instead. A node whose restart takes it back to its first
    /// state is marked "lost its memory".
    ///
    /// In a simulation, a timer's bar runs down with the time. A replay has no time, so the bar runs down
    /// to the step in which the timer fires, and stays pale if the timer never fires. The diagram gives
    /// each step one row, whatever its duration.
    ///
    /// A counterexample opens at the state that violates the guarantee. Below that state, the steps that
    /// led there are listed backwards, and the diagram folds the other steps. The list starts from the
    /// failing step, the last changes of each node, the faults, the last response, the commitment of an
    /// entry that some node lacks, and the calls if a response is wrong or missing. It follows each of
    /// these back along its messages to a timer or a call. This selection is a guide to reading, and does
    /// not prove that the other steps are irrelevant. `Replay::schedule` has all the steps.
    ///
    /// # Panics
    /// If the scenario has another number of nodes, or if a handler panics.
    #[track_caller]
    #[inline(never)]
    pub fn trace(&self, scenario: &Scenario, run: u64) -> (Outcome<O>, SpaceTime) {
        let scenario = self.fitted("System::trace", scenario);
        let (mut outcome, diagram) = self.simulation().trace(&scenario, run);
        mark_inventions(self.design.fuzzer.consistency, slice::from_mut(&mut outcome));
        (outcome, diagram)
    }

    pub(crate) fn simulation(&self) -> Simulation<'_, O> {
        if self.lists_calls {
            Simulation::checked(&self.design)
        } else {
            Simulation::of(&self.design)
        }
    }

    #[track_caller]
    fn fitted(&self, place: &str, scenario: &Scenario) -> Scenario {
        let (roles, nodes) = (&self.design(place).roles, scenario.setting().nodes);
        assert!(
            nodes == roles.nodes(),
            "{place}: the scenario has {nodes} nodes, but the system has {0}; use Scenario::nodes({0})",
            roles.nodes()
        );
        let scenario = scenario.clone().listing(self.lists_calls);
        scenario.check_use::<O>();
        scenario.check_disks(|| self.design.nodes().iter().all(Node::has_stable_storage));
        scenario.roles(roles.sizes()).ordered(self.design.fuzzer.is_ordered())
    }

    /// Searches hundreds of runs with random faults for violated guarantees, and shrinks a run for each.
    /// Runs and faults last in proportion to the protocol's timers. The same seed gives the same report.
    /// For more runs, set the [`effort`](System::effort).
    ///
    /// If the runs show no bug, the fuzzer takes random *walks*, which ignore time. Some walks continue
    /// from the rarest states seen so far, and in others nodes crash halfway through a broadcast. In the
    /// last walks, which are not counted among the runs, two nodes compete with their requests: many of
    /// their attempts reach only a minority, and some messages arrive late. Like the model checker, the
    /// fuzzer ends with a *narrow* search, of runs with one update, up to six timeouts, and a read.
    #[track_caller]
    #[inline(never)]
    pub fn fuzz(&self, seed: u64) -> Fuzzed {
        Fuzzed::of::<O>(self.design("System::fuzz"), seed)
    }

    /// Tries every interleaving of a few requests, crashes and timeouts, and raises these bounds for
    /// as long as a million states allow. Then it looks for deadlocks, and for loops without progress.
    /// The result says what was covered, and what never happened. To choose the bounds, use
    /// [`System::search`].
    ///
    /// Bounds that are too large for a complete search get a *coarse* one, which can find a bug but proves
    /// nothing. A complete search is short, and may never see a second leader. So the check ends with
    /// [`fuzz(1)`](System::fuzz), and gives no tick to a system that the fuzzer rejects. `ModelCheck`
    /// explains how to read the result.
    ///
    /// # Panics
    /// If a handler reads a clock.
    #[track_caller]
    pub fn model_check(&self) -> ModelCheck {
        self.search().run()
    }

    /// A search of the model checker whose bounds, pruning and goal you can set.
    #[track_caller]
    #[inline(never)]
    pub fn search(&self) -> StateSearch {
        StateSearch::new(self.design("System::search"), vec![], Some(Fuzzed::sample::<O>))
    }

    /// Takes the steps of a schedule, one on each line; [`Replay`] lists their forms.
    ///
    /// # Panics
    /// If a line is not a step.
    #[track_caller]
    pub fn replay(&self, schedule: &str) -> Replay {
        Replay::continued(self.design("System::replay"), &[], "System::replay", schedule)
    }

    /// The nodes before their first start, each with its name, for a program that runs them.
    #[track_caller]
    pub fn unstarted(&self) -> Vec<(String, Node)> {
        let design = self.design("System::run");
        let named = |node| (design.roles.name(node), design.node(node));
        (0..design.roles.nodes()).map(named).collect()
    }

    #[track_caller]
    fn design(&self, place: &str) -> &Arc<Design> {
        let has_nodes = self.design.roles.nodes() > 0;
        assert!(has_nodes, "{place}: the system has no nodes; add some with System::role");
        &self.design
    }
}

/// The name of a type of messages, and what identifies it.
struct MessageType {
    id: TypeId,
    name: &'static str,
    variants: &'static [&'static str],
}

impl MessageType {
    fn of<Message: Data + 'static>() -> Self {
        Self {
            id: TypeId::of::<Message>(),
            name: type_name::<Message>(),
            variants: Message::VARIANTS,
        }
    }
}

#[track_caller]
fn add_role(design: &mut Design, name: &str, nodes: usize, make: Make, message: &MessageType) {
    const PLACE: &str = "System::role";
    let first = design.roles.nodes();
    within(PLACE, "number of nodes", nodes, 1, MOST_NODES - first);
    assert!(
        !name.is_empty()
            && name == name.trim()
            && design.roles.0.iter().all(|(role, _)| role != name),
        "{PLACE}: each role needs a name of its own, without spaces around it, but one is {name:?}"
    );
    let (id, earlier) = *design.message.get_or_insert((message.id, message.name));
    assert!(
        id == message.id,
        "{PLACE}: all roles must have one type of message, but {name:?} has {} and an earlier role {}",
        short(message.name),
        short(earlier)
    );
    Arc::make_mut(&mut design.roles).0.push((name.to_owned(), first..first + nodes));
    design.makes.push(make);
    design.variants = message.variants;
}

/// The methods by which a system says what it promises, and what it assumes.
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
        has_room("System::sometimes", self.design.properties.sometimes.len());
        self.changed(|design| design.properties.sometimes.push((name, Arc::new(holds))))
    }

    /// Guarantees that a condition holds at some moment of every run whose faults end.
    ///
    /// ```
    /// # use pillars_protocol::data;
    /// # use pillars_protocol::tools::{actor::*, fuzz::*};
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
            LivenessProperty { name, premise: Premise::Start, outcome: Arc::new(holds) },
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
        let property =
            LivenessProperty { name, premise: Premise::Always, outcome: Arc::new(holds) as _ };
        self.promised("System::eventually_always", property)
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
        self.promised(
            "System::leads_to",
            LivenessProperty { name, premise, outcome: Arc::new(outcome) },
        )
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
            LivenessProperty { name, premise: Premise::Rest, outcome: Arc::new(holds) },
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
    fn promised(self, place: &str, property: LivenessProperty<&'static str, Condition>) -> Self {
        has_room(place, self.design.properties.all.len());
        self.changed(|design| design.properties.all.push(property))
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

/// The goal of a game or a search: a condition on the nodes and on what their clients have seen.
impl<O: Service> System<O> {
    /// Sets a goal: a condition on the nodes and on the clients' history. The board of `play` says when
    /// the player has reached it, and [`search`](System::search) looks for a run that does. The times in
    /// the history only give the order of its events, and the condition should use them only to ask
    /// whether one operation ended before another began.
    ///
    /// A run still ends at a violated guarantee. If the goal is an anomaly, set the
    /// [`consistency`](System::consistency) to `Unchecked`.
    ///
    /// ```
    /// # use pillars_protocol::tools::actor::*;
    /// # use pillars_stores::paxos::*;
    /// let game = System::of(3, Paxos::new).goal("two clients have an answer", |_, history| {
    ///     history.operations().iter().filter(|it| it.reply().is_some()).count() == 2
    /// });
    /// assert!(game.search().requests(1).run().is_out_of_reach());
    /// assert!(game.search().requests(2).run().example().unwrap().reaches_goal());
    /// ```
    pub fn goal(
        mut self,
        name: &str,
        is_reached: impl Fn(&States, &History<O::Call, O::Reply>) -> bool + Send + Sync + 'static,
    ) -> Self {
        let is_reached = Arc::new(move |nodes: &States, ledger: &Ledger| {
            is_reached(nodes, &history::<O>(ledger))
        });
        let goal = Goal { name: name.to_owned(), is_reached, sees_history: true };
        Arc::make_mut(&mut self.design).goal = Some(goal);
        self
    }

    /// Adds a sentence to the verdict on the [`goal`](System::goal): why it is reached, what is still
    /// missing, or why it cannot be reached. The function gets the same as the goal's condition.
    #[must_use]
    pub fn explain_goal(
        mut self,
        why: impl Fn(&States, &History<O::Call, O::Reply>) -> String + Send + Sync + 'static,
    ) -> Self {
        let why = move |nodes: &States, ledger: &Ledger| why(nodes, &history::<O>(ledger));
        Arc::make_mut(&mut self.design).explanation = Some(Arc::new(why));
        self
    }
}

impl Replay {
    /// The name of the system's [`goal`](System::goal), if it has one.
    pub fn goal(&self) -> Option<&str> {
        self.design.goal.as_ref().map(|goal| goal.name.as_str())
    }

    /// Whether the system has a [`goal`](System::goal) that holds after the last step.
    pub fn reaches_goal(&self) -> bool {
        let goal = self.design.goal.as_ref();
        goal.is_some_and(|goal| (goal.is_reached)(&self.states(), &self.ledger))
    }
}
