//! The tests of the kernel. Most of them drive an engine in their own process, and set its environment.

#[path = "../common/mod.rs"]
mod common;
mod seeds;
mod shown;
mod wire;

mod differential;
mod edited;
mod generated;
mod judge;
mod outlines;
mod prebuilt;
mod protocol;
mod sessions;
