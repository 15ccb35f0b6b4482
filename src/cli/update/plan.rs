//! Decides what an update does with each file. Nothing is written here, so a plan is also the preview.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use serde_json::Value;

use super::cells::base_by_id;
use super::decks::{self, Deck, is_deck};
use super::fingerprint::{Fingerprint, Version, id, source};
use super::folder::Folder;
use super::history::SHIPPED;
use super::lecturer::without_title;
use super::notebook::{self, is_notebook};
use super::offer::{Fresh, Offer, Offered, beside, origin, version_of_file};
use super::record::{self, Record};
use super::report::Finding;
use super::stale::Surroundings;

pub struct Change {
    /// `None` if the file is added.
    pub old: Option<Vec<u8>>,
    pub new: Vec<u8>,
    /// The fingerprints of `new`, with which an undo tells later edits from the update's.
    pub version: Version,
}

/// All maps are by the paths in the copy.
#[derive(Default)]
pub struct Plan {
    pub changes: BTreeMap<String, Change>,
    /// The newer versions of files that the user should compare with their own.
    pub second_versions: BTreeMap<String, Vec<u8>>,
    pub findings: BTreeMap<String, Vec<Finding>>,
    /// The first words of the cells that the findings name, by path and id.
    pub openings: BTreeMap<(String, String), String>,
    /// Files that cannot be updated, each with the reason.
    pub skipped: BTreeMap<String, String>,
}

struct Planner<'a> {
    folder: &'a Folder,
    offer: &'a Offer,
    /// The record as it will be afterwards. A file that is skipped keeps its entry, so that the next update tries again.
    record: Record,
    around: Surroundings,
    plan: Plan,
}

impl Plan {
    pub fn make(folder: &Folder, offer: &Offer, before: &Record) -> Result<Self> {
        let mut record = before.clone();
        record.source = offer.source;
        let (around, plan) = (Surroundings::default(), Self::default());
        let mut planner = Planner { folder, offer, record, around, plan };

        // Notebooks come last, because their outputs depend on the other files. Solved steps come before the steps
        // that load them.
        let mut files: Vec<_> = offer.files.iter().collect();
        files.sort_by_key(|(path, _)| (is_notebook(path), usize::MAX - path.matches('/').count()));
        for (path, offered) in files {
            if let Err(reason) = planner.update(path, offered) {
                planner.plan.skipped.insert(path.clone(), format!("{reason:#}"));
            }
        }
        let own = folder.notebooks("").into_iter().filter(|path| !offer.files.contains_key(path));
        // A notebook of the user's own that cannot be read or written is no reason to complain.
        own.for_each(|path| _ = planner.check_own(&path));

        if planner.record != *before {
            let (old, new) = (folder.read(record::FILE)?, planner.record.bytes());
            let change = Change { old, new, version: Version::default() };
            planner.plan.changes.insert(record::FILE.to_owned(), change);
        }
        Ok(planner.plan)
    }

    /// The changes that the user can see.
    pub fn visible(&self) -> impl Iterator<Item = (&String, &Change)> {
        self.changes.iter().filter(|(path, _)| *path != record::FILE)
    }

    pub fn is_empty(&self) -> bool {
        self.visible().next().is_none() && self.findings.is_empty()
    }
}

