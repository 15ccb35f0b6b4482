//! The accuracy of quantile sketches, compared with the sorted values.

use super::Sketch;
use pillars_core::checks::{at_least, fraction, positive};
use pillars_core::sim::{Distribution, Estimate, Rng, Trials, replicate};
use pillars_core::sorting::sort_numbers;

/// Compares a quantile sketch with the exact quantile of random values.
///
/// An earlier model, succeeded by the experiments with `DdSketch` in chapter 10b.
#[derive(Clone, Debug)]
pub struct SketchTest {
    law: Distribution,
    values: usize,
    p: f64,
}

/// The results of [`SketchTest::measure`], as means with confidence intervals over the
/// replications.
///
/// An earlier model, succeeded by the experiments with `DdSketch` in chapter 10b.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SketchAccuracy {
    /// The mean relative error of the quantile, |estimate / exact - 1|.
    pub relative: Estimate,
    /// The largest relative error in a replication.
    pub worst: Estimate,
    /// The mean squared difference between the rank of the estimate and the requested rank, as
    /// shares of all values.
    pub rank_square: Estimate,
    /// The largest difference of ranks in a replication, as a share of all values.
    pub rank_worst: Estimate,
    /// The size of the sketch: how many numbers it stores.
    pub size: Estimate,
}

impl SketchAccuracy {
    /// The root mean squared error of the rank, as a share of all values.
    pub fn rank(&self) -> f64 {
        self.rank_square.mean.sqrt()
    }
}

impl SketchTest {
    /// A test with this many random values from a distribution. The quantile is p99.
    ///
    /// # Panics
    /// If `values` is below 2, or the mean of the distribution is 0 or infinite.
    #[track_caller]
    pub fn new(law: Distribution, values: usize) -> Self {
        at_least("SketchTest::new", "values", values, 2);
        positive("SketchTest::new", "mean of the values", law.mean());
        Self { law, values, p: 0.99 }
    }

    /// Sets the quantile, for example 0.5 for the median. The default is 0.99.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn quantile(self, p: f64) -> Self {
        Self { p: fraction("SketchTest::quantile", p), ..self }
    }

    /// Measures `trials.customers` sketches per replication, each returned by `fresh`:
    /// `measure(|_| DdSketch::new(0.01), trials)`. The argument of `fresh` is a random stream, for
    /// sketches that need one.
    #[track_caller]
    pub fn measure<S: Sketch>(
        &self,
        fresh: impl Fn(Rng) -> S + Sync,
        trials: Trials,
    ) -> SketchAccuracy {
        let runs = replicate(trials.replications, |replication| {
            let mut law = Rng::new(trials.seed, replication, "values");
            let mut own = Rng::new(trials.seed, replication, "sketches");
            let mut sums = [0.0; 5];
            for _ in 0..trials.customers {
                pillars_core::interrupt::tick();
                let mut sketch = fresh(Rng::new(own.bits(), replication, "sketch"));
                let mut values: Vec<f64> =
                    (0..self.values).map(|_| self.law.sample(&mut law)).collect();
                values.iter().for_each(|value| sketch.record(*value));
                sort_numbers(&mut values);
                let rank = (self.p * (self.values - 1) as f64).floor() as usize;
                let told = sketch.quantile(self.p);
                let relative = (told / values[rank] - 1.0).abs();
                // An estimate between two neighbouring values has any rank between theirs.
                let low = values.partition_point(|value| *value < told);
                let high = values.partition_point(|value| *value <= told);
                let off = match (rank < low, rank < high) {
                    (true, _) => low - rank,
                    (false, true) => 0,
                    (false, false) => rank + 1 - high,
                };
                let off = off as f64 / self.values as f64;
                sums[0] += relative;
                sums[1] = relative.max(sums[1]);
                sums[2] += off * off;
                sums[3] = off.max(sums[3]);
                sums[4] += sketch.size() as f64;
            }
            let all = trials.customers as f64;
            [sums[0] / all, sums[1], sums[2] / all, sums[3], sums[4] / all]
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        SketchAccuracy {
            relative: of(0),
            worst: of(1),
            rank_square: of(2),
            rank_worst: of(3),
            size: of(4),
        }
    }

    /// The relative standard error of this quantile in a random sample of this many values: half of
    /// the difference between the quantiles one standard error of rank above and below.
    pub fn sampling_error(&self, sample: usize) -> f64 {
        let error = (self.p * (1.0 - self.p) / sample.max(1) as f64).sqrt();
        let at = |p: f64| self.law.quantile(p.clamp(0.0, 1.0 - 1e-12));
        (at(self.p + error) - at(self.p - error)) / (2.0 * at(self.p))
    }
}
