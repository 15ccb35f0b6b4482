//! Reads the types of a cell's variables from rustc's MIR listing. A generated call such as
//! `pillars::cell::put::<T>(const "name", ..)` contains the name and the type of each variable.

use crate::compiler::CRATE_PREFIX;
use crate::parse::has_word;
use std::collections::BTreeMap;

/// The types of the variables that the cell keeps or lists, by name.
pub fn types(listing: &str) -> BTreeMap<String, String> {
    let mut types = BTreeMap::new();
    // The types of the current function's locals. These types have full paths, whereas the type argument of `put` has short
    // paths that may not resolve.
    let mut locals = BTreeMap::new();
    // In unoptimised MIR, the variable's name is first assigned to a local.
    let mut names = BTreeMap::new();
    let mut signatures = vec![];
    for line in listing.lines() {
        if line.starts_with("fn ") {
            locals.clear();
            names.clear();
            signatures.extend(signature(line));
        } else if let Some((local, type_name)) = declaration(line) {
            locals.insert(local, type_name);
        } else if let Some((local, name)) = assignment(line) {
            names.insert(local, name);
        } else if let Some((argument, name, value, pointer)) = call(line) {
            let constant = name.strip_circumfix("const \"", '"');
            let Some(name) = constant.or_else(|| names.get(local_of(name)?).copied()) else {
                continue;
            };
            let full = local_of(value).and_then(|local| locals.get(local)?.strip_prefix(pointer));
            types.insert(name.to_owned(), full.unwrap_or(argument).to_owned());
        }
    }
    // A closure's position differs from program to program, and says nothing about its type.
    for type_name in types.values_mut() {
        for _ in 0..NESTED {
            let Some((place, _)) = signatures.iter().find(|(place, _)| type_name.contains(place))
            else {
                break;
            };
            let mut same = signatures.iter().filter(|(other, _)| other == place).map(|(_, it)| it);
            let first = same.next().filter(|first| same.all(|other| other == *first));
            *type_name = type_name.replace(place, first.map_or("{closure}", |it| it));
        }
    }
    types
}

/// The most closures in one type that get their signatures.
const NESTED: usize = 100;

/// Parses the head of a closure's or an `async` block's function into its type and a description without a position, such
/// as `{closure(i32) -> i32}`.
fn signature(line: &str) -> Option<(&str, String)> {
    let (_, rest) = line.split_once("}(_1: ")?;
    let rest = &rest[rest.find('{')?..];
    let (place, rest) = rest.split_at(rest.find('}')? + 1);
    let (kind, _) = place.split_once('@')?;
    let rest = rest.strip_suffix(" {")?;
    let parts =
        rest.split(", _").skip(1).map(|part| part.split_once(": ").map_or(part, |(_, it)| it));
    let parts = parts.collect::<Vec<_>>().join(", ");
    Some((
        place,
        match parts.split_once(") -> Poll<") {
            Some((_, output)) if kind != "{closure" => {
                format!("{kind} -> {}}}", output.strip_suffix('>')?)
            }
            _ => format!("{kind}({}}}", if parts.is_empty() { rest } else { &parts }),
        },
    ))
}

/// Parses `let mut _8: Type;` into the local and its type.
fn declaration(line: &str) -> Option<(&str, &str)> {
    let declared = line.trim().strip_prefix("let ")?;
    let declared = declared.trim_prefix("mut ");
    declared.strip_suffix(';')?.split_once(": ")
}

/// Parses `_5 = const "name";` into the local and the name.
fn assignment(line: &str) -> Option<(&str, &str)> {
    line.trim().strip_suffix("\";")?.split_once(" = const \"")
}

/// Parses `put::<Type>(const "name", move _8)` into the type, the two arguments, and what precedes the type in that of the
/// second argument.
fn call(line: &str) -> Option<(&str, &str, &str, &str)> {
    let functions = [
        ("put::<", ""),
        ("temporary::<", ""),
        ("keep::<", "*const "),
        ("drop_later::<", "*const "),
        ("list::<", "*const "),
    ];
    let (after, pointer) = functions.into_iter().find_map(|(function, pointer)| {
        let (before, after) = line.split_once(function)?;
        (before.ends_with("= ") || before.ends_with("cell::") || before.ends_with("variables::"))
            .then_some((after, pointer))
    })?;
    let end = closing(after)?;
    let (name, rest) = after[end + 1..].strip_prefix('(')?.split_once(", ")?;
    Some((&after[..end], name, rest, pointer))
}

/// The local in an operand such as `move _8)` or `copy _8`.
fn local_of(operand: &str) -> Option<&str> {
    let operand = operand.strip_prefix("move ").or_else(|| operand.strip_prefix("copy "))?;
    operand.split(')').next()
}

/// The offset of the `>` that closes a `<` just before `text`. The arrows `->` and `=>` do not count.
fn closing(text: &str) -> Option<usize> {
    let mut depth = 1;
    let mut before = ' ';
    for (at, c) in text.char_indices() {
        match c {
            '<' => depth += 1,
            '>' if before != '-' && before != '=' => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return Some(at);
        }
        before = c;
    }
    None
}

