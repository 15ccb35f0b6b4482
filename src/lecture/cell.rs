//! A cell with typed fields. Whatever else the notebook has in it is kept as it is.

use serde_json::{Map, Value, json};

use crate::document::LINES;
use crate::role::Role;

/// The field of a cell's metadata that has the reader's moves and predictions.
pub const STATE: &str = "pillars_state";

/// The fields of a cell's metadata that are written when one merely folds, scrolls, runs or plays with it.
pub const VIEW: [&str; 9] = [
    "jupyter",
    "collapsed",
    "scrolled",
    "execution",
    "editable",
    "trusted",
    "vscode",
    "papermill",
    STATE,
];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CellType {
    Code,
    #[default]
    Markdown,
    Raw,
}

impl CellType {
    pub fn name(self) -> &'static str {
        match self {
            Self::Code => "code",
            Self::Markdown => "markdown",
            Self::Raw => "raw",
        }
    }
}

/// Who may see a cell. Until a [`crate::Lecture`] has decided, that is only its author.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Audience {
    #[default]
    Lecturer,
    Students,
}

/// The *Slide Type* of JupyterLab's property inspector.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SlideType {
    Slide,
    Subslide,
    Fragment,
    Notes,
    Skip,
    /// The cell joins the slide before it.
    Joined,
}

const SLIDE_TYPES: [(SlideType, &str); 6] = [
    (SlideType::Slide, "slide"),
    (SlideType::Subslide, "subslide"),
    (SlideType::Fragment, "fragment"),
    (SlideType::Notes, "notes"),
    (SlideType::Skip, "skip"),
    (SlideType::Joined, "-"),
];

impl SlideType {
    pub fn name(self) -> &'static str {
        SLIDE_TYPES.iter().find(|it| it.0 == self).map_or("", |it| it.1)
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cell {
    /// Empty if the cell has none.
    pub id: String,
    pub cell_type: CellType,
    pub source: String,
    pub metadata: Value,
    pub outputs: Vec<Value>,
    pub role: Role,
    pub audience: Audience,
    /// The index of the notebook's cell of which this is the whole or a part.
    pub index: usize,
    /// For each line of the source, its number in the lecture's text, if there is one.
    pub(crate) lines: Vec<usize>,
    /// The attachments, the execution count, and any field that we do not know.
    pub(crate) other: Map<String, Value>,
}

impl Cell {
    pub(crate) fn new(cell_type: CellType, source: impl Into<String>) -> Self {
        Self { cell_type, source: source.into(), metadata: json!({}), ..Self::default() }
    }

    pub(crate) fn prose(source: impl Into<String>) -> Self {
        Self::new(CellType::Markdown, source)
    }

    pub(crate) fn code(source: impl Into<String>) -> Self {
        Self::new(CellType::Code, source)
    }

    /// A cell that has only these outputs.
    pub(crate) fn showing(outputs: Vec<Value>) -> Self {
        Self { outputs, ..Self::code("") }
    }

    /// A new Markdown cell, with the pictures that were pasted into this one.
    pub(crate) fn excerpt(&self, text: &str) -> Self {
        let mut excerpt = Self::prose(text);
        if let Some(pictures) =
            self.other.get("attachments").filter(|_| text.contains("attachment:"))
        {
            excerpt.other.insert("attachments".into(), pictures.clone());
        }
        excerpt
    }

    /// The cells of a [`crate::document::Document`].
    pub fn all(cells: &[Value]) -> Vec<Self> {
        cells.iter().enumerate().map(|(index, cell)| Self::from_json(index, cell)).collect()
    }

    fn from_json(index: usize, cell: &Value) -> Self {
        let mut other = cell.as_object().cloned().unwrap_or_default();
        let mut take = |name: &str| other.remove(name).unwrap_or_default();
        let text =
            |value: Value| if let Value::String(text) = value { text } else { String::new() };

        let cell_type = match take("cell_type").as_str() {
            Some("code") => CellType::Code,
            Some("raw") => CellType::Raw,
            _ => CellType::Markdown,
        };
        let outputs = if let Value::Array(outputs) = take("outputs") { outputs } else { vec![] };
        let lines = serde_json::from_value(take(LINES)).unwrap_or_default();
        let (id, source, metadata) = (text(take("id")), text(take("source")), take("metadata"));
        Self { id, cell_type, source, metadata, outputs, index, lines, other, ..Self::default() }
    }

    pub fn to_json(&self) -> Value {
        let mut cell = self.other.clone();
        cell.insert("cell_type".into(), self.cell_type.name().into());
        cell.insert("metadata".into(), self.metadata.clone());
        cell.insert("source".into(), self.source.as_str().into());

        if !self.id.is_empty() {
            cell.insert("id".into(), self.id.as_str().into());
        }
        if !self.lines.is_empty() {
            cell.insert(LINES.into(), self.lines.as_slice().into());
        }
        if self.is_code() {
            cell.insert("outputs".into(), Value::Array(self.outputs.clone()));
            cell.entry("execution_count").or_insert(Value::Null);
        }
        Value::Object(cell)
    }

