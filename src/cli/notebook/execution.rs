//! Runs notebooks, each in its own kernel, several at the same time.

use std::collections::{BTreeSet, VecDeque};
use std::ffi::OsString;
use std::fs;
use std::io::{Write as _, stderr};
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::rc::Rc;
use std::thread::available_parallelism;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use clap::Args;
use pillars_lecture::document::{Document, LINES, cell_name, has_tag};
use pillars_prebuild::{Environment, source_root};
use pillars_unix::{SignalKind, signals};
use serde_json::{Value, json};
use tokio::task::{JoinSet, LocalSet};
use walkdir::{DirEntry, WalkDir};

use crate::files::{is_visible, unreadable_folder};
use crate::notebook::outputs::{self, Outputs, plain};
use crate::notebook::session::{self, Ending, Session};
use crate::notebook::share::{Share, reuse};
use crate::setup::progress::{self, can_rewrite, seconds};

/// The exit status after Ctrl-C, as in shells.
pub const INTERRUPTED: u8 = 130;

/// The most notebooks that run at the same time by default: each needs memory for its kernel.
const MOST_AT_ONCE: usize = 4;

/// The options for running notebooks.
#[derive(Args, Clone, Copy)]
pub struct Manner {
    /// Stop a cell that runs longer than S seconds; default: no limit
    #[arg(long, value_name = "S", value_parser = positive_seconds, allow_negative_numbers = true)]
    timeout: Option<Duration>,
    /// Run N notebooks at the same time; default: the number of processors, at most 4
    #[arg(long, value_name = "N")]
    jobs: Option<NonZeroUsize>,
    #[arg(skip)]
    allows_errors: bool,
    #[arg(skip)]
    is_quiet: bool,
    #[arg(skip)]
    keeps_cleared: bool,
}

impl Manner {
    /// The same options, with which the caller reports on the cells.
    pub fn quiet(self) -> Self {
        Self { is_quiet: true, ..self }
    }

    /// The same options, with which a cell keeps all that it has shown, even if it has cleared its outputs.
    pub fn keeping_cleared(self) -> Self {
        Self { keeps_cleared: true, ..self }
    }

    /// The same options, with which a notebook may go on after a cell has failed.
    pub fn allowing_errors(self, allows_errors: bool) -> Self {
        Self { allows_errors, ..self }
    }
}

/// Settings that are the same for all notebooks of a run.
struct How {
    limit: Option<Duration>,
    is_quiet: bool,
    keeps_cleared: bool,
    allows_errors: bool,
    /// Whether this run measures only a part of each sweep.
    is_part: bool,
    /// Environment variables for the process that runs cells.
    variables: Vec<(&'static str, OsString)>,
}

/// How a notebook ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Fine,
    /// The index of the cell that failed, if one did.
    Failed(Option<usize>),
    Interrupted,
}

/// Called with a notebook after its run, which may have ended early. Returns the final outcome.
pub type Finish = Rc<dyn Fn(Document, Outcome, Duration) -> Result<Outcome>>;

/// Runs notebooks. The exit status is 1 if one failed.
pub fn execute(
    documents: Vec<Document>,
    manner: Manner,
    share: Share,
    finish: Finish,
) -> Result<ExitCode> {
    let how = How {
        limit: manner.timeout,
        is_quiet: manner.is_quiet,
        keeps_cleared: manner.keeps_cleared,
        allows_errors: manner.allows_errors,
        is_part: share.is_part(),
        variables: share.variables()?,
    };
    let library = progress::library()?;
    let environment = Environment::of(&source_root()?, library.toolchain())?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let all = all(documents, manner.jobs, Rc::new(how), environment, finish);
    runtime.block_on(LocalSet::new().run_until(all))
}

/// Runs the notebooks, at most `jobs` at the same time. After Ctrl-C, or if a notebook cannot run at all,
/// no other one starts, and those that are running finish.
async fn all(
    documents: Vec<Document>,
    jobs: Option<NonZeroUsize>,
    how: Rc<How>,
    environment: Environment,
    finish: Finish,
) -> Result<ExitCode> {
    let processors = || available_parallelism().map_or(1, NonZeroUsize::get).min(MOST_AT_ONCE);
    let at_once = jobs.map_or_else(processors, NonZeroUsize::get);
    let (total, mut failed, mut stopped) = (documents.len(), 0, None);
    let (mut waiting, mut running) = (documents.into_iter(), JoinSet::new());
    let (mut interrupt, mut terminate) =
        (signals(SignalKind::interrupt())?, signals(SignalKind::terminate())?);
    loop {
        // A signal may have come while a kernel was shutting down.
        if stopped.is_none() {
            tokio::select! {
                biased;
                _ = interrupt.recv() => stopped = Some(Ok(ExitCode::from(INTERRUPTED))),
                _ = terminate.recv() => stopped = Some(Ok(ExitCode::from(INTERRUPTED))),
                () = std::future::ready(()) => {}
            }
        }
        while stopped.is_none() && running.len() < at_once {
            let Some(mut document) = waiting.next() else { break };
            document.set_environment(&environment);
            running.spawn_local(one(document, how.clone(), finish.clone()));
        }
        let Some(ended) = running.join_next().await else { break };
        match ended? {
            Ok(Outcome::Fine) => {}
            Ok(Outcome::Failed(_)) => failed += 1,
            Ok(Outcome::Interrupted) => stopped = Some(Ok(ExitCode::from(INTERRUPTED))),
            Err(error) => stopped = Some(Err(error)),
        }
    }
    if let Some(stopped) = stopped {
        return stopped;
    }
    if failed == 0 {
        return Ok(ExitCode::SUCCESS);
    }
    if !how.is_quiet {
        told!("pillars: {failed} of {total} notebooks failed");
    }
    Ok(ExitCode::FAILURE)
}

