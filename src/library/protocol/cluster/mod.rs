//! A simulated cluster: a network that delays, loses and duplicates messages, faults, and clients that record the
//! history of their operations. It knows its nodes only through the trait in `nodes`, so it is compiled once, with
//! optimisation, whichever protocol it runs.

mod audit;
mod faults;
mod logs;
mod network;
mod nodes;
mod outcome;
mod packed_reads;
mod protocol;
mod recording;
mod request;
mod results;
mod run;
mod scenario;
mod schedule;
mod script;
mod setting;
mod trace;
mod turn;
mod unused;
mod violation;
mod watched;
mod workload;

pub use faults::FaultKind;
pub use scenario::{Scenario, Conditions};
pub use workload::{Workload, measured_here, unordered, Facts, Misses, Spread, judge};
pub use logs::{LogEntry, LogChange, logs_at};
pub use request::Request;
pub use setting::Setting;
pub use violation::{Broken, note_place_of_panic};
pub use recording::{NodeView, Cause, Countdown, Moment, Recording, Sent};
pub use trace::{SpaceTime, Arrow, During, LocalEvent};
pub use outcome::{Outcome, Asked};
pub use results::{ScenarioResults, overloaded_disk, observed, Measured, Visibility};
pub(crate) use faults::{Pace, Swarm, Timers, Theme, Attack, log_uniform, shuffled};
pub(crate) use violation::{NO_INVENTION, caught, FLOODS, panicked, PANICS, RETURNS};
pub(crate) use workload::{Kinds, kind_of, is_read, retention, KEPT, Calls, Load, Menu, Clients, varied, Asking};
pub(crate) use watched::{Seen, Watched, Debt};
pub(crate) use network::{variant_of, Messages};
pub(crate) use audit::{Auditor, Indexes, REPLACED};
pub(crate) use logs::Logs;
pub(crate) use trace::{arrow_label, brief};
pub(crate) use run::{Plan, Ended, carry_out};
pub(crate) use protocol::Protocol;
pub(crate) use schedule::Schedule;
pub(crate) use turn::{Input, SYNC, Turn};
pub(crate) use nodes::Nodes;


