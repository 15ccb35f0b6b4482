//! Sets aside the answers to exercises that the newer version has replaced or removed, and brings them back if an exercise
//! returns.
//!
//! An id cannot tell this, because a lecturer may write a new exercise into the cells of an old one. So we compare the tasks.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use pillars_lecture::align::is_made_up;
use pillars_lecture::document::has_tag;
use pillars_lecture::similarity::{LastParagraph, dice, is_telling, long_words};
use serde_json::{Value, json};

use super::cell::{self, EARLIER, free_id, has_state, id, source, text_hash};
use super::exercises::{exercises, title};
use super::finding::{Event, Finding};
use super::fingerprint::{Fingerprint, Kind, by_id};
use super::markdown::headings;
use super::sides::Sides;

const HEADING_ID: &str = "earlier-exercises";
const HEADING: &str = "## Your answers to earlier exercises\n\nAn update has replaced or removed the exercises below. \
    Your answers are kept here with their tasks. Their code is in raw cells, so that it does not run.";
/// The field of a cell's metadata that says what the cell was before it was set aside.
const BEFORE: &str = "pillars_earlier";

/// Two tasks are the same exercise if they share this part of their words. In our releases, most rewordings of a task
/// share more, and unrelated tasks share less than a third.
const SAME_TASK: f64 = 0.5;
/// The same for an answer and a starter. Unrelated code shares more words than unrelated prose.
const SAME_CODE: f64 = 0.7;

/// Takes the outdated answers out of our side, and their exercises out of the base. Returns the cells that belong at the end
/// of the notebook, with those that earlier updates have put there.
pub fn set_aside(sides: &mut Sides<'_>, findings: &mut Vec<Finding>) -> Vec<Value> {
    let Sides { base, ours, theirs, offered, .. } = sides;
    let mut taken: BTreeSet<String> =
        ours.iter().chain(*theirs).map(|it| id(it).to_owned()).collect();
    let (old, new) = (by_id(base), by_id(offered));
    let is_own = |cell: &Value| !old.contains_key(id(cell)) && !new.contains_key(id(cell));

    // A cell that the user has moved up from that section stays where it is.
    let end = ours.iter().rposition(|cell| !is_own(cell)).map_or(0, |at| at + 1);
    let start = (end..ours.len()).find(|&at| has_tag(&ours[at], EARLIER));
    let mut aside = ours.split_off(start.unwrap_or(ours.len()));

    let (tasks, all) = (Tasks::new(base, ours, offered), exercises(base));
    let (mut leaving, mut freed) = (BTreeSet::new(), BTreeSet::new());
    for (exercise, members) in all.iter().zip(members(base, &all, ours, &is_own)) {
        let is_work = |cell: &&Value| {
            let is_as_base = old.get(id(cell)).is_some_and(|it| it.has_text_of(cell));
            !is_as_base && !source(cell).trim().is_empty() && Kind::of(cell) != Kind::Note
        };
        let work = Vec::from_iter(members.iter().copied().filter(is_work));
        if work.is_empty() || tasks.is_continued(exercise, &work) {
            continue;
        }

        findings.push(Finding::of(Event::SetAside, work[0]));
        if aside.is_empty() {
            let heading = json!({ "cell_type": "markdown", "metadata": {}, "source": HEADING });
            aside.push(marked(heading, free_id(HEADING_ID, &mut taken)));
        }
        for cell in members {
            leaving.insert(id(cell).to_owned());
            // An untouched judge is of no use without its exercise.
            let print = old.get(id(cell));
            if Kind::of(cell) != Kind::Other
                || has_state(cell)
                || print.is_none_or(|it| it.is_edited_in(cell))
            {
                let mut kept =
                    marked(cell.clone(), free_id(&format!("earlier-{}", id(cell)), &mut taken));
                kept["metadata"][BEFORE] = json!({
                    "task": base[exercise.start].texts[0],
                    "base": print.map(ToString::to_string),
                    "cell_type": cell["cell_type"],
                    "tags": cell["metadata"]["tags"],
                });
                aside.push(kept);
            }
        }
        freed.extend(base[exercise.clone()].iter().map(|print| print.id.clone()));
    }

    ours.retain(|cell| !leaving.contains(id(cell)));
    base.retain(|print| !freed.contains(&print.id));
    aside
}

