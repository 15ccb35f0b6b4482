//! Scheduling: placing tasks that need processors and memory on machines.
//!
//! ```
//! # use pillars_control::operations::*;
//! # use pillars_core::sim::{Distribution, Trials};
//! // Tasks packed in descending order of size need at most 11/9 of the optimum plus 6/9 machines.
//! let sizes: Vec<Resources> = [0.6, 0.5, 0.4, 0.3, 0.2].map(|cpu| Resources::new(cpu, 0.0)).to_vec();
//! let packing = Packing::new(&sizes, Resources::new(1.0, 0.0));
//! assert_eq!((packing.decreasing(&PlacementPolicy::first()).count(), packing.optimum()), (2, Some(2)));
//!
//! // Tasks placed as they arrive, on machines with 16 cores and 64 GB.
//! let web = TaskClass::new("web", 2.0, Distribution::exponential(10.0), Resources::new(2.0, 4.0));
//! let cluster = Cluster::new(4, Resources::new(16.0, 64.0)).class(web);
//! println!("{}", cluster.simulate(&PlacementPolicy::best(), Trials::new(5, 2000)).cpu);
//! ```

#[path = "../../earlier/operations/scheduling/churn.rs"]
mod churn;
mod cluster;
mod engine;
mod fit;
#[path = "../../earlier/operations/scheduling/packing.rs"]
mod packing;

pub use churn::{ClusterLimits, churn};
pub use cluster::{ClassRun, Cluster, ClusterRun, TaskClass, Waiting};
pub use fit::{Offer, PlacementPolicy, Resources};
pub use packing::{Packed, Packing};
