//! A lecturer and a student who change their notebooks at random. A word with a digit is written only once.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use pillars_lecture::document::has_tag;
use serde_json::{Value, json};

use super::texts::Texts;
use super::{answer, code, prose};
use crate::update::cell::{EARLIER, NEW_VERSION, source};
use crate::update::folder::Folder;
use crate::update::notebook;

const STARTER: &str = "// your answer";
/// Tasks with this text differ only in their first word and in their last.
const SIMILAR: &str = "what is the mean wait of the queue when its load is";

pub struct Random(u64);

impl Random {
    pub const fn new(seed: u64) -> Self {
        Self(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15))
    }

    pub fn below(&mut self, limit: usize) -> usize {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % limit
    }

    fn word(&mut self, kind: &str) -> String {
        format!("{kind}{:09}", self.below(1_000_000_000))
    }

    /// A sentence that shares a few words with every other.
    fn sentence(&mut self, kind: &str) -> String {
        let own = Vec::from_iter((0..3 + self.below(7)).map(|_| self.word(kind)));
        format!("the queue of {}", own.join(" "))
    }
}

pub fn words_in(text: &str) -> BTreeSet<String> {
    let words = text.split_whitespace().filter(|word| word.ends_with(|c: char| c.is_ascii_digit()));
    words.map(str::to_owned).collect()
}

pub fn cells_in(bytes: &[u8]) -> Vec<Value> {
    notebook::parse("a.ipynb", bytes).unwrap().cells().to_vec()
}

pub fn is_note(cell: &Value) -> bool {
    has_tag(cell, NEW_VERSION)
}

/// The pieces that are inserted, moved and deleted whole: each Markdown cell, with the hint and the code below it.
fn passages(cells: &[Value]) -> Vec<Range<usize>> {
    let goes_on =
        |it: &Value| it["cell_type"] != "markdown" || is_note(it) || source(it).starts_with("Hint");
    let mut start = 0;
    let lengths = cells.chunk_by(|_, next| goes_on(next)).map(<[Value]>::len);
    let range = |length| {
        start += length;
        start - length..start
    };
    lengths.map(range).collect()
}

fn any_passage(cells: &[Value], random: &mut Random) -> Range<usize> {
    let all = passages(cells);
    all[random.below(all.len())].clone()
}

fn move_passage(cells: &mut Vec<Value>, random: &mut Random) {
    let moving = Vec::from_iter(cells.drain(any_passage(cells, random)));
    let to = if cells.is_empty() { 0 } else { any_passage(cells, random).start };
    cells.splice(to..to, moving);
}

/// Splits a paragraph. As in JupyterLab, either half may keep the id.
fn split(cells: &mut Vec<Value>, at: usize, random: &mut Random) {
    let words = Vec::from_iter(source(&cells[at]).split(' ').map(str::to_owned));
    if words[0] == "the" && words.len() > 5 && cells[at]["cell_type"] == "markdown" {
        cells.insert(at, cells[at].clone());
        (cells[at]["source"], cells[at + 1]["source"]) =
            (json!(words[..5].join(" ")), json!(words[5..].join(" ")));
        cells[at + random.below(2)]["id"] = json!(random.word("split"));
    }
}

/// What a tool does to the ids.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Ids {
    Kept,
    Numbered,
    Random,
    Dropped,
    Repeated,
}

impl Ids {
    fn any(random: &mut Random) -> Self {
        [Self::Numbered, Self::Random, Self::Dropped, Self::Repeated][random.below(4)]
    }

    fn apply(self, root: &mut Value, random: &mut Random) {
        for (at, cell) in root["cells"].as_array_mut().unwrap().iter_mut().enumerate() {
            match self {
                Self::Kept => {}
                Self::Numbered => cell["id"] = json!(at.to_string()),
                Self::Random => cell["id"] = json!(random.word("r")),
                Self::Dropped => _ = cell.as_object_mut().unwrap().remove("id"),
                Self::Repeated => cell["id"] = json!("same"),
            }
        }
        root["nbformat_minor"] =
            json!(if matches!(self, Self::Dropped | Self::Repeated) { 4 } else { 5 });
    }
}

pub struct Lecturer {
    random: Random,
    lectures: BTreeMap<String, Vec<Value>>,
    ids: Ids,
    /// Whether her starters have the tag `exercise`.
    tags: bool,
    /// Changes with each edition, for the tools that make new ids.
    edition: u64,
    /// Her folder, if she writes Markdown.
    texts: Option<Texts>,
}

