//! Queues: their parameters, theory and simulation.

use super::arrivals::Arrivals;
use super::backoff::Backoff;
use super::discipline::Discipline;
use super::run::start;
use pillars_core::checks::positive;
use pillars_core::doubt::{Cause, Doubt};
use pillars_core::sim::Distribution;
use pillars_core::sim::time::Now;
use std::fmt;
use std::sync::Arc;

/// A queue in front of equal servers, in Kendall's notation A/S/c/K: arrivals, service times,
/// servers, capacity.
///
/// By default it has one unbounded first-come-first-served queue, patient customers, and servers
/// that never fail. You choose the unit of time; rates are per unit of it.
///
/// **Simultaneous events** have the same order as in a `Simulation` or a `Scenario`. First services end, then
/// servers break down or are repaired, then customers lose patience, and finally retries and new customers
/// arrive. A customer who arrives just as another leaves therefore gets the free place. Rounding plays no part:
/// three gaps of 0.1 end together with a service of 0.3.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_work::Queue;
/// // Two servers with a utilisation of 80 %: the mean wait is ρ² / (1 - ρ²) service times.
/// let queue = Queue::mmc(1.6, 1.0, 2);
/// let wait = queue.theory().unwrap().wait;
/// assert!((wait - 0.64 / 0.36).abs() < 1e-12);
/// assert!(queue.simulate(Trials::new(10, 50_000)).wait.error_in_half_widths(wait) < 2.0);
/// ```
#[derive(Clone)]
pub struct Queue {
    pub(super) arrivals: Arrivals,
    pub(super) service: Distribution,
    pub(super) servers: usize,
    pub(super) capacity: Option<usize>,
    pub(super) discipline: Discipline,
    /// For each class, the cumulative share of arrivals, and the service times.
    pub(super) classes: Vec<(f64, Distribution)>,
    pub(super) patience: Option<Distribution>,
    pub(super) balking: Option<Balking>,
    pub(super) retries: Option<Backoff>,
    /// The time until a server fails, and the repair time.
    pub(super) breakdowns: Option<(Distribution, Distribution)>,
    /// Whether it was fitted to a log, and has failed its test.
    pub(super) is_distrusted: bool,
}

/// The largest number of servers that can be simulated.
const MOST_SERVERS: usize = 100_000_000;

/// The probability that a customer balks, as a function of the number of customers in the system.
pub type Balking = Arc<dyn Fn(usize) -> f64 + Send + Sync>;

impl Queue {
    /// The queue M/M/1: Poisson arrivals at `arrival_rate`, and one server with exponential service
    /// times that can serve `service_rate` customers per unit of time.
    ///
    /// # Panics
    /// If a rate is not a positive number.
    #[track_caller]
    pub fn mm1(arrival_rate: f64, service_rate: f64) -> Self {
        Self::memoryless("Queue::mm1", arrival_rate, service_rate, 1)
    }

    /// The queue M/M/c: Poisson arrivals at `arrival_rate`, and this many servers that can each
    /// serve `service_rate` customers per unit of time.
    ///
    /// # Panics
    /// If a rate is not a positive number, or `servers` is 0.
    #[track_caller]
    pub fn mmc(arrival_rate: f64, service_rate: f64, servers: usize) -> Self {
        Self::memoryless("Queue::mmc", arrival_rate, service_rate, servers)
    }

    /// The queue M/M/∞: one server for each customer, so that nobody waits. Its utilisation is 0;
    /// the number of busy servers is the number of customers in the system.
    ///
    /// # Panics
    /// If a rate is not a positive number.
    #[track_caller]
    pub fn mm_infinity(arrival_rate: f64, service_rate: f64) -> Self {
        Self::memoryless("Queue::mm_infinity", arrival_rate, service_rate, usize::MAX)
    }

