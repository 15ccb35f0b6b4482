//! Finds the crate that `:local_dep` means.

use pillars_prebuild::Toolchain;
use serde::Deserialize;
use std::path::{Path, PathBuf};
use std::process::Command;

#[derive(Deserialize)]
struct Workspace {
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    manifest_path: PathBuf,
}

impl Package {
    fn folder(&self) -> &Path {
        self.manifest_path.parent().unwrap_or(&self.manifest_path)
    }
}

/// The argument of `:dep` for the package with this name in the workspace around `folder`. Without a name, it is the
/// package around `folder`.
///
/// # Errors
/// One sentence that says why there is no such package.
pub fn local_dependency(
    name: &str,
    folder: &Path,
    toolchain: &Toolchain,
) -> Result<String, String> {
    let folder = Path::new(".").join(folder).canonicalize().map_err(|error| error.to_string())?;
    let mut cargo = Command::new(&toolchain.cargo);
    cargo.args(["metadata", "--no-deps", "--offline", "--format-version=1"]);
    let ran = cargo.current_dir(&folder).envs(toolchain.environment()).output();
    let ran = ran.map_err(|error| crate::refusal::no_cargo(&error))?;
    let Workspace { packages } = serde_json::from_slice(&ran.stdout).map_err(|_| {
        let said = String::from_utf8_lossy(&ran.stderr);
        let reason = said.lines().find_map(|it| it.strip_prefix("error: ")).unwrap_or_default();
        format!(
            "`:local_dep` finds no package ({reason}); move the notebook into the package's folder, or write `:dep name = {{ path = \"../x\" }}`"
        )
    })?;

    let is_meant = |package: &&Package| match name {
        "" => folder.starts_with(package.folder()),
        name => package.name == name,
    };
    let nearest = packages.iter().filter(is_meant).max_by_key(|it| it.folder().as_os_str().len());
    let Some(package) = nearest else {
        let names: Vec<String> = packages.iter().map(|it| format!("`{}`", it.name)).collect();
        return Err(format!(
            "write one of the workspace's packages after `:local_dep`: {}",
            names.join(", ")
        ));
    };
    let path = toml::Value::from(package.folder().to_string_lossy().as_ref());
    Ok(format!("{} = {{ path = {path} }}", package.name))
}
