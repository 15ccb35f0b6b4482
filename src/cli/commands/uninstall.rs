//! `pillars uninstall`: removes what `install` and `lab` have installed.

use std::fs;
use std::io::ErrorKind;
use std::process::ExitCode;

use anyhow::{Context as _, Result, bail};
use clap::Args;
use pillars_prebuild::{cache_dir, data_dir};

use crate::commands::kernel::{CELLS_RUN, LOG};
use crate::setup::kernel_spec::{self, Owner, Selection};

/// Remove the kernel from Jupyter
///
/// If you installed the kernel with `--sys-prefix`, `--prefix` or `--name`, give the same option here. Even with
/// `--all`, this command does not remove Rust, the folder `target` of a clone, your copy of the chapters,
/// `kernel.log` or your cell history.
#[derive(Args)]
pub struct Uninstall {
    #[command(flatten)]
    selection: Selection,
    /// Also remove the kernel that `pillars lab` has registered, the library for cells, the Python environments and the caches; the history is kept
    #[arg(long)]
    all: bool,
}

impl Uninstall {
    pub fn run(self) -> Result<ExitCode> {
        if !self.all {
            self.remove_kernel(&self.selection)?;
            return Ok(ExitCode::SUCCESS);
        }
        let dir = self.selection.dir()?;
        match kernel_spec::owner(&dir) {
            // `pillars lab` has left these alone, too.
            Owner::Installation(program) if self.selection.is_default() => told!(
                "{} stays, because it starts {}: `pillars uninstall` removes it",
                dir.display(),
                program.display()
            ),
            Owner::OtherProgram if self.selection.is_default() => {}
            _ => self.remove_kernel(&self.selection)?,
        }
        let user = Selection::user();
        if user.dir().is_ok_and(|dir| kernel_spec::owner(&dir) == Owner::ThisProgram) {
            self.remove_kernel(&user)?;
        }
        remove_data()?;
        Ok(ExitCode::SUCCESS)
    }

    fn remove_kernel(&self, selection: &Selection) -> Result<()> {
        match kernel_spec::uninstall(selection)? {
            Some(dir) => told!("removed {}", dir.display()),
            None => {
                let told = format!(
                    "there is no kernel in {}: if `jupyter kernelspec list` shows it elsewhere, choose it with --name, --prefix or --sys-prefix",
                    selection.dir()?.display()
                );
                if !self.all {
                    bail!(told);
                }
                told!("{told}");
            }
        }
        Ok(())
    }
}

/// Folders in the data folder whose content can be built again.
const MADE: [&str; 10] = [
    "base",
    "library",
    "polars",
    "converter",
    "build",
    "analyzer",
    "python",
    "deps",
    "output",
    "runtime",
];

/// Other files and folders of Pillars there.
const OURS: [&str; 4] = ["cells", "source", CELLS_RUN, LOG];

/// Removes what can be built again, and the data folder if nothing else is in it. PILLARS_HOME may name a
/// folder that other programs use too, where a folder called `output` may not be ours.
fn remove_data() -> Result<()> {
    let data = data_dir()?;
    let names = fs::read_dir(&data).into_iter().flatten().flatten().map(|entry| entry.file_name());
    let is_ours =
        |name: &String| name.starts_with('.') || MADE.iter().chain(&OURS).any(|own| own == name);
    let names = names.map(|name| name.to_string_lossy().into_owned());
    if let Some(other) = names.into_iter().find(|name| !is_ours(name)) {
        bail!(
            "{} was not removed, because it also contains files that are not from Pillars ({other}): remove {} there yourself",
            data.display(),
            MADE.join(", ")
        );
    }
    for dir in MADE.map(|name| data.join(name)).into_iter().chain([cache_dir()?]) {
        match fs::remove_dir_all(&dir) {
            Ok(()) => told!("removed {}", dir.display()),
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => {
                return Err(error).with_context(|| format!("cannot remove {}", dir.display()));
            }
        }
    }
    pillars_prebuild::forget_builds();
    let _ = fs::remove_dir(data);
    Ok(())
}