    /// The queue M/G/1: Poisson arrivals at `arrival_rate` per unit of time, and one server with
    /// this distribution of service times.
    ///
    /// # Panics
    /// If `arrival_rate` is not a positive number.
    #[track_caller]
    pub fn mg1(arrival_rate: f64, service: Distribution) -> Self {
        let rate = positive("Queue::mg1", "arrival rate", arrival_rate);
        Self::checked("Queue::mg1", Arrivals::poisson(rate), service, 1)
    }

    /// The queue G/G/c: any arrivals (an [`Arrivals`], or a [`Distribution`] of the times between
    /// them), any distribution of service times, and this many servers. Use `usize::MAX` for
    /// unlimited servers.
    ///
    /// # Panics
    /// If `servers` is 0.
    #[track_caller]
    pub fn new(arrivals: impl Into<Arrivals>, service: Distribution, servers: usize) -> Self {
        Self::checked("Queue::new", arrivals.into(), service, servers)
    }

    /// Limits the number of customers in the system, including those in service (K in Kendall's
    /// notation). A customer that finds it full is lost.
    ///
    /// # Panics
    /// If `customers` is less than the number of servers.
    #[track_caller]
    pub fn capacity(mut self, customers: usize) -> Self {
        assert!(
            customers >= self.servers,
            "Queue::capacity: the capacity must be at least the number of servers, {}, but it is \
             {customers}",
            self.servers
        );
        self.capacity = Some(customers);
        self
    }

    /// Sets the queue discipline. The default is [`Discipline::Fifo`].
    pub fn discipline(mut self, discipline: Discipline) -> Self {
        self.discipline = discipline;
        self
    }

    /// Divides the customers into classes, each given by its share of the arrivals and its
    /// distribution of service times. The shares need not add up to 1. With a priority discipline,
    /// the first class has the highest priority.
    ///
    /// # Panics
    /// If a share is negative, or all shares are 0.
    #[track_caller]
    pub fn classes(mut self, classes: &[(f64, Distribution)]) -> Self {
        for (share, _) in classes {
            assert!(
                *share >= 0.0 && share.is_finite(),
                "Queue::classes: each share must be a number of at least 0, but one is {share}"
            );
        }
        let total: f64 = classes.iter().map(|(share, _)| share).sum();
        assert!(
            total > 0.0,
            "Queue::classes: the shares must sum to more than 0, but they sum to {total}; give at \
             least one class a share"
        );
        let mut sum = 0.0;
        let up_to = classes.iter().map(|(share, service)| {
            sum += share;
            (sum / total, service.clone())
        });
        self.classes = up_to.collect();
        self
    }

    /// Makes customers leave when they have waited for a random time with this distribution
    /// (abandonment, M/M/c+G). It cannot be simulated with preemptive disciplines.
    pub fn patience(mut self, patience: Distribution) -> Self {
        self.patience = Some(patience);
        self
    }

    /// Makes customers leave on arrival (balk) with a probability that depends on the number of
    /// customers in the system.
    ///
    /// # Panics
    /// If a probability is not from 0 to 1. That for an empty system is checked at once, the others
    /// when they are needed.
    #[track_caller]
    pub fn balking(mut self, probability: impl Fn(usize) -> f64 + Send + Sync + 'static) -> Self {
        self.balking = Some(Arc::new(probability));
        self.balks_at(0);
        self
    }

    /// The probability that a customer balks with this many customers present.
    #[inline]
    #[track_caller]
    pub(super) fn balks_at(&self, present: usize) -> f64 {
        let Some(balking) = &self.balking else { return 0.0 };
        let probability = balking(present);
        assert!(
            (0.0..=1.0).contains(&probability),
            "Queue::balking: the probability must be from 0 to 1, but with {present} customers \
             present it is {probability}"
        );
        probability
    }

