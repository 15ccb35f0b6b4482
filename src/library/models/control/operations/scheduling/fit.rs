//! The resources that tasks need, and the rule that chooses a machine for them.

use pillars_core::checks::not_negative;
use std::fmt;
use std::ops::{Add, Sub};
use std::sync::Arc;

/// The tolerance for rounding when tasks fill a machine exactly.
const SLACK: f64 = 1e-9;

/// Processors and memory, as the demand of a task or the capacity of a machine. Set the memory to 0
/// everywhere for a single dimension.
///
/// ```
/// # use pillars_control::operations::Resources;
/// // 16 cores and 64 GB; a task needs 2 cores and 16 GB.
/// let (machine, task) = (Resources::new(16.0, 64.0), Resources::new(2.0, 16.0));
/// assert!(task.fits(&machine));
/// assert_eq!(task.dominant(&machine), 0.25);
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Resources {
    /// The number of processor cores.
    pub cpu: f64,
    /// The memory, in any unit, such as GB.
    pub memory: f64,
}

impl Resources {
    /// This many cores and this much memory.
    ///
    /// # Panics
    /// If an argument is negative or not a number, or both are 0.
    #[track_caller]
    pub fn new(cpu: f64, memory: f64) -> Self {
        const PLACE: &str = "Resources::new";
        not_negative(PLACE, "processors", cpu);
        not_negative(PLACE, "memory", memory);
        assert!(
            cpu + memory > 0.0,
            "{PLACE}: processors or memory must be above 0, but both are 0"
        );
        Self { cpu, memory }
    }

    /// Whether these resources fit into the free resources `room`.
    #[inline]
    pub fn fits(&self, room: &Resources) -> bool {
        self.cpu <= room.cpu + SLACK && self.memory <= room.memory + SLACK
    }

    /// The processors and the memory as shares of a capacity (0 to 1); 0 where the capacity is 0.
    #[inline]
    pub fn shares(&self, capacity: &Resources) -> [f64; 2] {
        let of = |part: f64, all: f64| if all > 0.0 { part / all } else { 0.0 };
        [of(self.cpu, capacity.cpu), of(self.memory, capacity.memory)]
    }

    /// The dominant share: the larger of the two shares of a capacity (Ghodsi and others, NSDI
    /// 2011).
    #[inline]
    pub fn dominant(&self, capacity: &Resources) -> f64 {
        let [cpu, memory] = self.shares(capacity);
        cpu.max(memory)
    }
}

impl Add for Resources {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self { cpu: self.cpu + other.cpu, memory: self.memory + other.memory }
    }
}

impl Sub for Resources {
    type Output = Self;
    fn sub(self, other: Self) -> Self {
        Self { cpu: self.cpu - other.cpu, memory: self.memory - other.memory }
    }
}

/// A machine on which a task would fit, as a placement rule sees it.
#[derive(Clone, Copy, Debug)]
pub struct Offer {
    /// The number of the machine.
    pub node: usize,
    /// The resources that the task needs.
    pub demand: Resources,
    /// The resources that are free on the machine without the task.
    pub free: Resources,
    /// The capacity of the machine.
    pub capacity: Resources,
    /// The number of tasks on the machine.
    pub tasks: usize,
}

impl Offer {
    /// The processors and memory that would stay free with the task, as shares of the machine's
    /// capacity.
    pub fn left(&self) -> [f64; 2] {
        (self.free - self.demand).shares(&self.capacity)
    }
}

/// A placement policy: it scores the machines on which a task fits, and chooses the one with the
/// highest score. Of equal machines it takes the one with the lowest number.
///
/// ```
/// # use pillars_control::operations::*;
/// # use pillars_core::sim::{Distribution, Trials};
/// let web = TaskClass::new("web", 2.0, Distribution::exponential(10.0), Resources::new(2.0, 4.0));
/// let cluster = Cluster::new(4, Resources::new(16.0, 64.0)).class(web);
/// for policy in [PlacementPolicy::best(), PlacementPolicy::worst()] {
///     println!("{}", cluster.simulate(&policy, Trials::new(5, 2000)).cpu);
/// }
/// ```
#[derive(Clone)]
pub struct PlacementPolicy {
    name: String,
    score: Arc<dyn Fn(&Offer) -> f64 + Send + Sync>,
}

impl PlacementPolicy {
    /// First fit: the machine with the lowest number.
    pub fn first() -> Self {
        Self::custom("first fit", |_| 0.0)
    }

    /// Best fit: the machine with the least capacity left, as the sum of both shares. It fills
    /// machines, and leaves others empty (MostAllocated in Kubernetes).
    pub fn best() -> Self {
        Self::custom("best fit", |offer| -offer.left().iter().sum::<f64>())
    }

    /// Worst fit: the machine with the most capacity left. It spreads the load (LeastAllocated in
    /// Kubernetes).
    pub fn worst() -> Self {
        Self::custom("worst fit", |offer| offer.left().iter().sum::<f64>())
    }

    /// Balanced: the machine where the free shares of processors and memory would differ least, so
    /// that neither is stranded without the other (NodeResourcesBalancedAllocation in Kubernetes).
    pub fn balanced() -> Self {
        Self::custom("balanced", |offer| {
            let [cpu, memory] = offer.left();
            -(cpu - memory).abs()
        })
    }

    /// Alignment: the machine with the largest inner product of the task's demand and the free
    /// resources (Tetris; Grandl and others, SIGCOMM 2014).
    pub fn aligned() -> Self {
        Self::custom("aligned", |offer| {
            let (asked, free) =
                (offer.demand.shares(&offer.capacity), offer.free.shares(&offer.capacity));
            asked[0] * free[0] + asked[1] * free[1]
        })
    }

    /// Your own score for each machine; the highest wins:
    /// `PlacementPolicy::custom("fewest tasks", |offer| -(offer.tasks as f64))`.
    pub fn custom(name: &str, score: impl Fn(&Offer) -> f64 + Send + Sync + 'static) -> Self {
        Self { name: name.to_owned(), score: Arc::new(score) }
    }

    /// The name of the rule for charts and tables.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The number of the best of these machines.
    #[track_caller]
    pub(super) fn choose(&self, offers: impl Iterator<Item = Offer>) -> Option<usize> {
        let mut best: Option<(f64, usize)> = None;
        for offer in offers.filter(|offer| offer.demand.fits(&offer.free)) {
            let score = (self.score)(&offer);
            assert!(
                !score.is_nan(),
                "PlacementPolicy::custom: a score must be a number, but {} gives node {} NaN",
                self.name,
                offer.node
            );
            if best.is_none_or(|(highest, _)| score > highest) {
                best = Some((score, offer.node));
            }
        }
        best.map(|(_, node)| node)
    }
}

impl fmt::Debug for PlacementPolicy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}
