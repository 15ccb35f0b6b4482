//! `pillars install`: adds the kernel to a Jupyter that is already installed.

use std::process::ExitCode;

use anyhow::Result;
use clap::Args;

use crate::commands::background;
use crate::commands::kernel::Engine;
use crate::setup::{kernel_spec, progress};

/// Add the kernel to Jupyter and build the library for cells
///
/// The first build takes some minutes; if you interrupt it, the next `pillars install` continues it. Polars is then compiled
/// in the background, and you can run notebooks meanwhile.
#[derive(Args)]
pub struct Install {
    #[command(flatten)]
    selection: kernel_spec::Selection,
    /// Install only the kernelspec; the first cell in JupyterLab, or a later `pillars install`, builds the library
    #[arg(long)]
    no_library: bool,
    /// Has no effect: completion needs no program of its own
    #[arg(long, hide = true)]
    no_analyzer: bool,
    /// Do not compile polars; the first cell that uses it waits until it is compiled
    #[arg(long)]
    no_polars: bool,
    /// Wait until polars is compiled too, for container images and shared installations
    #[arg(long, conflicts_with = "no_library")]
    wait: bool,
    /// The engine that compiles and runs cells; the default name of a kernel with `evcxr` is `pillars-evcxr`
    #[arg(long, value_enum, default_value_t = Engine::Fast)]
    engine: Engine,
}

impl Install {
    pub fn run(self) -> Result<ExitCode> {
        #[cfg(not(feature = "evcxr"))]
        if self.engine == Engine::Evcxr {
            anyhow::bail!("{}", crate::commands::kernel::WITHOUT_EVCXR);
        }
        let dir = kernel_spec::install(&self.selection, self.engine)?;
        told!("kernelspec: {}", dir.display());
        if !self.no_library {
            let library = progress::library()?;
            told!("library for cells: {}", library.dir().display());
            if let Some(notice) = library.toolchain().notice() {
                told!("{notice}");
            }
            pillars_engine::self_test::ensure(&library)
                .map_err(|error| anyhow::anyhow!(error.evalue))?;
            pillars_prebuild::converter()?;
            match (self.no_polars, self.wait) {
                (true, _) => {}
                (false, true) => background::wait()?,
                (false, false) => _ = background::begin_polars(|_| {}),
            }
        }
        Ok(ExitCode::SUCCESS)
    }
}
