//! What one node can do. Each handler runs once for each distinct pair of a node's state and a stimulus; after that the
//! search works with numbers alone, however slow the reader's code is.

use super::network::Network;
use super::tables::{Memo, Slices, Span};
use crate::actor::{
    Breach, Change, Design, Disk, Effect, Event, Node, Output, Surroundings, Timer, TimerSetting,
    Value, checked,
};
use crate::cluster::{RETURNS, Request, Seen};
use crate::encoding::Data;
use crate::replay::{Action, Given, Step};

/// The most ways in which one handler may choose.
const CHOICES: usize = 10_000;

/// The most states within one reaction.
const PASSES: usize = 1_000;

pub(super) const READS_CLOCK: &str =
    "a node reads a clock, but a search has no time; use timers instead, or fuzz the system";

/// A state of one node. It waits for a sync only if a handler runs at the end of that sync.
pub(super) struct Local {
    pub node: Node,
    /// Whether the node may still crash. Otherwise its disk does not matter, and is kept empty.
    may_crash: bool,
    /// The number of its memory, which is all that an invariant can see.
    pub memory: u32,
    /// The stimuli of its timers.
    pub timers: Vec<u32>,
    /// The stimulus that ends its sync.
    pub sync: Option<u32>,
}

/// One way in which a node reacts to a stimulus, up to its next [`Local`] state.
#[derive(Clone, Default)]
pub(super) struct Reaction {
    pub stimulus: u32,
    pub local: u32,
    /// The states between its handlers, if a guarantee could tell.
    pub passes: Vec<u32>,
    /// The stimuli that its messages are for their receivers.
    pub sends: Vec<u32>,
    /// Its replies, and its refusals as `None`.
    pub answers: Vec<(Request, Option<Value>)>,
    /// The stimuli of the timers that it sets, and their delays in the same order.
    pub timers: Vec<u32>,
    pub settings: Vec<TimerSetting>,
    pub crashes: u32,
    /// Whether taking it violates a guarantee.
    pub fails: bool,
    /// Whether it is one of several that chance chooses among, or is that to a timer with a random delay.
    pub is_random: bool,
    pub seen: Seen,
    pub steps: Vec<Step>,
}

/// Why the search cannot go on.
pub(super) enum Failure {
    /// A handler fails in the last of these steps.
    Handler(Vec<Step>),
    /// The protocol cannot be model checked, for this reason.
    Unsuitable(String),
}

pub(super) struct Reactions<'a> {
    design: &'a Design,
    network: Network,
    local_keys: Slices<u8>,
    memory_keys: Slices<u8>,
    pub locals: Vec<Local>,
    stimulus_keys: Slices<u8>,
    /// The steps with which reactions begin.
    pub stimuli: Vec<Step>,
    pub all: Vec<Reaction>,
    memo: Memo<Span>,
    pub failure: Option<Failure>,
    /// Whether an actor has shown a log.
    pub has_logs: bool,
    /// The kinds of message and timer in the reactions that have happened.
    pub seen: Seen,
    /// An estimate of the bytes that nodes and reactions take.
    bytes: usize,
}

impl<'a> Reactions<'a> {
    pub fn new(design: &'a Design, network: Network) -> Self {
        Self {
            design,
            network,
            local_keys: Slices::default(),
            memory_keys: Slices::default(),
            locals: vec![],
            stimulus_keys: Slices::default(),
            stimuli: vec![],
            all: vec![],
            memo: Memo::default(),
            failure: None,
            has_logs: false,
            seen: Seen::default(),
            bytes: 0,
        }
    }

    pub fn memory(&self) -> usize {
        let keys = [&self.local_keys, &self.memory_keys, &self.stimulus_keys];
        self.bytes + self.memo.memory() + keys.iter().map(|it| it.memory()).sum::<usize>()
    }

