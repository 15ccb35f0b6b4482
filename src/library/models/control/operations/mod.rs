//! Operations: how a fleet of services is coordinated, scheduled, deployed and monitored. Each model has
//! a simulation and a closed form or a second method to check it.

pub mod coordination;
pub mod deploy;
pub mod observability;
pub mod scheduling;

pub use coordination::{Coordinated, Coordination, Workflow};
pub use deploy::ProportionTest;
pub use observability::{AlertRun, ThresholdAlert};
pub use scheduling::{
    ClassRun, Cluster, ClusterRun, Offer, PlacementPolicy, Resources, TaskClass, Waiting,
};
