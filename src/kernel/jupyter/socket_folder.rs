//! Private folders for Unix sockets. Except on Linux, any user of the machine can subscribe to a kernel's TCP port, and read its cells and
//! outputs without the key.
//!
//! A folder is locked while it is in use. `pillars lab` and a course's `publish.py` name and lock theirs in the same way, so
//! that the next kernel removes them too if they have been killed.

use crate::error::StartError;
use std::fs::File;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// How the name of such a folder begins.
const PREFIX: &str = "pillars-ipc-";

/// The longest path of a parent folder. That of a socket may have 103 bytes on macOS, and 107 on Linux.
const LONGEST_PARENT: usize = 60;

/// A folder with a short path that only this user can enter. It is removed when this value is dropped.
#[derive(Debug)]
pub struct SocketFolder {
    folder: TempDir,
    _lock: Option<File>,
}

impl SocketFolder {
    /// Creates one in the folder for temporary files, or in `/tmp` if that folder will not do.
    pub fn create() -> Result<Self, StartError> {
        // The address of a socket is text, and must mean the same in any current folder.
        let fits = |it: &PathBuf| {
            it.is_absolute() && it.to_str().is_some_and(|text| text.len() <= LONGEST_PARENT)
        };
        let usual = Some(std::env::temp_dir()).filter(fits).and_then(|it| Self::below(&it).ok());
        usual.map_or_else(|| Self::below(Path::new("/tmp")), Ok).map_err(StartError::Folder)
    }

    fn below(parent: &Path) -> std::io::Result<Self> {
        remove_abandoned(parent);
        let mut builder = tempfile::Builder::new();
        builder.prefix(PREFIX).permissions(pillars_unix::private_folder());
        let folder = builder.tempdir_in(parent)?;

        // Where folders cannot be locked, none is taken for abandoned either.
        let lock = File::open(folder.path()).ok().filter(|it| it.lock().is_ok());
        Ok(Self { folder, _lock: lock })
    }

    /// Where it is.
    pub fn path(&self) -> &Path {
        self.folder.path()
    }
}

/// Removes the folders of killed programs. An empty one may be so new that it is not locked yet.
fn remove_abandoned(parent: &Path) {
    let all = parent.read_dir().into_iter().flatten().flatten();
    let ours = all.filter(|it| it.file_name().as_encoded_bytes().starts_with(PREFIX.as_bytes()));
    for folder in ours.map(|it| it.path()) {
        let is_used = folder.read_dir().is_ok_and(|mut entries| entries.next().is_some());
        if is_used && File::open(&folder).is_ok_and(|it| it.try_lock().is_ok()) {
            let _ = std::fs::remove_dir_all(folder);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_folder_that_nobody_holds_is_removed() {
        let parent = tempfile::tempdir().unwrap();
        let held = SocketFolder::below(parent.path()).unwrap();
        let [abandoned, new, foreign] =
            ["pillars-ipc-old", "pillars-ipc-new", "other"].map(|name| parent.path().join(name));
        for folder in [held.path(), &abandoned, &foreign] {
            std::fs::create_dir_all(folder.join("socket")).unwrap();
        }
        std::fs::create_dir(&new).unwrap();

        let passing = SocketFolder::below(parent.path()).unwrap().path().to_owned();

        let exist = [held.path(), &new, &foreign, &abandoned, &passing].map(Path::exists);
        assert_eq!(exist, [true, true, true, false, false]);
    }
}
