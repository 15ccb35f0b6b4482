//! Circuit breakers: a client that has seen a service fail often enough stops calling it for a
//! while (Nygard, Release It!, 2007).
//!
//! A breaker can also open when nothing is wrong: even a healthy service fails now and then, and
//! sometimes several times in a row. The mean time between such false alarms has a closed form, and
//! a simulation measures it as well.

mod circuit;
mod survey;

use super::run_length::run_length;
pub use circuit::{CircuitBreaker, CircuitState};
use pillars_core::checks::{at_least, below_one, not_negative, positive, probability};
use pillars_core::number::short;
use std::fmt;
use std::sync::Arc;
pub use survey::OutageSurvey;

/// The result of one call, as a circuit breaker sees it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Call {
    /// The time at which the caller knew the result, in seconds.
    pub at: f64,
    /// Whether the call succeeded.
    pub ok: bool,
}

/// A rule that opens the circuit. A new one is made whenever the circuit closes.
pub(super) type OwnRule = Arc<dyn Fn() -> Box<dyn FnMut(Call) -> bool + Send> + Send + Sync>;

/// The settings of a circuit breaker: the rule that opens it, how long it stays open, and how many
/// probes must succeed before it closes.
///
/// Choose the rule with [`CircuitBreakerConfig::consecutive`], [`CircuitBreakerConfig::rate`],
/// [`CircuitBreakerConfig::rate_per_window`] or [`CircuitBreakerConfig::custom`]. By default the
/// circuit stays open for 30 seconds, and one successful probe closes it.
///
/// ```
/// # use pillars_control::CircuitBreakerConfig;
/// let breaker = CircuitBreakerConfig::consecutive(3).open_for(30.0);
/// // One call in a hundred fails: there is one false alarm in about a million calls.
/// assert!((breaker.run_length(0.01).unwrap() - 1_010_100.0).abs() < 1.0);
/// let outage = breaker.outage(20.0, 2.0, 60.0, 20, 1);
/// assert!(outage.sent.mean < 0.2 * outage.without.mean);
/// ```
#[derive(Clone)]
pub struct CircuitBreakerConfig {
    rule: Rule,
    open: f64,
    probes: u32,
}

#[derive(Clone)]
enum Rule {
    Consecutive(u32),
    LastCalls { share: f64, calls: u32, least: u32 },
    Windows { share: f64, window: f64, least: u32 },
    Custom { name: String, fresh: OwnRule },
}

impl CircuitBreakerConfig {
    /// Opens the circuit after this many failures in a row.
    ///
    /// # Panics
    /// If `failures` is 0.
    #[track_caller]
    pub fn consecutive(failures: u32) -> Self {
        at_least("CircuitBreakerConfig::consecutive", "failures in a row", failures as usize, 1);
        Self::of(Rule::Consecutive(failures))
    }

    /// Opens the circuit when at least the share `share` (above 0, up to 1) of the latest `calls`
    /// calls failed. Before `calls` calls have been made since the circuit closed, it judges those
    /// that there are, from `least` calls on.
    ///
    /// # Panics
    /// If `share` is not above 0 and at most 1, `calls` is not from 1 to 64, or `least` is not from
    /// 1 to `calls`.
    #[track_caller]
    pub fn rate(share: f64, calls: u32, least: u32) -> Self {
        const PLACE: &str = "CircuitBreakerConfig::rate";
        check_share(PLACE, share);
        assert!(
            (1..=calls).contains(&least) && calls <= 64,
            "{PLACE}: `calls` must be from 1 to 64 and `least` from 1 to `calls`, but they are \
             {calls} and {least}; as in CircuitBreakerConfig::rate(0.5, 20, 10)"
        );
        Self::of(Rule::LastCalls { share, calls, least })
    }

    /// Counts calls in windows of `window` seconds, and opens the circuit if a window had at least
    /// `least` calls of which at least the share `share` (above 0, up to 1) failed. Each window is
    /// judged at the first call after its end.
    ///
    /// # Panics
    /// If `share` is not above 0 and at most 1, `window` is not positive, or `least` is 0.
    #[track_caller]
    pub fn rate_per_window(share: f64, window: f64, least: u32) -> Self {
        const PLACE: &str = "CircuitBreakerConfig::rate_per_window";
        check_share(PLACE, share);
        positive(PLACE, "window", window);
        at_least(PLACE, "calls in a window", least as usize, 1);
        Self::of(Rule::Windows { share, window, least })
    }

