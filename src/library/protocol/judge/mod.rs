//! The five labs: the objects that clients see, and a judge that looks at a solution only from
//! outside. Cells use it through `pillars::labs`.
//!
//! A *run* is one simulation with its faults and calls. A *trial* draws many runs of one kind, and a
//! *stage* passes if all runs of its trials do.

mod budget;
mod calls;
mod examined;
mod faults;
mod groups;
mod independence;
mod objects;
mod run;
mod solution;
mod stage;
mod stages;
mod trials;
mod usage;

pub use budget::Figure;
pub use groups::{GROUPS, Groups, SHARDS, first_owner, shard_of};
pub use objects::{ShardCall, ShardSpec, StoreCall, StoreSpec};
pub use run::{Examination, Failure};
pub use solution::{Running, Solution};
pub use stage::{Heading, Judged};
