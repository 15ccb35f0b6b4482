//! Finds which of the user's notebooks and decks each offered one continues. Either side may have renamed or moved a file.

use std::collections::{BTreeMap, BTreeSet};

use pillars_lecture::similarity::Sketch;

use super::bases::{self, stamp_in};
use super::cells::Purpose;
use super::decks::is_deck;
use super::fingerprint::{Fingerprint, Version};
use super::folder::Folder;
use super::notebook::is_notebook;
use super::offer::{Offer, Offered, version_of_file};
use super::record::Record;

/// A file continues one of another name if it has this share of its pairs of words. The same name counts for a little more.
const SAME_LECTURE: f64 = 0.5;
const SAME_NAME: f64 = 0.1;

pub struct Layout<'a> {
    /// Each offered file, with its path in the copy.
    pub files: Vec<(String, &'a Offered)>,
    /// For each file that moves, its new path and its present one.
    pub moves: BTreeMap<String, String>,
}

/// One of the user's files, which the record lists.
struct Holder<'a> {
    path: &'a str,
    /// Its name in the source, in the recorded version and in the offered one.
    old_name: &'a str,
    name: Option<&'a str>,
}

/// Also gives the notebooks that the user has renamed their entries in the record.
pub fn layout<'a>(folder: &Folder, offer: &'a Offer, record: &mut Record) -> Layout<'a> {
    let mut files =
        Vec::from_iter(offer.files.iter().map(|(path, offered)| (path.clone(), offered)));
    // What we offer to a lecturer has her paths already.
    if offer.purpose == Purpose::Lecturer {
        return Layout { files, moves: BTreeMap::new() };
    }
    follow_user(folder, record);
    let holders = follow_source(folder, offer, record);

    let held = BTreeSet::from_iter(holders.iter().filter_map(|it| it.name));
    files.retain(|(name, _)| !held.contains(name.as_str()));
    let mut moves = BTreeMap::new();
    for Holder { path, old_name, name } in holders {
        // A name that the user has chosen stays, unless the source needs it for another file.
        let is_needed = offer.files.contains_key(path) && name != Some(path);
        let target = match name {
            Some(name) if (path == old_name || is_needed) && !moves.contains_key(name) => {
                name.to_owned()
            }
            _ if is_needed => folder.unused(path, "old"),
            _ => path.to_owned(),
        };
        files.extend(name.map(|name| (target.clone(), &offer.files[name])));
        moves.extend((target != path).then(|| (target, path.to_owned())));
    }
    Layout { files, moves }
}

/// If a recorded notebook is missing, an unrecorded one with its stamp is that notebook.
fn follow_user(folder: &Folder, record: &mut Record) {
    let missing = record.files.iter().filter(|(path, _)| !folder.has(path));
    let paths = missing
        .flat_map(|(path, entry)| entry.bases.iter().map(|base| (base.clone(), path.clone())));
    let paths = BTreeMap::from_iter(paths);
    if paths.is_empty() {
        return;
    }
    for own in folder.notebooks("") {
        let recorded = || paths.get(stamp_in(&folder.read(&own).ok()??)?);
        if !record.files.contains_key(&own)
            && let Some(entry) = recorded().and_then(|path| record.files.remove(path))
        {
            record.files.insert(own, entry);
        }
    }
}

fn has_cells(path: &str) -> bool {
    is_notebook(path) || is_deck(path)
}

fn follow_source<'a>(folder: &Folder, offer: &'a Offer, record: &'a Record) -> Vec<Holder<'a>> {
    let version =
        |name: &str| offer.files.get(name)?.fresh(offer.form).ok().map(|fresh| &fresh.version);
    let sketch = |version: &Version| Sketch::of(version.cells().iter().map(Fingerprint::text));

    // Most files are recognised under their old names at once.
    let (mut holders, mut doubtful) = (vec![], vec![]);
    for (path, entry) in record.files.iter().filter(|(path, _)| has_cells(path) && folder.has(path))
    {
        let offered = offer.files.get(&entry.name);
        let holder = Holder { path, old_name: &entry.name, name: offered.map(|_| &*entry.name) };
        let bytes = folder.read(path).ok().flatten().unwrap_or_default();
        let stamp = stamp_in(&bytes);
        let is_recorded = stamp.is_none_or(|stamp| entry.bases.iter().any(|base| base == stamp));
        if !(is_recorded && offered.is_some_and(|it| it.origin == entry.origin)) {
            let base = stamp
                .and_then(|it| bases::load(folder, it))
                .or_else(|| bases::latest(folder, entry));
            let base = base.unwrap_or_default();
            if version(&entry.name).is_none_or(|new| share_kept([&base], [new]) < 0.75) {
                let has_texts = base.cells().iter().any(|print| print.source.is_some());
                doubtful.push((
                    holders.len(),
                    sketch(&if has_texts { base } else { version_of_file(path, &bytes) }),
                ));
            }
        }
        holders.push(holder);
    }
    if doubtful.is_empty() {
        return holders;
    }

    // An offered file is free unless it is recognised, or an unrecorded file is in its way.
    let doubted = BTreeSet::from_iter(doubtful.iter().map(|(at, _)| *at));
    let settled = holders.iter().enumerate().filter(|(at, _)| !doubted.contains(at));
    let settled = BTreeSet::from_iter(settled.map(|(_, holder)| holder.old_name));
    let is_free = |name: &&String| {
        has_cells(name)
            && !settled.contains(name.as_str())
            && (record.files.contains_key(*name) || !folder.has(name))
    };
    let mut pairs = vec![];
    for (name, version) in
        offer.files.keys().filter(is_free).filter_map(|it| Some((it.as_str(), version(it)?)))
    {
        let offered = sketch(version);
        for (at, own) in
            doubtful.iter().filter(|(at, _)| is_deck(holders[*at].path) == is_deck(name))
        {
            let is_namesake = holders[*at].old_name == name;
            let score = own.similarity(&offered) + SAME_NAME * f64::from(is_namesake);
            pairs.extend((score >= SAME_LECTURE).then_some((score, *at, name)));
        }
    }

    // The best pairs come first. A file without any match keeps its name, unless another file has taken it.
    pairs.sort_by(|a, b| b.0.total_cmp(&a.0));
    let (mut unmatched, mut taken) = (doubted, BTreeMap::new());
    for (_, at, name) in pairs {
        if !taken.contains_key(name) && unmatched.remove(&at) {
            holders[at].name = Some(name);
            taken.insert(name, holders[at].old_name);
        }
    }
    for at in unmatched {
        holders[at].name =
            holders[at].name.filter(|name| taken.get(name).is_none_or(|by| by == name));
    }
    holders
}

/// The share of the different texts in some versions that the newer ones still have.
fn share_kept<'a>(
    old: impl IntoIterator<Item = &'a Version>,
    new: impl IntoIterator<Item = &'a Version>,
) -> f64 {
    let hash = |print: &'a Fingerprint| &print.texts[0];
    let old = BTreeSet::from_iter(old.into_iter().flat_map(Version::cells).map(hash));
    let new = BTreeSet::from_iter(new.into_iter().flat_map(Version::cells).map(hash));
    old.intersection(&new).count() as f64 / old.len().max(1) as f64
}

/// Whether the offer has most cells of the versions that the copy was made from.
pub fn continues(folder: &Folder, offer: &Offer, record: &Record) -> bool {
    let old =
        Vec::from_iter(record.files.values().filter_map(|entry| bases::latest(folder, entry)));
    let new = offer.files.values().filter_map(|offered| offered.fresh(offer.form).ok());
    share_kept(&old, new.map(|fresh| &fresh.version)) >= 0.5
}
