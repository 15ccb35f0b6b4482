//! `pillars check`: whether notebooks still give the outputs that are saved in them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::rc::Rc;
use std::time::Duration;

use anyhow::{Result, anyhow, bail, ensure};
use clap::Args;
use pillars_lecture::document::{Document, cell_name, has_tag};
use pillars_lecture::text::{self, is_text};
use pillars_lecture::{Lecture, notation, pair};
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};

use crate::files::{hint, write_whole};
use crate::notebook::broken::{self, Purpose};
use crate::notebook::compare::{
    Difference, RENEW_PLAYERS, differences, environments, indented, other_players,
};
use crate::notebook::execution::{Finish, INTERRUPTED, Manner, Outcome, execute, notebooks};
use crate::notebook::share::Share;
use crate::notebook::{executed, seeds, slides, storage, ties, versions};
use crate::setup::progress::seconds;

/// Run notebooks and compare the outputs with the saved ones
///
/// The exit status is 1 if an output differs, a cell fails, a slide is lost or outdated, or a number that is tied
/// to the run is out of date. This command never changes a notebook. To save the new outputs, use `pillars accept`.
#[derive(Args)]
#[command(after_long_help = include_str!("check.txt"))]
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
        let paths =
            self.paths.iter().map(|path| pair::notebook_of(path)).collect::<Result<Vec<_>, _>>()?;
        let kept = to_check(&paths)?;
        let again: Vec<_> = kept.values().map(Document::again).collect();
        if let Some(count) = self.seeds {
            return seeds::check(&again, count, self.manner);
        }
        if self.edits {
            return broken::follow(&again, self.manner, Purpose::Compare);
        }
        if let Some(folder) = self.junit.as_ref().and_then(|path| path.parent()) {
            fs::create_dir_all(folder).map_err(|error| {
                anyhow!("cannot create {}: {error}{}", folder.display(), hint(&error))
            })?;
        }

        let (report, is_running) = (Report::new("pillars check"), self.executed.is_none());
        let judging = Rc::new(RefCell::new(Judging { kept, report, is_running, waiting: vec![] }));
        let own = judging.clone();
        let finish =
            Rc::new(move |now, outcome, took| Ok(own.borrow_mut().finish(now, outcome, took)));
        let mut status = match &self.executed {
            Some(folder) => compare(executed::copies(&paths, folder)?, finish),
            None => execute(again, self.manner, Share::default(), finish),
        };

        let mut judging = judging.borrow_mut();
        let was_interrupted = status.as_ref().is_ok_and(|it| *it == ExitCode::from(INTERRUPTED));
        for (mut now, took) in
            std::mem::take(&mut judging.waiting).into_iter().filter(|_| !was_interrupted)
        {
            let of_versions = versions::complete(&mut now, self.manner)?;
            if judging.judge(&now, Outcome::Fine, took, of_versions) != Outcome::Fine {
                status = status.and(Ok(ExitCode::FAILURE));
            }
        }

        if let Some(path) = &self.junit {
            // XML does not allow these two characters, and quick-junit does not remove them.
            let text = judging.report.to_string()?.replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}");
            write_whole(path, text.as_bytes()).map_err(|error| {
                anyhow!("cannot write {}: {error}{}", path.display(), hint(&error))
            })?;
        }
        status
    }
}

/// The lectures in these files and folders by their paths, unless one of them could not be published as it is.
fn to_check(paths: &[PathBuf]) -> Result<BTreeMap<PathBuf, Document>> {
    let mut results =
        Vec::from_iter(storage::never_accepted(paths)?.into_iter().map(|it| Err(anyhow!(it))));
    for path in paths {
        match notebooks(path) {
            Ok(files) => results
                .extend(files.into_iter().map(|(file, _)| Ok((file.clone(), lecture_in(&file)?)))),
            Err(error) => results.push(Err(error)),
        }
    }
    Ok(BTreeMap::from_iter(storage::all_or_refusals(results)?))
}

fn lecture_in(file: &Path) -> Result<Document> {
    if is_text(file) {
        return Ok(text::open(file)?.strictly()?);
    }
    let (mut notebook, name) = (Document::open(file)?, file.display());
    match pair::require_agreement(&notebook)? {
        Some(made) => pair::add_lines(&mut notebook, &made),
        None => ensure!(
            notation::converted(&notebook)?.cells() == notebook.cells(),
            "{name} has cell options, choices, a diff or a solution that are not converted yet: run `pillars accept {name}`"
        ),
    }
    Lecture::of(&notebook).check()?;
    Ok(notebook)
}

/// The notebooks on their way from a run to the report.
struct Judging {
    /// Each notebook as it is saved.
    kept: BTreeMap<PathBuf, Document>,
    report: Report,
    /// Whether we run the notebooks ourselves.
    is_running: bool,
    /// These have run for so long, but their solutions and the students' versions have not.
    waiting: Vec<(Document, Duration)>,
}

impl Judging {
    fn finish(&mut self, now: Document, outcome: Outcome, took: Duration) -> Outcome {
        if outcome == Outcome::Fine && versions::exist(&now) {
            self.waiting.push((now, took));
            return outcome;
        }
        self.judge(&now, outcome, took, vec![])
    }

    /// Compares a run with the saved notebook, and tells the result.
    fn judge(
        &mut self,
        now: &Document,
        outcome: Outcome,
        took: Duration,
        of_versions: Vec<String>,
    ) -> Outcome {
        let (kept, name) = (&self.kept[&now.path], now.path.display());
        let has_outputs = !is_text(&now.path);
        let environment = environments(kept.environment().as_ref(), now.environment().as_ref());
        let environment = environment.filter(|_| has_outputs);
        if let Some(other) = &environment {
            told!("{name}: {other}; `pillars accept` records the current versions");
        }

        let is_compared = outcome == Outcome::Fine && has_outputs && of_versions.is_empty();
        let found = if is_compared { differences(kept.cells(), now.cells()) } else { vec![] };
        for Difference { cell, what } in &found {
            told!("{name}: {cell}: the output has changed:\n{}", indented(what));
        }
        if is_compared && let Some(players) = other_players(kept.cells(), now.cells()) {
            told!("{name}: {players}{RENEW_PLAYERS}");
        }

        let mut parts = vec![("other versions", of_versions)];
        if outcome == Outcome::Fine {
            parts.extend([("slides", slides::check(kept)), ("tied numbers", ties::check(kept))]);
        }
        parts.retain(|(_, failures)| !failures.is_empty());
        let differs = environment.is_some() || !found.is_empty() || !parts.is_empty();
        let outcome =
            if outcome == Outcome::Fine && differs { Outcome::Failed(None) } else { outcome };

        match (outcome, self.is_running, has_outputs) {
            (Outcome::Fine, false, _) => told!("{name}: unchanged"),
            (Outcome::Fine, _, true) => told!("{name}: unchanged, ran in {}", seconds(took)),
            (Outcome::Fine, ..) => told!(
                "{name}: {}, in {}; the text has no outputs to compare until `pillars accept` saves them",
                match now.cells().iter().any(|cell| has_tag(cell, "raises-exception")) {
                    true => "all cells ran and their claims hold, except in those that may fail",
                    false => "all cells ran and their claims hold",
                },
                seconds(took)
            ),
            _ => {}
        }

        let mut suite = suite(now, environment, &found, outcome, took);
        for (part, failures) in parts {
            suite.add_test_case(TestCase::new(
                part,
                failed(NonSuccessKind::Failure, &failures.join("\n")),
            ));
        }
        self.report.add_test_suite(suite);
        outcome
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
            documents.insert(notebook.clone(), storage::open(&notebook)?);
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
