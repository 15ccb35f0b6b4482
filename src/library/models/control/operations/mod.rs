//! Operations: how a fleet of services is discovered, reconciled, scheduled, deployed and
//! monitored. Each model has a simulation and a closed form or a second method to check it.
//!
//! ```
//! # use pillars_control::operations::*;
//! # use pillars_core::sim::Trials;
//! // Clients that cache DNS answers for a minute, and instances that live for half an hour.
//! let dns = Discovery::new(10, 1800.0).detected_after(10.0).ttl(60.0).requests(2.0);
//! println!("{} and {:.4}", dns.simulate(Trials::new(10, 2000)).errors, dns.errors());
//! // The same clients, if the registry notifies them of changes within a second.
//! println!("{:.4}", dns.clone().watch(1.0).errors());
//! ```

pub mod coordination;
pub mod deploy;
pub mod discovery;
pub mod observability;
#[path = "../earlier/operations/reconcile/mod.rs"]
pub mod reconcile;
pub mod scheduling;

pub use coordination::{Coordinated, Coordination, Workflow};
pub use deploy::{
    BlastRadius, Canary, CanaryDecision, CanaryRun, Counts, GroupSequentialTest, ProportionTest,
    Release, Rolled, RollingUpdate, Sprt, SprtRun, obrien_fleming, pocock, repeated_significance,
};
pub use discovery::{Discovered, Discovery, Listed};
pub use observability::{
    AlertRun, BurnRate, BurnRule, BurnRun, DdSketch, Fleet, FleetRun, GreenwaldKhanna,
    HeadSampling, Past, Reservoir, Sampled, Sketch, SketchAccuracy, SketchTest, TDigest,
    ThresholdAlert, TracedRequest,
};
pub use reconcile::{Controller, Divergence, Glance, Reconcile, Reconciled};
pub use scheduling::{
    ClassRun, Cluster, ClusterLimits, ClusterRun, Offer, Packed, Packing, PlacementPolicy,
    Resources, TaskClass, Waiting, churn,
};
