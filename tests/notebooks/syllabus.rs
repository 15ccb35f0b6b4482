//! The times that the chapters state fit their contents, and the syllabus adds them up to even weeks.

use super::chapters::goals_of;
use super::{has_tag, root, source};
use crate::common::notebooks::{chapters, read_notebook};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The minutes for a cell, by the rule that the syllabus gives.
fn minutes(cell: &Value) -> f64 {
    let text = source(cell);
    if cell["cell_type"] == "markdown" {
        let edits = text.matches("**Break it.**").count();
        return text.split_whitespace().count() as f64 / 120.0 + 2.0 * edits as f64;
    }
    let is_open = cell["metadata"]["jupyter"]["source_hidden"] != true;
    let lines = text.lines().filter(|line| is_open && line.trim().chars().count() > 3).count();
    let has_result = cell["outputs"] != Value::Array(vec![]) && !has_tag(cell, &["claims"]);
    lines as f64 / 5.0 + if text.contains(".play()") { 5.0 } else { f64::from(has_result) }
}

/// The minutes for reading, for the exercises and for the problems, as the chapter states them. An elective may have no
/// problems.
fn stated(chapter: &Value) -> [u32; 3] {
    let text = goals_of(chapter);
    let line = text.split_once("**Time:**").unwrap().1.lines().next().unwrap();
    let before = |words: &str| line.split_once(words)?.0.rsplit(' ').next()?.parse().ok();
    let has_sheet = chapter["cells"]
        .as_array()
        .unwrap()
        .iter()
        .any(|it| source(it).contains("AnswerSheet::new"));
    let problems = if has_sheet { before(" for the problems").expect(line) } else { 0 };
    [before(" minutes").expect(line), before(" for the exercise").expect(line), problems]
}

fn read(path: &str) -> String {
    std::fs::read_to_string(root().join(path)).unwrap()
}

/// The number of a chapter, such as `6b`, from the name of its file.
fn number(name: &str) -> String {
    let number = name.split('-').next().unwrap();
    number.trim_prefix('0').to_owned()
}

fn chapters_by_number() -> BTreeMap<String, Value> {
    let entry =
        |path: PathBuf| (number(path.file_name().unwrap().to_str().unwrap()), read_notebook(&path));
    chapters().into_iter().map(entry).collect()
}

/// The rows of the first table after these words, without its header.
fn table_after(page: &str, words: &str) -> Vec<Vec<String>> {
    let text = read(page);
    let lines =
        text.split_once(words).expect(words).1.lines().skip_while(|it| !it.starts_with('|'));
    let rows = lines.skip(2).map_while(|line| line.strip_circumfix('|', '|'));
    rows.map(|row| row.split('|').map(|it| it.trim().replace('`', "")).collect()).collect()
}

fn list(text: &str) -> Vec<String> {
    text.split_terminator(", ").map(str::to_owned).collect()
}

/// Each set of homework and each assignment, with the chapters that it needs.
fn coursework() -> BTreeMap<String, Vec<String>> {
    let tables = ["### The sets", "## Assignments"].map(|it| table_after("docs/coursework.md", it));
    tables.into_iter().flatten().map(|row| (row[0].clone(), list(&row[1]))).collect()
}

/// A row of the syllabus.
struct Week {
    number: String,
    chapters: Vec<String>,
    /// The minutes for reading, exercises, problems and homework, and then the hours in all.
    times: Vec<String>,
    work: Vec<String>,
}

/// The plans for twelve weeks and for six.
fn plans() -> [Vec<Week>; 2] {
    [("**Twelve weeks**", 12), ("**Six weeks**", 6)].map(|(title, weeks)| {
        let rows = table_after("docs/chapters.md", title);
        assert_eq!(rows.len(), weeks);
        let week = |row: &Vec<String>| Week {
            number: row[0].clone(),
            chapters: list(&row[1]),
            times: row[2..7].to_vec(),
            work: list(&row[7]),
        };
        rows.iter().map(week).collect()
    })
}

#[test]
fn each_short_lecture_fills_most_of_45_minutes() {
    const EXERCISE: f64 = 15.0;
    for name in ["queues", "quorums", "cap"] {
        let lecture = read_notebook(&root().join(format!("notebooks/short/{name}.ipynb")));
        let reading: f64 = lecture["cells"].as_array().unwrap().iter().map(minutes).sum();
        assert!(
            (35.0..=45.0).contains(&(reading + EXERCISE)),
            "{name} needs {reading:.0} minutes to read"
        );
    }
}

