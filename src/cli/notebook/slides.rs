//! Tells whether a notebook's slides, and the saved outputs of its edits, agree with it.

use pillars_lecture::document::Document;
use pillars_lecture::{Lecture, deck, edits, text};

/// Tells what is wrong with the slides of the saved notebook, and returns the sentences that fail its check.
pub fn check(notebook: &Document) -> Vec<String> {
    if text::is_text(&notebook.path) {
        return vec![];
    }
    let (lecture, name) = (Lecture::of(notebook), notebook.path.display());
    let deck::Findings { mut failures, remarks } = deck::check(&lecture);
    if let Some(file) = edits::Saved::of(&lecture).changed_input {
        failures.insert(
            0,
            format!(
                "{file} has changed since the outputs of the edits were saved; run `pillars accept`"
            ),
        );
    }

    for sentence in &failures {
        told!("{name}: {sentence}");
    }
    for sentence in &remarks {
        told!("{name}: warning: {sentence}");
    }
    failures
}
