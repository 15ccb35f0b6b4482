//! Decides what an update does with each file.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Result, anyhow};
use serde_json::Value;

use super::bases::{self, Stored, stamp_in};
use super::cell::source;
use super::cells::Purpose;
use super::decks::{self, Deck, is_deck};
use super::finding::Finding;
use super::fingerprint::Version;
use super::folder::Folder;
use super::history::SHIPPED;
use super::lecturer::without_title;
use super::notebook::{self, Uncertain, is_notebook};
use super::offer::{Fresh, Offer, Offered, beside, deck_paths, version_of_file};
use super::plan::{Change, Plan};
use super::record::{self, Entry, Record};
use super::renames::{Layout, layout};
use super::stale::{self, Surroundings};

struct Planner<'a> {
    folder: &'a Folder,
    offer: &'a Offer,
    /// The record as it will be afterwards. A file that is skipped keeps its entry, so that the next update tries again.
    record: Record,
    /// The saved runs of the notebooks' edits. Nobody writes these files: `pillars accept` does.
    generated: BTreeSet<String>,
    around: Surroundings,
    plan: Plan,
}

/// How the merge of a notebook has ended.
enum Outcome {
    Merged,
    /// The notebook stays as it is, for this reason.
    Left(String),
}

pub fn plan(folder: &Folder, offer: &Offer, before: &Record) -> Result<Plan> {
    let mut record = before.clone();
    record.source = offer.source;
    record.edition = before.edition.followed_by(&offer.edition);
    let Layout { mut files, moves } = layout(folder, offer, &mut record);

    let notebooks = offer.files.keys().filter(|path| is_notebook(path));
    let generated = notebooks.filter_map(|path| deck_paths(path).into_iter().next_back()).collect();
    let plan =
        Plan { places: files.iter().map(|(path, _)| path.clone()).collect(), ..Plan::default() };
    let mut planner =
        Planner { folder, offer, record, generated, around: Surroundings::default(), plan };

    // One move may make room for another, so we make all of them or none.
    if let Err(reason) = planner.move_files(&moves) {
        for (to, from) in &moves {
            files.retain(|(path, _)| path != to && path != from);
            planner.plan.places.insert(from.clone());
            planner.plan.skipped.insert(from.clone(), format!("{reason:#}"));
        }
    }

    // Notebooks come last, because their outputs depend on the other files. Solved steps come before the steps that
    // load them.
    files.sort_by_key(|(path, _)| (is_notebook(path), usize::MAX - path.matches('/').count()));
    for (path, offered) in files {
        if let Err(reason) = planner.update(&path, offered) {
            planner.plan.skipped.insert(path, format!("{reason:#}"));
        }
    }
    for path in folder.notebooks("") {
        // A notebook of the user's own that cannot be read or written is no reason to complain.
        if !planner.plan.places.contains(&path) {
            let _ = planner.check_own(&path);
        }
    }

    if planner.record != *before {
        let (old, new) = (folder.read(record::FILE)?, planner.record.bytes());
        planner.write(record::FILE, old, new, Version::default())?;
    }
    Ok(planner.plan)
}

