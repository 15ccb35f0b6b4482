//! The Byzantine generals problem with oral messages (Lamport, Shostak and Pease, 1982, section 3), tested against
//! every behaviour of the traitors.

use pillars_core::sim::Rng;

/// The most behaviours that are tried exhaustively.
const LIMIT: u64 = 1 << 24;

/// The algorithm OM(m) for the Byzantine generals problem: loyal generals agree on an order
/// although traitors send contradictory messages.
///
/// General 0 is the commander, and gives the order 0 (retreat) or 1 (attack) to n - 1 lieutenants.
/// They tell each other what they were told, for m rounds, and obey the majority, or retreat in a
/// tie. Traitors can tell each general something else.
///
/// ```
/// # use pillars_truth::byzantine::OralMessages;
/// // One traitor among three generals can prevent agreement, but not among four.
/// let agree = |generals| OralMessages::new(generals, 1).traitors(&[1]).exhaustive().holds();
/// assert!(!agree(3) && agree(4));
/// ```
#[derive(Clone, Debug)]
pub struct OralMessages {
    generals: usize,
    rounds: usize,
    traitors: Vec<usize>,
}

/// The result of trying many behaviours of the traitors.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OralVerdict {
    /// The number of behaviours that were tried, for both orders together.
    pub behaviours: u64,
    /// Behaviours after which two loyal lieutenants obey different orders. This violates the first
    /// condition of interactive consistency, IC1.
    pub disagreeing: u64,
    /// Behaviours after which a loyal lieutenant does not obey a loyal commander. This violates the
    /// second condition, IC2.
    pub disobeying: u64,
    /// The first behaviour that violates a condition: the commander's order, and the number and
    /// decision of each loyal lieutenant. `None` if there is none.
    pub broken: Option<(u8, Vec<(usize, u8)>)>,
}

impl OralVerdict {
    /// Returns whether both conditions held for every behaviour that was tried.
    pub const fn holds(&self) -> bool {
        self.disagreeing == 0 && self.disobeying == 0
    }
}

impl OralMessages {
    /// Creates the algorithm for `generals` generals, who tell each other what they were told for
    /// `rounds` rounds. It is designed to tolerate as many traitors as there are rounds.
    ///
    /// # Panics
    /// If there are fewer than `rounds + 2` generals, or more than 10.
    #[track_caller]
    pub fn new(generals: usize, rounds: usize) -> Self {
        assert!(
            (rounds + 2..=10).contains(&generals),
            "OralMessages::new: there must be from m + 2 = {} to 10 generals, but there are \
             {generals}, where m = {rounds} is the number of rounds",
            rounds + 2
        );
        Self { generals, rounds, traitors: vec![] }
    }

    /// Sets which generals are traitors. General 0 is the commander.
    ///
    /// # Panics
    /// If there is no general with this number, or one is named twice.
    #[track_caller]
    pub fn traitors(self, traitors: &[usize]) -> Self {
        for (at, traitor) in traitors.iter().enumerate() {
            assert!(
                *traitor < self.generals && !traitors[..at].contains(traitor),
                "OralMessages::traitors: there are {} generals, numbered from 0, and each may be \
                 named at most once, but the traitors are {traitors:?}",
                self.generals
            );
        }
        Self { traitors: traitors.to_vec(), ..self }
    }

    /// Returns how many messages the traitors send, in each of which they can say 0 or 1.
    pub fn lies(&self) -> u32 {
        let mut lies = 0;
        let mut count = |_: usize| {
            lies += 1;
            0
        };
        self.obeyed(0, &mut count);
        lies
    }

    /// Tries every behaviour of the traitors, for both orders of the commander.
    ///
    /// # Panics
    /// If there are more than 2^24 behaviours for each order; use [`OralMessages::sampled`] then.
    #[track_caller]
    pub fn exhaustive(&self) -> OralVerdict {
        let lies = self.lies();
        assert!(
            lies < 63 && 1 << lies <= LIMIT,
            "OralMessages::exhaustive: the traitors send {lies} messages, and 2^{lies} behaviours \
             are too many to try; use OralMessages::sampled instead"
        );
        let mut verdict = Tally::new(self);
        for order in 0..=1 {
            for behaviour in 0u64..1 << lies {
                let mut said = behaviour;
                verdict.count(order, &mut |_| {
                    let bit = (said & 1) as u8;
                    said >>= 1;
                    bit
                });
            }
        }
        verdict.verdict
    }

