//! What the integration tests share: the program with a home of its own, and
//! the Python environment of its clients.

#![allow(dead_code, reason = "each test program uses its part")]

pub mod notebooks;

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::OnceLock;

/// Tests of the kernel need no fast tables; benchmarks measure what readers have.
const QUICK: &str = if cfg!(debug_assertions) { "1" } else { "0" };

/// The program, with its data below cargo's target folder; the library for cells is there.
pub fn pillars() -> Command {
    let mut program = bare_pillars();
    program.env("JUPYTER_DATA_DIR", installed());
    program
}

/// The program, with its data below cargo's target folder.
pub fn bare_pillars() -> Command {
    let mut program = Command::new(env!("CARGO_BIN_EXE_pillars"));
    program.env("PILLARS_HOME", home()).env("PILLARS_QUICK", QUICK);
    program
}

/// A program of the clients' environment, with our kernel among its kernels.
pub fn jupyter(program: &str) -> Command {
    // Fetches the environment while the library is compiled.
    let installed = installed();
    let mut command = Command::new(environment().join("bin").join(program));
    command.env("PILLARS_HOME", home()).env("JUPYTER_DATA_DIR", installed);
    command.env("PILLARS_QUICK", QUICK);
    // A session finds no cells of others.
    command.env("PILLARS_HISTORY", "0");
    command
}

/// Pytest on a file in `tests/clients`.
pub fn pytest(file: &str) -> Command {
    let mut python = jupyter("python");
    python
        .args(["-m", "pytest"])
        .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients").join(file));
    python
}

/// For engines inside the test itself: the same home, with the library in it.
pub fn use_home() {
    installed();
    // SAFETY: called before there are threads.
    unsafe {
        std::env::set_var("PILLARS_HOME", home());
        std::env::set_var("PILLARS_QUICK", QUICK);
    }
}

/// An empty folder for a test's files.
pub fn scratch(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).unwrap();
    folder
}

/// All that a program said.
pub fn shown(ran: &Output) -> String {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    format!("{}\n{}{}", ran.status, text(&ran.stdout), text(&ran.stderr))
}

fn home() -> PathBuf {
    // A home with one library has no choice between two.
    let name = if QUICK == "1" { "pillars-home" } else { "pillars-home-full" };
    Path::new(env!("CARGO_TARGET_TMPDIR")).join(name)
}

/// Installs the kernel and the library, once; returns Jupyter's data folder. What is not compiled yet takes its time,
/// minutes: until then the network has what clients are made of.
fn installed() -> PathBuf {
    static INSTALLED: OnceLock<PathBuf> = OnceLock::new();
    let install = || {
        // Other test programs may be using it.
        let prefix = Path::new(env!("CARGO_TARGET_TMPDIR")).join("prefix");
        let clients = std::thread::spawn(environment);
        let mut install = bare_pillars();
        // What else there is to compile would take the processors from the tests.
        install.args(["install", "--no-polars", "--prefix"]);
        let ran = install.arg(&prefix).output().unwrap();
        clients.join().unwrap();
        assert!(ran.status.success(), "{}", shown(&ran));
        prefix.join("share/jupyter")
    };
    INSTALLED.get_or_init(install).clone()
}

/// The clients' Python environment, made anew when its requirements have changed. `PILLARS_TEST_CLIENTS` names a folder
/// for it outside cargo's target folder.
fn environment() -> PathBuf {
    static ENVIRONMENT: OnceLock<PathBuf> = OnceLock::new();
    let make = || {
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients/environment.py");
        let usual = Path::new(env!("CARGO_TARGET_TMPDIR")).join("clients");
        let folder = std::env::var_os("PILLARS_TEST_CLIENTS").map_or(usual, PathBuf::from);
        run(Command::new("python3").arg(script).arg(&folder));
        folder
    };
    ENVIRONMENT.get_or_init(make).clone()
}

fn run(command: &mut Command) {
    let program = command.get_program().display().to_string();
    let ran = command
        .output()
        .unwrap_or_else(|error| panic!("this test needs `{program}`: {error}; install it"));
    assert!(ran.status.success(), "{command:?}: {}", shown(&ran));
}
