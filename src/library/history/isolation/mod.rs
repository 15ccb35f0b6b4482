//! A checker for histories of transactions: it finds their anomalies, and tells which isolation
//! levels allow them.
//!
//! ```
//! # use pillars_history::isolation::*;
//! // Each of two transactions reads what the other writes: write skew.
//! let history = Transactions::parse("r1(x0) r1(y0) r2(x0) r2(y0) w1(x1) w2(y2) c1 c2").unwrap();
//! let report = history.check();
//! assert!(report.has(Anomaly::G2Item) && !report.is_serializable());
//! assert!(report.is_allowed_at(IsolationLevel::Snapshot));
//! println!("{report}");
//! ```

mod anomaly;
mod checker;
mod cycles;
mod graph;
mod history;
mod level;
mod notation;
mod report;
mod serial;
mod versions;

pub use anomaly::{Anomaly, Dependency, Edge, Evidence};
pub use history::{Event, Transactions, Version};
pub use level::IsolationLevel;
pub use notation::NotationError;
pub use report::Report;
pub use versions::AssumedOrder;
