//! Compilers that are started in advance and wait for the next cell. Each rustc gets a stub source that reads standard input
//! through `include!`. It starts up and loads the library's metadata, which is half of its work for a short cell. Then it
//! blocks until the cell's text arrives. When the kernel ends, the input closes and rustc exits.
//!
//! The crate needs a name before its text is known, and that name ends up in the file names of panics and line tables. So
//! the crate gets a placeholder of the same length as the real name, which replaces the placeholder in all outputs.

use super::source::{HEADER, Import, LIBRARY, PLAIN_LIBRARY, Source, uses_files_or_env};
use parking_lot::{Mutex, MutexGuard};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Output, Stdio};

/// The prefix of each program's name. Twelve letters or digits follow it.
pub const PREFIX: &str = "run_";
const LETTERS: usize = 12;

/// The end of each placeholder. In an object file, a symbol such as `exp` shares its bytes with any longer one that ends
/// alike, so with a random ending it could be replaced too.
const ENDING: &str = "_0_0";

/// How many crates of earlier sources a waiting compiler gets at most. It searches the folder of each for every crate.
const SPARE: usize = 48;

/// The waiting compilers: one that emits MIR for the types of variables, and one that does not. After the first cell that
/// uses polars there is a second pair, which has loaded the library with polars.
#[derive(Default)]
pub struct Pool {
    usual: Mutex<State>,
    with_polars: Mutex<State>,
}

#[derive(Default)]
struct State {
    waiting: Vec<Waiting>,
    /// The crates that recent sources have imported. A waiting compiler gets them all, since the next source may need any.
    imports: BTreeMap<String, PathBuf>,
    folders: BTreeSet<PathBuf>,
}

/// A compiler that has been started for a source that is not known yet.
pub struct Waiting {
    process: Process,
    /// The compiler's working folder. Its name, in lower case, is also the placeholder name of the program.
    folder: tempfile::TempDir,
    name: String,
    wants_types: bool,
    /// The text that the compiler has read already: the user's attributes and the header.
    start: String,
    imports: BTreeMap<String, PathBuf>,
    folders: BTreeSet<PathBuf>,
}

/// Builds the rustc command for a source and a working folder.
pub type Rustc<'a> = &'a dyn Fn(&Source, &Path) -> Command;

impl Pool {
    /// Takes a waiting compiler that can compile this source, if there is one.
    pub fn take(&self, source: &Source) -> Option<Waiting> {
        let mut state = self.lock(source);
        // An interrupt may have killed a waiting compiler, or the system may have deleted its folder.
        state.waiting.retain_mut(|waiting| {
            matches!(waiting.process.0.try_wait(), Ok(None)) && waiting.folder.path().is_dir()
        });
        let at = state.waiting.iter().position(|waiting| waiting.fits(source))?;
        Some(state.waiting.swap_remove(at))
    }

    /// Starts the compilers that are missing for sources like this one, and replaces those with outdated dependencies.
    pub fn refill(&self, source: &Source, root: &Path, rustc: Rustc) {
        if !is_usual(source) {
            return;
        }
        let mut state = self.lock(source);
        if state.folders.len() > source.needs.len() + SPARE {
            (state.imports, state.folders) = Default::default();
        }
        for Import { name, file } in &source.imports {
            state.imports.insert(name.clone(), file.clone());
        }
        state.folders.extend(source.needs.iter().map(|needed| needed.folder.clone()));
        let (imports, folders) = (state.imports.clone(), state.folders.clone());
        let start = format!("{}{HEADER}", source.attributes());
        state
            .waiting
            .retain(|it| it.imports == imports && it.folders == folders && it.start == start);
        for wants_types in [false, true] {
            if !state.waiting.iter().any(|waiting| waiting.wants_types == wants_types)
                && let Ok(waiting) = Waiting::start(
                    wants_types,
                    &start,
                    imports.clone(),
                    folders.clone(),
                    root,
                    rustc,
                )
            {
                state.waiting.push(waiting);
            }
        }
    }

