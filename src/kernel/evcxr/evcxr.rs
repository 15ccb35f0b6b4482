//! The only file that uses evcxr. evcxr compiles a program against the library for cells, and runs it
//! in a long-lived child process.

use evcxr::{CommandContext, EvalCallbacks, EvalContext};
use pillars_engine::diagnostics::Diagnostic;
use pillars_prebuild::{Library, Toolchain};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::sync::{Arc, Mutex};
use tempfile::TempDir;
use walkdir::{DirEntry, WalkDir};

/// Must be called first in `main`. evcxr starts this same program as the child that runs cells, and in the child this
/// call does not return.
pub fn runtime_hook() {
    evcxr::runtime_hook();
}

/// The prefix of the name of a folder of compiled cells. The kernel's process id follows.
const FOLDER: &str = "pillars-cells-";

/// A handle to the child process that stays valid when evcxr restarts the child.
#[derive(Clone)]
pub struct ChildHandle(Arc<Mutex<Child>>);

impl ChildHandle {
    /// The process id; `None` while evcxr waits for the child to exit.
    pub fn id(&self) -> Option<u32> {
        self.0.try_lock().ok().map(|child| child.id())
    }
}

/// What a program printed, line by line, while it ran.
pub struct Output {
    /// Standard output.
    pub stdout: crossbeam_channel::Receiver<String>,
    /// Standard error.
    pub stderr: crossbeam_channel::Receiver<String>,
}

/// The outputs that a program printed with evcxr's markers, as MIME type and content.
pub type Shown = Vec<(String, String)>;

/// Why a program did not finish.
#[derive(Debug)]
pub enum Failed {
    /// It does not compile; rustc's diagnostics as JSON.
    Compile(Vec<Diagnostic>),
    /// The child process died; evcxr's description of how.
    Ended(String),
    /// Any other error, with evcxr's message.
    Other(String),
}

/// An evcxr context, which holds the items defined so far and the child process with the variables.
pub struct Evaluator {
    context: CommandContext,
    dir: PathBuf,
    _dir: Arc<TempDir>,
}

impl Evaluator {
    /// Starts a child and makes the library known to cells. Takes seconds.
    ///
    /// # Errors
    /// A message if the folder cannot be written, or if the child or the compiler cannot be started.
    pub fn start(
        library: &Library,
        dir: Arc<TempDir>,
    ) -> Result<(Self, Output, ChildHandle), String> {
        hide_sources(library, dir.path()).map_err(|error| {
            format!("cannot write to {}: {error}; free some disk space", dir.path().display())
        })?;
        let (mut context, output) =
            EvalContext::with_subprocess_command(child()?).map_err(|error| error.to_string())?;
        let mut flags = library.rustc_flags();
        // The MIR listing gives the types of variables.
        flags.push("--emit=mir".to_owned());
        // The highest level at which cells use the library's instances of generics
        // instead of compiling them again.
        context.set_opt_level("1").map_err(|error| error.to_string())?;
        let mut state = context.state();
        state.set_build_env("CARGO_ENCODED_RUSTFLAGS", &flags.join("\u{1f}"));
        context
            .eval_with_state("#[allow(unused_imports)] use pillars::prelude::*;", state)
            .map_err(|error| error.to_string())?;
        let handle = ChildHandle(context.process_handle());
        let evaluator = Self {
            context: CommandContext::with_eval_context(context),
            dir: dir.path().to_owned(),
            _dir: dir,
        };
        Ok((evaluator, Output { stdout: output.stdout, stderr: output.stderr }, handle))
    }

    /// Compiles a program and runs it; or carries out a command such as `:dep`.
    pub fn run(
        &mut self,
        program: &str,
        input: &dyn Fn(&str, bool) -> String,
    ) -> Result<Shown, Failed> {
        let mut callbacks =
            EvalCallbacks { input_reader: &|request| input(&request.prompt, request.is_password) };
        match self.context.execute_with_callbacks(program, &mut callbacks) {
            Ok(outputs) => {
                let mut shown: Vec<_> = outputs.content_by_mime_type.into_iter().collect();
                shown.sort();
                Ok(shown)
            }
            Err(evcxr::Error::CompilationErrors(errors)) => {
                let own_words = |error: &evcxr::CompilationError| {
                    serde_json::from_value(error.json.clone()).unwrap_or_else(|_| Diagnostic {
                        message: error.message(),
                        ..Diagnostic::default()
                    })
                };
                Err(Failed::Compile(errors.iter().map(own_words).collect()))
            }
            Err(evcxr::Error::SubprocessTerminated(how)) => Err(Failed::Ended(how)),
            Err(error) => Err(Failed::Other(error.to_string())),
        }
    }

