//! Statistical tests of a model's assumptions. Each is wrong in 7 of 1,000 cases in which the model
//! is right, so five of them together are wrong in fewer than 5 of 100.

use pillars_core::sorting::{SharedSort as _, sort_numbers};

/// A normally distributed value exceeds this limit in 7 of 1,000 cases.
pub const UNUSUAL: f64 = 2.70;

/// The trend in the rate of events (Laplace's test), as a normally distributed value; above 0 they
/// become more frequent. `spread` is the squared coefficient of variation of the times between
/// them.
pub fn trend(times: &[f64], end: f64, spread: f64) -> f64 {
    let count = times.len() as f64;
    let mean = times.iter().sum::<f64>() / count;
    (mean / end - 0.5) * (12.0 * count / spread.max(0.1)).sqrt()
}

/// The dispersion of the numbers of events in neighbouring windows, relative to a Poisson process.
/// A slowly changing rate does not affect it.
pub fn dispersion(times: &[f64], end: f64) -> f64 {
    let counts = counts(times, end);
    let mean = times.len() as f64 / counts.len() as f64;
    let squares: f64 = counts.array_windows().map(|[one, next]| (next - one).powi(2)).sum();
    squares / (2.0 * mean * (counts.len() - 1) as f64)
}

/// The dispersion as a normally distributed value, where `usual` is the dispersion expected from
/// the times between events alone.
pub fn bursts(times: &[f64], end: f64, usual: f64) -> f64 {
    let windows = counts(times, end).len() as f64;
    (dispersion(times, end) / usual.max(0.5) - 1.0) * (windows / 3.0).sqrt()
}

/// The numbers of events in windows with about twenty each.
fn counts(times: &[f64], end: f64) -> Vec<f64> {
    let windows = (times.len() / 20).clamp(2, 100);
    let mut counts = vec![0.0; windows];
    for time in times {
        counts[((time / end * windows as f64) as usize).min(windows - 1)] += 1.0;
    }
    counts
}

/// The rank correlation of two series, as a normally distributed value if they are independent.
pub fn dependence(one: &[f64], other: &[f64]) -> f64 {
    let (one, other) = (ranks(one), ranks(other));
    let count = one.len() as f64;
    let middle = (count - 1.0) / 2.0;
    let moment = |a: &[f64], b: &[f64]| -> f64 {
        a.iter().zip(b).map(|(a, b)| (a - middle) * (b - middle)).sum()
    };
    let scale = (moment(&one, &one) * moment(&other, &other)).sqrt();
    if scale == 0.0 { 0.0 } else { moment(&one, &other) / scale * (count - 1.0).sqrt() }
}

/// The ranks of the values; equal values share theirs.
fn ranks(values: &[f64]) -> Vec<f64> {
    let mut order: Vec<usize> = (0..values.len()).collect();
    order.order_by(|a, b| values[*a].total_cmp(&values[*b]));
    let mut ranks = vec![0.0; values.len()];
    let mut at = 0;
    for same in order.chunk_by(|a, b| values[*a] == values[*b]) {
        let shared = at as f64 + (same.len() - 1) as f64 / 2.0;
        same.iter().for_each(|index| ranks[*index] = shared);
        at += same.len();
    }
    ranks
}

/// Whether values can be exponentially distributed, by the Kolmogorov-Smirnov test for an estimated
/// mean, with the limit of Stephens (1974), which is wrong in 1 of 100 cases.
pub fn may_be_exponential(values: &[f64]) -> bool {
    let count = values.len() as f64;
    let mean = values.iter().sum::<f64>() / count;
    let mut sorted = values.to_vec();
    sort_numbers(&mut sorted);
    let gap = |(at, value): (usize, &f64)| {
        let share = 1.0 - (-value / mean).exp();
        (share - at as f64 / count).abs().max(((at + 1) as f64 / count - share).abs())
    };
    let gap = sorted.iter().enumerate().map(gap).fold(0.0, f64::max);
    (gap - 0.2 / count) * (count.sqrt() + 0.26 + 0.5 / count.sqrt()) < 1.308
}

