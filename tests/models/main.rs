//! Each model against theory, and the library's stores under its checkers.

mod columns;
mod precision;
mod said;
mod seeds;
mod units;

mod control;
mod intelligence;
mod request;
mod state;
mod stores;
mod truth;
mod work;
