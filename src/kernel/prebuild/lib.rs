//! The prebuilt library that cells link to.
//!
//! The crate `pillars-course` is compiled once from the checkout's sources, as a Rust dynamic library. It is installed
//! in its own folder with the metadata that rustc needs to read it. A cell compiled against that folder costs one run
//! of rustc, because nothing that it imports is compiled again. The folder is named after a fingerprint of everything
//! that the library depends on. A change to a source file, the lock file or the compiler therefore requires a new
//! library, and an old one is never used by mistake.

mod building;
mod cargo;
mod converter;
mod environment;
mod error;
mod fingerprint;
mod folder;
mod goal;
mod lock;
mod make;
mod manifest;
pub mod memory;
mod places;
mod polars;
mod progress;
mod runner;
mod system;
mod toolchain;
mod wrapper;

use std::path::{Path, PathBuf};

pub use building::{forget_builds, is_being_built};
pub use cargo::{forget_outer, reports_full_disk};
pub use converter::converter;
pub use environment::Environment;
pub use error::LibraryError;
pub use manifest::Manifest;
pub use places::{
    cache_dir, came_with_program, create_cache_dir, data_dir, shared_dirs, source_root,
};
pub use polars::Polars;
pub use progress::{Progress, Stage};
pub use system::System;
pub use toolchain::Toolchain;

use folder::Shelf;
use goal::{CRATE, Goal};
use make::{make, wanted};

/// Where libraries for cells are.
const SHELF: Shelf = Shelf("library");

/// A library that is ready: built from the sources as they are now, by the compiler that compiles cells.
#[derive(Debug, Clone)]
pub struct Library {
    dir: PathBuf,
    toolchain: Toolchain,
    manifest: Manifest,
}

impl Library {
    /// Finds the library that matches the current sources and compiler. This builds nothing and takes about 50 ms.
    ///
    /// # Errors
    /// [`LibraryError::Missing`] if the library has to be built first, [`LibraryError::Damaged`] if one of its files is
    /// missing or has the wrong length.
    pub fn locate() -> Result<Self, LibraryError> {
        Self::locate_for(Toolchain::find(&source_root()?)?)
    }

    /// Like [`Library::locate`], for a toolchain that has already been found.
    ///
    /// # Errors
    /// As [`Library::locate`].
    pub fn locate_for(toolchain: Toolchain) -> Result<Self, LibraryError> {
        let (root, goal) = (source_root()?, Goal::library(toolchain.system()));
        Self::open(&wanted(&root, &toolchain, &goal, &SOURCES)?, toolchain)
    }

    /// Finds the library that matches the current sources and compiler, and builds it if it is missing. The first build
    /// takes minutes, and a build after a change to only the course's own sources takes seconds. An interrupted build
    /// continues where it stopped. Of two concurrent builds, one waits for the other.
    ///
    /// # Errors
    /// [`LibraryError::Network`] and [`LibraryError::Cargo`] carry cargo's own last lines.
    pub fn build(report: &mut dyn FnMut(Progress)) -> Result<Self, LibraryError> {
        Self::build_for(Toolchain::find(&source_root()?)?, report)
    }

    /// Like [`Library::build`], for a toolchain that has already been found.
    ///
    /// # Errors
    /// As [`Library::build`].
    pub fn build_for(
        toolchain: Toolchain,
        report: &mut dyn FnMut(Progress),
    ) -> Result<Self, LibraryError> {
        if let Ok(ready) = Self::locate_for(toolchain.clone()) {
            return Ok(ready);
        }
        let _announcement = building::announce();
        let runner = |dir: &Path| runner::make(dir, &toolchain);
        let goal = Goal::library(toolchain.system());
        let made = make(&SHELF, &goal, &SOURCES, &toolchain, &runner, report)?;
        Self::open(&made, toolchain)
    }

    /// The folder with everything a cell needs, and nothing else.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// The dynamic library itself.
    pub fn file(&self) -> PathBuf {
        self.dir.join(self.toolchain.system().library_name(CRATE))
    }

    /// The program that runs cells.
    pub fn runner(&self) -> PathBuf {
        self.dir.join(runner::NAME)
    }

    /// The folder of the standard library that the library and the cells share.
    pub fn std_dir(&self) -> &Path {
        &self.toolchain.std_dir
    }

    /// The toolchain that built the library. No other compiler version can read the library's metadata.
    pub fn toolchain(&self) -> &Toolchain {
        &self.toolchain
    }

    /// What the library was built from and which files it has.
    pub fn manifest(&self) -> &Manifest {
        &self.manifest
    }

    /// The rustc flags with which `extern crate pillars;` finds the library, at compile time and at run time. Each
    /// element is one argument, and contains no spaces unless a path does.
    pub fn rustc_flags(&self) -> Vec<String> {
        let mut flags = vec![
            format!("-Ldependency={}", self.dir.display()),
            format!("--extern={CRATE}={}", self.file().display()),
            "-Cprefer-dynamic".to_owned(),
        ];
        flags.extend(self.toolchain.system().search_flags(&[self.dir(), self.std_dir()]));
        flags
    }

    /// Checks the hash of every file of the library against the manifest, for `pillars doctor`. This takes 0.1 s.
    ///
    /// # Errors
    /// [`LibraryError::Damaged`] with the first file that differs.
    pub fn verify(&self) -> Result<(), LibraryError> {
        self.manifest.check_contents(&self.dir)
    }

    fn open(fingerprint: &str, toolchain: Toolchain) -> Result<Self, LibraryError> {
        let (dir, manifest) = SHELF.open(fingerprint)?;
        Ok(Self { dir, toolchain, manifest })
    }
}

/// The packages that `pillars-models` consists of, each with its folder in `src/library`.
pub const MODELS: [(&str, &str); 9] = [
    ("pillars-control", "models/control"),
    ("pillars-core", "core"),
    ("pillars-history", "history"),
    ("pillars-intelligence", "models/intelligence"),
    ("pillars-protocol", "protocol"),
    ("pillars-state", "models/state"),
    ("pillars-stores", "stores"),
    ("pillars-truth", "models/truth"),
    ("pillars-work", "models/work"),
];

/// The folders that the library is made of.
const SOURCES: [&str; 10] = [
    "src/library/charts",
    "src/library/core",
    "src/library/data",
    "src/library/history",
    "src/library/models",
    "src/library/pillars",
    "src/library/protocol",
    "src/library/stores",
    "src/shared/ipc",
    "src/shared/unix",
];
