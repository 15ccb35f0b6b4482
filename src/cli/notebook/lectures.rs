//! Asks the Python code that makes slides and handouts, so that a check and an export always agree.

use std::ffi::OsStr;
use std::io::Write as _;
use std::process::{Command, Stdio};

use anyhow::{Result, anyhow};
use pillars_prebuild::source_root;
use serde::de::DeserializeOwned;

use crate::setup::{python, tools};

/// Runs a module of `pillars_kernel.lectures`, and reads the JSON that it prints. It needs no Python package.
pub fn ask<T: DeserializeOwned>(module: &str, arguments: &[&OsStr], input: &[u8]) -> Result<T> {
    // Isolated, Python imports nothing from the notebook's folder.
    const START: &str = "import runpy, sys; sys.path.insert(0, sys.argv.pop(1))
runpy.run_module('pillars_kernel.lectures.' + sys.argv.pop(1), run_name='__main__')";
    let mut child = Command::new(python::find()?.program)
        .args(["-IB", "-c", START])
        .arg(tools::python_code(&source_root()?))
        .arg(module)
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;

    // A module reads all its input before it prints. If it ends early, its own message says why.
    if let Some(mut stdin) = child.stdin.take() {
        let _ = stdin.write_all(input);
    }
    let output = child.wait_with_output()?;

    serde_json::from_slice(&output.stdout).map_err(|_| {
        let said = String::from_utf8_lossy(&output.stderr);
        anyhow!("{}", said.lines().last().unwrap_or("Python has given no answer"))
    })
}
