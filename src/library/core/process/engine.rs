//! The state of one replication, and its changes. Nothing here calls the reader's code.

mod tickets;

use super::filming::Filming;
use super::measures::{Flow, Named, Tally, TimeAverage};
use super::station::{Place, Station};
use super::window::{Stage, Window};
use crate::recording::{Change, Witness};
use crate::sim::Distribution;
use crate::sim::time::Precedence;
use crate::sim::{Calendar, Rng, Trials};
use std::collections::VecDeque;
use std::pin::Pin;

/// The code of a process.
pub(super) type Body = Pin<Box<dyn Future<Output = ()>>>;

/// A process. Slots are reused, and serial numbers, which start at 1, are not.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ProcessId {
    slot: usize,
    serial: u64,
}

#[derive(Default)]
struct Slot {
    /// 0 if the slot is vacant.
    serial: u64,
    /// `None` while the process runs.
    body: Option<Body>,
    /// The stage in which the customer arrived for whom this process works, if there is one.
    cohort: Option<Stage>,
    /// The class and the time of arrival, if the process is itself a customer.
    customer: Option<(usize, f64)>,
    joiners: Vec<ProcessId>,
}

/// What a process asks of a resource.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Demand {
    pub station: usize,
    pub priority: f64,
    pub patience: f64,
    /// The service time, or `None` if the process releases the server itself.
    pub service: Option<f64>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum State {
    Sleeping,
    /// The request waits for the departures of this instant, before it is admitted or rejected.
    Arriving,
    Queued(Place),
    Serving,
    Holding,
    #[default]
    Done,
    Refused,
}

/// The record of one wait, for time or for a resource.
#[derive(Clone, Copy, Default)]
struct Ticket {
    state: State,
    process: ProcessId,
    /// The number of the calendar's event for this ticket, or 0. Other events for it are cancelled.
    event: u64,
    demand: Demand,
    since: f64,
    is_counted: bool,
    /// Whether the ticket is one of `Engine::outstanding`.
    is_outstanding: bool,
}

pub(super) struct Engine {
    pub now: f64,
    pub window: Window,
    pub stations: Named<Station>,
    pub classes: Named<Flow>,
    pub tallies: Named<Tally>,
    pub gauges: Named<TimeAverage>,
    /// The process that runs; `None` while the model is set up.
    pub running: Option<ProcessId>,
    /// The number of times that a process has been resumed.
    pub steps: u64,
    /// The value of `steps` when the replication last came closer to its end.
    pub progress: u64,
    /// The number of the model's calls since the clock last moved.
    pub calls: u64,
    /// The number of processes and requests that must end before the replication does.
    pub outstanding: usize,
    /// The numbers of processes at the start and at the end of a period that customers bound.
    pub population: (usize, usize),
    /// Whether waits are being dropped because of a timeout or a cancellation.
    pub is_cancelling: bool,
    /// The record of the run, if it is made for a picture.
    pub filming: Option<Box<Filming>>,
    replication: u64,
    pub streams: Named<Rng>,
    /// The first distribution that the model has sampled from each stream.
    pub sampled: Vec<Distribution>,
    calendar: Calendar<usize>,
    /// Whether several services have ended at this instant, so that a ready process may yet release a server.
    has_tied_departures: bool,
    ready: VecDeque<ProcessId>,
    slots: Vec<Slot>,
    vacant_slots: Vec<usize>,
    spawned: u64,
    tickets: Vec<Ticket>,
    vacant_tickets: Vec<usize>,
}

/// The clock and the measures.
impl Engine {
    pub fn new(trials: Trials, replication: u64) -> Self {
        Self {
            now: 0.0,
            window: Window::new(trials),
            stations: Named::new(),
            classes: Named::new(),
            tallies: Named::new(),
            gauges: Named::new(),
            running: None,
            steps: 0,
            progress: 0,
            calls: 0,
            outstanding: 0,
            population: (0, 0),
            is_cancelling: false,
            filming: None,
            replication,
            streams: Named::new(),
            sampled: vec![],
            calendar: Calendar::new(),
            has_tied_departures: false,
            ready: VecDeque::new(),
            slots: vec![],
            vacant_slots: vec![],
            spawned: 0,
            tickets: vec![],
            vacant_tickets: vec![],
        }
    }

    pub fn clock(&self) -> f64 {
        self.window.clock(self.now)
    }

    pub fn stream(&mut self, name: &str) -> &mut Rng {
        let (seed, replication) = (self.window.trials.seed, self.replication);
        let index = self.streams.index(name, || Rng::new(seed, replication, name));
        &mut self.streams.items[index]
    }

    /// Whether what the running process observes is counted.
    pub fn is_counting(&self) -> bool {
        self.cohort().unwrap_or(self.window.stage) == Stage::Observation
    }

    fn cohort(&self) -> Option<Stage> {
        self.slots[self.running?.slot].cohort
    }

    pub fn forget_warm_up(&mut self) {
        let clock = self.clock();
        self.stations.items.iter_mut().for_each(|station| station.restart(clock));
        self.classes.items.iter_mut().for_each(|class| class.restart(clock));
        self.gauges.items.iter_mut().for_each(|gauge| gauge.restart(clock));
        self.tallies.items.fill(Tally::default());
    }

