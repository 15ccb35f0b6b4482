//! The chapters as they are kept: each ran as it stands, and has the parts that a chapter needs.

use super::{root, source};
use crate::common::notebooks::{chapters, read_notebook as notebook};

/// The text of the cell with a chapter's goals, prerequisites and time. It is the first cell, or follows the opening animation.
pub fn goals_of(chapter: &serde_json::Value) -> String {
    let mut texts = chapter["cells"].as_array().unwrap().iter().map(source);
    texts.find(|text| text.contains("**Time:**")).expect("a chapter states its time")
}

/// A chapter is what its last run wrote, with the course's seed, and a claim is the library's: a
/// figure tried with another seed, or a claim that only prints, must not be given to a class.
#[test]
fn every_chapter_is_kept_as_it_ran() {
    for path in chapters() {
        let name = path.file_stem().unwrap().to_str().unwrap().to_owned();
        let mut seeds = Vec::new();
        for (place, cell) in notebook(&path)["cells"].as_array().unwrap().iter().enumerate() {
            if cell["cell_type"] != "code" {
                continue;
            }
            let id = cell["id"].as_str().unwrap();
            let source = source(cell);
            seeds.extend(source.lines().filter(|l| l.starts_with("const SEED")).map(str::to_owned));
            assert!(!source.contains("fn claim("), "{name}, cell {id} has a claim of its own");
            assert!(cell["execution_count"].is_u64(), "{name}, cell {id} ({place}) did not run");
            for output in cell["outputs"].as_array().unwrap() {
                assert_ne!(output["output_type"], "error", "{name}, cell {id} failed");
                assert_ne!(output["name"], "stderr", "{name}, cell {id} printed to stderr");
            }
        }
        let odd = seeds.iter().find(|line| *line != "const SEED: u64 = 1917;");
        assert_eq!(odd, None, "{name} was run with another seed");
    }
}

/// The table of chapters marks the electives with ◇.
#[test]
fn the_numbers_are_the_reading_order() {
    let table = std::fs::read_to_string(root().join("docs/chapters.md")).unwrap();
    let is_elective = |name: &str| table.contains(&format!("(../notebooks/{name}) ◇"));
    let paths = chapters();
    let names: Vec<&str> =
        paths.iter().map(|it| it.file_name().unwrap().to_str().unwrap()).collect();
    for (at, (path, name)) in paths.iter().zip(&names).enumerate() {
        let chapter = notebook(path);
        let cells = chapter["cells"].as_array().unwrap();
        let (goals, last) = (goals_of(&chapter), source(&cells[cells.len() - 1]));
        let before =
            goals.lines().find(|line| line.contains("**Before this:**")).unwrap_or_default();
        for (place, needed) in names.iter().enumerate().filter(|(_, it)| before.contains(**it)) {
            assert!(
                place <= at && (is_elective(name) || !is_elective(needed)),
                "{name} needs {needed}"
            );
        }
        let later = &names[at + 1..];
        for next in later.first().into_iter().chain(later.iter().find(|it| !is_elective(it))) {
            assert!(
                last.starts_with("**Next:**") && last.contains(next),
                "{name} does not lead to {next}"
            );
        }
    }
}

#[test]
fn every_core_chapter_has_problems_for_pencil_and_paper() {
    let table = std::fs::read_to_string(root().join("docs/chapters.md")).unwrap();
    for path in chapters() {
        let name = path.file_name().unwrap().to_str().unwrap();
        let chapter = notebook(&path);
        let mut cells = chapter["cells"].as_array().unwrap().iter();
        let has_sheet = cells.any(|cell| source(cell).contains("AnswerSheet::new"));
        assert!(has_sheet || table.contains(&format!("(../notebooks/{name}) ◇")), "{name}");
    }
}

#[test]
fn every_chapter_has_a_slider() {
    for path in chapters() {
        let chapter = notebook(&path);
        let mut cells = chapter["cells"].as_array().unwrap().iter();
        assert!(cells.any(|cell| source(cell).contains("slider(")), "{}", path.display());
    }
}

/// On paper a figure is a still. A handout leaves out the words in `<span class="on-screen">`.
#[test]
fn the_usual_instructions_for_controls_are_only_for_the_screen() {
    let instructions = [
        "move the slider",
        "try the slider",
        "press play",
        "play it from",
        "step through",
        "click a ",
    ];
    for path in chapters() {
        for cell in notebook(&path)["cells"].as_array().unwrap() {
            let tags = cell["metadata"]["tags"].as_array();
            if cell["cell_type"] != "markdown"
                || tags.is_some_and(|it| it.contains(&"notebook-only".into()))
            {
                continue;
            }

            let mut printed = source(cell).to_lowercase();
            while let Some(start) = printed.find(r#"<span class="on-screen">"#) {
                let length = printed[start..].find("</span>").expect("a span is not closed");
                printed.replace_range(start..start + length, "");
            }
            let found = instructions.iter().find(|it| printed.contains(**it));
            assert_eq!(found, None, "{}, cell {}", path.display(), cell["id"]);
        }
    }
}

