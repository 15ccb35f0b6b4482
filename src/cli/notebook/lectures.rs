//! Asks the Python code that makes slides and handouts, so that a check and an export always agree.

use std::ffi::OsStr;
use std::io::Write as _;
use std::process::Stdio;
use std::sync::OnceLock;

use anyhow::{Result, anyhow};
use pillars_prebuild::source_root;
use serde::de::DeserializeOwned;

use crate::setup::tools::{self, Tools};

/// Runs a module of `pillars_kernel.lectures`, and reads the JSON that it prints.
pub fn ask<T: DeserializeOwned>(module: &str, arguments: &[&OsStr], input: &[u8]) -> Result<T> {
    // An empty entry of the path stands for the present folder, whose files must not replace a module.
    const START: &str =
        "import sys; sys.path[:] = filter(None, [sys.argv.pop(1), *sys.path]); import runpy
runpy.run_module('pillars_kernel.lectures.' + sys.argv.pop(1), run_name='__main__')";
    let mut child = parsers()?
        .command()
        .args(["-B", "-c", START])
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

/// The Python for all notebooks of this command. If the parsers cannot be installed, that is tried and explained once.
fn parsers() -> Result<&'static Tools> {
    static TOOLS: OnceLock<Option<Tools>> = OnceLock::new();
    let mut failure = anyhow!("the parsers are not installed");
    let tools = TOOLS.get_or_init(|| Tools::for_parsing().map_err(|error| failure = error).ok());
    tools.as_ref().ok_or(failure)
}