    pub fn has_filmed_enough(&self) -> bool {
        self.filming.as_ref().is_some_and(|filming| filming.tape.has_enough())
    }

    /// Records what happens to a request, if the run is recorded.
    #[inline(always)]
    fn film(&mut self, ticket: usize, change: Change) {
        if let Some(filming) = &mut self.filming {
            filming.sees(self.now, ticket, change);
        }
    }

    fn settle_outstanding(&mut self) {
        self.outstanding -= 1;
        if self.window.stage == Stage::RunOut {
            self.progress = self.steps;
        }
    }
}

/// Processes.
impl Engine {
    pub fn alive(&self) -> usize {
        self.slots.len() - self.vacant_slots.len()
    }

    pub fn is_alive(&self, process: ProcessId) -> bool {
        self.slots[process.slot].serial == process.serial
    }

    /// Starts a process, which is a customer if it has a `class`.
    pub fn spawn(&mut self, class: Option<usize>, body: Body) -> ProcessId {
        let customer = class.inspect(|class| self.admit(*class)).map(|class| (class, self.now));
        let cohort = if class.is_some() { Some(self.window.stage) } else { self.cohort() };
        self.outstanding += usize::from(cohort.is_some_and(|stage| stage != Stage::RunOut));
        let slot = self.vacant_slots.pop().unwrap_or_else(|| {
            self.slots.push(Slot::default());
            self.slots.len() - 1
        });
        self.spawned += 1;
        let new = &mut self.slots[slot];
        (new.serial, new.body) = (self.spawned, Some(body));
        (new.cohort, new.customer) = (cohort, customer);
        if let Some(filming) = &mut self.filming {
            filming.spawns(self.now, slot, class, self.running.map(|parent| parent.slot));
        }
        let process = ProcessId { slot, serial: self.spawned };
        self.ready.push_back(process);
        process
    }

    /// Counts the arrival of a customer.
    fn admit(&mut self, class: usize) {
        match self.window.arrive(self.now) {
            Some(Stage::Observation) => {
                self.forget_warm_up();
                self.population.0 = self.alive();
            }
            Some(Stage::RunOut) => self.population.1 = self.alive(),
            Some(Stage::WarmUp) | None => {}
        }
        if !self.window.is_timed && self.window.stage != Stage::RunOut {
            self.progress = self.steps;
        }
        let clock = self.clock();
        let flow = &mut self.classes.items[class];
        flow.present.add(clock, 1.0);
        flow.arrivals += f64::from(self.window.stage == Stage::Observation);
    }

    /// Takes out the code of a process, unless the process runs or has ended.
    pub fn take_body(&mut self, process: ProcessId) -> Option<Body> {
        if self.is_alive(process) { self.slots[process.slot].body.take() } else { None }
    }

    pub fn suspend(&mut self, process: ProcessId, body: Body) {
        self.slots[process.slot].body = Some(body);
    }

    /// Ends a process whose code has been taken out.
    pub fn end(&mut self, process: ProcessId, is_complete: bool) {
        let clock = self.clock();
        let slot = &mut self.slots[process.slot];
        slot.serial = 0;
        self.ready.extend(slot.joiners.drain(..));
        if let Some((class, arrival)) = slot.customer {
            let flow = &mut self.classes.items[class];
            flow.present.add(clock, -1.0);
            flow.completions += f64::from(is_complete && self.window.stage == Stage::Observation);
            match (slot.cohort, is_complete) {
                (Some(Stage::Observation), true) => flow.times.record(self.now - arrival),
                (Some(Stage::Observation), false) => flow.abandoned += 1.0,
                _ => {}
            }
        }
        if slot.cohort.is_some_and(|stage| stage != Stage::RunOut) {
            self.settle_outstanding();
        }
        self.vacant_slots.push(process.slot);
    }

    /// Has the running process resumed when `other` ends.
    pub fn join(&mut self, other: ProcessId) {
        let mut joiners = std::mem::take(&mut self.slots[other.slot].joiners);
        if joiners.len() == joiners.capacity() {
            joiners.retain(|joiner| self.is_alive(*joiner));
            joiners.reserve(joiners.len());
        }
        joiners.extend(self.running.filter(|running| joiners.last() != Some(running)));
        self.slots[other.slot].joiners = joiners;
    }

    /// Handles events until a process can go on, and returns it. Returns `None` if the replication
    /// is complete or no event is left.
    #[inline(always)]
    pub fn next_process(&mut self) -> Option<(ProcessId, Body)> {
        if self.has_filmed_enough() {
            return None;
        }
        loop {
            if self.window.stage == Stage::RunOut && self.outstanding == 0 {
                return None;
            }
            if let Some(process) = self.ready.pop_front() {
                if let Some(body) = self.take_body(process) {
                    (self.running, self.steps) = (Some(process), self.steps + 1);
                    return Some((process, body));
                }
            } else {
                loop {
                    self.next_event()?;
                    // No process goes on before all services of the instant have ended.
                    if !self.calendar.has_due_before(Precedence::Fault) {
                        break;
                    }
                    self.has_tied_departures = true;
                }
            }
        }
    }
}
