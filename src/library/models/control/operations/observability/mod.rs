//! Observability: what a sample or a summary tells about a fleet, and when an alert is worth
//! raising.
//!
//! ```
//! # use pillars_control::operations::*;
//! # use pillars_core::sim::{Distribution, Trials};
//! // The p99 of nine fast hosts and a slow one, and the mean of their p99s.
//! let host = |mean| (1000, Distribution::exponential(mean));
//! let mut hosts = vec![host(10.0); 9];
//! hosts.push(host(100.0));
//! let fleet = Fleet::new(&hosts);
//! println!("{:.0} is not {:.0}", fleet.quantile(0.99), fleet.averaged(0.99));
//!
//! // The precision of an alert with 99 % recall and 1 % false alarms, if one window in a thousand
//! // is an incident.
//! println!("{:.3}", ThresholdAlert::bayes(0.99, 0.01, 0.001));
//! ```

#[path = "../../earlier/operations/observability/accuracy.rs"]
mod accuracy;
mod alerts;
mod burn;
mod fleet;
#[path = "../../earlier/operations/observability/ranks.rs"]
mod ranks;
mod sketch;
mod traces;

pub use accuracy::{SketchAccuracy, SketchTest};
pub use alerts::{AlertRun, ThresholdAlert};
pub use burn::{BurnRate, BurnRule, BurnRun, Past};
pub use fleet::{Fleet, FleetRun};
pub use ranks::{GreenwaldKhanna, TDigest};
pub use sketch::{DdSketch, Reservoir, Sketch};
pub use traces::{HeadSampling, Sampled, TracedRequest};
