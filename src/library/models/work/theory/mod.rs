//! Closed forms for queues in their steady state, each with its source.

mod breakdowns;
mod chain;
mod erlang;
mod general;
mod modulated;
mod patience;
mod sizes;
mod tail;

pub use erlang::{erlang_b, erlang_c, halfin_whitt};
pub use pillars_core::theory::TheoryError;

use super::discipline::Discipline;
use super::queue::Queue;
use pillars_core::columns::Columns;
use tail::Tail;

/// The exact steady state of a queue. Names and units are those of [`Estimates`](super::Estimates).
///
/// ```
/// # use pillars_core::sim::Distribution;
/// # use pillars_work::Queue;
/// // Pollaczek and Khinchine: constant service times halve the mean wait.
/// let wait = |service| Queue::mg1(0.8, service).theory().unwrap().wait;
/// assert!((wait(Distribution::exponential(1.0)) - 4.0).abs() < 1e-12);
/// assert!((wait(Distribution::deterministic(1.0)) - 2.0).abs() < 1e-12);
/// let said = Queue::mm1(1.2, 1.0).theory().unwrap_err().to_string();
/// assert!(said.starts_with("the queue has no steady state"));
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Theory {
    /// The mean waiting time of the customers that are served, Wq, in units of time.
    pub wait: f64,
    /// The mean time from arrival to departure of the customers that are served, W, in units of
    /// time.
    pub time_in_system: f64,
    /// The mean number of waiting customers, Lq.
    pub queue_length: f64,
    /// The mean number of customers in the system, L.
    pub number_in_system: f64,
    /// The utilisation ρ: the share of the servers' time spent busy, from 0 to 1; 0 with unlimited
    /// servers.
    pub utilization: f64,
    /// The share of the served customers that have to wait, if it is known.
    waiting: Option<f64>,
    /// The share of customers that are lost because the queue is full or they balk, from 0 to 1.
    pub lost: f64,
    /// The share of customers that lose patience, from 0 to 1.
    pub abandoned: f64,
    /// The source of the formula.
    pub source: &'static str,
    /// The distributions of waits and times in the system, if they are known.
    tail: Tail,
}

impl Theory {
    /// The steady state by the first formula that applies.
    pub(super) fn of(queue: &Queue) -> Result<Self, TheoryError> {
        if queue.retries.is_some() {
            return Err(TheoryError::Unknown("customers who retry"));
        }
        if let Some((works, repair)) = &queue.breakdowns {
            return breakdowns::of(queue, works, repair);
        }
        if queue.servers == usize::MAX {
            return erlang::without_limit(queue);
        }
        if erlang::is_loss_system(queue) && (queue.rate().is_none() || !queue.classes.is_empty()) {
            return erlang::loss_system(queue);
        }
        if queue.patience.is_some() || queue.balking.is_some() || queue.capacity.is_some() {
            return chain::of(queue);
        }
        let Some(between) = queue.arrivals.between() else {
            let any =
                matches!(queue.discipline, Discipline::Fifo | Discipline::Lifo | Discipline::Siro);
            if let (Some(states), Some(rate)) =
                (queue.arrivals.states(), queue.service.rate_if_exponential())
                && any
                && queue.classes.is_empty()
            {
                return modulated::of(queue, states, rate);
            }
            return Err(TheoryError::Unknown("arrivals that depend on one another"));
        };
        stable(queue)?;
        let fifo = matches!(queue.discipline, Discipline::Fifo);
        match (queue.arrivals.is_poisson(), queue.servers, queue.rate()) {
            (true, _, Some(_)) if fifo && queue.classes.is_empty() => erlang::of(queue),
            (true, 1, _) => general::of(queue),
            (true, _, Some(_)) if queue.classes.is_empty() => general::memoryless(queue),
            (true, _, _) if general::alike(queue).is_some() => general::ranked(queue),
            (true, _, _)
                if fifo && queue.classes.is_empty() && queue.service.is_deterministic() =>
            {
                general::constant(queue)
            }
            (false, 1, _) if fifo && queue.classes.is_empty() => {
                match queue.service.rate_if_exponential() {
                    Some(rate) => general::memoryless_service(queue, between, rate),
                    None => Err(TheoryError::Approximate("G/G/1")),
                }
            }
            _ if fifo => Err(TheoryError::Approximate("G/G/c")),
            _ => {
                Err(TheoryError::Unknown("this discipline with several servers or these arrivals"))
            }
        }
    }

