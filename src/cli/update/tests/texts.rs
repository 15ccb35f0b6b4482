//! The course of a lecturer who writes Markdown. Her texts reach her students through `pillars accept`, but no cell is run.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use pillars_lecture::course::NOTEBOOKS;
use pillars_lecture::document::{Document, has_tag};
use pillars_lecture::pair;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::course_archive;
use crate::notebook::storage;
use crate::update::cell::source;

pub struct Texts {
    folder: TempDir,
    /// Whether her tasks begin with **Exercise.** Otherwise they are part of the prose before them.
    labels_tasks: bool,
    uses_nbstripout: bool,
    /// The files that students get.
    pub files: BTreeMap<String, Vec<u8>>,
}

impl Texts {
    pub fn new(labels_tasks: bool, uses_nbstripout: bool) -> Self {
        Self {
            folder: TempDir::new().unwrap(),
            labels_tasks,
            uses_nbstripout,
            files: BTreeMap::new(),
        }
    }

    /// Writes and accepts the lectures that have changed, and publishes the course.
    pub fn publish(
        &mut self,
        lectures: &BTreeMap<String, Vec<Value>>,
        mut deletes_notebook: impl FnMut() -> bool,
    ) {
        let folder = self.folder.path().join(NOTEBOOKS);
        for gone in self.files.keys().filter(|name| !lectures.contains_key(*name)) {
            fs::remove_file(folder.join(gone)).unwrap();
            fs::remove_file(folder.join(gone).with_extension("md")).unwrap();
        }

        for (name, cells) in lectures {
            let (notebook, text) = (folder.join(name), folder.join(name).with_extension("md"));
            let markdown = Vec::from_iter(cells.iter().map(|cell| self.typed(cell))).join("\n\n");
            if fs::read_to_string(&text).is_ok_and(|present| present == markdown) {
                continue;
            }
            fs::create_dir_all(text.parent().unwrap()).unwrap();
            fs::write(&text, markdown).unwrap();
            if notebook.exists() && deletes_notebook() {
                fs::remove_file(&notebook).unwrap();
            }
            self.accept(&text);
        }
        self.files = course_archive::read(self.folder.path()).unwrap().files;
    }

    fn typed(&self, cell: &Value) -> String {
        let text = source(cell);
        if cell["cell_type"] == "code" {
            let options = if has_tag(cell, "exercise") { "//| tags: [exercise]\n" } else { "" };
            format!("```rust\n{options}{text}\n```")
        } else if self.labels_tasks && text.starts_with("task") {
            format!("**Exercise.** {text}")
        } else {
            text.to_owned()
        }
    }

    fn accept(&self, text: &Path) {
        let mut notebook: Document = pair::to_accept(text, None).unwrap();
        storage::finish(&mut notebook);
        if self.uses_nbstripout {
            for (number, cell) in notebook.cells_mut().iter_mut().enumerate() {
                cell["id"] = json!(number.to_string());
            }
        }
        fs::write(&notebook.path, notebook.bytes()).unwrap();
    }
}
