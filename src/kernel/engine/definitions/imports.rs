//! Finds the standard names that a glob import shadows. If an import brings its own `Vec`, a type with a `Vec` field has
//! another layout afterwards. The compiler is asked, so that harmless glob imports do not invalidate variables.

use super::Definitions;
use super::definition::Definition;
use crate::compiler::{Compile, Failure, HEADER, Needed, Source};
use sha2::{Digest, Sha256};

/// Standard types that fields often have: the name, an example of its use, and that example with the full path.
const STANDARD: [(&str, &str, &str); 5] = [
    ("Box", "Box<u8>", "::std::boxed::Box<u8>"),
    ("Option", "Option<u8>", "::std::option::Option<u8>"),
    ("Result", "Result<u8, u8>", "::std::result::Result<u8, u8>"),
    ("String", "String", "::std::string::String"),
    ("Vec", "Vec<u8>", "::std::vec::Vec<u8>"),
];

impl Definitions {
    /// Fills in `gives` and `since` for a new cell's definitions. An unchanged definition keeps its earlier values.
    pub(super) fn examine(&self, new: &mut [Definition], compiler: &dyn Compile) {
        for each in new {
            let text = &each.item.piece.text;
            if let Some(known) = self.list.iter().find(|old| old.item.piece.text == *text) {
                (each.gives, each.since) = (known.gives.clone(), known.since);
            } else if each.is_glob() {
                each.gives = self.given_by(each, compiler);
            }
        }
    }

    /// The standard names that a glob import shadows.
    fn given_by(&self, import: &Definition, compiler: &dyn Compile) -> Vec<&'static str> {
        let is_of = |crates: &[&str]| crates.iter().any(|word| import.words.contains(*word));
        if is_of(&["plotters", "polars", "pillars"]) {
            return vec![];
        }
        if is_of(&["std", "core", "alloc"]) {
            return vec!["Result"];
        }
        let line = |(_, short, full)| format!("const _: fn({short}) -> {full} = |it| it;");
        let lines: Vec<String> =
            [on_one_line(import)].into_iter().chain(STANDARD.map(line)).collect();
        let names = STANDARD.iter().map(|(name, ..)| *name);
        let Some(wrong) = self.wrong_lines(&lines, compiler) else { return names.collect() };
        // If the import itself does not compile, every name is assumed to be shadowed.
        let is_other = |at: usize| wrong.contains(&0) || wrong.contains(&(at + 1));
        names.enumerate().filter(|(at, _)| is_other(*at)).map(|(_, name)| name).collect()
    }

    /// The indices of the lines that do not compile, or `None` if the compiler cannot run.
    fn wrong_lines(&self, lines: &[String], compiler: &dyn Compile) -> Option<Vec<usize>> {
        let text = format!("{HEADER}{}\n", lines.join("\n"));
        let first = HEADER.lines().count() + 1;
        let source = Source {
            name: format!("imports_{}", hex::encode(&Sha256::digest(&text)[..6])),
            text,
            is_definitions: true,
            wants_types: false,
            level: 0,
            imports: self.deps.imports().to_vec(),
            needs: self.deps.sets().iter().map(Needed::from).collect(),
        };
        let reports = match compiler.compile(&source) {
            Ok(_) => vec![],
            Err(Failure::Rejected(reports)) => reports,
            Err(Failure::Broken(_)) => return None,
        };
        let spans = reports.iter().flat_map(|error| &error.spans).filter(|span| span.is_primary);
        Some(spans.filter_map(|span| span.line_start.checked_sub(first)).collect())
    }
}

fn on_one_line(import: &Definition) -> String {
    import.item.piece.text.trim().replace('\n', " ")
}
