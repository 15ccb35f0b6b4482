//! Writes the `main.rs` of an exported notebook.

use std::collections::BTreeSet;
use std::path::Path;

use pillars_engine::assistant::RustAssistant;
use pillars_engine::polars;
use pillars_engine::sharing::{self, Sharer};
use pillars_parse::provenance::{CLAIMS, announced};
use pillars_parse::{Kind, code, tokens};

use super::cells::Cell;
use super::manifest::Manifest;
use super::scopes::{Definition, Epoch, State};

/// The version of the library for cells that a program needs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Library {
    None,
    Plain,
    WithPolars,
}

/// Gives the statements of a cell.
type CodeOf<'a, 'f> = &'f dyn Fn(&'a Cell) -> &'a str;

/// A program.
pub struct Program {
    pub main: String,
    pub library: Library,
    /// Whether it needs `support.rs`.
    pub has_support: bool,
}

impl Program {
    /// The program for these cells. `home` is the way from the project's folder to the notebook's.
    pub fn new(cells: &[Cell], epochs: &[Epoch], manifest: &Manifest, home: &Path) -> Self {
        Self::with_code(cells, epochs, manifest, home, &|cell| &cell.code)
    }

    /// The same program with other statements for each cell.
    pub fn with_code<'a>(
        cells: &'a [Cell],
        epochs: &[Epoch<'a>],
        manifest: &Manifest,
        home: &Path,
        code_of: CodeOf<'a, '_>,
    ) -> Self {
        let last = epochs.last().map(|epoch| epoch.state.clone()).unwrap_or_default();
        let (items, function) = (definitions(&last), main(cells, epochs, manifest, home, code_of));
        let items = if is_announced(cells, epochs) { announced(&items) } else { items };
        let all = format!("{items}\n{function}");
        let (library, imports, implied) = imports(&all, &last, epochs, manifest);
        let items = code::with_outer_names(&items, &|it| !code::names(it).is_disjoint(&implied));
        let has_support = function.contains("support::");
        let attributes: BTreeSet<&String> =
            cells.iter().flat_map(|cell| &cell.attributes).collect();
        let mut main =
            "// A notebook may define more than it uses.\n#![allow(unused)]\n".to_owned();
        main.extend(attributes.into_iter().map(|attribute| format!("{attribute}\n")));
        main += if has_support { "\nmod support;\n\n" } else { "\n" };
        Self { main: format!("{main}{imports}{items}\n{function}"), library, has_support }
    }
}

/// The library that a program needs, the imports that replace the prelude of cells, and the names that they bring.
fn imports(
    all: &str,
    last: &State,
    epochs: &[Epoch],
    manifest: &Manifest,
) -> (Library, String, BTreeSet<String>) {
    let top: BTreeSet<&String> = last.iter().flat_map(|it| it.names()).collect();
    let (words, mut mentions) = (code::names(all), code::mentions(all));
    let definitions = || epochs.iter().flat_map(|epoch| &epoch.state);
    // A type that another crate's glob import brings, such as `Rng`, takes the place of the library's.
    let has_glob = definitions().any(|it| {
        let text = &it.item.piece.text;
        let is_from = |name: &String| text.contains(&format!("use {}::", name.replace('-', "_")));
        it.item.kind == Kind::Import
            && text.contains('*')
            && manifest.dependencies.keys().any(is_from)
    });
    mentions.free.retain(|name| {
        !(has_glob && name.starts_with(char::is_uppercase))
            && definitions().all(|it| it.names().all(|own| own != name))
    });
    let mut prelude = RustAssistant::prelude();
    prelude.retain(|name, _| !top.contains(name));
    let is_polars = manifest.has_polars
        || !manifest.dependencies.contains_key("polars")
            && polars::names_in(&mentions).iter().any(|it| polars::is_certain(it));
    let is_used = |name: &String| name == "pillars" || prelude.get(name) == Some(&None);
    if is_polars || mentions.free.iter().any(is_used) {
        let library = if is_polars { Library::WithPolars } else { Library::Plain };
        return (library, "use pillars::prelude::*;\n".to_owned(), prelude.into_keys().collect());
    }
    // A word after a dot is a method, such as `max`.
    let plain = code::plain(all);
    let is_named = |name: &str| {
        words.contains(name) && plain.windows(2).any(|it| it[1] == name && it[0] != ".")
    };
    prelude.retain(|name, path| path.is_some() && is_named(name));
    let imports = prelude.values().flatten().map(|path| format!("use {path};\n")).collect();
    (Library::None, imports, prelude.into_keys().collect())
}

/// The text of definitions: imports, then macros, because they must precede their calls, and then the others.
pub fn definitions(all: &State) -> String {
    let mut all: Vec<_> = all.iter().collect();
    all.sort_by_key(|it| (it.item.kind != Kind::Import, it.item.kind != Kind::Macro));
    let mut text = String::new();
    for group in all.chunk_by(|one, next| one.header.is_some() && one.header == next.header) {
        let inner: String = group.iter().map(|it| it.item.piece.text.as_str()).collect();
        text += &match &group[0].header {
            Some(header) => format!("\n{header}{inner}\n}}\n"),
            None if group[0].item.kind == Kind::Import => format!("{inner}\n"),
            None => format!("\n{inner}\n"),
        };
    }
    text
}

