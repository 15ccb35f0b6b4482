//! What a simulated run of a system owes, and what has happened in it.

use super::design::Design;
use super::io::Output;
use super::node::{Event, Node};
use super::pledge::{Dues, EVERY_CALL, members};
use super::states::States;
use super::surroundings::Surroundings;
use crate::cluster::{Debt, Request, Seen, Timers, Watched};
use std::collections::BTreeMap;
use std::panic::Location;

/// A timer's node, the place in the code that sets it, and the letters of its text.
type Kind = (usize, &'static Location<'static>, String);

pub(super) struct Account<'a> {
    design: &'a Design,
    dues: Dues<f64>,
    /// The node and the time of each call that must still be answered.
    calls: BTreeMap<Request, (usize, f64)>,
    /// The time of the latest step.
    time: f64,
    /// If timers are measured: the first delay of each kind, so that backoff does not count, and whether it is periodic.
    delays: Option<BTreeMap<Kind, (f64, bool)>>,
    reads_clock: bool,
}

impl<'a> Account<'a> {
    pub fn new(design: &'a Design, measures_timers: bool) -> Self {
        let (dues, delays) = (Dues::new(&design.pledges), measures_timers.then(BTreeMap::new));
        Self { design, dues, calls: BTreeMap::new(), time: 0.0, delays, reads_clock: false }
    }

    /// Takes note of a step of the node with a number, which is in the state after it.
    #[inline]
    pub fn steps(
        &mut self,
        (number, node): (usize, &Node),
        event: &Event,
        outputs: &[Output],
        around: &Surroundings,
        time: f64,
    ) {
        self.time = time;
        if self.design.answers_every_call {
            if let Event::Request(request, _) = event {
                self.calls.insert(*request, (number, time));
            }
            for output in outputs {
                if let Output::Reply(request, _) | Output::Refuse(request) = output {
                    self.calls.remove(request);
                }
            }
        }
        let Some(delays) = &mut self.delays else { return };
        self.reads_clock |= around.has_read_now || around.has_read_wall;
        for output in outputs {
            let Output::Timer(name, _) = output else { continue };
            let Some(timer) = node.timer(*name) else { continue };
            let letters = timer.value.line().chars().filter(|it| it.is_alphabetic()).collect();
            let known =
                delays.entry((number, timer.site, letters)).or_insert((timer.delays.1, false));
            known.1 |= matches!(event, Event::Timer(fired) if fired == name);
        }
    }

    pub fn crashes(&mut self, node: usize, time: f64) {
        self.time = time;
        self.calls.retain(|_, (at, _)| *at != node);
    }

    #[inline]
    pub fn sees(&mut self, states: &States) {
        if !self.design.pledges.is_empty() {
            self.dues.note(self.design.pledges.marks(states), self.time);
        }
    }

    /// The account at the end of the run.
    pub fn closed(&self, states: &States, seen: Seen) -> Watched {
        let (pledges, Dues { owed, since, raised, sighted }) = (&self.design.pledges, &self.dues);
        let at_rest = pledges.at_rest();
        let rests = states.nodes.iter().all(|node| node.timers.is_empty());
        let counted = if rests { u32::MAX } else { !at_rest };
        let pledged = members(owed & counted).map(|at| Debt {
            promise: pledges.all[at].name,
            since: if at_rest >> at & 1 == 1 { self.time } else { since[at] },
            request: None,
            states: self.design.described(states),
        });
        let called = self.calls.iter().map(|(request, (_, since))| Debt {
            promise: EVERY_CALL,
            since: *since,
            request: Some(request.number()),
            states: String::new(),
        });
        let mut timers = Timers::default();
        timers.reads_clock = self.reads_clock;
        for (delay, is_periodic) in self.delays.iter().flat_map(BTreeMap::values) {
            timers.add(*delay, *is_periodic);
        }
        let seen = Seen { due: raised & counted, sighted: *sighted, ..seen };
        Watched { seen, debts: pledged.chain(called).collect(), timers }
    }
}