impl Planner<'_> {
    fn update(&mut self, path: &str, offered: &Offered) -> Result<()> {
        let entry = self.record.files.get(path);
        let is_current = entry.is_some_and(|entry| entry.origin == origin(&offered.bytes));
        let base = entry.map(|entry| entry.base.clone());

        if is_current && self.folder.has(path) {
            // There is nothing to write, so it does not matter if the file is a link.
            let Ok(Some(ours)) = self.folder.read(path) else { return Ok(()) };
            if is_notebook(path) {
                if !self.around.updated.is_read_by(&String::from_utf8_lossy(&ours)) {
                    return Ok(());
                }
            } else {
                if Version::of_file(&ours) != Version::of_file(&offered.bytes) {
                    self.around.edited.add(path);
                }
                return Ok(());
            }
        }

        let fresh = offered.fresh(self.offer.edition)?;
        for (name, text) in &fresh.spoilers {
            let spoiler = beside(path, name);
            if !self.folder.has(&spoiler) {
                self.write(&spoiler, None, text.clone().into_bytes(), Version::default())?;
            }
        }
        match self.folder.read(path)? {
            None => self.write(path, None, fresh.bytes.clone(), fresh.version.clone())?,
            Some(ours) if ours == fresh.bytes => {}
            Some(ours) if fresh.notebook.is_some() => {
                self.merge_notebook(path, offered, ours, base, &fresh)?
            }
            Some(ours) if is_deck(path) => self.merge_deck(path, offered, ours, base, &fresh)?,
            Some(ours) => self.replace_file(path, offered, ours, base, &fresh)?,
        }
        self.record.files.insert(path.to_owned(), offered.entry(fresh.version));
        Ok(())
    }

    fn merge_notebook(
        &mut self,
        path: &str,
        offered: &Offered,
        old: Vec<u8>,
        base: Option<Version>,
        fresh: &Fresh,
    ) -> Result<()> {
        let Some(theirs) = &fresh.notebook else { return Ok(()) };
        let ours = notebook::parse(path, &old)?;
        let metadata = &ours.root()["metadata"];
        let Some(base) = base.or_else(|| guess_base(offered, metadata, ours.cells(), fresh)) else {
            self.note(path, vec![Finding::File], fresh);
            return Ok(());
        };

        let (merged, findings) = notebook::merge(&base, &ours, theirs, &self.around);
        for cell in theirs.cells().iter().chain(merged.cells()) {
            if findings.iter().any(|finding| finding.cell() == Some(id(cell))) {
                let words: Vec<&str> = source(cell).split_whitespace().take(6).collect();
                self.plan.openings.insert((path.to_owned(), id(cell).to_owned()), words.join(" "));
            }
        }
        if merged.root() != ours.root() {
            let is_fresh = merged.root() == theirs.root();
            let new = if is_fresh { fresh.bytes.clone() } else { merged.bytes()? };
            self.write(path, Some(old), new, notebook::version(&merged))?;

            // Another notebook may load this one.
            let code = |cells: &[Value]| -> Vec<Value> {
                cells
                    .iter()
                    .filter(|it| it["cell_type"] == "code")
                    .map(|it| it["source"].clone())
                    .collect()
            };
            let loads_update = code(merged.cells())
                .iter()
                .filter_map(Value::as_str)
                .any(|it| self.around.updated.is_read_by(it));
            if loads_update || code(merged.cells()) != code(ours.cells()) {
                self.around.updated.add(path);
            }
        }
        self.note(path, findings, fresh);
        Ok(())
    }

    fn merge_deck(
        &mut self,
        path: &str,
        offered: &Offered,
        old: Vec<u8>,
        base: Option<Version>,
        fresh: &Fresh,
    ) -> Result<()> {
        let decks = Deck::parse(&old).zip(Deck::parse(&fresh.bytes));
        let sides = decks.and_then(|(ours, theirs)| {
            let base = base.or_else(|| guess_base(offered, &Value::Null, &ours.slides, fresh))?;
            Some((base, ours, theirs))
        });
        let Some((base, ours, theirs)) = sides else {
            self.note(path, vec![Finding::File], fresh);
            return Ok(());
        };

        let (merged, findings) = decks::merge(&base, &ours, &theirs);
        let new = merged.map_or_else(|| fresh.bytes.clone(), String::into_bytes);
        if new != old {
            let version = version_of_file(path, &new);
            self.write(path, Some(old), new, version)?;
        }
        self.note(path, findings, fresh);
        Ok(())
    }

    /// A file without cells is replaced whole, or not at all.
    fn replace_file(
        &mut self,
        path: &str,
        offered: &Offered,
        old: Vec<u8>,
        base: Option<Version>,
        fresh: &Fresh,
    ) -> Result<()> {
        let ours = Version::of_file(&old);
        if ours == fresh.version {
            return Ok(());
        }

        let is_untouched = match &base {
            Some(base) => *base == ours,
            None => {
                SHIPPED.has(&offered.name, &Version::of_file(without_title(&offered.name, &old)))
            }
        };
        // Nobody writes the saved runs of a chapter's edits: `pillars accept` does.
        let is_generated = offered.name.starts_with("broken/");
        if is_untouched || is_generated {
            self.write(path, Some(old), fresh.bytes.clone(), fresh.version.clone())?;
            self.around.updated.add(path);
            return Ok(());
        }

        self.around.edited.add(path);
        let has_one_version = || {
            let is_only = SHIPPED.0.get(&offered.name).is_some_and(|file| file.versions.len() == 1);
            is_only && SHIPPED.has(&offered.name, &fresh.version)
        };
        if !base.map_or_else(has_one_version, |base| base == fresh.version) {
            self.note(path, vec![Finding::File], fresh);
        }
        Ok(())
    }

    fn check_own(&mut self, path: &str) -> Result<()> {
        let old = self.folder.read(path)?.unwrap_or_default();
        if !self.around.updated.is_read_by(&String::from_utf8_lossy(&old)) {
            return Ok(());
        }
        let ours = notebook::parse(path, &old)?;
        let (checked, findings) = notebook::check_own(&ours, &self.around);
        if checked.root() != ours.root() {
            self.write(path, Some(old), checked.bytes()?, notebook::version(&checked))?;
        }
        if !findings.is_empty() {
            self.plan.findings.insert(path.to_owned(), findings);
        }
        Ok(())
    }

    fn write(
        &mut self,
        path: &str,
        old: Option<Vec<u8>>,
        new: Vec<u8>,
        version: Version,
    ) -> Result<()> {
        let place = self.folder.place(path)?;
        let is_read_only = place.metadata().is_ok_and(|it| it.permissions().readonly());
        ensure!(!is_read_only, "{} is read-only: make it writable", place.display());
        self.plan.changes.insert(path.to_owned(), Change { old, new, version });
        Ok(())
    }

    fn note(&mut self, path: &str, findings: Vec<Finding>, fresh: &Fresh) {
        if findings.iter().any(Finding::needs_new_file) {
            self.plan.second_versions.insert(path.to_owned(), fresh.bytes.clone());
        }
        if !findings.is_empty() {
            self.plan.findings.insert(path.to_owned(), findings);
        }
    }
}

/// The base of a file that the record does not list, or `None` if the file only shares its name with the offered one.
fn guess_base(
    offered: &Offered,
    metadata: &Value,
    cells: &[Value],
    fresh: &Fresh,
) -> Option<Version> {
    let ours: Vec<Fingerprint> = cells.iter().map(Fingerprint::of_cell).collect();
    let is_related = |version: &Version| {
        let ids = base_by_id(version);
        let has_text =
            |it: &Fingerprint| version.cells().iter().any(|old| old.texts.contains(&it.texts[0]));
        let shared =
            ours.iter().filter(|it| ids.contains_key(it.id.as_str()) || has_text(it)).count();
        // Unrelated notebooks can both have a cell called `title`, and unrelated decks a slide called "Summary".
        4 * shared > ours.len().min(ids.len())
    };
    let shipped = SHIPPED.closest(&offered.name, metadata, cells).filter(is_related);
    // With an empty base, every difference is a conflict, so nothing is lost.
    shipped.or_else(|| is_related(&fresh.version).then(Version::default))
}
