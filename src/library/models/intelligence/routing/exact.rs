//! Exact results for two replicas, by going through all outcomes.

use super::Bandit;
use super::policy::{ArmStatistics, BanditPolicy, Memory, Score};

/// The largest number of requests for exact results, whose states grow with the fourth power.
const MOST: usize = 100;

#[track_caller]
fn short(place: &str, requests: usize) {
    assert!(
        (1..=MOST).contains(&requests),
        "{place}: the exact result covers every outcome, which is possible for 1 to {MOST} \
         requests, but there are {requests}; use Bandit::simulate for more"
    );
}

/// The numbers of requests and answers of each of two replicas.
#[derive(Clone, Copy)]
struct Known {
    tried: [usize; 2],
    answered: [usize; 2],
}

/// Calls `visit` for all possible results of this many requests.
fn all_known(requests: usize, mut visit: impl FnMut(Known)) {
    for first in 0..=requests {
        let tried = [first, requests - first];
        for one in 0..=tried[0] {
            (0..=tried[1]).for_each(|other| visit(Known { tried, answered: [one, other] }));
        }
    }
}

impl Known {
    /// Its index among the results of up to this many requests.
    fn place(&self, requests: usize) -> usize {
        (self.tried[0] * (requests + 1) + self.answered[0]) * (requests + 1) + self.answered[1]
    }

    fn after(mut self, replica: usize, answered: bool) -> Self {
        self.tried[replica] += 1;
        self.answered[replica] += usize::from(answered);
        self
    }

    /// The posterior mean of the replica's probability, with a uniform prior (Laplace's rule).
    fn believed(&self, replica: usize) -> f64 {
        (1 + self.answered[replica]) as f64 / (2 + self.tried[replica]) as f64
    }
}

/// ln n! for n up to a limit.
struct Factorials(Vec<f64>);

impl Factorials {
    fn new(most: usize) -> Self {
        let mut sum = 0.0;
        let logs = (0..=most).map(|n| {
            sum += (n.max(1) as f64).ln();
            sum
        });
        Self(logs.collect())
    }

    /// ln B(a, b) for whole numbers.
    fn beta(&self, a: usize, b: usize) -> f64 {
        self.0[a - 1] + self.0[b - 1] - self.0[a + b - 1]
    }

    /// The posterior probability that the first replica is better, as a finite sum for beta
    /// distributions with whole parameters.
    fn first_is_better(&self, known: &Known) -> f64 {
        let law = |replica: usize| {
            let answered = known.answered[replica];
            (1 + answered, 1 + known.tried[replica] - answered)
        };
        let ((a, b), (c, d)) = (law(0), law(1));
        let term = |i: usize| {
            let log = self.beta(c + i, b + d) - self.beta(1 + i, b) - self.beta(c, d);
            log.exp() / (b + i) as f64
        };
        (0..a).map(term).sum()
    }
}

impl BanditPolicy {
    /// The probability that the first of two replicas gets the next request.
    fn first(&self, known: &Known, factorials: &Factorials) -> Option<f64> {
        let all = (known.tried[0] + known.tried[1]) as f64;
        let by_score = match self.score() {
            Score::Posterior => factorials.first_is_better(known),
            Score::Counts(score) => {
                let of = |replica: usize| {
                    let requests = known.tried[replica] as f64;
                    let answered = known.answered[replica] as f64;
                    self.by_counts(*score, &ArmStatistics { requests, answered, all, luck: 0.0 })
                };
                let (one, other) = (of(0), of(1));
                if one == other { 0.5 } else { f64::from(u8::from(one > other)) }
            }
            Score::Truth | Score::Custom(_) => return None,
        };
        let any = self.any(all);
        Some(any / 2.0 + (1.0 - any) * by_score)
    }

    /// The mean number of answered requests, if `chance` is the probability of each replica.
    fn play(&self, requests: usize, chance: impl Fn(&Known, usize) -> f64) -> Option<f64> {
        if self.memory() != Memory::Whole {
            return None;
        }
        let factorials = Factorials::new(2 * requests + 4);
        let mut likely = vec![0.0; (requests + 1).pow(3)];
        likely[0] = 1.0;
        let mut answered = 0.0;
        for done in 0..requests {
            pillars_core::interrupt::tick();
            let mut next = vec![0.0; likely.len()];
            let mut is_known = true;
            all_known(done, |known| {
                let now = likely[known.place(requests)];
                if now == 0.0 || !is_known {
                    return;
                }
                let Some(first) = self.first(&known, &factorials) else {
                    is_known = false;
                    return;
                };
                for (replica, chosen) in [first, 1.0 - first].into_iter().enumerate() {
                    let (chosen, p) = (now * chosen, chance(&known, replica));
                    answered += chosen * p;
                    next[known.after(replica, true).place(requests)] += chosen * p;
                    next[known.after(replica, false).place(requests)] += chosen * (1.0 - p);
                }
            });
            if !is_known {
                return None;
            }
            likely = next;
        }
        Some(answered)
    }

    /// The exact mean number of responses to this many requests with two replicas of unknown quality,
    /// whose probabilities to answer are uniformly distributed.
    ///
    /// Returns `None` for [`BanditPolicy::oracle`], [`BanditPolicy::ab_test`],
    /// [`BanditPolicy::custom`], and policies with [`BanditPolicy::fading`] or
    /// [`BanditPolicy::latest`].
    ///
    /// # Panics
    /// If `requests` is not from 1 to 100.
    #[track_caller]
    pub fn answers(&self, requests: usize) -> Option<f64> {
        short("BanditPolicy::answers", requests);
        self.play(requests, Known::believed)
    }
}

impl Bandit {
    /// The exact mean regret of a policy after this many requests, by going through all outcomes.
    /// Returns `None` with more than two replicas or with a change, and for the policies for which
    /// [`BanditPolicy::answers`] does.
    ///
    /// # Panics
    /// If `requests` is not from 1 to 100.
    #[track_caller]
    pub fn exact_regret(&self, policy: &BanditPolicy, requests: usize) -> Option<f64> {
        short("Bandit::exact_regret", requests);
        if self.replicas() != 2 || self.spells.len() > 1 {
            return None;
        }
        let chances = self.chances();
        let best = chances[0].max(chances[1]);
        let answered = policy.play(requests, |_, replica| chances[replica])?;
        Some(requests as f64 * best - answered)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pillars_core::sim::integral::integral;
    use statrs::distribution::{Beta, Continuous, ContinuousCDF};

    #[test]
    fn the_sum_for_the_better_one_is_the_integral() {
        let factorials = Factorials::new(200);
        for (tried, answered) in [([0, 0], [0, 0]), ([5, 9], [2, 8]), ([40, 3], [39, 0])] {
            let known = Known { tried, answered };
            let law = |i: usize| {
                let answered = answered[i] as f64;
                Beta::new(1.0 + answered, 1.0 + tried[i] as f64 - answered).unwrap()
            };
            let (one, other) = (law(0), law(1));
            let by_integral = integral(|x| one.pdf(x) * other.cdf(x));
            assert!((factorials.first_is_better(&known) - by_integral).abs() < 1e-8);
        }
    }
}
