//! Error messages about the library for cells.

use std::io;
use std::path::{Path, PathBuf};

/// Why there is no library. Each message says what is wrong and how to correct it.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum LibraryError {
    /// The checkout from which the library is built has been moved or removed.
    #[error(
        "the sources of Pillars are not in {0}: move the checkout back there, or set PILLARS_SOURCE to its new folder"
    )]
    NoSources(PathBuf),
    /// The environment names neither a data folder nor a home folder.
    #[error(
        "no folder for the library for cells is known: set HOME, or set PILLARS_HOME to a writable folder"
    )]
    NoHome,
    /// `PILLARS_HOME` is relative. Each kernel starts in its notebook's folder, so each would resolve it differently.
    #[error(
        "PILLARS_HOME is {0}, a relative path, which means another folder for each notebook: set it to an absolute path"
    )]
    RelativeHome(PathBuf),
    /// The compiler cannot be started or fails.
    #[error(
        "no working Rust compiler: {0}; install the toolchain with rustup (https://rustup.rs) and make sure that `rustc` is on PATH"
    )]
    NoToolchain(String),
    /// The compiler is not one with which the kernel has been tested.
    #[error(
        "{rustc} is Rust {found}, but Pillars needs Rust {pinned}: install that version with rustup (https://rustup.rs) or your package manager and put it first on PATH, or set PILLARS_ANY_RUST=1 to try this one",
        pinned = crate::Toolchain::pinned()
    )]
    OtherRust { found: String, rustc: PathBuf },
    /// Something is not built yet, and cargo, which builds it, cannot be started.
    #[error(
        "a library that cells need is not built yet, and `cargo`, which builds it, cannot be started ({0}): install Rust with rustup (https://rustup.rs) and run `pillars install` in a new terminal"
    )]
    NoCargo(io::Error),
    /// No library matches the sources and the compiler.
    #[error(
        "the library for cells is not built yet for these sources and this compiler: run `pillars install`"
    )]
    Missing,
    /// A file of the library is missing or has changed.
    #[error(
        "the library for cells in {dir} is damaged ({what}): run `pillars install` to build it again"
    )]
    Damaged { dir: PathBuf, what: String },
    /// Crates are missing and cannot be downloaded.
    #[error(
        "crates of the library for cells cannot be downloaded: check the network connection and run `pillars install` again\ncargo said: {0}"
    )]
    Network(String),
    /// Cargo could not write to its target folder.
    #[error(
        "the disk with {0} is full: free a few gigabytes there, then run the cell or `pillars install` again to continue the build"
    )]
    DiskFull(PathBuf),
    /// Cargo failed.
    #[error(
        "cargo could not build the library for cells: correct what it reports and run `pillars install` again\ncargo said: {0}"
    )]
    Cargo(String),
    /// The program that runs cells could not be linked to the library.
    #[error(
        "the program that runs cells could not be linked: make sure that a C compiler (`cc`) is installed, and run `pillars install` again\nrustc said: {0}"
    )]
    Runner(String),
    /// The sources were edited during the build, so its result matches neither version.
    #[error(
        "the sources of the library for cells changed during the build: run `pillars install` again"
    )]
    Changed,
    /// A file or folder could not be read or written.
    #[error("cannot {action} {path}: {source}{}", hint(.source))]
    File { action: &'static str, path: PathBuf, source: io::Error },
}

/// For `map_err`: adds the action that failed, and the path.
pub fn file_error(action: &'static str, path: &Path) -> impl FnOnce(io::Error) -> LibraryError {
    move |source| LibraryError::File { action, path: path.to_owned(), source }
}

fn hint(error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => {
            "; free some disk space (the libraries for cells take about 700 MB), then run `pillars install` again"
        }
        io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => {
            "; make it writable, or set PILLARS_HOME to a writable folder"
        }
        _ => "",
    }
}
