//! Load shedding policies: which requests to drop, on arrival or when their turn comes.

use crate::checks::{at_least, not_negative, positive};
use crate::sim::Rng;
use crate::sim::time::horizon;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Arc;

/// What a load shedding policy knows about a request.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Seen {
    /// The current time, in the unit of the simulation.
    pub now: f64,
    #[doc(hidden)]
    pub standing: usize,
    /// How long the request has waited if its turn has come; `None` if it has just arrived.
    pub waited: Option<f64>,
}

impl Seen {
    /// The number of requests that wait or are in service: without this one when it arrives, with
    /// it when its turn comes.
    pub fn number_in_system(&self) -> usize {
        self.standing
    }
}

type Fresh = Arc<dyn Fn() -> Box<dyn FnMut(Seen) -> bool + Send> + Send + Sync>;

/// A load shedding policy: which requests an overloaded server drops, and in which order it serves
/// the others.
///
/// `Scenario::shedding` gives a policy to the nodes of a cluster.
///
/// ```
/// # use pillars_core::shedding::SheddingPolicy;
/// // Serve the newest request first, and drop those that have waited for more than 100 ms.
/// let policy = SheddingPolicy::deadline(100.0).newest_first();
/// assert_eq!(policy.name(), "deadline, newest first");
/// ```
#[derive(Clone)]
pub struct SheddingPolicy {
    kind: Kind,
    newest_first: bool,
}

// A closure would otherwise keep a `Scenario` from being used in `catch_unwind`. Each run makes its own instance of the
// policy, so a run that panics leaves nothing half changed.
impl UnwindSafe for SheddingPolicy {}
impl RefUnwindSafe for SheddingPolicy {}

#[doc(hidden)]
#[derive(Clone)]
pub enum Kind {
    None,
    Capacity(usize),
    Deadline(f64),
    Probability(usize, usize),
    CoDel(f64, f64),
    ControlledDelay(f64, f64),
    Custom(String, Fresh),
}

impl SheddingPolicy {
    /// Drops nothing, for comparison.
    pub fn none() -> Self {
        Kind::None.into()
    }

    /// Bounds the queue: drops a request that arrives when this many others wait or are in service.
    ///
    /// # Panics
    /// If `places` is 0.
    #[track_caller]
    pub fn capacity(places: usize) -> Self {
        at_least("SheddingPolicy::capacity", "places", places, 1);
        Kind::Capacity(places).into()
    }

    /// Drops a request that has waited longer than `wait` when its turn comes.
    ///
    /// # Panics
    /// If `wait` is negative or not finite.
    #[track_caller]
    pub fn deadline(wait: f64) -> Self {
        Kind::Deadline(not_negative("SheddingPolicy::deadline", "longest wait", wait)).into()
    }

    /// Drops nothing, but serves the newest request first.
    pub fn newest() -> Self {
        SheddingPolicy::none().newest_first()
    }

    /// Drops arriving requests at random, with a probability that rises linearly from 0, when
    /// `from` requests wait or are in service, to 1, when `to` do. Random early detection (Floyd
    /// and Jacobson, 1993) does this with a moving average of the queue length.
    ///
    /// # Panics
    /// If `to` is not above `from`.
    #[track_caller]
    pub fn probability(from: usize, to: usize) -> Self {
        assert!(
            from < to,
            "SheddingPolicy::probability: `to` must be above `from`, but dropping begins at {from} requests \
             and becomes certain at {to}; as in SheddingPolicy::probability(5, 20)"
        );
        Kind::Probability(from, to).into()
    }

    /// CoDel (Nichols and Jacobson, 2012; RFC 8289): once all waits have been above `target` for an
    /// `interval`, it drops requests when their turn comes, at shrinking distances of interval /
    /// sqrt(n), until a wait is below the target.
    ///
    /// CoDel is made for senders that slow down when a packet is dropped; Poisson requests do not.
    ///
    /// # Panics
    /// If `target` or `interval` is not a positive number.
    #[track_caller]
    pub fn codel(target: f64, interval: f64) -> Self {
        positive("SheddingPolicy::codel", "target", target);
        Kind::CoDel(target, positive("SheddingPolicy::codel", "interval", interval)).into()
    }

    /// Controlled delay for servers (Maurer, Fail at Scale, 2015): drops a request that has waited
    /// longer than `interval` when its turn comes. If the queue has not been empty for an
    /// `interval`, the limit is `target` instead.
    ///
    /// # Panics
    /// If `target` or `interval` is not a positive number.
    #[track_caller]
    pub fn controlled_delay(target: f64, interval: f64) -> Self {
        positive("SheddingPolicy::controlled_delay", "target", target);
        positive("SheddingPolicy::controlled_delay", "interval", interval);
        Kind::ControlledDelay(target, interval).into()
    }

