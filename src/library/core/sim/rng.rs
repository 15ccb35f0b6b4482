//! Random streams: independent, reproducible sequences of random numbers with names.
//!
//! A stream follows from a seed, the number of a replication and a name such as "arrivals" or
//! "services". Two variants of a model that use the same names meet the same customers. These
//! common random numbers make the difference between the variants much less noisy than two
//! independent runs would.

use rand::Rng as _;
use rand_pcg::Pcg64Dxsm;

/// A random number generator that gives one reproducible stream of numbers. The seed, the number of
/// the replication and the name determine it; streams that differ in one of them are independent.
///
/// The generator is PCG64-DXSM (O'Neill, 2014), the variant that numpy proposes for parallel use,
/// with a period of 2^128.
///
/// ```
/// # use pillars_core::sim::Rng;
/// let first = |replication, name| Rng::new(1917, replication, name).bits();
/// assert_eq!(first(0, "arrivals"), first(0, "arrivals"));
/// assert_ne!(first(0, "arrivals"), first(0, "services"));
/// assert_ne!(first(0, "arrivals"), first(1, "arrivals"));
/// ```
#[derive(Clone, Debug)]
pub struct Rng(Pcg64Dxsm);

impl Rng {
    /// Creates the stream called `name` of replication number `replication`.
    pub fn new(seed: u64, replication: u64, name: &str) -> Self {
        let mut words = Scramble(seed);
        words.absorb(replication);
        words.absorb(name.len() as u64);
        for byte in name.bytes() {
            words.absorb(u64::from(byte));
        }
        Self(Pcg64Dxsm::new(words.wide(), words.wide()))
    }

    /// Returns the next 64 random bits.
    #[inline]
    pub fn bits(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// Returns a random number from 0 (included) to 1 (excluded), uniformly distributed.
    #[inline]
    pub fn uniform(&mut self) -> f64 {
        (self.bits() >> 11) as f64 * (1.0 / (1u64 << 53) as f64)
    }

    /// Returns a random integer from 0 to `count` - 1, all equally likely.
    #[inline]
    pub fn below(&mut self, count: usize) -> usize {
        ((u128::from(self.bits()) * count as u128) >> 64) as usize
    }

    #[inline]
    pub(super) fn generator(&mut self) -> &mut Pcg64Dxsm {
        &mut self.0
    }
}

/// SplitMix64 (Steele, Lea and Flood, 2014) as a sponge: every absorbed word
/// changes all the bits that follow.
struct Scramble(u64);

impl Scramble {
    fn absorb(&mut self, word: u64) {
        self.0 = self.next() ^ word;
    }

    fn wide(&mut self) -> u128 {
        u128::from(self.next()) << 64 | u128::from(self.next())
    }

    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut word = self.0;
        word = (word ^ word >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        word = (word ^ word >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        word ^ word >> 31
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stream_is_known_by_seed_replication_and_name() {
        let draw = |seed, replication, name| Rng::new(seed, replication, name).bits();
        assert_eq!(draw(7, 0, "arrivals"), draw(7, 0, "arrivals"));
        let all = [
            draw(7, 0, "arrivals"),
            draw(8, 0, "arrivals"),
            draw(7, 1, "arrivals"),
            draw(7, 0, "services"),
            draw(7, 0, "service"),
            draw(0, 7, "arrivals"),
            draw(7, 0, ""),
        ];
        for (i, a) in all.iter().enumerate() {
            assert!(!all[..i].contains(a), "streams {i} and an earlier one begin alike");
        }
    }

    #[test]
    fn the_scramble_is_splitmix64() {
        // Published first outputs for the seed 1234567.
        let mut words = Scramble(1_234_567);
        assert_eq!(words.next(), 6_457_827_717_110_365_317);
        assert_eq!(words.next(), 3_203_168_211_198_807_973);
    }

    #[test]
    fn uniform_numbers_fill_the_unit_interval_evenly() {
        let mut stream = Rng::new(1, 0, "uniform");
        let mut cells = [0u32; 100];
        for _ in 0..100_000 {
            cells[(stream.uniform() * 100.0) as usize] += 1;
        }
        let chi2: f64 = cells.iter().map(|&n| (f64::from(n) - 1000.0).powi(2) / 1000.0).sum();
        // With 99 degrees of freedom, chi-squared exceeds 157 in about 1 of 10,000 cases, and is below 55 equally
        // rarely.
        assert!((55.0..157.0).contains(&chi2), "chi-squared {chi2}");
    }
}
