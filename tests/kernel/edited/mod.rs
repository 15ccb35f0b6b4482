//! Generated notebooks whose cells are edited and run again.
//!
//! Each output must be what rustc's program prints for the text that the notebook has at that moment, or come with a line
//! about stale values or an error. Following the advice in these must lead to rustc's output.
//!
//! Three of four readers send outlines. Their cells also bind and change each other's variables, and are merged, split, moved,
//! duplicated and deleted. After each action, all outputs that are not marked must be rustc's.
//!
//! `SEEDS=100..200 cargo test edited_notebooks_print -- --ignored` runs other notebooks, and `SEEDS=7` only one.

mod notebook;

use crate::seeds::{REPORT, seeds, set_up, set_up_valgrind};
use crate::shown::{Shown, plain};
use notebook::Notebook;
use pillars_engine::Rust;
use pillars_jupyter::{Cell, CellNumber, Interpreter, Outlined};
use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

const CELLS: usize = 7;
const ACTIONS: usize = 12;

/// How often one cell may give new advice.
const ROUNDS: usize = 4;

/// Engines that share the work.
const ENGINES: usize = 2;

/// A reader at a notebook.
struct Reader {
    engine: Rust,
    notebook: Notebook,
    number: CellNumber,
    /// The number beside each cell, by its id.
    numbers: BTreeMap<String, CellNumber>,
    has_outline: bool,
    /// What stands below each cell that has run without an error.
    shown: BTreeMap<String, String>,
    /// For each output that has passed for right: the number of its run, the program for rustc, and the output.
    outputs: BTreeSet<(CellNumber, String, String)>,
    /// How many runs have had a line about stale values.
    stale: usize,
    record: String,
}

/// What a run has said beside its output.
struct Said {
    /// A line about stale values, or an error.
    warning: String,
    notices: String,
}

impl Reader {
    fn send_outline(&mut self) {
        let cells = self
            .notebook
            .cells
            .iter()
            .map(|it| Outlined { id: it.id.as_str().into(), code: it.text() });
        if self.has_outline {
            self.engine.set_outline(&Vec::from_iter(cells));
        }
    }

    fn is_valid(&self, at: usize) -> bool {
        (0..=at).all(|at| self.notebook.broken(at).is_none())
    }

    /// Takes the outputs that are not marked for right.
    fn trust_marks(&mut self) {
        self.send_outline();
        let marked = self.engine.outdated_cells();
        self.record += &format!("---\n// marked: {}\n", marked.join(" "));
        for (at, notebook::Cell { id, .. }) in self.notebook.cells.iter().enumerate() {
            if self.has_outline && self.is_valid(at) && !marked.contains(&id.as_str().into()) {
                let shown = self.shown.get(id).cloned().unwrap_or_default();
                self.outputs.insert((
                    self.numbers.get(id).copied().unwrap_or_default(),
                    self.notebook.program(at),
                    shown,
                ));
            }
        }
    }

    fn run(&mut self, at: usize) -> Result<Said, String> {
        self.send_outline();
        let (id, code) = (self.notebook.cells[at].id.clone(), self.notebook.cells[at].text());
        self.number = self.number.next_stored();
        self.numbers.insert(id.clone(), self.number);
        let shown = Shown { id: Some(id.as_str().into()), ..Shown::default() };
        let ended = self.engine.execute(&Cell { code: code.clone(), number: self.number }, &shown);
        let (stdout, mut warning) =
            (shown.stdout.into_inner().unwrap(), shown.errors.into_inner().unwrap());
        let printed = shown.printed.into_inner().unwrap();
        // A static that is reset with what it depends on has the right value.
        warning =
            warning.split_inclusive('\n').filter(|it| !it.starts_with("the static")).collect();
        warning.extend(printed.split_inclusive('\n').filter(|it| it.starts_with("stale: ")));
        self.stale += usize::from(warning.starts_with("stale: "));
        self.shown
            .insert(id.clone(), if ended.is_ok() { stdout.clone() } else { "an error".to_owned() });
        warning.extend(ended.as_ref().err().map(|error| plain(&error.traceback.join("\n"))));
        self.record += &format!("---\n// in {id}\n// cell {}\n{code}", self.number);
        self.record
            .extend(printed.lines().chain(warning.lines()).map(|line| format!("//   {line}\n")));
        if warning.contains(REPORT) || ended.is_err_and(|error| error.ename != "CompileError") {
            return Err(format!("cell {} has a fault", self.number));
        }
        if warning.is_empty() && self.notebook.broken(at).is_some() {
            return Err(format!("cell {} uses a name that no cell above it defines", self.number));
        } else if warning.is_empty() && self.is_valid(at) {
            self.outputs.insert((self.number, self.notebook.program(at), stdout.clone()));
        }
        Ok(Said { warning, notices: printed.replacen(&stdout, "", 1) })
    }