    fn lock(&self, source: &Source) -> MutexGuard<'_, State> {
        let has_polars = source.imports.iter().any(|import| import.name == LIBRARY);
        let state = if has_polars { &self.with_polars } else { &self.usual };
        state.lock()
    }
}

impl Waiting {
    fn start(
        wants_types: bool,
        start: &str,
        imports: BTreeMap<String, PathBuf>,
        folders: BTreeSet<PathBuf>,
        root: &Path,
        rustc: Rustc,
    ) -> std::io::Result<Self> {
        let folder = tempfile::Builder::new()
            .prefix(PREFIX)
            .rand_bytes(LETTERS - ENDING.len())
            .suffix(ENDING)
            .tempdir_in(root)?;
        let name = folder.path().file_name().unwrap_or_default().to_string_lossy().to_lowercase();
        let file = format!("{name}.rs");
        std::fs::write(folder.path().join("main.rs"), format!("{start}include!(\"{file}\");\n"))?;
        pillars_unix::link_to_standard_input(&folder.path().join(&file))?;
        let import =
            |(name, file): (&String, &PathBuf)| Import { name: name.clone(), file: file.clone() };
        let source = Source {
            name: name.clone(),
            text: start.to_owned(),
            is_definitions: false,
            wants_types,
            level: 0,
            imports: imports.iter().map(import).collect(),
            needs: vec![],
        };
        let mut command = rustc(&source, folder.path());
        command.args(folders.iter().map(|folder| format!("-Ldependency={}", folder.display())));
        command.args(["--json=artifacts", "main.rs"]);
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped());
        let process = Process(command.spawn()?);
        Ok(Self { process, folder, name, wants_types, start: source.text, imports, folders })
    }

    fn fits(&self, source: &Source) -> bool {
        let has = |import: &Import| self.imports.get(&import.name) == Some(&import.file);
        is_usual(source)
            && self.wants_types == source.wants_types
            && source.text.starts_with(&self.start)
            && source.name.len() == self.name.len()
            && source.imports.iter().all(has)
            && source.needs.iter().all(|needed| self.folders.contains(&needed.folder))
    }

    /// Sends the source to rustc, calls `meanwhile`, and waits for the result. In the outputs, the source's name then
    /// replaces the placeholder. Returns `None` after an I/O error, for example if rustc had already exited.
    pub fn compile(
        self,
        source: &Source,
        meanwhile: impl FnOnce(),
    ) -> Option<(tempfile::TempDir, Output)> {
        let Self { mut process, folder, name, start, .. } = self;
        // The stub already has the header. Blank lines replace it here, so that line numbers do not change.
        let text = source.text.replacen(&start, &"\n".repeat(start.lines().count()), 1);
        process.0.stdin.take()?.write_all(text.as_bytes()).ok()?;
        meanwhile();
        let (status, stderr) = process.finish().ok()?;
        for ending in ["o", "mir"] {
            if let Ok(made) = std::fs::read(folder.path().join(format!("{name}.{ending}"))) {
                let file = folder.path().join(format!("{}.{ending}", source.name));
                std::fs::write(file, replaced(made, &name, &source.name)).ok()?;
            }
        }
        let stderr = replaced(stderr, &name, &source.name);
        Some((folder, Output { status, stdout: vec![], stderr }))
    }
}

/// A child process that is killed on drop.
struct Process(Child);

