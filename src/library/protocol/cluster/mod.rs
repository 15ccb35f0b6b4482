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

pub(crate) use audit::{Auditor, Indexes, REPLACED};
pub use faults::FaultKind;
pub(crate) use faults::{Attack, Pace, Swarm, Theme, Timers, log_uniform, shuffled};
pub(crate) use logs::Logs;
pub use logs::{LogChange, LogEntry, logs_at};
pub(crate) use network::{Messages, variant_of};
pub(crate) use nodes::Nodes;
pub use outcome::{Asked, Outcome};
pub use recording::{Cause, Countdown, Moment, NodeView, Recording, Sent};
pub use request::Request;
pub use results::{Measured, ScenarioResults, Visibility, observed, overloaded_disk};
pub(crate) use run::{Ended, Plan, carry_out};
pub use scenario::{Conditions, Scenario};
pub(crate) use schedule::Schedule;
pub use setting::Setting;
pub use trace::{Arrow, During, LocalEvent, SpaceTime};
pub(crate) use trace::{arrow_label, brief};
pub(crate) use turn::{Input, SYNC, Turn};
pub use violation::Broken;
pub(crate) use violation::{FLOODS, NO_INVENTION, PANICS, RETURNS, caught, panicked};
pub(crate) use watched::{Debt, Seen, Watched};
pub(crate) use workload::{
    Asking, Calls, Clients, KEPT, Kinds, Load, Menu, is_read, kind_of, retention, varied,
};
pub use workload::{Facts, Misses, Spread, Workload, judge, measured_here, unordered};
