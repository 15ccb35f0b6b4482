//! `pillars check`: whether notebooks still give the outputs that are saved in them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::process::ExitCode;
use std::rc::Rc;
use std::time::Duration;

use anyhow::{Result, anyhow, bail};
use clap::Args;
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};

use crate::files::{hint, write_whole};
use crate::notebook::broken::{self, Purpose};
use crate::notebook::compare::{
    Difference, RENEW_PLAYERS, differences, environments, indented, other_players,
};
use crate::notebook::document::{Document, cell_name};
use crate::notebook::execution::{Finish, INTERRUPTED, Manner, Outcome, execute, notebooks};
use crate::notebook::share::Share;
use crate::notebook::{executed, jupytext, pair, seeds, slides, ties, versions};
use crate::setup::progress::seconds;

/// What `--help` prints below the options.
const DETAILS: &str = r#"How outputs are compared:
  text, tables, SVG
      every byte must match
  PNG, also in HTML
      at most 0.1 % of the pixels may differ by more than 16 in a colour channel
      (0 to 255)
  animations, boards and live views
      the recorded run, the still and the text are compared, but not the player
  figures with sliders or menus (explore)
      the controls are compared, and so is the figure at every position
  the report of a panic or a stack overflow
      the thread's number is ignored

  A cell with the tag nbval-ignore-output is run, but its output is not
  compared. A text without a notebook beside it has no outputs, so it is only
  run. Before any output is compared, the versions of the compiler, the library
  and its crates are compared with the notebook's metadata.pillars.

  In the report, lines of the saved output begin with "-" and lines of the new
  output with "+". For a figure with controls, the report shows the first four
  positions that differ and counts the others. `pillars text` prints the text at
  every position, so the change also appears in `git diff`. It adds a checksum
  for each recorded run and for each figure behind a control, because a curve
  can change while its description stays the same.

Other versions of a notebook:
  If any code is private, the students' version runs too, and must not fail
  without that code. If an exercise has a solution (see `pillars accept --help`),
  the solution must solve it, and the starter must not. These versions also run
  with --executed, and after `pillars accept`.

Players:
  Each saved animation or slider contains its player, which consists of the
  scripts and style sheets that display it. A new release of Pillars may bring a
  new player. If the results are the same, the check mentions the new player in
  one line and passes. `pillars accept --renew-players` saves the new player.
  The library's style sheets for charts and tables are treated in the same way,
  but a script or a style sheet that your own cell writes is compared.

Views that you have played with:
  If you make a move on a board, disturb a live view or move a slider of
  `interact`, and then save the notebook, the saved output shows your moves. The
  check still passes, because the output also contains the view as the cell
  first showed it. The check, the book, the slides and the course that you hand
  out all use that first version. The controls of `explore` never change the
  saved output.

  JupyterLab saves your moves, and your answers to predictions, in the cell's
  metadata under pillars_state. The commands run, check and accept never repeat
  these moves, and your students do not receive them. To make your moves part of
  the notebook, write them into the cell with `replay`.

  An output that was played with in an earlier release contains only the played
  view. In that case the check fails and says that somebody has played with the
  view. Run `pillars accept` once to repair the output.

Slides and tied numbers:
  The check fails if a slide cannot find its cell, output, lines, position, step
  or number, or if the slide is outdated (see `pillars slides --help`). A number
  that is typed on a slide, but appears nowhere in the text or code of the
  slide's section, only causes a warning.

  The check also fails if a number that is tied to the run differs from the
  saved output, is still in braces, or cannot be found in the outputs (see
  `pillars accept --help`).

  These two checks need Python 3.10 or newer, and the parsers markdown-it-py,
  nbformat, pathspec and PyYAML. If your Python lacks the parsers, the first
  check fetches them into an environment of its own. Without Python, a notebook
  with slides or tied numbers fails.

In CI:
  If you build Pillars from a clone, you need Rust and a C compiler. If your
  notebooks use polars, run `pillars install --wait` first. Otherwise, the first
  cell that uses polars has to wait until polars is compiled."#;

