//! Histograms of times, from which quantiles and tail probabilities are read.

use super::pooled::{ByRank, Observations};

/// The number of bins between two powers of two: a bin is at most 1/256 = 0.4 % wide.
const BINS_PER_OCTAVE: u64 = 256;
const SHIFT: u32 = 52 - BINS_PER_OCTAVE.trailing_zeros();
/// Values below 2^-64 share the lowest bin, and values above 2^64 the highest. This range is
/// sufficient for any unit of time.
const LOWEST: u64 = (1023 - 64) << 52;
const HIGHEST: u64 = (1023 + 64) << 52;

/// A histogram of times from which quantiles can be read without keeping every value. The bins have
/// a constant relative width, so a quantile is at most 0.4 % off, whatever the unit of the times;
/// zeros are counted separately. The size depends on the range of the values, not on their number.
///
/// ```
/// # use pillars_core::sim::Histogram;
/// let mut latencies = Histogram::default();
/// (1..=1000).for_each(|ms| latencies.record(f64::from(ms)));
/// assert_eq!(latencies.len(), 1000);
/// assert!((latencies.quantile(0.99) - 990.0).abs() < 4.0);
/// ```
#[derive(Clone, Debug, Default)]
pub struct Histogram {
    /// The bins from number `first` on, in whole octaves.
    counts: Vec<u32>,
    first: usize,
    zeros: u64,
    total: u64,
    /// The positive values with their counts, if a [`Recorder`] has found that each bin holds only one.
    atoms: Vec<(f32, u32)>,
}

/// The share by which two values may differ through rounding.
const SAME: f32 = 1e-6;

impl Histogram {
    /// Adds a value, which must be at least 0.
    #[inline]
    pub fn record(&mut self, value: f64) {
        self.total += 1;
        if value <= 0.0 {
            self.zeros += 1;
            return;
        }
        let bin = bin(value);
        match self.counts.get_mut(bin.wrapping_sub(self.first)) {
            Some(count) => *count += 1,
            None => self.record_beyond(bin),
        }
    }

    /// Returns the number of values recorded.
    pub fn len(&self) -> u64 {
        self.total
    }

    /// Returns whether no value was recorded.
    pub fn is_empty(&self) -> bool {
        self.total == 0
    }

    /// Returns the share of values above 0, from 0 to 1, or NaN if no value was recorded.
    pub fn positive(&self) -> f64 {
        (self.total - self.zeros) as f64 / self.total as f64
    }

    /// Returns the share of values above `t`, from 0 to 1, or NaN if no value was recorded. Values
    /// within a bin count as evenly spread.
    pub fn exceeds(&self, t: f64) -> f64 {
        if t <= 0.0 {
            return self.positive();
        }
        let here = bin(t);
        let bins = self.counts.iter().enumerate().map(|(i, &count)| (self.first + i, count));
        let above: u64 = bins.filter(|&(i, _)| i > here).map(|(_, count)| u64::from(count)).sum();
        let (low, high) = (edge(here), edge(here + 1));
        let count = self.counts.get(here.wrapping_sub(self.first)).copied().unwrap_or(0);
        let inside = f64::from(count) * ((high - t) / (high - low)).clamp(0.0, 1.0);
        (above as f64 + inside) / self.total as f64
    }

    /// The number of values above `t`. It is exact if they are multiples of a unit, as with constant times. Many values
    /// may then equal `t`, and spreading them over their bin would count some of them.
    #[doc(hidden)]
    pub fn count_above(&self, t: f64) -> f64 {
        if self.atoms.is_empty() {
            return self.above(t);
        }
        let above = self.atoms.iter().filter(|(value, _)| *value > t as f32 * (1.0 + SAME));
        above.map(|(_, count)| f64::from(*count)).sum()
    }

    /// Returns the `p`-quantile, the value that a share `p` of all values does not exceed, for 0 <=
    /// p < 1. `quantile(0.99)` is the 99th percentile.
    pub fn quantile(&self, p: f64) -> f64 {
        let counts = self.counts.iter().map(|count| f64::from(*count));
        value_at(p * self.total as f64 - self.zeros as f64, self.first, counts)
    }

    /// Adds all values of another histogram, as if they had been recorded here.
    pub fn absorb(&mut self, other: &Self) {
        for (at, count) in other.counts.iter().enumerate().filter(|(_, count)| **count > 0) {
            let bin = other.first + at;
            // If the bin does not exist yet, recording one value creates it, and the other values are then added.
            match self.counts.get_mut(bin.wrapping_sub(self.first)) {
                Some(here) => *here += count,
                None => {
                    self.record_beyond(bin);
                    self.counts[bin - self.first] += count - 1;
                }
            }
        }
        self.zeros += other.zeros;
        self.total += other.total;
        self.atoms.clear();
    }

