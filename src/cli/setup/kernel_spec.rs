//! The kernelspec: the folder that describes the kernel to Jupyter.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use clap::{Args, ValueEnum};
use serde_json::Value;

use crate::files::{hint, write_whole};
use crate::setup::extension;
use crate::setup::python::{self, program};

const TEMPLATE: &str = include_str!("../../../kernel-spec/kernel.json");

const LOGOS: [(&str, &[u8]); 3] = [
    ("logo-32x32.png", include_bytes!("../../../kernel-spec/logo-32x32.png")),
    ("logo-64x64.png", include_bytes!("../../../kernel-spec/logo-64x64.png")),
    ("logo-svg.svg", include_bytes!("../../../kernel-spec/logo-svg.svg")),
];

/// The default name of the kernel in Jupyter.
pub const DEFAULT_NAME: &str = pillars_lecture::document::KERNEL;

/// The default name of the kernel that runs cells with evcxr.
const REFERENCE_NAME: &str = "pillars-evcxr";

/// The engine that compiles and runs cells.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Engine {
    /// Calls rustc directly; variables survive crashes
    #[default]
    Fast,
    /// Uses evcxr, for comparisons; slower, and a crash loses the variables
    Evcxr,
}

/// The place of the kernelspec: one of Jupyter's folders, and the kernel's name.
#[derive(Args, Clone)]
pub struct Selection {
    /// The kernel for this user (default)
    #[arg(long, group = "place")]
    user: bool,
    /// The kernel for the Python environment in which Pillars is installed, or else for that of `python3` on PATH
    #[arg(long, group = "place")]
    sys_prefix: bool,
    /// The kernel for the Python environment in the folder DIR
    #[arg(long, value_name = "DIR", group = "place")]
    prefix: Option<PathBuf>,
    /// The kernel's name in Jupyter: letters, digits, `.`, `_` and `-`
    #[arg(long, value_name = "NAME", default_value = DEFAULT_NAME, value_parser = valid_name)]
    name: String,
}

impl Selection {
    /// The environment in `prefix`, under the usual name.
    pub fn prefix(prefix: &Path) -> Self {
        let prefix = Some(prefix.to_owned());
        Self { user: false, sys_prefix: false, prefix, name: DEFAULT_NAME.to_owned() }
    }

    /// For this user, under the usual name.
    pub fn user() -> Self {
        Self { user: true, sys_prefix: false, prefix: None, name: DEFAULT_NAME.to_owned() }
    }

    /// Whether no option has chosen a place or a name.
    pub fn is_default(&self) -> bool {
        !self.user && !self.sys_prefix && self.prefix.is_none() && self.name == DEFAULT_NAME
    }

    /// The folder of the kernelspec, whether it exists or not.
    pub fn dir(&self) -> Result<PathBuf> {
        self.dir_for(Engine::Fast)
    }

    /// Jupyter's folder for data.
    fn data(&self) -> Result<PathBuf> {
        Ok(match &self.prefix {
            Some(prefix) => std::path::absolute(prefix)?.join("share/jupyter"),
            None if self.sys_prefix => python::sys_prefix()?.join("share/jupyter"),
            None => user_data_dir()?,
        })
    }

    fn dir_for(&self, engine: Engine) -> Result<PathBuf> {
        let name = match engine {
            Engine::Evcxr if self.name == DEFAULT_NAME => REFERENCE_NAME,
            _ => &self.name,
        };
        Ok(self.data()?.join("kernels").join(name))
    }
}

/// Writes the kernelspec and the extension, over older ones of ours, and returns the kernelspec's folder.
pub fn install(selection: &Selection, engine: Engine) -> Result<PathBuf> {
    let dir = selection.dir_for(engine)?;
    refuse_foreign(&dir)?;
    let failed = |path: &Path, error: std::io::Error| {
        anyhow::anyhow!("cannot write {}: {error}{}", path.display(), hint(&error))
    };
    fs::create_dir_all(&dir).map_err(|error| failed(&dir, error))?;
    for (name, content) in LOGOS {
        let path = dir.join(name);
        write_whole(&path, content).map_err(|error| failed(&path, error))?;
    }
    extension::install(&selection.data()?)?;
    // This file comes last, because Jupyter ignores a folder without it.
    let path = dir.join("kernel.json");
    write_whole(&path, kernel_json(engine)?.as_bytes()).map_err(|error| failed(&path, error))?;
    Ok(dir)
}

/// Whether the kernelspec is there and starts this very program, and the extension is its own.
pub fn is_current(selection: &Selection) -> bool {
    let Ok(dir) = selection.dir() else { return false };
    let installed = fs::read_to_string(dir.join("kernel.json"));
    matches!((installed, kernel_json(Engine::Fast)), (Ok(there), Ok(ours)) if there == ours)
        && selection.data().is_ok_and(|data| extension::is_current(&data))
}

