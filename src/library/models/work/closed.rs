//! Closed networks of exponential stations, exactly: the product form of Gordon and Newell (1967),
//! summed by convolution (Buzen, 1973). Mean value analysis would lose all digits at a station with
//! several servers and many customers, because it subtracts probabilities from 1; convolution
//! subtracts nothing.

use super::flow::Flow;
use pillars_core::checks::{not_negative, positive, within};
use statrs::function::gamma::ln_gamma;

/// The results of mean value analysis (MVA) for a closed system: `users` think for a mean time of
/// `think`, and then visit stations with one server each. `demands` has the total service time of a
/// request at each station. The time in the system is the response time, without thinking.
///
/// ```
/// # use pillars_work::mva;
/// // One user never waits: a round takes 7 + 1 + 2 units of time.
/// let alone = mva(1, &[1.0, 2.0], 7.0);
/// assert!((alone.throughput - 0.1).abs() < 1e-12 && (alone.time_in_system - 3.0).abs() < 1e-12);
/// // Many users saturate the bottleneck.
/// assert!((mva(100, &[1.0, 2.0], 7.0).throughput - 0.5).abs() < 1e-12);
/// ```
///
/// [`Network::closed`](super::Network::closed) also takes stations with several servers.
///
/// # Panics
/// If a time is negative, all demands are 0, or there are not 1 to a million users.
#[track_caller]
pub fn mva(users: usize, demands: &[f64], think: f64) -> Flow<f64> {
    not_negative("mva", "think time", think);
    within("mva", "number of users", users, 1, 1_000_000);
    let mut stations = vec![];
    for demand in demands {
        stations.push(Visited { demand: not_negative("mva", "demand", *demand), servers: 1 });
    }
    positive("mva", "sum of the demands", demands.iter().sum());
    stations.push(Visited { demand: think, servers: usize::MAX });

    let (throughput, mut number) = solve(users, &stations);
    number.pop();
    Flow {
        doubt: None,
        time_in_system: number.iter().sum::<f64>() / throughput,
        throughput,
        utilization: demands.iter().map(|demand| demand * throughput).collect(),
        number,
        names: (0..demands.len()).map(|station| station.to_string()).collect(),
    }
}

/// A station in the solution of a closed network.
#[derive(Clone, Copy, Debug)]
pub(super) struct Visited {
    /// The mean service time at this station per visit of the first station.
    pub demand: f64,
    /// The number of servers; `usize::MAX` for a pure delay.
    pub servers: usize,
}

/// The visits of the first station per unit of time, and the mean number of customers at each
/// station.
pub(super) fn solve(customers: usize, stations: &[Visited]) -> (f64, Vec<f64>) {
    // The product form may be scaled by any throughput. Near the true one, no relevant weight
    // underflows.
    let total: f64 = stations.iter().map(|station| station.demand).sum();
    let most = stations.iter().map(|station| match station.servers {
        usize::MAX => f64::INFINITY,
        servers => servers as f64 / station.demand,
    });
    let scale = most.fold(customers as f64 / total, f64::min);
    let offered = |station: &Visited| scale * station.demand;
    let thinking: f64 = stations.iter().filter(|s| s.servers == usize::MAX).map(offered).sum();
    let delays = weights(customers, thinking, usize::MAX);
    let queues: Vec<usize> =
        (0..stations.len()).filter(|i| stations[*i].servers < usize::MAX).collect();
    let all_but = |left_out: Option<usize>| {
        let others = queues.iter().filter(|i| Some(**i) != left_out);
        others.fold(delays.clone(), |sums, i| {
            convolved(&sums, offered(&stations[*i]), stations[*i].servers)
        })
    };
    let all = all_but(None);
    let throughput = scale * all[customers - 1] / all[customers];
    let number = |(i, station): (usize, &Visited)| {
        if station.servers == usize::MAX {
            return throughput * station.demand;
        }
        let here = weights(customers, offered(station), station.servers);
        let others = all_but(Some(i));
        let chances = here.iter().zip(others.iter().rev()).map(|(here, others)| here * others);
        let (mut sum, mut mean) = (0.0, 0.0);
        for (n, chance) in chances.enumerate() {
            sum += chance;
            mean += n as f64 * chance;
        }
        mean / sum
    };
    let numbers = stations.iter().enumerate().map(number).collect();
    (throughput, numbers)
}