    pub fn is_code(&self) -> bool {
        self.cell_type == CellType::Code
    }

    pub fn is_markdown(&self) -> bool {
        self.cell_type == CellType::Markdown
    }

    pub fn is_public(&self) -> bool {
        self.audience == Audience::Students
    }

    /// The source if it is Markdown, and otherwise nothing.
    pub(crate) fn markdown(&self) -> &str {
        if self.is_markdown() { &self.source } else { "" }
    }

    /// What the cell is called in a message.
    pub(crate) fn name(&self) -> String {
        match self.id.as_str() {
            "" => format!("cell {}", self.index + 1),
            id => format!("the cell \"{id}\""),
        }
    }

    /// The number in the text of the source's line with this index.
    pub(crate) fn line(&self, index: usize) -> Option<usize> {
        self.lines.get(index).or(self.lines.last()).copied()
    }

    pub fn tags(&self) -> impl Iterator<Item = &str> {
        self.metadata["tags"].as_array().into_iter().flatten().filter_map(Value::as_str)
    }

    /// Whether the cell has this tag. As in MyST, `remove_cell` counts as `remove-cell`.
    pub fn has_tag(&self, wanted: &str) -> bool {
        self.tags().any(|tag| usual_spelling(tag) == wanted)
    }

    pub(crate) fn has_any_tag(&self, wanted: &[&str]) -> bool {
        wanted.iter().any(|tag| self.has_tag(tag))
    }

    pub(crate) fn add_tag(&mut self, tag: &str) {
        if !self.has_tag(tag) {
            self.metadata["tags"] = self.tags().chain([tag]).collect();
        }
    }

    /// A field of our own part of the metadata.
    pub(crate) fn own(&self, name: &str) -> &Value {
        &self.metadata["pillars"][name]
    }

    pub(crate) fn set(&mut self, group: &str, name: &str, value: impl Into<Value>) {
        if !self.metadata[group].is_object() {
            self.metadata[group] = json!({});
        }
        self.metadata[group][name] = value.into();
    }

    pub(crate) fn set_own(&mut self, name: &str, value: impl Into<Value>) {
        self.set("pillars", name, value);
    }

    /// Removes a field of our own metadata, and with the last one the whole group.
    pub(crate) fn take_own(&mut self, name: &str) -> Option<Value> {
        let own = self.metadata.get_mut("pillars")?.as_object_mut()?;
        let taken = own.remove(name);
        if own.is_empty() {
            self.forget("pillars");
        }
        taken
    }

    pub(crate) fn forget(&mut self, name: &str) {
        self.metadata.as_object_mut().map(|fields| fields.remove(name));
    }

    /// The `slides`, the `edits` or the `questions` in the metadata.
    pub(crate) fn stated(&self, what: &str) -> &[Value] {
        match self.own(what) {
            Value::Null => &[],
            Value::Array(list) => list,
            single => std::slice::from_ref(single),
        }
    }

    /// Whether this cell and the one above it were cut out of the same cell, or out of the same section of a text.
    pub(crate) fn continues(&self) -> bool {
        self.own("continues") == true
    }

    pub(crate) fn is_folded(&self) -> bool {
        self.metadata["jupyter"]["source_hidden"] == true
            || self.has_any_tag(&["hide-input", "hide-cell"])
    }

    /// Collapses the code, in JupyterLab and for the book tools.
    pub(crate) fn fold_code(&mut self) {
        self.set("jupyter", "source_hidden", true);
        self.add_tag("hide-input");
        self.add_tag("hide-code");
    }

    /// The type that a lecturer has chosen. JupyterLab leaves `-` or an empty type behind when one is taken back.
    pub(crate) fn slide_type(&self) -> Option<SlideType> {
        let name = &self.metadata["slideshow"]["slide_type"];
        SLIDE_TYPES
            .iter()
            .find(|it| name == it.1)
            .map(|it| it.0)
            .filter(|it| *it != SlideType::Joined)
    }

    pub(crate) fn is_off_the_slides(&self) -> bool {
        matches!(self.slide_type(), Some(SlideType::Skip | SlideType::Notes))
    }

    pub(crate) fn with_slide_type(mut self, slide_type: SlideType) -> Self {
        self.metadata["slideshow"] = json!({ "slide_type": slide_type.name() });
        self
    }
}

pub(crate) fn usual_spelling(tag: &str) -> String {
    tag.trim().to_lowercase().replace('_', "-")
}

/// The cell with this id. `setting` is where the lecturer has named it.
pub(crate) fn named<'a>(cells: &'a [Cell], id: &str, setting: &str) -> crate::Result<&'a Cell> {
    match cells.iter().find(|cell| cell.id == id && !id.is_empty()) {
        Some(cell) => Ok(cell),
        None => refuse!("no cell has the id \"{id}\"; correct \"{setting}\""),
    }
}
