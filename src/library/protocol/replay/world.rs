//! A run without time, in which somebody else chooses each step: a reader, a schedule or a checker.

use super::drawing::Drawing;
use super::links::{Fate, Letter, arriving, vanishing};
use super::step::{Action, Given, Step};
use super::timetable::{Occasion, Timetable};
use crate::actor::{
    Breach, Design, Effect, Event, Ledger, Monitor, Node, Output, States, Surroundings, Timer,
    Value, checked, replayed,
};
use crate::cluster::{Auditor, FaultKind, Indexes, LogEntry, Logs, REPLACED, Request, Seen};
use crate::guarantees::Obligations;
use pillars_core::sim::Rng;
use pillars_core::watchdog::Watch;

/// The most messages of a node to itself that a step lists.
const OWN: usize = 20;

/// A call that must be answered, or one that was made after the faults were over.
#[derive(Clone)]
pub(crate) struct Call {
    pub request: Request,
    pub client: usize,
    pub node: usize,
    pub call: Value,
    pub is_new: bool,
    /// Its reply, or `Some(None)` if it was refused.
    pub answer: Option<Option<Value>>,
}

/// The numbers of the latest steps of some kinds.
#[derive(Clone, Copy, Default)]
pub(crate) struct Latest {
    /// A loss, a repetition or a crash.
    pub fault: Option<usize>,
    /// A fault, or another step that the nodes do not bring about themselves.
    pub interference: usize,
    /// A random choice, or a timer with a random delay.
    pub chance: usize,
    /// A timer that has overtaken a message or an earlier timer, although the system is synchronous.
    pub early_timer: Option<usize>,
}

/// What the handlers of a step have done and printed.
#[derive(Default)]
pub(crate) struct Traces {
    pub effects: Vec<Effect>,
    /// The messages that the node has sent to itself, and handled.
    pub own: Vec<Value>,
    pub printed: String,
}

pub(crate) struct World<'a> {
    pub design: &'a Design,
    pub nodes: Vec<Node>,
    pub letters: Vec<Letter>,
    pub ledger: Ledger,
    /// When nodes have crashed, on the scale of the ledger's history, whose times are the indexes of its entries.
    pub crashes: Vec<f64>,
    /// The steps that have happened, beginning with the start of each node.
    pub steps: Vec<Step>,
    /// The number of the latest step. The starts come before step 1.
    pub number: usize,
    /// The first violated guarantee. No step is possible after it.
    pub breach: Option<Breach>,
    pub drawing: Option<Drawing>,
    /// The traces of the latest step that had a handler, if the run is drawn.
    pub traces: Traces,
    /// The time, which advances when a timer fires, and the latest reading of each node's clock.
    pub time: f64,
    clocks: Vec<f64>,
    pub has_read_clock: bool,
    /// What is known about the deadlines of a synchronous system.
    pub timetable: Option<Timetable>,
    /// The source of the choices that a step is not given, and of random delays. Without it, the least are taken.
    pub random: Option<Rng>,
    pub monitor: Monitor,
    auditor: Auditor,
    pub obligations: Obligations<usize>,
    pub calls: Vec<Call>,
    pub are_faults_over: bool,
    /// The nodes that a partition separates from the others. Messages between the two sides wait.
    pub cut_off: Vec<usize>,
    pub latest: Latest,
    pub seen: Seen,
    /// Whether the nodes' states, and whether the clients' history, are checked after each step.
    pub judges_states: bool,
    pub judges_history: bool,
    _watch: Watch,
}

impl Design {
    /// The start of each node. It is given what its start among `steps` is given, if there is one.
    pub(crate) fn starts(&self, steps: &[Step]) -> Vec<Step> {
        let given = |node| steps.iter().find(|it| it.node == node && it.is_start()).cloned();
        let start = |node| given(node).unwrap_or_else(|| Step::new(node, Action::Start));
        (0..self.roles.nodes()).map(start).collect()
    }
}

