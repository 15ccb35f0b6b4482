//! The kernel, driven by clients that no one here wrote: Jupyter's client, its kernel test suite, and nbconvert. Their
//! environment is set up on first use. `.ci/run` and `.ci/full` run all the Python tests below this folder.

mod course;

use crate::common::notebooks::notebook_of;
use crate::common::{jupyter, pillars, pytest, scratch, shown};
use std::path::Path;

#[test]
fn the_kernel_passes_jupyters_own_test_suite() {
    let ran = pytest("kernel/test_kernel.py::RustKernel").output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
}

#[test]
fn nbconvert_gives_the_saved_outputs_of_the_lecture_on_queues() {
    let lecture = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks/short/queues.ipynb");
    let executed = scratch("executed");
    let mut nbconvert = jupyter("jupyter");
    nbconvert.args(["nbconvert", "--execute", "--to=notebook", "--output-dir"]).arg(&executed);
    let ran = nbconvert.arg(&lecture).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));

    let ran = pillars().arg("check").arg(lecture).arg("--executed").arg(executed).output().unwrap();
    assert!(shown(&ran).contains("queues.ipynb: unchanged"), "{}", shown(&ran));
}

#[test]
fn the_doctor_runs_a_cell_and_tells_if_none_can_run() {
    let doctor =
        |wrapper: &str| pillars().arg("doctor").env("PILLARS_WRAPPER", wrapper).output().unwrap();
    let ran = doctor("");
    assert!(shown(&ran).contains("ok       cell        a cell with"), "{}", shown(&ran));
    let ran = doctor("false");
    assert!(!ran.status.success() && shown(&ran).contains("problem  cell"), "{}", shown(&ran));
}

#[test]
fn a_failing_claim_fails_nbconvert_and_pillars_run() {
    let dir = scratch("claims");
    let notebook = dir.join("wrong.ipynb");
    std::fs::write(
        &notebook,
        notebook_of(&["claim(\"one is one\", 1 == 1);", "claim(\"one is two\", 1 == 2);"]),
    )
    .unwrap();
    let ran = jupyter("jupyter")
        .args(["nbconvert", "--execute", "--to", "notebook", "--output", "out.ipynb"])
        .arg(&notebook)
        .output()
        .unwrap();
    assert!(!ran.status.success() && shown(&ran).contains("one is two"), "{}", shown(&ran));

    let ran = pillars().arg("run").arg(&notebook).output().unwrap();
    let said = shown(&ran);
    assert_eq!(ran.status.code(), Some(1), "{said}");
    for named in ["wrong.ipynb", "Panic", "claim failed: one is two"] {
        assert!(said.contains(named), "{named:?} is missing in: {said}");
    }
}
