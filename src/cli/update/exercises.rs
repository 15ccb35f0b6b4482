//! Sets aside the answers to exercises that the newer version has replaced or removed.
//!
//! An id cannot tell this: earlier releases gave `answer-2` to whichever exercise came second, and a lecturer may write
//! a new exercise into the cells of an old one. So we compare the tasks.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::cells::{base_by_id, by_id, free_id, is_edited};
use super::fingerprint::{Fingerprint, Kind, Version, id, source};
use super::report::Finding;
use crate::notebook::document::has_tag;

/// The tag of every cell that is set aside.
const EARLIER: &str = "earlier-exercise";
const HEADING_ID: &str = "earlier-exercises";
const HEADING: &str = "## Your answers to earlier exercises\n\nAn update has replaced or removed the exercises below. \
    Your answers are kept here with their tasks. Their code is in raw cells, so that it does not run.";

/// Two tasks are the same exercise if they share this part of their words. In our releases, most rewordings of a task
/// share more, and unrelated tasks share less than a third.
const SAME_TASK: f64 = 0.5;
/// The same for an answer and a starter. Unrelated code shares more words than unrelated prose.
const SAME_CODE: f64 = 0.7;
/// A starter with fewer words, such as `// your answer`, fits any exercise.
const TELLING_STARTER: usize = 6;

/// A task, and the cells from there to the first Markdown cell after its answer and its worked solution.
pub struct Exercise<'a> {
    pub task: &'a Fingerprint,
    pub code: &'a [Fingerprint],
}

pub fn exercises(version: &Version) -> impl Iterator<Item = Exercise<'_>> {
    let cells = version.cells();
    let is_task =
        |it: &Fingerprint| it.id.starts_with("exercise-") || it.id.starts_with("problem-");
    let has_answer = |cells: &[Fingerprint]| cells.iter().any(|it| it.kind == Kind::Answer);

    let (mut found, mut start) = (vec![], 0);
    let goes_on =
        |it: &Fingerprint| it.kind != Kind::Markdown || it.id.starts_with("worked-answer-");
    let mut passages = cells.chunk_by(|_, next| goes_on(next)).peekable();
    while let Some(passage) = passages.next() {
        // Instructions or a hint may stand between a task and its answer.
        let is_open = passage[0].id.starts_with("exercise-") && !has_answer(passage);
        let rest = passages.next_if(|next| is_open && !is_task(&next[0]) && has_answer(next));
        let end = start + passage.len() + rest.map_or(0, <[Fingerprint]>::len);

        let (task, code) = (&cells[start], &cells[start + 1..end]);
        if task.kind == Kind::Markdown && (is_task(task) || has_answer(code)) {
            found.push(Exercise { task, code });
        }
        start = end;
    }
    found.into_iter()
}

/// The cells that belong at the end of the notebook, and the ids that are free for the new exercises.
#[derive(Default)]
pub struct SetAside {
    pub cells: Vec<Value>,
    pub freed: BTreeSet<String>,
}

/// Takes the outdated answers out of `ours`, together with those that earlier updates have set aside.
pub fn set_aside(
    base: &Version,
    ours: &mut Vec<Value>,
    theirs: &[Value],
    findings: &mut Vec<Finding>,
) -> SetAside {
    let (old, offered) = (base_by_id(base), by_id(theirs));
    let mut taken: BTreeSet<String> =
        ours.iter().chain(theirs).map(|it| id(it).to_owned()).collect();
    let is_own = |cell: &Value| !old.contains_key(id(cell)) && !offered.contains_key(id(cell));

    let start = ours.iter().position(|cell| is_own(cell) && has_tag(cell, EARLIER));
    let earlier = ours.extract_if(start.unwrap_or(ours.len()).., |cell| is_own(cell));
    let mut aside = SetAside { cells: earlier.collect(), ..SetAside::default() };

    let new_version = Version::of_cells(&Value::Null, theirs);
    for exercise in exercises(base) {
        let members = members(&exercise, base, ours);
        let is_work = |cell: &&Value| {
            !source(cell).trim().is_empty()
                && !old.get(id(cell)).is_some_and(|it| it.has_text_of(cell))
        };
        let work: Vec<&Value> =
            ours.iter().filter(|it| members.contains(id(it))).filter(is_work).collect();
        if work.is_empty() || is_continued(&exercise, &work, ours, &new_version, theirs) {
            continue;
        }

        findings.push(Finding::SetAside(id(work[0]).to_owned()));
        if aside.cells.is_empty() {
            let heading = json!({ "cell_type": "markdown", "metadata": {}, "source": HEADING });
            aside.cells.push(marked(heading, free_id(HEADING_ID, &mut taken)));
        }
        for cell in ours.extract_if(.., |cell| members.contains(id(cell))) {
            // An untouched judge is of no use without its exercise.
            if Kind::of(&cell) != Kind::Other || is_edited(old.get(id(&cell)).copied(), &cell) {
                let id = free_id(&format!("earlier-{}", id(&cell)), &mut taken);
                aside.cells.push(marked(cell, id));
            }
        }
        aside
            .freed
            .extend([exercise.task].into_iter().chain(exercise.code).map(|it| it.id.clone()));
    }
    aside
}