impl<'a> World<'a> {
    pub fn unstarted(design: &'a Design, is_drawn: bool) -> Self {
        Self {
            design,
            nodes: design.nodes(),
            auditor: Auditor::new(&design.roles.sizes(), Indexes::Exact, usize::MAX),
            letters: vec![],
            ledger: Ledger::default(),
            crashes: vec![],
            steps: vec![],
            number: 0,
            breach: None,
            drawing: is_drawn.then(|| Drawing::new(&design.roles)),
            traces: Traces::default(),
            time: 0.0,
            clocks: vec![f64::NEG_INFINITY; design.roles.nodes()],
            has_read_clock: false,
            timetable: design.fuzzer.timers_wait().then(|| Timetable::new(design)).flatten(),
            random: None,
            monitor: design.monitor.clone(),
            obligations: Obligations::new(design.properties.at_start()),
            calls: vec![],
            are_faults_over: false,
            cut_off: vec![],
            latest: Latest::default(),
            seen: Seen::default(),
            judges_states: true,
            judges_history: true,
            _watch: Watch::begin(),
        }
    }

    /// Starts all nodes, as they start among `steps`.
    pub fn start(design: &'a Design, steps: &[Step], is_drawn: bool) -> Self {
        let mut world = Self::unstarted(design, is_drawn);
        for step in design.starts(steps) {
            world.take(&step);
        }
        world
    }

    /// Takes those of the steps that are possible when their turn comes.
    pub fn after(design: &'a Design, steps: &[Step], is_drawn: bool) -> Self {
        let mut world = Self::start(design, steps, is_drawn);
        for step in steps {
            world.take(step);
        }
        world
    }

    /// A copy that lists only the steps from here on.
    pub fn fork(&self) -> Self {
        Self {
            nodes: self.nodes.clone(),
            letters: self.letters.clone(),
            ledger: self.ledger.clone(),
            crashes: self.crashes.clone(),
            steps: vec![],
            breach: self.breach.clone(),
            drawing: None,
            traces: Traces::default(),
            clocks: self.clocks.clone(),
            timetable: self.timetable.clone(),
            random: self.random.clone(),
            monitor: self.monitor.clone(),
            auditor: self.auditor.clone(),
            obligations: self.obligations.clone(),
            calls: self.calls.clone(),
            cut_off: self.cut_off.clone(),
            _watch: Watch::begin(),
            ..*self
        }
    }

