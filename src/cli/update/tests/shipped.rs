//! Keeps `shipped.txt` complete, and the ids of cells unambiguous. With `RENEW_SHIPPED=1`, the tests add what is missing.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;

use similar::{Algorithm, DiffOp, capture_diff_slices};

use crate::notebook::spoilers;
use crate::update::cell::text_hash;
use crate::update::exercises::{exercises, title};
use crate::update::fingerprint::{Fingerprint, Version};
use crate::update::history::History;
use crate::update::lecturer::TEMPLATES;
use crate::update::notebook::{self, is_notebook};
use crate::update::offer::{file_names, version_of_file};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");
const HISTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/cli/update/shipped.txt");
const EXERCISES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/cli/update/tests/exercises.txt");
const RENEW: &str = "RENEW_SHIPPED=1 cargo test --bin pillars shipped";

/// What no copy gets. The picture is only in earlier releases.
const LEFT_OUT: [&str; 3] = ["exercises", "lectures", "01-queueing.png"];

/// The releases whose copies have no record.
const RELEASES: [&str; 6] = ["562a148", "9d55347", "963ef7fb", "b2494e70", "c259563b", "86bfbf12"];

fn is_renewing() -> bool {
    std::env::var_os("RENEW_SHIPPED").is_some()
}

/// A file's fingerprints, with those that a copy without results would have.
fn shipped_version(name: &str, bytes: &[u8]) -> Version {
    let parsed = is_notebook(name).then(|| notebook::parse(name, bytes).ok()).flatten();
    let mut version =
        parsed.as_ref().map_or_else(|| version_of_file(name, bytes), notebook::version);
    version.0.iter_mut().for_each(|print| print.source = None);
    let Some(mut notebook) = parsed else { return version };
    spoilers::conceal(notebook.cells_mut());
    for (print, cell) in version.0[1..].iter_mut().zip(notebook.cells()) {
        if !print.has_text_of(cell) {
            print.texts.push(text_hash(cell));
        }
    }
    version
}

fn difference(name: &str, before: &Version, now: &Version, is_release: bool) -> String {
    let mut text = format!("{} {name}\n", if is_release { "==" } else { "=" });
    for change in capture_diff_slices(Algorithm::Myers, &before.0, &now.0) {
        match change {
            DiffOp::Equal { old_index, len, .. } => text += &format!("@ {old_index} {len}\n"),
            _ => text.extend(now.0[change.new_range()].iter().map(|print| format!("+ {print}\n"))),
        }
    }
    text
}

fn present_files() -> Vec<(String, Vec<u8>)> {
    let notebooks = Path::new(ROOT).join("notebooks");
    let names = file_names(&notebooks, "", &LEFT_OUT).unwrap();
    let files =
        names.into_iter().map(|name| (name.clone(), fs::read(notebooks.join(name)).unwrap()));
    files.chain(TEMPLATES.map(|(_, name, text)| (name.to_owned(), text.into()))).collect()
}

/// The ids that an earlier version had, that the latest has not, and that are now there again.
fn returned_ids(earlier: &[Fingerprint], latest: &Version, now: &Version) -> Vec<String> {
    let has = |prints: &[Fingerprint], id: &str| prints.iter().any(|print| print.id == id);
    let is_back = |print: &&Fingerprint| {
        has(earlier, &print.id) && !has(&latest.0, &print.id) && !earlier.contains(print)
    };
    now.cells().iter().filter(is_back).map(|print| print.id.clone()).collect()
}

#[test]
fn the_history_ends_with_the_present_files_and_no_id_returns() {
    let text = fs::read_to_string(HISTORY).unwrap();
    let history = History::parse(&text).unwrap();
    let (mut missing, mut addition) = (vec![], String::new());
    for (name, bytes) in present_files() {
        let now = shipped_version(&name, &bytes);
        let file = history.0.get(&name);
        let latest = file.map(|it| it.version(it.versions.last().unwrap())).unwrap_or_default();
        if let Some(file) = file.filter(|_| is_notebook(&name)) {
            let returned = returned_ids(&file.prints, &latest, &now);
            assert!(
                returned.is_empty(),
                "{name} once had other cells with the ids {returned:?}: choose new ids"
            );
        }
        if now != latest {
            addition += &difference(&name, &latest, &now, false);
            missing.push(name);
        }
    }
    if is_renewing() {
        fs::write(HISTORY, text + &addition).unwrap();
    } else {
        assert!(missing.is_empty(), "{missing:?} have changed: run `{RENEW}`");
    }
}