    /// The number of a node's state.
    pub fn local(&mut self, mut node: Node, may_crash: bool) -> u32 {
        if !self.network.restarts || !may_crash && node.is_up {
            node.disk = Disk::default();
        }
        let mut key = vec![u8::from(node.is_up)];
        node.program.encode(&mut key);
        let memory = key.len();
        node.encode(&mut key);
        may_crash.write(&mut key);
        if self.network.has_rounds {
            let waited = node.timers.iter().filter(|timer| timer.has_waited);
            let mut waited: Vec<u64> = waited.map(|timer| timer.name).collect();
            waited.sort_unstable();
            waited.write(&mut key);
        }
        node.disk.encode(&mut key);
        let (number, is_new) = self.local_keys.number(&key[memory..]);
        if is_new {
            self.bytes += 1024 + 2 * key.len();
            let memory = self.memory_keys.number(&key[..memory]).0;
            self.has_logs = self.has_logs || !node.program.log().1.is_empty();
            let timer = |it: &Timer| self.stimulus(node.number(), Action::Timer(it.value.clone()));
            let timers = node.timers.iter().map(timer).collect();
            let sync = node.awaits_sync().then(|| self.stimulus(node.number(), Action::Sync));
            self.locals.push(Local { node, may_crash, memory, timers, sync });
        }
        number
    }

    /// The same state of a node that will not crash any more.
    pub fn without_disk(&mut self, local: u32) -> u32 {
        self.local(self.locals[local as usize].node.clone(), false)
    }

    /// The same state of a node after time has passed.
    pub fn after_time(&mut self, local: u32) -> u32 {
        let mut node = self.locals[local as usize].node.clone();
        node.let_time_pass();
        self.local(node, self.may_crash(local))
    }

    /// Takes note that a search has taken a reaction to a timer. Those to messages and requests are found only if they happen.
    #[inline]
    pub fn happens(&mut self, reaction: u32) {
        self.seen |= self.all[reaction as usize].seen;
    }

    /// Whether the request of a stimulus must still be answered after a reaction.
    pub fn leaves_open(&self, call: u32, reaction: &Reaction) -> bool {
        let Step { node, action: Action::Request { request, .. }, .. } =
            &self.stimuli[call as usize]
        else {
            return false;
        };
        let has_crashed = reaction.crashes > 0 && reaction.steps[0].node == *node;
        !has_crashed && reaction.answers.iter().all(|(answered, _)| answered != request)
    }

    pub fn may_crash(&self, local: u32) -> bool {
        self.locals[local as usize].may_crash
    }

    /// The number of a stimulus.
    pub fn stimulus(&mut self, node: usize, action: Action) -> u32 {
        let mut key = vec![];
        let (kind, numbers, value) = match &action {
            Action::Receive { from, message } => (0, (*from, 0), Some(message)),
            Action::Request { client, request, call } => {
                (1, (*client, request.number()), Some(call))
            }
            Action::Timer(timer) => (2, (0, 0), Some(timer)),
            Action::Start => (3, (0, 0), None),
            Action::Restart { .. } => (4, (0, 0), None),
            Action::Lose { from, message } => (6, (*from, 0), Some(message)),
            Action::Sync => (7, (0, 0), None),
            _ => (5_u8, (0, 0), None),
        };
        (node, kind, numbers).write(&mut key);
        value.inspect(|value| value.encode(&mut key));
        let (number, is_new) = self.stimulus_keys.number(&key);
        if is_new {
            self.bytes += 256 + 2 * key.len();
            self.stimuli.push(Step::new(node, action));
        }
        number
    }

    /// The indices of all reactions of a node's state to a stimulus. There are no new ones after a failure.
    #[inline]
    pub fn of(&mut self, local: u32, stimulus: u32) -> Span {
        self.memo.get(local, stimulus).unwrap_or_else(|| self.find(local, stimulus))
    }

