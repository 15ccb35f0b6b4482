//! Runs the `#[test]` functions of a session, and reports as `cargo test` does. The code that the engine generates for
//! `:test` calls it; users do not need it.

use crate::fault::{self, fault_of, taken_panics};
use pillars_ipc::Fault;
use std::fmt::Debug;
use std::process::ExitCode;

/// The stack of a test's thread: as large as that of a cell's usually is.
const STACK: usize = 8 << 20;

/// A test function and its attributes.
#[derive(Clone, Copy, Debug)]
pub struct Test {
    /// Its path.
    pub name: &'static str,
    /// With `#[ignore]`, the reason, which may be empty.
    pub ignore: Option<&'static str>,
    /// With `#[should_panic]`, what the message must contain, which may be empty.
    pub should_panic: Option<&'static str>,
    /// Calls the function, and says why its result is a failure.
    pub run: fn() -> Option<String>,
}

/// What a test may return.
pub trait Returned {
    /// Why the value is a failure, if it is one.
    fn failure(self) -> Option<String>;
}

impl Returned for () {
    fn failure(self) -> Option<String> {
        None
    }
}

impl Returned for ExitCode {
    fn failure(self) -> Option<String> {
        (self != Self::SUCCESS).then(|| "the test returned an exit code other than 0".to_owned())
    }
}

impl<T: Returned, E: Debug> Returned for Result<T, E> {
    fn failure(self) -> Option<String> {
        self.map_or_else(|error| Some(format!("Error: {error:?}")), T::failure)
    }
}

impl Test {
    /// Runs the test on a new thread, so that it has its own thread-locals. Returns why it fails.
    fn failure(self) -> Option<String> {
        let thread = std::thread::Builder::new().name(self.name.to_owned()).stack_size(STACK);
        let run = move || {
            crate::cell::provenance::detach();
            fault::shown_in_place(self.run)
        };
        let ended = match thread.spawn(run) {
            Ok(thread) => thread.join().map_err(|payload| fault_of(payload.as_ref())),
            Err(error) => return Some(format!("the test's thread cannot be started: {error}")),
        };
        taken_panics();
        let Fault { evalue, at, .. } = match ended {
            Ok(None) => {
                return self.should_panic.map(|_| "the test did not panic as expected".into());
            }
            Ok(failure) => return failure,
            Err(fault) if fault.ename == Fault::INTERRUPTED => {
                println!("interrupted");
                fault::end_interrupted()
            }
            Err(fault) => fault,
        };
        // The engine turns a place in a compiled file into one in a cell.
        let at = at.map(|(file, line, column)| format!(" at {file}:{line}:{column}"));
        let told = format!("panicked{}:\n{evalue}", at.unwrap_or_default());
        match self.should_panic {
            Some(expected) if evalue.contains(expected) => None,
            Some(expected) => {
                Some(format!("{told}\nnote: the message should contain {expected:?}"))
            }
            None => Some(told),
        }
    }
}

/// Runs the tests that `arguments` choose, in the order of their names, and ends the cell with an error if one fails.
/// The arguments are parts of names, and the options `--exact`, `--ignored` and `--include-ignored`.
pub fn run(mut tests: Vec<Test>, arguments: &str) {
    let (options, filters): (Vec<&str>, Vec<&str>) =
        arguments.split_whitespace().partition(|word| word.starts_with('-'));
    let known = ["--exact", "--ignored", "--include-ignored", "--nocapture", "--"];
    if let Some(option) = options.iter().find(|option| !known.contains(option)) {
        let known = "`--exact`, `--ignored` or `--include-ignored`";
        fault::end_with(Fault::ERROR, format!("`:test` has no option `{option}`; write {known}"));
    }
    let [exact, only_ignored, also_ignored, ..] = known.map(|option| options.contains(&option));
    let is_named = |test: &Test| {
        let fits = |filter: &&str| test.name == *filter || !exact && test.name.contains(filter);
        filters.is_empty() || filters.iter().any(fits)
    };
    if !filters.is_empty() && !tests.iter().any(is_named) {
        let names = filters.join("` or `");
        fault::end_with(Fault::ERROR, format!("no test is named like `{names}`; `:test` runs all"));
    }
    let all = tests.len();
    tests.retain(|test| is_named(test) && (!only_ignored || test.ignore.is_some()));
    tests.sort_by_key(|test| test.name);
    println!("running {} test{}", tests.len(), if tests.len() == 1 { "" } else { "s" });
    let (mut failures, mut ignored) = (vec![], 0);
    for test in &tests {
        let should = if test.should_panic.is_some() { " - should panic" } else { "" };
        print!("test {}{should} ... ", test.name);
        if let Some(reason) = test.ignore.filter(|_| !only_ignored && !also_ignored) {
            println!("ignored{}{reason}", if reason.is_empty() { "" } else { ", " });
            ignored += 1;
            continue;
        }
        let failure = test.failure();
        println!("{}", if failure.is_some() { "FAILED" } else { "ok" });
        failures.extend(failure.map(|why| (test.name, why)));
    }
    for (name, why) in &failures {
        println!("\n---- {name} ----\n{why}");
    }
    let (failed, ran) = (failures.len(), tests.len() - ignored);
    println!(
        "\ntest result: {}. {} passed; {failed} failed; {ignored} ignored; {} filtered out",
        if failed == 0 { "ok" } else { "FAILED" },
        ran - failed,
        all - tests.len()
    );
    if failed > 0 {
        let names: Vec<&str> = failures.iter().map(|(name, _)| *name).collect();
        fault::end_with(Fault::TEST, format!("{failed} of {ran} failed: {}", names.join(", ")));
    }
}
