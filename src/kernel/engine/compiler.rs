//! Calls rustc and the linker directly: rustc compiles a source to an object file, and the linker turns that file into a
//! shared library. A source that has been compiled before comes from the cache.

mod added;
pub mod cache;
pub mod diagnostic;
mod edition;
mod errand;
mod frames;
mod linker;
pub mod mir_types;
mod outcome;
mod prelude;
mod rustc;
mod source;
pub mod waiting;

use crate::compiler::cache::{Cache, Entry, Key};
use crate::compiler::linker::Linker;
use crate::compiler::waiting::Pool;
use crate::library::Library;
use crate::parse::files::libraries;
use crate::parse::symbols::BEHIND_KEY;
use crate::process::{functions, statics};
use crate::scratch;
use diagnostic::Diagnostic;
pub use errand::Errand;
pub use outcome::Failure;
use outcome::{lines_with_needless_mut, warnings};
use parking_lot::{Condvar, Mutex};
use pillars_deps::SET_PREFIX;
use pillars_jupyter::CellError;
use source::DIAGNOSTICS_HEADER;
pub use source::{
    CRATE_PREFIX, FAST, HEADER, IDENTITY, Import, LIBRARY, Needed, PLAIN_LIBRARY, QUICK, Source,
    uses_files_or_env,
};
use std::cell::Cell;
use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::ThreadId;
use std::time::{Instant, SystemTime};

/// A failure caused by the environment, not by the cell's code.
fn broken(reason: String) -> Failure {
    Failure::Broken(CellError::new("NotReady", reason))
}

/// One of several compilations.
pub type Job<'a> = &'a (dyn Fn(usize, &dyn Compile) -> Result<(), Failure> + Sync);

/// Compiles sources. [`Compiler`] implements this trait, and so does a mock in tests.
pub trait Compile {
    /// Compiles a source, or returns its entry from the cache.
    ///
    /// # Errors
    /// The source does not compile, or the compiler or the linker cannot run.
    fn compile(&self, source: &Source) -> Result<(Key, Entry), Failure>;

    /// Checks a source without generating code, and returns the diagnostics to show to the user.
    ///
    /// # Errors
    /// The compiler cannot run.
    fn diagnose(&self, source: &Source) -> Result<Vec<Diagnostic>, Failure>;

    /// Fills the cache by calling `job` with each number below `count`, on as many threads as there are processors.
    ///
    /// # Errors
    /// The compiler cannot run, or has been interrupted.
    fn in_parallel(&self, _count: usize, _job: Job) -> Result<(), Failure> {
        Ok(())
    }
}

/// Compiles sources with rustc. Threads can share it.
pub struct Compiler {
    library: Library,
    linker: Linker,
    cache: Cache,
    work: tempfile::TempDir,
    /// The keys of the sources that threads are compiling at the moment.
    busy: Mutex<BTreeSet<Key>>,
    done: Condvar,
    /// The process ID of the rustc for which each thread waits.
    running: Mutex<HashMap<ThreadId, u32>>,
    pool: Pool,
    begun: SystemTime,
}

thread_local! {
    static RUNS: Cell<u64> = const { Cell::new(0) };
}

/// Errors about a compiled crate that is missing, damaged or of another version.
const OF_CRATES: [&str; 6] = ["E0460", "E0461", "E0463", "E0464", "E0514", "E0786"];

/// The prefix of a temporary folder's name. The kernel's process ID follows it.
const FOLDER: &str = "pillars-work-";

impl Compiler {
    /// Finds the linker, and creates a temporary folder.
    ///
    /// # Errors
    /// A sentence that says what is missing and how to get it.
    pub fn new(library: Library) -> Result<Self, String> {
        pillars_unix::remove_abandoned(&scratch::root(), FOLDER);
        let work = tempfile::Builder::new()
            .prefix(&format!("{FOLDER}{}-", std::process::id()))
            .permissions(pillars_unix::private_folder())
            .tempdir_in(scratch::root())
            .map_err(|error| {
                format!("cannot create a folder for the compiler: {error}; free some disk space, or set TMPDIR to another folder")
            })?;
        let linker = Linker::find(&library)?;
        let cache = Cache::open(&library.manifest().fingerprint, &work.path().join("cache"));
        Ok(Self {
            library,
            linker,
            cache,
            work,
            busy: Mutex::default(),
            done: Condvar::new(),
            running: Mutex::default(),
            pool: Pool::default(),
            begun: SystemTime::now(),
        })
    }