    pub fn states(&self) -> States<'_> {
        States::new(&self.nodes, self.ledger.answered)
    }

    /// The messages that are in flight to nodes that are up, the oldest first.
    pub fn deliverable(&self) -> impl Iterator<Item = &Letter> {
        self.letters.iter().filter(|it| it.is_in_flight() && self.nodes[it.to].is_up)
    }

    /// Whether no message can arrive and no sync is in progress, so that time passes.
    pub fn is_quiet(&self) -> bool {
        self.nodes.iter().all(|node| !node.is_syncing) && self.deliverable().next().is_none()
    }

    /// Takes a step. Returns whether it was possible.
    pub fn take(&mut self, step: &Step) -> bool {
        let letter = self.letter(step);
        if !self.allows_with(step, letter) {
            return false;
        }
        let mut step = step.clone();
        if let Some(letter) = letter.map(|at| &self.letters[at]) {
            (step.sent_in, step.is_repeat) = (Some(letter.sent_in), !letter.is_in_flight());
        }
        self.number += usize::from(!step.is_start());
        if let Action::Crash { loses } = &mut step.action {
            *loses = self.nodes[step.node].disk.unsynced.len().min(*loses);
            let logs = Audited(self.design, &self.nodes);
            self.auditor.crashes(step.node, &logs, self.number as f64);
        }
        if let Action::End(ending) = step.action
            && let Some((node, breach)) = self.unpaid_at(ending)
        {
            (step.node, self.breach) = (node, Some(breach));
        }
        if let Some(drawing) = &mut self.drawing {
            drawing.begins(self.design, &step, letter);
        }
        let (node, entries) = (step.node, self.ledger.entries.len());
        self.prepare(&step, letter);
        if let Some(event) = step.event() {
            self.handle(&mut step, &event);
        }
        self.steps.push(step);
        if self.design.fuzzer.timers_wait() && self.has_started() && self.is_quiet() {
            self.let_time_pass();
        }
        if self.breach.is_none() {
            self.breach = self.judge(node, self.ledger.entries.len() > entries);
        }
        if let Some(drawing) = &mut self.drawing {
            drawing.ends(node, &self.nodes[node], self.breach.as_ref().map(|(name, _)| *name));
        }
        true
    }

    fn has_started(&self) -> bool {
        self.number > 0 || self.steps.len() >= self.nodes.len()
    }

    pub fn allows(&self, step: &Step) -> bool {
        self.allows_with(step, self.letter(step))
    }

    fn allows_with(&self, step: &Step, letter: Option<usize>) -> bool {
        let (node, letter) = (&self.nodes[step.node], letter.map(|at| &self.letters[at]));
        let may = |kind| self.design.fuzzer.allows(kind);
        let may_fail = !self.are_faults_over;
        self.breach.is_none()
            && match &step.action {
                Action::Start => self.number == 0 && step.node == self.steps.len(),
                Action::Request { request, .. } => {
                    let is_new = self.ledger.requests().all(|(other, _)| other != *request);
                    node.is_up && is_new && step.node < self.design.roles.serving()
                }
                Action::Receive { .. } => {
                    let may_arrive = |it: &Letter| may_fail || it.is_in_flight();
                    node.is_up && letter.is_some_and(|it| may_arrive(it) && self.is_linked(it))
                }
                Action::Lose { .. } => {
                    letter.is_some_and(Letter::can_be_lost) && (may_fail || !node.is_up)
                }
                Action::Timer(timer) => node.timer(Timer::name_of(timer)).is_some(),
                Action::Sync => node.is_syncing,
                Action::Crash { .. } => {
                    let down = self.nodes.iter().filter(|it| !it.is_up).count();
                    node.is_up
                        && may(FaultKind::Crash)
                        && may_fail
                        && self.design.may_crash_beside(down)
                }
                Action::Restart { .. } => {
                    let is_spared = self.design.policy.spared.contains(&step.node);
                    !node.is_up && may(FaultKind::Restart) && !is_spared
                }
                Action::Cut(nodes) => nodes.is_empty() || may(FaultKind::Partition) && may_fail,
                Action::Wait(_) | Action::Stabilize => true,
                Action::End(ending) => self.can_end(*ending),
            }
    }

    /// Does the part of a step that happens outside the node.
    fn prepare(&mut self, step: &Step, letter: Option<usize>) {
        let node = step.node;
        if matches!(step.action, Action::Request { .. } | Action::Restart { .. }) {
            self.allow_for_losses();
        }
        match (&step.action, letter) {
            (Action::Request { client, request, call }, _) => {
                self.ledger.invoke(*client, *request, node, call.clone());
                self.latest.interference = self.number;
                let (is_new, call) = (self.are_faults_over, call.clone());
                if is_new || self.design.answers_every_call {
                    let (request, client) = (*request, *client);
                    self.calls.push(Call { request, client, node, call, is_new, answer: None });
                }
            }
            (Action::Receive { .. }, Some(letter)) => self.receive(letter),
            (Action::Lose { .. }, Some(letter)) => self.lose(letter),
            (Action::Timer(timer), _) => self.fire(node, Timer::name_of(timer)),
            (Action::Crash { loses }, _) => {
                self.nodes[node].crash(*loses);
                self.crashes.push(self.ledger.entries.len() as f64 - 0.5);
                self.calls.retain(|it| it.node != node);
                self.sever(node);
                self.note_fault();
            }
            (Action::Restart { lost_disk }, _) => {
                if *lost_disk {
                    self.nodes[node].lose_disk();
                }
                self.latest.interference = self.number;
            }
            (Action::Wait(time), _) => self.time += time,
            (Action::Cut(nodes), _) => {
                self.cut_off.clone_from(nodes);
                self.note_fault();
            }
            (Action::Stabilize, _) => (self.are_faults_over, self.cut_off) = (true, vec![]),
            _ => {}
        }
    }

    pub fn surroundings(&self, step: &Step) -> Surroundings {
        let now = step.given.now.unwrap_or(self.time).max(self.clocks[step.node]);
        let (wall, script) = (step.given.wall.unwrap_or(now), step.given.choices.clone());
        Surroundings { now, wall, script, step: self.number, ..Surroundings::default() }
    }

    fn handle(&mut self, step: &mut Step, event: &Event) {
        let (from, mut around, mut outputs) = (step.node, self.surroundings(step), vec![]);
        around.random = self.random.take();
        let handled = self.run_handlers(from, event, &mut around, &mut outputs);
        let node = &mut self.nodes[from];
        if handled.is_ok() {
            node.release(&mut outputs);
        }
        if let Some(timetable) = &mut self.timetable {
            let occasion = match event {
                Event::Timer(name) => Occasion::Timer(*name),
                _ if step.is_start() => Occasion::FirstStart,
                _ => Occasion::Other,
            };
            timetable.steps(from, occasion, &node.settings(&outputs), &node.timers);
        }
        let used = Given::used(&around);
        self.has_read_clock |= used.now.or(used.wall).is_some();
        self.clocks[from] = used.now.unwrap_or(self.clocks[from]);
        self.time = self.time.max(around.now);
        self.seen |= around.seen;
        if around.chosen.iter().any(|(_, options)| *options != 1) {
            self.latest.chance = self.number;
        }
        // After random delays, a replay would not find the same time by itself.
        self.random = around.random;
        match self.random {
            Some(_) => step.given = used,
            None => step.given.choices = used.choices,
        }
        if let Err((property, text)) = handled {
            let what = format!("in the step “{}”: {text}", step.text(self.design));
            return self.breach = Some((property, what));
        }
        for output in outputs {
            let client = match &output {
                Output::Send(to, message) => {
                    let is_down = self.has_started() && !self.nodes[*to].is_up;
                    let may_vanish = is_down || self.design.fuzzer.allows(FaultKind::Loss);
                    self.letters.push(Letter::new((from, *to), message, self.number, may_vanish));
                    None
                }
                Output::Reply(request, reply) => self.answer(*request, Some(reply.clone())),
                Output::Refuse(request) => self.answer(*request, None),
                Output::Timer(..) | Output::Sync => None,
            };
            if let Some(drawing) = &mut self.drawing {
                drawing.output(self.design, &self.nodes[from], &output, client);
            }
        }
    }

    /// Runs the handler of an event and those of the node's messages to itself, and judges the states between them.
    fn run_handlers(
        &mut self,
        from: usize,
        event: &Event,
        around: &mut Surroundings,
        outputs: &mut Vec<Output>,
    ) -> Result<(), Breach> {
        let (design, is_drawn) = (self.design, self.drawing.is_some());
        let (held, mut traces) = (self.nodes[from].held.len(), Traces::default());
        let mut before = design.before_step(&self.nodes[from], event);
        let (mut first, mut is_between) = (Some(event.clone()), false);

        let handled = loop {
            let node = &mut self.nodes[from];
            let handler = || match first.take() {
                Some(event) => node.begin(event, around, outputs),
                None => node.go_on(around, outputs),
            };
            let (handled, printed) =
                if is_drawn { replayed(handler) } else { (checked(handler), String::new()) };
            traces.printed += &printed;

            let node = &self.nodes[from];
            if self.breach.is_none() {
                self.breach = before.and_then(|before| design.broken_step(&*before, node));
            }
            let Some(message) = around.own.front().filter(|_| handled.is_ok()) else {
                break handled;
            };
            traces.own.extend((is_drawn && traces.own.len() < OWN).then(|| message.clone()));
            before = design.before_own(node);
            if self.breach.is_none() && self.judges_states {
                let states = States::new(&self.nodes, self.ledger.answered);
                let has_started = self.number > 0 || from + 1 == self.nodes.len();
                self.breach =
                    design.broken_before((from, message), &states, &mut self.monitor, has_started);
                is_between = self.breach.is_some();
            }
        };

        // If the violation lasts, the message to itself is beside the point.
        if is_between && handled.is_ok() && self.number > 0 {
            let lasting = design.broken_invariant(&States::new(&self.nodes, self.ledger.answered));
            let name = self.breach.as_ref().map(|(name, _)| *name);
            self.breach = lasting.filter(|it| Some(it.0) == name).or(self.breach.take());
        }
        if is_drawn {
            let effects = self.nodes[from].held.range(held..).cloned().collect();
            self.traces = Traces { effects, ..traces };
        }
        handled
    }

    /// Records a reply, or a refusal for `None`. Returns the client, if one waits for it.
    fn answer(&mut self, request: Request, reply: Option<Value>) -> Option<usize> {
        self.calls.retain(|it| it.request != request || it.is_new);
        if let Some(call) = self.calls.iter_mut().find(|it| it.request == request) {
            call.answer.get_or_insert(reply.clone());
        }
        self.ledger.answer(request, reply)
    }

    /// The committed entry that a step of this node has replaced, if it has.
    fn audit(&mut self, node: usize) -> Option<Breach> {
        let state = &self.nodes[node];
        if state.is_up {
            let logs = Audited(self.design, &self.nodes);
            self.auditor.steps(node, state.is_syncing, &logs, self.number as f64);
        }
        self.auditor.found.take().map(|(_, what)| (REPLACED, what))
    }

    /// The promise that is broken after a step of this node, if one is.
    fn judge(&mut self, node: usize, has_new_history: bool) -> Option<Breach> {
        let (design, has_started) = (self.design, self.has_started());
        if has_started && !design.properties.is_empty() {
            self.obligations.note(design.marks(&self.states()), self.number);
        }
        if !self.judges_states {
            return None;
        }
        let has_invariants = has_started && !design.invariants.is_empty();
        let own = self.monitor.breach(node, &States::new(&self.nodes, self.ledger.answered));
        let is_due = has_new_history && self.judges_history;
        own.or_else(|| self.audit(node))
            .or_else(|| has_invariants.then(|| design.broken_invariant(&self.states()))?)
            .or_else(|| is_due.then(|| design.inconsistency(&self.ledger))?)
    }
}

