//! What the starts and ends of requests tell about the servers.

use super::goodness_of_fit::{Contrast, contrast, mean, moments, quantile};
use super::request::Request;
use pillars_core::sorting::{SharedSort as _, sort_numbers};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The smallest number of waiting requests that shows a period with other staffing.
const SHORTEST_PERIOD: usize = 50;

/// How often a log may be divided in the search for changes of the staffing.
const DIVISIONS: u32 = 6;

/// The score from which a change of the staffing counts. It is high, because successive counts of
/// busy servers are correlated.
const CHANGED: f64 = 10.0;

/// The score below which the services of queued requests are shorter than the others.
const SHORTER: f64 = -3.2;

/// The share of the variance that more servers must explain, times the number of requests. Chance
/// gives it in about 1 of 40 logs, or fewer.
const BETTER: f64 = 4.0;

/// The number of response times that stand for their distribution.
const SAMPLED: usize = 2000;

/// Times of at least 0, of which the earliest is at hand.
#[derive(Clone, Debug, Default)]
pub struct Earliest(BinaryHeap<Reverse<u64>>);

impl Earliest {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn push(&mut self, time: f64) {
        // Numbers without a sign have the order of their bits.
        self.0.push(Reverse(time.abs().to_bits()));
    }

    pub fn pop(&mut self) -> Option<f64> {
        self.0.pop().map(|first| f64::from_bits(first.0))
    }

    /// Removes the times up to `now`.
    pub fn advance(&mut self, now: f64) {
        while self.0.peek().is_some_and(|first| f64::from_bits(first.0) <= now) {
            self.0.pop();
        }
    }

    /// When one of `servers` is free for a request that arrives `now`, if these times are the ends
    /// of the requests before it.
    pub fn free(&mut self, now: f64, servers: usize) -> f64 {
        self.advance(now);
        while self.len() > servers {
            self.pop();
        }
        let first = self.0.peek().filter(|_| self.len() == servers);
        first.map_or(now, |first| f64::from_bits(first.0))
    }
}

/// The wait of each request in a first-come-first-served queue with this many servers, given the
/// logged ends of the requests before it.
pub fn implied_waits(requests: &[Request], servers: usize) -> Vec<f64> {
    least_waits(requests, servers, 0.0)
}

/// The same without the requests that came less than `tolerance` earlier, because rounding can swap
/// two arrivals.
pub fn least_waits(requests: &[Request], servers: usize, tolerance: f64) -> Vec<f64> {
    let (mut ends, mut ahead) = (Earliest::default(), requests.iter().enumerate().peekable());
    let wait = |(at, request): (usize, &Request)| {
        let is_ahead = |(other, it): &(usize, &Request)| {
            *other < at && it.arrival + tolerance <= request.arrival
        };
        while let Some((_, other)) = ahead.next_if(is_ahead) {
            if !other.response.is_nan() {
                ends.push(other.arrival + other.response);
            }
        }
        ends.free(request.arrival, servers) - request.arrival
    };
    requests.iter().enumerate().map(wait).collect()
}

/// How well a number of servers explains logged response times.
#[derive(Clone, Copy, Debug)]
pub struct Explanation {
    /// The number of requests that found all servers busy.
    pub queued: usize,
    /// The number of those that ended before a server was free.
    pub too_early: usize,
    /// The implied service times of the queued requests beside those of the others.
    services: Contrast,
    /// The same for the response times.
    pub responses: Contrast,
}

impl Explanation {
    pub fn of(requests: &[Request], servers: usize, tolerance: f64) -> Self {
        Self::above(requests, servers, tolerance, f64::MIN)
    }

    /// The same for a log without the response times up to `floor`. It has shorter services only
    /// among the queued requests, so these are not compared.
    pub fn above(requests: &[Request], servers: usize, tolerance: f64, floor: f64) -> Self {
        let waits = implied_waits(requests, servers);
        let served = || requests.iter().zip(&waits).filter(|(it, _)| !it.response.is_nan());
        Self {
            queued: served().filter(|(_, wait)| **wait > tolerance).count(),
            too_early: served().filter(|(it, wait)| it.response + tolerance < **wait).count(),
            services: contrast(
                served()
                    .map(|(it, wait)| (*wait > tolerance, it.response - wait))
                    .filter(|(_, service)| *service > floor),
            ),
            responses: contrast(served().map(|(it, wait)| (*wait > tolerance, it.response))),
        }
    }

    /// Whether hardly any request has ended before a server was free.
    pub fn keeps_order(&self) -> bool {
        self.too_early <= self.queued / 200
    }

    /// With too few servers, requests seem to end before they start, or to need less service
    /// whenever they have waited.
    pub fn needs_more_servers(&self) -> bool {
        !self.keeps_order() || (self.services.score < SHORTER && self.services.ratio < 0.85)
    }
}

/// Whether the requests that found all of these servers busy have really waited. Where there is a
/// server for everyone, a few requests fit a smaller number by chance. Longer response times count as
/// evidence from the given `score` on.
pub fn shows_a_queue(requests: &[Request], servers: usize, tolerance: f64, score: f64) -> bool {
    let read = Explanation::of(requests, servers, tolerance);
    !read.needs_more_servers()
        && (read.responses.score > score || orderliness(requests, servers, tolerance) > 4.0)
}

