//! Service discovery: clients ask a registry for the instances of a service, and use a list that
//! can be out of date.
//!
//! ```
//! # use pillars_control::operations::Discovery;
//! let service = Discovery::new(20, 3600.0).detected_after(15.0).requests(1.0);
//! // The errors for several times to live, without and with one retry at another instance.
//! for ttl in [10.0, 60.0, 300.0] {
//!     let cached = service.clone().ttl(ttl);
//!     println!("{ttl:>5} {:.4} {:.6}", cached.errors(), cached.clone().retries(1).errors());
//! }
//! ```

use pillars_core::checks::{at_least, not_negative, positive, probability};
use pillars_core::sim::integral::over;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};
use std::fmt;
use std::sync::Arc;

/// A service with several instances, its registry, and a client.
///
/// An instance lives for an exponential time. Then it either crashes, which the registry notices after a constant time
/// and replaces it under a new address; or it shuts down gracefully: it is replaced in the registry first, and still
/// serves for a while. The client sends each request to a random instance on its list. A request to a dead instance is
/// an error. All times are in the same unit, which you choose.
#[derive(Clone)]
pub struct Discovery {
    instances: usize,
    life: f64,
    detection: f64,
    orderly: f64,
    drain: f64,
    source: Source,
    rate: f64,
    retries: usize,
    choice: Option<Choice>,
}

/// How the client gets its list of instances.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Source {
    /// It fetches a new list when a request finds the old one older than this.
    Cached(f64),
    /// The registry notifies it of changes after this delay.
    Watched(f64),
}

type Choice = Arc<dyn Fn(&Listed, &mut Rng) -> usize + Send + Sync>;

/// What a client knows when it chooses an instance.
#[derive(Clone, Debug)]
pub struct Listed {
    age: f64,
    failed: Vec<bool>,
}

impl Listed {
    /// The number of instances on the list.
    pub fn count(&self) -> usize {
        self.failed.len()
    }

    /// The age of the list, in units of time.
    pub fn age(&self) -> f64 {
        self.age
    }

    /// Whether this client's latest request to the instance failed. It is false again once the list
    /// has replaced the instance.
    pub fn has_failed(&self, instance: usize) -> bool {
        self.failed[instance]
    }
}

/// The results of [`Discovery::simulate`], as means with confidence intervals over the
/// replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Discovered {
    /// The share of requests (0 to 1) that failed, including all their retries.
    pub errors: Estimate,
    /// The number of attempts per request.
    pub attempts: Estimate,
    /// The age of the list at each request, in units of time.
    pub age: Estimate,
    /// The number of messages from the registry to the client per unit of time: answers to queries,
    /// or notifications of changes.
    pub messages: Estimate,
}

impl Discovery {
    /// A service with this many instances, which live for the mean time `life`. By default crashes
    /// are noticed at once, the client is notified at once, and sends 1 request per unit of time
    /// without retries.
    ///
    /// # Panics
    /// If `instances` is 0, or `life` is not a positive number.
    #[track_caller]
    pub fn new(instances: usize, life: f64) -> Self {
        const PLACE: &str = "Discovery::new";
        Self {
            instances: at_least(PLACE, "instances", instances, 1),
            life: positive(PLACE, "mean life of an instance", life),
            detection: 0.0,
            orderly: 0.0,
            drain: 0.0,
            source: Source::Watched(0.0),
            rate: 1.0,
            retries: 0,
            choice: None,
        }
    }

    /// Sets how long health checks take to notice a crash, in units of time. The default is 0.
    ///
    /// # Panics
    /// If `delay` is negative or not a number.
    #[track_caller]
    pub fn detected_after(self, delay: f64) -> Self {
        Self { detection: not_negative("Discovery::detected_after", "delay", delay), ..self }
    }

    /// Sets the share of instances (0 to 1) that shut down gracefully: they are replaced in the registry first, and
    /// serve for the time `drain` afterwards. By default all instances crash.
    ///
    /// # Panics
    /// If `share` is not from 0 to 1, or `drain` is negative.
    #[track_caller]
    pub fn orderly(self, share: f64, drain: f64) -> Self {
        const PLACE: &str = "Discovery::orderly";
        let orderly = probability(PLACE, "share of orderly departures", share);
        Self { orderly, drain: not_negative(PLACE, "time of draining", drain), ..self }
    }

    /// Makes the client cache the list for a time to live, as with DNS. The first request after
    /// that time fetches a new list.
    ///
    /// # Panics
    /// If `ttl` is negative or not finite.
    #[track_caller]
    pub fn ttl(self, ttl: f64) -> Self {
        Self { source: Source::Cached(not_negative("Discovery::ttl", "time to live", ttl)), ..self }
    }

