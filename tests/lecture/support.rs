//! Cells, folders and lectures for the tests.

use std::fs;
use std::path::{Path, PathBuf};

use pillars_lecture::deck::{self, authoring};
use pillars_lecture::document::Document;
use pillars_lecture::rendition::{self, Notes, Rendition};
use pillars_lecture::{Lecture, Refusal, pair, text};
use serde_json::{Value, json};
use tempfile::TempDir;

pub fn in_checkout(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path).canonicalize().unwrap()
}

pub fn chapter(name: &str) -> Document {
    Document::open(&in_checkout(&format!("notebooks/{name}.ipynb"))).unwrap()
}

pub fn prose(id: &str, source: &str) -> Value {
    json!({"cell_type": "markdown", "id": id, "metadata": {}, "source": source})
}

pub fn printed(text: &str) -> Value {
    json!({"output_type": "stream", "name": "stdout", "text": text})
}

pub fn code(id: &str, source: &str, prints: &str) -> Value {
    let outputs = Vec::from_iter((!prints.is_empty()).then(|| printed(prints)));
    json!({"cell_type": "code", "id": id, "metadata": {}, "source": source, "outputs": outputs, "execution_count": 7})
}

pub fn with(mut cell: Value, metadata: Value) -> Value {
    cell["metadata"] = metadata;
    cell
}

pub fn source(cell: &Value) -> &str {
    cell["source"].as_str().unwrap()
}

pub fn sources(cells: &[Value]) -> Vec<&str> {
    cells.iter().map(source).collect()
}

pub fn ids(cells: &[Value]) -> Vec<&str> {
    cells.iter().map(|cell| cell["id"].as_str().unwrap()).collect()
}

pub fn named<'a>(cells: &'a [Value], id: &str) -> &'a Value {
    cells.iter().find(|it| it["id"] == id).unwrap_or_else(|| panic!("no {id} in {:?}", ids(cells)))
}

