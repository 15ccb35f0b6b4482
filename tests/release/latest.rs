//! The programs that the latest release showed to its users still run. Their claims hold, except for those that the
//! changelog names.

use super::{passes, record_current_versions};
use crate::common::notebooks::read_notebook;
use crate::common::{pillars, scratch};
use pillars_ipc::{ALL_CLAIMS, CLAIM};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const RELEASE: &str = "3837a991";

/// The files and cells with a claim that rested on a warning, or on a result that has been corrected since. The cells
/// of a guide have no ids, so a guide's cell is named by its first line.
const FAILING: &[(&str, &str)] = &[];

/// These guides have tests of their own, because they need more than the kernel.
const GUIDE_WITH_POLARS: &str = "docs/reference.md";
const GUIDE_WITH_MEMCACHED: &str = "docs/stores.md";

#[tier::run]
fn a_chapter_a_step_a_lab_and_a_guide_run() {
    let files = ["notebooks/06-cap.ipynb", "notebooks/store/1-register.ipynb", "docs/students.md"];
    let release = Release::unpack("sample");
    release.run(&files.map(str::to_owned));
    passes(pillars().arg("judge").arg(release.0.join("tests/labs/solutions/key_value.rs")));
}

/// Chapter 12b needs polars. It reads recorded measurements, so it starts no servers.
#[tier::full(library)]
fn the_chapters_run() {
    let release = Release::unpack("chapters");
    release.run(&release.files("notebooks", "ipynb"));
}

#[tier::full(library)]
fn the_steps_and_the_labs_run_as_they_are_handed_out() {
    let release = Release::unpack("handouts");
    let handouts = ["notebooks/store", "notebooks/labs"].map(|it| release.files(it, "ipynb"));
    release.run(&handouts.concat());
}

/// An unsolved exercise is no error, so we must look for its tick.
#[tier::full(library)]
fn the_solved_steps_solve_their_exercises() {
    let release = Release::unpack("solved");
    for (file, cells) in release.run(&release.files("notebooks/store/solved", "ipynb")) {
        let exercises = cells.iter().filter(|cell| is_code_with(cell, "exercise("));
        let exercises = Vec::from_iter(exercises);
        assert!(!exercises.is_empty(), "{file} has no exercise");

        for cell in exercises {
            let shown = Vec::from_iter(outputs(cell).map(|it| text(&it["data"]["text/plain"])));
            let shows = |sign: char| shown.iter().any(|it| it.starts_with(sign));
            assert!(shows('✓') && !shows('○'), "{file}, cell {}: {shown:#?}", name(cell));
        }
    }
}

/// The handouts have only empty handlers, which use little of the library.
#[tier::full(library)]
fn the_solutions_of_the_labs_pass_the_judge() {
    let solutions = Release::unpack("labs").0.join("tests/labs/solutions");
    for lab in ["key_value", "primary_backup", "replicated_log", "sharded_store", "transactions"] {
        passes(pillars().arg("judge").arg(solutions.join(format!("{lab}.rs"))));
    }
}

#[tier::full(library)]
fn the_guides_run() {
    let release = Release::unpack("guides");
    // The guide to logs reads the chapters' data.
    fs::rename(release.0.join("notebooks/data"), release.0.join("docs/data")).unwrap();

    let mut guides = [release.files(".", "md"), release.files("docs", "md")].concat();
    guides.retain(|it| fs::read_to_string(release.0.join(it)).unwrap().contains("\n```rust\n"));
    guides.retain(|it| ![GUIDE_WITH_POLARS, GUIDE_WITH_MEMCACHED].contains(&it.as_str()));
    assert!(guides.len() >= 5, "{guides:?}");
    release.run(&guides);
}

#[tier::full(library)]
fn the_guide_with_polars_runs() {
    let release = Release::unpack("polars");

    // The guide only describes these files.
    let mut log = String::from("Requests;;\ncame;server;worked\n");
    for second in 0..600 {
        let (server, worked) = (["a", "b", "c"][second % 3], second % 4);
        log +=
            &format!("02.03.2026 09:{:02}:{:02};{server};{worked},5\n", second / 60, second % 60);
    }
    fs::write(release.0.join("docs/requests.csv"), log).unwrap();
    let servers = "server,region\na,north\nb,south\nc,south\n";
    fs::write(release.0.join("docs/servers.csv"), servers).unwrap();

    release.run(&[GUIDE_WITH_POLARS.to_owned()]);
}

#[tier::full(library)]
fn the_guide_with_memcached_runs() {
    Release::unpack("memcached").run(&[GUIDE_WITH_MEMCACHED.to_owned()]);
}

#[test]
fn the_changelog_names_the_claims_that_fail() {
    for (_, cell) in FAILING {
        assert!(include_str!("../../CHANGELOG.md").contains(&format!("`{cell}`")), "{cell}");
    }
}

