//! Cells under another Rust, or for another processor. `.ci/full platforms` provides the toolchains.

use crate::common::notebooks::{notebook_of, read_notebook};
use crate::common::{pillars, pytest, scratch, shown};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The other toolchain: the folder of its programs, and the emulator for what it compiles.
struct Other {
    bin: PathBuf,
    emulator: &'static str,
}

impl Other {
    /// The toolchain whose folder this variable names, with its library for cells.
    fn new(variable: &str, emulator: &'static str) -> Self {
        let bin = std::env::var_os(variable).expect(".ci/full sets this variable").into();
        let other = Self { bin, emulator };
        other.passes(pillars().args(["install", "--no-polars", "--prefix"]).arg(scratch(variable)));
        other.passes(pillars().arg("doctor"));
        other
    }

    /// The libraries of all toolchains share the tests' home folder, under their fingerprints.
    fn passes(&self, command: &mut Command) {
        let path = format!("{}:{}", self.bin.display(), std::env::var("PATH").unwrap());
        command.env("PATH", path).env_remove("RUSTC").env("PILLARS_WRAPPER", self.emulator);
        // Debian's Rust is older than the one that Pillars requires.
        command.env("PILLARS_ANY_RUST", "1");
        // Cargo has put its own toolchain's libraries there.
        passes(command.env_remove("LD_LIBRARY_PATH"));
    }

    /// Runs `cells.txt` with this toolchain and with the usual one, and compares all outputs.
    fn shows_the_same(&self, name: &str, architecture: &str) {
        let check = format!("assert_eq!(std::env::consts::ARCH, {architecture:?});");
        let cells: Vec<&str> = include_str!("cells.txt").split("\n---\n").collect();
        let folder = scratch(name);
        let [usual, other] = ["usual.ipynb", "other.ipynb"].map(|it| folder.join(it));
        std::fs::write(&usual, notebook_of(&cells)).unwrap();
        std::fs::write(&other, notebook_of(&[&cells[..], &[&check]].concat())).unwrap();
        passes(pillars().args(["run", "--in-place"]).arg(&usual));
        self.passes(pillars().args(["run", "--in-place"]).arg(&other));
        let [usual, other] = [usual, other].map(|path| read_notebook(&path));
        assert_ne!(usual["metadata"]["pillars"]["rustc"], other["metadata"]["pillars"]["rustc"]);
        for (at, code) in cells.iter().enumerate() {
            assert_eq!(usual["cells"][at]["outputs"], other["cells"][at]["outputs"], "{code}");
        }
    }
}

fn passes(command: &mut Command) {
    let ran = command.output().unwrap();
    assert!(ran.status.success(), "{command:?}: {}", shown(&ran));
}

fn file(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

/// Debian's Rust has no shared standard library.
#[tier::full(platforms)]
fn with_debians_rust_cells_interrupts_crashes_and_chapters_work() {
    let debian = Other::new("PILLARS_DEBIAN_RUST", "");
    debian.shows_the_same("debian", std::env::consts::ARCH);
    debian.passes(&mut pytest("kernel/test_endings.py"));
    debian.passes(pytest("kernel/test_kernel.py").args(["-k", "crates_can_be_added or crash"]));
    let chapters = ["01-queueing", "05-quorums", "06-cap"];
    debian.passes(
        pillars().arg("run").args(chapters.map(|it| file(&format!("notebooks/{it}.ipynb")))),
    );
}

#[tier::full(platforms)]
fn on_arm_linux_cells_and_a_protocol_show_the_same() {
    let arm = Other::new("PILLARS_ARM_RUST", "qemu-aarch64 -L /usr/aarch64-linux-gnu");
    arm.shows_the_same("arm", "aarch64");
}
