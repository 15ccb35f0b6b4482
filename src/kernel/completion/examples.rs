//! Adapts the library's documentation for cells.

use crate::imports::{self, GLOB, Import};
use crate::library::{Library, Name, Role};
use pillars_parse::has_word;

/// How a path begins in the library's crates, and in a cell. The first row that fits counts.
const PATHS: [(&str, &str); 18] = [
    ("pillars_base::", "pillars::"),
    ("pillars_charts::", "pillars::chart::"),
    ("pillars_data::", "pillars::table::"),
    ("pillars_core::latency::", "pillars::state::staleness::"),
    ("pillars_core::", "pillars::tools::"),
    ("pillars_history::", "pillars::tools::"),
    ("pillars_protocol::judge::", "pillars::labs::"),
    ("pillars_protocol::encoding::", "pillars::tools::data::"),
    ("pillars_protocol::encoded", "pillars::tools::data::encoded"),
    ("pillars_protocol::", "pillars::"),
    ("pillars_stores::", "pillars::stores::"),
    ("pillars_work::", "pillars::work::"),
    ("pillars_state::", "pillars::state::"),
    ("pillars_truth::", "pillars::truth::"),
    ("pillars_control::", "pillars::control::"),
    ("pillars_intelligence::", "pillars::intelligence::"),
    ("pillars_models::", "pillars::"),
    ("pillars_polars::", "pillars::"),
];

/// Links become plain names, and examples lose the lines that rustdoc hides and the imports that the prelude makes
/// unnecessary.
pub fn for_cells(docs: &str, library: &Library) -> String {
    let lines: Vec<&str> = docs.lines().collect();
    let is_fence = |line: &&str| line.trim_start().starts_with("```");
    let (mut shown, mut is_code) = (vec![], false);
    for (at, line) in lines.iter().enumerate() {
        is_code ^= is_fence(line);
        let code = line.trim_start().trim_start_matches("# ");
        if !is_code {
            shown.push(without_links(line));
        } else if code.starts_with("use pillars") {
            let rest = lines[at + 1..].iter().copied().take_while(|line| !is_fence(line));
            let rest = rest.map(|line| line.split("//").next().unwrap_or_default());
            let rest = rest.filter(|line| !line.contains("use pillars"));
            let example = rest.collect::<Vec<_>>().join("\n");
            let imports = imports::of_code(code);
            let is_kept =
                imports.is_empty() || imports.iter().any(|it| is_needed(it, &example, library));
            shown.extend(is_kept.then(|| code.to_owned()));
        } else if !line.trim_start().starts_with("# ") {
            shown.push((*line).to_owned());
        }
    }
    with_paths_of_cells(&shown.join("\n"))
}

/// Replaces the paths of the library's crates by those that a cell uses.
pub fn with_paths_of_cells(text: &str) -> String {
    PATHS.iter().fold(text.to_owned(), |text, (own, in_cells)| text.replace(own, in_cells))
}

/// Whether an import gives the example something that the prelude lacks.
fn is_needed(import: &Import, example: &str, library: &Library) -> bool {
    let items = library.at(&import.path);
    if import.name != GLOB {
        return items.is_empty() || items != library.follow(&library.prelude(), &[&import.name]);
    }
    // A trait is needed for a method that nothing in the prelude has.
    let calls = |method: &&Name| {
        let is_outside = |id| !library.item(id).import.is_empty();
        example.contains(&format!(".{}(", method.name))
            && library.named(&method.name).into_iter().all(is_outside)
    };
    let is_used = |name: &&Name| match library.item(name.item).role {
        Role::Module => example.contains(&format!("{}::", name.name)),
        Role::Trait if library.inside(&[name.item]).iter().any(calls) => true,
        _ => has_word(example, &name.name),
    };
    let names = library.inside(&items).into_iter();
    names.filter(|name| !library.item(name.item).import.is_empty()).any(|name| is_used(&name))
}

/// Replaces the links of rustdoc, such as [`Queue`] with or without a path behind it, by their text.
pub fn without_links(line: &str) -> String {
    let (mut text, mut rest) = (String::new(), line);
    while let Some((before, after)) = rest.split_once('[') {
        text += before;
        let (words, after) = link_to_item(after).unwrap_or(("[", after));
        text += words;
        rest = after;
    }
    text + rest
}

/// The words of a link to an item and the text after that link, given the text after an opening bracket.
fn link_to_item(text: &str) -> Option<(&str, &str)> {
    let code = text.strip_prefix('`').and_then(|code| code.find("`]"));
    let end = code.map(|at| at + 2).or_else(|| text.find(']'))?;
    let (words, after) = (&text[..end], &text[end + 1..]);
    let target = after.strip_prefix('(').and_then(|it| it.split_once(')'));

    // Brackets around plain words may also be an index or a link to a web page, and those stay.
    let is_path = |path: &str| {
        path.starts_with(char::is_alphabetic)
            && path.chars().all(|it| it.is_alphanumeric() || it == '_' || it == ':')
            && (path.contains("::") || path.starts_with(char::is_uppercase))
    };
    match target {
        Some((path, after)) if code.is_some() || is_path(path) => Some((words, after)),
        _ => code.map(|_| (words, after)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::library_of;

    #[test]
    fn a_link_to_an_item_becomes_its_words() {
        let linked = "A [search](Finder::run), a [queue](Queue), [`Chart`] and [`a[0]`](crate::a).";
        assert_eq!(without_links(linked), "A search, a queue, `Chart` and `a[0]`.");

        let other = "`tasks[0](now)`, `&[0, 1]`, [a paper](https://example.org) and [1] or [";
        assert_eq!(without_links(other), other);
    }

    #[test]
    fn examples_are_as_a_cell_would_have_them() {
        let source = "pub mod work { pub struct Queue; pub struct Rare; pub fn rare() {} }
                      pub mod prelude { pub use crate::work::Queue; }";
        let library = library_of(&[("lib.rs", source)]);
        let docs = "A [`Queue`], see [`Theory`](crate::work::Theory) [1].\n```\n# use pillars::work::*;\n\
                    use pillars::work::Queue;\n# use pillars::work::{Rare, Queue};\n\
                    # use pillars_models::work::rare;\nif busy {\n    wait();\n}\n# Ok::<(), String>(())\n```";
        let expected = "A `Queue`, see `Theory` [1].\n```\nuse pillars::work::{Rare, Queue};\n\
                        use pillars::work::rare;\nif busy {\n    wait();\n}\n```";
        assert_eq!(for_cells(docs, &library), expected);
        let glob =
            |code| for_cells(&format!("```\n# use pillars::work::*;\n{code}\n```"), &library);
        assert_eq!(glob("Queue; // not Rare"), "```\nQueue; // not Rare\n```");
        assert_eq!(glob("rare();"), "```\nuse pillars::work::*;\nrare();\n```");
    }
}
