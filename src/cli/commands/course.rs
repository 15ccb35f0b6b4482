//! `pillars new`: starts a lecturer's own repository. The folder `course` also has the files that it writes.

mod chosen;
mod clone;
mod git;
mod pin;
mod pinned;

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context as _, Result, anyhow, bail};
use clap::Args;
use pillars_lecture::pair;

use crate::commands::update::announce;
use crate::files::hint;
use crate::setup::chapters::originals;
use crate::update::folder::Folder;
use crate::update::lecturer::{ID, README, SCRIPT, TEMPLATES, new_id};
use crate::update::offer::{Form, Offered};
use crate::update::record::{self, Record};
use pin::{Origin, Pin};
pub use pinned::{Pinned, advice_on_pin};

/// What `--help` prints below the options.
const DETAILS: &str = r#"The files of a course:
  notebooks/            the chapters that you named, with their slides and data,
                        and the example 00-first.md with its notebook
  README.md             the first page of your site
  PUBLISHING.md         your manual for setting up GitHub, handing the course
                        out and changing the version of Pillars
  publish.py            checks the notebooks and builds the site; it keeps what
                        it installs and compiles in .pillars
  .github/workflows     runs that script for each push and every night, caches
                        .pillars, and publishes on GitHub Pages
  .gitattributes        lets `git diff` show the text of cells and outputs, with
                        a description of each figure
  pillars-requirements.txt
                        the pinned versions of Pillars and of all tools
  .pillars-origin.json  records which versions of the chapters you have copied,
                        for `pillars update`; commit this file

The site:
  The first page shows README.md, followed by the list of lectures. In the
  README, a link to a notebook leads to that notebook's page, and other linked
  files and pictures are published too. HTML comments are left out, and so is
  everything from a private note to the end of the file. Links to chapters that
  you have not copied become plain text.

  A page is named after its notebook, as in 05-quorums.html.

  To group your lectures on the start page of `pillars lab`, write a second
  README.md in the folder "notebooks". Give it a heading for each week, and link
  to that week's notebooks below the heading. Students receive this file too.

Drafts:
  A notebook in a folder named "drafts" is neither executed nor published, and
  publish.py names it in its output. To withhold other files, list them in
  .pillarsignore beside the README:

    # Not before week 9
    09-exam.ipynb
    answers/
    grades-*.csv

  A name without a slash applies at any depth, and a slash at the end means a
  folder. Case is ignored, and you cannot make exceptions with "!". These files,
  like hidden files, are also left out of course.zip. A link to such a file
  becomes plain text, and a picture is replaced by its description.

The pinned version:
  By default, a course pins the version that ran this command, which is either
  the wheels that you installed or the current commit of your clone. Other
  machines fetch that commit from the clone's origin. If the commit has not been
  pushed there, the course names your clone's folder instead, and this command
  asks you for a public address.

  With --wheels, the course installs exactly those files, through a link named
  "wheels" that is not committed. The workflow downloads them from a release of
  your repository. Wheels need Linux on x86-64.

  With --git, the course installs the commit that the URL names at this moment.
  This needs Rust and a C compiler, and the first run compiles the program and
  the library.

  On your own machine, publish.py uses the Pillars that made the course, so
  nothing is compiled again. If you later update that Pillars or change its
  code, the script tells you and installs the pinned version into .pillars. The
  script also installs that version on other machines, and after you delete
  .pillars, unless you run `pillars new .` there."#;

/// Start a repository for a course of your own
///
/// The repository contains a first lecture, the chapters that you name, and a script that checks the notebooks and
/// builds a site with slides. No file is overwritten, so you can run this command in an existing repository, or run
/// it again to add chapters.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct New {
    /// The folder of the course; it is created if it does not exist
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Chapters to copy, by number or by name, such as `1 7a quorums`
    #[arg(value_name = "CHAPTER")]
    chapters: Vec<String>,
    /// The title of the course; default: the name of the folder
    #[arg(long, value_name = "TEXT")]
    title: Option<String>,
    #[command(flatten)]
    origin: Origin,
}

const REQUIREMENTS: &str = "pillars-requirements.txt";

/// Files that take effect line by line. If the lecturer has one already, it needs these lines.
const LISTS: [(&str, &str); 2] = [
    (".gitattributes", "*.ipynb diff=pillars\n**/broken/*.json -diff\n"),
    (".gitignore", "/.pillars\n/site\n/wheels\n.ipynb_checkpoints\n*.slides.html\n"),
];

/// A file of the course.
struct File {
    /// Its path in the course's folder.
    name: PathBuf,
    content: Vec<u8>,
    /// Its name in Pillars, if `pillars update` looks after it.
    origin: Option<String>,
}

impl File {
    fn new(name: impl Into<PathBuf>, content: impl Into<Vec<u8>>) -> Self {
        Self { name: name.into(), content: content.into(), origin: None }
    }

    fn copy_of(origin: &str, name: &str, content: impl Into<Vec<u8>>) -> Self {
        Self { origin: Some(origin.to_owned()), ..Self::new(name, content) }
    }
}