    #[cold]
    fn find(&mut self, local: u32, stimulus: u32) -> Span {
        pillars_core::interrupt::tick();
        let Local { node, may_crash, .. } = &self.locals[local as usize];
        let (node, step) = (node.clone(), self.stimuli[stimulus as usize].clone());
        let mut branches = Branches { number: step.node, may_crash: *may_crash, found: vec![] };
        let timer = match &step.action {
            Action::Timer(timer) => node.timer(Timer::name_of(timer)),
            _ => None,
        };
        let is_random = timer.is_some_and(Timer::is_random);
        let start = Reaction { stimulus, local, is_random, ..Reaction::default() };
        match step.action {
            _ if self.failure.is_some() => {}
            Action::Crash { .. } => self.crash(&node, &start, &mut branches),
            Action::Lose { .. } => branches.found.push(Reaction { steps: vec![step], ..start }),
            _ => self.handle(&node, step, &start, &mut branches),
        }
        for reaction in branches.found.iter().filter(|it| timer.is_none() && it.crashes == 0) {
            self.seen |= reaction.seen;
        }
        self.bytes += branches.found.iter().map(|it| 160 + 128 * it.steps.len()).sum::<usize>();
        let span = Span::of(&mut self.all, branches.found);
        self.memo.insert(local, stimulus, span)
    }

    /// Runs the handler of a step in every way in which it can choose.
    fn handle(&mut self, before: &Node, step: Step, so_far: &Reaction, branches: &mut Branches) {
        let Some(event) = step.event() else { return };
        let (mut next, mut tried) = (Some(vec![]), 0);
        while let Some(script) = next.filter(|_| self.failure.is_none()) {
            let (mut node, mut reaction) = (before.clone(), so_far.clone());
            let mut around = Surroundings { script, ..Surroundings::default() };
            let mut outputs = vec![];
            let handled =
                self.run_handlers(&mut node, &event, &mut around, &mut outputs, &mut reaction);
            reaction.seen |= around.seen;
            reaction.is_random |= around.chosen.iter().any(|(_, options)| *options > 1);
            if self.network.has_rounds {
                reaction.settings = node.settings(&outputs);
                let timers = reaction.settings.iter().filter_map(|(name, _)| node.timer(*name));
                let stimulus =
                    |it: &Timer| self.stimulus(step.node, Action::Timer(it.value.clone()));
                reaction.timers = timers.map(stimulus).collect();
            }
            let given = Given { choices: around.choices(), ..Given::default() };
            reaction.steps.push(Step { given, ..step.clone() });
            tried += 1;
            let unsuitable = |why: &str| {
                Some(Failure::Unsuitable(format!(
                    "in the step “{}”, {why}",
                    step.text(self.design)
                )))
            };
            if around.has_read_now || around.has_read_wall {
                self.failure = unsuitable(READS_CLOCK);
            } else if let Err((property, _)) = handled {
                // A timer may never be due in this state. A handler that hangs is too slow to try again.
                match self.network.has_deadlines
                    && matches!(event, Event::Timer(_))
                    && property != RETURNS
                {
                    true => branches.found.push(Reaction { fails: true, ..reaction }),
                    false => self.failure = Some(Failure::Handler(reaction.steps)),
                }
            } else if reaction.passes.len() > PASSES {
                self.failure = unsuitable("the node sends itself more than 1,000 messages");
            } else if tried > CHOICES {
                self.failure = unsuitable(
                    "the node can choose in more than 10,000 ways; give set_timer a range for a \
                     random delay, or choose among fewer options",
                );
            } else {
                if branches.may_crash {
                    drop_repeated_writes(before, &mut node);
                }
                self.settle(node, reaction, branches);
            }
            next = around.next_choices();
        }
    }

    /// Runs the handler of an event and those of the node's messages to itself, and keeps the states between them.
    fn run_handlers(
        &mut self,
        node: &mut Node,
        event: &Event,
        around: &mut Surroundings,
        outputs: &mut Vec<Output>,
        reaction: &mut Reaction,
    ) -> Result<(), Breach> {
        let design = self.design;
        let mut before = design.before_step(node, event);
        checked(|| node.begin(event.clone(), around, outputs))?;
        loop {
            reaction.fails |= before.is_some_and(|it| design.broken_step(&*it, node).is_some());
            if around.own.is_empty() {
                return Ok(());
            }
            if design.watches_fields() && reaction.passes.len() <= PASSES {
                reaction.passes.push(self.local(node.clone(), false));
            }
            before = design.before_own(node);
            checked(|| node.go_on(around, outputs))?;
        }
    }

