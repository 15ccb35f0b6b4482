//! Replication strategies: how long a write takes, and what is lost when nodes crash.

use super::NoFormula;
use pillars_core::checks::{at_least, fraction, not_negative, positive};
use pillars_core::roots::Bracket;
use pillars_core::sim::{Distribution, Estimate, Rng, Trials, replicate};
use pillars_core::sim::{Histogram, pooled};
use pillars_core::sorting::sort_numbers;
use statrs::function::factorial::ln_binomial;

/// A replication strategy: how many nodes store the data, and how many must confirm a write before
/// it is acknowledged. Use any unit of time throughout, such as milliseconds.
///
/// Times start when a node receives the write. The time between the client and this node is left
/// out, because it is the same for all strategies. The `delay` of the constructors is the time
/// until another node has the write and its confirmation has arrived. Delays are independent of
/// each other.
///
/// ```
/// # use pillars_core::sim::Distribution;
/// # use pillars_state::placement::*;
/// // 0.1 writes per millisecond, and a backup that confirms after 5 ms on average.
/// let delay = Distribution::exponential(5.0);
/// let fast = Replication::asynchronous(1, delay.clone()).rate(0.1).theory().unwrap();
/// let safe = Replication::synchronous(1, delay).rate(0.1).theory().unwrap();
/// assert!(fast.latency == 0.0 && (fast.lost - 0.5).abs() < 1e-12);
/// assert!(safe.lost == 0.0 && (safe.latency - 5.0).abs() < 1e-12);
/// ```
///
/// An earlier model, succeeded by the protocols that chapter 6d writes.
#[derive(Clone, Debug, PartialEq)]
pub struct Replication {
    kind: Kind,
    delay: Distribution,
    local: f64,
    rate: f64,
    crash: usize,
    read_after: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// A primary that waits for `acks` of its backups.
    Backups { backups: usize, acks: usize },
    /// The write passes through the replicas in order, and the last one acknowledges it.
    Chain { replicas: usize },
    /// A coordinator, which is not a replica itself, waits for `acks` replicas.
    Quorum { replicas: usize, acks: usize },
}

/// The results of a simulation of replicated writes.
///
/// An earlier model, succeeded by the protocols that chapter 6d writes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Writes {
    /// The mean time until a write is acknowledged, in units of time.
    pub latency: Estimate,
    /// The 99th percentile of this time, in units of time.
    pub p99: Estimate,
    /// The mean number of acknowledged writes that a crash at a random time destroys.
    pub lost: Estimate,
    /// The share of crashes that destroy no acknowledged write, from 0 to 1.
    pub harmless: Estimate,
    /// The share of reads that miss the last acknowledged write, from 0 to 1. With backups, one of
    /// them is read at random; with a chain, its tail.
    pub stale: Estimate,
}

/// The exact results for replicated writes.
///
/// An earlier model, succeeded by the protocols that chapter 6d writes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WriteTheory {
    /// The mean time until a write is acknowledged, in units of time.
    pub latency: f64,
    /// The mean number of acknowledged writes that a crash destroys. It is infinite if there is
    /// only one replica.
    pub lost: f64,
    /// The share of crashes that destroy no acknowledged write, from 0 to 1. It is e^-lost, because
    /// the number of lost writes has a Poisson distribution.
    pub harmless: f64,
    /// The share of stale reads, from 0 to 1.
    pub stale: f64,
}

impl Replication {
    /// Asynchronous replication: the primary acknowledges a write at once. Each backup receives it
    /// after a delay, the replication lag.
    ///
    /// # Panics
    /// If there are no backups.
    #[track_caller]
    pub fn asynchronous(backups: usize, delay: Distribution) -> Self {
        Self::backups("Replication::asynchronous", backups, 0, delay)
    }

    /// Semi-synchronous replication: the primary acknowledges a write when one of its backups has
    /// confirmed it.
    ///
    /// # Panics
    /// If there are no backups.
    #[track_caller]
    pub fn semi_synchronous(backups: usize, delay: Distribution) -> Self {
        Self::backups("Replication::semi_synchronous", backups, 1, delay)
    }

