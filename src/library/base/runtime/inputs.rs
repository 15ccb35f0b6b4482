//! The files that cells have read and the answers that the user has given. The saved points of a sweep come with this record,
//! and are reused only while it holds.
//!
//! A run of the same cells reads the same files, as long as those that it has read so far are unchanged. So it is enough to
//! compare the files in a saved record, even if a point is measured by a closure that reads them, and which now does not run.

#![cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "only Linux notices reads"))]

use crate::own_files::unnoticed;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher as _};
use std::io::{self, BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Mutex, PoisonError};
use std::{env, fs};

/// What a cell has learned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    /// The bytes of a file, or the names in a folder.
    Content,
    /// Whether a path exists, and the length of its file.
    Status,
    /// The answer to a prompt, which stands in place of the path.
    Answer,
}

const KINDS: [(Kind, &str); 3] =
    [(Kind::Content, "content"), (Kind::Status, "status"), (Kind::Answer, "answer")];

/// For each input, the digests of the successive versions that were read. A path is relative to the notebook's folder if it
/// lies there, because other machines may have that folder elsewhere.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Inputs(BTreeMap<(Kind, PathBuf), Vec<u64>>);

/// The inputs of this process.
#[derive(Default)]
struct Record {
    inputs: Inputs,
    /// The files that were read while no sweep could save its points. Reading them once more would have been wasted.
    undigested: BTreeSet<(Kind, PathBuf)>,
    /// The digest of each version of a file.
    digests: BTreeMap<pillars_unix::FileVersion, u64>,
}

static RECORD: LazyLock<Mutex<Record>> = LazyLock::new(Mutex::default);

/// The folder in which the process has started.
static START: LazyLock<PathBuf> = LazyLock::new(|| env::current_dir().unwrap_or_default());

/// The folder in which sweeps save their points, if there is one.
pub(crate) fn parts_folder() -> Option<PathBuf> {
    env::var_os("PILLARS_PARTS").filter(|folder| !folder.is_empty()).map(PathBuf::from)
}

/// Whether a path leads into that folder.
pub(crate) fn is_part(path: &Path) -> bool {
    parts_folder().is_some_and(|folder| START.join(path).starts_with(START.join(folder)))
}

/// Takes note of the current folder, before a cell can change it.
pub(crate) fn begin() {
    LazyLock::force(&START);
}

/// Records that a cell is about to read a file or a folder.
pub(crate) fn note_file(kind: Kind, path: &Path) {
    let Ok(path) = std::path::absolute(path) else { return };
    if path.starts_with("/dev") && !path.starts_with("/dev/shm") || is_part(&path) {
        return;
    }
    let input = (kind, path.strip_prefix(&*START).unwrap_or(&path).to_owned());
    with_record(|record| match parts_folder() {
        Some(_) => record.add_present(input),
        None => drop(record.undigested.insert(input)),
    });
}

/// Records the user's answer to a prompt.
pub(crate) fn note_answer(prompt: &str, answer: &str) {
    with_record(|record| record.inputs.add((Kind::Answer, prompt.into()), digest_of(answer)));
}

impl Inputs {
    /// All that cells have read so far.
    pub(crate) fn so_far() -> Self {
        with_record(|record| record.complete().clone())
    }

    /// Adds saved inputs to those of this process, because later results may rest on the points that were made from them.
    ///
    /// # Errors
    /// An input that has changed. Nothing is added then.
    pub(crate) fn adopt(self) -> Result<(), PathBuf> {
        with_record(|record| {
            record.complete();
            for (input, saved) in &self.0 {
                let own = record.inputs.0.get(input).cloned();
                if own.unwrap_or_else(|| vec![record.digest(input)]) != *saved {
                    return Err(input.1.clone());
                }
            }
            record.inputs.0.extend(self.0);
            Ok(())
        })
    }

    /// A list in JSON with the kind, the path and the digests of each input, unless there is none.
    pub(crate) fn to_json(&self) -> Option<String> {
        let rows = self.0.iter().map(|((kind, path), digests)| {
            let kind = KINDS.iter().find(|(known, _)| known == kind).map(|(_, name)| name);
            (kind, path.to_string_lossy(), digests)
        });
        (!self.0.is_empty()).then(|| serde_json::json!(Vec::from_iter(rows)).to_string())
    }

    pub(crate) fn from_json(text: &str) -> Option<Self> {
        let rows: Vec<(String, PathBuf, Vec<u64>)> = serde_json::from_str(text).ok()?;
        let input = |(name, path, digests)| {
            let (kind, _) = KINDS.iter().find(|(_, known)| *known == name)?;
            Some(((*kind, path), digests))
        };
        rows.into_iter().map(input).collect::<Option<_>>().map(Self)
    }

    fn add(&mut self, input: (Kind, PathBuf), digest: u64) {
        let versions = self.0.entry(input).or_default();
        versions.extend((versions.last() != Some(&digest)).then_some(digest));
    }
}

fn with_record<T>(work: impl FnOnce(&mut Record) -> T) -> T {
    unnoticed(|| work(&mut RECORD.lock().unwrap_or_else(PoisonError::into_inner)))
}

impl Record {
    fn complete(&mut self) -> &Inputs {
        std::mem::take(&mut self.undigested).into_iter().for_each(|input| self.add_present(input));
        &self.inputs
    }

    fn add_present(&mut self, input: (Kind, PathBuf)) {
        let digest = self.digest(&input);
        self.inputs.add(input, digest);
    }

    /// The digest of an input as it is now, or 0 if it cannot be read.
    fn digest(&mut self, (kind, path): &(Kind, PathBuf)) -> u64 {
        let path = START.join(path);
        let Ok(status) = fs::metadata(&path) else { return 0 };
        match kind {
            Kind::Answer => 0,
            Kind::Content if status.is_dir() => listing(&path).unwrap_or(0),
            Kind::Content if status.is_file() => {
                let version = pillars_unix::version_of(&status);
                *self.digests.entry(version).or_insert_with(|| content(&path).unwrap_or(0))
            }
            // Reading a pipe would take its bytes away from the cell.
            Kind::Content | Kind::Status => digest_of(status.is_file().then_some(status.len())),
        }
    }
}

fn content(file: &Path) -> io::Result<u64> {
    let (mut file, mut hasher) =
        (BufReader::with_capacity(1 << 16, fs::File::open(file)?), DefaultHasher::new());
    while let bytes @ [_, ..] = file.fill_buf()? {
        hasher.write(bytes);
        let count = bytes.len();
        file.consume(count);
    }
    Ok(hasher.finish())
}

/// The digest of the names in a folder, without the folder of the parts, which the first part creates.
fn listing(folder: &Path) -> io::Result<u64> {
    let parts = parts_folder().map(|it| START.join(it));
    let entries = fs::read_dir(folder)?.flatten().filter(|entry| Some(entry.path()) != parts);
    Ok(digest_of(BTreeSet::from_iter(entries.map(|entry| entry.file_name()))))
}

fn digest_of(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
