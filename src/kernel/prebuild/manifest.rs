//! The manifest lists a library's files. It is written last, so a folder without one is not a complete library.

use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::error::{LibraryError, file_error};

pub(crate) const NAME: &str = "manifest.json";

/// What a library was built from, and every file it has.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Manifest {
    /// The folder's name: a hash of the compiler, the lock file, the profile and the sources.
    pub fingerprint: String,
    /// The compiler, as `rustc -vV` prints it.
    pub rustc: String,
    /// All files together, in bytes.
    pub bytes: u64,
    /// The files, sorted by name.
    pub files: Vec<Entry>,
    /// The wall-clock seconds that each crate took when it was last compiled here, in parallel with other crates.
    #[serde(default)]
    pub took: BTreeMap<String, f64>,
}

/// One file of a library.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Entry {
    /// Its name in the library's folder.
    pub name: String,
    /// Its length in bytes.
    pub bytes: u64,
    /// SHA-256 of its content, in hex.
    pub sha256: String,
}

impl Manifest {
    /// Whether both libraries have a file of this name, with the same content.
    pub(crate) fn has_same(&self, name: &str, other: &Self) -> bool {
        let hash =
            |of: &Self| of.files.iter().find(|it| it.name == name).map(|it| it.sha256.clone());
        hash(self).is_some() && hash(self) == hash(other)
    }

    /// Creates the manifest for the files `names` in `dir`. All of these files must be complete.
    pub(crate) fn of(
        dir: &Path,
        mut names: Vec<String>,
        fingerprint: &str,
        rustc: &str,
        took: BTreeMap<String, f64>,
    ) -> Result<Self, LibraryError> {
        names.sort();
        let mut files = Vec::with_capacity(names.len());
        for name in names {
            let (bytes, sha256) = digest(&dir.join(&name))?;
            files.push(Entry { name, bytes, sha256 });
        }
        let bytes = files.iter().map(|file| file.bytes).sum();
        let (fingerprint, rustc) = (fingerprint.to_owned(), rustc.to_owned());
        Ok(Self { fingerprint, rustc, bytes, files, took })
    }

    pub(crate) fn write(&self, dir: &Path) -> Result<(), LibraryError> {
        let path = dir.join(NAME);
        let text = serde_json::to_string_pretty(self).map_err(|error| LibraryError::File {
            action: "write",
            path: path.clone(),
            source: error.into(),
        })?;
        fs::write(&path, text + "\n").map_err(file_error("write", &path))
    }

    pub(crate) fn read(dir: &Path) -> Result<Self, LibraryError> {
        let path = dir.join(NAME);
        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == ErrorKind::NotFound => return Err(LibraryError::Missing),
            Err(error) => return Err(file_error("read", &path)(error)),
        };
        serde_json::from_str(&text).map_err(|_| damaged(dir, "its manifest cannot be read"))
    }

    /// Compares lengths only: cheap enough for every start of a kernel.
    pub(crate) fn check_lengths(&self, dir: &Path) -> Result<(), LibraryError> {
        for file in &self.files {
            let length = fs::metadata(dir.join(&file.name)).map(|data| data.len());
            if length.ok() != Some(file.bytes) {
                return Err(damaged(dir, &format!("{} is missing or truncated", file.name)));
            }
        }
        Ok(())
    }

    pub(crate) fn check_contents(&self, dir: &Path) -> Result<(), LibraryError> {
        for file in &self.files {
            let (_, sha256) = digest(&dir.join(&file.name))?;
            if sha256 != file.sha256 {
                return Err(damaged(dir, &format!("the content of {} has changed", file.name)));
            }
        }
        Ok(())
    }
}

fn digest(path: &Path) -> Result<(u64, String), LibraryError> {
    let mut file = fs::File::open(path).map_err(file_error("read", path))?;
    let mut buffer = vec![0; 1 << 16];
    let (mut hash, mut bytes) = (Sha256::new(), 0);
    loop {
        let count =
            std::io::Read::read(&mut file, &mut buffer).map_err(file_error("read", path))?;
        if count == 0 {
            return Ok((bytes, hex::encode(hash.finalize())));
        }
        hash.update(&buffer[..count]);
        bytes += count as u64;
    }
}

fn damaged(dir: &Path, what: &str) -> LibraryError {
    LibraryError::Damaged { dir: dir.to_owned(), what: what.to_owned() }
}
