//! Rate limiters: token buckets, leaky buckets and fixed windows.
//!
//! A token bucket fills at `rate` and holds `burst` tokens, so in any time t it admits at most
//! burst + rate t requests (its envelope; Cruz, 1991). A leaky bucket queues requests and lets them
//! out at an even rate. With Poisson requests both drop the same share, that of the queue M/D/1/K
//! with K = burst: the token bucket lets bursts through, the leaky bucket makes them wait.
//!
//! ```
//! # use pillars_control::{Limiter, TokenBucket, bucket};
//! let mut bucket = TokenBucket::new(10.0, 5);
//! let times: Vec<f64> = (0..100).map(|i| f64::from(i) * 0.01).collect();
//! let admitted: Vec<f64> = times.into_iter().filter(|now| bucket.admits(*now)).collect();
//! assert_eq!(admitted.len(), 5 + 9);
//! assert!(bucket::excess(&admitted, 10.0) <= 5.0 + 1e-6);
//! ```

use pillars_core::checks::{at_least, not_negative, positive};
use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// A rate limiter, which decides whether a request may come in. A closure from the time in seconds
/// to a `bool` is one.
pub trait Limiter {
    /// Whether a request at the time `now`, in seconds, is admitted. Times must not decrease.
    fn admits(&mut self, now: f64) -> bool;

    /// How long the request that was just admitted has to wait, in seconds. The default is 0.
    fn delay(&self, _now: f64) -> f64 {
        0.0
    }
}

impl<F: FnMut(f64) -> bool> Limiter for F {
    fn admits(&mut self, now: f64) -> bool {
        self(now)
    }
}

/// A token bucket: tokens arrive at an even rate until the bucket is full, and each request takes
/// one or is dropped. The bucket is full at first.
#[derive(Clone, Debug, PartialEq)]
pub struct TokenBucket {
    rate: f64,
    burst: usize,
    tokens: f64,
    filled: f64,
}

/// The tolerance for rounding: a request must not be dropped if it arrives exactly with its token
/// or at the start of its window.
const ROUNDING: f64 = 1e-9;

impl TokenBucket {
    /// A bucket that gains `rate` tokens per second and holds at most `burst`.
    ///
    /// # Panics
    /// If `rate` is not a positive number, or `burst` is 0.
    #[track_caller]
    pub fn new(rate: f64, burst: usize) -> Self {
        const PLACE: &str = "TokenBucket::new";
        positive(PLACE, "rate of tokens", rate);
        at_least(PLACE, "tokens in a full bucket", burst, 1);
        Self { rate, burst, tokens: burst as f64, filled: 0.0 }
    }

    /// Takes `amount` tokens at the time `now`, in seconds, and returns true, or takes none and
    /// returns false if there are fewer.
    ///
    /// # Panics
    /// If `amount` is not a number of at least 0.
    #[track_caller]
    pub fn take(&mut self, now: f64, amount: f64) -> bool {
        not_negative("TokenBucket::take", "amount", amount);
        let passed = (now - self.filled).max(0.0);
        self.tokens = (self.tokens + self.rate * passed).min(self.burst as f64);
        self.filled = self.filled.max(now);
        let enough = self.tokens >= amount - ROUNDING;
        if enough {
            self.tokens -= amount;
        }
        enough
    }

    /// The number of tokens in the bucket when it was last asked.
    pub fn tokens(&self) -> f64 {
        self.tokens
    }

    /// The largest number of requests that the bucket can admit in any interval of this many
    /// seconds: burst + rate t.
    pub fn envelope(&self, seconds: f64) -> f64 {
        self.burst as f64 + self.rate * seconds
    }

    /// The share (0 to 1) of Poisson requests, `load` per second, that the bucket drops in the long
    /// run. It is the blocking probability of M/D/1/K with K = burst and services of 1 / rate.
    ///
    /// # Panics
    /// If `load` is not a positive number.
    #[track_caller]
    pub fn drops(&self, load: f64) -> f64 {
        positive("TokenBucket::drops", "rate of requests", load);
        md1k(load / self.rate, self.burst).0
    }
}

impl Limiter for TokenBucket {
    fn admits(&mut self, now: f64) -> bool {
        self.take(now, 1.0)
    }
}

