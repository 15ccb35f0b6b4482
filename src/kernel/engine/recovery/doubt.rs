//! Why a value that is computed again may differ from the old one.

use super::log::LoggedRun;
use crate::compiler::CRATE_PREFIX;
use crate::process::functions;
use pillars_ipc::Outcome;
use pillars_jupyter::CellNumber;

/// A reason for doubt. The gravest comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Doubt {
    /// The changes by this cell were not repeated.
    Skipped(CellNumber),
    /// Nor were those by sliders and widgets.
    Handlers,
    /// This cell has run again, and has done this.
    Repeated(CellNumber, &'static str),
}

/// Parts of the symbols by which compiled code gets what differs from run to run. Waiting for a thread involves the clock
/// too, so the thread comes first.
const SYMBOLS: [(&[&str], &str); 3] = [
    (&["6Thread3new"], "may have started a thread again"),
    (
        &["7Instant3now", "7Instant7elapsed", "10SystemTime3now", "10SystemTime7elapsed"],
        "may have read the clock again",
    ),
    (&["7process2id"], "may have read the number of its process again"),
];

impl Doubt {
    /// The doubt about a run that has been repeated with this outcome.
    pub fn about(run: &LoggedRun, again: &Outcome) -> Option<Self> {
        let imported = imported(run);
        let calls = |part: &&str| imported.iter().any(|symbol| symbol.contains(part));
        let observed = [
            (again.had_effects, "had its effects again"),
            (again.read_files, "read a file again"),
            (again.drew_random_bytes, "drew random numbers again"),
            (again.hash_key.is_none() && calls(&"11RandomState3new"), "ordered a hash map anew"),
        ];
        let possible = SYMBOLS.map(|(symbols, deed)| (symbols.iter().any(calls), deed));
        let (_, deed) = observed.into_iter().chain(possible).find(|(holds, _)| *holds)?;
        Some(Self::Repeated(run.cell, deed))
    }

    /// Whether the value may lack a change, and so be in a state that the session had left behind.
    pub fn is_of_missing_change(self) -> bool {
        !matches!(self, Self::Repeated(..))
    }
}

/// The symbols that the code of a run imports, with that of the user's crates whose functions it calls.
fn imported(run: &LoggedRun) -> Vec<String> {
    let (mut unreached, added): (Vec<_>, Vec<_>) =
        run.source.needs.iter().partition(|needed| needed.name.starts_with(CRATE_PREFIX));
    let added = added.iter().filter(|_| run.uses_added_crate).map(|needed| &needed.library);

    let (mut files, mut all) = (Vec::from_iter(added.chain([&run.library])), vec![]);
    while let Some(file) = files.pop() {
        let imported = functions::imported(file);
        // A symbol spells its crate with the length of the name before it.
        let reached = unreached.extract_if(.., |needed| {
            let spelled = format!("{}{}", needed.name.len(), needed.name);
            imported.iter().any(|symbol| symbol.contains(&spelled))
        });
        files.extend(reached.map(|needed| &needed.library));
        all.extend(imported);
    }
    all
}
