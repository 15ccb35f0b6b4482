//! The course's notebooks, and the commands that run notebooks.

#[path = "../common/mod.rs"]
mod common;

mod chapters;
mod commands;
mod copies;
mod planted;
mod runs;

/// Whether a cell has one of the tags.
fn has_tag(cell: &serde_json::Value, tags: &[&str]) -> bool {
    cell["metadata"]["tags"]
        .as_array()
        .into_iter()
        .flatten()
        .any(|it| tags.iter().any(|tag| it == tag))
}
