//! The folder of a copy. Paths are relative to it and have `/`. No link below it is followed, since it could lead outside.

use std::fs;
use std::io;
use std::path::{Component, Path, PathBuf};

use anyhow::{Result, anyhow, bail, ensure};
use walkdir::WalkDir;

use crate::files::{hint, is_visible, write_whole};

/// The subfolder with the backups of updates.
pub const BACKUPS: &str = ".pillars-updates";

pub struct Folder(PathBuf);

impl Folder {
    pub fn new(root: impl Into<PathBuf>) -> Self {
        Self(root.into())
    }

    pub fn root(&self) -> &Path {
        &self.0
    }

    /// Whether there is anything of this name, even a link whose target is missing.
    pub fn has(&self, path: &str) -> bool {
        self.0.join(path).symlink_metadata().is_ok()
    }

    /// Where a file is, or would be.
    pub fn place(&self, path: &str) -> Result<PathBuf> {
        let (mut place, whole) = (self.0.clone(), self.0.join(path));
        for part in Path::new(path).components() {
            ensure!(
                matches!(part, Component::Normal(_)),
                "{path:?} is no path inside {}",
                self.0.display()
            );
            place.push(part);
            let Ok(found) = place.symlink_metadata() else { continue };
            let name = place.display();
            if found.is_symlink() {
                bail!(
                    "{name} is a link, which an update does not follow: replace it by a copy of its target"
                );
            } else if place == whole && !found.is_file() {
                bail!("{name} is not a file: rename it");
            } else if place != whole && !found.is_dir() {
                bail!("{name} is not a folder: rename it");
            }
        }
        Ok(place)
    }

    /// Fails unless a file can be created, replaced or moved away.
    pub fn check_writable(&self, path: &str) -> Result<()> {
        let place = self.place(path)?;
        let parent = place.ancestors().skip(1).find(|it| it.exists());
        for path in [place.as_path()].into_iter().chain(parent) {
            // Root may write anything, but should not.
            let Ok(found) = path.metadata() else { continue };
            let is_writable = !found.permissions().readonly()
                && (found.is_file() || pillars_unix::is_writable(path));
            ensure!(is_writable, "{} is read-only: make it writable", path.display());
        }
        Ok(())
    }

    /// The paths `a.word.ipynb`, `a.word-2.ipynb` and so on, for other versions of `a.ipynb`.
    pub fn variants(path: &str, word: &str) -> impl Iterator<Item = String> {
        let (stem, extension) = path.rsplit_once('.').unwrap_or((path, ""));
        let numbers = [String::new()].into_iter().chain((2..).map(|number| format!("-{number}")));
        numbers.map(move |number| format!("{stem}.{word}{number}.{extension}"))
    }

    /// The first of those paths that no file has.
    pub fn unused(&self, path: &str, word: &str) -> String {
        Self::variants(path, word).find(|path| !self.has(path)).unwrap_or_default()
    }

    pub fn read(&self, path: &str) -> Result<Option<Vec<u8>>> {
        let place = self.place(path)?;
        match fs::read(&place) {
            Ok(bytes) => Ok(Some(bytes)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => bail!("cannot read {}: {error}", place.display()),
        }
    }

    pub fn write(&self, path: &str, bytes: &[u8]) -> Result<()> {
        let place = self.place(path)?;
        let written =
            fs::create_dir_all(place.with_file_name("")).and_then(|()| write_whole(&place, bytes));
        written.map_err(|error| cannot_write(&place, &error))
    }

    /// Moves a file within the folder. What it replaces passes its permissions on.
    pub fn rename(&self, from: &str, to: &str) -> Result<()> {
        let (from, to) = (self.place(from)?, self.place(to)?);
        if let Ok(replaced) = fs::metadata(&to) {
            // Some file systems have neither owners nor permissions, so errors are ignored.
            pillars_unix::give_to_owner_of(&replaced, &from);
            let _ = fs::set_permissions(&from, replaced.permissions());
        }
        let moved = fs::create_dir_all(to.with_file_name("")).and_then(|()| fs::rename(&from, &to));
        moved.map_err(|error| cannot_write(&to, &error))
    }

    /// The notebooks in a subfolder and below it, without hidden ones such as checkpoints and backups.
    pub fn notebooks(&self, below: &str) -> Vec<String> {
        let walk =
            WalkDir::new(self.0.join(below)).min_depth(1).into_iter().filter_entry(is_visible);
        let files = walk.flatten().filter(|entry| entry.file_type().is_file());
        let names =
            files.filter_map(|it| Some(it.path().strip_prefix(&self.0).ok()?.to_str()?.to_owned()));
        let mut found: Vec<String> = names.filter(|name| name.ends_with(".ipynb")).collect();
        found.sort();
        found
    }
}

pub fn cannot_write(place: &Path, error: &io::Error) -> anyhow::Error {
    anyhow!("cannot write {}: {error}{}", place.display(), hint(error))
}
