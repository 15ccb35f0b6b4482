//! The files in a copy that once came from its source, and that the source no longer has.

use std::collections::BTreeMap;
use std::path::Path;

use super::bases::{self, stamp_in};
use super::cell::{has_state, source, text_hash};
use super::decks::{Deck, is_deck};
use super::fingerprint::Version;
use super::folder::Folder;
use super::history::SHIPPED;
use super::notebook::{self, is_notebook};
use super::plan::Plan;
use super::record::{Entry, Record, Source};

#[derive(Default)]
pub struct Obsolete {
    pub untouched: Vec<String>,
    pub with_work: Vec<String>,
}

pub fn find(
    folder: &Folder,
    source: Source,
    record: &Record,
    plan: &Plan,
    originals: &Path,
) -> Obsolete {
    let mut once: BTreeMap<String, &str> = BTreeMap::new();
    if source == Source::Pillars {
        let names = SHIPPED.0.keys().filter(|name| !name.starts_with("course/"));
        once.extend(
            names.flat_map(|name| {
                [name.clone(), format!("notebooks/{name}")].map(|it| (it, &**name))
            }),
        );
    }
    once.extend(record.files.iter().map(|(path, entry)| (path.clone(), entry.name.as_str())));

    // A copy may have files that it would not get today, such as a solved step.
    let is_kept_back = |name: &str| {
        let is_ours = name.starts_with("course/") || originals.join(name).exists();
        name.starts_with("store/solved/") || source == Source::Pillars && is_ours
    };
    let mut found = Obsolete::default();
    for (path, name) in once {
        let is_in_use =
            plan.places.contains(&path) || plan.vacated.contains_key(&path) || is_kept_back(name);
        if !is_in_use && folder.has(&path) {
            match is_untouched(folder, &path, name, record.files.get(&path)) {
                Some(true) => found.untouched.push(path),
                _ => found.with_work.push(path),
            }
        }
    }
    found
}

/// Whether a file has nothing of the user's, if that can be told.
fn is_untouched(folder: &Folder, path: &str, name: &str, entry: Option<&Entry>) -> Option<bool> {
    let bytes = folder.read(path).ok()??;
    let cells = match path {
        _ if is_notebook(path) => notebook::parse(path, &bytes).ok()?.cells().to_vec(),
        _ if is_deck(path) => Deck::parse(&bytes)?.slides,
        _ => {
            let ours = Version::of_file(&bytes);
            return Some(
                entry.is_some_and(|entry| entry.prints == ours) || SHIPPED.has(name, &ours),
            );
        }
    };

    let ours = Version::of_cells(&serde_json::Value::Null, &cells);
    let base = stamp_in(&bytes)
        .and_then(|stamp| bases::load(folder, stamp))
        .or_else(|| bases::closest(folder, entry?, &ours))
        .or_else(|| bases::shipped(name, &ours))?;
    let prints =
        base.cells().iter().flat_map(|print| print.texts.iter().map(move |text| (text, print)));
    let prints = BTreeMap::from_iter(prints);
    Some(cells.iter().filter(|cell| !source(cell).trim().is_empty()).all(|cell| {
        !has_state(cell)
            && prints.get(&text_hash(cell)).is_some_and(|print| !print.is_edited_in(cell))
    }))
}
