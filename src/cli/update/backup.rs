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
//! | `begun.json` | the files that the update writes. It is renamed to `finished.json`, and by an undo to `undone.json` |

use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};

use super::folder::{Folder, cannot_write};
use super::offer::Offered;
use super::plan::Plan;
use super::record::{self, Entry};

pub const FOLDER: &str = ".pillars-updates";

#[derive(Clone, Copy)]
pub enum State {
    Begun,
    Finished,
    Undone,
}

pub struct Backup<'a> {
    pub folder: &'a Folder,
    number: u64,
}

/// Keeps a second update out of the folder until the result is dropped.
pub fn lock(folder: &Folder) -> Result<File> {
    // Backups have private notes, so git must not pick them up.
    let ignore = format!("{FOLDER}/.gitignore");
    if !folder.has(&ignore) {
        folder.write(&ignore, b"*\n")?;
    }
    let place = folder.place(&format!("{FOLDER}/lock"))?;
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
    let entries = fs::read_dir(folder.root().join(FOLDER)).into_iter().flatten().flatten();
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
        format!("{FOLDER}/{}/{name}", self.number)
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
    pub fn written(&self, state: State) -> Result<BTreeMap<String, Entry>> {
        let journal = self.journal(state);
        let read = || -> Result<_> {
            let root: Value =
                serde_json::from_slice(&self.folder.read(&journal)?.unwrap_or_default())?;
            let files = root["files"].as_object().context("it lists no files")?;
            files.iter().map(|(path, entry)| Ok((path.clone(), Entry::from_json(entry)?))).collect()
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

    pub fn apply(&self, plan: &Plan, report: &str) -> Result<()> {
        let folder = self.folder;
        let mut journal = serde_json::Map::new();
        for (path, change) in &plan.changes {
            if let Some(old) = &change.old {
                folder.write(&self.path(&format!("old/{path}")), old)?;
            }
            folder.write(&self.path(&format!("merged/{path}")), &change.new)?;
            let written = Offered::new(path, change.new.clone());
            journal.insert(path.clone(), written.entry(change.version.clone()).to_json());
        }
        for (path, bytes) in &plan.second_versions {
            folder.write(&self.path(&format!("new/{path}")), bytes)?;
        }
        folder.write(&self.path("report.txt"), report.as_bytes())?;
        let journal = json!({ "version": 1, "files": journal }).to_string();
        folder.write(&self.journal(State::Begun), journal.as_bytes())?;

        // The record comes last, since it says that the other files are merged.
        let (record, others): (Vec<_>, Vec<_>) =
            plan.changes.iter().partition(|it| it.0 == record::FILE);
        for (path, change) in others.into_iter().chain(record) {
            ensure!(
                folder.read(path)? == change.old,
                "{path} was saved during the update: close it, and run the command again"
            );
            folder.rename(&self.path(&format!("merged/{path}")), path)?;
        }
        self.pass(State::Begun, State::Finished)?;
        let _ = fs::remove_dir_all(folder.root().join(self.path("merged")));
        Ok(())
    }
}
