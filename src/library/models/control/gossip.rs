//! Gossip protocols: nodes spread news by calling random other nodes.
//!
//! In each round every node calls another at random: it sends the news (push), asks for it (pull),
//! or does both (push-pull). The number of informed nodes is a Markov chain, which is solved
//! exactly; beside it are a simulation and the laws for large groups (Frieze and Grimmett, 1985;
//! Pittel, 1987; Karp and others, 2000).

use pillars_core::checks::{at_least, below_one, several};
use pillars_core::columns::Columns;
use pillars_core::sim::{Estimate, Rng, replicate};
use std::sync::Arc;

type Peers = Arc<dyn Fn(&mut Rng, usize, usize) -> usize + Send + Sync>;

/// A gossip protocol in a group in which one node has news at first.
///
/// ```
/// # use pillars_control::Gossip;
/// let gossip = Gossip::push(100);
/// let measured = gossip.spread(200, 1);
/// assert!(measured.rounds.error_in_half_widths(gossip.exact_rounds().unwrap()) < 2.0);
/// // log2 100 + ln 100
/// assert!((gossip.pittel() - 11.25).abs() < 0.01);
/// ```
#[derive(Clone)]
pub struct Gossip {
    nodes: usize,
    push: bool,
    pull: bool,
    fan_out: usize,
    loss: f64,
    down: usize,
    informed: usize,
    peers: Option<Peers>,
}

impl std::fmt::Debug for Gossip {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Gossip")
            .field("nodes", &self.nodes)
            .field("push", &self.push)
            .field("pull", &self.pull)
            .field("fan_out", &self.fan_out)
            .finish_non_exhaustive()
    }
}

/// The results of [`Gossip::spread`], measured until all nodes that are up know the news. Estimates
/// are means with confidence intervals over the replications.
#[derive(Clone, Debug, PartialEq)]
pub struct Spread {
    /// The number of rounds until all nodes know the news.
    pub rounds: Estimate,
    /// The number of messages with the news and requests for it, per node that is up.
    pub messages: Estimate,
    /// The mean share of informed nodes (0 to 1) after each round, starting with round 0.
    pub known: Vec<f64>,
}

impl Spread {
    /// One row for each round, with the columns `round` and `known`, the share of informed nodes.
    pub fn columns(&self) -> Columns {
        let rounds: Vec<f64> = (0..self.known.len()).map(|round| round as f64).collect();
        Columns::new("how gossip spreads").numbers("round", &rounds).numbers("known", &self.known)
    }
}

/// More rounds than any useful protocol needs.
const MOST_ROUNDS: usize = 100_000;

impl Gossip {
    /// Push gossip: in each round, each node that knows the news sends it to a random other node.
    ///
    /// # Panics
    /// If `nodes` is below 2.
    #[track_caller]
    pub fn push(nodes: usize) -> Self {
        Self::of("Gossip::push", nodes, true, false)
    }

    /// Pull gossip: in each round, each node that does not know the news asks a random other node
    /// for it.
    ///
    /// # Panics
    /// If `nodes` is below 2.
    #[track_caller]
    pub fn pull(nodes: usize) -> Self {
        Self::of("Gossip::pull", nodes, false, true)
    }

    /// Push-pull gossip: informed nodes send the news, and the others ask for it.
    ///
    /// # Panics
    /// If `nodes` is below 2.
    #[track_caller]
    pub fn push_pull(nodes: usize) -> Self {
        Self::of("Gossip::push_pull", nodes, true, true)
    }

    /// Sets how many other nodes each node calls per round. The default is 1.
    ///
    /// # Panics
    /// If `calls` is 0.
    #[track_caller]
    pub fn fan_out(self, calls: usize) -> Self {
        Self { fan_out: at_least("Gossip::fan_out", "calls", calls, 1), ..self }
    }