/// Removes the kernelspec and returns its folder; `None` if there was none. The extension goes with the last kernelspec.
pub fn uninstall(selection: &Selection) -> Result<Option<PathBuf>> {
    let dir = selection.dir()?;
    if !dir.exists() {
        return Ok(None);
    }
    refuse_foreign(&dir)?;
    fs::remove_dir_all(&dir).with_context(|| format!("cannot remove {}", dir.display()))?;
    let data = selection.data()?;
    let mut others = fs::read_dir(data.join("kernels")).into_iter().flatten().flatten();
    if others.all(|other| executable(&other.path()).is_none()) {
        extension::uninstall(&data)?;
    }
    Ok(Some(dir))
}

/// The program that the kernelspec in `dir` starts.
pub fn executable(dir: &Path) -> Option<PathBuf> {
    let text = fs::read_to_string(dir.join("kernel.json")).ok()?;
    let spec: Value = serde_json::from_str(&text).ok()?;
    let ours = spec["argv"][1] == "kernel" && spec["language"] == "rust";
    let program = spec["argv"][0].as_str().filter(|_| ours)?;
    // The wheel's kernelspec uses this placeholder, which Jupyter replaces by the folder.
    Some(program.replace("{resource_dir}", &dir.to_string_lossy()).into())
}

/// Whose kernel a kernelspec starts.
#[derive(PartialEq, Eq)]
pub enum Owner {
    /// There is no kernelspec, or its installation of Pillars is gone.
    Nobody,
    ThisProgram,
    /// Another installation of Pillars, with the path of its program.
    Installation(PathBuf),
    OtherProgram,
}

/// The owner of the kernelspec in `dir`.
pub fn owner(dir: &Path) -> Owner {
    let Some(named) = executable(dir) else {
        return if dir.join("kernel.json").exists() { Owner::OtherProgram } else { Owner::Nobody };
    };
    // Jupyter looks for a bare name on PATH. Joining leaves an absolute path as it is.
    let path = env::var_os("PATH").unwrap_or_default();
    let mut found = env::split_paths(&path).filter_map(|dir| dir.join(&named).canonicalize().ok());
    match found.next() {
        None => Owner::Nobody,
        Some(other) if program().is_ok_and(|own| own == other) => Owner::ThisProgram,
        Some(other) => Owner::Installation(other),
    }
}

fn refuse_foreign(dir: &Path) -> Result<()> {
    if owner(dir) == Owner::OtherProgram {
        bail!(
            "{} contains the kernel of another program: choose another name with --name",
            dir.display()
        );
    }
    Ok(())
}

fn kernel_json(engine: Engine) -> Result<String> {
    let mut spec: Value = serde_json::from_str(TEMPLATE)?;
    spec["argv"][0] = Value::from(program()?.to_string_lossy().into_owned());
    if engine == Engine::Evcxr
        && let Some(arguments) = spec["argv"].as_array_mut()
    {
        arguments.extend(["--engine", "evcxr"].map(Value::from));
        spec["display_name"] = Value::from("Rust (Pillars, evcxr)");
    }
    Ok(serde_json::to_string_pretty(&spec)? + "\n")
}

/// Jupyter's rule for the folder of a user's data.
fn user_data_dir() -> Result<PathBuf> {
    let set = |name| env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    if let Some(dir) = set("JUPYTER_DATA_DIR") {
        return Ok(dir);
    }
    let home = set("HOME").context("HOME is not set: set it, or choose a folder with --prefix DIR");
    if cfg!(target_os = "macos") {
        // Jupyter then uses the same parent folder as other programs on macOS.
        let of_platform = set("JUPYTER_PLATFORM_DIRS").is_some_and(|value| {
            let value = value.to_string_lossy().to_lowercase();
            !["0", "0.0", "no", "n", "false", "off"].contains(&value.as_str())
        });
        let folder =
            if of_platform { "Library/Application Support/Jupyter" } else { "Library/Jupyter" };
        return Ok(home?.join(folder));
    }
    if let Some(dir) = set("XDG_DATA_HOME") {
        return Ok(dir.join("jupyter"));
    }
    Ok(home?.join(".local/share/jupyter"))
}

fn valid_name(name: &str) -> Result<String, String> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    if name.is_empty() || !name.chars().all(allowed) || name.starts_with('.') {
        return Err(
            "a name consists of letters, digits, `.`, `_` and `-`, and does not start with a dot"
                .to_owned(),
        );
    }
    // Jupyter looks kernels up in lower case.
    Ok(name.to_lowercase())
}
