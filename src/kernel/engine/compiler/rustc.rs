//! Starts a new rustc for a source. The source gets a second try if it was written for an older edition, if one of the
//! library's names is in its way, or if it passes a data frame for a table.

use super::diagnostic::Diagnostic;
use super::outcome::{Failure, LINTS, Reports, UNUSED_MUT, parse_output};
use super::source::{DIAGNOSTICS_HEADER, HEADER, IDENTITY, Import, LIBRARY, Source};
use super::{Compiler, Errand, RUNS, broken, edition, frames, prelude};
use pillars_deps::aliases::is_alias;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::thread::{self, ThreadId};
use std::time::Instant;

/// Whether a second try may remove these errors.
pub fn may_retry(reports: &[Diagnostic]) -> bool {
    edition::older(reports).is_some() || reports.iter().any(frames::lacks_trait)
}

/// Counts and logs a run of rustc, and parses its output. The errors of one run are the reason for the next.
pub fn ended(
    source: &Source,
    how: &str,
    begin: Instant,
    output: &Output,
) -> Result<Reports, Failure> {
    RUNS.set(RUNS.get() + 1);
    let parsed = parse_output(output);
    let reason = match source.is_definitions {
        _ if source.text.contains(DIAGNOSTICS_HEADER) => "an error message",
        true => "definitions",
        false => "statements",
    };
    let result = match &parsed {
        Ok((true, _)) => "done",
        Ok((false, errors)) => &errors[0].message,
        Err(_) => "failed or stopped",
    };
    let Source { name, level, .. } = source;
    log::debug!(
        "rustc for {reason} at level {level} ({name}, {how}): {:.1?}, {result}",
        begin.elapsed()
    );
    parsed
}

impl Compiler {
    /// Runs rustc in `folder`.
    pub(super) fn rustc(
        &self,
        folder: &Path,
        source: &Source,
        emit: &str,
        flags: &[&str],
    ) -> Result<Reports, Failure> {
        prelude::without_obstacles(source, |source| {
            frames::with_stand_ins(source, |source| {
                self.in_any_edition(folder, source, emit, flags)
            })
        })
    }

