//! The interpreter: compiles and runs each cell, and recovers the session if the process that runs cells dies.

mod base;
mod checking;
pub mod commands;
mod distrust;
mod evcxr_settings;
mod faults;
mod lifetimes;
mod load;
mod locations;
mod logging;
mod notices;
mod polars;
mod replay;
mod run;
pub mod self_test;
mod settings;
mod shell;
mod status;
mod testing;
mod verdict;

use crate::ahead::Ahead;
use crate::assistant::{self, RustAssistant};
use crate::compiler::{Compile as _, Compiler, Failure, QUICK};
use crate::diagnostics::explained_code;
use crate::ensure_library;
use crate::external;
use crate::interrupt::{Handle, Stopper, as_interrupted};
use crate::language::language;
use crate::library::memory;
use crate::library::{Toolchain, source_root};
use crate::lines::Lines;
use crate::loading;
use crate::optimiser::Optimiser;
use crate::parse::{Split, habits, has_word};
use crate::prepare::{Prepared, Unprepared, prepare};
use crate::process::Child;
use crate::process::listener::Answers;
use crate::recovery::log::{Log, Replay};
use crate::session::SessionState;
use crate::session::notebook::{Entry, Inference, Text};
use crate::statements::Program;
use crate::types::Types;
use notices::Notices;
use pillars_ipc::{Job, Request};
use pillars_jupyter::{
    Assistant, Cell, CellError, CellId, CellIo, CellNumber, CommMessage, Interpreter, Interrupter,
    Language, Outlined, Stamps, Underlined,
};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

const NO_STDIN: &str = "`stdin` is empty in a notebook; write `let line = input(\"your guess: \");` to ask for input\n";

/// Words of code whose result depends on its speed.
const CLOCKS: [&str; 4] = ["Instant", "SystemTime", "elapsed", "time_limit"];

/// How long all destructors together may take. Jupyter's clients wait a little longer before they signal the kernel.
const DESTRUCTORS: Duration = Duration::from_secs(2);

/// The interpreter.
pub struct Rust {
    toolchain: Option<Toolchain>,
    started: Option<Started>,
    session: SessionState,
    log: Log,
    /// The text of each cell by its number, for quoting source lines in errors.
    texts: BTreeMap<CellNumber, Arc<str>>,
    /// The line maps of the programs that have run, by file name.
    programs: BTreeMap<String, Lines>,
    stopper: Arc<Stopper>,
    assistant: Arc<RustAssistant>,
    types: Arc<Types>,
    ahead: Ahead,
    /// The check of an edited cell. Dropping it ends it.
    checking: Option<checking::Checking>,
    notices: Notices,
    tests: testing::Tests,
    /// Whether somebody may type, and so ask for completions.
    is_interactive: bool,
    /// Whether this session tests the compiler for another.
    is_self_test: bool,
    /// Whether the process that runs cells notices their effects. If not, their text must tell.
    watches_effects: bool,
    /// Starts a process that compiles polars, and returns its id. It is called at most once.
    begin_polars: Option<fn() -> Option<u32>>,
    /// Whether `:timing` is on.
    timing: bool,
    /// The number of the running cell.
    cell_number: CellNumber,
    /// How many programs have been run.
    runs: u64,
    /// A hash of everything that determines a cell's result: the library, all cells so far, what they include, and the user's
    /// own crates.
    origin: String,
    /// The error code of the latest compiler error, for `:explain`.
    latest_error: Option<String>,
    /// If a background thread caused the previous crash, the shared library with that thread's code.
    thread: Option<PathBuf>,
    /// The messages of the running cell's claims that have failed, if it goes on after them.
    failed_claims: Option<Vec<String>>,
    /// The warning that the running cell uses something stale.
    stale: Option<String>,
}

struct Started {
    compiler: Arc<Compiler>,
    /// The earlier compiler of a session that began on the base of the library. Its folder may hold compiled cells.
    base_compiler: Option<Arc<Compiler>>,
    optimiser: Arc<Optimiser>,
    child: Child,
    pid: Arc<AtomicU32>,
}

impl Started {
    /// Lets another process run the cells and get the interrupts. Returns the previous one.
    fn use_child(&mut self, child: Child) -> Child {
        self.pid.store(child.pid(), Ordering::Relaxed);
        std::mem::replace(&mut self.child, child)
    }
}

