//! Tests of figures that need more of the library than the charts.

use super::{figure, meaning};
use crate::prelude::*;
use std::path::Path;

fn rising(title: &str, to: f64) -> Chart {
    Chart::new(title).x("load").y("wait (ms)").line(title, &[0.0, 1.0], &[0.0, to])
}

fn words(diagram: &Diagram) -> String {
    diagram.bundle().text("text/plain").unwrap().to_owned()
}

#[test]
fn several_charts_are_shown_as_panels_with_a_description_of_each() {
    let [a, b] = [rising("slow", 100.0), rising("fast", 10.0)];
    let told = "Figure of 2 panels. \
        Panel 1: slow. Across: load. Up: wait (ms). Line “slow” rises from 0 at 0 to 100 at 1. \
        Panel 2: fast. Across: load. Up: wait (ms). Line “fast” rises from 0 at 0 to 10 at 1.";
    let pair = (a.clone(), b.clone());
    for shown in [&pair as &dyn Rich, &vec![a.clone(), b.clone()], &[a.clone(), b]] {
        assert_eq!(figure::on_screen(|| shown.bundle()).text("text/plain"), Some(told));
    }
    assert!(vec![a; 13].bundle().text("text/plain").unwrap().starts_with("13 charts, but"));
}

#[test]
fn every_figure_is_saved_as_its_extension_says() {
    let run = SpaceTime::of(&["Ann", "Ben"]).message(0, 1, 0.0..2.0, "hello");
    type Save<'a> = &'a dyn Fn(&Path) -> Result<(), String>;
    let figures: [Save; 7] = [
        &|path| rising("Saved", 1.0).size(200, 150).save(path),
        &|path| Diagram::cycle("Saved", &["a", "b"]).save(path),
        &|path| HeatMap::new("Saved", [1], [1], |_, _| 1.0).save(path),
        &|path| Panels::new("Saved", [rising("", 1.0)]).save(path),
        &|path| SpaceTimeDiagram::new("Saved", "ms", &run).save(path),
        &|path| Stepper::new("Saved", "ms", &run).save(path),
        &|path| Timeline::new("Saved", "ms").save(path),
    ];
    let folder = std::env::temp_dir().join(format!("pillars-figures-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    for save in figures {
        // The closure of `explore` may save a figure too.
        let saved = |name: &str| {
            figure::on_screen(|| save(&folder.join(name))).unwrap();
            std::fs::read(folder.join(name)).unwrap()
        };
        let svg = String::from_utf8(saved("a.svg")).unwrap();
        assert!(
            svg.starts_with("<svg")
                && svg.replace('\n', "").contains(">Saved<")
                && saved("a.PNG").starts_with(b"\x89PNG")
        );
        assert!(
            save(&folder.join("a.pdf"))
                .unwrap_err()
                .ends_with(" .svg or .png; change the extension")
        );
        assert!(save(&folder.join("missing/a.svg")).unwrap_err().starts_with("cannot write"));
    }
    std::fs::remove_dir_all(folder).unwrap();
}

#[test]
fn logs_of_a_run_are_those_of_its_replicas() {
    let three = Scenario::nodes(3).reads(0.0).until(100.0).settling(1.0);
    let (outcome, _) = three.trace(|node| Raft::new(node).led_by(0), 0);
    let logs = outcome.logs_at(f64::INFINITY);
    assert_eq!(logs.len(), 3);
    // The leader's log has all entries, and the followers' logs are prefixes of it.
    assert!(logs[0].len() > 1 && logs[0].iter().any(|entry| entry.is_committed));
    assert!(logs.iter().all(|log| log.len() <= logs[0].len()));
    let told = words(&Diagram::logs("At the end", &logs));
    assert!(told.contains("node 0 has 1 1"), "{told}");
}

#[test]
fn a_chain_tells_its_transitions_and_how_many_states_are_left_out() {
    let link = MarkovChain::discrete("up", |_| vec![("up", 0.75), ("down", 0.25)]);
    let told = words(&link.diagram("A link"));
    assert!(told.contains("down to down: 0.25; up to up: 0.75; up to down: 0.25."), "{told}");

    let walk = MarkovChain::continuous((0, 0), |(x, y): (u8, u8)| {
        vec![(((x + 1) % 9, y), 1.0), ((x, (y + 1) % 9), 2.0)]
    });
    let page = walk.bundle().text("text/html").unwrap().to_owned();
    assert!(page.contains("The first 20 of 81 states.") && !page.contains("(5, 0)"));
}

#[test]
fn the_scripts_have_the_same_colours() {
    use meaning::{
        Meaning::{Down, Read, Right, Stale, Write, Wrong},
        NEUTRAL,
    };
    let script = include_str!("stepper/screen/colours.js");
    let hex = |::plotters::style::RGBColor(red, green, blue)| {
        format!("\"#{red:02x}{green:02x}{blue:02x}\"")
    };
    for meaning in [Write, Read, Stale, Right, Wrong, Down] {
        assert!(script.contains(&format!("{meaning:?}: {}", hex(meaning.colour()))));
    }
    assert!(script.contains(&NEUTRAL.map(hex).join(", ")));
}
