//! The kernel, driven by clients that no one here wrote: Jupyter's client, its kernel test suite, and nbconvert. Their
//! environment is set up on first use. The checks in `.ci` run the other Python tests below this folder.

#[path = "../common/mod.rs"]
mod common;

mod course;

use common::notebooks::{notebook_of, without_pngs};
use common::{jupyter, pillars, pytest, scratch, shown};
use std::path::Path;

#[test]
fn the_kernel_passes_jupyters_own_test_suite_and_keeps_its_promises() {
    passes("kernel/test_kernel.py");
}

/// What is committed was made on all processors; here is one.
#[test]
fn the_chapters_on_queues_quorums_and_cap_give_the_same_bytes_again_also_on_one_thread() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks");
    let (out, names) = (scratch("run"), ["01-queueing.ipynb", "05-quorums.ipynb", "06-cap.ipynb"]);
    let mut run = pillars();
    run.arg("run").arg("--output-dir").arg(&out).args(names.map(|name| folder.join(name)));
    let ran = run.env("RAYON_NUM_THREADS", "1").output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
    for name in names {
        let [executed, committed] = [&out, &folder]
            .map(|it| without_pngs(&std::fs::read_to_string(it.join(name)).unwrap()));
        assert!(executed == committed, "{name} is not what it gives when run");
    }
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
fn interrupts_crashes_and_shutdowns_lose_no_file() {
    passes("kernel/test_endings.py");
}

fn passes(file: &str) {
    let ran = pytest(file).output().unwrap();
    assert!(ran.status.success(), "{}", shown(&ran));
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
