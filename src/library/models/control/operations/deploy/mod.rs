//! Deployments: whether a canary reveals a faulty version.
//!
//! ```
//! # use pillars_control::operations::*;
//! # use pillars_core::sim::Trials;
//! // 1 % of the requests fail at the old version and 2 % at the canary; 4,000 requests to each.
//! let test = ProportionTest::new(0.01, 0.02, 4000, 4000);
//! println!("{:.3} {}", test.power(), test.simulate(Trials::new(10, 500)));
//! ```

mod proportions;

pub use proportions::ProportionTest;
pub(super) use proportions::normal_below;