    /// Makes customers retry after they were rejected or lost patience. Their waiting time and time
    /// in the system cover only the attempt that is served, without the backoff.
    ///
    /// # Panics
    /// If the backoff has no wait and allows more than 1,000 retries.
    #[track_caller]
    pub fn retries(mut self, backoff: Backoff) -> Self {
        assert!(
            backoff.instant_retries() <= 1_000,
            "Queue::retries: a customer who retries at once finds the queue as full as before, and would \
             do so {} times; allow at most 1,000 retries, or give the backoff a wait",
            backoff.instant_retries()
        );
        self.retries = Some(backoff);
        self
    }

    /// Makes servers fail: each works for a random time, and is then repaired for a random time, in
    /// units of time. Its customer waits there and continues afterwards. With a preemptive
    /// discipline, it waits in the queue by its rank.
    pub fn breakdowns(mut self, works: Distribution, repair: Distribution) -> Self {
        self.breakdowns = Some((works, repair));
        self
    }

    /// The arrival rate λ: customers per unit of time.
    pub fn arrival_rate(&self) -> f64 {
        self.arrivals.rate()
    }

    /// The service rate μ: customers that one busy server finishes per unit of time.
    pub fn service_rate(&self) -> f64 {
        1.0 / self.mean_service()
    }

    /// The number of servers, c.
    pub fn servers(&self) -> usize {
        self.servers
    }

    /// The offered load λ / μ, in erlangs: the mean number of busy servers if nobody had to wait.
    pub fn offered_load(&self) -> f64 {
        match (self.rate(), self.classes.is_empty()) {
            // Exactly the given value, without taking the reciprocal twice.
            (Some((arrivals, services)), true) => arrivals / services,
            _ => self.arrival_rate() * self.mean_service(),
        }
    }

    /// Whether the recursion for first come, first served applies.
    pub(super) fn is_plain(&self) -> bool {
        matches!(self.discipline, Discipline::Fifo)
            && self.classes.is_empty()
            && self.arrivals.between().is_some()
            && self.breakdowns.is_none()
            && !self.may_turn_away()
    }

    pub(super) fn may_turn_away(&self) -> bool {
        self.capacity.is_some() || self.patience.is_some() || self.balking.is_some()
    }

    /// Raises a warning if the queue's predictions are not to be trusted.
    pub(super) fn check_trust(&self) {
        const SENTENCE: &str = "The model that was fitted to the log is not to be trusted, and so neither are its \
                                predictions; display the fit to see why.";
        if self.is_distrusted {
            Doubt::new(Cause::NotTrusted, SENTENCE).raise();
        }
    }

    #[track_caller]
    pub(super) fn check(&self, place: &str, customers: usize) {
        self.check_trust();
        if let Some(count) = self.arrivals.count() {
            assert!(
                count >= customers,
                "{place}: the trace has {count} arrivals, but the trials need {customers} \
                 customers, including the warm-up; use fewer, as in Trials::new(10, {})",
                count * 10 / 11
            );
        }
        let (balks, breaks) = (self.balking.is_some(), self.breakdowns.is_some());
        let returns = self.retries.is_some();
        assert!(
            !matches!(self.discipline, Discipline::Ps)
                || !(self.patience.is_some() || balks || breaks || returns),
            "{place}: processor sharing is not simulated with patience, balking, breakdowns or \
             retries; choose another discipline, or leave these out"
        );
        assert!(
            !self.discipline.is_preemptive() || self.patience.is_none(),
            "{place}: patience cannot be simulated with {}, which interrupts customers in service; \
             choose another discipline, or leave patience out",
            self.discipline.name()
        );
        assert!(
            self.servers < usize::MAX || !(balks || breaks),
            "{place}: servers without limit are not simulated with balking or breakdowns; leave \
             these out, or give a number of servers"
        );
        assert!(
            self.servers <= MOST_SERVERS || self.servers == usize::MAX,
            "{place}: at most {MOST_SERVERS} servers can be simulated, but there are {}; for \
             unlimited servers use Queue::mm_infinity",
            self.servers
        );
    }

