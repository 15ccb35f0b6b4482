//! What a notebook shows after each of its [`edits`]. These outputs would double its size, so they are kept in
//! `broken/NAME.json` beside it, where the book finds them.
//!
//! Each edit gets a *trial*: a run of the edited notebook in a new kernel, down to the last cell that the edit shows.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::rc::Rc;

use anyhow::{Context as _, Result, anyhow, ensure};
use pillars_ipc::Originals;
use pillars_lecture::Lecture;
use pillars_lecture::document::{Document, cell_name, has_tag};
use pillars_lecture::edits::{self, Edit};
use pillars_parse::directives::take_commands;
use serde_json::{Value, json};

use crate::files::{hint, write_whole};
use crate::notebook::compare::{
    Difference, RENEW_PLAYERS, differences, has_other_player, has_same_results, indented,
    is_ignored, other_players,
};
use crate::notebook::execution::{INTERRUPTED, Manner, Outcome, execute};
use crate::notebook::session::RuntimeDir;
use crate::notebook::share::Share;

/// What becomes of the outputs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// A saved cell that differs only in its player stays as it is, unless `renew_players` is set.
    Save {
        renew_players: bool,
    },
    Compare,
}

/// A notebook with edits, and what its trials have given so far.
struct Trials<'a> {
    sound: &'a Document,
    lecture: Lecture,
    edits: Vec<Edit>,
    results: Vec<Value>,
    originals: Originals,
    had_effects: bool,
    /// The files that the trials have written, which are no inputs of the notebook.
    written: BTreeSet<PathBuf>,
}

impl<'a> Trials<'a> {
    fn new(sound: &'a Document, originals: PathBuf) -> Result<Self> {
        let mut edits = Edit::all(sound)?;
        edits.retain(|edit| !edit.runs.is_empty());

        // The process that runs cells reports its effects only on Linux, and does not run the shell's commands.
        let code = sound.cells().iter().filter(|cell| cell["cell_type"] == "code");
        let mut commands =
            code.flat_map(|cell| take_commands(cell["source"].as_str().unwrap_or_default()).0);
        let had_effects = !cfg!(target_os = "linux") || commands.any(|it| it.starts_with('!'));
        let (lecture, originals) = (Lecture::of(sound), Originals(originals));
        Ok(Self {
            sound,
            lecture,
            edits,
            results: vec![],
            originals,
            had_effects,
            written: BTreeSet::new(),
        })
    }

    /// The notebook for a trial, unless an earlier one has failed.
    fn edited(&self, nth: usize) -> Option<Document> {
        let edit = self.edits.get(nth).filter(|_| self.results.len() == nth)?;
        let last = edit.runs.iter().fold(edit.cell, |last, at| last.max(*at));
        let mut cells = edit.applied(&self.lecture);
        cells.truncate(last + 1);
        for (at, cell) in cells.iter_mut().enumerate().skip(edit.cell) {
            // A claim that fails is a result.
            if !has_tag(cell, "skip-execution") || at == edit.cell || edit.runs.contains(&at) {
                cell["metadata"]["tags"] = json!(["raises-exception"]);
            }
        }

        let mut edited = self.sound.with_cells(cells);
        edited.variables.push((Originals::VARIABLE, self.originals.0.clone().into()));
        Some(edited)
    }

    /// Takes the cells of the next trial, after their run.
    fn add(&mut self, ran: &[Value]) {
        let Edit { cell, runs, stated, .. } = &self.edits[self.results.len()];
        for at in [cell].into_iter().chain(runs) {
            let saved = compile_error(&self.sound.cells()[*at]);
            if let Some(error) = compile_error(&ran[*at]).filter(|it| Some(*it) != saved) {
                let (path, name) = (self.sound.path.display(), cell_name(*at, &ran[*at]));
                return told!(
                    "{path}: an edit does not compile: {name} fails without {}: {error}",
                    stated["old"]
                );
            }
        }

        let shown =
            runs.iter().filter(|at| *at == cell).chain(runs.iter().filter(|at| *at != cell));
        let cells: Vec<Value> = shown.map(|at| light(&ran[*at])).collect();
        self.results.push(json!({ "cell": stated["cell"], "old": stated["old"], "new": stated["new"], "cells": cells }));
    }

