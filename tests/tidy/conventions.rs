//! The conventions of the models, which `src/library/models/lib.rs` states.

use super::sources::{MODELS, code, sources};
use std::collections::BTreeSet;

/// Methods with another signature, on which readers' notebooks rely. None may be added.
const EXCEPTIONS: [&str; 11] = [
    "AverageRunLength::simulate",
    "Cache::theory",
    "Healing::simulate",
    "Healing::theory",
    "LeakyBucket::theory",
    "MerkleTree::simulate",
    "RequestPath::simulate",
    "RequestPath::theory",
    "Resharding::simulate",
    "Scenario::survey",
    "Service::simulate",
];

fn models() -> impl Iterator<Item = (String, String)> {
    let files = MODELS.into_iter().flat_map(sources);
    let files = files.filter(|(file, _)| !file.ends_with("tests.rs"));
    files.map(|(file, text)| (file, code(&text)))
}

#[test]
fn models_simulate_with_trials_and_their_theory_may_fail() {
    let mut found = BTreeSet::new();
    for (_, code) in models() {
        for block in code.split("\nimpl ").skip(1) {
            let of = block.split([' ', '<']).next().unwrap();
            for method in block.split("\n    pub fn ").skip(1) {
                let name = method.split(['(', '<']).next().unwrap();
                let signature = method.split('{').next().unwrap();
                let follows = match name {
                    "simulate" => {
                        signature.contains("trials: Trials") && !signature.contains("seed")
                    }
                    "theory" => signature.trim_end().ends_with(", TheoryError>"),
                    name => name != "survey",
                };
                found.extend((!follows).then(|| format!("{of}::{name}")));
            }
        }
    }
    assert_eq!(found, EXCEPTIONS.map(str::to_owned).into());
}

#[test]
fn arguments_are_checked_by_one_module() {
    let checks = ["positive", "not_negative", "probability", "at_least", "several", "within"];
    for (file, code) in models().filter(|(file, _)| !file.ends_with("core/checks.rs")) {
        for name in checks {
            assert!(!code.contains(&format!("fn {name}(place")), "{file} has its own {name}");
        }
    }
}

#[test]
fn a_test_that_compares_with_theory_bounds_the_width_of_the_interval() {
    for (file, text) in ["tests/models", "tests/tools"].into_iter().flat_map(sources) {
        let is_bounded = !text.contains("error_in_half_widths(") || file.ends_with("precision.rs");
        assert!(is_bounded, "{file} should call precise_error; see tests/models/precision.rs");
    }
}
