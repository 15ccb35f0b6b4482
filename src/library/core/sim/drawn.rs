//! Draws random times in batches. While a batch is drawn, the state of the generator stays in
//! registers, and the type of the distribution is checked only once.

use super::{Distribution, Rng};

const AT_ONCE: usize = 64;

/// Random times from a stream that nothing else uses, so batching does not change their order.
#[derive(Clone, Debug)]
pub struct Drawn<'a> {
    law: &'a Distribution,
    stream: Rng,
    values: Box<[f64; AT_ONCE]>,
    at: usize,
}

impl<'a> Drawn<'a> {
    pub fn new(law: &'a Distribution, stream: Rng) -> Self {
        Self { law, stream, values: Box::new([0.0; AT_ONCE]), at: AT_ONCE }
    }

    /// The next value.
    #[inline(always)]
    #[expect(clippy::should_implement_trait, reason = "the numbers never end")]
    pub fn next(&mut self) -> f64 {
        if self.at == AT_ONCE {
            self.refill();
        }
        self.at += 1;
        self.values[self.at - 1]
    }

    #[inline(never)]
    fn refill(&mut self) {
        match self.law.as_exponential() {
            Some(law) => {
                // No reference can alias a local copy, so the compiler keeps the generator in registers.
                let mut stream = self.stream.clone();
                self.values.iter_mut().for_each(|value| *value = law.sample(&mut stream));
                self.stream = stream;
            }
            None => {
                for value in self.values.iter_mut() {
                    *value = self.law.sample(&mut self.stream);
                }
            }
        }
        self.at = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_those_that_would_be_drawn_singly() {
        for law in [Distribution::exponential(2.0), Distribution::fitted(1.0, 3.0)] {
            let mut stream = Rng::new(4, 0, "drawn");
            let mut drawn = Drawn::new(&law, stream.clone());
            assert!((0..200).all(|_| drawn.next() == law.sample(&mut stream)));
        }
    }
}
