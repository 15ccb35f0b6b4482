//! `pillars lab`: installs what is missing and opens the start page of the course.

use std::env;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use pillars_prebuild::{came_with_program, source_root};

use crate::commands::background;
use crate::commands::{chapters, update};
use crate::setup::chapters::originals;
use crate::setup::kernel_spec::{self, Engine, Owner, Selection};
use crate::setup::{jupyterlab, python, trust};
use crate::shell::for_shell;
use crate::update::folder::Folder;
use crate::update::offer::Form;
use crate::update::record::{Record, Source};

/// What `--help` prints below the options.
const DETAILS: &str = "What this command sets up:
  JupyterLab     It starts the first JupyterLab that it finds, looking in the
                 Python environment that contains `pillars`, then in its own
                 environment, and then on PATH. If there is none, it creates its
                 own environment from the Python beside `pillars` or on PATH. It
                 uses uv for this, or pip if uv is missing or fails.
  The library    If the library for cells is missing, another process compiles
                 it while JupyterLab runs.
  The kernel     It registers the kernel for this user, which is where VS Code
                 looks. If another working installation or program already uses
                 the kernel's name, it prints a command instead.
  The sockets    Each kernel of Pillars gets Unix sockets in a private folder,
                 so that other users of the machine cannot listen to it.
  The extension  It installs the extension for JupyterLab (see
                 `pillars install --help`).
  The chapters   It copies the chapters that are missing, and never overwrites a
                 chapter. If a new version has changed any chapters, it tells
                 you to run `pillars update`.
  Signatures     It signs the chapters with `jupyter trust`, so that their
                 animations play before any cell has run. A notebook is signed
                 only if each of its outputs is known to Pillars.
  Settings       It turns on line numbers and completion while typing, unless
                 you have chosen otherwise in JupyterLab's settings. Enter
                 accepts a completion only after Tab or an arrow key; otherwise
                 it begins a new line.";

/// Set up what is missing and open the chapters in JupyterLab
///
/// The first start may have to install JupyterLab and compile the library for cells. You can read the chapters
/// while the library is being compiled. If you interrupt the set-up, the next start continues it.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Lab {
    /// Open this folder of your own notebooks, and copy no chapters
    #[arg(value_name = "DIR", conflicts_with = "chapters")]
    folder: Option<PathBuf>,
    /// Print the address instead of opening a browser
    #[arg(long)]
    no_browser: bool,
    /// The port to listen on; if it is in use, JupyterLab chooses another
    #[arg(long, value_name = "N")]
    port: Option<u16>,
    /// The folder to work in; chapters that are missing there are copied to it. Default: `notebooks` in a checkout, or
    /// `pillars-chapters` in the home folder if Pillars was installed with pip or cargo
    #[arg(long, value_name = "DIR")]
    chapters: Option<PathBuf>,
}

/// The folder in the home folder to which the chapters are copied if Pillars was installed with pip or cargo.
const CHAPTERS: &str = "pillars-chapters";

/// The table of contents of a folder of notebooks.
const CONTENTS: &str = "README.md";

impl Lab {
    pub fn run(self) -> Result<ExitCode> {
        let notebooks = self.chapters()?;
        register_for_user();
        // The library is compiled while Python packages are downloaded, and while the reader looks at saved outputs.
        let mut build = background::begin_library();
        let (mut jupyter, notary) = jupyterlab::commands().inspect_err(|_| {
            if let Ok(Some(build)) = &mut build {
                let _ = build.kill();
            }
        })?;
        build?;
        if let Err(error) = trust::sign(&notebooks, notary) {
            told!(
                "the pictures of a chapter will move only after you run their cells, because it cannot be signed: {error:#}"
            );
        }
        update::announce(&notebooks);
        let is_wsl = env::var_os("WSL_DISTRO_NAME").is_some_and(|name| !name.is_empty());
        jupyter.args(self.options(&notebooks, is_wsl));
        told!("opening JupyterLab; press Ctrl-C to stop it");
        // JupyterLab replaces this process, so that it gets the signals and sets the exit status.
        let error = pillars_unix::replace(&mut jupyter);
        Err(error)
            .with_context(|| format!("cannot start {}", jupyter.get_program().to_string_lossy()))
    }

