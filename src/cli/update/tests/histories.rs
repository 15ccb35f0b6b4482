//! Plays whole histories of a course and of a student's copy, through the files.
//!
//! Every word that either side writes is new, so we know where each text came from, whatever has become of the ids.
//! `HISTORIES=0..5000 cargo test --bin pillars histories -- --include-ignored --nocapture` plays more, and counts the notebooks left unmerged.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::authors::{Lecturer, Random, Student, cells_in, is_note, words_in};
use crate::course_archive::{Course, Edition};
use crate::update::backup::{Backup, State};
use crate::update::cell::{id, source};
use crate::update::finding::{Event, Finding};
use crate::update::folder::Folder;
use crate::update::offer::Offer;
use crate::update::plan::Plan;
use crate::update::record::Record;
use crate::update::{planner, undo};

const STEPS: usize = 14;

#[derive(Default)]
struct Counts {
    merged: usize,
    left: usize,
    events: BTreeSet<Event>,
}

struct History<'a> {
    folder: Folder,
    lecturer: Lecturer,
    student: Student,
    /// The lecturer's words in the cells that a report has named as deleted or left out.
    reported: BTreeSet<String>,
    log: Vec<String>,
    counts: &'a mut Counts,
}

impl History<'_> {
    fn plan(&self) -> Plan {
        let offer =
            Offer::course(Course { files: self.lecturer.files(), edition: Edition::default() });
        planner::plan(&self.folder, &offer, &Record::read(&self.folder).unwrap()).unwrap()
    }

    fn update(&mut self) {
        let plan = self.plan();
        Backup::next(&self.folder).apply(&plan, "").unwrap();
        self.log.push(format!("update: {:?} {:?}", plan.findings, plan.skipped));
        assert!(
            plan.skipped.values().all(|why| why.contains("stays as it is")),
            "{}",
            self.story()
        );
        self.counts.left +=
            plan.visible().filter(|(path, it)| path.contains(".new") && it.from.is_none()).count();
        self.counts.merged += plan.visible().filter(|(_, change)| change.from.is_some()).count();

        for (path, findings) in &plan.findings {
            let offered = plan.second_versions.get(path).map(|it| cells_in(it)).unwrap_or_default();
            for finding in findings {
                let Finding::Cell(event, named) = finding else { continue };
                self.counts.events.insert(*event);
                if matches!(event, Event::StaysDeleted | Event::LeftOut) {
                    let cell =
                        offered.iter().find(|cell| Some(id(cell)) == named.id.as_deref()).unwrap();
                    self.reported.extend(words_in(source(cell)));
                }
            }
        }

        let present = self.words();
        let is_missing = |word: &&String| {
            !present.contains(*word)
                && !self.student.deleted.contains(*word)
                && !self.reported.contains(*word)
        };
        let missing = Vec::from_iter(self.lecturer.words().iter().filter(is_missing).cloned());
        assert!(
            missing.is_empty(),
            "{missing:?} have neither arrived nor been reported: {}",
            self.story()
        );
        let again = self.plan();
        assert!(
            again.is_empty(),
            "a second update has more to do, {:?}: {}",
            again.findings,
            self.story()
        );
    }

    /// The notebooks that the student sees.
    fn notebooks(&self) -> BTreeMap<String, Vec<Value>> {
        let read =
            |path: String| (path.clone(), cells_in(&self.folder.read(&path).unwrap().unwrap()));
        self.folder.notebooks("").into_iter().map(read).collect()
    }

    fn words(&self) -> BTreeSet<String> {
        self.notebooks().values().flatten().flat_map(|cell| words_in(source(cell))).collect()
    }

    fn check(&self) {
        let lost = Vec::from_iter(self.student.written.difference(&self.words()).cloned());
        assert!(lost.is_empty(), "{lost:?} are in no working file: {}", self.story());

        for cells in self.notebooks().values() {
            let mut task = "";
            for cell in cells {
                let text = source(cell);
                if let Some(wanted) =
                    text.split_whitespace().find_map(|word| word.strip_prefix("answers_"))
                {
                    let is_below = words_in(task).contains(wanted) || is_note(cell);
                    assert!(is_below, "{text:?} is below {task:?}: {}", self.story());
                } else if cell["cell_type"] == "markdown"
                    && !is_note(cell)
                    && !text.starts_with("Hint")
                {
                    task = text;
                }
            }
        }
    }

    fn story(&self) -> String {
        let cells = |(path, cells): (String, Vec<Value>)| {
            let lines = cells
                .iter()
                .map(|cell| format!("\n  {}: {:.90}", id(cell), source(cell).replace('\n', " ")));
            format!("\n{path}{}", lines.collect::<String>())
        };
        self.log.join("\n") + &self.notebooks().into_iter().map(cells).collect::<String>()
    }

    fn step(&mut self, random: &mut Random) {
        match random.below(10) {
            0..=2 => self.log.push(format!("lecturer: {}", self.lecturer.change())),
            3..=5 => self.log.push(format!("student: {}", self.student.change(&self.folder))),
            6 | 7 => self.update(),
            8 => {
                // The notebook was open during the update, and is saved afterwards.
                let paths = self.folder.notebooks("");
                let path = &paths[random.below(paths.len())];
                let open = self.folder.read(path).unwrap().unwrap();
                if self.plan().changes.get(path).is_none_or(|it| it.from.as_ref() == Some(path)) {
                    self.update();
                    self.folder.write(path, &open).unwrap();
                    self.log.push(format!("saves over {path}"));
                }
            }
            _ => {
                let latest = Backup::latest(&self.folder, State::Finished);
                if let Some(backup) = latest.filter(|it| self.folder.has(&it.path("old"))) {
                    let remarks = undo::undo(&backup, State::Finished).unwrap();
                    self.log.push(format!("undo: {remarks:?}"));
                }
            }
        }
    }
}

#[tier::run]
fn no_text_is_lost_no_answer_leaves_its_task_and_no_correction_is_missed() {
    let events = play(200, false);
    let rare =
        [Event::Conflict, Event::StaysDeleted, Event::LeftOut, Event::TaskStays, Event::SetAside];
    assert!(rare.iter().all(|it| events.contains(it)), "{events:?}");
}

#[tier::run]
fn the_same_holds_for_lectures_in_markdown() {
    assert!(play(60, true).contains(&Event::Conflict));
}

#[tier::full(publishing)]
fn the_same_holds_for_many_more_lectures_in_markdown() {
    play(1000, true);
}

/// Returns the events that the reports have named.
fn play(histories: u64, writes_markdown: bool) -> BTreeSet<Event> {
    let seeds = std::env::var("HISTORIES").map_or(0..histories, |range| {
        let (start, end) = range.split_once("..").expect("HISTORIES is a range, such as 0..5000");
        start.parse().unwrap()..end.parse().unwrap()
    });
    let mut counts = Counts::default();
    for seed in seeds {
        let (place, mut random) = (tempfile::tempdir().unwrap(), Random::new(seed));
        let mut history = History {
            folder: Folder::new(place.path()),
            lecturer: Lecturer::new(Random::new(!seed), writes_markdown),
            student: Student::new(Random::new(seed ^ 0x5555_5555)),
            reported: BTreeSet::new(),
            log: vec![format!("history {seed}")],
            counts: &mut counts,
        };
        history.update();
        for _ in 0..STEPS {
            history.step(&mut random);
            history.check();
        }
        history.update();
        history.check();
    }

    let Counts { merged, left, events } = counts;
    println!("{merged} notebooks were merged, and {left} were left as they were");
    assert!(left * 20 < merged, "{left} were left, and {merged} merged");
    events
}
