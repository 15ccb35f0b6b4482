//! What the sixth release offered still works. It is the latest one, so its tests are in the part `releases`.

use crate::common::{pillars, scratch};
use crate::earlier::{self, SIXTH, passes, record_current_versions};
use crate::pins;
use std::process::Command;

#[test]
#[ignore = "releases: needs git's history"]
fn chapters_give_their_saved_outputs() {
    pins::check_chapters(SIXTH);
}

#[test]
#[ignore = "releases: needs git's history"]
fn labs_and_project_run() {
    earlier::labs_and_project_run(SIXTH);
}

#[test]
#[ignore = "releases: needs git's history"]
fn saved_edits_are_still_right() {
    earlier::saved_edits_are_still_right(SIXTH);
}

#[test]
#[ignore = "releases: belongs with the other tests of this release"]
fn a_copied_live_session_and_its_confirmed_deck_pass_the_check() {
    let folder = scratch("stored-lecture");
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/release/stored/lecture.tar.xz");
    passes(Command::new("python3").args(["-m", "tarfile", "--extract", archive]).arg(&folder));
    let notebook = folder.join("outage.ipynb");
    record_current_versions(&notebook);

    // Live views have other colours and cards now, so their pictures are saved again. Their results must not change.
    let texts = || -> Vec<String> {
        let saved = crate::common::notebooks::read_notebook(&notebook);
        saved["cells"].as_array().unwrap().iter().map(crate::digest::text_of).collect()
    };
    let before = texts();
    passes(pillars().arg("accept").arg(&notebook));
    assert_eq!(texts(), before);

    // Any remark on the deck would say that it is unchecked, or that its confirmation no longer counts.
    let said = passes(pillars().arg("check").arg(&notebook));
    assert!(said.contains("outage.ipynb: unchanged") && !said.contains("slide"), "{said}");
}
