//! Queue disciplines: which customer is served next.

use pillars_core::sim::Rng;
use std::cmp::Ordering;
use std::collections::{BinaryHeap, VecDeque};
use std::fmt;
use std::sync::Arc;

/// What a queue discipline knows about a customer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Customer {
    /// The number of customers that arrived before this one.
    pub number: u64,
    /// The class of the customer, counted from 0.
    pub class: u32,
    /// The arrival time, in units of time.
    pub arrival: f64,
    /// The total service time that the customer needs, in units of time.
    pub service: f64,
    /// The remaining service time, in units of time.
    pub left: f64,
    /// The number of retries so far.
    pub retries: u32,
    /// The length of the latest backoff before a retry, in units of time.
    pub delayed: f64,
}

/// A queue discipline: which customer is served next.
///
/// ```
/// # use pillars_work::{Discipline, Queue};
/// let queue = Queue::mm1(0.8, 1.0);
/// let wait = |discipline| queue.clone().discipline(discipline).theory().unwrap().wait;
/// assert!((wait(Discipline::Fifo) - 4.0).abs() < 1e-12);
/// assert!(wait(Discipline::Srpt) < 2.0);
/// ```
#[derive(Clone, Default)]
pub enum Discipline {
    /// First come, first served (FIFO). This is the default.
    #[default]
    Fifo,
    /// Last come, first served (LIFO), without interrupting the customer in service.
    Lifo,
    /// Last come, first served, with preemption: a new customer interrupts the one in service.
    LifoPreemptive,
    /// Service in random order (SIRO).
    Siro,
    /// Shortest job first (SJF), without interrupting the customer in service.
    Sjf,
    /// Shortest remaining processing time first (SRPT), with preemption (Schrage and Miller, 1966).
    /// With one server it has the smallest mean time in the system, but it needs to know the
    /// service times.
    Srpt,
    /// Processor sharing (PS): all customers are served at the same time, each with an equal share
    /// of the capacity. It models threads on a processor.
    Ps,
    /// The class with the lowest number first, without interrupting the customer in service. Set
    /// the classes with [`Queue::classes`](super::Queue::classes).
    Priority,
    /// The class with the lowest number first, with preemption. An interrupted customer continues
    /// later where it stopped.
    PriorityPreemptive,
    /// The customer with the smallest key first, and in the order of arrival for equal keys; see
    /// [`Discipline::by_key`].
    ByKey {
        /// The key, computed when a customer starts to wait or to be served.
        key: Key,
        /// Whether a customer with a smaller key interrupts the one in service.
        preemptive: bool,
    },
    /// Your own choice among all waiting customers; see [`Discipline::choose`].
    Choose(Choose),
}

/// Your own key for a customer; the smallest is served first.
pub type Key = Arc<dyn Fn(&Customer) -> f64 + Send + Sync>;

/// Your own choice: a function from the waiting customers, in the order of their arrival, to the
/// index of the next one.
pub type Choose = Arc<dyn Fn(&[Customer], &mut Rng) -> usize + Send + Sync>;

impl Discipline {
    /// Serves the customer with the smallest key first:
    /// `Discipline::by_key(|customer| customer.service)` is shortest job first (SJF).
    pub fn by_key(key: impl Fn(&Customer) -> f64 + Send + Sync + 'static) -> Self {
        Self::ByKey { key: Arc::new(key), preemptive: false }
    }

    /// Serves the customer with the smallest key first, with preemption:
    /// `by_key_preemptive(|customer| customer.left)` is shortest remaining processing time (SRPT).
    pub fn by_key_preemptive(key: impl Fn(&Customer) -> f64 + Send + Sync + 'static) -> Self {
        Self::ByKey { key: Arc::new(key), preemptive: true }
    }

    /// Serves the customer whose index `choose` returns:
    /// `Discipline::choose(|waiting, _| waiting.len() - 1)` is last come, first served (LIFO).
    pub fn choose(choose: impl Fn(&[Customer], &mut Rng) -> usize + Send + Sync + 'static) -> Self {
        Self::Choose(Arc::new(choose))
    }

    /// The usual name of the discipline, such as "FIFO".
    pub fn name(&self) -> &'static str {
        match self {
            Self::Fifo => "FIFO",
            Self::Lifo => "LIFO",
            Self::LifoPreemptive => "LIFO-PR",
            Self::Siro => "SIRO",
            Self::Sjf => "SJF",
            Self::Srpt => "SRPT",
            Self::Ps => "PS",
            Self::Priority => "priority",
            Self::PriorityPreemptive => "preemptive priority",
            Self::ByKey { .. } | Self::Choose(_) => "a custom discipline",
        }
    }

    /// Whether a new customer can interrupt the one in service.
    pub(super) fn is_preemptive(&self) -> bool {
        match self {
            Self::LifoPreemptive | Self::Srpt | Self::PriorityPreemptive => true,
            Self::Fifo | Self::Lifo | Self::Siro | Self::Sjf | Self::Ps => false,
            Self::Priority | Self::Choose(_) => false,
            Self::ByKey { preemptive, .. } => *preemptive,
        }
    }

    /// The key by which the discipline orders customers, if it does.
    pub(super) fn key(&self, customer: &Customer) -> f64 {
        match self {
            Self::Sjf => customer.service,
            // Remaining times that are meant to be equal differ in their last digits.
            Self::Srpt => f64::from(customer.left as f32),
            Self::LifoPreemptive => -(customer.number as f64),
            Self::Priority | Self::PriorityPreemptive => f64::from(customer.class),
            Self::ByKey { key, .. } => key(customer),
            Self::Fifo | Self::Lifo | Self::Siro | Self::Ps | Self::Choose(_) => 0.0,
        }
    }
}