    /// Synchronous replication: the primary acknowledges a write when all of its backups have
    /// confirmed it.
    ///
    /// # Panics
    /// If there are no backups.
    #[track_caller]
    pub fn synchronous(backups: usize, delay: Distribution) -> Self {
        Self::backups("Replication::synchronous", backups, backups, delay)
    }

    /// Chain replication (van Renesse and Schneider, 2004): each replica passes a write to the next
    /// one, and the tail acknowledges it and answers reads. `delay` is the time from one replica to
    /// the next.
    ///
    /// # Panics
    /// If there are no replicas.
    #[track_caller]
    pub fn chain(replicas: usize, delay: Distribution) -> Self {
        at_least("Replication::chain", "replicas", replicas, 1);
        Self::of(Kind::Chain { replicas }, delay)
    }

    /// Quorum replication: a write goes to N = `replicas` replicas and is acknowledged when W =
    /// `acks` of them have confirmed it.
    ///
    /// ```
    /// # use pillars_core::sim::Distribution;
    /// # use pillars_state::placement::*;
    /// let delay = Distribution::exponential(6.0); // milliseconds
    /// let writes = Replication::quorum(3, 2, delay).theory().unwrap();
    /// assert!((writes.latency - 5.0).abs() < 1e-9); // the second of three answers
    /// ```
    ///
    /// # Panics
    /// If there are no replicas, or if W is not between 1 and N.
    #[track_caller]
    pub fn quorum(replicas: usize, acks: usize, delay: Distribution) -> Self {
        at_least("Replication::quorum", "replicas", replicas, 1);
        assert!(
            (1..=replicas).contains(&acks),
            "Replication::quorum: W, the replicas waited for, must be between 1 and N = {replicas}, but it \
             is {acks}"
        );
        Self::of(Kind::Quorum { replicas, acks }, delay)
    }

    /// Sets how long the node that receives a write works on it before it sends it on, in units of
    /// time (default: 0).
    ///
    /// # Panics
    /// If it is negative.
    #[track_caller]
    pub fn local(mut self, time: f64) -> Self {
        self.local = not_negative("Replication::local", "time", time);
        self
    }

    /// Sets the mean number of writes per unit of time (default: 1). They arrive as a Poisson
    /// process.
    ///
    /// # Panics
    /// If it is not a positive number.
    #[track_caller]
    pub fn rate(mut self, writes: f64) -> Self {
        self.rate = positive("Replication::rate", "rate of writes", writes);
        self
    }

    /// Sets how many nodes crash permanently at the same time (default: 1). The first one is the
    /// primary or the head of the chain, if there is one; the others are random.
    ///
    /// # Panics
    /// If no node crashes, or if none survives.
    #[track_caller]
    pub fn crash(mut self, nodes: usize) -> Self {
        let all = self.replicas();
        assert!(
            1 <= nodes && nodes < all,
            "Replication::crash: at least 1 node must crash and at least 1 survive, but of {all} nodes \
             {nodes} are to crash"
        );
        self.crash = nodes;
        self
    }

    /// Sets the time between the acknowledgement of a write and a read, in units of time (default:
    /// 0).
    ///
    /// # Panics
    /// If it is negative.
    #[track_caller]
    pub fn read_after(mut self, time: f64) -> Self {
        self.read_after = not_negative("Replication::read_after", "time", time);
        self
    }

    /// The number of nodes that store the data.
    pub fn replicas(&self) -> usize {
        match self.kind {
            Kind::Backups { backups, .. } => backups + 1,
            Kind::Chain { replicas } | Kind::Quorum { replicas, .. } => replicas,
        }
    }

