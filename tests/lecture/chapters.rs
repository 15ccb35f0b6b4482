//! What the crate makes of the notebooks that come with Pillars.

use std::fs;

use pillars_lecture::cell::Cell;
use pillars_lecture::document::Document;
use pillars_lecture::ties::{Run, Tie};
use pillars_lecture::{Lecture, deck, edits};
use serde_json::json;

use super::support::*;

#[test]
fn every_chapter_is_public_as_a_whole_and_agrees_with_its_deck_and_its_ties() {
    let files = fs::read_dir(in_checkout("notebooks")).unwrap().map(|entry| entry.unwrap().path());
    let mut ties = 0;
    for file in files.filter(|file| file.extension().is_some_and(|ending| ending == "ipynb")) {
        let (notebook, name) = (Document::open(&file).unwrap(), file.display());
        let (lecture, cells) = (Lecture::of(&notebook), Cell::all(notebook.cells()));
        lecture.check().unwrap();
        assert!(!lecture.has_private_parts(), "{name}");
        assert_eq!(edits::Saved::of(&lecture).changed_input, None, "{name}");

        let found = deck::check(&lecture);
        assert_eq!([found.failures, found.remarks].concat(), [""; 0], "{name}");
        // A step with a number means something else after each change of the experiment.
        let deck = fs::read_to_string(deck::file_of(&file)).unwrap_or_default();
        let mut steps = deck.lines().filter_map(|line| line.strip_prefix("step: "));
        assert_eq!(steps.find(|step| step.parse::<usize>().is_ok()), None, "{name}");

        let run = Run::of(&cells);
        for cell in cells.iter().filter(|cell| cell.is_markdown()) {
            let prose = run.updated(&cell.source, Tie::as_stored);
            assert_eq!([prose.changes, prose.mistakes].concat(), [""; 0], "{name}");
            ties += cell.source.matches("data-tie").count();
        }
    }
    assert!(ties >= 12, "{ties}");
}

#[test]
fn every_core_chapter_has_a_deck() {
    let guide = fs::read_to_string(in_checkout("docs/chapters.md")).unwrap();
    let weeks =
        guide.split_once("**Twelve weeks**").unwrap().1.split("**Six weeks**").next().unwrap();
    let is_week = |row: &Vec<&str>| row.len() > 2 && row[1].trim().parse::<u32>().is_ok();
    let rows = weeks.lines().map(|line| Vec::from_iter(line.split('|'))).filter(is_week);
    let numbers = Vec::from_iter(rows.flat_map(|row| row[2].trim().split(", ")));
    assert!(numbers.len() >= 12);

    let decks = fs::read_dir(in_checkout("notebooks/slides")).unwrap();
    let decks =
        Vec::from_iter(decks.map(|entry| entry.unwrap().file_name().into_string().unwrap()));
    for number in numbers {
        let is_its = |deck: &String| deck.trim_prefix("0").starts_with(&format!("{number}-"));
        assert!(decks.iter().any(is_its), "chapter {number}");
    }
}

#[test]
fn skip_only_skips() {
    for name in ["06-cap", "05b-staleness"] {
        let mut talk = Talk::of_chapter(name);
        let before = talk.slides();
        let figure =
            talk.cells.iter_mut().find(|it| it["outputs"].to_string().contains("image/png"));
        figure.unwrap()["metadata"]["slideshow"] = json!({"slide_type": "skip"});

        let after = talk.slides();
        let is_in_before = |slide: &Slide| {
            before.iter().any(|it| (&it.title, &it.cells) == (&slide.title, &slide.cells))
        };
        assert!(after.iter().all(is_in_before), "{name}");
        assert!((1..=4).contains(&(before.len() - after.len())), "{name}");
    }
}

#[test]
fn a_step_is_chosen_by_its_sentence_at_the_position_of_the_controls() {
    let talk = Talk::of_chapter("06-cap");
    let settings = "cell: opening\noutput: 1\nstep: first \"node 2\" and \"answers refused\"";
    talk.write(slide("A", &format!("{settings}\nset: a node = waits for a majority"), ""));
    assert_eq!(talk.slides()[0].view["step"], 8);

    talk.write(slide("A", settings, ""));
    assert_has(talk.failures(), "no step of this run fits");
}

#[test]
fn a_copy_of_a_central_chapter_shows_a_deleted_line_until_its_code_changes() {
    for name in
        ["05-quorums", "05a-linearizability", "06-cap", "07-consensus", "07a-replicated-log"]
    {
        let mut talk = Talk::of_chapter(name);
        assert!(talk.slides().iter().any(|slide| slide.view["deleted"][0].is_number()), "{name}");

        let first = talk.cells.iter_mut().find(|cell| cell["cell_type"] == "code").unwrap();
        first["source"] = json!(format!("{}changed();", source(first)));
        assert_has(talk.failures(), "run `pillars accept`");
    }
}

#[test]
fn a_sentence_about_quorums_outdates_no_slide_of_chapter_5() {
    let mut talk = Talk::of_chapter("05-quorums");
    let place = talk.cells.iter().position(|cell| cell["id"] == "real-stores").unwrap() + 1;
    talk.cells
        .insert(place, prose("ours", "In our department's cluster, $N = 3$ and $R = W = 2$."));
    assert_eq!(talk.failures(), "");
}
