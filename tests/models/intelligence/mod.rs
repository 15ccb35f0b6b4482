//! Intelligence: detection, learning and chaos.

mod bandits;
mod chaos;
mod concurrency;
mod detection;
mod healing;
mod streaming;