    /// Makes the registry notify the client of each change after this delay (push), in units of
    /// time. This is the default, with a delay of 0.
    ///
    /// # Panics
    /// If `delay` is negative or not a number.
    #[track_caller]
    pub fn watch(self, delay: f64) -> Self {
        let delay = not_negative("Discovery::watch", "delay", delay);
        Self { source: Source::Watched(delay), ..self }
    }

    /// Sets the client's requests per unit of time, which are a Poisson process. The default is 1.
    ///
    /// # Panics
    /// If `rate` is not a positive number.
    #[track_caller]
    pub fn requests(self, rate: f64) -> Self {
        Self { rate: positive("Discovery::requests", "rate of requests", rate), ..self }
    }

    /// Sets how many times a failed request is retried at once, each time at another instance. The
    /// default is 0.
    ///
    /// # Panics
    /// If `retries` is not below the number of instances.
    #[track_caller]
    pub fn retries(self, retries: usize) -> Self {
        assert!(
            retries < self.instances,
            "Discovery::retries: each attempt uses another instance, so {} instances allow at most \
             {} retries, but you asked for {retries}",
            self.instances,
            self.instances - 1
        );
        Self { retries, ..self }
    }

    /// Sets your own choice of the instance for each attempt. The function gets the list and a
    /// random stream, and returns the number of an instance: `choosing(|listed, random| ..)`. A
    /// client can avoid instances that have failed, for example.
    pub fn choosing(
        self,
        choice: impl Fn(&Listed, &mut Rng) -> usize + Send + Sync + 'static,
    ) -> Self {
        Self { choice: Some(Arc::new(choice)), ..self }
    }

    /// The exact probability that an instance on a list of this age is dead.
    ///
    /// The registry lists an instance while it lives and, after a crash, until it is noticed. At
    /// any time a listed instance is alive with the probability L / (L + (1 - o) d), for the mean
    /// life L, the share o of orderly shutdowns and the detection time d; it then has an
    /// exponential time left.
    pub fn stale(&self, age: f64) -> f64 {
        let lives = self.life / (self.life + (1.0 - self.orderly) * self.detection);
        let left = |since: f64| (-since.max(0.0) / self.life).exp();
        1.0 - lives * ((1.0 - self.orderly) * left(age) + self.orderly * left(age - self.drain))
    }

    /// The exact share of requests that fail, from 0 to 1: [`Discovery::stale`] to the power of the
    /// number of attempts, averaged over the ages at which the list is used. Your own choice of
    /// instances is ignored.
    ///
    /// With notifications the age is always the delay. With a cache it is 0 for the request that
    /// fetches the list, and then uniform up to the time to live, over 1 + rate × ttl requests per
    /// list.
    pub fn errors(&self) -> f64 {
        self.averaged(|dead| dead.powi(self.retries as i32 + 1))
    }

    /// The exact mean number of attempts per request: 1 + q + … + q^retries for a list in which the
    /// share q is dead.
    pub fn attempts(&self) -> f64 {
        self.averaged(|dead| (0..=self.retries).map(|tries| dead.powi(tries as i32)).sum())
    }

    /// The exact number of messages from the registry to a client per unit of time: one for each
    /// time to live plus the wait for the next request, or one for each change.
    pub fn messages(&self) -> f64 {
        match self.source {
            Source::Cached(ttl) => 1.0 / (ttl + 1.0 / self.rate),
            Source::Watched(_) => {
                let cycle = self.life + (1.0 - self.orderly) * self.detection;
                self.instances as f64 / cycle
            }
        }
    }

    /// The mean over requests of a function of the share of dead instances.
    fn averaged(&self, of: impl Fn(f64) -> f64) -> f64 {
        match self.source {
            Source::Watched(delay) => of(self.stale(delay)),
            Source::Cached(ttl) => {
                let at = |age: f64| of(self.stale(age));
                // Split the integral where the first draining instances have stopped.
                let bend = self.drain.min(ttl);
                let all = over(0.0, bend, at) + over(bend, ttl, at);
                (at(0.0) + self.rate * all) / (1.0 + self.rate * ttl)
            }
        }
    }

    /// Simulates one client for `trials.customers` requests, after a warm-up of `trials.warmup`.
    ///
    /// # Panics
    /// If your own choice returns an instance that is not on the list.
    #[track_caller]
    pub fn simulate(&self, trials: Trials) -> Discovered {
        let runs = replicate(trials.replications, |replication| self.run(trials, replication));
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        Discovered {
            errors: of(0).with_bound(trials.customers as f64),
            attempts: of(1),
            age: of(2),
            messages: of(3),
        }
    }