/// The best limit between two kinds of values, and the share of the variance that remains within
/// them: about a third for one kind, little for two. It uses logarithms, because times differ by
/// orders of magnitude.
pub fn two_kinds(values: &[f64]) -> Option<(f64, f64)> {
    let mut logs: Vec<f64> =
        values.iter().filter(|value| **value > 0.0).map(|it| it.ln()).collect();
    sort_numbers(&mut logs);
    let count = logs.len() as f64;
    let (sum, squares) = (logs.iter().sum::<f64>(), logs.iter().map(|it| it * it).sum::<f64>());
    let all = squares - sum * sum / count;
    let least = (logs.len() / 50).max(2);
    let (mut below, mut best) = (0.0, None::<(f64, f64)>);
    for (at, log) in logs.iter().enumerate() {
        let (left, right) = (at as f64, count - at as f64);
        if at >= least && logs.len() - at >= least {
            let between = below * below / left + (sum - below).powi(2) / right - sum * sum / count;
            let within = 1.0 - between / all;
            if best.is_none_or(|(_, least)| within < least) {
                best = Some(((logs[at - 1] + log).exp().sqrt(), within));
            }
        }
        below += log;
    }
    best.filter(|_| all > 0.0)
}

/// The mean of the values that are not NaN; NaN if there are none.
pub fn mean(values: impl IntoIterator<Item = f64>) -> f64 {
    let known = values.into_iter().filter(|value| !value.is_nan());
    let (sum, count) = known.fold((0.0, 0.0), |(sum, count), value| (sum + value, count + 1.0));
    sum / count
}

/// The mean and the squared coefficient of variation.
pub fn moments(values: &[f64]) -> (f64, f64) {
    let count = values.len() as f64;
    let mean = values.iter().sum::<f64>() / count;
    let variance = values.iter().map(|value| (value - mean).powi(2)).sum::<f64>() / (count - 1.0);
    (mean, variance / (mean * mean))
}

/// The `p`-quantile of the values that are not NaN; NaN if there are none.
pub fn quantile(values: impl IntoIterator<Item = f64>, p: f64) -> f64 {
    let mut known: Vec<f64> = values.into_iter().filter(|value| !value.is_nan()).collect();
    let Some(last) = known.len().checked_sub(1) else { return f64::NAN };
    *known.select_nth_unstable_by((p * last as f64).round() as usize, f64::total_cmp).1
}

/// How the values of one group differ from the others.
#[derive(Clone, Copy, Debug)]
pub struct Contrast {
    /// The mean of the group divided by that of the others.
    pub ratio: f64,
    /// The difference of the means, as a normally distributed value if the groups are alike.
    pub score: f64,
}

/// Compares the values marked `true` with the others. There is no contrast if a group is empty.
pub fn contrast(values: impl IntoIterator<Item = (bool, f64)>) -> Contrast {
    let (mut counts, mut sums, mut squares) = ([0.0; 2], [0.0; 2], 0.0);
    for (is_marked, value) in values.into_iter().filter(|(_, value)| !value.is_nan()) {
        counts[usize::from(is_marked)] += 1.0;
        sums[usize::from(is_marked)] += value;
        squares += value * value;
    }
    let count: f64 = counts[0] + counts[1];
    let variance = squares / count - ((sums[0] + sums[1]) / count).powi(2);
    if counts.contains(&0.0) || variance <= 1e-9 * squares / count {
        return Contrast { ratio: 1.0, score: 0.0 };
    }
    let (others, marked) = (sums[0] / counts[0], sums[1] / counts[1]);
    let error = (variance * count / (counts[0] * counts[1])).sqrt();
    Contrast { ratio: marked / others, score: (marked - others) / error }
}
