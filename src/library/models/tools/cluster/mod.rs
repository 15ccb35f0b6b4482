//! Simulates a cluster: nodes that are state machines, a network that delays, loses and
//! duplicates messages, faults on a schedule, and clients that record the history of their
//! operations.
//!
//! Time is virtual and in milliseconds. A run depends only on the scenario, its seed and the number
//! of the run.

mod adversary;
mod archive;
mod audit;
mod auditor;
mod bottleneck;
mod brief;
mod broken;
mod clients;
mod counter_misses;
mod demand;
mod event;
mod facts;
mod fates;
mod faults;
mod inbox;
mod kept;
mod kinds;
mod logs;
mod losses;
mod machine;
mod messages;
mod misses;
mod nodes;
mod outcome;
mod pace;
mod packed_reads;
mod protocol;
mod recorder;
mod recording;
mod redrawn;
mod registers;
mod request;
mod results;
mod run;
mod saboteur;
mod scenario;
mod scenes;
mod schedule;
mod script;
mod serving;
mod set_misses;
mod set_order;
mod setting;
mod spacetime;
mod spread;
mod striking;
mod swarm;
mod tested;
mod tracer;
mod turn;
mod unpacking;
mod unused;
mod visibility;
mod watched;
mod workload;

#[doc(hidden)]
pub use bottleneck::overloaded_disk;
pub use broken::Broken;
pub use facts::Facts;
#[doc(hidden)]
pub use fates::observed;
pub use faults::FaultKind;
pub use logs::{LogChange, LogEntry, logs_at};
#[doc(hidden)]
pub use misses::Misses;
pub use outcome::{Asked, Outcome};
pub use recording::{Cause, Countdown, Moment, NodeView, Recording, Sent};
pub use request::Request;
pub use results::{Measured, ScenarioResults};
pub use scenario::Scenario;
pub(crate) use schedule::Schedule;
pub use setting::Setting;
pub use spacetime::{Arrow, During, LocalEvent, SpaceTime};
#[doc(hidden)]
pub use tested::Conditions;
pub use workload::Workload;
#[doc(hidden)]
pub use {spread::Spread, visibility::Visibility};

pub(crate) use audit::{Indexes, REPLACED};
pub(crate) use auditor::Auditor;
pub(crate) use brief::{arrow_label, brief};
#[doc(hidden)]
pub use broken::note_place_of_panic;
pub(crate) use broken::{FLOODS, NO_INVENTION, PANICS, RETURNS, caught, panicked};
pub(crate) use clients::{Asking, Calls, Clients, Load};
pub(crate) use faults::Attack;
pub(crate) use kept::{KEPT, retention};
pub(crate) use kinds::{Kinds, Menu, is_read, kind_of, varied};
pub(crate) use logs::Logs;
pub(crate) use messages::{Messages, variant_of};
pub(crate) use nodes::{Nodes};
pub(crate) use turn::{Input, SYNC, Turn};
pub(crate) use pace::{Pace, Timers};
pub(crate) use protocol::Protocol;
#[doc(hidden)]
pub use registers::unordered;
pub(crate) use run::{Ended, Plan, carry_out};
pub(crate) use swarm::{Swarm, Theme, log_uniform, shuffled};
pub(crate) use watched::{Debt, Seen, Watched};
#[doc(hidden)]
pub use workload::{judge, measured_here};
