//! `pillars book`: starts book/build.py, which a wheel installs with the sources.

use std::ffi::OsString;
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result};
use clap::Args;
use pillars_prebuild::source_root;

use crate::setup::python;

/// Make a web site from the chapters, or from notebooks of your own
#[derive(Args)]
#[command(disable_help_flag = true)]
pub struct Book {
    /// `pillars book --help` lists them
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<OsString>,
}

impl Book {
    pub fn run(self) -> Result<ExitCode> {
        let program = python::find()?.program;
        let mut build = Command::new(&program);
        build.arg(source_root()?.join("book/build.py")).args(self.arguments);
        build.env("PILLARS_PROGRAM", std::env::current_exe()?);
        // Python replaces this process, so that it gets the signals and sets the exit status.
        Err(pillars_unix::replace(&mut build))
            .with_context(|| format!("cannot start {}", program.display()))
    }
}
