//! The distinct timetables of a search, by number.

use super::reactions::Reactions;
use super::tables::Memo;
use crate::actor::Timer;
use crate::replay::{Action, Occasion, Timetable, World};
use pillars_core::numbering::{Numbering, hash_of};

/// Whether the deadline of a timer is now.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Due {
    #[default]
    No,
    Perhaps,
    Certainly,
}

#[derive(Default)]
pub(super) struct Deadlines {
    all: Vec<Timetable>,
    numbering: Numbering,
    after_reaction: Memo<u32>,
    after_time: Memo<u32>,
    due: Memo<Due>,
    bytes: usize,
}

impl Deadlines {
    pub fn memory(&self) -> usize {
        self.bytes + self.after_reaction.memory() + self.after_time.memory() + self.due.memory()
    }

    fn number(&mut self, timetable: Timetable) -> u32 {
        let is_same = |it: u32| self.all[it as usize] == timetable;
        let (number, is_new) = self.numbering.number(hash_of(&timetable), is_same);
        if is_new {
            self.bytes += timetable.memory();
            self.all.push(timetable);
        }
        number
    }

    /// The timetable of a world. One that is not synchronous has kept none, so only its start is known well.
    pub fn of(&mut self, world: &World) -> u32 {
        let Some(mut timetable) = world.timetable.clone().or_else(|| Timetable::new(world.design))
        else {
            return 0;
        };
        if world.timetable.is_none() {
            for (number, node) in world.nodes.iter().enumerate() {
                let set: Vec<_> = node.timers.iter().map(|it| (it.name, it.delays)).collect();
                timetable.steps(number, Occasion::Other, &set, &node.timers);
            }
            if !world.steps.iter().all(|it| matches!(it.action, Action::Start | Action::Sync)) {
                timetable.blur();
            }
        }
        if world.is_quiet() {
            timetable.wait();
        }
        self.number(timetable)
    }

    pub fn after(&mut self, timetable: u32, reaction: u32, reactions: &Reactions) -> u32 {
        self.after_reaction.get(timetable, reaction).unwrap_or_else(|| {
            let (mut next, it) =
                (self.all[timetable as usize].clone(), &reactions.all[reaction as usize]);
            let node = &reactions.locals[it.local as usize].node;
            let occasion =
                timer_of(it.stimulus, reactions).map_or(Occasion::Other, Occasion::Timer);
            next.steps(node.number(), occasion, &it.settings, &node.timers);
            let next = self.number(next);
            self.after_reaction.insert(timetable, reaction, next)
        })
    }

    pub fn after_time(&mut self, timetable: u32) -> u32 {
        self.after_time.get(timetable, 0).unwrap_or_else(|| {
            let mut next = self.all[timetable as usize].clone();
            next.wait();
            let next = self.number(next);
            self.after_time.insert(timetable, 0, next)
        })
    }

    /// Whether the timer of a stimulus is due.
    pub fn due(&mut self, timetable: u32, stimulus: u32, reactions: &Reactions) -> Due {
        self.due.get(timetable, stimulus).unwrap_or_else(|| {
            let (it, node) =
                (&self.all[timetable as usize], reactions.stimuli[stimulus as usize].node);
            let due = match timer_of(stimulus, reactions) {
                Some(name) if it.must_fire(node, name) => Due::Certainly,
                Some(name) if it.may_fire(node, name) => Due::Perhaps,
                _ => Due::No,
            };
            self.due.insert(timetable, stimulus, due)
        })
    }

    pub fn holds_messages(&self, timetable: u32) -> bool {
        self.all[timetable as usize].holds_messages()
    }
}

/// The name of the timer that a stimulus fires, if it fires one.
fn timer_of(stimulus: u32, reactions: &Reactions) -> Option<u64> {
    match &reactions.stimuli[stimulus as usize].action {
        Action::Timer(timer) => Some(Timer::name_of(timer)),
        _ => None,
    }
}
