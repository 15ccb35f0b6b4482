//! One server with a shedding policy, simulated without the cluster's machinery.

use pillars_models::control::{Seen, SheddingPolicy};
use pillars_models::tools::sim::Rng;
use std::collections::VecDeque;

const WARM_UP: f64 = 1_000.0;
const END: f64 = 16_000.0;

/// The responses within the deadline, per unit of time. Arrivals are Poisson, and service times exponential with mean 1.
pub fn goodput(load: f64, deadline: f64, shedding: &SheddingPolicy, run: u64) -> f64 {
    let mut random = Rng::new(1, run, "server");
    let mut policy = shedding.start(Rng::new(1, run, "shedding"));
    let mut line = VecDeque::new();
    let (mut arrival, mut in_time) = (0.0_f64, 0.0);
    // The arrival time of the request in service, and the end of its service.
    let mut served: Option<(f64, f64)> = None;

    while arrival < END {
        let now = arrival.min(served.map_or(f64::INFINITY, |(_, ends)| ends));
        if let Some((arrived, _)) = served.take_if(|(_, ends)| *ends == now) {
            in_time += f64::from(now > WARM_UP && now - arrived <= deadline);
        } else {
            let standing = line.len() + usize::from(served.is_some());
            if !policy.drops(Seen { now, standing, waited: None }) {
                line.push_back(now);
            }
            arrival = now + random.exponential() / load;
        }

        while served.is_none()
            && let Some(arrived) =
                if shedding.is_newest_first() { line.pop_back() } else { line.pop_front() }
        {
            let seen = Seen { now, standing: line.len() + 1, waited: Some(now - arrived) };
            served = (!policy.drops(seen)).then(|| (arrived, now + random.exponential()));
        }
    }
    in_time / (END - WARM_UP)
}
