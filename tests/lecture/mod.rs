//! Tests of `pillars-lecture`. They run no cell; `tests/clients/publishing` has those that need a kernel or a browser.

mod chapters;
mod course;
mod decks;
mod documents;
mod notation;
mod notes;
mod outdated;
mod pairs;
mod refusals;
mod renditions;
mod secrets;
mod support;
mod ties;
mod titles;