    /// The share of writes that are acknowledged within `time`, from 0 to 1.
    ///
    /// For backups and quorums it follows from an order statistic of the delays, and for a chain
    /// with exponential delays from an Erlang distribution.
    ///
    /// # Errors
    /// For chains with other delays, except constant ones.
    pub fn acknowledged_by(&self, time: f64) -> Result<f64, NoFormula> {
        if self.delay.is_deterministic() {
            // Allow for rounding: in floating point, 3 times 0.1 is slightly more than 0.3.
            let needed = (self.local + self.waits()?) * (1.0 - 1e-12);
            return Ok(f64::from(u8::from(time >= needed)));
        }
        let left = time - self.local;
        if left < 0.0 {
            return Ok(0.0);
        }
        let (count, acks) = match self.kind {
            Kind::Backups { backups, acks } => (backups, acks),
            Kind::Quorum { replicas, acks } => (replicas, acks),
            Kind::Chain { replicas: 1 } => return Ok(1.0),
            Kind::Chain { replicas } => {
                let (hops, mean) = (replicas - 1, self.delay.mean());
                return if self.delay.rate_if_exponential().is_some() {
                    Ok(Distribution::erlang(hops as u32, hops as f64 * mean).at_most(left))
                } else {
                    Err(NoFormula { what: "a sum of these delays" })
                };
            }
        };
        let each = self.delay.at_most(left);
        let exactly = |k: usize| {
            let ways = ln_binomial(count as u64, k as u64).exp();
            ways * each.powi(k as i32) * (1.0 - each).powi((count - k) as i32)
        };
        Ok((acks..=count).map(exactly).sum::<f64>().min(1.0))
    }

    /// The `p`-quantile of the latency: the time within which a share `p` of writes is
    /// acknowledged.
    ///
    /// # Errors
    /// In the same cases as [`Replication::acknowledged_by`].
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn quantile(&self, p: f64) -> Result<f64, NoFormula> {
        fraction("Replication::quantile", p);
        if self.acknowledged_by(self.local)? >= p {
            return Ok(self.local);
        }
        if self.delay.is_deterministic() {
            return Ok(self.local + self.waits()?);
        }
        let (low, mut high) = (self.local, self.local + self.delay.mean().clamp(1e-9, 1e9));
        while self.acknowledged_by(high)? < p {
            high += high - low;
        }
        let is_below = |time| self.acknowledged_by(time).map(|share| share < p);
        Ok(Bracket::new(low, high).try_bisect(60, is_below)?.high)
    }

    /// The exact latency, losses and share of stale reads.
    ///
    /// With exponential delays of mean m, the j-th of n confirmations arrives after m (1/n + … +
    /// 1/(n - j + 1)) on average. If c of the n nodes crash, the mean number of lost writes is the
    /// rate of writes times C(c, j) / C(n, j) times m / (n - c): only the crashed nodes have a
    /// write with probability C(c, j) / C(n, j), and this lasts for m / (n - c) on average.
    ///
    /// # Errors
    /// If a result depends on the distribution of the delays, and this is not exponential.
    pub fn theory(&self) -> Result<WriteTheory, NoFormula> {
        let lost = self.rate * self.exposed()?;
        let latency = self.local + self.waits()?;
        Ok(WriteTheory { latency, lost, harmless: (-lost).exp(), stale: self.stale()? })
    }

    /// The mean time that a write waits for other nodes.
    fn waits(&self) -> Result<f64, NoFormula> {
        let mean = self.delay.mean();
        let (count, acks) = match self.kind {
            Kind::Backups { backups, acks } => (backups, acks),
            Kind::Quorum { replicas, acks } => (replicas, acks),
            Kind::Chain { replicas } => return Ok((replicas - 1) as f64 * mean),
        };
        if acks == 0 {
            return Ok(0.0);
        }
        if self.delay.is_deterministic() || count == 1 {
            return Ok(mean);
        }
        if self.delay.rate_if_exponential().is_none() {
            return Err(NoFormula { what: "the mean of an order statistic of these delays" });
        }
        Ok((count - acks + 1..=count).map(|left| mean / left as f64).sum())
    }

