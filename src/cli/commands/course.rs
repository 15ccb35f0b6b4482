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

use crate::commands::update::announce;
use crate::files::hint;
use crate::update::folder::Folder;
use crate::update::lecturer::{FIRST, README, SCRIPT, TEMPLATES};
use crate::update::offer::{Edition, Offered};
use crate::update::record::{self, Record};
use pin::{Origin, Pin};
pub use pinned::{Pinned, advice_on_pin};

/// Start a repository for a course of your own
///
/// It gets a first notebook, the chapters that you name, the pinned version of Pillars, readable diffs, and a script
/// with a workflow for GitHub. The script executes the notebooks with nbconvert, fails on a false claim or a changed
/// output, and makes a book with slides. No file is overwritten, so you can run this command again to add chapters.
#[derive(Args)]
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
    (".gitattributes", "*.ipynb diff=pillars\n"),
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
                // A lecturer who has renamed the first notebook does not want it again.
                FIRST if folder.join(SCRIPT).exists() => {}
                _ => files.push(File::copy_of(origin, path, text)),
            }
        }
        files.extend(chosen::files(&self.chapters, folder)?);
        Ok(files)
    }
}

/// Writes the files that are missing, and records what they were made from.
fn write_and_record(root: &Path, files: Vec<File>) -> Result<()> {
    let folder = Folder::new(root);
    let before = Record::read(&folder)?;
    let mut record = before.clone();
    for file in files {
        let is_written = write_if_missing(root, &file).map_err(|error| {
            anyhow!("cannot write {}: {error}{}", root.join(&file.name).display(), hint(&error))
        })?;
        if let Some(origin) = file.origin.filter(|_| is_written) {
            let offered = Offered::new(&origin, file.content);
            let entry = offered.entry(offered.fresh(Edition::Original)?.version);
            record.files.insert(file.name.to_string_lossy().into_owned(), entry);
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
