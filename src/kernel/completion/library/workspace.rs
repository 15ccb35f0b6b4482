//! Finds the library's crates, by following the dependencies in their manifests.

use std::fs;
use std::path::{Path, PathBuf};
use walkdir::{DirEntry, WalkDir};

/// The crates that cells import. All others are dependencies of these.
const FOLDERS: [&str; 2] = ["src/library/pillars", "src/library/polars"];

/// A crate of the workspace.
pub struct Crate {
    /// Its name in paths.
    pub name: String,
    /// The folder with its manifest and its `lib.rs`.
    pub folder: PathBuf,
}

/// The library's crates in the workspace at `root`.
pub fn crates(root: &Path) -> Vec<Crate> {
    let (workspace, mut crates) = (manifest_in(root), vec![]);
    let folder_of = |dependency: &str| {
        let declared = workspace.get("workspace")?.get("dependencies")?.get(dependency)?;
        Some(root.join(declared.get("path")?.as_str()?))
    };
    FOLDERS.iter().for_each(|folder| add(&root.join(folder), &folder_of, &mut crates));
    crates
}

fn manifest_in(folder: &Path) -> toml::Table {
    fs::read_to_string(folder.join("Cargo.toml")).unwrap_or_default().parse().unwrap_or_default()
}

fn add(folder: &Path, folder_of: &dyn Fn(&str) -> Option<PathBuf>, crates: &mut Vec<Crate>) {
    let Ok(folder) = folder.canonicalize() else { return };
    if crates.iter().any(|known| known.folder == folder) {
        return;
    }
    let manifest = manifest_in(&folder);
    let name = |table: &str| manifest.get(table)?.get("name")?.as_str();
    let Some(name) = name("lib").or_else(|| name("package")) else { return };
    crates.push(Crate { name: name.replace('-', "_"), folder: folder.clone() });
    let dependencies = manifest.get("dependencies").and_then(toml::Value::as_table);
    for folder in dependencies.into_iter().flatten().filter_map(|(name, _)| folder_of(name)) {
        add(&folder, folder_of, crates);
    }
}

/// The source files of the library's crates.
pub fn sources(root: &Path) -> Vec<PathBuf> {
    crates(root).iter().flat_map(|each| rust_files(&each.folder)).collect()
}

/// The Rust files below a folder.
pub fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let paths =
        WalkDir::new(folder).follow_links(true).into_iter().flatten().map(DirEntry::into_path);
    paths.filter(|path| path.extension().is_some_and(|ending| ending == "rs")).collect()
}
