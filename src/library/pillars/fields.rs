//! The fields in the `Debug` text of a node, and how they differ from those in another.

use crate::text::counted;
use pillars_models::tools::actor::NodeView;

/// The bytes from which a list has a line for each item.
const LISTED: usize = 80;
/// Two values are shown whole if together they have at most so many bytes.
const SHORT: usize = 60;

/// Splits a text at each `separator` outside of brackets and quotes, or gives `None` if those are not balanced.
pub fn split(text: &str, separator: char) -> Option<Vec<&str>> {
    let (mut parts, mut start, mut depth, mut quote) = (vec![], 0, 0_usize, None);
    let mut chars = text.char_indices();
    while let Some((at, char)) = chars.next() {
        match (char, quote) {
            ('\\', Some(_)) => drop(chars.next()),
            (_, Some(end)) => quote = quote.filter(|_| char != end),
            ('"' | '\'', None) => quote = Some(char),
            ('(' | '[' | '{', None) => depth += 1,
            (')' | ']' | '}', None) => depth = depth.checked_sub(1)?,
            _ if char == separator && depth == 0 => {
                parts.push(text[std::mem::replace(&mut start, at + 1)..at].trim_start());
            }
            _ => {}
        }
    }
    parts.extend(Some(text[start..].trim_start()).filter(|last| !last.is_empty()));
    (depth == 0 && quote.is_none()).then_some(parts)
}

/// The names and values in the text of a struct, or `None` if the text has another form.
pub fn fields(text: &str) -> Option<Vec<(&str, &str)>> {
    let is_name = |it: &str| it.chars().all(|it| it.is_alphanumeric() || it == '_');
    let (_, inner) = text.strip_suffix(" }")?.split_once(" { ").filter(|it| is_name(it.0))?;
    split(inner, ',')?
        .into_iter()
        .map(|it| it.split_once(": ").filter(|it| is_name(it.0)))
        .collect()
}

/// The items in the text of a list or a set, which has these brackets.
pub fn items(text: &str, [open, close]: [char; 2]) -> Option<Vec<&str>> {
    split(text.strip_prefix(open)?.strip_suffix(close)?, ',')
}

/// The keys and values in the text of a map.
fn entries(text: &str) -> Option<Vec<(&str, &str)>> {
    let entry = |text| <[&str; 2]>::try_from(split(text, ':')?).ok().map(<(&str, &str)>::from);
    items(text, ['{', '}'])?.into_iter().map(entry).collect()
}

fn within(path: &str, field: &str) -> String {
    if path.is_empty() { field.to_owned() } else { format!("{path}.{field}") }
}

/// The fields of a struct and of the structs in it, with paths such as `raft.term`.
pub fn leaves<'a>(path: &str, text: &'a str) -> Vec<(String, &'a str)> {
    let Some(fields) = fields(text) else { return vec![(path.to_owned(), text)] };
    let name = text.split(' ').next().unwrap_or_default();
    // The name of a variant is part of the value. That of a struct mostly repeats the name of its field.
    let is_telling = !path.is_empty() && !path.to_lowercase().ends_with(&name.to_lowercase());
    let own = is_telling.then(|| (path.to_owned(), name));
    own.into_iter().chain(fields.iter().flat_map(|it| leaves(&within(path, it.0), it.1))).collect()
}

/// A line for each part of a value that has changed, such as `raft.term: 1 → 2` or `log[3..]: + [7]`.
pub fn changes(path: &str, old: &str, new: &str) -> Vec<String> {
    if old == new {
        return vec![];
    }
    let is_long = old.len() + new.len() > SHORT;
    let in_parts = || {
        let of_set = || Some(set_changes(path, &items(old, ['{', '}'])?, &items(new, ['{', '}'])?));
        let of_list =
            || Some(list_change(path, &items(old, ['[', ']'])?, &items(new, ['[', ']'])?));
        map_changes(path, old, new).or_else(of_set).or_else(of_list)
    };
    let whole = || vec![labelled(path, &format!("{old} → {new}"))];
    struct_changes(path, old, new).or_else(|| is_long.then(in_parts)?).unwrap_or_else(whole)
}

pub fn labelled(path: &str, text: &str) -> String {
    if path.is_empty() { text.to_owned() } else { format!("{path}: {text}") }
}

fn struct_changes(path: &str, old: &str, new: &str) -> Option<Vec<String>> {
    let is_alike = old.split(' ').next() == new.split(' ').next();
    let pairs = fields(old).filter(|_| is_alike)?.into_iter().zip(fields(new)?);
    Some(pairs.flat_map(|(old, new)| changes(&within(path, new.0), old.1, new.1)).collect())
}

fn map_changes(path: &str, old: &str, new: &str) -> Option<Vec<String>> {
    let (old, new) = (entries(old)?, entries(new)?);
    let mut unmatched: std::collections::BTreeMap<&str, &str> = old.iter().copied().collect();
    let mut lines = vec![];
    for (key, value) in new {
        match unmatched.remove(key) {
            Some(before) => lines.extend(changes(&format!("{path}[{key}]"), before, value)),
            None => lines.push(format!("{path}[{key}]: + {value}")),
        }
    }
    let gone = old.iter().filter(|(key, _)| unmatched.contains_key(key));
    lines.extend(gone.map(|(key, value)| format!("{path}[{key}]: − {value}")));
    Some(lines)
}