#[test]
fn an_id_that_was_given_up_is_found_when_it_returns() {
    let version = |prints: &[&str]| Version(prints.iter().map(|it| it.parse().unwrap()).collect());
    let earlier = version(&["* o -", "answer-2 a 01", "summary m 02"]);
    let latest = version(&["* o -", "summary m 02"]);
    let now = version(&["* o -", "answer-2 a 03", "answer-3 a 04", "summary m 05"]);
    assert_eq!(returned_ids(&earlier.0, &latest, &now), ["answer-2"]);
    assert!(returned_ids(&earlier.0, &latest, &earlier).is_empty());
}

/// `exercises.txt` has a line for each task and answer, with the title of its exercise. Renewing changes no line.
#[test]
fn an_id_stays_with_its_exercise() {
    let text = fs::read_to_string(EXERCISES).unwrap();
    let mut listed: BTreeMap<String, String> = text
        .lines()
        .filter_map(|it| it.split_once(": "))
        .map(|it| (it.0.into(), it.1.into()))
        .collect();
    let mut missing = vec![];
    for (name, bytes) in present_files().iter().filter(|(name, _)| is_notebook(name)) {
        let notebook = notebook::parse(name, bytes).unwrap();
        let cells = Fingerprint::of_cells(notebook.cells());
        for exercise in exercises(&cells) {
            let task = &cells[exercise.start];
            let answers = cells[exercise]
                .iter()
                .filter(|print| print.id.starts_with("answer-") && print.id != "answer-key");
            let words = title(task.text()).split_whitespace();
            let title = words.take(8).collect::<Vec<_>>().join(" ");
            let is_numbered =
                |print: &&Fingerprint| print.id.ends_with(|c: char| c.is_ascii_digit());
            for print in [task].into_iter().chain(answers).filter(is_numbered) {
                let place = format!("{name} {}", print.id);
                let known = listed.entry(place.clone()).or_insert_with(|| {
                    missing.push(place.clone());
                    title.clone()
                });
                assert!(
                    *known == title,
                    "{place} belonged to {known:?}, and now to {title:?}: give a new exercise new ids; if only the title has changed, change it in exercises.txt"
                );
            }
        }
    }
    if is_renewing() {
        let lines = listed.iter().map(|(place, title)| format!("{place}: {title}\n"));
        fs::write(EXERCISES, lines.collect::<String>()).unwrap();
    } else {
        assert!(missing.is_empty(), "{missing:?} are new: run `{RENEW}`");
    }
}

fn git(words: &[&str]) -> Vec<u8> {
    let output = Command::new("git").current_dir(ROOT).args(words).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

fn name_in_history(path: &str) -> Option<String> {
    if let Some(name) = path.strip_prefix("notebooks/") {
        let is_left_out = name.split('/').any(|it| LEFT_OUT.contains(&it) || it.starts_with('.'));
        return (!is_left_out).then(|| name.to_owned());
    }
    let name = &path[path.find("/course/")? + 1..];
    TEMPLATES.iter().any(|template| template.1 == name).then(|| name.to_owned())
}

/// These releases left the key of an answer sheet in its cell, so no copy of theirs has that cell concealed.
fn as_released(mut version: Version) -> Version {
    let keys = version.0.iter_mut().filter(|print| print.id == "answer-key");
    keys.for_each(|print| print.texts.truncate(1));
    version
}

/// This is how `shipped.txt` was begun, and how to make it anew if the fingerprints ever change.
#[tier::full(publishing)]
fn the_history_has_every_release() {
    let lines = |words: &[&str]| -> Vec<String> {
        String::from_utf8(git(words)).unwrap().lines().map(str::to_owned).collect()
    };
    let blob_and_name = |line: &str, at: usize| {
        let (fields, path) = line.split_once('\t')?;
        Some((fields.split(' ').nth(at)?.to_owned(), name_in_history(path)?))
    };
    let trees = RELEASES.iter().flat_map(|commit| lines(&["ls-tree", "-r", commit]));
    let released: BTreeSet<_> = trees.filter_map(|line| blob_and_name(&line, 2)).collect();
    let log = [
        "log",
        "--first-parent",
        "--reverse",
        "--format=",
        "--raw",
        "--no-renames",
        "--no-abbrev",
        "--diff-filter=AM",
    ];

    let history = History::parse(&fs::read_to_string(HISTORY).unwrap()).unwrap();
    let (mut text, mut latest) = (String::new(), BTreeMap::<String, Version>::new());
    for file in lines(&log).iter().filter_map(|line| blob_and_name(line, 3)) {
        let (is_release, (blob, name)) = (released.contains(&file), file);
        let now = shipped_version(&name, &git(&["cat-file", "blob", &blob]));
        assert!(
            is_renewing() || !is_release || history.has(&name, &as_released(now.clone())),
            "{name} {blob} is missing"
        );
        let before = latest.entry(name.clone()).or_default();
        if now != *before || is_release {
            text += &difference(&name, before, &now, is_release);
            *before = now;
        }
    }
    if is_renewing() {
        fs::write(HISTORY, text).unwrap();
    }
}