impl Lecturer {
    pub fn new(mut random: Random, writes_markdown: bool) -> Self {
        let ids = if random.below(3) == 0 { Ids::Kept } else { Ids::any(&mut random) };
        let tags = random.below(2) == 0;
        let texts = writes_markdown.then(|| Texts::new(random.below(2) == 0, random.below(3) == 0));
        let mut lecturer = Self { random, lectures: BTreeMap::new(), ids, tags, edition: 0, texts };
        for name in ["week1.ipynb", "week2.ipynb"] {
            let lecture = lecturer.lecture();
            lecturer.lectures.insert(name.to_owned(), lecture);
        }
        lecturer.publish();
        lecturer
    }

    fn publish(&mut self) {
        if let Some(texts) = &mut self.texts {
            texts.publish(&self.lectures, || self.random.below(4) == 0);
        }
    }

    fn lecture(&mut self) -> Vec<Value> {
        (0..7).flat_map(|_| self.passage()).collect()
    }

    fn passage(&mut self) -> Vec<Value> {
        let random = &mut self.random;
        let (first, second, text) = (random.word("id"), random.word("id"), random.sentence("word"));
        match random.below(6) {
            0 => vec![prose(&first, &format!("## {}\n\n{text}", random.word("heading")))],
            1 => vec![prose(&first, &text)],
            2 => vec![prose(&first, &text), code(&second, &random.sentence("code"), "")],
            _ => {
                let starter = if random.below(4) == 0 {
                    random.sentence("starter")
                } else {
                    STARTER.to_owned()
                };
                let starter =
                    if self.tags { answer(&second, &starter) } else { code(&second, &starter, "") };
                let is_similar = self.texts.is_some() && random.below(2) == 0;
                let text =
                    if is_similar { format!("{SIMILAR} {}", random.word("load")) } else { text };
                vec![prose(&first, &format!("{} {text}", random.word("task"))), starter]
            }
        }
    }

    pub fn files(&self) -> BTreeMap<String, Vec<u8>> {
        if let Some(texts) = &self.texts {
            return texts.files.clone();
        }
        let mut random = Random::new(self.edition);
        let file = |(name, cells): (&String, &Vec<Value>)| {
            let mut root = json!({ "cells": cells, "metadata": {}, "nbformat": 4 });
            self.ids.apply(&mut root, &mut random);
            (name.clone(), root.to_string().into_bytes())
        };
        self.lectures.iter().map(file).collect()
    }

    pub fn words(&self) -> BTreeSet<String> {
        self.lectures.values().flatten().flat_map(|cell| words_in(source(cell))).collect()
    }

    /// Makes a new edition, and returns what she has done.
    pub fn change(&mut self) -> String {
        self.edition += 1;
        let done = Vec::from_iter((0..=self.random.below(4)).map(|_| self.change_once()));
        self.publish();
        format!("{} with ids {:?}", done.join(", "), self.ids)
    }

    fn change_once(&mut self) -> String {
        let (new, lecture, random) = (self.passage(), self.lecture(), &mut self.random);
        let name = self.lectures.keys().nth(random.below(self.lectures.len())).unwrap().clone();
        let cells = self.lectures.get_mut(&name).unwrap();
        let (at, passage) = (random.below(cells.len()), any_passage(cells, random));
        let is_exercise = source(&cells[passage.start]).starts_with("task");
        // Nobody could tell a similar task that replaces another from a correction.
        let may_go = !source(&cells[passage.start]).contains(SIMILAR);

        let what = match random.below(24) {
            0..=6 => {
                // The first word says what the cell is, so it stays.
                let mut words = Vec::from_iter(source(&cells[at]).split(' ').map(str::to_owned));
                let last = words.len() - 1;
                words[last] = random.word("fix");
                cells[at]["source"] = json!(words.join(" "));
                "corrects"
            }
            7 if is_exercise => {
                cells[passage.end - 1]["source"] = json!(random.sentence("starter"));
                "rewrites a starter"
            }
            8 if is_exercise => {
                let hint = format!("Hint {}", random.sentence("hint"));
                cells
                    .splice(passage.start + 1..passage.end - 1, [prose(&random.word("id"), &hint)]);
                "gives a hint"
            }
            9 if is_exercise && may_go && self.tags && passage.len() == 2 => {
                cells[passage.start]["source"] =
                    json!(format!("{} {}", random.word("task"), random.sentence("word")));
                cells[passage.start + 1]["source"] = json!(STARTER);
                "writes another exercise into the same cells"
            }
            10..=12 if may_go && cells.len() > 5 => {
                cells.drain(passage);
                "deletes"
            }
            13..=15 => {
                move_passage(cells, random);
                "moves"
            }
            16 => {
                split(cells, at, random);
                "splits"
            }
            17 => {
                let moved = self.lectures.remove(&name).unwrap();
                self.lectures.insert(format!("part/{}.ipynb", random.word("lecture")), moved);
                "renames"
            }
            18 => {
                let moved = self.lectures.insert(name.clone(), lecture).unwrap();
                self.lectures.insert(format!("{}.ipynb", random.word("lecture")), moved);
                "gives a new lecture the name of"
            }
            19 if random.below(3) == 0 => {
                self.ids = Ids::any(random);
                "changes her tools"
            }
            _ => {
                cells.splice(passage.start..passage.start, new);
                "inserts"
            }
        };
        format!("{what} {name}")
    }
}

