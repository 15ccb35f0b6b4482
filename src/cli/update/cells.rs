//! Merges the cells of three versions, once they are aligned.

use std::collections::BTreeMap;

use pillars_lecture::similarity::is_telling;
use serde_json::Value;

use super::cell::{by_id, has_state, id, source, text_hash};
use super::finding::{Event, Finding};
use super::fingerprint::{self, Fingerprint, Kind};
use super::order::Order;
use super::sections::Sections;
use super::settings;
use super::sides::Sides;

/// For whom, or for what, a file is merged.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    Student,
    Lecturer,
    /// The other side is the user's own file from before an update, so nothing that it changes may be left out.
    Undo,
}

/// The merged cells. Where both sides have changed a cell, it is ours, and a finding says so.
pub fn merge(sides: &Sides<'_>, purpose: Purpose, findings: &mut Vec<Finding>) -> Vec<Value> {
    let (old, mine) = (fingerprint::by_id(&sides.base), by_id(&sides.ours));
    let sections = Sections::of(&sides.offered);
    let order = Order::new(sides, &sections);

    let mut kept: BTreeMap<&str, Value> = BTreeMap::new();
    for (at, new) in sides.theirs.iter().enumerate() {
        let mut note = |event| findings.push(Finding::under(sections.title(at), event, new));
        match (old.get(id(new)), mine.get(id(new))) {
            // A task that was set aside has kept its text, but comes back with its answer.
            (Some(old), None)
                if old.has_text_of(new)
                    && (old.kind != Kind::Note || old.kind == Kind::of(new)) => {}
            (Some(_), None) if purpose != Purpose::Undo => note(Event::StaysDeleted),
            (None, None) if purpose != Purpose::Undo && order.has_lost_its_section(at) => {
                note(Event::LeftOut)
            }
            (_, None) => {
                note(Event::Added);
                kept.insert(id(new), new.clone());
            }
            (old, Some(cell)) => {
                let (merged, event) = merge_cell(old.copied(), cell, new);
                let is_moved =
                    order.moved_by_them.contains(id(new)) && !order.moved_by_us.contains(id(new));
                event.into_iter().chain(is_moved.then_some(Event::Moved)).for_each(note);
                kept.insert(id(new), merged);
            }
        }
    }
    kept.extend(only_ours(sides, findings).into_iter().map(|cell| (id(cell), cell.clone())));

    order
        .arranged(|id| kept.contains_key(id))
        .into_iter()
        .filter_map(|id| kept.remove(id))
        .collect()
}

fn merge_cell(base: Option<&Fingerprint>, ours: &Value, theirs: &Value) -> (Value, Option<Event>) {
    let is_as_base = |cell: &Value| base.is_some_and(|base| base.has_text_of(cell));
    let is_same = text_hash(ours) == text_hash(theirs);
    let takes_theirs = is_same || is_as_base(ours);
    let mut merged = if takes_theirs { theirs.clone() } else { ours.clone() };

    let settings = base.map_or(&[][..], |base| &base.settings);
    let (metadata, is_conflict) = settings::merge(settings, &ours["metadata"], &theirs["metadata"]);
    merged["metadata"] = metadata;

    let event = if !takes_theirs && !is_as_base(theirs) {
        Some(Event::Conflict)
    } else if is_conflict {
        Some(Event::Settings)
    } else {
        (takes_theirs && !is_same).then_some(Event::Corrected)
    };
    (merged, event)
}

/// The cells that stay although the newer version lacks them: the user's own, the edited ones, and their tasks.
fn only_ours<'a>(sides: &'a Sides<'_>, findings: &mut Vec<Finding>) -> Vec<&'a Value> {
    let places = BTreeMap::from_iter(sides.base.iter().enumerate().map(|(at, it)| (&*it.id, at)));
    let (offered, sections) = (fingerprint::by_id(&sides.offered), Sections::of(&sides.base));

    // Going upwards, we meet an answer before its task.
    let (mut staying, mut found, mut needs_task) = (vec![], vec![], false);
    let mut task_goes_on = false;
    for cell in sides.ours.iter().rev() {
        let Some(&at) = places.get(id(cell)) else {
            staying.extend((!offered.contains_key(id(cell))).then_some(cell));
            continue;
        };
        let (old, is_prose) = (&sides.base[at], Kind::of(cell) == Kind::Markdown);
        let is_task = std::mem::take(&mut task_goes_on) || needs_task;
        let is_task = is_task && is_prose;
        needs_task &= !is_prose;
        let event = match old.is_edited_in(cell) {
            _ if offered.contains_key(id(cell)) => continue,
            true => Event::Stays,
            false if is_task => Event::TaskStays,
            false if has_state(cell) => Event::StateDropped,
            false => Event::Removed,
        };

        // A task may take several cells, as with a hint below it, and it begins at a heading at the latest.
        task_goes_on = is_task && !source(cell).starts_with('#');
        let is_starter = !is_prose || !is_telling(old.text()) && !source(cell).starts_with('#');
        needs_task |= is_starter && !old.has_text_of(cell);
        staying.extend(matches!(event, Event::Stays | Event::TaskStays).then_some(cell));
        found.push(Finding::under(sections.title(at), event, cell));
    }
    findings.extend(found.into_iter().rev());
    staying
}