    /// Runs the cells that one needs, as the extension's command does. None of them may then have a warning or a mark.
    fn refresh(&mut self, at: usize) -> Result<(), String> {
        self.send_outline();
        let goal = self.notebook.cells[at].id.as_str().into();
        for _ in 0..2 {
            let (ids, mut is_quiet) = (self.engine.needed_by(&goal), true);
            for id in &ids {
                let at = self.notebook.cells.iter().position(|it| *it.id == **id).unwrap();
                is_quiet &= self.run(at)?.warning.is_empty();
            }
            if is_quiet && self.engine.outdated_cells().iter().all(|id| !ids.contains(id)) {
                return Ok(());
            }
        }
        Err(format!("the command has not helped cell {}", self.number))
    }

    /// Runs a cell, and follows its advice until it has no warning.
    fn settle(&mut self, at: usize, depth: usize) -> Result<(), String> {
        if self.has_outline {
            return self.refresh(at);
        }
        for _ in 0..ROUNDS {
            let warning = self.run(at)?.warning;
            if warning.is_empty() {
                return Ok(());
            }
            let listed =
                warning.rsplit_once("run cell").and_then(|(_, rest)| rest.split_once(" again"));
            let numbers = listed.map_or("", |(numbers, _)| numbers.trim_start_matches('s'));
            let numbers = numbers.split(" and ").next().unwrap_or_default().split(',');
            let place = |number: &str| {
                let is_it = |it: &notebook::Cell| self.numbers[&it.id].to_string() == number.trim();
                self.notebook.cells.iter().position(is_it).filter(|_| depth < CELLS)
            };
            let places: Option<Vec<usize>> = numbers.map(place).collect();
            for at in places.ok_or(format!("cell {} names no cell to run", self.number))? {
                self.settle(at, depth + 1)?;
            }
        }
        Err(format!("the advice has not helped cell {}", self.number))
    }

    /// Runs all cells from top to bottom. Only edits that they have not seen yet may cause notices.
    fn run_all(&mut self) -> Result<(), String> {
        for at in 0..self.notebook.cells.len() {
            let Said { warning, notices } = self.run(at)?;
            if !warning.is_empty() || notices.contains("stale") {
                return Err(format!(
                    "cell {} has a warning in a run from top to bottom",
                    self.number
                ));
            }
        }
        Ok(())
    }

    fn act(&mut self) -> Result<(), String> {
        let count = self.notebook.cells.len();
        let at = 1 + self.notebook.below(count - 1);
        match self.notebook.below(if self.has_outline { 18 } else { 12 }) {
            12..16 => {
                self.notebook.rearrange(at);
                let cells =
                    self.notebook.cells.iter().map(|it| format!("// {}\n{}", it.id, it.text()));
                self.record += &format!("--- rearranged\n{}", String::from_iter(cells));
            }
            16.. => self.notebook.edit(at),
            0..6 => {
                self.notebook.edit(at);
                self.run(at)?;
            }
            6..9 => drop(self.run(at)?),
            _ => self.settle(at, 0)?,
        }
        self.trust_marks();
        // The reader sees what has broken, and corrects it.
        for at in 0..self.notebook.cells.len() {
            if self.notebook.broken(at).is_some() {
                self.run(at)?;
                self.notebook.repair(at);
                self.settle(at, 0)?;
            }
        }
        self.trust_marks();
        Ok(())
    }

