//! `pillars accept`: saves the outputs that notebooks give now.

use std::path::PathBuf;
use std::process::ExitCode;
use std::rc::Rc;

use anyhow::Result;
use clap::Args;

use crate::commands::check::documents;
use crate::notebook::broken::{self, Purpose};
use crate::notebook::compare::{
    Difference, RENEW_PLAYERS, differences, environments, indented, keep_unchanged, other_players,
};
use crate::notebook::document::Document;
use crate::notebook::execution::{Manner, Outcome, execute};
use crate::notebook::share::Share;
use crate::notebook::{jupytext, slides, ties};

/// What `--help` prints below the options.
const DETAILS: &str = r#"Numbers that are tied to the run:
  Write {{slow pages: #}} in a Markdown cell, with the same options as on a
  slide (see `pillars slides --help`). This command finds the cell that prints
  those words and stores the number as ordinary HTML, which is called a tie:

    <span data-tie="slow pages: #; in tail">87</span>

  If several cells print the words, choose one with "; in ID". For a figure with
  sliders, the tie reads the initial position. To change a tie, edit the words
  between the quotation marks. To untie a number, delete the tags around it.

  Whenever this command updates a number, it prints the old and the new value.
  If it cannot find the number, it names the tie and leaves it unchanged. The
  book, slides, handouts and pages take the number from the saved outputs, even
  before you accept. If they cannot find it, they warn you and show the number
  in the text.

  A tie may be in a paragraph, a list, a heading, a table or a fold. It cannot
  be inside a formula, a link's address or a picture's description, and
  `pillars check` reports such a tie. Put the tie beside the formula instead:
  $W$ = {{mean wait: #}} ms. Braces in code are never a tie, and neither is TeX
  such as {{#1}}.

  Ties need Python 3.10 or newer and four parsers, which are fetched once if
  they are missing (see `pillars check --help`). Without Python, this command
  fails for a notebook that has ties. A notebook in one of jupytext's text forms
  has no outputs, so its ties are not checked.

Edits ("Break it"):
  A Markdown cell can propose edits in its metadata:

    "pillars": { "edits": [
      { "cell": "voter", "old": "cx.sync();", "new": "", "runs": ["checked"] }
    ] }

  cell    the id of the cell to change
  old     the text to replace, which must occur exactly once in that cell
  new     the replacement
  runs    the ids of the cells whose outputs are shown
  label   the name under which a board offers the edit (optional)
  record  if true, a board does not offer the edit (see below)

  For each edit, this command runs the edited notebook from the top in a new
  kernel. It saves the outputs in broken/NAME.json beside the notebook, and you
  should commit that file. `pillars check --edits` compares these outputs,
  except in cells with the tag nbval-ignore-output.

  After you change the code, the book leaves out the switches for the edits
  until you accept again. You also need to accept again after changing a loaded
  file, although only `pillars check --edits` notices such a change.

  On Linux, both commands restore the files that the edited cells have written.
  If an edit has had any side effect, the original notebook then runs once more.
  Two things are not undone: the removal of a whole folder, and a file that
  another program writes only for the edit.

  A board offers each edit that changes its code. An edit that is meant only for
  a board needs no "runs", and may be in the board's own cell. If such an edit
  has "record": true, its outputs are shown in place of a board that cannot be
  played. The core chapters record a run by changing `.play();` to a search or a
  replay.

Editing while this command runs:
  If you edit a notebook while it is being run, the executed notebook is saved
  beside yours."#;

/// Run notebooks and save outputs that have changed
///
/// Each change is shown as `pillars check` would show it. This command also updates the numbers in the text that
/// are tied to the run, saves the outputs of proposed edits, and names the slides that no longer agree with the
/// notebook. A notebook in which a cell fails is left unchanged, and so is a cell in which only the player of an
/// animation or a slider has changed.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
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
