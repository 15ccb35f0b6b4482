//! Scheduling: placing tasks that need processors and memory on machines.
//!
//! ```
//! # use pillars_control::operations::*;
//! # use pillars_core::sim::{Distribution, Trials};
//! // Tasks placed as they arrive, on machines with 16 cores and 64 GB.
//! let web = TaskClass::new("web", 2.0, Distribution::exponential(10.0), Resources::new(2.0, 4.0));
//! let cluster = Cluster::new(4, Resources::new(16.0, 64.0)).class(web);
//! println!("{}", cluster.simulate(&PlacementPolicy::best(), Trials::new(5, 2000)).cpu);
//! ```

mod cluster;
mod engine;
mod fit;

pub use cluster::{ClassRun, Cluster, ClusterRun, TaskClass, Waiting};
pub use fit::{Offer, PlacementPolicy, Resources};