    /// The folder in which cells are compiled.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// The source that was compiled last.
    pub fn source(&self) -> String {
        self.context.last_source().unwrap_or_default()
    }

    /// The compiler's listing of the program that was compiled last.
    pub fn listing(&self) -> String {
        let Some(file) = newest_listing(&self.dir.join("target")) else { return String::new() };
        std::fs::read_to_string(file).unwrap_or_default()
    }
}

/// The script that evcxr runs in the place of the compiler.
const WRAPPER: &str = "rustc";

/// Creates the folder in which cells are compiled, and sets the environment variables that point evcxr to that folder
/// and to the compiler.
///
/// # Safety
/// No other thread may read or write the environment at the same time.
pub unsafe fn prepare(toolchain: Option<&Toolchain>) -> Result<Arc<TempDir>, String> {
    pillars_unix::remove_abandoned(&std::env::temp_dir(), FOLDER);
    let dir = tempfile::Builder::new()
        .prefix(&format!("{FOLDER}{}-", std::process::id()))
        .permissions(pillars_unix::private_folder())
        .tempdir()
        .map_err(|error| {
            format!("no folder for compiled cells: {error}; free some disk space or set TMPDIR")
        })?;
    let own = [
        ("EVCXR_TMPDIR", dir.path().as_os_str().to_owned()),
        ("RUSTC", dir.path().join(WRAPPER).into_os_string()),
    ];
    let variables = toolchain.into_iter().flat_map(Toolchain::environment).chain(own);
    for (name, value) in variables {
        // SAFETY: the caller guarantees that no other thread accesses the environment.
        unsafe { std::env::set_var(name, value) };
    }
    Ok(Arc::new(dir))
}

/// Gives evcxr's rust-analyzer a toolchain without the standard library's sources, as on a new machine. Otherwise
/// rust-analyzer would read them all to infer types, which come from the MIR listing here. After `:clear`, a new child
/// starts in the same folder, which is then already prepared.
fn hide_sources(library: &Library, dir: &Path) -> std::io::Result<()> {
    let wrapper = dir.join(WRAPPER);
    if wrapper.exists() {
        return Ok(());
    }
    let rustc = &library.toolchain().rustc;
    let shown = dir.join("toolchain");
    std::fs::create_dir_all(&shown)?;
    if let Some(bin) = rustc.parent() {
        pillars_unix::link(bin, &shown.join("bin"))?;
    }
    let script = format!(
        "#!/bin/sh\ncase \"$*\" in\n\"--print sysroot\") echo '{}' ;;\n*) exec '{}' \"$@\" ;;\nesac\n",
        shown.display(),
        rustc.display()
    );
    std::fs::write(&wrapper, script)?;
    pillars_unix::make_executable(&wrapper)?;
    Ok(())
}

fn child() -> Result<Command, String> {
    let program = std::env::current_exe()
        .map_err(|error| format!("the program's own file cannot be found: {error}"))?;
    let mut command = Command::new(program);
    command.env("PILLARS_CELL", "1");
    // The child's subprocesses can be killed with it. On Linux the child dies with the interpreter's thread.
    pillars_unix::lead_group(&mut command);
    Ok(command)
}

/// The newest `ctx*.mir` below a folder. Where cargo puts it depends on cargo's version.
fn newest_listing(folder: &Path) -> Option<PathBuf> {
    let listings = WalkDir::new(folder).into_iter().flatten().filter(|entry| {
        let name = entry.file_name().to_string_lossy();
        name.starts_with("ctx") && name.ends_with(".mir")
    });
    let files = listings.map(DirEntry::into_path);
    files.max_by_key(|file| file.metadata().and_then(|data| data.modified()).ok())
}
