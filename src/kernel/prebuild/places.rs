//! The locations of the sources, the built libraries and the caches.

use std::env;
use std::path::{Path, PathBuf};

use crate::error::LibraryError;

/// The folder for everything Pillars keeps on this machine: `PILLARS_HOME` if it is set, else `pillars` in the
/// folder where the platform keeps data. It need not exist.
///
/// # Errors
/// [`LibraryError::NoHome`] if the environment names neither, [`LibraryError::RelativeHome`] if `PILLARS_HOME` is not
/// an absolute path.
pub fn data_dir() -> Result<PathBuf, LibraryError> {
    if let Some(dir) = named()? {
        return Ok(dir);
    }
    if cfg!(target_os = "macos") {
        let home = set("HOME").ok_or(LibraryError::NoHome)?;
        return Ok(home.join("Library/Application Support/pillars"));
    }
    if let Some(dir) = set("XDG_DATA_HOME").filter(|dir| dir.is_absolute()) {
        return Ok(dir.join("pillars"));
    }
    let home = set("HOME").ok_or(LibraryError::NoHome)?;
    Ok(home.join(".local/share/pillars"))
}

/// Read-only folders with the same layout as [`data_dir`]: those in `PILLARS_SHARED` (separated by colons), the one
/// that was installed with this program, and the system-wide one.
pub fn shared_dirs() -> impl Iterator<Item = PathBuf> {
    let named = env::var_os("PILLARS_SHARED").unwrap_or_default();
    let named: Vec<PathBuf> = env::split_paths(&named).filter(|dir| dir.is_absolute()).collect();
    named.into_iter().chain(installed()).chain(["/usr/local/share/pillars".into()])
}

/// The folder for compiled cells: below `PILLARS_HOME` if that is set, else in the platform's cache
/// folder. It need not exist.
///
/// # Errors
/// As [`data_dir`].
pub fn cache_dir() -> Result<PathBuf, LibraryError> {
    if let Some(dir) = named()? {
        return Ok(dir.join("cells"));
    }
    if let Some(dir) = set("XDG_CACHE_HOME").filter(|dir| dir.is_absolute()) {
        return Ok(dir.join("pillars/cells"));
    }
    let home = set("HOME").ok_or(LibraryError::NoHome)?;
    let caches = if cfg!(target_os = "macos") { "Library/Caches" } else { ".cache" };
    Ok(home.join(caches).join("pillars/cells"))
}

/// Creates the cache folder. Compiled cells reveal their code, so only the owner may access the folder, unless it is in one of
/// the [`shared_dirs`], which an operator fills on purpose.
pub fn create_cache_dir(dir: &Path) -> std::io::Result<()> {
    if let Some(home) = set("PILLARS_HOME") {
        std::fs::create_dir_all(&home)?;
        let home = home.canonicalize()?;
        if shared_dirs().any(|shared| shared.canonicalize().is_ok_and(|it| it == home)) {
            return std::fs::create_dir_all(dir);
        }
    }
    pillars_unix::create_private_folder(dir)?;
    std::fs::set_permissions(dir, pillars_unix::private_folder())
}

/// The root of the library's sources. It is `PILLARS_SOURCE` if that is set, else the sources installed with this
/// program, else the checkout that contains the program, else the checkout in which the program was compiled.
///
/// # Errors
/// [`LibraryError::NoSources`] if that folder does not contain the sources.
pub fn source_root() -> Result<PathBuf, LibraryError> {
    let root = match set("PILLARS_SOURCE") {
        Some(root) => root,
        None => {
            let program = env::current_exe().unwrap_or_default();
            installed_sources().or_else(|| around(&program)).unwrap_or_else(compiled_in)
        }
    };
    if !has_sources(&root) {
        return Err(LibraryError::NoSources(root));
    }
    root.canonicalize().map_err(|_| LibraryError::NoSources(root))
}

