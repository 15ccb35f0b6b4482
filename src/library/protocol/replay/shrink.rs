//! Shrinks a run without time: a counterexample of the model checker, of the fuzzer or of the judge.
//!
//! A step names its message exactly. Without an early request all later indexes of a log are different, so no later step
//! is possible. Here a step stands for whatever its sender now sends in the same place (Scott and others, 2016).

use super::Replay;
use super::links::Letter;
use super::step::{Action, Step};
use super::world::World;
use crate::actor::{Design, Node, Timer};
use std::collections::{BTreeMap, BTreeSet};

/// What a step receives if the step that sent its message is gone.
#[derive(Clone, Copy, PartialEq)]
enum Substitute {
    Nothing,
    Newest,
    Oldest,
}

/// A step, and its number in the shortest run so far.
type Numbered<'a> = (usize, &'a Step);

/// Names the group of steps to which a step belongs, if it belongs to one.
type GroupOf = fn(&Step) -> Option<(usize, u64)>;

pub(crate) struct Shrinker<'a> {
    design: &'a Design,
    /// Whether a run still shows the failure. It may continue the run.
    fails: &'a dyn Fn(&mut World) -> bool,
    /// The number of steps that may still be replayed.
    effort: usize,
    starts: Vec<Step>,
    steps: Vec<Step>,
    /// So many of the first steps must stay.
    fixed: usize,
    /// Whether a timer was early in the original run. Otherwise none may be.
    has_early_timer: bool,
}

impl<'a> Shrinker<'a> {
    /// The shortest failing run that is found from these steps, or `None` if they do not fail. The first `fixed` stay, and so
    /// do the starts. The clients' history is left to `fails`.
    pub fn shrunk(
        design: &'a Design,
        steps: &[Step],
        fixed: usize,
        effort: usize,
        fails: &'a dyn Fn(&mut World) -> bool,
    ) -> Option<Vec<Step>> {
        let mut world = World::start(design, steps, false);
        world.judges_history = false;
        steps.iter().for_each(|step| _ = world.take(step));
        let (mut starts, has_early_timer) =
            (world.steps.clone(), world.latest.early_timer.is_some());
        let steps = starts.split_off(design.roles.nodes().min(starts.len()));
        let fixed = fixed.saturating_sub(starts.len());
        let shrinker = Self { design, fails, effort, starts, steps, fixed, has_early_timer };
        let mut shrinker = fails(&mut world).then_some(shrinker)?;
        shrinker.search();
        Some([shrinker.starts, shrinker.steps].concat())
    }

    fn search(&mut self) {
        loop {
            let before = self.steps.len();
            self.leave_out_idle_steps();
            let mut size = self.steps.len().div_ceil(2);
            while size > 16 {
                self.leave_out_blocks(size);
                size = (size / 2).min(self.steps.len() / 2);
            }
            self.leave_out_groups();
            self.leave_out_calls();
            [16, 8, 4, 2, 1].into_iter().for_each(|size| self.leave_out_blocks(size));
            if self.steps.len() == before {
                self.leave_out_pairs();
            }
            if self.steps.len() == before {
                return;
            }
        }
    }

    /// Tries without all steps that change neither memory nor disk, unless a step that stays receives a message from them.
    fn leave_out_idle_steps(&mut self) {
        let mut world = World::start(self.design, &self.starts, false);
        (world.judges_states, world.judges_history) = (false, false);
        let state = |node: &Node| {
            let mut bytes = vec![];
            node.encode(&mut bytes);
            (bytes, node.is_syncing, node.held.len(), node.disk.unsynced.len())
        };
        let changes = |step: &Step| {
            let before = (state(&world.nodes[step.node]), world.ledger.entries.len());
            world.take(step);
            before != (state(&world.nodes[step.node]), world.ledger.entries.len())
        };
        let mut is_needed: Vec<bool> = self.steps.iter().map(changes).collect();
        for (at, step) in self.steps.iter().enumerate().rev() {
            is_needed[at] |= at + 1 == self.steps.len() || matches!(step.action, Action::Sync);
            if let Some(sender) =
                step.sent_in.filter(|_| is_needed[at]).and_then(|it| it.checked_sub(1))
            {
                is_needed[sender] = true;
            }
        }
        self.leave_out(&|at, _| !is_needed[at]);
    }

