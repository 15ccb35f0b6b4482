//! The public version of a course, from which its book, its slides, its handouts and its archive are made.
//!
//! A file other than a notebook is public only if the public part of a notebook or of the README names it, directly or
//! through another public file.

mod file;
mod ignore;
mod place;
mod readme;
mod selection;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{fmt, fs};

use serde_json::json;

pub use self::ignore::folded;
use self::place::Places;
pub use self::readme::Readme;
pub use self::selection::{Chosen, Selection, never_accepted, public_file};
use crate::deck::{self, DeckFile};
use crate::document::DECK;
use crate::files::{
    ending_of, entries_of, folder_of, joined, name_of, readable, real, stem_of, unreadable,
};
use crate::{Lecture, Public, Refusal, Result, edits, pair, references, rust, text};

pub const NOTEBOOKS: &str = "notebooks";
/// `pillars new` writes this file into the root of a course.
pub const REQUIREMENTS: &str = "pillars-requirements.txt";
/// The file that marks a course's archive.
pub const MANIFEST: &str = "pillars-course.json";

const PICTURES: [&str; 12] =
    ["apng", "avif", "bmp", "gif", "heic", "ico", "jpeg", "jpg", "png", "svg", "tiff", "webp"];
const MOST_LISTED: usize = 10;

/// Why a file is withheld.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reason {
    OnPurpose,
    Solutions,
    Outside,
    Leftover,
    Private,
    Source,
    NeverAccepted,
    Unnamed,
    OwnCode,
    BadName,
    BadDeck,
}

/// Each sentence follows the name of one file, or a list of files.
impl fmt::Display for Reason {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Self::OnPurpose => "drafts, hidden files and the files in .pillarsignore are withheld, and a text is withheld together with its notebook",
            Self::Solutions => "solutions and grades are withheld; to publish a version for students, put it into another folder",
            Self::Outside => "a symbolic link must lead to a file of the course; copy its target into the course",
            Self::Leftover => "a notebook with `.ran` in its name is left over from a run; delete it or rename it",
            Self::Private => "private notes and cells cannot be removed from such a file; publish a copy without them",
            Self::Source => "the text of a lecture has its answers; link to its notebook instead",
            Self::NeverAccepted => "a lecture's text is published only after `pillars accept` has been run on it by its name",
            Self::Unnamed => "a file is published only if a public cell links to it or reads it",
            Self::OwnCode => "code outside `shared` may be a solution; to publish it, move it into `shared` or link to it",
            Self::BadName => "an archive cannot have a file with such a name; rename it",
            Self::BadDeck => "a deck with a mistake is withheld; `pillars check` names the mistake",
        })
    }
}

pub struct PublicCourse {
    places: Places,
    /// Links and strings name files only in this folder.
    folder: PathBuf,
    /// The public content, by the absolute path of the original.
    pub files: BTreeMap<PathBuf, Vec<u8>>,
    pub lectures: Vec<Public>,
    /// Why other files are withheld.
    pub reasons: BTreeMap<PathBuf, Reason>,
    decks: BTreeSet<PathBuf>,
    followed: BTreeSet<(PathBuf, PathBuf)>,
}

impl PublicCourse {
    /// The course with all the notebooks in its folder `notebooks`. `root` is a real folder.
    pub fn whole(root: &Path) -> Result<Self> {
        let mut files = Places::new(root.to_owned()).files_below(&root.join(NOTEBOOKS))?;
        files.retain(|file| file.extension().is_some_and(|ending| ending == "ipynb"));
        Self::of(root, &files)
    }

    /// The paths of the notebooks begin with `root`, which is a real folder.
    ///
    /// # Errors
    /// All that keeps any of the notebooks from being published, unless it is withheld anyway.
    pub fn of(root: &Path, notebooks: &[PathBuf]) -> Result<Self> {
        let folder = Some(root.join(NOTEBOOKS))
            .filter(|it| notebooks.iter().all(|file| file.starts_with(it)))
            .unwrap_or(root.to_owned());
        let (files, lectures, reasons, decks, followed) = Default::default();
        let mut course = Self {
            places: Places::new(root.to_owned()),
            folder,
            files,
            lectures,
            reasons,
            decks,
            followed,
        };

        let mut refusals = vec![];
        for file in notebooks {
            if course.is_allowed(file)? {
                refusals.extend(course.add_notebook(file).err().map(|refusal| refusal.0));
            }
        }
        if !refusals.is_empty() {
            return Err(Refusal(refusals.join("\n")));
        }

        // The start page takes the weeks of the course from the README beside the notebooks.
        let folder = course.folder.clone();
        if name_of(&folder) == NOTEBOOKS && !course.lectures.is_empty() {
            for file in entries_of(&folder)?.iter().filter(|file| is_description(file)) {
                course.add_file(file, &folder)?;
            }
        }
        if root.join(REQUIREMENTS).is_file() {
            course.follow_prose(&Readme::read(root)?.text, root, root)?;
        }
        Ok(course)
    }

