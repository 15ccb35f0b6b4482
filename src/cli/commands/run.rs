//! `pillars run`: notebooks from the command line, without Python.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::rc::Rc;

use anyhow::{Result, anyhow, bail};
use clap::Args;
use pillars_lecture::document::Document;
use pillars_lecture::text::is_text;

use crate::commands::run_outputs;
use crate::files::hint;
use crate::notebook::execution::{Manner, Outcome, execute, notebooks};
use crate::notebook::share::Share;
use crate::notebook::storage;
use crate::setup::progress::seconds;

/// The end of `--help`.
const DETAILS: &str = "\
Notebooks as text:
  The commands run, check, lint, text and export also read jupytext's Markdown
  and MyST files (.md) and its percent files (.rs, with `// %%` before each
  cell), including the tags of their cells. You must name such a file, because a
  folder stands only for its .ipynb files. A text file holds no outputs, but
  --output-dir saves the executed notebook as an .ipynb file.

Parameters:
  To run a notebook with other values in the cell that has the tag `parameters`,
  use papermill, which is installed with the extra `papermill` of the Python
  package:

    papermill in.ipynb out.ipynb -p SEED 7
    papermill in.ipynb out.ipynb -p BRIEF 'Trials::new(2_000, 1).seed(SEED)'

  Papermill injects an edited copy of the cell and gives the original the tag
  `skip-execution`. For example:

    -p servers 8          turns  let servers = 4;
                          into   let servers = 8;
    -p share 1            turns  let share = 1.0 / 3.0;
                          into   let share = 1.0;
    -p out b.csv          turns  let out = PathBuf::from(\"a.csv\");
                          into   let out = PathBuf::from(\"b.csv\");
    -y 'LOADS: [0.8, 1]'  turns  const LOADS: [f64; 1] = [0.5];
                          into   const LOADS: [f64; 2] = [0.8, 1.0];
    -p RUNS 5             adds   const RUNS: i64 = 5;  (if RUNS is not defined)

  Text is read as a Rust expression, unless the parameter is a string or a path.
  A value that does not fit, such as `-p servers 0.5`, is refused before any
  cell runs. If only the compiler knows the type, as in `let n = f();`, the copy
  converts the value with `parse` or `into`, and a wrong value makes that cell
  fail. Unlike Python's `sys.exit(0)`, `std::process::exit(0)` counts as a
  failure of the run.";

/// Run notebooks, each in a new kernel, and report cells that fail
///
/// This command needs no Python. The outputs are saved only with --in-place or --output-dir. If you edit a notebook
/// during a run with --in-place, the executed notebook is saved beside yours.
///
/// A cell that fails ends the run of its notebook, unless it has the tag `raises-exception`. The outputs up to that
/// cell are saved, and the exit status is 1. Cells with the tag `skip-execution` do not run.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Run {
    /// Notebooks or folders; a folder means all notebooks in it and its subfolders
    #[arg(required = true, value_name = "NOTEBOOK|DIR")]
    paths: Vec<PathBuf>,
    /// Save the outputs in the notebooks themselves
    #[arg(long, conflicts_with = "output_dir")]
    in_place: bool,
    /// Save the executed notebooks in DIR, where only those of earlier runs are replaced
    #[arg(long, value_name = "DIR")]
    output_dir: Option<PathBuf>,
    /// Report a cell that fails and continue, with exit status 0; a timeout still ends the run
    #[arg(long)]
    allow_errors: bool,
    #[command(flatten)]
    manner: Manner,
    #[command(flatten)]
    share: Share,
}

impl Run {
    pub fn run(self) -> Result<ExitCode> {
        if self.share.is_part() && (self.in_place || self.output_dir.is_some()) {
            bail!(
                "a run with --index has only some of the outputs: leave out --in-place and --output-dir"
            );
        }
        if self.in_place {
            storage::refuse_texts(
                &self.paths,
                "is text and cannot hold outputs: use --output-dir",
            )?;
        }
        let (documents, targets) = self.jobs()?;
        let is_elsewhere = self.output_dir.is_some();
        let finish = move |mut document: Document, outcome, took| {
            if let Some(target) = targets.get(&document.path) {
                // A copy in another folder has no text beside it.
                if is_elsewhere {
                    document.forget(pillars_lecture::pair::RECORD);
                }
                let is_saved = storage::save(&document, target)?;
                if is_saved && is_elsewhere {
                    run_outputs::record(target, &document)?;
                }
                if !is_saved && outcome == Outcome::Fine {
                    return Ok(Outcome::Failed(None));
                }
            }
            if outcome == Outcome::Fine {
                told!("{}: ran in {}", document.path.display(), seconds(took));
            }
            Ok(outcome)
        };
        execute(
            documents,
            self.manner.allowing_errors(self.allow_errors),
            self.share,
            Rc::new(finish),
        )
    }

    /// All notebooks, which are read and checked before the first one runs, and the file to which each is
    /// saved, if any.
    fn jobs(&self) -> Result<(Vec<Document>, BTreeMap<PathBuf, PathBuf>)> {
        let (mut documents, mut targets) = (Vec::new(), BTreeMap::new());
        for path in &self.paths {
            for (notebook, name) in notebooks(path)? {
                if self.output_dir.as_ref().is_some_and(|dir| is_output(&notebook, dir, path)) {
                    continue;
                }
                documents.push(storage::open(&notebook)?);
                let target = match &self.output_dir {
                    Some(dir) if is_text(&name) => dir.join(name.with_extension("ipynb")),
                    Some(dir) => dir.join(&name),
                    None if self.in_place => notebook.clone(),
                    None => continue,
                };
                if targets.values().any(|other| *other == target) {
                    bail!(
                        "two notebooks would be saved as {}: run them separately, each with another --output-dir",
                        target.display()
                    );
                }
                targets.insert(notebook, target);
            }
        }
        if self.output_dir.is_some() {
            for document in &documents {
                run_outputs::check_replaceable(&targets[&document.path], document)?;
            }
        }
        for parent in targets.values().filter_map(|target| target.parent()) {
            fs::create_dir_all(parent).map_err(|error| {
                anyhow!("cannot create {}: {error}{}", parent.display(), hint(&error))
            })?;
        }
        Ok((documents, targets))
    }
}

/// Whether a notebook is the output of an earlier run: it is in the folder for outputs, which is inside the
/// folder to run.
fn is_output(notebook: &Path, outputs: &Path, run: &Path) -> bool {
    let [notebook, outputs, run] = [notebook, outputs, run].map(|path| fs::canonicalize(path).ok());
    let is_within = |path: &Option<PathBuf>, dir: &Option<PathBuf>| {
        path.as_ref()
            .zip(dir.as_ref())
            .is_some_and(|(path, dir)| path != dir && path.starts_with(dir))
    };
    is_within(&notebook, &outputs) && is_within(&outputs, &run)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_an_earlier_run_has_made_is_known() {
        let root = std::env::temp_dir().join(format!("pillars-outputs-{}", std::process::id()));
        fs::create_dir_all(root.join("week/out")).unwrap();
        fs::write(root.join("week/a.ipynb"), "").unwrap();
        fs::write(root.join("week/out/a.ipynb"), "").unwrap();
        for (notebook, outputs, run, expected) in [
            ("week/out/a.ipynb", "week/out", "week", true),
            ("week/a.ipynb", "week/out", "week", false),
            ("week/a.ipynb", "week", "week", false),
            ("week/a.ipynb", "", "week", false),
            ("week/a.ipynb", "new", "week", false),
            ("week/out/a.ipynb", "week/out", "week/out/a.ipynb", false),
        ] {
            let [notebook, outputs, run] = [notebook, outputs, run].map(|path| root.join(path));
            assert_eq!(is_output(&notebook, &outputs, &run), expected, "{outputs:?}");
        }
        fs::remove_dir_all(root).unwrap();
    }
}
