//! A compiled set of crates, and the file that records it.

use crate::sources::{self, Stamp};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The start of the name of each set.
pub const SET_PREFIX: &str = "deps_";

/// A crate that cells can import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Import {
    /// The crate's name.
    pub name: String,
    /// Its metadata or library.
    pub file: PathBuf,
}

/// A compiled set of crates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Set {
    /// The name of the crate that depends on all others. It contains a hash of all inputs of the build.
    pub name: String,
    /// The folder with all files that the set needs.
    pub folder: PathBuf,
    /// The library to load.
    pub library: PathBuf,
    /// The crates that cells can name, and an [alias](crate::aliases) for each crate of the set.
    pub imports: Vec<Import>,
    /// The versions that cargo chose, by the name under which a crate was added.
    pub versions: BTreeMap<String, String>,
    /// A hash of the sources of each crate that is a folder on this machine.
    pub local: BTreeMap<PathBuf, String>,
    /// For each added crate that is such a folder, its source files and those of its local dependencies.
    pub(crate) stamps: BTreeMap<String, Vec<Stamp>>,
    /// A hash of each shared C library that was built with the set, or lies in a local crate.
    pub(crate) shared: BTreeMap<PathBuf, String>,
    /// The name of the set's lock file.
    #[serde(default)]
    pub lock: String,
}

impl Set {
    /// Reads a set from its record. Returns `None` if its files are missing or its local sources have changed.
    pub fn read(record: &Path) -> Option<Self> {
        let set: Self = serde_json::from_slice(&fs::read(record).ok()?).ok()?;
        let are_there = set.library.is_file() && set.imports.iter().all(|it| it.file.is_file());
        let are_same = set.shared.iter().all(|(file, hash)| sources::hash_of_file(file) == *hash);
        (are_there && are_same && set.is_current()).then_some(set)
    }

    /// Whether the sources of the user's own crates are unchanged since they were compiled.
    pub fn is_current(&self) -> bool {
        self.local.iter().all(|(folder, hash)| sources::hash(folder) == *hash)
    }

    /// A hash of the user's own crates, without the names of their folders, which differ between machines.
    pub fn sources(&self) -> String {
        match self.local.is_empty() {
            true => String::new(),
            false => {
                let mut all: Vec<&str> = self.local.values().map(String::as_str).collect();
                all.sort_unstable();
                hex::encode(&Sha256::digest(all.concat())[..6])
            }
        }
    }

    /// The message that reports the `added` crates, and any crates of the set `before` that had to be recompiled.
    pub fn told(&self, added: &[String], before: Option<&Self>) -> String {
        let line = |name: &String| {
            let version = self.versions.get(name).map(|version| format!(" {version}"));
            format!("{name}{} is ready", version.unwrap_or_default())
        };
        let mut lines: Vec<String> = added.iter().map(line).collect();
        // Cargo's file names contain a hash, so a new name means that the crate was recompiled.
        let is_renewed = |old: &&Import| {
            let mut same = self.imports.iter().filter(|new| new.name == old.name);
            same.any(|new| new.file.file_name() != old.file.file_name())
        };
        let earlier = before.into_iter().flat_map(|set| &set.imports).filter(is_renewed);
        let is_added = |name: &str| added.iter().any(|other| other.replace('-', "_") == name);
        let renewed = earlier.map(|import| &import.name).filter(|name| !is_added(name));
        lines.extend(renewed.map(|name| {
            format!("{name} was compiled again, because these crates need more of its features; its statics are reset")
        }));
        let loaded = before.into_iter().flat_map(|set| &set.shared);
        for (file, _) in
            loaded.filter(|(file, old)| self.shared.get(*file).is_some_and(|new| new != *old))
        {
            lines.push(format!(
                "{} has changed, but a C library that has been loaded stays in use until you restart the kernel",
                file.file_name().unwrap_or_default().display()
            ));
        }
        lines.join("\n")
    }
}
