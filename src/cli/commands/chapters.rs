//! `pillars chapters`: copies the chapters for a reader.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Result, anyhow, bail};
use clap::{Args, ValueEnum};
use pillars_prebuild::source_root;
use serde_json::{Value, json};

use crate::files::{hint, write_whole};
use crate::notebook::document::Document;
use crate::notebook::spoilers;

/// Copy the chapters without their results, for VS Code, GitHub and other viewers
///
/// Most viewers show the cells that JupyterLab keeps collapsed. So the copy has no outputs, the explanations of predictions
/// are folded, and the titles and claims that state their results are in the subfolder `spoilers`. When you run the copy,
/// it shows what the original shows. No file is overwritten.
#[derive(Args)]
pub struct Chapters {
    /// The folder for the copy; it is created if it does not exist
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Keep the saved outputs, the code and the text, as `pillars lab` does: for readers who use JupyterLab
    #[arg(long)]
    with_results: bool,
    /// Which solved steps of the project to copy
    #[arg(long, value_enum, value_name = "WHICH", default_value = "loaded")]
    solutions: Solutions,
}

#[derive(Clone, Copy, ValueEnum)]
enum Solutions {
    /// No step: you hand each out after its deadline
    None,
    /// Steps 2 to 5, which later steps load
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
}

/// What a copy of a notebook contains. No copy has execution counts, which would say that its cells have run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Edition {
    WithResults,
    WithoutResults,
}

/// How many notebooks were copied, and how many were there already.
#[derive(Default)]
pub struct Count {
    copied: usize,
    kept: usize,
}

/// The assignments contain their solutions, so lecturers copy them themselves. The picture shows results. The configuration
/// for lectures works only in its place. A notebook brings its own files from `slides` and `broken`.
const LEFT_OUT: [&str; 6] =
    ["exercises", "01-queueing.png", "slides", "broken", "lectures", ".ipynb_checkpoints"];

impl Chapters {
    pub fn run(self) -> Result<ExitCode> {
        let edition =
            if self.with_results { Edition::WithResults } else { Edition::WithoutResults };
        let folder = std::path::absolute(&self.folder)?;
        let Count { copied, kept } = copy_with(&originals()?, &folder, edition, self.solutions)?;
        told!("notebooks copied to {}: {copied}", folder.display());
        if kept > 0 {
            told!(
                "notebooks that were there already and are unchanged: {kept}; for a fresh copy, rename yours or choose another folder"
            );
        }
        let left_out = self.solutions.left_out().iter().map(|name| folder.join(name));
        for path in left_out.filter(|path| is_taken(path)) {
            told!(
                "{} was there already and has solutions: remove it before you hand out the folder",
                path.display()
            );
        }
        Ok(ExitCode::SUCCESS)
    }
}

/// The folder with the chapters of this installation.
pub fn originals() -> Result<PathBuf> {
    let folder = source_root()?.join("notebooks");
    if !folder.is_dir() {
        bail!(
            "there is no folder {}: run `git checkout -- notebooks` to get the chapters back",
            folder.display()
        );
    }
    Ok(folder)
}

/// Copies the files that do not exist yet, so that the reader's changes are kept.
pub fn copy(originals: &Path, folder: &Path, edition: Edition) -> Result<Count> {
    copy_with(originals, folder, edition, Solutions::Loaded)
}

fn copy_with(
    originals: &Path,
    folder: &Path,
    edition: Edition,
    solutions: Solutions,
) -> Result<Count> {
    if is_below(folder, originals) {
        bail!(
            "{} is inside the folder from which the chapters are copied: choose another folder",
            folder.display()
        );
    }
    let mut count = Count::default();
    copy_missing(originals, folder, edition, solutions, &mut count).map_err(|error| {
        let hint = error.downcast_ref().map_or("", hint);
        anyhow!("cannot copy the chapters to {}: {error:#}{hint}", folder.display())
    })?;
    Ok(count)
}

/// Whether `folder`, which need not exist yet, is inside `other`.
fn is_below(folder: &Path, other: &Path) -> bool {
    let there = folder.ancestors().find_map(|dir| dir.canonicalize().ok()).unwrap_or_default();
    let other = other.canonicalize().ok();
    other
        .is_some_and(|other| there.starts_with(&other) && folder.canonicalize().ok() != Some(other))
}

