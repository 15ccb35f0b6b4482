//! The steady state of a queueing network, exact or simulated.

use pillars_core::columns::Columns;
use pillars_core::doubt::Doubt;
use pillars_core::number::short;
use pillars_core::sim::Estimate;

/// The steady state of a queueing network. Its values are exact numbers from
/// [`Network::theory`](super::Network::theory), or estimates from
/// [`Network::simulate`](super::Network::simulate).
#[derive(Clone, Debug, PartialEq)]
pub struct Flow<V> {
    /// The mean time of a customer in the network, in units of time. In a closed network it is the
    /// time of one round through the first station.
    pub time_in_system: V,
    /// The number of customers that leave the network per unit of time. In a closed network it is
    /// the number that pass the first station.
    pub throughput: V,
    /// The utilisation of each station, from 0 to 1. For a station with unlimited servers it is the
    /// mean number of customers.
    pub utilization: Vec<V>,
    /// The mean number of customers at each station, including those in service.
    pub number: Vec<V>,
    pub(super) names: Vec<String>,
    pub(super) doubt: Option<Doubt>,
}

impl Flow<f64> {
    /// One row for each station, with its utilisation and mean number of customers.
    pub fn columns(&self) -> Columns {
        let caption = format!(
            "time in system {}, throughput {}",
            short(self.time_in_system, 4),
            short(self.throughput, 4)
        );
        let names: Vec<&str> = self.names.iter().map(String::as_str).collect();
        Columns::new(&caption)
            .texts("station", &names)
            .numbers("utilization", &self.utilization)
            .numbers("customers", &self.number)
    }
}

impl Flow<Estimate> {
    /// One row for each station, with its utilisation, its mean number of customers, and the half
    /// widths of their confidence intervals.
    pub fn columns(&self) -> Columns {
        self.doubt.iter().for_each(Doubt::raise);
        let caption =
            format!("time in system {}, throughput {}", self.time_in_system, self.throughput);
        let names: Vec<&str> = self.names.iter().map(String::as_str).collect();
        let of = |values: &[Estimate], part: fn(&Estimate) -> f64| -> Vec<f64> {
            values.iter().map(part).collect()
        };
        Columns::new(&caption)
            .texts("station", &names)
            .numbers("utilization", &of(&self.utilization, |each| each.mean))
            .numbers("± utilization", &of(&self.utilization, |each| each.half_width))
            .numbers("customers", &of(&self.number, |each| each.mean))
            .numbers("± customers", &of(&self.number, |each| each.half_width))
    }
}
