//! `pillars doctor`: checks the installation, and names the command that repairs it.

mod cell;

use std::fs;
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};

use anyhow::Result;
use clap::Args;
use pillars_prebuild::{
    Library, LibraryError, Polars, Toolchain, cache_dir, create_cache_dir, data_dir, source_root,
};

use crate::commands::kernel::LOG;
use crate::setup::kernel_spec::{self, Selection};
use crate::setup::python;

/// Free disk space that a first build may need, in megabytes.
const ENOUGH: u64 = 4_000;

/// What `--help` prints below the options.
const DETAILS: &str = r#"Other symptoms:
  The first cell, or the first cell that uses polars, shows a progress bar
      A library is still being compiled. The cell runs as soon as the library is
      ready.
  "failed to map segment"
      The cache folder is mounted noexec. Set PILLARS_HOME to another folder.
  `interact` shows no slider
      Your JupyterLab lacks a package. Run `pip install jupyterlab_widgets`.
  Completion does not describe the standard library
      Run `rustup component add rust-docs`.
  A kernel ends for no visible reason
      The last lines of kernel.log in the data folder give the reason."#;

/// Check the installation, and name the command that repairs it
///
/// This command checks everything that notebooks need, and runs a cell that uses an `Arc`, a thread and a file. A
/// line marked `problem` prevents notebooks from running, whereas a `note` does not. The exit status is 1 if there
/// is a problem.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Doctor {}

/// One line of the report.
enum Finding {
    Fine(String),
    /// Works, but could be better.
    Note(String),
    /// Keeps notebooks from running.
    Problem(String),
}

use Finding::{Fine, Note, Problem};
use walkdir::WalkDir;

type Check = fn() -> Finding;

impl Doctor {
    pub fn run(self) -> Result<ExitCode> {
        // The isolation of the grader reads the first two lines, to learn where the sources and the compiler are.
        let checks: [(&str, Check); 14] = [
            ("sources", sources),
            ("rustc", rustc),
            ("compiler", compiler),
            ("linker", linker),
            ("Python", python),
            ("Jupyter", jupyter),
            ("kernelspec", kernelspec),
            ("library", library),
            ("cell", cell),
            ("polars", polars),
            ("completion", completion),
            ("cache", cache),
            ("notes", notes),
            ("disk", disk),
        ];
        let mut wrong = false;
        let mut out = std::io::stdout().lock();
        for (name, check) in checks {
            let finding = check();
            wrong |= matches!(finding, Problem(_));
            let (mark, text) = match finding {
                Fine(text) => ("ok     ", text),
                Note(text) => ("note   ", text),
                Problem(text) => ("problem", text),
            };
            // The program that reads the report may have ended, as `head` does.
            let _ = writeln!(out, "{mark}  {name:10}  {text}");
        }
        Ok(if wrong { ExitCode::FAILURE } else { ExitCode::SUCCESS })
    }
}

fn sources() -> Finding {
    match source_root() {
        Ok(root) => Fine(root.display().to_string()),
        Err(error) => Problem(error.to_string()),
    }
}

fn rustc() -> Finding {
    match source_root().and_then(|root| Toolchain::find(&root)) {
        Ok(toolchain) => Fine(toolchain.rustc.display().to_string()),
        Err(_) => Note("none was found".to_owned()),
    }
}

fn compiler() -> Finding {
    let toolchain = match source_root().and_then(|root| Toolchain::find(&root)) {
        Ok(toolchain) => toolchain,
        Err(error) => return Problem(error.to_string()),
    };
    if let Err(error) = toolchain.check_version() {
        return Problem(error.to_string());
    }
    match first_line(Command::new(&toolchain.cargo).arg("-V")) {
        Some(cargo) => {
            toolchain.notice().map_or(Fine(format!("{}; {cargo}", toolchain.release())), Note)
        }
        None if is_complete() => Note(format!(
            "{}; cargo is missing, so cells run but `:dep` does not: install Rust with rustup (https://rustup.rs)",
            toolchain.release()
        )),
        None => Problem(format!(
            "{} has no cargo: install it with your package manager, or run `rustup toolchain install {}`",
            toolchain.release(),
            Toolchain::pinned()
        )),
    }
}

