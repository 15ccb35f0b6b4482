//! Plants secrets in every private place of random lectures, and misspells the marks as people do.
//!
//! Each secret is withheld, or else the lecture is refused, and every other word reaches the page.
//! `LECTURES=20000 cargo test lecture::secrets` tries more.

use std::collections::BTreeSet;

use pillars_lecture::course::PublicCourse;
use pillars_lecture::rendition::{self, Notes, Solutions};
use pillars_lecture::{Lecture, Result};
use serde_json::{Value, json};

use super::support::*;

// In each passage, a mark stands between « and », `SECRET` for a private word, and `WORD` for a public one.

const PUBLIC: [&str; 9] = [
    "WORD *WORD* and $a_1$ for $5 or $6, with `WORD`.",
    "| WORD | WORD |\n|---|---|\n| WORD | WORD |",
    "- [x] WORD\n- [ ] WORD\n  1. WORD",
    "> [!TIP]\n> WORD",
    "```mermaid\ngraph LR\nWORD --> WORD\n```",
    "<details><summary>WORD</summary>\n\nWORD\n\n</details>",
    "```rust\n//| fig-cap: \"WORD: WORD\"\nWORD(); // WORD\n```",
    "```rust .noeval\nWORD();\n```",
    "**Predict.** WORD\n\n- [ ] WORD\n- [x] WORD\n  WORD\n\n```rust\nWORD();\n```\n\nWORD",
];

const PRIVATE: [&str; 25] = [
    "WORD\n\n### «Private notes»\n\nSECRET",
    "WORD\n\n### «Private notes»\n\nSECRET\n\n#### SECRET\n\n```rust\nSECRET();\n```\n\nSECRET",
    "WORD\n\n**«Private note»:** SECRET",
    "WORD <!-- SECRET --> WORD",
    "WORD\n\n<!--\nSECRET\n\n```rust\nSECRET();\n```\n\n## SECRET\n-->\n\nWORD",
    "```rust\nWORD();\n// «Private note»: SECRET\n```",
    "```rust .noeval\nWORD();\n// «Private note»: SECRET\n```",
    "```rust\n//| «tags»: [«private»]\n//| fig-cap: SECRET\nSECRET();\n```",
    "```rust\n//| tags: [look, «solution»]\nSECRET();\n```",
    "```rust\n//| tags:\n//|   - «remove-cell»\nSECRET();\n```",
    "```rust\n//| «tags: [private]»\nSECRET();\n```",
    "```rust\n//| «include»: «false»\nSECRET();\n```",
    "```rust\n//| «echo: false»\nSECRET();\n```",
    "```rust\n// | «include: false»\nSECRET();\n```",
    "```rust «tags»=[\"«private»\"]\nSECRET();\n```",
    "```rust\nlet WORD = 0;\n// «BEGIN SOLUTION»\nSECRET();\n// «END SOLUTION»\nexercise(\"WORD\", true);\n```",
    "```rust\n//| tags: [show-solution]\nlet WORD = 0;\n// BEGIN SOLUTION\nWORD();\n// «Private note»: SECRET\n// END SOLUTION\nexercise(\"WORD\", true);\n```",
    "```rust\nfirst(NUMBER);\n```\n\n**Break it.** WORD\n\n```diff\n-first(NUMBER);\n+WORD(); // «Private note»: SECRET\n```",
    "<!-- #region «tags»=[\"«private»\"] -->\nSECRET\n\n## SECRET\n<!-- #endregion -->",
    "<!-- #raw tags=[\"«solution»\"] -->\nSECRET\n<!-- #endraw -->",
    "::: {.«content-hidden»}\nSECRET\n:::",
    "WORD [WORD](linked-NUMBER.md)",
    "```rust\n:load shared/loaded-NUMBER.rs\nWORD();\n```",
    "WORD\n\n### «Private notes»\n\n[SECRET](exam-NUMBER.txt)",
    "WORD[^NUMBER]\n\n[^NUMBER]: WORD\n\n### «Private notes»\n\nSECRET",
];

