//! Runs of queues, load balancers and networks, recorded for a moving picture. Each is replication
//! 0 of its seed, which starts empty and has no warm-up.

use super::arrivals::Arrivals;
use super::balance::Balancer;
use super::discipline::Discipline;
use super::network::{Load, Network};
use super::policy::LoadBalancingPolicy;
use super::queue::Queue;
use super::run::Order;
use super::{endless, engine};
use pillars_core::recording::{Count, Recording, Service, Site, Tape, check_sites};

impl Queue {
    #[doc(hidden)]
    #[track_caller]
    pub fn recorded(&self, customers: usize, seed: u64) -> Recording {
        const PLACE: &str = "Queue::animate";
        self.check(PLACE, 1);
        let room = self.capacity.map(|capacity| capacity - self.servers);
        let mut sites = vec![Site { room, ..Site::new("", self.servers) }];
        if matches!(self.discipline, Discipline::Ps) && self.servers < usize::MAX {
            sites[0].service = Service::Shared(self.servers);
        }
        if self.retries.is_some() && self.may_turn_away() {
            sites.push(Site { name: String::new(), service: Service::Backoff, room: None });
        }

        let is_steady = self.arrivals.between().is_some() || self.arrivals.states().is_some();
        let formula = is_steady.then(|| self.theory().ok()).flatten();
        let formula = formula.map(|it| it.number_in_system).filter(|mean| mean.is_finite());
        let keeps_up = self.offered_load() < self.servers as f64
            && self.retries.is_none()
            && self.breakdowns.is_none();
        let mut tape = Tape::new(PLACE, customers);
        if formula.is_some() || is_steady && keeps_up {
            tape.go_on(sites.len());
        }

        // The recursion for first come, first served has no events. The event loop gives the same run.
        let order = order(seed, self.arrivals.count());
        match self.servers {
            usize::MAX => endless::witnessed(self, order, |_| (), &mut tape),
            _ => engine::witnessed(self, order, |_| (), &mut tape),
        };
        let classes = if self.classes.len() > 1 { self.classes.len() } else { 0 };
        Recording {
            name: self.to_string(),
            classes: (0..classes).map(|class| format!("class {class}")).collect(),
            counts: vec![Count { sites: 0..1, formula }],
            ..with_rushes(tape.finish(PLACE, sites), &self.arrivals)
        }
    }
}

impl Balancer {
    #[doc(hidden)]
    #[track_caller]
    pub fn recorded(&self, customers: usize, seed: u64) -> Recording {
        const PLACE: &str = "Balancer::animate";
        let (servers, rate) = (self.speeds.len(), self.arrivals.rate());
        self.check(PLACE, 1);
        check_sites(PLACE, servers);
        assert!(
            self.hedge.is_none(),
            "{PLACE}: the copies of hedged requests cannot be drawn; leave out Balancer::hedge_after"
        );

        // The formula for the best of d servers holds only in the limit of many servers.
        let is_limit = matches!(self.policy, LoadBalancingPolicy::PowerOf { choices: 2.., .. });
        let formula = self.theory().ok().filter(|time| time.is_finite() && !is_limit);
        let keeps_up = rate * self.service.mean() < self.speeds.iter().sum();
        let mut tape = Tape::new(PLACE, customers);
        if keeps_up && (self.arrivals.between().is_some() || self.arrivals.states().is_some()) {
            tape.go_on(servers);
        }

        self.witnessed(order(seed, self.arrivals.count()), |_, _| (), &mut tape);
        let sites = (0..servers).map(|server| Site::new(&format!("server {server}"), 1)).collect();
        let plural = if servers == 1 { "" } else { "s" };
        Recording {
            name: format!("{servers} server{plural}, {}", self.policy.name()),
            is_dispatched: true,
            // Little's law turns the time in the system into a number of jobs.
            counts: vec![Count { sites: 0..servers, formula: formula.map(|time| rate * time) }],
            ..with_rushes(tape.finish(PLACE, sites), &self.arrivals)
        }
    }
}

impl Network {
    #[doc(hidden)]
    #[track_caller]
    pub fn recorded(&self, customers: usize, seed: u64) -> Recording {
        const PLACE: &str = "Network::animate";
        self.check(PLACE);
        check_sites(PLACE, self.stations.len());
        let theory = self.theory().ok();
        let mut tape = Tape::new(PLACE, customers);
        if theory.is_some() {
            tape.go_on(self.stations.len());
        }

        self.run(order(seed, None), &mut tape);
        let sites = self.stations.iter().map(|it| Site::new(&it.name, it.servers)).collect();
        let formula = |site: usize| theory.as_ref().map(|flow| flow.number[site]);
        let each = |site| Count { sites: site..site + 1, formula: formula(site) };
        Recording {
            name: match self.load {
                Load::Open(_) => "Open network".to_owned(),
                Load::Closed(jobs) => format!("Closed network with N = {jobs}"),
            },
            counts: (0..self.stations.len()).map(each).collect(),
            ..tape.finish(PLACE, sites)
        }
    }
}

/// A run that ends when the tape has enough, or when the customers of a trace have left.
fn order(seed: u64, trace: Option<usize>) -> Order {
    Order { seed, replication: 0, warmup: 0, counted: trace.unwrap_or(usize::MAX) }
}

fn with_rushes(recording: Recording, arrivals: &Arrivals) -> Recording {
    Recording { rushes: arrivals.rushes(recording.end), ..recording }
}