    /// Runs rustc, falling back to an older edition.
    fn in_any_edition(
        &self,
        folder: &Path,
        source: &Source,
        emit: &str,
        flags: &[&str],
    ) -> Result<Reports, Failure> {
        let file = format!("{}.rs", source.name);
        std::fs::write(folder.join(&file), &source.text).map_err(|error| {
            broken(format!(
                "cannot write the source code of the cell: {error}; free some disk space, or set TMPDIR to another folder"
            ))
        })?;
        let run = |edition| {
            let mut rustc = self.command(source, folder, edition);
            rustc.args([&file, emit]).args(flags);
            rustc.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped());
            let begin = Instant::now();
            let output = self.output(&mut rustc).map_err(|error| {
                broken(format!(
                    "the compiler {} cannot be started: {error}; install the toolchain again and restart the kernel",
                    self.library.toolchain().rustc.display()
                ))
            })?;
            ended(source, &format!("{emit}, edition {edition}"), begin, &output)
        };
        let (succeeded, reports) = run(edition::NEW)?;
        if !succeeded && let Some(older) = edition::older(&reports) {
            let other = run(older)?;
            if other.0 || edition::goes_further(&other.1, &reports) {
                return Ok(other);
            }
        }
        Ok((succeeded, reports))
    }

    /// Like [`Command::output`], but another thread can [`stop`](Self::stop) the process.
    fn output(&self, rustc: &mut Command) -> std::io::Result<Output> {
        let (process, this) = (rustc.spawn()?, thread::current().id());
        self.running.lock().insert(this, process.id());
        if Errand::is_cancelled() {
            self.stop(this);
        }
        let output = process.wait_with_output();
        self.running.lock().remove(&this);
        output
    }

    /// Kills the rustc for which a thread waits, if there is one.
    pub fn stop(&self, thread: ThreadId) {
        if let Some(process) = self.running.lock().get(&thread) {
            pillars_unix::send(*process, pillars_unix::Signal::Kill);
        }
    }

    /// The rustc command for a source, without the input file and the `--emit` option.
    pub(super) fn command(&self, source: &Source, folder: &Path, edition: &str) -> Command {
        let mut rustc = Command::new(&self.library.toolchain().rustc);
        // The output contains the source file's path, and must not depend on the name of the temporary folder.
        rustc.arg(format!("--remap-path-prefix={}=.", folder.display()));
        rustc.current_dir(folder).args(["--edition", edition]);
        if !source.text.contains(DIAGNOSTICS_HEADER) {
            rustc.env("RUSTC_BOOTSTRAP", "1").arg("-Zallow-features=prelude_import");
        }
        // Cargo's environment variables, for macros and `env!`, with evcxr's values. Crates from `:dep` have a manifest.
        let folders = source.needs.iter().rev().map(|needed| needed.folder.clone());
        let manifest = folders.into_iter().find(|folder| folder.join("Cargo.toml").is_file());
        let here = manifest.or_else(|| std::env::current_dir().ok()).unwrap_or_default();
        rustc.env("CARGO_MANIFEST_DIR", here);
        rustc.env("CARGO_PKG_NAME", "ctx").env("CARGO_PKG_VERSION", "1.0.0");
        rustc.args(["--crate-name", &source.name, "--error-format=json"]);
        let identity = source.text.rsplit_once(IDENTITY).filter(|(_, rest)| !rest.contains('\n'));
        rustc.args(identity.map(|(_, hash)| format!("-Cmetadata={hash}")));
        rustc.args(["--crate-type", if source.is_definitions { "lib" } else { "cdylib" }]);
        rustc.args(["-Cprefer-dynamic", "-Cdebuginfo=line-tables-only", "-Cembed-bitcode=no"]);
        // With several units, LLVM works on other processors while rustc generates the next. Optimised code would be slower.
        rustc.arg(format!("-Ccodegen-units={}", if source.is_quick_build() { 8 } else { 1 }));
        // All other warnings are off, because many of them are about unused code that a later cell will use.
        let is_left = |lint: &&&str| !source.attributes().contains(&lint.replace('-', "_"));
        rustc.args(LINTS.iter().filter(is_left).map(|lint| format!("--force-warn={lint}")));
        rustc.args((!source.is_definitions).then(|| format!("--force-warn={UNUSED_MUT}")));
        rustc.arg(format!("--allow={}", edition::OUTGROWN));
        rustc.args(["-Coverflow-checks=yes", "-Cdebug-assertions=yes", "-Cpanic=unwind"]);
        rustc.arg(format!("-Copt-level={}", source.level));
        if source.level == 0 && !source.wants_types && !source.text.contains(DIAGNOSTICS_HEADER) {
            // Skipping MIR passes and LLVM value names saves time. Reading types from the MIR needs those passes.
            rustc.args(["-Zmir-opt-level=0", "-Zinline-mir=no", "-Zfewer-names=yes"]);
            rustc.args(source.is_quick_build().then_some("-Zemit-stack-sizes"));
        }
        rustc.arg(format!("-Ldependency={}", self.library.dir().display()));
        if source.imports.iter().all(|import| import.name != LIBRARY) {
            rustc.arg(format!("--extern={LIBRARY}={}", self.library.file().display()));
        }
        for needed in &source.needs {
            rustc.arg(format!("-Ldependency={}", needed.folder.display()));
        }
        // Rustc would suggest the aliases that a source does not use. A compiler that waits for its source gets all.
        let is_used = |it: &&Import| {
            !is_alias(it) || source.text.contains(&it.name) || source.text.ends_with(HEADER)
        };
        for Import { name, file } in source.imports.iter().filter(is_used) {
            rustc.arg(format!("--extern={name}={}", file.display()));
        }
        rustc.args(["--out-dir", "."]);
        rustc
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Rustc only warns of an unknown lint, and no cell shows that warning.
    #[test]
    fn rustc_knows_the_lints() {
        let output = Command::new("rustc").args(["-W", "help"]).output().unwrap();
        let known = String::from_utf8(output.stdout).unwrap();
        for lint in LINTS.iter().chain([&edition::OUTGROWN]) {
            assert!(known.split_whitespace().any(|word| word == *lint), "{lint}");
        }
    }
}