struct Audited<'a>(&'a Design, &'a [Node]);

impl Logs for Audited<'_> {
    fn log(&self, node: usize) -> (usize, Vec<LogEntry>) {
        self.1[node].program.log()
    }

    fn name(&self, node: usize) -> String {
        self.0.roles.name(node)
    }

    fn moment(&self, step: f64) -> String {
        format!("step {step}")
    }
}

/// What happens to messages and timers in a run without time, between the steps of the nodes.
impl World<'_> {
    /// Whether the sender and the receiver of a message are on the same side of the partition.
    pub fn is_linked(&self, letter: &Letter) -> bool {
        self.cut_off.contains(&letter.from) == self.cut_off.contains(&letter.to)
    }

    /// The index of the message that a step is about.
    pub fn letter(&self, step: &Step) -> Option<usize> {
        let (from, to, message) = step.letter()?;
        let assumed = &self.design.fuzzer;
        if matches!(step.action, Action::Receive { .. }) {
            return arriving(&self.letters, (from, to), message, assumed);
        }
        let is_cut_off =
            !assumed.allows(FaultKind::Loss) && !self.nodes[from].is_up && self.nodes[to].is_up;
        vanishing(&self.letters, (from, to), message, is_cut_off)
    }

    pub fn note_fault(&mut self) {
        (self.latest.fault, self.latest.interference) = (Some(self.number), self.number);
    }

    /// Lets the messages from and to a node that has crashed be lost, and forgets its timers.
    pub fn sever(&mut self, node: usize) {
        for letter in &mut self.letters {
            letter.may_vanish |= letter.to == node;
            if letter.from == node {
                letter.orphaned_in.get_or_insert(self.number);
            }
        }
        self.timetable.iter_mut().for_each(|it| it.steps(node, Occasion::Other, &[], &[]));
    }

    /// On a reliable FIFO link, a crash that costs a message also costs those that its node sent after it.
    pub fn lose(&mut self, letter: usize) {
        let Letter { from, to, may_vanish, orphaned_in, .. } = self.letters[letter];
        self.letters[letter].fate = Fate::Lost;
        if !may_vanish && self.design.fuzzer.is_ordered() {
            let later = self.letters[letter..].iter_mut().filter(|it| it.is_in_flight());
            let same =
                later.filter(|it| (it.from, it.to, it.orphaned_in) == (from, to, orphaned_in));
            same.for_each(|it| it.fate = Fate::Lost);
        }
        if self.nodes[to].is_up {
            self.note_fault();
        }
    }

    pub fn receive(&mut self, letter: usize) {
        let Letter { from, to, fate, is_overdue, .. } = self.letters[letter];
        if fate == Fate::Received {
            self.note_fault();
        }
        if is_overdue {
            self.latest.early_timer = Some(self.number);
        }
        for earlier in 0..if self.design.fuzzer.is_ordered() { letter } else { 0 } {
            let it = &self.letters[earlier];
            if (it.from, it.to) == (from, to) && it.is_in_flight() {
                self.lose(earlier);
            }
        }
        self.letters[letter].fate = Fate::Received;
    }

    pub fn let_time_pass(&mut self) {
        self.nodes.iter_mut().for_each(Node::let_time_pass);
        self.timetable.iter_mut().for_each(Timetable::wait);
    }

    /// A schedule need not list its losses, so time may have passed if all messages in flight can have been lost.
    pub fn allow_for_losses(&mut self) {
        if self.timetable.is_some() && self.deliverable().all(Letter::can_be_lost) {
            self.timetable.iter_mut().for_each(Timetable::wait);
        }
    }

    /// Whether a timer that is set can fire without overtaking a message or an earlier timer, or is free to overtake them.
    pub fn is_on_time(&self, node: usize, name: u64) -> bool {
        let has_waited = self.nodes[node].timer(name).is_some_and(|it| it.has_waited);
        !self.design.fuzzer.timers_wait()
            || has_waited && self.timetable.as_ref().is_none_or(|it| it.may_fire(node, name))
    }

    /// Whether messages wait for the rest of the timers that begin a round.
    pub fn holds_messages(&self) -> bool {
        self.timetable.as_ref().is_some_and(Timetable::holds_messages)
    }

    /// Lets the time come at which a timer fires. If timers wait for messages, those in flight must have been lost.
    pub fn fire(&mut self, node: usize, name: u64) {
        let Some(timer) = self.nodes[node].timer(name) else { return };
        self.time = self.time.max(timer.deadline);
        if timer.is_random() {
            self.latest.chance = self.number;
        }
        if self.is_on_time(node, name) {
            return;
        }
        let mut is_early = false;
        for letter in self.letters.iter_mut().filter(|it| it.is_in_flight()) {
            letter.is_overdue = true;
            is_early |= !letter.can_be_lost();
        }
        self.let_time_pass();
        if is_early || !self.is_on_time(node, name) {
            self.latest.early_timer = Some(self.number);
        }
    }
}
