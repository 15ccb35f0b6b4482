//! `pillars homework`: starts notebooks/exercises/homework, which only a checkout has.

use std::ffi::OsString;
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use pillars_prebuild::source_root;

use crate::setup::python;

/// Give each student homework of their own, and grade it with nbgrader
#[derive(Args)]
#[command(disable_help_flag = true)]
pub struct Homework {
    /// `pillars homework --help` lists them
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<OsString>,
}

impl Homework {
    pub fn run(self) -> Result<ExitCode> {
        let script = source_root()?.join("notebooks/exercises/homework/__main__.py");
        ensure!(
            script.is_file(),
            "this installation has no homework, because students would get its solver too: run the command in a checkout of the repository, as docs/homework.md shows"
        );
        let program = python::find()?.program;
        // Python replaces this process, so that it gets the signals and sets the exit status.
        Err(pillars_unix::replace(Command::new(&program).arg(script).args(self.arguments)))
            .with_context(|| format!("cannot start {}", program.display()))
    }
}