impl Planner<'_> {
    /// A file as it is after the changes so far.
    fn read(&self, path: &str) -> Result<Option<Vec<u8>>> {
        match self.plan.changes.get(path) {
            Some(change) => Ok(Some(change.new.clone())),
            None if self.plan.vacated.contains_key(path) => Ok(None),
            None => self.folder.read(path),
        }
    }

    fn has(&self, path: &str) -> bool {
        self.plan.changes.contains_key(path)
            || self.folder.has(path) && !self.plan.vacated.contains_key(path)
    }

    /// `old` is what [`Self::read`] has returned.
    fn write(
        &mut self,
        path: &str,
        old: Option<Vec<u8>>,
        new: Vec<u8>,
        version: Version,
    ) -> Result<()> {
        self.folder.check_writable(path)?;
        let (old, from) = match self.plan.changes.remove(path) {
            Some(moved) => (moved.old, moved.from),
            None if old.is_some() => (old, Some(path.to_owned())),
            None => (self.plan.vacated.remove(path), None),
        };
        self.plan.changes.insert(path.to_owned(), Change { old, new, from, version });
        Ok(())
    }

    fn move_files(&mut self, moves: &BTreeMap<String, String>) -> Result<()> {
        let mut leaving = BTreeMap::new();
        for (to, from) in moves {
            [to, from].into_iter().try_for_each(|path| self.folder.check_writable(path))?;
            leaving.insert(from.clone(), self.folder.read(from)?.unwrap_or_default());
        }
        if let Some((to, from)) =
            moves.iter().find(|(to, _)| self.folder.has(to) && !leaving.contains_key(*to))
        {
            return Err(anyhow!(
                "{from} is now called {to}, but you have a file of that name: rename it"
            ));
        }

        let entries = Vec::from_iter(moves.values().map(|from| self.record.files.remove(from)));
        for ((to, from), entry) in moves.iter().zip(entries) {
            let (old, new) = (leaving.get(to).cloned(), leaving[from].clone());
            let change = Change { old, new, from: Some(from.clone()), version: Version::default() };
            self.plan.changes.insert(to.clone(), change);
            // A file that has only made room is the user's own from now on.
            self.record
                .files
                .extend(entry.filter(|_| self.plan.places.contains(to)).map(|it| (to.clone(), it)));
        }
        leaving.retain(|path, _| !moves.contains_key(path));
        self.plan.vacated = leaving;
        Ok(())
    }

    fn update(&mut self, path: &str, offered: &Offered) -> Result<()> {
        if self.needs_no_merge(path, offered) {
            self.record
                .files
                .entry(path.to_owned())
                .and_modify(|it| it.name.clone_from(&offered.name));
            return Ok(());
        }

        let fresh = offered.fresh(self.offer.form)?;
        for (name, text) in &fresh.spoilers {
            let spoiler = beside(path, name);
            if !self.has(&spoiler) {
                self.write(&spoiler, None, text.clone().into_bytes(), Version::default())?;
            }
        }
        match self.read(path)? {
            None => self.write(path, None, fresh.bytes.clone(), fresh.version.clone())?,
            Some(ours) if ours == fresh.bytes => {}
            Some(ours) if fresh.notebook.is_some() => {
                if let Outcome::Left(why) = self.merge_notebook(path, offered, ours)? {
                    return Err(self.put_beside(path, offered, &why)?);
                }
            }
            Some(ours) if is_deck(path) => self.merge_deck(path, offered, ours, fresh)?,
            Some(ours) => self.replace_file(path, offered, ours, fresh)?,
        }

        fresh.base.iter().try_for_each(|base| self.store(base))?;
        let entry = offered.entry(fresh, self.record.files.get(path));
        self.record.files.insert(path.to_owned(), entry);
        Ok(())
    }

    /// Whether the file is from the offered version, and reads no file that this update replaces.
    fn needs_no_merge(&mut self, path: &str, offered: &Offered) -> bool {
        let entry =
            self.record.files.get(path).filter(|it| it.origin == offered.origin && self.has(path));
        let Some(Entry { bases, .. }) = entry else { return false };
        // There is nothing to write, so it does not matter if the file is a link.
        let Ok(Some(ours)) = self.read(path) else { return true };

        if is_notebook(path) {
            let is_current = stamp_in(&ours)
                .map_or(bases.len() == 1, |it| bases.last().is_some_and(|last| last == it));
            return is_current && !self.around.updated.is_read_by(&String::from_utf8_lossy(&ours));
        }
        let has_its_base = !is_deck(path) || !bases.is_empty();
        if Version::of_file(&ours) != Version::of_file(&offered.bytes) {
            self.around.edited.add(path);
        }
        has_its_base
    }

    fn store(&mut self, base: &Stored) -> Result<()> {
        match self.has(&base.path()) {
            true => Ok(()),
            false => self.write(&base.path(), None, base.bytes.clone(), Version::default()),
        }
    }

    /// Makes a base one of the versions from which a notebook without a stamp may come.
    fn remember(&mut self, path: &str, offered: &Offered, base: &Stored) -> Result<()> {
        self.store(base)?;
        let entry =
            self.record.files.entry(path.to_owned()).or_insert_with(|| Entry::named(&offered.name));
        if !entry.bases.contains(&base.name) {
            entry.bases.insert(0, base.name.clone());
        }
        Ok(())
    }

    fn merge_notebook(&mut self, path: &str, offered: &Offered, old: Vec<u8>) -> Result<Outcome> {
        let fresh = offered.fresh(self.offer.form)?;
        let Some(theirs) = &fresh.notebook else { return Ok(Outcome::Merged) };
        let ours = notebook::parse(path, &old)?;
        let (mine, entry) = (notebook::version(&ours), self.record.files.get(path));

        let stamped = stamp_in(&old).and_then(|stamp| {
            match fresh.base.as_ref().is_some_and(|it| it.name == stamp) {
                true => Some(fresh.version.clone()),
                false => bases::load(self.folder, stamp),
            }
        });
        let stamped =
            stamped.filter(|base| entry.is_some() || bases::are_related(base, &fresh.version));
        let has_stamp = stamped.is_some();
        let base = stamped
            .or_else(|| bases::closest(self.folder, entry?, &mine))
            .or_else(|| guess_base(offered, &mine, fresh));
        let Some(base) = base.map(|base| base.with_texts_from([ours.cells(), theirs.cells()]))
        else {
            return Ok(Outcome::Left(
                "it has nothing in common with the new notebook of that name".to_owned(),
            ));
        };

        let (merged, findings) =
            match notebook::merge(&base, &ours, theirs, &self.around, self.offer.purpose) {
                Ok(result) => result,
                Err(Uncertain(words)) => {
                    let why = format!(
                        "it is not certain below which task your cell {words:?} belongs now"
                    );
                    return Ok(Outcome::Left(why));
                }
            };

        // A stamp alone is not worth a change to the user's file, unless there are other versions to tell it from.
        let is_news = !base.has_texts_of(&fresh.version);
        let is_same = merged.cells() == ours.cells() && fresh.version.settings() == base.settings();
        if merged.root() != ours.root() && (is_news || !is_same || stamp_in(&old).is_some()) {
            self.write(path, Some(old), merged.bytes(), notebook::version(&merged))?;
            if changes_code(ours.cells(), merged.cells(), &self.around) {
                self.around.updated.add(path);
            }
        }
        if !has_stamp && is_news && !base.0.is_empty() {
            self.remember(path, offered, &Stored::of(&base))?;
        }
        self.note(path, findings, fresh);
        Ok(Outcome::Merged)
    }

    /// Gives the new version of a notebook a file of its own, and returns the sentence that says so. The user may have
    /// worked in that file since an earlier update.
    fn put_beside(&mut self, path: &str, offered: &Offered, why: &str) -> Result<anyhow::Error> {
        let fresh = offered.fresh(self.offer.form)?;
        // A lecturer's site must not publish it.
        let name = path.rsplit('/').next().unwrap_or(path);
        let near = if self.offer.purpose == Purpose::Lecturer {
            beside(path, &format!("drafts/{name}"))
        } else {
            path.to_owned()
        };

        let mut place = String::new();
        for candidate in Folder::variants(&near, "new") {
            place = candidate;
            let Some(old) = self.read(&place)? else {
                self.write(&place, None, fresh.bytes.clone(), fresh.version.clone())?;
                break;
            };
            let is_ours = stamp_in(&old).is_some() && !self.plan.places.contains(&place);
            if is_ours && matches!(self.merge_notebook(&place, offered, old), Ok(Outcome::Merged)) {
                break;
            }
        }
        self.plan.places.insert(place.clone());
        if let Some(base) = &fresh.base {
            self.store(base)?;
            let entry =
                self.record.files.get_mut(path).filter(|entry| !entry.bases.contains(&base.name));
            entry.into_iter().for_each(|entry| entry.bases.push(base.name.clone()));
        }
        Ok(anyhow!(
            "{path} stays as it is, because {why}: the new version is {place}; copy your work into that file, and then rename it to {path}"
        ))
    }

    fn merge_deck(
        &mut self,
        path: &str,
        offered: &Offered,
        old: Vec<u8>,
        fresh: &Fresh,
    ) -> Result<()> {
        let entry = self.record.files.get(path);
        // If the deck is current, a record of format 1 only lacks its base.
        if entry.is_some_and(|entry| entry.origin == offered.origin) {
            return Ok(());
        }
        let recorded = entry.and_then(|entry| bases::latest(self.folder, entry));
        let sides = Deck::parse(&old).zip(Deck::parse(&fresh.bytes)).and_then(|(ours, theirs)| {
            Some((recorded.or_else(|| guess_base(offered, &ours.version(), fresh))?, ours, theirs))
        });
        let Some((base, ours, theirs)) = sides else {
            self.note(path, vec![Finding::File], fresh);
            return Ok(());
        };

        let (merged, findings) = decks::merge(base, &ours, &theirs);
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
        fresh: &Fresh,
    ) -> Result<()> {
        let ours = Version::of_file(&old);
        if ours == fresh.version {
            return Ok(());
        }

        let base = self.record.files.get(path).map(|entry| entry.prints.clone());
        let is_untouched = match &base {
            Some(base) => *base == ours,
            None => {
                SHIPPED.has(&offered.name, &Version::of_file(without_title(&offered.name, &old)))
            }
        };
        let has_saved_runs =
            || serde_json::from_slice::<Value>(&old).is_ok_and(|it| it.get("edits").is_some());
        if is_untouched || self.generated.contains(path) && has_saved_runs() {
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
        let old = self.read(path)?.unwrap_or_default();
        if !self.around.updated.is_read_by(&String::from_utf8_lossy(&old)) {
            return Ok(());
        }
        let ours = notebook::parse(path, &old)?;
        let (checked, findings) = notebook::check_own(&ours, &self.around);
        if checked.root() != ours.root() {
            self.write(path, Some(old), checked.bytes(), notebook::version(&checked))?;
        }
        if !findings.is_empty() {
            self.plan.findings.insert(path.to_owned(), findings);
        }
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

/// Whether a notebook that loads this one is affected by its update.
fn changes_code(before: &[Value], after: &[Value], around: &Surroundings) -> bool {
    let [before, after] = [before, after]
        .map(|it| Vec::from_iter(it.iter().filter(|it| stale::is_code(it)).map(source)));
    before != after || after.iter().any(|code| around.updated.is_read_by(code))
}

/// The base of a file that the record does not list, or `None` if the file only shares its name with the offered one.
fn guess_base(offered: &Offered, ours: &Version, fresh: &Fresh) -> Option<Version> {
    // With an empty base, every difference is a conflict, so nothing is lost.
    bases::shipped(&offered.name, ours)
        .or_else(|| bases::are_related(ours, &fresh.version).then(Version::default))
}
