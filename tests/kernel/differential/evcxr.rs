//! Asks evcxr whether it still shows what is kept for the first sequence. With `EVCXR=1`, keeps its answers to all of them.

#[path = "../../common/mod.rs"]
mod common;
mod sequences;

use pillars_evcxr::{Reference, runtime_hook};
use sequences::{ASK, KEPT, Outcomes, kept, run};
use std::collections::BTreeMap;

fn main() {
    runtime_hook();
    common::use_home();
    let asks_all = std::env::var_os("EVCXR").is_some();
    // SAFETY: there is no other thread.
    let mut reference = unsafe { Reference::new() };
    let asked = run("evcxr", &mut reference, |at, _| asks_all || at == 0);
    if asks_all {
        keep(&asked);
    }

    let kept = kept();
    for (at, outcome) in asked {
        assert_eq!(kept.get(&at), Some(&outcome), "{at:?} by evcxr: {ASK}");
    }
}

fn keep(outcomes: &Outcomes) {
    let mut all: BTreeMap<&str, Vec<&(String, String)>> = BTreeMap::new();
    for ((name, _), outcome) in outcomes {
        all.entry(name).or_default().push(outcome);
    }
    std::fs::write(KEPT, serde_json::to_string_pretty(&all).unwrap() + "\n").unwrap();
}
