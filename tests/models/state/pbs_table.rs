//! The results that the authors of PBS published.

use pillars_state::staleness::{Pbs, Wars};

/// A row of Table 4 of Bailis et al. (2012), for 3 replicas, with times in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Published {
    /// The name of the latency fit, such as "LNKD-SSD".
    pub fit: &'static str,
    /// R: the number of responses that a read waits for.
    pub reads: usize,
    /// W: the number of acknowledgements that a write waits for.
    pub writes: usize,
    /// The 99.9th percentile of the read latency, in milliseconds.
    pub read_latency: f64,
    /// The 99.9th percentile of the write latency, in milliseconds.
    pub write_latency: f64,
    /// The time after a commit from which 99.9 % of reads are consistent, in milliseconds.
    pub t: f64,
    /// The step size of the scan that found `t`, in milliseconds. The paper does not state it; it
    /// is the finest step of the authors' published program that the digits allow.
    pub step: f64,
    /// The probability that a read at the time of the commit is consistent, from 0 to 1, where the
    /// text of the paper gives it.
    pub at_once: Option<f64>,
}

/// For each fit: its name, the step of its scan, and the probability of consistency at t = 0 with R = W = 1.
const FITS: [(&str, f64, f64); 4] = [
    ("LNKD-SSD", 0.01, 0.974),
    ("LNKD-DISK", 0.1, 0.439),
    ("YMMR", 1.0, 0.893),
    ("WAN", 0.1, 0.33),
];

/// Each row has R and W, and for each fit the read latency, the write latency and t.
const TABLE: [([usize; 2], [[f64; 3]; 4]); 6] = [
    ([1, 1], [[0.66, 0.66, 1.85], [0.66, 10.99, 45.5], [5.58, 10.83, 1364.0], [3.4, 55.12, 113.0]]),
    ([1, 2], [[0.66, 1.63, 1.79], [0.65, 20.97, 43.3], [5.61, 427.12, 1352.0], [3.4, 167.64, 0.0]]),
    ([2, 1], [[1.63, 0.65, 0.0], [1.63, 10.9, 13.6], [32.6, 10.73, 202.0], [151.3, 56.36, 30.2]]),
    ([2, 2], [[1.62, 1.64, 0.0], [1.64, 20.96, 0.0], [33.18, 428.11, 0.0], [151.31, 167.72, 0.0]]),
    ([3, 1], [[4.14, 0.65, 0.0], [4.12, 10.89, 0.0], [219.27, 10.79, 0.0], [153.86, 55.19, 0.0]]),
    ([1, 3], [[0.65, 4.09, 0.0], [0.65, 112.65, 0.0], [5.63, 1870.86, 0.0], [3.44, 241.55, 0.0]]),
];

impl Published {
    /// All 24 rows of the table, grouped by fit.
    pub fn table() -> Vec<Self> {
        let line = |at: usize, ([reads, writes], columns): &([usize; 2], [[f64; 3]; 4])| {
            let (fit, step, at_once) = FITS[at];
            let [read_latency, write_latency, t] = columns[at];
            let (reads, writes) = (*reads, *writes);
            let at_once = ([reads, writes] == [1, 1]).then_some(at_once);
            Self { fit, reads, writes, read_latency, write_latency, t, step, at_once }
        };
        (0..FITS.len()).flat_map(|at| TABLE.iter().map(move |row| line(at, row))).collect()
    }

    /// The configuration of this row, so that you can compute its values.
    pub fn pbs(&self) -> Pbs {
        let wars = match self.fit {
            "LNKD-SSD" => Wars::lnkd_ssd(),
            "LNKD-DISK" => Wars::lnkd_disk(),
            "YMMR" => Wars::ymmr(),
            _ => Wars::wan(),
        };
        Pbs::new(3, self.reads, self.writes).latencies(wars)
    }
}
