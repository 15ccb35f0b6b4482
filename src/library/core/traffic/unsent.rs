//! The requests that clients would have sent if they had not been waiting for a timeout.
//!
//! A client that waits for each response sends few requests during an outage, so a plain count makes the outage look
//! short (*coordinated omission*). Shares and percentiles therefore also count the requests that it would have sent at
//! its usual pace. Each of these is taken to fare like the client's request before it or after it.
//!
//! A fault changes the pace in smaller ways too: it slows the responses that do come, and a client that is refused at once
//! returns sooner than the others. Such requests count in proportion to the time that they take.

use super::{Attempt, Traffic};
use crate::doubt::{Cause, Doubt};
use crate::sim::Estimate;
use crate::sim::pooled::{self, Weighted};
use std::collections::BTreeMap;
use std::ops::Range;

/// Requests that a client did not send.
pub struct Unsent<'a> {
    pub during: Range<f64>,
    /// Their number in a millisecond.
    rate: f64,
    /// The request whose fate they share.
    pub like: &'a Attempt,
}

impl Unsent<'_> {
    /// Their number in a period.
    pub fn count(&self, period: &Range<f64>) -> f64 {
        self.rate * (self.during.end.min(period.end) - self.during.start.max(period.start)).max(0.0)
    }
}

/// The last attempts of some requests, each with the number of requests that it stands for.
pub type Requests<'a> = Vec<(&'a Attempt, f64)>;

impl Traffic {
    /// The selected requests that were sent in these periods, or would have been.
    pub fn requests(
        &self,
        periods: &[Range<f64>],
        is_selected: &dyn Fn(&Attempt) -> bool,
    ) -> Requests<'_> {
        let is_sent = |it: &&Attempt| {
            it.fate.is_some() && periods.iter().any(|during| during.contains(&it.first_sent))
        };
        let weight = self.weights();
        let sent = self.attempts.iter().filter(is_sent).map(|it| (it, weight(it)));
        let unsent = self
            .unsent()
            .into_iter()
            .map(|it| (it.like, periods.iter().map(|during| it.count(during)).sum()));
        sent.chain(unsent).filter(|(request, count)| *count > 0.0 && is_selected(request)).collect()
    }

    /// What each client did not send while it waited for a request that failed.
    pub fn unsent(&self) -> Vec<Unsent<'_>> {
        let Some((clients, usual_gap)) = self.disturbed_clients() else { return vec![] };
        clients.iter().flat_map(|requests| self.unsent_by(requests, usual_gap)).collect()
    }

    /// The number of requests for which a request stands, apart from those that are [unsent](Self::unsent).
    pub fn weights(&self) -> impl Fn(&Attempt) -> f64 {
        let (clients, usual_gap) = self.disturbed_clients().unwrap_or_default();
        let kind = move |it: &Attempt| match it.latency() {
            _ if !self.is_in_fault(it) => None,
            Some(_) => Some(0),
            None => (it.ended - it.first_sent <= usual_gap).then_some(1),
        };
        let gaps = [0, 1].map(|wanted| mean_gap(&clients, &|it| kind(it) == Some(wanted)));
        move |request| {
            let gap = kind(request).map(|kind| gaps[kind]).filter(|gap| gap.is_finite());
            gap.map_or(1.0, |gap| gap / usual_gap)
        }
    }

    /// If clients wait for their responses and some have failed: their requests, and the usual time from one to the next.
    fn disturbed_clients(&self) -> Option<(Vec<Vec<&Attempt>>, f64)> {
        let has_failed = |it: &Attempt| it.fate.is_some() && it.latency().is_none();
        (self.is_closed && self.attempts.iter().any(has_failed)).then_some(())?;
        let clients = self.by_client();
        let gap = |in_fault| {
            mean_gap(&clients, &|it| it.latency().is_some() && self.is_in_fault(it) == in_fault)
        };
        let usual_gap = gap(false).min(gap(true));
        usual_gap.is_finite().then_some((clients, usual_gap))
    }

    fn is_in_fault(&self, request: &Attempt) -> bool {
        let overlaps = |it: &Range<f64>| request.first_sent < it.end && it.start <= request.ended;
        self.faults.iter().any(|(during, _)| overlaps(during))
    }

    /// The last attempts of each client's requests.
    fn by_client(&self) -> Vec<Vec<&Attempt>> {
        let mut clients: BTreeMap<usize, Vec<&Attempt>> = BTreeMap::new();
        for request in self.attempts.iter().filter(|it| it.fate.is_some()) {
            clients.entry(request.client).or_default().push(request);
        }
        clients.into_values().collect()
    }

    fn unsent_by<'a>(&self, requests: &[&'a Attempt], usual_gap: f64) -> Vec<Unsent<'a>> {
        let mut unsent = vec![];
        let mut is_outage = false;
        for (at, &request) in requests.iter().enumerate() {
            // The think time is no wait, and a quick refusal holds nobody up.
            let wait = request.first_sent..request.ended.min(self.until);
            if request.latency().is_some() || wait.end - wait.start <= usual_gap {
                is_outage &= request.latency().is_none();
                continue;
            }
            let before = at.checked_sub(1).map(|at| requests[at]);
            let since = before.map_or(f64::NEG_INFINITY, |it| it.first_sent);
            is_outage |=
                self.faults.iter().any(|(during, _)| (since..wait.end).contains(&during.start));
            // A history does not know its faults, so there a second failure in a row shows the outage.
            is_outage |= self.is_observed && before.is_some_and(|it| it.latency().is_none());

            // A request that was lost by chance says nothing about the next ones. An outage lasts until its fault
            // ends, or else until some time during the last wait.
            let next = requests.get(at + 1).copied();
            let until_next = wait.start..next.map_or(wait.end, |it| it.first_sent);
            let ends = self.faults.iter().map(|(during, _)| during.end);
            let end = ends.filter(|end| until_next.contains(end)).reduce(f64::max);
            let change = match (next, is_outage) {
                // In a history, a new client may take the place of one that has timed out.
                (None, false) if wait.end < self.until => wait.end,
                (_, false) => wait.start,
                (Some(_), true) if !self.is_observed => {
                    end.unwrap_or(wait.start.midpoint(wait.end)).min(wait.end)
                }
                (_, true) => end.unwrap_or(wait.end),
            };
            let rate = 1.0 / usual_gap;
            unsent.push(Unsent { during: wait.start..change, rate, like: request });
            unsent.extend(next.map(|like| Unsent { during: change..wait.end, rate, like }));
        }
        unsent
    }
}

