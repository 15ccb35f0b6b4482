//! Queues with general service times or disciplines: M/G/1, GI/M/1, M/D/c, priorities, and
//! approximations.

use super::tail::Tail;
use super::{Theory, TheoryError, sizes};
use crate::discipline::Discipline;
use crate::queue::Queue;
use pillars_core::roots::Bracket;
use pillars_core::sim::Distribution;
use pillars_core::sim::integral::gauss;
use statrs::function::gamma::gamma_lr;

/// M/G/1, by its discipline.
pub(super) fn of(queue: &Queue) -> Result<Theory, TheoryError> {
    let arrivals = queue.arrival_rate();
    let load = queue.offered_load();
    let shares = queue.shares();
    let second: f64 = shares.iter().map(|(share, service)| share * service.moment(2)).sum();
    // The mean residual service time, weighted by the load.
    let residual = arrivals * second / 2.0;
    let finite = || match second.is_finite() {
        true => Ok(()),
        false => Err(TheoryError::Infinite { what: "second moment of the service time" }),
    };
    let by = |wait: f64, waiting: Option<f64>, source: &'static str| {
        Ok(Theory::from_wait(queue, wait, waiting, source))
    };
    match &queue.discipline {
        Discipline::Fifo | Discipline::Lifo | Discipline::Siro => {
            finite()?;
            // The mean work is the same for any order, and so is the mean wait.
            by(residual / (1.0 - load), Some(load), "Pollaczek, 1930; Khinchin, 1932")
        }
        Discipline::Ps | Discipline::LifoPreemptive => {
            // Only the mean of the service time matters.
            let mean = load / arrivals;
            by(mean / (1.0 - load) - mean, None, "Sakata, Noguchi and Oizumi, 1969")
        }
        Discipline::Sjf | Discipline::Srpt if queue.classes.is_empty() => {
            let wait = sizes::wait(&queue.discipline, arrivals, &queue.service)?;
            let waiting = matches!(queue.discipline, Discipline::Sjf).then_some(load);
            by(wait, waiting, "Schrage and Miller, 1966; Phipps, 1956")
        }
        Discipline::Priority => {
            finite()?;
            let waits = classes(queue, |before, after| residual / ((1.0 - before) * (1.0 - after)));
            let mean = shares.iter().zip(&waits).map(|((share, _), wait)| share * wait).sum();
            by(mean, Some(load), "Cobham, 1954")
        }
        Discipline::PriorityPreemptive => {
            finite()?;
            let mean = shares.iter().zip(preemptive(queue)).map(|((share, _), wait)| share * wait);
            by(mean.sum(), None, "White and Christie, 1958")
        }
        _ => Err(TheoryError::Unknown("this queue discipline")),
    }
}

/// The mean wait of each class, as a function of the load of the classes before it, and of those up
/// to and including it.
fn classes(queue: &Queue, wait: impl Fn(f64, f64) -> f64) -> Vec<f64> {
    let arrivals = queue.arrival_rate();
    let mut before = 0.0;
    let of = |(share, service): (f64, &Distribution)| {
        let after = before + arrivals * share * service.mean();
        wait(std::mem::replace(&mut before, after), after)
    };
    queue.shares().into_iter().map(of).collect()
}

/// Preemptive resume: only the classes up to a customer's own matter.
fn preemptive(queue: &Queue) -> Vec<f64> {
    let arrivals = queue.arrival_rate();
    let (mut before, mut residual) = (0.0, 0.0);
    let of = |(share, service): (f64, &Distribution)| {
        let after = before + arrivals * share * service.mean();
        residual += arrivals * share * service.moment(2) / 2.0;
        let stay = service.mean() / (1.0 - before) + residual / ((1.0 - before) * (1.0 - after));
        before = after;
        stay - service.mean()
    };
    queue.shares().into_iter().map(of).collect()
}

/// The service rate of all classes, if their service times are exponential and equal.
pub(super) fn alike(queue: &Queue) -> Option<f64> {
    let rates: Option<Vec<f64>> =
        queue.shares().into_iter().map(|(_, service)| service.rate_if_exponential()).collect();
    let rates = rates?;
    let same = |rate: &f64| (rate / rates[0] - 1.0).abs() < 1e-12;
    rates.iter().all(same).then(|| rates[0])
}

