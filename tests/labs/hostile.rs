//! What a student sees of a solution that goes wrong, in whatever way.

use super::{printed, workplace};
use crate::common::{pillars, shown};

/// A client that answers 0 to every call, after it has misbehaved in the way that its field chooses.
const CLIENT: &str = r#"use pillars::labs::*;
data! { struct Odd { way: usize, calls: usize } }
fn deep(depth: u64) -> u64 { let room = std::hint::black_box([depth; 100]); deep(depth + 1) + room[7] }
impl Actor for Odd {
    type Object = StoreSpec;
    type Message = ();
    fn on_request(&mut self, id: Request, _: StoreCall, cx: &mut Context<Self>) {
        self.calls += 1;
        match self.way {
            0 => panic!("oh dear"),
            1 => loop {},
            2 => std::process::exit(0),
            3 => _ = deep(0),
            4 => loop { std::mem::forget(std::hint::black_box(vec![1_u8; 1 << 24])) },
            5 => loop { std::thread::sleep(std::time::Duration::from_secs(100)) },
            _ => println!("answering"),
        }
        cx.reply(id, 0);
    }
    fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) {}
}
fn odd(way: usize) -> Lab { Lab::key_value(Odd { way, calls: 0 }, Odd { way, calls: 0 }) }"#;

#[tier::full(grading)]
fn a_solution_that_ends_hangs_or_grows_gets_a_clear_result() {
    let each = r#"for way in 0..6 { println!("{}\n§", odd(way).stage(1)) }"#;
    let said = printed(&workplace("odd"), &[CLIENT, each]);
    let reports: Vec<&str> = said.split('§').collect();
    let ended = "its process has ended";
    let expected = ["oh dear", "every handler returns", ended, ended, "1 GiB", "after 20 seconds"];
    for (way, words) in expected.into_iter().enumerate() {
        let report = reports[way];
        assert!(report.contains("0 of 15 points") && report.contains(words), "{way}: {report}");
    }
}

#[tier::run]
fn a_failure_replays_and_an_invariant_counts_except_in_grading() {
    let cell = r#"let report = odd(6).stage(1);
        assert_eq!(report.to_string(), odd(6).stage(1).to_string());
        let run = report.counterexample().unwrap();
        assert_eq!((run.steps().len(), run.broken().unwrap().property), (1, "the answers are linearizable"));
        let idle = odd(6).invariant("no calls", |nodes| nodes.of::<Odd>().all(|it| it.calls == 0));
        println!("{}", idle.stage(1));
        for lab in [1, 2] {
            let graded = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| grade(&idle, lab, 1, 1)));
            println!("graded: {}", graded.unwrap_err().downcast::<String>().unwrap());
        }"#;
    let said = printed(&workplace("replayed"), &[CLIENT, cell]);
    assert_eq!(said.matches("answering").count(), 1, "only the shown run prints: {said}");
    assert!(said.contains("│ answering"), "{said}");
    for words in [
        "The promise “no calls” is broken",
        "graded: The promise “the answers are linearizable” is broken",
        "graded: `solution` returns a solution of lab 1, but this is lab 2",
    ] {
        assert!(said.contains(words), "{words}: {said}");
    }
}

#[tier::run]
fn stable_storage_is_no_substitute_for_the_disk() {
    let file = workplace("stable").join("key_value.rs");
    let stable = "fn has_stable_storage(&self) -> bool { true }\n    fn on_start(";
    let text = std::fs::read_to_string(&file).unwrap();
    std::fs::write(&file, text.replace("cx.sync();", "").replace("fn on_start(", stable)).unwrap();
    let ran = pillars().arg("judge").arg(&file).output().unwrap();
    let said = shown(&ran);
    assert_eq!(ran.status.code(), Some(1), "{said}");
    assert!(said.contains("remove `has_stable_storage`"), "{said}");
}

#[tier::run]
fn a_half_finished_solution_gets_part_of_the_points_and_a_next_step() {
    let file = workplace("half").join("key_value.rs");
    std::fs::write(&file, std::fs::read_to_string(&file).unwrap().replace("cx.sync();", ""))
        .unwrap();
    let ran = pillars().arg("judge").arg(&file).output().unwrap();
    let said = shown(&ran);
    assert_eq!(ran.status.code(), Some(1), "{said}");
    for words in
        ["Stage 4, “Crashes”, fails", "server crashes and loses", "this stage: Make durable"]
    {
        assert!(said.contains(words), "{words}: {said}");
    }
    assert!(said.contains("25 of 25") && said.contains("0 of 25"), "{said}");
}
