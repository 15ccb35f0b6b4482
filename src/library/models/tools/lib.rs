//! The tools for protocols: simulator, history checkers, fuzzer, model checker and judge.
//! Cells know this crate as `pillars::tools`.

pub mod actor;
pub mod cluster;
pub mod consistency;
pub mod encoding;
pub mod fuzz;
pub mod isolation;
pub mod labs;
pub mod model_check;
pub mod verdict;
