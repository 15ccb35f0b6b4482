//! Tells the user what an update does, and what is left for them to look at.

use std::collections::{BTreeMap, BTreeSet};

use super::backup::Backup;
use super::finding::{Event, Finding, Named};
use super::notebook::is_notebook;
use super::obsolete::Obsolete;
use super::plan::Plan;

/// A list names at most this many files of one subfolder. If there are more, it names the folder.
const NAMED_PER_FOLDER: usize = 4;

/// The lines about the files. They fit a preview too. What needs the user's attention comes last, where a terminal shows it.
pub fn lines(plan: &Plan, obsolete: &Obsolete, backup: &Backup<'_>) -> Vec<String> {
    let (mut updated, mut added, mut renamed) = (vec![], vec![], vec![]);
    for (path, change) in plan.visible() {
        match &change.from {
            None => added.push(path.clone()),
            Some(from) if from == path => updated.push(path.clone()),
            Some(from) => renamed.push(format!("{from} is now {path}")),
        }
    }
    let lists = [
        ("updated", listed(&updated)),
        ("added", listed(&added)),
        ("renamed, with your work", renamed.join(", ")),
        ("obsolete, and left for you to delete", listed(&obsolete.untouched)),
        ("no longer updated, and kept because of your work", obsolete.with_work.join(", ")),
    ];
    let lists = lists.iter().filter(|(_, paths)| !paths.is_empty());
    let mut lines = Vec::from_iter(lists.map(|(what, paths)| format!("{what}: {paths}")));

    let mut add = |heading: String, own: Vec<String>| {
        lines.extend((!own.is_empty()).then_some(heading));
        lines.extend(own.iter().map(|line| format!("  {line}")));
    };
    for (path, findings) in &plan.findings {
        add(format!("changes in {path}:"), by_section(findings));
    }
    for (path, findings) in &plan.findings {
        let new_file =
            plan.second_versions.contains_key(path).then(|| backup.path(&format!("new/{path}")));
        let hint = new_file.map(|file| format!("to compare, the new file is {file}"));
        add(
            format!("{path}:"),
            findings.iter().filter_map(Finding::sentence).chain(hint).collect(),
        );
    }

    // One link or folder can be the reason for many files.
    let reasons: BTreeSet<&String> = plan.skipped.values().collect();
    lines.extend(reasons.iter().map(|reason| format!("not updated: {reason}")));
    lines
}

/// A line for the corrected cells, and one for each section in which cells are added, removed, moved or left out.
fn by_section(findings: &[Finding]) -> Vec<String> {
    let cells =
        findings.iter().filter(|it| it.sentence().is_none()).filter_map(|finding| match finding {
            Finding::Cell(event, named) => Some((*event, named)),
            _ => None,
        });
    let mut cells = Vec::from_iter(cells);
    cells.sort_by_key(|(event, _)| *event);

    let is_on_same_line = |a: &(Event, &Named), b: &(Event, &Named)| {
        a.0 == b.0 && (a.0 == Event::Corrected || a.1.id.is_none() || a.1.section == b.1.section)
    };
    let line = |group: &[(Event, &Named)]| {
        let (event, first) = group[0];
        let verb = match event {
            Event::Corrected => return corrected(group),
            Event::Added => "added",
            Event::Removed => "removed",
            Event::Moved => "moved",
            _ => "new, but left out with the section that you have deleted,",
        };
        let name = |(_, Named { id, opening, .. }): &(Event, &Named)| match id {
            Some(id) => format!("cell {id} ({opening:?})"),
            None => format!("the slide {opening:?}"),
        };
        let has_section = first.id.is_some() && !first.section.is_empty();
        let place = if has_section {
            format!("{verb} under {:?}", first.section)
        } else {
            verb.trim_end_matches(',').to_owned()
        };
        format!("{place}: {}", Vec::from_iter(group.iter().map(name)).join(", "))
    };
    cells.chunk_by(is_on_same_line).map(line).collect()
}

fn corrected(cells: &[(Event, &Named)]) -> String {
    let sections = cells.iter().map(|(_, named)| &named.section).filter(|it| !it.is_empty());
    let mut sections = Vec::from_iter(sections.map(|section| format!("{section:?}")));
    sections.dedup();
    match (cells.len(), sections.join(", ")) {
        (_, titles) if cells[0].1.id.is_none() && !titles.is_empty() => {
            format!("corrected: {titles}")
        }
        (count, titles) => {
            let place = if titles.is_empty() { titles } else { format!(", under {titles}") };
            format!("corrected: {count} {}{place}", if count == 1 { "cell" } else { "cells" })
        }
    }
}

/// Names all notebooks, and sums up the other files of a crowded folder.
fn listed(paths: &[String]) -> String {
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
