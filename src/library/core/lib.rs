//! The core of all simulations: random numbers, events, processes and statistics.
//! Cells know a part of this crate as `pillars::tools`.

pub mod arrivals;
pub mod backoff;
pub mod checks;
pub mod columns;
pub mod deadline;
pub mod doubt;
pub mod holds;
pub mod interrupt;
pub mod latency;
pub mod log_entry;
pub mod number;
pub mod numbering;
pub mod popularity;
#[doc(hidden)]
pub mod printing;
pub mod process;
pub mod progress;
#[doc(hidden)]
pub mod rate_schedule;
#[doc(hidden)]
pub mod recording;
pub mod roots;
pub mod shedding;
pub mod sim;
pub mod sorting;
pub mod theory;
#[doc(hidden)]
pub mod traffic;
pub mod watchdog;
