//! Each reference solution passes, and fails a stage with any of its mistakes.

use super::planting::{mistakes, plant_all};
use super::solved::passes;
use super::{here, printed, seeds, workplace};

fn judges(lab: usize, name: &str) {
    let text = std::fs::read_to_string(here().join(format!("mistakes/{name}.txt"))).unwrap();
    let (mistakes, switch) = mistakes(&text);
    let (folder, file) = (workplace(name), format!("{name}.rs"));
    plant_all(&folder, &mistakes);
    let source = std::fs::read_to_string(folder.join(&file)).unwrap();
    std::fs::write(folder.join(&file), source + &switch).unwrap();
    let stages: Vec<usize> = mistakes.iter().map(|it| it.stage).collect();
    let grading = format!(
        r#"for (number, stage) in (1..).zip({stages:?}) {{
            plant(number);
            for seed in 1..={} {{
                let failure = std::panic::catch_unwind(|| grade(&solution(), {lab}, stage, seed)).err();
                println!("{{number}}: {{:?}}", failure.and_then(|it| it.downcast::<String>().ok()));
            }}
        }}"#,
        seeds()
    );
    let verdicts = printed(&folder, &[&format!(":load {file}"), &passes(), &grading]);
    let missed = (1..).zip(&mistakes).filter_map(|(number, it)| {
        let own = verdicts.lines().filter(|line| line.starts_with(&format!("{number}: ")));
        let found =
            own.filter(|line| line.contains(it.words.unwrap_or("is broken"))).count() as u64;
        (found < seeds()).then(|| format!("{}: found with {found} seeds", it.name))
    });
    let missed: Vec<String> = missed.collect();
    assert!(missed.is_empty(), "{missed:#?}\nThe verdicts are in {}", folder.display());
}

#[tier::full(grading)]
fn key_value() {
    judges(1, "key_value");
}

#[tier::full(grading)]
fn primary_backup() {
    judges(2, "primary_backup");
}

#[tier::full(grading)]
fn replicated_log() {
    judges(3, "replicated_log");
}

#[tier::full(grading)]
fn sharded_store() {
    judges(4, "sharded_store");
}

#[tier::full(grading)]
fn transactions() {
    judges(5, "transactions");
}