impl Rust {
    /// Creates an interpreter. This is cheap, because the process for cells starts only in `warm_up`.
    pub fn new() -> Self {
        crate::process::output::tidy();
        let toolchain = source_root().and_then(|root| Toolchain::find(&root)).ok();
        let types = Arc::<Types>::default();
        let pages = toolchain.as_ref().and_then(Toolchain::documentation);
        let assistant = Arc::new(RustAssistant::new(commands::completions(), pages, types.clone()));
        Self {
            toolchain,
            started: None,
            session: SessionState::default(),
            log: Log::default(),
            texts: BTreeMap::new(),
            programs: BTreeMap::new(),
            stopper: Arc::default(),
            assistant,
            types,
            ahead: Ahead::default(),
            checking: None,
            notices: Notices::default(),
            tests: testing::Tests::default(),
            is_interactive: true,
            is_self_test: false,
            watches_effects: pillars_unix::CAN_WATCH_EFFECTS,
            begin_polars: None,
            timing: false,
            cell_number: CellNumber::default(),
            runs: 0,
            origin: String::new(),
            latest_error: None,
            thread: None,
            failed_claims: None,
            stale: None,
        }
    }

    /// An interpreter for a batch run, which does not index the library for completion in advance.
    pub fn for_batch() -> Self {
        Self { is_interactive: false, ..Self::new() }
    }

    /// An interpreter that judges effects as it must on macOS, so that tests can try those rules anywhere.
    pub fn without_watching_effects() -> Self {
        Self { watches_effects: false, ..Self::new() }
    }

    /// An interpreter that calls `begin` when the outline of its notebook first has a cell that uses polars.
    pub fn preparing_polars(begin: fn() -> Option<u32>) -> Self {
        Self { begin_polars: Some(begin), ..Self::new() }
    }

    fn start(&mut self, io: Option<&dyn CellIo>) -> Result<(), CellError> {
        if self.started.is_some() {
            return Ok(());
        }
        let not_ready = |reason: String| CellError::new("NotReady", reason);
        let library = ensure_library::library(self.toolchain.clone(), io, &self.stopper)?;
        if !self.is_self_test {
            self_test::ensure(&library)?;
        }
        let child = Child::start(
            &library.runner(),
            memory::limit(),
            self.toolchain.as_ref(),
            &Default::default(),
        )
        .map_err(not_ready)?;
        let compiler = Arc::new(Compiler::new(library).map_err(not_ready)?);
        let pid = Arc::new(AtomicU32::new(child.pid()));
        let shared = pid.clone();
        let current_pid = move || Some(shared.load(Ordering::Relaxed)).filter(|pid| *pid != 0);
        self.stopper.child_is(Box::new(current_pid));
        self.stopper.folder_is(compiler.folder());
        let optimiser = Optimiser::new(compiler.clone());
        self.started = Some(Started { compiler, base_compiler: None, optimiser, child, pid });
        Ok(())
    }

    /// Runs a parsed cell: executes its commands, compiles its code, runs the program and records the result.
    fn run_cell(
        &mut self,
        parts: &Split,
        cell: &Cell,
        source: &str,
        io: &dyn CellIo,
    ) -> Result<(), CellError> {
        self.run_commands(&parts.commands, io)?;
        let has = |name: &str| parts.commands.iter().any(|command| command == name);
        let replay = match (has(":once"), has(":repeat")) {
            (true, _) => Replay::Never,
            (false, true) => Replay::WithEffects,
            (false, false) => Replay::WithoutEffects,
        };
        self.add_named(parts, io)?;
        self.start(Some(io))?;
        self.leave_base(base::needs_more(parts, &self.session), io)?;
        let folder = self.session.settings.folder.clone();
        let expanded = self.started.as_ref().and_then(|started| {
            let split =
                |writes: loading::WritesItems| loading::split_again(parts, cell, &folder, writes);
            self.session.definitions.with_expansions(parts, &started.compiler, split)
        });
        if parts.statements.is_some() || parts.tail.is_some() {
            let outdated = self.session.definitions.deps.outdated();
            outdated.split_inclusive('\n').for_each(|sentence| io.stdout(sentence));
        }
        let attributes = self.session.settings.attributes.clone();
        let parts = &self.with_attributes(expanded.as_ref().unwrap_or(parts), cell, io)?;
        self.session.notebook.begin(io.cell_id(), source);
        self.notices.show(cell.number, self.session.notebook.take_left_out().as_slice(), io);
        let ended = self.run_code(parts, cell, replay, io);
        let has_id = self.session.notebook.end().is_some();
        if has_id && ended.as_ref().is_err_and(|error| error.ename == "CompileError") {
            self.session.settings.attributes = attributes;
        }
        ended
    }

