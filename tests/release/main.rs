//! The tests that take too long for `.ci/run`. The release workflow runs them: `cargo test --test release`.
//! `wheel/release` runs the Python tests beside this file on the wheels that it has built.

#[path = "../common/mod.rs"]
mod common;

mod earlier;

use common::{jupyter, shown};
use std::path::Path;
use std::process::Command;

/// The fuzzers are a workspace of their own, so no other test compiles them.
#[test]
fn the_fuzzers_compile_and_find_nothing_in_ten_seconds() {
    for target in ["wire", "notebook", "tables"] {
        let mut fuzz = Command::new(Path::new(env!("CARGO_MANIFEST_DIR")).join("fuzz/run"));
        pillars_prebuild::forget_outer(&mut fuzz);
        let ran = fuzz.args([target, "10"]).output().unwrap();
        assert!(ran.status.success(), "{}", shown(&ran));
    }
}

#[test]
fn all_chapters_pass_nbval_nbmake_and_papermill() {
    let test = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients/test_tools.py");
    let ran = jupyter("python").arg(test).arg("Tools").env("CHAPTERS", "all").output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
}

#[test]
fn the_book_works_offline_and_gives_nothing_away() {
    let test = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/clients/test_book.py");
    let ran = jupyter("python").arg(test).arg("Course").output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
}
