//! `pillars chapters`: copies the chapters for a reader.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Result, anyhow, bail, ensure};
use clap::{Args, ValueEnum};

use crate::commands::update::announce;
use crate::files::{hint, write_whole};
use crate::setup::chapters::originals;
use crate::update::folder::Folder;
use crate::update::offer::{Form, Offer, beside, deck_paths};
use crate::update::record::{self, Record, Source};

/// Copy the chapters without their results, for VS Code, GitHub and other viewers
///
/// Most viewers show the cells that JupyterLab keeps collapsed, and therefore give the results away. For this
/// reason the copy has no outputs, and the explanations of predictions are folded. The titles and claims that state
/// their results, and the keys of the answer sheets, are moved to the subfolder `spoilers`. Keep that subfolder, because the cells read it. When you
/// run the copy, it shows the same results as the original.
///
/// No file is overwritten. To bring a copy up to date, use `pillars update`.
#[derive(Args)]
pub struct Chapters {
    /// The folder for the copy; it is created if it does not exist
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Keep the saved outputs, the code and the text, as `pillars lab` does: for readers who use JupyterLab
    #[arg(long)]
    with_results: bool,
    /// Which solved steps of the project to copy
    #[arg(long, value_enum, value_name = "WHICH", default_value = "none")]
    solutions: Solutions,
}

#[derive(Clone, Copy, ValueEnum)]
enum Solutions {
    /// No step, because the steps may be graded
    None,
    /// Steps 2 to 5, which later steps load in place of your own work
    Loaded,
    /// All six steps
    All,
}

impl Solutions {
    fn left_out(self) -> &'static [&'static str] {
        match self {
            Self::None => &["store/solved"],
            Self::Loaded => &["store/solved/1-register.ipynb", "store/solved/6-membership.ipynb"],
            Self::All => &[],
        }
    }

    fn leaves_out(self, name: &str) -> bool {
        self.left_out().iter().any(|path| Path::new(name).starts_with(path))
    }
}

/// How many notebooks were copied, and how many were there already.
#[derive(Default)]
pub struct Count {
    copied: usize,
    kept: usize,
}

impl Chapters {
    pub fn run(self) -> Result<ExitCode> {
        let form = if self.with_results { Form::WithResults } else { Form::WithoutResults };
        let folder = std::path::absolute(&self.folder)?;
        let Count { copied, kept } = copy_with(&originals()?, &folder, form, self.solutions)?;
        told!("notebooks copied to {}: {copied}", folder.display());
        if kept > 0 {
            told!(
                "notebooks that were there already and are unchanged: {kept}; none was overwritten"
            );
        }
        announce(&folder);
        let left_out = self.solutions.left_out().iter().map(|name| folder.join(name));
        for path in left_out.filter(|path| path.symlink_metadata().is_ok()) {
            told!(
                "{} was there already and has solutions: remove it before you hand out the folder",
                path.display()
            );
        }
        Ok(ExitCode::SUCCESS)
    }
}

/// The chapters in the form that an existing copy has them.
pub fn offer_for(folder: &Folder, originals: &Path) -> Result<Offer> {
    let form = if folder.has("spoilers") { Form::WithoutResults } else { Form::WithResults };
    // A lecturer may hand out the solved steps one by one, so a copy gets corrections only for those that it has.
    let is_withheld = |name: &str| Solutions::None.leaves_out(name) && !folder.has(name);
    Offer::chapters(originals, form, is_withheld)
}

/// Copies the files that do not exist yet, so that the reader's changes are kept.
pub fn copy(originals: &Path, folder: &Path, form: Form) -> Result<Count> {
    copy_with(originals, folder, form, Solutions::None)
}

fn copy_with(originals: &Path, folder: &Path, form: Form, solutions: Solutions) -> Result<Count> {
    if is_below(folder, originals) {
        bail!(
            "{} is inside the folder from which the chapters are copied: choose another folder",
            folder.display()
        );
    }
    let offer = Offer::chapters(originals, form, |name| solutions.leaves_out(name))?;
    copy_missing(&offer, &Folder::new(folder)).map_err(|error| {
        let hint = error.downcast_ref().map_or("", hint);
        anyhow!("cannot copy the chapters to {}: {error:#}{hint}", folder.display())
    })
}

/// Whether `folder`, which need not exist yet, is inside `other`.
fn is_below(folder: &Path, other: &Path) -> bool {
    let there = folder.ancestors().find_map(|dir| dir.canonicalize().ok()).unwrap_or_default();
    let other = other.canonicalize().ok();
    other
        .is_some_and(|other| there.starts_with(&other) && folder.canonicalize().ok() != Some(other))
}

