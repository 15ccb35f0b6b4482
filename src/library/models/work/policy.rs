//! Load balancing policies: which server gets the next customer.

use super::run::Order;
use pillars_core::sim::Rng;
use pillars_core::sim::time::{Now, SimTime, horizon};
use std::collections::VecDeque;
use std::fmt;
use std::sync::Arc;

/// A load balancing policy: which server gets the next customer.
///
/// ```
/// # use pillars_core::sim::Trials;
/// # use pillars_work::{Balancer, LoadBalancingPolicy};
/// let time = |policy| {
///     let servers = Balancer::memoryless(0.9, 10).policy(policy);
///     servers.simulate(Trials::new(4, 20_000)).time_in_system.mean
/// };
/// assert!(time(LoadBalancingPolicy::LeastConnections) < 0.5 * time(LoadBalancingPolicy::Random));
/// ```
#[derive(Clone)]
pub enum LoadBalancingPolicy {
    /// A random server. It needs no information.
    Random,
    /// Each server in turn. It needs no information, and spreads customers more evenly than a
    /// random choice.
    RoundRobin,
    /// A random server, with probabilities in proportion to these weights. Choose it for servers of
    /// different speeds.
    Weighted(Vec<f64>),
    /// The server with the fewest customers (join the shortest queue); ties are broken at random.
    LeastConnections,
    /// The server with the least remaining work, which real balancers rarely know; ties are broken
    /// at random.
    LeastWork,
    /// The server with the fewest customers among a few randomly chosen ones (power of d choices).
    /// It needs little information, and is nearly as good as
    /// [`LoadBalancingPolicy::LeastConnections`]; see [`LoadBalancingPolicy::TWO_CHOICES`].
    PowerOf {
        /// The number of servers to compare.
        choices: usize,
        /// Whether these servers must be different.
        distinct: bool,
    },
    /// The server that has been idle longest, or a random one if none is idle (Lu and others,
    /// 2011). The servers report when they become idle, so the balancer need not ask.
    JoinIdleQueue,
    /// Of two randomly chosen servers, the one with the smaller product of connections + 1 and a
    /// moving average of its response times, which rises at once and decays slowly (Twitter's
    /// Finagle). Choose it if servers can become slow.
    PeakEwma {
        /// The time constant of the decay, in units of time.
        decay: f64,
    },
    /// Consistent hashing with bounded loads (Mirrokni and others, 2018): the first server after
    /// the customer's key on a ring that has at most `bound` times the mean number of customers.
    /// Choose it if servers cache data for their keys.
    Ring {
        /// The number of keys. Each customer has one of them, all equally likely.
        keys: usize,
        /// The number of points of each server on the ring.
        points: usize,
        /// The largest load relative to the mean, at least 1. Use `f64::INFINITY` for plain
        /// consistent hashing.
        bound: f64,
    },
    /// Your own policy; see [`LoadBalancingPolicy::custom`].
    Own(Choice),
}

/// Your own policy, from the servers and a random stream to the index of a server.
pub type Choice = Arc<dyn Fn(&Servers, &mut Rng) -> usize + Send + Sync>;

impl LoadBalancingPolicy {
    /// The power of two choices: the server with fewer customers of two different random ones.
    pub const TWO_CHOICES: LoadBalancingPolicy =
        LoadBalancingPolicy::PowerOf { choices: 2, distinct: true };

    /// Your own policy, which returns the index of a server:
    /// `LoadBalancingPolicy::custom(|servers, random| random.below(servers.count()))`.
    pub fn custom(choose: impl Fn(&Servers, &mut Rng) -> usize + Send + Sync + 'static) -> Self {
        Self::Own(Arc::new(choose))
    }

    /// The usual name of the policy, such as "round robin".
    pub fn name(&self) -> String {
        match self {
            Self::Random => "random".to_owned(),
            Self::RoundRobin => "round robin".to_owned(),
            Self::Weighted(_) => "weighted".to_owned(),
            Self::LeastConnections => "least connections".to_owned(),
            Self::LeastWork => "least work left".to_owned(),
            Self::PowerOf { choices, .. } => format!("best of {choices}"),
            Self::JoinIdleQueue => "join idle queue".to_owned(),
            Self::PeakEwma { .. } => "peak EWMA".to_owned(),
            Self::Ring { bound, .. } if bound.is_infinite() => "ring".to_owned(),
            Self::Ring { .. } => "ring with bounded loads".to_owned(),
            Self::Own(_) => "a custom policy".to_owned(),
        }
    }
}

