//! `pillars kernel`: the command with which Jupyter starts the kernel.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::Result;
use clap::Args;
use pillars_prebuild::data_dir;

use crate::notebook::session::RUNNER;
use crate::setup::kernel_spec::Engine;

/// The error of a program that was built without evcxr.
#[cfg(not(feature = "evcxr"))]
pub const WITHOUT_EVCXR: &str = "this program was built without evcxr: run `cargo run --features evcxr -- install --engine evcxr` in a checkout";

/// The environment variable that names the history file; 0 for none.
pub const HISTORY: &str = "PILLARS_HISTORY";

/// The kernels' log, in the folder for data.
pub const LOG: &str = "kernel.log";

/// The history of executed cells, in the same folder.
pub const CELLS_RUN: &str = "history.jsonl";

/// The end of `--help`.
const DETAILS: &str = "\
Environment variables, for `pillars` or the Jupyter server:
  PILLARS_HOME
      The absolute path of a single folder for all data and the cache. The
      default is the platform's folders.
  PILLARS_SHARED
      Read-only folders that are laid out like PILLARS_HOME, separated by
      colons. /usr/local/share/pillars is always read.
  PILLARS_PARTS
      The folder for the measurements of sweeps that run in parts. There is no
      default.
  PILLARS_SOURCE
      The checkout from which the library is compiled. The default is the
      sources that came with the program.
  PILLARS_MEMORY_MB
      The memory limit for cells, or 0 for no limit. The default is 80 % of the
      machine's memory, or of what a container or batch job has left.
  PILLARS_CACHE_MB
      The size of the cache of compiled cells. The default is 1000.
  PILLARS_OUTPUT_MB
      The output limit of a cell. The output names a file that keeps the rest
      for a day. The default is 10, of which at most 0.5 may be printed text.
  PILLARS_UNDERLINE
      Set it to 0 to stop looking for errors while you type.
  PILLARS_ANY_RUST
      Set it to 1 to use any version of Rust, without the self-test.
  PILLARS_BROWSER
      The Chromium or Chrome that prints handouts. The default is the first on
      PATH.
  PILLARS_HISTORY
      The file of inputs for the history search of Jupyter consoles, or 0 for
      none. The default is history.jsonl in the data folder.
  PILLARS_QUICK
      Set it to 1 to compile polars in a third of the time, at the price of
      slower data frames. To undo this, run `pillars uninstall --all` and
      install again.
  PILLARS_LOG
      Set it to `debug` to record each request and each run of rustc in
      kernel.log in the data folder. By default, the log contains only warnings.
  PILLARS_WRAPPER
      A command under which cells run. For example, `valgrind --quiet` reports
      invalid memory accesses below their cell.
  RAYON_NUM_THREADS
      The number of threads that one simulation uses. By default, it uses all
      processors.
  TMPDIR
      The folder in which cells are compiled. The default is /dev/shm if that
      exists.

Settings of the whole program, in a cell:
  - `#![allow(..)]`, `#![recursion_limit = \"..\"]` and
    `#![type_length_limit = \"..\"]` hold for the cell and for later cells.
  - So do `#![deny(..)]` and `#![forbid(..)]`, for lints that judge a piece of
    code by itself, such as `unsafe_code` and `unused_must_use`. For other
    lints, such as `dead_code`, the cell says that they have no effect.
  - `#![feature(..)]` is refused, because cells are stable Rust.
  - On Linux, a `#[global_allocator]` provides the memory of the cell and of
    later cells. Older memory stays with its allocator.
  - `#[link(name = \"z\")]` links a shared or static C library from the current
    folder, LIBRARY_PATH, LD_LIBRARY_PATH or the system.
  - `set_current_dir` and `set_var` also affect shell commands. Paths in
    `:load`, `:dep`, `mod` and `include_str!` start at the current folder.
  - `include!(\"FILE\")` makes a file of up to 100 kB part of the cell. A longer
    file cannot use names from other cells.
  - Cells run on a stack of 96 MiB. EVCXR_IS_RUNTIME is set, so that crates can
    recognise a notebook.

Recovery after a crash:
  A cell is not repeated if no variable depends on it and it has touched only
  plain data, which is data that cannot change unless its variable is `mut`.
  Plain data includes numbers, strings and their collections, as well as the
  library's charts, scenarios and usual models and results. A `Table`, a `Queue`
  or a `Balancer` counts only if its variable is not `mut` and it cannot contain
  your code, such as a custom discipline.

  The kernel then reports one of three results for each variable:
  - It \"was computed again\" if all runs that created or changed it were
    repeated. A hash map keeps its old order.
  - It \"may have another value\" if a slider or a run that was left out may have
    changed it or something that it shares, or if it comes from a file, a clock,
    a thread or the system's random numbers.
  - It \"is lost\" if its cell was left out or needs a lost variable, if a run
    that was left out may have changed what it borrows, or if it may be out of
    date and has a destructor from your code or from an added crate.

  A cell whose variables may have other values gets three seconds plus ten times
  its first duration. After that it is left out, since it may be waiting for a
  message that will never come.

