//! The edits that a lecture proposes to its reader, as in "Break it", and the outputs that are saved for them.
//!
//! A cell lists its edits in its metadata:
//!
//! ```json
//! "pillars": { "edits": [{ "cell": "voter", "old": "cx.sync();", "new": "", "runs": ["checked"] }] }
//! ```
//!
//! Their outputs would double the size of the notebook, so they are in `broken/NAME.json` beside it. That file has a hash of the
//! code and of each file that the code names, and counts only while these are unchanged.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::cell::Cell;
use crate::deck::originals_of;
use crate::document::{Document, cell_name};
use crate::files::{absolute, ending_of, entries_of, folder_of, joined, readable, real, stem_of};
use crate::private::Version;
use crate::{Lecture, Public, Result, references, rust};

/// A change of one cell. Cells are given by their indexes.
pub struct Edit {
    /// The cell that is changed.
    pub cell: usize,
    /// The whole code of that cell afterwards.
    pub source: String,
    /// The cells that the reader runs then.
    pub runs: Vec<usize>,
    /// The edit as the metadata has it.
    pub stated: Value,
}

impl Edit {
    /// All edits of a notebook, in the order of the cells that propose them.
    pub fn all(document: &Document) -> Result<Vec<Self>> {
        let mut edits = vec![];
        for (at, cell) in document.cells().iter().enumerate() {
            let listed = &cell["metadata"]["pillars"]["edits"];
            let place =
                || format!("{}: {} has a bad edit", document.path.display(), cell_name(at, cell));
            if !listed.is_null() && !listed.is_array() {
                refuse!("{}: `edits` must be a list", place());
            }
            for stated in listed.as_array().into_iter().flatten() {
                edits.push(
                    Self::read(document.cells(), stated)
                        .or_else(|why| refuse!("{}: {why}", place()))?,
                );
            }
        }
        Ok(edits)
    }

    fn read(cells: &[Value], stated: &Value) -> Result<Self> {
        let code_cell = |id: &Value| {
            let is_it =
                |cell: &Value| id.is_string() && cell["id"] == *id && cell["cell_type"] == "code";
            cells.iter().position(is_it).map_or_else(|| refuse!("no code cell has the id {id}"), Ok)
        };
        let text = |name: &str| {
            stated[name].as_str().map_or_else(|| refuse!("it needs the text `{name}`"), Ok)
        };
        let (cell, old) = (code_cell(&stated["cell"])?, text("old")?);

        let source = cells[cell]["source"].as_str().unwrap_or_default();
        let count = source.matches(old).count();
        if count != 1 {
            refuse!("{old:?} occurs {count} times in {}; quote what occurs once", stated["cell"]);
        }
        let runs = &stated["runs"];
        if !runs.is_null() && !runs.is_array() {
            refuse!("`runs` must be a list of ids");
        }
        let runs = runs.as_array().into_iter().flatten().map(code_cell).collect::<Result<_>>()?;
        Ok(Self { cell, source: source.replace(old, text("new")?), runs, stated: stated.clone() })
    }

    /// Whether it replaces a board by a run, which the book shows where the board cannot play.
    pub fn is_record(&self) -> bool {
        self.stated["record"] == true
    }

    /// The cells of the notebook after the edit. If students see its effect, they have no private code.
    pub fn applied(&self, lecture: &Lecture) -> Vec<Value> {
        let shown = self
            .runs
            .iter()
            .map(|at| lecture.version_for_outputs(*at))
            .filter(|it| *it != Version::Whole);
        let version = shown.max().filter(|it| {
            lecture.first_lack(*it).is_some() && Public::of(lecture).has_edit(&self.stated)
        });

        let mut cells = lecture.cells_to_run(version.unwrap_or(Version::Whole));
        let [old, new] = ["old", "new"].map(|name| self.stated[name].as_str().unwrap_or_default());
        cells[self.cell]["source"] =
            json!(cells[self.cell]["source"].as_str().unwrap_or_default().replace(old, new));
        cells
    }
}

pub(crate) fn is_same(one: &Value, other: &Value) -> bool {
    ["cell", "old", "new"].iter().all(|name| one[name] == other[name])
}

/// An edit with the `cells` that it runs, each with its id and its outputs.
pub(crate) type Record = Value;

pub fn file_of(notebook: &Path) -> PathBuf {
    folder_of(notebook).join("broken").join(format!("{}.json", stem_of(notebook)))
}

pub(crate) fn hash_of_code(cells: &[Cell]) -> String {
    let sources = cells.iter().filter(|cell| cell.is_code()).map(|cell| cell.source.as_str());
    hex::encode(Sha256::digest(Vec::from_iter(sources).join("\0")))
}

/// The content of the file for these records. A file that the notebook has `written` is none of its inputs.
pub fn to_save(lecture: &Lecture, records: Vec<Value>, written: &BTreeSet<PathBuf>) -> Value {
    let folder = absolute(folder_of(&lecture.path));
    let mut inputs = BTreeSet::new();
    for cell in lecture.whole.iter().filter(|cell| cell.is_code()) {
        add_inputs(&cell.source, [&folder, &folder], &mut inputs);
    }
    inputs.retain(|file| !written.contains(&real(file)) && *file != absolute(&lecture.path));
    let hashes = BTreeMap::from_iter(
        inputs.iter().filter_map(|file| Some((relative(file, &folder), hash_of_file(file)?))),
    );

    let mut saved = json!({ "version": 1, "code": lecture.code_hash, "edits": records });
    if !hashes.is_empty() {
        saved["files"] = json!(hashes);
    }
    if lecture.influence(Version::Students).is_some() {
        saved["without_private_code"] = json!(true);
    }
    saved
}