    /// Errors, attempts and the age of the list per request, and messages per unit of time.
    fn run(&self, trials: Trials, replication: u64) -> [f64; 4] {
        let stream = |name: &str| Rng::new(trials.seed, replication, name);
        let (mut lives, mut requests, mut choices) =
            (stream("lives"), stream("requests"), stream("choices"));
        let mut slots: Vec<Slot> =
            (0..self.instances).map(|_| Slot::steady(self, &mut lives)).collect();
        let mut listed = Listed { age: 0.0, failed: vec![false; self.instances] };
        // The instance of each slot whose failure the client remembers.
        let mut blamed = vec![u64::MAX; self.instances];
        let (mut now, mut fetched) = (0.0, f64::NEG_INFINITY);
        let [mut errors, mut attempts, mut ages, mut messages] = [0.0; 4];
        let mut since = 0.0;
        for request in 0..trials.warmup + trials.customers {
            if request % 1024 == 0 {
                pillars_core::interrupt::tick();
            }
            if request == trials.warmup {
                [errors, attempts, ages, messages] = [0.0; 4];
                since = now;
                if let Source::Watched(delay) = self.source {
                    let told = (now - delay).max(0.0);
                    slots.iter_mut().for_each(|slot| slot.advance(told, self, &mut lives));
                    messages = -(slots.iter().map(|slot| slot.number as f64).sum::<f64>());
                }
            }
            now += requests.exponential() / self.rate;
            let seen = match self.source {
                Source::Watched(delay) => (now - delay).max(0.0),
                Source::Cached(ttl) => {
                    if now - fetched > ttl {
                        fetched = now;
                        messages += 1.0;
                    }
                    fetched
                }
            };
            listed.age = now - seen;
            ages += listed.age;
            let mut tried: Vec<usize> = Vec::with_capacity(self.retries + 1);
            loop {
                let chosen = match &self.choice {
                    None => {
                        // A random instance that was not tried yet.
                        let left = self.instances - tried.len();
                        let mut chosen = choices.below(left);
                        tried.sort_unstable();
                        tried.iter().for_each(|other| chosen += usize::from(*other <= chosen));
                        chosen
                    }
                    Some(choice) => {
                        for (slot, at) in slots.iter_mut().zip(0..) {
                            slot.advance(seen, self, &mut lives);
                            listed.failed[at] = blamed[at] == slot.number;
                        }
                        let chosen = choice(&listed, &mut choices);
                        assert!(
                            chosen < self.instances,
                            "Discovery::choosing: there are {} instances, numbered from 0, but the \
                             choice named {chosen}",
                            self.instances
                        );
                        chosen
                    }
                };
                let slot = &mut slots[chosen];
                slot.advance(seen, self, &mut lives);
                tried.push(chosen);
                attempts += 1.0;
                let is_dead = slot.dies <= now;
                blamed[chosen] = if is_dead { slot.number } else { u64::MAX };
                if !is_dead {
                    break;
                }
                if tried.len() > self.retries {
                    errors += 1.0;
                    break;
                }
            }
        }
        if let Source::Watched(delay) = self.source {
            let told = (now - delay).max(0.0);
            slots.iter_mut().for_each(|slot| slot.advance(told, self, &mut lives));
            messages += slots.iter().map(|slot| slot.number as f64).sum::<f64>();
        }
        let all = trials.customers as f64;
        [errors / all, attempts / all, ages / all, messages / (now - since)]
    }
}

/// A slot in the registry, and the instance that it lists.
struct Slot {
    /// The number of instances that it listed before.
    number: u64,
    /// When the instance dies, and when the registry replaces it.
    dies: f64,
    delisted: f64,
}

impl Slot {
    /// A slot at a random time in the steady state, by renewal theory.
    fn steady(of: &Discovery, lives: &mut Rng) -> Self {
        let unnoticed = (1.0 - of.orderly) * of.detection;
        if lives.uniform() * (of.life + unnoticed) < unnoticed {
            let delisted = of.detection * lives.uniform();
            return Self { number: 0, dies: f64::NEG_INFINITY, delisted };
        }
        let mut slot = Self { number: 0, dies: 0.0, delisted: 0.0 };
        slot.begins(0.0, of, lives);
        slot
    }

    fn begins(&mut self, at: f64, of: &Discovery, lives: &mut Rng) {
        let end = at + of.life * lives.exponential();
        (self.dies, self.delisted) = match lives.uniform() < of.orderly {
            true => (end + of.drain, end),
            false => (end, end + of.detection),
        };
    }

    /// Advances the slot to a time, which must not be before the previous one.
    fn advance(&mut self, to: f64, of: &Discovery, lives: &mut Rng) {
        while self.delisted <= to {
            let from = self.delisted;
            self.begins(from, of, lives);
            self.number += 1;
        }
    }
}

impl fmt::Debug for Discovery {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let source = match self.source {
            Source::Cached(ttl) => format!("kept for {ttl}"),
            Source::Watched(delay) => format!("watched with a delay of {delay}"),
        };
        write!(f, "{} instances that live for {}, {source}", self.instances, self.life)
    }
}
