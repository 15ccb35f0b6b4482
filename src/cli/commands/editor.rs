//! `pillars judge --editor`: writes a Cargo.toml from which rust-analyzer learns the solutions in a folder and the library.

use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use anyhow::{Result, anyhow, bail};
use pillars_prebuild::source_root;
use toml::Value;

use crate::files::{hint, write_whole};

/// The first line of a manifest that may be written again.
const MARK: &str = "# Written by `pillars judge --editor`, for rust-analyzer. Without this line, that command leaves the file alone.";

/// The folder with a package for each solution.
const PACKAGES: &str = ".solutions";

/// Adds the file `name` to the manifest in `folder`.
pub fn set_up(folder: &Path, name: &str) -> Result<()> {
    if !name.ends_with(".rs") {
        bail!("--editor needs a Rust file (*.rs), but {name} is a notebook");
    }
    let (root, path) = (source_root()?, folder.join("Cargo.toml"));
    let old = match fs::read_to_string(&path) {
        Ok(old) if old.starts_with(MARK) => old,
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        _ => bail!(
            "{} was not written by this command, and stays as it is; move {name} to another folder, or add this dependency to it: {}",
            path.display(),
            dependency(&root)
        ),
    };
    let old: toml::Table = old.parse().unwrap_or_default();
    let files: BTreeSet<&str> =
        listed(&old).filter(|file| folder.join(file).is_file()).chain([name]).collect();
    let write = |path: &Path, content: &[u8]| {
        write_whole(path, content)
            .map_err(|error| anyhow!("cannot write {}: {error}{}", path.display(), hint(&error)))
    };
    for (number, file) in files.iter().enumerate() {
        let package = folder.join(PACKAGES).join(file);
        fs::create_dir_all(&package).map_err(|error| {
            anyhow!("cannot make {}: {error}{}", package.display(), hint(&error))
        })?;
        write(
            &package.join("Cargo.toml"),
            package_of(&root, &folder.join(file), number).as_bytes(),
        )?;
    }
    write(&path, workspace(&files).as_bytes())?;
    // Cargo then takes the versions of crates with which the library is tested.
    let lock = folder.join("Cargo.lock");
    if !lock.exists()
        && let Ok(versions) = fs::read(root.join("Cargo.lock"))
    {
        write(&lock, &versions)?;
    }
    told!("wrote {}; open its folder in an editor with rust-analyzer", path.display());
    Ok(())
}

fn dependency(root: &Path) -> String {
    let library = Value::from(&*root.join("src/library/pillars").to_string_lossy());
    format!("pillars = {{ package = \"pillars-course\", path = {library} }}")
}

/// The files whose packages are the members of a manifest.
fn listed(manifest: &toml::Table) -> impl Iterator<Item = &str> {
    let members = manifest.get("workspace").and_then(|it| it.get("members")?.as_array());
    let members = members.into_iter().flatten();
    members.filter_map(|member| member.as_str()?.strip_prefix(PACKAGES)?.strip_prefix('/'))
}

fn workspace(files: &BTreeSet<&str>) -> String {
    let members: String = files
        .iter()
        .map(|file| format!("    {},\n", Value::from(format!("{PACKAGES}/{file}"))))
        .collect();
    format!("{MARK}\n\n[workspace]\nresolver = \"3\"\nmembers = [\n{members}]\n")
}

/// A solution is a library, because that needs no `main`, and a plain `cargo check` checks it. A package has only one.
fn package_of(root: &Path, file: &Path, number: usize) -> String {
    // With a relative path, the compiler's messages would name the way through the package's folder.
    let file = Value::from(&*file.to_string_lossy());
    format!(
        "[package]\nname = \"solution{number}\"\nedition = \"2024\"\n\n[lib]\npath = {file}\n\n\
         [dependencies]\n{}\n\n# Only the judge calls `solution`.\n[lints.rust]\ndead_code = \"allow\"\n",
        dependency(root)
    )
}
