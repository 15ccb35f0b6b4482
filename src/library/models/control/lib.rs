//! The pillar Control: feedback, overload, failure detectors and operations.
//! Cells know this crate as `pillars::control`.

pub mod breaker;
pub mod bucket;
pub mod detectors;
pub mod feedback;
pub mod gossip;
pub mod health;
pub mod operations;
mod run_length;

pub use breaker::{Call, CircuitBreaker, CircuitBreakerConfig, CircuitState, OutageSurvey};
pub use bucket::{BucketSurvey, FixedWindow, LeakyBucket, Limiter, TokenBucket};
pub use detectors::{
    Crash, Detector, FalseAlarms, Heartbeat, Link, PhiAccrualDetector, Swim, Timeout, Watched,
};
pub use feedback::{
    Load, Margins, Metric, Pid, Plant, Reading, Scaled, ScaledSurvey, Scaler, Service, Unstable,
};
pub use gossip::{Gossip, Spread};
pub use health::{HealthCheck, HealthSurvey};
pub use pillars_core::shedding::{Seen, SheddingPolicy};
