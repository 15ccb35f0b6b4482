//! Writes files completely or not at all.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

/// Writes `content` to a new file beside `path` and renames it. Other programs see either the old content or the new,
/// and if the disk is full, the old content is kept. Symbolic links and permissions are preserved.
pub fn write_whole(path: &Path, content: &[u8]) -> io::Result<()> {
    match fs::metadata(path) {
        // A pipe or a device, such as /dev/stdout, must not be replaced by a file.
        Ok(there) if !there.is_file() => return fs::write(path, content),
        // Renaming would replace a read-only file, too.
        Ok(there) if there.permissions().readonly() => {
            return Err(io::ErrorKind::PermissionDenied.into());
        }
        _ => {}
    }
    let target = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    let beside = beside(&target);
    let result = write_new(&beside, content, &target).and_then(|()| fs::rename(&beside, &target));
    if result.is_err() {
        let _ = fs::remove_file(&beside);
    }
    result
}

fn write_new(beside: &Path, content: &[u8], target: &Path) -> io::Result<()> {
    // What a crash has left under this name could be a link, which must not be written through.
    let _ = fs::remove_file(beside);
    let mut file = File::create_new(beside)?;
    file.write_all(content)?;
    file.sync_all()?;
    if let Ok(data) = fs::metadata(target) {
        // Some file systems have neither owners nor permissions, so errors are ignored.
        pillars_unix::give_to_owner_of(&data, beside);
        let _ = fs::set_permissions(beside, data.permissions());
    }
    Ok(())
}

fn beside(target: &Path) -> PathBuf {
    let name = target.file_name().unwrap_or_default().to_string_lossy();
    target.with_file_name(format!(".{name}.{}.new", std::process::id()))
}

/// A name such as `a.ran.ipynb` or `a.ran-2.ipynb` for another version of the notebook `a.ipynb`, which no file has yet.
pub fn unused_name(notebook: &Path, word: &str) -> PathBuf {
    let words = [word.to_owned()].into_iter().chain((2..).map(|number| format!("{word}-{number}")));
    let mut names = words.map(|word| notebook.with_extension(format!("{word}.ipynb")));
    names.find(|name| name.symlink_metadata().is_err()).unwrap_or_default()
}

/// Advice on how to correct a file system error, to append to a message; empty if there is none.
pub fn hint(error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::FileTooLarge => {
            "; free some disk space and run the command again"
        }
        io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => {
            "; make it writable or choose another folder"
        }
        _ => "",
    }
}

/// Whether a file or folder is not hidden, as Jupyter's checkpoints and the backups of updates are.
pub fn is_visible(entry: &walkdir::DirEntry) -> bool {
    !entry.file_name().as_encoded_bytes().starts_with(b".")
}

/// The error of a walk through folders, with its cause told once.
pub fn unreadable_folder(error: walkdir::Error) -> anyhow::Error {
    let cause = error.io_error().map_or_else(|| error.to_string(), ToString::to_string);
    anyhow::anyhow!(
        "cannot read the folder {}: {cause}",
        error.path().unwrap_or(Path::new(".")).display()
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::fd::AsRawFd as _;

    #[test]
    fn a_pipe_is_written_to_and_a_read_only_file_stays() {
        let (reading, writing) = io::pipe().unwrap();
        let name = format!("/dev/fd/{}", writing.as_raw_fd());
        write_whole(Path::new(&name), b"new").unwrap();
        drop(writing);
        assert_eq!(io::read_to_string(reading).unwrap(), "new");

        let path = std::env::temp_dir().join(format!("pillars-kept-{}", std::process::id()));
        fs::write(&path, "old").unwrap();
        let mut permissions = fs::metadata(&path).unwrap().permissions();
        permissions.set_readonly(true);
        fs::set_permissions(&path, permissions).unwrap();
        let refused = write_whole(&path, b"new").map_err(|error| error.kind());
        assert_eq!(refused, Err(io::ErrorKind::PermissionDenied));
        assert_eq!(fs::read_to_string(&path).unwrap(), "old");
        fs::remove_file(path).unwrap();
    }
}
