//! `pillars accept`: saves the outputs that notebooks give now.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;
use std::rc::Rc;

use anyhow::Result;
use clap::Args;

use crate::notebook::broken::{self, Purpose};
use crate::notebook::compare::{
    Difference, RENEW_PLAYERS, differences, environments, indented, keep_unchanged, other_players,
};
use crate::notebook::document::Document;
use crate::notebook::execution::{INTERRUPTED, Manner, Outcome, execute, notebooks};
use crate::notebook::share::Share;
use crate::notebook::{pair, slides, ties, typed, versions};

const STARTER: &str =
    "students get this cell without its solution, so it needs a first try above // BEGIN SOLUTION";

/// What `--help` prints below the options.
const DETAILS: &str = r#"A lecture in one text file:
  For NAME.md, this command keeps NAME.ipynb beside it, with the outputs. From
  then on, either name or their folder stands for the pair, also for check,
  slides, handout and book. The text is never published. Each ```rust block is a
  code cell, unless its line goes on with .noeval; the forms of jupytext, MyST
  and Quarto work too. Cells keep their ids when you edit, insert or move them.

  If you edit only the notebook, it is used as it is. If you edit both files,
  neither is changed: delete the notebook to go on with the text.

What you can type, in a text or in a notebook's cells:
  //| label: NAME       at the top of a code cell, gives the cell its id
  //| fig-cap: WORDS    adds a numbered caption; if the label is fig-wait, then
                        @fig-wait in the text becomes a link such as "Figure 2"
  //| code-fold: true   collapses the code
  //| tags: [A, B]      adds tags, such as private

  Quarto's "echo", "output", "include", "eval" and "error" become the tags
  remove-input, remove-output, remove-cell, skip-execution and raises-exception.
  In a text, a cell that begins with a claim is collapsed.

  A prediction is a paragraph that begins with **Predict, and a task list in
  which the right choice has [x]. The next cell is its hidden result. The text
  after that is folded as the answer, up to the next heading or invitation.

  An edit is a paragraph that begins with **Break it, and a ```diff block. It
  changes the nearest cell above that has the old lines. Readers see its effect
  on the figures that the paragraph refers to, or else on the last experiment.

  An exercise is a cell that calls exercise(..). Students get it without the
  lines from // BEGIN SOLUTION to // END SOLUTION. The whole cell is kept below
  it in a private fold, which the tag show-solution releases; in a notebook,
  remove the fold's tag "solution". A notebook with any other BEGIN SOLUTION,
  with hidden tests or with nbgrader's metadata is an assignment, and is
  withheld as a whole.

  A citation is a footnote: [^little] in the text, and a paragraph that begins
  with [^little]: where the source is to stand. In a text, a private note lasts
  until the next heading with # or ##, and includes the code on the way.

Numbers that are tied to the run:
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
  fails for a notebook that has ties.

Edits ("Break it"):
  A diff is stored in the metadata of its cell, where you can also write an edit
  by hand:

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
/// notebook. A notebook is left unchanged if a cell, a solution or the students' version fails, and so is a cell in
/// which only the player of an animation or a slider has changed.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Accept {
    /// Notebooks, texts or folders; a folder means all notebooks in it and its subfolders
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
        let mut kept = BTreeMap::new();
        for path in &self.paths {
            for (file, _) in notebooks(path)? {
                let notebook = pair::to_accept(&file)?;
                kept.insert(notebook.path.clone(), notebook);
            }
        }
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
        let mut is_fine = status == ExitCode::SUCCESS;
        for now in std::mem::take(&mut saving.waiting) {
            if versions::check(&now, self.manner)?.is_empty() {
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
        Ok(if is_fine { of_edits } else { ExitCode::FAILURE })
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
            let exercises = typed::solutions(now.cells());
            if exercises.iter().any(|(at, _)| outcome == Outcome::Failed(Some(*at))) {
                told!("{name}: {STARTER}");
            }
            told!("{name}: not changed, because not all cells ran");
        } else if versions::may_exist(now.cells()) {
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
        let has_numbers = ties::update(&mut now);
        pair::renew_record(kept, &mut now);

        let name = kept.path.display();
        if Document::open(&now.path).and_then(|it| it.bytes()).ok() == Some(now.bytes()?) {
            told!("{name}: unchanged");
        } else if now.save(&now.path)? {
            told!("{name}: saved");
        } else {
            return Ok(Outcome::Failed(None));
        }
        self.accepted.push(now);
        Ok(if has_numbers { Outcome::Fine } else { Outcome::Failed(None) })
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
