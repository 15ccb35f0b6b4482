//! What the fourth release offered still works.

use crate::common::pillars;
use crate::earlier::{FOURTH, files_in, files_of, passes};

#[test]
#[ignore = "older: needs git's history"]
fn notebooks_run() {
    let notebooks = files_of(FOURTH, "notebooks-fourth").join("notebooks");
    let mut all = files_in(&notebooks, "ipynb");
    all.retain(|path| !path.starts_with(notebooks.join("exercises")));
    assert!(all.len() > 50, "{all:?}");
    passes(pillars().arg("run").args(all));
}
