//! The fingerprint: a hash of everything that the library's content depends on.

use std::fs;
use std::path::{Path, PathBuf};

use sha2::{Digest as _, Sha256};

use crate::error::{LibraryError, file_error};
use crate::toolchain::Toolchain;

/// Increase this when the way a library is built or laid out changes, so that older libraries no longer match.
const LAYOUT: u32 = 7;

/// Hex digits kept of the hash: short enough for a folder's name, and long enough to avoid collisions.
const DIGITS: usize = 24;

/// The fingerprint of `package` in the checkout at `root`. It covers the compiler's version, the versions of all
/// dependencies, the build `profiles`, and every file in `folders`.
pub(crate) fn of(
    root: &Path,
    toolchain: &Toolchain,
    package: &str,
    profiles: &[&str],
    folders: &[&str],
) -> Result<String, LibraryError> {
    let mut hash = Sha256::new();
    let mut add = |name: &str, content: &[u8]| {
        hash.update((name.len() as u64).to_le_bytes());
        hash.update(name);
        hash.update((content.len() as u64).to_le_bytes());
        hash.update(content);
    };
    add("layout", &LAYOUT.to_le_bytes());
    add("rustc", toolchain.version.as_bytes());
    let lock = read(&root.join("Cargo.lock"))?;
    let crates = crate::lock::crates_of(&String::from_utf8_lossy(&lock), package);
    add("crates", crates.unwrap_or_default().1.as_bytes());
    let workspace = read(&root.join("Cargo.toml"))?;
    for name in profiles {
        add("profile", profile(&String::from_utf8_lossy(&workspace), name).as_bytes());
    }
    add("settings", &read(&root.join(crate::goal::SETTINGS))?);
    for folder in folders {
        for path in files_below(&root.join(folder))? {
            let name = path.strip_prefix(root).unwrap_or(&path).to_string_lossy().into_owned();
            add(&name, &read(&path)?);
        }
    }
    let digest = crate::manifest::hex(&hash.finalize());
    Ok(digest[..DIGITS].to_owned())
}

/// The sections of a workspace manifest that say how something is compiled, without comments and blank lines.
fn profile(manifest: &str, name: &str) -> String {
    let section = format!("[profile.{name}");
    let mut inside = false;
    let mut kept = String::new();
    for line in manifest.lines().map(str::trim) {
        if line.starts_with('[') {
            inside = line.starts_with(&section);
        }
        if inside && !line.is_empty() && !line.starts_with('#') {
            kept.push_str(line);
            kept.push('\n');
        }
    }
    kept
}

/// Every file below `dir`, sorted. Hidden files, editors' backups and `target` folders are left out.
fn files_below(dir: &Path) -> Result<Vec<PathBuf>, LibraryError> {
    let mut files = Vec::new();
    let mut folders = vec![dir.to_owned()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).map_err(file_error("read", &folder))? {
            let entry = entry.map_err(file_error("read", &folder))?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.starts_with('.') || name.ends_with('~') || name == "target" {
                continue;
            }
            let path = entry.path();
            if path.is_dir() {
                folders.push(path);
            } else {
                files.push(path);
            }
        }
    }
    files.sort();
    Ok(files)
}

/// A line for each folder: its name, and a hash of what is in it.
pub(crate) fn of_each(root: &Path, folders: &[&str]) -> Result<String, LibraryError> {
    let mut lines = String::new();
    for folder in folders {
        let mut hash = Sha256::new();
        for path in files_below(&root.join(folder))? {
            let content = read(&path)?;
            hash.update(path.strip_prefix(root).unwrap_or(&path).to_string_lossy().as_bytes());
            hash.update((content.len() as u64).to_le_bytes());
            hash.update(content);
        }
        lines.push_str(&format!("{folder} {}\n", crate::manifest::hex(&hash.finalize())));
    }
    Ok(lines)
}

/// Touches `lib.rs` of each crate in `folders` whose hash differs from the one in the file `built` although none of its
/// files is newer. Cargo compares only modification times and would miss the change. Read-only files are left alone.
pub(crate) fn renew(root: &Path, folders: &[&str], built: &Path) -> Result<(), LibraryError> {
    let Ok(before) = fs::read_to_string(built) else { return Ok(()) };
    let time = |path: &Path| fs::metadata(path).and_then(|data| data.modified()).ok();
    for folder in folders {
        let files = files_below(&root.join(folder))?;
        let is_same = before.contains(&of_each(root, &[folder])?);
        if !is_same && files.iter().map(|path| time(path)).max().flatten() <= time(built) {
            for path in files.iter().filter(|path| path.ends_with("lib.rs")) {
                let file = fs::File::options().append(true).open(path);
                let _ = file.and_then(|file| file.set_modified(std::time::SystemTime::now()));
            }
        }
    }
    Ok(())
}

fn read(path: &Path) -> Result<Vec<u8>, LibraryError> {
    fs::read(path).map_err(file_error("read", path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_copied_with_its_old_times_is_compiled_again() {
        let root = tempfile::tempdir().unwrap();
        let [source, other] = ["a/lib.rs", "b/lib.rs"].map(|path| root.path().join(path));
        let built = root.path().join("built");
        for path in [&source, &other] {
            fs::create_dir(path.parent().unwrap()).unwrap();
            fs::write(path, "").unwrap();
        }
        let note = || fs::write(&built, of_each(root.path(), &["a", "b"]).unwrap()).unwrap();
        note();
        let set = |path: &Path, hours: u64| {
            let time = std::time::SystemTime::now() - std::time::Duration::from_secs(3600 * hours);
            fs::File::options().append(true).open(path).unwrap().set_modified(time).unwrap();
            time
        };
        let time = |path: &Path| fs::metadata(path).unwrap().modified().unwrap();
        let again = || renew(root.path(), &["a", "b"], &built).unwrap();
        set(&built, 2);
        let same = set(&source, 3);
        again();
        assert_eq!(time(&source), same, "nothing has changed");
        fs::write(&source, "// other").unwrap();
        let (newer, newest) = (set(&source, 1), set(&other, 0));
        again();
        assert_eq!(time(&source), newer, "cargo sees that it is newer");
        set(&source, 3);
        again();
        assert!(time(&source) > time(&built), "also where another crate's files are newer");
        assert_eq!(time(&other), newest);
    }

    #[test]
    fn only_the_profile_of_cells_counts() {
        let text = "[profile.dev]\ndebug = 1\n# note\n[profile.cells]\n# why\nopt-level = 1\n\n[profile.cells.package.\"*\"]\nopt-level = 3\n[lints]\na = 1\n";
        let expected =
            "[profile.cells]\nopt-level = 1\n[profile.cells.package.\"*\"]\nopt-level = 3\n";
        assert_eq!(profile(text, "cells"), expected);
    }
}
