//! Caches: which items they keep, and how often a request finds its item.

mod advised;
mod belady;
mod learned;
mod lists;
mod policies;
mod theory;

use super::{NoFormula, Popularity};
use advised::{Advice, Advised};
use learned::Learned;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};
use policies::{Custom, Frequent, Policy, Random, Recent, TinyLfu};
use std::fmt;
use std::sync::Arc;

/// A cache for items of equal size, with an eviction policy that decides which item is removed when
/// the cache is full. The capacity is a number of items.
///
/// ```
/// # use pillars_state::placement::*;
/// // Bélády's anomaly (1969): with FIFO, a larger cache can have more misses.
/// let requests = [1, 2, 3, 4, 1, 2, 5, 1, 2, 3, 4, 5];
/// let misses = |cache: Cache| cache.replay(&requests).misses;
/// assert_eq!((misses(Cache::fifo(3)), misses(Cache::fifo(4))), (9, 10));
/// assert_eq!((misses(Cache::lru(3)), misses(Cache::lru(4))), (10, 8));
/// ```
#[derive(Clone)]
pub struct Cache {
    kind: Kind,
    capacity: usize,
}

#[derive(Clone)]
enum Kind {
    Lru,
    Fifo,
    Random,
    Lfu {
        remembers: bool,
        ageing: Option<u64>,
    },
    TinyLfu {
        window: f64,
    },
    Belady {
        may_refuse: bool,
    },
    Advised {
        marks: bool,
        advice: Advice,
    },
    Learned,
    Custom {
        name: String,
        /// Creates an empty cache with this policy.
        fresh: Arc<dyn Fn() -> Box<dyn FnMut(usize) -> bool> + Send + Sync>,
    },
}

/// The hits and misses of a trace on a cache that was empty at first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Replay {
    /// The number of requests that found their item in the cache.
    pub hits: usize,
    /// The number of requests that did not.
    pub misses: usize,
    /// The number of misses that no cache can avoid, because they are the first request for an item
    /// (compulsory misses).
    pub compulsory: usize,
}

impl Replay {
    /// The hit ratio: the share of requests that found their item, from 0 to 1.
    pub fn hit_ratio(&self) -> f64 {
        self.hits as f64 / (self.hits + self.misses) as f64
    }
}

impl Cache {
    /// Evicts the least recently used item (LRU).
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn lru(capacity: usize) -> Self {
        Self::of("Cache::lru", Kind::Lru, capacity)
    }

    /// Evicts the item that has been in the cache for the longest time (first in, first out).
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn fifo(capacity: usize) -> Self {
        Self::of("Cache::fifo", Kind::Fifo, capacity)
    }

    /// Evicts a random item.
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn random(capacity: usize) -> Self {
        Self::of("Cache::random", Kind::Random, capacity)
    }

    /// Evicts the least frequently used item, and of several the least recently used one. It counts
    /// only the requests since an item came into the cache (in-cache LFU).
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn lfu(capacity: usize) -> Self {
        Self::of("Cache::lfu", Kind::Lfu { remembers: false, ageing: None }, capacity)
    }

    /// Evicts the least frequently used item, and counts the requests for all items, even for those
    /// that are not in the cache (perfect LFU; Breslau and others, 1999).
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn perfect_lfu(capacity: usize) -> Self {
        Self::of("Cache::perfect_lfu", Kind::Lfu { remembers: true, ageing: None }, capacity)
    }

    /// W-TinyLFU (Einziger, Friedman and Manes, 2017): a new item enters a small LRU window, and is
    /// admitted to the main cache only if it is requested more often than the item that it would
    /// replace.
    ///
    /// The window has 1 % of the capacity, but at least one item. The main cache is a segmented
    /// LRU, of which 80 % is protected. A count-min sketch estimates the frequencies. Its counts
    /// are halved after 10 requests for each item of capacity, and then after every 5. The paper's
    /// doorkeeper is left out.
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn tiny_lfu(capacity: usize) -> Self {
        Self::of("Cache::tiny_lfu", Kind::TinyLfu { window: 0.01 }, capacity)
    }

    /// The optimal cache, which knows all future requests (Belady, 1966). It may also refuse to
    /// store a requested item. No cache has a higher hit ratio.
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn belady(capacity: usize) -> Self {
        Self::of("Cache::belady", Kind::Belady { may_refuse: true }, capacity)
    }

    /// The optimal cache among those that must store every requested item, as the memory of a
    /// computer does (Belady, 1966). Only [`Cache::belady`] can have a higher hit ratio.
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn belady_paging(capacity: usize) -> Self {
        Self::of("Cache::belady_paging", Kind::Belady { may_refuse: false }, capacity)
    }

