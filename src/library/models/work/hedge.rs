//! Hedged requests: a client without an answer in time sends a copy to another server, and takes
//! the first answer.

use super::balance::Balancer;
use super::policy::{Chooser, LoadBalancingPolicy, Servers};
use super::run::{BATCH, Order, Outcome, Run, Visit, earliest, instant, start};
use super::tally::Tally;
use pillars_core::checks::not_negative;
use pillars_core::sim::clocks::Clocks;
use pillars_core::sim::drawn::Drawn;
use pillars_core::sim::time::{Now, SimTime};
use std::collections::VecDeque;

/// When to send a copy, and whether to cancel the slower one.
#[derive(Clone, Copy, Debug)]
pub(super) struct Hedge {
    delay: f64,
    is_cancelled: bool,
}

/// The queue length reported for the server that already has the request, so that the copy goes to
/// another one.
const FULL: u32 = u32::MAX / 2;

/// How many times a policy may choose the server that already has the request.
const TRIES: usize = 100;

impl Balancer {
    /// Hedges requests: if a request has no response after `delay` units of time, a copy goes to
    /// another server, which the policy chooses among the others. The first response counts. The
    /// other copy is cancelled at that moment: it leaves its queue, or its server stops working on
    /// it.
    ///
    /// The service time of the copy is drawn independently, because a request is assumed to be slow
    /// due to its server and not due to its content. Waits and times in the system start at the
    /// arrival of the request; [`Estimates::attempts`](super::Estimates::attempts) is the mean
    /// number of copies per request, including the first.
    ///
    /// With the arrivals of a log, it shows what hedging would have changed:
    ///
    /// ```
    /// # use pillars_core::sim::{Distribution, Rng};
    /// # use pillars_work::{Balancer, LoadBalancingPolicy, Queue};
    /// // A log in seconds: three requests per second, which take 0.1 s each, but one in fifty
    /// // takes 5 s.
    /// let mut chance = Rng::new(1917, 0, "log");
    /// let work = Distribution::hyperexponential(&[(0.98, 0.1), (0.02, 5.0)]);
    /// let mut now = 0.0;
    /// let log: Vec<(f64, f64)> = (0..5000)
    ///     .map(|_| {
    ///         now += chance.exponential() / 3.0;
    ///         (now, work.sample(&mut chance))
    ///     })
    ///     .collect();
    /// let (came, worked): (Vec<f64>, Vec<f64>) = log.into_iter().unzip();
    /// let log = Queue::fit_log(&came, &worked, 4);
    ///
    /// let servers = Balancer::new(log.arrivals(), log.services(), 4)
    ///     .policy(LoadBalancingPolicy::LeastConnections);
    /// let as_it_was = servers.simulate(log.trials());
    /// let hedged = servers.hedge_after(0.5).simulate(log.trials());
    /// assert!(hedged.time_quantile(0.99).mean < 0.5 * as_it_was.time_quantile(0.99).mean);
    /// assert!(hedged.attempts.mean < 1.1);
    /// ```
    ///
    /// # Panics
    /// If `delay` is negative or not finite, or there is only one server.
    #[track_caller]
    pub fn hedge_after(mut self, delay: f64) -> Self {
        const PLACE: &str = "Balancer::hedge_after";
        let delay = not_negative(PLACE, "delay", delay);
        assert!(
            self.speeds.len() > 1,
            "{PLACE}: a copy goes to another server, but there is only one; give at least 2"
        );
        self.hedge = Some(Hedge { delay, is_cancelled: true });
        self
    }

    /// Does not cancel the other copy of a hedged request: its server completes it, which delays
    /// the requests behind it.
    ///
    /// # Panics
    /// If [`Balancer::hedge_after`] was not called before.
    #[track_caller]
    pub fn without_cancelling(mut self) -> Self {
        let Some(hedge) = &mut self.hedge else {
            panic!(
                "Balancer::without_cancelling: there are no copies to cancel; hedge the requests \
                 first, as in .hedge_after(0.05).without_cancelling()"
            )
        };
        hedge.is_cancelled = false;
        self
    }
}

/// A request, which is in one or two queues.
#[derive(Default)]
struct Request {
    came: SimTime,
    /// The servers that have a copy.
    at: [Option<usize>; 2],
    is_hedged: bool,
    is_begun: bool,
    is_answered: bool,
}

/// A copy of a request in a server's queue.
struct Copy {
    number: u64,
    came: f64,
    service: f64,
}

