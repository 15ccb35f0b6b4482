//! Reads the folder into which a course archive was unpacked. Safari, for example, unpacks a download by itself.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, ensure};

use super::contents::{ASK_AGAIN, Contents, DOWNLOAD_AGAIN};
use super::manifest::{self, Manifest};

/// The folder with the manifest: `folder` itself, or its only subfolder if that is all that it contains.
pub fn find(folder: &Path) -> Option<PathBuf> {
    if folder.join(manifest::NAME).symlink_metadata().is_ok() {
        return Some(folder.to_owned());
    }
    let mut entries = fs::read_dir(folder).ok()?.flatten().filter(|entry| {
        let name = entry.file_name();
        name != "__MACOSX" && !name.as_encoded_bytes().starts_with(b".")
    });
    match (entries.next(), entries.next()) {
        (Some(only), None) if only.file_type().ok()?.is_dir() => find(&only.path()),
        _ => None,
    }
}

/// Reads only the files that the manifest lists, because the folder may also have others, such as earlier downloads.
pub fn read(folder: &Path, contents: &mut Contents) -> Result<()> {
    let manifest = Manifest::read(open(folder, manifest::NAME)?)?;
    contents.check_count(manifest.paths().count())?;
    for path in manifest.paths() {
        contents.add(path, open(folder, path)?)?;
    }
    manifest.verify(contents)
}

/// Opens an ordinary file below the folder, without following a link on the way to it.
fn open(folder: &Path, path: &str) -> Result<File> {
    let mut file = folder.to_owned();
    for name in path.split('/') {
        file.push(name);
        ensure!(!file.is_symlink(), "its path {path:?} leads through a link; {ASK_AGAIN}");
    }
    ensure!(file.is_file(), "its file {path:?} is missing; {DOWNLOAD_AGAIN}");
    File::open(file).map_err(|error| anyhow!("its file {path:?} cannot be read: {error}"))
}
