//! Sessions that are valid as the body of one function, with the text that rustc's program prints for them.

use super::generator::{Generator, Statements};
use super::{DEFINITIONS, STATEMENTS};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

/// The cells of a session before rustc rejects some of their statements, and before all variables are shown.
const CELLS: usize = 14;

/// In a session, a cell that panics or crashes does so as its last step, and binds no variable. So the session goes on
/// like a program in which these calls do nothing.
const FAULTS: &str = "fn fail() {} fn crash() {}";

/// Ends the text of a session. What destructors print after it has no counterpart in a notebook.
const END: &str = "<end>";
const BEGIN: &str = "<begin>";

pub struct Valid {
    pub cells: Vec<Statements>,
    pub printed: String,
}

/// A session for each seed. They are functions of one program, because that saves runs of the compiler.
pub fn sessions(seeds: &[u64]) -> Vec<Valid> {
    let folder = tempfile::tempdir().unwrap();
    let mut sessions: Vec<_> = seeds.iter().map(|seed| draw(*seed)).collect();
    while let Err(rejected) = compile(&sessions, folder.path()) {
        let mut places = 0..;
        for cell in sessions.iter_mut().flatten() {
            cell.retain(|_| !rejected.contains(&places.next().unwrap()));
        }
    }
    let ran = Command::new(folder.path().join("main")).output().unwrap();
    assert!(ran.status.success(), "{}", crate::common::shown(&ran));
    let printed = String::from_utf8(ran.stdout).unwrap();
    let texts = printed.split(BEGIN).skip(1).map(|text| text.split_once(END).unwrap().0);
    let valid = |(mut cells, text): (Vec<Statements>, &str)| {
        cells.retain(|cell| !cell.is_empty());
        Valid { cells, printed: text.to_owned() }
    };
    sessions.into_iter().zip(texts).map(valid).collect()
}

fn draw(seed: u64) -> Vec<Statements> {
    let mut generator = Generator::new(STATEMENTS, seed, false);
    // A session has panics or a crash, because a crash undoes what a cell did before it panicked.
    let crashes = generator.below(4) == 0;
    let mut cells: Vec<Statements> = Vec::new();
    for _ in 0..CELLS {
        let mut cell = generator.cell();
        // A variable that was only declared is new in the cell that gives it a value.
        let is_declared =
            |name: &str| cells.iter().flatten().any(|it| *it == format!("let {name};"));
        let binds = cell.iter().any(|statement| {
            statement.starts_with("let ")
                || statement.split_once(" = ").is_some_and(|(name, _)| is_declared(name))
        });
        if !crashes && !binds && generator.below(3) == 0 {
            let last = cell.pop().unwrap();
            cell.push(format!("{{ {last} fail(); }}"));
        }
        cells.push(cell);
    }
    if crashes {
        cells.insert(CELLS - generator.below(CELLS), vec!["crash();".to_owned()]);
    }
    cells.push(generator.change());
    cells.extend(generator.show_all().chunks(3).map(<[String]>::to_vec));
    cells
}

/// Compiles the sessions to the program `main` in a folder.
///
/// # Errors
/// The statements that must go, by their places among all statements. Of the statements that an error mentions, this
/// is the last. So a change to a borrowed value stays, and the later use of the reference goes.
fn compile(sessions: &[Vec<Statements>], folder: &Path) -> Result<(), BTreeSet<usize>> {
    let mut lines: Vec<String> = DEFINITIONS.lines().chain([FAULTS]).map(str::to_owned).collect();
    let (mut statement_lines, mut main) = (Vec::new(), String::new());
    for (nth, session) in sessions.iter().enumerate() {
        lines.push(format!("fn session{nth}() {{ print!({BEGIN:?});"));
        for statement in session.iter().flatten() {
            lines.push(statement.clone());
            statement_lines.push(lines.len() as u64);
        }
        lines.push(format!("print!({END:?}); }}"));
        main.push_str(&format!("session{nth}(); "));
    }
    let file = folder.join("main.rs");
    std::fs::write(&file, format!("{}\nfn main() {{ {main}}}", lines.join("\n"))).unwrap();
    let mut rustc = Command::new("rustc");
    rustc.args(["--edition=2024", "--cap-lints=allow", "--error-format=json", "--out-dir"]);
    let ran = rustc.arg(folder).arg(&file).output().unwrap();
    if ran.status.success() {
        return Ok(());
    }
    let last_statement = |error: &str| {
        let error: Value = serde_json::from_str(error).ok()?;
        let lines = error["spans"].as_array()?.iter().filter_map(line);
        lines.filter_map(|line| statement_lines.binary_search(&line).ok()).max()
    };
    let errors = String::from_utf8_lossy(&ran.stderr);
    let rejected: BTreeSet<usize> = errors.lines().filter_map(last_statement).collect();
    assert!(!rejected.is_empty(), "rustc blames no statement: {errors}");
    Err(rejected)
}

/// The line of a span, or of the macro call that it comes from.
fn line(span: &Value) -> Option<u64> {
    line(span.get("expansion")?.get("span").unwrap_or(&Value::Null)).or(span["line_start"].as_u64())
}