/// M/M/c with classes of equal service times: the mean number is that of FIFO.
pub(super) fn ranked(queue: &Queue) -> Result<Theory, TheoryError> {
    let shares = queue.shares();
    let waits = ranks(queue)?;
    let mean = shares.iter().zip(&waits).map(|((share, _), wait)| share * wait).sum();
    let (waiting, source) = match queue.discipline {
        Discipline::PriorityPreemptive => (None, "Erlang, 1917, class by class"),
        _ => (Some(super::erlang_c(queue.servers(), queue.offered_load())?), "Cobham, 1954"),
    };
    Ok(Theory::from_wait(queue, mean, waiting, source))
}

/// The mean wait of each of these classes.
fn ranks(queue: &Queue) -> Result<Vec<f64>, TheoryError> {
    let unknown = TheoryError::Unknown("several servers with classes and this queue discipline");
    let (servers, rate) = (queue.servers() as f64, alike(queue).ok_or(unknown)?);
    match queue.discipline {
        Discipline::Fifo | Discipline::Lifo | Discipline::Siro => {
            let waiting = super::erlang_c(queue.servers(), queue.offered_load())?;
            let wait = waiting / (servers * rate - queue.arrival_rate());
            Ok(vec![wait; queue.shares().len()])
        }
        Discipline::Priority => {
            let waiting = super::erlang_c(queue.servers(), queue.offered_load())?;
            let wait = waiting / (servers * rate);
            Ok(classes(queue, |before, after| {
                wait / ((1.0 - before / servers) * (1.0 - after / servers))
            }))
        }
        Discipline::PriorityPreemptive => preemptive_ranks(queue, rate, usize::MAX),
        _ => Err(unknown),
    }
}

/// The mean waits of the first `count` classes, which are all served at this rate, with preemption.
fn preemptive_ranks(queue: &Queue, rate: f64, count: usize) -> Result<Vec<f64>, TheoryError> {
    // The classes up to a given one have the servers to themselves: an M/M/c, whose queue length is
    // known.
    let servers = queue.servers() as f64;
    let line = |load: f64| -> Result<f64, TheoryError> {
        match load > 0.0 {
            true => Ok(super::erlang_c(queue.servers(), load)? * load / (servers - load)),
            false => Ok(0.0),
        }
    };
    let mut load = 0.0;
    let of = |(share, _): (f64, &Distribution)| {
        // The wait of a class without customers is a limit.
        let more = (queue.arrival_rate() * share / rate).max(1e-9 * servers);
        let wait = (line(load + more)? - line(load)?) / (more * rate);
        load += more;
        Ok(wait)
    };
    queue.shares().into_iter().take(count).map(of).collect()
}

/// The mean wait of each class where the servers are never idle, if the first class has a finite one.
fn overloaded(queue: &Queue) -> Option<Vec<f64>> {
    let (servers, arrivals) = (queue.servers() as f64, queue.arrival_rate());
    let is_preemptive = matches!(queue.discipline, Discipline::PriorityPreemptive);
    let has_priorities = is_preemptive || matches!(queue.discipline, Discipline::Priority);
    if !has_priorities
        || !queue.arrivals.is_poisson()
        || queue.may_turn_away()
        || queue.breakdowns.is_some()
    {
        return None;
    }

    // The classes that fit, and the mean time until a server is free. The first class that does not fit takes the rest.
    let shares = queue.shares();
    let (mut stable, mut load, mut residual) = (0, 0.0, 0.0);
    for (share, service) in &shares {
        let carried = (arrivals * share * service.mean()).min(servers - load);
        residual += carried * service.moment(2) / (2.0 * service.mean());
        load += arrivals * share * service.mean();
        if load >= servers {
            break;
        }
        stable += 1;
    }

    let mut waits = if is_preemptive && queue.servers() == 1 {
        preemptive(queue)
    } else if is_preemptive {
        preemptive_ranks(queue, alike(queue)?, stable).ok()?
    } else {
        let first = if queue.servers() == 1 { residual } else { 1.0 / (servers * alike(queue)?) };
        classes(queue, |before, after| first / ((1.0 - before / servers) * (1.0 - after / servers)))
    };
    waits.truncate(stable);
    waits.resize(shares.len(), f64::INFINITY);
    waits[0].is_finite().then_some(waits)
}

