//! The model checker against spin, on the models in `promela/`. Each has the claims `safety` and `liveness`.

use pillars_models::tools::actor::*;
use std::path::Path;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Verdict {
    Holds,
    Unsafe,
    NoProgress,
}

fn output(folder: &Path, program: impl AsRef<Path>, arguments: &[&str]) -> String {
    let program = program.as_ref();
    let done = Command::new(program).args(arguments).current_dir(folder).output();
    let done = done.unwrap_or_else(|why| panic!("{} does not start: {why}", program.display()));
    let text = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
    assert!(done.status.success(), "{text}");
    text
}

/// Spin's verdict under weak fairness.
fn of_spin(model: &str, mistake: usize) -> Verdict {
    static FOLDERS: AtomicUsize = AtomicUsize::new(0);
    let name = format!("pillars-{}-spin-{}", std::process::id(), FOLDERS.fetch_add(1, Relaxed));
    let folder = &std::env::temp_dir().join(name);
    std::fs::create_dir_all(folder).unwrap();
    std::fs::write(folder.join("model.pml"), model).unwrap();
    output(folder, "spin", &[&format!("-DMISTAKE={mistake}"), "-a", "model.pml"]);
    output(folder, "cc", &["-w", "-DNOREDUCE", "-DNFAIR=3", "-o", "pan", "pan.c"]);
    let fails = |claim: &str| {
        let report = output(folder, folder.join("pan"), &["-a", "-f", "-m200000", "-N", claim]);
        if report.contains("errors: 0") {
            assert!(!report.contains("too small") && !report.contains("not completed"), "{report}");
            return false;
        }
        assert!(
            report.contains("assertion violated") || report.contains("acceptance cycle ("),
            "{report}"
        );
        true
    };
    let verdict = if fails("safety") {
        Verdict::Unsafe
    } else if fails("liveness") {
        Verdict::NoProgress
    } else {
        Verdict::Holds
    };
    std::fs::remove_dir_all(folder).unwrap();
    verdict
}

fn of_model_check(system: &System<NoClients>) -> Verdict {
    let checked = system.model_check();
    assert!(checked.holds() || checked.counterexample().is_some(), "{checked}");
    match checked.counterexample() {
        None => Verdict::Holds,
        Some(run) if run.is_endless() => Verdict::NoProgress,
        Some(_) => Verdict::Unsafe,
    }
}

/// Asserts that both checkers give each version its verdict. The index of a version is the model's `MISTAKE`.
pub fn assert_agrees(model: &str, versions: &[(System<NoClients>, Verdict)]) {
    for (mistake, (system, expected)) in versions.iter().enumerate() {
        let verdicts = [of_spin(model, mistake), of_model_check(system)];
        assert_eq!(verdicts, [*expected; 2], "mistake {mistake}");
    }
}
