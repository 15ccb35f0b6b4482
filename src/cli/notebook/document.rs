//! Reads, checks and writes notebook files, as Jupyter does.
//!
//! A notebook is kept as JSON, so that unknown fields are not lost.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use pillars_jupyter::non_finite;
use pillars_parse::utf8;
use pillars_prebuild::Environment;
use serde_json::{Value, json};

use super::python::{self, lines};
use crate::files::{hint, unused_name, write_whole};

/// The field of a notebook's metadata that names its [`Environment`].
pub const ENVIRONMENT: &str = "pillars";

/// The field of a cell that says at which line of a text it begins. It is only for messages, and is never saved.
pub const LINE: &str = "line";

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
        let text = fs::read_to_string(path).map_err(|error| {
            anyhow!("cannot read the notebook {}: {error}; check the path", path.display())
        })?;
        Self::parse(path, &text)
    }

    /// Reads a notebook from the text of its file; `path` is for messages.
    pub fn parse(path: &Path, text: &str) -> Result<Self> {
        let notebook = Self::parse_for_any_kernel(path, text)?;
        check_kernel(&notebook.root).with_context(|| format!("cannot run {}", path.display()))?;
        Ok(notebook)
    }

    /// Reads a notebook that need not run.
    pub fn parse_for_any_kernel(path: &Path, text: &str) -> Result<Self> {
        let name = path.display();
        let mut root = non_finite::parse(utf8::without_mark(text)).map_err(|error| {
            anyhow!("{name} is not a valid notebook: {}", non_finite::fault(&error))
        })?;
        check_version(&root).with_context(|| format!("cannot run {name}"))?;
        repair(&mut root);
        check_structure(&root).map_err(|error| {
            anyhow!(
                "{name} is not a valid notebook: {error}; open it in JupyterLab and save it again"
            )
        })?;
        join_lines(&mut root);
        Ok(Self { path: path.to_owned(), variables: vec![], root, text: text.to_owned() })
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

    /// A copy with other cells, to run and not to save.
    pub fn with_cells(&self, cells: Vec<Value>) -> Self {
        let mut copy = self.again();
        copy.root["cells"] = Value::Array(cells);
        copy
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

    /// Whether the metadata has the name of a deck file.
    pub fn names_deck(&self) -> bool {
        !self.root["metadata"]["pillars_slides"].is_null()
    }

    /// The bytes that Python's `nbformat.write` would write.
    pub fn bytes(&self) -> Result<Vec<u8>> {
        let mut root = self.root.clone();
        let cells = root["cells"].as_array_mut().into_iter().flatten();
        cells.filter_map(Value::as_object_mut).for_each(|cell| _ = cell.remove(LINE));
        split_lines(&mut root);
        Ok(non_finite::restored(python::json_text(root)?).into_bytes())
    }

    /// Writes the notebook to `path`: whole, or not at all. If the file there was changed since it was
    /// read, it is kept, and the notebook is written beside it. Returns whether the notebook is at `path`.
    pub fn save(&self, path: &Path) -> Result<bool> {
        let bytes = self.bytes()?;
        // The same file may have two paths, such as `./x.ipynb` and `x.ipynb`.
        let is_same = || fs::canonicalize(path).ok() == fs::canonicalize(&self.path).ok();
        let is_other = |text: String| text != self.text && is_same();
        if fs::read_to_string(path).is_ok_and(is_other) {
            let beside = unused_name(path, "ran");
            told!(
                "{}: not overwritten, because the file was changed during the run; the executed notebook is in {}",
                path.display(),
                beside.display()
            );
            return self.save(&beside).map(|_| false);
        }
        let kept = if path.exists() { "; the file is unchanged" } else { "" };
        write_whole(path, &bytes).map(|()| true).map_err(|error| {
            anyhow!("cannot write {}: {error}{}{kept}", path.display(), hint(&error))
        })
    }
}

/// What a cell is called in messages: its number from 1, its id, and its place in a text.
pub fn cell_name(index: usize, cell: &Value) -> String {
    let number = index + 1;
    match (cell["id"].as_str(), cell[LINE].as_u64()) {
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
        Some(old @ ..4) => bail!(
            "it has notebook format {old}, but format 4 is needed: convert it with `jupyter nbconvert --to notebook --inplace FILE`"
        ),
        Some(new) => {
            bail!("it has notebook format {new}, but format 4 is needed: save it in format 4")
        }
        None => bail!(
            "it is JSON, but not a notebook (the field `nbformat` is missing): give the path of an .ipynb file"
        ),
    }
}

/// The minor version of the format from which on cells have ids.
pub const WITH_IDS: i64 = 5;

/// Checks the parts of a notebook that a run depends on. In outputs and metadata, Jupyter accepts almost anything.
fn check_structure(root: &Value) -> Result<()> {
    let Some(cells) = root["cells"].as_array() else { bail!("it has no list `cells`") };
    ensure!(root["metadata"].is_object(), "it has no object `metadata`");
    for (index, cell) in cells.iter().enumerate() {
        check_cell(cell).map_err(|fault| anyhow!("cell {} {fault}", index + 1))?;
    }
    Ok(())
}

fn check_cell(cell: &Value) -> Result<()> {
    let Some(kind) = cell["cell_type"].as_str() else { bail!("has no `cell_type`") };
    ensure!(["code", "markdown", "raw"].contains(&kind), "has the unknown type `{}`", tame(kind));
    let is_lines = |lines: &Vec<Value>| lines.iter().all(Value::is_string);
    let source = &cell["source"];
    ensure!(source.is_string() || source.as_array().is_some_and(is_lines), "has no text `source`");
    ensure!(cell["metadata"].is_object(), "has no object `metadata`");
    ensure!(kind != "code" || cell["outputs"].is_array(), "has no list `outputs`");
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    let is_id = |id: &str| (1..=64).contains(&id.len()) && id.chars().all(is_allowed);
    ensure!(cell["id"].is_null() || cell["id"].as_str().is_some_and(is_id), "has an invalid `id`");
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
    if name == crate::setup::kernel_spec::DEFAULT_NAME || (name.is_empty() && language.is_none()) {
        return Ok(());
    }
    if language.is_some_and(|language| language.eq_ignore_ascii_case("rust")) {
        return Ok(());
    }
    bail!(
        "it is for the kernel `{}`, but `pillars` runs only Rust notebooks: choose the kernel Rust (Pillars) in JupyterLab, or run the notebook with `jupyter nbconvert --execute`",
        tame(name)
    )
}

/// Text from a file, for a message: on one line, not too long, without control characters.
fn tame(text: &str) -> String {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_changed_while_it_ran_stays() {
        let folder = std::env::temp_dir().join(format!("pillars-saved-{}", std::process::id()));
        fs::create_dir_all(folder.join("below")).unwrap();
        let text = json!({"cells": [], "metadata": {}, "nbformat": 4, "nbformat_minor": 5});
        let document = Document::parse(&folder.join("x.ipynb"), &text.to_string()).unwrap();
        // The test uses `..` to get a second path to the same file, because `Path` ignores a `.` inside a path.
        for (name, is_written) in
            [("x.ipynb", false), ("below/../x.ipynb", false), ("other.ipynb", true)]
        {
            let path = folder.join(name);
            fs::write(&path, "changed").unwrap();
            assert_eq!(document.save(&path).unwrap(), is_written, "{name}");
            assert_eq!(fs::read_to_string(&path).unwrap() != "changed", is_written, "{name}");
        }
        fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn what_jupyter_reads_is_read() {
        let cell = |id: &str| json!({"cell_type": "code", "id": id, "metadata": {"scrolled": "auto"}, "source": "1", "outputs": [], "execution_count": null});
        let mut cells = vec![cell("a"), cell("a"), cell("cell-2")];
        cells[2].as_object_mut().unwrap().remove("id");
        let metadata = json!({"authors": [{"email": "a@example.org"}], "kernelspec": {"name": "pillars", "display_name": "Rust"}});
        let text =
            json!({"cells": cells, "metadata": metadata, "nbformat": 4, "nbformat_minor": 6});
        let document = Document::parse(Path::new("x.ipynb"), &text.to_string()).unwrap();
        let ids: Vec<_> = document.cells().iter().map(|cell| cell["id"].clone()).collect();
        assert_eq!(ids, ["a", "cell-2", "cell-3"]);
        assert_eq!(document.cells()[0]["metadata"]["scrolled"], "auto");
        assert_eq!(document.root["nbformat_minor"], 6);
    }

    #[test]
    fn a_damaged_cell_is_named() {
        for (field, value, said) in [
            ("cell_type", json!(null), "has no `cell_type`"),
            ("cell_type", json!("text"), "has the unknown type `text`"),
            ("source", json!(["1", 2]), "has no text `source`"),
            ("metadata", json!([]), "has no object `metadata`"),
            ("outputs", json!({}), "has no list `outputs`"),
            ("id", json!("a\nb"), "has an invalid `id`"),
        ] {
            let cell = json!({"cell_type": "code", "metadata": {}, "source": "1", "outputs": []});
            let mut cells = [cell.clone(), cell];
            cells[1][field] = value;
            let text = json!({"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 4});
            let error = Document::parse(Path::new("x.ipynb"), &text.to_string()).unwrap_err();
            assert!(error.to_string().contains(&format!("notebook: cell 2 {said};")), "{error}");
        }
    }

    /// Floats must be parsed exactly, including their last digit, or a saved notebook would change.
    #[test]
    fn what_is_read_is_written_again() {
        let number = 222222222222444.22;
        let text = format!(
            "{{\"cells\": [], \"metadata\": {{\"x\": {number:?}}}, \"nbformat\": 4, \"nbformat_minor\": 4}}"
        );
        let document = Document::parse(Path::new("x.ipynb"), &text).unwrap();
        assert_eq!(document.root["metadata"]["x"], Value::from(number));
        let written = String::from_utf8(document.bytes().unwrap()).unwrap();
        assert!(written.contains(&format!("{number:?}")), "{written}");
    }
}