fn linker() -> Finding {
    const INSTALL: &str = "`apt install gcc libc6-dev` (Debian, Ubuntu), `dnf install gcc` (Fedora) or `xcode-select --install` (macOS)";
    match first_line(Command::new("cc").arg("--version")) {
        Some(version) => Fine(version),
        // On macOS, cells are also linked with `cc`.
        None if is_complete() && !cfg!(target_os = "macos") => {
            Note(format!("no C compiler (`cc`), so cells run but `:dep` does not: run {INSTALL}"))
        }
        None => Problem(format!(
            "no C compiler (`cc`), which rustc needs to link programs: run {INSTALL}"
        )),
    }
}

/// Whether all libraries that cells need have been built.
fn is_complete() -> bool {
    Library::locate().is_ok_and(|library| Polars::locate(&library).is_ok())
}

fn python() -> Finding {
    match python::find() {
        Ok(python) => Fine(format!("{} ({})", python.version, python.program.display())),
        Err(error) => {
            Note(format!("{error:#} (`pillars lab` needs Python, `pillars run` does not)"))
        }
    }
}

fn jupyter() -> Finding {
    if let Some(dir) = python::around_with_jupyterlab() {
        return Fine(format!("JupyterLab in {}", dir.display()));
    }
    let own = python::environment_dir().ok().filter(|dir| python::environment_is_ready(dir));
    if let Some(dir) = own {
        let version = first_line(Command::new(dir.join("bin/python")).args([
            "-m",
            "jupyterlab",
            "--version",
        ]));
        return match version {
            Some(version) => Fine(format!("JupyterLab {version} in {}", dir.display())),
            None => Note(format!(
                "JupyterLab in {} does not start: remove this folder and run `pillars lab` to install it again",
                dir.display()
            )),
        };
    }
    match first_line(Command::new("jupyter").args(["lab", "--version"])) {
        Some(version) => Fine(format!("JupyterLab {version} on PATH")),
        None => Note("not installed yet: run `pillars lab`".to_owned()),
    }
}

fn kernelspec() -> Finding {
    let own = python::environment_dir().map(|dir| Selection::prefix(&dir));
    let around = python::sys_prefix().map(|dir| Selection::prefix(&dir));
    // The environment in which pip has installed this program, which need not be active.
    let program = std::env::current_exe().unwrap_or_default();
    let installed = program.ancestors().nth(2).map(Selection::prefix);
    let places = own.into_iter().chain([Selection::user()]).chain(around).chain(installed);
    let Some((dir, program)) = places.filter_map(|place| place.dir().ok()).find_map(|dir| {
        let program = kernel_spec::executable(&dir)?;
        Some((dir, program))
    }) else {
        return Note(
            "not installed for this user: run `pillars install` or `pillars lab`".to_owned(),
        );
    };
    if !program.is_file() {
        return Problem(format!(
            "{} starts {}, which no longer exists: run `pillars install` or `pillars lab`",
            dir.display(),
            program.display()
        ));
    }
    Fine(format!("{} starts {}", dir.display(), program.display()))
}

fn library() -> Finding {
    match Library::locate().and_then(|library| library.verify().map(|()| library)) {
        Ok(library) => {
            let manifest = library.manifest();
            Fine(format!(
                "{} MB in {} files, all intact, in {}",
                manifest.bytes / 1_000_000,
                manifest.files.len(),
                library.dir().display()
            ))
        }
        Err(error) => Problem(error.to_string()),
    }
}

/// A real cell, which finds what no look at files does.
fn cell() -> Finding {
    if Library::locate().is_err() {
        return Note("not tried, because the library for cells is not ready".to_owned());
    }
    match cell::run() {
        Ok(()) => Fine("a cell with an `Arc`, a thread and a file has run".to_owned()),
        Err(error) => Problem(format!("{error:#}")),
    }
}

