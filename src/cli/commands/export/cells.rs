//! Reads the cells of a notebook as the kernel does, and keeps what a program needs of them.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Result, anyhow, bail};
use pillars_engine::{failure, with_loaded};
use pillars_parse::code::{self, Flow};
use pillars_parse::directives::{take_commands, with_negations};
use pillars_parse::places::with_line_and_file;
use pillars_parse::{Item, Joined, Kind, Statement, Unloadable, macros, nesting};
use pillars_prebuild::{Toolchain, source_root};

use pillars_lecture::document::{Document, cell_name, has_tag};

/// The name of a `main` that the notebook defines.
const MAIN: &str = "notebook_main";

/// How an output begins a warning.
const WARNING: &str = "<b>?</b>";

/// A code cell.
#[derive(Default)]
pub struct Cell {
    /// Its name in messages, and its number from 1.
    pub name: String,
    pub number: usize,
    /// Whether it removes all earlier definitions.
    pub clears: bool,
    /// The arguments of its `:dep` commands, and the crates that `extern crate` names.
    pub crates: Vec<String>,
    pub attributes: Vec<String>,
    pub items: Vec<Item>,
    /// Its statements, with one that prints the last expression.
    pub code: String,
    pub flow: Flow,
    /// Its statements and its last expression, one by one.
    pub statements: Vec<Statement>,
    /// The variables that it binds, and those among them whose earlier values it does not use.
    pub bound: BTreeSet<String>,
    pub fresh: BTreeSet<String>,
    /// Whether its outputs show a warning, or it has not run.
    pub may_warn: bool,
    /// Sentences on what the program leaves out.
    pub notes: Vec<String>,
}

/// The cells that run. The current folder is the notebook's.
pub fn read(document: &Document) -> Result<Vec<Cell>> {
    let mut cells: Vec<Cell> = vec![];
    for (index, json) in document.cells().iter().enumerate() {
        let source = json["source"].as_str().unwrap_or_default().replace("\r\n", "\n");
        if json["cell_type"] != "code"
            || source.trim().is_empty()
            || has_tag(json, "skip-execution")
        {
            continue;
        }
        let mut cell = Cell { name: cell_name(index, json), number: index + 1, ..Cell::default() };
        cell.may_warn =
            json["execution_count"].is_null() || json["outputs"].to_string().contains(WARNING);
        let name = cell.name.clone();
        match failure(json) {
            Some("CompileError" | "CommandError") => {
                cell.notes.push(format!("{name} is left out, because it is meant to fail"));
            }
            failure => {
                cell.read(&source, &cells).map_err(|why| anyhow!("{name} {why}"))?;
                if failure.is_some() {
                    // Its definitions stay, as in the kernel.
                    (cell.code, cell.flow, cell.statements) = Default::default();
                    cell.notes.push(format!(
                        "the statements of {name} are left out, because they are meant to fail"
                    ));
                }
            }
        }
        cells.push(cell);
    }
    let mut earlier = cells.iter().filter(|cell| !cell.code.is_empty()).rev().skip(1);
    if let Some(cell) = earlier.find(|cell| cell.flow.returns) {
        bail!(
            "{} has a `return`, which would also skip the later cells; use `if` or `?` instead",
            cell.name
        );
    }
    Ok(cells)
}

