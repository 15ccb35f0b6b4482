//! Which files are not published because of where they are.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::ignore::{self, Pattern, folded};
use super::{NOTEBOOKS, REQUIREMENTS, Reason};
use crate::files::{entries_of, name_of, real};
use crate::{Result, pair, text};

const SOLUTION_FOLDERS: [&str; 4] = ["exercises", "solution", "solutions", "solved"];
const HOMEWORK_FILES: [&str; 2] = ["nbgrader_config.py", "gradebook.db"];
const BACKUPS: &str = ".pillars-updates";
/// Operating systems and compilers leave these behind.
const LITTER: [&str; 4] = ["__MACOSX", "__pycache__", "Thumbs.db", "desktop.ini"];

/// The folder of the course that contains an absolute path.
pub fn course_root(path: &Path) -> Option<&Path> {
    let folders = || path.ancestors().skip(usize::from(!path.is_dir()));
    // The outermost course counts, because a backup or a draft may be a copy of a whole course.
    let made = folders().filter(|folder| folder.join(REQUIREMENTS).is_file()).last();
    made.or_else(|| folders().find(|folder| name_of(folder) == NOTEBOOKS)?.parent())
        .or_else(|| folders().find(|folder| folder.join(ignore::FILE).is_file()))
}

/// The folders of one course.
pub struct Places {
    /// A real folder.
    pub root: PathBuf,
    /// The patterns of each folder that has been asked for them.
    patterns: RefCell<BTreeMap<PathBuf, Vec<Pattern>>>,
}

impl Places {
    pub fn new(root: PathBuf) -> Self {
        Self { root, patterns: RefCell::default() }
    }

    /// Why a file or a folder is withheld, or is a link to one that is. Withholding a text withholds its notebook.
    ///
    /// # Errors
    /// A `.pillarsignore` cannot be understood.
    pub fn why_withheld(&self, path: &Path) -> Result<Option<Reason>> {
        let mut reason = self.reason_for_link(path)?;
        if reason.is_none() && path.extension().is_some_and(|ending| ending == "ipynb") {
            for text in [path.to_owned(), real(path)]
                .iter()
                .flat_map(|notebook| pair::texts_beside(notebook))
            {
                let is_its_text = || {
                    text::is_lecture(&text) || pair::notebook_of(&text).is_ok_and(|it| it != text)
                };
                reason = reason.or(self
                    .reason_for_place(&text)?
                    .or(self.reason_for_place(&real(&text))?)
                    .filter(|_| is_its_text()));
            }
            // `pillars accept` and `pillars run` save a notebook under such a name if it was changed while it ran.
            reason = reason.or(regex!(r"\.ran(-\d+)?\.ipynb$")
                .is_match(name_of(path))
                .then_some(Reason::Leftover));
        }
        Ok(reason)
    }

    fn reason_for_link(&self, path: &Path) -> Result<Option<Reason>> {
        if let Some(reason) = self.reason_for_place(path)? {
            return Ok(Some(reason));
        }
        let real = real(path);
        let leaves_course = path.starts_with(&self.root)
            && !real.starts_with(&self.root)
            && course_root(path).is_some();
        match leaves_course || path.is_symlink() && !path.exists() {
            true => Ok(Some(Reason::Outside)),
            false if real == path => Ok(None),
            false => self.reason_for_place(&real),
        }
    }

    fn reason_for_place(&self, path: &Path) -> Result<Option<Reason>> {
        // Only the names on the way from the root count, because a whole course may lie in a folder named `drafts`.
        let top =
            self.root.ancestors().find(|folder| path.starts_with(folder)).unwrap_or(Path::new(""));
        let mut on_the_way = Vec::from_iter(path.ancestors().take_while(|it| *it != top));
        on_the_way.reverse();
        let names = Vec::from_iter(
            on_the_way
                .iter()
                .map(|it| folded(&it.file_name().unwrap_or_default().to_string_lossy())),
        );
        let is_folder = path.is_dir();
        let folders = &names[..names.len().saturating_sub(usize::from(!is_folder))];

        let is_hidden = names.iter().any(|name| name.starts_with('.'))
            || path.iter().any(|name| name == BACKUPS);
        if is_hidden || folders.iter().any(|name| name == "drafts") {
            return Ok(Some(Reason::OnPurpose));
        }
        // As in git, a subfolder may have a list of its own.
        for (depth, folder) in on_the_way.iter().filter_map(|it| it.parent()).enumerate() {
            let mut known = self.patterns.borrow_mut();
            if !known.contains_key(folder) {
                known.insert(folder.to_owned(), Pattern::all_in(&folder.join(ignore::FILE))?);
            }
            if known[folder].iter().any(|pattern| pattern.matches(&names[depth..], is_folder)) {
                return Ok(Some(Reason::OnPurpose));
            }
        }

        let has_solutions = |(name, folder): (&String, &Path)| {
            SOLUTION_FOLDERS.contains(&name.as_str())
                || HOMEWORK_FILES.iter().any(|file| folder.join(file).exists())
        };
        Ok(folders.iter().zip(on_the_way).any(has_solutions).then_some(Reason::Solutions))
    }

    /// The files below a folder, and in place of its content each folder that is withheld.
    pub fn files_below(&self, folder: &Path) -> Result<Vec<PathBuf>> {
        let mut files = vec![];
        self.walk(folder, &mut vec![self.root.clone()], &mut files)?;
        Ok(files)
    }

    /// A link may lead back to one of the `ancestors`.
    fn walk(
        &self,
        folder: &Path,
        ancestors: &mut Vec<PathBuf>,
        files: &mut Vec<PathBuf>,
    ) -> Result<()> {
        ancestors.push(real(folder));
        for path in entries_of(folder)? {
            if LITTER.contains(&name_of(&path)) || path.is_dir() && ancestors.contains(&real(&path))
            {
                continue;
            }
            match path.is_dir() && self.why_withheld(&path)?.is_none() {
                true => self.walk(&path, ancestors, files)?,
                false => files.push(path),
            }
        }
        ancestors.pop();
        Ok(())
    }
}
