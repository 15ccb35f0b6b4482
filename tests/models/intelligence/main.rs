//! Intelligence: detection, learning and chaos.

#[path = "../columns.rs"]
mod columns;
#[path = "../precision.rs"]
mod precision;
#[path = "../said.rs"]
mod said;

mod bandits;
mod chaos;
mod concurrency;
mod detection;
mod healing;
mod streaming;
