//! What the latest release offered, and the fuzzers.
//! `wheel/release` runs the Python tests beside this file on the wheels that it has built.

mod latest;
mod stored;

use crate::common::notebooks::read_notebook;
use crate::common::shown;
use std::path::Path;
use std::process::Command;

fn passes(command: &mut Command) -> String {
    let ran = command.output().unwrap();
    assert!(ran.status.success(), "{command:?}: {}", shown(&ran));
    shown(&ran)
}

/// Gives a notebook the current versions, which `check` compares too.
fn record_current_versions(path: &Path) {
    let current =
        read_notebook(&Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks/00-pillars.ipynb"));
    let mut notebook = read_notebook(path);
    notebook["metadata"]["pillars"] = current["metadata"]["pillars"].clone();
    std::fs::write(path, notebook.to_string()).unwrap();
}

/// The fuzzers are a workspace of their own, so no other test compiles them.
#[tier::full(release)]
fn the_fuzzers_compile_and_find_nothing_in_ten_seconds() {
    for target in ["wire", "notebook", "tables"] {
        let mut fuzz = Command::new(Path::new(env!("CARGO_MANIFEST_DIR")).join("fuzz/run"));
        pillars_prebuild::forget_outer(&mut fuzz);
        passes(fuzz.args([target, "10"]));
    }
}