impl Process {
    /// Reads rustc's messages until rustc reports the object file, or exits. Once the object file is written, rustc only
    /// frees its memory. That takes a sixth of the time of a short cell, so another thread waits for the exit.
    fn finish(mut self) -> std::io::Result<(ExitStatus, Vec<u8>)> {
        // If the disk is full, rustc reports an error and then the object file as well.
        let has_error = |text: &[u8]| memchr::memmem::find(text, br#""level":"error""#).is_some();
        let mut messages = vec![];
        let stderr = self.0.stderr.take().ok_or(std::io::ErrorKind::BrokenPipe)?;
        for line in BufReader::new(stderr).split(b'\n') {
            let line = line?;
            if !line.starts_with(br#"{"$message_type":"artifact""#) {
                messages.extend_from_slice(&line);
                messages.push(b'\n');
            } else if line.ends_with(br#""emit":"obj"}"#) && !has_error(&messages) {
                std::thread::spawn(move || drop(self));
                return Ok((ExitStatus::default(), messages));
            }
        }
        Ok((self.0.wait()?, messages))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Whether a waiting compiler can take this source: unoptimised statements with the standard header and no included files.
fn is_usual(source: &Source) -> bool {
    !source.is_definitions
        && source.level == 0
        && source.text[source.attributes().len()..].starts_with(HEADER)
        && source.needs.iter().all(|needed| needed.name != PLAIN_LIBRARY)
        && !uses_files_or_env(&source.text)
}

/// Replaces each occurrence of `name` with `by`, which must have the same length.
fn replaced(mut bytes: Vec<u8>, name: &str, by: &str) -> Vec<u8> {
    let places: Vec<usize> = memchr::memmem::find_iter(&bytes, name).collect();
    for at in places {
        bytes[at..at + name.len()].copy_from_slice(by.as_bytes());
    }
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    /// If this fails, cells may still run: the engine then starts a new rustc for each.
    #[cfg(target_os = "linux")]
    #[test]
    fn rustc_loads_the_library_before_it_waits_and_its_outputs_get_the_real_name() {
        let root = tempfile::tempdir().unwrap();
        let rustc = |name: &str, folder: &Path| {
            let mut rustc = Command::new("rustc");
            rustc.current_dir(folder).env("RUSTC_BOOTSTRAP", "1");
            rustc.args(["--edition=2024", "--crate-type=lib", "--error-format=json"]);
            rustc.args(["--crate-name", name, "-L"]).arg(root.path());
            rustc
        };
        let library = "pub mod scope { pub use std::prelude::rust_2024::*; }";
        std::fs::write(root.path().join("lib.rs"), library).unwrap();
        assert!(rustc(LIBRARY, root.path()).arg("lib.rs").status().unwrap().success());
        let start = |source: &Source, folder: &Path| {
            let mut rustc = rustc(&source.name, folder);
            rustc.args(["--extern", LIBRARY, "--emit=obj,mir"]);
            rustc
        };
        let waiting =
            Waiting::start(true, HEADER, BTreeMap::new(), BTreeSet::new(), root.path(), &start)
                .unwrap();

        let maps = format!("/proc/{}/maps", waiting.process.0.id());
        let has_loaded = |_| {
            std::thread::sleep(std::time::Duration::from_millis(50));
            std::fs::read_to_string(&maps).unwrap().contains("libpillars.rlib")
        };
        assert!((0..600).any(has_loaded), "rustc waits without having loaded the library");

        let source = Source {
            name: "run_0123456789ab".to_owned(),
            text: format!("{HEADER}#[unsafe(no_mangle)] pub fn f() -> &'static str {{ file!() }}"),
            is_definitions: false,
            wants_types: true,
            level: 0,
            imports: vec![],
            needs: vec![],
        };
        let (folder, output) = waiting.compile(&source, || ()).unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        for ending in ["o", "mir"] {
            let made = std::fs::read(folder.path().join(&source.name).with_extension(ending));
            assert!(String::from_utf8_lossy(&made.unwrap()).contains("run_0123456789ab.rs"));
        }
    }

    #[test]
    fn a_name_is_replaced_wherever_it_stands() {
        let cases =
            [("", ""), ("run_a", "run_b"), ("run_run_a.rs:run_arun_", "run_run_b.rs:run_brun_")];
        for (before, after) in cases {
            assert_eq!(replaced(before.into(), "run_a", "run_b"), after.as_bytes(), "{before}");
        }
    }
}
