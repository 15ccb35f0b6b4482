//! The files that a source offers to a copy.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use pillars_lecture::document::{Document, WITH_IDS};
use pillars_lecture::pair;
use serde_json::{Value, json};
use walkdir::WalkDir;

use super::bases::{STAMP, Stored};
use super::cell::{give_ids, short_hash};
use super::cells::Purpose;
use super::decks::{Deck, is_deck};
use super::fingerprint::Version;
use super::notebook::{self, is_notebook};
use super::record::{Entry, Source};
use crate::course_archive::{Course, Edition};
use crate::files::unreadable_folder;
use crate::notebook::spoilers::{self, Spoilers};

/// The assignments contain their solutions, so lecturers copy them themselves. The configuration for lectures works only in
/// its place. A notebook brings its own files from `slides` and `broken`.
const LEFT_OUT: [&str; 4] = ["exercises", "slides", "broken", "lectures"];

/// What a copy of a notebook contains.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// The notebook as it is, for a lecturer's repository.
    Original,
    /// Without execution counts, which would say that its cells have run.
    WithResults,
    /// Without outputs either, and with the answers to predictions out of sight.
    WithoutResults,
}

pub struct Offer {
    pub source: Source,
    pub form: Form,
    pub purpose: Purpose,
    pub edition: Edition,
    /// By their paths in the copy.
    pub files: BTreeMap<String, Offered>,
}

pub struct Offered {
    /// Its name in the source.
    pub name: String,
    pub bytes: Vec<u8>,
    /// The hash of these bytes.
    pub origin: String,
    fresh: OnceCell<Fresh>,
}

/// An offered file as a fresh copy has it.
pub struct Fresh {
    pub bytes: Vec<u8>,
    pub notebook: Option<Document>,
    pub version: Version,
    /// What the copy keeps of a notebook or a deck.
    pub base: Option<Stored>,
    /// The files that the notebook includes, by their paths from its folder.
    pub spoilers: Spoilers,
}

impl Offer {
    /// Our chapters, without the solved steps for which `is_withheld` says so.
    pub fn chapters(
        originals: &Path,
        form: Form,
        is_withheld: impl Fn(&str) -> bool,
    ) -> Result<Self> {
        let mut names = file_names(originals, "", &LEFT_OUT)?;
        // Students work in the notebook of a lecture, and need no text beside it.
        let is_text = |name: &str| {
            pair::notebook_of(&originals.join(name)).is_ok_and(|it| it != originals.join(name))
        };
        names.retain(|name| !is_withheld(name) && !is_text(name));
        if form != Form::WithoutResults {
            let notebooks = names.iter().filter(|name| is_notebook(name));
            names.extend(notebooks.flat_map(|name| deck_of(originals, name)).collect::<Vec<_>>());
        }
        let files =
            names.into_iter().map(|name| Ok((name.clone(), Offered::read(originals, &name)?)));
        let files = files.collect::<Result<_>>()?;
        Ok(Self {
            source: Source::Pillars,
            form,
            purpose: Purpose::Student,
            edition: Edition::default(),
            files,
        })
    }

    /// What a lecturer hands out. Her notebooks are made ready for students already.
    pub fn course(Course { files, edition }: Course) -> Self {
        let files = files
            .into_iter()
            .map(|(name, bytes)| (name.clone(), Offered::new(&name, bytes)))
            .collect();
        Self {
            source: Source::Course,
            form: Form::Original,
            purpose: Purpose::Student,
            edition,
            files,
        }
    }
}

impl Offered {
    pub fn new(name: &str, bytes: impl Into<Vec<u8>>) -> Self {
        let bytes = bytes.into();
        Self { name: name.to_owned(), origin: origin(&bytes), bytes, fresh: OnceCell::new() }
    }

    pub fn read(originals: &Path, name: &str) -> Result<Self> {
        let path = originals.join(name);
        Ok(Self::new(
            name,
            fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?,
        ))
    }

    /// The file's entry in the record, once the copy has this version of it.
    pub fn entry(&self, fresh: &Fresh, before: Option<&Entry>) -> Entry {
        let entry = Entry { origin: self.origin.clone(), ..Entry::named(&self.name) };
        let Some(base) = &fresh.base else {
            return Entry { prints: fresh.version.clone(), ..entry };
        };
        let earlier =
            before.filter(|_| fresh.notebook.is_some()).into_iter().flat_map(|it| &it.bases);
        Entry {
            bases: earlier.filter(|it| **it != base.name).chain([&base.name]).cloned().collect(),
            ..entry
        }
    }