pub struct Student {
    random: Random,
    /// Her own words that she has not deleted, and all words that she has.
    pub written: BTreeSet<String>,
    pub deleted: BTreeSet<String>,
}

impl Student {
    pub const fn new(random: Random) -> Self {
        Self { random, written: BTreeSet::new(), deleted: BTreeSet::new() }
    }

    /// Works on one of the notebooks, and returns what she has done.
    pub fn change(&mut self, folder: &Folder) -> String {
        let paths = folder.notebooks("");
        let path = &paths[self.random.below(paths.len())];
        let mut root =
            notebook::parse(path, &folder.read(path).unwrap().unwrap()).unwrap().root().clone();
        let cells = root["cells"].as_array_mut().unwrap();

        let all_words =
            |cells: &[Value]| BTreeSet::from_iter(cells.iter().flat_map(|it| words_in(source(it))));
        let before = all_words(cells);
        let mut done = Vec::from_iter(
            (0..2 + self.random.below(4)).map(|_| self.change_once(cells).to_owned()),
        );
        let after = all_words(cells);
        self.written.extend(after.difference(&before).cloned());
        self.deleted.extend(before.difference(&after).cloned());
        self.written.retain(|word| after.contains(word) || !before.contains(word));

        let random = &mut self.random;
        if random.below(5) == 0 {
            let ids = Ids::any(random);
            ids.apply(&mut root, random);
            done.push(format!("saves with ids {ids:?}"));
        }
        folder.write(path, root.to_string().as_bytes()).unwrap();
        if random.below(12) == 0 {
            let name = format!("{}.ipynb", random.word("mine"));
            folder.rename(path, &name).unwrap();
            done.push(format!("renames to {name}"));
        }
        format!("{} in {path}", done.join(", "))
    }

    fn change_once(&mut self, cells: &mut Vec<Value>) -> &'static str {
        let random = &mut self.random;
        let (at, passage) = (random.below(cells.len()), any_passage(cells, random));
        let mut words = source(&cells[passage.start]).split_whitespace();
        let task = words.find(|word| word.starts_with("task")).unwrap_or_default().to_owned();
        let starter = passage
            .clone()
            .find(|&at| cells[at]["cell_type"] == "code" && task.starts_with("task"));

        match (random.below(12), starter) {
            (0..=5, Some(at)) => {
                let kept = if random.below(2) == 0 { source(&cells[at]) } else { "" };
                cells[at]["source"] =
                    json!(format!("{kept} answers_{task} {}", random.word("mine")));
                "answers"
            }
            (6, _) if cells.len() > 5 => {
                cells.drain(passage);
                "deletes"
            }
            (7, _) => {
                move_passage(cells, random);
                "moves"
            }
            (8, _) if !has_tag(&cells[at], EARLIER) => {
                split(cells, at, random);
                "splits"
            }
            (9, _) => {
                let (id, text) = (random.word("own"), random.sentence("mine"));
                cells.insert(
                    passage.end,
                    if random.below(2) == 0 { prose(&id, &text) } else { code(&id, &text, "") },
                );
                "inserts"
            }
            _ => {
                cells[at]["source"] =
                    json!(format!("{} {}", source(&cells[at]), random.word("mine")));
                "annotates"
            }
        }
    }
}