    /// Drops requests by your own policy. `fresh` returns a new policy for each run; the policy is
    /// called when a request arrives and again when its turn comes, and returns true to drop it.
    /// `name` is what charts and tables show.
    ///
    /// ```
    /// # use pillars_core::shedding::{Seen, SheddingPolicy};
    /// let mine = SheddingPolicy::custom("at most 4", || {
    ///     |seen: Seen| seen.waited.is_none() && seen.number_in_system() >= 4
    /// });
    /// assert_eq!(mine.name(), "at most 4");
    /// ```
    pub fn custom<P: FnMut(Seen) -> bool + Send + 'static>(
        name: &str,
        fresh: impl Fn() -> P + Send + Sync + 'static,
    ) -> Self {
        Kind::Custom(name.to_owned(), Arc::new(move || Box::new(fresh()))).into()
    }

    /// Serves the newest request first, instead of the oldest.
    pub fn newest_first(self) -> Self {
        Self { newest_first: true, ..self }
    }

    /// The name of the policy for charts and tables, such as "CoDel".
    pub fn name(&self) -> String {
        let name = match &self.kind {
            Kind::None if self.newest_first => return "newest first".to_owned(),
            Kind::None => "no shedding",
            Kind::Capacity(_) => "bounded queue",
            Kind::Deadline(_) => "deadline",
            Kind::Probability(..) => "probability",
            Kind::CoDel(..) => "CoDel",
            Kind::ControlledDelay(..) => "controlled delay",
            Kind::Custom(name, _) => name,
        };
        match self.newest_first {
            true => format!("{name}, newest first"),
            false => name.to_owned(),
        }
    }

    #[doc(hidden)]
    pub fn kind(&self) -> &Kind {
        &self.kind
    }

    #[doc(hidden)]
    pub fn is_newest_first(&self) -> bool {
        self.newest_first
    }

    #[doc(hidden)]
    pub fn start(&self, stream: Rng) -> Shedder {
        let (kind, codel) = (self.kind.clone(), CoDel::default());
        let mut shedder = Shedder { kind, own: None, stream, empty: 0.0, codel };
        shedder.restart();
        shedder
    }
}

impl From<Kind> for SheddingPolicy {
    fn from(kind: Kind) -> Self {
        Self { kind, newest_first: false }
    }
}

impl std::fmt::Debug for SheddingPolicy {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.name())
    }
}

/// A policy during a simulation.
#[doc(hidden)]
pub struct Shedder {
    kind: Kind,
    own: Option<Box<dyn FnMut(Seen) -> bool + Send>>,
    stream: Rng,
    /// The latest time at which no request waited.
    empty: f64,
    codel: CoDel,
}

impl Shedder {
    /// Forgets all earlier requests.
    pub fn restart(&mut self) {
        self.codel = CoDel::default();
        if let Kind::Custom(_, fresh) = &self.kind {
            self.own = Some(fresh());
        }
    }

    /// Whether to drop a request that has just arrived, or whose turn has come.
    pub fn drops(&mut self, seen: Seen) -> bool {
        // Only the request that is in service, or about to be, is there.
        if seen.number_in_system() <= 1 {
            self.empty = seen.now;
        }
        let rounding = horizon(seen.now) - seen.now;
        match (&self.kind, seen.waited) {
            (Kind::Capacity(places), None) => seen.number_in_system() >= *places,
            (Kind::Deadline(longest), Some(waited)) => waited > longest + rounding,
            (Kind::Probability(from, to), None) => {
                let above = seen.number_in_system().saturating_sub(*from) as f64;
                above > 0.0 && self.stream.uniform() * (to - from) as f64 <= above
            }
            (Kind::CoDel(target, interval), Some(waited)) => {
                self.codel.drops(seen.now, waited, seen.number_in_system() == 1, *target, *interval)
            }
            (Kind::ControlledDelay(target, interval), Some(waited)) => {
                let stands = seen.now - self.empty > interval + rounding;
                waited > rounding + if stands { target } else { interval }
            }
            (Kind::Custom(..), _) => self.own.as_mut().is_some_and(|own| own(seen)),
            _ => false,
        }
    }
}

/// The state of RFC 8289, section 5.
#[derive(Default)]
struct CoDel {
    first_above: Option<f64>,
    dropping: bool,
    next: f64,
    count: u32,
    last_count: u32,
}

impl CoDel {
    fn drops(&mut self, now: f64, waited: f64, is_last: bool, target: f64, interval: f64) -> bool {
        let law = |from: f64, count: u32| from + interval / f64::from(count.max(1)).sqrt();
        let horizon = horizon(now);
        let may_drop = if waited + (horizon - now) < target || is_last {
            self.first_above = None;
            false
        } else {
            horizon >= *self.first_above.get_or_insert(now + interval)
        };
        if self.dropping {
            if !may_drop {
                self.dropping = false;
            } else if horizon >= self.next {
                self.count += 1;
                self.next = law(self.next, self.count);
                return true;
            }
            return false;
        }
        if may_drop {
            self.dropping = true;
            // If it stopped dropping only recently, it continues at nearly the same pace.
            let recent = self.count - self.last_count > 1 && horizon - self.next < 16.0 * interval;
            self.count = if recent { self.count - self.last_count } else { 1 };
            self.last_count = self.count;
            self.next = law(now, self.count);
        }
        may_drop
    }
}
