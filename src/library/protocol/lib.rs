//! The tools for protocols. Each folder uses only those above it in this table.
//!
//! | folder | job |
//! |---|---|
//! | `cluster` | a simulated cluster with its scenario, faults, network and clients |
//! | `guarantees` | what a protocol guarantees and assumes |
//! | `actor` | the interface that readers implement, and a node at run time |
//! | `replay` | runs without time, in which a schedule, a reader or chance chooses each step |
//! | `simulate` | runs actors on the simulated cluster |
//! | `check` | the model checkers |
//! | `fuzz` | the fuzzer |
//! | `system` | `System`, which offers all of these |
//! | `judge` | the judge of the labs |

mod actor;
mod check;
mod cluster;
pub mod encoding;
mod fuzz;
mod guarantees;
pub mod judge;
mod replay;
mod simulate;
mod system;
pub mod tools;