impl fmt::Debug for LoadBalancingPolicy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name())
    }
}

/// What a load balancing policy knows about the servers.
#[derive(Debug)]
pub struct Servers {
    /// The number of customers at each server, including the one in service, as known to the
    /// policy.
    pub(super) lengths: Vec<u32>,
    /// When each server will have finished its work, as known to the policy, and the time of that
    /// information.
    pub(super) done: Vec<f64>,
    pub(super) told: f64,
    pub(super) now: f64,
    /// The current values, which the policy may not know yet.
    pub(super) present: Vec<u32>,
    pub(super) ends: Vec<SimTime>,
}

impl Servers {
    /// This many idle servers.
    pub(super) fn new(count: usize) -> Self {
        Self {
            lengths: vec![0; count],
            done: vec![0.0; count],
            told: 0.0,
            now: 0.0,
            present: vec![0; count],
            ends: vec![SimTime::default(); count],
        }
    }

    /// When a server can start the work of a customer who joins its queue now.
    #[inline(always)]
    pub(super) fn start(&self, server: usize, now: &Now) -> SimTime {
        let end = self.ends[server];
        std::hint::select_unpredictable(end.exact() > now.horizon, end, now.time)
    }

    /// Gives the policy the current values, as those of the time `told`.
    pub(super) fn update(&mut self, told: f64) {
        self.lengths.clone_from(&self.present);
        self.done.iter_mut().zip(&self.ends).for_each(|(done, end)| *done = end.exact());
        self.told = told;
    }

    /// The number of servers.
    pub fn count(&self) -> usize {
        self.lengths.len()
    }

    /// The number of customers at a server, including the one in service, when the policy was last
    /// updated.
    pub fn length(&self, server: usize) -> usize {
        self.lengths[server] as usize
    }

    /// The remaining work of a server, in units of time, when the policy was last updated.
    pub fn work_left(&self, server: usize) -> f64 {
        let done = self.done[server];
        if done > horizon(self.told) { done - self.told } else { 0.0 }
    }
}

/// A policy during a simulation.
pub(super) struct Chooser<'a> {
    policy: &'a LoadBalancingPolicy,
    random: Rng,
    next: usize,
    /// The cumulative sums of the weights.
    sums: Vec<f64>,
    /// The idle servers, with the longest idle in front.
    idle: VecDeque<u32>,
    /// The moving averages of the response times, and the time of their latest update.
    averages: Vec<(f64, f64)>,
    /// The points on the ring with their servers, and the point at which each key starts.
    ring: Vec<(u64, u32)>,
    keys: Vec<usize>,
    /// Whether the latest customer was sent to another server than the one for its key.
    pub is_away: bool,
}

impl<'a> Chooser<'a> {
    pub fn new(policy: &'a LoadBalancingPolicy, count: usize, order: Order) -> Self {
        let mut chooser = Self {
            policy,
            random: order.stream("policy"),
            next: 0,
            sums: vec![],
            idle: VecDeque::new(),
            averages: vec![],
            ring: vec![],
            keys: vec![],
            is_away: false,
        };
        match policy {
            LoadBalancingPolicy::Weighted(weights) => {
                let mut sum = 0.0;
                let sums = weights.iter().map(|weight| {
                    sum += weight;
                    sum
                });
                chooser.sums = sums.collect();
            }
            LoadBalancingPolicy::JoinIdleQueue => chooser.idle = (0..count as u32).collect(),
            LoadBalancingPolicy::PeakEwma { .. } => chooser.averages = vec![(0.0, 0.0); count],
            LoadBalancingPolicy::Ring { keys, points, .. } => {
                // The ring is the same in all replications, because servers do not move.
                let mut places = Rng::new(order.seed, 0, "ring");
                let servers = (0..count as u32).flat_map(|server| vec![server; *points]);
                chooser.ring = servers.map(|server| (places.bits(), server)).collect();
                chooser.ring.sort_unstable();
                let key = |_| {
                    let at = places.bits();
                    chooser.ring.partition_point(|(point, _)| *point < at) % chooser.ring.len()
                };
                chooser.keys = (0..*keys).map(key).collect();
            }
            _ => {}
        }
        chooser
    }

