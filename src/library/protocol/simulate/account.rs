//! What a simulated run of a system owes, and what has happened in it.

use crate::actor::{Design, EVERY_CALL, Node, Output, States, Surroundings};
use crate::cluster::{Debt, Input, Request, Scenario, Seen, Timers, Watched};
use crate::guarantees::{Obligations, members};
use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::Location;

/// A timer's node, the place in the code that sets it, and the letters of its text.
type Kind = (usize, &'static Location<'static>, String);

pub(crate) struct Account<'a> {
    design: &'a Design,
    obligations: Obligations<f64>,
    /// The node and the time of each call that must still be answered.
    calls: BTreeMap<Request, (usize, f64)>,
    crashes: Vec<f64>,
    /// The time of the latest step.
    time: f64,
    /// The period in which the nodes must have settled, and the promises "for good" that were owed in it.
    settled: Range<f64>,
    relapsed: u32,
    /// If timers are measured: the first delay of each kind, so that backoff does not count, and whether it is periodic.
    delays: Option<BTreeMap<Kind, (f64, bool)>>,
    reads_clock: bool,
}

impl<'a> Account<'a> {
    pub fn new(design: &'a Design, scenario: &Scenario) -> Self {
        Self {
            design,
            obligations: Obligations::new(design.properties.at_start()),
            calls: BTreeMap::new(),
            crashes: vec![],
            time: 0.0,
            settled: scenario.settled(),
            relapsed: 0,
            delays: scenario.measures_timers.then(BTreeMap::new),
            reads_clock: false,
        }
    }

    /// Takes note of a step of the node with a number, which is in the state after it. Messages are left out of `event`.
    #[inline]
    pub fn steps(
        &mut self,
        (number, node): (usize, &Node),
        input: Input,
        outputs: &[Output],
        around: &Surroundings,
        time: f64,
    ) {
        self.time = time;
        if self.design.answers_every_call {
            if let Input::Request(request) = input {
                self.calls.insert(Request::numbered(request), (number, time));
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
            known.1 |= matches!(input, Input::Timer(fired) if fired == *name);
        }
    }

    pub fn crashes(&mut self, node: usize, time: f64) {
        self.time = time;
        self.crashes.push(time);
        self.calls.retain(|_, (at, _)| *at != node);
    }

    #[inline]
    pub fn sees(&mut self, states: &States) {
        if !self.design.properties.is_empty() {
            let before = self.obligations.owed;
            self.obligations.note(self.design.marks(states), self.time);
            if self.settled.contains(&self.time) {
                self.relapsed |=
                    (before | self.obligations.owed) & self.design.properties.for_good();
            }
        }
    }

    /// The account at the end of the run.
    pub fn closed(&self, states: &States, seen: Seen) -> Watched {
        let (properties, Obligations { owed, since, raised, sighted }) =
            (&self.design.properties, &self.obligations);
        let at_rest = properties.at_rest();
        let is_silent = self.time <= self.settled.start;
        let rests = is_silent && states.nodes.iter().all(|node| node.timers.is_empty());
        let counted = if rests { u32::MAX } else { !at_rest };
        let promised = members(owed & counted | self.relapsed).map(|at| Debt {
            property: properties.all[at].name,
            since: match 1 << at {
                it if it & at_rest != 0 => self.time,
                it if it & self.relapsed != 0 => 0.0,
                _ => since[at],
            },
            request: None,
            states: self.design.described(states),
        });
        let called = self.calls.iter().map(|(request, (_, since))| Debt {
            property: EVERY_CALL,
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
        let debts = promised.chain(called).collect();
        Watched { seen, debts, crashes: self.crashes.clone(), timers }
    }
}