/// Whether later programs can get a variable of this type by writing the type. A raw pointer does not count, because what
/// it points to must stay where it is. `source` gives the session's definitions.
pub fn can_be_written(type_name: &str, source: &dyn Fn() -> String) -> bool {
    let is_public = |path: &str| {
        let path = path.split(|c: char| !c.is_alphanumeric() && !"_:".contains(c)).next();
        let names: Vec<&str> = path.unwrap_or_default().split("::").skip(1).collect();
        let is_module = |name: &str| has_word(&source(), &format!("mod {name}"));
        let is_public = |name: &&str| {
            let source = source();
            ["mod", "struct", "enum", "union", "trait"]
                .iter()
                .any(|kind| has_word(&source, &format!("pub {kind} {name}")))
        };
        names.len() < 2 || is_module(names[0]) && names[1..].iter().all(is_public)
    };
    // In a signature, a lifetime that the listing has erased would be read as another one.
    let signatures = ["fn(", "Fn(", "FnMut(", "FnOnce("].into_iter();
    let is_erased =
        |text: &str| text.contains("'_") || text.matches('&').count() > text.matches("&'").count();
    !["{", "impl ", "run_cell::"].iter().any(|part| type_name.contains(part))
        && !has_raw_pointer(type_name)
        && type_name.split(CRATE_PREFIX).skip(1).all(is_public)
        && !signatures
            .flat_map(|start| type_name.split_once(start))
            .any(|(_, rest)| is_erased(rest))
}

/// Whether a type shows a pointer that the borrow checker does not follow.
pub fn has_raw_pointer(type_name: &str) -> bool {
    ["*const ", "*mut ", "NonNull<"].iter().any(|part| type_name.contains(part))
}

/// A type with the last name of each path only.
pub fn without_paths(type_name: &str) -> String {
    let mut parts: Vec<&str> = type_name.split("::").collect();
    for part in parts.iter_mut().rev().skip(1) {
        *part = part.trim_end_matches(|c: char| c.is_alphanumeric() || c == '_');
    }
    parts.concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn types_are_read_from_the_calls() {
        let listing = r#"
fn other() -> () {
    let _8: String;
}
fn run_user_code_1::{closure#0}(_1: {closure@src/lib.rs:9:5: 9:8}) -> () {
    let mut _8: std::collections::BTreeMap<m::P, std::option::Option<u8>>;
    bb3: {
        _7 = pillars::cell::put::<BTreeMap<P, Option<u8>>>(const "m", move _8) -> [return: bb4, unwind: bb9];
        _7 = put::<i32>(const "c", const 5_i32) -> [return: bb4, unwind: bb9];
        _7 = pillars::cell::put::<Vec<(f64, Option<u8>)>>(const "v", move _2) -> [return: bb4, unwind: bb9];
        _9 = pillars::cell::put::<Box<dyn Fn(i32) -> i32>>(const "f", copy _3) -> [return: bb5, unwind: bb9];
        _1 = pillars::cell::take::<String>(const "s") -> [return: bb1, unwind: bb2];
fn unoptimised() -> () {
    let _2: std::vec::Vec<i32>;
        _5 = const "u";
        _4 = put::<Vec<i32>>(move _5, copy _2) -> [return: bb3, unwind continue];
"#;
        let types = types(listing);
        assert_eq!(types["v"], "Vec<(f64, Option<u8>)>");
        assert_eq!(types["f"], "Box<dyn Fn(i32) -> i32>");
        assert_eq!(types["m"], "std::collections::BTreeMap<m::P, std::option::Option<u8>>");
        assert_eq!(types["c"], "i32");
        assert_eq!(types["u"], "std::vec::Vec<i32>");
        assert_eq!(types.len(), 5);
    }

    #[test]
    fn a_closure_is_described_by_its_signature() {
        let listing = r#"
fn run_cell::{closure#0}(_1: {closure@a.rs:1:1: 1:3}) -> () {
    let mut _2: *const std::iter::Map<Range<i32>, {closure@a.rs:9:5: 9:8}>;
    let mut _3: *const {async block@a.rs:7:1: 7:6};
        _7 = keep::<Map<Range<i32>, {closure@a.rs:9:5: 9:8}>>(const "m", move _2) -> [return: bb4];
        _7 = pillars::cell::list::<{async block@a.rs:7:1: 7:6}>(const "=b", move _3) -> [return: bb4];
fn run_cell::{closure#0}::{closure#0}(_1: &mut {closure@a.rs:9:5: 9:8}, _2: i32, _3: u8) -> f64 {
fn run_cell::{closure#0}::{closure#1}(_1: Pin<&mut {async block@a.rs:7:1: 7:6}>, _2: &mut Context<'_>) -> Poll<u8> {
"#;
        let types = types(listing);
        assert_eq!(without_paths(&types["m"]), "Map<Range<i32>, {closure(i32, u8) -> f64}>");
        assert_eq!(types["=b"], "{async block -> u8}");
    }

    #[test]
    fn types_that_cannot_be_written_are_known() {
        let source =
            || "mod m { pub struct Open; struct Hidden; } fn f() { struct Local; }".to_owned();
        for (type_name, can) in [
            ("Vec<Box<dyn Fn(i32) -> i32>>", true),
            ("Vec<cell_0123456789ab::m::Open>", true),
            ("cell_0123456789ab::m::Hidden", false),
            ("cell_0123456789ab::f::Local", false),
            ("fn(i32) -> i32 {double}", false),
            ("*const i32", false),
        ] {
            assert_eq!(can_be_written(type_name, &source), can, "{type_name}");
        }
    }
}
