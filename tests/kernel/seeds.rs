//! The seeds and the environment of the tests that generate sessions.

use std::ops::Range;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Valgrind writes this line to standard error before each of its reports.
pub const REPORT: &str = "valgrind-reports";

/// The seeds that `SEEDS` names, or else the usual ones.
pub fn seeds(usual: Range<u64>) -> Vec<u64> {
    let Ok(text) = std::env::var("SEEDS") else { return usual.collect() };
    let number = |text: &str| text.parse::<u64>().expect("SEEDS is a number or a range: 7, 0..100");
    match text.split_once("..") {
        Some((start, end)) => (number(start)..number(end)).collect(),
        None => vec![number(&text)],
    }
}

/// Sets the environment for a test's engines. The tests take turns, because they need different values.
pub fn set_up(wrapper: &str) -> MutexGuard<'static, ()> {
    static TURN: Mutex<()> = Mutex::new(());
    let turn = TURN.lock().unwrap_or_else(PoisonError::into_inner);
    if std::env::var_os("PILLARS_HOME").is_none() {
        crate::common::use_home();
    }
    // SAFETY: the other tests wait for their turn, and this one has no engine yet.
    unsafe { std::env::set_var("PILLARS_WRAPPER", wrapper) };
    turn
}

pub fn set_up_valgrind() -> MutexGuard<'static, ()> {
    let turn = set_up(&format!("valgrind --quiet --vgdb=no --error-markers={REPORT},"));
    let found = std::process::Command::new("valgrind").arg("--version").output();
    assert!(found.is_ok(), "this test needs valgrind: `apt-get install valgrind`");
    turn
}

/// The next number below `bound`, by SplitMix64.
pub fn below(state: &mut u64, bound: usize) -> usize {
    *state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let mixed = (*state ^ (*state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    ((mixed ^ (mixed >> 31)) % bound as u64) as usize
}