    /// Completes the syncs of a node. Before each of them, it may crash instead.
    fn settle(&mut self, mut node: Node, mut reaction: Reaction, branches: &mut Branches) {
        loop {
            let mut outputs = vec![];
            node.release(&mut outputs);
            for output in outputs {
                match output {
                    Output::Send(to, message) => {
                        let action = Action::Receive { from: branches.number, message };
                        reaction.sends.push(self.stimulus(to, action));
                    }
                    Output::Reply(request, reply) => reaction.answers.push((request, Some(reply))),
                    Output::Refuse(request) => reaction.answers.push((request, None)),
                    Output::Timer(..) | Output::Sync => {}
                }
            }
            // A node that learns when its sync ends can tell whether other steps come first, so that end is a step of its own.
            if !node.is_syncing || node.awaits_sync() {
                break;
            }
            // A node that crashes again while it recovers is followed once.
            if branches.may_crash && reaction.crashes < 2 {
                // The properties remember what the node was before it crashed.
                let mut reaction = reaction.clone();
                if !self.design.monitor.is_empty() {
                    reaction.passes.push(self.local(node.clone(), false));
                }
                self.crash(&node, &reaction, branches);
            }
            node.run(Event::Synced, &mut Surroundings::default(), &mut vec![]);
            reaction.steps.push(Step::new(branches.number, Action::Sync));
        }
        // Otherwise each repetition of a message during a sync would add an answer, and so a new state.
        if self.network.keeps {
            node.merge_held_messages();
        }
        reaction.local = self.local(node, branches.may_crash);
        branches.found.push(reaction);
    }

    /// Crashes a node with every possible loss. Unless the network is exact, it restarts at once: to the others, a node that
    /// stays down for longer looks like one whose messages are slow.
    fn crash(&mut self, before: &Node, so_far: &Reaction, branches: &mut Branches) {
        let unsynced = before.disk.unsynced.len();
        for loses in (0..=unsynced).rev() {
            let (mut node, mut reaction) = (before.clone(), so_far.clone());
            node.crash(loses);
            // A replay also has the repeated writes, so “all” is not a number.
            let loses = if loses == unsynced && loses > 0 { usize::MAX } else { loses };
            reaction.steps.push(Step::new(branches.number, Action::Crash { loses }));
            reaction.crashes += 1;
            if self.network.is_exact {
                reaction.local = self.local(node, true);
                branches.found.push(reaction);
                continue;
            }
            let restart = Step::new(branches.number, Action::Restart { lost_disk: false });
            self.handle(&node, restart, &reaction, branches);
        }
    }
}

/// The reactions of one node to one stimulus that have been found so far.
struct Branches {
    number: usize,
    may_crash: bool,
    found: Vec<Reaction>,
}

/// A node that writes the same record whenever a message is repeated would have infinitely many states. So a step's writes
/// are dropped if the disk already has those records, the memory has not changed, and the node would recover the same
/// memory with and without them.
fn drop_repeated_writes(before: &Node, after: &mut Node) {
    let is_write = |effect: &Effect| matches!(effect, Effect::Change(_));
    if !after.held.iter().any(is_write) || memory(before) != memory(after) {
        return;
    }
    let (mut without, mut with) = (before.clone(), before.clone());
    without.crash(0);
    let known: Vec<Vec<u8>> = without.disk.synced.iter().map(Value::bytes).collect();
    for effect in &after.held {
        match effect {
            Effect::Change(Change::Append(record)) if known.contains(&record.bytes()) => {
                with.disk.unsynced.push(Change::Append(record.clone()));
            }
            Effect::Change(_) | Effect::SyncThen(_) => return,
            Effect::Output(_) => {}
        }
    }
    with.crash(0);
    let [without, with] = [without, with].map(|mut node| {
        let start = || node.run(Event::Start, &mut Surroundings::default(), &mut vec![]);
        checked(start).ok().map(|()| memory(&node))
    });
    if with.is_some() && with == without {
        after.held.retain(|effect| !is_write(effect));
    }
}

fn memory(node: &Node) -> Vec<u8> {
    let mut bytes = vec![];
    node.memory(&mut bytes);
    bytes
}
