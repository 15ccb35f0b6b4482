//! Popularity distributions: how often each of many items is requested.

mod hit_ratios;

use crate::sim::Rng;
use crate::sorting::SharedSort as _;
use std::fmt;
use std::sync::Arc;

/// A popularity distribution: the probability with which each item is requested. Items are numbered
/// from 0, and requests are independent of each other (the independent reference model).
///
/// ```
/// # use pillars_core::popularity::Popularity;
/// let items = Popularity::zipf(10_000, 0.8);
/// assert!(items.top(100) > 0.29); // 1 % of the items get 30 % of the requests
/// ```
#[derive(Clone, PartialEq)]
pub struct Popularity {
    probabilities: Arc<[f64]>,
    /// The table of the alias method. Each column has the share that belongs to its own item, in units of 2^-64, and
    /// the item that gets the rest.
    columns: Arc<[(u64, u32)]>,
    name: String,
}

impl Popularity {
    /// Zipf's law: the probability of the k-th most popular item is proportional to 1 / k^exponent.
    /// Item 0 is the most popular. With an exponent of 0 all items are equal; typical values for
    /// the web are 0.6 to 1.
    ///
    /// # Panics
    /// If there are no items, or if the exponent is negative.
    #[track_caller]
    pub fn zipf(items: usize, exponent: f64) -> Self {
        const PLACE: &str = "Popularity::zipf";
        assert!(
            exponent >= 0.0 && exponent.is_finite(),
            "{PLACE}: the exponent must be a number of at least 0, but it is {exponent}; use 0.8, for example"
        );
        let weights: Vec<f64> = (1..=items).map(|rank| (rank as f64).powf(-exponent)).collect();
        Self::new(PLACE, &weights, format!("Zipf {exponent} of {items}"))
    }

    /// All items are equally popular.
    ///
    /// # Panics
    /// If there are no items.
    #[track_caller]
    pub fn uniform(items: usize) -> Self {
        Self::new("Popularity::uniform", &vec![1.0; items], format!("uniform of {items}"))
    }

    /// A popularity proportional to these weights, one for each item. They need not sum to 1.
    ///
    /// # Panics
    /// If there are no weights, if one is negative, or if all are 0.
    #[track_caller]
    pub fn of(weights: &[f64]) -> Self {
        Self::new("Popularity::of", weights, format!("{} items by weight", weights.len()))
    }

    #[track_caller]
    fn new(place: &str, weights: &[f64], name: String) -> Self {
        assert!(
            (1..=u32::MAX as usize).contains(&weights.len()),
            "{place}: there must be at least 1 item, and fewer than 2^32, but there are {}",
            weights.len()
        );
        if let Some(bad) = weights.iter().find(|weight| !(weight.is_finite() && **weight >= 0.0)) {
            panic!("{place}: each weight must be a number of at least 0, but one is {bad}");
        }
        // Sum from the end, where the weights are usually smallest, to limit rounding errors.
        let total: f64 = weights.iter().rev().sum();
        assert!(
            total > 0.0 && total.is_finite(),
            "{place}: the weights must sum to a positive number, but they sum to {total}"
        );
        let probabilities: Arc<[f64]> = weights.iter().map(|weight| weight / total).collect();
        let columns = columns(&probabilities).into();
        Self { probabilities, columns, name }
    }

    /// The number of items.
    pub fn items(&self) -> usize {
        self.probabilities.len()
    }

    /// The probability of each item, from 0 to 1.
    pub fn probabilities(&self) -> &[f64] {
        &self.probabilities
    }

    /// The probability that a request is for one of the `count` most popular items. It is the hit
    /// ratio of a cache that always holds these items.
    pub fn top(&self, count: usize) -> f64 {
        let mut sorted = self.probabilities.to_vec();
        sorted.order_by(|a, b| b.total_cmp(a));
        sorted.iter().take(count).rev().sum()
    }

    /// The item of the next random request. It takes one random number, whatever the number of
    /// items (alias method; Walker, 1977).
    #[inline]
    pub fn sample(&self, stream: &mut Rng) -> usize {
        let wide = u128::from(stream.bits()) * self.columns.len() as u128;
        let (column, part) = ((wide >> 64) as usize, wide as u64);
        let (own, other) = self.columns[column];
        if part < own { column } else { other as usize }
    }

