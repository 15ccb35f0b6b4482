//! Reads and checks notebook files as Jupyter does, and gives the bytes that Jupyter would write.
//!
//! A notebook is kept as JSON, so that unknown fields are not lost.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use pillars_jupyter::non_finite;
use pillars_parse::utf8;
use pillars_prebuild::Environment;
use serde_json::{Value, json};

use crate::cell::Cell;
use crate::python::{self, lines};
use crate::{Refusal, Result};

/// The field of a notebook's metadata that names its [`Environment`].
pub const ENVIRONMENT: &str = "pillars";

/// The field of a notebook's metadata that names its deck, which a copy with another name or in another folder keeps.
pub const DECK: &str = "pillars_slides";

/// The field of a notebook's metadata by which `pillars update` knows the version from which a copy was made.
pub const STAMP: &str = "pillars_base";

/// The name of our kernel.
pub const KERNEL: &str = "pillars";

/// The field of a cell that has the number in a text of each of its lines. It is only for messages, and is never saved.
pub const LINES: &str = "lines";

/// A notebook of format 4.
#[derive(Debug)]
pub struct Document {
    /// The file from which it was read.
    pub path: PathBuf,
    /// Environment variables for the kernel that runs it.
    pub variables: Vec<(&'static str, std::ffi::OsString)>,
    root: Value,
    /// The text of that file when it was read.
    text: String,
}

impl Document {
    /// Reads a notebook that our kernel can run.
    ///
    /// # Errors
    /// One sentence if the file does not exist, is not a valid notebook, has another format or is for another kernel.
    pub fn open(path: &Path) -> Result<Self> {
        Self::parse(path, &read(path)?)
    }

    /// Reads a notebook that need not run.
    pub fn open_for_any_kernel(path: &Path) -> Result<Self> {
        Self::parse_for_any_kernel(path, &read(path)?)
    }

    /// Reads a notebook from the text of its file; `path` is for messages.
    pub fn parse(path: &Path, text: &str) -> Result<Self> {
        Self::parse_for_any_kernel(path, text)?.runnable()
    }

    pub fn parse_for_any_kernel(path: &Path, text: &str) -> Result<Self> {
        let name = path.display();
        let mut root = non_finite::parse(utf8::without_mark(text)).or_else(|error| {
            refuse!("{name} is not a valid notebook: {}", non_finite::fault(&error))
        })?;
        check_version(&root).or_else(|why| refuse!("cannot run {name}: {why}"))?;
        repair(&mut root);
        check_structure(&root).or_else(|why| {
            refuse!(
                "{name} is not a valid notebook: {why}; open it in JupyterLab and save it again"
            )
        })?;
        join_lines(&mut root);
        Ok(Self { path: path.to_owned(), variables: vec![], root, text: text.to_owned() })
    }

    /// A notebook without cells, which has not been read from a file.
    pub(crate) fn empty(path: &Path, metadata: Value) -> Self {
        let root =
            json!({"cells": [], "metadata": metadata, "nbformat": 4, "nbformat_minor": WITH_IDS});
        Self { path: path.to_owned(), variables: vec![], root, text: String::new() }
    }

    /// Fails if the notebook is for another kernel.
    pub fn runnable(self) -> Result<Self> {
        check_kernel(&self.root)
            .or_else(|why| refuse!("cannot run {}: {why}", self.path.display()))?;
        Ok(self)
    }

    /// A copy, to run the notebook again.
    pub fn again(&self) -> Self {
        self.with_root(self.root.clone())
    }

    /// The whole notebook. Each source and text is one string, not a list of lines.
    pub fn root(&self) -> &Value {
        &self.root
    }

    /// The whole notebook, to change.
    pub fn root_mut(&mut self) -> &mut Value {
        &mut self.root
    }

    /// Another content for the same file.
    pub fn with_root(&self, root: Value) -> Self {
        Self { path: self.path.clone(), variables: vec![], root, text: self.text.clone() }
    }

    /// A copy with other cells.
    pub fn with_cells(&self, cells: Vec<Value>) -> Self {
        let fields =
            self.root.as_object().into_iter().flatten().filter(|(name, _)| *name != "cells");
        let mut root: Value = fields.map(|(name, value)| (name.clone(), value.clone())).collect();
        root["cells"] = Value::Array(cells);
        self.with_root(root)
    }

    /// A copy with these cells, in a format in which cells have ids.
    pub(crate) fn with_typed_cells(&self, cells: &[Cell]) -> Self {
        let mut copy = self.with_cells(cells.iter().map(Cell::to_json).collect());
        copy.root["nbformat_minor"] =
            json!(self.root["nbformat_minor"].as_i64().max(Some(WITH_IDS)));
        copy
    }

