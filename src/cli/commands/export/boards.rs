//! The program behind a notebook's boards in the book. It has a module for each board, and for each edit that changes the
//! board's code, with only the definitions and statements that the board needs.

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, anyhow, ensure};
use pillars_lecture::document::Document;
use pillars_lecture::edits::Edit;
use pillars_parse::code;
use serde_json::{Map, Value, json};

use super::{cells, program, scopes};

/// The source, and for each board its versions: the number of a program, and the edit, which the first lacks.
pub fn program(document: &Document, ids: &[String]) -> Result<Value> {
    let edits = Edit::all(document)?;
    let (mut modules, mut boards) = (Vec::<String>::new(), Map::new());
    for id in ids {
        let at = document.cells().iter().position(|cell| cell["id"] == **id);
        let so_far = &document.cells()[..=at.ok_or_else(|| anyhow!("no cell has the id {id}"))?];
        let module_of = |cells: Vec<Value>| {
            module(&document.with_cells(cells))
                .with_context(|| format!("the board in {id} cannot play"))
        };
        let mut versions = vec![json!({ "program": modules.len() })];
        let first = modules.len();
        modules.push(module_of(so_far.to_vec())?);
        for edit in edits.iter().filter(|edit| edit.cell < so_far.len() && !edit.is_record()) {
            let mut cells = so_far.to_vec();
            cells[edit.cell]["source"] = json!(edit.source);
            let edited = module_of(cells)?;
            if !modules[first..].contains(&edited) {
                versions.push(json!({ "program": modules.len(), "edit": edit.stated }));
                modules.push(edited);
            }
        }
        boards.insert(id.clone(), json!(versions));
    }

    let mut source = "#![allow(unused)]\n".to_owned();
    source.extend(
        modules.iter().enumerate().map(|(at, text)| format!("mod program_{at} {{\n{text}}}\n")),
    );
    let programs: Vec<String> =
        (0..modules.len()).map(|at| format!("program_{at}::open_board")).collect();
    source += &format!("const PROGRAMS: &[fn()] = &[{}];\n", programs.join(", "));
    source += "#[cfg(target_family = \"wasm\")]\n#[unsafe(no_mangle)]\n\
               extern \"C\" fn ask(length: usize) { pillars::interact::page::serve(length, PROGRAMS) }\n";
    Ok(json!({ "source": source, "boards": boards }))
}

/// The text of the module for the board in the last cell.
fn module(document: &Document) -> Result<String> {
    let cells = cells::read(document)?;
    let (board, earlier) = cells.split_last().context("its cell is empty")?;
    let mut statements: Vec<_> = board.statements.iter().rev().collect();
    let mut needed = BTreeSet::new();
    for statement in &statements {
        needed.retain(|name| statement.binds.iter().all(|it| it.name != *name));
        needed.extend(statement.uses.iter().cloned());
    }

    // An earlier statement is needed if it binds a needed variable, or may change one.
    let before = || earlier.iter().flat_map(|cell| &cell.statements);
    let is_mutable =
        |name: &String| before().flat_map(|it| &it.binds).any(|it| it.mutable && it.name == *name);
    for statement in before().rev() {
        let binds = statement.binds.iter().any(|it| needed.contains(&it.name));
        if binds || statement.uses.intersection(&needed).any(is_mutable) {
            needed.retain(|name| statement.binds.iter().all(|it| it.name != *name));
            needed.extend(statement.uses.iter().cloned());
            statements.push(statement);
        }
    }
    let epochs = scopes::split(&cells);
    ensure!(
        epochs.len() == 1 || statements.len() == board.statements.len(),
        "it needs variables of earlier cells, in a notebook that replaces definitions; make them in the board's own cell"
    );

    let body: String =
        statements.iter().rev().map(|it| format!("{};\n", it.piece.text.trim())).collect();
    let state = epochs.last().map(|epoch| epoch.state.clone()).unwrap_or_default();
    let items = program::definitions(&scopes::reached(&state, code::names(&body)));
    Ok(format!("use pillars::prelude::*;\n{items}\npub fn open_board() {{\n{body}}}\n"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    #[test]
    fn a_board_gets_what_it_needs_and_a_version_for_each_edit_of_that() {
        let edits = json!([
            { "cell": "0", "old": "3", "new": "4" },
            { "cell": "0", "old": "unneeded", "new": "other" },
            { "cell": "0", "old": "3", "new": "5", "record": true },
        ]);
        let sources = [
            "fn nodes() -> usize { 3 } fn unneeded() {}",
            "let mut size = nodes(); let slow = simulate();",
            "size += 1; println!(\"{slow}\");",
            "system(size).play()",
        ];
        let cell = |(at, source): (usize, &&str)| {
            let metadata =
                json!({ "pillars": { "edits": if at == 0 { &edits } else { &Value::Null } } });
            json!({ "cell_type": "code", "id": at.to_string(), "metadata": metadata, "source": source, "outputs": [] })
        };
        let cells: Vec<Value> = sources.iter().enumerate().map(cell).collect();
        let notebook =
            json!({ "cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 5 });
        let document = Document::parse(Path::new("x.ipynb"), &notebook.to_string()).unwrap();

        let made = program(&document, &["3".to_owned()]).unwrap();
        assert_eq!(
            made["boards"]["3"],
            json!([{ "program": 0 }, { "program": 1, "edit": edits[0] }])
        );
        let source = made["source"].as_str().unwrap();
        assert!(source.contains("{ 4 }") && source.contains("size += 1"), "{source}");
        assert!(!source.contains("slow") && !source.contains("unneeded"), "{source}");
    }
}