    /// Compiles and runs the definitions and statements of a cell.
    fn run_code(
        &mut self,
        parts: &Split,
        cell: &Cell,
        replay: Replay,
        io: &dyn CellIo,
    ) -> Result<(), CellError> {
        loop {
            let begin = Instant::now();
            let runs = Compiler::runs();
            let mut prepared = self.compile(parts, cell, io)?;
            let replaced = prepared.session.notebook.replaced.take();
            prepared.notes.extend(self.tests.add(parts, cell.number, replaced.as_slice()));
            let (compiled, runs) = (begin.elapsed(), Compiler::runs() - runs);
            let is_preliminary = prepared.plan.is_preliminary;
            let program = self.accept(prepared, parts, cell, io);
            self.report_resets(parts, io);
            let begin = Instant::now();
            // A destructor that fails keeps neither the cell from running nor other values from being dropped.
            let before = self.release(io);
            let is_alive = before.as_ref().err().is_none_or(|it| it.ename != "Crashed");
            let mut is_complete = is_alive && program.is_none();
            let ended = program.filter(|_| is_alive).map_or(Ok(()), |program| {
                let ran = self.run(&program, cell, io)?;
                is_complete = ran.is_complete();
                self.record(program, ran, cell, replay)
            });
            let notices = self.session.end_cell(is_complete);
            self.notices.show(cell.number, &notices, io);
            let ended = ended.and(before).and(self.release(io));
            if self.timing {
                io.stdout(&timing_report(compiled, runs, begin.elapsed()));
            }
            if !is_preliminary || ended.is_err() {
                return ended;
            }
        }
    }

    /// Runs the commands at the top of a cell.
    fn run_commands(&mut self, commands: &[String], io: &dyn CellIo) -> Result<(), CellError> {
        // Successive `:dep` lines are one command: cargo compiles their crates together.
        let adds = |command: &String| command.split_whitespace().next() == Some(commands::DEP);
        for group in commands.chunk_by(|one, next| adds(one) && adds(next)) {
            commands::run(self, &group.join("\n"), io)?;
        }
        Ok(())
    }

    /// Compiles the cell's definitions and statements.
    fn compile(
        &mut self,
        parts: &Split,
        cell: &Cell,
        io: &dyn CellIo,
    ) -> Result<Prepared, CellError> {
        self.start(Some(io))?;
        let Some(started) = &self.started else { return Err(not_started()) };
        let compiler = started.compiler.clone();
        let (crates, inputs) =
            (self.session.definitions.deps.sources(), external::inputs(&cell.code));
        self.origin = compiler.origin(&[&self.origin, &cell.code, &crates, &inputs]);
        self.session.run = self.runs + 1;
        let prepared = self.prepare_with_polars_if_needed(parts, cell, &compiler, io);
        if let Some(complaint) = compiler.complaint() {
            io.stderr(&complaint);
        }
        prepared.map_err(|unprepared| {
            let Unprepared { refusal, notebook } = *unprepared;
            self.latest_error = explained_code(&refusal.diagnostics).map(str::to_owned);
            self.session.notebook = notebook;
            self.explain_refusal(refusal.error, parts, io)
        })
    }

    /// Says which statics and which identities of types have not survived the cell's definitions and commands.
    fn report_resets(&mut self, parts: &Split, io: &dyn CellIo) {
        if !parts.items.is_empty() || !parts.commands.is_empty() || !parts.extern_crates.is_empty()
        {
            let (stale, mut fresh) =
                (self.session.stale_variables(), self.session.variables.clone());
            fresh.retain(|name, _| !stale.contains(name));
            self.session.definitions.resets(parts, &fresh).iter().for_each(|it| io.stderr(it));
        }
    }

    /// A failure that leaves the notebook as it is.
    fn unprepared(&self, error: CellError) -> Box<Unprepared> {
        Box::new(Unprepared { refusal: error.into(), notebook: self.session.notebook.clone() })
    }

