//! Root finding in one variable.
//!
//! Bisection needs only to know on which side of the root a point lies, so it also finds the
//! quantiles of distributions that jump. False position uses the values of the function, and needs
//! far fewer of them if the function is smooth.

use std::convert::Infallible;

/// An interval that contains a root.
///
/// Each bisection takes a predicate `is_below`, which holds below the root and fails above it, and
/// returns a narrower bracket. Its `low` is the last point at which the predicate held, and its
/// `high` the last at which it failed; an end that has not moved is the one that was given.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Bracket {
    pub low: f64,
    pub high: f64,
}

impl Bracket {
    pub fn new(low: f64, high: f64) -> Self {
        Self { low, high }
    }

    pub fn middle(self) -> f64 {
        (self.low + self.high) / 2.0
    }

    /// Halves the bracket `steps` times, or until it no longer shrinks. About 53 steps exhaust the
    /// precision of an `f64`, and one more is needed for each factor of 2 by which the root is
    /// smaller than the bracket is wide.
    pub fn bisect(self, steps: u32, is_below: impl Fn(f64) -> bool) -> Self {
        let Ok(found) = self.try_bisect(steps, |x| Ok::<_, Infallible>(is_below(x)));
        found
    }

    /// Like [`Bracket::bisect`], with a predicate that can fail. The first error ends the search.
    pub fn try_bisect<E>(
        self,
        steps: u32,
        is_below: impl Fn(f64) -> Result<bool, E>,
    ) -> Result<Self, E> {
        self.narrow(steps, |bracket| Some(bracket.middle()), is_below)
    }

    /// Halves the bracket until it is at most `width` wide, for a predicate that is expensive.
    pub fn bisect_to(self, width: f64, is_below: impl Fn(f64) -> bool) -> Self {
        let cut = |bracket: Self| (bracket.high - bracket.low > width).then(|| bracket.middle());
        let Ok(found) = self.narrow(u32::MAX, cut, |x| Ok::<_, Infallible>(is_below(x)));
        found
    }

    /// Cuts at the geometric mean until the bracket no longer shrinks, for a positive root of
    /// unknown magnitude.
    pub fn bisect_geometrically(self, is_below: impl Fn(f64) -> bool) -> Self {
        let cut = |bracket: Self| Some((bracket.low * bracket.high).sqrt());
        let Ok(found) = self.narrow(u32::MAX, cut, |x| Ok::<_, Infallible>(is_below(x)));
        found
    }

    /// Cuts the bracket at most `steps` times where `cut` says, and keeps the part with the root.
    fn narrow<E>(
        mut self,
        steps: u32,
        cut: impl Fn(Self) -> Option<f64>,
        is_below: impl Fn(f64) -> Result<bool, E>,
    ) -> Result<Self, E> {
        for _ in 0..steps {
            let Some(x) = cut(self) else { break };
            let end = if is_below(x)? { &mut self.low } else { &mut self.high };
            // Comparing the bits also ends the search at a NaN.
            if end.to_bits() == x.to_bits() {
                break;
            }
            *end = x;
        }
        Ok(self)
    }

    /// The root of a decreasing function `f`, to the relative accuracy `relative`. It uses false
    /// position (the Illinois variant; Dowell and Jarratt, 1971), with a bisection in every fourth
    /// step.
    fn false_position(self, relative: f64, f: impl Fn(f64) -> f64) -> f64 {
        let Self { mut low, mut high } = self;
        let (mut above, mut below) = (f(low), f(high));
        if above <= 0.0 || below >= 0.0 {
            return if above <= 0.0 { low } else { high };
        }
        let mut last = 0.0;
        for step in 1..200 {
            let middle = (low + high) / 2.0;
            let chord = (low * below - high * above) / (below - above);
            let x = if step % 4 == 0 || !(low..high).contains(&chord) { middle } else { chord };
            let y = f(x);
            if y == 0.0 || high - low <= relative * high {
                return x;
            }
            // If the same end of the bracket is kept twice in a row, halve its value, so that the
            // next estimate moves towards that end.
            let again = if y * last > 0.0 { 0.5 } else { 1.0 };
            if y > 0.0 {
                (low, above, below) = (x, y, below * again);
            } else {
                (high, below, above) = (x, y, above * again);
            }
            last = y;
        }
        (low + high) / 2.0
    }
}

