//! `pillars judge` on files that define a stand-in for a lab.

use crate::common::notebooks::notebook_of;
use crate::common::{pillars, scratch, shown};
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

/// A lab that passes with the seed 7, and whose report is long.
const LAB: &str = r#"struct Lab(u64);
struct Report(u64, usize);
impl Lab {
    fn seed(self, seed: u64) -> Lab { Lab(seed) }
    fn stage(self, stage: usize) -> Report { Report(self.0, stage) }
    fn judge(self) -> Report { println!("true"); self.stage(0) }
}
impl Report { fn holds(&self) -> bool { self.0 == 7 } }
impl std::fmt::Display for Report {
    fn fmt(&self, to: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(to, "\"stage\" {}\n{}at {}:{}", self.1, "step\n".repeat(50_000), file!(), line!())
    }
}
"#;

fn judge(dir: &Path, name: &str, text: &str) -> Command {
    std::fs::write(dir.join(name), text).unwrap();
    let mut program = pillars();
    program.arg("judge").arg(dir.join(name));
    program
}

#[tier::run]
fn the_report_is_printed_and_decides_the_status() {
    let (dir, text) = (scratch("judged"), format!("{LAB}fn solution() -> Lab {{ Lab(7) }}"));
    for (options, status, stage) in [(&[][..], 0, 0), (&["--seed", "8", "--stage", "2"], 1, 2)] {
        let ran = judge(&dir, "my store.rs", &text).args(options).output().unwrap();
        let report = format!("\"stage\" {stage}\n{}at my store.rs:11\n", "step\n".repeat(50_000));
        assert!(
            ran.status.code() == Some(status) && ran.stdout == report.as_bytes(),
            "{}",
            shown(&ran).replace("step\n", "")
        );
    }
}

#[tier::run]
fn a_broken_solution_fails_with_its_reason() {
    let dir = scratch("misjudged");
    for (code, words) in [
        ("", "has no `fn solution() -> Lab`"),
        ("fn solution() {}", "must return a `Lab`"),
        ("fn solution() -> Lab { 7 }", "--> store.rs:14:24"),
        ("fn solution() -> Lab { todo!() }", "--> store.rs:14: fn solution()"),
        ("fn solution() -> Lab { std::process::exit(0) }", "did not return: the process"),
        ("fn solution() -> Lab { std::process::abort() }", "did not return: the process"),
        ("fn solution() -> Lab { loop {} }", "did not return: it was stopped after 10 s"),
    ] {
        let mut program = judge(&dir, "store.rs", &format!("{LAB}{code}"));
        let ran = program.args(["--timeout", "10"]).output().unwrap();
        assert!(
            ran.status.code() == Some(1) && shown(&ran).contains(words),
            "{code}: {}",
            shown(&ran)
        );
    }
}

#[tier::run]
fn a_notebook_that_is_nested_too_deeply_is_refused_for_that() {
    let deep =
        format!("{{\"cells\":[],\"metadata\":{{\"a\":{}{}}}}}", "[".repeat(200), "]".repeat(200));
    let ran = judge(&scratch("judged-deep"), "deep.ipynb", &deep).output().unwrap();
    let said = String::from_utf8_lossy(&ran.stderr);
    assert!(said.lines().count() == 1 && said.contains("nested more than 127 levels"), "{said}");
}

#[tier::run]
fn a_saved_run_is_named_as_a_shell_reads_it_and_another_file_gets_one_sentence() {
    const WRONG: &str = "use pillars::labs::*;
        data! { struct Guesser {} }
        impl Actor for Guesser {
            type Object = StoreSpec;
            type Message = u8;
            fn on_request(&mut self, id: Request, _: StoreCall, cx: &mut Context<Self>) { cx.reply(id, 77) }
            fn on_message(&mut self, _: usize, _: u8, _: &mut Context<Self>) {}
        }
        fn solution() -> Lab { Lab::key_value(Guesser {}, Guesser {}) }";
    let dir = scratch("judged-runs");
    let said = |options: &[&str]| {
        let ran = judge(&dir, "store.rs", WRONG).args(options).current_dir(&dir).output().unwrap();
        String::from_utf8(ran.stderr).unwrap()
    };
    let saved = said(&["--stage", "1", "--save", "my run; echo hi"]);
    assert!(saved.contains("`--replay 'my run; echo hi.txt'`"), "{saved}");
    std::fs::write(dir.join("other.txt"), "1\n".repeat(100_000)).unwrap();
    let refused = said(&["--replay", "other"]);
    assert!(refused.len() < 200 && refused.contains("this is not a saved run"), "{refused:.300}");
}

#[tier::run]
fn a_notebook_is_judged_by_the_definitions_that_a_run_leaves() {
    let dir = scratch("judged-notebook");
    for (code, status, words) in [
        ("fn solution() -> Lab { Lab(7) }", 0, "at cell 1 of lab.ipynb, line 11"),
        ("fn solution() -> Lab { Lab(7 }", 1, "is not loaded, because it has a syntax error"),
        ("fn solution() -> Lab { Lab(7) }\nsolution();", 0, "at cell 1 of lab.ipynb"),
    ] {
        let ran = judge(&dir, "lab.ipynb", &notebook_of(&[LAB, code])).output().unwrap();
        let said = shown(&ran).replace("step\n", "");
        assert!(ran.status.code() == Some(status) && said.contains(words), "{code}: {said}");
    }
}

#[tier::run]
fn ctrl_c_ends_the_judge() {
    let text = format!("{LAB}fn solution() -> Lab {{ println!(\"begun\"); loop {{}} }}");
    let mut program = judge(&scratch("judge-stopped"), "store.rs", &text);
    let mut child = program.stderr(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stderr.take().unwrap()).lines();
    assert!(lines.any(|line| line.unwrap() == "begun"));
    Command::new("kill").args(["-INT", &child.id().to_string()]).status().unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(130));
    // The pipe ends only when the kernel, which shares it, has ended too.
    lines.for_each(drop);
}

#[tier::run]
fn the_manifest_for_editors_has_each_file_and_replaces_no_other() {
    let dir = scratch("editor");
    let set_up = |name| judge(&dir, name, "").arg("--editor").output().unwrap();
    for name in ["1-server.rs", "store.rs", "store.rs"] {
        assert!(set_up(name).status.success());
    }
    let manifest = dir.join("Cargo.toml");
    let mut cargo = Command::new(env!("CARGO"));
    let read = cargo.args(["metadata", "--no-deps", "--offline", "--manifest-path"]).arg(&manifest);
    let read: serde_json::Value = serde_json::from_slice(&read.output().unwrap().stdout).unwrap();
    // A plain `cargo check` checks the libraries of the default members.
    assert_eq!(read["workspace_default_members"].as_array().unwrap().len(), 2);
    for (package, file) in
        read["packages"].as_array().unwrap().iter().zip(["1-server.rs", "store.rs"])
    {
        let target = &package["targets"][0];
        assert_eq!(target["kind"][0], "lib");
        assert!(target["src_path"].as_str().unwrap().ends_with(file), "{target}");
    }
    std::fs::write(&manifest, "mine").unwrap();
    assert_eq!(set_up("store.rs").status.code(), Some(1));
    assert_eq!(std::fs::read_to_string(&manifest).unwrap(), "mine");
}
