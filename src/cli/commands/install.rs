//! `pillars install`: adds the kernel to a Jupyter that is already installed.

use std::process::ExitCode;

use anyhow::Result;
use clap::Args;

use crate::commands::background;
use crate::setup::kernel_spec::Engine;
use crate::setup::{kernel_spec, progress};

/// What `--help` prints below the options.
const DETAILS: &str = "The library for cells:
  Every cell is linked to this crate. A cell that runs before the library is
  ready waits for it and shows a progress bar. Under nbconvert, a line in the
  terminal explains the wait. The library is compiled again when its sources,
  Cargo.lock or the compiler change.

  If you build with cargo's --release, the program is target/release/pillars.
  It uses the same library, but `cargo test` then has more to compile.

  You can also install from source with `pip install .`,
  `pip install --editable .` or `pip install git+URL`. These commands compile
  only the program, and fetch the scripts for slides from npm's registry. The
  library is then compiled by this command, by `pillars lab` or by the first
  cell.

The extension:
  This command, `pillars lab` and the wheels all install an extension for
  JupyterLab 4 and Notebook 7 beside the kernel, in
  labextensions/pillars-notebook. The extension does not need Node. If
  JupyterLab is already running, restart it. To switch the extension off, run:

    jupyter labextension disable pillars-notebook

Comparing with evcxr:
  In a clone, the first command below adds a kernel that runs cells with evcxr,
  and the second removes it:

    cargo run --features evcxr -- install --engine evcxr
    pillars uninstall --name pillars-evcxr";

/// Add the kernel to Jupyter and build the library for cells
///
/// The first build takes some minutes. If you interrupt it, the next `pillars install` continues it. Polars is then
/// compiled in the background, and you can run notebooks in the meantime.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Install {
    #[command(flatten)]
    selection: kernel_spec::Selection,
    /// Install only the kernelspec; the first cell in JupyterLab, or a later `pillars install`, builds the library
    #[arg(long)]
    no_library: bool,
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
