//! The library as cells use it: models together with their charts and tables.

#[path = "../models/precision.rs"]
mod precision;
#[path = "../models/said.rs"]
mod said;

mod builtin_stores;
mod calibration;
mod cap;
mod cluster;
mod doubts;
mod experiment_measures;
mod failed_requests;
mod figures;
mod host;
mod live;
mod load;
mod loaded;
mod measures;
mod outage;
mod processes;
mod quoted;
mod silent_numbers;
mod textbook;
mod throughput;
mod zero_values;
