//! The `Cargo.toml` of an exported notebook.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use anyhow::{Result, anyhow};
use pillars_engine::polars::is_built_ahead;

use super::cells::Cell;
use super::program::Library;

/// What the manifest says.
pub struct Manifest {
    name: String,
    pub edition: &'static str,
    /// The right-hand sides of `[dependencies]`, by name. Paths are absolute.
    pub dependencies: BTreeMap<String, toml::Value>,
    /// Whether a `:dep` asks for the polars that the library has.
    pub has_polars: bool,
}

impl Manifest {
    /// The manifest for a project in `dir`. The current folder is the notebook's.
    pub fn new(dir: &Path, cells: &[Cell]) -> Result<Self> {
        let (mut dependencies, mut has_polars) = (BTreeMap::<String, _>::new(), false);
        for (cell, line) in
            cells.iter().flat_map(|cell| cell.crates.iter().map(move |it| (cell, it)))
        {
            if is_built_ahead(line).is_some() {
                has_polars = true;
            } else if !dependencies.keys().any(|name| name.replace('-', "_") == *line) {
                let (name, spec) = pillars_deps::parse(line, Path::new(""))
                    .map_err(|why| anyhow!("{}: {why}", cell.name))?;
                dependencies.insert(name, spec.parse()?);
            }
        }
        let name = dir.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
        let name = name.replace(|sign: char| !sign.is_ascii_alphanumeric() && sign != '_', "-");
        let taken = ["build", "deps", "examples", "incremental", "pillars"];
        let is_fine = name.starts_with(char::is_alphabetic)
            && !taken.contains(&name.as_str())
            && !dependencies.contains_key(&name);
        let name = if is_fine { name } else { format!("notebook-{name}") };
        Ok(Self { name, edition: "2024", dependencies, has_polars })
    }

    /// An expression for tokio's runtime, if the notebook has added one.
    pub fn runtime(&self) -> Option<&'static str> {
        let features = self.dependencies.get("tokio")?.get("features")?.as_array()?;
        let has = |feature: &str| features.contains(&feature.into());
        match has("full") || has("rt-multi-thread") {
            true => Some("tokio::runtime::Runtime::new()"),
            false => has("rt")
                .then_some("tokio::runtime::Builder::new_current_thread().enable_all().build()"),
        }
    }

    /// The text for the folder `dir`. `root` is the folder with the library's sources.
    pub fn text(&self, dir: &Path, root: &Path, library: Library) -> String {
        let Self { name, edition, .. } = self;
        let mut text = format!(
            "[package]\nname = \"{name}\"\nversion = \"0.1.0\"\nedition = \"{edition}\"\n\n[dependencies]\n"
        );
        for (name, mut spec) in self.dependencies.clone() {
            if let Some(toml::Value::String(path)) = spec.get_mut("path") {
                *path = relative(dir, Path::new(path)).to_string_lossy().into_owned();
            }
            text += &format!("{name} = {spec}\n");
        }
        if library != Library::None {
            let (package, folder) = match library {
                Library::WithPolars => ("pillars-polars", "src/library/polars"),
                _ => ("pillars-course", "src/library/pillars"),
            };
            let path = toml::Value::from(&*root.join(folder).to_string_lossy());
            text += "# The feature gives hash maps the same order in every run. Remove it if their keys come from strangers.\n";
            text += &format!(
                "pillars = {{ package = \"{package}\", path = {path}, features = [\"notebook\"] }}\n"
            );
            text += "\n# Simulations are slow without optimisation.\n[profile.dev.package]\n";
            for package in
                ["pillars-models"].into_iter().chain(pillars_prebuild::MODELS.map(|it| it.0))
            {
                text += &format!(
                    "{package} = {{ opt-level = 3, debug-assertions = false, overflow-checks = false }}\n"
                );
            }
        }
        text + "\n# The project is no member of a workspace around it.\n[workspace]\n"
    }
}

/// The way from one folder to another. `from` is canonical.
pub fn relative(from: &Path, to: &Path) -> PathBuf {
    let to = to.canonicalize().unwrap_or_else(|_| to.to_owned());
    let shared =
        from.components().zip(to.components()).take_while(|(one, other)| one == other).count();
    let up = from.components().skip(shared).map(|_| Component::ParentDir);
    up.chain(to.components().skip(shared)).collect()
}
