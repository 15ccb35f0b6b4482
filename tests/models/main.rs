//! The tests of the tools, which use several pillars. Each pillar has a test program of its own in its folder.

mod precision;
mod said;
mod seeds;
mod units;

mod calibration;
mod doubts;
mod tools;