pub fn json_of(cells: &[Value]) -> String {
    json!({"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 5}).to_string()
}

pub fn notebook(cells: &[Value]) -> Document {
    Document::parse(Path::new("name.ipynb"), &json_of(cells)).unwrap()
}

/// The cells of the notebook that a text gives.
pub fn converted(name: &str, text: &str) -> Result<Vec<Value>, Refusal> {
    let made = text::convert(Path::new(name), text, &[])?.strictly()?;
    let saved = String::from_utf8(made.bytes()).unwrap();
    Ok(Document::parse(Path::new("a.ipynb"), &saved)?.cells().to_vec())
}

pub fn page(cells: &[Value]) -> Rendition {
    rendition::page(&Lecture::of(&notebook(cells)).public().unwrap())
}

/// All that a rendition has, including its metadata.
pub fn whole(rendition: &Rendition) -> String {
    json!(rendition.cells).to_string()
}

#[track_caller]
pub fn assert_has(text: impl ToString, words: &str) {
    let text = text.to_string();
    assert!(text.contains(words), "{words:?} is not in {text}");
}

#[track_caller]
pub fn assert_lacks(text: impl ToString, words: &str) {
    let text = text.to_string();
    assert!(!text.contains(words), "{words:?} is in {text}");
}

#[track_caller]
pub fn refusal<T>(result: Result<T, Refusal>) -> String {
    result.err().expect("it is refused").0
}

/// As Windows PowerShell saves a text.
pub fn utf_16(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
}

pub struct Folder {
    pub path: PathBuf,
    _removed: TempDir,
}

impl Folder {
    pub fn new() -> Self {
        let folder = TempDir::new().unwrap();
        Self { path: folder.path().canonicalize().unwrap(), _removed: folder }
    }

    pub fn write(&self, name: impl AsRef<Path>, content: impl AsRef<[u8]>) -> PathBuf {
        let file = self.path.join(name);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(&file, content).unwrap();
        file
    }
}

pub fn replace(file: &Path, old: &str, new: &str) {
    let text = fs::read_to_string(file).unwrap();
    assert_has(&text, old);
    fs::write(file, text.replace(old, new)).unwrap();
}

/// Does what `pillars accept` does, but runs nothing.
pub fn accept(text: &Path) -> Result<Document, Refusal> {
    let notebook = pair::to_accept(text, None)?;
    Lecture::of(&notebook).check_marks()?;
    fs::write(&notebook.path, notebook.bytes()).unwrap();
    Document::open(&notebook.path)
}

pub fn slide(title: &str, settings: &str, text: &str) -> String {
    format!("## {title}\n```slide\n{settings}\n```\n{text}\n")
}

#[derive(Debug, PartialEq)]
pub struct Slide {
    pub title: String,
    pub view: Value,
    pub cells: Vec<Value>,
    pub notes: Vec<Value>,
}

pub fn slides_in(rendition: Rendition) -> Vec<Slide> {
    let mut slides = Vec::<Slide>::new();
    for mut cell in rendition.cells {
        cell["id"].take();
        let slideshow = &cell["metadata"]["slideshow"];
        if let Some(view) = slideshow["data"]["view"].as_str() {
            let view = Vec::from_iter(percent_encoding::percent_decode_str(view));
            let (title, view) =
                (source(&cell).replacen("## ", "", 1), serde_json::from_slice(&view));
            slides.push(Slide { title, view: view.unwrap(), cells: vec![], notes: vec![] });
        } else if slideshow["slide_type"] == "notes" {
            slides.last_mut().unwrap().notes.push(cell);
        } else {
            slides.last_mut().unwrap().cells.push(cell);
        }
    }
    slides.retain(|slide| slide.view["isOptional"] != true);
    slides
}

pub fn slides_of(notebook: &Document) -> Rendition {
    rendition::slides(&Lecture::of(notebook).public().unwrap(), Notes::Speaker, None)
}

/// A notebook in a folder of its own, with a place for its deck.
pub struct Talk {
    pub folder: Folder,
    pub file: PathBuf,
    pub deck: PathBuf,
    pub cells: Vec<Value>,
    pub metadata: Value,
}

impl Talk {
    pub fn new() -> Self {
        let folder = Folder::new();
        let (file, deck) =
            (folder.path.join("talk 1.2.ipynb"), folder.path.join("slides/talk 1.2.md"));
        let text = "## Rush\n\nA rush brings 50 % more. The usual load is 80 %, or 50 a second.";
        let cells = vec![prose("rush", text), code("run", "run();", "share: 0.4125\n")];
        Self { folder, file, deck, cells, metadata: json!({}) }
    }

    pub fn with(deck: impl AsRef<[u8]>) -> Self {
        let talk = Self::new();
        talk.write(deck);
        talk
    }

    /// A copy of a chapter, which has the chapter's deck until it gets one of its own.
    pub fn of_chapter(name: &str) -> Self {
        let chapter = chapter(name);
        Self {
            cells: chapter.cells().to_vec(),
            metadata: chapter.metadata().clone(),
            ..Self::new()
        }
    }

    pub fn write(&self, deck: impl AsRef<[u8]>) {
        self.folder.write(&self.deck, deck);
    }

    pub fn notebook(&self) -> Document {
        let root = json!({"cells": self.cells, "metadata": self.metadata, "nbformat": 4, "nbformat_minor": 5});
        Document::parse(&self.file, &root.to_string()).unwrap()
    }

    pub fn rendition(&self) -> Rendition {
        slides_of(&self.notebook())
    }

    pub fn private(&self) -> Rendition {
        rendition::private_slides(&Lecture::of(&self.notebook()), None)
    }

    /// All but the title slide.
    pub fn slides(&self) -> Vec<Slide> {
        slides_in(self.rendition()).split_off(1)
    }

    pub fn titles(&self) -> Vec<String> {
        self.slides().into_iter().map(|slide| slide.title).collect()
    }

    pub fn findings(&self) -> deck::Findings {
        deck::check(&Lecture::of(&self.notebook()))
    }

    pub fn failures(&self) -> String {
        self.findings().failures.join("\n")
    }

    /// Runs `authoring::confirm` or `authoring::write_text`, and returns the deck.
    pub fn author(
        &mut self,
        command: fn(&Document) -> Result<authoring::Files, Refusal>,
    ) -> Result<String, Refusal> {
        fs::write(&self.file, self.notebook().bytes()).unwrap();
        for (file, content) in command(&Document::open(&self.file)?)? {
            self.folder.write(file, content);
        }
        let saved = Document::open(&self.file)?;
        (self.cells, self.metadata) = (saved.cells().to_vec(), saved.metadata().clone());
        Ok(fs::read_to_string(&self.deck).unwrap())
    }

    pub fn confirm(&mut self) -> String {
        self.author(authoring::confirm).unwrap()
    }

    pub fn replace(&mut self, cell: usize, old: &str, new: &str) {
        assert_has(source(&self.cells[cell]), old);
        self.cells[cell]["source"] = source(&self.cells[cell]).replace(old, new).into();
    }
}