/// The weights of 0, 1, 2 … customers at a station with this offered load: the products of offered
/// / min(n, servers), scaled to a maximum of 1.
fn weights(customers: usize, offered: f64, servers: usize) -> Vec<f64> {
    if offered == 0.0 {
        return (0..=customers).map(|n| f64::from(u8::from(n == 0))).collect();
    }
    let log = |n: usize| {
        let (many, few) = (n as f64, n.min(servers) as f64);
        let beyond = if n > servers { (many - few) * (servers as f64).ln() } else { 0.0 };
        many * offered.ln() - ln_gamma(few + 1.0) - beyond
    };
    let logs: Vec<f64> = (0..=customers).map(log).collect();
    let largest = logs.iter().copied().fold(f64::NEG_INFINITY, f64::max);
    logs.iter().map(|log| (log - largest).exp()).collect()
}

/// Convolves the weights so far with those of another station. From c customers on its weights
/// decrease by the factor offered / c, so only the first c need a sum each.
fn convolved(sums: &[f64], offered: f64, servers: usize) -> Vec<f64> {
    let weights = weights(sums.len() - 1, offered, servers);
    let first: Vec<f64> = weights
        .iter()
        .take(servers)
        .enumerate()
        .map(|(n, weight)| weight * (1.0 - n as f64 / servers as f64))
        .collect();
    let mut next: Vec<f64> = Vec::with_capacity(sums.len());
    for k in 0..sums.len() {
        if k % 1024 == 0 {
            pillars_core::interrupt::tick();
        }
        let before = k.checked_sub(1).map_or(0.0, |k| next[k]);
        let fresh = first.iter().zip(sums[..=k].iter().rev()).map(|(f, sum)| f * sum);
        next.push(offered / servers as f64 * before + fresh.sum::<f64>());
    }
    next
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Solves the network by brute force: it enumerates all ways to distribute the customers over the stations.
    fn by_hand(customers: usize, stations: &[Visited]) -> (f64, Vec<f64>) {
        fn place(
            left: usize,
            stations: &[Visited],
            at: &mut Vec<usize>,
            all: &mut Vec<Vec<usize>>,
        ) {
            if at.len() + 1 == stations.len() {
                all.push(at.iter().copied().chain([left]).collect());
                return;
            }
            for here in 0..=left {
                at.push(here);
                place(left - here, stations, at, all);
                at.pop();
            }
        }
        let weight = |state: &Vec<usize>| -> f64 {
            let each = state.iter().zip(stations).map(|(n, station)| {
                (1..=*n).map(|k| station.demand / k.min(station.servers) as f64).product::<f64>()
            });
            each.product()
        };
        let states = |customers| {
            let mut all = vec![];
            place(customers, stations, &mut vec![], &mut all);
            all
        };
        let sum = |customers| states(customers).iter().map(weight).sum::<f64>();
        let all = states(customers);
        let mean = |i: usize| all.iter().map(|state| state[i] as f64 * weight(state)).sum::<f64>();
        let total = sum(customers);
        let numbers = (0..stations.len()).map(|i| mean(i) / total).collect();
        (sum(customers - 1) / total, numbers)
    }

    #[test]
    fn sums_are_those_over_all_states() {
        let station = |demand, servers| Visited { demand, servers };
        let cases = [
            vec![station(1.0, 1), station(0.5, 2)],
            vec![station(5.0, usize::MAX), station(1.0, 3), station(0.7, 1)],
            vec![station(0.2, 4), station(0.2, 4), station(0.3, 1), station(1.0, usize::MAX)],
        ];
        for stations in cases {
            for customers in [1, 2, 5, 9] {
                let (ours, theirs) = (solve(customers, &stations), by_hand(customers, &stations));
                let near = |a: f64, b: f64| (a - b).abs() < 1e-12 * b.abs();
                assert!(near(ours.0, theirs.0), "{ours:?} {theirs:?}");
                assert!(ours.1.iter().zip(&theirs.1).all(|(a, b)| near(*a, *b)), "{ours:?}");
            }
        }
    }
}