    /// JupyterLab's options.
    fn options(&self, notebooks: &Path, is_wsl: bool) -> Vec<String> {
        let has_contents = notebooks.join(CONTENTS).is_file();
        let options = [
            self.no_browser.then(|| "--no-browser".to_owned()),
            self.port.map(|port| format!("--port={port}")),
            // In containers, the user is often root, for whom Jupyter needs this option.
            is_root().then(|| "--allow-root".to_owned()),
            // Jupyter would open a file of Linux, which a browser on Windows cannot find.
            is_wsl.then(|| "--ServerApp.use_redirect_file=False".to_owned()),
            Some(format!("--ServerApp.root_dir={}", notebooks.display())),
            // The extension shows its start page in place of the README, and also if there is no README.
            has_contents.then(|| format!("--LabApp.default_url=/lab/tree/{CONTENTS}")),
        ];
        options.into_iter().flatten().collect()
    }

    /// The folder to work in.
    fn chapters(&self) -> Result<PathBuf> {
        if let Some(folder) = &self.folder {
            ensure!(folder.is_dir(), "{} is no folder: name one with notebooks", folder.display());
            return Ok(std::path::absolute(folder)?);
        }
        let originals = originals()?;
        let folder = match &self.chapters {
            Some(folder) => std::path::absolute(folder)?,
            None if came_with_program(&source_root()?) => env::home_dir()
                .context("HOME is not set: set it, or choose a folder with --chapters DIR")?
                .join(CHAPTERS),
            None => return Ok(originals),
        };
        // The copy of a lecturer's course has the chapters that she has chosen.
        if !Record::read(&Folder::new(&folder)).is_ok_and(|it| it.source == Source::Course) {
            chapters::copy(&originals, &folder, Form::WithResults)?;
        }
        Ok(folder)
    }
}

/// Registers the kernel where VS Code and other front ends look for it, unless another kernel works there. JupyterLab
/// does not depend on this, so a failure is only reported.
fn register_for_user() {
    let user = Selection::user();
    let registered = user.dir().and_then(|dir| {
        match kernel_spec::owner(&dir) {
            Owner::ThisProgram => {}
            Owner::Nobody => told!("kernelspec: {}", kernel_spec::install(&user, Engine::Fast)?.display()),
            Owner::Installation(program) => told!(
                "VS Code and other front ends use the kernel of {}: run `{} install` if they should use this one",
                program.display(),
                for_shell(&python::program()?)
            ),
            Owner::OtherProgram => told!(
                "{} contains the kernel of another program: for VS Code and other front ends, run `{} install --name pillars-rust`",
                dir.display(),
                for_shell(&python::program()?)
            ),
        }
        Ok(())
    });
    if let Err(error) = registered {
        told!(
            "VS Code and other front ends will not find the kernel until `pillars install` succeeds: {error:#}"
        );
    }
}

fn is_root() -> bool {
    let id = Command::new("id").arg("-u").output();
    id.is_ok_and(|output| output.stdout.trim_ascii() == b"0")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_on_wsl_the_browser_gets_the_address_and_not_a_file() {
        let lab = Lab { folder: None, no_browser: false, port: None, chapters: None };
        for is_wsl in [false, true] {
            let options = lab.options(&originals().unwrap(), is_wsl).join(" ");
            assert_eq!(options.contains("--ServerApp.use_redirect_file=False"), is_wsl);
            assert!(options.ends_with("/lab/tree/README.md"), "{options}");
        }
    }

    #[test]
    fn a_folder_without_a_table_of_contents_opens_no_file() {
        let lab = Lab { folder: None, no_browser: false, port: None, chapters: None };
        let options = lab.options(&originals().unwrap().join("labs"), false).join(" ");
        assert!(!options.contains("default_url"), "{options}");
    }
}
