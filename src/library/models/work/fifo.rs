//! First come, first served: each customer takes the server that is free
//! first. With one server this is Lindley's recursion (1952), with c servers
//! that of Kiefer and Wolfowitz (1955): no event list is needed.

use super::queue::Queue;
use super::run::{Order, Outcome, Run, Visit, earliest, full_if_near, is_discrete};
use super::tally::little;
use pillars_core::sim::histogram::Recorder;
use pillars_core::sim::steady::Totals;
use pillars_core::sim::{Distribution, Exponential, Rng};
use std::hint::select_unpredictable;

/// A source of random times: a distribution that is known at compile time, or any other.
trait Draw {
    /// Whether the type rules out that two sums of times are equal.
    const IS_CONTINUOUS: bool;

    fn draw(&self, stream: &mut Rng) -> f64;
}

impl Draw for Exponential {
    const IS_CONTINUOUS: bool = true;

    #[inline(always)]
    fn draw(&self, stream: &mut Rng) -> f64 {
        self.sample(stream)
    }
}

impl Draw for &Distribution {
    const IS_CONTINUOUS: bool = false;

    #[inline(always)]
    fn draw(&self, stream: &mut Rng) -> f64 {
        self.sample(stream)
    }
}

/// The customers of one replication, in order of arrival.
struct Customers<A, S> {
    between: A,
    service: S,
    arrivals: Rng,
    services: Rng,
    /// The factor by which a server may seem to become free after an arrival, although the two coincide.
    rounding: f64,
}

/// That factor for a queue. If all times are multiples of one unit, a customer can arrive exactly when a server
/// becomes free. The recursion has no time to keep the errors of its sums, as the event loops do. But they start
/// afresh with each customer who does not wait, and need a busy period of over 100,000 customers to grow this large.
fn rounding(between: &Distribution, service: &Distribution) -> f64 {
    if is_discrete(between) && is_discrete(service) { 1.0 + 1e-11 } else { 1.0 }
}

/// Serves the customers of the warm-up, and then measures the others.
pub(super) fn run(queue: &Queue, order: Order) -> Run {
    let Some(between) = queue.arrivals.between() else { return Run::default() };
    let service = &queue.service;
    let run = match (between.as_exponential(), service.as_exponential()) {
        (Some(between), Some(service)) => serve(queue, order, between, service),
        (Some(between), None) => serve(queue, order, between, service),
        (None, Some(service)) => serve(queue, order, between, service),
        (None, None) => serve(queue, order, between, service),
    };
    match full_if_near(queue.offered_load() / queue.servers as f64) < 1.0 {
        true => run,
        false => until_served(run),
    }
}

/// Overloaded servers need more time than the customers took to arrive. The measured window is this
/// longer time, in which the queue keeps growing.
fn until_served(run: Run) -> Run {
    let longer = if run.busy > 0.0 { run.service_sum / run.busy } else { 1.0 };
    let (waiting, busy) = (longer * run.waiting, longer * run.busy);
    Run { span: longer * run.span, waiting, busy, present: waiting + busy, ..run }
}

fn serve(queue: &Queue, order: Order, between: impl Draw, service: impl Draw) -> Run {
    let rounding = queue.arrivals.between().map_or(1.0, |gaps| rounding(gaps, &queue.service));
    let customers = Customers { rounding, ..customers(order, between, service) };
    by_recursion(customers, queue.servers, order)
}

fn by_recursion<A: Draw, S: Draw>(customers: Customers<A, S>, servers: usize, order: Order) -> Run {
    match servers {
        1 => measure(customers, One(0.0), order),
        servers @ 2..=4 => measure(customers, Row::<4>::new(servers), order),
        servers @ 5..=8 => measure(customers, Row::<8>::new(servers), order),
        servers @ 9..=16 => measure(customers, Row::<16>::new(servers), order),
        servers @ 17..=32 => measure(customers, Row::<32>::new(servers), order),
        servers @ 33..=MOST_IN_A_ROW => {
            measure(customers, Row::<MOST_IN_A_ROW>::new(servers), order)
        }
        servers => measure(customers, Heap::new(servers), order),
    }
}