/// Run notebooks and compare the outputs with the saved ones
///
/// The exit status is 1 if an output differs, a cell fails, a slide is lost or outdated, or a number that is tied
/// to the run is out of date. This command never changes a notebook. To save the new outputs, use `pillars accept`.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Check {
    /// Notebooks or folders; a folder means all notebooks in it and its subfolders
    #[arg(required = true, value_name = "NOTEBOOK|DIR")]
    paths: Vec<PathBuf>,
    /// Also write the results to FILE as JUnit XML, which CI servers can display
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// Instead of running the notebooks, compare with the copies in DIR, which nbconvert has executed with this kernel
    #[arg(long, value_name = "DIR", conflicts_with_all = ["timeout", "jobs"])]
    executed: Option<PathBuf>,
    /// Make the edits that the notebooks propose, as in "Break it", and compare their outputs instead
    #[arg(long, conflicts_with_all = ["junit", "executed"])]
    edits: bool,
    /// Run each notebook with the next N values of its `SEED`, compare no outputs, and name the claims that fail
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=1000), conflicts_with_all = ["junit", "executed", "edits"])]
    seeds: Option<u64>,
    #[command(flatten)]
    manner: Manner,
}

impl Check {
    pub fn run(self) -> Result<ExitCode> {
        let paths = Vec::from_iter(self.paths.iter().map(|path| pair::notebook_of(path)));
        let mut kept = documents(&paths)?;
        for notebook in kept.values_mut().filter(|it| !jupytext::is_text(&it.path)) {
            pair::refuse_outdated(notebook)?;
            pair::add_lines(notebook)?;
        }
        let again: Vec<_> = kept.values().map(Document::again).collect();
        if let Some(count) = self.seeds {
            return seeds::check(&again, count, self.manner);
        }
        if self.edits {
            return broken::follow(&again, self.manner, Purpose::Compare);
        }
        let report = Rc::new(RefCell::new(Report::new("pillars check")));
        let have_run = Rc::new(RefCell::new(vec![]));
        let (found, ran) = (report.clone(), have_run.clone());
        let runs = self.executed.is_none();
        let finish = move |now: Document, outcome, took| {
            let kept = &kept[&now.path];
            let name = now.path.display().to_string();
            let has_outputs = !jupytext::is_text(&now.path);
            let environment = environments(kept.environment().as_ref(), now.environment().as_ref());
            let environment = environment.filter(|_| has_outputs);
            if let Some(other) = &environment {
                told!("{name}: {other}; `pillars accept` records the current versions");
            }
            let found_here = match outcome {
                Outcome::Fine if has_outputs => differences(kept.cells(), now.cells()),
                _ => vec![],
            };
            for Difference { cell, what } in &found_here {
                told!("{name}: {cell}: the output has changed:\n{}", indented(what));
            }
            let is_compared = outcome == Outcome::Fine && has_outputs;
            if is_compared && let Some(players) = other_players(kept.cells(), now.cells()) {
                told!("{name}: {players}{RENEW_PLAYERS}");
            }
            let of_slides = if outcome == Outcome::Fine { slides::check(kept) } else { vec![] };
            let of_ties = if outcome == Outcome::Fine { ties::check(kept) } else { vec![] };
            let is_in_step = of_slides.is_empty() && of_ties.is_empty();
            let same = environment.is_none() && found_here.is_empty() && is_in_step;
            let has_run = outcome == Outcome::Fine;
            let differs = has_run && !same;
            let outcome = if differs { Outcome::Failed(None) } else { outcome };
            if outcome == Outcome::Fine && !runs {
                told!("{name}: unchanged");
            } else if outcome == Outcome::Fine && has_outputs {
                told!("{name}: unchanged, ran in {}", seconds(took));
            } else if outcome == Outcome::Fine {
                told!(
                    "{name}: all cells ran and their claims hold, in {}; the text has no outputs to compare until `pillars accept` saves them",
                    seconds(took)
                );
            }
            let mut suite = suite(&now, environment, &found_here, outcome, took);
            for (part, failures) in [("slides", of_slides), ("tied numbers", of_ties)] {
                if !failures.is_empty() {
                    let status = failed(NonSuccessKind::Failure, &failures.join("\n"));
                    suite.add_test_case(TestCase::new(part, status));
                }
            }
            found.borrow_mut().add_test_suite(suite);
            ran.borrow_mut().extend(has_run.then_some(now));
            Ok(outcome)
        };
        if let Some(folder) = self.junit.as_ref().and_then(|path| path.parent()) {
            fs::create_dir_all(folder).map_err(|error| {
                anyhow!("cannot create {}: {error}{}", folder.display(), hint(&error))
            })?;
        }
        let mut status = match &self.executed {
            Some(folder) => compare(executed::copies(&paths, folder)?, Rc::new(finish)),
            None => execute(again, self.manner, Share::default(), Rc::new(finish)),
        };

        let was_interrupted = status.as_ref().is_ok_and(|it| *it == ExitCode::from(INTERRUPTED));
        for notebook in have_run.take().iter().filter(|_| !was_interrupted) {
            let failures = versions::check(notebook, self.manner)?;
            if !failures.is_empty() {
                let mut suite = TestSuite::new(notebook.path.display().to_string());
                let failure = failed(NonSuccessKind::Failure, &failures.join("\n"));
                suite.add_test_case(TestCase::new("other versions", failure));
                report.borrow_mut().add_test_suite(suite);
                status = status.and(Ok(ExitCode::FAILURE));
            }
        }

        if let Some(path) = &self.junit {
            // XML does not allow these two characters, and quick-junit does not remove them.
            let text = report.borrow().to_string()?.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}");
            write_whole(path, text.as_bytes()).map_err(|error| {
                anyhow!("cannot write {}: {error}{}", path.display(), hint(&error))
            })?;
        }
        status
    }
}

