//! The interface that readers implement, and a node at run time. The tools differ only in the events that they give
//! a `Node`.

mod acting;
mod design;
mod disk;
mod guarded;
mod highlights;
mod interface;
mod io;
mod ledger;
mod log;
mod no_clients;
mod node;
mod object;
mod policy;
mod program;
mod property;
mod roles;
mod states;
mod surroundings;
mod value;

pub(crate) use acting::program_of;
pub(crate) use design::{Condition, Design, EVERY_CALL, Goal, Menu};
pub use disk::Change;
pub(crate) use disk::Disk;
pub(crate) use guarded::{checked, replayed};
pub(crate) use highlights::Collector;
pub use interface::{Actor, Context, Delay, Service};
pub use io::Output;
pub(crate) use io::{Effect, Timer, TimerSetting};
pub(crate) use ledger::{Entry, Ledger};
pub use log::{Log, Prefix};
pub use no_clients::NoClients;
pub(crate) use node::Make;
pub use node::{Event, Node};
pub(crate) use object::{Typed, history};
pub(crate) use pillars_core::printing::silently;
pub(crate) use policy::Policy;
pub use property::Property;
pub(crate) use property::{Breach, Monitor};
pub(crate) use roles::{NODE, Roles};
pub(crate) use states::Nodes;
pub use states::States;
pub use surroundings::Surroundings;
pub(crate) use value::short;
pub use value::{Payload, Value};
