//! A cell as JSON, and the hashes by which its versions are compared.

use std::collections::{BTreeMap, BTreeSet};

pub use pillars_lecture::align::{EARLIER, NEW_VERSION};
pub use pillars_lecture::cell::STATE;
use pillars_parse::utf8;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

pub fn id(cell: &Value) -> &str {
    cell["id"].as_str().unwrap_or_default()
}

pub fn source(cell: &Value) -> &str {
    cell["source"].as_str().unwrap_or_default()
}

pub fn by_id(cells: &[Value]) -> BTreeMap<&str, &Value> {
    cells.iter().map(|cell| (id(cell), cell)).collect()
}

pub fn has_state(cell: &Value) -> bool {
    cell["metadata"][STATE].as_object().is_some_and(|state| !state.is_empty())
}

/// An id that begins with `wanted` and is not taken yet. Jupyter allows 64 characters.
pub fn free_id(wanted: &str, taken: &mut BTreeSet<String>) -> String {
    let stem: String = wanted.chars().take(56).collect();
    let numbered = (2..).map(|number| format!("{stem}-{number}"));
    let mut candidates = [stem.clone()].into_iter().chain(numbered);
    candidates.find(|id| taken.insert(id.clone())).unwrap_or_default()
}

/// Gives each cell an id of its own. Before format 4.5, ids may be missing or repeated.
pub fn give_ids(cells: &mut [Value]) {
    let mut taken: BTreeSet<String> = cells.iter().map(|cell| id(cell).to_owned()).collect();
    let mut seen = BTreeSet::from([String::new()]);
    for (at, cell) in cells.iter_mut().enumerate() {
        if !seen.insert(id(cell).to_owned()) {
            cell["id"] = json!(free_id(&format!("cell-{}", at + 1), &mut taken));
        }
    }
}

/// The hash of all that a user writes in a cell. Editors change line ends and final spaces unasked.
pub fn text_hash(cell: &Value) -> String {
    let kind = cell["cell_type"].as_str().unwrap_or_default();
    let mut text = format!("{kind}\n{}", source(cell).replace("\r\n", "\n").trim_end());
    if cell["attachments"].as_object().is_some_and(|pictures| !pictures.is_empty()) {
        text += &canonical(&cell["attachments"]);
    }
    short_hash(text.as_bytes(), 12)
}

/// JSON in which the order of the fields does not matter.
pub fn canonical(value: &Value) -> String {
    let mut sorted = value.clone();
    sorted.sort_all_objects();
    sorted.to_string()
}

pub fn plain_text(text: &str) -> String {
    utf8::without_mark(text).replace("\r\n", "\n")
}

pub fn short_hash(bytes: &[u8], digits: usize) -> String {
    hex::encode(&Sha256::digest(bytes)[..digits / 2])
}