    /// The class for a random number between 0 and 1, and its service times.
    #[inline]
    pub(super) fn class_of(&self, uniform: f64) -> (u32, &Distribution) {
        let at = self.classes.iter().position(|(up_to, _)| uniform < *up_to);
        let at = at.unwrap_or(self.classes.len() - 1);
        (at as u32, &self.classes[at].1)
    }

    /// The shares of the classes and their service times; a single class if none are set.
    pub(super) fn shares(&self) -> Vec<(f64, &Distribution)> {
        if self.classes.is_empty() {
            return vec![(1.0, &self.service)];
        }
        let mut before = 0.0;
        let share = |(up_to, service)| (up_to - std::mem::replace(&mut before, up_to), service);
        self.classes.iter().map(|(up_to, service)| (*up_to, service)).map(share).collect()
    }

    /// The start of a run.
    pub(super) fn start(&self) -> Now {
        let breakdowns = self.breakdowns.iter().flat_map(|(works, repair)| [works, repair]);
        start(
            &self.arrivals,
            self.shares().into_iter().map(|(_, service)| service).chain(breakdowns),
        )
    }

    fn mean_service(&self) -> f64 {
        self.shares().iter().map(|(share, service)| share * service.mean()).sum()
    }

    /// The arrival and service rates, if both are exponential.
    pub(super) fn rate(&self) -> Option<(f64, f64)> {
        let arrivals = self.arrivals.between()?.rate_if_exponential()?;
        Some((arrivals, self.service.rate_if_exponential()?))
    }

    #[track_caller]
    fn memoryless(place: &str, arrival_rate: f64, service_rate: f64, servers: usize) -> Self {
        let arrivals = positive(place, "arrival rate", arrival_rate);
        let services = positive(place, "service rate", service_rate);
        let service = Distribution::with_rate(services);
        Self::checked(place, Arrivals::poisson(arrivals), service, servers)
    }

    #[track_caller]
    fn checked(place: &str, arrivals: Arrivals, service: Distribution, servers: usize) -> Self {
        assert!(
            servers >= 1,
            "{place}: the queue needs at least 1 server, but there are 0; give it one, \
             as in Queue::mmc(3.2, 1.0, 4)"
        );
        Self {
            arrivals,
            service,
            servers,
            capacity: None,
            discipline: Discipline::Fifo,
            classes: vec![],
            patience: None,
            balking: None,
            retries: None,
            breakdowns: None,
            is_distrusted: false,
        }
    }
}

/// For example "M/M/4 with λ = 3.2, μ = 1", "M/LN/1/20 SJF with λ = 0.8, μ = 1".
impl fmt::Display for Queue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let service = if self.classes.is_empty() { self.service.letter() } else { "G".to_owned() };
        match self.servers {
            usize::MAX => write!(f, "{}/{service}/∞", self.arrivals)?,
            servers => write!(f, "{}/{service}/{servers}", self.arrivals)?,
        }
        if let Some(capacity) = self.capacity {
            write!(f, "/{capacity}")?;
        }
        if !matches!(self.discipline, Discipline::Fifo) {
            write!(f, " {}", self.discipline.name())?;
        }
        let short = |value| pillars_core::number::short(value, 4);
        write!(f, " with λ = {}, μ = {}", short(self.arrival_rate()), short(self.service_rate()))
    }
}

impl fmt::Debug for Queue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic(
        expected = "Queue::mm1: the arrival rate must be a positive number, but it is -1"
    )]
    fn a_negative_rate() {
        Queue::mm1(-1.0, 1.0);
    }

    #[test]
    #[should_panic(expected = "the service rate must be a positive number, but it is NaN")]
    fn a_rate_that_is_no_number() {
        Queue::mmc(1.0, f64::NAN, 2);
    }

    #[test]
    #[should_panic(expected = "Queue::mmc: the queue needs at least 1 server, but there are 0")]
    fn no_server() {
        Queue::mmc(1.0, 1.0, 0);
    }
}