/// The function `main`.
fn main<'a>(
    cells: &[Cell],
    epochs: &[Epoch<'a>],
    manifest: &Manifest,
    home: &Path,
    code_of: CodeOf<'a, '_>,
) -> String {
    let (mut body, mut blocks) = (String::new(), 0);
    for epoch in epochs {
        if !epoch.own.is_empty() || !epoch.hidden.is_empty() {
            body += "\n{\n";
            blocks += 1;
        }
        for hidden in &epoch.hidden {
            body += &match (&hidden.item.kind, hidden.item.name()) {
                (Kind::Macro | Kind::Import, _) | (_, None) => {
                    format!("{}\n", hidden.item.piece.text)
                }
                (_, Some(name)) => format!("use crate::{name};\n"),
            };
        }
        if !epoch.own.is_empty() {
            let is_own =
                |it: &&std::rc::Rc<_>| epoch.own.iter().any(|own| std::rc::Rc::ptr_eq(own, it));
            let own = definitions(&epoch.state.iter().filter(is_own).cloned().collect());
            body += &format!(
                "// The definitions as the next cells see them. Later cells replace some.\n{own}"
            );
        }
        for cell in epoch.cells.iter().filter(|cell| !code_of(cell).is_empty()) {
            body += &format!("\n// Cell {}\n{}", cell.number, code_of(cell));
        }
    }
    let texts = || {
        cells.iter().flat_map(|cell| cell.items.iter().map(|it| &it.piece.text).chain([&cell.code]))
    };
    if texts().any(|text| code::names(text).contains("Drop")) {
        body += "\n// A notebook does not show what its variables print when they are dropped at its end.\nsupport::discard_output();\n";
    }
    body += &"}\n".repeat(blocks);
    let tries = cells.iter().any(|cell| cell.flow.tries || cell.flow.returns);
    let awaits = cells.iter().any(|cell| cell.flow.awaits);
    let mut start = String::new();
    if texts().any(|text| names_a_file(text)) {
        start += &format!(
            "// Paths start at the notebook's folder.\nstd::env::set_current_dir(concat!(env!(\"CARGO_MANIFEST_DIR\"), {:?})).unwrap();\n",
            format!("/{}", home.display())
        );
    }
    if is_announced(cells, epochs) {
        start += &format!(
            "// The calls of `provenance` tell a claim which simulations it rests on, so that only their warnings fail it.\n\
             let _claims = pillars::cell::watch_claims({:?});\n",
            facts(cells, manifest)
        );
        body = announced(&body);
    } else if has_claims(cells, epochs) {
        start += "// A claim fails if any simulation before it has raised a warning.\n\
                  let _claims = pillars::cell::watch_claims(\"\");\n";
    }
    let runtime = manifest.runtime().map(|runtime| format!("{runtime}.unwrap()"));
    let (returns, end) =
        if tries { ("-> Result<(), support::Failure> ", "Ok(())\n") } else { ("", "") };
    // A glob import, such as that of `std::io`, may bring another `Result` too.
    let hides_result = |it: &Definition| {
        it.names().any(|name| name == "Result")
            || it.item.kind == Kind::Import && it.item.piece.text.contains('*')
    };
    let returns = match epochs.iter().flat_map(|it| &it.state).any(|it| hides_result(it)) {
        true => returns.replace("Result", "std::result::Result"),
        false => returns.to_owned(),
    };
    let body = format!("{}{end}", body.trim_start());
    match (awaits, runtime) {
        (true, runtime) => {
            let run = runtime.map_or("support::".to_owned(), |runtime| runtime + ".");
            format!("fn main() {returns}{{\n{start}{run}block_on(async {{\n{body}}})\n}}\n")
        }
        (false, Some(runtime)) => format!(
            "fn main() {returns}{{\n{start}let tokio_runtime = {runtime};\nlet _entered = tokio_runtime.enter();\n\n{body}}}\n"
        ),
        (false, None) => format!("fn main() {returns}{{\n{start}{body}}}\n"),
    }
}

fn has_claims(cells: &[Cell], epochs: &[Epoch]) -> bool {
    let mut texts = cells
        .iter()
        .flat_map(|cell| cell.items.iter().map(|it| &it.piece.text).chain([&cell.code]));
    let is_own = |name: &String| {
        epochs.iter().flat_map(|it| &it.state).any(|it| it.names().any(|own| own == name))
    };
    let is_claim = |name: &String| CLAIMS.contains(&name.as_str()) && !is_own(name);
    texts.any(|text| code::mentions(text).free.iter().any(is_claim))
}

/// Whether the statements announce themselves. That clutters the program, so they do not if no cell has a warning.
fn is_announced(cells: &[Cell], epochs: &[Epoch]) -> bool {
    cells.iter().any(|cell| cell.may_warn) && has_claims(cells, epochs)
}

/// What the definitions tell about the paths that a warning can take.
fn facts(cells: &[Cell], manifest: &Manifest) -> String {
    let sharers = Vec::from_iter(cells.iter().flat_map(|cell| &cell.items).map(Sharer::of));
    let sharers = Vec::from_iter(&sharers);
    let crates = Vec::from_iter(manifest.dependencies.keys().map(String::as_str));
    let code: String = cells.iter().map(|cell| cell.code.as_str()).collect();
    let variables = cells.iter().flat_map(|cell| cell.bound.iter().cloned()).collect();
    sharing::facts(&sharers, &sharing::reaches(&sharers, &crates, &code), &variables)
}

/// Whether a string in this code begins with the name of a file or a folder beside the notebook.
fn names_a_file(code: &str) -> bool {
    tokens::strings(code).into_iter().any(|range| {
        let words = code[range].trim_matches(['r', '#']).trim_matches('"').split(' ');
        let mut firsts = words.filter_map(|word| word.trim_start_matches("./").split('/').next());
        firsts.any(|first| !["", "."].contains(&first) && Path::new(first).exists())
    })
}
