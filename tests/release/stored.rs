//! What users have stored with an earlier release still opens.

use crate::common::notebooks::read_notebook;
use crate::common::{pillars, scratch};
use crate::{passes, record_current_versions};
use serde_json::Value;
use std::path::Path;
use std::process::Command;

/// The plain text of all that a notebook shows.
fn texts(notebook: &Path) -> Vec<Value> {
    let saved = read_notebook(notebook);
    let outputs = saved["cells"].as_array().unwrap().iter().flat_map(|it| it["outputs"].as_array());
    outputs
        .flatten()
        .map(|it| it.get("text").unwrap_or(&it["data"]["text/plain"]).clone())
        .collect()
}

#[test]
#[ignore = "releases: belongs with the other tests of stored data"]
fn a_copied_live_session_and_its_confirmed_deck_pass_the_check() {
    let folder = scratch("stored-lecture");
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/release/stored/lecture.tar.xz");
    passes(Command::new("python3").args(["-m", "tarfile", "--extract", archive]).arg(&folder));
    let notebook = folder.join("outage.ipynb");
    record_current_versions(&notebook);

    // Live views have other colours and cards now, so their pictures are saved again. Their results must not change.
    let before = texts(&notebook);
    passes(pillars().arg("accept").arg(&notebook));
    assert_eq!(texts(&notebook), before);

    // Any remark on the deck would say that it is unchecked, or that its confirmation no longer counts.
    let said = passes(pillars().arg("check").arg(&notebook));
    assert!(said.contains("outage.ipynb: unchanged") && !said.contains("slide"), "{said}");
}
