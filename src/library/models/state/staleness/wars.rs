//! The latencies of the four messages of a write and a read, and fits of them to production
//! systems.

use super::latency::Latency;
use pillars_core::checks::not_negative;
use pillars_core::sim::Distribution;

/// The latencies of the four messages between a coordinator and a replica: the write (W), its
/// acknowledgement (A), the read (R) and its response (S). All messages are independent of each
/// other.
///
/// The fits to production systems are in milliseconds, and come from Bailis et al. (2012, Table 3).
///
/// ```
/// # use pillars_state::staleness::*;
/// // On LinkedIn's solid-state disks, 99.9 % of reads are consistent 2 ms after a commit.
/// let ssd = Pbs::new(3, 1, 1).latencies(Wars::lnkd_ssd());
/// assert!((ssd.t_for(0.999) - 2.0).abs() < 0.1);
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct Wars {
    pub(super) write: Latency,
    pub(super) ack: Latency,
    pub(super) read: Latency,
    pub(super) response: Latency,
    /// The extra one-way latency between data centres, or 0 if all replicas are in the same one.
    pub(super) distance: f64,
}

impl Wars {
    /// The latencies of the write, its acknowledgement, the read and its response. Each is a
    /// [`Distribution`] or a [`Latency`].
    pub fn new(
        write: impl Into<Latency>,
        ack: impl Into<Latency>,
        read: impl Into<Latency>,
        response: impl Into<Latency>,
    ) -> Self {
        let (write, ack) = (write.into(), ack.into());
        Self { write, ack, read: read.into(), response: response.into(), distance: 0.0 }
    }

    /// One latency for the write, and another for each of the three other messages.
    pub fn writes(write: impl Into<Latency>, others: impl Into<Latency>) -> Self {
        let others = others.into();
        Self::new(write, others.clone(), others.clone(), others)
    }

    /// Puts each replica into its own data centre. A message to or from another data centre takes
    /// `each_way` longer. A write and a read each start in a random data centre.
    ///
    /// # Panics
    /// If `each_way` is negative or not finite.
    #[track_caller]
    pub fn distance(self, each_way: f64) -> Self {
        Self { distance: not_negative("Wars::distance", "time each way", each_way), ..self }
    }

    /// LNKD-SSD: Voldemort on solid-state disks at LinkedIn, in milliseconds.
    pub fn lnkd_ssd() -> Self {
        Self::writes(ssd(), ssd())
    }

    /// LNKD-DISK: Voldemort on hard disks at LinkedIn, in milliseconds.
    pub fn lnkd_disk() -> Self {
        Self::writes(fit(0.38, (1.51, 1.05), 0.183), ssd())
    }

    /// YMMR: Riak at Yammer, in milliseconds.
    pub fn ymmr() -> Self {
        Self::yammer(3.35)
    }

    /// YMMR with the parameters of the authors' published program, in milliseconds: the shape of
    /// the write's Pareto distribution is 3.5 there, and 3.35 in their table.
    pub fn ymmr_program() -> Self {
        Self::yammer(3.5)
    }

    /// WAN: LNKD-DISK with each replica in its own data centre, 75 ms from the others.
    pub fn wan() -> Self {
        Self::lnkd_disk().distance(75.0)
    }

    fn yammer(shape: f64) -> Self {
        Self::writes(fit(0.939, (shape, 3.0), 0.0028), fit(0.982, (3.8, 1.5), 0.0217))
    }

    /// The four latencies, in the order W, A, R, S.
    pub(super) fn messages(&self) -> [&Latency; 4] {
        [&self.write, &self.ack, &self.read, &self.response]
    }
}

fn ssd() -> Latency {
    fit(0.9122, (10.0, 0.235), 1.66)
}

/// A mixture of a Pareto distribution, which has this weight, and an exponential distribution with this rate.
fn fit(weight: f64, (shape, scale): (f64, f64), rate: f64) -> Latency {
    Latency::mixture(&[
        (weight, Distribution::pareto(shape, scale)),
        (1.0 - weight, Distribution::with_rate(rate)),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_means_of_the_fits() {
        // Each mean is weight × shape × scale / (shape - 1) + (1 - weight) / rate.
        let means = [
            (Wars::lnkd_ssd().write, 0.291_08),
            (Wars::lnkd_disk().write, 4.569_33),
            (Wars::ymmr().write, 25.801_44),
            (Wars::ymmr_program().write, 25.729_51),
            (Wars::ymmr().ack, 2.828_56),
        ];
        for (latency, mean) in means {
            assert!((latency.mean() - mean).abs() < 1e-5, "{} for {mean}", latency.mean());
        }
        assert_eq!(Wars::lnkd_disk().ack, Wars::lnkd_ssd().write);
    }

    #[test]
    #[should_panic(expected = "Wars::distance: the time each way must be a number of at least 0")]
    fn a_negative_distance() {
        let _ = Wars::lnkd_ssd().distance(-1.0);
    }
}
