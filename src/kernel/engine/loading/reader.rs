//! Reads the files that `:load` names, and chooses the cells of a notebook whose definitions count.

use super::{WritesItems, chosen, named};
use crate::language::quoted;
use crate::parse::directives::take_commands;
use crate::parse::macros::writes_items;
use crate::parse::{Item, Joined, Split, Unloadable, split_with, utf8};
use pillars_jupyter::non_finite;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// A Rust file, or a cell of a notebook, that has definitions.
pub struct Source {
    /// Its name in messages, such as `cell 4 of lab.ipynb`.
    pub name: String,
    pub parts: Split,
    /// Whether it is a cell that also has statements, as an experiment on the side has.
    pub has_statements: bool,
}

type Sources = Vec<Rc<Source>>;

/// Reads the files of one cell's `:load` commands.
pub struct Reader<'a> {
    writes_items: WritesItems<'a>,
    /// The sources of each file by its canonical path. A file that is still being read has none, which ends a cycle.
    read: BTreeMap<PathBuf, Sources>,
    /// The files that it has read or looked for.
    pub(super) sought: BTreeSet<PathBuf>,
    /// The sentences on cells that are left out.
    pub(super) left_out: Vec<String>,
}

impl<'a> Reader<'a> {
    pub fn new(writes_items: WritesItems<'a>) -> Self {
        Self { writes_items, read: BTreeMap::new(), sought: BTreeSet::new(), left_out: vec![] }
    }

    /// Carries out the `:load` commands among these, and removes those that succeed.
    pub(super) fn follow(&mut self, commands: &mut Vec<String>, folder: &Path) -> Sources {
        let mut sources = vec![];
        commands.retain(|command| {
            let loaded = named(command).and_then(|files| self.file(&chosen(files, folder)).ok());
            loaded.map(|more| append(&mut sources, more)).is_none()
        });
        sources
    }

    /// The sources in a notebook or a Rust file, in the order in which they take effect.
    pub fn file(&mut self, file: &Path) -> Result<Sources, Unloadable> {
        self.sought.insert(file.to_owned());
        let path = file.canonicalize().unwrap_or_else(|_| file.to_owned());
        if let Some(known) = self.read.get(&path) {
            return Ok(known.clone());
        }

        self.read.insert(path.clone(), vec![]);
        let is_rust = file.extension().is_some_and(|extension| extension == "rs");
        let sources = if is_rust { rust(file) } else { self.notebook(file) };
        self.read.remove(&path);
        sources.inspect(|sources| drop(self.read.insert(path, sources.clone())))
    }

    fn notebook(&mut self, notebook: &Path) -> Result<Sources, Unloadable> {
        let name = notebook.display();
        let Ok(text) = std::fs::read(notebook) else {
            return Err(Unloadable::Other(format!("there is no notebook `{name}`")));
        };
        let json = non_finite::parse(utf8::without_mark(&String::from_utf8_lossy(&text)));
        let Some(cells) = json.as_ref().ok().and_then(|json| json["cells"].as_array()) else {
            let why = match &json {
                _ if notebook.extension().is_none_or(|it| it != "ipynb") => {
                    "`:load` reads files that end in .ipynb or .rs".to_owned()
                }
                Ok(_) => "it has no list of cells; save it from JupyterLab".to_owned(),
                Err(error) => non_finite::fault(error),
            };
            return Err(Unloadable::Other(format!("`{name}` is not a notebook: {why}")));
        };

        let (mut sources, of_session) = (Sources::new(), self.writes_items);
        let runs = |cell: &Value| cell["cell_type"] == "code" && !has_tag(cell, "skip-execution");
        for (at, cell) in cells.iter().enumerate().filter(|(_, cell)| runs(cell)) {
            let code = match &cell["source"] {
                Value::Array(lines) => lines.iter().filter_map(Value::as_str).collect(),
                text => text.as_str().unwrap_or_default().to_owned(),
            };
            for command in take_commands(&code).0 {
                if [":clear", ":restart"].contains(&command.trim()) {
                    sources.clear();
                } else if let Some(files) = named(&command) {
                    match self.file(&chosen(files, &notebook.with_file_name(""))) {
                        Ok(more) => append(&mut sources, more),
                        Err(_) if has_tag(cell, "raises-exception") => {}
                        Err(why) => return Err(why),
                    }
                }
            }

            let earlier = || sources.iter().flat_map(|source| &source.parts.items);
            let writes = |name: &str| writes_items(earlier(), name).or_else(|| of_session(name));
            let (name, parts) = (format!("cell {} of {name}", at + 1), split_with(&code, &writes));
            if parts.items.is_empty() && parts.tests.is_empty() {
                continue;
            }
            let has_statements = parts.statements.is_some() || parts.tail.is_some();
            match choice(cell, &parts, has_statements) {
                Choice::Take => {
                    let parts = Joined::of_cell(&code, name.clone(), notebook)?.split(&writes);
                    sources.push(Rc::new(Source { name, parts, has_statements }));
                }
                Choice::Skip => {}
                Choice::Report(why) => self.left_out.push(left_out(&name, &parts, why)),
            }
        }
        Ok(sources)
    }
}

