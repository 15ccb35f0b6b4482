//! Compiles the libraries for cells in other processes, so that nobody waits for one before a cell needs it.

use std::env;
use std::io::{self, Write as _};
use std::process::{Child, Command, ExitCode, Stdio};
use std::time::Instant;

use anyhow::{Context as _, Result};
use clap::Args;
use pillars_prebuild::{Library, LibraryError, Polars, Toolchain, source_root};

use crate::setup::progress;

/// Compile the library with polars, at a low priority
#[derive(Args, Default)]
pub struct Background {
    /// Compile the library for cells instead
    #[arg(long)]
    library: bool,
    /// Compile polars in this process, until standard input is closed
    #[arg(long, conflicts_with = "library")]
    worker: bool,
    /// Compile the converter for sweeps in parts if it is missing, and print its path
    #[arg(long, conflicts_with_all = ["library", "worker"])]
    converter: bool,
}

impl Background {
    pub fn run(self) -> Result<ExitCode> {
        if self.library {
            let begun = Instant::now();
            Library::build(&mut |_| {})?;
            told!("library for cells: ready ({})", progress::seconds(begun.elapsed()));
        } else if self.converter {
            write!(io::stdout(), "{}", pillars_prebuild::converter()?.display())?;
        } else if self.worker {
            pillars_unix::be_nice();
            std::thread::spawn(|| {
                let _ = io::copy(&mut io::stdin(), &mut io::sink());
                pillars_unix::end_group(std::process::id());
            });
            Polars::build(&Library::build(&mut |_| {})?, &mut |_| {})?;
        } else {
            // The worker leaves the terminal's session. This process stays there for Ctrl-C, and its end closes the pipe.
            let mut worker = command()?.arg("--worker").stdin(Stdio::piped()).spawn()?;
            let _pipe = worker.stdin.take();
            return Ok(if worker.wait()?.success() {
                ExitCode::SUCCESS
            } else {
                ExitCode::FAILURE
            });
        }
        Ok(ExitCode::SUCCESS)
    }
}

fn command() -> io::Result<Command> {
    let mut build = Command::new(env::current_exe()?);
    build.arg("background").stdin(Stdio::null()).stdout(Stdio::null());
    Ok(build)
}

/// Starts another process that compiles the library for cells, unless the library is ready. That process
/// reports its end or its failure on standard error. A cell that runs earlier waits with a progress bar.
pub fn begin_library() -> Result<Option<Child>> {
    let toolchain = Toolchain::find(&source_root()?)?;
    if let Some(notice) = toolchain.notice() {
        told!("{notice}");
    }
    match Library::locate_for(toolchain.clone()) {
        Ok(_) => return Ok(None),
        Err(LibraryError::Missing | LibraryError::Damaged { .. }) => toolchain.check_version()?,
        Err(error) => return Err(error.into()),
    }
    let build = command().and_then(|mut build| build.arg("--library").spawn());
    let build = build.context("cannot start the build of the library for cells")?;
    told!(
        "library for cells: being compiled, which takes a few minutes; you can read the chapters meanwhile, and a cell that you run waits for the part that it needs"
    );
    Ok(Some(build))
}

/// Starts another process that compiles the library with polars, if it is missing, and returns its id. Ctrl-C ends that
/// process, and the next start continues the build. A cell that needs polars earlier waits with a
/// progress bar. `pillars doctor` reports a failure.
pub fn begin_polars(prepare: fn(&mut Command)) -> Option<u32> {
    // An administrator may have built the library for users who have no cargo.
    if Library::locate().is_ok_and(|it| Polars::locate(&it).is_ok() || !it.toolchain().has_cargo())
    {
        return None;
    }
    let mut build = command().ok()?;
    prepare(&mut build);
    let build = build.stderr(Stdio::null()).spawn().ok()?;
    told!(
        "library with polars: being compiled in the background, which takes about 15 minutes on two cores; you can run notebooks meanwhile"
    );
    Some(build.id())
}

/// Compiles the library with polars and shows the progress.
pub fn wait() -> Result<()> {
    told!("library with polars: {}", progress::polars()?.dir().display());
    Ok(())
}