fn copy_missing(
    from: &Path,
    to: &Path,
    edition: Edition,
    solutions: Solutions,
    count: &mut Count,
) -> Result<()> {
    if is_taken(to) && !to.is_dir() {
        bail!("{} is not a folder; rename it or choose another folder", to.display());
    }
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (entry, target) = (entry.path(), to.join(entry.file_name()));
        let is_notebook = entry.extension().is_some_and(|extension| extension == "ipynb");
        if LEFT_OUT.iter().chain(solutions.left_out()).any(|name| entry.ends_with(name)) {
            continue;
        } else if entry.is_dir() {
            copy_missing(&entry, &target, edition, solutions, count)?;
        } else if is_taken(&target) {
            count.kept += usize::from(is_notebook);
        } else if is_notebook {
            if edition == Edition::WithResults {
                copy_deck(&entry, to)?;
            }
            copy_notebook(&entry, &target, edition)?;
            count.copied += 1;
        } else {
            write_whole(&target, &fs::read(&entry)?)?;
        }
    }
    Ok(())
}

/// Unlike `Path::exists`, this counts a symbolic link whose target is missing.
fn is_taken(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

/// If a notebook has slides: their text, and the runs with a deleted line that they may show. The paths are relative to
/// the notebook's folder.
pub fn deck_of(notebook: &Path) -> Vec<String> {
    let name = notebook.file_stem().unwrap_or_default().display();
    let files = [format!("slides/{name}.md"), format!("broken/{name}.json")];
    files.into_iter().take_while(|file| notebook.with_file_name(file).is_file()).collect()
}

fn copy_deck(notebook: &Path, folder: &Path) -> Result<()> {
    for name in deck_of(notebook) {
        let copy = folder.join(&name);
        if !is_taken(&copy) {
            fs::create_dir_all(copy.with_file_name(""))?;
            write_whole(&copy, &fs::read(notebook.with_file_name(name))?)?;
        }
    }
    Ok(())
}

fn copy_notebook(from: &Path, to: &Path, edition: Edition) -> Result<()> {
    let mut notebook = match Document::open(from) {
        // A checkout may have notebooks for other kernels.
        Err(_) if edition == Edition::WithResults => return Ok(write_whole(to, &fs::read(from)?)?),
        other => other?,
    };
    as_not_run(&mut notebook, edition);
    if edition == Edition::WithoutResults {
        // These files come first, so that an interrupted copy leaves no notebook that cannot run.
        for (name, text) in spoilers::conceal(notebook.cells_mut()) {
            let path = to.with_file_name("").join(name);
            if let Some(folder) = path.parent().filter(|_| !is_taken(&path)) {
                fs::create_dir_all(folder)?;
                write_whole(&path, text.as_bytes())?;
            }
        }
    }
    Ok(write_whole(to, &notebook.bytes()?)?)
}

/// The bytes of the copy that `pillars lab` makes of a notebook.
pub fn with_results(path: &Path, text: &str) -> Result<Vec<u8>> {
    let mut notebook = Document::parse(path, text)?;
    as_not_run(&mut notebook, Edition::WithResults);
    notebook.bytes()
}

fn as_not_run(notebook: &mut Document, edition: Edition) {
    for cell in notebook.cells_mut().iter_mut().filter(|cell| cell["cell_type"] == "code") {
        cell["execution_count"] = Value::Null;
        if edition == Edition::WithoutResults {
            cell["outputs"] = json!([]);
        }
        let outputs = cell["outputs"].as_array_mut().into_iter().flatten();
        outputs
            .filter_map(|output| output.get_mut("execution_count"))
            .for_each(|count| *count = Value::Null);
    }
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
        assert!(copy(&own, &mine, Edition::WithoutResults).is_err());
        assert!(!mine.join("slides").exists());
        copy(&own, &mine, Edition::WithResults).unwrap();
        let read = |file: &str| fs::read_to_string(mine.join(file)).ok();
        let there = ["01.ipynb", "02.ipynb", "data/one.json", "exercises"].map(read);
        assert_eq!(there, [Some("changed".into()), Some("new".into()), Some("new".into()), None]);
        // The slides would not fit a chapter that is kept.
        assert_eq!(decks.map(|file| mine.join(file).exists()), [false, true, true]);
        fs::remove_dir_all(root).unwrap();
    }
}