/// Finishes notebooks that have been executed already. The exit status is 1 if one failed.
fn compare(copies: Vec<Document>, finish: Finish) -> Result<ExitCode> {
    let (total, mut failed) = (copies.len(), 0);
    for copy in copies {
        let outcome = executed::outcome(&copy);
        failed += usize::from(finish(copy, outcome, Duration::ZERO)? != Outcome::Fine);
    }
    if failed > 0 {
        bail!("{failed} of {total} notebooks failed");
    }
    Ok(ExitCode::SUCCESS)
}

/// Opens the notebooks in these files and folders, keyed by the path of each notebook.
pub fn documents(paths: &[PathBuf]) -> Result<BTreeMap<PathBuf, Document>> {
    let mut documents = BTreeMap::new();
    for path in paths {
        for (notebook, _) in notebooks(path)? {
            documents.insert(notebook.clone(), jupytext::open(&notebook)?);
        }
    }
    Ok(documents)
}

fn failed(kind: NonSuccessKind, what: &str) -> TestCaseStatus {
    let mut status = TestCaseStatus::non_success(kind);
    // Only a diff's lines of context begin with a space.
    let first = what.lines().find(|line| !line.starts_with(' ')).or(what.lines().next());
    status.set_message(first.unwrap_or_default()).set_description(what);
    status
}

/// A notebook as a suite, each of its code cells as a test.
fn suite(
    now: &Document,
    environment: Option<String>,
    found: &[Difference],
    outcome: Outcome,
    took: Duration,
) -> TestSuite {
    let mut suite = TestSuite::new(now.path.display().to_string());
    suite.set_time(took);
    let of_environment = environment
        .map_or_else(TestCaseStatus::success, |other| failed(NonSuccessKind::Failure, &other));
    suite.add_test_case(TestCase::new("environment", of_environment));
    // After an interrupt nothing is compared, and most cells have not run.
    let mut ended = outcome == Outcome::Interrupted;
    for (index, cell) in now.cells().iter().enumerate() {
        if cell["cell_type"] != "code" {
            continue;
        }
        let name = cell_name(index, cell);
        let status = if ended {
            TestCaseStatus::skipped()
        } else if outcome == Outcome::Failed(Some(index)) {
            ended = true;
            let mut outputs = cell["outputs"].as_array().into_iter().flatten();
            let error = outputs.find(|output| output["output_type"] == "error");
            let what = error.and_then(|error| error["evalue"].as_str());
            failed(NonSuccessKind::Error, what.unwrap_or_default())
        } else if let Some(other) = found.iter().find(|other| other.cell == name) {
            failed(NonSuccessKind::Failure, &other.what)
        } else {
            TestCaseStatus::success()
        };
        suite.add_test_case(TestCase::new(name, status));
    }
    suite
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::path::Path;

    #[test]
    fn a_report_names_the_cell_that_ended_a_notebook_and_passes_none_after_it() {
        // Every cell has an error output. The first cell is skipped and keeps an old one; the second is
        // allowed to fail.
        let cell = |tag: &str| json!({"cell_type": "code", "execution_count": 1, "id": tag, "metadata": {"tags": [tag]}, "outputs": [{"output_type": "error"}], "source": "1;"});
        let cells = ["skip-execution", "raises-exception", "other"].map(cell);
        let text =
            json!({"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 5}).to_string();
        let now = Document::parse(Path::new("x.ipynb"), &text).unwrap();
        for (outcome, errors, skipped) in [
            (Outcome::Fine, 0, 0),
            (Outcome::Failed(None), 0, 0),
            (Outcome::Failed(Some(1)), 1, 1),
            (Outcome::Failed(Some(2)), 1, 0),
            (Outcome::Interrupted, 0, 3),
        ] {
            let suite = suite(&now, None, &[], outcome, Duration::ZERO);
            // The environment is a test too.
            let counts = (suite.tests, suite.errors, suite.skipped);
            assert_eq!(counts, (4, errors, skipped), "{outcome:?}");
        }
    }
}
