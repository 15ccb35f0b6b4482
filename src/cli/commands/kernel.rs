//! `pillars kernel`: the command with which Jupyter starts the kernel.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::Result;
use clap::{Args, ValueEnum};
use pillars_prebuild::data_dir;

/// The error of a program that was built without evcxr.
#[cfg(not(feature = "evcxr"))]
pub const WITHOUT_EVCXR: &str = "this program was built without evcxr: run `cargo run --features evcxr -- install --engine evcxr` in a checkout";

/// The environment variable that names the history file; 0 for none.
pub const HISTORY: &str = "PILLARS_HISTORY";

/// The kernels' log, in the folder for data.
pub const LOG: &str = "kernel.log";

/// The history of executed cells, in the same folder.
pub const CELLS_RUN: &str = "history.jsonl";

/// The environment variable with the process id of `pillars run`, for the kernels that it starts.
pub const RUNNER: &str = "PILLARS_RUNNER";

/// Run the kernel of one notebook; Jupyter starts this command
#[derive(Args)]
pub struct Kernel {
    /// Jupyter's connection file, with the ports and the key that signs messages
    #[arg(long, short = 'f', value_name = "FILE")]
    connection_file: PathBuf,
    /// The engine that compiles and runs cells
    #[arg(long, value_enum, default_value_t = Engine::Fast)]
    engine: Engine,
}

/// The engine that compiles and runs cells.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Engine {
    /// Calls rustc directly; variables survive crashes
    #[default]
    Fast,
    /// Uses evcxr, for comparisons; slower, and a crash loses the variables
    Evcxr,
}

impl Kernel {
    pub fn run(self) -> Result<ExitCode> {
        end_with_runner()?;
        serve_cells(&self.connection_file, self.engine)?;
        Ok(ExitCode::SUCCESS)
    }
}

/// Serves the connection that `file` describes until a client or a signal ends it.
fn serve_cells(file: &Path, engine: Engine) -> Result<()> {
    let connection = pillars_jupyter::read_connection(file)?;
    let interpreter: Box<dyn pillars_jupyter::Interpreter> = match engine {
        Engine::Fast if std::env::var_os(RUNNER).is_some() => {
            Box::new(pillars_engine::Rust::for_batch())
        }
        Engine::Fast => Box::new(pillars_engine::Rust::preparing_polars(|| {
            super::background::begin_polars(pillars_unix::lead_group)
        })),
        #[cfg(feature = "evcxr")]
        // SAFETY: no other thread exists before `serve` is called, so none can access the environment.
        Engine::Evcxr => Box::new(unsafe { pillars_evcxr::Reference::new() }),
        #[cfg(not(feature = "evcxr"))]
        Engine::Evcxr => anyhow::bail!("{WITHOUT_EVCXR}"),
    };
    let folder = data_dir().ok();
    pillars_jupyter::log_to(folder.as_ref().map(|folder| folder.join(LOG)).as_deref());
    let history = match std::env::var_os(HISTORY) {
        Some(set) if set == "0" => None,
        Some(file) => Some(file.into()),
        // Cells that `pillars run` executes were not typed by anybody.
        None if std::env::var_os(RUNNER).is_some() => None,
        None => folder.map(|folder| folder.join(CELLS_RUN)),
    };
    pillars_jupyter::serve(&connection, interpreter, history)?;
    Ok(())
}

/// Ends this kernel when the `pillars run` that started it exits or is killed. This is not done under Jupyter: the
/// signal comes when the thread that started the kernel ends, and Jupyter may start kernels from short-lived threads.
fn end_with_runner() -> Result<()> {
    if let Some(runner) = std::env::var_os(RUNNER) {
        pillars_unix::end_this_with_parent()?;
        if runner.to_string_lossy() != pillars_unix::parent().to_string() {
            anyhow::bail!("the program that started this kernel has ended");
        }
    }
    Ok(())
}
