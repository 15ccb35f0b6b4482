//! Finds the compiler and cargo that the checkout requires.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::LazyLock;

use crate::error::LibraryError;
use crate::places;
use crate::system::System;

/// The paths of the real tools, bypassing rustup's proxies. A proxy costs about 30 ms per call, and its choice of
/// toolchain depends on the current folder.
#[derive(Debug, Clone)]
pub struct Toolchain {
    /// The compiler.
    pub rustc: PathBuf,
    /// Cargo of the same toolchain; the one on PATH when the toolchain has none of its own. It may be missing.
    pub cargo: PathBuf,
    /// The folder with the standard library, both to link with and to load at run time.
    pub std_dir: PathBuf,
    /// All that `rustc -vV` prints: version, commit, host.
    pub version: String,
}

/// The path of a bundled compiler, relative to the files that are installed with the program.
const INSTALLED: &str = "rust/bin/rustc";

/// Names the version of Rust that rustup chooses.
const PINNED: &str = include_str!("../../../rust-toolchain.toml");

impl Toolchain {
    /// Finds the compiler that was installed with this program and built its libraries. Without one, it asks `RUSTC` or
    /// the rustc on PATH in the folder `root`, where rustup follows `rust-toolchain.toml`. Rustup downloads that toolchain
    /// only if it has none of the same minor version under another name, such as `stable`.
    ///
    /// # Errors
    /// [`LibraryError::NoToolchain`] with the error message of the compiler or of rustup.
    pub fn find(root: &Path) -> Result<Self, LibraryError> {
        let installed = places::installed().and_then(|share| existing(share.join(INSTALLED)));
        let proxy = installed.map(PathBuf::into_os_string).or_else(|| std::env::var_os("RUSTC"));
        let proxy = proxy.unwrap_or_else(|| "rustc".into());
        // An outer `cargo run` sets `RUSTUP_TOOLCHAIN`, which would override the checkout's `rust-toolchain.toml`.
        let ask = |rustc: &OsStr| {
            let mut ask = Command::new(rustc);
            ask.args(["--print", "sysroot", "--print", "target-libdir"]);
            ask.current_dir(root).env_remove("RUSTUP_TOOLCHAIN");
            ask
        };
        let answer = answer(ask(&proxy).env("RUSTUP_AUTO_INSTALL", "0")).or_else(|_| {
            let other = same_version_of_rustup().filter(|_| proxy == "rustc");
            answer(&mut ask(other.as_ref().map_or(&proxy, |it| it.as_os_str())))
        })?;

        let mut lines = answer.lines();
        let (Some(sysroot), Some(std_dir)) = (lines.next(), lines.next()) else {
            return Err(LibraryError::NoToolchain(format!(
                "`rustc --print sysroot` printed {answer:?}"
            )));
        };
        let bin = Path::new(sysroot).join("bin");
        let rustc = existing(bin.join("rustc")).unwrap_or_else(|| proxy.into());
        let cargo = existing(bin.join("cargo")).unwrap_or_else(|| "cargo".into());
        let version = self::answer(Command::new(&rustc).current_dir(root).arg("-vV"))?;
        Ok(Self { rustc, cargo, std_dir: PathBuf::from(std_dir), version })
    }

    /// Environment variables that make a program use this toolchain in any folder, and keep rustup from installing one.
    /// They also name the standard library's folder, because an administrator may have built the library for cells with
    /// a toolchain that this user cannot read.
    pub fn environment(&self) -> Vec<(&'static str, OsString)> {
        let bin = self.rustc.parent().map(Path::to_owned).unwrap_or_default();
        let path = std::env::var_os("PATH").unwrap_or_default();
        let folders = [bin.clone()].into_iter().chain(std::env::split_paths(&path));
        let path = std::env::join_paths(folders).unwrap_or(path);
        let mut libraries = std::env::var_os("LD_LIBRARY_PATH").unwrap_or_default();
        libraries.push(if libraries.is_empty() { "" } else { ":" });
        libraries.push(&self.std_dir);
        let mut variables = vec![
            ("PATH", path),
            ("LD_LIBRARY_PATH", libraries),
            ("RUSTUP", "rustup-is-not-to-be-run".into()),
            ("RUSTUP_AUTO_INSTALL", "0".into()),
        ];
        variables.extend(bin.parent().map(|sysroot| ("RUSTUP_TOOLCHAIN", sysroot.into())));
        variables
    }

    /// The system for which it compiles.
    pub fn system(&self) -> System {
        if self.version.contains("-apple-darwin") { System::MacOs } else { System::Linux }
    }

    /// The folder with the HTML documentation of the standard library, if it is installed. A minimal toolchain borrows
    /// that of another toolchain of rustup, because the library changes little between versions.
    pub fn documentation(&self) -> Option<PathBuf> {
        let sysroot = self.rustc.parent()?.parent()?;
        let toolchains = sysroot.parent().filter(|folder| folder.ends_with("toolchains"));
        let others = toolchains.into_iter().flat_map(std::fs::read_dir).flatten().flatten();
        let pages_of = |sysroot: &Path| {
            Some(sysroot.join("share/doc/rust/html/std")).filter(|folder| folder.is_dir())
        };
        pages_of(sysroot).or_else(|| others.filter_map(|other| pages_of(&other.path())).min())
    }

    /// Whether cargo is available. Without cargo, cells still run, but no library can be built.
    pub fn has_cargo(&self) -> bool {
        answer(Command::new(&self.cargo).arg("-V")).is_ok()
    }

