//! Generated notebooks whose cells are edited, deleted and run again.
//!
//! Each output must be what rustc's program prints for the text that the notebook has at that moment, or come with a line
//! about stale values or an error. Following the advice in these must lead to rustc's output.
//!
//! `SEEDS=100..200 cargo test --test edited` runs other notebooks, and `SEEDS=7` only one.

#[path = "../../common/mod.rs"]
mod common;
mod notebook;
#[path = "../shown/seeds.rs"]
mod seeds;
#[path = "../shown/mod.rs"]
mod shown;

use notebook::Notebook;
use pillars_engine::Rust;
use pillars_jupyter::{Cell, CellNumber, Interpreter};
use seeds::{REPORT, seeds, set_up, set_up_valgrind};
use shown::{Shown, plain};
use std::collections::BTreeMap;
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
    /// For each run without a warning: its number, the program for rustc, and the output.
    outputs: Vec<(CellNumber, String, String)>,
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
    fn run(&mut self, at: usize) -> Result<Said, String> {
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
        self.stale += usize::from(warning.starts_with("stale: "));
        warning.extend(ended.as_ref().err().map(|error| plain(&error.traceback.join("\n"))));
        self.record += &format!("---\n// in {id}\n// cell {}\n{code}", self.number);
        self.record
            .extend(printed.lines().chain(warning.lines()).map(|line| format!("//   {line}\n")));
        if warning.contains(REPORT) || ended.is_err_and(|error| error.ename != "CompileError") {
            return Err(format!("cell {} has a fault", self.number));
        }
        let is_valid = (0..=at).all(|at| self.notebook.broken(at).is_none());
        if warning.is_empty() && self.notebook.broken(at).is_some() {
            return Err(format!("cell {} uses a name that no cell above it defines", self.number));
        } else if warning.is_empty() && is_valid {
            self.outputs.push((self.number, self.notebook.program(at), stdout.clone()));
        }
        Ok(Said { warning, notices: printed.replacen(&stdout, "", 1) })
    }

    /// Runs a cell, and follows its advice until it has no warning.
    fn settle(&mut self, at: usize, depth: usize) -> Result<(), String> {
        for _ in 0..ROUNDS {
            let warning = self.run(at)?.warning;
            if warning.is_empty() {
                return Ok(());
            }
            let listed =
                warning.rsplit_once("run cell").and_then(|(_, rest)| rest.split_once(" again"));
            let numbers =
                listed.map_or("", |(numbers, _)| numbers.trim_start_matches('s')).split(',');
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
        match self.notebook.below(12) {
            0 if count > 4 => {
                let id = self.notebook.cells.remove(at).id;
                self.record += &format!("---\n// delete {id}\n");
                self.engine.deleted(&id.as_str().into());
            }
            0..6 => {
                self.notebook.edit(at);
                self.run(at)?;
            }
            6..9 => drop(self.run(at)?),
            _ => self.settle(at, 0)?,
        }
        // The reader sees what has broken, and corrects it.
        for at in 0..self.notebook.cells.len() {
            if self.notebook.broken(at).is_some() {
                self.run(at)?;
                self.notebook.repair(at);
                self.settle(at, 0)?;
            }
        }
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
    assert!(compiled.status.success(), "{}", common::shown(&compiled));
    let ran = Command::new(folder.path().join("main")).output().unwrap();
    assert!(ran.status.success(), "{}", common::shown(&ran));
    let printed = String::from_utf8(ran.stdout).unwrap();
    printed.split_terminator('$').map(|it| it.split_once('|').unwrap().1.to_owned()).collect()
}

fn check(seeds: &[u64]) {
    let session = |seed: &u64| {
        let (number, numbers, outputs, stale, record) = Default::default();
        let notebook = Notebook::new(*seed, CELLS);
        let mut reader =
            Reader { engine: Rust::new(), notebook, number, numbers, outputs, stale, record };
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

#[test]
fn edited_notebooks_print_what_rustc_prints_or_say_that_they_do_not() {
    let _turn = set_up("");
    check(&seeds(0..4));
}

#[test]
#[ignore = "edits notebooks for five minutes"]
fn more_edited_notebooks_do_so() {
    let _turn = set_up("");
    check(&seeds(4..40));
}

#[test]
#[ignore = "needs valgrind"]
fn edited_notebooks_touch_no_freed_memory() {
    let _turn = set_up_valgrind();
    check(&seeds(0..6));
}
