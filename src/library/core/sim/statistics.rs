//! Estimates with confidence intervals.

use crate::number;
use statrs::distribution::{ContinuousCDF, Normal, StudentsT};
use std::fmt;

/// The confidence level of all intervals, 95 %.
pub const CONFIDENCE: f64 = 0.95;

/// The quantile of the normal distribution for that level.
pub(super) const Z: f64 = 1.959_964;

/// A count below this is too small for the normal approximation.
pub(super) const FEW: f64 = 10.0;

/// A simulated mean with its 95 % confidence interval, `mean` ± `half_width`.
///
/// ```
/// # use pillars_core::sim::Estimate;
/// let wait = Estimate::of(&[3.0, 4.0, 5.0]);
/// assert_eq!(wait.to_string(), "4.0 ± 2.5");
/// assert!(wait.covers(2.0) && !wait.covers(7.0));
/// ```
///
/// The interval measures how much the runs differ, so it cannot show an error that all runs share. `Doubt`
/// lists the errors of that kind for which the library gives a warning.
///
/// **Percentiles** are *pooled*: they are those of the observations of all runs together. Each run keeps a
/// histogram, so memory does not grow with its length; a `Scenario` uses the histories that it keeps
/// anyway. The share of observations above the percentile has an interval, from its spread over the runs,
/// and the percentiles at the ends of that interval bound the estimate. The predictions of a fit to a log
/// deliberately describe a single period instead.
///
/// **Rare events** get a bound even if no run saw one. For example, if none of 400,000 customers finds a
/// queue with 70 places full at a load of 0.8, the share that is lost is 0 ± 0.000048. With fewer than ten
/// events, the interval includes Wilson's score interval. Queues count a burst of losses as one event.
/// Other models take their requests as independent, so their bound says nothing about a rare run in which
/// many requests fail together. [`Estimate::of`] cannot tell that its values are shares, and gives 0 ± 0.
/// For a share of your own, use [`Estimate::of_parts`] or [`Estimate::with_bound`].
///
/// **Differences** between two designs come from `minus` of their results. Its interval comes from the
/// jackknife, which leaves the same runs out of both designs and sees how far the difference moves. This
/// method also works for percentiles and shares, and for a plain mean it gives the paired t-interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    /// The mean over all replications.
    pub mean: f64,
    /// Half the width of the 95 % confidence interval (Student's t), in the unit of the mean.
    /// Charts draw it as an error bar.
    pub half_width: f64,
    /// The number of replications.
    pub n: usize,
}

impl Estimate {
    /// Estimates the mean of independent values, one for each replication. Half the width of the
    /// interval is t(0.975, n - 1) s / sqrt(n), where s is the standard deviation of the values.
    ///
    /// # Panics
    /// If there are fewer than 2 values, or one is not finite.
    #[track_caller]
    pub fn of(values: &[f64]) -> Self {
        assert!(
            values.len() >= 2,
            "Estimate::of: an interval needs at least 2 values, but there are {}",
            values.len()
        );
        if let Some(bad) = values.iter().find(|value| !value.is_finite()) {
            panic!("Estimate::of: every value must be a finite number, but one is {bad}");
        }
        let n = values.len() as f64;
        let mean = values.iter().sum::<f64>() / n;
        let variance = values.iter().map(|x| (x - mean).powi(2)).sum::<f64>() / (n - 1.0);
        let half_width = student_t(values.len() - 1) * (variance / n).sqrt();
        Self { mean, half_width, n: values.len() }
    }

    /// Estimates a share, such as the share of requests that failed, from counts in independent
    /// replications. Each pair holds the number of events of interest and the number of all events.
    /// The share is the total of the first numbers divided by the total of the second, so
    /// replications with more events have more weight. It is 0 if there are no events. The interval
    /// is that of a ratio estimator (Cochran, Sampling Techniques, 1977, section 2.11). For a rare event, see
    /// [`with_bound`](Self::with_bound).
    ///
    /// ```
    /// # use pillars_core::sim::Estimate;
    /// let failed = Estimate::of_parts(&[(1.0, 100.0), (5.0, 200.0)]);
    /// assert_eq!(failed.mean, 0.02);
    /// ```
    ///
    /// # Panics
    /// If there are fewer than 2 replications.
    #[track_caller]
    pub fn of_parts(parts: &[(f64, f64)]) -> Self {
        let ratio = Self::of_ratio(parts);
        let is_count =
            |(part, all): &(f64, f64)| part.fract() == 0.0 && (0.0..=*all).contains(part);
        let all: f64 = parts.iter().map(|(_, all)| all).sum();
        if parts.iter().all(is_count) { ratio.with_bound(all / parts.len() as f64) } else { ratio }
    }

