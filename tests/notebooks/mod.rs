//! The course's notebooks, and the commands that run notebooks.

mod chapters;
mod commands;
mod copies;
mod edits;
mod figures;
mod headline;
mod outline;
mod planted;
mod players;
mod questions;
mod results;
mod runs;
mod shared;
mod syllabus;
mod topics;
mod worked;

fn root() -> &'static std::path::Path {
    std::path::Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn source(cell: &serde_json::Value) -> String {
    cell["source"].as_array().unwrap().iter().map(|line| line.as_str().unwrap()).collect()
}

/// Whether a cell has one of the tags.
fn has_tag(cell: &serde_json::Value, tags: &[&str]) -> bool {
    cell["metadata"]["tags"]
        .as_array()
        .into_iter()
        .flatten()
        .any(|it| tags.iter().any(|tag| it == tag))
}