    pub fn root(&self) -> &Path {
        &self.places.root
    }

    pub fn warnings(&self) -> Vec<String> {
        let of_lecture = |it: &Public| {
            Vec::from_iter(
                it.warnings
                    .iter()
                    .map(|warning| format!("{}: WARNING: {warning}", it.path.display())),
            )
        };
        self.lectures.iter().flat_map(of_lecture).collect()
    }

    /// What the lecturer withholds on purpose is not named, because the log of a workflow may be public.
    pub fn remarks(&self) -> Result<Vec<String>> {
        let published = BTreeSet::from_iter(self.files.keys().map(|file| real(file)));
        let mut names = BTreeMap::<Reason, Vec<String>>::new();
        for path in self
            .places
            .files_below(&self.folder)?
            .into_iter()
            .filter(|path| !published.contains(&real(path)))
        {
            let is_lecture = || {
                ending_of(&path) == "ipynb"
                    || pair::notebook_of(&path).map_or(true, |notebook| notebook != path)
            };
            let reason = match self.reasons.get(&path).copied().or(self.reason_for_path(&path)?) {
                Some(Reason::OnPurpose) => continue,
                Some(reason) => reason,
                None if is_lecture() => continue,
                None if text::is_lecture(&path) && !path.with_extension("ipynb").exists() => {
                    Reason::NeverAccepted
                }
                None => Reason::Unnamed,
            };
            let name = self.name_of(&path);
            names.entry(reason).or_default().push(if reason == Reason::BadName {
                format!("{name:?}")
            } else {
                name
            });
        }

        let listed = |names: &[String]| match names.len().saturating_sub(MOST_LISTED) {
            0 => names.join(", "),
            more => format!("{} and {more} more", names[..MOST_LISTED].join(", ")),
        };
        Ok(names
            .iter()
            .map(|(reason, names)| format!("not published: {}: {reason}", listed(names)))
            .collect())
    }

    /// The real paths of the files from which an exporter may take pictures and slides.
    pub fn sources(&self) -> BTreeSet<PathBuf> {
        self.files.keys().chain(&self.decks).map(|file| real(file)).collect()
    }

    fn add_notebook(&mut self, file: &Path) -> Result<()> {
        let Some(mut public) = self.public_lecture(file)? else { return Ok(()) };
        let folder = folder_of(file);
        self.add_deck(&mut public)?;

        if !public.records.is_empty() && self.reason_for_path(&edits::file_of(file))?.is_none() {
            let saved = json!({"version": 1, "code": edits::hash_of_code(&public.cells), "edits": public.records});
            self.files.insert(edits::file_of(file), format!("{saved:#}\n").into_bytes());
        } else {
            public.records.clear();
        }
        let cells = public.cells_for_students();
        self.files.insert(file.to_owned(), public.notebook(&cells).bytes());

        for cell in &cells {
            if cell.is_code() {
                self.follow_code(&cell.source, folder)?;
            }
            let shown = cell.outputs.iter().map(|output| &output["data"]["text/markdown"]);
            let texts = shown
                .chain(cell.stated("slides").iter().map(|slide| &slide["text"]))
                .filter_map(|text| text.as_str());
            for text in texts.chain((!cell.is_code()).then_some(cell.source.as_str())) {
                self.follow_prose(text, folder, &self.folder.clone())?;
            }
        }
        self.lectures.push(public);
        Ok(())
    }

    fn public_lecture(&mut self, file: &Path) -> Result<Option<Public>> {
        let notebook = crate::document::Document::open_for_any_kernel(file)?;
        let lecture = Lecture::of(&notebook);
        if lecture.has_solutions() {
            self.reasons.insert(file.to_owned(), Reason::Solutions);
            return Ok(None);
        }
        pair::require_agreement(&notebook)?;
        lecture.public().map(Some)
    }

