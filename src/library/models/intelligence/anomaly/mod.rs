//! Anomaly detection: control charts, and how long they run until an alarm.
//!
//! ```
//! # use pillars_intelligence::ControlChart;
//! // With limits of three standard deviations, one value in 370 is a false alarm.
//! let promised = ControlChart::shewhart(3.0).run_length(0.0).unwrap();
//! assert!((promised - 370.4).abs() < 0.1);
//! ```

mod chart;
mod exact;
mod runs;

pub use chart::{ControlChart, Watcher};
pub use runs::{AverageRunLength, RunLengths};
