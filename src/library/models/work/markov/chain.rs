//! The typed shell of a chain. Each cell compiles it anew, so the work is left to [`Transitions`].

use super::distribution::StateDistribution;
use super::error::ChainError;
use super::transitions::{Time, Transitions};
use pillars_core::numbering::{Numbering, hash_of};
use pillars_core::sorting::SharedSort as _;
use std::fmt::Debug;
use std::hash::{Hash, Hasher};

/// A finite Markov chain, given by its first state and a function that lists the transitions from
/// each state. A cell shows it as a diagram.
///
/// ```
/// # use pillars_work::MarkovChain;
/// // M/M/1 with room for three customers.
/// let queue = MarkovChain::continuous(0, |customers: u32| {
///     let mut next = vec![];
///     if customers < 3 {
///         next.push((customers + 1, 1.0));
///     }
///     if customers > 0 {
///         next.push((customers - 1, 2.0));
///     }
///     next
/// });
/// let full = queue.stationary().unwrap().probability(3);
/// assert!((full - 1.0 / 15.0).abs() < 1e-15);
/// let until_full = queue.time_until(|customers| customers == 3).unwrap();
/// assert!((until_full - 11.0).abs() < 1e-12);
/// ```
///
/// A state can be a whole number, a text, a tuple, or a type of your own with
/// `#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]`. The chain consists of the states
/// that can be reached from the first: at most 200,000, with at most 10 million transitions
/// and 250 MB of data.
///
/// Most chains are solved by the elimination of Grassmann, Taksar and Heyman (1985). It subtracts nothing, so
/// even tiny probabilities keep their digits, however much the rates differ. Elimination is too costly for a large
/// chain with three or more dimensions, which is solved by iteration instead. That result is returned only if
/// every probability, however small, is proved to have seven correct digits. The proof can fail if the chain
/// takes many millions of transitions to get from one group of its states to another, and the error then says so.
///
/// Each field of a state counts as at least 8 bytes towards the limit on data.
#[derive(Clone, Debug)]
pub struct MarkovChain<S> {
    states: Vec<S>,
    transitions: Transitions,
}

/// Estimates the memory of states from the bytes that they hash. A field counts as at least a word.
struct Size(usize);

impl Hasher for Size {
    fn write(&mut self, bytes: &[u8]) {
        self.0 += bytes.len().max(8);
    }

    fn finish(&self) -> u64 {
        self.0 as u64
    }
}

impl<S: Clone + Debug + Ord + Hash> MarkovChain<S> {
    /// A chain in continuous time. `transitions` lists the states that can follow a state, each with
    /// its rate per unit of time. Rates of 0 are ignored, and rates to the same state add up.
    ///
    /// # Panics
    /// If a rate is negative or not finite, or the chain has too many states or transitions.
    #[track_caller]
    pub fn continuous(start: S, transitions: impl Fn(S) -> Vec<(S, f64)>) -> Self {
        Self::explore(Time::Continuous, start, &transitions)
    }

    /// A chain in discrete time. `transitions` lists the states that can follow a state in one step,
    /// each with its probability. They add up to 1, so the list includes the state itself if the chain
    /// can stay in it. An empty list makes a state absorbing.
    ///
    /// ```
    /// # use pillars_work::MarkovChain;
    /// let link = MarkovChain::discrete("up", |state| match state {
    ///     "up" => vec![("up", 0.9), ("down", 0.1)],
    ///     _ => vec![("up", 0.4), ("down", 0.6)],
    /// });
    /// assert!((link.stationary().unwrap().probability("up") - 0.8).abs() < 1e-15);
    /// ```
    ///
    /// # Panics
    /// If a probability is negative, those of a state do not add up to 1, or the chain has too many
    /// states or transitions.
    #[track_caller]
    pub fn discrete(start: S, transitions: impl Fn(S) -> Vec<(S, f64)>) -> Self {
        Self::explore(Time::Discrete, start, &transitions)
    }