    fn add_deck(&mut self, public: &mut Public) -> Result<()> {
        let Some(file) = public.deck.path().map(Path::to_owned) else { return Ok(()) };
        // A chapter without a deck of its own uses the one that came with Pillars, which students have too.
        if !file.starts_with(folder_of(&public.path)) {
            self.decks.insert(file);
            return Ok(());
        }

        // A copy of a notebook may name the deck of its original, which then decides what is public.
        let original = public.path.with_file_name(format!("{}.ipynb", stem_of(&file)));
        let is_copy = original.exists() && original != public.path;
        let of_original = if is_copy && self.is_allowed(&original)? {
            self.public_lecture(&original)?
        } else {
            None
        };
        let owner = if is_copy { of_original.as_ref() } else { Some(&*public) };

        let is_allowed = self.is_allowed(&file)?;
        match owner.filter(|_| is_allowed).map(|owner| deck::public_text(owner, &file)) {
            Some(Ok(text)) => {
                self.follow_prose(&text, folder_of(&public.path), &self.folder.clone())?;
                self.decks.insert(file.clone());
                self.files.insert(file, text.into_bytes());
                return Ok(());
            }
            Some(Err(_)) => {
                self.decks.insert(file.clone());
                self.reasons.insert(file, Reason::BadDeck);
            }
            None => public.deck = DeckFile::None,
        }
        // Otherwise `pillars check` would miss the deck in the students' copy.
        public.metadata.as_object_mut().map(|fields| fields.remove(DECK));
        Ok(())
    }

    /// Adds the files that the text links to `within` a folder, and its pictures wherever they are.
    fn follow_prose(&mut self, markdown: &str, folder: &Path, within: &Path) -> Result<()> {
        for file in references::linked(markdown).iter().map(|path| joined(folder, path)) {
            if file.starts_with(within) || PICTURES.contains(&ending_of(&file).as_str()) {
                self.add_file(&file, folder)?;
            }
        }
        references::quoted_data(markdown)
            .into_iter()
            .try_for_each(|path| self.add_data(path, folder))
    }

    /// `folder` is that of the notebook, in which its code runs.
    fn follow_code(&mut self, code: &str, folder: &Path) -> Result<()> {
        references::loaded(code)
            .into_iter()
            .try_for_each(|path| self.add_code(&joined(folder, path), folder))?;
        rust::strings(code).into_iter().try_for_each(|path| self.add_data(path, folder))
    }

    fn add_code(&mut self, file: &Path, folder: &Path) -> Result<()> {
        let Some(name) =
            file.strip_prefix(&self.folder).ok().filter(|_| ending_of(file) != "ipynb")
        else {
            return Ok(());
        };
        if folder_of(name).iter().any(|it| it == "shared") {
            self.add_file(file, folder)?;
        } else if self.is_allowed(file)? {
            self.reasons.entry(file.to_owned()).or_insert(Reason::OwnCode);
        }
        Ok(())
    }

    /// Adds what a string names: a file, the files that fit a template, or a subfolder of `data`.
    fn add_data(&mut self, path: &str, folder: &Path) -> Result<()> {
        let wanted = joined(folder, path);
        if !wanted.starts_with(&self.folder) {
            return Ok(());
        }
        let mut named = references::named_by(path, folder);

        let in_course =
            wanted.ancestors().take_while(|it| folder_of(it) != self.folder && **it != self.folder);
        if let Some(data_set) = in_course
            .into_iter()
            .find(|it| name_of(folder_of(it)) == "data")
            .filter(|it| it.is_dir())
        {
            // What describes a data set or came with Pillars is published with any file of the set.
            let is_ours = |file: &Path| {
                deck::chapters().is_some_and(|it| it.join(self.name_of(file)).is_file())
            };
            let in_set = self.places.files_below(data_set)?.into_iter();
            named.extend(
                in_set.filter(|file| {
                    file.starts_with(&wanted) || is_description(file) || is_ours(file)
                }),
            );
        }
        named.iter().try_for_each(|file| {
            if ending_of(file) == "rs" {
                self.add_code(file, folder)
            } else {
                self.add_file(file, folder)
            }
        })
    }