impl New {
    pub fn run(self) -> Result<ExitCode> {
        let folder = std::path::absolute(&self.folder)?;
        let is_pinned = folder.join(REQUIREMENTS).exists();
        if is_pinned && self.origin.is_given() {
            bail!(
                "{} already pins a version: delete that file to pin another, or leave out --wheels and --git",
                folder.join(REQUIREMENTS).display()
            );
        }
        // All that can be refused is refused before the first file is written.
        let pin = if is_pinned { None } else { Some(self.origin.pin()?) };
        let mut files = self.files(&folder)?;
        files.extend(pin.iter().map(|pin| File::new(REQUIREMENTS, pin.requirements())));
        write_and_record(&folder, files)?;
        match &pin {
            Some(Pin::Wheels { folder: wheels, .. }) => {
                link_wheels(wheels, &folder.join("wheels"))?
            }
            Some(Pin::Commit { url, .. }) if url.starts_with("file:") => told!(
                "{url} exists only on this machine: for the workflow, put a public URL into {REQUIREMENTS}"
            ),
            _ => {}
        }
        pinned::offer(&folder)?;
        git::prepare(&folder);
        announce(&folder);
        told!(
            "the course is in {}: run ./{SCRIPT} there, and read PUBLISHING.md",
            folder.display()
        );
        Ok(ExitCode::SUCCESS)
    }

    fn files(&self, folder: &Path) -> Result<Vec<File>> {
        if let Some(file) = folder.ancestors().find(|path| path.is_file()) {
            bail!("{} is a file: name a folder for the course", file.display());
        }
        let named = folder.canonicalize().unwrap_or_else(|_| folder.to_owned());
        let name = named.file_name().unwrap_or_default().to_string_lossy();
        let title = self.title.as_deref().unwrap_or(&name).split_whitespace().collect::<Vec<_>>();
        if title.is_empty() {
            bail!("the title is empty: give --title some words");
        }
        let mut files = Vec::from(LISTS.map(|(name, lines)| File::new(name, lines)));
        for (path, origin, text) in TEMPLATES {
            match path {
                README => files.push(File::new(path, format!("# {}\n\n{text}", title.join(" ")))),
                _ => files.push(File::copy_of(origin, path, text)),
            }
        }
        // A lecturer who has renamed the example does not want it again.
        if !folder.join(SCRIPT).exists() {
            files.extend(example()?);
        }
        files.extend((!folder.join(ID).exists()).then(|| File::new(ID, new_id())));
        files.extend(chosen::files(&self.chapters, folder)?);
        Ok(files)
    }
}

/// Our short lecture on queues, as the lecturer's own text, which no update changes.
fn example() -> Result<[File; 3]> {
    let short = originals()?.join("short");
    let (text, notebook) = pair::moved_up(&short.join("queues.md"))?;
    Ok([
        File::new("notebooks/00-first.md", text),
        File::new("notebooks/00-first.ipynb", notebook),
        File::new("notebooks/broken/00-first.json", fs::read(short.join("broken/queues.json"))?),
    ])
}

/// Writes the files that are missing, and records what they were made from.
fn write_and_record(root: &Path, files: Vec<File>) -> Result<()> {
    let folder = Folder::new(root);
    let before = Record::read(&folder)?;
    let mut record = before.clone();
    for mut file in files {
        let offered = file.origin.as_ref().map(|origin| Offered::new(origin, file.content.clone()));
        let fresh = offered.as_ref().map(|offered| offered.fresh(Form::Original)).transpose()?;
        fresh.inspect(|fresh| file.content.clone_from(&fresh.bytes));
        let is_written = write_if_missing(root, &file).map_err(|error| {
            anyhow!("cannot write {}: {error}{}", root.join(&file.name).display(), hint(&error))
        })?;
        if let Some((offered, fresh)) = offered.as_ref().zip(fresh).filter(|_| is_written) {
            fresh.base.iter().try_for_each(|base| folder.write(&base.path(), &base.bytes))?;
            let path = file.name.to_string_lossy().into_owned();
            let entry = offered.entry(fresh, record.files.get(&path));
            record.files.insert(path, entry);
        }
    }
    if record != before {
        folder.write(record::FILE, &record.bytes())?;
    }
    Ok(())
}

/// Writes a new file, or says how the lecturer's own file of that name differs. Returns whether it has written.
fn write_if_missing(folder: &Path, file: &File) -> io::Result<bool> {
    let path = folder.join(&file.name);
    fs::create_dir_all(path.parent().unwrap_or(folder))?;
    match fs::File::create_new(&path) {
        Ok(mut new) => {
            // A part of a file would be kept by the next run.
            new.write_all(&file.content).inspect_err(|_| _ = fs::remove_file(&path))?;
            if file.name == Path::new(SCRIPT) {
                pillars_unix::make_executable(&path)?;
            }
            Ok(true)
        }
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
            report_kept(file, &fs::read(&path).unwrap_or_default());
            Ok(false)
        }
        Err(error) => Err(error),
    }
}

fn report_kept(ours: &File, theirs: &[u8]) {
    let name = ours.name.display();
    match LISTS.iter().find(|(list, _)| ours.name == Path::new(list)) {
        Some((_, lines)) => {
            let theirs = String::from_utf8_lossy(theirs);
            let is_missing = |line: &&str| !theirs.lines().any(|other| other.trim() == *line);
            let missing: Vec<_> = lines.lines().filter(is_missing).collect();
            if !missing.is_empty() {
                told!("kept your {name}: add these lines to it: `{}`", missing.join("`, `"));
            }
        }
        None if theirs != ours.content => told!("kept your {name}, which differs from a new one"),
        None => {}
    }
}

/// The script finds the wheels through this link, so that no committed file has a path of this machine.
fn link_wheels(wheels: &Path, link: &Path) -> Result<()> {
    if link.symlink_metadata().is_err() {
        return pillars_unix::link(wheels, link)
            .with_context(|| format!("cannot link {} to {}", link.display(), wheels.display()));
    }
    if link.canonicalize().ok().as_deref() != Some(wheels) {
        told!("kept your `wheels`: copy the wheels from {} into it", wheels.display());
    }
    Ok(())
}