/// The ids of the exercise's cells, and of the user's own cells that follow one of them.
fn members(exercise: &Exercise<'_>, base: &Version, ours: &[Value]) -> BTreeSet<String> {
    let old = base_by_id(base);
    let mut is_inside = false;
    let mut members = BTreeSet::new();
    for cell in ours {
        if old.contains_key(id(cell)) {
            is_inside =
                exercise.task.id == id(cell) || exercise.code.iter().any(|it| it.id == id(cell));
        }
        if is_inside {
            members.insert(id(cell).to_owned());
        }
    }
    members
}

/// Whether the newer version still has this exercise, in the cells where the user has worked on it.
fn is_continued(
    exercise: &Exercise<'_>,
    work: &[&Value],
    ours: &[Value],
    new_version: &Version,
    theirs: &[Value],
) -> bool {
    let (mine, offered) = (by_id(ours), by_id(theirs));
    let mut answers = exercise.code.iter().filter(|it| it.kind == Kind::Answer);
    let answer = answers.find(|it| work.iter().any(|cell| id(cell) == it.id));
    let place = answer.unwrap_or(exercise.task);
    let Some(at) = new_version.cells().iter().position(|it| it.id == place.id) else {
        return false;
    };

    let is_same_code = answer.is_some_and(|answer| {
        let starter = &theirs[at];
        let shared = || similarity(source(mine[answer.id.as_str()]), source(starter));
        words(source(starter)).len() >= TELLING_STARTER
            && (answer.has_text_of(starter) || shared() >= SAME_CODE)
    });

    let holds_place = |it: &Exercise<'_>| it.code.iter().any(|cell| cell.id == place.id);
    let new_task = exercises(new_version).find(holds_place).map_or(place, |it| it.task);
    let is_same_task = |new: &Value| {
        // If the user has deleted the task, there is nothing to compare, and the answer stays.
        let Some(old) = mine.get(exercise.task.id.as_str()).map(|it| source(it)) else {
            return true;
        };
        exercise.task.has_text_of(new)
            || title(old) == title(source(new))
            || similarity(old, source(new)) >= SAME_TASK
    };
    is_same_code || is_same_task(offered[new_task.id.as_str()])
}

/// The first bold words of a task without their number, or else its last line that is a heading, or else all of it.
pub fn title(task: &str) -> &str {
    let heading = || task.lines().rfind(|line| line.starts_with("### "));
    let title = task.split("**").nth(1).or_else(heading).unwrap_or(task).trim();
    let is_number = |word: &str| word.ends_with('.') && word.contains(|c: char| c.is_ascii_digit());
    match title.split_once(' ') {
        Some((number, rest)) if is_number(number) => rest,
        // "Exercise 2." names a place and no subject.
        Some((_, number)) if number.trim_end_matches(['.', ':']).parse::<u32>().is_ok() => task,
        _ => title,
    }
}

/// Words of up to three letters are in every text.
fn words(text: &str) -> BTreeSet<String> {
    let words = text.split(|c: char| !c.is_alphanumeric() && c != '_');
    words.filter(|word| word.len() > 3).map(str::to_lowercase).collect()
}

/// The Dice coefficient of the two sets of words.
fn similarity(one: &str, other: &str) -> f64 {
    let (one, other) = (words(one), words(other));
    2.0 * one.intersection(&other).count() as f64 / (one.len() + other.len()).max(1) as f64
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