fn customers<A, S>(order: Order, between: A, service: S) -> Customers<A, S> {
    let (arrivals, services) = (order.stream("arrivals"), order.stream("services"));
    Customers { between, service, arrivals, services, rounding: 1.0 }
}

/// The first customers of a queue that starts empty, one by one.
pub(super) fn visits(queue: &Queue, order: Order) -> Vec<Visit> {
    let Some(between) = queue.arrivals.between() else { return vec![] };
    let rounding = rounding(between, &queue.service);
    let customers = Customers { rounding, ..customers(order, between, &queue.service) };
    let mut line = Line { customers, free: Heap::new(queue.servers), now: 0.0 };
    let mut visits = Vec::with_capacity(order.counted);
    for number in 0..order.counted {
        if number % BATCH == 0 {
            pillars_core::interrupt::tick();
        }
        let (wait, service) = line.serve();
        visits.push(Visit {
            number: number as u64,
            class: 0,
            arrival: line.now,
            wait,
            service,
            departure: line.now + wait + service,
            retries: 0,
            outcome: Outcome::Served,
        });
    }
    visits
}

/// The number of customers between two checks for an interrupt.
const BATCH: usize = 1024;

/// One in this many batches is checked by Little's law.
const COUNTED_TWICE: u32 = 16;

fn measure<A: Draw, S: Draw, F: Free>(customers: Customers<A, S>, free: F, order: Order) -> Run {
    let servers = free.times().len();
    let mut line = Line { customers, free, now: 0.0 };
    in_batches(order.warmup, |batch| {
        for _ in 0..batch {
            line.serve();
        }
    });
    let (opened, backlog) = (line.now, line.backlog());
    let (mut wait_sum, mut service_sum) = (0.0, 0.0);
    let mut batches = 0u32;
    let (mut waits, mut times) = (Recorder::with_atoms(), Recorder::new());
    let mut several = vec![(0.0, 0.0); BATCH];
    let distance = (order.counted / 256).next_power_of_two().min(BATCH);
    let (mut totals, mut served) = (Totals::every(distance), 0);
    in_batches(order.counted, |batch| {
        let several = &mut several[..batch];
        // The check is not free, so only some batches have it, and always the first.
        if batches.is_multiple_of(COUNTED_TWICE) {
            let area = line.serve_several::<true>(several);
            let rounding = f64::EPSILON * BATCH as f64 * line.now;
            little(several.iter().map(|(wait, service)| wait + service).sum(), area, rounding);
        } else {
            line.serve_several::<false>(several);
        }
        batches += 1;
        for part in several.chunks(distance) {
            for (wait, service) in part {
                wait_sum += *wait;
                service_sum += *service;
                waits.record(*wait);
                times.record(*wait + *service);
            }
            served += part.len() as u64;
            totals.note(served, wait_sum + service_sum);
        }
    });
    // Conservation of work: the work done is the initial backlog plus the arrivals minus the
    // remaining backlog.
    let busy = backlog + service_sum - line.backlog();
    Run {
        servers,
        span: line.now - opened,
        wait_sum,
        service_sum,
        waits: waits.finish(),
        times: times.finish(),
        totals,
        attempts: order.counted as u64,
        busy,
        // By Little's law (1961), which was just checked, the integral of the number waiting is the
        // sum of the waits.
        waiting: wait_sum,
        present: wait_sum + service_sum,
        ..Run::default()
    }
}

#[inline(always)]
fn in_batches(count: usize, mut several: impl FnMut(usize)) {
    let mut left = count;
    while left > 0 {
        pillars_core::interrupt::tick();
        let batch = left.min(BATCH);
        several(batch);
        left -= batch;
    }
}

struct Line<A, S, F> {
    customers: Customers<A, S>,
    free: F,
    now: f64,
}

impl<A: Draw, S: Draw, F: Free> Line<A, S, F> {
    /// Lets the next customer arrive, and books its service. Returns its wait and service time.
    #[inline(always)]
    fn serve(&mut self) -> (f64, f64) {
        let Customers { between, service, arrivals, services, rounding } = &mut self.customers;
        self.now += between.draw(arrivals);
        let service = service.draw(services);
        let start = Self::start(self.now, self.free.first(), *rounding);
        self.free.book(start + service);
        (start - self.now, service)
    }

