//! The hit ratios of caches without a simulation, for requests that are independent of each other.

use super::Popularity;

impl Popularity {
    /// The characteristic time of an LRU cache, in requests: how long an item stays in the cache if
    /// it is not requested again (Che, Tung and Wang, 2002). It is the t for which Σ (1 - e^(-p t))
    /// is the capacity. It is infinite if all items fit.
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn characteristic_time(&self, capacity: usize) -> f64 {
        check_capacity("Popularity::characteristic_time", capacity);
        self.time_until(capacity, |pt| (-(-pt).exp_m1(), (-pt).exp()))
    }

    /// The probability that each item is in an LRU cache, from 0 to 1: 1 - e^(-p t), where p is the
    /// item's popularity and t the characteristic time. This is Che's approximation, which Fagin
    /// (1977) found before, and which Fricker, Robert and Roberts (2012) explain.
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn lru_hits(&self, capacity: usize) -> Vec<f64> {
        check_capacity("Popularity::lru_hits", capacity);
        let time = self.characteristic_time(capacity);
        let hit = |p: &f64| if *p > 0.0 { -(-p * time).exp_m1() } else { 0.0 };
        self.probabilities().iter().map(hit).collect()
    }

    /// The probability that each item is in a cache with FIFO or random eviction, from 0 to 1: p t
    /// / (1 + p t), where t is such that the sum over all items is the capacity (Fricker, Robert
    /// and Roberts, 2012).
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn fifo_hits(&self, capacity: usize) -> Vec<f64> {
        check_capacity("Popularity::fifo_hits", capacity);
        let time = self.fifo_time(capacity);
        let hit = |p: &f64| if *p > 0.0 { 1.0 / (1.0 + 1.0 / (p * time)) } else { 0.0 };
        self.probabilities().iter().map(hit).collect()
    }

    /// The exact hit ratio of a cache with FIFO or random eviction, from 0 to 1 (King, 1971;
    /// Gelenbe, 1973). A set of items is in the cache with a probability proportional to the
    /// product of their popularities, so a miss has the probability (c + 1) e(c + 1) / e(c), where
    /// c is the capacity and e(c) sums these products over all sets of c items. The computing time
    /// is proportional to items times capacity.
    ///
    /// # Panics
    /// If the capacity is 0.
    #[track_caller]
    pub fn fifo_exactly(&self, capacity: usize) -> f64 {
        check_capacity("Popularity::fifo_exactly", capacity);
        let time = self.fifo_time(capacity);
        if time.is_infinite() {
            return 1.0;
        }
        // Let each item be chosen independently with probability p t / (1 + p t). A set of c items then has a
        // probability proportional to t^c times the product of its popularities. The mean size is the capacity, so the
        // probabilities of the sizes that we need do not underflow.
        let mut sizes = vec![0.0; capacity + 2];
        sizes[0] = 1.0;
        for (item, p) in self.probabilities().iter().enumerate() {
            if item.is_multiple_of(64) {
                crate::interrupt::tick();
            }
            let chance = p * time / (1.0 + p * time);
            for size in (1..sizes.len()).rev() {
                sizes[size] = sizes[size] * (1.0 - chance) + sizes[size - 1] * chance;
            }
            sizes[0] *= 1.0 - chance;
        }
        let (c, ratio) = (capacity as f64, sizes[capacity + 1] / sizes[capacity]);
        1.0 - (c + 1.0) * ratio / time
    }

    fn fifo_time(&self, capacity: usize) -> f64 {
        self.time_until(capacity, |pt| (pt / (1.0 + pt), 1.0 / (1.0 + pt).powi(2)))
    }

    /// Solves for the time t at which the cache holds `capacity` items on average. `held` maps p t to the probability
    /// that an item is cached, and to its derivative. The sum over all items is concave and below t, so Newton's
    /// method, started at the capacity, approaches the solution from below.
    fn time_until(&self, capacity: usize, held: impl Fn(f64) -> (f64, f64)) -> f64 {
        let known = self.probabilities().iter().filter(|p| **p > 0.0).count();
        if capacity >= known {
            return f64::INFINITY;
        }
        let mut time = capacity as f64;
        loop {
            crate::interrupt::tick();
            let (mut sum, mut slope) = (0.0, 0.0);
            for p in self.probabilities().iter().rev() {
                let (here, rises) = held(p * time);
                sum += here;
                slope += p * rises;
            }
            let step = (capacity as f64 - sum) / slope;
            time += step;
            // This also stops if rounding makes the step negative, or if the slope has become 0.
            if !step.is_finite() || step <= 1e-13 * time {
                return time;
            }
        }
    }
}

#[track_caller]
fn check_capacity(place: &str, capacity: usize) {
    assert!(
        capacity >= 1,
        "{place}: the capacity of the cache must be at least 1 item, but it is 0"
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The elementary symmetric polynomial, by brute force: the sum of the products of all subsets of this size.
    fn symmetric(p: &[f64], size: u32) -> f64 {
        let sets = (0..1u32 << p.len()).filter(|set| set.count_ones() == size);
        let product =
            |set: u32| (0..p.len()).filter(|i| set >> i & 1 == 1).map(|i| p[i]).product::<f64>();
        sets.map(product).sum()
    }

    #[test]
    fn fifo_is_the_sum_over_all_sets() {
        for exponent in [0.0, 0.6, 1.0, 2.5] {
            let zipf = Popularity::zipf(10, exponent);
            for capacity in 1..10u32 {
                let p = zipf.probabilities();
                let (here, more) = (symmetric(p, capacity), symmetric(p, capacity + 1));
                let exact = 1.0 - f64::from(capacity + 1) * more / here;
                let ours = zipf.fifo_exactly(capacity as usize);
                assert!((ours - exact).abs() < 1e-12, "{exponent}, {capacity}: {ours}, {exact}");
            }
            assert_eq!(zipf.fifo_exactly(10), 1.0);
        }
    }

    #[test]
    fn the_approximations_fill_the_cache() {
        for (items, exponent) in [(100, 0.8), (10_000, 0.8), (10_000, 1.2), (1000, 0.0), (300, 6.0)]
        {
            let zipf = Popularity::zipf(items, exponent);
            for capacity in [1, items / 10, items / 2, items - 1] {
                for hits in [zipf.lru_hits(capacity), zipf.fifo_hits(capacity)] {
                    let sum: f64 = hits.iter().sum();
                    assert!(
                        (sum / capacity as f64 - 1.0).abs() < 1e-9,
                        "{zipf}, {capacity}: {sum}"
                    );
                    assert!(hits.is_sorted_by(|a, b| a >= b));
                }
            }
        }
        assert!((Popularity::uniform(50).fifo_exactly(20) - 0.4).abs() < 1e-12);
    }
}
