//! Lets other processes see that the library for cells is being built. Each builder holds a shared lock on one file, which
//! the system releases however the builder ends.

use crate::places::data_dir;
use std::fs::{self, File, TryLockError};

/// The file's name in the data folder.
const NAME: &str = ".building";

/// Announces a build until the result is dropped. A build that cannot be announced goes on all the same.
pub(crate) fn announce() -> Option<File> {
    let folder = data_dir().ok()?;
    fs::create_dir_all(&folder).ok()?;
    let file = File::options().read(true).append(true).create(true).open(folder.join(NAME)).ok()?;
    file.lock_shared().ok()?;
    Some(file)
}

/// Whether some process is building the library for cells in this user's data folder.
pub fn is_being_built() -> bool {
    let open =
        |folder: std::path::PathBuf| File::options().write(true).open(folder.join(NAME)).ok();
    let file = data_dir().ok().and_then(open);
    file.is_some_and(|file| matches!(file.try_lock(), Err(TryLockError::WouldBlock)))
}

/// Removes the file, as the last trace of builds in the data folder.
pub fn forget_builds() {
    let _ = data_dir().map(|folder| fs::remove_file(folder.join(NAME)));
}