    /// The library that cells are compiled against.
    pub fn library(&self) -> &Library {
        &self.library
    }

    /// The compiler's temporary folder.
    pub fn folder(&self) -> &Path {
        self.work.path()
    }

    /// How often this thread has run rustc. Runs in background threads do not count for a cell.
    pub fn runs() -> u64 {
        RUNS.get()
    }

    /// The warning about a failed write to the cache. Only the first call after the failure returns it.
    pub fn complaint(&self) -> Option<String> {
        self.cache.complaint()
    }

    /// Hashes the session's history. `parts` are the previous hash and whatever has happened since, such as a new cell.
    pub fn origin(&self, parts: &[&str]) -> String {
        self.cache.key(parts.iter().copied()).text()[..12].to_owned()
    }

    /// The cache key of a source. It is stable across sessions.
    pub fn key(&self, source: &Source) -> Key {
        // The key includes each dependency's file name, because the same crate may be linked from another build.
        let name = |needed: &Needed| {
            needed.library.file_name().map(|name| name.to_string_lossy().into_owned())
        };
        let needs: Vec<String> = source
            .needs
            .iter()
            .map(|needed| format!("{} {:?}", needed.key.text(), name(needed)))
            .collect();
        let imports = source.imports.iter().map(|import| import.name.as_str());
        let switches = format!("{} {} {}", source.is_definitions, source.wants_types, source.level);
        // Included files and environment variables may change, so such a source gets a timestamp in its key. A crate of
        // definitions gets the session's start time, because all cells must use the same build of it.
        let now = match (uses_files_or_env(&source.text), source.is_definitions) {
            (true, true) => format!("{:?}", self.begun),
            (true, false) => format!("{:?}", SystemTime::now()),
            (false, _) => String::new(),
        };
        let switches = switches + &now;
        let parts = [source.name.as_str(), &source.text, &switches];
        self.cache.key(parts.into_iter().chain(needs.iter().map(String::as_str)).chain(imports))
    }

    /// The cached entry of a source, if the source has been compiled successfully before.
    pub fn cached(&self, source: &Source) -> Option<Entry> {
        self.claim_folder().ok()?;
        self.cache.get(&self.key(source)).filter(|entry| entry.rejected.is_empty())
    }

    fn make(&self, key: &Key, source: &Source) -> Result<Entry, Failure> {
        let (folder, succeeded, reports) = match self.by_waiting(source) {
            Some(made) => made?,
            None => {
                let job = self.job(&format!("{}-{}", source.name, key.text()))?;
                let (succeeded, reports) = self.rustc(job.path(), source, emit(source), &[])?;
                (job, succeeded, reports)
            }
        };
        let file = |name: String| folder.path().join(name);
        let mut entry = Entry::default();
        if !succeeded {
            if reports.is_empty() {
                return Err(broken("the compiler failed without an error message".to_owned()));
            }
            self.check_inputs(source)?;
            // An included file or a crate may be there the next time.
            let is_of_crate = |report: &Diagnostic| OF_CRATES.contains(&report.code());
            if uses_files_or_env(&source.text) || reports.iter().any(is_of_crate) {
                return Err(Failure::Rejected(reports));
            }
            entry.rejected = reports;
            return Ok(self.cache.put(key, entry, &[]));
        }
        entry.warnings = warnings(&reports);
        entry.needless_mut = lines_with_needless_mut(&reports, &source.name);
        if source.wants_types {
            let mir = std::fs::read_to_string(file(format!("{}.mir", source.name)));
            entry.types = mir_types::types(&mir.unwrap_or_default());
            self.name_added_types(&mut entry.types, source)?;
        }
        let failed = |error| self.no_folder(&error);
        let objects = objects(folder.path(), &source.name).map_err(failed)?;
        for object in objects.iter().filter(|_| source.name.starts_with(CRATE_PREFIX)) {
            let mut bytes = std::fs::read(object).map_err(failed)?;
            entry.statics.extend(statics::make_unique(&mut bytes, &source.name, BEHIND_KEY));
            std::fs::write(object, bytes).map_err(failed)?;
        }
        let library = file(format!("{}.so", key.text()));
        let mut needed: Vec<&Path> = source.needs.iter().map(|needed| &*needed.library).collect();
        // Two versions of an added crate have C functions with the same names, so the latest set comes first.
        needed[..source.needs.iter().take_while(|it| it.name.starts_with(SET_PREFIX)).count()]
            .reverse();
        let native = pillars_deps::link::arguments(&libraries(&source.text))
            .map_err(|reason| Failure::Broken(CellError::new("CompileError", reason)))?;
        let mut files = self.linker.link(&objects, &library, &needed, &native).map_err(broken)?;
        if source.is_quick_build() {
            entry.largest_frame = functions::largest_frame(&library).unwrap_or(0);
        }
        if source.is_definitions {
            files.push(file(format!("lib{}.rmeta", source.name)));
        }
        Ok(self.cache.put(key, entry, &files))
    }

