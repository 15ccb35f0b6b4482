//! Generated sessions that borrow, move, shadow, panic and run cells again.
//!
//! A session that is valid as one `main` must print what rustc's program prints. In an arbitrary session cells may be
//! refused, but none may crash unasked or touch freed memory, which valgrind checks. `crashes.rs` has sessions with effects.
//!
//! `cargo test only_the_listed -- --ignored` runs 60 valid sessions, of which those in [`DIFFERENCES`] differ.
//! `SEEDS=100..200 cargo test generated:: -- --ignored` runs other sessions, and `SEEDS=7` only one. A session
//! that fails is printed in the form that the engine's example `cells` reads. If `PILLARS_HOME` is set, the test uses the
//! library in that folder.

mod crashes;
mod generator;
mod valid;

use crate::seeds::{REPORT, seeds, set_up, set_up_valgrind};
use crate::shown::{Shown, plain};
use generator::Generator;
use pillars_engine::Rust;
use pillars_jupyter::{Cell, CellNumber, Interpreter};
use std::ops::Range;
use valid::Valid;

const DEFINITIONS: &str = include_str!("definitions.txt");
const STATEMENTS: &str = include_str!("statements.txt");
const FAULTS: &str = "fn fail() { panic!(\"as planned\") }\nfn crash() { std::process::abort() }";

/// The cells of an arbitrary session, in its first part.
const CELLS: usize = 11;

/// The last of these cells only change variables.
const CHANGES: usize = 2;

/// How often an arbitrary session then stores a reference and changes its owner, with a cell for each statement.
const STORES: usize = 3;

/// Words that only generated code has.
const GENERATED: [&str; 2] = ["pillars::cell", "__"];

/// Engines that share the work.
const ENGINES: usize = 2;

/// The valid sessions among the first [`ALL`] that differ from rustc's program: the seed, words from the record of the session,
/// and the cause. `docs/reference.md` has each cause, under "What happens to variables" or "Limits".
const DIFFERENCES: [(u64, &str, &str); 3] = [
    (24, "E0282", "a cell prints a value whose type only a later cell settles"),
    (40, "the cell had moved them", "a cell fails while it assigns to a partly moved variable"),
    (43, "drops \"word3!\"", "a shadowed value is dropped before the session ends"),
];

/// The seeds of the long test of valid sessions.
const ALL: Range<u64> = 0..60;

/// An engine, and the record of its current session.
struct Notebook {
    engine: Rust,
    number: CellNumber,
    printed: String,
    /// The cells, with what they showed as comments.
    record: String,
}

