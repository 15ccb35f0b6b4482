//! Sessions of several cells, by the engine alone: what is defined anew, what follows it, and which values stay.
//!
//! `SESSION="a type" cargo test all_sessions -- --ignored --nocapture` runs those whose name has these words, and prints all that they show.

use crate::shown::{Shown, plain};
use pillars_engine::Rust;
use pillars_jupyter::{Cell, CellNumber, Interpreter};

const SESSIONS: [&str; 6] = [
    include_str!("sessions.txt"),
    include_str!("variables.txt"),
    include_str!("drops.txt"),
    include_str!("edits.txt"),
    include_str!("recovery.txt"),
    include_str!("foreign.txt"),
];

/// How the name of a session begins that follows the rules of platforms where effects cannot be watched.
const UNWATCHED: &str = "unwatched:";

/// Engines that share the work.
const ENGINES: usize = 2;

/// Whether the last cell ended as expected: by an error of this name whose text has these words, in words that it printed, or
/// with this result.
fn is_right(expected: &str, last: &str, text: &str) -> bool {
    match (expected.strip_prefix('!'), expected.strip_prefix("says ")) {
        (Some(error), _) => {
            let (name, words) = error.split_once(' ').unwrap_or((error, ""));
            last == format!("!{name}") && text.contains(words)
        }
        (_, Some(words)) => !last.starts_with('!') && text.contains(words),
        _ => last == expected,
    }
}

/// Runs the cells of a session; what the last one shows, its text, and all that was said.
fn run(engine: &mut Rust, cells: &str, number: &mut CellNumber) -> (String, String, String) {
    let (mut last, mut text) = (String::new(), String::new());
    let mut said = String::new();
    for code in [":clear"].into_iter().chain(cells.split("\n---\n")) {
        *number = number.next_stored();
        let placed = code.strip_prefix("// in ").and_then(|rest| rest.split_once('\n'));
        let code = placed.map_or(code, |(_, code)| code);
        let shown = Shown { id: placed.map(|(id, _)| id.into()), ..Shown::default() };
        let ended = engine.execute(&Cell { code: code.to_owned(), number: *number }, &shown);
        let printed = shown.printed.into_inner().unwrap();
        let errors = shown.errors.into_inner().unwrap();
        text = printed.clone() + &errors;
        last = match (ended, shown.result.into_inner().unwrap()) {
            (Err(error), _) => {
                text = plain(&error.traceback.join("\n"));
                said.push_str(&text);
                format!("!{}", error.ename)
            }
            (Ok(()), _) if !errors.is_empty() => format!("errors: {errors}"),
            (Ok(()), Some(result)) => result,
            (Ok(()), None) => "nothing".to_owned(),
        };
        said.push_str(&format!("{code}\n  {printed}  -> {last}\n"));
    }
    (last, text, said)
}

#[tier::run]
fn every_fourth_session_keeps_what_it_should() {
    check(4);
}

#[tier::full(kernel)]
fn all_sessions_keep_what_they_should() {
    check(1);
}

fn check(step: usize) {
    let _turn = crate::seeds::set_up("");
    std::env::set_current_dir(crate::common::scratch(&format!("sessions-{step}"))).unwrap();
    let wanted = std::env::var("SESSION").unwrap_or_default();
    let sessions = SESSIONS.iter().flat_map(|file| file.split("\n## ").skip(1).step_by(step));
    let sessions: Vec<&str> = sessions.filter(|it| it.contains(&wanted)).collect();
    let share = |nth: usize| {
        let (mut usual, mut unwatched) = (Rust::new(), Rust::without_watching_effects());
        let (mut wrong, mut number) = (String::new(), CellNumber::default());
        for session in sessions.iter().skip(nth).step_by(ENGINES) {
            let (name, rest) = session.split_once('\n').unwrap();
            let (cells, expected) = rest.trim_end().rsplit_once("\n=> ").unwrap();
            let engine = if name.starts_with(UNWATCHED) { &mut unwatched } else { &mut usual };
            let (last, text, said) = run(engine, cells, &mut number);
            if !is_right(expected, &last, &text) {
                wrong.push_str(&format!("\n## {name}: expected {expected}\n{said}"));
            } else if !wanted.is_empty() {
                println!("## {name}\n{said}");
            }
        }
        wrong
    };
    // Each engine on a thread of its own: a child ends with the thread that started it.
    let wrong: Vec<String> = std::thread::scope(|scope| {
        let shares: Vec<_> = (0..ENGINES).map(|nth| scope.spawn(move || share(nth))).collect();
        shares.into_iter().map(|share| share.join().unwrap()).collect()
    });
    assert!(sessions.len() * step > 100 || !wanted.is_empty());
    let count = wrong.iter().map(|wrong| wrong.matches("\n## ").count()).sum::<usize>();
    assert_eq!(count, 0, "{}", wrong.concat());
}