    /// Compiles a cell for the session as it is, and waits for optimised builds if the cell's speed matters.
    fn prepare(
        &self,
        parts: &Split,
        cell: &Cell,
        compiler: &Compiler,
        io: &dyn CellIo,
    ) -> Result<Prepared, Box<Unprepared>> {
        status::while_compiling(io, || {
            let prepared = prepare(parts, cell, &self.session, compiler)?;
            let Some(program) = &prepared.plan.program else { return Ok(prepared) };
            let builds = self.log.quick_builds(&program.source, &program.access);
            let reads_clock = |word: &&str| {
                has_word(&cell.code, word)
                    || prepared
                        .session
                        .definitions
                        .texts_of(&program.source.needs)
                        .any(|it| has_word(it, word))
            };
            if !builds.is_empty()
                && (program.source.level != QUICK || CLOCKS.iter().any(reads_clock))
            {
                for source in builds.iter().filter_map(|build| build.optimised.as_ref()) {
                    if let Err(Failure::Broken(error)) = compiler.compile(source) {
                        return Err(self.unprepared(error));
                    }
                }
            }
            Ok(prepared)
        })
    }

    /// Adds a compiled cell's definitions to the session. Returns the program to run, if there is one.
    fn accept(
        &mut self,
        prepared: Prepared,
        parts: &Split,
        cell: &Cell,
        io: &dyn CellIo,
    ) -> Option<Program> {
        let Prepared { session, mut notes, left_out, plan } = prepared;
        left_out.iter().for_each(|sentence| io.stderr(&format!("{sentence}\n")));
        self.texts.insert(cell.number, cell.code.as_str().into());
        self.session = session;
        match plan.waiting {
            // A batch run shows no notices, but must show that something has not run.
            Some((message, true)) => io.stderr(&message),
            other => notes.extend(other.map(|(message, _)| message)),
        }
        notes.extend(self.late_writers(parts));
        let habits = habits::in_cell(&cell.code, &self.session.names()).into_iter();
        let habits = habits.filter(|it| it.compiles && !plan.is_preliminary);
        Notices::pin(cell.number, &Vec::from_iter(habits.map(|it| format!("{it}\n"))), io);
        self.notices.show(cell.number, &notes, io);
        self.warn(io);
        if !cfg!(target_os = "linux") && has_word(&cell.code, "stdin") {
            io.stderr(NO_STDIN);
        }
        plan.program
    }

    /// Parses a cell that is not about to run.
    fn text_of(&self, code: &str) -> Text {
        let (parts, cell, _) = self.read(&Cell { code: code.to_owned(), number: self.cell_number });
        Text::new(code, &parts, cell.number, &self.session)
    }

    /// Takes note of changes to the files that cells load.
    fn reload(&mut self) {
        if self.session.notebook.has_changed_files() {
            let mut notebook = self.session.notebook.clone();
            notebook.reload(&|code| self.text_of(code));
            self.session.notebook = notebook;
        }
    }

    /// Records in the notebook that a cell has failed, also if one of its commands has.
    fn note_failure(
        &mut self,
        parts: &Split,
        cell: &Cell,
        source: &str,
        error: &CellError,
        io: &dyn CellIo,
    ) {
        self.session.notebook.begin(io.cell_id(), source);
        let entry = Entry::new(parts, cell, &self.session);
        let Some(id) = self.session.notebook.end() else { return };
        if !self.session.notebook.has_run(&id, cell.number) {
            self.session.notebook =
                entry.refused(&Default::default(), Inference::NONE, &self.session);
            self.session.notebook.end();
            self.session.notebook.warning = None;
        }
        self.session.notebook.failed(&id, ["Interrupted", "NotReady"].contains(&error.ename));
    }

    /// The error of a cell that does not compile. If cells above must run first, the compiler's errors would only mislead.
    fn explain_refusal(
        &mut self,
        mut error: CellError,
        parts: &Split,
        io: &dyn CellIo,
    ) -> CellError {
        let notebook = &mut self.session.notebook;
        match notebook.prerequisites.take().filter(|_| notebook.warning.is_some()) {
            Some(needed) if error.ename == "CompileError" && !parts.has_errors => {
                notebook.warning = None;
                io.display(needed.media(), None);
                error.traceback = vec![needed.sentence];
            }
            _ => self.warn(io),
        }
        error
    }

    /// Shows the line about the stale values that the cell uses. Unlike a notice, it stays with the outputs that it is about.
    fn warn(&mut self, io: &dyn CellIo) {
        self.stale = self.session.notebook.warning.as_ref().map(|it| it.plain());
        match self.session.notebook.warning.take() {
            Some(warning) if self.session.notebook.has_outline() => {
                io.display(warning.media(), None)
            }
            Some(warning) => io.stderr(&format!("{}\n", warning.plain())),
            None => {}
        }
    }