/// The mean time from a selected request to the next of the same client. It is infinite if there is none.
fn mean_gap(clients: &[Vec<&Attempt>], is_selected: &dyn Fn(&Attempt) -> bool) -> f64 {
    let pairs = clients.iter().flat_map(|requests| requests.windows(2));
    let gaps = pairs.filter(|it| is_selected(it[0])).map(|it| it[1].first_sent - it[0].first_sent);
    let (sum, count) = gaps.fold((0.0, 0.0), |(sum, count), gap| (sum + gap, count + 1.0));
    if sum > 0.0 { sum / count } else { f64::INFINITY }
}

/// The share of the requests of several runs that have a property.
pub fn share(runs: &[Requests], has: &dyn Fn(&Attempt) -> bool) -> Estimate {
    let part = |run: &Requests| {
        let count = |(part, all): (f64, f64), (request, count): &(&Attempt, f64)| {
            (part + if has(request) { *count } else { 0.0 }, all + count)
        };
        let (part, all) = run.iter().fold((0.0, 0.0), count);
        (part.round(), all.round())
    };
    Estimate::of_parts(&runs.iter().map(part).collect::<Vec<_>>())
}

/// The latencies of some requests. One that got no response is infinitely late.
pub fn latencies(requests: &Requests) -> Weighted {
    Weighted(
        requests
            .iter()
            .map(|(it, count)| (it.latency().unwrap_or(f64::INFINITY), *count))
            .collect(),
    )
}

/// The `p`-quantile of the latency in several runs.
#[track_caller]
pub fn latency_quantile(runs: &[Requests], p: f64) -> Estimate {
    pooled::quantile(&runs.iter().map(latencies).collect::<Vec<_>>(), p)
}

/// The warning that the `p`-quantile would be clearly above its `estimate` if slow responses had not held clients up.
pub fn held_up(
    runs: &[Traffic],
    selected: &[Requests],
    estimate: &Estimate,
    p: f64,
) -> Option<Doubt> {
    const CLEARLY: f64 = 1.25;
    runs.first().filter(|run| run.is_closed && !run.faults.is_empty())?;

    let slow = CLEARLY * estimate.high();
    let (mut above, mut all) = (0.0, 0.0);
    for (run, requests) in runs.iter().zip(selected) {
        let gap = mean_gap(&run.by_client(), &|it| it.latency().is_some());
        for (request, count) in requests {
            // The requests that its client did not send meanwhile would have waited for the same moment.
            let wait = request.latency().filter(|_| run.is_in_fault(request)).unwrap_or(0.0);
            let is_slow = request.latency().is_none_or(|it| it > slow);
            above += count * (f64::from(is_slow) + ((wait - slow).max(0.0) / gap).floor());
            all += count * (1.0 + (wait / gap).floor());
        }
    }

    let is_too_low = above > CLEARLY * (1.0 - p) * all;
    let sentence = "The latency is too low, because clients send fewer requests while a fault slows the responses \
                    (coordinated omission); measure each node and period apart, or use `arrivals`.";
    is_too_low.then(|| Doubt::new(Cause::NeverSent, sentence))
}
