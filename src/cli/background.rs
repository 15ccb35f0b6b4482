//! Compiles the library with polars in the background: few cells need it, and it takes long.

use std::env;
use std::process::{Command, ExitCode, Stdio};

use anyhow::Result;
use clap::Args;
use pillars_prebuild::{Library, Polars};

use crate::progress;

/// Compile the library with polars, at a low priority
#[derive(Args, Default)]
pub struct Background {}

impl Background {
    /// Compiles the library with polars in this process.
    pub fn run(self) -> Result<ExitCode> {
        pillars_unix::be_nice();
        Polars::build(&Library::build(&mut |_| {})?, &mut |_| {})?;
        Ok(ExitCode::SUCCESS)
    }
}

/// Starts another process that compiles the library with polars, if it is missing. Ctrl-C ends that
/// process, and the next start continues the build. A cell that needs polars earlier waits with a
/// progress bar. `pillars doctor` reports a failure.
pub fn begin() {
    let Ok(program) = env::current_exe() else { return };
    let Ok(library) = Library::locate() else { return };
    // An administrator may have built the library for users who have no cargo.
    if Polars::locate(&library).is_ok() || !library.toolchain().has_cargo() {
        return;
    }
    let mut build = Command::new(program);
    build.arg("background").stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    if build.spawn().is_ok() {
        told!(
            "library with polars: being compiled in the background; you can run notebooks meanwhile"
        );
    }
}

/// Compiles the library with polars and shows the progress.
pub fn wait() -> Result<()> {
    told!("library with polars: {}", progress::polars()?.dir().display());
    Ok(())
}
