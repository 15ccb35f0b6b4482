//! Every version of every file that we have shipped. It gives the base for a copy that has no record: one that an earlier
//! release has made, or a file that was downloaded or copied by hand.
//!
//! In `shipped.txt`, each version of a file is written as the difference from the version before it:
//!
//! ```text
//! = 05-quorums.ipynb        a version begins; with `==`, it is that of a release
//! @ 0 12                    12 fingerprints of the version before, from number 0 on
//! + summary m 5f0c2a91d3e4  a new fingerprint
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use anyhow::{Context as _, Result, bail};
use serde_json::Value;

use super::fingerprint::{Fingerprint, Version};

pub static SHIPPED: LazyLock<History> = LazyLock::new(|| {
    History::parse(include_str!("shipped.txt")).expect("a test reads shipped.txt")
});

/// By the file's path below `notebooks`. The files that `pillars new` writes are below `course`.
#[derive(Default)]
pub struct History(pub BTreeMap<String, FileHistory>);

#[derive(Default)]
pub struct FileHistory {
    /// Most versions share most of their fingerprints, so each is kept once.
    pub prints: Vec<Fingerprint>,
    /// From the oldest to the newest.
    pub versions: Vec<Shipped>,
}

pub struct Shipped {
    /// Indexes of [`FileHistory::prints`].
    pub prints: Vec<usize>,
    pub is_release: bool,
}

impl History {
    pub fn parse(text: &str) -> Result<Self> {
        let mut history = Self::default();
        let lines: Vec<&str> = text.lines().collect();
        for lines in lines.chunk_by(|_, next| !next.starts_with('=')) {
            let (sign, name) = lines[0].split_once(' ').context("a version has no name")?;
            let file = history.0.entry(name.to_owned()).or_default();
            let mut prints = vec![];
            for line in &lines[1..] {
                match line.split_once(' ') {
                    Some(("+", print)) => {
                        prints.push(file.prints.len());
                        file.prints.push(print.parse()?);
                    }
                    Some(("@", range)) => {
                        let (start, count) =
                            range.split_once(' ').context("a range has no count")?;
                        let before = file.versions.last().context("there is no version before")?;
                        prints
                            .extend(before.prints.iter().skip(start.parse()?).take(count.parse()?));
                    }
                    _ => bail!("{line:?} is no line of the history"),
                }
            }
            file.versions.push(Shipped { prints, is_release: sign == "==" });
        }
        Ok(history)
    }

    /// The version from which ours most probably comes.
    pub fn closest(&self, name: &str, ours: &Version) -> Option<Version> {
        let file = self.0.get(name)?;
        let texts = texts_of(ours);
        let ids: BTreeMap<&str, &Fingerprint> =
            ours.0.iter().map(|it| (it.id.as_str(), it)).collect();

        // For each fingerprint: whether we have its text, its id, and its metadata.
        let agrees = |print: &Fingerprint| {
            let namesake = ids.get(print.id.as_str());
            let has_text = print.texts.iter().any(|text| texts.contains(text.as_str()));
            [has_text, namesake.is_some(), namesake.is_some_and(|it| it.settings == print.settings)]
        };
        let agreement: Vec<[bool; 3]> = file.prints.iter().map(agrees).collect();

        // Versions can differ only in cells that the user has edited or deleted. Most copies come from a release. Beyond
        // that, the oldest is the safest: with it a correction is at worst shown twice, and never missed.
        let score = |version: &&Shipped| {
            let count =
                |what: usize| version.prints.iter().filter(|&&at| agreement[at][what]).count();
            ([0, 1, 2].map(count), version.is_release, usize::MAX - version.prints.len())
        };
        file.versions.iter().rev().max_by_key(score).map(|version| file.version(version))
    }

    /// Whether a file was ever shipped with exactly this content.
    pub fn has(&self, name: &str, version: &Version) -> bool {
        self.0
            .get(name)
            .is_some_and(|file| file.versions.iter().any(|it| file.version(it) == *version))
    }

    /// The notebook of which these cells are a renamed copy: they have more than half of its cells, untouched.
    pub fn original_of(&self, cells: &[Value]) -> Option<&str> {
        let ours = Version::of_cells(&Value::Null, cells);
        let texts = texts_of(&ours);
        let shared = |file: &FileHistory| {
            let is_ours =
                |print: &Fingerprint| print.texts.iter().any(|it| texts.contains(it.as_str()));
            let is_ours: Vec<bool> = file.prints.iter().map(is_ours).collect();
            let counts = file.versions.iter().map(|version| {
                let cells = &version.prints[1..];
                (cells.iter().filter(|&&at| is_ours[at]).count(), cells.len())
            });
            counts.filter(|(shared, all)| 2 * shared > *all).map(|(shared, _)| shared).max()
        };
        let chapters =
            self.0.iter().filter(|(name, _)| name.ends_with(".ipynb") && !name.contains('/'));
        chapters
            .filter_map(|(name, file)| Some((shared(file)?, name.as_str())))
            .max()
            .map(|it| it.1)
    }
}

impl FileHistory {
    pub fn version(&self, shipped: &Shipped) -> Version {
        Version(shipped.prints.iter().map(|&at| self.prints[at].clone()).collect())
    }
}

fn texts_of(version: &Version) -> BTreeSet<&str> {
    version.0.iter().map(|print| print.texts[0].as_str()).collect()
}
