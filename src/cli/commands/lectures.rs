//! `pillars slides` and `pillars handout`: choose the lectures, and let `src/python/pillars_kernel/lectures` render them.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{ExitCode, Stdio};

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use clap::Args;
use pillars_lecture::Lecture;
use pillars_lecture::course::{Chosen, Selection};
use pillars_lecture::deck::authoring;
use pillars_lecture::document::Document;
use serde_json::{Value, json};

use crate::files::{hint, write_whole};
use crate::notebook::storage;
use crate::setup::tools;

#[derive(Args)]
struct Lectures {
    /// Notebooks, accepted texts, or folders of them; a folder's drafts and solutions are left out
    #[arg(required = true, value_name = "NOTEBOOK|DIR")]
    paths: Vec<PathBuf>,
    /// Where to write (default: beside each notebook)
    #[arg(long, value_name = "DIR")]
    output_dir: Option<PathBuf>,
}

/// Make a deck of slides from each notebook
///
/// The slides show the saved outputs, and are one file, NAME.slides.html.
#[derive(Args)]
#[command(after_long_help = include_str!("lectures/slides.txt"))]
pub struct Slides {
    #[command(flatten)]
    lectures: Lectures,
    /// Include the private notes, in NAME.private.slides.html
    #[arg(long, group = "purpose")]
    private: bool,
    /// Export nothing, and give each notebook a deck file slides/NAME.md to edit
    #[arg(long, group = "purpose")]
    text: bool,
    /// Export nothing, and record that the deck file agrees with the notebook
    #[arg(long, group = "purpose")]
    confirm: bool,
}

/// Print each notebook as a PDF file, with Chromium or Chrome
///
/// The handout shows the saved outputs, and is named NAME.pdf.
#[derive(Args)]
#[command(after_long_help = include_str!("lectures/handout.txt"))]
pub struct Handout {
    #[command(flatten)]
    lectures: Lectures,
    /// Omit the solutions, and the answers to predictions
    #[arg(long, group = "solutions")]
    no_solutions: bool,
    /// Also print the cells with the tag "solution", in NAME.solutions.pdf
    #[arg(long, group = "solutions")]
    all_solutions: bool,
}

impl Slides {
    pub fn run(self) -> Result<ExitCode> {
        if self.text || self.confirm {
            return self.author();
        }
        let ending = if self.private { "private.slides.html" } else { "slides.html" };
        self.lectures.export(ending, json!({"form": "slides", "is_private": self.private}))
    }

    fn author(&self) -> Result<ExitCode> {
        let mut status = ExitCode::SUCCESS;
        for Chosen { given, is_named, .. } in Selection::of(&self.lectures.paths)?.notebooks {
            let (notebook, name) = (Document::open_for_any_kernel(&given)?, given.display());
            if self.confirm && !is_named && !authoring::has_deck(&notebook) {
                println!("{name}: no deck to confirm");
                continue;
            }

            let written = pillars_lecture::pair::require_agreement(&notebook).and_then(|_| {
                if self.text {
                    authoring::write_text(&notebook)
                } else {
                    authoring::confirm(&notebook)
                }
            });
            match written {
                Ok(files) => {
                    files.iter().try_for_each(|(file, content)| write(file, content))?;
                    println!(
                        "{}{}",
                        files[0].0.display(),
                        if self.confirm { ": confirmed" } else { "" }
                    );
                }
                Err(mistake) => {
                    told!("{name}: {mistake}");
                    status = ExitCode::FAILURE;
                }
            }
        }
        Ok(status)
    }
}

fn write(file: &Path, content: &[u8]) -> Result<()> {
    if std::fs::read(file).is_ok_and(|present| present == content) {
        return Ok(());
    }
    let folder = file.parent().map_or(Ok(()), std::fs::create_dir_all);
    folder
        .and_then(|()| write_whole(file, content))
        .map_err(|error| anyhow!("cannot write {}: {error}{}", file.display(), hint(&error)))
}

impl Handout {
    pub fn run(self) -> Result<ExitCode> {
        let (ending, solutions) = match (self.no_solutions, self.all_solutions) {
            (true, _) => ("pdf", "omit"),
            (_, true) => ("solutions.pdf", "all"),
            _ => ("pdf", "end"),
        };
        self.lectures.export(ending, json!({"form": "handout", "solutions": solutions}))
    }
}

impl Lectures {
    /// Each export is a `request` of `pillars rendition`.
    fn export(&self, ending: &str, request: Value) -> Result<ExitCode> {
        let mut exports = BTreeMap::new();
        let mut order = vec![];
        for (file, published) in self.chosen(&request)? {
            let folder = self.output_dir.as_deref().or(file.parent()).unwrap_or(Path::new(""));
            let target = folder.join(file.with_extension(ending).file_name().unwrap_or_default());
            if let Some(other) = exports.insert(target.clone(), file.clone()) {
                bail!(
                    "{} and {} would both become {}: export them into different folders",
                    other.display(),
                    file.display(),
                    target.display()
                );
            }
            let mut request = request.clone();
            request["published"] = published;
            order.push(json!({"file": file.to_string_lossy(), "target": target.to_string_lossy(), "request": request}));
        }

        // A file such as `queue.py` in the lecturer's folder must not replace a module.
        let mut python = tools::for_publishing(tools::LECTURES)?;
        python
            .env("PYTHONSAFEPATH", "1")
            .args(["-m", "pillars_kernel.lectures"])
            .stdin(Stdio::piped());
        let mut child = python.spawn().context("cannot start Python")?;
        // If Python ends before it has read the list, its own message says why.
        let _ = child
            .stdin
            .take()
            .map(|mut stdin| stdin.write_all(Value::from(order).to_string().as_bytes()));
        Ok(if child.wait()?.success() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
    }

    /// The notebooks to export, each with the files from which it may take pictures and slides, unless it may take any.
    fn chosen(&self, request: &Value) -> Result<Vec<(PathBuf, Value)>> {
        let mut selection = Selection::of(&self.paths)?;
        selection.passed_over.iter().for_each(|sentence| told!("{sentence}"));
        let is_private = request["is_private"] == true;

        // A lecturer may export a draft for herself, by naming either the draft or a folder of drafts.
        for chosen in selection.notebooks.iter().filter(|it| !it.is_named && !is_private) {
            chosen
                .reason
                .into_iter()
                .for_each(|reason| told!("{} is left out: {reason}", chosen.given.display()));
        }
        selection.notebooks.retain(|it| it.is_named || is_private || it.reason.is_none());
        ensure!(
            !selection.notebooks.is_empty(),
            "every notebook is left out: to export one for yourself, name its file"
        );

        let is_her_own = is_private || request["solutions"] == "all";
        let is_sound = |chosen: &Chosen| -> Result<()> {
            let lecture = Lecture::open(&chosen.given)?;
            if !is_her_own {
                lecture.public()?;
            }
            Ok(())
        };
        storage::all_or_refusals(selection.notebooks.iter().map(is_sound))?;

        let courses = if is_private { vec![] } else { selection.courses()? };
        let published = |chosen: &Chosen| {
            let course = courses
                .iter()
                .find(|course| course.root() == chosen.root && chosen.reason.is_none())?;
            Some(Value::from_iter(course.sources().iter().filter_map(|file| file.to_str())))
        };
        Ok(selection
            .notebooks
            .iter()
            .map(|chosen| (chosen.given.clone(), published(chosen).unwrap_or_default()))
            .collect())
    }
}
