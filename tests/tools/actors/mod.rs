//! Protocols that are written once as actors, and then simulated, fuzzed, model checked and replayed.

mod calls;
mod classics;
mod contention;
mod counterexamples;
mod eventual;
mod evidence;
mod failures;
mod further_promises;
mod goals;
mod interface;
mod protocols;
mod random;
mod replay;
mod search;
mod signs;
mod textbook;
mod theorems;
