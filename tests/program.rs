//! The tests that start the program `pillars`, or read the repository.

mod common;

mod cli;
mod clients;
mod daily;
mod labs;
mod lecture;
mod notebooks;
mod platforms;
mod release;
mod tidy;