    /// The mean time during which an acknowledged write exists only on nodes that crash.
    fn exposed(&self) -> Result<f64, NoFormula> {
        if self.crash == self.replicas() {
            return Ok(f64::INFINITY); // the only replica crashes, so every write is lost
        }
        let mean = self.delay.mean();
        let (count, acks, crashed) = match self.kind {
            Kind::Backups { backups, acks } => (backups, acks, self.crash - 1),
            Kind::Quorum { replicas, acks } => (replicas, acks, self.crash),
            Kind::Chain { .. } => return Ok(0.0),
        };
        if crashed < acks {
            return Ok(0.0); // a node that has the write survives
        }
        if self.delay.is_deterministic() {
            return Ok(if acks == 0 { mean } else { 0.0 });
        }
        if acks == 0 && count == 1 {
            return Ok(mean);
        }
        if self.delay.rate_if_exponential().is_none() {
            return Err(NoFormula { what: "losses with these delays" });
        }
        let ln_chance =
            ln_binomial(crashed as u64, acks as u64) - ln_binomial(count as u64, acks as u64);
        Ok(ln_chance.exp() * mean / (count - crashed) as f64)
    }

    fn stale(&self) -> Result<f64, NoFormula> {
        let (count, acks) = match self.kind {
            Kind::Backups { backups, acks } => (backups, acks),
            Kind::Quorum { replicas, acks } => (replicas, acks),
            Kind::Chain { .. } => return Ok(0.0),
        };
        if acks == 0 {
            return Ok(1.0 - self.delay.at_most(self.read_after));
        }
        let behind = (count - acks) as f64 / count as f64;
        if acks == count || self.delay.is_deterministic() {
            return Ok(0.0);
        }
        match self.delay.rate_if_exponential() {
            Some(rate) => Ok(behind * (-rate * self.read_after).exp()),
            // No two delays are equal, so every replica that the write did not wait for is stale.
            None if self.read_after == 0.0 && self.delay.measured().is_none() => Ok(behind),
            None => Err(NoFormula { what: "stale reads with these delays" }),
        }
    }

    /// Simulates `trials.customers` writes in each replication. Each arrival of a write after the
    /// warm-up is also a possible time of the crash. This is fair, because Poisson arrivals see
    /// time averages.
    pub fn simulate(&self, trials: Trials) -> Writes {
        let runs = replicate(trials.replications, |replication| self.run(trials, replication));
        let (runs, latencies): (Vec<_>, Vec<_>) = runs.into_iter().unzip();
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        let [harmless, stale] = [2, 3].map(|part| of(part).with_bound(trials.customers as f64));
        Writes {
            latency: of(0),
            p99: pooled::quantile(&latencies, 0.99),
            lost: of(1),
            harmless,
            stale,
        }
    }

    /// Returns the mean latency, the lost writes, the shares of harmless crashes and stale reads, and all latencies.
    fn run(&self, trials: Trials, replication: u64) -> ([f64; 4], Histogram) {
        let Trials { customers, warmup, seed, .. } = trials;
        let mut arrivals = Rng::new(seed, replication, "writes");
        let mut delays = Rng::new(seed, replication, "delays");
        let mut reads = Rng::new(seed, replication, "reads");
        let (mut now, mut stale) = (0.0, 0);
        let mut moments = Vec::with_capacity(customers);
        let mut latencies = Vec::with_capacity(customers);
        // The times at which writes begin to be at risk, and the times at which they become safe.
        let (mut begins, mut ends) = (vec![], vec![]);
        let (mut arrives, mut sorted) = (vec![], vec![]);
        for write in 0..warmup + customers {
            if write.is_multiple_of(256) {
                pillars_core::interrupt::tick();
            }
            now += arrivals.exponential() / self.rate;
            let acknowledged = self.send(&mut arrives, &mut sorted, &mut delays);
            // The replicas after a primary or head are interchangeable, so let the first nodes in the list crash.
            let survivor = arrives[self.crash..].iter().copied().fold(f64::INFINITY, f64::min);
            if survivor > acknowledged {
                begins.push(now + acknowledged);
                ends.push(now + survivor);
            }
            if write >= warmup {
                moments.push(now);
                latencies.push(acknowledged);
                let others = &arrives[self.first_read()..];
                let read = others[reads.below(others.len())];
                stale += usize::from(read > acknowledged + self.read_after);
            }
        }
        sort_numbers(&mut begins);
        sort_numbers(&mut ends);
        let (mut begun, mut ended, mut lost, mut harmless) = (0, 0, 0, 0);
        for moment in moments {
            while begun < begins.len() && begins[begun] < moment {
                begun += 1;
            }
            while ended < ends.len() && ends[ended] <= moment {
                ended += 1;
            }
            let at_risk = begun.saturating_sub(ended);
            lost += at_risk;
            harmless += usize::from(at_risk == 0);
        }
        let count = customers as f64;
        let latency = latencies.iter().sum::<f64>() / count;
        let mut histogram = Histogram::default();
        latencies.iter().for_each(|latency| histogram.record(*latency));
        ([latency, lost as f64 / count, harmless as f64 / count, stale as f64 / count], histogram)
    }

