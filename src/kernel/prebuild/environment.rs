//! The versions on which a notebook's outputs depend, besides the notebook's own source.

use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::error::{LibraryError, file_error};
use crate::toolchain::Toolchain;

/// Hex digits kept of the hash.
const DIGITS: usize = 16;

/// The package that cells import.
const PACKAGE: &str = "pillars-course";

/// The versions of the compiler, the library and its crates with which cells ran. It is stored in a
/// notebook's metadata.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Environment {
    /// The compiler's release, such as `1.100.1`.
    pub rustc: String,
    /// The version of the library for cells.
    pub library: String,
    /// A hash of the names and versions of all crates that the library depends on, from the lock file.
    pub crates: String,
}

impl Environment {
    /// The environment of the checkout at `root` with this compiler.
    ///
    /// # Errors
    /// If there is no lock file, or it does not list the library.
    pub fn of(root: &Path, toolchain: &Toolchain) -> Result<Self, LibraryError> {
        let path = root.join("Cargo.lock");
        let text = fs::read_to_string(&path).map_err(file_error("read", &path))?;
        let (library, crates) = crate::lock::crates_of(&text, PACKAGE)
            .ok_or_else(|| LibraryError::NoSources(root.to_owned()))?;
        // How the library is divided into packages has no effect on outputs.
        let is_foreign = |line: &&str| !line.starts_with("pillars-");
        let crates: String = crates.split_inclusive('\n').filter(is_foreign).collect();
        let crates = hex::encode(Sha256::digest(crates))[..DIGITS].to_owned();
        let release = toolchain.version.lines().find_map(|line| line.strip_prefix("release: "));
        Ok(Self { rustc: release.unwrap_or_default().to_owned(), library, crates })
    }
}