/// Between a question and its folded answer, a cell shows nothing until the reader runs or opens it. The exception is a
/// figure in which the reader looks for the answer with its controls, or a board.
#[test]
fn the_result_of_a_prediction_is_hidden() {
    for path in chapters() {
        let name = path.file_stem().unwrap().to_str().unwrap();
        let (mut is_asked, mut hidden) = (false, 0);
        for cell in notebook(&path)["cells"].as_array().unwrap() {
            let (id, text, metadata) = (&cell["id"], source(cell), &cell["metadata"]);
            if cell["cell_type"] == "markdown" {
                is_asked &= !text.starts_with("<details><summary><b>The answer");
                assert!(!is_asked || !text.starts_with('#'), "{name}: no answer above {id}");
                is_asked |= text.contains("**Predict before you run.**");
            } else if metadata["tags"].as_array().unwrap().contains(&"result".into()) {
                let flags = &metadata["jupyter"];
                let flags =
                    [&metadata["collapsed"], &flags["outputs_hidden"], &flags["source_hidden"]];
                assert!(is_asked && flags == [true; 3], "{name}, cell {id} is not collapsed");
                // JupyterLab still shows the first line of the code, and of the output's HTML.
                assert!(text.starts_with("// Predict, then run this."), "{name}, cell {id}");
                let html = &cell["outputs"][0]["data"]["text/html"];
                assert_eq!(html[0], "<!-- click to show -->\n", "{name}, cell {id}");
                hidden += 1;
            } else if super::has_tag(cell, &["claims"]) {
                assert!(
                    text.starts_with("// Checks"),
                    "{name}: the first line of {id} shows a claim"
                );
            } else if is_asked && cell["outputs"] != serde_json::json!([]) {
                let has_controls = text.contains("explore(") || text.contains(".play()");
                assert!(has_controls, "{name}, cell {id} shows the result");
            }
        }
        assert!(hidden > 0 && !is_asked, "{name} has no prediction, or one without an answer");
    }
}

/// `pillars lint` requires this of chapters and assignments. It also holds for the project, which lint does not check.
#[test]
fn a_collapsed_cell_has_the_tags_that_book_tools_read() {
    for folder in ["notebooks/store", "notebooks/labs"] {
        let ran = crate::common::bare_pillars().arg("lint").arg(root().join(folder)).output();
        let said = crate::common::shown(&ran.unwrap());
        assert!(!said.contains("is collapsed") && !said.contains("pillars: "), "{said}");
    }
}

/// Only slow tests run the labs and the store. The name of a player has a digest of its script, so this test notices at
/// once that the chapters were accepted after a change to the player, and these notebooks were not.
#[test]
fn the_labs_and_the_store_have_the_player_of_the_chapters() {
    let player = |path: &std::path::Path| {
        let text = std::fs::read_to_string(path).unwrap();
        Some(text.split_once("</pillars-run-")?.1.split_once('>')?.0.to_owned())
    };
    let current = chapters().iter().find_map(|path| player(path)).unwrap();

    for folder in ["notebooks/labs", "notebooks/store", "notebooks/store/solved"] {
        let files = std::fs::read_dir(root().join(folder)).unwrap().map(|it| it.unwrap().path());
        for path in files.filter(|it| it.extension() == Some("ipynb".as_ref())) {
            assert_eq!(player(&path).as_ref(), Some(&current), "accept {}", path.display());
        }
    }
}

/// Where an exercise starts from a whole number, a reader answers `850` as readily as `850.0`. A starter such as
/// `let load = 300.0;` would accept only the second: it must be `let load = 300;`, followed by a conversion.
#[test]
fn no_starter_is_a_whole_number_with_a_decimal_point() {
    for path in chapters() {
        let chapter = notebook(&path);
        for cell in
            chapter["cells"].as_array().unwrap().iter().filter(|it| it["cell_type"] == "code")
        {
            for line in source(cell).lines().filter(|line| line.starts_with("let ")) {
                let starter = line.split_once("; // your").and_then(|it| it.0.split_once(" = "));
                let whole = starter.and_then(|(_, value)| value.strip_suffix(".0"));
                let is_number = |it: &str| it.replace('_', "").parse::<i64>().is_ok();
                assert!(!whole.is_some_and(is_number), "{}: {line}", path.display());
            }
        }
    }
}

/// `pillars lab` signs only the chapters with these digests.
#[test]
fn the_program_knows_the_digest_of_each_chapter() {
    let known = std::fs::read_to_string(root().join("src/cli/setup/chapters.sha256")).unwrap();
    assert_eq!(known.lines().count(), chapters().len());
    for path in chapters() {
        let digest =
            hex::encode(<sha2::Sha256 as sha2::Digest>::digest(std::fs::read(&path).unwrap()));
        let line = format!("{digest}  notebooks/{}", path.file_name().unwrap().display());
        assert!(
            known.contains(&line),
            "run `sha256sum notebooks/*.ipynb > src/cli/setup/chapters.sha256`"
        );
    }
}
