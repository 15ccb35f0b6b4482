//! The claims of a chapter test its algorithms: with a mistake planted in an `algorithm` cell, a claim fails.
//!
//! `mistakes/CHAPTER.txt` lists the mistakes. Each begins with a line `%%% ALGORITHM CLAIMS`, the ids of two cells. Lines
//! that begin with `- ` give the text that is replaced, and lines that begin with `+ ` its replacement, if it has one.

use crate::common::notebooks::{chapters, read_notebook};
use crate::common::{pillars, scratch, shown};
use crate::has_tag;
use serde_json::Value;
use std::path::{Path, PathBuf};

struct Mistake {
    algorithm: String,
    claims: String,
    right: String,
    wrong: String,
}

fn mistakes(chapter: &Path) -> Vec<Mistake> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/notebooks/mistakes");
    let file = folder.join(chapter.file_name().unwrap()).with_extension("txt");
    let text = std::fs::read_to_string(file).unwrap_or_default();
    let mistake = |part: &str| {
        let (algorithm, claims) = part.lines().next().unwrap().split_once(' ').unwrap();
        let [right, wrong] = ['-', '+'].map(|sign| {
            let lines = part.lines().skip(1).filter(|line| line.starts_with(sign));
            lines.map(|line| line.get(2..).unwrap_or_default()).collect::<Vec<_>>().join("\n")
        });
        Mistake { algorithm: algorithm.to_owned(), claims: claims.to_owned(), right, wrong }
    };
    text.split("%%% ").skip(1).map(mistake).collect()
}

/// The chapter with a mistake, and with only the cells that the claims need: the definitions, and the experiments that
/// follow the algorithm.
fn planted(mut chapter: Value, mistake: &Mistake) -> Value {
    let cells = chapter["cells"].as_array_mut().unwrap();
    let [algorithm, claims] = [&mistake.algorithm, &mistake.claims].map(|id| {
        cells.iter().position(|cell| cell["id"] == **id).unwrap_or_else(|| panic!("no cell {id}"))
    });
    let lines = cells[algorithm]["source"].as_array().unwrap();
    let source: String = lines.iter().filter_map(Value::as_str).collect();
    assert_eq!(
        source.matches(&mistake.right).count(),
        1,
        "{}: {}",
        mistake.algorithm,
        mistake.right
    );
    cells[algorithm]["source"] = source.replace(&mistake.right, &mistake.wrong).into();
    let is_needed = |(place, cell): &(usize, Value)| {
        let is_definition = has_tag(cell, &["parameters", "model", "algorithm"]);
        let is_experiment = *place > algorithm && has_tag(cell, &["experiment"]);
        *place == claims || (is_definition || is_experiment) && !has_tag(cell, &["exercise"])
    };
    *cells = cells.drain(..=claims).enumerate().filter(is_needed).map(|(_, cell)| cell).collect();
    chapter
}

#[test]
fn every_algorithm_has_a_mistake_to_plant() {
    for path in chapters() {
        let (chapter, mistakes) = (read_notebook(&path), mistakes(&path));
        for cell in chapter["cells"].as_array().unwrap() {
            let is_algorithm = has_tag(cell, &["algorithm"]) && !has_tag(cell, &["exercise"]);
            let has_mistake = mistakes.iter().any(|it| cell["id"] == it.algorithm);
            assert_eq!(is_algorithm, has_mistake, "{}, cell {}", path.display(), cell["id"]);
        }
        for mistake in &mistakes {
            assert_ne!(mistake.right, mistake.wrong);
            planted(chapter.clone(), mistake);
        }
    }
}

/// With `CHAPTER=06-cap`, only for the mistakes of that chapter.
#[test]
#[ignore = "mistakes: compiles every algorithm of the course"]
fn a_claim_fails_for_each_planted_mistake() {
    let wanted = std::env::var("CHAPTER").unwrap_or_default();
    let is_wanted = |path: &PathBuf| wanted.is_empty() || path.file_stem().unwrap() == &*wanted;
    let [folder, out] = ["planted", "planted-run"].map(|it| scratch(&format!("{it}-{wanted}")));
    for name in ["data", "shared"] {
        let original = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks").join(name);
        std::os::unix::fs::symlink(original, folder.join(name)).unwrap();
    }
    let mut names = vec![];
    for path in chapters().into_iter().filter(is_wanted) {
        for (number, mistake) in mistakes(&path).iter().enumerate() {
            let name = format!("{number}-{}", path.file_name().unwrap().display());
            let notebook = planted(read_notebook(&path), mistake);
            std::fs::write(folder.join(&name), notebook.to_string()).unwrap();
            names.push(name);
        }
    }
    assert!(!names.is_empty(), "the chapter `{wanted}` has no planted mistakes");
    let ran =
        pillars().args(["run", "--timeout", "300", "--output-dir"]).arg(&out).arg(&folder).output();
    let ran = ran.unwrap();
    for name in names {
        let notebook = read_notebook(&out.join(&name));
        let claims = notebook["cells"].as_array().unwrap().last().unwrap();
        let error = claims["outputs"].as_array().unwrap().last().map(|it| it["evalue"].to_string());
        assert!(error.is_some_and(|it| it.contains("claim failed")), "{name}: {}", shown(&ran));
    }
}