    /// Widens the interval of a share if fewer than ten events, or fewer than ten exceptions, were
    /// seen. Each replication had so many independent `chances` for the event. The interval then
    /// includes Wilson's score interval, so an event that no run saw gets an upper bound.
    ///
    /// ```
    /// # use pillars_core::sim::Estimate;
    /// // None of the 1,000 requests in each of four runs has failed.
    /// let failed = Estimate::of(&[0.0; 4]).with_bound(1_000.0);
    /// assert_eq!(failed.to_string(), "0.00000 ± 0.00096");
    /// ```
    #[must_use]
    pub fn with_bound(self, chances: f64) -> Self {
        let all = crate::checks::not_negative("Estimate::with_bound", "number of chances", chances)
            * self.n as f64;
        let rare = self.mean.min(1.0 - self.mean).max(0.0);
        let events = rare * all;
        if events >= FEW {
            return self;
        }

        let spread = Z * (events * (1.0 - rare) + Z * Z / 4.0).sqrt();
        let bound = (events + Z * Z / 2.0 + spread) / (all + Z * Z);
        Self { half_width: self.half_width.max(bound - rare), ..self }
    }

    /// [`with_bound`](Self::with_bound), for the share of these `parts` if their events come in bursts of about this
    /// size. If nearly every replication has seen events and exceptions, their spread is the better guide.
    #[doc(hidden)]
    #[must_use]
    pub fn in_bursts(self, parts: &[(f64, f64)], burst: f64) -> Self {
        let mixed = parts.iter().filter(|(part, all)| 0.0 < *part && part < all).count();
        let each = parts.iter().map(|(_, all)| all).sum::<f64>() / parts.len() as f64;
        if mixed == parts.len() || mixed as f64 >= FEW {
            self
        } else {
            self.with_bound((each / burst).max(1.0))
        }
    }

    /// As [`of_parts`](Self::of_parts), for a ratio that is no share, such as waiting time per customer.
    #[track_caller]
    pub fn of_ratio(parts: &[(f64, f64)]) -> Self {
        let n = parts.len() as f64;
        let (part, all) = parts.iter().fold((0.0, 0.0), |sum, one| (sum.0 + one.0, sum.1 + one.1));
        let ratio = if all == 0.0 { 0.0 } else { part / all };
        let mean_all = if all == 0.0 { 1.0 } else { all / n };
        let apart: Vec<f64> =
            parts.iter().map(|(part, all)| (part - ratio * all) / mean_all).collect();
        Self { mean: ratio, ..Self::of(&apart) }
    }

    /// Returns the lower end of the 95 % confidence interval.
    pub fn low(&self) -> f64 {
        self.mean - self.half_width
    }

    /// Returns the upper end of the 95 % confidence interval.
    pub fn high(&self) -> f64 {
        self.mean + self.half_width
    }

    /// Returns whether `truth` lies in the 95 % confidence interval.
    pub fn covers(&self, truth: f64) -> bool {
        self.error_in_half_widths(truth) <= 1.0
    }

    /// Returns the distance of the mean from `truth` in half-widths of the 95 % confidence
    /// interval. If `truth` is right, the result is below 1 in about 95 of 100 cases. If all values
    /// were the same, it is 0 or infinite.
    pub fn error_in_half_widths(&self, truth: f64) -> f64 {
        let gap = (self.mean - truth).abs();
        // Identical values give an interval of nearly zero width, so a gap that is only a rounding error must count as
        // 0.
        let is_rounding = gap.is_finite() && gap <= 1e-9 * self.mean.abs().max(truth.abs());
        if is_rounding || self.mean == truth { 0.0 } else { gap / self.half_width }
    }
}

