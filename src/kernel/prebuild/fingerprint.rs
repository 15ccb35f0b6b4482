//! The fingerprint: a hash of everything that the library's content depends on.

use std::fs;
use std::path::{Path, PathBuf};

use sha2::{Digest as _, Sha256};
use walkdir::WalkDir;

use crate::error::{LibraryError, file_error};
use crate::toolchain::Toolchain;

/// Increase this when the way a library is built or laid out changes, so that older libraries no longer match.
const LAYOUT: u32 = 8;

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
    let crates = crates.unwrap_or_default().1;
    add("crates", crates.as_bytes());
    let workspace = read(&root.join("Cargo.toml"))?;
    let workspace = String::from_utf8_lossy(&workspace).parse().unwrap_or_default();
    add("features", declarations(&workspace, &crates).as_bytes());
    for name in profiles {
        add("profile", profile(&workspace, name).as_bytes());
    }
    add("settings", &read(&root.join(crate::goal::SETTINGS))?);
    for folder in folders {
        for path in files_below(&root.join(folder))? {
            let name = path.strip_prefix(root).unwrap_or(&path).to_string_lossy().into_owned();
            add(&name, &read(&path)?);
        }
    }
    let digest = hex::encode(hash.finalize());
    Ok(digest[..DIGITS].to_owned())
}

/// How a workspace manifest declares these crates, each of which is a line that begins with its name.
fn declarations(manifest: &toml::Table, crates: &str) -> String {
    let declared =
        |line: &str| manifest.get("workspace")?.get("dependencies")?.get(line.split(' ').next()?);
    crates.lines().filter_map(declared).map(ToString::to_string).collect()
}

/// The settings of a profile in a workspace manifest, without comments and layout.
fn profile(manifest: &toml::Table, name: &str) -> String {
    let settings = manifest.get("profile").and_then(|profiles| profiles.get(name));
    settings.map(ToString::to_string).unwrap_or_default()
}

/// Every file below `dir`, sorted. Hidden files, editors' backups and `target` folders are left out.
fn files_below(dir: &Path) -> Result<Vec<PathBuf>, LibraryError> {
    let counts = |path: &Path| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        !(name.starts_with('.') || name.ends_with('~') || name == "target")
    };
    let mut files = Vec::new();
    let walk = WalkDir::new(dir).min_depth(1).follow_links(true);
    for entry in walk.into_iter().filter_entry(|entry| counts(entry.path())) {
        match entry {
            Ok(entry) if entry.file_type().is_dir() => {}
            Ok(file) => files.push(file.into_path()),
            // An editor's lock may be a hidden link that leads nowhere.
            Err(error) if !error.path().is_none_or(counts) => {}
            Err(error) => return Err(file_error("read", dir)(error.into())),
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
        lines.push_str(&format!("{folder} {}\n", hex::encode(hash.finalize())));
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
    fn links_to_sources_count_and_the_locks_of_editors_do_not() {
        let root = tempfile::tempdir().unwrap();
        let script = "mkdir a b a/target; touch a/lib.rs a/lib.rs~ a/target/x b/c.rs; ln -s ../b a/b; ln -s nowhere a/.#lib.rs";
        let mut shell = std::process::Command::new("sh");
        assert!(shell.args(["-ec", script]).current_dir(&root).status().unwrap().success());
        let folder = root.path().join("a");
        assert_eq!(files_below(&folder).unwrap(), ["b/c.rs", "lib.rs"].map(|it| folder.join(it)));
        assert!(files_below(&folder.join("absent")).is_err());
    }

    #[test]
    fn only_the_features_of_the_librarys_own_dependencies_count() {
        let text = "[workspace.dependencies]\nrand.features = ['std']\nclap.features = ['derive']";
        let of = |text: &str| declarations(&text.parse().unwrap(), "libc 0.2.0\nrand 0.10.0\n");
        assert_ne!(of(&text.replace("std", "alloc")), of(text));
        assert_eq!(of(&text.replace("derive", "env")), of(text));
    }

    #[test]
    fn only_the_profile_of_cells_counts() {
        let text = "[profile.dev]\ndebug = 1\n# note\n[profile.cells]\n# why\nopt-level = 1\n\n[profile.cells.package.\"*\"]\nopt-level = 3\n[lints]\na = 1\n";
        let of = |text: &str| profile(&text.parse().unwrap(), "cells");
        let differs = |old, new| of(&text.replace(old, new)) != of(text);
        assert!(
            differs("opt-level = 1", "opt-level = 2") && differs("opt-level = 3", "opt-level = 2")
        );
        assert!(
            !differs("debug = 1", "debug = 2") && !differs("# why", "") && !differs("a = 1", "")
        );
    }
}
