//! What Pillars offers to a lecturer's repository: the chapters that she has chosen, and the files of `pillars new`.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Result;

use super::cells::Purpose;
use super::fingerprint::Version;
use super::folder::Folder;
use super::history::SHIPPED;
use super::notebook::{self, is_notebook};
use super::offer::{Form, Offer, Offered, beside, deck_of, deck_paths, file_names};
use super::record::{Record, Source};
use crate::course_archive::Edition;
pub use crate::course_archive::ID;

pub const NOTEBOOKS: &str = "notebooks/";
pub const SCRIPT: &str = "publish.py";
pub const README: &str = "README.md";
const MANUAL: &str = "PUBLISHING.md";

macro_rules! template {
    ($path:expr, $name:literal) => {
        ($path, concat!("course/", $name), include_str!(concat!("../commands/course/", $name)))
    };
}

/// For each file that a new course starts with: its path, its name in the history, and its text.
pub const TEMPLATES: [(&str, &str, &str); 5] = [
    template!(README, "README.md"),
    template!(MANUAL, "PUBLISHING.md"),
    template!(SCRIPT, "publish.py"),
    template!(".github/workflows/publish.yml", "publish.yml"),
    template!(".github/workflows/nightly.yml", "nightly.yml"),
];

pub fn new_id() -> String {
    format!("{}\n", uuid::Uuid::new_v4())
}

pub fn is_course(folder: &Path) -> bool {
    let has = |name: &str| folder.join(name).is_file();
    folder.join(NOTEBOOKS).is_dir() && (has(SCRIPT) || has("pillars-requirements.txt"))
}

/// A file without what `pillars new` has put in front of the template: the README begins with the course's title.
pub fn without_title<'a>(name: &str, bytes: &'a [u8]) -> &'a [u8] {
    let title = bytes.split_inclusive(|&byte| byte == b'\n').take(2);
    if name == TEMPLATES[0].1 { &bytes[title.map(<[u8]>::len).sum()..] } else { bytes }
}

/// The names of the data that a notebook reads, and of the shared code that it loads.
pub fn companions(originals: &Path, notebook: &[u8]) -> Result<Vec<String>> {
    let text = String::from_utf8_lossy(notebook);
    let mut names = file_names(originals, "data/", &[])?;
    names.extend(file_names(originals, "shared/", &[])?);
    // A folder of data comes whole.
    names.retain(|name| text.contains(&name.split('/').take(2).collect::<Vec<_>>().join("/")));
    Ok(names)
}

pub fn offer(folder: &Folder, record: &Record, originals: &Path) -> Result<Offer> {
    // By their paths in the course, the names of the originals.
    let mut names: BTreeMap<String, String> = BTreeMap::new();
    for (path, name) in chapters(folder, record, originals) {
        let companions = companions(originals, &Offered::read(originals, &name)?.bytes)?;
        names.extend(companions.into_iter().map(|it| (beside(&path, &it), it)));
        names.extend(deck_paths(&path).into_iter().zip(deck_of(originals, &name)));
        names.insert(path, name);
    }
    // Her own lectures may use shared code, or data, that none of her chapters needs.
    for below in ["shared/", "data/"] {
        let all = file_names(originals, below, &[])?.into_iter();
        names.extend(all.map(|it| (format!("{NOTEBOOKS}{it}"), it)).filter(|it| folder.has(&it.0)));
    }
    // What she has deleted stays deleted.
    names.retain(|path, _| folder.has(path) || !record.files.contains_key(path));

    let files = names.into_iter().map(|(path, name)| Ok((path, Offered::read(originals, &name)?)));
    let mut files: BTreeMap<_, _> = files.collect::<Result<_>>()?;
    files.extend(TEMPLATES.into_iter().filter_map(|it| template(folder, record, it)));
    if !folder.has(ID) {
        files.insert(ID.to_owned(), Offered::new("course/id", new_id()));
    }
    Ok(Offer {
        source: Source::Pillars,
        form: Form::Original,
        purpose: Purpose::Lecturer,
        edition: Edition::default(),
        files,
    })
}

fn template(
    folder: &Folder,
    record: &Record,
    (path, name, text): (&str, &str, &str),
) -> Option<(String, Offered)> {
    let mut bytes = text.as_bytes().to_vec();
    if path == README {
        // The README is hers as soon as she has written in it.
        let ours = folder.read(path).ok()??;
        let body = without_title(name, &ours);
        if body == bytes || !SHIPPED.has(name, &Version::of_file(body)) {
            return None;
        }
        bytes = [&ours[..ours.len() - body.len()], &bytes].concat();
    }
    let is_new = path == MANUAL && !record.files.contains_key(path);
    (folder.has(path) || is_new).then(|| (path.to_owned(), Offered::new(name, bytes)))
}

/// The paths of her notebooks that are chapters, each with the chapter's name. She may have renamed or moved them.
fn chapters(folder: &Folder, record: &Record, originals: &Path) -> Vec<(String, String)> {
    let by_name = |path: &str| {
        let recorded = record.files.get(path).map(|entry| entry.name.as_str());
        let guesses = [recorded, path.strip_prefix(NOTEBOOKS), path.rsplit('/').next()];
        let is_chapter = |name: &&str| {
            is_notebook(name) && SHIPPED.0.contains_key(*name) && originals.join(name).is_file()
        };
        guesses.into_iter().flatten().find(is_chapter).map(str::to_owned)
    };
    let (mut chapters, mut others) = (vec![], vec![]);
    // An update puts a version that it cannot merge among the drafts.
    for path in folder.notebooks(NOTEBOOKS).into_iter().filter(|path| !path.ends_with(".new.ipynb"))
    {
        match by_name(&path) {
            Some(name) => chapters.push((path, name)),
            None => others.push(path),
        }
    }

    // A second copy of a chapter is a variant that she has made on purpose.
    for path in others {
        let read = || notebook::parse(&path, &folder.read(&path).ok()??).ok();
        let Some(name) = read().and_then(|it| SHIPPED.original_of(it.cells())) else { continue };
        if originals.join(name).is_file() && chapters.iter().all(|(_, other)| other != name) {
            chapters.push((path, name.to_owned()));
        }
    }
    chapters
}
