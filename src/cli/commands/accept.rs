//! `pillars accept`: saves the outputs that notebooks give now.

use std::path::PathBuf;
use std::process::ExitCode;
use std::rc::Rc;

use anyhow::Result;
use clap::Args;

use crate::commands::check::{documents, indented};
use crate::notebook::broken::{self, Purpose};
use crate::notebook::compare::{
    Difference, RENEW_PLAYERS, differences, environments, keep_unchanged, other_players,
};
use crate::notebook::document::Document;
use crate::notebook::execution::{Manner, Outcome, execute};
use crate::notebook::share::Share;
use crate::notebook::{jupytext, slides, ties};

/// Run notebooks and save outputs that have changed
///
/// Each change is shown, as by `pillars check`. A notebook in which a cell fails is not changed. If a
/// notebook proposes edits, as in "Break it", their outputs are saved in the folder `broken` beside it.
/// A cell stays as it is if only the player of an animation or a slider has changed.
/// Numbers in the text that are tied to the run are updated. Slides that no longer agree with the notebook are named.
#[derive(Args)]
pub struct Accept {
    /// Notebooks or folders; a folder means all notebooks in it and its subfolders
    #[arg(required = true, value_name = "NOTEBOOK|DIR")]
    paths: Vec<PathBuf>,
    /// Also save the cells in which only the player has changed
    #[arg(long)]
    renew_players: bool,
    #[command(flatten)]
    manner: Manner,
}

impl Accept {
    pub fn run(self) -> Result<ExitCode> {
        jupytext::refuse(
            &self.paths,
            "is text and cannot hold outputs: use `pillars run --output-dir`",
        )?;
        let kept = documents(&self.paths)?;
        let again = kept.values().map(Document::again).collect();
        let edited: Vec<_> = kept.values().map(Document::again).collect();
        let renew_players = self.renew_players;
        let finish = move |mut now: Document, outcome, _| {
            let kept = &kept[&now.path];
            let name = kept.path.display();
            if outcome != Outcome::Fine {
                told!("{name}: not changed, because not all cells ran");
                return Ok(outcome);
            }
            if let Some(other) =
                environments(kept.environment().as_ref(), now.environment().as_ref())
            {
                told!("{name}: {other}");
            }
            let found = differences(kept.cells(), now.cells());
            for Difference { cell, what } in &found {
                told!("{name}: {cell}: the output has changed:\n{}", indented(what));
            }
            if let Some(players) = other_players(kept.cells(), now.cells()) {
                told!("{name}: {players}{}", if renew_players { "" } else { RENEW_PLAYERS });
            }
            keep_unchanged(kept.cells(), now.cells_mut(), renew_players);
            let has_numbers = ties::update(&mut now);
            if now.bytes()? == kept.bytes()? {
                told!("{name}: unchanged");
            } else if !now.save(&now.path)? {
                return Ok(Outcome::Failed(None));
            } else {
                told!("{name}: saved");
            }
            Ok(if has_numbers { outcome } else { Outcome::Failed(None) })
        };
        match execute(again, self.manner, Share::default(), Rc::new(finish))? {
            ExitCode::SUCCESS => {
                let status = broken::follow(&edited, self.manner, Purpose::Save { renew_players })?;
                for notebook in &edited {
                    slides::check(notebook);
                }
                Ok(status)
            }
            failure => Ok(failure),
        }
    }
}
