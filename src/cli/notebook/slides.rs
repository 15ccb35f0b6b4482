//! Whether a notebook's slides agree with it. The code that makes the slides decides.

use crate::notebook::document::Document;
use crate::notebook::{jupytext, lectures};

/// Tells what is wrong with the slides of the saved notebook, and returns the sentences that fail its check.
pub fn check(notebook: &Document) -> Vec<String> {
    if !has_slides(notebook) {
        return vec![];
    }

    let (failures, remarks): (Vec<String>, Vec<String>) =
        lectures::ask("check", &[notebook.path.as_os_str()], &[])
            .unwrap_or_else(|error| (vec![format!("cannot check its slides: {error}")], vec![]));

    let name = notebook.path.display();
    for sentence in &failures {
        told!("{name}: {sentence}");
    }
    for sentence in &remarks {
        told!("{name}: warning: {sentence}");
    }
    failures
}

fn has_slides(notebook: &Document) -> bool {
    let path = &notebook.path;
    let file = path.with_file_name("slides").join(path.file_name().unwrap_or_default());
    let mut cells = notebook.cells().iter();
    !jupytext::is_text(path)
        && (notebook.names_deck()
            || file.with_extension("md").is_file()
            || cells.any(|cell| !cell["metadata"]["pillars"]["slides"].is_null()))
}
