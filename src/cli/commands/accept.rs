//! `pillars accept`: saves the outputs that notebooks give now.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use std::rc::Rc;

use anyhow::Result;
use clap::{Args, ValueEnum};
use pillars_lecture::document::Document;
use pillars_lecture::{Lecture, notation, pair};

use crate::notebook::broken::{self, Purpose};
use crate::notebook::compare::{
    Difference, RENEW_PLAYERS, differences, environments, indented, keep_unchanged, other_players,
};
use crate::notebook::execution::{INTERRUPTED, Manner, Outcome, execute, notebooks};
use crate::notebook::share::Share;
use crate::notebook::{slides, storage, versions};

const STARTER: &str =
    "students get this cell without its solution, so it needs a first try above // BEGIN SOLUTION";

/// Run notebooks and save outputs that have changed
///
/// Each change is shown as `pillars check` would show it. This command also updates the numbers in the text that
/// are tied to the run, saves the outputs of proposed edits, and names the slides that no longer agree with the
/// notebook. A notebook is left unchanged if a cell, a solution or the students' version fails, and so is a cell in
/// which only the player of an animation or a slider has changed.
#[derive(Args)]
#[command(after_long_help = include_str!("accept.txt"))]
pub struct Accept {
    /// Notebooks, texts or folders; a folder means all notebooks in it and its subfolders
    #[arg(required = true, value_name = "NOTEBOOK|DIR")]
    paths: Vec<PathBuf>,
    /// Also save the cells in which only the player has changed
    #[arg(long)]
    renew_players: bool,
    /// If a text and its notebook disagree: discard the notebook's edits, or go on with a notebook whose text is gone
    #[arg(long, value_name = "FILE")]
    keep: Option<Keep>,
    #[command(flatten)]
    manner: Manner,
}

#[derive(Clone, Copy, ValueEnum)]
enum Keep {
    Text,
    Notebook,
}

impl Accept {
    pub fn run(self) -> Result<ExitCode> {
        // A text becomes a lecture only if it is named, so that no stray file becomes a page.
        let never_accepted = storage::never_accepted(&self.paths)?;
        let kept = self.to_accept()?;
        let again = kept.values().map(Document::again).collect();
        let saving = Rc::new(RefCell::new(Saving {
            kept,
            renew_players: self.renew_players,
            waiting: vec![],
            accepted: vec![],
        }));

        let own = saving.clone();
        let finish = move |now, outcome, _| own.borrow_mut().finish(now, outcome);
        let status = execute(again, self.manner, Share::default(), Rc::new(finish))?;
        if status == ExitCode::from(INTERRUPTED) {
            return Ok(status);
        }

        let mut saving = saving.borrow_mut();
        let mut is_fine = status == ExitCode::SUCCESS && never_accepted.is_empty();
        for mut now in std::mem::take(&mut saving.waiting) {
            if versions::complete(&mut now, self.manner)?.is_empty() {
                is_fine &= saving.save(now)? == Outcome::Fine;
            } else {
                told!("{}: not changed, because not all of its versions pass", now.path.display());
                is_fine = false;
            }
        }

        let Saving { accepted, renew_players, .. } = &mut *saving;
        accepted.sort_by(|one, other| one.path.cmp(&other.path));
        let purpose = Purpose::Save { renew_players: *renew_players };
        let of_edits = broken::follow(accepted, self.manner, purpose)?;
        if of_edits == ExitCode::from(INTERRUPTED) {
            return Ok(of_edits);
        }
        accepted.iter().for_each(|notebook| _ = slides::check(notebook));
        never_accepted.iter().for_each(|sentence| told!("pillars: {sentence}"));
        Ok(if is_fine { of_edits } else { ExitCode::FAILURE })
    }

    /// Each notebook with its cells converted, and with its saved outputs.
    fn to_accept(&self) -> Result<BTreeMap<PathBuf, Document>> {
        let keep = self.keep.map(|keep| match keep {
            Keep::Text => pair::Keep::Text,
            Keep::Notebook => pair::Keep::Notebook,
        });
        let read = |(file, _): (PathBuf, _)| -> Result<_> {
            let notebook = pair::to_accept(&file, keep)?;
            Lecture::of(&notebook).check_marks()?;
            Ok((notebook.path.clone(), notebook))
        };
        let files = self.paths.iter().map(|path| notebooks(path)).collect::<Result<Vec<_>>>()?;
        Ok(BTreeMap::from_iter(storage::all_or_refusals(files.into_iter().flatten().map(read))?))
    }
}

/// The notebooks on their way from a run to their files.
struct Saving {
    /// Each notebook as it was before the run.
    kept: BTreeMap<PathBuf, Document>,
    renew_players: bool,
    /// These have run, but their solutions and the students' versions have not.
    waiting: Vec<Document>,
    accepted: Vec<Document>,
}

impl Saving {
    fn finish(&mut self, now: Document, outcome: Outcome) -> Result<Outcome> {
        if outcome != Outcome::Fine {
            let name = now.path.display();
            let exercises = notation::solutions(now.cells());
            if exercises.iter().any(|it| outcome == Outcome::Failed(Some(it.starter))) {
                told!("{name}: {STARTER}");
            }
            told!("{name}: not changed, because not all cells ran");
        } else if versions::exist(&now) {
            self.waiting.push(now);
        } else {
            return self.save(now);
        }
        Ok(outcome)
    }

    fn save(&mut self, mut now: Document) -> Result<Outcome> {
        let kept = &self.kept[&now.path];
        if kept.path.exists() {
            tell_changes(kept, &now, self.renew_players);
        }
        keep_unchanged(kept.cells(), now.cells_mut(), self.renew_players);
        storage::finish(&mut now);

        let name = kept.path.display();
        if Document::open(&now.path).is_ok_and(|it| it.bytes() == now.bytes()) {
            told!("{name}: unchanged");
        } else if storage::save(&now, &now.path)? {
            told!("{name}: saved");
        } else {
            return Ok(Outcome::Failed(None));
        }
        self.accepted.push(now);
        Ok(Outcome::Fine)
    }
}

fn tell_changes(kept: &Document, now: &Document, renew_players: bool) {
    let name = kept.path.display();
    if let Some(other) = environments(kept.environment().as_ref(), now.environment().as_ref()) {
        told!("{name}: {other}");
    }
    for Difference { cell, what } in differences(kept.cells(), now.cells()) {
        told!("{name}: {cell}: the output has changed:\n{}", indented(&what));
    }
    if let Some(players) = other_players(kept.cells(), now.cells()) {
        told!("{name}: {players}{}", if renew_players { "" } else { RENEW_PLAYERS });
    }
}
