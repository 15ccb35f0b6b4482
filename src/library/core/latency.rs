//! The latency of a message.

use crate::checks::{fraction, not_negative, positive};
use crate::roots::Bracket;
use crate::sim::drawn::Drawn;
use crate::sim::{Distribution, Exponential, Rng};

/// The latency of a message: a [`Distribution`], or a mixture of several. Any unit of time will do,
/// if it is used throughout; the fits of `Wars` are in milliseconds.
#[derive(Clone, Debug, PartialEq)]
pub struct Latency {
    /// The distributions of the mixture, each with its weight. The weights sum to 1.
    parts: Vec<(f64, Distribution)>,
}

impl Latency {
    /// A mixture of distributions. Each is chosen in proportion to its weight; weights need not sum
    /// to 1.
    ///
    /// # Panics
    /// If there is no distribution, if a weight is negative, or if all weights are 0.
    #[track_caller]
    pub fn mixture(parts: &[(f64, Distribution)]) -> Self {
        assert!(
            !parts.is_empty(),
            "Latency::mixture: the list of distributions is empty; give at least one, as in \
             &[(0.9, Distribution::exponential(1.0)), (0.1, Distribution::exponential(10.0))]"
        );
        for (weight, _) in parts {
            not_negative("Latency::mixture", "weight of each distribution", *weight);
        }
        let total: f64 = parts.iter().map(|(weight, _)| weight).sum();
        positive("Latency::mixture", "sum of the weights", total);
        let parts = parts
            .iter()
            .filter(|(weight, _)| *weight > 0.0)
            .map(|(weight, law)| (weight / total, law.clone()));
        Self { parts: parts.collect() }
    }

    /// The mean latency, in units of time. It is infinite if the mean of a part is.
    pub fn mean(&self) -> f64 {
        self.parts.iter().map(|(weight, law)| weight * law.mean()).sum()
    }

    /// The probability that a message takes at most `x` units of time.
    pub fn at_most(&self, x: f64) -> f64 {
        self.parts.iter().map(|(weight, law)| weight * law.at_most(x)).sum()
    }

    /// The `p`-quantile: the time within which a share `p` of the messages arrives.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn quantile(&self, p: f64) -> f64 {
        fraction("Latency::quantile", p);
        // The quantile of the mixture lies between the quantiles of its parts.
        let each = || self.parts.iter().map(|(_, law)| law.quantile(p));
        let (low, high) = (each().fold(f64::INFINITY, f64::min), each().fold(0.0, f64::max));
        Bracket::new(low, high).bisect(60, |x| self.at_most(x) < p).high
    }

    /// A random latency, in units of time.
    pub fn sample(&self, stream: &mut Rng) -> f64 {
        let mut left = if self.parts.len() == 1 { 0.0 } else { stream.uniform() };
        let chosen = self.parts.iter().find(|(weight, _)| {
            left -= weight;
            left < 0.0
        });
        // If rounding makes the weights sum to slightly less than 1, the last part gets the rest.
        chosen.unwrap_or(&self.parts[self.parts.len() - 1]).1.sample(stream)
    }

    /// The distributions of the mixture, each with its weight. The weights sum to 1.
    #[doc(hidden)]
    pub fn parts(&self) -> &[(f64, Distribution)] {
        &self.parts
    }

    /// P(X > x).
    #[doc(hidden)]
    pub fn exceeds(&self, x: f64) -> f64 {
        1.0 - self.at_most(x)
    }

    /// Whether the distribution is continuous: no single value has a positive probability.
    #[doc(hidden)]
    pub fn is_continuous(&self) -> bool {
        self.parts.iter().all(|(_, law)| !law.is_deterministic() && law.measured().is_none())
    }
}

/// Random latencies from a stream that nothing else uses. A single distribution is drawn in batches, which is faster.
#[doc(hidden)]
pub enum DrawnLatency<'a> {
    Single(Drawn<'a>),
    Mixed(&'a Latency, Rng),
}

impl<'a> DrawnLatency<'a> {
    pub fn new(latency: &'a Latency, stream: Rng) -> Self {
        match latency.parts() {
            [(_, law)] => Self::Single(Drawn::new(law, stream)),
            _ => Self::Mixed(latency, stream),
        }
    }

    /// The next value.
    #[inline]
    #[expect(clippy::should_implement_trait, reason = "the numbers never end")]
    pub fn next(&mut self) -> f64 {
        match self {
            Self::Single(drawn) => drawn.next(),
            Self::Mixed(latency, stream) => latency.sample(stream),
        }
    }
}

impl From<Distribution> for Latency {
    fn from(law: Distribution) -> Self {
        Self { parts: vec![(1.0, law)] }
    }
}

impl From<Exponential> for Latency {
    fn from(law: Exponential) -> Self {
        Distribution::from(law).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mixed() -> Latency {
        Latency::mixture(&[
            (3.0, Distribution::pareto(1.5, 2.0)),
            (1.0, Distribution::exponential(5.0)),
        ])
    }

    #[test]
    fn a_mixture_by_hand() {
        // The Pareto part has the weight 3/4 and the mean 6; the exponential part has the weight 1/4 and the mean 5.
        assert!((mixed().mean() - 5.75).abs() < 1e-12);
        let at_most = 0.75 * (1.0 - (2.0_f64 / 8.0).powf(1.5)) + 0.25 * (1.0 - (-1.6_f64).exp());
        assert!((mixed().at_most(8.0) - at_most).abs() < 1e-12);
        assert!((mixed().quantile(at_most) - 8.0).abs() < 1e-9);
        assert!(mixed().quantile(0.0) < 1e-12);
    }

    #[test]
    fn samples_follow_the_law() {
        let mut stream = Rng::new(3, 0, "mixture");
        let mut cells = [0u32; 20];
        for _ in 0..20_000 {
            cells[((mixed().at_most(mixed().sample(&mut stream)) * 20.0) as usize).min(19)] += 1;
        }
        let chi2: f64 = cells.iter().map(|&n| (f64::from(n) - 1000.0).powi(2) / 1000.0).sum();
        // With 19 degrees of freedom, chi-squared is above 50 in 1 of 10,000 cases.
        assert!(chi2 < 50.0, "chi-squared {chi2}");
    }

    #[test]
    #[should_panic(expected = "Latency::mixture: the sum of the weights must be a positive")]
    fn a_weight_of_nothing() {
        Latency::mixture(&[(0.0, Distribution::exponential(1.0))]);
    }

    #[test]
    #[should_panic(expected = "the list of distributions is empty; give at least one")]
    fn no_law() {
        Latency::mixture(&[]);
    }
}