    /// Derives the other values from the mean wait by Little's law (1961), if no customer is lost.
    fn from_wait(queue: &Queue, wait: f64, waiting: Option<f64>, source: &'static str) -> Self {
        let (arrivals, service) = (queue.arrival_rate(), 1.0 / queue.service_rate());
        Self {
            wait,
            time_in_system: wait + service,
            queue_length: arrivals * wait,
            number_in_system: arrivals * (wait + service),
            utilization: queue.offered_load() / queue.servers() as f64,
            waiting,
            lost: 0.0,
            abandoned: 0.0,
            source,
            tail: Tail::Unknown,
        }
    }

    /// The share of the served customers that have to wait, from 0 to 1.
    ///
    /// # Errors
    /// If no closed form is known.
    pub fn probability_of_waiting(&self) -> Result<f64, TheoryError> {
        self.waiting.ok_or(TheoryError::Unknown("the probability of waiting in this queue"))
    }

    /// All results that are known, with one row for each.
    pub fn columns(&self) -> Columns {
        let rows = [
            ("mean wait", Some(self.wait)),
            ("mean time in system", Some(self.time_in_system)),
            ("mean queue length", Some(self.queue_length)),
            ("mean number in system", Some(self.number_in_system)),
            ("utilization", Some(self.utilization)),
            ("probability of waiting", self.waiting),
            ("99 % of waits are below", self.wait_quantile(0.99).ok()),
            ("lost", Some(self.lost).filter(|share| *share > 0.0)),
            ("abandoned", Some(self.abandoned).filter(|share| *share > 0.0)),
        ];
        let (names, values): (Vec<&str>, Vec<f64>) =
            rows.into_iter().filter_map(|(name, value)| Some((name, value?))).unzip();
        Columns::new(&format!("theory: {}", self.source))
            .texts("measure", &names)
            .numbers("value", &values)
    }
}

/// Returns an error if the servers are overloaded.
fn stable(queue: &Queue) -> Result<(), TheoryError> {
    let (servers, offered) = (queue.servers(), queue.offered_load());
    match offered < servers as f64 {
        true => Ok(()),
        false => Err(TheoryError::Unstable { servers, offered }),
    }
}

impl Queue {
    /// The exact steady state, from a closed form.
    ///
    /// # Errors
    /// If the servers are overloaded, or no closed form is known.
    pub fn theory(&self) -> Result<Theory, TheoryError> {
        self.check_trust();
        Theory::of(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Arrivals;
    use pillars_core::sim::Distribution;

    #[test]
    fn errors_are_sentences_that_unwrap_shows() {
        let error = Queue::mm1(2.0, 1.0).theory();
        let Err(error) = error else { panic!("an overloaded queue has no steady state") };
        assert_eq!(
            format!("{error:?}"),
            "the queue has no steady state: 1 server cannot keep up with an offered load of 2 \
             (arrival rate / service rate), which must stay below 1; add servers or lower the \
             arrival rate"
        );
        assert_eq!(Queue::mmc(4.0, 1.0, 4).theory(), erlang_c(4, 4.0).map(|_| unreachable!()));
        assert_eq!(erlang_b(0, 1.0), Err(TheoryError::NoServers));
        for offered in [0.0, -1.0, f64::INFINITY] {
            assert_eq!(erlang_b(3, offered), Err(TheoryError::Load { offered }));
        }
        assert!(erlang_c(3, f64::NAN).is_err());
        let cases = [
            (Queue::mg1(0.1, Distribution::pareto(1.5, 1.0)), "second moment of the service time"),
            (
                Queue::new(Arrivals::modulated(&[(1.0, 1.0)]), Distribution::erlang(2, 0.5), 1),
                "depend on one another",
            ),
            (
                Queue::new(Distribution::erlang(2, 2.0), Distribution::erlang(2, 1.0), 1),
                "G/G/1; simulate it, or use Queue::allen_cunneen",
            ),
            (
                Queue::mm1(0.5, 1.0)
                    .breakdowns(Distribution::erlang(2, 9.0), Distribution::exponential(1.0)),
                "breakdowns in this kind of queue; simulate it",
            ),
            (
                Queue::mm1(0.95, 1.0)
                    .breakdowns(Distribution::exponential(9.0), Distribution::exponential(1.0)),
                "a server that works 90.0 % of the time cannot keep up",
            ),
        ];
        for (queue, told) in cases {
            let said = queue.theory().unwrap_err().to_string();
            assert!(said.contains(told), "{said}");
        }
    }
}
