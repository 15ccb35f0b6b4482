//! The course's notebooks have the current players. `pillars check` ignores players, so it would not notice an old one.
//!
//! No chapter runs here. One small notebook makes the library show each of its players and style sheets.

use super::results::{POSITIONS, joined, unpacked};
use crate::common::notebooks::{notebook_of, read_notebook};
use crate::common::{pillars, scratch, shown};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// A new player or style sheet in the library needs a line here, as soon as a notebook shows it.
const SAMPLES: &str = r#"
data! { struct Idle {} }
impl Actor for Idle {
    type Object = NoClients;
    type Message = ();
    fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) {}
}
System::of(2, |_| Idle {}).play();

let queue = Queue::mm1(0.5, 1.0);
display(queue.animate(5, 1));
display(LiveView::of_queue("one server", &queue, 20.0, 1));
explore(slider("n", 1..=2, 1), |n| n);

display(Table::new("wide").counts("a_heading_that_is_far_too_wide_for_the_screen_of_a_phone", &[1]));
claims(|| claim("the load is below 1", 0.5 < 1.0));
"#;

/// The beginning and the end of each kind of code that `pillars check` ignores.
const CODE: [[&str; 2]; 5] = [
    ["<script", "</script>"],
    ["<style", "</style>"],
    ["<pillars-", " "],
    ["<p class=\"pillars-still\"", "</p>"],
    ["<div class=\"pillars-explored\"", ">"],
];

fn collect_from_html(html: &str, found: &mut BTreeSet<String>) {
    for [start, end] in CODE {
        for (at, _) in html.match_indices(start) {
            let code = &html[at..at + html[at..].find(end).unwrap()];
            let Some((script, rest)) = code.split_once(POSITIONS) else {
                found.insert(code.to_owned());
                continue;
            };

            let (packed, ending) = rest.split_once('"').unwrap();
            found.insert(format!("{script}{ending}"));
            let content: Value = serde_json::from_str(&unpacked(packed)).unwrap();
            for figure in content["figures"].as_array().unwrap() {
                collect_from_html(figure.as_str().unwrap(), found);
            }
        }
    }
}

fn collect(value: &Value, found: &mut BTreeSet<String>) {
    match value {
        Value::Object(data) if data.contains_key("text/html") => {
            collect_from_html(&joined(&data["text/html"]), found);
        }
        Value::Object(fields) => fields.values().for_each(|it| collect(it, found)),
        Value::Array(items) => items.iter().for_each(|it| collect(it, found)),
        _ => {}
    }
}

/// The scripts, style sheets and names of elements in the outputs of a notebook, or in the file of its edits.
fn players_in(file: &Path) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    collect(&read_notebook(file), &mut found);
    found
}

fn files_with_outputs(folder: &Path) -> Vec<PathBuf> {
    let walk = walkdir::WalkDir::new(folder).sort_by_file_name().into_iter();
    let entries = walk.filter_entry(|entry| entry.file_name() != ".ipynb_checkpoints");
    let has_outputs = |path: &PathBuf| {
        let extension = if path.with_file_name("").ends_with("broken") { "json" } else { "ipynb" };
        path.extension().is_some_and(|it| it == extension)
    };
    entries.map(|entry| entry.unwrap().into_path()).filter(has_outputs).collect()
}

#[test]
fn the_saved_players_are_those_of_the_library() {
    let samples = scratch("players").join("samples.ipynb");
    fs::write(&samples, notebook_of(&[SAMPLES])).unwrap();
    let ran = pillars().args(["run", "--in-place"]).arg(&samples).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
    let current = players_in(&samples);

    let (mut outdated, mut seen) = (vec![], BTreeSet::new());
    for file in files_with_outputs(&super::root().join("notebooks")) {
        let saved = players_in(&file);
        if let Some(code) = saved.difference(&current).next() {
            outdated.push(format!("{}: {:.100}", file.display(), code.replace('\n', " ")));
        }
        seen.extend(saved);
    }

    assert!(
        outdated.is_empty(),
        "These files have an old player or style sheet. Run `pillars accept --renew-players` on their notebooks.\n{}",
        outdated.join("\n")
    );
    assert!(seen == current && !seen.is_empty(), "SAMPLES shows code that no notebook has");
}
