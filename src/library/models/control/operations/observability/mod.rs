//! Observability: when an alert is worth raising.
//!
//! ```
//! # use pillars_control::operations::*;
//! // The precision of an alert with 99 % recall and 1 % false alarms, if one window in a thousand
//! // is an incident.
//! println!("{:.3}", ThresholdAlert::bayes(0.99, 0.01, 0.001));
//! ```

mod alerts;

pub use alerts::{AlertRun, ThresholdAlert};