    /// Returns the number of bins, including empty ones.
    pub fn bins(&self) -> usize {
        self.counts.len()
    }

    /// Counts a value outside the range of the existing bins.
    #[cold]
    #[inline(never)]
    fn record_beyond(&mut self, bin: usize) {
        let octave = BINS_PER_OCTAVE as usize;
        let (from, to) = (bin / octave * octave, bin / octave * octave + octave);
        if self.counts.is_empty() {
            self.first = from;
        }
        if from < self.first {
            self.counts.splice(0..0, std::iter::repeat_n(0, self.first - from));
            self.first = from;
        }
        let covered = self.counts.len().max(to - self.first);
        self.counts.resize(covered, 0);
        self.counts[bin - self.first] += 1;
    }
}

impl Observations for Histogram {
    fn count(&self) -> f64 {
        self.total as f64
    }

    fn above(&self, value: f64) -> f64 {
        if self.is_empty() || value < 0.0 {
            self.count()
        } else {
            self.exceeds(value) * self.count()
        }
    }

    fn pooled(runs: &[&Self]) -> ByRank {
        let filled = || runs.iter().filter(|run| !run.counts.is_empty());
        let first = filled().map(|run| run.first).min().unwrap_or(0);
        let end = filled().map(|run| run.first + run.counts.len()).max().unwrap_or(0);
        // The counts of many runs may not fit into the integers of one.
        let mut counts = vec![0.0; end - first];
        for run in filled() {
            for (sum, count) in counts[run.first - first..].iter_mut().zip(&run.counts) {
                *sum += f64::from(*count);
            }
        }

        let zeros: f64 = runs.iter().map(|run| run.zeros as f64).sum();
        Box::new(move |rank| value_at(rank - zeros, first, counts.iter().copied()))
    }

    fn resolution(value: f64) -> f64 {
        if value == 0.0 { 0.0 } else { edge(bin(value.abs()) + 1) - edge(bin(value.abs())) }
    }
}

/// The value that has this rank among the positive ones, given the counts of the bins from `here` on.
fn value_at(mut rank: f64, mut here: usize, counts: impl Iterator<Item = f64>) -> f64 {
    if rank <= 0.0 {
        return 0.0;
    }
    for count in counts {
        if rank <= count {
            return edge(here) + (edge(here + 1) - edge(here)) * rank / count;
        }
        rank -= count;
        here += 1;
    }
    edge(here)
}

/// The bin of a positive value. The bits of a floating-point number are already a logarithm that is
/// linear between powers of two.
#[inline]
fn bin(value: f64) -> usize {
    ((value.to_bits().clamp(LOWEST, HIGHEST) - LOWEST) >> SHIFT) as usize
}

fn edge(bin: usize) -> f64 {
    f64::from_bits(LOWEST + ((bin as u64) << SHIFT))
}

/// A histogram with all possible bins, so that recording a value needs no check of the range.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct Recorder {
    /// All bins, and a last one for zeros. Zeros cannot be predicted, so a branch for them would
    /// cost more than all the rest.
    counts: Vec<u32>,
    zeros: u64,
    /// The value in each bin. It is emptied as soon as a bin has two different values.
    values: Vec<f32>,
}

const BINS: usize = ((HIGHEST - LOWEST) >> SHIFT) as usize + 1;

impl Default for Recorder {
    fn default() -> Self {
        Self::new()
    }
}

impl Recorder {
    pub fn new() -> Self {
        Self { counts: vec![0; BINS + 1], zeros: 0, values: vec![] }
    }

    /// A recorder that also keeps the values for [`Histogram::count_above`], as long as they are discrete.
    pub fn with_atoms() -> Self {
        Self { values: vec![0.0; BINS + 1], ..Self::new() }
    }

    /// Adds a value, which must be at least 0.
    #[inline(always)]
    pub fn record(&mut self, value: f64) {
        let is_zero = value <= 0.0;
        self.zeros += u64::from(is_zero);
        let at = if is_zero { BINS } else { bin(value) };
        if let Some(count) = self.counts.get_mut(at) {
            *count = count.wrapping_add(1);
        }
        if let Some(known) = self.values.get_mut(at) {
            let (before, value) = (std::mem::replace(known, value as f32), value as f32);
            if (value - before).abs() > SAME * value && before > 0.0 {
                self.values.clear();
            }
        }
    }

