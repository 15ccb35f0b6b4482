//! The event loop for queues without a recursion: any discipline, limited capacity, customers that
//! lose patience or retry, servers that fail.

mod timers;

use super::arrivals::Coming;
use super::discipline::{Chosen, Crowd, Customer, Discipline, Ranked, Stack, Waiting};
use super::queue::Queue;
use super::run::{BATCH, Order, Outcome, Run, Visit, earliest, instant};
use super::services::Services;
use super::sharing;
use super::tally::Tally;
use pillars_core::recording::{Change, Job, Witness};
use pillars_core::sim::clocks::Clocks;
use pillars_core::sim::time::{Now, SimTime, simple_part};
use pillars_core::sim::{Calendar, Rng};
use std::collections::VecDeque;

/// Runs one replication, which starts empty, and calls `left` for each customer that leaves.
pub(super) fn run(queue: &Queue, order: Order, left: impl FnMut(&Visit)) -> Run {
    witnessed(queue, order, left, &mut ())
}

/// The same, and tells a witness what happens.
pub(super) fn witnessed(
    queue: &Queue,
    order: Order,
    left: impl FnMut(&Visit),
    witness: &mut impl Witness,
) -> Run {
    match &queue.discipline {
        Discipline::Ps => sharing::run(queue, order, left, witness),
        Discipline::Fifo => Engine::new(queue, order, left, witness, VecDeque::new()).run(),
        Discipline::Lifo => Engine::new(queue, order, left, witness, Stack::default()).run(),
        Discipline::Siro => Engine::new(queue, order, left, witness, Crowd::default()).run(),
        Discipline::Choose(choose) => {
            Engine::new(queue, order, left, witness, Chosen::by(choose)).run()
        }
        keyed @ (Discipline::Sjf
        | Discipline::Srpt
        | Discipline::LifoPreemptive
        | Discipline::Priority
        | Discipline::PriorityPreemptive
        | Discipline::ByKey { .. }) => {
            Engine::new(queue, order, left, witness, Ranked::by(keyed)).run()
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Free,
    Waits,
    Served,
    /// The customer has left, but is still listed in the queue.
    Gone,
}

/// An entry in the simulation's list of customers.
struct Place {
    customer: Customer,
    state: State,
    /// Changes with the state, and invalidates earlier events.
    version: u32,
    /// The time of its latest arrival, and of the latest start or continuation of its service.
    entered: f64,
    since: f64,
}

/// Kept small, because a calendar moves its events; customers that retry are in a separate list.
enum Timer {
    LosesPatience {
        place: u32,
        version: u32,
    },
    ComesAgain(u32),
    Breaks(u32),
    IsRepaired(u32),
    /// From now on, this many servers take customers.
    Shift(u32),
}

#[derive(Clone, Copy, Default)]
struct Server {
    job: Option<u32>,
    is_down: bool,
}

/// The stations that a witness is told of: the queue, and the customers that will retry.
const QUEUE: usize = 0;
const AWAY: usize = 1;

struct Engine<'a, W, F, T> {
    queue: &'a Queue,
    order: Order,
    coming: Coming<'a>,
    services: Services<'a>,
    left: F,
    witness: &'a mut T,
    waiting: W,
    places: Vec<Place>,
    free: Vec<u32>,
    servers: Vec<Server>,
    /// The servers that can start at once, with the latest to become idle on top.
    idle: Vec<u32>,
    /// The servers from this number on take no more customers.
    on_duty: u32,
    /// The time at which each server finishes.
    departures: Clocks,
    timers: Calendar<Timer>,
    /// The customers that will retry, and the free places in this list.
    away: Vec<Customer>,
    home: Vec<u32>,
    now: Now,
    number: u64,
    waits: usize,
    present: usize,
    busy: usize,
    gone: usize,
    streams: Streams,
    tally: Tally,
}

struct Streams {
    discipline: Rng,
    patience: Rng,
    balking: Rng,
    retries: Rng,
    breakdowns: Rng,
}

impl<'a, W: Waiting, F: FnMut(&Visit), T: Witness> Engine<'a, W, F, T> {
    fn new(queue: &'a Queue, order: Order, left: F, witness: &'a mut T, waiting: W) -> Self {
        let servers = queue.servers as u32;
        let mut engine = Self {
            queue,
            order,
            coming: queue.arrivals.begin(order.stream("arrivals")),
            services: Services::of(queue, order),
            left,
            witness,
            waiting,
            places: vec![],
            free: vec![],
            servers: vec![Server::default(); queue.servers],
            idle: (0..servers).rev().collect(),
            on_duty: servers,
            departures: Clocks::new(queue.servers),
            timers: Calendar::new(),
            away: vec![],
            home: vec![],
            now: queue.start(),
            number: 0,
            waits: 0,
            present: 0,
            busy: 0,
            gone: 0,
            streams: Streams {
                discipline: order.stream("discipline"),
                patience: order.stream("patience"),
                balking: order.stream("balking"),
                retries: order.stream("retries"),
                breakdowns: order.stream("breakdowns"),
            },
            tally: Tally::of(queue.classes.len()),
        };
        for (time, servers) in engine.witness.shifts().to_vec() {
            engine.set_timer(time, Timer::Shift(servers as u32));
        }
        if let Some((up, _)) = &queue.breakdowns {
            for server in 0..servers {
                let time = up.sample(&mut engine.streams.breakdowns);
                engine.set_timer(time, Timer::Breaks(server));
            }
        }
        engine
    }

    fn run(mut self) -> Run {
        let all = self.order.warmup + self.order.counted;
        let mut arrival = SimTime::at(self.witness.gap(0.0, self.coming.next()));
        let mut batch = 0;
        if self.order.warmup == 0 {
            self.tally.open();
        }
        while self.gone < all && !self.witness.has_enough() {
            batch += 1;
            if batch == BATCH {
                pillars_core::interrupt::tick();
                batch = 0;
            }
            let (departure, timer) = (self.departures.first(), self.timers.first());
            let others = earliest(timer, arrival.exact());
            let horizon = self.now.horizon_of(earliest(departure, others));
            if horizon == f64::INFINITY {
                break;
            }

            // At the same instant, departures come first and arrivals last.
            if departure <= self.now.horizon_of(others) {
                let (server, time) = self.departures.due(horizon);
                self.advance(instant(time, arrival, horizon));
                self.departs(server as u32);
            } else if timer <= horizon {
                self.advance(instant(self.timers.first_time(), arrival, horizon));
                let Some(event) = self.timers.next() else { break };
                self.timers.moves_to(self.now.time);
                self.expires(event);
            } else {
                self.advance(arrival);
                let customer = self.newcomer();
                self.enters(customer);
                arrival = arrival.after(self.witness.gap(self.now.clock(), self.coming.next()));
            }
        }
        let inside =
            self.places.iter().filter(|place| matches!(place.state, State::Waits | State::Served));
        self.tally.close(self.queue.servers, inside.map(|place| place.entered))
    }

    #[inline(always)]
    fn advance(&mut self, to: SimTime) {
        self.now.advance(to);
        self.tally.advance(
            self.now.clock(),
            self.waits as f64,
            self.present as f64,
            self.busy as f64,
        );
    }

    #[inline(always)]
    fn tell(&mut self, site: usize, customer: Customer, change: Change) {
        self.witness.sees(
            self.now.clock(),
            site,
            Job::new(customer.number, customer.class),
            change,
        );
    }

    /// Tells what happens to the customer at a place in the list.
    #[inline(always)]
    fn tell_of(&mut self, place: u32, change: Change) {
        if T::IS_PRESENT {
            self.tell(QUEUE, self.places[place as usize].customer, change);
        }
    }

    fn newcomer(&mut self) -> Customer {
        let (class, service) = self.services.next();
        self.witness.arrives(self.now.clock(), Some(service));
        let number = self.number;
        self.number += 1;
        Customer {
            number,
            class,
            arrival: self.now.clock(),
            service,
            left: service,
            retries: 0,
            delayed: 0.0,
        }
    }

    /// A customer arrives, for the first time or again.
    fn enters(&mut self, customer: Customer) {
        let is_full = self.queue.capacity.is_some_and(|capacity| self.present >= capacity);
        if is_full || self.balks() {
            self.tell(QUEUE, customer, Change::IsRejected);
            return self.turned_away(customer, Outcome::Lost, self.now.clock());
        }
        self.tell(QUEUE, customer, Change::Joins);
        let place = self.place(customer);
        self.present += 1;
        if let Some(server) = self.idle.pop() {
            return self.begins(place, server);
        }
        if self.queue.discipline.is_preemptive()
            && let Some(server) = self.makes_way(&customer)
        {
            self.interrupted(server);
            return self.begins(place, server);
        }
        self.waits += 1;
        self.waiting.push(place, &customer);
        if let Some(patience) = &self.queue.patience {
            let time = patience.sample(&mut self.streams.patience);
            let version = self.places[place as usize].version;
            self.set_timer(time, Timer::LosesPatience { place, version });
        }
    }

    /// Whether an arriving customer balks at the number of customers.
    fn balks(&mut self) -> bool {
        if self.queue.balking.is_none() {
            return false;
        }
        let probability = self.queue.balks_at(self.present);
        self.streams.balking.uniform() < probability
    }

    /// Finds a place in the list for a new customer.
    #[inline]
    fn place(&mut self, customer: Customer) -> u32 {
        let now = self.now.clock();
        if let Some(place) = self.free.pop() {
            let at = &mut self.places[place as usize];
            (at.customer, at.state, at.entered) = (customer, State::Waits, now);
            return place;
        }
        let place = self.places.len() as u32;
        let (state, version) = (State::Waits, 0);
        self.places.push(Place { customer, state, version, entered: now, since: now });
        place
    }

    /// Starts or continues a service.
    #[inline]
    fn begins(&mut self, place: u32, server: u32) {
        let at = &mut self.places[place as usize];
        at.state = State::Served;
        at.version = at.version.wrapping_add(1);
        at.since = self.now.clock();
        self.servers[server as usize].job = Some(place);
        self.busy += 1;
        self.departures.set(server as usize, self.now.after(at.customer.left));
        let work = Some(at.customer.left);
        self.tell_of(place, Change::Starts { server: Some(server), work });
    }

    /// The server whose customer a newcomer interrupts, if any: the one with the largest key, if it
    /// is larger than the newcomer's.
    fn makes_way(&self, newcomer: &Customer) -> Option<u32> {
        let discipline = &self.queue.discipline;
        if matches!(discipline, Discipline::Srpt) {
            // The customer that would finish last has the most work left.
            return self.departures.last_after(self.now.after(newcomer.left)).map(|it| it as u32);
        }
        let served = self.servers.iter().enumerate().filter(|(_, server)| !server.is_down);
        let keys = served.filter_map(|(number, server)| {
            let place = &self.places[server.job? as usize];
            let left = self.left_at(number as u32, &place.customer);
            let customer = Customer { left, ..place.customer };
            Some((discipline.key(&customer), place.customer.number, number as u32))
        });
        let last = keys.max_by(|a, b| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1)));
        last.filter(|(key, ..)| *key > discipline.key(newcomer)).map(|(_, _, server)| server)
    }

    /// The customer in service at this server waits again.
    fn interrupted(&mut self, server: u32) {
        let Some(place) = self.servers[server as usize].job.take() else { return };
        let left = self.left_at(server, &self.places[place as usize].customer);
        self.places[place as usize].customer.left = left;
        self.busy -= 1;
        self.waits_again(place);
    }

    /// The work that is left of a server's present service, which is that of this customer.
    fn left_at(&self, server: u32, customer: &Customer) -> f64 {
        let left = self.departures.time(server as usize).since(self.now.time);
        simple_part(left, customer.service, self.now.rounding()).unwrap_or(left)
    }

    /// Puts a customer with remaining work back into the queue.
    fn waits_again(&mut self, place: u32) {
        let at = &mut self.places[place as usize];
        at.state = State::Waits;
        at.version = at.version.wrapping_add(1);
        self.waits += 1;
        self.waiting.push(place, &at.customer);
        self.tell_of(place, Change::IsInterrupted);
    }

    /// A customer has been served.
    #[inline]
    fn departs(&mut self, server: u32) {
        let Some(place) = self.servers[server as usize].job.take() else { return };
        let at = &self.places[place as usize];
        let (customer, entered, since) = (at.customer, at.entered, at.since);
        self.busy -= 1;
        self.tell(QUEUE, customer, Change::Finishes);
        self.leaves(place, State::Free);
        // If the service was not interrupted, the wait is known exactly from its start, which
        // avoids rounding errors late in a run.
        let wait = match customer.left == customer.service {
            true => since - entered,
            false => self.now.clock() - entered - customer.service,
        };
        // An interruption may have taken no time.
        let wait = if wait > self.now.rounding() { wait } else { 0.0 };
        self.ends(&customer, wait, Outcome::Served, self.now.clock());
        self.takes_next(server);
    }

    /// An idle server takes the next customer, or waits for one.
    #[inline]
    fn takes_next(&mut self, server: u32) {
        if T::IS_PRESENT && server >= self.on_duty {
            return self.departures.set(server as usize, SimTime::NEVER);
        }
        while let Some(place) = self.waiting.pop(&mut self.streams.discipline) {
            if self.places[place as usize].state == State::Gone {
                self.places[place as usize].state = State::Free;
                self.free.push(place);
                continue;
            }
            self.waits -= 1;
            return self.begins(place, server);
        }
        self.departures.set(server as usize, SimTime::NEVER);
        self.idle.push(server);
    }

    /// Removes a customer from the system.
    #[inline]
    fn leaves(&mut self, place: u32, state: State) {
        let at = &mut self.places[place as usize];
        at.state = state;
        at.version = at.version.wrapping_add(1);
        self.tally.stayed += self.now.clock() - at.entered;
        self.present -= 1;
        if state == State::Free {
            self.free.push(place);
        }
    }

    /// A customer was not served at this attempt: it retries, or leaves for good.
    fn turned_away(&mut self, customer: Customer, outcome: Outcome, entered: f64) {
        if let Some(backoff) = &self.queue.retries
            && let Some(delay) =
                backoff.delay(customer.retries, customer.delayed, &mut self.streams.retries)
        {
            let again = Customer { retries: customer.retries + 1, delayed: delay, ..customer };
            let at = self.home.pop().unwrap_or(self.away.len() as u32);
            match self.away.get_mut(at as usize) {
                Some(place) => *place = again,
                None => self.away.push(again),
            }
            self.set_timer(delay, Timer::ComesAgain(at));
            self.tell(AWAY, customer, Change::Joins);
            return;
        }
        self.ends(&customer, self.now.clock() - entered, outcome, self.now.clock());
    }

    /// A customer leaves for good.
    #[inline]
    fn ends(&mut self, customer: &Customer, wait: f64, outcome: Outcome, departure: f64) {
        let Customer { number, class, arrival, service, retries, .. } = *customer;
        let visit = Visit { number, class, arrival, wait, service, departure, retries, outcome };
        self.tally.count(&visit);
        (self.left)(&visit);
        self.gone += 1;
        if self.gone == self.order.warmup {
            self.tally.open();
        }
    }
}
