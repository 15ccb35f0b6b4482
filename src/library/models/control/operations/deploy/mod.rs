//! Deployments: how a new version replaces the old one, how many requests a faulty version reaches,
//! and how soon a canary reveals it.
//!
//! ```
//! # use pillars_control::operations::*;
//! # use pillars_core::sim::Trials;
//! // Ten replicas, replaced one at a time, with a minute to start each.
//! assert_eq!(RollingUpdate::new(10, 60.0).surge(1).unavailable(0).duration(), 600.0);
//!
//! // 1 % of the requests fail at the old version and 2 % at the canary; 4,000 requests to each.
//! let test = ProportionTest::new(0.01, 0.02, 4000, 4000);
//! println!("{:.3} {}", test.power(), test.simulate(Trials::new(10, 500)));
//! ```

mod blast_radius;
#[path = "../../earlier/operations/deploy/canary.rs"]
mod canary;
mod group_sequential;
mod proportions;
mod rolling;
#[path = "../../earlier/operations/deploy/sprt.rs"]
mod sprt;

pub use blast_radius::{BlastRadius, Release};
pub use canary::{Canary, CanaryDecision, CanaryRun, Counts};
pub use group_sequential::{GroupSequentialTest, obrien_fleming, pocock, repeated_significance};
pub use proportions::ProportionTest;
pub(super) use proportions::normal_below;
pub use rolling::{Rolled, RollingUpdate};
pub use sprt::{Sprt, SprtRun};
