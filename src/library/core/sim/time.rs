//! Simulated time, in which rounding does not separate events that are meant to coincide.
//!
//! Three delays of 0.1 must end together with one of 0.3, however late in a run they begin. The errors of a sum grow
//! with the number of its terms, so no fixed tolerance could ensure that. A [`SimTime`] therefore keeps the error of
//! each addition beside the sum. What remains is the error of the delays themselves, about one part in 10^16.

/// The share by which two exact times may differ and still be the same instant.
const TOLERANCE: f64 = 1e-14;

/// The latest exact time that is simultaneous with `time`.
#[inline(always)]
pub fn horizon(time: f64) -> f64 {
    time * (1.0 + TOLERANCE)
}

/// The simple fraction of `whole` for which `part` stands, if there is one within a few times the `rounding`.
///
/// The remainder of an interrupted service is a difference of two times, and has the errors of both. They pass on to
/// the next interruption, and would grow without bound. But if all times are multiples of one unit, the remainder is a
/// fraction of the service with a small denominator, which its continued fraction reveals.
#[inline]
pub fn simple_part(part: f64, whole: f64, rounding: f64) -> Option<f64> {
    const LARGEST_DENOMINATOR: f64 = 10_000.0;

    let (mut rest, mut before, mut fraction) = (part / whole, (0.0, 1.0), (1.0, 0.0));
    while rounding > 0.0 && rest.is_finite() && fraction.1 <= LARGEST_DENOMINATOR {
        let term = rest as u64 as f64;
        (before, fraction) =
            (fraction, (term * fraction.0 + before.0, term * fraction.1 + before.1));
        let simple = whole * fraction.0 / fraction.1;
        if (simple - part).abs() <= 16.0 * rounding && simple > 0.0 {
            return Some(simple);
        }
        rest = 1.0 / (rest - term);
    }
    None
}

/// The order of simultaneous events, which docs/library.md states for the reader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Precedence {
    /// A server or a disk ends its work.
    Completion,
    /// A fault begins or ends.
    Fault,
    /// A message arrives.
    Delivery,
    /// A wait or a timer ends. Any event without a precedence of its own has this one.
    Timer,
    /// A customer loses patience, or a timeout expires.
    Limit,
    Retry,
    Arrival,
}

/// A time that is a sum of delays.
#[derive(Clone, Copy, Debug, Default)]
pub struct SimTime {
    /// The plain sum, which is what a model's clock shows. A model that computes `now + delay` and then waits for
    /// `delay` must not find an earlier time on its clock, so we never correct this sum downwards.
    pub clock: f64,
    /// What rounding has taken from that sum.
    pub(super) error: f64,
}

impl SimTime {
    pub const NEVER: Self = Self::at(f64::INFINITY);

    #[inline(always)]
    pub const fn at(time: f64) -> Self {
        Self { clock: time, error: 0.0 }
    }

    /// The time after a delay, which may be infinite.
    #[inline(always)]
    #[must_use]
    pub fn after(self, delay: f64) -> Self {
        let clock = self.clock + delay;
        if clock == f64::INFINITY {
            return Self::NEVER;
        }
        Self { clock, error: self.error + (delay - (clock - self.clock)) }
    }

    /// The sum without the errors of its additions. Events are compared by it.
    #[inline(always)]
    pub fn exact(self) -> f64 {
        self.clock + self.error
    }

    /// The time that has passed since an earlier one. It is as precise late in a run as at its start.
    #[inline(always)]
    pub fn since(self, earlier: Self) -> f64 {
        (self.clock - earlier.clock) + (self.error - earlier.error)
    }

    /// The same exact time, on a clock that shows at least `clock`.
    #[inline(always)]
    #[must_use]
    pub fn not_before(self, clock: f64) -> Self {
        if self.clock < clock {
            std::hint::cold_path();
            return Self { clock, error: self.error - (clock - self.clock) };
        }
        self
    }

    /// The number with at most six decimal places for which this time stands, if there is one.
    #[inline(always)]
    pub(super) fn decimal(self) -> Option<f64> {
        const PLACES: f64 = 1e6;
        // Beyond this time, the tolerance would let too many times pass for such a number.
        const LATEST: f64 = 1e7;
        // Adding 2^52 rounds to a whole number, without the function call that `round` costs.
        const ROUNDS: f64 = (1_u64 << 52) as f64;

        let scaled = PLACES * self.exact();
        let whole = (scaled + ROUNDS) - ROUNDS;
        let is_near = (whole - scaled).abs() <= TOLERANCE * scaled + PLACES * self.error.abs();
        if is_near && self.clock < LATEST { Some(whole / PLACES) } else { None }
    }
}

/// The present instant of a simulation. All its events see the same time on the clock.
#[derive(Clone, Copy, Debug)]
pub struct Now {
    pub time: SimTime,
    /// The latest exact time that belongs to this instant.
    pub horizon: f64,
    /// The factor from an exact time to its horizon.
    reach: f64,
}

impl Now {
    /// The start of a run. If a model's events cannot coincide, we allow no tolerance, so that its shortest durations
    /// still count when its clock is a trillion times as large.
    pub fn start(may_tie: bool) -> Self {
        Self {
            time: SimTime::at(0.0),
            horizon: 0.0,
            reach: if may_tie { horizon(1.0) } else { 1.0 },
        }
    }

    /// The latest exact time that is simultaneous with `time` in this run.
    #[inline(always)]
    pub fn horizon_of(&self, time: f64) -> f64 {
        self.reach * time
    }

    #[inline(always)]
    pub fn clock(&self) -> f64 {
        self.time.clock
    }

    #[inline(always)]
    pub fn after(&self, delay: f64) -> SimTime {
        self.time.after(delay)
    }

    /// The longest duration that rounding alone can explain by now.
    #[inline(always)]
    pub fn rounding(&self) -> f64 {
        (self.reach - 1.0) * self.horizon
    }

    /// Goes on to the time of an event, unless that event belongs to the present instant.
    #[inline(always)]
    pub fn advance(&mut self, to: SimTime) {
        if to.exact() > self.horizon {
            (self.time, self.horizon) = (to.not_before(self.clock()), self.horizon_of(to.exact()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_remainder_loses_its_error_only_if_it_is_a_simple_fraction() {
        assert_eq!(simple_part(2.0 - 3e-13, 51.0, 1e-13), Some(2.0));
        assert_eq!(simple_part(51.0 + 3e-13, 51.0, 1e-13), Some(51.0));
        assert_eq!(simple_part(std::f64::consts::PI, 51.0, 1e-13), None);
        assert_eq!(simple_part(0.0, 0.0, 1e-13), None);
    }

    #[test]
    fn sums_of_different_delays_meet_however_long_they_are() {
        for (short, long) in [(0.1, 0.3), (1.0 / 3.0, 1.0), (7e-5, 2.1e-4)] {
            let sum = |delay, count| (0..count).fold(SimTime::at(0.0), |sum, _| sum.after(delay));
            let (many, few) = (sum(short, 3_000_000), sum(long, 1_000_000));
            assert!((many.clock / few.clock - 1.0).abs() > 10.0 * TOLERANCE);
            assert!(many.exact() <= horizon(few.exact()) && few.exact() <= horizon(many.exact()));
        }
    }
}
