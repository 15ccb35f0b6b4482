//! What a student does with a failing run: read it, print in it, save it, and replay it after an edit.

use super::{printed, workplace};
use crate::common::{pillars, shown};
use std::path::Path;

fn edit(file: &Path, old: &str, new: &str) {
    let source = std::fs::read_to_string(file).unwrap();
    assert!(source.contains(old), "{old}");
    std::fs::write(file, source.replace(old, new)).unwrap();
}

/// The exit status of the judge, and all that it says.
fn judge(folder: &Path, words: &str) -> (i32, String) {
    let ran = pillars().current_dir(folder).arg("judge").args(words.split(' ')).output().unwrap();
    (ran.status.code().unwrap(), shown(&ran))
}

#[tier::run]
fn a_saved_run_replays_after_a_print_is_added_and_after_the_repair() {
    let folder = workplace("saved");
    let file = folder.join("key_value.rs");
    edit(&file, "cx.sync();", "/* sync */");
    let (status, said) = judge(&folder, "key_value.rs --stage 4 --save run");
    assert!(
        status == 1 && said.contains("lost: write") && said.contains("wrote run.txt"),
        "{said}"
    );
    let [text, page] =
        ["run.txt", "run.html"].map(|it| std::fs::read_to_string(folder.join(it)).unwrap());
    assert!(text.starts_with("A run of lab 1;") && text.contains("server restarts"), "{text}");
    assert!(
        page.contains("server restarts") && page.contains("<script class=\"pillars-projector\">")
    );

    edit(&file, "/* sync */", r#"eprintln!("<b>wrote</b>"); /* sync */"#);
    let (status, said) = judge(&folder, "key_value.rs --replay run");
    assert!(status == 1 && said.contains("✗ Step"), "{said}");
    let lines: Vec<&str> = said.lines().map(str::trim).collect();
    let print = lines.iter().position(|line| *line == "│ <b>wrote</b>").unwrap();
    let step = lines[..print].iter().rfind(|line| line.starts_with(char::is_numeric)).unwrap();
    assert!(step.contains("server receives from client"), "{said}");

    edit(&file, "/* sync */", "cx.sync();");
    let (status, said) = judge(&folder, "key_value.rs --replay run.txt");
    assert!(status == 1 && said.contains("? The schedule stops with no promise broken"), "{said}");

    let beginning = &text[..text.find("    2. ").unwrap()];
    std::fs::write(folder.join("cut.txt"), beginning).unwrap();
    let (status, said) = judge(&folder, "key_value.rs --replay cut");
    assert!(status == 1 && said.contains("its text ends after step 1"), "{said}");
}

#[tier::run]
fn bad_files_for_a_run_are_refused_and_stay() {
    let folder = workplace("unsaved");
    std::fs::write(folder.join("notes.txt"), "1. mine").unwrap();
    std::fs::write(folder.join("other.txt"), "A run of lab 3; servers in each group: 3\n 1. x")
        .unwrap();
    for (options, words) in [
        ("--save notes", "notes.txt exists and is not a saved run"),
        ("--save nowhere/run", "there is no folder nowhere"),
        ("--replay missing", "cannot read missing.txt"),
        ("--replay notes", "notes cannot be replayed: this is not a saved run"),
        ("--replay other", "this is a run of lab 3, but the solution is one of lab 1"),
    ] {
        let (status, said) = judge(&folder, &format!("key_value.rs {options}"));
        assert!(status == 1 && said.contains(words), "{options}: {said}");
    }
    assert_eq!(std::fs::read_to_string(folder.join("notes.txt")).unwrap(), "1. mine");
}

/// The first panic is in the student's line, and the second within the standard library.
#[tier::run]
fn a_panic_names_its_file_and_line() {
    for mistake in ["_ = self.last[&99].0;", "vec![1].drain(..number as usize + 1);"] {
        let folder = workplace("panics");
        let (file, before) = (folder.join("store.rs"), "*value = call.result(*value);");
        let line =
            std::fs::read_to_string(&file).unwrap().lines().position(|it| it.contains(before));
        edit(&file, before, &format!("{before} {mistake}"));
        let (_, said) = judge(&folder, "key_value.rs --stage 1");
        assert!(said.contains(&format!("(at store.rs:{})", line.unwrap() + 1)), "{said}");
    }
}

#[tier::run]
fn the_checkers_print_nothing_and_a_replay_prints_under_the_step() {
    let actor = r#"data! { struct Echo; }
        impl Actor for Echo {
            type Object = NoClients;
            type Message = u8;
            fn on_start(&mut self, cx: &mut Context<Self>) { cx.broadcast(7) }
            fn on_message(&mut self, _: usize, it: u8, _: &mut Context<Self>) { print!("got "); println!("{it}") }
        }"#;
    let cell = r#"let system = System::of(2, |_| Echo);
        let _ = (system.fuzz(1), system.model_check());
        println!("{}", system.replay("node 0 crashes\nnode 1 receives from node 0: 7"));"#;
    assert_eq!(
        printed(&workplace("echo"), &[actor, cell]),
        "No promise is broken.\n  1. node 0 crashes\n  2. node 1 receives from node 0: 7\n     │ got 7\n"
    );
}

/// With only its own steps left out, this run has over a thousand.
#[tier::full(grading)]
fn a_long_run_is_shrunk_and_a_repeated_call_is_named() {
    let folder = workplace("shrunk");
    edit(&folder.join("store.rs"), "number <= last", "number < last");
    let cell = r#"let report = solution().stage(2);
        println!("{}\n{report}", report.counterexample().unwrap().steps().len());"#;
    let said = printed(&folder, &[":load replicated_log.rs", cell]);
    assert!(said.lines().next().unwrap().parse::<usize>().unwrap() < 100, "{said}");
    assert!(said.contains("had taken effect twice"), "{said}");
}
