//! What an update does with each file. Making a plan writes nothing, so a plan is also the preview.

use std::collections::{BTreeMap, BTreeSet};

use super::finding::Finding;
use super::fingerprint::Version;
use super::{bases, record};

pub struct Change {
    /// What is at the path now.
    pub old: Option<Vec<u8>>,
    pub new: Vec<u8>,
    /// The path of the file from which `new` is made, unless it is added.
    pub from: Option<String>,
    /// The fingerprints of `new`, with which an undo tells later edits from the update's.
    pub version: Version,
}

/// All maps are by the paths in the copy.
#[derive(Default)]
pub struct Plan {
    pub changes: BTreeMap<String, Change>,
    /// The files that move to another path, and that no other file replaces.
    pub vacated: BTreeMap<String, Vec<u8>>,
    /// The paths at which the offered files are, or would be.
    pub places: BTreeSet<String>,
    /// The newer versions of files that the user should compare with their own.
    pub second_versions: BTreeMap<String, Vec<u8>>,
    pub findings: BTreeMap<String, Vec<Finding>>,
    /// Files that cannot be updated, each with the reason.
    pub skipped: BTreeMap<String, String>,
}

impl Plan {
    /// The changes that the user can see.
    pub fn visible(&self) -> impl Iterator<Item = (&String, &Change)> {
        self.changes.iter().filter(|(path, _)| *path != record::FILE && !is_base(path))
    }

    pub fn is_empty(&self) -> bool {
        self.visible().next().is_none() && self.findings.is_empty()
    }

    /// The changes in the order in which they are safe to make. A stamp needs its base, and the record says that the other
    /// files are merged.
    pub fn in_order(&self) -> Vec<(&String, &Change)> {
        let mut changes = Vec::from_iter(&self.changes);
        changes.sort_by_key(|(path, _)| (*path == record::FILE, !is_base(path)));
        changes
    }
}

fn is_base(path: &str) -> bool {
    path.split('/').next() == Some(bases::FOLDER)
}