    fn session(&mut self) -> Result<(), String> {
        self.run_all()?;
        (0..ACTIONS).try_for_each(|_| self.act())?;
        (1..self.notebook.cells.len()).rev().take(3).try_for_each(|at| self.settle(at, 0))?;
        self.run_all()?;
        self.engine.close();
        let expected = printed_by_rustc(self.outputs.iter().map(|(_, program, _)| program));
        match self.outputs.iter().zip(expected).find(|((.., output), expected)| output != expected)
        {
            Some(((number, ..), expected)) => {
                Err(format!("for cell {number}, rustc's program prints {expected}"))
            }
            None => Ok(()),
        }
    }
}

/// What each program prints after its `|`.
fn printed_by_rustc<'a>(programs: impl Iterator<Item = &'a String>) -> Vec<String> {
    let (mut modules, mut main) = (String::new(), String::new());
    for (nth, program) in programs.enumerate() {
        modules += &format!("mod run{nth} {{ {program} }}\n");
        main += &format!("run{nth}::main(); print!(\"$\"); ");
    }
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("main.rs");
    std::fs::write(&file, format!("{modules}fn main() {{ {main}}}")).unwrap();
    let mut rustc = Command::new("rustc");
    rustc.args(["--edition=2024", "--cap-lints=allow", "--out-dir"]).arg(folder.path());
    let compiled = rustc.arg(file).output().unwrap();
    assert!(compiled.status.success(), "{}", crate::common::shown(&compiled));
    let ran = Command::new(folder.path().join("main")).output().unwrap();
    assert!(ran.status.success(), "{}", crate::common::shown(&ran));
    let printed = String::from_utf8(ran.stdout).unwrap();
    printed.split_terminator('$').map(|it| it.split_once('|').unwrap().1.to_owned()).collect()
}

fn check(seeds: &[u64]) {
    let session = |seed: &u64| {
        let (number, numbers, shown, outputs, stale, record) = Default::default();
        let has_outline = !seed.is_multiple_of(4);
        let (engine, notebook) = (Rust::new(), Notebook::new(*seed, CELLS, has_outline));
        let mut reader = Reader {
            engine,
            notebook,
            number,
            numbers,
            has_outline,
            shown,
            outputs,
            stale,
            record,
        };
        let fault = reader.session().err();
        fault.as_ref().inspect(|fault| println!("## seed {seed}: {fault}\n{}", reader.record));
        (fault.map(|_| *seed), reader.outputs.len(), reader.stale)
    };
    // Each engine on a thread of its own: a child ends with the thread that started it.
    let results: Vec<_> = std::thread::scope(|scope| {
        let share = |nth| {
            scope.spawn(move || {
                seeds.iter().skip(nth).step_by(ENGINES).map(session).collect::<Vec<_>>()
            })
        };
        let shares: Vec<_> = (0..ENGINES).map(share).collect();
        shares.into_iter().flat_map(|share| share.join().unwrap()).collect()
    });
    let failed: Vec<u64> = results.iter().filter_map(|(failed, ..)| *failed).collect();
    assert!(failed.is_empty(), "these seeds fail: {failed:?}");
    let (equal, stale) = results.iter().fold((0, 0), |sum, it| (sum.0 + it.1, sum.1 + it.2));
    println!(
        "{equal} outputs equal those of rustc, and {stale} came with a line about stale values"
    );
    assert!(stale < equal, "a kernel that warns about everything says nothing");
}

#[tier::run]
fn edited_notebooks_print_what_rustc_prints_or_say_that_they_do_not() {
    let _turn = set_up("");
    check(&seeds(0..4));
}

#[tier::full(kernel)]
fn more_edited_notebooks_do_so() {
    let _turn = set_up("");
    check(&seeds(4..40));
}

#[tier::full(kernel)]
fn edited_notebooks_touch_no_freed_memory() {
    let _turn = set_up_valgrind();
    check(&seeds(0..6));
}
