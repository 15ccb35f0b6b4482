//! Queueing networks, in which customers go from station to station.

use super::closed::{self, Visited};
use super::flow::Flow;
use super::theory::{TheoryError, erlang_c};
use pillars_core::checks::positive;
use pillars_core::sim::{Distribution, linear};

/// A queueing network: stations with a first-come-first-served queue and equal servers, and the
/// probabilities with which customers go from one station to another.
///
/// ```
/// # use pillars_core::sim::Distribution;
/// # use pillars_work::{Network, Station};
/// // By Jackson's theorem the stations are independent: 1 / (1 - 0.5) + 1 / (2 - 0.5).
/// let station = |name, mean| Station::new(name, Distribution::exponential(mean), 1);
/// let shop = Network::tandem(0.5, &[station("web", 1.0), station("database", 0.5)]);
/// assert!((shop.theory().unwrap().time_in_system - (2.0 + 2.0 / 3.0)).abs() < 1e-12);
/// ```
///
/// **Simultaneous events** follow the rule of a [`Queue`](super::Queue), and rounding plays no part in it. Services
/// that end together do so in the order in which they began.
#[derive(Clone, Debug, PartialEq)]
pub struct Network {
    pub(super) stations: Vec<Station>,
    /// The probabilities of going from each station to each other one; the rest leaves the network.
    pub(super) routes: Vec<Vec<f64>>,
    /// The arrivals from outside at each station per unit of time, or the number of circulating
    /// customers.
    pub(super) load: Load,
}

/// A station of a queueing network.
#[derive(Clone, Debug, PartialEq)]
pub struct Station {
    pub(super) name: String,
    pub(super) service: Distribution,
    pub(super) servers: usize,
}