impl Queue {
    /// The exact mean waiting time of each class with a priority discipline, in units of time.
    ///
    /// It covers M/G/1, without preemption (Cobham, 1954) and with it (White and Christie, 1958),
    /// and M/M/c if all classes have the same service times. A queue without classes has a single
    /// one.
    ///
    /// If the servers are overloaded, the first classes may still be served in a finite time. The
    /// wait of the others is infinite.
    ///
    /// # Errors
    /// For other queues, and if the first class alone overloads the servers.
    pub fn waits_by_class(&self) -> Result<Vec<f64>, TheoryError> {
        let theory = match self.theory() {
            Err(error @ TheoryError::Unstable { .. }) => return overloaded(self).ok_or(error),
            theory => theory?,
        };
        if self.classes.is_empty() {
            return Ok(vec![theory.wait]);
        }
        let second: f64 = self.shares().iter().map(|(p, service)| p * service.moment(2)).sum();
        let residual = self.arrival_rate() * second / 2.0;
        match (&self.discipline, self.servers()) {
            (Discipline::Priority, 1) => {
                Ok(classes(self, |before, after| residual / ((1.0 - before) * (1.0 - after))))
            }
            (Discipline::PriorityPreemptive, 1) => Ok(preemptive(self)),
            (_, 2..) => ranks(self),
            (Discipline::Fifo | Discipline::Lifo | Discipline::Siro, 1) => {
                Ok(vec![theory.wait; self.shares().len()])
            }
            _ => Err(TheoryError::Unknown("the classes of this queue")),
        }
    }

    /// An approximation of the mean waiting time of the queue G/G/c, first come, first served, in
    /// units of time: that of M/M/c times the mean of the squared coefficients of variation of
    /// interarrival and service times (Allen, 1978).
    ///
    /// For one server Kingman (1961) proved it as an upper bound in heavy traffic.
    ///
    /// # Errors
    /// If the servers are overloaded or fail, customers can leave without service, or the variation
    /// is infinite or unknown.
    pub fn allen_cunneen(&self) -> Result<f64, TheoryError> {
        self.check_trust();
        let Some(between) = self.arrivals.between() else {
            return Err(TheoryError::Unknown("arrivals that depend on one another"));
        };
        if self.may_turn_away() || self.breakdowns.is_some() {
            return Err(TheoryError::Unknown(
                "limited room, balking, patience or breakdowns by this approximation",
            ));
        }
        let waiting = super::erlang_c(self.servers(), self.offered_load())?;
        let shares = self.shares();
        let second: f64 = shares.iter().map(|(share, service)| share * service.moment(2)).sum();
        let variation = between.scv() + (second * self.service_rate().powi(2) - 1.0).max(0.0);
        if !variation.is_finite() {
            return Err(TheoryError::Infinite { what: "variance of arrivals or services" });
        }
        let spare = self.servers() as f64 * self.service_rate() - self.arrival_rate();
        Ok(waiting / spare * variation / 2.0)
    }

    /// Kingman's approximation (1961) of the mean waiting time of the queue G/G/1, in units of
    /// time: ρ / (1 - ρ) (ca² + cs²) / 2 times the mean service time, where ca and cs are the
    /// coefficients of variation of interarrival and service times.
    ///
    /// # Errors
    /// As [`Queue::allen_cunneen`], and for several servers.
    pub fn kingman(&self) -> Result<f64, TheoryError> {
        match self.servers() {
            1 => self.allen_cunneen(),
            _ => Err(TheoryError::Unknown("several servers by Kingman's formula")),
        }
    }
}