    /// Ensures that the compiled crates which a source imports exist. Otherwise rustc would blame the source.
    fn check_inputs(&self, source: &Source) -> Result<(), Failure> {
        let imported = source.imports.iter().map(|import| import.file.clone());
        let needed = source.needs.iter().map(|needed| needed.folder.clone());
        match imported.chain(needed).chain([self.library.file()]).find(|it| !it.exists()) {
            Some(file) => Err(broken(format!(
                "{} was deleted while the kernel needed it; run the cell again, or restart the kernel",
                file.display()
            ))),
            None => Ok(()),
        }
    }

    /// Compiles with a rustc that was started in advance. Returns `None` if the source needs a new rustc: no waiting one
    /// fits, the errors may come from reading the source through `include!`, or the source gets a second try.
    fn by_waiting(&self, source: &Source) -> Option<Result<Made, Failure>> {
        let waiting = (!Errand::is_current()).then(|| self.pool.take(source))??;
        let begin = Instant::now();
        // Meanwhile, the next rustc starts on another processor.
        let (folder, output) = waiting.compile(source, || self.refill(source))?;
        match rustc::ended(source, "started in advance", begin, &output) {
            Ok((false, reports))
                if reports.iter().any(is_of_inclusion) || rustc::may_retry(&reports) =>
            {
                None
            }
            Ok((succeeded, reports)) => Some(Ok((folder, succeeded, reports))),
            Err(failure) => Some(Err(failure)),
        }
    }

    /// Starts compilers in advance for the next source like this one.
    fn refill(&self, source: &Source) {
        if Errand::is_current() {
            return;
        }
        self.pool.refill(source, self.work.path(), &|source, folder| {
            let mut rustc = self.command(source, folder, edition::NEW);
            rustc.arg(emit(source));
            rustc
        });
    }

    /// Ensures that the temporary folder exists and belongs to this user. Some systems delete such folders at logout;
    /// another user could then recreate the folder and plant libraries that this session would load.
    fn claim_folder(&self) -> Result<(), Failure> {
        let folder = self.work.path();
        pillars_unix::create_private_folder(folder)
            .and_then(|()| std::fs::set_permissions(folder, pillars_unix::private_folder()))
            .map_err(|error| self.no_folder(&error))
    }

    /// Creates a folder for one run of rustc.
    fn job(&self, name: &str) -> Result<tempfile::TempDir, Failure> {
        self.claim_folder()?;
        let made =
            tempfile::Builder::new().prefix(&format!("{name}-")).tempdir_in(self.work.path());
        made.map_err(|error| self.no_folder(&error))
    }

    fn no_folder(&self, error: &std::io::Error) -> Failure {
        broken(format!(
            "cannot create a folder for the compiler in {}: {error}; free some disk space, or set TMPDIR to another folder",
            self.work.path().display()
        ))
    }

    /// The text of a source with its macros expanded, even if it has errors.
    pub fn expanded(&self, source: &Source) -> Option<String> {
        let job = self.job(&source.name).ok()?;
        self.rustc(job.path(), source, "-Zunpretty=expanded", &["-o", "text"]).ok()?;
        std::fs::read_to_string(job.path().join("text")).ok()
    }

    /// Checks a source that is meant to fail, and returns its errors, in which types have their full paths.
    ///
    /// # Errors
    /// The compiler cannot run.
    pub fn errors(&self, source: &Source) -> Result<Vec<Diagnostic>, Failure> {
        let job = self.job(&source.name)?;
        Ok(self.rustc(job.path(), source, "--emit=metadata", &["-Ztrim-diagnostic-paths=no"])?.1)
    }
}