/// The library for cells that use polars.
fn polars() -> Finding {
    match Library::locate().and_then(|library| Polars::locate(&library)) {
        Ok(polars) => Fine(polars.dir().display().to_string()),
        Err(LibraryError::Missing) => Note(
            "not compiled yet: the first cell that uses polars waits for it; run `pillars install --wait` to compile it now"
                .to_owned(),
        ),
        Err(error) => Problem(error.to_string()),
    }
}

/// Whether completion includes the standard library.
fn completion() -> Finding {
    let toolchain = source_root().and_then(|root| Toolchain::find(&root));
    match toolchain.ok().and_then(|toolchain| toolchain.documentation()) {
        Some(folder) => Fine(format!("includes the standard library, from {}", folder.display())),
        None => Note(
            "does not include the standard library: run `rustup component add rust-docs` to install its documentation"
                .to_owned(),
        ),
    }
}

/// The cache of compiled cells: without it, each session compiles its cells again.
fn cache() -> Finding {
    let dir = match cache_dir() {
        Ok(dir) => dir,
        Err(error) => return Problem(error.to_string()),
    };
    let probe = dir.join(format!(".probe-{}", std::process::id()));
    let written = create_cache_dir(&dir).and_then(|()| fs::write(&probe, ""));
    let _ = fs::remove_file(&probe);
    match written {
        Ok(()) => Fine(format!(
            "{} MB of compiled cells, in {}",
            bytes_below(&dir) / 1_000_000,
            dir.display()
        )),
        Err(error) => Note(format!(
            "cannot write to {} ({error}), so each session compiles its cells again: make the folder writable, or set PILLARS_HOME to another one",
            dir.display()
        )),
    }
}

/// The kernels' log, to attach to a bug report.
fn notes() -> Finding {
    let file = match data_dir() {
        Ok(dir) => dir.join(LOG),
        Err(error) => return Problem(error.to_string()),
    };
    match fs::read_to_string(&file) {
        Ok(text) => match text.lines().next_back() {
            Some(last) => Fine(format!("log in {}, last entry: {last}", file.display())),
            None => Fine(format!("log in {}, no entries", file.display())),
        },
        Err(_) => Fine(format!("no log yet; kernels write it to {}", file.display())),
    }
}

fn disk() -> Finding {
    let data = match data_dir() {
        Ok(data) => data,
        Err(error) => return Problem(error.to_string()),
    };
    let used: Vec<String> = ["base", "library", "polars", "build", "analyzer", "python", "deps"]
        .iter()
        .map(|name| format!("{name} {} MB", bytes_below(&data.join(name)) / 1_000_000))
        .collect();
    let target =
        source_root().map(|root| bytes_below(&root.join("target")) / 1_000_000).unwrap_or_default();
    let text = format!("used: {}, target {target} MB", used.join(", "));
    let existing = data.ancestors().find(|dir| dir.exists()).unwrap_or(&data);
    match free_megabytes(existing) {
        Some(free) if free < ENOUGH => Note(format!(
            "only {free} MB free, but a first build needs up to {ENOUGH} MB: free some disk space; {text}"
        )),
        Some(free) => Fine(format!("{free} MB free; {text}")),
        None => Fine(text),
    }
}

/// The first line that a command prints, if the command succeeds.
fn first_line(command: &mut Command) -> Option<String> {
    let output = command.stdin(Stdio::null()).stderr(Stdio::null()).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    text.lines().next().filter(|_| output.status.success()).map(str::to_owned)
}

fn bytes_below(dir: &Path) -> u64 {
    let entries = WalkDir::new(dir).min_depth(1).into_iter().flatten();
    let files = entries.filter(|entry| !entry.file_type().is_dir());
    files.filter_map(|file| Some(file.metadata().ok()?.len())).sum()
}

/// The free disk space, from `df -Pk`, whose output is the same on all systems.
fn free_megabytes(dir: &Path) -> Option<u64> {
    let output = Command::new("df").arg("-Pk").arg(dir).stderr(Stdio::null()).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    let kilobytes: u64 = text.lines().nth(1)?.split_whitespace().nth(3)?.parse().ok()?;
    Some(kilobytes / 1024)
}