    fn leave_out_blocks(&mut self, size: usize) {
        let mut end = self.steps.len();
        while end > 0 {
            let start = end.saturating_sub(size);
            self.leave_out(&|at, _| (start..end).contains(&at));
            end = start.min(self.steps.len());
        }
    }

    /// Tries without each node, without each link, without each timer, and without repetitions.
    fn leave_out_groups(&mut self) {
        let groups: [GroupOf; 4] = [
            |step| Some((step.node, 0)),
            |step| step.letter().map(|(from, to, _)| (from, to as u64)),
            |step| match &step.action {
                Action::Timer(timer) => Some((step.node, Timer::name_of(timer))),
                _ => None,
            },
            |step| step.is_repeat.then_some((0, 0)),
        ];
        for group_of in groups {
            for group in self.steps.iter().filter_map(group_of).collect::<BTreeSet<_>>() {
                self.leave_out(&|_, step| group_of(step) == Some(group));
            }
        }
    }

    /// Tries without the steps of a node from one of its requests to the next.
    fn leave_out_calls(&mut self) {
        for start in (0..self.steps.len()).rev() {
            let Some(Step { node, action: Action::Request { .. }, .. }) = self.steps.get(start)
            else {
                continue;
            };
            let (node, later) = (*node, &self.steps[start + 1..]);
            let is_next =
                |it: &Step| it.node == node && matches!(it.action, Action::Request { .. });
            let end = start + later.iter().position(is_next).unwrap_or(later.len());
            self.leave_out(&|at, step| step.node == node && (start..=end).contains(&at));
        }
    }

    /// Tries without two faults, timers or requests, such as a crash and its restart, or the timeouts of two elections.
    fn leave_out_pairs(&mut self) {
        let is_cause = |step: &Step| !step.has_message() && !matches!(step.action, Action::Sync);
        let causes: Vec<usize> =
            (0..self.steps.len()).filter(|at| is_cause(&self.steps[*at])).collect();
        for (place, one) in causes.iter().enumerate() {
            for other in &causes[..place] {
                if self.leave_out(&|at, _| at == *one || at == *other) {
                    return;
                }
            }
        }
    }

    /// Keeps the run without these steps if it is shorter and still fails. Returns whether it does.
    fn leave_out(&mut self, is_left_out: &dyn Fn(usize, &Step) -> bool) -> bool {
        let kept = self
            .steps
            .iter()
            .enumerate()
            .filter(|(at, step)| *at < self.fixed || !is_left_out(*at, step));
        let kept: Vec<Numbered> = kept.map(|(at, step)| (at + 1, step)).collect();
        for substitute in [Substitute::Nothing, Substitute::Newest, Substitute::Oldest] {
            if self.effort == 0 || kept.len() == self.steps.len() {
                break;
            }
            pillars_core::interrupt::tick();
            let (mut world, lacked_message) = self.follow(&kept, substitute);
            let steps = world.steps[self.starts.len().min(world.steps.len())..].to_vec();
            let is_timely = self.has_early_timer || world.latest.early_timer.is_none();
            let is_better = steps.len() < self.steps.len() && is_timely && (self.fails)(&mut world);
            self.effort = self.effort.saturating_sub(kept.len().max(world.number) + 1);
            if is_better {
                self.steps = steps;
                return true;
            }
            if !lacked_message {
                break;
            }
        }
        false
    }