impl Compile for Compiler {
    fn in_parallel(&self, count: usize, job: Job) -> Result<(), Failure> {
        if Errand::is_current() {
            return Ok(());
        }
        let next = AtomicUsize::new(0);
        let work = || {
            let mut jobs = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed))
                .take_while(|at| *at < count);
            let ended = jobs.try_for_each(|at| job(at, self));
            next.store(count, Ordering::Relaxed);
            (ended, RUNS.get())
        };
        let threads = std::thread::available_parallelism().map_or(1, usize::from).min(count);
        std::thread::scope(|scope| {
            let thread =
                || std::thread::Builder::new().stack_size(64 << 20).spawn_scoped(scope, work).ok();
            let threads: Vec<_> = (0..threads).filter_map(|_| thread()).collect();
            threads.into_iter().filter_map(|it| it.join().ok()).try_for_each(|(ended, runs)| {
                RUNS.set(RUNS.get() + runs);
                ended.or_else(|it| if matches!(it, Failure::Broken(_)) { Err(it) } else { Ok(()) })
            })
        })
    }

    /// Waits for any thread that is compiling the same source, and then tries the cache first.
    fn compile(&self, source: &Source) -> Result<(Key, Entry), Failure> {
        self.claim_folder()?;
        let key = self.key(source);
        let _turn = Turn::take(self, &key);
        let entry = match self.cache.get(&key) {
            Some(entry) => entry,
            None => {
                let made = self.make(&key, source);
                self.refill(source);
                made?
            }
        };
        match entry.rejected.is_empty() {
            true => Ok((key, entry)),
            false => Err(Failure::Rejected(entry.rejected)),
        }
    }

    fn diagnose(&self, source: &Source) -> Result<Vec<Diagnostic>, Failure> {
        let plain = source.text.replacen(HEADER, DIAGNOSTICS_HEADER, 1);
        let job = self.job(&source.name)?;
        let (_, reports) = self.rustc(
            job.path(),
            &Source { text: plain, ..source.clone() },
            "--emit=metadata",
            &[],
        )?;
        // A glob import, unlike a prelude, can make a name ambiguous, which rustc reports as an error or by a lint. In
        // that case the real header is used.
        let is_ambiguous =
            |report: &Diagnostic| matches!(report.code(), "E0659" | "ambiguous_glob_imports");
        let is_right = !reports.is_empty() && !reports.iter().any(is_ambiguous);
        if is_right || !source.text.contains(HEADER) {
            return Ok(reports);
        }
        Ok(self.rustc(job.path(), source, "--emit=metadata", &[])?.1)
    }
}

/// The result of a run of rustc: the output folder, whether the run succeeded, and the errors or warnings.
type Made = (tempfile::TempDir, bool, Vec<Diagnostic>);

/// The object files of the crate `name`: one, or else one for each codegen unit.
fn objects(folder: &Path, name: &str) -> std::io::Result<Vec<PathBuf>> {
    let single = folder.join(format!("{name}.o"));
    if single.exists() {
        return Ok(vec![single]);
    }
    let files = std::fs::read_dir(folder)?.map(|file| Ok(file?.path()));
    let mut files = files.collect::<std::io::Result<Vec<_>>>()?;
    files.retain(|file| file.extension().is_some_and(|ending| ending == "o"));
    files.sort();
    Ok(files)
}

/// The `--emit` option for a source.
fn emit(source: &Source) -> &'static str {
    match (source.is_definitions, source.wants_types) {
        (true, _) => "--emit=metadata,obj",
        (false, true) => "--emit=obj,mir",
        (false, false) => "--emit=obj",
    }
}

/// Whether `include!` may have caused this error: names from a macro expansion cannot always shadow other names.
fn is_of_inclusion(report: &Diagnostic) -> bool {
    report.code() == "E0659" || report.says("macro-expanded")
}

/// Holds the lock for one cache key, so that two threads never compile the same source at once.
struct Turn<'a> {
    compiler: &'a Compiler,
    key: Key,
}

impl<'a> Turn<'a> {
    fn take(compiler: &'a Compiler, key: &Key) -> Self {
        let mut busy = compiler.busy.lock();
        compiler.done.wait_while(&mut busy, |busy| busy.contains(key));
        busy.insert(key.clone());
        Self { compiler, key: key.clone() }
    }
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        self.compiler.busy.lock().remove(&self.key);
        self.compiler.done.notify_all();
    }
}
