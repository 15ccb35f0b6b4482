//! The prebuilt library that cells link to.
//!
//! The crate `pillars-course` is compiled once from the checkout's sources, as a Rust dynamic library. It is installed
//! in its own folder with the metadata that rustc needs to read it. A cell compiled against that folder costs one run
//! of rustc, because nothing that it imports is compiled again. The folder is named after a fingerprint of everything
//! that the library depends on. A change to a source file, the lock file or the compiler therefore requires a new
//! library, and an old one is never used by mistake.
//!
//! The library is built in two steps. Its *base*, the crate `pillars-base`, is a dynamic library with a folder of its own,
//! on which cells about queues and charts can already run. The whole library is linked against it.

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

use std::fs;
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
use goal::{BASE, CRATE, Goal};
use make::{make, wanted};

/// Where libraries for cells are.
const SHELF: Shelf = Shelf("library");
const BASE_SHELF: Shelf = Shelf("base");

/// The share of the whole build that the base takes.
const BASE_SHARE: f64 = 0.45;

/// A library that is ready: built from the sources as they are now, by the compiler that compiles cells.
#[derive(Debug, Clone)]
pub struct Library {
    dir: PathBuf,
    toolchain: Toolchain,
    manifest: Manifest,
    /// The crate that cells import.
    name: &'static str,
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
        // The fingerprint does not depend on the place of the base.
        let goal = Goal::library(toolchain.system(), Path::new(""));
        Self::open(CRATE, &wanted(&source_root()?, &toolchain, &goal, &SOURCES)?, toolchain)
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
        let base = Self::build_base_for(toolchain.clone(), &mut |progress| {
            report(Progress { fraction: progress.fraction * BASE_SHARE, ..progress });
        })?;

        // The folder gets the file of the base too, so that it is complete by itself.
        let finish = |dir: &Path| {
            let name = toolchain.system().library_name(BASE);
            let (file, copy) = (base.file(), dir.join(&name));
            let copied = fs::hard_link(&file, &copy).or_else(|_| fs::copy(&file, &copy).map(drop));
            copied.map_err(error::file_error("write", &copy))?;
            Ok([vec![name], runner::make(dir, &toolchain, &[BASE, CRATE])?].concat())
        };
        let goal = Goal::library(toolchain.system(), base.dir());
        let made = make(&SHELF, &goal, &SOURCES, &toolchain, &finish, &mut |progress| {
            report(Progress { fraction: progress.fraction.max(BASE_SHARE), ..progress });
        })?;
        Self::open(CRATE, &made, toolchain)
    }

    /// Like [`Library::build_for`], but only the base of the library.
    ///
    /// # Errors
    /// As [`Library::build`].
    pub fn build_base_for(
        toolchain: Toolchain,
        report: &mut dyn FnMut(Progress),
    ) -> Result<Self, LibraryError> {
        let goal = Goal::base(toolchain.system());
        let fingerprint = wanted(&source_root()?, &toolchain, &goal, BASE_SOURCES)?;
        if let Ok(ready) = Self::open(BASE, &fingerprint, toolchain.clone()) {
            return Ok(ready);
        }
        let runner = |dir: &Path| runner::make(dir, &toolchain, &[BASE]);
        let made = make(&BASE_SHELF, &goal, BASE_SOURCES, &toolchain, &runner, report)?;
        Self::open(BASE, &made, toolchain)
    }

    /// Whether this is only the base of the library.
    pub fn is_base(&self) -> bool {
        self.name == BASE
    }

    /// Whether this library is linked against that base.
    pub fn extends(&self, base: &Self) -> bool {
        let name = self.toolchain.system().library_name(BASE);
        self.manifest.has_same(&name, &base.manifest)
    }

    /// The dynamic libraries whose symbols a cell may use, beside the standard library.
    pub fn files(&self) -> Vec<PathBuf> {
        let mut files =
            vec![self.file(), self.dir.join(self.toolchain.system().library_name(BASE))];
        files.dedup();
        files
    }

    /// The folder with everything a cell needs, and nothing else.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// The dynamic library itself.
    pub fn file(&self) -> PathBuf {
        self.dir.join(self.toolchain.system().library_name(self.name))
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

    fn open(
        name: &'static str,
        fingerprint: &str,
        toolchain: Toolchain,
    ) -> Result<Self, LibraryError> {
        let (dir, manifest) = if name == BASE { BASE_SHELF } else { SHELF }.open(fingerprint)?;
        Ok(Self { dir, toolchain, manifest, name })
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
const SOURCES: [&str; 11] = [
    "src/library/base",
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

/// Those that its base is made of.
const BASE_SOURCES: &[&str] = &[
    "src/library/base",
    "src/library/charts",
    "src/library/core",
    "src/library/data",
    "src/library/models/state",
    "src/library/models/work",
    "src/shared/ipc",
    "src/shared/unix",
];