/// For example "4.02 ± 0.13": the half width has two significant digits, and the mean as many
/// decimal places.
impl fmt::Display for Estimate {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        if !self.mean.is_finite() || !self.half_width.is_finite() {
            let [mean, half_width] = [self.mean, self.half_width].map(|it| number::short(it, 4));
            return if half_width == "0" {
                f.write_str(&mean)
            } else {
                write!(f, "{mean} ± {half_width}")
            };
        }
        // Identical values can still give a tiny half width through rounding errors.
        if self.half_width <= 1e-12 * self.mean.abs() {
            return write!(f, "{} ± 0", number::short(self.mean, 6));
        }
        let places = number::places(self.half_width, 2);
        write!(f, "{:.places$} ± {:.places$}", self.mean, self.half_width)
    }
}

/// The quantile of Student's t that bounds a two-sided interval.
#[doc(hidden)]
pub fn student_t(freedom: usize) -> f64 {
    // With this many degrees of freedom, t equals the normal quantile to four digits, and the series in statrs stops
    // before it converges.
    if freedom > 100_000 {
        return Normal::standard().inverse_cdf(0.5 + CONFIDENCE / 2.0);
    }
    match StudentsT::new(0.0, 1.0, freedom as f64) {
        Ok(t) => t.inverse_cdf(0.5 + CONFIDENCE / 2.0),
        Err(error) => unreachable!("t with {freedom} degrees of freedom: {error}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_interval_is_shown_to_two_digits_and_what_never_varies_in_full() {
        let shown = |values: &[f64]| Estimate::of(values).to_string();
        assert_eq!(shown(&[1.0, 2.0, 3.0]), "2.0 ± 2.5");
        assert_eq!(shown(&[52.012; 7]), "52.012 ± 0");
        assert_eq!(shown(&[0.5, 0.5]), "0.5 ± 0");
    }

    #[test]
    fn rounding_is_no_gap() {
        for (count, truth) in [(20, 0.1), (100, 0.1), (7, 1.7e9 + 0.1)] {
            let always = Estimate::of(&vec![truth; count]);
            assert!(always.covers(truth) && !always.covers(1.001 * truth), "{always:?}");
            assert!(!always.covers(f64::INFINITY));
        }
    }

    #[test]
    fn the_t_quantiles_are_those_of_the_tables() {
        for (freedom, quantile) in
            [(1, 12.706), (4, 2.776), (9, 2.262), (29, 2.045), (999, 1.962), (9_999_999, 1.960)]
        {
            assert!(
                (student_t(freedom) - quantile).abs() < 5e-4,
                "{freedom}: {}",
                student_t(freedom)
            );
        }
    }

    #[test]
    fn an_interval_by_hand() {
        let estimate = Estimate::of(&[1.0, 2.0, 3.0]);
        // s = 1, t = 4.3027, sqrt(3) = 1.7321.
        assert_eq!(estimate.mean, 2.0);
        assert!((estimate.half_width - 2.4841).abs() < 1e-4);
        assert_eq!(estimate.to_string(), "2.0 ± 2.5");
        assert!(estimate.covers(4.4) && !estimate.covers(4.5));
        assert!((estimate.error_in_half_widths(4.4841) - 1.0).abs() < 1e-4);
    }

    #[test]
    fn parts_of_all_by_hand_and_of_equal_counts_as_means() {
        // Pooling 1 of 2 with 3 of 4 gives 4 of 6, whereas the mean of the two shares would be 0.625.
        let pooled = Estimate::of_parts(&[(1.0, 2.0), (3.0, 4.0)]);
        assert!((pooled.mean - 4.0 / 6.0).abs() < 1e-12);
        // Both residuals are 1/3 in size, and a replication has 3 events on average: s = 0.1571, t = 12.706, sqrt(2) =
        // 1.4142.
        assert!((pooled.half_width - 1.4118).abs() < 1e-3, "{}", pooled.half_width);
        let equal = Estimate::of_parts(&[(1.0, 4.0), (3.0, 4.0), (2.0, 4.0)]);
        let means = Estimate::of(&[0.25, 0.75, 0.5]);
        assert!((equal.mean - means.mean).abs() < 1e-12);
        assert!((equal.half_width - means.half_width).abs() < 1e-12);
        assert_eq!(Estimate::of_parts(&[(0.0, 0.0); 2]).mean, 0.0);
    }

    #[test]
    fn no_spread_is_either_exact_or_wrong() {
        let estimate = Estimate::of(&[2.0, 2.0]);
        assert_eq!(
            (estimate.error_in_half_widths(2.0), estimate.error_in_half_widths(2.1)),
            (0.0, f64::INFINITY)
        );
        assert_eq!(estimate.to_string(), "2 ± 0");
    }
}
