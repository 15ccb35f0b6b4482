//! Runs cargo, reports its progress, and selects the build artifacts that cells need.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io::{BufRead as _, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::error::LibraryError;
use crate::goal::Goal;
use crate::places;
use crate::progress::{Progress, Stage};
use crate::toolchain::Toolchain;
use crate::wrapper;

/// How many of cargo's last lines an error shows.
const LAST_LINES: usize = 12;

/// The result of a build.
pub(crate) struct Built {
    /// The executable, or the dynamic library with the metadata and procedural macros that rustc needs with it.
    pub(crate) files: Vec<PathBuf>,
    /// The number of crates in the build, including procedural macros and their dependencies.
    pub(crate) crates: usize,
    /// The wall-clock compile time of each crate that was compiled, in seconds. Crates compile in parallel.
    pub(crate) took: BTreeMap<String, f64>,
}

/// Builds a goal, usually in the checkout's own target folder. An interrupted build continues where it stopped.
///
/// Stale incremental data of the workspace's incremental crates can cause undefined symbols at link time. The only remedy is to
/// clean those crates and build again: <https://github.com/rust-lang/rust/issues/81280>.
pub(crate) fn build(
    goal: &Goal,
    root: &Path,
    toolchain: &Toolchain,
    report: &mut dyn FnMut(Progress),
) -> Result<Built, LibraryError> {
    match try_to_build(goal, root, toolchain, report) {
        Err(LibraryError::Cargo(said)) if said.contains("ndefined") && said.contains("anon.") => {
            let mut command = cargo(root, toolchain);
            command.args(["clean", "--profile", goal.profile]);
            let own = ["base", "charts", "course", "ipc", "unix"];
            command.args(own.map(|name| format!("-ppillars-{name}")));
            let folder = places::build_dir(root)?;
            if !folder.starts_with(root) {
                command.env("CARGO_TARGET_DIR", &folder);
            }
            command.output().map_err(LibraryError::NoCargo)?;
            try_to_build(goal, root, toolchain, report)
        }
        built => built,
    }
}

fn try_to_build(
    goal: &Goal,
    root: &Path,
    toolchain: &Toolchain,
    report: &mut dyn FnMut(Progress),
) -> Result<Built, LibraryError> {
    let mut progress = Progress {
        stage: Stage::Downloading,
        done: 0,
        total: 0,
        name: String::new(),
        fraction: 0.0,
    };
    report(progress.clone());
    let crates = Crates::of(goal, root, toolchain)?;
    progress.total = crates.all.len();
    let whole: f64 = crates.all.iter().map(|name| goal.weight(name)).sum();

    let mut command = cargo(root, toolchain);
    command.args(goal.arguments).args(["-p", goal.package, "--locked", "--profile", goal.profile]);
    command.args(crate::toolchain::takes_any_rust().then_some("--ignore-rust-version"));
    command.arg("--message-format=json-render-diagnostics");
    if !goal.flags.is_empty() {
        command.arg("--").args(&goal.flags);
    }
    let folder = places::build_dir(root)?;
    if let Some(script) = goal.wrapper {
        wrapper::set(script, &folder, &mut command)?;
    }
    if !folder.starts_with(root) {
        command.env("CARGO_TARGET_DIR", &folder);
    }
    let notes = Notes::new(goal, &folder);
    let mut running = Running::start(&mut command)?;
    let (mut files, mut finished, mut work) = (Vec::new(), BTreeSet::new(), 0.0);
    let (mut begun, mut took) = (BTreeMap::new(), BTreeMap::new());
    let (mut last, mut is_full) = (VecDeque::new(), false);
    let events = running.events();
    loop {
        match events.recv_timeout(SILENCE) {
            Err(RecvTimeoutError::Disconnected) => break,
            Err(RecvTimeoutError::Timeout) => {
                let others = notes.read().filter(|_| progress.stage == Stage::Waiting);
                report(others.unwrap_or_else(|| progress.clone()));
            }
            Ok(Event::Said(line)) => {
                is_full |= reports_full_disk(&line);
                match told(&line) {
                    Some((stage, name)) => {
                        begun.entry(name.clone()).or_insert_with(Instant::now);
                        (progress.stage, progress.name) = (stage, name);
                    }
                    None => remember(&mut last, line),
                }
                report(progress.clone());
            }
            Ok(Event::Made(artifact)) => {
                files.extend(artifact.wanted(&crates, &goal.file));
                if artifact.is_crate && finished.insert(artifact.package.clone()) {
                    if let Some(begun) = begun.get(&artifact.package) {
                        took.insert(artifact.package.clone(), begun.elapsed().as_secs_f64());
                    }
                    work += goal.weight(&artifact.package);
                    let is_running =
                        |name: &&String| crates.all.contains(*name) && !finished.contains(*name);
                    if let Some(name) =
                        begun.keys().filter(is_running).max_by_key(|name| begun[*name])
                    {
                        progress.name.clone_from(name);
                    }
                    progress.done = finished.len().min(progress.total);
                    progress.fraction = (work / whole).min(1.0);
                    notes.write(&progress);
                    report(progress.clone());
                }
            }
        }
    }
    if !running.succeeded() {
        let said = last.make_contiguous().join("\n");
        return Err(if is_full { LibraryError::DiskFull(folder) } else { failure(&said) });
    }
    // A program needs no metadata.
    if let Some(program) = files.iter().find(|file| file.extension().is_none()) {
        files = vec![program.clone()];
    }
    if files.is_empty() {
        return Err(LibraryError::Cargo(format!(
            "no error, but it did not create {}",
            goal.package
        )));
    }
    files.sort();
    files.dedup();
    Ok(Built { files, crates: progress.total, took })
}

