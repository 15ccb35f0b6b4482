//! What the integration tests share: the program with a home of its own, and
//! the Python environment of its clients.

#![allow(dead_code, reason = "each test program uses its part")]

pub mod notebooks;

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::Once;

/// Tests of the kernel need no fast tables; benchmarks measure what readers have.
const QUICK: &str = if cfg!(debug_assertions) { "1" } else { "0" };

/// Whoever has run `tests/prepare.py` sets this variable for the tests that it starts.
const PREPARED: &str = "PILLARS_TEST_PREPARED";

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
    let programs = Path::new(env!("CARGO_TARGET_TMPDIR")).join("clients/bin");
    let mut command = Command::new(programs.join(program));
    command.env("PILLARS_HOME", home()).env("JUPYTER_DATA_DIR", installed());
    command.env("PILLARS_QUICK", QUICK).env(PREPARED, "1");
    command.env_remove("PYTHONDONTWRITEBYTECODE");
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
    // SAFETY: the other tests of this program read the environment only through `std`, which takes a lock.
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

pub fn home() -> PathBuf {
    // A home with one library has no choice between two.
    let name = if QUICK == "1" { "pillars-home" } else { "pillars-home-full" };
    Path::new(env!("CARGO_TARGET_TMPDIR")).join(name)
}

/// Installs the kernel, the library and Jupyter's clients, once. Returns Jupyter's data folder.
pub fn installed() -> PathBuf {
    static INSTALLED: Once = Once::new();
    let scratch = Path::new(env!("CARGO_TARGET_TMPDIR"));
    INSTALLED.call_once(|| {
        if std::env::var_os(PREPARED).is_some() {
            return;
        }
        let mut prepare = Command::new("python3");
        prepare.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/prepare.py"));
        prepare.args(["--for-cargo", env!("CARGO_BIN_EXE_pillars")]).arg(scratch);
        let ran = prepare.env("PILLARS_HOME", home()).env("PILLARS_QUICK", QUICK).output();
        let ran = ran.expect("these tests need `python3`: install it");
        assert!(ran.status.success(), "{}", shown(&ran));
    });
    scratch.join("prefix/share/jupyter")
}