    #[inline]
    pub fn choose(&mut self, servers: &Servers) -> usize {
        let count = servers.count();
        match self.policy {
            LoadBalancingPolicy::Random => self.random.below(count),
            LoadBalancingPolicy::RoundRobin => {
                let chosen = self.next;
                self.next = if chosen + 1 == count { 0 } else { chosen + 1 };
                chosen
            }
            LoadBalancingPolicy::Weighted(_) => {
                let total = self.sums[count - 1];
                let at = self.random.uniform() * total;
                self.sums.partition_point(|sum| *sum <= at).min(count - 1)
            }
            LoadBalancingPolicy::LeastConnections => {
                let least = servers.lengths.iter().min().copied().unwrap_or(0);
                any(&servers.lengths, |length| *length == least, &mut self.random)
            }
            LoadBalancingPolicy::LeastWork => {
                // An idle server has finished now, not earlier.
                let least = servers.done.iter().copied().fold(f64::INFINITY, f64::min);
                let least = horizon(least.max(servers.told));
                any(&servers.done, |done| *done <= least, &mut self.random)
            }
            LoadBalancingPolicy::PowerOf { choices, distinct } => {
                let mut best = self.random.below(count);
                if *distinct && *choices > 2 {
                    return self.best_of_distinct(*choices, servers);
                }
                for _ in 1..*choices {
                    let other = match distinct {
                        // A random server other than the first one.
                        true => (best + 1 + self.random.below(count - 1)) % count,
                        false => self.random.below(count),
                    };
                    if servers.lengths[other] < servers.lengths[best] {
                        best = other;
                    }
                }
                best
            }
            LoadBalancingPolicy::JoinIdleQueue => {
                let idle = self.idle.pop_front().map(|server| server as usize);
                idle.unwrap_or_else(|| self.random.below(count))
            }
            LoadBalancingPolicy::PeakEwma { decay } => {
                let first = self.random.below(count);
                if count == 1 {
                    return first;
                }
                let other = (first + 1 + self.random.below(count - 1)) % count;
                let cost = |server: usize| {
                    let (average, since) = self.averages[server];
                    let average = average * (-(servers.now - since) / decay).exp();
                    f64::from(servers.lengths[server] + 1) * average.max(1e-9 * decay)
                };
                // Servers with the same history have the same cost, apart from rounding.
                if cost(other) < (1.0 - 1e-9) * cost(first) { other } else { first }
            }
            LoadBalancingPolicy::Ring { keys, bound, .. } => {
                let begin = self.keys[self.random.below(*keys)];
                let all: u32 = servers.lengths.iter().sum();
                let most = (bound * f64::from(all + 1) / count as f64).ceil();
                let around = (0..self.ring.len())
                    .map(|step| self.ring[(begin + step) % self.ring.len()].1 as usize);
                let mut free = around.filter(|at| f64::from(servers.lengths[*at] + 1) <= most);
                let own = self.ring[begin].1 as usize;
                let chosen = free.next().unwrap_or(own);
                self.is_away = chosen != own;
                chosen
            }
            LoadBalancingPolicy::Own(choose) => {
                let chosen = choose(servers, &mut self.random);
                assert!(
                    chosen < count,
                    "LoadBalancingPolicy::custom: there are {count} servers, numbered from 0, but the policy named \
                     {chosen}"
                );
                chosen
            }
        }
    }

    fn best_of_distinct(&mut self, choices: usize, servers: &Servers) -> usize {
        let mut chosen: Vec<usize> = Vec::with_capacity(choices);
        while chosen.len() < choices {
            let other = self.random.below(servers.count());
            if !chosen.contains(&other) {
                chosen.push(other);
            }
        }
        let least = chosen.iter().min_by_key(|server| servers.lengths[**server]);
        least.copied().unwrap_or(0)
    }

    /// A customer has left a server, after a time in the system of `stayed`.
    #[inline]
    pub fn left(&mut self, server: usize, stayed: f64, now: f64, is_idle: bool) {
        match self.policy {
            LoadBalancingPolicy::JoinIdleQueue if is_idle => self.idle.push_back(server as u32),
            LoadBalancingPolicy::PeakEwma { decay } => {
                let (average, since) = self.averages[server];
                let kept = (-(now - since) / decay).exp();
                let moved = average * kept + stayed * (1.0 - kept);
                self.averages[server] = (moved.max(stayed), now);
            }
            _ => {}
        }
    }
}

/// The index of a random element that satisfies the condition.
#[inline]
fn any<T>(all: &[T], is_so: impl Fn(&T) -> bool, random: &mut Rng) -> usize {
    let mut left = random.below(all.iter().filter(|one| is_so(one)).count());
    let found = all.iter().position(|one| {
        let is_it = is_so(one) && left == 0;
        left -= usize::from(is_so(one) && left > 0);
        is_it
    });
    found.unwrap_or(0)
}
