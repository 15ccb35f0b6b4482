//! Signs that the columns of a log are not what they are said to be.

use super::finding::Finding;
use super::goodness_of_fit::{mean, quantile};
use super::request::Request;
use super::requests::{Logged, Requests};
use super::servers::Explanation;

/// The load from which a wrong unit is more likely than a wrong number of servers.
const FAR_ABOVE: f64 = 20.0;

/// The highest load that arrivals in milliseconds beside durations in seconds can give.
const IDLE: f64 = 0.0012;

/// Unix times in seconds stay below this for three thousand years; in milliseconds they are above.
const UNIX_MILLISECONDS: f64 = 1e11;

/// The mean number of busy servers that the logged durations amount to.
pub fn offered(log: &Requests) -> f64 {
    log.duration * log.all.iter().filter(|request| !request.is_abandoned).count() as f64
        / log.span()
}

pub fn findings(log: &Requests) -> Vec<Finding> {
    let share = |is_it: &dyn Fn(&Request) -> bool| {
        log.all.iter().filter(|request| is_it(request)).count() as f64 / log.all.len() as f64
    };
    let mut findings: Vec<Finding> = load(log).into_iter().collect();
    // A response time may include a little more, such as the time to connect.
    let is_odd = |it: &Request| {
        let parts = it.wait.max(0.0) + it.service.max(0.0);
        parts > 2.0 * it.response + log.tolerance()
            || !log.is_in_seconds
                && it.response + it.outside > 100.0 * (it.wait + it.service + log.tolerance())
            || (log.logged == Logged::Both && it.wait.is_nan() && it.service > it.response)
    };
    let odd = share(&is_odd);
    if odd > 0.1 {
        findings.push(Finding::Inconsistent { share: odd });
    }
    if log.negative > 0 {
        findings.push(Finding::NegativeDurations { requests: log.negative });
    }
    let zeros = share(&|request| log.logged.duration(request) == 0.0);
    if zeros > 0.25 {
        findings.push(Finding::ZeroDurations { share: zeros });
    }
    if services_include_waits(log) {
        findings.push(Finding::ServicesIncludeWaits);
    }
    findings
}

/// The finding about a load that is too high or too low to be true.
fn load(log: &Requests) -> Option<Finding> {
    let (offered, span) = (offered(log), log.span());
    let servers = log.servers.map(|servers| servers as f64);
    // Logged ends may show that the servers caught up after the last arrival.
    let ends = log.all.iter().map(|request| request.arrival + request.response);
    let stretch = if log.logged == Logged::Both { ends.fold(span, f64::max) / span } else { 1.0 };
    let load = servers.filter(|_| log.logged != Logged::Responses).map(|it| offered / it);
    let is_whole = |value: f64| value.is_nan() || value.fract() == 0.0;
    let is_counted = log.all.iter().all(|request| is_whole(log.logged.duration(request)))
        && !log.all.iter().all(|request| is_whole(request.arrival - log.all[0].arrival));

    let is_too_long = match load {
        Some(load) => load > FAR_ABOVE && load > stretch,
        None => log.duration > span || (is_counted && offered > 10.0 * FAR_ABOVE),
    };
    // In a queue, a wait exceeds the one before it by at most a service time.
    let rises = log.all.array_windows().map(|[one, next]| (next.wait - one.wait).abs() / 2.0);
    if !log.is_in_seconds && (is_too_long || mean(rises) > FAR_ABOVE * log.duration) {
        return Some(Finding::MixedUnits { offered });
    }
    if let Some(load) = load.filter(|load| *load > stretch) {
        return Some(Finding::ImpossibleLoad { load });
    }
    let load = offered / servers.unwrap_or(1.0);
    if log.is_in_seconds || load > IDLE * if servers.is_some() { 1.0 } else { 8.0 } {
        return None;
    }
    let has_queue = quantile(log.all.iter().map(|request| request.wait), 0.9) > log.duration;
    let is_mixed = has_queue || log.all[0].spread > UNIX_MILLISECONDS;
    Some(if is_mixed { Finding::MixedUnits { offered } } else { Finding::Idle { load } })
}

/// True service times do not depend on the requests before. Response times are longer when all
/// servers are busy, and never end before one is free.
fn services_include_waits(log: &Requests) -> bool {
    let Some(servers) = log.servers.filter(|_| log.logged == Logged::Services) else {
        return false;
    };
    let as_responses: Vec<Request> =
        log.all.iter().map(|request| Request { response: request.service, ..*request }).collect();
    let read = Explanation::of(&as_responses, servers, log.tolerance());
    log.is_sharp() && !read.needs_more_servers() && read.responses.score > 4.0
}
