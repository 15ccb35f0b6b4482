//! The claims of a chapter test its algorithms: with a mistake planted in an `algorithm` cell, a claim fails.
//!
//! `mistakes/CHAPTER.txt` lists the mistakes. Each begins with a line `%%% ALGORITHM CLAIMS`, the ids of two cells. Lines
//! that begin with `- ` give the text that is replaced, and lines that begin with `+ ` its replacement, if it has one.
//!
//! Where the mistake is in a system of actors, the explanations of its counterexamples are checked too.

use super::has_tag;
use crate::common::notebooks::{chapters, read_notebook};
use crate::common::{pillars, scratch, shown};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// The searches whose counterexamples `explained.txt` checks, by the chapter and the cell of claims.
const SEARCHES: [(&str, &str, &str); 13] = [
    ("04b", "claims-server", "counter().fuzz(1)"),
    ("05", "claims-register", "register(3, 2, 2).fuzz(1)"),
    ("05a", "claims-abd", "register(3, 2, 2).fuzz(1)"),
    ("06b", "claims-forwarder", "forwarders(true).fuzz(1)"),
    ("07", "claims-safety", "paxos(2, 20.0).fuzz(1)"),
    ("07", "claims-log-safety", "watched(2).fuzz(1)"),
    ("07a", "claims-committed", "raft(3).fuzz(1)"),
    ("07a", "claims-repair", "raft(3).fuzz(1)"),
    ("07a", "claims-schedules", "raft(3).fuzz(1)"),
    ("07e", "claims-two-phase", "check_two_phase([true, true])"),
    ("07e", "claims-three-phase", "check_three_phase([true, true])"),
    ("08d", "claims-on-disk", "abd().fuzz(1)"),
    ("08d", "claims-commit-point", "two_phase().fuzz(1)"),
];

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

/// Puts the check of the explanations before the last cell, if the mistake has one of the `SEARCHES`.
fn check_explanations(notebook: &mut Value, chapter: &Path, mistake: &Mistake) -> bool {
    let number = chapter.file_name().unwrap().to_str().unwrap().split('-').next().unwrap();
    let Some((.., search)) = SEARCHES.iter().find(|it| (it.0, it.1) == (number, &*mistake.claims))
    else {
        return false;
    };
    let source = include_str!("explained.txt").replace("SEARCH", search);
    let cell = json!({
        "cell_type": "code", "id": "explained", "metadata": {}, "source": source, "outputs": [], "execution_count": null,
    });
    let cells = notebook["cells"].as_array_mut().unwrap();
    cells.insert(cells.len() - 1, cell);
    true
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

#[tier::run]
fn a_claim_fails_for_each_mistake_in_the_chapter_on_quorums() {
    check_mistakes("05-quorums");
}

/// With `CHAPTER=06-cap`, only for the mistakes of that chapter.
#[tier::full(chapters)]
fn a_claim_fails_for_each_planted_mistake() {
    check_mistakes(&std::env::var("CHAPTER").unwrap_or_default());
}

fn check_mistakes(wanted: &str) {
    let is_wanted = |path: &PathBuf| wanted.is_empty() || path.file_stem().unwrap() == wanted;
    let [folder, out] = ["planted", "planted-run"].map(|it| scratch(&format!("{it}-{wanted}")));
    for name in ["data", "shared"] {
        let original = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks").join(name);
        std::os::unix::fs::symlink(original, folder.join(name)).unwrap();
    }
    let (mut names, mut systems) = (vec![], 0);
    for path in chapters().into_iter().filter(is_wanted) {
        for (number, mistake) in mistakes(&path).iter().enumerate() {
            let name = format!("{number}-{}", path.file_name().unwrap().display());
            let mut notebook = planted(read_notebook(&path), mistake);
            systems += usize::from(check_explanations(&mut notebook, &path, mistake));
            std::fs::write(folder.join(&name), notebook.to_string()).unwrap();
            names.push(name);
        }
    }
    assert!(!names.is_empty(), "the chapter `{wanted}` has no planted mistakes");
    let ran =
        pillars().args(["run", "--timeout", "300", "--output-dir"]).arg(&out).arg(&folder).output();
    let ran = ran.unwrap();
    let mut explained = 0;
    for name in names {
        let notebook = read_notebook(&out.join(&name));
        let claims = notebook["cells"].as_array().unwrap().last().unwrap();
        let error = claims["outputs"].as_array().unwrap().last().map(|it| it["evalue"].to_string());
        assert!(error.is_some_and(|it| it.contains("claim failed")), "{name}: {}", shown(&ran));

        let check = notebook["cells"].as_array().unwrap().iter().find(|it| it["id"] == "explained");
        let outputs = check.map(|it| it["outputs"].to_string()).unwrap_or_default();
        assert!(!outputs.contains("evalue"), "{name}: {outputs}");
        explained += usize::from(outputs.contains("explained: "));
    }
    // Some mistakes only cost time or messages, and have no counterexample.
    assert!(2 * explained >= systems, "only {explained} of {systems} mistakes have an explanation");
}
