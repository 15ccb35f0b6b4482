//! Notebooks as the commands need them: executed in a kernel, compared and written. The crate `pillars-lecture` reads them.

pub mod broken;
pub mod compare;
pub mod executed;
pub mod execution;
pub mod hiding;
pub mod outputs;
pub mod rustfmt;
pub mod seeds;
pub mod session;
pub mod share;
pub mod slides;
pub mod spoilers;
pub mod storage;
pub mod ties;
pub mod versions;
