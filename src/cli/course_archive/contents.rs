//! The files that have been read so far. Each file passes the same checks here, wherever it comes from.

use std::collections::BTreeMap;
use std::io::Read;

use anyhow::{Result, anyhow, bail, ensure};

use pillars_lecture::course::why_invalid;

use super::edition::Edition;

pub const ASK_AGAIN: &str = "ask your lecturer for the course.zip that Pillars makes";
pub const DOWNLOAD_AGAIN: &str = "download the archive again";

/// The sizes are in bytes.
#[derive(Clone, Copy)]
pub struct Limits {
    pub files: usize,
    pub packed: u64,
    pub unpacked: u64,
}

pub struct Contents {
    pub limits: Limits,
    pub edition: Edition,
    files: BTreeMap<String, Vec<u8>>,
    size: u64,
    /// Each file and each folder as it was first spelt, by its path in lower case.
    spellings: BTreeMap<String, String>,
}

impl Contents {
    pub fn new(limits: Limits) -> Self {
        Self {
            limits,
            edition: Edition::default(),
            files: BTreeMap::new(),
            size: 0,
            spellings: BTreeMap::new(),
        }
    }

    /// Reads a file, but stops at the limit, whatever size the archive has announced.
    pub fn add(&mut self, path: &str, reader: impl Read) -> Result<()> {
        check_path(path)?;
        self.check_count(self.files.len() + 1)?;
        self.reserve(path)?;

        let room = self.limits.unpacked - self.size;
        let mut content = vec![];
        let size =
            reader.take(room + 1).read_to_end(&mut content).map_err(|error| {
                anyhow!("its file {path:?} is damaged ({error}); {DOWNLOAD_AGAIN}")
            })? as u64;
        ensure!(
            size <= room,
            "its files have more than {} MB together, which is the limit; ask your lecturer to hand out large data separately",
            self.limits.unpacked / 1_000_000
        );

        self.size += size;
        self.files.insert(path.to_owned(), content);
        Ok(())
    }

    pub fn check_count(&self, count: usize) -> Result<()> {
        ensure!(
            count <= self.limits.files,
            "it has more than {} files, which is the limit; ask your lecturer to hand out large data separately",
            self.limits.files
        );
        Ok(())
    }

    /// Refuses a path that macOS or Windows would take for an earlier one, or that is both a file and a folder.
    fn reserve(&mut self, path: &str) -> Result<()> {
        let folders = path.match_indices('/').map(|(at, _)| &path[..at]);
        for part in folders.chain([path]) {
            let Some(earlier) = self.spellings.insert(part.to_lowercase(), part.to_owned()) else {
                continue;
            };
            let is_same_folder = earlier == part && part != path && !self.files.contains_key(part);
            ensure!(
                is_same_folder,
                "its names {earlier:?} and {path:?} collide; ask your lecturer to rename one of them"
            );
        }
        Ok(())
    }

    pub fn get(&self, path: &str) -> Option<&[u8]> {
        self.files.get(path).map(Vec::as_slice)
    }

    pub fn into_files(self) -> BTreeMap<String, Vec<u8>> {
        self.files
    }
}

/// Refuses a path that could lead out of the copy, or change how git, Jupyter or Pillars treat the copy.
pub fn check_path(path: &str) -> Result<()> {
    let Some(fault) = why_invalid(path) else { return Ok(()) };
    let shown: String = path.chars().take(100).collect();
    bail!("its path {shown:?} {fault}; {ASK_AGAIN}")
}