    /// Takes the steps as far as they are possible. Also returns whether the message of one was not sent.
    fn follow(&self, steps: &[Numbered], substitute: Substitute) -> (World<'a>, bool) {
        let mut world = World::start(self.design, &self.starts, false);
        world.judges_history = false;
        let (mut numbers, mut lacked_message) = (BTreeMap::from([(0, 0)]), false);
        for (number, step) in steps {
            let mut step = (*step).clone();
            if let (Action::Receive { .. }, Some((from, to, message))) =
                (&step.action, step.letter())
            {
                let (link, sent_in) =
                    ((from, to), step.sent_in.and_then(|it| numbers.get(&it).copied()));
                let own = world.sent(link, message, sent_in, step.is_repeat).map(Step::receiving);
                lacked_message |= own.is_none();
                let Some(other) = own.or_else(|| world.substitute(link, substitute)) else {
                    continue;
                };
                step.action = other.action;
            }
            if world.is_orderly(&step) && world.take(&step) {
                numbers.insert(*number, world.number);
            }
        }
        (world, lacked_message)
    }
}

impl Replay {
    /// A shorter run that breaks the same promise of safety, or else this one. So many steps may be replayed to find it.
    pub(crate) fn shrunk(self, effort: usize, progress: &dyn Fn()) -> Self {
        let (design, Some(broken)) = (&*self.design, self.broken()) else { return self };
        let model = design.fuzzer.consistency;
        let fails = |world: &mut World| {
            progress();
            match &world.breach {
                Some((property, _)) => *property == broken.property,
                None if broken.property != model.safety_name() => false,
                None => matches!(design.object.admits(model, &world.ledger), Ok(false)),
            }
        };
        let short = Shrinker::shrunk(design, &self.steps, 0, effort, &fails);
        let short = short.map(|steps| Self::of(&self.design, &steps));
        short
            .filter(|it| it.broken().is_some_and(|it| it.property == broken.property))
            .unwrap_or(self)
    }
}

impl World<'_> {
    /// Checks the clients' history, which a run that is being shrunk leaves until its end.
    pub fn judge_history(&mut self) {
        self.breach = self.breach.take().or_else(|| self.design.inconsistency(&self.ledger));
    }

    /// The message that this step has sent on a link, or else one that equals the earlier message. Only a step that was a
    /// repetition may be one now, so that shrinking adds no kind of fault.
    fn sent(
        &self,
        link: (usize, usize),
        earlier: u64,
        step: Option<usize>,
        may_repeat: bool,
    ) -> Option<&Letter> {
        let on_link = || {
            self.letters
                .iter()
                .filter(|it| (it.from, it.to) == link && (may_repeat || it.is_in_flight()))
        };
        let of_step = || on_link().filter(|it| Some(it.sent_in) == step);
        let is_equal = |it: &&Letter| it.fingerprint == earlier;
        of_step().find(is_equal).or_else(|| of_step().next()).or_else(|| on_link().find(is_equal))
    }

    /// The step in which another message arrives on a link. If there is none, a sync of the sender may release one.
    fn substitute(&mut self, link: (usize, usize), which: Substitute) -> Option<Step> {
        let find = |world: &Self| {
            let mut letters =
                world.letters.iter().filter(|it| it.is_in_flight() && (it.from, it.to) == link);
            if which == Substitute::Newest { letters.next_back() } else { letters.next() }
                .map(Step::receiving)
        };
        if which == Substitute::Nothing {
            return None;
        }
        find(self).or_else(|| self.take(&Step::new(link.0, Action::Sync)).then(|| find(self))?)
    }

    /// Whether a step keeps the rules that the original run kept by its times: a client node has one call at a time, and no
    /// clock shows that a timer is early.
    fn is_orderly(&self, step: &Step) -> bool {
        match &step.action {
            Action::Request { client, .. } => {
                !self.design.policy.is_client(step.node) || !self.ledger.is_waiting(*client)
            }
            Action::Timer(timer) => {
                let timer = self.nodes[step.node].timer(Timer::name_of(timer));
                timer.zip(step.given.now).is_none_or(|(timer, now)| timer.deadline <= now + 1e-6)
            }
            _ => true,
        }
    }
}
