//! The folders of prebuilt libraries. This module installs a new library atomically and removes old ones.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::{Duration, SystemTime};

use crate::cargo::Built;
use crate::error::{LibraryError, file_error};
use crate::manifest;
use crate::manifest::Manifest;
use crate::places::{data_dir, shared_dirs};

/// How long an outdated library is kept after a kernel last started with it. Another git branch may need it again, and
/// open notebooks still use it.
const KEPT: Duration = Duration::from_secs(14 * 24 * 3600);

/// The name of the folder that holds all libraries of one kind, each in a subfolder. The folder exists in the data
/// folder and in the shared folders.
pub(crate) struct Shelf(pub(crate) &'static str);

impl Shelf {
    /// Finds the library with this fingerprint, first in the user's data folder and then in the shared folders.
    pub(crate) fn open(&self, fingerprint: &str) -> Result<(PathBuf, Manifest), LibraryError> {
        let mut problem = LibraryError::Missing;
        for place in std::iter::once(data_dir()?).chain(shared_dirs()) {
            let dir = place.join(self.0).join(fingerprint);
            let manifest = Manifest::read(&dir)
                .and_then(|manifest| manifest.check_lengths(&dir).map(|()| manifest));
            match manifest {
                Ok(manifest) => {
                    // Touch the folder, so that `prune` sees that the library is in use.
                    let folder = fs::File::open(&dir);
                    let _ = folder.and_then(|folder| folder.set_modified(SystemTime::now()));
                    return Ok((dir, manifest));
                }
                Err(LibraryError::Missing) => {}
                Err(error) => problem = error,
            }
        }
        Err(problem)
    }

    fn dir(&self) -> Result<PathBuf, LibraryError> {
        Ok(data_dir()?.join(self.0))
    }
}

/// A last build step, which runs on the library's temporary folder. It returns the names of the files that it added.
pub(crate) type Finish<'a> = &'a dyn Fn(&Path) -> Result<Vec<String>, LibraryError>;

/// Installs the built files in the folder named `fingerprint`. They are copied to a temporary folder that is then
/// renamed, so other processes never see a partial library. If another process was first, its copy stays.
pub(crate) fn install(
    shelf: &Shelf,
    fingerprint: &str,
    rustc: &str,
    built: Built,
    finish: Finish,
) -> Result<(), LibraryError> {
    // Threads take turns, because the temporary folder is named after the process.
    static TURN: Mutex<()> = Mutex::new(());
    let _turn = TURN.lock();

    let libraries = shelf.dir()?;
    let beside = Scratch(libraries.join(format!(".new-{fingerprint}-{}", std::process::id())));
    fs::create_dir_all(&beside.0).map_err(file_error("create", &beside.0))?;
    let Built { files, took, .. } = built;
    let mut names = Vec::with_capacity(files.len());
    for file in &files {
        let Some(name) = file.file_name() else { continue };
        let copy = beside.0.join(name);
        link_or_copy(file, &copy).map_err(file_error("write", &copy))?;
        names.push(name.to_string_lossy().into_owned());
    }
    names.extend(finish(&beside.0)?);
    let took = earlier(&libraries).into_iter().chain(took).collect();
    Manifest::of(&beside.0, names, fingerprint, rustc, took)?.write(&beside.0)?;
    put_in_place(&beside.0, &libraries.join(fingerprint))
}

/// The compile times recorded for earlier libraries. They still apply to the crates that cargo did not recompile.
fn earlier(libraries: &Path) -> BTreeMap<String, f64> {
    let manifests = fs::read_dir(libraries).into_iter().flatten().flatten();
    let took = manifests.filter_map(|folder| Some(Manifest::read(&folder.path()).ok()?.took));
    took.flatten().collect()
}

/// Removes libraries and leftovers of interrupted builds that have not been used for [`KEPT`], except the library named
/// `current`. Errors are ignored, because an old library only takes up space.
pub(crate) fn prune(shelf: &Shelf, current: &str) {
    let Ok(libraries) = shelf.dir() else { return };
    let Ok(entries) = fs::read_dir(libraries) else { return };
    let others = entries.flatten().filter(|entry| entry.file_name() != current);
    let others: Vec<PathBuf> = others.map(|entry| entry.path()).collect();
    // Running kernels may still use the previous library, and their users may lack the permission to touch its folder.
    // So its retention period starts now.
    let is_whole = |folder: &&PathBuf| folder.join(manifest::NAME).exists();
    if let Some(latest) = others.iter().filter(is_whole).min_by_key(|folder| age(folder)) {
        let folder = fs::File::open(latest);
        let _ = folder.and_then(|folder| folder.set_modified(SystemTime::now()));
    }
    for folder in others {
        if age(&folder).is_some_and(|age| age > KEPT) {
            let _ = fs::remove_dir_all(folder);
        }
    }
}

/// Hard-links a file if its name contains a hash, and copies it otherwise. Linking is safe because cargo replaces such
/// files instead of writing into them. The library itself has no hash in its name, so it is copied.
fn link_or_copy(file: &Path, copy: &Path) -> io::Result<()> {
    // An interrupted installation may have left a link here, and a copy onto that would empty the file itself.
    let _ = fs::remove_file(copy);
    let has_hash = file.file_stem().is_some_and(|name| name.to_string_lossy().contains('-'));
    if has_hash && fs::hard_link(file, copy).is_ok() {
        return Ok(());
    }
    fs::copy(file, copy).map(|_| ())
}

fn put_in_place(ready: &Path, place: &Path) -> Result<(), LibraryError> {
    let Err(error) = fs::rename(ready, place) else { return Ok(()) };
    if Manifest::read(place).is_ok_and(|other| other.check_contents(place).is_ok()) {
        return Ok(());
    }
    // The destination exists but is not a valid library. Move it aside and try again.
    let aside = Scratch(ready.with_extension("aside"));
    fs::rename(place, &aside.0).map_err(|_| file_error("write", place)(error))?;
    fs::rename(ready, place).map_err(file_error("write", place))
}

fn age(path: &Path) -> Option<Duration> {
    let written = fs::metadata(path).and_then(|data| data.modified()).ok()?;
    SystemTime::now().duration_since(written).ok()
}

/// A folder that is removed at the end of the scope, if it is still there.
struct Scratch(PathBuf);

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_is_installed_twice_keeps_its_content() {
        let folder = tempfile::tempdir().unwrap();
        let [file, copy] = ["lib-1.rlib", "copy"].map(|name| folder.path().join(name));
        fs::write(&file, "code").unwrap();
        (0..2).for_each(|_| link_or_copy(&file, &copy).unwrap());
        assert_eq!(fs::read_to_string(file).unwrap(), "code");
    }
}
