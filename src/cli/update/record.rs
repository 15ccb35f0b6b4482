//! The file in which a copy records what it was made from.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, anyhow, ensure};
use pillars_parse::utf8;
use serde_json::{Value, json};

use super::fingerprint::Version;
use super::folder::Folder;
use crate::course_archive::Edition;

pub const FILE: &str = ".pillars-origin.json";
/// Format 1 has no `edition` and no `bases`.
const FORMAT: u64 = 2;
const PROGRAM: &str = env!("CARGO_PKG_VERSION");

/// Where the newer versions of a copy come from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Source {
    #[default]
    Pillars,
    /// A lecturer's course.
    Course,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Record {
    pub source: Source,
    pub edition: Edition,
    /// The version of Pillars that has written the record.
    program: Option<String>,
    /// By their paths in the copy.
    pub files: BTreeMap<String, Entry>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Entry {
    /// The file's name in the source. A lecturer may have renamed her copy.
    pub name: String,
    /// The hash of the source's file, with its outputs. While that stays the same, there is nothing to merge.
    pub origin: String,
    /// The hash of a file without cells. In format 1, a notebook or a deck has its fingerprints here.
    pub prints: Version,
    /// The names of the stored versions that a notebook has had, with the latest last. A deck has only that one.
    pub bases: Vec<String>,
}

impl Record {
    /// The copy's record, which is empty if an earlier release has made the copy.
    pub fn read(folder: &Folder) -> Result<Self> {
        let Some(bytes) = folder.read(FILE)? else { return Ok(Self::default()) };
        let path = folder.root().join(FILE);
        let damaged = || {
            anyhow!(
                "{} is damaged: restore it, or delete it so that Pillars compares the files with its own releases",
                path.display()
            )
        };
        let text = String::from_utf8_lossy(&bytes);
        let root: Value = serde_json::from_str(utf8::without_mark(&text)).map_err(|_| damaged())?;
        ensure!(
            root["version"].as_u64().ok_or_else(damaged)? <= FORMAT,
            "{} is from a newer Pillars: install that version to update this folder",
            path.display()
        );

        let files = root["files"].as_object().ok_or_else(damaged)?;
        let files = files.iter().map(|(path, entry)| Ok((path.clone(), Entry::from_json(entry)?)));
        Ok(Self {
            source: if root["source"] == "course" { Source::Course } else { Source::Pillars },
            edition: Edition::from_json(&root["edition"]),
            program: root["pillars"].as_str().map(str::to_owned),
            files: files.collect::<Result<_>>().map_err(|_| damaged())?,
        })
    }

    /// The version of Pillars that the copy is from, if that is newer than this program.
    pub fn newer_program(&self) -> Option<&str> {
        let numbers = |version: &str| -> Vec<u64> {
            version.split('.').map_while(|number| number.parse().ok()).collect()
        };
        self.program.as_deref().filter(|version| numbers(version) > numbers(PROGRAM))
    }

    pub fn bytes(&self) -> Vec<u8> {
        let files = self.files.iter().map(|(path, entry)| (path.clone(), entry.to_json()));
        let root = json!({
            "about": "What this copy was made from. `pillars update` needs this file to tell your changes from ours.",
            "version": FORMAT,
            "pillars": self.newer_program().unwrap_or(PROGRAM),
            "source": if self.source == Source::Course { "course" } else { "pillars" },
            "edition": self.edition.to_json(),
            "files": Value::Object(files.collect()),
        });
        format!("{root:#}\n").into_bytes()
    }
}

impl Entry {
    pub fn named(name: &str) -> Self {
        Self { name: name.to_owned(), ..Self::default() }
    }

    fn to_json(&self) -> Value {
        json!({ "name": self.name, "origin": self.origin, "base": self.prints.hashes_to_json(), "bases": self.bases })
    }

    fn from_json(entry: &Value) -> Result<Self> {
        let text = |value: &Value| value.as_str().map(str::to_owned).context("a text is missing");
        Ok(Self {
            name: text(&entry["name"])?,
            origin: text(&entry["origin"])?,
            prints: Version::from_hashes(&entry["base"])?,
            bases: entry["bases"]
                .as_array()
                .into_iter()
                .flatten()
                .map(text)
                .collect::<Result<_>>()?,
        })
    }
}