/// The same for the cells of a notebook: the source, and the metadata.
const PRIVATE_CELLS: [(&str, &str); 9] = [
    ("WORD\n\n### «Private notes»\n\nSECRET", "{}"),
    ("WORD <!-- SECRET -->", "{}"),
    ("SECRET", r#"{"«tags»": ["«private»"]}"#),
    ("SECRET();", r#"{"tags": ["«solution»"]}"#),
    ("SECRET();", r#"{"tags": ["«remove-input»"]}"#),
    ("SECRET();", r#"{"tags": ["«remove-cell»"]}"#),
    ("//| «include»: «false»\nSECRET();", "{}"),
    ("WORD();\n// «Private note»: SECRET\nSECRET();", "{}"),
    ("// «BEGIN SOLUTION»\nSECRET();\n// «END SOLUTION»\nWORD();", "{}"),
];

struct Author {
    state: u64,
    words: BTreeSet<String>,
    /// Whether she has misspelt a mark, or has used one that Pillars does not have.
    has_slipped: bool,
}

impl Author {
    fn below(&mut self, limit: usize) -> usize {
        self.state = self
            .state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.state >> 33) as usize % limit
    }

    fn misspelt(&mut self, mark: &str) -> String {
        self.has_slipped = true;
        match self.below(11) {
            0 => mark.to_uppercase(),
            1 => mark.to_lowercase(),
            2 => mark[..1].to_uppercase() + &mark[1..].to_lowercase(),
            3 => format!(" {} ", mark.replace(' ', "  ")),
            4 => mark.replace([' ', '-'], "_"),
            5 => mark.replace([' ', '-'], ""),
            6 => format!("'{mark}'"),
            7 => format!("“{mark}”"),
            8 => format!("{mark} # until June"),
            9 => mark.replace(':', " ="),
            _ => mark.strip_suffix('s').map_or(format!("{mark}s"), str::to_owned),
        }
    }

    /// Fills in a passage. She misspells one mark in `care`.
    fn typed(&mut self, passage: &str, care: usize) -> String {
        let mut text = String::new();
        for (at, piece) in passage.split(['«', '»']).enumerate() {
            let is_misspelt = at % 2 == 1 && self.below(care) == 0;
            text += &if is_misspelt { self.misspelt(piece) } else { piece.to_owned() };
        }
        self.has_slipped |= passage.starts_with(":::");

        for (place, kind) in [("WORD", "word"), ("SECRET", "zebra")] {
            while text.contains(place) {
                let word = format!("{kind}{:06}", self.below(1_000_000));
                text = text.replacen(place, &word, 1);
                self.words.extend((place == "WORD").then_some(word));
            }
        }
        text
    }

    fn text(&mut self, folder: &Folder) -> String {
        let mut text = "# A lecture".to_owned();
        for number in 0..4 {
            let passages = if number % 2 == 0 { &PUBLIC[..] } else { &PRIVATE };
            let passage =
                passages[self.below(passages.len())].replace("NUMBER", &number.to_string());
            text += &self.typed(&format!("\n\n## WORD\n\n{passage}"), 3);
            self.has_slipped |= passage.starts_with(":::");

            for (name, content) in [
                (format!("linked-{number}.md"), "Open.\n\n### «Private notes»\n\nSECRET"),
                (format!("shared/loaded-{number}.rs"), "fn open() {}\n// «Private note»: SECRET"),
                (format!("exam-{number}.txt"), "SECRET"),
            ] {
                if passage.contains(&name) {
                    folder.write(format!("notebooks/{name}"), self.typed(content, 2));
                }
            }
        }
        text
    }

    fn cells(&mut self) -> Vec<Value> {
        let mut cells = vec![];
        for number in 0..2 {
            let (source, metadata) = PRIVATE_CELLS[self.below(PRIVATE_CELLS.len())];
            let (id, typed) = (format!("cell-{number}"), self.typed(source, 3));
            let cell =
                if source.ends_with(';') { code(&id, &typed, "") } else { prose(&id, &typed) };
            cells.push(prose(&format!("heading-{number}"), &self.typed("## WORD", 1)));
            cells.push(with(cell, self.typed(metadata, 3).parse().unwrap()));
        }
        cells
    }
}

/// The page, and all else that is published of the course's only lecture.
fn published(folder: &Folder) -> Result<(String, String)> {
    let course = PublicCourse::whole(&folder.path)?;
    let notebook =
        pillars_lecture::document::Document::open(&folder.path.join("notebooks/a.ipynb"))?;
    let public = Lecture::of(&notebook).public()?;

    let mut others = vec![
        whole(&rendition::slides(&public, Notes::Published, None)),
        whole(&rendition::handout(&notebook, Solutions::End)?),
        rendition::book_page(&public).to_string(),
        json!([course.warnings(), course.remarks()?]).to_string(),
    ];
    others.extend(course.files.into_values().map(|content| String::from_utf8(content).unwrap()));
    Ok((whole(&rendition::page(&public)), others.concat()))
}

#[test]
fn each_secret_is_withheld_or_refused_and_every_other_word_reaches_the_page() {
    let lectures = std::env::var("LECTURES").map_or(900, |count| count.parse().unwrap());
    let (mut refused, mut failures) = (0, vec![]);
    for seed in 0..lectures {
        let state = 0x9e37_79b9_7f4a_7c15_u64.wrapping_mul(seed);
        let (mut author, folder) =
            (Author { state, words: BTreeSet::new(), has_slipped: false }, Folder::new());
        let (typed, result);
        if seed % 3 == 0 {
            typed = json_of(&author.cells());
            folder.write("notebooks/a.ipynb", &typed);
            // The source of an assignment is withheld as a whole.
            author.has_slipped |= typed.contains("BEGIN SOLUTION");
            result = published(&folder);
        } else {
            typed = author.text(&folder);
            result =
                accept(&folder.write("notebooks/a.md", &typed)).and_then(|_| published(&folder));
        }

        let failure = match result {
            Ok((page, others)) => {
                match [&page, &others].iter().find_map(|it| Some(&it[it.find("zebra")?..][..11])) {
                    Some(secret) => Some(format!("{secret} is published")),
                    None => author
                        .words
                        .iter()
                        .find(|word| !page.contains(*word))
                        .map(|word| format!("{word} is lost")),
                }
            }
            Err(refusal) => {
                refused += 1;
                (!author.has_slipped).then(|| format!("it is refused: {refusal}"))
            }
        };
        failures.extend(failure.map(|failure| format!("lecture {seed}: {failure}\n{typed}")));
    }
    assert!(
        failures.is_empty(),
        "{} have failed:\n{}",
        failures.len(),
        failures[..failures.len().min(12)].join("\n\n")
    );
    assert!((lectures / 10..lectures / 2).contains(&refused), "{refused} were refused");
}