    /// The histogram, without unused bins at the ends.
    pub fn finish(self) -> Histogram {
        let (octave, bins) = (BINS_PER_OCTAVE as usize, &self.counts[..BINS]);
        let used = |count: &u32| *count > 0;
        let (Some(low), Some(high)) = (bins.iter().position(used), bins.iter().rposition(used))
        else {
            return Histogram { zeros: self.zeros, total: self.zeros, ..Histogram::default() };
        };
        let first = low / octave * octave;
        let counts = bins[first..(high / octave * octave + octave).min(BINS)].to_vec();
        let total = self.zeros + counts.iter().map(|count| u64::from(*count)).sum::<u64>();
        let values = self.values.iter().copied().zip(bins.iter().copied());
        let atoms = values.filter(|(_, count)| used(count)).collect();
        Histogram { counts, first, zeros: self.zeros, total, atoms }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::{Exponential, Rng};

    #[test]
    fn quantiles_and_tails_agree_with_the_sorted_values() {
        let mut stream = Rng::new(5, 0, "histogram");
        let times = Exponential::with_rate(1.0);
        let mut values: Vec<f64> =
            (0..20_000).map(|i| if i % 4 == 0 { 0.0 } else { times.sample(&mut stream) }).collect();
        let mut histogram = Histogram::default();
        values.iter().for_each(|&value| histogram.record(value));
        values.sort_by(f64::total_cmp);
        for p in [0.3, 0.5, 0.9, 0.99, 0.999] {
            let rank = (p * values.len() as f64).round() as usize;
            let (below, above) = (values[rank - 1] * 0.996, values[rank] * 1.004);
            let read = histogram.quantile(p);
            assert!((below..above).contains(&read), "p = {p}: {read} not in {below}..{above}");
            assert!((histogram.exceeds(read) - (1.0 - p)).abs() < 1e-9);
        }
        assert_eq!(histogram.quantile(0.2), 0.0);
        assert_eq!(histogram.positive(), 0.75);
        assert_eq!(histogram.exceeds(0.0), 0.75);
        assert_eq!(histogram.exceeds(1e9), 0.0);
        assert_eq!(histogram.exceeds(1e-7), 0.75);
    }

    #[test]
    fn what_is_recorded_with_room_is_the_same_histogram() {
        let values = [0.0, 1.0, 1.0, 1e-300, 3.7, 0.0, 1e300, 0.25];
        for count in 0..=values.len() {
            let (mut histogram, mut recorder) = (Histogram::default(), Recorder::new());
            for &value in &values[..count] {
                histogram.record(value);
                recorder.record(value);
            }
            let recorded = recorder.finish();
            assert_eq!((recorded.len(), recorded.zeros), (histogram.len(), histogram.zeros));
            for p in [0.1, 0.3, 0.5, 0.9] {
                assert_eq!(recorded.quantile(p), histogram.quantile(p), "{p} of {count}");
            }
            for t in [0.0, 0.3, 1.0, 5.0] {
                let (a, b) = (recorded.exceeds(t), histogram.exceeds(t));
                assert!(a == b || count == 0, "{t} of {count}: {a} and {b}");
            }
        }
    }

    #[test]
    fn few_values_take_little_room_in_whatever_order_they_come() {
        // The size must not depend on the unit of the values.
        for unit in [1.0, 1e-15, 1e15] {
            let mut histogram = Histogram::default();
            for value in [1.0, 40.0, 0.01, 3.0] {
                histogram.record(value * unit);
            }
            assert!(histogram.counts.len() <= 13 * BINS_PER_OCTAVE as usize);
            for (p, value) in [(0.25, 0.01), (0.5, 1.0), (0.75, 3.0)] {
                let read = histogram.quantile(p) / unit;
                assert!((read / value - 1.0).abs() < 0.005, "{read} of {unit}");
            }
            assert_eq!(histogram.exceeds(20.0 * unit), 0.25);
        }
    }

    #[test]
    fn extreme_values_keep_to_the_outer_bins() {
        let mut histogram = Histogram::default();
        histogram.record(1e-300);
        histogram.record(1e300);
        histogram.record(f64::INFINITY);
        assert_eq!(histogram.len(), 3);
        assert!(histogram.quantile(0.1) < 1e-7 && histogram.quantile(0.9) > 1e12);
    }
}