/// For each exercise, our versions of its cells, and the user's own cells that follow one of them.
fn members<'a>(
    base: &[Fingerprint],
    exercises: &[Range<usize>],
    ours: &'a [Value],
    is_own: &dyn Fn(&Value) -> bool,
) -> Vec<Vec<&'a Value>> {
    let numbered = exercises.iter().enumerate();
    let numbers =
        numbered.flat_map(|(number, it)| base[it.clone()].iter().map(move |it| (&*it.id, number)));
    let numbers = BTreeMap::from_iter(numbers);

    let (mut members, mut current) = (vec![vec![]; exercises.len()], None);
    for cell in ours {
        if !is_own(cell) {
            current = numbers.get(id(cell)).copied();
        } else if has_tag(cell, EARLIER) {
            continue;
        } else if Kind::of(cell) == Kind::Markdown
            && headings(source(cell)).first().is_some_and(|it| it.level < 3)
        {
            current = None;
        }
        current.inspect(|&number| members[number].push(cell));
    }
    members
}

/// Compares the exercises of the base with those of the newer version.
struct Tasks<'a> {
    base: &'a [Fingerprint],
    offered: &'a [Fingerprint],
    mine: BTreeMap<&'a str, &'a Value>,
    /// The index of each offered cell, and that of the task for each cell of an offered exercise.
    places: BTreeMap<&'a str, usize>,
    new_tasks: BTreeMap<usize, usize>,
    /// The titles and the starters that several exercises of one version share, and which therefore tell nothing.
    repeated: BTreeSet<&'a str>,
}

impl<'a> Tasks<'a> {
    fn new(base: &'a [Fingerprint], ours: &'a [Value], offered: &'a [Fingerprint]) -> Self {
        let mut repeated = BTreeSet::new();
        for cells in [base, offered] {
            let titles = exercises(cells).into_iter().map(|it| title(cells[it.start].text()));
            let starters =
                cells.iter().filter(|it| it.kind == Kind::Answer).map(|it| &*it.texts[0]);
            let mut seen = BTreeSet::new();
            repeated.extend(titles.chain(starters).filter(|it| !seen.insert(*it)));
        }
        let places = offered.iter().enumerate().map(|(at, print)| (&*print.id, at)).collect();
        let new_tasks =
            exercises(offered).into_iter().flat_map(|it| it.clone().map(move |at| (at, it.start)));
        Self {
            base,
            offered,
            mine: cell::by_id(ours),
            places,
            new_tasks: new_tasks.collect(),
            repeated,
        }
    }

    /// Whether the newer version still has this exercise, in the cells where the user has worked on it.
    fn is_continued(&self, exercise: &Range<usize>, work: &[&Value]) -> bool {
        let answer = exercise.clone().find_map(|at| {
            let print = &self.base[at];
            Some((at, work.iter().find(|cell| print.kind == Kind::Answer && id(cell) == print.id)?))
        });
        // Work in the prose alone may be in a hint that has gone, while the exercise is still there.
        let counts = |at: &usize| match answer {
            Some((answered, _)) => *at == answered,
            None => *at == exercise.start || self.base[*at].kind == Kind::Answer,
        };
        let new =
            exercise.clone().filter(counts).find_map(|at| self.places.get(&*self.base[at].id));
        let Some(&new) = new else { return false };

        let is_same_code = answer.is_some_and(|(old, mine)| {
            let starter = &self.offered[new];
            let is_same = self.base[old].texts.contains(&starter.texts[0])
                || dice(&long_words(source(mine)), &long_words(starter.text())) >= SAME_CODE;
            is_same && is_telling(starter.text()) && !self.repeated.contains(&*starter.texts[0])
        });

        // Either version may have a hint between the task and the answer.
        let (old_task, new_task) =
            (exercise.start, self.new_tasks.get(&new).copied().unwrap_or(new));
        let prose_from = |cells: &'a [Fingerprint], task: usize| {
            cells[..=task].iter().rev().take_while(|it| it.kind == Kind::Markdown).take(2)
        };
        is_same_code
            || prose_from(self.offered, new_task)
                .any(|new| self.is_same_task(&self.base[old_task], new))
            || prose_from(self.base, old_task)
                .any(|old| old.source.is_some() && self.is_same_task(old, &self.offered[new_task]))
    }

    fn is_same_task(&self, old: &Fingerprint, new: &Fingerprint) -> bool {
        // Without its text there is nothing to compare, and the answer stays.
        let Some(text) = old.source.as_deref().or_else(|| Some(source(self.mine.get(&*old.id)?)))
        else {
            return true;
        };
        old.texts.contains(&new.texts[0])
            || title(text) == title(new.text()) && !self.repeated.contains(title(text))
            || match LastParagraph::between(text, new.text()) {
                LastParagraph::Replaced => false,
                LastParagraph::CutOff => true,
                LastParagraph::Other => {
                    dice(&long_words(text), &long_words(new.text())) >= SAME_TASK
                }
            }
    }
}

