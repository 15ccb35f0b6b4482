//! Optimistic concurrency control: clients that want to change the same row, and retry if it has
//! changed since they read it. The backoff between retries determines how many writes are wasted
//! (Brooker, *Exponential backoff and jitter*, AWS Architecture Blog, 2015).

use crate::Backoff;
use pillars_core::sim::{Calendar, Distribution, Estimate, Rng, Trials, replicate};

/// Clients that all start at the same moment to change the same row with optimistic concurrency
/// control. Each client reads the row and then writes it. The write is rejected if another one came
/// in between; the client then backs off and starts again.
///
/// An earlier model, succeeded by `RetryStorm`.
#[derive(Clone, Debug, PartialEq)]
pub struct Contention {
    clients: usize,
    hop: Distribution,
    backoff: Option<Backoff>,
}

/// The results of [`Contention::simulate`], as means with confidence intervals over the
/// replications.
///
/// An earlier model, succeeded by `RetryStorm`.
#[derive(Clone, Debug, PartialEq)]
pub struct Contended {
    /// The number of attempted writes until all clients have succeeded; at least one for each.
    pub calls: Estimate,
    /// The time until the last client has succeeded, in units of time.
    pub time: Estimate,
}

#[derive(Clone, Copy)]
enum Step {
    /// The read request arrives at the row.
    Reads,
    /// The client has read the row, and sends the write.
    Knows { version: u64 },
    /// The write arrives at the row.
    Writes { version: u64 },
    /// The rejection arrives at the client.
    IsRefused,
}

struct Client {
    retries: u32,
    waited: f64,
}

impl Contention {
    /// This many clients. `hop` is the distribution of the time of a message between a client and
    /// the row, in units of time. By default a rejected client retries at once.
    ///
    /// # Panics
    /// If `clients` is 0.
    #[track_caller]
    pub fn new(clients: usize, hop: Distribution) -> Self {
        assert!(clients >= 1, "Contention::new: there must be at least 1 client, but there are 0");
        Self { clients, hop, backoff: None }
    }

    /// Sets the backoff before each retry. Its number of retries is ignored, because every client
    /// succeeds in the end.
    pub fn backoff(self, backoff: Backoff) -> Self {
        Self { backoff: Some(backoff.without_end()), ..self }
    }

    /// Simulates `trials.customers` races per replication.
    pub fn simulate(&self, trials: Trials) -> Contended {
        let Trials { replications, customers, seed, .. } = trials;
        let runs = replicate(replications, |replication| {
            let mut hops = Rng::new(seed, replication, "hops");
            let mut waits = Rng::new(seed, replication, "waits");
            let races = (0..customers).map(|_| self.race(&mut hops, &mut waits));
            let (calls, time) =
                races.fold((0.0, 0.0), |(calls, time), race| (calls + race.0, time + race.1));
            (calls / customers as f64, time / customers as f64)
        });
        let of =
            |part: fn(&(f64, f64)) -> f64| Estimate::of(&runs.iter().map(part).collect::<Vec<_>>());
        Contended { calls: of(|run| run.0), time: of(|run| run.1) }
    }

    /// One race: the number of writes, and the time.
    fn race(&self, hops: &mut Rng, waits: &mut Rng) -> (f64, f64) {
        let mut clients: Vec<Client> =
            (0..self.clients).map(|_| Client { retries: 0, waited: 0.0 }).collect();
        let mut events = Calendar::new();
        for client in 0..self.clients {
            events.schedule(self.hop.sample(hops), (client, Step::Reads));
        }
        let (mut version, mut calls) = (0u64, 0u64);
        let mut last = 0.0;
        while let Some((client, step)) = events.next() {
            let hop = self.hop.sample(hops);
            match step {
                Step::Reads => events.schedule(hop, (client, Step::Knows { version })),
                Step::Knows { version } => events.schedule(hop, (client, Step::Writes { version })),
                Step::Writes { version: read } => {
                    calls += 1;
                    if calls % 1024 == 0 {
                        pillars_core::interrupt::tick();
                    }
                    if read == version {
                        version += 1;
                        last = events.now() + hop;
                    } else {
                        events.schedule(hop, (client, Step::IsRefused));
                    }
                }
                Step::IsRefused => {
                    let Client { retries, waited } = &mut clients[client];
                    let wait = self
                        .backoff
                        .and_then(|backoff| backoff.delay(*retries, *waited, waits))
                        .unwrap_or(0.0);
                    (*retries, *waited) = (retries.saturating_add(1), wait);
                    events.schedule(wait + hop, (client, Step::Reads));
                }
            }
        }
        (calls as f64, last)
    }
}
