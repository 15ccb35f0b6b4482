//! What users have stored with an earlier release still opens.

use super::{passes, record_current_versions};
use crate::common::notebooks::read_notebook;
use crate::common::{pillars, scratch};
use std::path::Path;
use std::process::Command;

/// What the outputs of a live session say about its interventions, its stale reads and its verdicts.
fn findings(notebook: &Path) -> Vec<String> {
    let saved = read_notebook(notebook);
    let outputs = saved["cells"].as_array().unwrap().iter().flat_map(|it| it["outputs"].as_array());
    let lines = outputs
        .flatten()
        .flat_map(|it| it.get("text").unwrap_or(&it["data"]["text/plain"]).as_array().unwrap());
    let sentences = lines.flat_map(|line| line.as_str().unwrap().split(". "));
    let is_finding =
        |it: &&str| ["Shaded", "stale", "inearizable"].iter().any(|word| it.contains(word));
    // The saved outputs have a tick even for a store whose requests fail.
    let without_tick = |it: &str| it.split_once("✓ ").map_or(it, |(_, rest)| rest).to_owned();
    sentences.filter(is_finding).map(without_tick).collect()
}

#[tier::full(library)]
fn a_copied_live_session_and_its_confirmed_deck_pass_the_check() {
    let folder = scratch("stored-lecture");
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/release/stored/lecture.tar.xz");
    passes(Command::new("python3").args(["-m", "tarfile", "--extract", archive]).arg(&folder));
    let notebook = folder.join("outage.ipynb");
    record_current_versions(&notebook);

    // The cell that makes the view is the lecturer's own program, so it takes the changelog's upgrade step.
    let upgraded = std::fs::read_to_string(&notebook)
        .unwrap()
        .replace("LiveView::of_replicas", "LiveView::of")
        .replace(", raft,", ", &System::of(5, raft),")
        .replace("LastWriterWins::new", "&System::of(5, LastWriterWins::new)");
    std::fs::write(&notebook, upgraded).unwrap();

    // Raft draws other random numbers now, so its chart is saved again. The findings must not change.
    let before = findings(&notebook);
    assert!(before.contains(&"stale reads: 47\n".to_owned()), "{before:?}");
    let said = passes(pillars().arg("accept").arg(&notebook));
    assert_eq!(findings(&notebook), before);

    // The deck's confirmation still counts for every slide but the one that shows Raft's chart.
    let remarks = Vec::from_iter(said.lines().filter(|line| line.contains("slide")));
    assert!(matches!(remarks[..], [only] if only.contains("“The session plays again”")), "{said}");
    passes(pillars().args(["slides", "--confirm"]).arg(&notebook));
    let said = passes(pillars().arg("check").arg(&notebook));
    assert!(said.contains("outage.ipynb: unchanged") && !said.contains("slide"), "{said}");
}
