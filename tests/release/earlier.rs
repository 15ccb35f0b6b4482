//! What earlier versions offered still works. Their files come from git's history.

use crate::common::notebooks::{notebook_of, read_notebook};
use crate::common::{jupyter, pillars, scratch, shown};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use std::process::Command;

const FIRST: &str = "562a148";
const SECOND: &str = "9d55347";
const THIRD: &str = "963ef7fb";
const FOURTH: &str = "b2494e70";
const FIFTH: &str = "c259563b";

/// Unpacks a commit into a folder of this name, and corrects its wrong claims.
fn files_of(commit: &str, name: &str) -> PathBuf {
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

fn passes(command: &mut Command) -> String {
    let ran = command.output().unwrap();
    assert!(ran.status.success(), "{command:?}: {}", shown(&ran));
    shown(&ran)
}

fn files_in(folder: &Path, ending: &str) -> Vec<PathBuf> {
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
];

/// A notebook fails if a cell does not compile, or if one of its claims no longer holds.
fn notebooks_run(commit: &str) {
    let notebooks = files_of(commit, &format!("notebooks-{commit}")).join("notebooks");
    let mut all = files_in(&notebooks, "ipynb");
    // An assignment loads the steps of the project from the folder in which nbgrader runs it.
    all.retain(|path| !path.file_name().unwrap().to_string_lossy().starts_with("store"));
    assert!(all.len() > 25, "{all:?}");
    passes(pillars().arg("run").args(all));
}

#[test]
#[ignore = "releases: needs git's history"]
fn the_notebooks_of_the_first_version_run() {
    notebooks_run(FIRST);
}

#[test]
#[ignore = "releases: needs git's history"]
fn the_notebooks_of_the_second_version_run() {
    notebooks_run(SECOND);
}

#[test]
#[ignore = "releases: needs git's history"]
fn the_notebooks_of_the_fourth_version_run() {
    let notebooks = files_of(FOURTH, "notebooks-fourth").join("notebooks");
    let mut all = files_in(&notebooks, "ipynb");
    all.retain(|path| !path.starts_with(notebooks.join("exercises")));
    assert!(all.len() > 50, "{all:?}");
    passes(pillars().arg("run").args(all));
}

/// A notebook with the current versions, which `check` compares too.
fn with_current_versions(path: &Path) -> Value {
    let current =
        read_notebook(&Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks/00-pillars.ipynb"));
    let mut notebook = read_notebook(path);
    notebook["metadata"]["pillars"] = current["metadata"]["pillars"].clone();
    notebook
}

/// Exempts the corrected results and the pictures that have been redrawn. Their claims must still hold.
fn prepare_for_check(commit: &str, path: &Path) {
    let mut notebook = with_current_versions(path);
    let cells = notebook["cells"].as_array_mut().unwrap().iter_mut();
    let start = format!("{commit} {} ", path.file_stem().unwrap().display());
    let lines = include_str!("corrected.txt").lines().filter_map(|line| line.strip_prefix(&start));
    let corrected: Vec<&str> = lines.flat_map(str::split_whitespace).collect();
    let is_corrected = |cell: &Value| corrected.iter().any(|id| cell["id"] == *id);
    // Sliders and steppers carry their script, and timelines and histograms have truer descriptions.
    let is_redrawn = |cell: &Value| {
        let outputs = cell["outputs"].to_string();
        ["DecompressionStream", "Timeline: ", "most of them between"]
            .iter()
            .any(|it| outputs.contains(it))
    };
    for cell in cells.filter(|cell| is_corrected(cell) || commit == THIRD && is_redrawn(cell)) {
        let tags = cell["metadata"]["tags"].as_array().into_iter().flatten().cloned();
        cell["metadata"]["tags"] = tags.chain([json!("nbval-ignore-output")]).collect();
    }
    std::fs::write(path, notebook.to_string()).unwrap();
}

/// The reports of the checkers have changed, so a notebook that shows one only has to pass its claims.
#[test]
#[ignore = "releases: needs git's history"]
fn the_notebooks_of_the_third_version_pass_their_claims_and_give_their_saved_outputs() {
    let notebooks = files_of(THIRD, "notebooks-third").join("notebooks");
    let mut all = files_in(&notebooks, "ipynb");
    all.retain(|path| !path.starts_with(notebooks.join("exercises")));
    let (reporting, others): (Vec<_>, Vec<_>) = all.into_iter().partition(|path| {
        let text = std::fs::read_to_string(path).unwrap();
        [".search()", ".fuzz(", "check_replica(", ".judge()", "Rules::new("]
            .iter()
            .any(|it| text.contains(it))
    });
    assert!(reporting.len() > 15 && others.len() > 25, "{reporting:?} {others:?}");
    passes(pillars().arg("run").args(reporting));
    others.iter().for_each(|path| prepare_for_check(THIRD, path));
    passes(pillars().arg("check").args(others));
}

#[test]
#[ignore = "releases: needs git's history"]
fn the_notebooks_of_the_fifth_version_give_their_saved_outputs() {
    let notebooks = files_of(FIFTH, "notebooks-fifth").join("notebooks");
    let mut all = files_in(&notebooks, "ipynb");
    all.retain(|path| !path.starts_with(notebooks.join("exercises")));
    let (chapters, others): (Vec<_>, Vec<_>) =
        all.into_iter().partition(|path| path.parent() == Some(&notebooks));
    assert!(chapters.len() > 40 && others.len() > 10, "{chapters:?} {others:?}");
    for chapter in &chapters {
        prepare_for_check(FIFTH, chapter);
    }
    passes(pillars().arg("check").args(chapters));
    passes(pillars().arg("run").args(others));
}

/// This chapter has no corrected result, and no picture of a run, which would be drawn differently.
#[test]
#[ignore = "releases: needs git's history"]
fn the_saved_edits_of_the_fifth_version_are_still_right() {
    let chapter = files_of(FIFTH, "edits-fifth").join("notebooks/04-placement.ipynb");
    std::fs::write(&chapter, with_current_versions(&chapter).to_string()).unwrap();
    let said = passes(pillars().args(["check", "--edits"]).arg(chapter));
    assert!(said.contains("04-placement.json: unchanged"), "{said}");
}

#[test]
#[ignore = "releases: needs git's history"]
fn the_examples_of_the_second_versions_guides_run() {
    let folder = files_of(SECOND, "guides");
    // This row shows the refusal of a closure in a variable, which is allowed now.
    let guide = folder.join("docs/students.md");
    let text = std::fs::read_to_string(&guide).unwrap();
    // A false claim is shown as a result. The name and the text of its error, which scripts read, are the same.
    let text = text.replace("Panic: claim failed", "✗ claim failed");
    let rows = text.split_inclusive('\n').filter(|row| !row.contains("it is a closure"));
    std::fs::write(guide, rows.collect::<String>()).unwrap();

    let clients = folder.join("tests/clients");
    passes(jupyter("python").arg(clients.join("test_guide.py")));
    passes(jupyter("python").arg(clients.join("test_polars.py")).args(["-k", "guide"]));
}

/// Each example in the documentation of the models and the library is a cell.
#[test]
#[ignore = "releases: needs git's history"]
fn the_examples_of_the_second_versions_help_run() {
    let folder = files_of(SECOND, "examples");
    let sources = ["src/models", "src/pillars"].map(|it| files_in(&folder.join(it), "rs"));
    let mut cells = vec![];
    for file in sources.concat() {
        let text = std::fs::read_to_string(file).unwrap().replace("pillars_models::", "pillars::");
        let lines = text.lines().map(str::trim_start);
        let docs = lines.filter_map(|it| it.strip_prefix("///").or(it.strip_prefix("//!")));
        let docs: Vec<&str> = docs.map(|line| line.trim_start().trim_start_matches("# ")).collect();
        let docs = docs.join("\n");
        // An example with a word after its fence, such as `text` or `no_run`, is not run.
        let examples = docs.split("```").skip(1).step_by(2).filter(|it| it.starts_with('\n'));
        cells.extend(examples.map(|example| format!("let _ = {{{example}}};")));
    }
    assert!(cells.len() > 200, "{} examples", cells.len());
    let notebook = folder.join("examples.ipynb");
    let cells: Vec<&str> = cells.iter().map(String::as_str).collect();
    std::fs::write(&notebook, notebook_of(&cells)).unwrap();
    passes(pillars().arg("run").arg(notebook));
}
