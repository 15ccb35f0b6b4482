//! Builds the library for cells if it is missing when the first cell runs.

use crate::interrupt::Stopper;
use crate::library::{Library, LibraryError, Polars, Progress, Stage, Toolchain, is_being_built};
use crate::process::bars::{Bars, Told};
use pillars_jupyter::{CellError, CellIo};
use std::io::Write as _;
use std::time::{Duration, Instant};

/// How often the progress bar is updated.
const STEP: Duration = Duration::from_secs(1);

/// What a batch run is told when it begins to wait.
const WAITING: &str = "pillars: waiting for the library for cells, which another process is compiling; this takes a few minutes";

/// The library for cells. If it is missing in an interactive session, the result is only its base. The cell builds that or
/// waits for the process that does, with a progress bar. An interrupt stops only the cell's own build, which the next cell
/// continues. In a batch run, as in nbconvert, the cell only waits for a build of the whole library that is under way. It
/// starts none, because that could exceed a timeout.
///
/// # Errors
/// `NotReady`, with the command that fixes the problem.
pub fn library(
    toolchain: Option<Toolchain>,
    io: Option<&dyn CellIo>,
    stopper: &Stopper,
) -> Result<Library, CellError> {
    let locate = || toolchain.clone().map_or_else(Library::locate, Library::locate_for);
    let library = match (locate(), io) {
        (Err(LibraryError::Missing | LibraryError::Damaged { .. }), Some(io))
            if io.is_watched() =>
        {
            // The self-test of a newer compiler runs in a session of its own, on the whole library.
            let Some(toolchain) = toolchain.clone().filter(|it| !it.needs_self_test()) else {
                return whole(io);
            };
            with_bar("crates for queues and charts, built once for all notebooks", io, |report| {
                Library::build_base_for(toolchain, report)
            })
        }
        (Err(LibraryError::Missing | LibraryError::Damaged { .. }), Some(_)) => {
            wait_for_build(stopper);
            locate()
        }
        (found, _) => found,
    };
    library.map_err(not_ready)
}

/// Waits until no other process builds the library, or until the cell is interrupted.
fn wait_for_build(stopper: &Stopper) {
    if is_being_built() {
        // The kernel shares its standard error with the client. An output of the cell would be saved in the notebook.
        let _ = writeln!(std::io::stderr(), "{WAITING}");
    }
    while is_being_built() && !stopper.is_interrupted() {
        std::thread::sleep(STEP / 4);
    }
}

/// The library with polars. If it is missing, it is built while the cell waits, with a progress bar in an interactive
/// session. An interrupt stops the build, and the next cell that uses polars continues it.
///
/// # Errors
/// `NotReady`, with the command that fixes the problem.
pub fn polars(library: &Library, io: &dyn CellIo) -> Result<Polars, CellError> {
    let label = "crates of polars, built once for all notebooks (about 15 minutes on two cores)";
    with_bar(label, io, |report| Polars::build(library, report)).map_err(not_ready)
}

/// The whole library for cells, for which a cell waits in the same way.
///
/// # Errors
/// `NotReady`, with the command that fixes the problem.
pub fn whole(io: &dyn CellIo) -> Result<Library, CellError> {
    let label = "crates of the library for cells, built once for all notebooks";
    with_bar(label, io, |report| Library::build(report)).map_err(not_ready)
}

/// The error of a cell whose library is missing.
pub fn not_ready(error: LibraryError) -> CellError {
    CellError::new("NotReady", error.to_string())
}

/// Runs a build, and shows its progress in an interactive session.
fn with_bar<T>(
    label: &str,
    io: &dyn CellIo,
    build: impl FnOnce(&mut dyn FnMut(Progress)) -> Result<T, LibraryError>,
) -> Result<T, LibraryError> {
    if !io.is_watched() {
        return build(&mut |_| {});
    }
    let (mut bars, mut shown) = (Bars::default(), None::<Instant>);
    let mut told = Told {
        id: "library".to_owned(),
        label: label.to_owned(),
        done: 0.0,
        total: None,
        ended: false,
    };
    let built = build(&mut |progress: Progress| {
        // Crates are weighted by their build time, so that the estimate of the remaining time is about right.
        told.total = (progress.total > 0).then_some(progress.total as f64);
        let before = std::mem::replace(&mut told.done, progress.fraction * progress.total as f64);
        if before == 0.0 && progress.stage == Stage::Waiting {
            bars.count_from(&told);
        }
        if shown.is_none_or(|shown| shown.elapsed() >= STEP) {
            shown = Some(Instant::now());
            bars.show(&told, io);
        }
    })?;
    if shown.is_some() {
        (told.done, told.ended) = (told.total.unwrap_or_default(), true);
        bars.show(&told, io);
    }
    Ok(built)
}
