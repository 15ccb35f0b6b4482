//! What earlier versions offered, and the fuzzers: `.ci/full releases thorough`.
//! `wheel/release` runs the Python tests beside this file on the wheels that it has built.

#[path = "../common/mod.rs"]
mod common;

mod earlier;

use common::shown;
use std::path::Path;
use std::process::Command;

/// The fuzzers are a workspace of their own, so no other test compiles them.
#[test]
#[ignore = "thorough: compiles the fuzzers"]
fn the_fuzzers_compile_and_find_nothing_in_ten_seconds() {
    for target in ["wire", "notebook", "tables"] {
        let mut fuzz = Command::new(Path::new(env!("CARGO_MANIFEST_DIR")).join("fuzz/run"));
        pillars_prebuild::forget_outer(&mut fuzz);
        let ran = fuzz.args([target, "10"]).output().unwrap();
        assert!(ran.status.success(), "{}", shown(&ran));
    }
}