    /// Drops all variables, without output, and ends the process that runs cells.
    fn drop_variables(&mut self) {
        let Some(mut started) = self.started.take() else { return };
        self.session.names().iter().for_each(|name| self.session.shadow(name));
        self.session.collect();
        let keys = self.session.history.unused.drain(..).map(|id| id.key()).collect();
        let request = Request { run: 0, job: Job::Release(keys) };
        let _deadline = started.child.deadline(DESTRUCTORS);
        started.child.run(&request, None, &mut Answers::default(), &mut || ());
    }
}

fn not_started() -> CellError {
    CellError::new("NotReady", "the process that runs cells has not started; restart the kernel")
}

fn timing_report(compiled: Duration, runs: u64, ran: Duration) -> String {
    let from = match runs {
        0 => "from the cache".to_owned(),
        1 => "by one run of rustc".to_owned(),
        more => format!("by {more} runs of rustc"),
    };
    format!("compiled in {compiled:.1?} {from}, ran in {ran:.1?}\n")
}

impl Default for Rust {
    fn default() -> Self {
        Self::new()
    }
}

impl Interpreter for Rust {
    fn language(&self) -> Language {
        language(self.toolchain.as_ref())
    }

    fn assistant(&self) -> Arc<dyn Assistant> {
        self.assistant.clone()
    }

    fn interrupter(&self) -> Arc<dyn Interrupter> {
        Arc::new(Handle(self.stopper.clone()))
    }

    fn warm_up(&mut self) {
        // The first cell tries again and reports a failure, where the user can see it.
        let _ = self.start(None);
        if self.is_interactive {
            assistant::update_index();
        }
    }

    fn execute(&mut self, cell: &Cell, io: &dyn CellIo) -> Result<(), CellError> {
        let verdict_first = verdict::VerdictFirst::new(io);
        let io = if verdict::has_verdict(&cell.code) { &verdict_first } else { io };

        self.checking = None;
        self.stopper.cell_begins();
        self.notices.clear(io);
        self.cell_number = cell.number;
        self.session.settings.folder = self.surroundings().folder;
        self.reload();
        let (source, (parts, cell, left_out)) = (&cell.code, &self.read(cell));
        left_out.iter().for_each(|sentence| io.stderr(&format!("{sentence}\n")));
        let ended = self.run_cell(parts, cell, source, io).and_then(|()| self.run_tests(parts, io));
        if let Err(error) = &ended {
            self.ended_early(parts, cell, error);
        }
        let interrupted = self.stopper.cell_ends();
        let ended = ended.map_err(|error| if interrupted { as_interrupted(error) } else { error });
        if let Err(error) = &ended {
            self.note_failure(parts, cell, source, error, io);
        }
        self.reload();
        self.types.update(&self.session, self.started.as_ref().map(|started| &started.compiler));
        ended.map_err(|error| self.blame_variables(parts, error))
    }

    fn execute_past_claims(
        &mut self,
        cell: &Cell,
        io: &dyn CellIo,
        failed: &mut Vec<CellError>,
    ) -> Result<(), CellError> {
        self.failed_claims = Some(vec![]);
        let ended = self.execute(cell, io);
        failed.extend(self.failed_claims.take().into_iter().flatten().map(faults::deferred_claim));
        ended
    }

    fn set_outline(&mut self, cells: &[Outlined]) {
        let mut notebook = self.session.notebook.clone();
        notebook.set_outline(cells, &|code| self.text_of(code));
        self.session.notebook = notebook;
        self.foresee_polars(cells);
    }

    fn forget_outline(&mut self) {
        self.session.notebook.forget_outline();
    }

    fn set_stamps(&mut self, stamps: &Stamps) {
        self.session.notebook.set_stamps(stamps);
    }

    fn stamps(&self) -> Stamps {
        self.session.notebook.stamps()
    }

    fn outdated_cells(&self) -> Vec<CellId> {
        self.session.notebook.outdated_cells()
    }

    fn needed_by(&mut self, id: &CellId) -> Vec<CellId> {
        self.reload();
        self.session.needed_by(id)
    }

    fn check(&mut self, cell: Outlined, answer: Underlined) {
        self.begin_check(cell, answer);
    }

    fn close(&mut self) {
        self.drop_variables();
    }

    fn comm(&mut self, message: &CommMessage, io: &dyn CellIo) -> Result<bool, CellError> {
        self.checking = None;
        self.stopper.cell_begins();
        let taken = self.run_comm(message, io);
        match self.stopper.cell_ends() {
            true => taken.map_err(as_interrupted),
            false => taken,
        }
    }
}
