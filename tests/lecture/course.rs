//! A course's public files are what students need to run its notebooks, and nothing that the lecturer keeps to herself.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use pillars_lecture::course::{PublicCourse, Selection, never_accepted, public_file};
use pillars_lecture::document::Document;
use pillars_lecture::{Lecture, deck, edits};
use serde_json::{Value, json};

use super::support::*;

const NOTE: &str = "\n\n### Private notes\n\nSECRET";

struct Course {
    folder: Folder,
    root: PathBuf,
    notebooks: PathBuf,
}

impl Course {
    fn new() -> Self {
        // The folders above the course withhold nothing, whatever their names.
        let folder = Folder::new();
        let root = folder.path.join("drafts/.mine/course");
        let course = Self { notebooks: root.join("notebooks"), root, folder };
        course.notebook("first", &[prose("a", "Welcome.")]);
        course.write("../pillars-requirements.txt", "");
        course
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) -> PathBuf {
        self.folder.write(self.notebooks.join(name), content)
    }

    fn notebook(&self, name: &str, cells: &[Value]) {
        let root = json!({"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 4});
        self.write(&format!("{name}.ipynb"), root.to_string());
    }

    fn public(&self) -> BTreeMap<String, String> {
        let files =
            PublicCourse::whole(&self.root).unwrap().files.into_iter().map(|(file, content)| {
                let name = file.strip_prefix(&self.notebooks).unwrap().to_str().unwrap().to_owned();
                (name, String::from_utf8(content).unwrap())
            });
        files.inspect(|(_, text)| assert_lacks(text, "SECRET")).collect()
    }

    fn names(&self) -> String {
        Vec::from_iter(self.public().into_keys()).join(", ")
    }

    fn cells(&self, name: &str) -> Vec<Value> {
        Document::parse(name.as_ref(), &self.public()[name]).unwrap().cells().to_vec()
    }
}

#[test]
fn patterns() {
    for (pattern, withheld, public) in [
        ("*.PDF", "notebooks/a/exam.pdf", "notebooks/pdf"),
        ("week-1?", "notebooks/week-12/a.txt", "notebooks/week-1/a.txt"),
        ("answers/", "notebooks/a/answers/b", "notebooks/answers"),
        ("/notes.md", "notes.md", "notebooks/notes.md"),
        ("./notebooks/*.csv", "notebooks/a.csv", "notebooks/data/a.csv"),
        ("notebooks/**/old", "notebooks/old/a", "old/a"),
        ("exam [old].txt", "notebooks/exam [old].txt", "notebooks/exam.txt"),
        ("a [old]/b[12] *", "a [old]/b1 c", "a [old]/b3 c"),
        ("grades [2026-05].csv", "notebooks/grades [2026-05].csv", "notebooks/grades 1.csv"),
        ("notebooks//exam*", "notebooks/exam/a", "exam"),
        ("# a", "notebooks/Drafts/a", "notebooks/drafts.txt"),
        ("", ".pillars-updates/1/old/a.txt", "notebooks/a.txt"),
    ] {
        let text = format!("{pattern} \r\n");
        for content in [utf_16(&text), format!("\u{feff}{text}").into_bytes()] {
            let course = Course::new();
            course.write("../.pillarsignore", content);
            let is_public = |name| {
                public_file(&course.folder.write(course.root.join(name), "a"), &course.root)
                    .is_some()
            };
            assert_eq!([withheld, public].map(is_public), [false, true], "{pattern}");
        }
    }
}

#[test]
fn a_pattern_that_would_withhold_nothing_is_refused() {
    for line in ["!public.pdf", r"notebooks\exam.ipynb", "exam.ipynb # until June", "./"] {
        let course = Course::new();
        course.write("../.pillarsignore", format!("*.pdf\n{line}"));
        assert_has(refusal(PublicCourse::whole(&course.root)), "line 2");
    }
}

#[test]
fn only_files_that_public_cells_name_are_handed_out() {
    let course = Course::new();
    let text = format!(
        "![A map](a%20map.png), [more](more.md#top), not grades.csv <!-- [old](old.pdf) -->{NOTE} [it](exam.pdf)"
    );
    let reads = r#"read("data/a/one.csv"); format!("data/b/run-{n}.csv"); format!("{name}.csv"); // "grades.csv""#;
    let needed = [
        "a map.png",
        "deep.svg",
        "data/a/one.csv",
        "data/a/README.md",
        "data/b/run-1.csv",
        "shared/node.rs",
    ];
    let stray =
        ["grades.csv", "exam.pdf", "old.pdf", "data/a/answers.csv", "shared/unused.rs", "mine.rs"];
    needed.iter().for_each(|name| _ = course.write(name, "public"));
    stray.iter().for_each(|name| _ = course.write(name, "SECRET"));
    course.notebook(
        "first",
        &[
            prose("a", &text),
            code("b", &format!(":load shared/ring.rs\n:load mine.rs\n{reads}"), ""),
        ],
    );
    course.write("more.md", format!("<img src=\"deep.svg\">{NOTE}"));
    course.write("shared/ring.rs", "mod node;\n// Private note: SECRET\n// SECRET\nfn ring() {}");

    let mut expected = [&needed[..], &["first.ipynb", "more.md", "shared/ring.rs"]].concat();
    expected.sort_unstable();
    assert_eq!(course.names(), expected.join(", "));
    assert_eq!(course.public()["shared/ring.rs"], "mod node;\n\nfn ring() {}");
    let said = PublicCourse::whole(&course.root).unwrap().remarks().unwrap().concat();
    stray.iter().for_each(|name| assert_has(&said, name));
}

#[test]
fn drafts_solutions_and_links_out_of_the_course_stay_behind() {
    let course = Course::new();
    for name in [
        "drafts/a",
        ".ipynb_checkpoints/a",
        "exam",
        "exercises/a",
        "class/handouts/ada/a",
        "store/solved/1",
        "first.ran",
    ] {
        course.notebook(name, &[prose("a", "SECRET")]);
    }
    for name in [
        "drafts/pillars-requirements.txt",
        "../homework/nbgrader_config.py",
        "class/nbgrader_config.py",
        "../pictures/map.png",
    ] {
        course.write(name, "");
    }
    course.write("../.pillarsignore", "exam.ipynb");
    course.write("../homework/seed.txt", "SECRET");
    course.notebook("marked", &[code("a", "// BEGIN SOLUTION\nSECRET", "")]);
    course
        .notebook("essay", &[with(prose("a", "SECRET"), json!({"nbgrader": {"solution": true}}))]);
    course.notebook(
        "first",
        &[prose("a", "[a](out.txt) [b](seed.txt) [c](pictures/map.png) [d](exam.ipynb)")],
    );
    course.notebook("store/3", &[code("a", ":load solved/2.ipynb", "")]);
    course.notebook("store/solved/2", &[code("a", "fn vote() { SECRET }", "")]);

    let outside = course.folder.write("out.txt", "SECRET");
    for (name, target) in [
        ("out.txt", outside.to_str().unwrap()),
        ("seed.txt", "../homework/seed.txt"),
        ("pictures", "../pictures"),
        ("alias.ipynb", "drafts/a.ipynb"),
        ("circle", "."),
        ("up", ".."),
        ("lost.ipynb", "nowhere"),
    ] {
        pillars_unix::link(target.as_ref(), &course.notebooks.join(name)).unwrap();
    }

    assert_eq!(course.names(), "first.ipynb, pictures/map.png, store/3.ipynb");
    let step = [course.notebooks.join("store/3.ipynb")];
    assert!(PublicCourse::of(&course.root, &step).unwrap().files.keys().eq(&step));
}

#[test]
fn private_notes_leave_cells_decks_and_saved_edits() {
    let course = Course::new();
    let edit = |cell, old, field: &str, value| json!({"cell": cell, "old": old, "new": "2", field: [value]});
    let edits = [("open", "1"), ("hidden", "SECRET")];
    let stated = edits.map(|(cell, old)| edit(cell, old, "runs", json!(cell)));
    let records =
        edits.map(|(cell, old)| edit(cell, old, "cells", json!({"id": cell, "outputs": []})));
    let hidden = with(code("hidden", "SECRET", "4"), json!({"tags": ["private"]}));
    let cells = [
        with(code("open", "1", "4"), json!({"pillars": {"edits": stated}})),
        hidden.clone(),
        with(prose("second", "SECRET"), json!({"tags": ["new-version"]})),
        prose("text", &format!("Public.{NOTE}")),
    ];
    course.notebook("first", &cells);
    let saved = |cells: &[Value], records: &[Value]| {
        edits::to_save(&Lecture::of(&notebook(cells)), records.to_vec(), &[].into())
    };
    course.write("broken/first.json", saved(&cells, &records).to_string());

    let slides = json!([{"title": "A rule", "text": format!("Why?{NOTE}")}, {"title": "SECRET", "cell": "hidden"}]);
    course.notebook(
        "other",
        &[with(prose("a", "Text."), json!({"pillars": {"slides": slides}})), hidden],
    );
    let shown = slide("Shown", "cell: open", "");
    let private = "#### Notes\nSECRET\n### Notes\nSECRET\n## SECRET\n```slide\ncell: hidden\n```\n## Slip\n**Privat note:** ask\n\nSECRET";
    course.write(
        "slides/first.md",
        format!(
            "---\ndate: May\n# SECRET\n---\n{shown}<!-- SECRET -->{NOTE}\n{private}\n# End\n## Last"
        ),
    );

    let (files, first) = (course.public(), course.cells("first.ipynb"));
    assert_eq!((ids(&first), sources(&first)), (vec!["open", "text"], vec!["1", "Public."]));
    assert!(first[0]["execution_count"].is_null());
    assert_eq!(files["broken/first.json"].parse::<Value>().unwrap(), saved(&first, &records[..1]));
    let expected = format!("--- date: May --- {shown} # End ## Last");
    assert!(
        files["slides/first.md"].split_whitespace().eq(expected.split_whitespace()),
        "{files:?}"
    );
    let other = course.cells("other.ipynb");
    assert_eq!(
        other[0]["metadata"]["pillars"]["slides"],
        json!([{"title": "A rule", "text": "Why?"}])
    );
}

#[test]
fn cells_without_ids_keep_their_new_ones_when_others_are_inserted() {
    let course = Course::new();
    let task = |number: u32| {
        [prose("", &format!("Task {number}")), code("", "// answer", "")].map(|mut cell| {
            cell.as_object_mut().unwrap().remove("id");
            cell
        })
    };
    let cells = [task(1), task(2), [prose("a", "A"), prose("a", "B")]].concat();
    course.notebook("first", &cells);
    let before = course.cells("first.ipynb");
    assert_eq!(ids(&before)[4], "a");

    course.notebook("first", &[&task(0)[..], &cells].concat());
    assert_eq!(ids(&course.cells("first.ipynb"))[2..], ids(&before));
}

#[test]
fn a_chapter_keeps_its_cells_its_deck_and_its_edits() {
    let (course, copy) = (Course::new(), Folder::new());
    for name in ["05-quorums.ipynb", "slides/05-quorums.md", "broken/05-quorums.json"] {
        course.write(name, fs::read(in_checkout("notebooks").join(name)).unwrap());
    }
    let files = course.public();
    assert_eq!(files.len(), 4);
    files.iter().for_each(|(name, text)| _ = copy.write(name, text));

    let copied = Document::open(&copy.path.join("05-quorums.ipynb")).unwrap();
    assert_eq!(sources(copied.cells()), sources(chapter("05-quorums").cells()));
    assert_eq!(deck::check(&Lecture::of(&copied)).failures, [""; 0]);
    let [copied, original] = [&copy.path, &course.notebooks].map(|folder| {
        fs::read_to_string(folder.join("broken/05-quorums.json")).unwrap().parse::<Value>().unwrap()
            ["edits"]
            .take()
    });
    assert_eq!(copied, original);
}

#[test]
fn withholding_a_text_or_its_notebook_withholds_both() {
    for pattern in ["exam.md", "exam.ipynb", "*.md"] {
        let course = Course::new();
        accept(&course.write("exam.md", "# SECRET")).unwrap();
        course.notebook("first", &[prose("a", "[a](exam.md) [b](exam.ipynb)")]);
        course.write("../.pillarsignore", pattern);
        assert_eq!(course.names(), "first.ipynb");
    }
}

#[test]
fn only_an_accepted_text_is_published() {
    let (course, lecture) = (Course::new(), "# Rings\n```rust\nSECRET\n```");
    for name in ["README.md", "slides/first.md", "drafts/next.md", "shared/ring.md"] {
        course.write(name, lecture.replace("SECRET", "1"));
    }
    course.write("todo.md", "SECRET");
    let text = course.write("rings.md", lecture);
    course.notebook("first", &[prose("a", "[Next week](rings.md)")]);

    assert_eq!(course.names(), "README.md, first.ipynb");
    assert_eq!(never_accepted(&course.notebooks).unwrap(), std::slice::from_ref(&text));
    assert_has(refusal(Selection::of(std::slice::from_ref(&text))), "has no outputs yet");

    replace(&text, "SECRET", "1");
    accept(&text).unwrap();
    assert_eq!(course.names(), "README.md, first.ipynb, rings.ipynb");
    assert!(never_accepted(&course.notebooks).unwrap().is_empty());
}