    /// Sets the probability that a call fails. The default is 0.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn loss(self, p: f64) -> Self {
        Self { loss: below_one("Gossip::loss", "probability of loss", p), ..self }
    }

    /// Sets how many of the nodes are down. Calls to them fail, and the news only has to reach the
    /// others. The default is 0.
    ///
    /// # Panics
    /// If fewer than 2 nodes stay up, or fewer than know the news at the start.
    #[track_caller]
    pub fn down(self, nodes: usize) -> Self {
        let least = self.informed.max(2);
        assert!(
            nodes + least <= self.nodes,
            "Gossip::down: of {} nodes at least {least} must be up, but {nodes} are down",
            self.nodes
        );
        Self { down: nodes, ..self }
    }

    /// Sets how many nodes know the news at the start, for example after a rumour that has died
    /// out. The default is 1.
    ///
    /// # Panics
    /// If `nodes` is 0, or more than are up.
    #[track_caller]
    pub fn informed(self, nodes: usize) -> Self {
        let up = self.nodes - self.down;
        assert!(
            (1..=up).contains(&nodes),
            "Gossip::informed: from 1 to {up} nodes can know the news at the start, but you asked \
             for {nodes}"
        );
        Self { informed: nodes, ..self }
    }

    /// Sets your own choice of the node to call. The function gets a random stream, the number of
    /// the calling node, and the number of nodes, and returns the number of the node to call.
    ///
    /// ```
    /// # use pillars_control::Gossip;
    /// // Only neighbours in a ring: the news needs one round for each node.
    /// let ring = Gossip::push(32).peers(|_, me, nodes| (me + 1) % nodes);
    /// assert_eq!(ring.spread(2, 1).rounds.mean, 31.0);
    /// ```
    pub fn peers(
        self,
        choose: impl Fn(&mut Rng, usize, usize) -> usize + Send + Sync + 'static,
    ) -> Self {
        Self { peers: Some(Arc::new(choose)), ..self }
    }

    /// Simulates the protocol until every node that is up knows the news.
    ///
    /// # Panics
    /// If there are fewer than 2 replications, or some node never hears the news.
    #[track_caller]
    pub fn spread(&self, replications: usize, seed: u64) -> Spread {
        several("Gossip::spread", replications);
        let runs = replicate(replications, |replication| {
            self.run(&mut Rng::new(seed, replication, "gossip"))
        });
        let longest = runs.iter().map(|(known, _)| known.len()).max().unwrap_or(0);
        assert!(
            longest <= MOST_ROUNDS,
            "Gossip::spread: some node had not heard the news after {MOST_ROUNDS} rounds; choose \
             peers so that every node can be reached"
        );
        let up = self.nodes - self.down;
        let nodes = up as f64;
        let known = |round: usize| {
            let of = |known: &Vec<usize>| known.get(round).copied().unwrap_or(up) as f64;
            runs.iter().map(|(known, _)| of(known)).sum::<f64>() / nodes / replications as f64
        };
        let rounds: Vec<f64> = runs.iter().map(|(known, _)| (known.len() - 1) as f64).collect();
        let messages: Vec<f64> = runs.iter().map(|(_, sent)| *sent as f64 / nodes).collect();
        Spread {
            rounds: Estimate::of(&rounds),
            messages: Estimate::of(&messages),
            known: (0..longest).map(known).collect(),
        }
    }

    /// The number of informed nodes after each round, and the number of messages.
    fn run(&self, stream: &mut Rng) -> (Vec<usize>, usize) {
        // The nodes that are down have the highest numbers.
        let up = self.nodes - self.down;
        let mut knows = vec![false; up];
        knows[..self.informed].fill(true);
        let (mut count, mut sent) = (self.informed, 0);
        let mut known = vec![count];
        while count < up && known.len() <= MOST_ROUNDS {
            pillars_core::interrupt::tick();
            let before = knows.clone();
            for me in 0..up {
                let calls = if before[me] { self.push } else { self.pull };
                for _ in 0..if calls { self.fan_out } else { 0 } {
                    let peer = self.peer(stream, me);
                    sent += 1;
                    if peer >= up || self.loss > 0.0 && stream.uniform() < self.loss {
                        continue;
                    }
                    let learns = if before[me] { peer } else { me };
                    let learned = (before[me] || before[peer]) && !knows[learns];
                    if learned {
                        knows[learns] = true;
                        count += 1;
                    }
                }
            }
            known.push(count);
        }
        (known, sent)
    }

    fn peer(&self, stream: &mut Rng, me: usize) -> usize {
        match &self.peers {
            None => (me + 1 + stream.below(self.nodes - 1)) % self.nodes,
            Some(choose) => {
                let peer = choose(stream, me, self.nodes);
                assert!(
                    peer < self.nodes,
                    "Gossip::peers: a peer must be below the number of nodes, {}, but it is {peer}",
                    self.nodes
                );
                peer
            }
        }
    }

    /// The share of informed nodes (0 to 1) after each of this many rounds, starting with round 0,
    /// by the recursion for large groups (Demers and others, 1987).
    ///
    /// If a share p of the nodes does not know the news, a round of pull leaves p², and a round of
    /// push p e^(p - 1); here with loss, nodes that are down, and several calls per round. The
    /// recursion ignores chance, which dominates while only a few nodes know the news.
    pub fn recursion(&self, rounds: usize) -> Vec<f64> {
        let up = (self.nodes - self.down) as f64;
        let reach = (1.0 - self.loss) * up / self.nodes as f64;
        let calls = self.fan_out as f64;
        let mut known = vec![self.informed as f64 / up];
        for round in 0..rounds {
            let now = known[round];
            let asks = if self.pull { (1.0 - reach * now).powf(calls) } else { 1.0 };
            let told = if self.push { (-reach * now * calls).exp() } else { 1.0 };
            known.push(1.0 - (1.0 - now) * asks * told);
        }
        known
    }

    /// The exact mean number of rounds until all nodes know the news, by the Markov chain of the
    /// number of informed nodes. Returns `None` above 400 nodes or with your own choice of nodes.
    pub fn exact_rounds(&self) -> Option<f64> {
        if self.nodes > 400 || self.peers.is_some() {
            return None;
        }
        let n = self.nodes - self.down;
        let reach = (1.0 - self.loss) / (self.nodes - 1) as f64;
        // The expected number of remaining rounds for each number of informed nodes, from the
        // largest down.
        let mut left = vec![0.0; n + 1];
        for know in (self.informed..n).rev() {
            pillars_core::interrupt::tick();
            let not = n - know;
            let asks = 1.0 - (1.0 - reach * know as f64).powi(self.fan_out as i32);
            // The probabilities of 0, 1, 2 … newly informed nodes.
            let mut more = vec![0.0; not + 1];
            more[0] = 1.0;
            if self.pull {
                for _ in 0..not {
                    for k in (0..=not).rev() {
                        let before = if k > 0 { more[k - 1] } else { 0.0 };
                        more[k] = more[k] * (1.0 - asks) + before * asks;
                    }
                }
            }
            if self.push {
                for _ in 0..know * self.fan_out {
                    for k in (0..=not).rev() {
                        let stays = 1.0 - reach * (not - k) as f64;
                        let hits = |k: usize| reach * (not - k) as f64;
                        let before = if k > 0 { more[k - 1] * hits(k - 1) } else { 0.0 };
                        more[k] = more[k] * stays + before;
                    }
                }
            }
            let rest: f64 = (1..=not).map(|k| more[k] * left[know + k]).sum();
            left[know] = (1.0 + rest) / (1.0 - more[0]);
        }
        Some(left[self.informed])
    }

    /// log2 n + ln n: the approximate number of rounds of push in a large group, up to a constant
    /// (Frieze and Grimmett, 1985, for the leading terms; Pittel, 1987, for the bounded rest).
    pub fn pittel(&self) -> f64 {
        let n = self.nodes as f64;
        n.log2() + n.ln()
    }

    /// log3 n: the approximate number of rounds of push-pull in a large group, up to a term of the
    /// order of log log n (Karp, Schindelhauer, Shenker and Vöcking, 2000).
    pub fn karp(&self) -> f64 {
        (self.nodes as f64).ln() / 3f64.ln()
    }

    #[track_caller]
    fn of(place: &str, nodes: usize, push: bool, pull: bool) -> Self {
        at_least(place, "nodes", nodes, 2);
        Self { nodes, push, pull, fan_out: 1, loss: 0.0, down: 0, informed: 1, peers: None }
    }
}
