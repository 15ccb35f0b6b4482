//! Names by which generated code reaches every crate of a set.
//!
//! A variable may have a type from a crate that cells cannot name: a dependency's dependency, one of two versions, or a
//! crate that was added under another name. So each compiled crate gets an alias, such as `http__crate_1a2b3c4d`. A program
//! that declares the alias makes rustc write the crate's types with it, and by their public paths.

use crate::set::Import;
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use std::path::Path;

/// What separates a crate's name from the digits of its alias.
const MARK: &str = "__crate_";
const DIGITS: usize = 8;

/// The alias of the crate `name`. It changes when the crate is compiled again, because the name of its file does.
pub(crate) fn of(name: &str, file: &Path) -> Import {
    let hash = Sha256::digest(file.file_stem().unwrap_or_default().as_encoded_bytes());
    Import {
        name: format!("{name}{MARK}{}", hex::encode(&hash[..DIGITS / 2])),
        file: file.to_owned(),
    }
}

/// Whether an import is an alias.
pub fn is_alias(import: &Import) -> bool {
    import.name.contains(MARK)
}

/// The lines that `program` needs so that rustc writes these types with paths that later programs can use. Empty if it
/// does so already: each crate is then one that the program names itself, and the only one with its name.
pub fn declarations<'a>(
    types: impl Iterator<Item = &'a String>,
    program: &str,
    imports: &[Import],
) -> String {
    let paths = types.flat_map(|text| text.split(is_apart));
    let mut crates: Vec<&str> = paths.filter_map(|path| Some(path.split_once("::")?.0)).collect();
    crates.sort_unstable();
    crates.dedup();
    let of_crate = |name: &str| {
        let has_name = |it: &&Import| it.name.split_once(MARK).is_some_and(|(own, _)| own == name);
        let aliases: Vec<&Import> = imports.iter().filter(has_name).collect();
        let added = imports.iter().find(|import| import.name == name);
        let is_only = added.is_some_and(|added| aliases.iter().all(|it| it.file == added.file));
        let mut places = program.match_indices(name).map(|(at, _)| program.split_at(at));
        let is_named = places.any(|(before, rest)| {
            !before.ends_with(in_name) && rest[name.len()..].starts_with("::")
        });
        if is_only && is_named { vec![] } else { aliases }
    };
    let aliases = crates.into_iter().flat_map(of_crate);
    aliases.map(|alias| format!("extern crate {};\n", alias.name)).collect()
}

/// The paths in these types that begin with an added crate or an alias.
pub fn added_paths<'a>(
    types: impl Iterator<Item = &'a String>,
    imports: &[Import],
) -> BTreeSet<String> {
    // A type with braces, such as that of a closure, cannot be written in any case.
    let paths = types.filter(|text| !text.contains('{')).flat_map(|text| text.split(is_apart));
    let is_added = |path: &&str| {
        path.split_once("::").is_some_and(|(first, _)| imports.iter().any(|it| it.name == first))
    };
    paths.filter(is_added).map(str::to_owned).collect()
}

/// A type with braces around this path, which tell that a program cannot write it.
pub fn marked(type_name: &str, path: &str) -> String {
    let mark = |part: &str| match part.trim_end_matches(is_apart) == path {
        true => part.replacen(path, &format!("{{{path}}}"), 1),
        false => part.to_owned(),
    };
    type_name.split_inclusive(is_apart).map(mark).collect()
}

fn is_apart(c: char) -> bool {
    !in_name(c) && c != ':'
}

/// Whether the text of a type has a name without its path.
pub fn lacks_path(type_name: &str) -> bool {
    let mut paths = type_name.split(is_apart);
    // `Item` and `Output` are the usual names of associated types, as in `dyn Iterator<Item = u8>`.
    paths.any(|path| path.starts_with(char::is_uppercase) && !["Item", "Output"].contains(&path))
}

fn in_name(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

/// A text with the names of crates in place of their aliases.
pub fn without_aliases(text: &str) -> String {
    let mut parts = text.split(MARK);
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| {
        match part.get(..DIGITS).is_some_and(|it| it.bytes().all(|b| b.is_ascii_hexdigit())) {
            true => text + &part[DIGITS..],
            false => text + MARK + part,
        }
    })
}