    /// Opens the circuit by your own rule. `fresh` returns a new rule whenever the circuit closes;
    /// the rule gets each [`Call`] in turn and returns true to open the circuit. `name` is what
    /// charts and tables show.
    ///
    /// ```
    /// # use pillars_control::{CircuitBreakerConfig, Call};
    /// let slow = CircuitBreakerConfig::custom("2 in 1 s", || {
    ///     let mut last = f64::NEG_INFINITY;
    ///     move |call: Call| {
    ///         let trips = !call.ok && call.at - last < 1.0;
    ///         if !call.ok {
    ///             last = call.at;
    ///         }
    ///         trips
    ///     }
    /// });
    /// assert!(slow.run_length(0.1).is_none());
    /// ```
    pub fn custom<R: FnMut(Call) -> bool + Send + 'static>(
        name: &str,
        fresh: impl Fn() -> R + Send + Sync + 'static,
    ) -> Self {
        let fresh: OwnRule = Arc::new(move || Box::new(fresh()));
        Self::of(Rule::Custom { name: name.to_owned(), fresh })
    }

    /// Sets how long the circuit stays open before it lets a probe through, in seconds. The default
    /// is 30.
    ///
    /// # Panics
    /// If `seconds` is negative or not finite.
    #[track_caller]
    pub fn open_for(self, seconds: f64) -> Self {
        Self { open: not_negative("CircuitBreakerConfig::open_for", "time", seconds), ..self }
    }

    /// Sets how many probes must succeed, one after the other, before the circuit closes. The
    /// default is 1.
    ///
    /// # Panics
    /// If `probes` is 0.
    #[track_caller]
    pub fn probes(self, probes: u32) -> Self {
        at_least("CircuitBreakerConfig::probes", "probes", probes as usize, 1);
        Self { probes, ..self }
    }

    /// Returns a circuit with these settings, closed at first, to use call by call.
    pub fn start(&self) -> CircuitBreaker {
        CircuitBreaker::new(self.clone())
    }

    /// The mean number of calls from when the circuit closes until it opens, if each call fails
    /// with probability `p`, independently of the others.
    ///
    /// For k failures in a row this is (p^-k - 1) / (1 - p) (Feller, volume 1, XIII.7); for the
    /// latest calls it comes from the Markov chain of the window's contents. Returns `None` for
    /// windows in time, for your own rules, and for windows with too many states.
    ///
    /// # Panics
    /// If `p` is not from 0 to 1.
    #[track_caller]
    pub fn run_length(&self, p: f64) -> Option<f64> {
        probability("CircuitBreakerConfig::run_length", "probability of a failure", p);
        match self.rule {
            Rule::Consecutive(_) if p == 0.0 => Some(f64::INFINITY),
            // The sum of p^-1 to p^-k, which is accurate even if 1 - p is small.
            Rule::Consecutive(k) => Some((1..=k).map(|i| p.powi(-(i as i32))).sum()),
            Rule::LastCalls { share, calls, least } => {
                run_length((0u64, 0u32), p, |&(bits, seen), ok| {
                    let (bits, seen, trips) = hear(bits, seen, ok, share, calls, least);
                    (!trips).then_some((bits, seen))
                })
            }
            Rule::Windows { .. } | Rule::Custom { .. } => None,
        }
    }

    /// The mean number of calls until the circuit opens, for Poisson calls at `rate` calls per
    /// second that each fail with probability `p`.
    ///
    /// For windows in time this is λ window / P + 1, where λ is the rate and P the probability that
    /// a window opens the circuit; for the other rules it equals
    /// [`CircuitBreakerConfig::run_length`]. Returns `None` for your own rules.
    ///
    /// # Panics
    /// If `rate` is not positive, or `p` is not from 0 to 1.
    #[track_caller]
    pub fn run_length_at(&self, rate: f64, p: f64) -> Option<f64> {
        const PLACE: &str = "CircuitBreakerConfig::run_length_at";
        positive(PLACE, "rate of calls", rate);
        probability(PLACE, "probability of a failure", p);
        match self.rule {
            Rule::Windows { share, window, least } => {
                let bad = bad_window(rate * window, p, share, least);
                Some(if bad > 0.0 { rate * window / bad + 1.0 } else { f64::INFINITY })
            }
            _ => self.run_length(p),
        }
    }

    /// The share of calls (0 to 1) to a healthy service that the breaker refuses. Calls are Poisson
    /// at `rate` per second, fail with probability `p`, and are answered at once.
    ///
    /// The formula divides the refused calls between two closings by all calls between them.
    /// Returns `None` where [`CircuitBreakerConfig::run_length_at`] does.
    ///
    /// # Panics
    /// If `rate` is not positive, or `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn refused_in_health(&self, rate: f64, p: f64) -> Option<f64> {
        below_one("CircuitBreakerConfig::refused_in_health", "probability of a failure", p);
        let until = self.run_length_at(rate, p)?;
        if until.is_infinite() {
            return Some(0.0);
        }
        let closes = (1.0 - p).powi(self.probes as i32);
        let refused = rate * self.open / closes;
        let probed = (0..self.probes).map(|i| (1.0 - p).powi(i as i32)).sum::<f64>() / closes;
        Some(refused / (refused + until + probed))
    }

    fn of(rule: Rule) -> Self {
        Self { rule, open: 30.0, probes: 1 }
    }
}