    /// The version that the checkout asks rustup for, such as `1.100.1`.
    pub fn pinned() -> &'static str {
        static CHANNEL: LazyLock<Option<String>> = LazyLock::new(|| {
            let file: toml::Table = PINNED.parse().ok()?;
            Some(file.get("toolchain")?.get("channel")?.as_str()?.to_owned())
        });
        CHANNEL.as_deref().unwrap_or_default()
    }

    /// Refuses a compiler that is older than the pinned one, unless `PILLARS_ANY_RUST` is set. Only rustup follows the
    /// checkout's choice.
    ///
    /// # Errors
    /// [`LibraryError::OtherRust`].
    pub fn check_version(&self) -> Result<(), LibraryError> {
        if minor(self.number()) >= minor(Self::pinned()) || takes_any_rust() {
            return Ok(());
        }
        Err(LibraryError::OtherRust { found: self.number().to_owned(), rustc: self.rustc.clone() })
    }

    /// Whether the kernel must test this compiler before it runs a cell, because it relies on behaviour that a new
    /// version may change.
    pub fn needs_self_test(&self) -> bool {
        !is_tested(self.number()) && !takes_any_rust()
    }

    /// What a user is told about a compiler that needs the self-test.
    pub fn notice(&self) -> Option<String> {
        self.needs_self_test().then(|| {
            format!(
                "Rust {} is later than the version with which Pillars was tested, so cells run only after a self-test of the kernel; if one misbehaves, use Rust {}",
                self.number(),
                Self::pinned()
            )
        })
    }

    /// The version, such as `1.100.1`.
    pub fn number(&self) -> &str {
        self.release().split(' ').nth(1).unwrap_or_default()
    }

    /// The line such as `rustc 1.100.1 (…)`.
    pub fn release(&self) -> &str {
        self.version.lines().next().unwrap_or_default()
    }
}

pub(crate) fn takes_any_rust() -> bool {
    std::env::var_os("PILLARS_ANY_RUST").is_some()
}

/// The first two numbers of a version.
fn minor(version: &str) -> Vec<u32> {
    version.split('.').take(2).map_while(|number| number.parse().ok()).collect()
}

fn is_tested(version: &str) -> bool {
    minor(version) == minor(Toolchain::pinned())
}

/// The compiler of a toolchain of rustup's that has the pinned minor version.
fn same_version_of_rustup() -> Option<PathBuf> {
    let home =
        answer(Command::new("rustup").args(["show", "home"]).env("RUSTUP_AUTO_INSTALL", "0"));
    let toolchains = std::fs::read_dir(Path::new(home.ok()?.trim_end()).join("toolchains")).ok()?;
    let mut compilers: Vec<_> =
        toolchains.flatten().map(|it| it.path().join("bin/rustc")).collect();
    compilers.sort();

    // A beta or a nightly build has a suffix, and is not yet that version.
    compilers.into_iter().find(|rustc| {
        let release = answer(Command::new(rustc).arg("-V")).unwrap_or_default();
        release.split(' ').nth(1).is_some_and(|number| is_tested(number) && !number.contains('-'))
    })
}

fn existing(path: PathBuf) -> Option<PathBuf> {
    path.is_file().then_some(path)
}

fn answer(command: &mut Command) -> Result<String, LibraryError> {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = command.output().map_err(|error| {
        LibraryError::NoToolchain(format!("`{program}` cannot be started ({error})"))
    })?;
    if !output.status.success() {
        return Err(LibraryError::NoToolchain(format!(
            "`{program}` failed ({})",
            complaint(&output)
        )));
    }
    Ok(String::from_utf8_lossy_owned(output.stdout))
}

fn complaint(output: &Output) -> String {
    let text = String::from_utf8_lossy(&output.stderr);
    let first = text.lines().find(|line| line.contains("error")).or_else(|| text.lines().next());
    first.map_or_else(|| output.status.to_string(), |line| line.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    /// Whether cargo, in the checkout, accepts a compiler that reports this version.
    fn cargo_accepts(version: &str, folder: &Path, any_rust: Option<&str>) -> bool {
        let rustc = folder.join(version);
        if !rustc.exists() {
            let script = format!("#!/bin/sh\nrustc \"$@\" | sed 's/^rustc [^ ]*/rustc {version}/'");
            fs::write(&rustc, script).unwrap();
            pillars_unix::make_executable(&rustc).unwrap();
        }
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["check", "--offline", "--bin", "none"]).current_dir(env!("CARGO_MANIFEST_DIR"));
        cargo.env("CARGO_TARGET_DIR", folder).env("RUSTC", rustc);
        cargo.env_remove("RUSTC_WRAPPER").env_remove("PILLARS_ANY_RUST");
        let ran = cargo.envs(any_rust.map(|it| ("PILLARS_ANY_RUST", it))).output().unwrap();
        let said = String::from_utf8_lossy(&ran.stderr);
        // With an accepted compiler, cargo goes on to look for the program.
        let is_accepted = said.contains("no bin target named `none`");
        assert_ne!(is_accepted, said.contains(&format!("this is Rust {version}, but")), "{said}");
        is_accepted
    }

    #[test]
    fn cargo_refuses_the_same_versions_before_it_compiles_anything() {
        let folder = tempfile::tempdir().unwrap();
        for (version, is_accepted) in
            [(Toolchain::pinned(), true), ("1.101.0", true), ("1.99.1", false), ("1.9.0", false)]
        {
            assert_eq!(cargo_accepts(version, folder.path(), None), is_accepted, "{version}");
            assert_eq!(minor(version) >= minor(Toolchain::pinned()), is_accepted, "{version}");
        }
        assert!(cargo_accepts("1.99.1", folder.path(), Some("1")));
    }

    #[test]
    fn a_later_version_is_untested() {
        let versions = [Toolchain::pinned(), "1.100.9", "1.101.0-nightly", "1.1000.0"];
        assert_eq!(versions.map(is_tested), [true, true, false, false]);
    }
}