/// Cargo's target folder for the sources at `root`. It is normally in the checkout. It is in the data folder if the
/// sources are read-only, or if they were installed with the program and an update would replace them.
pub(crate) fn build_dir(root: &Path) -> Result<PathBuf, LibraryError> {
    let own = root.join("target");
    let is_writable =
        || std::fs::create_dir_all(&own).is_ok() && tempfile::tempfile_in(&own).is_ok();
    if !came_with_program(root) && is_writable() { Ok(own) } else { Ok(data_dir()?.join("build")) }
}

/// Whether the sources at `root`, a result of [`source_root`], were installed with this program. An
/// update replaces such sources, and cargo may delete those that `cargo install` has downloaded.
pub fn came_with_program(root: &Path) -> bool {
    let is_in_cargos_cache = root.join(".cargo-ok").exists();
    is_in_cargos_cache
        || installed_sources()
            .and_then(|dir| dir.canonicalize().ok())
            .is_some_and(|dir| dir == root)
}

/// The folder `share/pillars` that pip installs beside this program's `bin` folder. It need not exist.
pub(crate) fn installed() -> Option<PathBuf> {
    beside(&env::current_exe().ok()?)
}

fn installed_sources() -> Option<PathBuf> {
    installed().map(|share| share.join("source")).filter(|root| has_sources(root))
}

/// The checkout that contains `program`. The checkout may have been moved or copied since the program was compiled.
fn around(program: &Path) -> Option<PathBuf> {
    program.ancestors().find(|folder| has_sources(folder)).map(Path::to_owned)
}

fn beside(program: &Path) -> Option<PathBuf> {
    Some(program.parent()?.parent()?.join("share/pillars"))
}

fn has_sources(root: &Path) -> bool {
    root.join("src/library/pillars/Cargo.toml").is_file() && root.join("Cargo.lock").is_file()
}

fn compiled_in() -> PathBuf {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    package.ancestors().nth(3).unwrap_or(package).to_owned()
}

/// The folder that `PILLARS_HOME` names, if it is set.
fn named() -> Result<Option<PathBuf>, LibraryError> {
    match set("PILLARS_HOME") {
        Some(dir) if dir.is_relative() => Err(LibraryError::RelativeHome(dir)),
        dir => Ok(dir),
    }
}

fn set(name: &str) -> Option<PathBuf> {
    env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_checkout_in_cargos_cache_is_no_place_for_work() {
        let checkout = tempfile::tempdir().unwrap();
        assert!(!came_with_program(checkout.path()));
        std::fs::write(checkout.path().join(".cargo-ok"), "").unwrap();
        assert!(came_with_program(checkout.path()));
    }
    use std::fs;

    #[test]
    fn sources_are_found_beside_an_installed_program() {
        let prefix = tempfile::tempdir().unwrap();
        let program = prefix.path().join("bin/pillars");
        let sources = beside(&program).unwrap().join("source");
        assert_eq!(sources, prefix.path().join("share/pillars/source"));
        fs::create_dir_all(sources.join("src/library/pillars")).unwrap();
        fs::write(sources.join("src/library/pillars/Cargo.toml"), "").unwrap();
        assert!(!has_sources(&sources), "half of them");
        fs::write(sources.join("Cargo.lock"), "").unwrap();
        assert!(has_sources(&sources));
        assert_eq!(around(&sources.join("target/release/pillars")), Some(sources));
        assert_eq!(around(&program), None);
    }

    #[test]
    fn cargo_works_elsewhere_where_sources_may_not_be_written_to() {
        let root = tempfile::tempdir().unwrap();
        assert_eq!(build_dir(root.path()).unwrap(), root.path().join("target"));
        // Nobody can make a folder below a file, not even root.
        fs::remove_dir(root.path().join("target")).unwrap();
        fs::write(root.path().join("target"), "").unwrap();
        assert!(build_dir(root.path()).unwrap().ends_with("build"));
    }
}