async fn one(mut document: Document, how: Rc<How>, finish: Finish) -> Result<Outcome> {
    let path = document.path.clone();
    let dir =
        std::path::absolute(&path)?.parent().map_or_else(|| PathBuf::from("."), Path::to_owned);
    let begun = Instant::now();
    let (mut interrupt, mut terminate) =
        (signals(SignalKind::interrupt())?, signals(SignalKind::terminate())?);
    let variables = [&how.variables[..], &document.variables].concat();
    let started = tokio::select! {
        started = Session::start(&dir, &variables) => started,
        _ = interrupt.recv() => return Ok(Outcome::Interrupted),
        _ = terminate.recv() => return Ok(Outcome::Interrupted),
    };
    let mut session = started.with_context(|| format!("cannot run {}", path.display()))?;
    document.set_language(session.language.clone());
    let outcome = tokio::select! {
        outcome = cells(&mut document, &mut session, &how) => outcome,
        _ = interrupt.recv() => Ok(Outcome::Interrupted),
        _ = terminate.recv() => Ok(Outcome::Interrupted),
    };
    // Also after a failure, since an outdated point may be its cause.
    for sentence in reuse(&session.notes_of_sweeps()) {
        tell(&format!("{}: {sentence}", path.display()), true);
    }
    let came = *outcome.as_ref().unwrap_or(&Outcome::Failed(None));
    let ended = finish(document, came, begun.elapsed());
    session.close().await;
    outcome.and(ended)
}

/// Runs the cells in order, up to the first that fails.
async fn cells(document: &mut Document, session: &mut Session, how: &How) -> Result<Outcome> {
    let has_lines = document.cells().iter().any(|cell| cell[LINES].is_array());
    let text = pillars_lecture::pair::text_of(document).filter(|_| has_lines);
    let path = text.as_ref().unwrap_or(&document.path).display().to_string();
    let mut left_out: Vec<String> = Vec::new();
    let mut outputs = Outputs::default();
    for index in 0..document.cells().len() {
        let cell = &document.cells()[index];
        let code = cell["source"].as_str().unwrap_or_default().to_owned();
        if cell["cell_type"] != "code" || code.trim().is_empty() || has_tag(cell, "skip-execution")
        {
            continue;
        }
        let (name, may_fail) = (cell_name(index, cell), has_tag(cell, "raises-exception"));
        let begun = Instant::now();
        let total = document.cells().len();
        tell(&format!("{path}: {name} of {total} …"), false);
        let cells = document.cells_mut();
        outputs.begin(cells, index);
        let mut publish = |kind: &str, content: &Value| {
            if !(how.keeps_cleared && kind == "clear_output") {
                outputs.take(cells, index, kind, content);
            }
        };
        let ending = session.execute(&code, how.limit, &mut publish).await?;
        tell(&format!("{path}: {name} of {total}, {}", seconds(begun.elapsed())), !how.is_quiet);
        let error = match ending {
            Ending::Fine => continue,
            Ending::Failed(_) if may_fail => continue,
            // The cell needs points that other runs measure, or a definition of a cell that was skipped for
            // that reason.
            Ending::Failed(error)
                if how.is_part
                    && (error["ename"] == "OtherParts"
                        || !left_out.is_empty() && error["ename"] == "CompileError") =>
            {
                left_out.push(name);
                continue;
            }
            Ending::Failed(error) if how.allows_errors => {
                report(&path, index, &document.cells()[index], &error);
                continue;
            }
            Ending::Failed(error) => error,
            Ending::Late => {
                ours(document.cells_mut(), index, session::late(how.limit.unwrap_or_default()))
            }
            Ending::Died(how) => ours(document.cells_mut(), index, session::died(&how)),
        };
        if !how.is_quiet {
            report(&path, index, &document.cells()[index], &error);
        }
        return Ok(Outcome::Failed(Some(index)));
    }
    if !left_out.is_empty() {
        tell(
            &format!("{path}: skipped cells that need other parts: {}", left_out.join(", ")),
            true,
        );
    }
    Ok(Outcome::Fine)
}

/// Adds an error that the kernel could not report to the cell. It replaces any error that the kernel reported while the
/// cell was being stopped.
fn ours(cells: &mut [Value], index: usize, error: Value) -> Value {
    let outputs = outputs::outputs(cells, index);
    outputs.retain(|output| output["output_type"] != "error");
    outputs.push(outputs::error(&error));
    error
}

