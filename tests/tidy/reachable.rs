//! A test in a file that nothing names would never run, and nobody would notice.

use crate::sources::{root, sources};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

#[test]
fn every_rust_file_is_compiled() {
    let files = ["src", "tests", "benches"].into_iter().flat_map(sources);
    // The peers of benchmarks are packages of their own, and the engine compiles the plain library when it runs.
    let files =
        files.filter(|(file, _)| !file.contains("_peer/") && !file.ends_with("plain/library.rs"));
    // A kernel loads the solutions of the labs, and the code of the Python tests.
    let loaded = ["tests/labs/solutions/", "tests/clients/kernel/"];
    let files = files.filter(|(file, _)| !loaded.iter().any(|folder| file.starts_with(folder)));
    let mut files: BTreeMap<PathBuf, String> =
        files.map(|(file, text)| (root().join(file), text)).collect();
    let targets = targets();
    let mut open: Vec<PathBuf> = targets.iter().cloned().collect();
    while let Some(file) = open.pop() {
        let Some(text) = files.remove(&file) else { continue };
        let owns_folder = targets.contains(&file) || file.ends_with("mod.rs");
        let beside = file.parent().unwrap();
        let below = if owns_folder { beside.to_owned() } else { file.with_extension("") };
        let mut given = None;
        for line in text.lines() {
            if let Some(path) = line.strip_prefix("#[path = \"") {
                given = Some(beside.join(path.trim_end_matches("\"]")));
            } else if let Some(included) = included(line, beside) {
                open.push(included);
            } else if let Some(name) = module(line) {
                let usual = [below.join(format!("{name}.rs")), below.join(name).join("mod.rs")];
                let found = given.take().into_iter().chain(usual).find(|path| path.exists());
                open.push(found.unwrap().canonicalize().unwrap());
            }
        }
    }
    assert!(files.is_empty(), "neither a manifest nor a module names {:#?}", files.keys());
}

/// The file whose name a macro on this line is given, as `include!` is.
fn included(line: &str, beside: &std::path::Path) -> Option<PathBuf> {
    let name = line.split_once("!(")?.1.split('"').nth(1).filter(|it| it.ends_with(".rs"))?;
    beside.join(name).canonicalize().ok()
}

fn module(line: &str) -> Option<&str> {
    let (visibility, name) = line.strip_suffix(';')?.split_once("mod ")?;
    (visibility.is_empty() || visibility.starts_with("pub")).then_some(name)
}

/// The root files of all targets of the workspace.
fn targets() -> BTreeSet<PathBuf> {
    let metadata = metadata();
    let packages = metadata["packages"].as_array().unwrap().iter();
    let targets = packages.flat_map(|package| package["targets"].as_array().unwrap());
    targets.map(|it| Path::new(it["src_path"].as_str().unwrap()).canonicalize().unwrap()).collect()
}

fn metadata() -> serde_json::Value {
    let mut cargo = std::process::Command::new(env!("CARGO"));
    cargo.args(["metadata", "--no-deps", "--format-version=1"]).current_dir(root());
    serde_json::from_slice(&cargo.output().unwrap().stdout).unwrap()
}

#[test]
fn every_package_is_tested_by_default_or_by_the_check() {
    let (metadata, check) = (metadata(), table_of_jobs());
    let by_default = metadata["workspace_default_members"].as_array().unwrap();
    for package in metadata["packages"].as_array().unwrap() {
        let name = package["name"].as_str().unwrap();
        let tests_it = |line: &str| line.contains(&format!("--package {name}"));
        assert!(by_default.contains(&package["id"]) || check.lines().any(tests_it), "{name}");
    }
}

#[test]
fn every_test_program_is_run_by_default_or_by_a_check() {
    let (metadata, jobs) = (metadata(), table_of_jobs());
    let named: BTreeSet<&str> =
        jobs.split("--test ").filter_map(|rest| rest.split_whitespace().next()).collect();
    let packages = metadata["packages"].as_array().unwrap().iter();
    let targets = packages.flat_map(|package| package["targets"].as_array().unwrap());
    for target in targets.filter(|it| it["kind"][0] == "test" && it["test"] == false) {
        assert!(named.contains(target["name"].as_str().unwrap()), "{}", target["name"]);
    }
}

/// The command of each job that runs tests. The table itself refuses a Python file that no job runs.
fn table_of_jobs() -> String {
    let script = "import table; [print(job.command) for job in table.jobs(None) if job.part]";
    let ran = std::process::Command::new("python3")
        .args(["-c", script])
        .current_dir(root().join(".ci/jobs"))
        .output()
        .unwrap();
    assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stderr));
    String::from_utf8(ran.stdout).unwrap()
}

#[test]
fn every_python_test_that_is_left_to_cargo_is_started_by_a_rust_test() {
    let folder = root().join("tests/clients");
    let rust = std::fs::read_to_string(folder.join("main.rs")).unwrap();
    let entries =
        |folder| std::fs::read_dir(folder).into_iter().flatten().map(|it| it.unwrap().path());
    for file in entries(folder.clone()).flat_map(entries) {
        let is_marked =
            std::fs::read_to_string(&file).is_ok_and(|it| it.contains("pytest.mark.cargo"));
        let name = file.strip_prefix(&folder).unwrap();
        assert_eq!(rust.contains(&format!("{name:?}")), is_marked, "{name:?}");
    }
}
