//! The lectures that a command is given, and the courses to which they belong.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::place::{Places, course_root};
use super::{PublicCourse, Reason};
use crate::cell::Cell;
use crate::document::Document;
use crate::files::{absolute, entries_of, folder_of, name_of, real};
use crate::private::solutions;
use crate::{Result, pair, text};

/// A notebook that was named, or that is in a folder that was.
#[derive(Debug)]
pub struct Chosen {
    pub given: PathBuf,
    /// Its absolute path, which begins with the real folder of its course.
    pub path: PathBuf,
    pub root: PathBuf,
    /// Why it is not published.
    pub reason: Option<Reason>,
    /// Whether it was asked for by its own name, or by that of a folder that is withheld itself.
    pub is_named: bool,
}

#[derive(Debug, Default)]
pub struct Selection {
    pub notebooks: Vec<Chosen>,
    /// A sentence for each lecture in or below a named folder that is not among the notebooks.
    pub passed_over: Vec<String>,
}

impl Selection {
    /// A text stands for its notebook. The notebooks that are in no course count as one, in the folder that contains them all.
    pub fn of(paths: &[PathBuf]) -> Result<Self> {
        let (mut selection, mut files) = (Self::default(), Vec::<(PathBuf, bool)>::new());
        for path in paths {
            let found = if path.is_dir() {
                selection.notebooks_in(path)?
            } else {
                vec![named_notebook(path)?]
            };
            let new = Vec::from_iter(
                found.into_iter().filter(|file| files.iter().all(|(known, _)| known != file)),
            );
            files.extend(new.into_iter().map(|file| (file, !path.is_dir())));
        }

        let absolutes = Vec::from_iter(files.iter().map(|(file, _)| absolute(file)));
        let loose = Vec::from_iter(
            absolutes.iter().filter(|path| course_root(path).is_none()).map(|path| folder_of(path)),
        );
        let common = loose.first().and_then(|first| {
            first.ancestors().find(|folder| loose.iter().all(|it| it.starts_with(folder)))
        });

        let mut courses = BTreeMap::new();
        for ((given, is_named), path) in files.into_iter().zip(&absolutes) {
            let folder = course_root(path).or(common).unwrap_or(folder_of(path));
            let root = real(folder);
            let path = root.join(path.strip_prefix(folder).unwrap_or(path));
            let places = courses.entry(root.clone()).or_insert_with(|| Places::new(root.clone()));
            let is_named = is_named || places.why_withheld(folder_of(&path))?.is_some();
            selection.notebooks.push(Chosen {
                reason: reason_for_notebook(&path, places)?,
                given,
                path,
                root,
                is_named,
            });
        }
        Ok(selection)
    }

    fn notebooks_in(&mut self, folder: &Path) -> Result<Vec<PathBuf>> {
        let is_notebook = |path: &PathBuf| {
            path.extension().is_some_and(|it| it == "ipynb") && !name_of(path).starts_with('.')
        };
        let notebooks = Vec::from_iter(entries_of(folder)?.into_iter().filter(is_notebook));
        self.passed_over.extend(
            never_accepted(folder)?
                .into_iter()
                .map(|text| format!("{} is left out: {}", text.display(), Reason::NeverAccepted)),
        );

        let (places, inside) = places_around(folder);
        for subfolder in entries_of(&inside)?.into_iter().filter(|path| path.is_dir()) {
            if places.why_withheld(&subfolder)?.is_none()
                && places.files_below(&subfolder)?.iter().any(is_notebook)
            {
                let name = folder.join(name_of(&subfolder));
                self.passed_over.push(format!(
                    "{} is left out: to publish the lectures of a subfolder, name it too",
                    name.display()
                ));
            }
        }
        if notebooks.is_empty() {
            let others =
                String::from_iter(self.passed_over.iter().map(|sentence| format!("\n{sentence}")));
            refuse!(
                "{} has no notebooks: name the folder that they are in{others}",
                folder.display()
            );
        }
        Ok(notebooks)
    }

    /// The public version of each course, with only the chosen notebooks in it.
    pub fn courses(&self) -> Result<Vec<PublicCourse>> {
        let mut members = BTreeMap::<&Path, Vec<PathBuf>>::new();
        self.notebooks
            .iter()
            .for_each(|chosen| members.entry(&chosen.root).or_default().push(chosen.path.clone()));
        members.into_iter().map(|(root, notebooks)| PublicCourse::of(root, &notebooks)).collect()
    }
}

fn named_notebook(path: &Path) -> Result<PathBuf> {
    let (name, notebook) = (path.display(), pair::notebook_of(path)?);
    if !path.exists() {
        refuse!("{name} does not exist: name a notebook, a text or a folder");
    } else if text::is_text(&notebook) {
        refuse!("{name} has no outputs yet: run `pillars accept {name}`");
    }
    Ok(notebook)
}

/// The course around a folder, and the folder's path in it.
fn places_around(folder: &Path) -> (Places, PathBuf) {
    let folder = absolute(folder);
    let root = course_root(&folder).unwrap_or(&folder);
    let inside = real(root).join(folder.strip_prefix(root).unwrap_or(&folder));
    (Places::new(real(root)), inside.components().collect())
}

/// A notebook that cannot be read is an error. If it were left out, students would be told that it is obsolete.
pub(super) fn reason_for_notebook(path: &Path, places: &Places) -> Result<Option<Reason>> {
    if let Some(reason) = places.why_withheld(path)? {
        return Ok(Some(reason));
    }
    let notebook = Document::open_for_any_kernel(path)?;
    Ok(Cell::all(notebook.cells()).iter().any(solutions::are_in).then_some(Reason::Solutions))
}

/// The texts below a folder that are written as lectures and are not withheld, but have no notebook.
pub fn never_accepted(folder: &Path) -> Result<Vec<PathBuf>> {
    let (places, inside) = places_around(folder);
    let mut texts = vec![];
    for file in places.files_below(&inside)? {
        // The files that notebooks load may be divided into cells too.
        let is_shared =
            file.strip_prefix(&places.root).is_ok_and(|it| it.iter().any(|name| name == "shared"));
        let notebook = file.with_extension("ipynb");
        if !is_shared
            && !notebook.exists()
            && text::is_lecture(&file)
            && places.why_withheld(&file)?.or(places.why_withheld(&notebook)?).is_none()
        {
            texts.extend(file.strip_prefix(&inside).map(|name| folder.join(name)));
        }
    }
    Ok(texts)
}

/// A file as it may be published, if it may.
pub fn public_file(file: &Path, root: &Path) -> Option<Vec<u8>> {
    let content = std::fs::read(file)
        .ok()
        .filter(|_| Places::new(real(root)).why_withheld(&real(file)) == Ok(None));
    super::file::public_content(file, content?).ok()
}