#[test]
fn each_chapter_states_about_the_time_that_its_contents_need() {
    for path in chapters() {
        let chapter = read_notebook(&path);
        let cells = chapter["cells"].as_array().unwrap();
        let read = cells.iter().take_while(|cell| !source(cell).starts_with("## Exercise"));
        let needed: f64 = read.map(minutes).sum();
        let stated = f64::from(stated(&chapter)[0]);
        let is_near = (stated - needed).abs() <= f64::max(5.0, 0.1 * needed);
        assert!(is_near, "{} states {stated} minutes, but needs {needed:.0}", path.display());
    }
}

#[test]
fn each_week_has_the_sum_of_its_work_and_none_is_twice_as_long_as_another() {
    let (chapters, coursework, guide) =
        (chapters_by_number(), coursework(), read("docs/chapters.md"));
    let is_elective = |number: &&String| {
        guide.lines().any(|row| row.starts_with(&format!("| [{number} ")) && row.contains('◇'))
    };
    let minutes_for = |name: &String| {
        let electives = coursework[name].iter().filter(is_elective);
        let preparation: u32 = electives.flat_map(|it| stated(&chapters[it])).sum();
        preparation + if name.starts_with("hw-") { 120 } else { 60 }
    };

    for plan in plans() {
        let mut totals = vec![];
        for week in plan {
            let sum =
                |part: usize| week.chapters.iter().map(|it| stated(&chapters[it])[part]).sum();
            let parts: [u32; 4] = [sum(0), sum(1), sum(2), week.work.iter().map(minutes_for).sum()];
            let total: u32 = parts.iter().sum();
            let tenths = (total + 3) / 6;
            let mut times = parts.map(|it| it.to_string()).to_vec();
            times.push(format!("{}.{}", tenths / 10, tenths % 10));
            assert_eq!(week.times, times, "week {}", week.number);
            totals.push(total);
        }
        let (shortest, longest) = (totals.iter().min().unwrap(), totals.iter().max().unwrap());
        assert!(*longest < 2 * shortest, "the weeks are uneven: {totals:?} minutes");
    }
}

#[test]
fn nothing_comes_before_the_chapters_that_it_needs() {
    let (chapters, coursework, plans) = (chapters_by_number(), coursework(), plans());
    let core: Vec<&String> = plans[0].iter().flat_map(|week| &week.chapters).collect();
    for plan in &plans {
        let mut taught = vec![];
        for week in plan {
            for chapter in &week.chapters {
                taught.push(chapter.clone());
                let goals = goals_of(&chapters[chapter]);
                let before = goals.lines().find(|it| it.contains("**Before this:**")).unwrap();
                for needed in
                    before.split("](").skip(1).filter(|it| !it.starts_with('#')).map(number)
                {
                    assert!(taught.contains(&needed), "chapter {chapter} needs {needed}");
                }
            }
            for name in &week.work {
                for needed in coursework[name].iter().filter(|it| core.contains(it)) {
                    assert!(taught.contains(needed), "{name} needs chapter {needed}");
                }
            }
        }
    }
}

#[test]
fn the_twelve_weeks_have_all_the_coursework_and_the_chapters_of_the_table() {
    let ([weeks, _], guide) = (plans(), read("docs/chapters.md"));
    let mut set: Vec<&String> = weeks.iter().flat_map(|week| &week.work).collect();
    set.sort();
    assert_eq!(set, Vec::from_iter(coursework().keys()));

    for week in &weeks {
        let rows =
            guide.split_once(&format!("| **Week {}:", week.number)).unwrap().1.lines().skip(1);
        let listed = rows.map_while(|row| row.strip_prefix("| [")?.split(' ').next());
        assert_eq!(listed.collect::<Vec<_>>(), week.chapters);
    }
}

/// The test above ties the table of chapters to the syllabus.
#[test]
fn the_table_of_contents_has_the_weeks_of_the_syllabus_and_the_titles_of_the_notebooks() {
    let line_for = |row: &str| {
        if let Some(part) = row.strip_prefix("| **") {
            return Some(format!("## {}", part.split_once("**")?.0));
        }
        let (path, rest) =
            row.strip_prefix("| [")?.split_once("](../notebooks/")?.1.split_once(')')?;
        let first = source(&read_notebook(&root().join("notebooks").join(path))["cells"][0]);
        let title = first.lines().next().unwrap().trim_start_matches("# ");
        Some(format!("| [{title}]({path}) |{}", rest.split_once('|')?.1))
    };
    let wanted: Vec<String> = read("docs/chapters.md").lines().filter_map(line_for).collect();
    assert!(wanted.len() > chapters().len());

    let contents = read("notebooks/README.md");
    let mut listed = contents.lines().filter(|it| it.starts_with("## ") || it.starts_with("| ["));
    for line in &wanted {
        assert_eq!(listed.next(), Some(line.as_str()), "notebooks/README.md needs the second line");
    }
    assert_eq!(listed.next(), None, "docs/chapters.md lacks this line of notebooks/README.md");
}
