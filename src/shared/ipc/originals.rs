//! Copies of the files that cells change, from which a trial run is undone. The process that runs cells fills the folder, and
//! the command that has asked for it puts the files back.

use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::path::{Path, PathBuf};
use std::{fs, io};

/// A folder in which `N.path` names a file that was changed, and `N` is its original, if it had one.
#[derive(Debug)]
pub struct Originals(pub PathBuf);

impl Originals {
    /// The environment variable that names the folder.
    pub const VARIABLE: &str = "PILLARS_ORIGINALS";

    /// Records that a cell is about to have an effect, and keeps what is at the path that it changes.
    ///
    /// # Errors
    /// The copy cannot be written.
    pub fn keep(&self, path: Option<&Path>) -> io::Result<()> {
        fs::create_dir_all(&self.0)?;
        let Some(path) = path.map(resolved).transpose()? else { return Ok(()) };
        let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one(&path);
        let copy = self.0.join(hash.to_string());
        let record = copy.with_extension("path");
        if record.exists() {
            return Ok(());
        }

        match fs::symlink_metadata(&path) {
            Ok(found) if found.is_file() => drop(fs::copy(&path, copy)?),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            _ => return Ok(()),
        }
        path.to_str().map_or(Ok(()), |path| fs::write(record, path))
    }

    /// The paths that have been changed, each with the place of its original.
    ///
    /// # Errors
    /// A record cannot be read.
    pub fn changed(&self) -> io::Result<Vec<(PathBuf, PathBuf)>> {
        let entries = self.0.read_dir().into_iter().flatten().flatten();
        let records = entries.map(|it| it.path()).filter(|it| it.extension().is_some());
        let read =
            |it: PathBuf| Ok((PathBuf::from(fs::read_to_string(&it)?), it.with_extension("")));
        records.map(read).collect()
    }

    /// Undoes the changes, and removes the folder. Returns whether there has been any effect.
    ///
    /// # Errors
    /// A file cannot be put back.
    pub fn put_back(&self) -> io::Result<bool> {
        if !self.0.is_dir() {
            return Ok(false);
        }
        let mut changed = self.changed()?;
        changed.sort();

        // A new folder comes after its files, and stays if it has others.
        for (path, copy) in changed.iter().rev() {
            if copy.exists() {
                path.parent().map_or(Ok(()), fs::create_dir_all)?;
                fs::copy(copy, path)?;
            } else {
                let _ = fs::remove_file(path).or_else(|_| fs::remove_dir(path));
            }
        }
        fs::remove_dir_all(&self.0).map(|()| true)
    }
}

/// The one path of a file that may have several, and may not exist yet.
fn resolved(path: &Path) -> io::Result<PathBuf> {
    let path = std::path::absolute(path)?;
    path.canonicalize().or_else(|error| {
        let (folder, name) = path.parent().zip(path.file_name()).ok_or(error)?;
        Ok(folder.canonicalize()?.join(name))
    })
}