    /// A cache with a policy of your own. `fresh` receives the capacity and returns an empty cache:
    /// a closure that takes the number of the requested item, and returns whether the item was in
    /// the cache. Your policy itself must keep to the capacity. `name` appears in tables and
    /// charts.
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn custom<P: FnMut(usize) -> bool + 'static>(
        name: &str,
        capacity: usize,
        fresh: impl Fn(usize) -> P + Send + Sync + 'static,
    ) -> Self {
        let fresh =
            Arc::new(move || -> Box<dyn FnMut(usize) -> bool> { Box::new(fresh(capacity)) });
        Self::of("Cache::custom", Kind::Custom { name: name.to_owned(), fresh }, capacity)
    }

    /// Halves the counts of an LFU cache after every so many requests, so that items which were
    /// popular once do not stay for ever.
    ///
    /// # Panics
    /// If the policy is not LFU, or if the number of requests is 0.
    #[track_caller]
    pub fn ageing(mut self, requests: usize) -> Self {
        let name = self.to_string();
        match &mut self.kind {
            Kind::Lfu { ageing, .. } if requests >= 1 => *ageing = Some(requests as u64),
            _ => panic!(
                "Cache::ageing: only the counts of LFU age, after at least 1 request, but this is {name} \
                 after {requests}"
            ),
        }
        self
    }

    /// Sets the window of W-TinyLFU, as a share of the capacity from 0 to 1 (default: 0.01).
    ///
    /// # Panics
    /// If the policy is not W-TinyLFU, or if the share is not between 0 and 1.
    #[track_caller]
    pub fn window(mut self, fraction: f64) -> Self {
        let name = self.to_string();
        match &mut self.kind {
            Kind::TinyLfu { window } if (0.0..=1.0).contains(&fraction) => *window = fraction,
            _ => panic!(
                "Cache::window: only W-TinyLFU has a window, a fraction between 0 and 1 of the capacity, but \
                 this is {name} with {fraction}"
            ),
        }
        self
    }

    /// Simulates the hit ratio for items of this popularity, from 0 to 1. Each replication has
    /// `trials.customers` requests, after `trials.warmup` requests that fill the cache.
    pub fn hit_ratio(&self, popularity: &Popularity, trials: Trials) -> Estimate {
        let Trials { replications, customers, warmup, seed } = trials;
        let hits = replicate(replications, |replication| {
            let mut stream = Rng::new(seed, replication, "requests");
            let mut next = |count: usize| -> Vec<u32> {
                pillars_core::interrupt::tick();
                (0..count).map(|_| popularity.sample(&mut stream) as u32).collect()
            };
            let choices = Rng::new(seed, replication, "evictions");
            let hits = if self.knows_the_future() {
                let hits = self.foreseeing(&next(warmup + customers), popularity.items(), choices);
                hits[warmup..].iter().filter(|hit| **hit).count()
            } else {
                let mut policy = self.policy(popularity.items(), choices);
                in_batches(warmup).for_each(|count| {
                    policy.serve(&next(count));
                });
                in_batches(customers).map(|count| policy.serve(&next(count))).sum()
            };
            hits as f64 / customers as f64
        });
        Estimate::of(&hits).with_bound(trials.customers as f64)
    }

    /// Sends the requests of a trace to the cache, which is empty at first. An item is any number.
    /// A cache with a policy of your own receives the items renumbered from 0, in ascending order.
    ///
    /// # Panics
    /// If the trace is empty.
    #[track_caller]
    pub fn replay(&self, trace: &[u64]) -> Replay {
        assert!(
            !trace.is_empty() && trace.len() < u32::MAX as usize,
            "Cache::replay: the trace must have at least 1 request, and fewer than 2^32, but it has {}",
            trace.len()
        );
        let mut items = trace.to_vec();
        items.sort_unstable();
        items.dedup();
        let number = |item: &u64| items.partition_point(|other| other < item) as u32;
        let requests: Vec<u32> = trace.iter().map(number).collect();
        let choices = Rng::new(1, 0, "evictions");
        let hits = if self.knows_the_future() {
            let hits = self.foreseeing(&requests, items.len(), choices);
            hits.iter().filter(|hit| **hit).count()
        } else {
            let mut policy = self.policy(items.len(), choices);
            let serve = |batch: &[u32]| {
                pillars_core::interrupt::tick();
                policy.serve(batch)
            };
            requests.chunks(BATCH).map(serve).sum()
        };
        Replay { hits, misses: trace.len() - hits, compulsory: items.len() }
    }

    /// The hit ratio in the long run for independent requests of this popularity, from 0 to 1,
    /// without a simulation. It uses Che's approximation for LRU and a similar one for FIFO and
    /// random eviction. For perfect LFU it is exact: the most popular items fill all places but
    /// one, which each newly requested item takes.
    ///
    /// # Errors
    /// For all other policies.
    pub fn theory(&self, popularity: &Popularity) -> Result<f64, NoFormula> {
        match &self.kind {
            Kind::Lru => theory::ratio(popularity, &popularity.lru_hits(self.capacity)),
            Kind::Fifo | Kind::Random => {
                theory::ratio(popularity, &popularity.fifo_hits(self.capacity))
            }
            Kind::Lfu { remembers: true, ageing: None } => {
                Ok(theory::perfect_lfu(popularity, self.capacity))
            }
            Kind::Lfu { .. } => Err(NoFormula { what: "LFU that forgets counts" }),
            Kind::TinyLfu { .. } => Err(NoFormula { what: "W-TinyLFU" }),
            Kind::Belady { .. } => Err(NoFormula { what: "Belady's cache" }),
            Kind::Advised { .. } => Err(NoFormula { what: "a cache that follows predictions" }),
            Kind::Learned => Err(NoFormula { what: "a cache that learns" }),
            Kind::Custom { .. } => Err(NoFormula { what: "a cache of one's own" }),
        }
    }

    /// The name of the policy, such as "LRU".
    pub fn name(&self) -> &str {
        match &self.kind {
            Kind::Lru => "LRU",
            Kind::Fifo => "FIFO",
            Kind::Random => "random",
            Kind::Lfu { remembers: false, .. } => "LFU",
            Kind::Lfu { remembers: true, .. } => "perfect LFU",
            Kind::TinyLfu { .. } => "W-TinyLFU",
            Kind::Belady { may_refuse: true } => "Belady",
            Kind::Belady { may_refuse: false } => "Belady, paging",
            Kind::Advised { marks: false, .. } => "blind oracle",
            Kind::Advised { marks: true, .. } => "predictive marker",
            Kind::Learned => "learned",
            Kind::Custom { name, .. } => name,
        }
    }

    /// The capacity, as a number of items.
    pub fn capacity(&self) -> usize {
        self.capacity
    }

    /// Whether the policy needs the whole trace in advance.
    #[doc(hidden)]
    pub fn knows_the_future(&self) -> bool {
        matches!(self.kind, Kind::Belady { .. } | Kind::Advised { .. })
    }

    /// For a policy that needs the whole trace in advance, whether each request is a hit.
    fn foreseeing(&self, requests: &[u32], items: usize, mut choices: Rng) -> Vec<bool> {
        match &self.kind {
            Kind::Advised { marks, advice } => {
                let errors = Rng::new(choices.bits(), 0, "errors");
                let predictions = advice.predictions(requests, items, errors);
                let choices = marks.then_some(choices);
                let mut policy = Advised::new(predictions, items, self.capacity, choices);
                requests.iter().map(|item| policy.request(*item as usize)).collect()
            }
            Kind::Belady { may_refuse } => {
                belady::hits(requests, items, self.capacity, *may_refuse)
            }
            _ => unreachable!("{self} is shown one request after the other"),
        }
    }

    /// An empty cache for use inside another simulation: a closure that requests an item and returns whether it hit.
    #[doc(hidden)]
    pub fn start(&self, items: usize, choices: Rng) -> Box<dyn FnMut(usize) -> bool> {
        let mut policy = self.policy(items, choices);
        Box::new(move |item| policy.request(item))
    }

    fn policy(&self, items: usize, choices: Rng) -> Box<dyn Policy> {
        let capacity = self.capacity;
        match &self.kind {
            Kind::Lru => Box::new(Recent::new(items, capacity, true)),
            Kind::Fifo => Box::new(Recent::new(items, capacity, false)),
            Kind::Random => Box::new(Random::new(items, capacity, choices)),
            Kind::Lfu { remembers, ageing } => {
                Box::new(Frequent::new(items, capacity, *remembers, *ageing))
            }
            Kind::TinyLfu { window } => {
                let window = ((capacity as f64 * window).round() as usize).clamp(1, capacity);
                Box::new(TinyLfu::new(items, capacity, window))
            }
            Kind::Learned => Box::new(Learned::new(items, capacity, choices)),
            Kind::Custom { fresh, .. } => Box::new(Custom(fresh())),
            Kind::Belady { .. } | Kind::Advised { .. } => {
                unreachable!("it needs all requests at once")
            }
        }
    }

    #[track_caller]
    fn of(place: &str, kind: Kind, capacity: usize) -> Self {
        assert!(
            capacity >= 1,
            "{place}: the capacity must be at least 1 item, but it is 0; use more, as in \
             Cache::lru(100)"
        );
        Self { kind, capacity }
    }
}

/// The number of requests that are generated and served in one batch.
const BATCH: usize = 1024;

fn in_batches(count: usize) -> impl Iterator<Item = usize> {
    (0..count).step_by(BATCH).map(move |done| BATCH.min(count - done))
}

/// Written as "LRU, room for 100".
impl fmt::Display for Cache {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, room for {}", self.name(), self.capacity)
    }
}

impl fmt::Debug for Cache {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}