/// The servers, and the unfinished requests.
struct State<'a> {
    chooser: Chooser<'a>,
    servers: Servers,
    lines: Vec<VecDeque<Copy>>,
    /// The start of each server's current service, and its end.
    began: Vec<SimTime>,
    departures: Clocks,
    /// The requests from the number `gone` on.
    requests: VecDeque<Request>,
    gone: u64,
    now: Now,
    waiting: usize,
    busy: usize,
}

impl State<'_> {
    fn request(&mut self, number: u64) -> &mut Request {
        &mut self.requests[(number - self.gone) as usize]
    }

    /// Notes when a server will have finished all its work.
    fn finishes(&mut self, at: usize, time: SimTime) {
        (self.servers.ends[at], self.servers.done[at]) = (time, time.exact());
    }

    /// Adds a copy to a server's queue.
    fn join(&mut self, at: usize, number: u64, service: f64) {
        let is_second = self.request(number).at[0].is_some();
        self.request(number).at[usize::from(is_second)] = Some(at);
        self.servers.lengths[at] += 1;
        self.finishes(at, self.servers.start(at, &self.now).after(service));
        self.lines[at].push_back(Copy { number, came: self.now.clock(), service });
        if self.lines[at].len() == 1 {
            self.busy += 1;
            self.begin(at);
        }
    }

    /// Starts the first copy in a server's queue, if there is one.
    fn begin(&mut self, at: usize) {
        let Some(Copy { number, service, .. }) = self.lines[at].front() else {
            self.departures.set(at, SimTime::NEVER);
            self.finishes(at, self.now.time);
            self.busy -= 1;
            return;
        };
        let number = *number;
        self.departures.set(at, self.now.after(*service));
        self.began[at] = self.now.time;
        if !std::mem::replace(&mut self.request(number).is_begun, true) {
            self.waiting -= 1;
        }
    }

    /// Removes a copy from any place in a server's queue.
    fn leave(&mut self, at: usize, place: usize) -> Option<Copy> {
        let copy = self.lines[at].remove(place)?;
        let worked = if place == 0 { self.now.time.since(self.began[at]) } else { 0.0 };
        self.finishes(at, self.servers.ends[at].after(worked - copy.service));
        self.servers.lengths[at] -= 1;
        if place == 0 {
            self.begin(at);
        }
        let now = self.now.clock();
        self.chooser.left(at, now - copy.came, now, self.lines[at].is_empty());
        for of_request in &mut self.request(copy.number).at {
            if *of_request == Some(at) {
                *of_request = None;
            }
        }
        Some(copy)
    }

    /// Chooses another server than the one that has the request.
    fn other(&mut self, has_it: usize) -> usize {
        let Servers { lengths, done, .. } = &mut self.servers;
        let length = std::mem::replace(&mut lengths[has_it], FULL);
        let until = std::mem::replace(&mut done[has_it], f64::INFINITY);
        let mut named = (0..TRIES).map(|_| self.chooser.choose(&self.servers));
        let other = named.find(|server| *server != has_it);
        (self.servers.lengths[has_it], self.servers.done[has_it]) = (length, until);
        // A policy may know only one server.
        other.unwrap_or((has_it + 1) % self.lines.len())
    }
}

