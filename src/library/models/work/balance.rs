//! Load balancing: each customer is sent to one of many servers on arrival, and stays there.

use super::arrivals::Arrivals;
use super::doubts::Known;
use super::estimates::{Estimates, settled};
use super::hedge::{self, Hedge};
use super::policy::LoadBalancingPolicy;
use super::queue::Queue;
use super::run::{Order, Run, Visit};
use super::theory::TheoryError;
use pillars_core::checks::{not_negative, positive};
use pillars_core::columns::Columns;
use pillars_core::sim::{Distribution, Trials, replicate};

/// A load balancer: servers with a first-come-first-served queue each, and a policy that chooses a
/// server for each customer.
///
/// **Simultaneous events** have the same order as in a [`Queue`]. First services end, then a policy with stale
/// information gets its update, then late requests are hedged, and finally new customers arrive.
///
/// ```
/// # use pillars_work::{Balancer, LoadBalancingPolicy};
/// // At a utilisation of 80 %, choosing the better of two servers reduces the mean time in the
/// // system from five service times to two (Mitzenmacher, 1996).
/// let blind = Balancer::memoryless(0.8, 100);
/// assert!((blind.theory().unwrap() - 5.0).abs() < 1e-9);
/// let looks = blind.policy(LoadBalancingPolicy::TWO_CHOICES);
/// assert!((looks.theory().unwrap() - 1.9474).abs() < 1e-4);
/// ```
#[derive(Clone)]
pub struct Balancer {
    pub(super) arrivals: Arrivals,
    pub(super) service: Distribution,
    pub(super) speeds: Vec<f64>,
    pub(super) policy: LoadBalancingPolicy,
    /// The interval between updates of the policy's information, in units of time.
    pub(super) stale: Option<f64>,
    pub(super) hedge: Option<Hedge>,
}

impl std::fmt::Debug for Balancer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Balancer")
            .field("servers", &self.speeds.len())
            .field("policy", &self.policy.name())
            .finish_non_exhaustive()
    }
}

impl Balancer {
    /// This many equal servers with these arrivals and service times (in units of time). The
    /// default policy is [`LoadBalancingPolicy::Random`].
    ///
    /// # Panics
    /// If `servers` is 0.
    #[track_caller]
    pub fn new(arrivals: impl Into<Arrivals>, service: Distribution, servers: usize) -> Self {
        assert!(
            servers >= 1,
            "Balancer::new: there must be at least 1 server, but there are 0; give a number above 0"
        );
        let (arrivals, speeds) = (arrivals.into(), vec![1.0; servers]);
        Self {
            arrivals,
            service,
            speeds,
            policy: LoadBalancingPolicy::Random,
            stale: None,
            hedge: None,
        }
    }

    /// Poisson arrivals, exponential service times with a mean of 1, and this many servers. `load`
    /// is the utilisation of each server, from 0 to 1.
    ///
    /// # Panics
    /// If `load` is not a positive number, or `servers` is 0.
    #[track_caller]
    pub fn memoryless(load: f64, servers: usize) -> Self {
        let load = positive("Balancer::memoryless", "load", load);
        let arrivals = Arrivals::poisson(load * servers.max(1) as f64);
        Self::new(arrivals, Distribution::exponential(1.0), servers)
    }

    /// Sets the policy that chooses a server for each customer.
    ///
    /// # Panics
    /// If the policy does not fit the servers, for example with a wrong number of weights.
    #[track_caller]
    pub fn policy(mut self, policy: LoadBalancingPolicy) -> Self {
        const PLACE: &str = "Balancer::policy";
        let count = self.speeds.len();
        match &policy {
            LoadBalancingPolicy::Weighted(weights) => {
                assert!(
                    weights.len() == count,
                    "{PLACE}: there must be a weight for each of the {count} servers, but there are \
                     {}",
                    weights.len()
                );
                let fit = |weight: &f64| *weight >= 0.0 && weight.is_finite();
                assert!(
                    weights.iter().all(fit) && weights.iter().sum::<f64>() > 0.0,
                    "{PLACE}: the weights must be numbers of at least 0 that sum to more than 0, but \
                     they are {weights:?}"
                );
            }
            LoadBalancingPolicy::PowerOf { choices, distinct } => assert!(
                *choices >= 1 && (*choices <= count || !distinct),
                "{PLACE}: the number of choices must be from 1 to the number of servers, {count}, \
                 but it is {choices}"
            ),
            LoadBalancingPolicy::PeakEwma { decay } => {
                positive(PLACE, "time constant of the average", *decay);
            }
            LoadBalancingPolicy::Ring { keys, points, bound } => {
                assert!(
                    *keys >= 1 && *points >= 1,
                    "{PLACE}: a ring needs at least 1 key and 1 point for each server, but there \
                     are {keys} and {points}"
                );
                assert!(
                    *bound >= 1.0,
                    "{PLACE}: the bound must be at least 1 (or f64::INFINITY for none), but it is \
                     {bound}"
                );
            }
            _ => {}
        }
        self.policy = policy;
        self
    }

