//! The fast engine against evcxr: sequences of cells through both, and the same
//! outcomes. What differs on purpose is listed here, each with its reason, and in
//! docs/reference.md.

mod sequences;

use pillars_engine::Rust;
use sequences::{ASK, kept, run};
use std::collections::BTreeMap;

/// Sequence and cell (from 1) that differ, what the fast engine says, and why.
const DIFFERENCES: &[(&str, usize, &str, &str)] = &[
    ("async", 2, "", "closures, references, and types"),
    ("async", 3, "[value] 1", "`.await` at the top level of a cell"),
    ("async", 4, "", "`.await` at the top level of a cell"),
    ("async", 5, "[value] 2", "`.await` at the top level of a cell"),
    ("a type redefined", 2, "", "a variable whose type is redefined"),
    ("a type redefined", 4, "[value] 1", "a variable whose type is redefined"),
    ("commands", 1, "[CommandError] ", "An unknown command fails with"),
    ("closures", 3, "", "closures, references, and types"),
    ("closures", 4, "[value] 2", "closures, references, and types"),
    ("copies are no moves", 3, "[value] 6", "closures, references, and types"),
    ("crashes", 8, "[value] 1", "variables after a crash"),
    ("threads", 3, "", "types that a later cell settles"),
    ("threads", 4, "", "types that a later cell settles"),
    ("threads", 5, "[value] [0, 1, 2]", "types that a later cell settles"),
    ("references", 1, "[out] 3\n", "closures, references, and types"),
    ("references", 2, "[value] 3", "closures, references, and types"),
    ("references", 3, "[value] 3", "closures, references, and types"),
    ("references", 4, "", "closures, references, and types"),
];

/// The sequence that waits until polars is compiled.
const POLARS: &str = "polars";

#[tier::run]
fn cells_show_what_evcxr_shows() {
    compare(false);
}

#[tier::full(library)]
fn cells_with_polars_show_what_evcxr_shows() {
    compare(true);
}

fn compare(with_polars: bool) {
    let _turn = crate::seeds::set_up("");
    let fast = run("fast", &mut Rust::new(), |_, name| with_polars == (name == POLARS));
    let reference = kept();
    let mut expected: BTreeMap<(&str, usize), (&str, &str)> = BTreeMap::new();
    for (name, cell, says, reason) in DIFFERENCES.iter().filter(|_| !with_polars) {
        expected.insert((name, *cell), (says, reason));
    }
    let mut wrong = 0;
    for (at @ (name, cell), (code, ours)) in &fast {
        let theirs = match reference.get(at) {
            Some((same, theirs)) if same == code => theirs,
            _ => panic!("{name}, cell {cell}, is new: {ASK}"),
        };
        let difference = expected.remove(&(name.as_str(), *cell));
        let right = match difference {
            Some((says, _)) => ours == says && ours != theirs,
            None => ours == theirs,
        };
        if !right {
            wrong += 1;
            println!("{name}, cell {cell}: {code}\n  fast:   {ours}\n  evcxr:  {theirs}");
        }
    }
    assert!(expected.is_empty(), "no such cells: {:?}", expected.keys());
    let page = include_str!("../../../docs/reference.md");
    for (name, cell, _, reason) in DIFFERENCES {
        assert!(
            page.contains(reason),
            "{name}, cell {cell}: docs/reference.md does not list {reason:?}"
        );
    }
    assert_eq!(wrong, 0);
}
