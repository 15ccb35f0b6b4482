//! `pillars book`: starts book/build.py, which a wheel installs with the sources.

use std::ffi::OsString;
use std::process::{Command, ExitCode};

use anyhow::Result;
use clap::Args;
use pillars_prebuild::source_root;

use crate::setup::{python, tools};

/// Make a web site from the chapters, or from notebooks of your own
#[derive(Args)]
#[command(disable_help_flag = true)]
pub struct Book {
    /// The notebooks and options, which `pillars book --help` lists
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<OsString>,
}

impl Book {
    pub fn run(self) -> Result<ExitCode> {
        let mut python = if tools::asks_for_help(&self.arguments) {
            Command::new(python::find()?.program)
        } else {
            tools::for_publishing(tools::BOOK)?
        };
        tools::hand_over(python.arg(source_root()?.join("book/build.py")).args(self.arguments))
    }
}
