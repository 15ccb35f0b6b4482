//! Tells the user what an update does, and what is left for them to look at.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::backup::Backup;
use super::folder::Folder;
use super::history::SHIPPED;
use super::notebook::is_notebook;
use super::offer::Offer;
use super::plan::Plan;
use super::record::{Record, Source};

/// A list names at most this many files of one subfolder. If there are more, it names the folder.
const NAMED_PER_FOLDER: usize = 4;

/// Something in one file that the user should know. A cell is given by its id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    /// Both sides have changed the text of the cell.
    Conflict(String),
    /// Both sides have changed the same entry of its metadata.
    Settings(String),
    /// The user has deleted the cell, and the newer version has changed it.
    Deleted(String),
    /// The user has changed the cell, and the newer version has removed it.
    Removed(String),
    /// The cell answers an exercise that is gone.
    SetAside(String),
    /// Both sides have changed the slide with this heading.
    Slide(String),
    /// Both sides have changed a file that cannot be merged.
    File,
    /// Cells of the user's follow the loading of files that have changed.
    SharedCode { cells: Vec<String>, files: Vec<String> },
    /// This many outputs are marked as stale.
    Stale(usize),
}

impl Finding {
    pub fn cell(&self) -> Option<&str> {
        match self {
            Self::Conflict(id) | Self::Settings(id) | Self::Deleted(id) | Self::Removed(id) => {
                Some(id)
            }
            _ => None,
        }
    }

    /// Whether the new version can be seen only in the new file.
    pub fn needs_new_file(&self) -> bool {
        matches!(self, Self::Settings(_) | Self::Deleted(_) | Self::Slide(_) | Self::File)
    }

    pub fn sentence(&self) -> String {
        match self {
            Self::Conflict(id) => {
                format!(
                    "cell {id} has changed on both sides: your text stays, and the new version is below it"
                )
            }
            Self::Settings(id) => {
                format!("the metadata of cell {id} has changed on both sides: yours stays")
            }
            Self::Deleted(id) => {
                format!("cell {id} has a new version, but you had deleted it: it stays deleted")
            }
            Self::Removed(id) => {
                format!("cell {id} is not in the new version, but you had changed it: it stays")
            }
            Self::SetAside(id) => format!(
                "the exercise of cell {id} was replaced or removed: your answer, your notes below it and its task are now at the end of the notebook"
            ),
            Self::Slide(heading) => {
                format!("the slide {heading:?} has changed on both sides: yours stays")
            }
            Self::File => {
                "your file differs from the new version, and cannot be merged with it: yours stays"
                    .to_owned()
            }
            Self::SharedCode { cells, files } => format!(
                "shared files have changed ({}): check that your cells still work ({})",
                files.join(", "),
                cells.join(", ")
            ),
            Self::Stale(1) => "1 output is marked as stale: run the notebook again".to_owned(),
            Self::Stale(count) => {
                format!("{count} outputs are marked as stale: run the notebook again")
            }
        }
    }
}

/// The lines about the files. They fit a preview too.
pub fn lines(plan: &Plan, obsolete: &[String], backup: &Backup<'_>) -> Vec<String> {
    let paths = |is_added: bool| -> Vec<&str> {
        let changes = plan.visible().filter(|(_, change)| change.old.is_none() == is_added);
        changes.map(|(path, _)| path.as_str()).collect()
    };
    let lists = [
        ("updated", paths(false)),
        ("added", paths(true)),
        ("obsolete, and left for you to delete", obsolete.iter().map(String::as_str).collect()),
    ];
    let lists = lists.iter().filter(|(_, paths)| !paths.is_empty());
    let mut lines: Vec<String> =
        lists.map(|(what, paths)| format!("{what}: {}", listed(paths))).collect();

    for (path, findings) in &plan.findings {
        lines.push(format!("{path}:"));
        for finding in findings {
            // JupyterLab shows no ids, so one finds a cell by its first words.
            let opening =
                finding.cell().and_then(|id| plan.openings.get(&(path.clone(), id.to_owned())));
            let opening = opening.map(|words| format!(" (it begins with {words:?})"));
            lines.push(format!("  {}{}", finding.sentence(), opening.unwrap_or_default()));
        }
        if plan.second_versions.contains_key(path) {
            lines.push(format!(
                "  to compare, the new file is {}",
                backup.path(&format!("new/{path}"))
            ));
        }
    }
    // One link or folder can be the reason for many files.
    let reasons: BTreeSet<&String> = plan.skipped.values().collect();
    lines.extend(reasons.iter().map(|reason| format!("not updated: {reason}")));
    lines
}

/// Names all notebooks, and sums up the other files of a crowded folder.
fn listed(paths: &[&str]) -> String {
    let mut folders: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for path in paths {
        let folder = path.rsplit_once('/').filter(|_| !is_notebook(path)).map_or("", |it| it.0);
        folders.entry(folder).or_default().push(path);
    }
    let names = folders.into_iter().map(|(folder, paths)| {
        let is_crowded = !folder.is_empty() && paths.len() > NAMED_PER_FOLDER;
        if is_crowded { format!("{} files in {folder}", paths.len()) } else { paths.join(", ") }
    });
    names.collect::<Vec<_>>().join(", ")
}

/// The files in the copy that once came from its source, and that the source no longer has.
pub fn obsolete(folder: &Folder, offer: &Offer, record: &Record, originals: &Path) -> Vec<String> {
    let mut once: BTreeMap<String, &str> = BTreeMap::new();
    if offer.source == Source::Pillars {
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
        name.starts_with("store/solved/") || offer.source == Source::Pillars && is_ours
    };
    once.retain(|path, name| {
        !offer.files.contains_key(path) && folder.has(path) && !is_kept_back(name)
    });
    once.into_keys().collect()
}

/// The one line with which other commands say that an update exists.
pub fn notice(plan: &Plan, command: &str) -> Option<String> {
    let changed = plan.visible().map(|(path, _)| path).chain(plan.findings.keys());
    let changed: BTreeSet<&str> = changed.map(String::as_str).collect();
    let notebooks: Vec<&str> = changed.iter().copied().filter(|path| is_notebook(path)).collect();
    let (paths, kind) = match notebooks.is_empty() {
        true => (changed.into_iter().collect(), "files"),
        false => (notebooks, "notebooks"),
    };
    let names = match paths.len() {
        0 => return None,
        1..=3 => paths.join(", "),
        count => format!("{count} {kind} ({}, …)", paths[..3].join(", ")),
    };
    Some(format!(
        "there is a newer version of {names}: `{command}` merges it into yours, and keeps your changes"
    ))
}