/// Runs one replication, and calls `left` for each answered request, with the server that answered.
pub(super) fn run(
    balancer: &Balancer,
    hedge: Hedge,
    order: Order,
    mut left: impl FnMut(&Visit, usize),
) -> Run {
    let count = balancer.speeds.len();
    let mut coming = balancer.arrivals.begin(order.stream("arrivals"));
    let mut services = Drawn::new(&balancer.service, order.stream("services"));
    let mut copies = Drawn::new(&balancer.service, order.stream("hedges"));
    let mut state = State {
        chooser: Chooser::new(&balancer.policy, count, order),
        servers: Servers::new(count),
        lines: (0..count).map(|_| VecDeque::new()).collect(),
        began: vec![SimTime::default(); count],
        departures: Clocks::new(count),
        requests: VecDeque::new(),
        gone: 0,
        now: start(&balancer.arrivals, [&balancer.service]),
        waiting: 0,
        busy: 0,
    };
    let mut tally = Tally::of(0);
    if order.warmup == 0 {
        tally.open();
    }
    let (mut sent, mut present, mut answered, mut batch) = (vec![0u64; count], 0usize, 0, 0);
    let mut away = 0u64;
    // The number of the next request, and of the next one to hedge.
    let (mut number, mut late) = (0u64, 0u64);
    let mut arrival = SimTime::at(coming.next());
    while answered < order.warmup + order.counted {
        batch += 1;
        if batch == BATCH {
            pillars_core::interrupt::tick();
            batch = 0;
        }
        while late < number && state.request(late).is_answered {
            late += 1;
        }
        while state.gone < late
            && state.requests.front().is_some_and(|it| it.is_answered && it.at == [None; 2])
        {
            state.requests.pop_front();
            state.gone += 1;
        }
        let hedged = if late < number {
            state.request(late).came.after(hedge.delay)
        } else {
            SimTime::NEVER
        };
        let first = earliest(state.departures.first(), hedged.exact());
        let horizon = state.now.horizon_of(earliest(first, arrival.exact()));
        if horizon == f64::INFINITY {
            break;
        }

        let departure =
            (state.departures.first() <= horizon).then(|| state.departures.due(horizon));
        state.now.advance(instant(departure.map_or(hedged, |(_, end)| end), arrival, horizon));
        let now = state.now.clock();
        tally.advance(now, state.waiting as f64, present as f64, state.busy as f64);
        (state.servers.now, state.servers.told) = (now, state.now.time.exact());
        if let Some((at, _)) = departure {
            let began = state.began[at].clock;
            let Some(copy) = state.leave(at, 0) else { break };
            let request = state.request(copy.number);
            if std::mem::replace(&mut request.is_answered, true) {
                continue;
            }
            let (came, is_hedged) = (request.came.clock, request.is_hedged);
            let other = request.at.into_iter().flatten().next();
            if let Some(other) = other.filter(|_| hedge.is_cancelled) {
                let place = state.lines[other].iter().position(|it| it.number == copy.number);
                place.and_then(|place| state.leave(other, place));
            }
            present -= 1;
            tally.stayed += now - came;
            let visit = Visit {
                number: copy.number,
                class: 0,
                arrival: came,
                wait: began - came,
                service: copy.service,
                departure: now,
                retries: u32::from(is_hedged),
                outcome: Outcome::Served,
            };
            tally.count(&visit);
            left(&visit, at);
            answered += 1;
            if answered == order.warmup {
                tally.open();
            }
            continue;
        }
        let (at, which, service) = if hedged.exact() <= horizon {
            let request = state.request(late);
            request.is_hedged = true;
            let has_it = request.at[0].unwrap_or_default();
            late += 1;
            (state.other(has_it), late - 1, copies.next())
        } else {
            state.requests.push_back(Request { came: state.now.time, ..Request::default() });
            number += 1;
            present += 1;
            state.waiting += 1;
            arrival = arrival.after(coming.next());
            (state.chooser.choose(&state.servers), number - 1, services.next())
        };
        if tally.opened.is_some() {
            sent[at] += 1;
            away += u64::from(state.chooser.is_away);
        }
        state.join(at, which, service / balancer.speeds[at]);
    }
    let inside = state.requests.iter().filter(|it| !it.is_answered).map(|it| it.came.clock);
    let has_own = matches!(balancer.policy, LoadBalancingPolicy::Ring { .. });
    Run { sent, away: has_own.then_some(away), ..tally.close(count, inside) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Arrivals, Fanout};
    use pillars_core::sim::{Distribution, Trials};

    /// If both copies are sent at once and the later one is cancelled, the mean time in the system is the sum over i
    /// from d to k of 1 / (k μ C(k-1, d-1) / C(i-1, d-1) - k λ), with k servers and d = 2 copies (Gardner and others,
    /// Redundancy-d, 2017).
    #[test]
    fn copies_that_are_sent_at_once_have_a_closed_form() {
        for (servers, load) in [(2, 0.7), (3, 0.6), (10, 0.8)] {
            let (k, lambda) = (servers as f64, load);
            let truth: f64 =
                (2..=servers).map(|i| 1.0 / (k * (k - 1.0) / (i as f64 - 1.0) - k * lambda)).sum();
            let hedged = Balancer::memoryless(load, servers).hedge_after(1e-9);
            let run = hedged.simulate(Trials::new(20, 20_000).seed(7));
            let time = run.time_in_system;
            assert!(
                time.error_in_half_widths(truth) < 2.5 && time.half_width < 0.05 * truth,
                "{servers} servers: {time}, not {truth}"
            );
            assert!((run.attempts.mean - 2.0).abs() < 1e-3, "{}", run.attempts);
        }
    }

    /// Without queueing, the latency equals that of a [`Fanout`] with one leaf, and copies do not delay other requests.
    #[test]
    fn without_load_only_the_delay_counts() {
        let work = Distribution::hyperexponential(&[(0.9, 1.0), (0.1, 20.0)]);
        let fan = Fanout::new(work.clone(), 1).hedge_after(3.0);
        let idle = Balancer::new(Arrivals::poisson(1e-5), work, 4).hedge_after(3.0);
        for hedged in [idle.clone(), idle.without_cancelling()] {
            let run = hedged.simulate(Trials::new(20, 20_000).seed(3));
            assert!(run.attempts.half_width < 0.01, "{}", run.attempts);
            assert!(run.attempts.error_in_half_widths(fan.asked()) < 2.5, "{}", run.attempts);
            for p in [0.5, 0.9, 0.99] {
                let (found, truth) = (run.time_quantile(p), fan.quantile(p));
                assert!((found.mean / truth - 1.0).abs() < 0.03, "{p}: {found}, not {truth}");
            }
        }
    }

    /// With any policy, a very long hedging delay changes nothing, and a copy always goes to a different server.
    #[test]
    fn every_policy_can_be_hedged() {
        let trials = Trials::new(2, 5000).seed(11);
        for policy in [
            LoadBalancingPolicy::Random,
            LoadBalancingPolicy::RoundRobin,
            LoadBalancingPolicy::Weighted(vec![1.0, 0.0, 0.0]),
            LoadBalancingPolicy::LeastConnections,
            LoadBalancingPolicy::LeastWork,
            LoadBalancingPolicy::TWO_CHOICES,
            LoadBalancingPolicy::JoinIdleQueue,
            LoadBalancingPolicy::PeakEwma { decay: 10.0 },
            LoadBalancingPolicy::Ring { keys: 1, points: 5, bound: f64::INFINITY },
            LoadBalancingPolicy::custom(|_, _| 0),
        ] {
            let servers = Balancer::memoryless(0.3, 3).policy(policy);
            let (plain, never) = (servers.simulate(trials), servers.clone().hedge_after(1e9));
            let never = never.simulate(trials);
            let name = servers.policy.name();
            assert!(
                (never.time_in_system.mean / plain.time_in_system.mean - 1.0).abs() < 1e-9,
                "{name}"
            );
            assert!((never.utilization.mean / plain.utilization.mean - 1.0).abs() < 1e-9, "{name}");
            let hedged = servers.clone().hedge_after(1.0).simulate(trials);
            assert!(hedged.time_quantile(0.99).mean < plain.time_quantile(0.99).mean, "{name}");
            let kept = servers.hedge_after(1.0).without_cancelling().simulate(trials);
            assert!(kept.utilization.mean > hedged.utilization.mean, "{name}");
        }
    }

    /// Computed by hand: requests arrive at times 0, 1, 2 and 6, and go to two servers in turn. Each takes 4 units of
    /// time, and is hedged after 3.
    #[test]
    fn a_copy_stands_in_line_like_any_other() {
        let came = Arrivals::trace(&[0.0, 1.0, 2.0, 6.0]);
        let servers = Balancer::new(came, Distribution::deterministic(4.0), 2)
            .policy(LoadBalancingPolicy::RoundRobin)
            .hedge_after(3.0);
        let ends = |servers: &Balancer| {
            let order = Order { seed: 0, replication: 0, warmup: 0, counted: 4 };
            let mut ends = vec![];
            servers.run(order, |visit, server| ends.push((visit.number, visit.departure, server)));
            ends
        };
        // Server 0 serves requests 0, 2 and 3. The copy of request 1 waits in its queue from time 4 to 5.
        assert_eq!(ends(&servers), [(0, 4.0, 0), (1, 5.0, 1), (2, 8.0, 0), (3, 12.0, 0)]);
        // Without cancelling, server 0 serves that copy from time 8 to 12. Server 1 serves the copies of requests 0 and
        // 2 from time 5 to 13.
        let kept = servers.without_cancelling();
        assert_eq!(ends(&kept), [(0, 4.0, 0), (1, 5.0, 1), (2, 8.0, 0), (3, 16.0, 0)]);
    }

    #[test]
    #[should_panic(
        expected = "Balancer::hedge_after: a copy goes to another server, but there is only one"
    )]
    fn one_server_has_no_other() {
        let _ = Balancer::memoryless(0.5, 1).hedge_after(1.0);
    }
}
