//! The notebooks of the latest release still run, and their claims hold, except for those that the changelog names.

use crate::common::notebooks::read_notebook;
use crate::common::{pillars, scratch};
use crate::{passes, record_current_versions};
use pillars_ipc::{ALL_CLAIMS, CLAIM};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

const RELEASE: &str = "70ca1fa2";

/// The notebooks and cells with a claim that rested on a warning, or on a result that has been corrected since.
const FAILING: &[(&str, &str)] =
    &[("01-queueing", "claims-opening"), ("12c-published-experiments", "claims-shedding")];

/// Unpacks the release's folder `notebooks` into a scratch folder of this name.
fn notebooks_of_release(name: &str) -> PathBuf {
    let folder = scratch(name);
    let archive = folder.join("all.tar");
    let mut git = Command::new("git");
    git.args(["archive", RELEASE, "notebooks", "--output"]).arg(&archive);
    passes(git.current_dir(env!("CARGO_MANIFEST_DIR")));
    passes(Command::new("tar").arg("-xf").arg(&archive).current_dir(&folder));
    folder.join("notebooks")
}

/// Runs the notebooks of a folder, and returns the names and cells of the claims that fail. Any other error fails the test.
fn failing_claims(folder: &Path) -> BTreeSet<(String, String)> {
    let entries = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let notebooks =
        Vec::from_iter(entries.filter(|it| it.extension().is_some_and(|it| it == "ipynb")));
    assert!(notebooks.len() > 3, "{notebooks:?}");
    passes(pillars().env(ALL_CLAIMS, "1").args(["run", "--in-place"]).args(&notebooks));

    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let mut failing = BTreeSet::new();
    for notebook in notebooks {
        for cell in list(&read_notebook(&notebook)["cells"]) {
            let may_fail = list(&cell["metadata"]["tags"]).contains(&"raises-exception".into());
            if !may_fail
                && list(&cell["outputs"]).iter().any(|it| it["data"][CLAIM]["holds"] == false)
            {
                let name = notebook.file_stem().unwrap().display().to_string();
                failing.insert((name, cell["id"].as_str().unwrap().to_owned()));
            }
        }
    }
    failing
}

#[test]
#[ignore = "releases: needs git's history"]
fn only_the_claims_that_the_changelog_names_fail() {
    let notebooks = notebooks_of_release("release-notebooks");
    let folders = ["", "store/solved", "store", "labs"].map(|it| notebooks.join(it));
    let failing = BTreeSet::from_iter(folders.iter().flat_map(|it| failing_claims(it)));
    let expected = FAILING.iter().map(|(name, cell)| (name.to_string(), cell.to_string()));
    assert_eq!(failing, expected.collect());

    for (_, cell) in FAILING {
        assert!(include_str!("../../CHANGELOG.md").contains(&format!("`{cell}`")), "{cell}");
    }
}

/// Chapter 4 has no corrected result.
#[test]
#[ignore = "releases: needs git's history"]
fn saved_edits_are_still_right() {
    let chapter = notebooks_of_release("release-edits").join("04-placement.ipynb");
    record_current_versions(&chapter);
    let said = passes(pillars().args(["check", "--edits"]).arg(chapter));
    assert!(said.contains("04-placement.json: unchanged"), "{said}");
}
