//! Runs the versions of a notebook that the lecturer does not see run: the students' version, which lacks her private
//! cells, and that version with the solutions in place of the starters.

use anyhow::{Result, bail};
use pillars_ipc::Originals;
use serde_json::{Value, json};

use crate::notebook::document::{Document, cell_name};
use crate::notebook::execution::Manner;
use crate::notebook::session::RuntimeDir;
use crate::notebook::{broken, lectures, typed};

/// How the text of a verdict of `exercise` begins.
const SOLVED: &str = "✓ ";
const NOT_YET: &str = "○ ";

/// Whether [`check`] may find anything to run.
pub fn may_exist(cells: &[Value]) -> bool {
    !typed::solutions(cells).is_empty() || cells.iter().any(may_be_private)
}

/// Tells what is wrong with the other versions of a notebook that has run, and returns these sentences.
pub fn check(ran: &Document, manner: Manner) -> Result<Vec<String>> {
    let mut failures = vec![];
    let solutions = typed::solutions(ran.cells());
    for (at, _) in solutions.iter().filter(|(at, _)| verdict(&ran.cells()[*at], NOT_YET).is_none())
    {
        let name = cell_name(*at, &ran.cells()[*at]);
        failures.push(format!(
            "{name}: the starter already solves the exercise; make it a wrong first try"
        ));
    }

    let mut cells = ran.cells().to_vec();
    if remove_private_code(&mut cells)?
        && let Err(error) = run(ran, cells.clone(), manner)?
    {
        failures.push(format!(
            "without your private cells, the students' version fails at {error}; make public what that cell needs"
        ));
    } else if let Some(last) = solutions.iter().map(|(at, _)| *at).max() {
        cells.truncate(last + 1);
        solutions.iter().for_each(|(at, code)| cells[*at]["source"] = json!(code));
        match run(ran, cells, manner)? {
            Ok(solved) => {
                failures.extend(solutions.iter().filter_map(|it| unsolved(&solved, it.0)))
            }
            Err(error) => failures.push(format!("with the solutions, the run fails at {error}")),
        }
    }

    for sentence in &failures {
        told!("{}: {sentence}", ran.path.display());
    }
    Ok(failures)
}

fn verdict<'a>(cell: &'a Value, sign: &str) -> Option<&'a str> {
    let outputs = cell["outputs"].as_array().into_iter().flatten();
    outputs.filter_map(|it| it["data"]["text/plain"].as_str()).find_map(|it| it.strip_prefix(sign))
}

fn unsolved(cells: &[Value], at: usize) -> Option<String> {
    let no_verdict = || verdict(&cells[at], SOLVED).is_none().then_some("it gives no verdict.");
    let why = verdict(&cells[at], NOT_YET).or_else(no_verdict)?;
    Some(format!("{}: the solution does not solve the exercise: {why}", cell_name(at, &cells[at])))
}

/// A notebook without any of these words needs no Python.
fn may_be_private(cell: &Value) -> bool {
    let tags = cell["metadata"]["tags"].to_string().to_lowercase();
    let text = cell["source"].as_str().unwrap_or_default().to_lowercase();
    let has_tag = ["priv", "solution", "remove", "new-version"].iter().any(|it| tags.contains(it));
    cell["cell_type"] == "code" && has_tag || text.contains("private note")
}

/// Returns whether students lack any code. The code that publishes a notebook decides what is private.
fn remove_private_code(cells: &mut [Value]) -> Result<bool> {
    if !cells.iter().any(may_be_private) {
        return Ok(false);
    }

    let public: Vec<Value> = lectures::ask("public_code", &[], &serde_json::to_vec(cells)?)?;
    let mut lacks_code = false;
    for (cell, code) in cells.iter_mut().zip(public).filter(|(it, _)| it["cell_type"] == "code") {
        lacks_code |= cell["source"] != code;
        cell["source"] = code;
    }
    Ok(lacks_code)
}

/// The cells with their outputs, or else the first cell that fails and its error. The files that they write are put back.
fn run(of: &Document, mut cells: Vec<Value>, manner: Manner) -> Result<Result<Vec<Value>, String>> {
    let folder = RuntimeDir::create()?;
    let originals = Originals(folder.0.join("originals"));
    for cell in cells.iter_mut().filter(|cell| cell["cell_type"] == "code") {
        cell["outputs"] = json!([]);
    }
    let mut version = of.with_cells(cells);
    version.variables.push((Originals::VARIABLE, originals.0.clone().into()));

    let ended = broken::run(vec![version], manner.quiet());
    originals.put_back()?;
    let Some((version, failed)) = ended?.1.into_values().next() else {
        bail!("the check of {} was interrupted", of.path.display());
    };
    let Some(at) = failed else { return Ok(Ok(version.cells().to_vec())) };

    let cell = &version.cells()[at];
    let outputs = cell["outputs"].as_array().into_iter().flatten();
    let error = outputs.filter_map(|it| it["evalue"].as_str()?.lines().next()).next();
    Ok(Err(format!("{}: {}", cell_name(at, cell), error.unwrap_or_default())))
}