/// A leaky bucket: requests wait in the bucket and leave it at an even rate; a request that finds
/// it full is dropped.
#[derive(Clone, Debug, PartialEq)]
pub struct LeakyBucket {
    rate: f64,
    capacity: usize,
    /// The time when the bucket will be empty.
    empty: f64,
}

impl LeakyBucket {
    /// A bucket that lets out `rate` requests per second and holds at most `capacity`, including
    /// the one that leaves next.
    ///
    /// # Panics
    /// If `rate` is not a positive number, or `capacity` is 0.
    #[track_caller]
    pub fn new(rate: f64, capacity: usize) -> Self {
        const PLACE: &str = "LeakyBucket::new";
        positive(PLACE, "rate", rate);
        at_least(PLACE, "requests in a full bucket", capacity, 1);
        Self { rate, capacity, empty: 0.0 }
    }

    /// The time at which a request that arrives at `now` leaves the bucket, both in seconds, or
    /// `None` if the bucket is full. A request that finds the bucket empty leaves at once, the next
    /// one 1 / rate later.
    pub fn leaves(&mut self, now: f64) -> Option<f64> {
        let wait = (self.empty - now).max(0.0);
        if wait * self.rate > (self.capacity - 1) as f64 + ROUNDING {
            return None;
        }
        self.empty = now + wait + 1.0 / self.rate;
        Some(now + wait)
    }

    /// The share (0 to 1) of Poisson requests, `load` per second, that the bucket drops, and the
    /// mean wait of the others in seconds, as in M/D/1/K.
    ///
    /// # Panics
    /// If `load` is not a positive number.
    #[track_caller]
    pub fn theory(&self, load: f64) -> (f64, f64) {
        positive("LeakyBucket::theory", "rate of requests", load);
        let (drops, number) = md1k(load / self.rate, self.capacity);
        (drops, number / (load * (1.0 - drops)) - 1.0 / self.rate)
    }
}

impl Limiter for LeakyBucket {
    fn admits(&mut self, now: f64) -> bool {
        self.leaves(now).is_some()
    }

    fn delay(&self, now: f64) -> f64 {
        (self.empty - 1.0 / self.rate - now).max(0.0)
    }
}

/// A fixed-window limiter: at most a given number of requests in each second (or other window) of
/// the clock. Around the end of a window it can admit twice that number in a short time.
#[derive(Clone, Debug, PartialEq)]
pub struct FixedWindow {
    most: usize,
    window: f64,
    current: f64,
    count: usize,
}

impl FixedWindow {
    /// Admits at most `most` requests in each window of `window` seconds.
    ///
    /// # Panics
    /// If `most` is 0, or `window` is not a positive number.
    #[track_caller]
    pub fn new(most: usize, window: f64) -> Self {
        const PLACE: &str = "FixedWindow::new";
        at_least(PLACE, "requests in a window", most, 1);
        Self { most, window: positive(PLACE, "window", window), current: 0.0, count: 0 }
    }
}

impl Limiter for FixedWindow {
    fn admits(&mut self, now: f64) -> bool {
        let current = (now / self.window + ROUNDING).floor();
        if current > self.current {
            (self.current, self.count) = (current, 0);
        }
        self.count += 1;
        self.count <= self.most
    }
}

/// The results of [`simulate`], as means with confidence intervals over the replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct BucketSurvey {
    /// The share of requests that were dropped, from 0 to 1.
    pub dropped: Estimate,
    /// The mean wait of the admitted requests, in seconds.
    pub delay: Estimate,
    /// The largest number of admitted requests above the even rate in any interval; see [`excess`].
    pub excess: Estimate,
}

