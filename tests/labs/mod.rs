//! The term project, through a kernel: correct solutions get all points, and mistakes lose some.
//!
//! `tests/labs/solutions` has the solutions of the labs, and `tests/labs/mistakes` what is planted in them. With `LAB_SEEDS=N` each test
//! tries N seeds instead of one.

mod debugging;
mod hostile;
mod planted;
mod planting;
mod solved;
mod store_planted;

use crate::common::notebooks::{notebook_of, read_notebook};
use crate::common::{pillars, scratch, shown};
use std::path::{Path, PathBuf};

fn seeds() -> u64 {
    std::env::var("LAB_SEEDS").map_or(1, |it| it.parse().unwrap())
}

fn here() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/labs")
}

/// A new folder with a copy of all solutions.
fn workplace(name: &str) -> PathBuf {
    let folder = scratch(&format!("lab-{name}"));
    for file in std::fs::read_dir(here().join("solutions")).unwrap().map(Result::unwrap) {
        std::fs::copy(file.path(), folder.join(file.file_name())).unwrap();
    }
    folder
}

/// Runs cells in a folder, and returns what they print.
fn printed(folder: &Path, cells: &[&str]) -> String {
    let path = folder.join("test.ipynb");
    std::fs::write(&path, notebook_of(cells)).unwrap();
    let ran = pillars().args(["run", "--in-place"]).arg(&path).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
    let notebook = read_notebook(&path);
    let cells = notebook["cells"].as_array().unwrap().iter();
    let outputs = cells.flat_map(|cell| cell["outputs"].as_array().unwrap());
    let texts = outputs.filter(|it| it["name"] == "stdout").filter_map(|it| it["text"].as_array());
    texts.flatten().filter_map(|line| line.as_str()).collect()
}
