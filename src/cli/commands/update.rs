//! `pillars update`: merges a newer version into a copy. The merge itself is in `crate::update`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Result, anyhow, bail, ensure};
use clap::Args;

use crate::commands::chapters;
use crate::commands::course;
use crate::course_archive;
use crate::setup::chapters::originals;
use crate::setup::trust;
use crate::shell::for_shell;
use crate::update::backup::{self, Backup, State};
use crate::update::folder::Folder;
use crate::update::offer::Offer;
use crate::update::plan::Plan;
use crate::update::record::{self, Record, Source};
use crate::update::{lecturer, obsolete, planner, renames, report, undo};

/// What `--help` prints below the options.
const DETAILS: &str = r#"In a student's copy:
  If you have edited a cell that was also corrected, your text stays in effect,
  and the new version is shown below it. If an exercise was replaced or removed,
  your answer moves with its task to a section at the end of the notebook, and
  it comes back if the exercise does. An output that may be out of date is
  marked as stale. The report names every such case, and lists the added,
  removed and moved cells by their sections.

  Cells are recognised by their ids, their texts and their neighbours, so the
  ids may be lost on either side. If it is not certain below which task one of
  your answers belongs, your notebook stays as it is, and the new version is
  put beside it as NAME.new.ipynb. Your work follows a notebook that was renamed
  or moved. A new cell follows its section if you have moved that, and stays out
  if you have deleted it.

  Each notebook names the version that it was made from, and the folder
  .pillars-origin has the text of that version. So if you save an open notebook
  over an update, or restore a checkpoint, just run the update again.

  In a clone, your work is in files that `git pull` would overwrite. Move your
  work to a copy once, and use that copy from then on:

    cp -R notebooks ~/my-chapters
    git stash
    git pull
    cargo run -- update ~/my-chapters
    cargo run -- lab --chapters ~/my-chapters

In a lecturer's course:
  `pillars update .` also works for courses from earlier releases, and for
  chapters that you have renamed or moved into subfolders. Decks are merged
  slide by slide. Shared code, data, publish.py and the workflows are replaced
  if you have not changed them. Obsolete files are listed, but never deleted.
  Outputs that depend on changed code are marked as stale, even in your own
  lectures.

  If both you and Pillars have changed the same thing, the result is as follows:

  a cell
      Your text stays in effect. The new version goes into a cell below yours,
      which is never published or handed out.
  a slide, or a file without cells
      Your version stays in effect. The new version is in
      .pillars-updates/N/new, as the report says.
  an exercise that Pillars has replaced or removed
      The new version takes effect. Yours moves to a private section at the end
      of the notebook.
  a new worked solution to an exercise that you have edited or added to
      It gets the tag `private`. Remove that tag to publish it.

  A notebook that cannot be merged gets its new version in the folder "drafts".
  Commit .pillars-origin.json, .pillars-origin and .pillars-course-id.

What --from takes from a course:
  Students receive the notebooks with their saved outputs and decks, but without
  private notes and drafts. Any other file is included only if a public cell
  links to it, reads it by its path, or loads it from "shared". A path such as
  data/run-{i}.csv includes every file that matches it, and the name of a
  subfolder of "data" includes that whole folder.

  The sources of assignments, homework courses and links that lead out of the
  course are left out. So are folders named exercises, solution, solutions or
  solved. `pillars book --help` has the whole rule, and Pillars lists what it
  has left out.

  A copy refuses an archive of another course, which it tells by the file
  .pillars-course-id. It also refuses an older edition, which it tells by the
  course's latest commit. A course without an id is known by its title and its
  cells, and one that is not in git has no editions.

  An archive may contain up to 5,000 files, and may take up to 100 MB packed or
  250 MB unpacked.

Backups and failures:
  The previous files are kept in .pillars-updates/N/old, where N counts the
  updates. Git ignores that folder, and you can delete it when you no longer
  need --undo.

  An update does not follow symbolic links. If it cannot read, write or merge a
  file, it skips and names that file, and ends with exit status 1. If an update
  is interrupted, run it again."#;

