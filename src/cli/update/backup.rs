//! Carries out a plan, so that it can be interrupted at any point and undone afterwards.
//!
//! Each update has a numbered folder. It first fills that folder, and only then renames the merged files into their places.
//!
//! | in the folder | content |
//! |---|---|
//! | `old/` | the files as they were |
//! | `new/` | the newer versions of files in which something of the user's has prevailed |
//! | `merged/` | the files that are about to take their places |
//! | `report.txt` | what the user was told |
//! | `undone/` | the files that an undo has removed, or merged back |
//! | `begun.json` | the files that the update writes. It is renamed to `finished.json`, and by an undo to `undone.json` |

use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};

use super::bases::stamp_in;
use super::fingerprint::Version;
use super::folder::{BACKUPS, Folder, cannot_write};
use super::offer::origin;
use super::plan::Plan;

const REPORT: &str = "report.txt";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum State {
    Begun,
    Finished,
    Undone,
}

pub struct Backup<'a> {
    pub folder: &'a Folder,
    number: u64,
}

/// What the journal says about a file that an update has written.
pub struct Written {
    /// The path of the file from which it was made, unless it was added.
    pub from: Option<String>,
    /// The hash of its bytes, its fingerprints and its stamp.
    pub origin: String,
    pub version: Version,
    pub stamp: Option<String>,
}

/// Keeps a second update out of the folder until the result is dropped.
pub fn lock(folder: &Folder) -> Result<File> {
    // Backups have private notes, so git must not pick them up.
    let ignore = format!("{BACKUPS}/.gitignore");
    if !folder.has(&ignore) {
        folder.write(&ignore, b"*\n")?;
    }
    let place = folder.place(&format!("{BACKUPS}/lock"))?;
    let file = File::create(&place).map_err(|error| cannot_write(&place, &error))?;
    match file.try_lock() {
        Err(TryLockError::WouldBlock) => {
            bail!(
                "another update is running in {}: wait until it has ended",
                folder.root().display()
            )
        }
        // Some network file systems have no locks.
        Ok(()) | Err(TryLockError::Error(_)) => Ok(file),
    }
}

fn numbers(folder: &Folder) -> impl Iterator<Item = u64> {
    let entries = fs::read_dir(folder.root().join(BACKUPS)).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok())
}

impl<'a> Backup<'a> {
    /// The backup that the next update would make.
    pub fn next(folder: &'a Folder) -> Self {
        Self { folder, number: numbers(folder).max().unwrap_or(0).saturating_add(1) }
    }

    pub fn latest(folder: &'a Folder, state: State) -> Option<Self> {
        let all = numbers(folder).map(|number| Self { folder, number });
        all.filter(|it| folder.has(&it.journal(state))).max_by_key(|it| it.number)
    }

    /// The path in the copy of something in this backup.
    pub fn path(&self, name: &str) -> String {
        format!("{BACKUPS}/{}/{name}", self.number)
    }

    fn journal(&self, state: State) -> String {
        self.path(match state {
            State::Begun => "begun.json",
            State::Finished => "finished.json",
            State::Undone => "undone.json",
        })
    }

    pub fn pass(&self, from: State, to: State) -> Result<()> {
        self.folder.rename(&self.journal(from), &self.journal(to))
    }

    /// What the update has written, by path.
    pub fn written(&self, state: State) -> Result<BTreeMap<String, Written>> {
        let journal = self.journal(state);
        let read = || -> Result<_> {
            let root: Value =
                serde_json::from_slice(&self.folder.read(&journal)?.unwrap_or_default())?;
            let files = root["files"].as_object().context("it lists no files")?;
            let text = |value: &Value| value.as_str().map(str::to_owned);
            let written = |(path, entry): (&String, &Value)| {
                // A journal of format 1 has no `from`, because its update moved no files.
                let from = entry.get("from").map_or_else(|| Some(path.clone()), text);
                let origin = text(&entry["origin"]).context("a hash is missing")?;
                let (version, stamp) =
                    (Version::from_hashes(&entry["base"])?, text(&entry["stamp"]));
                Ok((path.clone(), Written { from, origin, version, stamp }))
            };
            files.iter().map(written).collect()
        };
        read().with_context(|| {
            format!(
                "{journal} is damaged; delete it, and look for your files in {}",
                self.path("old")
            )
        })
    }

    /// Puts a file into its place in one step, and leaves nothing half-written beside it.
    pub fn replace(&self, path: &str, bytes: &[u8]) -> Result<()> {
        let merged = self.path(&format!("merged/{path}"));
        self.folder.write(&merged, bytes)?;
        self.folder.rename(&merged, path)
    }

    fn remove(&self) {
        let _ = fs::remove_dir_all(self.folder.root().join(self.path("")));
    }

    /// Frees the space of updates that were stopped while they filled their folders, and so have changed nothing.
    pub fn remove_unfinished(folder: &'a Folder) {
        let all = numbers(folder).map(|number| Self { folder, number });
        let is_unfinished = |it: &Self| {
            let journals =
                [State::Begun, State::Finished, State::Undone].map(|state| it.journal(state));
            !folder.has(&it.path(REPORT)) && !journals.iter().any(|journal| folder.has(journal))
        };
        all.filter(is_unfinished).for_each(|backup| backup.remove());
    }

    pub fn apply(&self, plan: &Plan, report: &str) -> Result<()> {
        let folder = self.folder;
        // A copy that is up to date may only get a new record. Then there is nothing to undo.
        if plan.is_empty() {
            return plan
                .in_order()
                .iter()
                .try_for_each(|(path, change)| folder.write(path, &change.new));
        }
        self.fill(plan, report).inspect_err(|_| self.remove())?;

        let check = |path: &str, old: Option<&Vec<u8>>| -> Result<()> {
            let is_unchanged = folder.read(path)?.as_ref() == old;
            ensure!(
                is_unchanged,
                "{path} was saved during the update: close it, and run the command again"
            );
            Ok(())
        };
        for (path, change) in plan.in_order() {
            check(path, change.old.as_ref())?;
            folder.rename(&self.path(&format!("merged/{path}")), path)?;
        }
        for (path, old) in &plan.vacated {
            check(path, Some(old))?;
            folder.rename(path, &self.path(&format!("old/{path}")))?;
        }
        self.pass(State::Begun, State::Finished)?;
        let _ = fs::remove_dir_all(folder.root().join(self.path("merged")));
        Ok(())
    }

    fn fill(&self, plan: &Plan, report: &str) -> Result<()> {
        let write = |part: &str, path: &str, bytes: &[u8]| {
            self.folder.write(&self.path(&format!("{part}/{path}")), bytes)
        };
        let mut journal = serde_json::Map::new();
        for (path, change) in &plan.changes {
            change.old.iter().try_for_each(|old| write("old", path, old))?;
            write("merged", path, &change.new)?;
            let written = json!({
                "from": change.from,
                "origin": origin(&change.new),
                "base": change.version.hashes_to_json(),
                "stamp": stamp_in(&change.new),
            });
            journal.insert(path.clone(), written);
        }
        plan.vacated.iter().try_for_each(|(path, bytes)| write("old", path, bytes))?;
        plan.second_versions.iter().try_for_each(|(path, bytes)| write("new", path, bytes))?;

        self.folder.write(&self.path(REPORT), report.as_bytes())?;
        let journal = json!({ "version": 2, "files": journal }).to_string();
        self.folder.write(&self.journal(State::Begun), journal.as_bytes())
    }
}