impl Station {
    /// A station with this name, distribution of service times (in units of time), and number of
    /// servers. Use `usize::MAX` servers for a pure delay, at which no customer waits.
    ///
    /// # Panics
    /// If `servers` is 0.
    #[track_caller]
    pub fn new(name: &str, service: Distribution, servers: usize) -> Self {
        assert!(servers >= 1, "Station::new: `{name}` needs at least 1 server, but there are 0");
        Self { name: name.to_owned(), service, servers }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Load {
    Open(Vec<f64>),
    Closed(usize),
}

fn rows(routes: &[impl AsRef<[f64]>]) -> Vec<&[f64]> {
    routes.iter().map(AsRef::as_ref).collect()
}

impl Network {
    /// An open network. `arrivals` has the rate of Poisson arrivals from outside for each station,
    /// per unit of time. `routes` has one row for each station with the probabilities of going to
    /// each station next; the rest of the customers leave.
    ///
    /// ```
    /// # use pillars_core::sim::Distribution;
    /// # use pillars_work::{Network, Station};
    /// // After the processor, three of four jobs go to the disk, and from there back.
    /// let station = |name, mean| Station::new(name, Distribution::exponential(mean), 1);
    /// let stations = [station("processor", 0.2), station("disk", 0.25)];
    /// let routes = [[0.0, 0.75], [1.0, 0.0]];
    /// let computer = Network::open(&stations, &[1.0, 0.0], &routes);
    /// assert_eq!(computer.arrival_rates().unwrap(), [4.0, 3.0]);
    /// assert!((computer.theory().unwrap().time_in_system - 7.0).abs() < 1e-12);
    /// ```
    ///
    /// # Panics
    /// If the lengths do not fit the number of stations, or a number is not a valid rate or
    /// probability.
    #[track_caller]
    pub fn open(stations: &[Station], arrivals: &[f64], routes: &[impl AsRef<[f64]>]) -> Self {
        assert!(
            arrivals.len() == stations.len(),
            "Network::open: there must be a rate of arrivals for each of the {} stations, but there \
             are {}",
            stations.len(),
            arrivals.len()
        );
        let fit = |rate: &f64| *rate >= 0.0 && rate.is_finite();
        assert!(
            arrivals.iter().all(fit) && arrivals.iter().sum::<f64>() > 0.0,
            "Network::open: the arrival rates must be at least 0, and one of them above 0, but \
             they are {arrivals:?}"
        );
        Self::checked("Network::open", stations, Load::Open(arrivals.to_vec()), &rows(routes))
    }

    /// A closed network, in which a fixed number of customers circulate for ever. `routes` has one
    /// row for each station with the probabilities of going to each station next.
    ///
    /// # Panics
    /// If `customers` is 0, a row does not add up to 1, customers cannot return to the first
    /// station, or no station takes any time.
    #[track_caller]
    pub fn closed(stations: &[Station], customers: usize, routes: &[impl AsRef<[f64]>]) -> Self {
        let routes = &rows(routes);
        assert!(
            customers >= 1,
            "Network::closed: there must be at least 1 customer, but there are 0"
        );
        for row in routes {
            assert!(
                (row.iter().sum::<f64>() - 1.0).abs() < 1e-9,
                "Network::closed: no customer leaves, so the probabilities from each station must \
                 add up to 1, but one row is {row:?}"
            );
        }
        let network = Self::checked("Network::closed", stations, Load::Closed(customers), routes);
        if let Some(station) = network.trap() {
            panic!(
                "Network::closed: customers must come back to the first station from every other, \
                 but from `{station}` they never do; give a route from there that leads back"
            );
        }
        assert!(
            network
                .stations
                .iter()
                .zip(network.reached([0]))
                .any(|(station, seen)| { seen && station.service.mean() > 0.0 }),
            "Network::closed: at least one station must have a mean service time above 0"
        );
        network
    }

    /// Stations in series, with Poisson arrivals at the first one, `rate` per unit of time.
    ///
    /// # Panics
    /// If `rate` is not a positive number, or there are no stations.
    #[track_caller]
    pub fn tandem(rate: f64, stations: &[Station]) -> Self {
        let rate = positive("Network::tandem", "arrival rate", rate);
        let n = stations.len();
        let mut arrivals = vec![0.0; n];
        arrivals.iter_mut().take(1).for_each(|first| *first = rate);
        let next = |i: usize| (0..n).map(|j| f64::from(u8::from(j == i + 1))).collect::<Vec<_>>();
        let routes: Vec<Vec<f64>> = (0..n).map(next).collect();
        Self::checked("Network::tandem", stations, Load::Open(arrivals), &rows(&routes))
    }

    #[track_caller]
    fn checked(place: &str, stations: &[Station], load: Load, routes: &[&[f64]]) -> Self {
        let n = stations.len();
        assert!(n >= 1, "{place}: there must be at least 1 station, but there are 0");
        assert!(
            routes.len() == n && routes.iter().all(|row| row.len() == n),
            "{place}: with {n} stations there must be {n} rows of {n} probabilities"
        );
        for row in routes {
            let fit = |p: &f64| (0.0..=1.0).contains(p);
            assert!(
                row.iter().all(fit) && row.iter().sum::<f64>() <= 1.0 + 1e-9,
                "{place}: probabilities must be between 0 and 1 and sum to at most 1 in each row, \
                 but one row is {row:?}"
            );
        }
        let routes = routes.iter().map(|row| row.to_vec()).collect();
        Self { stations: stations.to_vec(), routes, load }
    }

    /// The exact steady state for exponential service times: by Jackson (1957) for an open network,
    /// and by Gordon and Newell (1967) with Buzen's convolution (1973) for a closed one.
    ///
    /// # Errors
    /// If a station is overloaded, or a service time is not exponential.
    pub fn theory(&self) -> Result<Flow<f64>, TheoryError> {
        let rates: Option<Vec<f64>> =
            self.stations.iter().map(|station| station.service.rate_if_exponential()).collect();
        let Some(rates) = rates else {
            return Err(TheoryError::Unknown("networks with other services than exponential ones"));
        };
        match &self.load {
            Load::Open(arrivals) => self.jackson(arrivals, &rates),
            Load::Closed(customers) => self.gordon_newell(*customers, &rates),
        }
    }

    /// Solves the traffic equations: the arrivals at each station per unit of time, from outside and
    /// from other stations. In an open network they hold if no station is overloaded.
    ///
    /// # Errors
    /// If customers never leave an open network, or there is no [`Network::theory`] of a closed one.
    pub fn arrival_rates(&self) -> Result<Vec<f64>, TheoryError> {
        match &self.load {
            Load::Open(arrivals) => self.visits(arrivals),
            Load::Closed(_) => {
                let throughput = self.theory()?.throughput;
                Ok(self.rounds()?.iter().map(|visits| visits * throughput).collect())
            }
        }
    }

    /// Each station is an independent M/M/c queue with the total of its arrivals.
    fn jackson(&self, arrivals: &[f64], rates: &[f64]) -> Result<Flow<f64>, TheoryError> {
        let flows = self.visits(arrivals)?;
        let mut number = vec![];
        let mut utilization = vec![];
        for ((flow, rate), station) in flows.iter().zip(rates).zip(&self.stations) {
            let offered = flow / rate;
            if station.servers == usize::MAX || offered == 0.0 {
                number.push(offered);
                utilization.push(offered);
                continue;
            }
            let waiting = erlang_c(station.servers, offered)?;
            let spare = station.servers as f64 - offered;
            number.push(offered + waiting * offered / spare);
            utilization.push(offered / station.servers as f64);
        }
        let throughput: f64 = arrivals.iter().sum();
        let time_in_system = number.iter().sum::<f64>() / throughput;
        Ok(Flow {
            time_in_system,
            throughput,
            utilization,
            number,
            names: self.names(),
            doubt: None,
        })
    }

    /// The total arrivals at each station per unit of time, from outside and from other stations.
    fn visits(&self, arrivals: &[f64]) -> Result<Vec<f64>, TheoryError> {
        let row = |j: usize| {
            let mut row: Vec<f64> = self.routes.iter().map(|from| -from[j]).collect();
            row[j] += 1.0;
            row.push(arrivals[j]);
            row
        };
        linear::solve((0..arrivals.len()).map(row).collect())
            .ok_or(TheoryError::Unknown("customers who never leave an open network"))
    }

    /// The exact solution, by convolution.
    fn gordon_newell(&self, customers: usize, rates: &[f64]) -> Result<Flow<f64>, TheoryError> {
        let visits = self.rounds()?;
        let each = self.stations.iter().zip(rates).zip(&visits);
        let visited: Vec<Visited> = each
            .map(|((station, rate), visits)| Visited {
                demand: visits / rate,
                servers: station.servers,
            })
            .collect();
        let (throughput, number) = closed::solve(customers, &visited);
        let busy = visited.iter().map(|station| match station.servers {
            usize::MAX => throughput * station.demand,
            servers => throughput * station.demand / servers as f64,
        });
        Ok(Flow {
            time_in_system: customers as f64 / throughput,
            throughput,
            utilization: busy.collect(),
            number,
            names: self.names(),
            doubt: None,
        })
    }

    /// The number of visits of each station per visit of the first one.
    fn rounds(&self) -> Result<Vec<f64>, TheoryError> {
        let seen = self.reached([0]);
        let row = |j: usize| {
            // The first station is visited once, the others as often as customers are sent there.
            let from = |i: usize| if seen[i] && j > 0 { -self.routes[i][j] } else { 0.0 };
            let mut row: Vec<f64> = (0..seen.len()).map(from).collect();
            row[j] += 1.0;
            row.push(f64::from(u8::from(j == 0)));
            row
        };
        linear::solve((0..seen.len()).map(row).collect())
            .ok_or(TheoryError::Unknown("customers who hardly ever come back to the first station"))
    }

    /// The stations that can be reached from these.
    fn reached(&self, from: impl IntoIterator<Item = usize>) -> Vec<bool> {
        let mut seen = vec![false; self.stations.len()];
        let mut open: Vec<usize> = from.into_iter().collect();
        while let Some(at) = open.pop() {
            if !std::mem::replace(&mut seen[at], true) {
                open.extend((0..seen.len()).filter(|next| self.routes[at][*next] > 0.0));
            }
        }
        seen
    }

    /// A station that customers can reach, but from which they cannot leave an open network, or
    /// return to the first station of a closed one.
    pub(super) fn trap(&self) -> Option<&str> {
        let n = self.stations.len();
        let (begin, ends): (Vec<usize>, Vec<bool>) = match &self.load {
            Load::Closed(_) => (vec![0], (0..n).map(|i| i == 0).collect()),
            Load::Open(arrivals) => {
                let leaves = |row: &Vec<f64>| row.iter().sum::<f64>() < 1.0 - 1e-9;
                let begin = (0..n).filter(|i| arrivals[*i] > 0.0).collect();
                (begin, self.routes.iter().map(leaves).collect())
            }
        };
        let is_trap =
            |at: usize| self.reached([at]).iter().zip(&ends).all(|(seen, end)| !(*seen && *end));
        let seen = self.reached(begin);
        let trap = (0..n).find(|at| seen[*at] && is_trap(*at));
        trap.map(|at| self.stations[at].name.as_str())
    }

    pub(super) fn names(&self) -> Vec<String> {
        self.stations.iter().map(|station| station.name.clone()).collect()
    }
}