/// An old answer must not run, since it would replace the definitions of the new exercise. It must not be published or
/// handed out either.
fn marked(mut cell: Value, id: String) -> Value {
    cell["id"] = json!(id);
    cell["metadata"]["tags"] = json!(["private", EARLIER]);
    if cell["cell_type"] == "code" {
        cell["cell_type"] = json!("raw");
        cell["metadata"]["raw_mimetype"] = json!("text/x-rustsrc");
        if let Some(fields) = cell.as_object_mut() {
            fields.retain(|name, _| name != "outputs" && name != "execution_count");
        }
    }
    cell
}

/// Restores the cells whose task the newer version has again, and puts their exercise back into the base. The merge then
/// takes it for an exercise that the newer version has moved. Returns pairs of indexes in the base and in `theirs` that are
/// the same cell, since another exercise may have had their ids in the meantime.
pub fn bring_back(
    base: &mut Vec<Fingerprint>,
    ours: &mut Vec<Value>,
    theirs: &[Value],
    findings: &mut Vec<Finding>,
) -> Vec<(usize, usize)> {
    let is_aside = |cell: &Value| has_tag(cell, EARLIER);
    let task = |cell: &Value| {
        Some(cell["metadata"][BEFORE]["task"].as_str().filter(|_| is_aside(cell))?.to_owned())
    };
    if ours.iter().all(|cell| task(cell).is_none()) {
        return vec![];
    }
    let by_text =
        BTreeMap::from_iter(theirs.iter().enumerate().map(|(at, cell)| (text_hash(cell), at)));
    let by_id = BTreeMap::from_iter(theirs.iter().enumerate().map(|(at, cell)| (id(cell), at)));
    let old_texts = BTreeSet::from_iter(base.iter().flat_map(|print| print.texts.clone()));
    let has_returned = |cell: &mut Value| {
        task(cell).is_some_and(|it| by_text.contains_key(&it) && !old_texts.contains(&it))
    };

    let ids = ours.iter().map(id).chain(base.iter().map(|print| &*print.id));
    let (mut taken, mut restored, mut known) = (ids.map(str::to_owned).collect(), vec![], vec![]);
    for cell in ours.extract_if(.., has_returned) {
        let print =
            cell["metadata"][BEFORE]["base"].as_str().and_then(|it| it.parse::<Fingerprint>().ok());
        let wanted = print
            .as_ref()
            .map_or_else(|| id(&cell).trim_start_matches("earlier-"), |print| &print.id);
        let (free, task) = (free_id(wanted, &mut taken), task(&cell));
        let cell = unmarked(cell, &free);
        if let Some(print) = print {
            let twin = by_text.get(&print.texts[0]);
            let namesake = by_id.get(&*print.id).filter(|_| !is_made_up(&print.id));
            let successor = if task.as_ref() == print.texts.first() { twin } else { namesake };
            known.extend(successor.map(|&at| (base.len(), at)));
            let named = successor.map_or(&cell, |&at| &theirs[at]);
            findings.extend(
                (!print.has_text_of(&cell)).then(|| Finding::of(Event::BroughtBack, named)),
            );
            base.push(Fingerprint {
                id: free,
                source: twin.map(|&at| source(&theirs[at]).to_owned()),
                ..print
            });
        }
        restored.push(cell);
    }

    if !restored.is_empty() {
        let at = ours
            .iter()
            .rposition(|cell| is_aside(cell) && source(cell) == HEADING)
            .unwrap_or(ours.len());
        if at < ours.len() && !ours[at + 1..].iter().any(is_aside) {
            ours.remove(at);
        }
        ours.splice(at..at, restored);
    }
    known
}

fn unmarked(mut cell: Value, id: &str) -> Value {
    cell["id"] = json!(id);
    let Some(metadata) = cell["metadata"].as_object_mut() else { return cell };
    let before = metadata.remove(BEFORE).unwrap_or_default();
    metadata.remove("tags");
    metadata.extend(before["tags"].is_array().then(|| ("tags".to_owned(), before["tags"].clone())));
    if before["cell_type"] == "code" {
        metadata.remove("raw_mimetype");
        (cell["cell_type"], cell["outputs"], cell["execution_count"]) =
            (json!("code"), json!([]), Value::Null);
    }
    cell
}