    /// Saves the results, or compares them with the saved ones.
    fn finish(&self, purpose: Purpose) -> Result<Outcome> {
        if self.results.len() < self.edits.len() {
            return Ok(Outcome::Failed(None));
        }
        let cells = self.sound.cells();
        let ignored =
            cells.iter().filter(|cell| is_ignored(cell)).filter_map(|it| it["id"].as_str());
        let record = edits::to_save(&self.lecture, self.results.clone(), &self.written);
        keep(&edits::file_of(&self.sound.path), record, &ignored.collect(), purpose)
    }
}

fn compile_error(cell: &Value) -> Option<&Value> {
    let error = cell["outputs"].as_array()?.iter().find(|it| it["ename"] == "CompileError")?;
    Some(&error["evalue"])
}

/// A cell with only its id and what a page shows of its outputs. Notices and numbers of cells concern one session.
fn light(cell: &Value) -> Value {
    let outputs = cell["outputs"].as_array().into_iter().flatten();
    let light = |output: &Value| match output["output_type"].as_str() {
        Some("stream") => output.clone(),
        Some("error") => {
            let first_line = output["evalue"].as_str().and_then(|it| it.lines().next());
            json!({ "output_type": "error", "ename": output["ename"], "evalue": first_line, "traceback": [] })
        }
        _ => {
            let mut data = output["data"].as_object().cloned().unwrap_or_default();
            let has_page = data.contains_key("text/html");
            data.retain(|kind, _| !has_page || kind.starts_with("text/"));
            json!({ "output_type": "display_data", "data": data, "metadata": {} })
        }
    };
    let outputs: Vec<Value> = outputs.filter(|it| it["name"] != "stderr").map(light).collect();
    json!({ "cell_type": "code", "id": cell["id"], "metadata": {}, "outputs": outputs })
}

/// Follows the edits of those notebooks that have any. The exit status is 1 if one fails or, for a comparison, differs.
pub fn follow(documents: &[Document], manner: Manner, purpose: Purpose) -> Result<ExitCode> {
    let (folder, mut all) = (RuntimeDir::create()?, vec![]);
    for (nth, document) in documents.iter().enumerate() {
        all.push(Trials::new(document, folder.0.join(nth.to_string()))?);
    }
    all.retain(|trials| !trials.edits.is_empty());

    // The trials of one notebook may write the same files, so they do not run side by side.
    for nth in 0..all.iter().map(|it| it.edits.len()).max().unwrap_or(0) {
        let ran = run(all.iter().filter_map(|it| it.edited(nth)).collect(), manner);
        for trials in all.iter_mut().rev() {
            let path = trials.sound.path.display();
            trials.written.extend(trials.originals.changed()?.into_iter().map(|(file, _)| file));
            let undone = trials.originals.put_back();
            trials.had_effects |= undone.with_context(|| format!("cannot put back the files that an edit of {path} has changed; run that notebook again"))?;
        }
        let (status, ran) = ran?;
        if status == ExitCode::from(INTERRUPTED) {
            return Ok(status);
        }
        for trials in &mut all {
            if let Some((notebook, None)) = ran.get(&trials.sound.path) {
                trials.add(notebook.cells());
            }
        }
    }

    // What a program has written for a trial cannot be put back.
    let with_effects = all.iter().filter(|it| it.had_effects).map(|it| it.sound.again());
    let (mut status, _) = run(with_effects.collect(), manner)?;
    for trials in &all {
        if trials.finish(purpose)? != Outcome::Fine {
            status = ExitCode::FAILURE;
        }
    }
    Ok(status)
}

/// By its path, each notebook that has run, with the index of the cell that has ended it early.
type Ended = BTreeMap<PathBuf, (Document, Option<usize>)>;

pub fn run(documents: Vec<Document>, manner: Manner) -> Result<(ExitCode, Ended)> {
    let all = Rc::new(RefCell::new(BTreeMap::new()));
    let ended = all.clone();
    let finish = move |ran: Document, outcome, _| {
        let failed = match outcome {
            Outcome::Fine => None,
            Outcome::Failed(at @ Some(_)) => at,
            _ => return Ok(outcome),
        };
        ended.borrow_mut().insert(ran.path.clone(), (ran, failed));
        Ok(outcome)
    };
    let status = match documents.is_empty() {
        true => ExitCode::SUCCESS,
        false => execute(documents, manner, Share::default(), Rc::new(finish))?,
    };
    Ok((status, all.take()))
}