    /// Adds a file that a notebook in `folder` needs, and then the files that this one needs.
    fn add_file(&mut self, file: &Path, folder: &Path) -> Result<()> {
        // Only `add_notebook` can remove the private parts of a notebook, of its deck and of its saved edits.
        if !self.is_allowed(file)?
            || !self.followed.insert((file.to_owned(), folder.to_owned()))
            || ending_of(file) == "ipynb"
        {
            return Ok(());
        }
        if matches!(
            (name_of(folder_of(&real(file))), ending_of(&real(file)).as_str()),
            ("slides", "md") | ("broken", "json")
        ) {
            self.reasons.entry(file.to_owned()).or_insert(Reason::Private);
            return Ok(());
        }

        let content = match file::public_content(
            file,
            fs::read(file).map_err(|error| unreadable(file, &error))?,
        ) {
            Ok(content) => self.files.entry(file.to_owned()).or_insert(content),
            Err(reason) => {
                self.reasons.insert(file.to_owned(), reason);
                return Ok(());
            }
        };
        if file::is_rust(file) {
            let code = readable(content);
            self.follow_code(&code, folder)?;
            let named = references::loaded(&code)
                .into_iter()
                .chain(rust::strings(&code))
                .map(str::to_owned);
            for path in references::modules(&code, stem_of(file)).into_iter().chain(named) {
                self.add_code(&joined(folder_of(file), path), folder)?;
            }
        } else if file::is_prose(file) && file.starts_with(&self.folder) {
            let text = readable(content);
            self.follow_prose(&text, folder_of(file), &self.folder.clone())?;
        }
        Ok(())
    }

    /// Whether the file exists, and its path allows it to be published. If not, the reason is kept.
    fn is_allowed(&mut self, file: &Path) -> Result<bool> {
        if !file.is_file() && !file.is_symlink() {
            return Ok(false);
        }
        let reason = self.reason_for_path(file)?;
        self.reasons.extend(reason.map(|reason| (file.to_owned(), reason)));
        Ok(reason.is_none() && file.is_file())
    }

    fn reason_for_path(&self, path: &Path) -> Result<Option<Reason>> {
        let is_valid = path.to_str().is_some()
            && why_invalid(&self.name_of(path)).is_none()
            && folded(name_of(path)) != MANIFEST;
        Ok(self.places.why_withheld(path)?.or((!is_valid).then_some(Reason::BadName)))
    }

    /// The path of a file in the students' copy.
    fn name_of(&self, path: &Path) -> String {
        path.strip_prefix(&self.folder)
            .map_or(name_of(path).into(), |name| name.to_string_lossy().into_owned())
    }
}

fn is_description(file: &Path) -> bool {
    name_of(file) == "README.md"
        || regex!("(?i)^(licen[cs]e|copying|notice)").is_match(name_of(file))
}

/// What is wrong with a path in an archive, if it could lead out of the copy, or change how git, Jupyter or Pillars treat it.
pub fn why_invalid(path: &str) -> Option<&'static str> {
    // Common file systems allow 255 bytes, and a file is first written under a longer, temporary name.
    const LONGEST_NAME: usize = 200;
    const LONGEST_PATH: usize = 500;
    let names = Vec::from_iter(path.split('/'));
    let has_drive = matches!(path.as_bytes(), [letter, b':', ..] if letter.is_ascii_alphabetic());

    Some(if path.starts_with('/') || has_drive {
        "is absolute"
    } else if path.contains('\\') {
        "has a backslash"
    } else if names.contains(&"..") {
        "leads out of its folder with `..`"
    } else if names.iter().any(|name| name.starts_with('.')) {
        "is hidden"
    } else if names.iter().any(|name| is_configuration(name)) {
        "would configure Jupyter"
    } else if names.contains(&"") || path.contains(char::is_control) {
        "is not a valid name for a file"
    } else if path.len() > LONGEST_PATH || names.iter().any(|name| name.len() > LONGEST_NAME) {
        "is too long"
    } else {
        return None;
    })
}

/// Jupyter's programs may load such a file, for example `jupyter_server_config.py`, from the folder in which they start.
fn is_configuration(name: &str) -> bool {
    let name = name.to_lowercase();
    ["jupyter", "ipython", "nbgrader"].iter().any(|program| name.starts_with(program))
        && ["_config.py", "_config.json", "_config.d"].iter().any(|ending| name.ends_with(ending))
}