/// Chapter 4 has no corrected result.
#[tier::full(library)]
fn saved_edits_are_still_right() {
    let chapter = Release::unpack("edits").0.join("notebooks/04-placement.ipynb");
    record_current_versions(&chapter);
    let said = passes(pillars().args(["check", "--edits"]).arg(chapter));
    assert!(said.contains("04-placement.json: unchanged"), "{said}");
}

/// A scratch folder with files of the release. The methods name them by their paths in the repository.
struct Release(PathBuf);

impl Release {
    fn unpack(test: &str) -> Self {
        let folder = scratch(&format!("release-{test}"));
        let archive = folder.join("all.tar");
        let mut git = Command::new("git");
        git.args(["archive", RELEASE, "README.md", "docs", "notebooks", "tests/labs/solutions"]);
        passes(git.arg("--output").arg(&archive).current_dir(env!("CARGO_MANIFEST_DIR")));
        passes(Command::new("tar").arg("-xf").arg(&archive).current_dir(&folder));
        Self(folder)
    }

    /// The files that are directly in a folder and have this extension.
    fn files(&self, folder: &str, extension: &str) -> Vec<String> {
        let paths = fs::read_dir(self.0.join(folder)).unwrap().map(|entry| entry.unwrap().path());
        let paths = paths.filter(|path| path.extension() == Some(OsStr::new(extension)));
        let files = paths.map(|path| path.strip_prefix(&self.0).unwrap().display().to_string());
        let mut files = Vec::from_iter(files);
        assert!(!files.is_empty(), "{folder} has no .{extension} file");
        files.sort();
        files
    }

    /// Runs notebooks or guides, and returns the executed cells of each file. The test fails on an error that the file
    /// does not announce, and unless the claims that fail are exactly those of `FAILING`.
    fn run(&self, files: &[String]) -> BTreeMap<String, Vec<Value>> {
        // Neither an error nor a claim ends a run, so that one run finds them all.
        let mut run = pillars();
        run.env(ALL_CLAIMS, "1").args(["run", "--allow-errors", "--output-dir", "executed"]);
        passes(run.args(files).current_dir(&self.0));

        let mut executed = BTreeMap::new();
        for file in files {
            let saved = Path::new(file).with_extension("ipynb");
            let notebook = read_notebook(&self.0.join("executed").join(saved.file_name().unwrap()));
            executed.insert(file.clone(), notebook["cells"].as_array().unwrap().clone());
        }

        let mut problems = vec![];
        for (file, cells) in &executed {
            let found = errors(cells).into_iter().chain(unexpected_verdicts(file, cells));
            problems.extend(found.map(|problem| format!("{file}, {problem}")));
        }
        assert!(problems.is_empty(), "{}", problems.join("\n"));
        executed
    }
}

/// The errors of cells that are not meant to fail.
fn errors(cells: &[Value]) -> Vec<String> {
    let mut errors = vec![];
    for (at, cell) in cells.iter().enumerate() {
        // The guide for students shows a compiler's error below the example that causes it.
        let below = cells.get(at + 1).map(|it| text(&it["source"])).unwrap_or_default();
        if may_fail(cell) || below.starts_with("```text\nerror[") {
            continue;
        }
        for error in outputs(cell).filter(|it| it["output_type"] == "error") {
            errors.push(format!("cell {}: {}: {}", name(cell), error["ename"], error["evalue"]));
        }
    }
    errors
}

/// The claims that fail although `FAILING` does not list them, and the listed cells in which none fails.
fn unexpected_verdicts(file: &str, cells: &[Value]) -> Vec<String> {
    let listed = BTreeSet::from_iter(FAILING.iter().filter(|it| it.0 == file).map(|it| it.1));
    let mut without_failure = listed.clone();
    let mut problems = vec![];

    for cell in cells.iter().filter(|cell| !may_fail(cell)) {
        let name = name(cell);
        let claims = outputs(cell).filter_map(|it| it["data"].get(CLAIM));
        for claim in claims.filter(|claim| claim["holds"] != true) {
            without_failure.remove(name.as_str());
            if !listed.contains(name.as_str()) {
                problems.push(format!("cell {name}: a claim fails: {claim}"));
            }
        }
    }

    problems.extend(without_failure.iter().map(|it| format!("cell {it}: no claim fails")));
    problems
}

fn name(cell: &Value) -> String {
    let source = text(&cell["source"]);
    cell["id"].as_str().or(source.lines().next()).unwrap_or_default().to_owned()
}

fn may_fail(cell: &Value) -> bool {
    cell["metadata"]["tags"].as_array().is_some_and(|it| it.contains(&"raises-exception".into()))
}

fn is_code_with(cell: &Value, words: &str) -> bool {
    cell["cell_type"] == "code" && text(&cell["source"]).contains(words)
}

fn outputs(cell: &Value) -> impl Iterator<Item = &Value> {
    cell["outputs"].as_array().into_iter().flatten()
}

/// A notebook stores a text as a string or as a list of lines.
fn text(value: &Value) -> String {
    match value.as_array() {
        Some(lines) => lines.iter().filter_map(Value::as_str).collect(),
        None => value.as_str().unwrap_or_default().to_owned(),
    }
}