/// Adds one call to a window of the latest calls. Returns its failures as bits, the number of calls
/// seen, and whether the circuit opens.
fn hear(bits: u64, seen: u32, ok: bool, share: f64, calls: u32, least: u32) -> (u64, u32, bool) {
    let mask = if calls == 64 { u64::MAX } else { (1 << calls) - 1 };
    let bits = (bits << 1 | u64::from(!ok)) & mask;
    let seen = (seen + 1).min(calls);
    (bits, seen, seen >= least && reaches(share, bits.count_ones(), seen))
}

/// Whether this many failures are at least this share of the calls, in spite of rounding: 0.28 × 25
/// is slightly above 7 in floating point.
fn reaches(share: f64, failures: u32, calls: u32) -> bool {
    f64::from(failures) >= share * f64::from(calls) * (1.0 - 1e-12)
}

/// The probability that a window with a Poisson number of calls opens the circuit. Its failures and
/// successes are independent Poisson numbers.
fn bad_window(mean: f64, p: f64, share: f64, least: u32) -> f64 {
    // The probability beyond 12 standard deviations is negligible.
    let most = (mean + 12.0 * mean.sqrt() + 20.0).max(f64::from(least)) as u32;
    let [mut failures, successes] = [p, 1.0 - p].map(|part| poisson(mean * part, most));
    // The probabilities of n or more failures.
    for n in (1..failures.len()).rev() {
        failures[n - 1] += failures[n];
    }
    let (mut total, mut worst) = (0.0, 0);
    for (good, chance) in (0..).zip(successes) {
        while worst <= most && !reaches(share, worst, worst + good) {
            worst += 1;
        }
        let needed = worst.max(least.saturating_sub(good));
        total += chance * failures.get(needed as usize).unwrap_or(&0.0);
    }
    total
}

/// The Poisson probabilities of 0 to `most`, computed from logarithms, because that of 0 underflows
/// for a mean of 750.
fn poisson(mean: f64, most: u32) -> Vec<f64> {
    let mut log = -mean;
    let mut chances = vec![log.exp()];
    for n in 1..=most {
        log += (mean / f64::from(n)).ln();
        chances.push(log.exp());
    }
    chances
}

#[track_caller]
fn check_share(place: &str, share: f64) {
    assert!(
        share > 0.0 && share <= 1.0,
        "{place}: the share of failures must be above 0 and at most 1, but it is {share}; give 0.5 \
         for one half"
    );
}

/// For example "5 failures in a row".
impl fmt::Display for CircuitBreakerConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let percent = |share: f64| short(share * 100.0, 6);
        match &self.rule {
            Rule::Consecutive(k) => write!(f, "{k} failures in a row"),
            Rule::LastCalls { share, calls, .. } => {
                write!(f, "{} % of the latest {calls}", percent(*share))
            }
            Rule::Windows { share, window, .. } => write!(f, "{} % in {window} s", percent(*share)),
            Rule::Custom { name, .. } => f.write_str(name),
        }
    }
}

impl fmt::Debug for CircuitBreakerConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}, open for {} s, {} probes", self.open, self.probes)
    }
}
