//! The library for cells that use polars. It adds polars to the main library and is linked against that library. It is
//! built separately, so that only users of polars wait for it.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::Library;
use crate::error::{LibraryError, file_error};
use crate::folder::Shelf;
use crate::goal::{Goal, POLARS};
use crate::make::{make, wanted};
use crate::manifest::Manifest;
use crate::places::source_root;
use crate::progress::Progress;
use crate::system::System;
use crate::toolchain::Toolchain;

/// The name of an empty stub library that depends on the polars library; see `make_link`.
const LINK: &str = "pillars_polars_link";

const SHELF: Shelf = Shelf("polars");

/// The source folders of the polars library.
const SOURCES: [&str; 3] = ["src/library", "src/shared/ipc", "src/shared/unix"];

/// A built polars library that matches the main library.
#[derive(Debug, Clone)]
pub struct Polars {
    dir: PathBuf,
    manifest: Manifest,
}

impl Polars {
    /// Finds the polars library that matches `library`. This builds nothing.
    ///
    /// # Errors
    /// [`LibraryError::Missing`] if the library has to be built first, [`LibraryError::Damaged`] if one of its files is
    /// missing or has the wrong length.
    pub fn locate(library: &Library) -> Result<Self, LibraryError> {
        let root = source_root()?;
        for goal in
            [Goal::polars(library.rustc_flags()), Goal::polars(library.rustc_flags()).quick()]
        {
            match SHELF.open(&wanted(&root, library.toolchain(), &goal, &SOURCES)?) {
                Err(LibraryError::Missing) => {}
                found => return found.map(|(dir, manifest)| Self { dir, manifest }),
            }
        }
        Err(LibraryError::Missing)
    }

    /// Like [`Polars::locate`], but builds the library if it is missing. An interrupted build continues where it
    /// stopped. Of two concurrent builds, one waits for the other.
    ///
    /// # Errors
    /// As [`Library::build`].
    pub fn build(
        library: &Library,
        report: &mut dyn FnMut(Progress),
    ) -> Result<Self, LibraryError> {
        if let Ok(ready) = Self::locate(library) {
            return Ok(ready);
        }
        let goal = match std::env::var_os("PILLARS_QUICK").is_some_and(|text| text == "1") {
            true => Goal::polars(library.rustc_flags()).quick(),
            false => Goal::polars(library.rustc_flags()),
        };
        let finish = |dir: &Path| make_link(dir, library.toolchain());
        make(&SHELF, &goal, &SOURCES, library.toolchain(), &finish, report)?;
        Self::locate(library)
    }

    /// The folder with the library and the metadata that the compiler needs.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// The dynamic library itself.
    pub fn file(&self) -> PathBuf {
        self.dir.join(System::HOST.library_name(POLARS))
    }

    /// The file that cells are linked against and that is loaded before them: the stub, or else the library itself.
    pub fn link(&self) -> PathBuf {
        let link = self.dir.join(System::HOST.library_name(LINK));
        if link.is_file() { link } else { self.file() }
    }

    /// What the library was built from, and which files it has.
    pub fn manifest(&self) -> &Manifest {
        &self.manifest
    }
}

/// Builds an empty stub library that depends on the polars library in `dir`. Cells are linked against
/// the stub, because the linker would need longer to read the real library than a whole cell may take
/// to compile. At run time the loader finds the symbols through the stub's dependency. macOS needs no
/// stub, because its loader searches all loaded libraries.
fn make_link(dir: &Path, toolchain: &Toolchain) -> Result<Vec<String>, LibraryError> {
    if cfg!(target_os = "macos") {
        return Ok(vec![]);
    }
    let (source, name) = (dir.join("link.rs"), System::HOST.library_name(LINK));
    std::fs::write(&source, "").map_err(file_error("write", &source))?;
    let output = Command::new(&toolchain.rustc)
        .args(["--edition=2024", "--crate-type=cdylib", "-Cprefer-dynamic", "-o"])
        .arg(dir.join(&name))
        .arg("-Clink-arg=-Wl,--no-as-needed")
        .arg(format!("-Clink-arg={}", dir.join(System::HOST.library_name(POLARS)).display()))
        .arg("-Clink-arg=-Wl,-rpath,$ORIGIN")
        // Without a name, cells would record the stub's path, and those in a wheel would load on no other machine.
        .arg(format!("-Clink-arg=-Wl,-soname,{name}"))
        .arg(&source)
        .output()
        .map_err(|error| {
            LibraryError::NoToolchain(format!("`rustc` cannot be started ({error})"))
        })?;
    std::fs::remove_file(&source).map_err(file_error("remove", &source))?;
    match output.status.success() {
        true => Ok(vec![name]),
        false => {
            Err(LibraryError::Runner(String::from_utf8_lossy(&output.stderr).trim().to_owned()))
        }
    }
}