/// Sends Poisson requests, `load` per second, through a limiter, and measures drops, waits and the
/// [`excess`] over `rate` requests per second. Each replication starts with a clone of the limiter.
///
/// # Panics
/// If `load` or `rate` is not a positive number.
#[track_caller]
pub fn simulate<L: Limiter + Clone + Sync>(
    limiter: &L,
    load: f64,
    rate: f64,
    trials: Trials,
) -> BucketSurvey {
    const PLACE: &str = "bucket::simulate";
    positive(PLACE, "rate of requests", load);
    positive(PLACE, "rate", rate);
    let runs = replicate(trials.replications, |replication| {
        let mut stream = Rng::new(trials.seed, replication, "requests");
        let (mut limiter, mut now) = (limiter.clone(), 0.0);
        let (mut dropped, mut delay, mut out) = (0usize, 0.0, vec![]);
        for request in 0..trials.warmup + trials.customers {
            if request % 1024 == 0 {
                pillars_core::interrupt::tick();
            }
            now += stream.exponential() / load;
            let admitted = limiter.admits(now);
            if request < trials.warmup {
                continue;
            }
            if admitted {
                delay += limiter.delay(now);
                out.push(now + limiter.delay(now));
            } else {
                dropped += 1;
            }
        }
        [
            dropped as f64 / trials.customers as f64,
            delay / out.len().max(1) as f64,
            if out.is_empty() { 0.0 } else { excess(&out, rate) },
        ]
    });
    let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
    BucketSurvey { dropped: of(0).with_bound(trials.customers as f64), delay: of(1), excess: of(2) }
}

/// The largest number of events above `rate` (per second) times the length in any interval, for
/// ascending `times` in seconds. This is the smallest burst b for which the envelope b + rate t
/// holds.
///
/// # Panics
/// If `times` is empty or not in ascending order, or `rate` is not a positive number.
#[track_caller]
pub fn excess(times: &[f64], rate: f64) -> f64 {
    const PLACE: &str = "bucket::excess";
    positive(PLACE, "rate", rate);
    assert!(!times.is_empty(), "{PLACE}: the trace is empty; give at least one time, as in &[0.5]");
    assert!(
        times.iter().all(|time| time.is_finite()) && times.is_sorted(),
        "{PLACE}: the times must be numbers in ascending order"
    );
    let (mut worst, mut least) = (f64::NEG_INFINITY, f64::INFINITY);
    for (i, time) in times.iter().enumerate() {
        // Both request i and the one that starts the interval count.
        least = least.min(i as f64 - rate * time);
        worst = worst.max((i + 1) as f64 - rate * time - least);
    }
    worst
}

/// The blocking probability and the mean number in the system of M/D/1/K, from the Markov chain at
/// departures (Kendall, 1953) and the idle share of the server.
fn md1k(load: f64, capacity: usize) -> (f64, f64) {
    // The probabilities of 0, 1, 2 … arrivals during a service. A mean of 100 already refills the
    // room after each service, and a larger one would underflow.
    let mean = load.min(100.0);
    let mut comes = vec![(-mean).exp()];
    // A few hundred values, after which the probabilities underflow: a large capacity does not make
    // each step more expensive.
    while comes[comes.len() - 1] > 0.0 {
        comes.push(comes[comes.len() - 1] * mean / comes.len() as f64);
    }
    // For each n, the probability of n or more arrivals, and the mean number beyond n. Nothing is
    // subtracted from here on, because rounding would hide the few drops of a large capacity.
    let onward = |values: &[f64]| -> Vec<f64> {
        let mut sums = values.to_vec();
        (1..sums.len()).rev().for_each(|i| sums[i - 1] += sums[i]);
        sums
    };
    let at_least = onward(&comes);
    let beyond = onward(&at_least[1..]);
    let of = |values: &[f64], many: usize| values.get(many).copied().unwrap_or(0.0);
    let mut left = vec![1.0f64];
    for j in 0..capacity - 1 {
        // Balance equation: the chain goes up past j as often as it comes down from j + 1 to j.
        let first = (j + 3).saturating_sub(comes.len()).max(1);
        let before: f64 = (first..=j).map(|i| left[i] * at_least[j + 2 - i]).sum();
        left.push((before + left[0] * of(&at_least, j + 1)) / comes[0]);
        // Rescale, because the ratios are large under a high load.
        if left[j + 1] > 1e200 {
            left.iter_mut().for_each(|weight| *weight /= 1e200);
        }
    }
    let total: f64 = left.iter().sum();
    left.iter_mut().for_each(|weight| *weight /= total);
    // For each served request, the number of requests that arrive when the bucket is full.
    let over = |(j, weight): (usize, &f64)| weight * of(&beyond, capacity - j.max(1));
    let dropped = left.iter().enumerate().map(over).sum::<f64>() + (load - mean);
    let scale = 1.0 + dropped;
    let blocked = dropped / scale;
    let number: f64 = left.iter().enumerate().map(|(j, weight)| j as f64 * weight / scale).sum();
    (blocked, number + capacity as f64 * blocked)
}