Running a cell again, in JupyterLab:
  - A definition, method or variable that the new text no longer defines is
    removed, with a notice. If it had replaced a definition from another cell,
    that definition comes back. If the new text still uses it, it stays and is
    reported as stale.
  - The cell's statics and thread-locals start afresh.
  - If the new text fails, the old variables stay. If it does not compile, the
    old definitions stay too.
  - The cell's guards are dropped first. So is a guard of a cell below, if this
    cell may need its lock. Without the extension, a cell that only calls
    `try_lock` leaves that guard alone.
  - A `BufWriter` is flushed first. Like any old value, it is dropped only after
    the cell has succeeded.
  - A type that a later cell has settled also holds for the new value, provided
    that the value fits and the variable was not stale because of its type.

What makes a value stale:
  With or without the extension, JupyterLab warns in these cases:
  - A value or a definition comes from an edited cell, even if the edit does not
    compile, or the code that settled a variable's type has been edited. Without
    the extension, the warning appears only once the edited code has run. For a
    settled type, other clients give a hint below the compiler's error.
  - A file that `:load` has read has been edited.
  - A cell that has changed a `mut` variable runs again.
  - An earlier cell has put back what a later cell replaced.

  Only the extension notices that a cell gets a value or a definition from a
  cell below, or that merging, splitting, moving, duplicating, pasting or
  deleting cells changes a result. Without it, a value from a merged or deleted
  cell can be stale without a warning.

  Suppose that after `let n = 5;` a later call `quorum(n)` settles that `n` is a
  `u32`. If you change the function to take a `usize`, the first cell must run
  again, and the warning says so. Any edit of the settling cell, or of a
  signature or a type that it uses, marks the variable's cell and the cells that
  use the variable, unless the edit only changes the value of a literal. The
  marks disappear if the settling cell runs and still needs the same type.

  The compiler tells the kernel whether a cell changes a `mut` variable of
  another cell. Until the cell has run, any use counts as a change. The compiler
  cannot tell this for a `Mutex`, a `Cell`, a channel or a static, so every use
  of these counts, except the standard `get()`, `load(..)`, `borrow()`,
  `read()`, `len()` and `is_empty()`.

The command \"Run Cell and the Stale Cells That It Needs\":
  Because a dependency can be hidden, the command runs some cells as a
  precaution: the imports and the marked cells above, and any needed cell below
  a change that was made after that cell ran. It skips and names such a cell if
  the cell has `:once` or side effects, and it continues if such a cell fails.
  Until a cell's present text has run, its side effects are judged by its
  previous run and by words such as `fs`, `Command` and `save`.

  If no cell above defines a name, an ordinary run still uses the name, with a
  warning. The command fails instead, as \"Run All\" would after a restart.

The extension's records:
  The extension records what each output was made from in the cell's metadata,
  as `pillars.made_from` under `execution`. `pillars check` and `pillars text`
  ignore this record, and `pillars run`, `pillars accept` and nbconvert discard
  it. An output without a record is assumed to come from a run from top to
  bottom.

  A new kernel knows no types yet. Until the cells have run, any edit above
  therefore marks an output that depends on a shared or borrowed value. In a
  notebook without records, such a dependency is missed until then.

  If a page without the extension takes over a kernel, its first cell says so,
  and the rules for JupyterLab without the extension apply. If two notebooks
  share a kernel, the extension serves the first. The second says so, and its
  cells count as having no ids.

Optimisation:
  - Statements are optimised at once if their loops take a million steps.
    Otherwise they are optimised for their next run if they have run for a long
    time.
  - A protocol is optimised in the background, and all other definitions at
    once. A protocol consists of a cell's definitions with `data!`, an `Actor`
    or rules, and of the definitions that use them.
  - A protocol is optimised at once if it could otherwise give a different
    result or stay slow. This is the case if it has a recursive function or
    type, a `static`, `unsafe`, `powf` or `powi`, an included file, a function
    with more than 16 KiB of local values, or a loop of great or unknown length
    that no handler or invariant calls.
  - Real processes wait for the optimised code. So does a cell whose statements
    are optimised, or whose code names `Instant`, `SystemTime`, `elapsed` or
    `time_limit`. The time limits of the labs' judge count only while optimised
    code runs.
  - A pointer to a protocol's function that was taken before the optimisation
    keeps leading to the unoptimised function. The backtrace of optimised code
    may lack a caller.
  - A cell that compiles for more than two seconds shows the time so far, in a
    line that then disappears. If the cell's commands have printed something
    before, the saved notebook keeps an empty output, which `pillars check`
    ignores.";

/// Run the kernel of one notebook; Jupyter starts this command
///
/// The manual's page "The kernel" explains how cells behave, and `:help` in a cell lists the commands. The sections
/// below give the kernel's settings and its exact rules.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Kernel {
    /// Jupyter's connection file, with the addresses of the sockets and the key that signs messages
    #[arg(long, short = 'f', value_name = "FILE")]
    connection_file: PathBuf,
    /// The engine that compiles and runs cells
    #[arg(long, value_enum, default_value_t = Engine::Fast)]
    engine: Engine,
}

impl Kernel {
    pub fn run(self) -> Result<ExitCode> {
        end_with_runner()?;
        if let Some(document) = pillars_jupyter::quarto_document() {
            pillars_lecture::quarto::refuse_private_marks(&document)?;
        }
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