/// When cargo is silent this long, the progress is reported again, because a progress bar skips reports that come in
/// quick succession. If cargo waits for another build, that build's progress is reported.
const SILENCE: Duration = Duration::from_secs(1);

/// A file to which the building process writes its progress, for other processes that wait for the same build.
struct Notes {
    file: PathBuf,
    /// Whether this process is the one that builds.
    is_ours: Cell<bool>,
}

impl Notes {
    fn new(goal: &Goal, folder: &Path) -> Self {
        let file = folder.join(format!("{}-{}.progress", goal.package, goal.profile));
        Self { file, is_ours: Cell::new(false) }
    }

    fn write(&self, Progress { done, total, fraction, .. }: &Progress) {
        // Errors are ignored: waiting processes then show no progress bar, but still get the library.
        let _ = std::fs::write(&self.file, format!("{done} {total} {fraction}"));
        self.is_ours.set(true);
    }

    fn read(&self) -> Option<Progress> {
        let text = std::fs::read_to_string(&self.file).ok()?;
        let mut numbers = text.split(' ');
        Some(Progress {
            stage: Stage::Waiting,
            done: numbers.next()?.parse().ok()?,
            total: numbers.next()?.parse().ok()?,
            fraction: numbers.next()?.parse().ok()?,
            name: String::new(),
        })
    }
}

impl Drop for Notes {
    fn drop(&mut self) {
        if self.is_ours.get() {
            let _ = std::fs::remove_file(&self.file);
        }
    }
}

/// The names (`name vX.Y.Z`) of the crates that make up the library.
struct Crates {
    /// All crates that cargo compiles, including the dependencies of build scripts and procedural macros.
    all: BTreeSet<String>,
    /// The crates whose code is linked into the library.
    linked: BTreeSet<String>,
}

impl Crates {
    fn of(goal: &Goal, root: &Path, toolchain: &Toolchain) -> Result<Self, LibraryError> {
        Ok(Self {
            all: tree(goal, root, toolchain, "normal,build")?,
            linked: tree(goal, root, toolchain, "normal,no-proc-macro")?,
        })
    }
}

fn tree(
    goal: &Goal,
    root: &Path,
    toolchain: &Toolchain,
    edges: &str,
) -> Result<BTreeSet<String>, LibraryError> {
    let mut command = cargo(root, toolchain);
    command.args(["tree", "-p", goal.package, "--locked", "--prefix", "none", "-e", edges]);
    let output = command.output().map_err(LibraryError::NoCargo)?;
    if !output.status.success() {
        return Err(failure(&String::from_utf8_lossy(&output.stderr)));
    }
    let text = String::from_utf8_lossy(&output.stdout);
    let name = |line: &str| line.split(' ').take(2).collect::<Vec<_>>().join(" ");
    Ok(text.lines().filter(|line| !line.is_empty()).map(name).collect())
}