    pub fn metadata(&self) -> &Value {
        &self.root["metadata"]
    }

    /// Removes a field of the notebook's metadata.
    pub fn forget(&mut self, name: &str) {
        self.root["metadata"].as_object_mut().map(|fields| fields.remove(name));
    }

    /// The cells. Each source and text is one string, not a list of lines.
    pub fn cells(&self) -> &[Value] {
        self.root["cells"].as_array().map_or(&[], Vec::as_slice)
    }

    /// The cells, to change.
    pub fn cells_mut(&mut self) -> &mut [Value] {
        self.root["cells"].as_array_mut().map_or(&mut [], Vec::as_mut_slice)
    }

    /// Records the language of the kernel, as Jupyter does.
    pub fn set_language(&mut self, info: Value) {
        self.root["metadata"]["language_info"] = info;
    }

    /// Records the versions of the compiler, the library and its crates.
    pub fn set_environment(&mut self, environment: &Environment) {
        self.root["metadata"][ENVIRONMENT] = json!(environment);
    }

    /// The versions with which the saved outputs were made, if the notebook records them.
    pub fn environment(&self) -> Option<Environment> {
        serde_json::from_value(self.root["metadata"][ENVIRONMENT].clone()).ok()
    }

    /// The bytes that Python's `nbformat.write` would write.
    pub fn bytes(&self) -> Vec<u8> {
        let mut root = self.root.clone();
        let cells = root["cells"].as_array_mut().into_iter().flatten();
        cells.filter_map(Value::as_object_mut).for_each(|cell| _ = cell.remove(LINES));
        split_lines(&mut root);
        non_finite::restored(python::json_text(root)).into_bytes()
    }

