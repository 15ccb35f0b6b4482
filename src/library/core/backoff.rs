//! Backoff: when rejected customers retry.

use crate::checks::not_negative;
use crate::sim::Rng;

/// A backoff policy: how long to wait before each retry, and how many retries to make (Brooker, AWS
/// Architecture Blog, 2015, compares kinds of jitter).
///
/// ```
/// # use pillars_core::sim::Rng;
/// # use pillars_core::backoff::{Backoff, Jitter};
/// let backoff = Backoff::exponential(1.0, 5.0, 4).jitter(Jitter::None);
/// let mut random = Rng::new(1, 0, "backoff");
/// let waits: Vec<_> = (0..5).map(|retries| backoff.delay(retries, 0.0, &mut random)).collect();
/// assert_eq!(waits, [Some(1.0), Some(2.0), Some(4.0), Some(5.0), None]);
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Backoff {
    base: f64,
    growth: f64,
    cap: f64,
    tries: u32,
    jitter: Jitter,
}

/// The jitter of a backoff: how much of each wait is random, so that clients that were rejected
/// together do not retry together.
///
/// ```
/// # use pillars_core::{backoff::Backoff, backoff::Jitter, sim::Rng};
/// // The third wait is 4 without jitter.
/// let backoff = Backoff::exponential(1.0, 64.0, 10).jitter(Jitter::Equal);
/// let wait = backoff.delay(2, 0.0, &mut Rng::new(1, 0, "backoff")).unwrap();
/// assert!((2.0..4.0).contains(&wait));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Jitter {
    /// No jitter: the whole wait is fixed. Clients that were rejected together retry together.
    None,
    /// Equal jitter: half of the wait is fixed, and the other half is random.
    Equal,
    /// Full jitter: the wait is uniformly distributed from 0 to its full length. It is the default
    /// of [`Backoff::exponential`].
    Full,
    /// Decorrelated jitter: each wait is uniformly distributed from the base to three times the
    /// previous wait, up to the cap.
    Decorrelated,
}

impl Backoff {
    /// The same wait before each retry, in units of time, and up to `tries` retries. There is no
    /// jitter. With a wait of 0, a client retries at once.
    ///
    /// # Panics
    /// If `wait` is negative or not finite.
    #[track_caller]
    pub fn constant(wait: f64, tries: u32) -> Self {
        let base = not_negative("Backoff::constant", "wait", wait);
        Self { base, growth: 1.0, cap: f64::INFINITY, tries, jitter: Jitter::None }
    }

    /// Exponential backoff: waits that double from `base` up to `cap`, in units of time, with full
    /// jitter and up to `tries` retries.
    ///
    /// # Panics
    /// If it is not 0 <= `base` <= `cap`.
    #[track_caller]
    pub fn exponential(base: f64, cap: f64, tries: u32) -> Self {
        let base = not_negative("Backoff::exponential", "base", base);
        assert!(
            cap >= base,
            "Backoff::exponential: the cap must be at least the base, but it is {cap} and the base \
             {base}"
        );
        Self { base, growth: 2.0, cap, tries, jitter: Jitter::Full }
    }

    /// Sets the jitter.
    pub fn jitter(self, jitter: Jitter) -> Self {
        Self { jitter, ..self }
    }

    /// The same backoff without a limit on the retries.
    #[doc(hidden)]
    pub fn without_end(self) -> Self {
        Self { tries: u32::MAX, ..self }
    }

    /// The number of retries that can follow each other without any wait.
    #[doc(hidden)]
    pub fn instant_retries(&self) -> u32 {
        if self.base == 0.0 { self.tries } else { 0 }
    }

    /// The wait before the next retry, in units of time, or `None` to give up. `retries` is the
    /// number of retries so far, and `before` the previous wait, which only decorrelated jitter
    /// uses.
    pub fn delay(&self, retries: u32, before: f64, stream: &mut Rng) -> Option<f64> {
        if retries >= self.tries {
            return None;
        }
        // The growth overflows after many retries, and 0 times infinity is not a number.
        let growth = self.growth.powf(f64::from(retries));
        let wait = if self.base == 0.0 { 0.0 } else { (self.base * growth).min(self.cap) };
        Some(match self.jitter {
            Jitter::None => wait,
            Jitter::Equal => wait * (0.5 + 0.5 * stream.uniform()),
            Jitter::Full => wait * stream.uniform(),
            Jitter::Decorrelated => {
                let most = 3.0 * before.max(self.base);
                (self.base + (most - self.base) * stream.uniform()).min(self.cap)
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_grow_to_the_cap_and_end() {
        let mut stream = Rng::new(1, 0, "backoff");
        let backoff = Backoff::exponential(1.0, 5.0, 4);
        let waits = |backoff: Backoff, stream: &mut Rng| -> Vec<f64> {
            let mut before = 0.0;
            let next = |retries| {
                before = backoff.delay(retries, before, stream)?;
                Some(before)
            };
            (0..9).map_while(next).collect()
        };
        assert_eq!(waits(backoff.jitter(Jitter::None), &mut stream), [1.0, 2.0, 4.0, 5.0]);
        assert_eq!(waits(Backoff::constant(2.0, 3), &mut stream), [2.0; 3]);
        for (jitter, least) in [(Jitter::Equal, 0.5), (Jitter::Full, 0.0)] {
            let jittered = waits(backoff.jitter(jitter), &mut stream);
            for (wait, whole) in jittered.iter().zip([1.0, 2.0, 4.0, 5.0]) {
                assert!((least * whole..whole).contains(wait), "{jittered:?}");
            }
        }
        for _ in 0..100 {
            let chain = waits(backoff.jitter(Jitter::Decorrelated), &mut stream);
            let mut most = 3.0f64;
            for wait in chain {
                assert!((1.0..=most.min(5.0)).contains(&wait));
                most = 3.0 * wait;
            }
        }
    }
}