    /// Sets the speed of each server. A service time of 1 takes 1 / speed. The default is 1.
    ///
    /// # Panics
    /// If there is not one positive number for each server.
    #[track_caller]
    pub fn speeds(mut self, speeds: &[f64]) -> Self {
        assert!(
            speeds.len() == self.speeds.len(),
            "Balancer::speeds: there must be a speed for each of the {} servers, but there are {}",
            self.speeds.len(),
            speeds.len()
        );
        speeds.iter().for_each(|speed| {
            positive("Balancer::speeds", "speed of each server", *speed);
        });
        self.speeds = speeds.to_vec();
        self
    }

    /// Makes the policy use outdated information: it learns the numbers of customers and the
    /// remaining work only once per `every` units of time (Mitzenmacher, 2000), and does not count
    /// the customers sent since. With 0, its information is always fresh.
    ///
    /// # Panics
    /// If `every` is negative or not finite.
    #[track_caller]
    pub fn stale(mut self, every: f64) -> Self {
        let every = not_negative("Balancer::stale", "time between updates", every);
        self.stale = (every > 0.0).then_some(every);
        self
    }

    /// Simulates the balancer in independent replications, as [`Queue::simulate`] does. The results
    /// are for all servers together.
    ///
    /// # Panics
    /// As [`Queue::simulate`]; if your own policy returns a server that does not exist.
    #[track_caller]
    pub fn simulate(&self, trials: Trials) -> Estimates {
        self.check("Balancer::simulate", trials.warmup + trials.customers);
        Estimates::of(
            &self.known(trials),
            replicate(trials.replications, |replication| {
                self.run(order(trials, replication), |_, _| ())
            }),
        )
    }

    /// Simulates as many replications as the requested precision needs, as
    /// [`Queue::simulate_until`] does.
    ///
    /// # Panics
    /// As [`Queue::simulate_until`] and [`Balancer::simulate`].
    #[track_caller]
    pub fn simulate_until(&self, relative: f64, most: usize, trials: Trials) -> Estimates {
        self.check("Balancer::simulate_until", trials.warmup + trials.customers);
        Estimates::until(
            "Balancer::simulate_until",
            &self.known(trials),
            relative,
            most,
            trials,
            |replication| self.run(order(trials, replication), |_, _| ()),
        )
    }

    /// Returns `trials` with a warm-up that is detected automatically, as [`Queue::settled`] does.
    ///
    /// # Panics
    /// If `trials` has fewer than 20 customers.
    #[track_caller]
    pub fn settled(&self, trials: Trials) -> Trials {
        self.check("Balancer::settled", trials.customers);
        settled("Balancer::settled", trials, |order| {
            let mut waits = Vec::with_capacity(order.counted);
            self.run(order, |visit, _| waits.push(visit.wait));
            waits
        })
    }

