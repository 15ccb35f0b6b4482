//! Chaos engineering: what redundancy is worth, and experiments that check whether it works. An
//! experiment has a steady state, a fault, a limited blast radius, and a rule to abort it (Basiri
//! and others, Chaos Engineering, IEEE Software 33, 2016).
//!
//! ```
//! # use pillars_intelligence::{ChaosExperiment, ChaosVerdict, Fault, Tier};
//! // Six replicas that can answer ten requests per second each, and are half busy.
//! let tier = Tier::new(6, 10.0, 30.0).timeout(2.0).retries(3);
//! let experiment = ChaosExperiment::on(&tier).steady(0.99);
//! assert_eq!(experiment.run(&Fault::kill(1), 1).verdict, ChaosVerdict::Held);
//! assert_eq!(experiment.run(&Fault::kill(4), 1).verdict, ChaosVerdict::Refuted);
//! ```

#[path = "../earlier/chaos/experiment.rs"]
mod experiment;
mod fault;
#[path = "../earlier/chaos/found.rs"]
mod found;
mod redundancy;
mod run;
mod tier;

pub use experiment::ChaosExperiment;
pub use fault::Fault;
pub use found::{ChaosRun, ChaosSurvey, ChaosVerdict, Share};
pub use redundancy::Redundancy;
pub use tier::Tier;
