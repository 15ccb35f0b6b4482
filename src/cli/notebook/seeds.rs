//! Runs notebooks with other seeds, to find the claims that hold only by luck.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::process::ExitCode;
use std::rc::Rc;

use anyhow::Result;
use pillars_engine::with_loaded;
use pillars_ipc::{ALL_CLAIMS, CLAIM};
use pillars_lecture::document::{Document, cell_name, has_tag};
use pillars_parse::{seed, split};
use serde_json::{Value, json};

use crate::notebook::execution::{Manner, Outcome, execute, tell};
use crate::notebook::share::Share;

/// The exit status is 1 if a notebook fails with some seed, or has no seed to vary.
pub fn check(documents: &[Document], count: u64, manner: Manner) -> Result<ExitCode> {
    let (mut failed, mut unvaried) = (0, 0);
    for document in documents {
        let name = document.path.display().to_string();
        if let Some(why) = obstacle(document) {
            told!("{name}: not varied, because {why}");
            unvaried += 1;
            continue;
        }

        let findings = Rc::new(RefCell::new(Findings::default()));
        let shared = findings.clone();
        let finish = move |run: Document, outcome, _| {
            shared.borrow_mut().add(&run, outcome);
            Ok(if outcome == Outcome::Interrupted { outcome } else { Outcome::Fine })
        };
        let runs = (1..=count).map(|step| reseeded(document, step)).collect();
        let status =
            execute(runs, manner.quiet().keeping_cleared(), Share::default(), Rc::new(finish))?;
        if status != ExitCode::SUCCESS {
            return Ok(status);
        }

        findings.borrow().report(&name, count);
        failed += usize::from(!findings.borrow().failures.is_empty());
    }

    if failed + unvaried == 0 {
        return Ok(ExitCode::SUCCESS);
    }
    told!(
        "pillars: {failed} of {} notebooks failed with other seeds; not varied: {unvaried}",
        documents.len()
    );
    Ok(ExitCode::FAILURE)
}

/// The code of a cell that runs.
fn code(cell: &Value) -> Option<&str> {
    cell["source"]
        .as_str()
        .filter(|_| cell["cell_type"] == "code" && !has_tag(cell, "skip-execution"))
}

/// Why another seed would change nothing.
fn obstacle(document: &Document) -> Option<&'static str> {
    if seed_of(document).is_none() {
        return Some(
            "no cell sets `SEED`; write `const SEED: u64 = 1;`, and give it to each simulation",
        );
    }
    let is_used = document
        .cells()
        .iter()
        .filter_map(code)
        .any(|code| seed::is_used(&with_its_files(code, document)));
    (!is_used)
        .then_some("no cell uses its `SEED`; give it to each simulation, as in `trials.seed(SEED)`")
}

/// The code of a cell, followed by the definitions that it loads.
fn with_its_files(code: &str, document: &Document) -> String {
    let cell = pillars_jupyter::Cell { code: code.to_owned(), number: Default::default() };
    with_loaded(split(code), cell, &document.path.with_file_name(""), &|_| None).1.code
}

/// The last value that the notebook gives to its seed.
fn seed_of(document: &Document) -> Option<&str> {
    document
        .cells()
        .iter()
        .rev()
        .filter_map(code)
        .find_map(|code| code.get(seed::values(code).pop()?))
}

/// A copy without outputs, in which each seed is `step` higher.
fn reseeded(document: &Document, step: u64) -> Document {
    let cell = |cell: &Value| {
        let mut source = code(cell).unwrap_or_default().to_owned();
        for range in seed::values(&source).into_iter().rev() {
            let own = &source[range.clone()];
            let other = match own.replace('_', "").parse::<u64>() {
                Ok(number) => number.wrapping_add(step).to_string(),
                Err(_) => format!("({own}) + {step}"),
            };
            source.replace_range(range, &other);
        }
        let metadata = json!({ "tags": cell["metadata"]["tags"] });
        json!({ "cell_type": "code", "id": cell["id"], "metadata": metadata, "source": source, "outputs": [] })
    };
    let mut copy = document.with_cells(document.cells().iter().map(cell).collect());
    copy.variables.push((ALL_CLAIMS, "1".into()));
    copy
}

/// What the runs of one notebook have shown.
#[derive(Default)]
struct Findings {
    /// The most claims that a run has checked.
    claims: usize,
    /// By the index of a cell and by what has failed there: each seed with what it has found.
    failures: BTreeMap<(usize, String), BTreeMap<String, String>>,
}

impl Findings {
    fn add(&mut self, run: &Document, outcome: Outcome) {
        let (seed, mut claims) = (seed_of(run).unwrap_or_default(), 0);
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        for (index, cell) in run.cells().iter().enumerate() {
            let mut fails = |what: String, found: String| {
                let what = format!("{}: {what}", cell_name(index, cell));
                self.failures.entry((index, what)).or_default().insert(seed.to_owned(), found);
            };
            let outputs = || cell["outputs"].as_array().into_iter().flatten();
            let made = outputs().filter_map(|output| output["data"].get(CLAIM));
            for claim in made.filter(|_| !has_tag(cell, "raises-exception")) {
                claims += 1;
                if claim["holds"] != true {
                    fails(
                        format!("the claim “{}” fails", text(&claim["sentence"])),
                        text(&claim["found"]),
                    );
                }
            }
            if outcome == Outcome::Failed(Some(index)) {
                fails(
                    "an error ends the run".to_owned(),
                    outputs().map(|it| text(&it["evalue"])).collect(),
                );
            }
        }
        self.claims = self.claims.max(claims);
    }

    fn report(&self, name: &str, count: u64) {
        let seeds =
            if count == 1 { "1 other seed".to_owned() } else { format!("{count} other seeds") };
        for ((_, what), found) in &self.failures {
            tell(&format!("{name}: {what} with {} of {seeds}", found.len()), true);
            for (seed, found) in found {
                told!("    SEED = {seed}{}{found}", if found.is_empty() { "" } else { ": " });
            }
        }
        let passed = match self.claims {
            _ if !self.failures.is_empty() => return,
            0 => "it makes no claim, but its cells run".to_owned(),
            1 => "its claim holds".to_owned(),
            claims => format!("its {claims} claims hold"),
        };
        tell(&format!("{name}: {passed} with {seeds}"), true);
    }
}