    /// Lets the next customers arrive, and stores the wait and service time of each. If `COUNTED`,
    /// it returns the integral of the number of customers, from the departures and arrivals. It is
    /// a separate function with its own copies, so that the random generators stay in registers.
    #[inline(never)]
    fn serve_several<const COUNTED: bool>(&mut self, several: &mut [(f64, f64)]) -> f64 {
        let Customers { between, service, arrivals, services, rounding } = &mut self.customers;
        let (mut coming, mut serving) = (arrivals.clone(), services.clone());
        let (mut free, mut now, mut area) = (self.free.lift(), self.now, 0.0);
        for customer in several {
            now += between.draw(&mut coming);
            let service = service.draw(&mut serving);
            let start = Self::start(now, free.first(), *rounding);
            let done = start + service;
            free.book(done);
            *customer = (start - now, service);
            if COUNTED {
                area += done - now;
            }
        }
        (*arrivals, *services) = (coming, serving);
        (self.free, self.now) = (free, now);
        area
    }

    /// The start of the service of a customer who arrives `now`. Whether it waits is unpredictable, so there is
    /// no branch on that.
    #[inline(always)]
    fn start(now: f64, free: f64, rounding: f64) -> f64 {
        if A::IS_CONTINUOUS || S::IS_CONTINUOUS {
            return now.max(free);
        }
        f64::from_bits(select_unpredictable(free > rounding * now, free.to_bits(), now.to_bits()))
    }

    /// The work already promised to customers that have arrived.
    fn backlog(&self) -> f64 {
        self.free.times().iter().map(|free| later(free - self.now, 0.0)).sum()
    }
}

/// The times at which the servers have finished their work.
trait Free {
    /// Moves the value out.
    fn lift(&mut self) -> Self;
    /// The earliest of these times.
    fn first(&self) -> f64;
    /// Replaces the earliest time by a later one.
    fn book(&mut self, until: f64);
    /// All times, in any order.
    fn times(&self) -> &[f64];
}

struct One(f64);

impl Free for One {
    fn lift(&mut self) -> Self {
        One(self.0)
    }

    #[inline(always)]
    fn first(&self) -> f64 {
        self.0
    }

    #[inline(always)]
    fn book(&mut self, until: f64) {
        self.0 = until;
    }

    fn times(&self) -> &[f64] {
        std::slice::from_ref(&self.0)
    }
}

/// Up to this many servers, a sorted array is faster than a heap, because it has no branches to
/// mispredict.
const MOST_IN_A_ROW: usize = 64;

/// A few servers, at most `N`, sorted by the time at which they become free. The time of unused
/// places is infinity.
struct Row<const N: usize> {
    times: [f64; N],
    servers: usize,
}

impl<const N: usize> Row<N> {
    fn new(servers: usize) -> Self {
        let mut times = [f64::INFINITY; N];
        times[..servers].fill(0.0);
        Self { times, servers }
    }
}

impl<const N: usize> Free for Row<N> {
    fn lift(&mut self) -> Self {
        Self { times: self.times, servers: self.servers }
    }

    #[inline(always)]
    fn first(&self) -> f64 {
        self.times[0]
    }

    /// Each place takes the median of the new time, its own and the next one, independently of the
    /// other places.
    #[inline(always)]
    fn book(&mut self, until: f64) {
        let was = self.times;
        self.times[0] = earliest(was[1], until);
        for i in 1..N - 1 {
            self.times[i] = later(was[i], earliest(was[i + 1], until));
        }
        self.times[N - 1] = later(was[N - 1], until);
    }

    fn times(&self) -> &[f64] {
        &self.times[..self.servers]
    }
}

/// Many servers, in a heap with the earliest time on top.
struct Heap {
    times: Vec<f64>,
}

impl Heap {
    fn new(servers: usize) -> Self {
        Self { times: vec![0.0; servers] }
    }
}

impl Free for Heap {
    fn lift(&mut self) -> Self {
        Self { times: std::mem::take(&mut self.times) }
    }