fn cargo(root: &Path, toolchain: &Toolchain) -> Command {
    let mut command = Command::new(&toolchain.cargo);
    command.current_dir(root).stdin(Stdio::null());
    // A build script watches `RUSTC`. Setting that would recompile all that the library shares with the program and the tests.
    command.env_remove("RUSTC").env("CARGO_BUILD_RUSTC", &toolchain.rustc);
    command.env("CARGO_TERM_COLOR", "never").env("CARGO_TERM_PROGRESS_WHEN", "never");
    // Inherited flags would change the library without changing its fingerprint. Where `CI` or `TF_BUILD` is set, cargo
    // compiles nothing incrementally, and each cell would then compile the code that drops the library's values.
    for flags in [
        "RUSTFLAGS",
        "CARGO_ENCODED_RUSTFLAGS",
        "CARGO_BUILD_RUSTFLAGS",
        "CARGO_BUILD_TARGET",
        "CARGO_BUILD_INCREMENTAL",
        "CARGO_INCREMENTAL",
        "CI",
        "TF_BUILD",
    ] {
        command.env_remove(flags);
    }
    forget_outer(&mut command);
    command
}

/// Removes the environment variables with which an outer `cargo run` or `cargo test` describes its own package. Build
/// scripts watch these variables, so a change would recompile their crates and all dependents.
pub fn forget_outer(command: &mut Command) {
    for (name, _) in std::env::vars_os() {
        let is_of_package = |text: &str| {
            ["CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|begin| text.starts_with(begin))
        };
        if name.to_str().is_some_and(is_of_package) {
            command.env_remove(&name);
        }
    }
}

/// A running cargo process, which is killed when this value is dropped.
struct Running {
    child: Child,
}

/// Output of cargo: a line on standard error, or a finished artifact.
enum Event {
    Said(String),
    Made(Artifact),
}

impl Running {
    fn start(command: &mut Command) -> Result<Self, LibraryError> {
        let child = command
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .map_err(LibraryError::NoCargo)?;
        Ok(Self { child })
    }

    /// Cargo's output until it closes both streams. The order is preserved within each stream.
    fn events(&mut self) -> Receiver<Event> {
        let (sender, receiver) = mpsc::channel();
        if let Some(stdout) = self.child.stdout.take() {
            forward(stdout, sender.clone(), |line| Artifact::parse(&line).map(Event::Made));
        }
        if let Some(stderr) = self.child.stderr.take() {
            forward(stderr, sender, |line| Some(Event::Said(line)));
        }
        receiver
    }

    fn succeeded(&mut self) -> bool {
        self.child.wait().is_ok_and(|status| status.success())
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn forward(
    stream: impl Read + Send + 'static,
    sender: Sender<Event>,
    parse: fn(String) -> Option<Event>,
) {
    thread::spawn(move || {
        for line in BufReader::new(stream).lines().map_while(Result::ok) {
            if parse(line).is_some_and(|event| sender.send(event).is_err()) {
                break;
            }
        }
    });
}

/// One of cargo's `compiler-artifact` messages.
#[derive(Debug, PartialEq)]
struct Artifact {
    /// `name vX.Y.Z`, as [`Crates`] has it.
    package: String,
    /// A library or macro, not a build script.
    is_crate: bool,
    is_macro: bool,
    is_program: bool,
    files: Vec<PathBuf>,
}

impl Artifact {
    fn parse(line: &str) -> Option<Self> {
        let message: Value = serde_json::from_str(line).ok()?;
        if message["reason"] != "compiler-artifact" {
            return None;
        }
        let kinds = message["target"]["kind"].as_array()?;
        let has = |kind: &str| kinds.iter().any(|other| other == kind);
        let files = message["filenames"].as_array()?.iter().filter_map(Value::as_str);
        Some(Self {
            package: package_name(message["package_id"].as_str()?)?,
            is_crate: !has("custom-build"),
            is_macro: has("proc-macro"),
            is_program: has("bin"),
            files: files.map(PathBuf::from).collect(),
        })
    }

    /// The files of this artifact to keep: an executable, or the files that rustc reads when it compiles a cell. Those
    /// are the library itself, the metadata of its crates, and procedural macros.
    fn wanted(&self, crates: &Crates, library: &str) -> Vec<PathBuf> {
        let ending = std::env::consts::DLL_EXTENSION;
        let keep = |file: &&PathBuf| match file.extension() {
            Some(extension) if extension == "rmeta" => crates.linked.contains(&self.package),
            _ if file.ends_with(library) => true,
            Some(extension) if extension == ending => self.is_macro,
            _ => self.is_program,
        };
        self.files.iter().filter(keep).cloned().collect()
    }
}

/// `name vX.Y.Z` from a package's id: `…/folder#X.Y.Z`, `…#name@X.Y.Z`.
fn package_name(id: &str) -> Option<String> {
    let (source, rest) = id.rsplit_once('#')?;
    let (name, version) = match rest.rsplit_once('@') {
        Some(both) => both,
        None => (source.rsplit('/').next()?, rest),
    };
    Some(format!("{name} v{version}"))
}

/// The build stage and the crate that a line of cargo's output reports.
fn told(line: &str) -> Option<(Stage, String)> {
    let (verb, rest) = line.trim_start().split_once(' ')?;
    let stage = match verb {
        "Blocking" => Stage::Waiting,
        "Updating" | "Downloading" | "Downloaded" => Stage::Downloading,
        "Compiling" | "Finished" | "Fresh" => Stage::Compiling,
        _ => return None,
    };
    let is_crate = matches!(verb, "Compiling" | "Downloaded");
    let name = rest.split(' ').take(2).filter(|_| is_crate).collect::<Vec<_>>().join(" ");
    Some((stage, name))
}

fn remember(last: &mut VecDeque<String>, line: String) {
    if line.trim().is_empty() {
        return;
    }
    if last.len() == LAST_LINES {
        last.pop_front();
    }
    last.push_back(line);
}

/// Whether this output of cargo, rustc or a linker says that the disk is full.
pub fn reports_full_disk(said: &str) -> bool {
    said.contains("No space left on device") || said.to_lowercase().contains("quota exceeded")
}

/// Classifies cargo's failure as a network error or another error.
fn failure(said: &str) -> LibraryError {
    const SIGNS: [&str; 11] = [
        "offline mode",
        "failed to download",
        "download of",
        "spurious network error",
        "Could not resolve",
        "Couldn't connect",
        "Failed to connect",
        "failed to connect",
        "network failure",
        "--offline was specified",
        "attempting to make an HTTP request",
    ];
    let lines: Vec<&str> = said.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    let kept = lines[lines.len().saturating_sub(LAST_LINES)..].join("\n");
    if SIGNS.iter().any(|sign| said.contains(sign)) {
        return LibraryError::Network(kept);
    }
    LibraryError::Cargo(kept)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn package_ids_in_both_forms() {
        for (id, expected) in [
            ("registry+https://example.org/index#polars@0.55.0", "polars v0.55.0"),
            (
                "path+file:///home/me/src/library/pillars#pillars-course@0.1.0",
                "pillars-course v0.1.0",
            ),
            ("path+file:///home/me/src/either#1.0.0", "either v1.0.0"),
        ] {
            assert_eq!(package_name(id).as_deref(), Some(expected));
        }
    }

    #[test]
    fn lines_that_tell_progress() {
        for (line, expected) in [
            ("   Compiling polars-core v0.55.0", Some((Stage::Compiling, "polars-core v0.55.0"))),
            (
                "   Compiling pillars-course v0.1.0 (/x/y)",
                Some((Stage::Compiling, "pillars-course v0.1.0")),
            ),
            ("    Blocking waiting for file lock on build directory", Some((Stage::Waiting, ""))),
            (" Downloading crates ...", Some((Stage::Downloading, ""))),
            ("error: no matching package", None),
        ] {
            assert_eq!(
                told(line),
                expected.map(|(stage, name)| (stage, name.to_owned())),
                "{line}"
            );
        }
    }

    #[test]
    fn a_missing_network_is_recognised() {
        let offline =
            "error: failed to download from the index\nCaused by:\n  [6] Could not resolve host: x";
        std::assert_matches!(failure(offline), LibraryError::Network(_));
        std::assert_matches!(failure("error[E0308]: mismatched types"), LibraryError::Cargo(_));
    }
}