/// The name and the text of an error.
type Failure = Option<(&'static str, String)>;

impl Notebook {
    fn new() -> Self {
        let (number, printed, record) = Default::default();
        Self { engine: Rust::new(), number, printed, record }
    }

    /// Runs a cell, and returns its error if it has one.
    ///
    /// # Errors
    /// Valgrind has reported something, or a message shows generated code.
    fn run(&mut self, code: &str) -> Result<Failure, String> {
        self.number = self.number.next_stored();
        let shown = Shown::default();
        let ended =
            self.engine.execute(&Cell { code: code.to_owned(), number: self.number }, &shown);
        let failure = ended.err().map(|error| (error.ename, plain(&error.traceback.join("\n"))));
        let printed = shown.printed.into_inner().unwrap();
        let mut said = shown.errors.into_inner().unwrap();
        said.extend(failure.iter().map(|(name, text)| format!("{name}: {text}")));
        self.printed.push_str(&shown.stdout.into_inner().unwrap());
        self.record.push_str(&format!("---\n// cell {}\n{code}\n", self.number));
        self.record
            .extend(printed.lines().chain(said.lines()).map(|line| format!("//   {line}\n")));
        if said.contains(REPORT) {
            return Err(format!("valgrind reports a fault in cell {}", self.number));
        }
        if GENERATED.iter().any(|code| said.contains(code)) {
            return Err(format!("cell {} shows generated code", self.number));
        }
        Ok(failure)
    }

    /// Runs a cell that may only end in one of these ways: `""` for success, or the name of an error.
    fn expect(&mut self, code: &str, ends: &[&str]) -> Result<Failure, String> {
        let failure = self.run(code)?;
        match failure.as_ref().map_or("", |(name, _)| *name) {
            name if ends.contains(&name) => Ok(failure),
            name => Err(format!("cell {} ends with {name:?}, not one of {ends:?}", self.number)),
        }
    }

    /// Runs a session between the definitions and a `:clear`, which drops its variables.
    fn session(
        &mut self,
        cells: impl FnOnce(&mut Self) -> Result<(), String>,
    ) -> Result<(), String> {
        self.expect(&format!("{DEFINITIONS}{FAULTS}"), &[""])?;
        (self.printed, self.record) = Default::default();
        cells(self)?;
        self.expect(":clear", &[""]).map(drop)
    }

    fn valid(&mut self, session: &Valid) -> Result<(), String> {
        for cell in &session.cells {
            let code = cell.join("\n");
            let faults = [("fail()", "Panic"), ("crash()", "Crashed")];
            let fault = faults.into_iter().find(|(call, _)| code.contains(call));
            self.expect(&code, &[fault.map_or("", |(_, name)| name)])?;
        }
        if self.printed != session.printed {
            return Err(format!("rustc's program prints\n{}", session.printed));
        }
        Ok(())
    }

    fn arbitrary(&mut self, seed: u64) -> Result<(), String> {
        let mut generator = Generator::new(STATEMENTS, seed, true);
        let crash_after = generator.below(CELLS);
        for nth in 0..CELLS {
            let mut cell =
                if nth < CELLS - CHANGES { generator.cell() } else { generator.change() };
            if generator.below(6) == 0 {
                cell.insert(1 + generator.below(cell.len()), "fail();".to_owned());
            }
            if generator.below(6) == 0 {
                cell.insert(0, ":once".to_owned());
            }
            if self.may_fail(&cell.join("\n"))? {
                generator.undo();
            }
            if nth == crash_after {
                self.expect("crash();", &["Crashed"])?;
            }
        }
        let mut last: Vec<_> = (0..STORES).flat_map(|_| generator.store_and_change()).collect();
        last.extend(generator.show_all());
        for statement in last {
            self.may_fail(&statement)?;
        }
        if self.printed.is_empty() {
            return Err("no cell has printed anything".to_owned());
        }
        Ok(())
    }

    /// Runs a cell that may be refused, or fail where its code says so. Returns whether it did either.
    fn may_fail(&mut self, code: &str) -> Result<bool, String> {
        match self.expect(code, &["", "CompileError", "Panic", "Error"])? {
            Some(("Panic", text)) if !text.contains("as planned") => {
                Err(format!("cell {} has a panic that is not its own", self.number))
            }
            failure => Ok(failure.is_some()),
        }
    }
}

/// Runs a session for each seed, and prints those that fail. `cells` gets the place of the seed among the seeds.
fn check(seeds: &[u64], cells: impl Fn(&mut Notebook, usize) -> Result<(), String> + Sync) {
    let share = |nth: usize| {
        let (mut notebook, mut failed) = (Notebook::new(), Vec::new());
        for at in (nth..seeds.len()).step_by(ENGINES) {
            if let Err(fault) = notebook.session(|notebook| cells(notebook, at)) {
                println!("## seed {}: {fault}\n{}", seeds[at], notebook.record);
                failed.push(seeds[at]);
                // The process may be damaged, and valgrind reports each fault only once.
                notebook = Notebook::new();
            }
        }
        failed
    };
    // Each engine on a thread of its own: a child ends with the thread that started it.
    let failed: Vec<u64> = std::thread::scope(|scope| {
        let shares: Vec<_> = (0..ENGINES).map(|nth| scope.spawn(move || share(nth))).collect();
        shares.into_iter().flat_map(|share| share.join().unwrap()).collect()
    });
    assert!(
        failed.is_empty(),
        "these seeds fail: {failed:?}; the first cell of each is\n{DEFINITIONS}{FAULTS}"
    );
}

/// Runs the valid sessions. Exactly those among the [`DIFFERENCES`] must differ, and for the listed cause.
fn check_valid(usual: Range<u64>) {
    let _turn = set_up("");
    let seeds = seeds(usual);
    let sessions = valid::sessions(&seeds);
    let statements: usize = sessions.iter().flat_map(|it| &it.cells).map(Vec::len).sum();
    assert!(statements >= 10 * seeds.len(), "rustc has left only {statements} statements");
    check(&seeds, |notebook, at| {
        let listed = DIFFERENCES.iter().find(|(seed, ..)| *seed == seeds[at]);
        match (notebook.valid(&sessions[at]), listed) {
            (Ok(()), Some(_)) => Err("it no longer differs; remove it from the list".to_owned()),
            (Err(_), Some((seed, words, cause))) if notebook.record.contains(words) => {
                println!("seed {seed} differs, because {cause}");
                Ok(())
            }
            (ended, _) => ended,
        }
    });
}

#[tier::run]
fn valid_sessions_print_what_rustc_prints() {
    check_valid(0..10);
}

#[tier::full(kernel)]
fn only_the_listed_sessions_differ_from_rustc() {
    check_valid(ALL);
}

fn check_arbitrary(usual: Range<u64>) {
    let _turn = set_up_valgrind();
    let seeds = seeds(usual);
    check(&seeds, |notebook, at| notebook.arbitrary(seeds[at]));
}

#[tier::run]
fn arbitrary_sessions_touch_no_freed_memory() {
    check_arbitrary(0..2);
}

#[tier::full(kernel)]
fn more_arbitrary_sessions_touch_no_freed_memory() {
    check_arbitrary(2..6);
}

#[tier::run]
fn valgrind_notices_a_use_after_free() {
    let _turn = set_up_valgrind();
    let mut notebook = Notebook::new();
    let read = "println!(\"{}\", unsafe { *(address as *const u64) });";
    for code in [
        "let boxed = Box::new(7u64); let address = &raw const *boxed as usize;",
        read,
        "drop(boxed);",
    ] {
        assert_eq!(notebook.run(code), Ok(None), "{}", notebook.record);
    }
    assert!(
        notebook.run(read).is_err_and(|fault| fault.contains("valgrind")),
        "{}",
        notebook.record
    );
    assert!(notebook.record.contains("Invalid read of size 8"), "{}", notebook.record);
}
