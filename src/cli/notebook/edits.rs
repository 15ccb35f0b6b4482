//! The edits that a notebook proposes to its reader, as in "Break it". A cell lists them in its metadata:
//!
//! ```json
//! "pillars": { "edits": [{ "cell": "voter", "old": "cx.sync();", "new": "", "runs": ["checked"] }] }
//! ```

use anyhow::{Context as _, Result, anyhow, ensure};
use serde_json::Value;

use crate::notebook::document::{Document, cell_name};

/// A change of one cell. Cells are given by their indexes.
pub struct Edit {
    /// The cell that is changed.
    pub cell: usize,
    /// The whole code of that cell afterwards.
    pub source: String,
    /// The cells that the reader runs then.
    pub runs: Vec<usize>,
    /// The edit as the metadata has it.
    pub stated: Value,
}

impl Edit {
    /// Whether it replaces a board by a run, which the book shows where the board cannot play.
    pub fn is_record(&self) -> bool {
        self.stated["record"] == true
    }
}

/// All edits of a notebook, in the order of the cells that propose them.
pub fn of(document: &Document) -> Result<Vec<Edit>> {
    let mut edits = vec![];
    for (at, cell) in document.cells().iter().enumerate() {
        let listed = &cell["metadata"]["pillars"]["edits"];
        let place =
            || format!("{}: {} has a bad edit", document.path.display(), cell_name(at, cell));
        ensure!(listed.is_null() || listed.is_array(), "{}: `edits` must be a list", place());
        for stated in listed.as_array().into_iter().flatten() {
            edits.push(read(document.cells(), stated).with_context(place)?);
        }
    }
    Ok(edits)
}

fn read(cells: &[Value], stated: &Value) -> Result<Edit> {
    let code_cell = |id: &Value| {
        let is_it =
            |cell: &Value| id.is_string() && cell["id"] == *id && cell["cell_type"] == "code";
        cells.iter().position(is_it).ok_or_else(|| anyhow!("no code cell has the id {id}"))
    };
    let text =
        |name: &str| stated[name].as_str().ok_or_else(|| anyhow!("it needs the text `{name}`"));
    let (cell, old) = (code_cell(&stated["cell"])?, text("old")?);
    let source = cells[cell]["source"].as_str().unwrap_or_default();
    let count = source.matches(old).count();
    ensure!(
        count == 1,
        "{old:?} occurs {count} times in {}; quote what occurs once",
        stated["cell"]
    );
    let runs = &stated["runs"];
    ensure!(runs.is_null() || runs.is_array(), "`runs` must be a list of ids");
    let runs = runs.as_array().into_iter().flatten().map(code_cell).collect::<Result<_>>()?;
    Ok(Edit { cell, source: source.replace(old, text("new")?), runs, stated: stated.clone() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn an_edit_names_one_place() {
        let cells = [json!({ "cell_type": "code", "id": "a", "source": "x + x - y" })];
        let edit =
            |stated: Value| read(&cells, &stated).map(|it| it.source).map_err(|it| it.to_string());
        assert_eq!(edit(json!({ "cell": "a", "old": " - y", "new": "" })).unwrap(), "x + x");
        for (stated, told) in [
            (json!({ "cell": "a", "old": "x", "new": "" }), "occurs 2 times"),
            (json!({ "cell": "b", "old": "y", "new": "" }), "no code cell has the id \"b\""),
            (json!({ "cell": "a", "old": "y" }), "needs the text `new`"),
            (json!({ "cell": "a", "old": "y", "new": "", "runs": "a" }), "must be a list"),
        ] {
            assert!(edit(stated).unwrap_err().contains(told), "{told}");
        }
    }
}
