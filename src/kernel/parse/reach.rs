//! Tells from the text of some code whether it can reach state that outlives it.
//!
//! Safe Rust changes a value only through `mut`, or through a type that is made for it, such as a cell, a lock or a channel.
//! Those types all come from the standard library or from other crates. So code that names only the harmless modules below
//! shares nothing, and any module that is not listed is assumed to do everything.

use super::source::has_word;
use std::collections::BTreeSet;

/// The words by which a statement announces what it can reach; `src/library/core/doubt/provenance.rs` explains them.
pub type Reach = BTreeSet<&'static str>;

pub const SHARES: &str = "#shares";
pub const EVERYTHING: [&str; 4] = [SHARES, "#statics", "#outside", "#later"];

/// The modules of the standard library, and the macros at its root, that have no state to share.
const HARMLESS: &str = "any array ascii borrow boxed char clone cmp collections convert default error f32 f64 fmt future \
    hash hint i8 i16 i32 i64 i128 isize iter marker mem num ops option panic pin primitive range rc result slice str \
    string time u8 u16 u32 u64 u128 usize vec assert assert_eq assert_matches format matches print println write writeln";

/// The library's functions that use a file, for platforms on which nobody watches the system calls.
const OF_FILES: &str =
    "CsvFile LogFile read_csv read_json read_log read_parquet save write_csv write_parquet";

/// What code with these tokens can reach by itself, without the definitions that it names.
pub fn reach(tokens: &[&str]) -> Reach {
    // Inside a macro call, `::` is two tokens.
    let tokens: Vec<&str> = (tokens.iter())
        .flat_map(|it| if *it == "::" { vec![":", ":"] } else { vec![*it] })
        .collect();

    let mut reach = Reach::new();
    for (at, token) in tokens.iter().enumerate() {
        reach.extend(match (*token, &tokens[at + 1..]) {
            ("std" | "core" | "alloc", [":", ":", path @ ..]) => of_path(path),
            ("std" | "core" | "alloc", ["as", ..]) | ("extern", _) => EVERYTHING.to_vec(),
            ("unsafe" | "thread_local", _) | ("static", ["mut", ..]) => vec![SHARES, "#statics"],
            // These give a mutable reference that borrows no variable.
            ("leak", _) | ("ref", ["mut", ..]) => vec![SHARES],
            ("Comm" | "comm_target" | "explore" | "interact", _) => vec!["#later"],
            _ if has_word(OF_FILES, token) => vec!["#files"],
            _ => vec![],
        });
    }
    reach
}

/// The same for the rest of a path into the standard library.
fn of_path(path: &[&str]) -> Vec<&'static str> {
    match path {
        ["{", rest @ ..] => {
            let mut depth = 0;
            let starts = rest.iter().enumerate().map_while(|(at, token)| {
                depth += i32::from(*token == "{") - i32::from(*token == "}");
                let is_first = at == 0 || rest[at - 1] == ",";
                (depth >= 0).then_some((depth == 0 && is_first && *token != "}").then_some(at))
            });
            starts.flatten().flat_map(|at| of_path(&rest[at..])).collect()
        }
        ["sync", ":", ":", "Arc", ..] => vec![],
        ["cell" | "sync", ..] => vec![SHARES],
        ["thread", ..] => vec![SHARES, "#later"],
        ["fs" | "io", ..] => vec![SHARES, "#files"],
        ["path", ..] => vec!["#files"],
        ["env", ..] => vec![SHARES, "#statics"],
        [module, ..] if has_word(HARMLESS, module) => vec![],
        _ => EVERYTHING.to_vec(),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_listed_modules_are_harmless() {
        for (code, reach) in [
            ("std::collections::BTreeMap::new(); for core in 0..2 {}", ""),
            ("use std::{cmp::{max, min}, sync::Arc};", ""),
            ("use std::{cmp::{max, min}, sync::{Arc, Mutex}};", "#shares"),
            ("vec![core::cell::Cell::new(1)]", "#shares"),
            ("use std::*;", "#later #outside #shares #statics"),
            ("use std as all;", "#later #outside #shares #statics"),
            ("std::not_yet_invented::call()", "#later #outside #shares #statics"),
        ] {
            let found = Vec::from_iter(super::reach(&crate::code::plain(code)));
            assert_eq!(found.join(" "), reach, "{code}");
        }
    }
}
