//! The seed of a model that can also be given one outside of [`Trials`].

use super::Trials;

/// The seed that a model was given, if any.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Seed(Option<u64>);

impl Seed {
    pub const UNSET: Self = Self(None);

    pub fn new(seed: u64) -> Self {
        Self(Some(seed))
    }

    /// The seed that was given, or else 1, as in [`Trials`].
    pub fn get(self) -> u64 {
        self.0.unwrap_or(1)
    }

    /// The seed of a simulation: that of the trials.
    ///
    /// # Panics
    /// If the model was given a different one, which would be ignored.
    #[track_caller]
    pub fn for_trials(self, place: &str, trials: Trials) -> Self {
        let Trials { replications, seed, .. } = trials;
        let given = self.0.unwrap_or(seed);
        assert!(
            given == seed,
            "{place}: the model has the seed {given}, but the trials have the seed {seed}; give the \
             seed in the trials, as in Trials::runs({replications}).seed({given})"
        );
        Self::new(seed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_simulation_has_the_seed_of_its_trials() {
        for seed in [Seed::UNSET, Seed::new(5)] {
            assert_eq!(seed.for_trials("f", Trials::runs(10).seed(5)).get(), 5);
        }
        assert_eq!(Seed::UNSET.get(), Trials::runs(10).seed);
    }

    #[test]
    #[should_panic(expected = "as in Trials::runs(10).seed(5)")]
    fn the_seed_of_a_model_is_never_ignored() {
        Seed::new(5).for_trials("f", Trials::runs(10));
    }
}