/// The root of a decreasing function `f` at or above `low`, to the relative accuracy `relative`.
/// Doubling `step` finds a bracket, and false position the root in it.
pub fn root_beyond(low: f64, step: f64, relative: f64, f: impl Fn(f64) -> f64) -> f64 {
    let (mut low, mut step) = (low, step);
    while f(low + step) > 0.0 && (low + step).is_finite() {
        low += step;
        step *= 2.0;
    }
    Bracket::new(low, low + step).false_position(relative, f)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    /// Stopping early must not change a bit, even if the root is at an end or outside.
    #[test]
    fn bisection_equals_the_plain_loop() {
        for root in [-1.0, 0.0, 1e-40, 1e-5, 0.1, 1.0 / 3.0, 2.0, 3.0, 4.0] {
            for start in [Bracket::new(0.0, 3.0), Bracket::new(0.1, 3.0), Bracket::new(2.0, 2.0)] {
                let mut plain = start;
                for steps in 0..200 {
                    assert_eq!(start.bisect(steps, |x| x < root), plain, "{root} in {steps}");
                    let middle = plain.middle();
                    if middle < root { plain.low = middle } else { plain.high = middle }
                }
            }
        }
    }

    #[test]
    fn bisection_stops_at_neighbouring_numbers() {
        let calls = Cell::new(0);
        let found = Bracket::new(1.0, 2.0).bisect(1000, |x| {
            calls.set(calls.get() + 1);
            x * x < 2.0
        });
        assert_eq!((found.low.next_up(), found.high), (found.high, 2f64.sqrt()));
        assert!(calls.get() <= 54);
    }

    #[test]
    fn bisection_stops_at_a_width() {
        let start = Bracket::new(0.0, 1.0);
        assert_eq!(start.bisect_to(0.125, |x| x < 0.3), Bracket::new(0.25, 0.375));
        assert_eq!(start.bisect_to(1.0, |_| unreachable!()), start);
        assert_eq!(start.bisect_to(0.0, |x| x < 0.3).high, 0.3);
    }

    #[test]
    fn geometric_bisection_finds_any_magnitude() {
        for root in [1e-90, 0.7, 1e90] {
            let found = Bracket::new(1e-100, 1e100).bisect_geometrically(|x| x < root);
            assert!((found.high / root - 1.0).abs() < 1e-15, "{found:?} for {root}");
        }
        assert!(Bracket::new(-1.0, 1.0).bisect_geometrically(|x| x < 0.5).high.is_nan());
    }

    #[test]
    fn an_error_ends_the_search() {
        let is_below = |x: f64| if x > 0.8 { Err(x) } else { Ok(true) };
        assert_eq!(Bracket::new(0.0, 1.0).try_bisect(60, is_below), Err(0.875));
    }

    #[test]
    fn roots_of_falling_functions() {
        let cases: [(f64, &dyn Fn(f64) -> f64); 5] = [
            (0.25, &|x| 0.5 - x.sqrt()),
            (1e-9, &|x| 1.0 - x * 1e9),
            (700.0, &|x| (-x / 100.0_f64).exp() - (-7.0_f64).exp()),
            (3.0, &|x| if x < 3.0 { 1.0 } else { -1e-9 }),
            (0.0, &|x| -1.0 - x),
        ];
        for (truth, f) in cases {
            for step in [1e-3, 1.0, 1e4] {
                let found = root_beyond(0.0, step, 1e-12, f);
                assert!((found - truth).abs() <= 1e-9 * (truth + 1e-3), "{found} for {truth}");
            }
        }
    }
}
