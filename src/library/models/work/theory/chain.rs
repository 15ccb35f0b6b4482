//! Markovian queues whose customers may be lost, balk or lose patience: birth-death chains (Palm,
//! 1957, for patience: Erlang A).

use super::tail::Tail;
use super::{Theory, TheoryError, patience};
use crate::discipline::Discipline;
use crate::queue::Queue;

/// States whose probability relative to the largest is smaller are left out.
const NEGLIGIBLE: f64 = 1e-17;

/// The largest number of states.
const MOST_STATES: usize = 10_000_000;

pub(super) fn of(queue: &Queue) -> Result<Theory, TheoryError> {
    let unknown =
        TheoryError::Unknown("limited room, balking or patience with this service or discipline");
    let (Some((arrivals, service)), true) = (queue.rate(), queue.classes.is_empty()) else {
        return Err(unknown);
    };
    // With another order of service the mean number is the same, but the waits are not.
    if !matches!(queue.discipline, Discipline::Fifo) {
        return Err(unknown);
    }
    let impatience = match &queue.patience {
        None => 0.0,
        Some(patience) => match patience.rate_if_exponential() {
            Some(rate) => rate,
            None if queue.capacity.is_none() && queue.balking.is_none() => {
                return patience::of(queue, arrivals, service);
            }
            None => return Err(unknown),
        },
    };
    let servers = queue.servers();
    let capacity = queue.capacity.unwrap_or(usize::MAX);
    let waiting = |n: usize| n.saturating_sub(servers) as f64;
    // Probabilities relative to the largest so far, to avoid overflow. Those before `low` are
    // negligible.
    let (mut weights, mut balk) = (vec![1.0f64], vec![]);
    // Customers that find no room are lost, however rare that is, so all states count where that is
    // cheap. But your own balking function is not called for numbers that never occur.
    let to_the_last = capacity <= 100_000 && queue.balking.is_none();
    let (mut largest, mut low) = (1.0f64, 0);
    while weights.len() <= capacity {
        let n = weights.len();
        if n % 1024 == 0 {
            pillars_core::interrupt::tick();
        }
        balk.push(queue.balks_at(n - 1));
        let comes = arrivals * (1.0 - balk[n - 1]);
        let goes = n.min(servers) as f64 * service + waiting(n) * impatience;
        let next = weights[n - 1] * comes / goes;
        let least = if to_the_last { 0.0 } else { largest * NEGLIGIBLE };
        if next <= least && comes < goes {
            break;
        }
        if n == MOST_STATES {
            return Err(match comes < goes || queue.capacity.is_some() || impatience > 0.0 {
                true => TheoryError::Unknown("a queue with more than ten million states"),
                // Balking can keep an overloaded queue stable, but not this one.
                false => TheoryError::Unstable { servers, offered: comes / service },
            });
        }
        weights.push(next);
        largest = largest.max(next);
        if largest > 1e200 {
            weights[low..].iter_mut().for_each(|weight| *weight /= largest);
            low += weights[low..].iter().take_while(|weight| **weight == 0.0).count();
            largest = 1.0;
        }
    }
    balk.resize_with(weights.len(), || 0.0);
    if capacity == usize::MAX || capacity >= weights.len() {
        balk[weights.len() - 1] = queue.balks_at(weights.len() - 1);
    }
    let total: f64 = weights.iter().sum();
    let probability = |n: usize| weights[n] / total;
    let over = |of: &dyn Fn(usize) -> f64| -> f64 {
        (0..weights.len()).map(|n| probability(n) * of(n)).sum()
    };
    let enters = |n: usize| if n >= capacity { 0.0 } else { 1.0 - balk[n] };
    let queue_length = over(&waiting);
    let busy = over(&|n| n.min(servers) as f64);
    // For a customer that starts to wait behind j others: the probability of being served, and the
    // mean wait times that probability. Its turn ends with a service, with an impatient customer
    // ahead, or with its own patience.
    let (mut served, mut waited) = (vec![], vec![]);
    let all = servers as f64 * service;
    for j in 0..weights.len().saturating_sub(servers) {
        let ahead = all + j as f64 * impatience;
        let rate = ahead + impatience;
        let (before, wait) = match j {
            0 => (1.0, 0.0),
            _ => (served[j - 1], waited[j - 1]),
        };
        let here: f64 = ahead / rate * before;
        served.push(here);
        waited.push(here / rate + ahead / rate * wait);
    }
    let behind = |n: usize, values: &[f64], at_once: f64| match n.checked_sub(servers) {
        Some(j) => values.get(j).copied().unwrap_or(0.0),
        None => at_once,
    };
    let are_served = over(&|n| enters(n) * behind(n, &served, 1.0));
    if are_served <= 0.0 {
        return Err(TheoryError::Nobody);
    }
    let wait = over(&|n| enters(n) * behind(n, &waited, 0.0)) / are_served;
    let who_wait = over(&|n| enters(n) * behind(n, &served, 0.0)) / are_served;
    Ok(Theory {
        wait,
        time_in_system: wait + 1.0 / service,
        queue_length,
        number_in_system: queue_length + busy,
        utilization: busy / servers as f64,
        waiting: Some(who_wait),
        lost: over(&|n| if n >= capacity { 1.0 } else { balk[n] }),
        abandoned: impatience * queue_length / arrivals,
        source: "birth and death (Erlang, 1917; Palm, 1957)",
        // A customer that may enter finds n others with a truncated geometric distribution.
        tail: match (&queue.balking, impatience == 0.0 && capacity < usize::MAX) {
            (None, true) => Tail::CutOff {
                ratio: arrivals / all,
                places: capacity - servers,
                rate: all,
                service,
            },
            _ => Tail::Unknown,
        },
    })
}