    /// Fills `arrives` with the time at which a write reaches each replica. Returns the time of the acknowledgement.
    fn send(&self, arrives: &mut Vec<f64>, sorted: &mut Vec<f64>, delays: &mut Rng) -> f64 {
        arrives.clear();
        match self.kind {
            Kind::Chain { replicas } => {
                let mut at = self.local;
                arrives.push(at);
                for _ in 1..replicas {
                    at += self.delay.sample(delays);
                    arrives.push(at);
                }
                at
            }
            Kind::Backups { backups: count, acks } | Kind::Quorum { replicas: count, acks } => {
                if matches!(self.kind, Kind::Backups { .. }) {
                    arrives.push(self.local);
                }
                let others = arrives.len();
                arrives.extend((0..count).map(|_| self.local + self.delay.sample(delays)));
                if acks == 0 {
                    return self.local;
                }
                sorted.clear();
                sorted.extend_from_slice(&arrives[others..]);
                sorted.sort_unstable_by(f64::total_cmp);
                sorted[acks - 1]
            }
        }
    }

    /// The index of the first replica that serves reads. A primary serves none if it has backups.
    fn first_read(&self) -> usize {
        match self.kind {
            Kind::Backups { backups, .. } => backups.min(1),
            Kind::Chain { replicas } => replicas - 1,
            Kind::Quorum { .. } => 0,
        }
    }

    #[track_caller]
    fn backups(place: &str, backups: usize, acks: usize, delay: Distribution) -> Self {
        at_least(place, "backups", backups, 1);
        Self::of(Kind::Backups { backups, acks }, delay)
    }

    fn of(kind: Kind, delay: Distribution) -> Self {
        Self { kind, delay, local: 0.0, rate: 1.0, crash: 1, read_after: 0.0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn latency_by_hand() {
        let delay = || Distribution::exponential(6.0);
        let theory = |kind: Replication| kind.local(1.0).theory().unwrap().latency;
        assert_eq!(theory(Replication::asynchronous(2, delay())), 1.0);
        assert_eq!(theory(Replication::semi_synchronous(2, delay())), 4.0);
        assert_eq!(theory(Replication::synchronous(2, delay())), 10.0);
        assert_eq!(theory(Replication::chain(3, delay())), 13.0);
        // 6 (1/3 + 1/2).
        assert!((theory(Replication::quorum(3, 2, delay())) - 6.0).abs() < 1e-12);
        let within = Replication::quorum(3, 2, delay()).acknowledged_by(6.0).unwrap();
        let each = 1.0 - (-1f64).exp();
        assert!((within - (3.0 * each * each * (1.0 - each) + each.powi(3))).abs() < 1e-12);
        let median = Replication::semi_synchronous(3, delay()).quantile(0.5).unwrap();
        assert!((median - 2.0 * std::f64::consts::LN_2).abs() < 1e-9);
    }
}