impl fmt::Debug for Discipline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.name())
    }
}

/// The waiting customers, as indices into the simulation's list.
pub(super) trait Waiting {
    /// A customer starts to wait.
    fn push(&mut self, place: u32, customer: &Customer);
    /// Removes the next customer to be served.
    fn pop(&mut self, random: &mut Rng) -> Option<u32>;
    /// A customer has left without service. Returns whether it was removed here; otherwise it will
    /// be popped later and must be skipped.
    fn gone(&mut self, _place: u32) -> bool {
        false
    }
}

impl Waiting for VecDeque<u32> {
    #[inline]
    fn push(&mut self, place: u32, _: &Customer) {
        self.push_back(place);
    }

    #[inline]
    fn pop(&mut self, _: &mut Rng) -> Option<u32> {
        self.pop_front()
    }
}

/// Serves the latest customer first.
#[derive(Default)]
pub(super) struct Stack(Vec<u32>);

impl Waiting for Stack {
    #[inline]
    fn push(&mut self, place: u32, _: &Customer) {
        self.0.push(place);
    }

    #[inline]
    fn pop(&mut self, _: &mut Rng) -> Option<u32> {
        self.0.pop()
    }
}

/// Serves a random customer first.
#[derive(Default)]
pub(super) struct Crowd(Vec<u32>);

impl Waiting for Crowd {
    #[inline]
    fn push(&mut self, place: u32, _: &Customer) {
        self.0.push(place);
    }

    #[inline]
    fn pop(&mut self, random: &mut Rng) -> Option<u32> {
        if self.0.is_empty() {
            return None;
        }
        let chosen = random.below(self.0.len());
        Some(self.0.swap_remove(chosen))
    }

    fn gone(&mut self, place: u32) -> bool {
        let at = self.0.iter().position(|other| *other == place);
        at.map(|at| self.0.swap_remove(at)).is_some()
    }
}

/// Serves the customer with the smallest key first.
pub(super) struct Ranked<'a> {
    discipline: &'a Discipline,
    heap: BinaryHeap<Rank>,
}

impl<'a> Ranked<'a> {
    pub fn by(discipline: &'a Discipline) -> Self {
        Self { discipline, heap: BinaryHeap::new() }
    }
}

impl Waiting for Ranked<'_> {
    #[inline]
    fn push(&mut self, place: u32, customer: &Customer) {
        let key = self.discipline.key(customer);
        self.heap.push(Rank { key, number: customer.number, place });
    }

    #[inline]
    fn pop(&mut self, _: &mut Rng) -> Option<u32> {
        self.heap.pop().map(|rank| rank.place)
    }
}

/// A customer in the heap. The smallest key is the greatest, and for equal keys the earliest
/// arrival.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rank {
    pub key: f64,
    pub number: u64,
    pub place: u32,
}

impl Ord for Rank {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        other.key.total_cmp(&self.key).then(other.number.cmp(&self.number))
    }
}

impl PartialOrd for Rank {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Rank {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl Eq for Rank {}

/// Serves the customer that your own function chooses.
pub(super) struct Chosen<'a> {
    choose: &'a Choose,
    places: Vec<u32>,
    customers: Vec<Customer>,
}

impl<'a> Chosen<'a> {
    pub fn by(choose: &'a Choose) -> Self {
        Self { choose, places: vec![], customers: vec![] }
    }
}

impl Waiting for Chosen<'_> {
    fn push(&mut self, place: u32, customer: &Customer) {
        self.places.push(place);
        self.customers.push(*customer);
    }

    fn pop(&mut self, random: &mut Rng) -> Option<u32> {
        if self.places.is_empty() {
            return None;
        }
        let at = (self.choose)(&self.customers, random);
        assert!(
            at < self.places.len(),
            "Discipline::choose: {} customers wait, so the index of the next must be below {}, but \
             it is {at}",
            self.places.len(),
            self.places.len()
        );
        self.customers.remove(at);
        Some(self.places.remove(at))
    }

    fn gone(&mut self, place: u32) -> bool {
        let at = self.places.iter().position(|other| *other == place);
        at.map(|at| (self.places.remove(at), self.customers.remove(at))).is_some()
    }
}
