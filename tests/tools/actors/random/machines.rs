//! Two nodes that follow a random table.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::FaultKind;
use pillars_models::tools::sim::Rng;

pub const STATES: usize = 3;

/// The kinds of message are numbered from 1.
const TIMER: usize = 0;
const KINDS: usize = 3;
const START: usize = KINDS + 1;

data! {
    pub struct Machine {
        table: u64,
        may_circle: bool,
        state: usize,
        /// Whether the last step has set the timer. Only a machine whose messages may circle tells.
        pub has_set_timer: bool,
    }
}

impl Machine {
    /// A message causes at most one other. Unless they may circle, that is of a lower kind, and the machine may also
    /// choose, and use its disk.
    fn react(&mut self, cause: usize, cx: &mut Context<Self>) {
        let row = (cx.node() * STATES + self.state) * (START + 1) + cause;
        let random = &mut Rng::new(self.table, row as u64, "table");
        let is_message = !matches!(cause, TIMER | START);
        if cause != START && random.below(3) > 0 {
            let options = if !self.may_circle && random.below(5) == 0 { 2 } else { 1 };
            let next = random.below(STATES) + if options > 1 { cx.choose(options) } else { 0 };
            if std::mem::replace(&mut self.state, next % STATES) != self.state
                && !self.may_circle
                && random.below(2) == 0
            {
                cx.rewrite([self.state]);
                cx.sync();
            }
        }
        let kinds = if is_message && !self.may_circle { cause - 1 } else { KINDS };
        if kinds > 0 && random.below(4) > 0 {
            cx.broadcast(1 + random.below(kinds));
        }
        if cause == START && random.below(3) == 0 {
            cx.broadcast(1 + random.below(kinds));
        }
        let timer = random.below(if cause == START { 2 } else { 6 });
        self.has_set_timer = self.may_circle && timer == 0;
        match timer {
            0 => cx.set_timer(TIMER, 10.0),
            1 => cx.cancel_timer(TIMER),
            _ => {}
        }
    }
}

impl Actor for Machine {
    type Object = NoClients;
    type Message = usize;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.state = cx.read().pop().unwrap_or_default();
        self.react(START, cx);
    }

    fn on_message(&mut self, _: usize, kind: usize, cx: &mut Context<Self>) {
        self.react(kind, cx);
    }
}

pub fn system(table: u64, may_circle: bool, excluded: &[FaultKind]) -> System<NoClients> {
    let system =
        System::of(2, move |_| Machine { table, may_circle, state: 0, has_set_timer: false });
    excluded.iter().fold(system, |system, kind| system.without(*kind))
}

/// The state of each node that is up.
pub type View = [Option<usize>; 2];

pub fn view(nodes: &States) -> View {
    [0, 1].map(|node| nodes.get::<Machine>(node).map(|it| it.state))
}

/// The faults without which timers wait for messages.
pub const DELAYS: [FaultKind; 3] = [FaultKind::Delay, FaultKind::Pause, FaultKind::Partition];

/// Draws the kinds of fault that a system rules out.
pub fn assumptions(random: &mut Rng) -> Vec<FaultKind> {
    use FaultKind::*;
    let groups = [&[Loss][..], &[Duplication], &[Reordering], &[Restart], &DELAYS];
    groups.into_iter().filter(|_| random.below(2) == 0).flatten().copied().collect()
}