    /// The form must be the same in each call.
    pub fn fresh(&self, form: Form) -> Result<&Fresh> {
        if let Some(fresh) = self.fresh.get() {
            return Ok(fresh);
        }
        let fresh = match is_notebook(&self.name).then(|| notebook::parse(&self.name, &self.bytes))
        {
            Some(Ok(notebook)) => fresh_notebook(notebook, form)?,
            // Results cannot be taken out of a notebook that cannot be read.
            Some(Err(error)) if form == Form::WithoutResults => return Err(error),
            _ => {
                let (bytes, version) =
                    (self.bytes.clone(), version_of_file(&self.name, &self.bytes));
                let base = (!version.cells().is_empty()).then(|| Stored::of(&version));
                Fresh { bytes, notebook: None, version, base, spoilers: Spoilers::new() }
            }
        };
        Ok(self.fresh.get_or_init(|| fresh))
    }
}

fn fresh_notebook(mut notebook: Document, form: Form) -> Result<Fresh> {
    let mut spoilers = Spoilers::new();
    if form == Form::WithoutResults {
        spoilers = spoilers::conceal(notebook.cells_mut());
        spoilers::name_helpers(notebook.cells_mut());
    }
    if form != Form::Original {
        as_not_run(&mut notebook, form);
    }
    give_ids(notebook.cells_mut());

    // A lecturer's notebook may have the stamp of her own copy, and a copy has no text.
    [STAMP, pair::RECORD].into_iter().for_each(|name| notebook.forget(name));
    let root = notebook.root_mut();
    root["nbformat_minor"] = json!(root["nbformat_minor"].as_i64().max(Some(WITH_IDS)));
    let version = notebook::version(&notebook);
    let base = Stored::of(&version);
    notebook.root_mut()["metadata"][STAMP] = json!(base.name);
    Ok(Fresh {
        bytes: notebook.bytes(),
        notebook: Some(notebook),
        version,
        base: Some(base),
        spoilers,
    })
}

pub fn origin(bytes: &[u8]) -> String {
    short_hash(bytes, 32)
}

/// The version of a file. One that cannot be divided into cells or slides has only a hash.
pub fn version_of_file(name: &str, bytes: &[u8]) -> Version {
    let deck = || Some(Deck::parse(bytes).filter(|_| is_deck(name))?.version());
    let cells = if is_notebook(name) {
        notebook::parse(name, bytes).ok().map(|it| notebook::version(&it))
    } else {
        deck()
    };
    cells.unwrap_or_else(|| Version::of_file(bytes))
}

/// The path of a file that lies beside another one, or below its folder.
pub fn beside(path: &str, name: &str) -> String {
    format!("{}{name}", &path[..path.rfind('/').map_or(0, |at| at + 1)])
}

/// Where a notebook's slides would be, and the runs with a deleted line that they may show.
pub fn deck_paths(notebook: &str) -> [String; 2] {
    let stem = notebook.rsplit('/').next().unwrap_or(notebook).trim_end_matches(".ipynb");
    [format!("slides/{stem}.md"), format!("broken/{stem}.json")].map(|name| beside(notebook, &name))
}

/// Those of a notebook's [`deck_paths`] that a copy gets.
pub fn deck_of(originals: &Path, notebook: &str) -> Vec<String> {
    deck_paths(notebook).into_iter().take_while(|name| originals.join(name).is_file()).collect()
}

/// The files below a subfolder, by their paths from `root`. Hidden files are the user's or Jupyter's.
pub fn file_names(root: &Path, below: &str, left_out: &[&str]) -> Result<Vec<String>> {
    let is_offered = |path: &Path| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        !name.starts_with('.') && name != "__pycache__" && !left_out.contains(&&*name)
    };
    let mut names = vec![];
    let walk = WalkDir::new(root.join(below)).min_depth(1).follow_links(true);
    for entry in walk.into_iter().filter_entry(|entry| is_offered(entry.path())) {
        match entry {
            Ok(entry) if entry.file_type().is_dir() => {}
            Ok(file) => names.push(file.path().strip_prefix(root)?.to_string_lossy().into_owned()),
            // An editor's lock may be a hidden link that leads nowhere.
            Err(error) if error.depth() > 0 && !error.path().is_none_or(is_offered) => {}
            Err(error) => return Err(unreadable_folder(error)),
        }
    }
    names.sort();
    Ok(names)
}

fn as_not_run(notebook: &mut Document, form: Form) {
    for cell in notebook.cells_mut().iter_mut().filter(|cell| cell["cell_type"] == "code") {
        cell["execution_count"] = Value::Null;
        if form == Form::WithoutResults {
            cell["outputs"] = json!([]);
        }
        let outputs = cell["outputs"].as_array_mut().into_iter().flatten();
        outputs
            .filter_map(|output| output.get_mut("execution_count"))
            .for_each(|count| *count = Value::Null);
    }
}
