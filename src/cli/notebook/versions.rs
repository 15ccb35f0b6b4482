//! Runs the versions of a notebook that the lecturer does not see run: those without her private code, and the students'
//! version with the solutions in place of the starters.

use anyhow::{Result, bail};
use pillars_ipc::Originals;
use pillars_lecture::Lecture;
use pillars_lecture::document::{Document, cell_name};
use pillars_lecture::notation::{Solution, solutions};
use pillars_lecture::private::Version;
use serde_json::{Value, json};

use crate::notebook::broken;
use crate::notebook::execution::Manner;
use crate::notebook::session::RuntimeDir;

/// How the text of a verdict of `exercise` begins.
const SOLVED: &str = "✓ ";
const NOT_YET: &str = "○ ";

/// Whether [`complete`] has anything to run.
pub fn exist(notebook: &Document) -> bool {
    !solutions(notebook.cells()).is_empty()
        || Lecture::of(notebook).first_lack(Version::Students).is_some()
}

/// Gives each public cell of a notebook that has run the outputs that it has without the private code. Tells what is wrong with
/// the other versions, and returns these sentences.
pub fn complete(ran: &mut Document, manner: Manner) -> Result<Vec<String>> {
    let lecture = Lecture::of(ran);
    let mut failures = Vec::from_iter(take_public_outputs(ran, &lecture, manner)?);
    if failures.is_empty() {
        failures = check_exercises(ran, &lecture, manner)?;
    }

    for sentence in &failures {
        told!("{}: {sentence}", ran.path.display());
    }
    Ok(failures)
}

/// Returns a sentence if a version fails.
fn take_public_outputs(
    ran: &mut Document,
    lecture: &Lecture,
    manner: Manner,
) -> Result<Option<String>> {
    for version in [Version::Students, Version::Shown] {
        let Some(first) = lecture.first_lack(version) else { continue };
        let own = Vec::from_iter(
            (first..ran.cells().len()).filter(|at| lecture.version_for_outputs(*at) == version),
        );
        if own.is_empty() {
            continue;
        }

        let cells = match run(ran, lecture.cells_to_run(version), manner)? {
            Ok(cells) => cells,
            Err(error) => {
                let withheld = lecture.influence(version).unwrap_or(first);
                let (withheld, cure) =
                    (cell_name(withheld, &ran.cells()[withheld]), CURES[version as usize]);
                return Ok(Some(format!(
                    "without your private code, such as that of {withheld}, the students' version fails at {error}; {cure}"
                )));
            }
        };
        for at in own {
            let (cell, mut outputs) = (&mut ran.cells_mut()[at], cells[at]["outputs"].clone());
            let counts = outputs
                .as_array_mut()
                .into_iter()
                .flatten()
                .filter_map(|it| it.get_mut("execution_count"));
            counts.for_each(|count| count.clone_from(&cell["execution_count"]));
            cell["outputs"] = outputs;
        }
    }
    Ok(None)
}

/// What to do if the students' version fails, and if that with the shown cells does.
const CURES: [&str; 2] = [
    "make public what that cell needs, and use `code-fold: true` in place of `echo: false` for code that students must run",
    "no published output may come from a private cell, so give the cell that it needs `echo: false` and `output: false` instead",
];

fn check_exercises(ran: &Document, lecture: &Lecture, manner: Manner) -> Result<Vec<String>> {
    let exercises = solutions(ran.cells());
    let Some(last) = exercises.iter().map(|it| it.verdict).max() else { return Ok(vec![]) };
    let is_public = |it: &&Solution| lecture.version_for_outputs(it.verdict) == Version::Students;

    let solved_at_once =
        exercises.iter().filter(|it| verdict(&ran.cells()[it.verdict], NOT_YET).is_none());
    let mut failures = Vec::from_iter(solved_at_once.map(|it| {
        let name = cell_name(it.starter, &ran.cells()[it.starter]);
        format!("{name}: the starter already solves the exercise; make it a wrong first try")
    }));

    // Students must be able to solve their exercises with the code that they have.
    let (public, private): (Vec<_>, Vec<_>) = exercises.iter().partition(is_public);
    for (version, checked) in [(Version::Students, public), (Version::Whole, private)]
        .into_iter()
        .filter(|it| !it.1.is_empty())
    {
        let mut cells = lecture.cells_to_run(version);
        cells.truncate(last + 1);
        for exercise in exercises.iter().filter(|it| version == Version::Whole || is_public(it)) {
            cells[exercise.starter]["source"] = json!(exercise.code);
        }
        match run(ran, cells, manner)? {
            Ok(solved) => {
                failures.extend(checked.iter().filter_map(|it| unsolved(&solved, it.verdict)))
            }
            Err(error) => failures.push(format!("with the solutions, the run fails at {error}")),
        }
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

/// The cells with their outputs, or else the first cell that fails and its error. The files that they write are put back.
fn run(of: &Document, cells: Vec<Value>, manner: Manner) -> Result<Result<Vec<Value>, String>> {
    let folder = RuntimeDir::create()?;
    let originals = Originals(folder.0.join("originals"));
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
