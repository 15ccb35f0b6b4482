//! Notebooks that another program, such as nbconvert, has executed for `pillars check --executed`.

use std::path::{Path, PathBuf};

use anyhow::{Result, bail};
use pillars_lecture::document::{Document, cell_name, has_tag};
use pillars_prebuild::{Environment, Toolchain, source_root};
use serde_json::Value;

use crate::notebook::execution::{Outcome, notebooks, report};

/// The executed copy in `folder` of each notebook in `paths`, under the notebook's own path.
pub fn copies(paths: &[PathBuf], folder: &Path) -> Result<Vec<Document>> {
    let root = source_root()?;
    let environment = Environment::of(&root, &Toolchain::find(&root)?)?;
    let mut copies = vec![];
    for path in paths {
        for (notebook, name) in notebooks(path)? {
            let mut copy = Document::open(&folder.join(name))?;
            refuse_unless_run(&copy, &Document::open(&notebook)?)?;
            copy.set_environment(&environment);
            copy.path = notebook;
            copies.push(copy);
        }
    }
    Ok(copies)
}

/// A comparison with anything but a run of the same cells would check nothing.
fn refuse_unless_run(copy: &Document, kept: &Document) -> Result<()> {
    let (name, original) = (copy.path.display(), kept.path.display());
    let cure = "make it with `jupyter nbconvert --execute --to notebook --output-dir DIR`";
    if copy.path.canonicalize()? == kept.path.canonicalize()? {
        bail!("{name} is the notebook itself, and not an executed copy: {cure}");
    }
    let sources = copy.cells().iter().map(|cell| &cell["source"]);
    if !sources.eq(kept.cells().iter().map(|cell| &cell["source"])) {
        bail!("{name} has other cells than {original}: {cure}");
    }
    // Jupyter's tools record when they ran a cell. `pillars accept` does not, so a mere copy has no such record.
    let has_times = |cell: &Value| {
        let mut keys =
            cell["metadata"]["execution"].as_object().into_iter().flat_map(|it| it.keys());
        keys.any(|key| !key.starts_with("pillars."))
    };
    let is_left_out = |cell: &Value| must_run(cell) && !has_times(cell);
    if let Some(index) = copy.cells().iter().position(is_left_out) {
        bail!(
            "{name} has no record of a run of {}: {cure}",
            cell_name(index, &copy.cells()[index])
        );
    }
    Ok(())
}

fn must_run(cell: &Value) -> bool {
    let is_empty = cell["source"].as_str().unwrap_or_default().trim().is_empty();
    cell["cell_type"] == "code" && !is_empty && !has_tag(cell, "skip-execution")
}

/// Reports the first cell that failed without the tag `raises-exception`.
pub fn outcome(copy: &Document) -> Outcome {
    for (index, cell) in copy.cells().iter().enumerate() {
        let mut outputs = cell["outputs"].as_array().into_iter().flatten();
        if let Some(error) = outputs.find(|output| output["output_type"] == "error")
            && must_run(cell)
            && !has_tag(cell, "raises-exception")
        {
            report(&copy.path.display().to_string(), index, cell, error);
            return Outcome::Failed(Some(index));
        }
    }
    Outcome::Fine
}
