//! A test in a file that nothing names would never run, and nobody would notice.

use super::sources::{root, sources};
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

/// `cargo test`, nextest and `.ci/full` would all pass over such a test.
#[test]
fn no_test_is_ignored_without_a_tier_or_left_out_by_its_manifest() {
    for (file, text) in ["src", "tests"].into_iter().flat_map(sources) {
        let is_ignored = text.lines().any(|line| line.trim_start().starts_with("#[ignore"));
        assert!(!is_ignored || file == "src/shared/tier/lib.rs", "{file}: use `#[tier::run]`");
    }

    for package in metadata()["packages"].as_array().unwrap() {
        let targets = package["targets"].as_array().unwrap().iter();
        for target in targets.filter(|it| it["test"] == false && it["kind"][0] != "bench") {
            let folder = Path::new(target["src_path"].as_str().unwrap()).parent().unwrap();
            for (file, text) in sources(folder.canonicalize().unwrap().to_str().unwrap()) {
                assert!(!text.contains("\n#[cfg(test)]"), "nothing runs the tests of {file}");
            }
        }
    }
}
