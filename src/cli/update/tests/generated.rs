//! Both sides edit, add, delete, move, split and duplicate cells at random.

use std::collections::BTreeSet;

use super::*;
use crate::notebook::document::has_tag;

/// Makes random changes. Each text that it writes has a word of its own, by which it can be found again.
struct Author {
    state: u64,
    name: &'static str,
}

impl Author {
    fn below(&mut self, limit: usize) -> usize {
        self.state = self
            .state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.state >> 33) as usize % limit
    }

    fn word(&mut self) -> String {
        let number = self.below(1_000_000_000);
        format!("{}{number:09}", self.name)
    }

    fn cell(&mut self) -> Value {
        let (id, text) = (self.word(), format!("{}\n{}", self.word(), self.word()));
        match self.below(5) {
            0 | 1 => prose(&id, &text),
            2 | 3 => code(&id, &text, self.name),
            _ => answer(&id, &text),
        }
    }

    fn change(&mut self, before: &[Value]) -> Vec<Value> {
        let mut cells = before.to_vec();
        for _ in 0..self.below(7) {
            let (at, to) = (self.below(cells.len()), self.below(cells.len()));
            let text = source(&cells[at]).to_owned();
            match self.below(9) {
                0 | 1 => cells[at]["source"] = json!(format!("{text}\n{}", self.word())),
                2 => cells[at]["source"] = json!(self.word()),
                3 => cells.insert(to, self.cell()),
                4 if cells.len() > 1 => _ = cells.remove(at),
                5 => {
                    let cell = cells.remove(at);
                    cells.insert(to, cell);
                }
                6 => {
                    let (first, second) = text.split_once('\n').unwrap_or((&text, ""));
                    cells.insert(at, cells[at].clone());
                    (cells[at]["source"], cells[at + 1]["source"]) = (json!(first), json!(second));
                    cells[at + to % 2]["id"] = json!(self.word());
                }
                // The duplicate has the same id, as after pasting in a text editor.
                7 => cells.insert(to, cells[at].clone()),
                _ => cells[at]["metadata"]["slide"] = json!(self.word()),
            }
        }
        // Jupyter gives a new id to the second of two namesakes.
        document(&cells).cells().to_vec()
    }
}

fn words_of(cells: &[Value], name: &str) -> BTreeSet<String> {
    let texts = cells
        .iter()
        .flat_map(|cell| [source(cell), cell["metadata"]["slide"].as_str().unwrap_or("")]);
    texts
        .flat_map(str::split_whitespace)
        .filter(|word| word.starts_with(name))
        .map(str::to_owned)
        .collect()
}

fn assert_valid(cells: &[Value], seed: u64) {
    // Reading repairs ids that are missing or repeated, and refuses other faults.
    assert_eq!(document(cells).cells(), cells, "seed {seed}");
    for cell in cells {
        let is_code = cell["cell_type"] == "code";
        assert_eq!(
            ["outputs", "execution_count"].map(|it| cell.get(it).is_some()),
            [is_code; 2],
            "seed {seed}"
        );
    }
}

#[test]
fn no_text_of_the_user_is_lost_and_a_second_update_changes_nothing() {
    let mut kinds = std::collections::HashSet::new();
    for seed in 0..400 {
        let mut user = Author { state: seed, name: "user" };
        let mut source_of_updates = Author { state: !seed, name: "upstream" };
        let mut base: Vec<Value> = (0..10).map(|_| source_of_updates.cell()).collect();
        let mut copy = base.clone();

        // Later rounds meet what earlier updates have put into the notebook.
        for _ in 0..3 {
            let (ours, theirs) = (user.change(&copy), source_of_updates.change(&base));
            let (merged, findings) = merge(&base, &ours, &theirs);
            assert_valid(&merged, seed);
            assert_eq!(words_of(&merged, "user"), words_of(&ours, "user"), "seed {seed}");
            assert_eq!(merge(&theirs, &merged, &theirs), (merged.clone(), vec![]), "seed {seed}");
            assert_eq!(merge(&base, &base, &theirs), (theirs.clone(), vec![]), "seed {seed}");
            assert_eq!(sources(&merge(&base, &ours, &base).0).len(), ours.len(), "seed {seed}");

            // Each cell of the newer version is in effect, unless the user has changed or deleted that cell.
            for new in &theirs {
                let find = |cells: &[Value]| {
                    cells.iter().find(|it| id(it) == id(new)).map(|it| source(it).to_owned())
                };
                let is_users = find(&ours) != find(&base);
                assert!(is_users || find(&merged).as_deref() == Some(source(new)), "seed {seed}");
                if findings.contains(&Finding::Conflict(id(new).to_owned())) {
                    let below = merged.iter().skip_while(|it| id(it) != id(new)).nth(1).unwrap();
                    assert!(
                        has_tag(below, "private") && source(below).contains(source(new)),
                        "seed {seed}"
                    );
                }
            }
            kinds.extend(findings.iter().map(std::mem::discriminant));
            (base, copy) = (theirs, merged);
        }
    }
    assert_eq!(kinds.len(), 6, "the test meets every finding about cells");
}
