//! Asks rustc for the types of a notebook's variables, without running anything.
//!
//! A copy of the program demands of each variable a trait that nothing implements, and each error names a type. Rustc
//! reports these errors even if it cannot find a crate, so the crates from `:dep` need not be compiled. Only the types that
//! depend on them stay unknown.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};

use pillars_prebuild::Toolchain;

use super::cells::Cell;
use super::manifest::Manifest;
use super::program::{Library, Program};
use super::scopes::Epoch;

/// Tells a variable from all others: the number of its cell, and the positions of its statement and of its name there.
pub type Id = (usize, usize, usize);

/// The types that are known, as the compiler writes them.
pub type Types = BTreeMap<Id, String>;

const PROBE: &str = r#"
#[diagnostic::on_unimplemented(message = "variable {N} has the type {Self}", label = "end")]
trait __Probed<const N: usize> {}
fn __probe<const N: usize, T: __Probed<N>>(_: &T) {}
"#;

/// The types of the variables that these cells bind.
pub fn of(cells: &[Cell], epochs: &[Epoch], manifest: &Manifest, toolchain: &Toolchain) -> Types {
    let (mut ids, mut codes) = (vec![], BTreeMap::<usize, String>::new());
    for cell in cells {
        let code = codes.entry(cell.number).or_default();
        for (at, statement) in cell.statements.iter().enumerate() {
            *code += &format!("{}\n;\n", statement.piece.text);
            for (position, binding) in statement.binds.iter().enumerate() {
                *code += &format!("let __variable_{} = &{};\n", ids.len(), binding.name);
                ids.push((cell.number, at, position));
            }
        }
    }
    // Only at the end are all types settled.
    if let Some(last) = codes.values_mut().next_back() {
        last.extend((0..ids.len()).map(|at| format!("__probe::<{at}, _>(__variable_{at});\n")));
    }
    let Program { main, library, .. } =
        Program::with_code(cells, epochs, manifest, Path::new(""), &|cell| &codes[&cell.number]);
    let support = format!("\nmod support {{\n{}}}\n", super::support(library));
    let source = main.replacen("\nmod support;\n", &support, 1) + PROBE;
    let built = (library != Library::None)
        .then(|| pillars_prebuild::Library::locate_for(toolchain.clone()).ok());
    let flags = built.flatten().map(|it| it.rustc_flags()).unwrap_or_default();
    let in_edition = |edition| -> Types {
        let told = errors(toolchain, &source, edition, &flags).unwrap_or_default();
        let found = told.lines().filter_map(|line| {
            let (number, rest) = line.split_once("]: variable ")?.1.split_once(" has the type ")?;
            let id = ids.get(number.parse::<usize>().ok()?)?;
            Some((*id, rest.trim_suffix(": end").to_owned()))
        });
        found.collect()
    };
    ["2024", "2021"].into_iter().map(in_edition).find(|it| !it.is_empty()).unwrap_or_default()
}

/// The compiler's errors in a program, one on each line.
fn errors(toolchain: &Toolchain, source: &str, edition: &str, flags: &[String]) -> Option<String> {
    let mut rustc = Command::new(&toolchain.rustc);
    // Without `--verbose`, rustc would shorten a long type and write it to a file.
    rustc.args(["-", "--emit=metadata=-", "--error-format=short", "--verbose"]);
    rustc.args(["--edition", edition]).args(flags).env("CARGO_MANIFEST_DIR", ".");
    let mut rustc =
        rustc.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().ok()?;
    let written = rustc.stdin.take()?.write_all(source.as_bytes());
    let told = rustc.wait_with_output().ok()?.stderr;
    written.ok().map(|()| String::from_utf8_lossy_owned(told))
}
