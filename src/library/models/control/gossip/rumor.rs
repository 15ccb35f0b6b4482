//! Rumour spreading: nodes lose interest in news that others already know, so some nodes never hear
//! it (Demers and others, 1987).

use pillars_core::checks::{at_least, below_one, several};
use pillars_core::roots::Bracket;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// A rumour that nodes spread until they lose interest. By default they push it, and lose interest
/// by feedback and a counter, as in table 1 of the paper.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rumor {
    nodes: usize,
    interest: u32,
    pull: bool,
    blind: bool,
    coin: bool,
    loss: f64,
}

/// The results of [`Rumor::simulate`], measured until no node spreads the rumour any more, as means
/// with confidence intervals over the replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RumorSurvey {
    /// The residue: the share of nodes that never hear the rumour, from 0 to 1.
    pub residue: Estimate,
    /// The number of times the rumour was sent, per node.
    pub traffic: Estimate,
    /// The mean number of rounds until a node hears the rumour, over the nodes that do.
    pub mean_time: Estimate,
    /// The number of rounds until the last of these nodes hears it.
    pub last_time: Estimate,
}

impl Rumor {
    /// A rumour among this many nodes. A node stops spreading it after telling it `interest` times
    /// in a row (the paper's k) to nodes that already knew it.
    ///
    /// # Panics
    /// If `nodes` is below 2, or `interest` is 0.
    #[track_caller]
    pub fn new(nodes: usize, interest: u32) -> Self {
        at_least("Rumor::new", "nodes", nodes, 2);
        at_least("Rumor::new", "useless calls before a node loses interest", interest as usize, 1);
        Self { nodes, interest, pull: false, blind: false, coin: false, loss: 0.0 }
    }

    /// Makes nodes ask others for news (pull) instead of sending it.
    ///
    /// A round in which a node without the news asked resets the counter; a round in which only
    /// informed nodes asked counts as one, however many asked.
    pub fn pull(self) -> Self {
        Self { pull: true, ..self }
    }

    /// Ignores feedback: each time a node tells the rumour counts, whether or not the other node
    /// knew it.
    pub fn blind(self) -> Self {
        Self { blind: true, ..self }
    }

    /// Replaces the counter by a coin: a node stops with probability 1 / k each time that would
    /// count.
    pub fn coin(self) -> Self {
        Self { coin: true, ..self }
    }

    /// Sets the probability that a message with the rumour is lost. The default is 0. A lost
    /// message brings no feedback, so it counts only if the rumour is [`Rumor::blind`].
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn loss(self, p: f64) -> Self {
        Self { loss: below_one("Rumor::loss", "probability of loss", p), ..self }
    }

    /// The exact residue, the share of nodes (0 to 1) that never hear the rumour, for push with a
    /// coin in a large group, if the rumour does not die out at the start.
    ///
    /// It is the smallest solution of s = e^(-a (1 - s)), where a is the mean number of others that
    /// an informed node reaches: k + 1 with feedback, and k times the share of messages that arrive
    /// without. It is 1 if every rumour dies out at the start.
    ///
    /// With feedback this is the equation of Demers and others (1987), in which nodes tell the
    /// rumour one after the other. In the rounds of [`Rumor::simulate`], several nodes can tell it
    /// to the same node at once and all count as successful, so fewer nodes miss it: 0.174 for
    /// k = 1 instead of 0.203.
    pub fn residue(&self) -> f64 {
        let k = f64::from(self.interest);
        let reaches = if self.blind { k * (1.0 - self.loss) } else { k + 1.0 };
        if reaches <= 1.0 {
            return 1.0;
        }
        let gap = |s: f64| (-reaches * (1.0 - s)).exp() - s;
        Bracket::new(0.0, 1.0 / reaches).bisect(200, |s| gap(s) > 0.0).low
    }

    /// Simulates the rumour until no node spreads it any more.
    ///
    /// Of `trials`, only the replications and the seed are used.
    ///
    /// # Panics
    /// If there are fewer than 2 replications.
    #[track_caller]
    pub fn simulate(&self, trials: Trials) -> RumorSurvey {
        let Trials { replications, seed, .. } = trials;
        several("Rumor::simulate", replications);
        let runs = replicate(replications, |replication| {
            pillars_core::interrupt::tick();
            self.run(&mut Rng::new(seed, replication, "rumor"))
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        RumorSurvey {
            residue: of(0).with_bound(self.nodes as f64),
            traffic: of(1),
            mean_time: of(2),
            last_time: of(3),
        }
    }

    fn run(&self, stream: &mut Rng) -> [f64; 4] {
        let n = self.nodes;
        let mut heard: Vec<Option<u32>> = vec![None; n];
        heard[0] = Some(0);
        // The nodes that spread the rumour, with their numbers of useless calls.
        let mut vain: Vec<Option<u32>> = vec![None; n];
        vain[0] = Some(0);
        let (mut sent, mut round) = (0usize, 0u32);
        while vain.iter().any(Option::is_some) {
            round += 1;
            // For each node that spread the rumour at the start of the round: whether it told
            // anybody, and whether anybody needed it.
            let mut told = vec![(false, false); n];
            let spreads: Vec<bool> = vain.iter().map(Option::is_some).collect();
            for me in 0..n {
                if !self.pull && !spreads[me] {
                    continue;
                }
                let peer = (me + 1 + stream.below(n - 1)) % n;
                let (from, to) = if self.pull { (peer, me) } else { (me, peer) };
                if !spreads[from] {
                    continue;
                }
                sent += 1;
                if self.loss > 0.0 && stream.uniform() < self.loss {
                    told[from].0 |= self.blind;
                    continue;
                }
                // All calls of a round happen at the same time, so a node can get the news several
                // times.
                let needed = heard[to].is_none_or(|at| at == round);
                if heard[to].is_none() {
                    heard[to] = Some(round);
                    vain[to] = Some(0);
                }
                told[from] = (true, told[from].1 || needed);
            }
            for (count, (told, needed)) in vain.iter_mut().zip(told) {
                let Some(times) = *count else { continue };
                if !told {
                    continue;
                }
                if needed && !self.blind {
                    // A successful round resets the counter.
                    *count = Some(0);
                } else if self.coin {
                    if stream.uniform() * f64::from(self.interest) < 1.0 {
                        *count = None;
                    }
                } else {
                    *count = (times + 1 < self.interest).then_some(times + 1);
                }
            }
        }
        let times = || heard.iter().flatten().map(|round| f64::from(*round));
        let reached = times().count() as f64;
        let last = times().fold(0.0, f64::max);
        [1.0 - reached / n as f64, sent as f64 / n as f64, times().sum::<f64>() / reached, last]
    }
}