/// A record without the outputs of these cells.
fn without(mut record: Value, ignored: &BTreeSet<&str>) -> Value {
    let edits = record.get_mut("edits").and_then(Value::as_array_mut).into_iter().flatten();
    for cell in edits.filter_map(|edit| edit.get_mut("cells")?.as_array_mut()).flatten() {
        if cell["id"].as_str().is_some_and(|id| ignored.contains(id)) {
            cell["outputs"] = json!([]);
        }
    }
    record
}

/// The cells of all edits in a record.
fn cells(record: &Value) -> Vec<Value> {
    let edits = record["edits"].as_array().into_iter().flatten();
    edits.flat_map(|edit| edit["cells"].as_array()).flatten().cloned().collect()
}

/// Puts the saved cells into a new record wherever their results are the same. Returns whether a player is renewed.
fn keep_unchanged(saved: &Value, record: &mut Value, renew_players: bool) -> bool {
    let mut is_renewed = false;
    for edit in record["edits"].as_array_mut().into_iter().flatten() {
        let is_same =
            |other: &&Value| ["cell", "old", "new"].iter().all(|it| other[it] == edit[it]);
        let same_edits = saved["edits"].as_array().into_iter().flatten().filter(is_same);
        let saved_cells: Vec<&Value> =
            same_edits.flat_map(|it| it["cells"].as_array()).flatten().collect();

        for now in edit["cells"].as_array_mut().into_iter().flatten() {
            let Some(kept) = saved_cells.iter().find(|it| it["id"] == now["id"]) else { continue };
            if renew_players && has_other_player(kept, now) {
                is_renewed = true;
            } else if has_same_results(kept, now) {
                now.clone_from(kept);
            }
        }
    }
    is_renewed
}

fn keep(
    file: &Path,
    mut record: Value,
    ignored: &BTreeSet<&str>,
    purpose: Purpose,
) -> Result<Outcome> {
    let name = file.display();
    let text = fs::read_to_string(file).unwrap_or_default();
    let saved: Value = serde_json::from_str(&text).unwrap_or_default();
    let renew_players = purpose == Purpose::Save { renew_players: true };
    if let Some(players) = other_players(&cells(&saved), &cells(&record)) {
        told!("{name}: {players}{}", if renew_players { "" } else { RENEW_PLAYERS });
    }
    let is_renewed = keep_unchanged(&saved, &mut record, renew_players);

    // A record without the hashes of its inputs is as good as a new one if its outputs are.
    let (mut kept, now) = (without(saved, ignored), without(record.clone(), ignored));
    if let (Purpose::Compare, Some(fields), Some(files)) =
        (purpose, kept.as_object_mut(), now.get("files"))
    {
        fields.entry("files").or_insert_with(|| files.clone());
    }
    if kept == now && !is_renewed {
        told!("{name}: unchanged");
        return Ok(Outcome::Fine);
    }
    for Difference { cell, what } in differences(&cells(&kept), &cells(&now)) {
        told!("{name}: {cell}: the output after an edit has changed:\n{}", indented(&what));
    }
    if purpose == Purpose::Compare {
        told!("{name}: is not what the notebook's edits give now; `pillars accept` saves that");
        return Ok(Outcome::Failed(None));
    }
    // Our own file has these keys even if git has left a conflict in it.
    let is_ours = !file.exists() || text.contains("\"code\":") && text.contains("\"edits\":");
    ensure!(is_ours, "{name} is not replaced, because this command did not write it: move it away");
    let folder = file.parent().map_or(Ok(()), fs::create_dir_all);
    let written = folder.and_then(|()| write_whole(file, format!("{record:#}\n").as_bytes()));
    written.map_err(|error| anyhow!("cannot write {name}: {error}{}", hint(&error)))?;
    told!("{name}: saved");
    Ok(Outcome::Fine)
}