fn set_changes(path: &str, old: &[&str], new: &[&str]) -> Vec<String> {
    let only = |sign: char, these: &[&str], others: &[&str]| {
        let others: std::collections::BTreeSet<_> = others.iter().collect();
        let only: Vec<&str> = these.iter().filter(|it| !others.contains(it)).copied().collect();
        (!only.is_empty()).then(|| format!("{path}: {sign} {{{}}}", only.join(", ")))
    };
    [only('−', old, new), only('+', new, old)].into_iter().flatten().collect()
}

/// What lies between the common start and the common end of two lists.
fn list_change(path: &str, old: &[&str], new: &[&str]) -> Vec<String> {
    let start = old.iter().zip(new).take_while(|(one, other)| one == other).count();
    let (old, new) = (&old[start..], &new[start..]);
    let end =
        old.iter().rev().zip(new.iter().rev()).take_while(|(one, other)| one == other).count();
    let part = |sign: char, items: &[&str]| {
        let (count, items) = (items.len() - end, items[..items.len() - end].join(", "));
        match count {
            0 => None,
            1 => Some(format!("{path}[{start}]: {sign} {items}")),
            _ => Some(format!("{path}[{start}..{}]: {sign} [{items}]", start + count)),
        }
    };
    [part('−', old), part('+', new)].into_iter().flatten().collect()
}

/// The fields, the timers and the disk of a node. A long list has a line for each of its last `most` items.
pub fn state(node: &NodeView, most: usize) -> Vec<String> {
    let fields = node.fields.replace('\n', " ");
    let mut lines = vec![];
    let mut add = |name: &str, whole: &str, items: Option<Vec<&str>>| {
        let Some(items) = items.filter(|it| it.len() > 1 && whole.len() > LISTED) else {
            return lines.push(labelled(name, whole));
        };
        let first = items.len().saturating_sub(most);
        lines.extend(
            (first > 0).then(|| format!("{name}: {}, then", counted(first, "earlier item"))),
        );
        lines.extend((first..items.len()).map(|at| format!("{name}[{at}]: {}", items[at])));
    };
    for (path, value) in leaves("", &fields) {
        add(&path, value, items(value, ['[', ']']));
    }
    for (name, items) in lists(node) {
        add(name, &items.join(", "), Some(items.iter().map(String::as_str).collect()));
    }
    lines
}

/// The timers and the disk of a node, each list with its name, unless it is empty.
fn lists(node: &NodeView) -> impl Iterator<Item = (&'static str, &Vec<String>)> {
    let lists = [
        ("timers", &node.timers),
        ("on disk", &node.synced),
        ("not synced", &node.unsynced),
        ("waits for the sync", &node.waiting),
    ];
    lists.into_iter().filter(|(_, items)| !items.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_names_the_smallest_part_that_differs() {
        let long = "\"a text, with a comma and a } that is long enough to be split\"";
        for (old, new, expected) in [
            (
                "S { r: R { term: 1, x: 0 } }",
                "S { r: R { term: 2, x: 0 } }",
                &["r.term: 1 → 2"][..],
            ),
            ("S { v: {1} }", "S { v: {1, 2} }", &["v: {1} → {1, 2}"]),
            (
                "S { role: A { n: 1 } }",
                "S { role: B { n: 1 } }",
                &["role: A { n: 1 } → B { n: 1 }"],
            ),
            ("S { l: [§, 1] }", "S { l: [§, 1, 2] }", &["l[2]: + 2"]),
            ("S { l: [§, 1, 2] }", "S { l: [§, 3] }", &["l[1..3]: − [1, 2]", "l[1]: + 3"]),
            ("S { l: [1, §] }", "S { l: [§] }", &["l[0]: − 1"]),
            ("S { s: {§, 1} }", "S { s: {§, 2} }", &["s: − {1}", "s: + {2}"]),
            (
                "S { m: {0: §, (1, 2): E { t: 1 }, 3: 4} }",
                "S { m: {0: §, (1, 2): E { t: 2 }, 5: 6} }",
                &["m[(1, 2)].t: 1 → 2", "m[5]: + 6", "m[3]: − 4"],
            ),
            ("Count(1)", "Count(2)", &["Count(1) → Count(2)"]),
        ] {
            assert_eq!(changes("", &old.replace('§', long), &new.replace('§', long)), expected);
        }
    }

    #[test]
    fn leaves_keep_the_name_of_a_variant() {
        let all = leaves("", "Server { raft: Raft { term: 1, role: Leader { next: [] } } }");
        let all: Vec<String> = all.iter().map(|(path, value)| labelled(path, value)).collect();
        assert_eq!(all, ["raft.term: 1", "raft.role: Leader", "raft.role.next: []"]);
    }
}