/// How many more requests keep the order of a queue for these servers than chance would have it.
/// Servers that slow each other down give longer response times too, but not this order.
pub fn orderliness(requests: &[Request], servers: usize, tolerance: f64) -> f64 {
    let served = || requests.iter().filter(|request| !request.response.is_nan());
    let step = served().count() / SAMPLED + 1;
    let mut responses: Vec<f64> = served().step_by(step).map(|it| it.response).collect();
    sort_numbers(&mut responses);
    // Without a queue, this many requests would have ended before a server was free.
    let waits = requests.iter().zip(implied_waits(requests, servers));
    let waits = waits.filter(|(request, _)| !request.response.is_nan());
    let shorter = waits.map(|(_, wait)| responses.partition_point(|it| it + tolerance < wait));
    let expected = shorter.sum::<usize>() as f64 / responses.len() as f64;
    expected - 3.0 * Explanation::of(requests, servers, tolerance).too_early as f64
}

/// The smallest number of servers that explains the logged response times, which are all above `floor`.
pub fn servers_by_ends(requests: &[Request], tolerance: f64, floor: f64) -> usize {
    let read = |servers| Explanation::above(requests, servers, tolerance, floor);
    let least = smallest(1, |servers| !read(servers).needs_more_servers());
    // A small difference only counts if another server lessens it.
    let least = smallest(least, |servers| {
        let these = read(servers).services;
        these.score > SHORTER || read(servers + 1).services.ratio - 1.0 > 1.0 - these.ratio
    });
    // If few services are short, too few servers keep the order too. But a wrong wait adds its error
    // to the service time, so the right number leaves the least variance.
    let variance = |servers| {
        let services = requests.iter().zip(implied_waits(requests, servers));
        let services = services.map(|(it, wait)| it.response - wait).filter(|it| !it.is_nan());
        let (mean, scv) = moments(&services.collect::<Vec<_>>());
        scv * mean * mean + tolerance * tolerance
    };
    smallest(least, |servers| {
        let steps = std::iter::successors(Some(1), |step| (4 * step < servers).then_some(2 * step));
        let best = steps.map(|step| variance(servers + step)).fold(f64::INFINITY, f64::min);
        ((1.0 - best / variance(servers)) * requests.len() as f64).max(0.0) < BETTER
    })
}

/// The smallest count from `least` on that `is_enough`, where all larger ones are enough too.
pub fn smallest(least: usize, mut is_enough: impl FnMut(usize) -> bool) -> usize {
    let (mut low, mut high) = (least, least);
    while !is_enough(high) {
        (low, high) = (high + 1, high + (high - least).max(1));
    }
    while low < high {
        let middle = low.midpoint(high);
        if is_enough(middle) { high = middle } else { low = middle + 1 }
    }
    high
}

/// For each request, the number of busy servers just after its service began; NaN if that time is
/// not known.
pub fn busy_at_starts(requests: &[Request], tolerance: f64) -> Vec<f64> {
    let mut starts: Vec<(f64, usize)> = (requests.iter().enumerate())
        .filter(|(_, request)| !(request.wait + request.service).is_nan())
        .map(|(at, request)| (request.arrival + request.wait, at))
        .collect();
    starts.order_by(|a, b| a.0.total_cmp(&b.0));
    let (mut ends, mut busy) = (Earliest::default(), vec![f64::NAN; requests.len()]);
    for (start, at) in starts {
        ends.advance(start + tolerance);
        ends.push(start + requests[at].service);
        busy[at] = ends.len() as f64;
    }
    busy
}

/// The indices at which periods of constant staffing begin. `levels` has the number of busy servers
/// for each request that had to wait, and NaN for the others.
pub fn periods(levels: &[f64]) -> Vec<usize> {
    let (places, known): (Vec<usize>, Vec<f64>) =
        levels.iter().copied().enumerate().filter(|(_, level)| !level.is_nan()).unzip();
    let mut cuts = vec![];
    divide(&known, 0, DIVISIONS, &mut cuts);
    std::iter::once(0).chain(cuts.into_iter().map(|cut| places[cut])).collect()
}

/// Binary segmentation: cuts where the means on both sides differ most, and goes on in each part.
fn divide(levels: &[f64], offset: usize, depth: u32, cuts: &mut Vec<usize>) {
    if depth == 0 || levels.len() < 2 * SHORTEST_PERIOD {
        return;
    }
    let (count, level) = (levels.len() as f64, mean(levels.iter().copied()));
    let (mut excess, mut best) = (0.0, (0.0, SHORTEST_PERIOD));
    for cut in 1..=levels.len() - SHORTEST_PERIOD {
        excess += levels[cut - 1] - level;
        let gain = excess * excess / (cut as f64 * (count - cut as f64));
        if cut >= SHORTEST_PERIOD && gain > best.0 {
            best = (gain, cut);
        }
    }
    let (before, after) = levels.split_at(best.1);
    let change = contrast(levels.iter().enumerate().map(|(at, level)| (at < best.1, *level)));
    let median = |part: &[f64]| quantile(part.iter().copied(), 0.5);
    if change.score.abs() > CHANGED && median(before) != median(after) {
        divide(before, offset, depth - 1, cuts);
        cuts.push(offset + best.1);
        divide(after, offset + best.1, depth - 1, cuts);
    }
}
