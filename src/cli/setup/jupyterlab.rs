//! Chooses the JupyterLab that `pillars lab` starts, and makes the kernel known to it.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result};
use pillars_prebuild::data_dir;

use crate::files::write_whole;
use crate::setup::kernel_spec::{self, Engine, Selection};
use crate::setup::{progress, python};

/// Line numbers, which errors cite, completion while typing, and a table of contents whose links can be clicked.
const SETTINGS: &str = r#"{
  "@jupyterlab/notebook-extension:tracker": { "codeCellConfig": { "lineNumbers": true, "lineWrap": false } },
  "@jupyterlab/completer-extension:manager": { "autoCompletion": true },
  "@jupyterlab/docmanager-extension:plugin": { "defaultViewers": { "markdown": "Markdown Preview" } }
}"#;

/// Asks our extension to open its start page.
const PAGE_CONFIG: &str = r#"{ "pillarsStartPage": true }"#;

/// Keeps other users of the machine from listening to our kernels.
const SERVER_CONFIG: &str = include_str!("server/jupyter_server_config.py");

/// The commands `jupyter lab`, with this program's kernel, and `jupyter`. They are the first of: the JupyterLab of the
/// environment in which this program is installed; our own environment, if it exists; the JupyterLab on PATH; our
/// own environment, which it creates.
pub fn commands() -> Result<(Command, Command)> {
    if let Some(around) = python::around_with_jupyterlab() {
        let mut command = module(&around, "jupyterlab");
        // Last, because that folder may be /usr/bin, with another Rust than the user's.
        command.env("PATH", joined(folders("PATH").chain([around.join("bin")]))?);
        return of_the_user(command, || module(&around, "jupyter"));
    }
    let own = python::environment_dir()?;
    if !python::environment_is_ready(&own) {
        if is_on_path() {
            let mut command = Command::new("jupyter");
            command.arg("lab");
            return of_the_user(command, || Command::new("jupyter"));
        }
        python::set_up_environment(&own)?;
    }
    python::tidy_environments(&own);
    let mut command = module(&own, "jupyterlab");
    command.env("PATH", joined([own.join("bin")].into_iter().chain(folders("PATH")))?);
    Ok((with_kernel(command, &own)?, module(&own, "jupyter")))
}

/// The command `jupyter`, if one is installed that can sign notebooks. The order is that of [`commands`].
pub fn installed() -> Result<Option<Command>> {
    if let Some(around) = python::around_with_jupyterlab() {
        return Ok(Some(module(&around, "jupyter")));
    }
    let own = python::environment_dir()?;
    if python::environment_is_ready(&own) {
        return Ok(Some(module(&own, "jupyter")));
    }
    // Asking JupyterLab for its version would take longer than signing.
    let can_sign = folders("PATH").any(|folder| folder.join("jupyter-trust").is_file());
    let jupyter = folders("PATH").map(|folder| folder.join("jupyter")).find(|it| it.is_file());
    Ok(jupyter.filter(|_| can_sign).map(std::path::absolute).transpose()?.map(Command::new))
}

/// Prepares a JupyterLab that we have not installed, and whose files we do not change. `jupyter` belongs to it.
fn of_the_user(lab: Command, jupyter: impl Fn() -> Command) -> Result<(Command, Command)> {
    if lacks_widgets(jupyter()) {
        progress::say(
            "this JupyterLab cannot show sliders: install the Python package jupyterlab_widgets in its environment",
        );
    }
    Ok((with_kernel(lab, &data_dir()?.join("python/kernel"))?, jupyter()))
}

/// Writes the kernelspec below `prefix`, and lets JupyterLab prefer it to that of any other installation.
pub fn with_kernel(mut lab: Command, prefix: &Path) -> Result<Command> {
    let selection = Selection::prefix(prefix);
    if !kernel_spec::is_current(&selection) {
        kernel_spec::install(&selection, Engine::Fast)?;
    }
    let first = [prefix.join("share/jupyter")].into_iter();
    lab.env("JUPYTER_PATH", joined(first.chain(folders("JUPYTER_PATH")))?);

    // Those in `labconfig` are only defaults, so the user's own settings come first.
    let config = prefix.join("etc/pillars");
    for (name, text) in [
        ("labconfig/default_setting_overrides.json", SETTINGS),
        ("labconfig/page_config.json", PAGE_CONFIG),
        ("jupyter_server_config.py", SERVER_CONFIG),
    ] {
        let file = config.join(name);
        std::fs::create_dir_all(config.join("labconfig"))
            .and_then(|()| write_whole(&file, text.as_bytes()))
            .with_context(|| format!("cannot write {}", file.display()))?;
    }
    lab.env("JUPYTER_CONFIG_PATH", joined(folders("JUPYTER_CONFIG_PATH").chain([config]))?);
    Ok(lab)
}

/// The command that runs a module of the Python environment in `prefix`.
fn module(prefix: &Path, name: &str) -> Command {
    let mut command = Command::new(prefix.join("bin/python3"));
    command.args(["-m", name]).env_remove("PYTHONHOME").env_remove("PYTHONPATH");
    command
}

fn is_on_path() -> bool {
    let mut ask = Command::new("jupyter");
    ask.args(["lab", "--version"]).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    ask.status().is_ok_and(|status| status.success())
}

/// Whether the package `jupyterlab_widgets`, which adds an extension to one of Jupyter's folders, is missing.
fn lacks_widgets(mut jupyter: Command) -> bool {
    const WIDGETS: &str = "labextensions/@jupyter-widgets/jupyterlab-manager";
    jupyter.arg("--paths").stdin(Stdio::null()).output().is_ok_and(|folders| {
        let text = String::from_utf8_lossy(&folders.stdout);
        let has_widgets = text.lines().any(|dir| Path::new(dir.trim()).join(WIDGETS).is_dir());
        folders.status.success() && !has_widgets
    })
}

/// The folders in an environment variable such as PATH.
pub fn folders(variable: &str) -> impl Iterator<Item = PathBuf> {
    let list = env::var_os(variable).filter(|list| !list.is_empty());
    list.map_or(vec![], |list| env::split_paths(&list).collect()).into_iter()
}

/// The value of such a variable.
pub fn joined(folders: impl Iterator<Item = PathBuf>) -> Result<OsString> {
    env::join_paths(folders).map_err(|_| {
        anyhow::anyhow!(
            "Jupyter cannot be started from a folder with `:` in its path: install Pillars elsewhere, or set PILLARS_HOME to another folder"
        )
    })
}