/// M/M/c with another order: the mean number is that of FIFO, and so is the mean wait.
pub(super) fn memoryless(queue: &Queue) -> Result<Theory, TheoryError> {
    let known = matches!(
        queue.discipline,
        Discipline::Lifo | Discipline::Siro | Discipline::Ps | Discipline::LifoPreemptive
    );
    if !known {
        return Err(TheoryError::Unknown("several servers with this queue discipline"));
    }
    let fifo = super::erlang::of(queue)?;
    let at_once = matches!(queue.discipline, Discipline::Lifo | Discipline::Siro);
    let waiting = fifo.waiting.filter(|_| at_once);
    Ok(Theory { tail: Tail::Unknown, waiting, ..fifo })
}

/// GI/M/1: a new customer finds n others with the probability (1 - σ) σ^n, where σ is the Laplace
/// transform of the times between arrivals at μ (1 - σ).
pub(super) fn memoryless_service(
    queue: &Queue,
    between: &Distribution,
    rate: f64,
) -> Result<Theory, TheoryError> {
    // The root below 1 of a convex function that also has a root at 1: by iteration from below, and
    // then by bisection.
    let (mut low, mut high) = (0.0, 1.0);
    let gap = |sigma: f64| between.transform(rate * (1.0 - sigma)) - sigma;
    // Just below 1 the function is below the diagonal, because the server is not overloaded.
    let mut step = 0.5;
    while gap(1.0 - step) > 0.0 && step > 1e-12 {
        low = 1.0 - step;
        step /= 2.0;
    }
    if step < 1.0 {
        high = 1.0 - step;
    }
    let sigma = Bracket::new(low, high).bisect(100, |sigma| gap(sigma) > 0.0).middle();
    let falls = rate * (1.0 - sigma);
    let theory = Theory::from_wait(queue, sigma / falls, Some(sigma), "Smith, 1953; Kendall, 1953");
    Ok(Theory { tail: Tail::Exponential { falls, service: rate }, ..theory })
}

/// M/D/c: each server serves every c-th customer, so the wait is that of E_c/D/1. The wait of any
/// G/G/1 is a sum over n of the expected excess of n service times over n interarrival times
/// (Spitzer, 1956; the queue is Crommelin's, 1932).
pub(super) fn constant(queue: &Queue) -> Result<Theory, TheoryError> {
    let (arrivals, service) = (queue.arrival_rate(), queue.service.mean());
    let servers = queue.servers() as f64;
    // The time in which n c customers arrive has a gamma distribution, up to n service times.
    let below = |shape: f64, n: f64| gamma_lr(shape, arrivals * n * service);
    let wait = |n: f64| {
        let shape = n * servers;
        let over = n * service * below(shape, n) - shape / arrivals * below(shape + 1.0, n);
        over.max(0.0) / n
    };
    let chance = |n: f64| below(n * servers, n) / n;
    let sum = |term: &dyn Fn(f64) -> f64| {
        const SINGLY: u32 = 400;
        let mut sum: f64 = (1..=SINGLY).map(|n| term(f64::from(n))).sum();
        // The rest is smooth: by Gaussian quadrature, in growing blocks.
        let mut from = f64::from(SINGLY) + 0.5;
        for _ in 0..200 {
            let to = from * 1.25;
            let block = gauss(from, to, term);
            sum += block;
            if block <= 1e-14 * sum {
                break;
            }
            from = to;
        }
        sum
    };
    let waiting = -(-sum(&chance)).exp_m1();
    let load = queue.offered_load() / servers;
    let (wait, source) = if load <= 0.9998 {
        (sum(&wait), "Crommelin, 1932; Spitzer, 1956")
    } else {
        // So close to saturation, rounding makes the sum useless. The approximation of Allen and
        // Cunneen, half the wait of M/M/c, with a small correction is accurate to three digits.
        let more = (1.0 - load) * (servers - 1.0) * ((4.0 + 5.0 * servers).sqrt() - 2.0);
        let half = queue.allen_cunneen()?;
        (half * (1.0 + more / (16.0 * load * servers)), "Cosmetatos, 1975")
    };
    Ok(Theory::from_wait(queue, wait, Some(waiting), source))
}