/// Prints which cell has failed, and its error.
pub fn report(path: &str, index: usize, cell: &Value, error: &Value) {
    let text = |value: &Value| relocated(value.as_str().unwrap_or_default(), cell);
    let (name, message) = (text(&error["ename"]), text(&error["evalue"]));
    told!("{path}: {} failed: {name}: {message}", cell_name(index, cell));
    let traceback = Vec::from_iter(error["traceback"].as_array().into_iter().flatten().map(text));
    show_traceback(&json!({ "traceback": traceback }));
}

/// Rewrites the places in this cell. The kernel counts only the cells that it runs, so it has another number for it.
fn relocated(text: &str, cell: &Value) -> String {
    let place = |rest: &str| {
        let after = rest.trim_start_matches(|c: char| c.is_ascii_digit());
        let number = rest[..rest.len() - after.len()].parse::<usize>().ok();
        match number.and_then(|number| cell[LINES].get(number.checked_sub(1)?)) {
            Some(line) => format!("line {line} of the text{after}"),
            None => format!("line {rest}"),
        }
    };
    let own = format!("cell {}, line ", cell["execution_count"]);
    let mut parts = text.split(&own);
    parts.next().unwrap_or_default().to_owned() + &parts.map(place).collect::<String>()
}

/// Prints the lines of a cell's error, in colour on a terminal.
pub fn show_traceback(error: &Value) {
    for line in error["traceback"].as_array().into_iter().flatten().filter_map(Value::as_str) {
        if can_rewrite() {
            told!("{line}");
        } else {
            told!("{}", plain(line));
        }
    }
}

/// A line of progress: on a terminal the next one replaces it, elsewhere only the final one is printed.
pub fn tell(line: &str, done: bool) {
    match (can_rewrite(), done) {
        (true, true) => told!("\r\x1b[K{line}"),
        (true, false) => _ = write!(stderr(), "\r\x1b[K{line}"),
        (false, true) => told!("{line}"),
        (false, false) => {}
    }
}

/// The notebook at `path`, or all notebooks in that folder, each with its path relative to the folder.
pub fn notebooks(path: &Path) -> Result<Vec<(PathBuf, PathBuf)>> {
    if !path.is_dir() {
        let name = path.file_name().map(PathBuf::from);
        return Ok(vec![(
            path.to_owned(),
            name.context("the path of a notebook must end in the name of a file")?,
        )]);
    }
    let mut found = Vec::new();
    // Links come last, because the folder to which one leads may also be found by its own name.
    let (mut starts, mut seen) = (VecDeque::from([path.to_owned()]), BTreeSet::new());
    let mut is_new = |folder: &Path| seen.insert(fs::canonicalize(folder).unwrap_or_default());
    while let Some(start) = starts.pop_front() {
        if !is_new(&start) {
            continue;
        }
        let is_wanted =
            |it: &DirEntry| is_visible(it) && (!it.file_type().is_dir() || is_new(it.path()));
        for entry in WalkDir::new(&start).min_depth(1).into_iter().filter_entry(is_wanted) {
            let entry = entry.map_err(unreadable_folder)?.into_path();
            if entry.is_dir() {
                starts.extend(entry.is_symlink().then_some(entry));
            } else if entry.extension().is_some_and(|extension| extension == "ipynb") {
                let name = entry.strip_prefix(path).unwrap_or(&entry).to_owned();
                found.push((entry, name));
            }
        }
    }
    if found.is_empty() {
        bail!(
            "there is no notebook (*.ipynb) in the folder {}; name a lecture in a text file by itself",
            path.display()
        );
    }
    found.sort();
    Ok(found)
}

pub fn positive_seconds(text: &str) -> Result<Duration, String> {
    let seconds: Option<f64> = text.parse().ok().filter(|seconds| *seconds > 0.0);
    let duration = seconds.and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
    duration.ok_or_else(|| "a number of seconds above 0 is needed, such as 30 or 0.5".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_that_links_lead_to_is_walked_once() {
        let root = std::env::temp_dir().join(format!("pillars-links-{}", std::process::id()));
        fs::create_dir_all(root.join("in/below")).unwrap();
        fs::create_dir(root.join("out")).unwrap();
        for name in ["in/one.ipynb", "in/below/two.ipynb", "out/three.ipynb"] {
            fs::write(root.join(name), "").unwrap();
        }
        for (folder, link) in [("in", "in/again"), ("in/below", "in/also"), ("out", "in/other")] {
            pillars_unix::link(&root.join(folder), &root.join(link)).unwrap();
        }
        let found = notebooks(&root.join("in")).unwrap();
        let names: Vec<_> = found.iter().map(|(_, name)| name.to_str().unwrap()).collect();
        assert_eq!(names, ["below/two.ipynb", "one.ipynb", "other/three.ipynb"]);
        fs::remove_dir_all(root).unwrap();
    }
}