/// Merge the newest chapters, or a lecturer's course, into a copy, and keep your changes
///
/// Close your notebooks first. Cells that you have not touched are updated, added or removed, while your edits,
/// your answers and your own cells stay where they are. Shared code, data and decks are updated along with their
/// chapters. No file is deleted.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Update {
    /// A copy of the chapters, or a course from `pillars new`. If the folder does not exist, it becomes a new copy
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Take the notebooks from a lecturer's course: its folder, or the archive that its site offers
    #[arg(long, value_name = "COURSE")]
    from: Option<PathBuf>,
    /// Report what would change, without writing anything
    #[arg(long)]
    dry_run: bool,
    /// Only print one line if there is an update, without writing anything
    #[arg(long, conflicts_with = "dry_run")]
    check: bool,
    /// Undo the latest update, keeping what you have written since then
    #[arg(long, conflicts_with_all = ["from", "dry_run", "check"])]
    undo: bool,
}

impl Update {
    pub fn run(self) -> Result<ExitCode> {
        let folder = locate(&self.folder, self.from.is_some())?;
        if self.undo {
            return take_back(&folder);
        }

        // All that can be refused is refused before the first file is written.
        let mut record = Record::read(&folder)?;
        let mut offer = self.offer(&folder, &record)?;
        let command = self.command(&folder);
        if self.check {
            let notice = report::notice(&planner::plan(&folder, &offer, &record)?, &command);
            notice.inspect(|line| println!("{line}"));
            return Ok(ExitCode::SUCCESS);
        }

        let _lock = (!self.dry_run).then(|| backup::lock(&folder)).transpose()?;
        // An interrupted update starts again from the beginning, so that one backup and one report cover all of it.
        if let Some(begun) = Backup::latest(&folder, State::Begun).filter(|_| !self.dry_run) {
            undo::undo(&begun, State::Begun)?;
            record = Record::read(&folder)?;
            offer = self.offer(&folder, &record)?;
        }

        if !self.dry_run {
            Backup::remove_unfinished(&folder);
        }

        let plan = planner::plan(&folder, &offer, &record)?;
        let backup = Backup::next(&folder);
        let obsolete = obsolete::find(&folder, offer.source, &record, &plan, &originals()?);
        let lines = report::lines(&plan, &obsolete, &backup);
        if !self.dry_run {
            backup.apply(&plan, &(lines.join("\n") + "\n"))?;
        }
        lines.iter().for_each(|line| println!("{line}"));
        println!("{}", self.conclusion(&plan, &backup));

        if lecturer::is_course(folder.root()) {
            course::advice_on_pin(folder.root()).inspect(|advice| println!("{advice}"));
        }
        if !self.dry_run
            && let Err(error) = trust::sign_if_possible(folder.root())
        {
            told!(
                "the pictures of a chapter will move only after you run their cells, because it cannot be signed: {error:#}"
            );
        }
        Ok(if plan.skipped.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
    }

    fn offer(&self, folder: &Folder, record: &Record) -> Result<Offer> {
        let Some(from) = &self.from else { return own_offer(folder, record) };
        let (source, copy) = (from.canonicalize().ok(), resolved(folder.root()));
        let published =
            source.map(|it| if lecturer::is_course(&it) { it.join("notebooks") } else { it });
        ensure!(
            !lecturer::is_course(folder.root())
                && !published.is_some_and(|it| copy.starts_with(it)),
            "{} is a lecturer's own course, or inside one: name another folder for the students' copy",
            folder.root().display()
        );
        let offer = Offer::course(course_archive::read(from)?);
        let admitted =
            record.edition.admit(&offer.edition, || renames::continues(folder, &offer, record));
        admitted.map_err(|why| anyhow!("cannot use {}: {why}", from.display()))?;
        Ok(offer)
    }

    fn command(&self, folder: &Folder) -> String {
        let from = self.from.as_ref().map(|from| format!(" --from {}", for_shell(from)));
        format!("pillars update {}{}", for_shell(folder.root()), from.unwrap_or_default())
    }

    fn conclusion(&self, plan: &Plan, backup: &Backup<'_>) -> String {
        let root = backup.folder.root();
        let name = root.display();
        if plan.is_empty() && plan.skipped.is_empty() {
            format!("{name} is up to date")
        } else if self.dry_run {
            format!(
                "this was a preview, and nothing has changed: run `{}` to update",
                self.command(backup.folder)
            )
        } else if plan.is_empty() {
            format!("nothing else in {name} needs an update")
        } else if plan.skipped.is_empty() && plan.visible().all(|(_, change)| change.from.is_none())
        {
            format!("the notebooks are in {name}: `pillars lab {}` opens them", for_shell(root))
        } else {
            format!(
                "{name} is updated, and the earlier files are in {}: `pillars update {} --undo` brings them back",
                backup.path("old"),
                for_shell(root)
            )
        }
    }
}

fn take_back(folder: &Folder) -> Result<ExitCode> {
    let latest = |state| Backup::latest(folder, state).map(|backup| (backup, state));
    let latest = latest(State::Begun).or_else(|| latest(State::Finished));
    // The update that has made the copy has replaced nothing, so there is nothing to go back to.
    let Some((backup, state)) = latest.filter(|it| folder.has(&it.0.path("old"))) else {
        bail!("{} has no update to take back: check the path", folder.root().display());
    };
    let _lock = backup::lock(folder)?;
    undo::undo(&backup, state)?.iter().for_each(|remark| println!("{remark}"));
    println!("the update of {} is taken back", folder.root().display());
    Ok(ExitCode::SUCCESS)
}

/// The folder that has the copy's record, or will have it.
fn locate(named: &Path, is_for_course: bool) -> Result<Folder> {
    let mut root = std::path::absolute(named)?.components().collect::<PathBuf>();
    if let Some(file) = root.ancestors().find(|path| path.is_file()) {
        bail!("{} is a file: name the folder that has the notebooks", file.display());
    }
    let whole = resolved(&root);
    let parent =
        whole.parent().filter(|it| whole.ends_with("notebooks") && lecturer::is_course(it));
    if let Some(course) = parent {
        root = course.to_owned();
    } else if root.join("Cargo.toml").is_file()
        && root.join("kernel-spec").is_dir()
        && !is_for_course
    {
        root.push("notebooks");
    }

    // In a clone the copy and its source are the same files, and `git pull` cannot merge notebooks.
    let originals = resolved(&originals()?);
    ensure!(
        !resolved(&root).starts_with(&originals),
        "{} has the chapters of this installation itself; if you have worked there, copy the folder with `cp -R {} ~/pillars-chapters`, run `git stash` and `git pull`, and then update that copy",
        originals.display(),
        for_shell(&originals)
    );
    Ok(Folder::new(root))
}

/// A path without links, of which the end need not exist yet.
fn resolved(path: &Path) -> PathBuf {
    let whole =
        |there: &Path| Some(there.canonicalize().ok()?.join(path.strip_prefix(there).ok()?));
    path.ancestors().find_map(whole).unwrap_or_else(|| path.to_owned())
}

/// What this program offers to a copy of its chapters, or to a course.
fn own_offer(folder: &Folder, record: &Record) -> Result<Offer> {
    let (root, originals) = (folder.root(), originals()?);
    ensure!(
        record.source == Source::Pillars,
        "{} is a copy of a lecturer's course: add `--from` with the newest archive from the course's site, or with its folder",
        root.display()
    );
    if let Some(version) = record.newer_program() {
        bail!(
            "{} is from Pillars {version}, which is newer than this program: upgrade Pillars",
            root.display()
        );
    }
    if lecturer::is_course(root) {
        return lecturer::offer(folder, record, &originals);
    }

    let offer = chapters::offer_for(folder, &originals)?;
    let mut entries = fs::read_dir(root).into_iter().flatten().flatten();
    let is_empty = entries.all(|entry| entry.file_name().to_string_lossy().starts_with('.'));
    ensure!(
        is_empty || folder.has(record::FILE) || offer.files.keys().any(|path| folder.has(path)),
        "{} has other files and none of the chapters: name the folder of your copy, or a new folder",
        root.display()
    );
    Ok(offer)
}

/// For other commands: says in one line that the folder can be updated. It writes nothing, and says nothing about a
/// folder that is no copy.
pub fn announce(named: &Path) {
    let notice = || {
        let folder = locate(named, false).ok()?;
        let record = Record::read(&folder).ok()?;
        let mut offer = own_offer(&folder, &record).ok()?;
        // A file that is missing is no news: the user may have deleted it, or have taken only a chapter or two.
        offer.files.retain(|path, _| folder.has(path));
        let plan = planner::plan(&folder, &offer, &record).ok()?;
        report::notice(&plan, &format!("pillars update {}", for_shell(folder.root())))
    };
    notice().inspect(|line| told!("{line}"));
}