/// Adds the files that code names, counted from the folder of the notebook or from that of the code's own file.
fn add_inputs(code: &str, folders: [&Path; 2], inputs: &mut BTreeSet<PathBuf>) {
    let names = references::loaded(code).into_iter().chain(rust::strings(code));
    for name in names.filter(|name| !name.starts_with('/') && name.len() < 256) {
        let mut named = Vec::from_iter(
            BTreeSet::from(folders)
                .into_iter()
                .flat_map(|folder| references::named_by(name, folder)),
        );
        // A word may be the name of a folder by chance, but a path is not.
        if name.trim_matches(['.', '/']).contains('/') {
            named.extend(entries_of(&named[0]).unwrap_or_default());
        }
        named.into_iter().for_each(|file| add_input(file, folders[0], inputs));
    }
}

fn add_input(file: PathBuf, folder: &Path, inputs: &mut BTreeSet<PathBuf>) {
    let is_new = file.is_file()
        && !crate::files::name_of(&file).starts_with('.')
        && inputs.insert(file.clone());
    if let Some(code) = code_in(&file).filter(|_| is_new) {
        add_inputs(&code, [folder, folder_of(&file)], inputs);
        for module in references::modules(&code, stem_of(&file)) {
            add_input(joined(folder_of(&file), module), folder, inputs);
        }
    }
}

/// What `:load` would run of a file.
fn code_in(file: &Path) -> Option<String> {
    match ending_of(file).as_str() {
        "rs" => Some(readable(&fs::read(file).ok()?)),
        "ipynb" => {
            let cells = Cell::all(Document::open_for_any_kernel(file).ok()?.cells());
            Some(
                Vec::from_iter(cells.into_iter().filter(Cell::is_code).map(|cell| cell.source))
                    .join("\n"),
            )
        }
        _ => None,
    }
}

/// Git may change the line ends of a file, which changes no result.
fn hash_of_file(file: &Path) -> Option<String> {
    let content = code_in(file).map(String::into_bytes).or_else(|| fs::read(file).ok())?;
    let content = String::from_utf8(content)
        .map_or_else(|binary| binary.into_bytes(), |text| text.replace("\r\n", "\n").into_bytes());
    Some(hex::encode(&Sha256::digest(content)[..8]))
}

fn relative(file: &Path, folder: &Path) -> String {
    let below = folder
        .ancestors()
        .enumerate()
        .find_map(|(steps, above)| Some((steps, file.strip_prefix(above).ok()?)));
    below
        .map(|(steps, path)| format!("{}{}", "../".repeat(steps), path.display()))
        .unwrap_or_default()
}

/// The outputs that are saved for the edits of a lecture, as far as they still hold.
#[derive(Default)]
pub struct Saved {
    pub(crate) records: Vec<Record>,
    /// The file that has them, which may belong to the notebook of which this one is a copy.
    pub(crate) file: PathBuf,
    /// A file that the lecture loads or reads, and that has changed since they were saved.
    pub changed_input: Option<String>,
}

impl Saved {
    pub fn of(lecture: &Lecture) -> Self {
        let mut changed_input = None;
        for notebook in [lecture.path.clone()].into_iter().chain(originals_of(lecture)) {
            let file = file_of(&notebook);
            let Some(mut saved) =
                fs::read(&file).ok().and_then(|it| serde_json::from_slice::<Value>(&it).ok())
            else {
                continue;
            };
            let is_safe = || {
                saved["without_private_code"] == true
                    || lecture.influence(Version::Students).is_none()
            };
            if saved["code"] != lecture.code_hash || !is_safe() {
                continue;
            }

            // A file that is missing makes the notebook itself fail, unless the notebook writes it.
            let folder = absolute(folder_of(&lecture.path));
            let has_changed = |(name, hash): &(&String, &Value)| {
                hash_of_file(&joined(&folder, name)).is_some_and(|now| **hash != now)
            };
            match saved["files"].as_object().into_iter().flatten().find(has_changed) {
                Some((name, _)) => changed_input = Some(name.clone()),
                None => {
                    let records = if let Value::Array(records) = saved["edits"].take() {
                        records
                    } else {
                        continue;
                    };
                    return Self { records, file, changed_input: None };
                }
            }
        }
        Self { changed_input, ..Self::default() }
    }
}

pub(crate) fn record_of<'a>(edit: &Value, records: &'a [Record]) -> Option<&'a Record> {
    records.iter().find(|record| is_same(record, edit))
}

/// The records of the edits that these public cells state, with only the outputs of the cells that they run.
pub(crate) fn public_records(records: &[Record], cells: &[Cell]) -> Vec<Record> {
    let public = |edit: &Value| {
        let runs = edit["runs"].as_array().filter(|runs| !runs.is_empty())?;
        let mut record = record_of(edit, records)?.clone();
        record.get_mut("cells")?.as_array_mut()?.retain(|cell| runs.contains(&cell["id"]));
        Some(record)
    };
    cells.iter().flat_map(|cell| cell.stated("edits")).filter_map(public).collect()
}
