//! What earlier versions offered, and the fuzzers: `.ci/full releases older thorough`.
//! `wheel/release` runs the Python tests beside this file on the wheels that it has built.

#[path = "../common/mod.rs"]
mod common;

mod digest;
mod earlier;
mod pins;
mod release_562a148;
mod release_86bfbf12;
mod release_963ef7fb;
mod release_9d55347;
mod release_b2494e70;
mod release_c259563b;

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
