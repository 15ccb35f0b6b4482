//! What the metadata of an `execute_request` tell about the notebook. JupyterLab sends `cellId` and `deletedCells`; VS Code
//! sends only `cellId`, and batch clients send neither.

use crate::interpreter::CellId;
use crate::wire::Message;
use serde_json::Value;
use std::collections::BTreeSet;

/// The cell that a request comes from.
pub fn cell_id(request: &Message) -> Option<CellId> {
    request.metadata.get("cellId")?.as_str().filter(|id| !id.is_empty()).map(CellId::from)
}

/// The deleted cells that the latest request of the notebook has listed.
#[derive(Default)]
pub struct Deleted(BTreeSet<CellId>);

impl Deleted {
    /// The cells that have been deleted since that request. JupyterLab lists a cell with each request until one has been
    /// answered, even if the user has undone the deletion and the cell has run again meanwhile.
    pub fn news(&mut self, request: &Message) -> Vec<CellId> {
        let Some(Value::Array(listed)) = request.metadata.get("deletedCells") else {
            return vec![];
        };
        let listed = listed.iter().filter_map(Value::as_str).map(CellId::from).collect();
        let (known, own) = (std::mem::replace(&mut self.0, listed), cell_id(request));
        self.0.difference(&known).filter(|id| own.as_ref() != Some(id)).cloned().collect()
    }
}