fn rust(file: &Path) -> Result<Sources, Unloadable> {
    // In a file, every macro call writes definitions. `data!` must count as unknown, so that its types are read from the call.
    let parts = Joined::of_file(file)?.split(&|name| (name != "data").then_some(true));
    if parts.has_errors || parts.statements.is_some() || parts.tail.is_some() && !parts.runs_main {
        return Err(Unloadable::Other(format!(
            "`{}` has a line outside of any function that `:load` does not know as a definition, such as `#!` or the call of a macro that begins with `$`; remove that line, or move it into a `mod`",
            file.display()
        )));
    }
    Ok(vec![Rc::new(Source { name: file.display().to_string(), parts, has_statements: false })])
}

/// Appends sources. One that is loaded a second time counts only at its later place.
fn append(sources: &mut Sources, more: Sources) {
    sources.retain(|old| !more.iter().any(|new| Rc::ptr_eq(old, new)));
    sources.extend(more);
}

/// What becomes of the definitions of a cell.
enum Choice {
    Take,
    /// A run keeps none of them.
    Skip,
    /// They are left out for this reason, which the user must know.
    Report(&'static str),
}

/// A cell keeps its definitions if it compiles, even if it then fails. Only its saved output tells the two failures apart.
fn choice(cell: &Value, parts: &Split, has_statements: bool) -> Choice {
    let is_refused = |error: &str| ["CompileError", "CommandError"].contains(&error);
    if has_tag(cell, "raises-exception") {
        let is_unknown = saved_error(cell).is_none() && has_statements && !parts.has_errors;
        return match failure(cell).is_some_and(is_refused) || parts.has_errors {
            false => Choice::Take,
            true if is_unknown => Choice::Report(
                "it is meant to fail, and has no saved output that shows whether it compiles; run and save that notebook",
            ),
            true => Choice::Skip,
        };
    }
    match () {
        () if parts.has_errors => {
            Choice::Report("it has a syntax error; run that cell to see the error")
        }
        () if has_statements && saved_error(cell).is_some_and(is_refused) => Choice::Report(
            "it did not compile when it last ran; correct and run that cell, and save its notebook",
        ),
        () => Choice::Take,
    }
}

/// The sentence on a cell whose definitions are left out.
pub(super) fn left_out(cell: &str, parts: &Split, why: &str) -> String {
    let names = BTreeSet::from_iter(parts.items.iter().filter_map(Item::name));
    let names = if names.is_empty() { String::new() } else { format!(" (with {})", quoted(names)) };
    format!("{cell}{names} is not loaded, because {why}")
}

/// The error of a notebook's cell that has the tag `raises-exception`. One that has not run is taken not to compile.
pub fn failure(cell: &Value) -> Option<&str> {
    let unknown = cell["execution_count"].is_null().then_some("CompileError");
    saved_error(cell).or(unknown).filter(|_| has_tag(cell, "raises-exception"))
}

fn saved_error(cell: &Value) -> Option<&str> {
    cell["outputs"].as_array()?.iter().find_map(|output| output["ename"].as_str())
}

fn has_tag(cell: &Value, tag: &str) -> bool {
    cell["metadata"]["tags"].as_array().is_some_and(|tags| tags.iter().any(|it| it == tag))
}
