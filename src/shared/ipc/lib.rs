//! The protocol between the engine and the process that runs cells. Each request and each message is one line of JSON.
//! Requests go through a dedicated pipe. Messages go through standard output, so that they keep their order relative to
//! the text that a cell prints.
//!
//! Both sides use these types. Other code need not know the names of the JSON fields.

mod calls;
mod fields;
mod message;
mod originals;
mod replacement;
mod request;
mod surroundings;

pub use calls::{calls_in, location_of};
pub use message::{Fault, Media, Message, Outcome, Place, Progress};
pub use originals::Originals;
pub use replacement::Replacement;
pub use request::{Answer, Comm, Job, Request, Step};
pub use surroundings::Surroundings;

/// The prefix of every message. It contains the control characters "start of heading" and "start of text", so printed
/// text does not contain it by accident.
pub const MARK: &str = "\u{1}\u{2}pillars ";

/// A stack frame in a compiled cell: the path of the cell's dynamic library, and the offset in that library.
pub type Call = (String, usize);

/// The environment variable with which claims do not fail, but show their results as [`CLAIM`].
pub const ALL_CLAIMS: &str = "PILLARS_ALL_CLAIMS";

/// The media type of the result of a claim: its `sentence`, whether it `holds`, and what it has `found`.
pub const CLAIM: &str = "application/vnd.pillars.claim+json";

/// The environment variable that tells the process of the cells the path of the kernel's program.
pub const KERNEL: &str = "PILLARS_KERNEL_PROGRAM";

/// The argument with which the program that runs cells only turns one figure of plotters into the outputs of a chart.
pub const REDRAW: &str = "--redraw";
