//! The files of earlier releases, which come from git's history. Each release has its tests in `release_COMMIT.rs`.

use crate::common::notebooks::read_notebook;
use crate::common::{pillars, scratch, shown};
use std::path::{Path, PathBuf};
use std::process::Command;

pub const FIRST: &str = "562a148";
pub const SECOND: &str = "9d55347";
pub const THIRD: &str = "963ef7fb";
pub const FOURTH: &str = "b2494e70";
pub const FIFTH: &str = "c259563b";
pub const SIXTH: &str = "86bfbf12";

/// Unpacks a commit into a folder of this name, and corrects its wrong claims.
pub fn files_of(commit: &str, name: &str) -> PathBuf {
    let folder = scratch(name);
    let archive = folder.join("all.tar");
    let mut git = Command::new("git");
    git.args(["archive", commit, "--output"]).arg(&archive).current_dir(env!("CARGO_MANIFEST_DIR"));
    passes(&mut git);
    passes(Command::new("tar").arg("-xf").arg(&archive).current_dir(&folder));
    for [_, name, wrong, right] in CORRECTED.iter().filter(|it| it[0] == commit) {
        let path = folder.join(format!("notebooks/{name}.ipynb"));
        let text = std::fs::read_to_string(&path).unwrap();
        assert_eq!(text.matches(wrong).count(), 1, "{name}");
        std::fs::write(path, text.replace(wrong, right)).unwrap();
    }
    folder
}

pub fn passes(command: &mut Command) -> String {
    let ran = command.output().unwrap();
    assert!(ran.status.success(), "{command:?}: {}", shown(&ran));
    shown(&ran)
}

pub fn files_in(folder: &Path, ending: &str) -> Vec<PathBuf> {
    let mut files = vec![];
    for path in std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        match path.is_dir() {
            true => files.extend(files_in(&path, ending)),
            false => files.extend(path.extension().is_some_and(|it| it == ending).then_some(path)),
        }
    }
    files.sort();
    files
}

/// The claims that rested on averaged percentiles, on "± 0", or on shares that included the final reads:
/// the commit, the notebook, the check, and its right value.
const CORRECTED: &[[&str; 4]] = &[
    [FIRST, "11-intelligence", "seasonal.found.low() > 0.99", "seasonal.found.low() > 0.98"],
    [SECOND, "11-intelligence", "seasonal.found.low(), 0.99", "seasonal.found.low(), 0.98"],
    [SECOND, "06-cap", "about(times[3], 18.0, 0.5)", "about(times[3], 20.2, 0.5)"],
    [SECOND, "07c-leaders-in-charge", "slowest[1], 4.0, 0.5)", "slowest[1], 1.3, 0.1)"],
    [FIRST, "06b-answering-at-once", "stale_reads().mean - 0.09)", "stale_reads().mean - 0.11)"],
    [FIRST, "06c-what-clients-see", "(stale[1][1] - 28.0)", "(stale[1][1] - 33.0)"],
    [FIRST, "06c-what-clients-see", "(stale[0][1] - 35.0)", "(stale[0][1] - 41.0)"],
    [SECOND, "06-cap", "about(stale[0], 8.0, 0.5)", "about(stale[0], 8.8, 0.5)"],
    [SECOND, "06b-answering-at-once", "stale_reads().mean, 0.09,", "stale_reads().mean, 0.11,"],
    [SECOND, "06b-answering-at-once", "stale_reads[0], 5.2,", "stale_reads[0], 5.0,"],
    [SECOND, "06b-answering-at-once", "stale_reads[1], 2.9,", "stale_reads[1], 3.0,"],
    [SECOND, "06c-what-clients-see", "about(stale[1][1], 28.0,", "about(stale[1][1], 33.0,"],
    [SECOND, "06c-what-clients-see", "about(stale[0][1], 35.0,", "about(stale[0][1], 41.0,"],
    [THIRD, "06c-what-clients-see", "stale[1][1], 22.0, 31.0", "stale[1][1], 28.0, 37.0"],
    [FOURTH, "06c-what-clients-see", "stale[1][1], 22.0, 31.0", "stale[1][1], 28.0, 37.0"],
    [FIFTH, "06c-what-clients-see", "stale[1][1], 22.0, 31.0", "stale[1][1], 28.0, 37.0"],
    [SIXTH, "06c-what-clients-see", "stale[1][1], 22.0, 31.0", "stale[1][1], 28.0, 37.0"],
    [
        SIXTH,
        "06c-what-clients-see",
        "for read in all {",
        "for (read, _) in all.iter().zip(&run.asked).filter(|it| !it.1.is_final) {",
    ],
];

/// A notebook fails if a cell does not compile, or if one of its claims no longer holds.
pub fn notebooks_and_assignments_run(commit: &str) {
    let notebooks = files_of(commit, &format!("notebooks-{commit}")).join("notebooks");
    let mut all = files_in(&notebooks, "ipynb");
    // An assignment loads the steps of the project from the folder in which nbgrader runs it.
    all.retain(|path| !path.file_name().unwrap().to_string_lossy().starts_with("store"));
    assert!(all.len() > 25, "{all:?}");
    passes(pillars().arg("run").args(all));
}

/// Runs the labs and the steps of the project, which lie in folders beside the chapters.
pub fn labs_and_project_run(commit: &str) {
    let notebooks = files_of(commit, &format!("project-{commit}")).join("notebooks");
    let mut all = files_in(&notebooks, "ipynb");
    all.retain(|path| {
        path.parent() != Some(&notebooks) && !path.starts_with(notebooks.join("exercises"))
    });
    assert!(all.len() > 15, "{all:?}");
    passes(pillars().arg("run").args(all));
}

/// Runs the edits of chapter 4, which has no corrected result, and no picture of a run that is drawn differently now.
pub fn saved_edits_are_still_right(commit: &str) {
    let chapter = files_of(commit, &format!("edits-{commit}")).join("notebooks/04-placement.ipynb");
    record_current_versions(&chapter);
    let said = passes(pillars().args(["check", "--edits"]).arg(chapter));
    assert!(said.contains("04-placement.json: unchanged"), "{said}");
}

/// Gives a notebook the current versions, which `check` compares too.
pub fn record_current_versions(path: &Path) {
    let current =
        read_notebook(&Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks/00-pillars.ipynb"));
    let mut notebook = read_notebook(path);
    notebook["metadata"]["pillars"] = current["metadata"]["pillars"].clone();
    std::fs::write(path, notebook.to_string()).unwrap();
}