impl Cell {
    /// Fills in the cell from its text. An error continues a sentence that begins with the cell's name.
    fn read(&mut self, source: &str, earlier: &[Self]) -> Result<()> {
        let source =
            with_negations(source, |name| earlier.iter().any(|it| it.bound.contains(name)));
        let source = with_line_and_file(&source, u32::try_from(earlier.len() + 1)?);
        let (commands, code) = take_commands(&source);
        if let Some(deep) = nesting::in_cell(&code) {
            bail!("cannot be read: {deep}");
        }
        let writes_items =
            |name: &str| macros::writes_items(earlier.iter().flat_map(|cell| &cell.items), name);
        let joined =
            Joined::of_cell(&code, self.name.clone(), Path::new("")).map_err(|why| match why {
                Unloadable::Syntax(at, said) => {
                    anyhow!("has a module with a syntax error: {at}: {said}")
                }
                Unloadable::Other(why) => anyhow!("has a module that cannot be read: {why}"),
            })?;
        let mut parts = joined.split(&writes_items);
        if parts.has_errors {
            bail!("has a syntax error; correct it, or give the cell the tag `skip-execution`");
        }
        parts.commands = commands;
        let whole = pillars_jupyter::Cell { code, number: Default::default() };
        let (mut parts, _, left_out) = with_loaded(parts, whole, Path::new(""), &writes_items);
        self.notes.extend(left_out);
        parts.commands.iter().try_for_each(|command| self.command(command))?;
        let standard = ["alloc", "core", "pillars", "proc_macro", "self", "std", "test"];
        self.crates
            .extend(parts.extern_crates.into_iter().filter(|it| !standard.contains(&it.as_str())));

        // A test is among the items as a plain function too.
        let is_test = |item: &Item| {
            parts.tests.iter().any(|test| {
                (test.piece.line, &test.names, &test.piece.origins)
                    == (item.piece.line, &item.names, &item.piece.origins)
            })
        };
        parts.items.retain(|item| !is_test(item));
        self.items = parts.items.into_iter().chain(parts.tests).collect();
        self.code.extend(parts.statements.map(|piece| format!("{}\n", piece.text.trim())));
        if let Some(tail) = parts.tail {
            let tail = tail.text.trim();
            let shows = !(code::shows_nothing(tail) || parts.runs_main && tail == "main()");
            self.code +=
                &if shows { format!("support::show!({tail});\n") } else { format!("{tail};\n") };
            self.flow = code::flow(tail);
        }
        let (Flow { tries, returns, awaits }, tail) = (code::flow(&self.code), self.flow);
        self.flow = Flow { tries, returns: returns || tail.returns, awaits };
        self.bound = parts.bindings.into_iter().map(|binding| binding.name).collect();
        let mut used = BTreeSet::new();
        for statement in &parts.each {
            used.extend(&statement.uses);
            let names = statement.binds.iter().map(|binding| &binding.name);
            self.fresh.extend(names.filter(|name| !used.contains(name)).cloned());
        }
        self.statements = parts.each;
        self.attributes = parts.attributes;
        self.rename_main(earlier);
        Ok(())
    }

    /// Turns a command into its counterpart in a program.
    fn command(&mut self, command: &str) -> Result<()> {
        let (name, rest) = command.split_once(char::is_whitespace).unwrap_or((command, ""));
        match (name, rest.split_once('=')) {
            (":dep", _) => self.crates.push(rest.trim().to_owned()),
            (":local_dep", _) => {
                let toolchain = Toolchain::find(&source_root()?)?;
                let line = pillars_deps::local_dependency(rest.trim(), Path::new(""), &toolchain);
                self.crates.push(line.map_err(anyhow::Error::msg)?);
            }
            (":clear" | ":restart", _) => self.clears = true,
            (":once" | ":repeat" | ":opt", _) => {}
            (":fmt" | ":types", _) => {
                bail!("has `{name}`, which changes how results are shown; remove that line")
            }
            (":load", _) => bail!("cannot load `{}`; run the cell to see why", rest.trim()),
            (":env", Some((key, value))) => {
                self.code += &format!(
                    "unsafe {{ std::env::set_var({:?}, {:?}) }};\n",
                    key.trim(),
                    value.trim()
                );
            }
            _ if name.starts_with('!') => {
                let line = &command[1..];
                self.code += &format!(
                    "std::process::Command::new(\"sh\").args([\"-c\", {line:?}]).status()?;\n"
                );
            }
            _ => self.notes.push(format!(
                "`{name}` in {} is left out, because only a kernel knows it",
                self.name
            )),
        }
        Ok(())
    }

    /// Gives another name to a `main` of the notebook's, because the program has its own.
    fn rename_main(&mut self, earlier: &[Self]) {
        let mut items = earlier.iter().flat_map(|cell| &cell.items).chain(&self.items);
        if !items.any(|item| item.values().any(|name| name == "main" || name == MAIN)) {
            return;
        }
        self.code = code::renamed(&self.code, "main", MAIN);
        for item in self.items.iter_mut().filter(|item| item.kind == Kind::Function) {
            item.piece.text = code::renamed(&item.piece.text, "main", MAIN);
            let names = std::mem::take(&mut item.names).into_iter();
            item.names =
                names.map(|(space, it)| (space, code::renamed(&it, "main", MAIN))).collect();
        }
    }
}