    fn known(&self, trials: Trials) -> Known<'_> {
        let load = self.arrivals.rate() * self.service.mean() / self.speeds.iter().sum::<f64>();
        // A copy cuts a long service short.
        let is_plain = self.hedge.is_none();
        Known {
            arrivals: &self.arrivals,
            trials,
            load: is_plain.then_some(load),
            times: vec![&self.service],
            moment: if is_plain { 2 } else { 1 },
            may_lose: false,
            may_abandon: false,
            may_wait: true,
        }
    }

    /// The first customers of one run, with one row for each in the order in which they left. The
    /// columns are `number` (of earlier arrivals), `server`, and in units of time `arrival`,
    /// `wait`, `service` (at this server's speed) and `departure`. It is replication 0 of this
    /// seed, which starts empty and has no warm-up.
    ///
    /// # Panics
    /// As [`Balancer::simulate`].
    #[track_caller]
    pub fn observed(&self, customers: usize, seed: u64) -> Columns {
        self.check("Balancer::observe", customers);
        let order = Order { seed, replication: 0, warmup: 0, counted: customers };
        let mut visits = Vec::with_capacity(customers);
        self.run(order, |visit, server| visits.push((*visit, server)));
        let column = |of: fn(&(Visit, usize)) -> f64| visits.iter().map(of).collect::<Vec<f64>>();
        let policy = self.policy.name();
        Columns::new(&format!("the first customers of {} servers, {policy}", self.speeds.len()))
            .numbers("number", &column(|(visit, _)| visit.number as f64))
            .numbers("server", &column(|(_, server)| *server as f64))
            .numbers("arrival", &column(|(visit, _)| visit.arrival))
            .numbers("wait", &column(|(visit, _)| visit.wait))
            .numbers("service", &column(|(visit, _)| visit.service))
            .numbers("departure", &column(|(visit, _)| visit.departure))
    }

    #[track_caller]
    pub(super) fn check(&self, place: &str, customers: usize) {
        assert!(customers >= 1, "{place}: there must be at least 1 customer, but there are 0");
        if let Some(count) = self.arrivals.count() {
            assert!(
                count >= customers,
                "{place}: the trace has {count} arrivals, but the trials need {customers} \
                 customers, including the warm-up"
            );
        }
        assert!(
            self.stale.is_none() || !matches!(self.policy, LoadBalancingPolicy::JoinIdleQueue),
            "{place}: with join idle queue the servers report when they are idle, so its \
             information is never stale; leave out Balancer::stale, or choose another policy"
        );
        assert!(
            self.stale.is_none() || self.hedge.is_none(),
            "{place}: hedged requests cannot be simulated with outdated information; leave out \
             Balancer::stale or Balancer::hedge_after"
        );
    }

    /// The exact mean time in the system in the steady state, in units of time.
    ///
    /// It is exact for random choice (M/G/1 at each server), round robin (E_n/M/1), and one server.
    /// For the best of d servers it is the limit for many servers (Mitzenmacher, 1996; Vvedenskaya
    /// and others, 1996).
    ///
    /// # Errors
    /// For other policies, and if the servers are overloaded.
    pub fn theory(&self) -> Result<f64, TheoryError> {
        let servers = self.speeds.len();
        let rate = self.arrivals.rate() / servers as f64;
        let alike = self.speeds.iter().all(|speed| *speed == 1.0);
        let exponential = self.service.rate_if_exponential();
        if !alike || !self.arrivals.is_poisson() || self.stale.is_some() || self.hedge.is_some() {
            return Err(TheoryError::Unknown("this kind of load balancer"));
        }
        let one = Queue::mg1(rate, self.service.clone());
        match (&self.policy, exponential) {
            (LoadBalancingPolicy::Random, _) => Ok(one.theory()?.time_in_system),
            (_, Some(_)) if servers == 1 => Ok(one.theory()?.time_in_system),
            (LoadBalancingPolicy::RoundRobin, Some(_)) => {
                let stages = u32::try_from(servers).unwrap_or(u32::MAX);
                let between = Distribution::erlang(stages, 1.0 / rate);
                Ok(Queue::new(between, self.service.clone(), 1).theory()?.time_in_system)
            }
            (LoadBalancingPolicy::PowerOf { choices, .. }, Some(service)) => {
                Ok(power_of_d(rate / service, *choices)? / service)
            }
            _ => Err(TheoryError::Unknown("this policy")),
        }
    }

    /// Runs one replication, and calls `left` for each customer that leaves, with its server.
    pub(super) fn run(&self, order: Order, left: impl FnMut(&Visit, usize)) -> Run {
        match self.hedge {
            Some(hedge) => hedge::run(self, hedge, order, left),
            None => self.witnessed(order, left, &mut ()),
        }
    }
}

fn order(trials: Trials, replication: u64) -> Order {
    let Trials { customers: counted, warmup, seed, .. } = trials;
    Order { seed, replication, warmup, counted }
}

/// The mean time in the system if each customer joins the shortest of d randomly chosen queues, in
/// service times, for infinitely many servers with the utilisation `load`.
///
/// It is the sum over i from 1 of load^((d^i - d) / (d - 1)) (Mitzenmacher, 1996).
///
/// ```
/// # use pillars_work::power_of_d;
/// // Comparing two queues instead of one makes most of the difference.
/// assert!((power_of_d(0.9, 1).unwrap() - 10.0).abs() < 1e-9);
/// assert!(power_of_d(0.9, 2).unwrap() < 2.7);
/// ```
///
/// # Errors
/// If `load` is not above 0 and below 1.
pub fn power_of_d(load: f64, choices: usize) -> Result<f64, TheoryError> {
    if !(load > 0.0 && load.is_finite()) {
        return Err(TheoryError::Load { offered: load });
    }
    if load >= 1.0 {
        return Err(TheoryError::Unstable { servers: 1, offered: load });
    }
    if choices <= 1 {
        return Ok(1.0 / (1.0 - load));
    }
    let d = choices as f64;
    let (mut sum, mut exponent) = (0.0, 0.0);
    loop {
        let term = load.powf(exponent);
        sum += term;
        if term < 1e-17 {
            return Ok(sum);
        }
        exponent = d * exponent + d;
    }
}
