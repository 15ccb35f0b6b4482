//! The interface that readers implement, and a node at run time. The tools differ only in the events that they give
//! a `Node`.

mod acting;
mod design;
mod disk;
mod highlights;
mod interface;
mod io;
mod ledger;
mod no_clients;
mod node;
mod object;
mod policy;
mod printing;
mod program;
mod property;
mod roles;
mod states;
mod surroundings;
mod value;

pub use node::{Event, Node};
pub use surroundings::Surroundings;
pub use value::{Value, Payload};
pub use states::States;
pub use io::Output;
pub use disk::Change;
pub use interface::{Service, Actor, Context, Delay};
pub use no_clients::NoClients;
pub use property::Property;
pub use printing::{is_replaying, takes_print};
pub(crate) use design::{Design, EVERY_CALL, Condition, Goal, Menu};
pub(crate) use io::{Timer, Effect, TimerSetting};
pub(crate) use ledger::{Entry, Ledger};
pub(crate) use property::{Breach, Monitor};
pub(crate) use printing::{checked, replayed, silently};
pub(crate) use roles::{Roles, NODE};
pub(crate) use highlights::Collector;
pub(crate) use node::Make;
pub(crate) use object::{Typed, history};
pub(crate) use policy::Policy;
pub(crate) use acting::program_of;
pub(crate) use value::short;
pub(crate) use disk::Disk;
pub(crate) use states::Nodes;


