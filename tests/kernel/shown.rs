//! Collects what a cell shows, for tests that drive the engine.

use pillars_jupyter::{CellError, CellId, CellIo, Media};
use std::sync::Mutex;

#[derive(Default)]
pub struct Shown {
    pub id: Option<CellId>,
    pub result: Mutex<Option<String>>,
    pub errors: Mutex<String>,
    /// Standard output, and the text of displays.
    pub printed: Mutex<String>,
    pub stdout: Mutex<String>,
}

impl CellIo for Shown {
    fn stdout(&self, text: &str) {
        self.printed.lock().unwrap().push_str(text);
        self.stdout.lock().unwrap().push_str(text);
    }
    fn stderr(&self, text: &str) {
        self.errors.lock().unwrap().push_str(text);
    }
    fn display(&self, media: Media, _: Option<&str>) {
        let text = media.data["text/plain"].as_str().unwrap_or_default();
        self.printed.lock().unwrap().push_str(&format!("{text}\n"));
    }
    fn update(&self, _: Media, _: &str) {}
    fn result(&self, media: Media) {
        let text = media.data["text/plain"].as_str().unwrap_or_default();
        *self.result.lock().unwrap() = Some(text.to_owned());
    }
    fn page(&self, _: Media) {}
    fn clear(&self, _: bool) {}
    fn cell_id(&self) -> Option<CellId> {
        self.id.clone()
    }
    fn is_watched(&self) -> bool {
        true
    }
    fn input(&self, _: &str, _: bool) -> Result<String, CellError> {
        Ok("a line".to_owned())
    }
}

/// Text without colours.
pub fn plain(text: &str) -> String {
    let mut parts = text.split('\u{1b}');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + part.split_once('m').map_or("", |(_, rest)| rest))
}