    #[inline(always)]
    fn first(&self) -> f64 {
        self.times[0]
    }

    /// Replaces the top and sifts it down.
    #[inline]
    fn book(&mut self, until: f64) {
        let times = self.times.as_mut_slice();
        let mut hole = 0;
        loop {
            let left = 2 * hole + 1;
            let Some(&on_left) = times.get(left) else { break };
            let (child, time) = match times.get(left + 1) {
                Some(&on_right) if on_right < on_left => (left + 1, on_right),
                _ => (left, on_left),
            };
            if until <= time {
                break;
            }
            times[hole] = time;
            hole = child;
        }
        times[hole] = until;
    }

    fn times(&self) -> &[f64] {
        &self.times
    }
}

/// The maximum of two numbers as a single instruction; `f64::max` also handles NaN.
#[inline(always)]
fn later(a: f64, b: f64) -> f64 {
    if a > b { a } else { b }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn order(seed: u64, warmup: usize, counted: usize) -> Order {
        Order { seed, replication: 0, warmup, counted }
    }

    fn of(order: Order, servers: usize) -> Customers<Exponential, Exponential> {
        let rate = 0.8 * servers as f64;
        customers(order, Exponential::with_rate(rate), Exponential::with_rate(1.0))
    }

    #[test]
    fn row_and_heap_serve_alike() {
        for servers in 1..=MOST_IN_A_ROW {
            let order = order(1, 100, 5000);
            let row = by_recursion(of(order, servers), servers, order);
            let heap = measure(of(order, servers), Heap::new(servers), order);
            assert_eq!(row.wait_sum, heap.wait_sum, "{servers} servers");
            assert!((row.busy - heap.busy).abs() < 1e-6, "{servers} servers");
        }
    }

    #[test]
    fn the_second_count_is_the_area_under_the_number_present() {
        let order = order(4, 0, 300);
        let customers = of(order, 3);
        let mut line = Line { customers, free: Row::<4>::new(3), now: 0.0 };
        let mut several = vec![(0.0, 0.0); 300];
        let area = line.serve_several::<true>(&mut several);
        // Compute the same integral event by event.
        let mut events = vec![];
        for visit in visits(&Queue::mmc(2.4, 1.0, 3), order) {
            events.extend([(visit.arrival, 1.0), (visit.departure, -1.0)]);
        }
        events.sort_by(|a, b| a.0.total_cmp(&b.0));
        let (mut present, mut by_hand) = (0.0, 0.0);
        for pair in events.windows(2) {
            present += pair[0].1;
            by_hand += present * (pair[1].0 - pair[0].0);
        }
        assert!((area - by_hand).abs() < 1e-6, "{area} and {by_hand}");
    }

    #[test]
    fn one_server_is_lindleys_recursion() {
        let order = order(2, 0, 2000);
        let mut by_hand = of(order, 1);
        let (mut wait, mut service) = (0.0f64, 0.0);
        for visit in visits(&Queue::mm1(0.8, 1.0), order) {
            let gap = by_hand.between.sample(&mut by_hand.arrivals);
            wait = (wait + service - gap).max(0.0);
            service = by_hand.service.sample(&mut by_hand.services);
            assert!((visit.wait - wait).abs() < 1e-9 && visit.service == service);
        }
    }

    #[test]
    fn busy_time_is_that_of_the_visits() {
        let (servers, warmup, counted) = (3, 50, 400);
        let queue = Queue::mmc(2.4, 1.0, servers);
        let run = run(&queue, order(3, warmup, counted));
        let visits = visits(&queue, order(3, 0, warmup + counted));
        let (from, to) = (visits[warmup - 1].arrival, visits[warmup + counted - 1].arrival);
        let overlap = |visit: &Visit| {
            let start = visit.arrival + visit.wait;
            ((start + visit.service).min(to) - start.max(from)).max(0.0)
        };
        let busy: f64 = visits.iter().map(overlap).sum();
        assert!((run.busy - busy).abs() < 1e-6, "{} and {busy}", run.busy);
        assert!((run.span - (to - from)).abs() < 1e-9);
    }
}
