//! Whether a notebook's slides agree with it. The code that makes the slides decides, and needs no Python package.

use std::path::Path;
use std::process::Command;

use anyhow::{Result, anyhow};
use pillars_prebuild::source_root;

use crate::notebook::document::Document;
use crate::notebook::jupytext;
use crate::setup::{python, tools};

/// Tells what is wrong with the slides of the saved notebook, and returns the sentences that fail its check.
pub fn check(notebook: &Document) -> Vec<String> {
    if !has_slides(notebook) {
        return vec![];
    }

    let name = notebook.path.display();
    let (failures, remarks) = match python::find() {
        Ok(python) => findings(&python.program, &notebook.path)
            .unwrap_or_else(|error| (vec![format!("cannot check its slides: {error}")], vec![])),
        Err(error) => (vec![], vec![format!("its slides are not checked: {error}")]),
    };
    for sentence in failures.iter().chain(&remarks) {
        told!("{name}: {sentence}");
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

/// The failures and the remarks.
fn findings(python: &Path, notebook: &Path) -> Result<(Vec<String>, Vec<String>)> {
    // Isolated, Python imports nothing from the notebook's folder.
    const START: &str = "import runpy, sys; sys.path.insert(0, sys.argv.pop(1))
runpy.run_module('pillars_kernel.lectures.check', run_name='__main__')";
    let code = tools::python_code(&source_root()?);
    let output =
        Command::new(python).args(["-IB", "-c", START]).arg(code).arg(notebook).output()?;

    serde_json::from_slice(&output.stdout).map_err(|_| {
        let said = String::from_utf8_lossy(&output.stderr);
        anyhow!("{}", said.lines().last().unwrap_or("Python has given no answer"))
    })
}
