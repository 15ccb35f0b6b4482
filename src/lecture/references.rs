//! Finds the paths that a text links to, and those that code loads or reads.

use std::path::{Path, PathBuf};

use percent_encoding::percent_decode_str;
use pulldown_cmark::{Event, Tag};

use crate::files::joined;
use crate::markdown::{fences, parser};

/// The addresses of links and pictures.
pub fn linked(markdown: &str) -> Vec<String> {
    // A link also counts if it is indented, or stands between tags such as those of a fold.
    let unindented = Vec::from_iter(markdown.lines().map(str::trim_start)).join("\n");
    let loosened = regex!(r"(?m)^<").replace_all(&unindented, "x<");
    let events = parser(&loosened);

    let mut addresses = Vec::from_iter(
        events.reference_definitions().iter().map(|(_, link)| link.dest.to_string()),
    );
    addresses.sort();
    for event in events {
        if let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = event {
            addresses.push(dest_url.into_string());
        }
    }
    // In an HTML tag, or in a directive of the book.
    let others = regex!(
        r#"\b(?i:src|href|poster)\s*=\s*(?:"([^"]+)"|'([^']+)'|([^\s>]+))|\{(?:figure|image)\}[ \t]+(\S+)"#
    );
    for found in others.captures_iter(markdown) {
        addresses.extend(
            found
                .iter()
                .skip(1)
                .flatten()
                .map(|it| html_escape::decode_html_entities(it.as_str()).into_owned()),
        );
    }

    let path = |address: String| {
        percent_decode_str(address.split(['#', '?']).next().unwrap_or_default())
            .decode_utf8_lossy()
            .into_owned()
    };
    // The book shows a block such as ```{note} as prose.
    let in_directives = fences(markdown)
        .into_iter()
        .filter(|it| it.info.starts_with('{'))
        .flat_map(|it| linked(&it.code));
    addresses.into_iter().map(path).chain(in_directives).collect()
}

/// Paths such as `data/postgres` in backticks, which an exercise may ask students to read.
pub fn quoted_data(markdown: &str) -> Vec<&str> {
    if !markdown.contains("data/") {
        return vec![];
    }
    let quoted = regex!(r#"[`"]((?:\.\./)*data/[^`"\n]+)[`"]"#).captures_iter(markdown);
    quoted.filter_map(|found| Some(found.get(1)?.as_str())).collect()
}

/// All the files of a line such as `:load solved.rs or mine.rs` count, unless they are one name in quotes.
pub fn loaded(code: &str) -> Vec<&str> {
    let lines = code
        .lines()
        .filter_map(|line| line.trim().strip_prefix(":load")?.strip_prefix([' ', '\t']))
        .map(str::trim);
    let names = lines.flat_map(|line| {
        match line.strip_circumfix('"', '"').filter(|name| !name.contains('"')) {
            Some(name) => vec![name],
            None => line.split(" or ").collect(),
        }
    });
    names.map(|name| name.trim().trim_matches('"')).collect()
}

/// Where the files of its `mod` lines may be, counted from the folder of the Rust file with this stem.
pub fn modules(code: &str, stem: &str) -> Vec<String> {
    let declared = regex!(r"(?m)^[ \t]*(?:pub(?:\(\w+\))? +)?mod +(\w+) *;").captures_iter(code);
    let names = declared.flat_map(|found| [found[1].to_owned(), format!("{stem}/{}", &found[1])]);
    names.flat_map(|name| [format!("{name}.rs"), format!("{name}/mod.rs")]).collect()
}

/// The files that a string in `folder` may name: itself, or what a template for `format!` such as `data/run-{n}.csv` fits.
///
/// A template needs a folder before its first placeholder, since `{name}.csv` would also name a stray table of grades.
pub fn named_by(string: &str, folder: &Path) -> Vec<PathBuf> {
    let mut named = vec![joined(folder, string)];
    let is_template = string
        .split_once('{')
        .is_some_and(|(fixed, rest)| fixed.contains('/') && rest.contains('}'));
    if is_template && !string.starts_with('/') {
        let (fixed_folder, rest) = string.split_at(
            string[..string.find('{').unwrap_or_default()].rfind('/').unwrap_or_default(),
        );
        let fixed = regex!(r"(\{[^{}]*\})+").split(rest).map(glob::Pattern::escape);
        let pattern = glob::Pattern::escape(&joined(folder, fixed_folder).to_string_lossy())
            + &Vec::from_iter(fixed).join("*");
        named.extend(glob::glob(&pattern).into_iter().flatten().flatten());
    }
    named
}
