//! The versions of a lecture that can be run, and the evidence that its public outputs come from the right one.
//!
//! A private cell can change what a later cell prints. So `pillars accept` runs the lecture without its private code too, saves
//! those outputs in the public cells, and records a hash of them. Without that record, they are not published.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::parts::note_in;
use crate::cell::Cell;
use crate::deck::figures::drawing_of;
use crate::outputs::{is_stale_mark, page, plain};
use crate::{Lecture, Result, rust};

/// The field of a notebook's metadata that has the record.
pub const VERIFIED: &str = "pillars_public";

/// Words that any two pieces of code may have in common without affecting each other.
const COMMON_WORDS: [&str; 12] =
    ["let", "mut", "fn", "for", "in", "if", "else", "as", "println", "print", "true", "false"];

/// From the version with the least code to that with the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Version {
    /// The code that students get.
    Students,
    /// That, and the code of the cells that are public apart from their code.
    Shown,
    Whole,
}

impl Lecture {
    /// The code that a cell of the notebook has in a version.
    pub fn code(&self, index: usize, version: Version) -> &str {
        let cell = &self.whole[index];
        match (version, self.public_part(index)) {
            _ if !cell.is_code() => "",
            (Version::Whole, _) => &cell.source,
            (Version::Shown, Some(_)) => &cell.source[..note_in(cell).unwrap_or(cell.source.len())],
            (_, part) => part.map_or("", |part| &part.source),
        }
    }

    /// The version whose run gives the saved outputs of a cell. That is the whole lecture only if they are private.
    pub fn version_for_outputs(&self, index: usize) -> Version {
        let cell = &self.whole[index];
        let has_code_in_note =
            || note_in(cell).is_some_and(|start| rust::has_code(&cell.source[start..]));
        if !cell.is_code()
            || self.public_part(index).is_none()
            || cell.has_tag("remove-output")
            || has_code_in_note()
        {
            Version::Whole
        } else if cell.has_tag("remove-input") {
            Version::Shown
        } else {
            Version::Students
        }
    }

    /// The code of a cell that runs in the whole lecture, but not in this version.
    fn withheld_code(&self, index: usize, version: Version) -> &str {
        let withheld = &self.code(index, Version::Whole)[self.code(index, version).len()..];
        let runs = !withheld.is_empty()
            && !self.whole[index].has_tag("skip-execution")
            && rust::has_code(withheld);
        if runs { withheld } else { "" }
    }

    /// The first cell in which a version lacks any code.
    pub fn first_lack(&self, version: Version) -> Option<usize> {
        (0..self.whole.len()).find(|index| !self.withheld_code(*index, version).is_empty())
    }

    /// The cells of the notebook with the code of a version, and without outputs.
    pub fn cells_to_run(&self, version: Version) -> Vec<Value> {
        let to_run = |cell: &Cell| match cell.is_code() {
            true => Cell {
                source: self.code(cell.index, version).to_owned(),
                outputs: vec![],
                ..cell.clone()
            }
            .to_json(),
            false => cell.to_json(),
        };
        self.whole.iter().map(to_run).collect()
    }

    /// The first withheld cell that may have had an effect on a later output. It has none if its code has no command, and no
    /// name or word in common with the code that is run without it.
    pub fn influence(&self, version: Version) -> Option<usize> {
        let first = self.first_lack(version)?;
        let words = |code: &str| -> BTreeSet<String> {
            let code = rust::without_remarks(code);
            let all = code.split(|c: char| !c.is_alphanumeric() && c != '_');
            all.filter(|it| it.contains(char::is_alphabetic) && !COMMON_WORDS.contains(it))
                .map(str::to_owned)
                .collect()
        };
        let kept = BTreeSet::from_iter(
            (0..self.whole.len()).flat_map(|index| words(self.code(index, version))),
        );

        (first..self.whole.len()).find(|index| {
            let code = self.withheld_code(*index, version);
            regex!(r"(?m)^\s*([:!]|use |impl\b|mod |include!)").is_match(code)
                || !words(code).is_disjoint(&kept)
        })
    }

    /// The first cell whose public outputs need the record, after the withheld cell that makes it necessary.
    fn doubtful_output(&self) -> Option<(usize, usize)> {
        [Version::Students, Version::Shown].into_iter().find_map(|version| {
            let cause = self.influence(version)?;
            let mut later =
                self.public_parts().filter(|part| part.index > cause && !part.outputs.is_empty());
            Some((cause, later.find(|part| self.version_for_outputs(part.index) == version)?.index))
        })
    }

    /// What `pillars accept` records once it has saved each output from its own version, if that needs a record.
    pub fn evidence(&self) -> Option<Value> {
        self.doubtful_output()?;
        let mut hash = Sha256::new();
        for cell in self.whole.iter().filter(|cell| cell.is_code()) {
            hash.update(format!(
                "\0{}\0{}\0",
                cell.source,
                self.code(cell.index, Version::Students).len()
            ));

            // Other programs divide printed text differently, and a new player changes nothing that is shown.
            let outputs = self.public_part(cell.index).into_iter().flat_map(|part| &part.outputs);
            for output in outputs.filter(|output| !is_stale_mark(output)) {
                hash.update(plain(output));
                hash.update(drawing_of(page(output)));
                hash.update(output["evalue"].as_str().unwrap_or_default());
            }
        }
        Some(json!(hex::encode(&hash.finalize()[..8])))
    }

    pub(crate) fn refuse_doubtful_outputs(&self) -> Result<()> {
        match self.doubtful_output() {
            Some((cause, shown)) if self.evidence().as_ref() != self.metadata.get(VERIFIED) => {
                let (name, cause, shown) =
                    (self.path.display(), self.whole[cause].name(), self.whole[shown].name());
                refuse!(
                    "{name}: the output of {shown} may show what the private code in {cause} has computed; run `pillars accept {name}`, which saves the outputs that students get"
                )
            }
            _ => Ok(()),
        }
    }
}