    #[track_caller]
    fn explore(time: Time, start: S, next: &dyn Fn(S) -> Vec<(S, f64)>) -> Self {
        let mut numbering = Numbering::default();
        numbering.number(hash_of(&start), |_| false);
        let (mut found, mut size) = (vec![start], Size(0));
        let mut transitions = Transitions::new(time);

        while transitions.states() < found.len() {
            let mut row = vec![];
            for (state, weight) in next(found[transitions.states()].clone()) {
                if weight != 0.0 {
                    let is_same = |known: u32| found[known as usize] == state;
                    let (number, is_new) = numbering.number(hash_of(&state), is_same);
                    if is_new {
                        state.hash(&mut size);
                        found.push(state);
                    }
                    row.push((number as usize, weight));
                }
            }
            transitions.push(row, found.len(), size.0, &|state| format!("{:?}", found[state]));
        }

        let mut order: Vec<usize> = (0..found.len()).collect();
        order.order_by(|a, b| found[*a].cmp(&found[*b]));
        let states = order.iter().map(|state| found[*state].clone()).collect();
        Self { states, transitions: transitions.in_order(&order) }
    }

    /// All states, in ascending order.
    pub fn states(&self) -> &[S] {
        &self.states
    }

    /// All transitions: the places of two states in [`MarkovChain::states`], and the rate or the
    /// probability from the first to the second.
    pub fn transitions(&self) -> Vec<(usize, usize, f64)> {
        self.transitions.list()
    }

    /// The stationary distribution: the share of its time that the chain spends in each state in the
    /// long run. A state that it leaves for good has the probability 0.
    ///
    /// # Errors
    /// If there is no unique stationary distribution, or the chain is too large to solve.
    pub fn stationary(&self) -> Result<StateDistribution<S>, ChainError> {
        let probabilities = self.transitions.stationary(&|state| self.name(state))?;
        Ok(StateDistribution::new("stationary distribution", &self.states, probabilities))
    }

    /// The distribution of the state after this time from the start, or this number of steps.
    ///
    /// # Errors
    /// If the number of steps in this time, multiplied by the number of transitions, exceeds 5 billion.
    ///
    /// # Panics
    /// If the time is negative, or no whole number in discrete time.
    #[track_caller]
    pub fn after(&self, time: impl Into<f64>) -> Result<StateDistribution<S>, ChainError> {
        let (caption, probabilities) = self.transitions.after(time.into())?;
        Ok(StateDistribution::new(&caption, &self.states, probabilities))
    }

    /// The mean time, or number of steps, from the start to an absorbing state: one that the chain
    /// cannot leave.
    ///
    /// # Errors
    /// If the chain may never be absorbed, or is too large to solve.
    pub fn time_to_absorption(&self) -> Result<f64, ChainError> {
        self.transitions.time_to_absorption(&|state| self.name(state))
    }

    /// The mean time, or number of steps, until the state first meets a condition. It is 0 if the
    /// first state does.
    ///
    /// # Errors
    /// If the chain may never meet the condition, or is too large to solve.
    pub fn time_until(&self, condition: impl Fn(S) -> bool) -> Result<f64, ChainError> {
        self.transitions.time_until(&self.meeting(&condition), &|state| self.name(state))
    }

    /// The probability that the state ever meets a condition.
    ///
    /// ```
    /// # use pillars_work::MarkovChain;
    /// // A gambler with 3 coins bets on a fair coin until he has 10 or none.
    /// let gambler = MarkovChain::discrete(3, |coins: u32| match coins {
    ///     0 | 10 => vec![],
    ///     _ => vec![(coins - 1, 0.5), (coins + 1, 0.5)],
    /// });
    /// assert!((gambler.probability_of_reaching(|coins| coins == 10).unwrap() - 0.3).abs() < 1e-15);
    /// assert!((gambler.time_to_absorption().unwrap() - 21.0).abs() < 1e-12);
    /// ```
    ///
    /// # Errors
    /// If the chain is too large to solve.
    pub fn probability_of_reaching(
        &self,
        condition: impl Fn(S) -> bool,
    ) -> Result<f64, ChainError> {
        self.transitions.probability_of_reaching(&self.meeting(&condition))
    }

    fn meeting(&self, condition: &dyn Fn(S) -> bool) -> Vec<bool> {
        self.states.iter().map(|state| condition(state.clone())).collect()
    }

    fn name(&self, state: usize) -> String {
        format!("{:?}", self.states[state])
    }
}