    /// Tries `behaviours` random behaviours of the traitors for each order of the commander. `seed`
    /// determines all random numbers.
    ///
    /// A traitor tells some generals always 0, some always 1, and others a random value. Such lies
    /// violate the conditions more often than entirely random ones.
    pub fn sampled(&self, behaviours: u64, seed: u64) -> OralVerdict {
        let mut verdict = Tally::new(self);
        for behaviour in 0..behaviours {
            for order in 0..=1 {
                let mut stream = Rng::new(seed, behaviour, "lies");
                let mut leaning = || [0.0, 0.5, 1.0][stream.below(3)];
                let leanings: Vec<f64> = (0..self.generals).map(|_| leaning()).collect();
                verdict.count(order, &mut |to| u8::from(stream.uniform() < leanings[to]));
            }
        }
        verdict.verdict
    }

    /// The decision of each lieutenant. `lie` returns what a traitor tells a general.
    fn obeyed(&self, order: u8, lie: &mut dyn FnMut(usize) -> u8) -> Vec<u8> {
        let lieutenants: Vec<usize> = (1..self.generals).collect();
        let told = self.round(self.rounds, 0, order, &lieutenants, lie);
        told.into_iter().map(|(_, value)| value).collect()
    }

    /// OM(`rounds`) with this commander: the order that each of the lieutenants concludes.
    fn round(
        &self,
        rounds: usize,
        commander: usize,
        order: u8,
        lieutenants: &[usize],
        lie: &mut dyn FnMut(usize) -> u8,
    ) -> Vec<(usize, u8)> {
        let is_traitor = self.traitors.contains(&commander);
        let told: Vec<(usize, u8)> =
            lieutenants.iter().map(|to| (*to, if is_traitor { lie(*to) } else { order })).collect();
        if rounds == 0 {
            return told;
        }
        let mut ones: Vec<usize> = told.iter().map(|(_, value)| usize::from(*value)).collect();
        for (from, value) in &told {
            let others: Vec<usize> = lieutenants.iter().copied().filter(|it| it != from).collect();
            for (to, value) in self.round(rounds - 1, *from, *value, &others, lie) {
                let at = lieutenants.iter().position(|lieutenant| *lieutenant == to);
                ones[at.unwrap_or(0)] += usize::from(value);
            }
        }
        let majority = |ones: usize| u8::from(2 * ones > lieutenants.len());
        lieutenants.iter().zip(ones).map(|(to, ones)| (*to, majority(ones))).collect()
    }
}

struct Tally<'a> {
    of: &'a OralMessages,
    verdict: OralVerdict,
}

impl<'a> Tally<'a> {
    fn new(of: &'a OralMessages) -> Self {
        let verdict = OralVerdict { behaviours: 0, disagreeing: 0, disobeying: 0, broken: None };
        Self { of, verdict }
    }

    fn count(&mut self, order: u8, lie: &mut dyn FnMut(usize) -> u8) {
        let Self { of, verdict } = self;
        verdict.behaviours += 1;
        if verdict.behaviours.is_multiple_of(1024) {
            pillars_core::interrupt::tick();
        }
        let obeyed = of.obeyed(order, lie).into_iter().enumerate();
        let loyal: Vec<(usize, u8)> = obeyed
            .map(|(at, value)| (at + 1, value))
            .filter(|(general, _)| !of.traitors.contains(general))
            .collect();
        let disagrees = loyal.array_windows().any(|[one, next]| one.1 != next.1);
        let disobeys = !of.traitors.contains(&0) && loyal.iter().any(|(_, value)| *value != order);
        verdict.disagreeing += u64::from(disagrees);
        verdict.disobeying += u64::from(disobeys);
        if disagrees || disobeys {
            verdict.broken.get_or_insert((order, loyal));
        }
    }
}
