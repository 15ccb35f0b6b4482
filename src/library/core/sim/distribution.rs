//! Distributions of interarrival times, service times and delays.

use super::Rng;
use super::exponential::Exponential;
use super::integral::integral;
use super::phase::Phases;
use crate::checks::{fraction, not_negative, positive};
use crate::roots::Bracket;
use crate::sorting::sort_numbers;
use statrs::distribution::{ContinuousCDF as _, Gamma, Normal};
use statrs::function::gamma::gamma;
use std::fmt;
use std::sync::Arc;

/// A probability distribution of times, such as service times or network delays. Times are at least
/// 0 and in any unit that the simulation uses throughout.
///
/// Two numbers describe a distribution best: its mean, and its squared coefficient of variation
/// (SCV), which is the variance divided by the square of the mean. The SCV is 0 for constant times
/// and 1 for exponential ones; the larger it is, the more the times vary.
///
/// ```
/// # use pillars_core::sim::Distribution;
/// let service = Distribution::exponential(10.0);
/// assert_eq!((service.mean(), service.scv()), (10.0, 1.0));
/// // The median of exponential times is ln 2 times the mean.
/// assert!((service.quantile(0.5) - 6.93).abs() < 0.01);
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct Distribution {
    pub(super) law: Law,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Law {
    Exponential {
        mean: f64,
        rate: f64,
    },
    Deterministic {
        value: f64,
    },
    Uniform {
        low: f64,
        high: f64,
    },
    /// The sum of `stages` exponential times. With probability `less` it has one stage fewer.
    Erlang {
        stages: u32,
        less: f64,
        stage: f64,
    },
    /// The probability and the mean of each exponential branch.
    Hyperexponential(Arc<[(f64, f64)]>),
    /// The mean and the standard deviation of the logarithm.
    Lognormal {
        mu: f64,
        sigma: f64,
    },
    Pareto {
        shape: f64,
        scale: f64,
    },
    Weibull {
        shape: f64,
        scale: f64,
    },
    /// Measured values, in ascending order.
    Empirical(Arc<[f64]>),
    PhaseType(Arc<Phases>),
}

impl Distribution {
    /// The exponential distribution with this mean; its SCV is 1. Choose it for times between
    /// independent events, such as arrivals from many users.
    ///
    /// # Panics
    /// If the mean is not a positive, finite number. For no time at all, use
    /// [`Distribution::deterministic`] with 0.
    #[track_caller]
    pub fn exponential(mean: f64) -> Self {
        let mean = positive("Distribution::exponential", "mean", mean);
        Law::Exponential { mean, rate: 1.0 / mean }.into()
    }

    /// The exponential distribution with this rate, in events per unit of time; its mean is 1 /
    /// rate.
    ///
    /// # Panics
    /// If the rate is not a positive, finite number.
    #[track_caller]
    pub fn with_rate(rate: f64) -> Self {
        let rate = positive("Distribution::with_rate", "rate", rate);
        Law::Exponential { mean: 1.0 / rate, rate }.into()
    }

    /// A constant: every time is `value`, and the SCV is 0.
    ///
    /// # Panics
    /// If the value is negative or not finite.
    #[track_caller]
    pub fn deterministic(value: f64) -> Self {
        not_negative("Distribution::deterministic", "value", value);
        Law::Deterministic { value }.into()
    }

    /// The uniform distribution: all times from `low` to `high` are equally likely.
    ///
    /// # Panics
    /// Unless 0 <= low < high, and both are finite.
    #[track_caller]
    pub fn uniform(low: f64, high: f64) -> Self {
        assert!(
            low >= 0.0 && low < high && high.is_finite(),
            "Distribution::uniform: the ends must be numbers with 0 <= low < high, but they are \
             {low} and {high}"
        );
        Law::Uniform { low, high }.into()
    }

    /// The Erlang distribution: the sum of `stages` independent exponential times. `mean` is the
    /// mean of the sum, and the SCV is 1 / stages. Choose it for times that vary less than
    /// exponential ones.
    ///
    /// # Panics
    /// If there is no stage, or the mean is not a positive, finite number.
    #[track_caller]
    pub fn erlang(stages: u32, mean: f64) -> Self {
        assert!(
            stages >= 1,
            "Distribution::erlang: there must be at least 1 stage, but there are 0"
        );
        let mean = positive("Distribution::erlang", "mean", mean);
        Law::Erlang { stages, less: 0.0, stage: mean / f64::from(stages) }.into()
    }

    /// The hyperexponential distribution: a mixture of exponential distributions. Each branch is a
    /// pair of its weight and its mean; the weights are scaled to sum to 1. Choose it where most
    /// times are short and a few are long.
    ///
    /// # Panics
    /// If a weight is negative, all weights are 0, or a mean is not a positive, finite number.
    #[track_caller]
    pub fn hyperexponential(branches: &[(f64, f64)]) -> Self {
        const PLACE: &str = "Distribution::hyperexponential";
        let total: f64 = branches.iter().map(|(weight, _)| weight).sum();
        for (weight, mean) in branches {
            assert!(
                *weight >= 0.0 && weight.is_finite(),
                "{PLACE}: each weight must be a number of at least 0, but one is {weight}"
            );
            positive(PLACE, "mean of each branch", *mean);
        }
        assert!(
            total > 0.0,
            "{PLACE}: the weights must sum to more than 0, but they sum to {total}; give at least \
             one branch a weight, as in &[(0.9, 0.5), (0.1, 5.5)]"
        );
        let branches = branches.iter().map(|(weight, mean)| (weight / total, *mean));
        Law::Hyperexponential(branches.collect()).into()
    }

    /// The lognormal distribution with this mean and SCV. Response times of real services often
    /// look like it.
    ///
    /// # Panics
    /// If the mean or the SCV is not a positive, finite number.
    #[track_caller]
    pub fn lognormal(mean: f64, scv: f64) -> Self {
        let mean = positive("Distribution::lognormal", "mean", mean);
        let scv = positive("Distribution::lognormal", "squared coefficient of variation", scv);
        let variance = scv.ln_1p();
        Law::Lognormal { mu: mean.ln() - variance / 2.0, sigma: variance.sqrt() }.into()
    }

    /// The Pareto distribution, which has a heavy tail: P(X > x) = (scale / x)^shape for x >=
    /// scale. `scale` is the smallest possible time. The mean is infinite if the shape is at most
    /// 1, and the variance if it is at most 2.
    ///
    /// # Panics
    /// If the shape or the scale is not a positive, finite number.
    #[track_caller]
    pub fn pareto(shape: f64, scale: f64) -> Self {
        let shape = positive("Distribution::pareto", "shape", shape);
        Law::Pareto { shape, scale: positive("Distribution::pareto", "scale", scale) }.into()
    }

    /// The Weibull distribution: P(X > x) = e^(-(x / scale)^shape). Its tail is heavier than that
    /// of the exponential distribution if the shape is below 1, and lighter if it is above.
    ///
    /// # Panics
    /// If the shape or the scale is not a positive, finite number.
    #[track_caller]
    pub fn weibull(shape: f64, scale: f64) -> Self {
        let shape = positive("Distribution::weibull", "shape", shape);
        Law::Weibull { shape, scale: positive("Distribution::weibull", "scale", scale) }.into()
    }

    /// The distribution of measured times: each of `values` is drawn with the same probability.
    ///
    /// # Panics
    /// If there are no values, or one is negative or not finite.
    #[track_caller]
    pub fn empirical(values: &[f64]) -> Self {
        assert!(
            !values.is_empty(),
            "Distribution::empirical: there are no values; give at least one, as in &[1.0]"
        );
        if let Some(bad) = values.iter().find(|value| !(value.is_finite() && **value >= 0.0)) {
            panic!(
                "Distribution::empirical: each value must be a number of at least 0, but one is {bad}"
            );
        }
        let mut sorted = values.to_vec();
        sort_numbers(&mut sorted);
        Law::Empirical(sorted.into()).into()
    }

    /// A phase-type distribution: the time until a Markov chain ends. The chain starts in phase i
    /// with probability `begin[i]`, leaves phase i with rate `leave[i]` (per unit of time), and
    /// then moves to phase j with probability `go[i][j]`. If a row of `go` sums to less than 1, the
    /// rest is the probability that the chain ends.
    ///
    /// # Panics
    /// If the arrays differ in length, a probability is not from 0 to 1, a rate is not positive, or
    /// the chain never ends.
    #[track_caller]
    pub fn phase_type(begin: &[f64], leave: &[f64], go: &[&[f64]]) -> Self {
        Law::PhaseType(Arc::new(Phases::new(begin, leave, go))).into()
    }

    /// Returns the mean, in units of time. It is infinite for a Pareto distribution whose shape is
    /// at most 1.
    pub fn mean(&self) -> f64 {
        self.moment(1)
    }

    /// Returns the squared coefficient of variation: the variance divided by the square of the
    /// mean. It is infinite if the variance is, and 0 for a distribution that is always 0.
    pub fn scv(&self) -> f64 {
        let (mean, second) = (self.moment(1), self.moment(2));
        if mean == 0.0 || second.is_infinite() {
            return if mean == 0.0 { 0.0 } else { f64::INFINITY };
        }
        match self.law {
            Law::Deterministic { .. } => 0.0,
            Law::Exponential { .. } => 1.0,
            _ => (second / (mean * mean) - 1.0).max(0.0),
        }
    }

    /// Returns the n-th moment, the mean of X^n, for n from 1 to 4.
    pub fn moment(&self, n: u32) -> f64 {
        let power = f64::from(n);
        let factorial = gamma(power + 1.0);
        match &self.law {
            Law::Exponential { mean, .. } => factorial * mean.powf(power),
            Law::Deterministic { value } => value.powf(power),
            Law::Uniform { low, high } => {
                (high.powf(power + 1.0) - low.powf(power + 1.0)) / ((power + 1.0) * (high - low))
            }
            Law::Erlang { stages, less, stage } => {
                let rising = |from: u32| (0..n).map(|i| f64::from(from + i)).product::<f64>();
                stage.powf(power) * ((1.0 - less) * rising(*stages) + less * rising(stages - 1))
            }
            Law::Hyperexponential(branches) => {
                let terms = branches.iter().map(|(p, mean)| p * factorial * mean.powf(power));
                terms.sum()
            }
            Law::Lognormal { mu, sigma } => (power * mu + (power * sigma).powi(2) / 2.0).exp(),
            Law::Pareto { shape, scale } => {
                if *shape > power {
                    shape * scale.powf(power) / (shape - power)
                } else {
                    f64::INFINITY
                }
            }
            Law::Weibull { shape, scale } => scale.powf(power) * gamma(1.0 + power / shape),
            Law::Empirical(values) => {
                values.iter().map(|value| value.powf(power)).sum::<f64>() / values.len() as f64
            }
            Law::PhaseType(phases) => phases.moment(n),
        }
    }

    /// Returns the cumulative distribution function at `x`: the probability, from 0 to 1, that a
    /// time is at most `x`.
    pub fn at_most(&self, x: f64) -> f64 {
        if x < 0.0 {
            return 0.0;
        }
        match &self.law {
            Law::Exponential { mean, .. } => -(-x / mean).exp_m1(),
            Law::Deterministic { value } => f64::from(u8::from(x >= *value)),
            Law::Uniform { low, high } => ((x - low) / (high - low)).clamp(0.0, 1.0),
            Law::Erlang { stages, less, stage } => {
                let of = |stages: u32| match Gamma::new(f64::from(stages), 1.0 / stage) {
                    Ok(sum) => sum.cdf(x),
                    // With zero stages the time is always 0.
                    Err(_) => 1.0,
                };
                (1.0 - less) * of(*stages) + if *less > 0.0 { less * of(stages - 1) } else { 0.0 }
            }
            Law::Hyperexponential(branches) => {
                // Normalise: if the rounded probabilities summed to less than 1, the top quantiles would not exist.
                let all: f64 = branches.iter().map(|(p, _)| p).sum();
                branches.iter().map(|(p, mean)| -p * (-x / mean).exp_m1()).sum::<f64>() / all
            }
            Law::Lognormal { mu, sigma } => {
                if x == 0.0 {
                    0.0
                } else {
                    Normal::standard().cdf((x.ln() - mu) / sigma)
                }
            }
            Law::Pareto { shape, scale } => {
                if x < *scale {
                    0.0
                } else {
                    1.0 - (scale / x).powf(*shape)
                }
            }
            Law::Weibull { shape, scale } => -(-(x / scale).powf(*shape)).exp_m1(),
            Law::Empirical(values) => {
                values.partition_point(|value| *value <= x) as f64 / values.len() as f64
            }
            Law::PhaseType(phases) => phases.at_most(x),
        }
    }

    /// Returns the Laplace transform E[e^(-sX)] at `s` >= 0. This is also the probability that no
    /// event of a Poisson process with rate `s` happens during the time X.
    pub fn transform(&self, s: f64) -> f64 {
        match &self.law {
            Law::Exponential { mean, .. } => 1.0 / (1.0 + s * mean),
            Law::Deterministic { value } => (-s * value).exp(),
            Law::Uniform { low, high } => {
                let width = s * (high - low);
                if width == 0.0 { 1.0 } else { (-s * low).exp() * -(-width).exp_m1() / width }
            }
            Law::Erlang { stages, less, stage } => {
                let whole = (1.0 + s * stage).powi(-(*stages as i32));
                (1.0 - less) * whole + less * whole * (1.0 + s * stage)
            }
            Law::Hyperexponential(branches) => {
                branches.iter().map(|(p, mean)| p / (1.0 + s * mean)).sum()
            }
            Law::Empirical(values) => {
                values.iter().map(|value| (-s * value).exp()).sum::<f64>() / values.len() as f64
            }
            Law::PhaseType(phases) => phases.transform(s),
            Law::Lognormal { .. } | Law::Pareto { .. } | Law::Weibull { .. } => {
                // Integrate over the quantiles, because an integral over the density could miss a narrow peak.
                if s == 0.0 { 1.0 } else { integral(|u| (-s * self.quantile(u)).exp()) }
            }
        }
    }

    /// Draws a random time.
    #[inline]
    pub fn sample(&self, stream: &mut Rng) -> f64 {
        match &self.law {
            Law::Exponential { mean, .. } => mean * stream.exponential(),
            Law::Deterministic { value } => *value,
            Law::Uniform { low, high } => low + (high - low) * stream.uniform(),
            Law::Erlang { stages, less, stage } => {
                let fewer = *less > 0.0 && stream.uniform() < *less;
                let stages = stages - u32::from(fewer);
                stage * (0..stages).map(|_| stream.exponential()).sum::<f64>()
            }
            Law::Hyperexponential(branches) => {
                let mut left = stream.uniform();
                let chosen = branches.iter().find(|(p, _)| {
                    left -= p;
                    left < 0.0
                });
                // If rounding leaves a remainder, use the last branch.
                let (_, mean) = chosen.unwrap_or(&branches[branches.len() - 1]);
                mean * stream.exponential()
            }
            Law::Lognormal { mu, sigma } => (mu + sigma * stream.normal()).exp(),
            Law::Pareto { shape, scale } => scale * (stream.exponential() / shape).exp(),
            Law::Weibull { shape, scale } => scale * stream.exponential().powf(1.0 / shape),
            Law::Empirical(values) => values[stream.below(values.len())],
            Law::PhaseType(phases) => phases.sample(stream),
        }
    }

    /// Returns the symbol of the distribution in Kendall's notation for queues: M (exponential), D
    /// (constant), U (uniform), E2, E3 and so on (Erlang), H2 (hyperexponential with two branches),
    /// LN (lognormal), Pa (Pareto), W (Weibull), emp (measured values) or PH (phase-type).
    pub fn letter(&self) -> String {
        match &self.law {
            Law::Exponential { .. } => "M".to_owned(),
            Law::Deterministic { .. } => "D".to_owned(),
            Law::Uniform { .. } => "U".to_owned(),
            Law::Erlang { stages, less: 0.0, .. } => format!("E{stages}"),
            Law::Erlang { stages, .. } => format!("E{},{stages}", stages - 1),
            Law::Hyperexponential(branches) => format!("H{}", branches.len()),
            Law::Lognormal { .. } => "LN".to_owned(),
            Law::Pareto { .. } => "Pa".to_owned(),
            Law::Weibull { .. } => "W".to_owned(),
            Law::Empirical(_) => "emp".to_owned(),
            Law::PhaseType(_) => "PH".to_owned(),
        }
    }

    /// The distribution as an [`Exponential`], if it is exponential.
    #[doc(hidden)]
    pub fn as_exponential(&self) -> Option<Exponential> {
        match self.law {
            Law::Exponential { mean, .. } => Some(Exponential::with_mean(mean)),
            _ => None,
        }
    }

    /// The rate, if the distribution is exponential.
    #[doc(hidden)]
    pub fn rate_if_exponential(&self) -> Option<f64> {
        match self.law {
            Law::Exponential { rate, .. } => Some(rate),
            _ => None,
        }
    }

    /// Whether all times are the same.
    #[doc(hidden)]
    pub fn is_deterministic(&self) -> bool {
        matches!(self.law, Law::Deterministic { .. })
    }

    /// The values that were measured, in ascending order.
    #[doc(hidden)]
    pub fn measured(&self) -> Option<&[f64]> {
        match &self.law {
            Law::Empirical(values) => Some(values),
            _ => None,
        }
    }

    /// Returns the `p`-quantile: the time that a share `p` of all times does not exceed.
    /// `quantile(0.99)` is the 99th percentile.
    ///
    /// # Panics
    /// Unless 0 <= p < 1.
    #[track_caller]
    pub fn quantile(&self, p: f64) -> f64 {
        fraction("Distribution::quantile", p);
        match &self.law {
            Law::Exponential { mean, .. } => -mean * (-p).ln_1p(),
            Law::Deterministic { value } => *value,
            Law::Uniform { low, high } => low + p * (high - low),
            Law::Lognormal { mu, sigma } => {
                if p == 0.0 {
                    0.0
                } else {
                    (mu + sigma * Normal::standard().inverse_cdf(p)).exp()
                }
            }
            Law::Pareto { shape, scale } => scale * (1.0 - p).powf(-1.0 / shape),
            Law::Weibull { shape, scale } => scale * (-(-p).ln_1p()).powf(1.0 / shape),
            Law::Empirical(values) => {
                values[((p * values.len() as f64) as usize).min(values.len() - 1)]
            }
            Law::Erlang { .. } | Law::Hyperexponential(_) | Law::PhaseType(_) => {
                let mut high = self.mean();
                while self.at_most(high) < p {
                    high *= 2.0;
                }
                Bracket::new(0.0, high).bisect(60, |x| self.at_most(x) < p).high
            }
        }
    }
}

impl From<Law> for Distribution {
    fn from(law: Law) -> Self {
        Self { law }
    }
}

impl From<Exponential> for Distribution {
    fn from(exponential: Exponential) -> Self {
        Law::Exponential { mean: exponential.mean(), rate: 1.0 / exponential.mean() }.into()
    }
}

/// For example "LN with mean 2, SCV 4".
impl fmt::Display for Distribution {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let short = |value| crate::number::short(value, 4);
        write!(f, "{} with mean {}, SCV {}", self.letter(), short(self.mean()), short(self.scv()))
    }
}

#[cfg(test)]
#[path = "distribution_tests.rs"]
mod tests;