    /// A trace of `count` random requests. The same seed gives the same trace.
    pub fn requests(&self, count: usize, seed: u64) -> Vec<u64> {
        let mut stream = Rng::new(seed, 0, "requests");
        let mut trace = Vec::with_capacity(count);
        while trace.len() < count {
            crate::interrupt::tick();
            let more = (count - trace.len()).min(1024);
            trace.extend((0..more).map(|_| self.sample(&mut stream) as u64));
        }
        trace
    }
}

/// Builds the table of the alias method (Vose, 1991): items with more than the mean probability fill up the columns of
/// items with less.
fn columns(probabilities: &[f64]) -> Vec<(u64, u32)> {
    let count = probabilities.len();
    let mut parts: Vec<f64> = probabilities.iter().map(|p| p * count as f64).collect();
    let (mut less, mut more): (Vec<usize>, Vec<usize>) = (0..count).partition(|i| parts[*i] < 1.0);
    let mut columns: Vec<(u64, u32)> = (0..count).map(|item| (u64::MAX, item as u32)).collect();
    while let (Some(low), Some(high)) = (less.pop(), more.last().copied()) {
        columns[low] = ((parts[low] * 2f64.powi(64)) as u64, high as u32);
        parts[high] -= 1.0 - parts[low];
        if parts[high] < 1.0 {
            more.pop();
            less.push(high);
        }
    }
    columns
}

/// Written as "Zipf 0.8 of 10000".
impl fmt::Display for Popularity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.name)
    }
}

impl fmt::Debug for Popularity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zipf_by_hand() {
        // 1 + 1/2 + 1/3 + 1/4 = 25/12.
        let zipf = Popularity::zipf(4, 1.0);
        let by_hand = [12.0 / 25.0, 6.0 / 25.0, 4.0 / 25.0, 3.0 / 25.0];
        assert!(zipf.probabilities().iter().zip(by_hand).all(|(a, b)| (a - b).abs() < 1e-15));
        assert!((zipf.top(2) - 0.72).abs() < 1e-15 && zipf.top(0) == 0.0);
        assert_eq!(Popularity::zipf(5, 0.0).probabilities(), [0.2; 5]);
        // The harmonic number H(10,000) is 9.787606...
        let first = Popularity::zipf(10_000, 1.0).probabilities()[0];
        assert!((1.0 / first - 9.787_606_036).abs() < 1e-8);
        assert_eq!(Popularity::of(&[0.0, 2.0]).top(1), 1.0);
    }

    #[test]
    fn the_columns_hold_the_probabilities() {
        for popularity in [
            Popularity::zipf(1000, 0.8),
            Popularity::zipf(3, 20.0),
            Popularity::of(&[0.0, 1.0, 0.0, 3.0]),
            Popularity::uniform(7),
        ] {
            let count = popularity.items();
            let mut held = vec![0.0; count];
            for (column, (own, other)) in popularity.columns.iter().enumerate() {
                let own = *own as f64 / 2f64.powi(64);
                held[column] += own / count as f64;
                held[*other as usize] += (1.0 - own) / count as f64;
            }
            for (held, p) in held.iter().zip(popularity.probabilities()) {
                assert!((held - p).abs() < 1e-15, "{popularity}: {held} and {p}");
            }
        }
    }

    #[test]
    fn samples_fit_the_law() {
        let zipf = Popularity::zipf(50, 0.9);
        let mut counts = [0.0; 50];
        zipf.requests(200_000, 5).iter().for_each(|item| counts[*item as usize] += 1.0);
        let chi2: f64 = counts
            .iter()
            .zip(zipf.probabilities())
            .map(|(n, p)| (n - p * 200_000.0).powi(2) / (p * 200_000.0))
            .sum();
        // With 49 degrees of freedom, chi-squared is above 94 in 1 of 10,000 cases, and below 21 equally often.
        assert!((21.0..94.0).contains(&chi2), "{chi2}");
    }
}
