//! Hashes the sources of the user's local crates, and notices when one is saved again.

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use walkdir::{DirEntry, WalkDir};

/// The extensions of source files outside of `src`. A crate's folder may also hold notebooks and their data.
const CODE: [&str; 8] = ["c", "cc", "cpp", "h", "hpp", "proto", "rs", "toml"];

/// A source file as it was compiled.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamp {
    file: PathBuf,
    modified: Option<SystemTime>,
    hash: String,
}

impl Stamp {
    /// The stamps of the source files in a crate's folder.
    pub fn all_in(root: &Path) -> Vec<Self> {
        let is_code = |file: &PathBuf| {
            file.starts_with(root.join("src"))
                || file.extension().is_some_and(|own| CODE.iter().any(|it| own == *it))
        };
        let stamp =
            |file: PathBuf| Self { modified: modified(&file), hash: hash_of_file(&file), file };
        files(root).into_iter().filter(is_code).map(stamp).collect()
    }

    /// Whether the file has another content now. It is only read if its time has changed. A file that is gone does not
    /// count, because there is no new version to use.
    pub fn is_outdated(&self) -> bool {
        modified(&self.file).is_some_and(|now| Some(now) != self.modified)
            && hash_of_file(&self.file) != self.hash
    }
}

fn modified(file: &Path) -> Option<SystemTime> {
    fs::metadata(file).and_then(|data| data.modified()).ok()
}

/// A hash of a file's content.
pub fn hash_of_file(file: &Path) -> String {
    hex::encode(&Sha256::digest(fs::read(file).unwrap_or_default())[..6])
}

/// A hash of the files in a crate's folder.
pub fn hash(root: &Path) -> String {
    let mut hash = Sha256::new();
    for path in files(root) {
        hash.update(path.strip_prefix(root).unwrap_or(&path).as_os_str().as_encoded_bytes());
        hash.update(fs::read(&path).unwrap_or_default());
    }
    hex::encode(&hash.finalize()[..6])
}

/// All files in a crate's folder, except cargo's output and hidden files such as editors' swap files.
fn files(root: &Path) -> Vec<PathBuf> {
    let is_source = |entry: &DirEntry| {
        let name = entry.file_name().to_string_lossy();
        name != "target" && name != "Cargo.lock" && !name.starts_with('.')
    };
    let walk = WalkDir::new(root).min_depth(1).follow_links(true).sort_by_file_name();
    let entries = walk.into_iter().filter_entry(is_source).flatten();
    entries.filter(|entry| !entry.file_type().is_dir()).map(DirEntry::into_path).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crate_is_known_by_its_sources_wherever_it_is() {
        let of = |text: &str| {
            let folder = tempfile::tempdir().unwrap();
            fs::write(folder.path().join("lib.rs"), text).unwrap();
            fs::write(folder.path().join(".lib.rs.swp"), format!("{:?}", folder.path())).unwrap();
            hash(folder.path())
        };
        assert_eq!(of("pub const N: i32 = 1;"), of("pub const N: i32 = 1;"));
        assert_ne!(of("pub const N: i32 = 1;"), of("pub const N: i32 = 2;"));
    }

    #[test]
    fn only_a_source_file_with_a_new_content_is_outdated() {
        let folder = tempfile::tempdir().unwrap();
        let save = |name: &str, text: &str, seconds| {
            fs::write(folder.path().join(name), text).unwrap();
            let time = SystemTime::UNIX_EPOCH + std::time::Duration::from_secs(seconds);
            fs::File::open(folder.path().join(name)).unwrap().set_modified(time).unwrap();
        };
        save("lib.rs", "one", 1);
        save("notes.ipynb", "one", 1);
        let [stamp] = &Stamp::all_in(folder.path())[..] else { panic!("one file is code") };
        save("lib.rs", "one", 2);
        assert!(!stamp.is_outdated());
        save("lib.rs", "two", 3);
        assert!(stamp.is_outdated());
        fs::remove_file(folder.path().join("lib.rs")).unwrap();
        assert!(!stamp.is_outdated());
    }

    #[test]
    fn a_file_that_is_moved_changes_the_hash() {
        let folder = tempfile::tempdir().unwrap();
        let (before, after) = (folder.path().join("old"), folder.path().join("new"));
        fs::create_dir(&before).unwrap();
        fs::write(before.join("mod.rs"), "").unwrap();
        let old = hash(folder.path());
        fs::rename(before, after).unwrap();
        assert_ne!(hash(folder.path()), old);
    }
}