    /// The text that its file had when it was read.
    pub fn text_as_read(&self) -> &str {
        &self.text
    }
}

fn read(path: &Path) -> Result<String> {
    fs::read_to_string(path).map_err(|error| {
        let is_encoding = error.kind() == std::io::ErrorKind::InvalidData;
        let cure = if is_encoding { "save it again as UTF-8" } else { "check the path" };
        Refusal(format!("cannot read the notebook {}: {error}; {cure}", path.display()))
    })
}

/// What a cell is called in messages: its number from 1, its id, and its place in a text.
pub fn cell_name(index: usize, cell: &Value) -> String {
    let number = index + 1;
    match (cell["id"].as_str(), cell[LINES][0].as_u64()) {
        (Some(id), Some(line)) => format!("cell {number} (id {id}, from line {line} of the text)"),
        (Some(id), None) => format!("cell {number} (id {id})"),
        (None, _) => format!("cell {number}"),
    }
}

/// Whether a cell has the tag `tag`.
pub fn has_tag(cell: &Value, tag: &str) -> bool {
    cell["metadata"]["tags"].as_array().is_some_and(|tags| tags.iter().any(|other| other == tag))
}

fn check_version(root: &Value) -> Result<()> {
    match root["nbformat"].as_i64() {
        Some(4) => Ok(()),
        Some(old @ ..4) => refuse!(
            "it has notebook format {old}, but format 4 is needed: convert it with `jupyter nbconvert --to notebook --inplace FILE`"
        ),
        Some(new) => {
            refuse!("it has notebook format {new}, but format 4 is needed: save it in format 4")
        }
        None => refuse!(
            "it is JSON, but not a notebook (the field `nbformat` is missing): give the path of an .ipynb file"
        ),
    }
}

/// The minor version of the format from which on cells have ids.
pub const WITH_IDS: i64 = 5;

/// Checks the parts of a notebook that a run depends on. In outputs and metadata, Jupyter accepts almost anything.
fn check_structure(root: &Value) -> Result<()> {
    let Some(cells) = root["cells"].as_array() else { refuse!("it has no list `cells`") };
    if !root["metadata"].is_object() {
        refuse!("it has no object `metadata`");
    }
    for (index, cell) in cells.iter().enumerate() {
        check_cell(cell).or_else(|fault| refuse!("cell {} {fault}", index + 1))?;
    }
    Ok(())
}

fn check_cell(cell: &Value) -> Result<()> {
    let Some(kind) = cell["cell_type"].as_str() else { refuse!("has no `cell_type`") };
    let is_lines = |lines: &Vec<Value>| lines.iter().all(Value::is_string);
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    let is_id = |id: &str| (1..=64).contains(&id.len()) && id.chars().all(is_allowed);
    let has_outputs = |outputs: &Vec<Value>| outputs.iter().all(Value::is_object);

    if !["code", "markdown", "raw"].contains(&kind) {
        refuse!("has the unknown type `{}`", tame(kind));
    } else if !cell["source"].is_string() && !cell["source"].as_array().is_some_and(is_lines) {
        refuse!("has no text `source`");
    } else if !cell["metadata"].is_object() {
        refuse!("has no object `metadata`");
    } else if kind == "code" && !cell["outputs"].as_array().is_some_and(has_outputs) {
        refuse!("has no list `outputs`");
    } else if !cell["id"].is_null() && !cell["id"].as_str().is_some_and(is_id) {
        refuse!("has an invalid `id`");
    }
    Ok(())
}

/// Repairs what Jupyter repairs: it removes the field `trusted`, and from format 4.5 on it gives each cell a unique id.
fn repair(root: &mut Value) {
    let has_ids = root["nbformat_minor"].as_i64() >= Some(WITH_IDS);
    let Some(cells) = root["cells"].as_array_mut() else { return };
    let id = |cell: &Value| cell["id"].as_str().map(str::to_owned);
    let mut taken: BTreeSet<String> = cells.iter().filter_map(id).collect();
    let mut seen = BTreeSet::new();
    for (at, cell) in cells.iter_mut().enumerate() {
        if let Some(metadata) = cell.get_mut("metadata").and_then(Value::as_object_mut) {
            metadata.remove("trusted");
        }
        if has_ids && cell.is_object() && !id(cell).is_some_and(|id| seen.insert(id)) {
            let mut free = (at + 1..).map(|number| format!("cell-{number}"));
            cell["id"] = json!(free.find(|id| taken.insert(id.clone())));
        }
    }
}

fn check_kernel(root: &Value) -> Result<()> {
    let spec = &root["metadata"]["kernelspec"];
    let name = spec["name"].as_str().unwrap_or_default();
    let language = spec["language"].as_str().or(root["metadata"]["language_info"]["name"].as_str());
    if name == KERNEL || (name.is_empty() && language.is_none()) {
        return Ok(());
    }
    if language.is_some_and(|language| language.eq_ignore_ascii_case("rust")) {
        return Ok(());
    }
    refuse!(
        "it is for the kernel `{}`, but `pillars` runs only Rust notebooks: choose the kernel Rust (Pillars) in JupyterLab, or run the notebook with `jupyter nbconvert --execute`",
        tame(name)
    )
}

/// Text from a file, for a message: on one line, not too long, without control characters.
pub(crate) fn tame(text: &str) -> String {
    const LENGTH: usize = 200;
    let mut shown = String::new();
    for char in text.chars().take(LENGTH) {
        match char.is_control() {
            true => shown.extend(char.escape_default()),
            false => shown.push(char),
        }
    }
    let dots = if text.chars().nth(LENGTH).is_some() { ".." } else { "" };
    format!("{shown}{dots}")
}

/// Turns each text that Jupyter stores as a list of lines into one string, as in messages.
fn join_lines(root: &mut Value) {
    each_text(root, &mut |text| {
        let Some(lines) = text.as_array().filter(|lines| lines.iter().all(Value::is_string)) else {
            return;
        };
        *text = lines.iter().filter_map(Value::as_str).collect::<String>().into();
    });
}

/// The reverse of [`join_lines`].
fn split_lines(root: &mut Value) {
    each_text(root, &mut |text| {
        let Some(whole) = text.as_str() else { return };
        *text = lines(whole).into();
    });
}

/// Calls `change` for every text that Jupyter stores as a list of lines.
fn each_text(root: &mut Value, change: &mut dyn FnMut(&mut Value)) {
    for cell in root["cells"].as_array_mut().into_iter().flatten() {
        if let Some(source) = cell.get_mut("source") {
            change(source);
        }
        let attachments = cell.get_mut("attachments").and_then(Value::as_object_mut);
        for bundle in attachments.into_iter().flat_map(|all| all.values_mut()) {
            each_mime(bundle, change);
        }
        let outputs = cell.get_mut("outputs").and_then(Value::as_array_mut);
        for output in outputs.into_iter().flatten() {
            if let Some(text) = output.get_mut("text") {
                change(text);
            }
            if let Some(bundle) = output.get_mut("data") {
                each_mime(bundle, change);
            }
        }
    }
}

fn each_mime(bundle: &mut Value, change: &mut dyn FnMut(&mut Value)) {
    for (mime, value) in bundle.as_object_mut().into_iter().flatten() {
        if mime.starts_with("text/") || mime == "application/javascript" || mime == "image/svg+xml"
        {
            change(value);
        }
    }
}