fn copy_missing(offer: &Offer, folder: &Folder) -> Result<Count> {
    // A damaged record stays for `pillars update` to report. It must not keep a student from reading.
    let before = Record::read(folder).ok();
    let mut record = before.clone().unwrap_or_default();
    ensure!(
        record.source == Source::Pillars,
        "it is a copy of a lecturer's course; choose another folder"
    );

    // The slides would not fit a chapter that is kept.
    let is_notebook = |path: &str| path.ends_with(".ipynb");
    let kept: Vec<_> =
        offer.files.keys().filter(|path| is_notebook(path) && folder.has(path)).collect();
    let decks: Vec<String> = kept.iter().flat_map(|path| deck_paths(path)).collect();
    let mut missing: Vec<_> =
        offer.files.iter().filter(|(path, _)| !folder.has(path) && !decks.contains(path)).collect();
    // A notebook comes after the files that it needs, so that an interrupted copy leaves none that cannot run.
    missing.sort_by_key(|(path, _)| is_notebook(path));

    let mut count = Count { copied: 0, kept: kept.len() };
    for (path, offered) in missing {
        let fresh = offered.fresh(offer.form)?;
        for (name, text) in &fresh.spoilers {
            write_if_missing(folder, &beside(path, name), text.as_bytes())?;
        }
        fresh
            .base
            .iter()
            .try_for_each(|base| write_if_missing(folder, &base.path(), &base.bytes))?;
        write_if_missing(folder, path, &fresh.bytes)?;
        record.files.insert(path.clone(), offered.entry(fresh, record.files.get(path)));
        count.copied += usize::from(is_notebook(path));
    }
    if before.is_some_and(|before| before != record) {
        folder.write(record::FILE, &record.bytes())?;
    }
    Ok(count)
}

/// Unlike an update, this may follow a link to a folder, since it replaces nothing.
fn write_if_missing(folder: &Folder, path: &str, bytes: &[u8]) -> Result<()> {
    let place = folder.root().join(path);
    let is_obstacle = |it: &&Path| it.symlink_metadata().is_ok() && !it.is_dir();
    if let Some(file) = place.ancestors().skip(1).find(is_obstacle) {
        bail!("{} is not a folder; rename it or choose another folder", file.display());
    }
    if !folder.has(path) {
        fs::create_dir_all(place.with_file_name(""))?;
        write_whole(&place, bytes)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chapters_are_copied_whole_without_solutions_and_not_into_themselves() {
        let root = std::env::temp_dir().join(format!("pillars-chapters-{}", std::process::id()));
        let own = root.join("notebooks");
        fs::create_dir_all(own.join("exercises/source")).unwrap();
        fs::create_dir(own.join("data")).unwrap();
        for file in ["01.ipynb", "02.ipynb", "data/one.json", "exercises/source/one.ipynb"] {
            fs::write(own.join(file), "new").unwrap();
        }
        for (folder, expected) in [
            ("notebooks", false),
            ("notebooks/mine/more", true),
            ("mine", false),
            ("notebooks/../mine", false),
        ] {
            assert_eq!(is_below(&root.join(folder), &own), expected, "{folder}");
        }
        let decks = ["slides/01.md", "slides/02.md", "broken/02.json"];
        for file in decks.map(|file| own.join(file)) {
            fs::create_dir_all(file.with_file_name("")).unwrap();
            fs::write(file, "new").unwrap();
        }
        let mine = root.join("mine");
        fs::create_dir(&mine).unwrap();
        fs::write(mine.join("01.ipynb"), "changed").unwrap();
        // Results cannot be taken out of a notebook that cannot be read.
        assert!(copy(&own, &mine, Form::WithoutResults).is_err());
        assert!(!mine.join("slides").exists());
        copy(&own, &mine, Form::WithResults).unwrap();
        let read = |file: &str| fs::read_to_string(mine.join(file)).ok();
        let there = ["01.ipynb", "02.ipynb", "data/one.json", "exercises"].map(read);
        assert_eq!(there, [Some("changed".into()), Some("new".into()), Some("new".into()), None]);
        // The slides would not fit a chapter that is kept.
        assert_eq!(decks.map(|file| mine.join(file).exists()), [false, true, true]);
        fs::remove_dir_all(root).unwrap();
    }
}
