//! Each solved step of the guided store passes the fuzzer, and fails it with any of its mistakes. The code is that of the
//! notebooks in `notebooks/store/solved`.
//!
//! The first seed is the course's. A mistake that names the words of its report is rare, and must be found with each seed.

use super::planting::{mistakes, plant_all};
use super::{here, printed, seeds};
use crate::common::scratch;
use std::path::PathBuf;

const STEPS: [&str; 6] =
    ["1-register", "2-election", "3-log", "4-store", "5-snapshots", "6-membership"];

fn listed(step: &str) -> String {
    std::fs::read_to_string(here().join(format!("mistakes/store/{step}.txt"))).unwrap()
}

/// A new folder with a copy of all solved steps.
fn workplace(name: &str) -> PathBuf {
    let (folder, solved) = (scratch(name), here().join("../../notebooks/store/solved"));
    for file in STEPS.map(|step| format!("{step}.ipynb")) {
        std::fs::copy(solved.join(&file), folder.join(&file)).unwrap();
    }
    folder
}

#[tier::run]
fn each_mistake_names_one_place_in_the_notebooks() {
    for step in STEPS {
        let text = listed(step);
        let (mistakes, _) = mistakes(&text);
        assert!(mistakes.len() >= 3, "{step}");
        plant_all(&workplace("store-places"), &mistakes);
    }
}

#[tier::full(grading)]
fn register() {
    the_fuzzer_finds_the_mistakes_and_passes_the_solution("1-register");
}

#[tier::full(grading)]
fn election() {
    the_fuzzer_finds_the_mistakes_and_passes_the_solution("2-election");
}

#[tier::full(grading)]
fn log() {
    the_fuzzer_finds_the_mistakes_and_passes_the_solution("3-log");
}

#[tier::full(grading)]
fn store() {
    the_fuzzer_finds_the_mistakes_and_passes_the_solution("4-store");
}

#[tier::full(grading)]
fn snapshots() {
    the_fuzzer_finds_the_mistakes_and_passes_the_solution("5-snapshots");
}

#[tier::full(grading)]
fn membership() {
    the_fuzzer_finds_the_mistakes_and_passes_the_solution("6-membership");
}

fn the_fuzzer_finds_the_mistakes_and_passes_the_solution(step: &str) {
    let mut wrong = vec![];
    let (text, folder) = (listed(step), workplace(&format!("store-{step}")));
    let (mistakes, switch) = mistakes(&text);
    plant_all(&folder, &mistakes);
    let all_seeds: Vec<u64> = [1917].into_iter().chain(1..seeds()).collect();
    // The number 0 plants nothing.
    let mut checks: Vec<(usize, u64)> = all_seeds.iter().map(|seed| (0, *seed)).collect();
    for (number, it) in (1..).zip(&mistakes).filter(|(_, it)| !it.is_missed) {
        let count = if it.words.is_some() { all_seeds.len() } else { 1 };
        checks.extend(all_seeds[..count].iter().map(|seed| (number, *seed)));
    }
    let fuzz = format!(
        r#"for (number, seed) in {checks:?} {{
                plant(number);
                let found = system().fuzz(seed);
                let first = found.mistakes.first().map(|it| format!("{{}}: {{}}", it.property, it.what));
                println!("{{}} {{}}", found.holds(), first.unwrap_or_default().replace('\n', " "));
            }}"#
    );
    let verdicts = printed(&folder, &[&switch, &format!(":load {step}.ipynb"), &fuzz]);
    assert_eq!(verdicts.lines().count(), checks.len(), "{step}");
    for ((number, seed), verdict) in checks.into_iter().zip(verdicts.lines()) {
        let mistake = number.checked_sub(1).map(|at| &mistakes[at]);
        let is_right = match mistake {
            None => verdict.starts_with("true"),
            Some(it) => verdict.contains(": ") && verdict.contains(it.words.unwrap_or_default()),
        };
        let name = mistake.map_or("the solution", |it| it.name);
        wrong.extend((!is_right).then(|| format!("{step}, {name}, seed {seed}: {verdict}")));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
