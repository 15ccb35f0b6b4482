//! Rewrites locations in compiled files, such as `run_0a1b2c3d4e5f.rs:8:1`, as locations in cells or in loaded files. Such
//! locations are printed by `dbg!`, and by code that catches a panic and reports it.

use crate::lines::Place;
use pillars_jupyter::{CellError, CellIo, CommMessage, Media};
use serde_json::Value;

/// Maps a line of a compiled file to the line that the user wrote.
pub type PlaceOf<'a> = dyn Fn(&str, usize) -> Option<Place> + Sync + 'a;

/// Forwards a cell's outputs, and rewrites the locations in them.
pub struct WithPlaces<'a> {
    pub io: &'a dyn CellIo,
    pub place_of: &'a PlaceOf<'a>,
    /// Each rich output passes through this function first.
    pub filter: &'a (dyn Fn(Media) -> Media + Sync),
}

/// Rewrites each `file.rs:line` and `file.rs:line:column` that is in a compiled file.
pub fn with_places(text: &str, place_of: &PlaceOf) -> String {
    let digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();
    let (mut told, mut rest) = (String::with_capacity(text.len()), text);
    while let Some((before, behind)) = rest.split_once(".rs:") {
        let front = before.trim_end_matches(|sign: char| sign.is_alphanumeric() || sign == '_');
        let file = format!("{}.rs", &before[front.len()..]);
        let (line, after) = behind.split_at(digits(behind));
        match line.parse().ok().and_then(|line| place_of(&file, line)) {
            Some(place) => {
                told.push_str(front.trim_suffix("./"));
                told.push_str(&place.to_string());
                let column = after.strip_prefix(':').filter(|column| digits(column) > 0);
                rest = column.map_or(after, |column| &column[digits(column)..]);
            }
            None => {
                told.extend([before, ".rs:"]);
                rest = behind;
            }
        }
    }
    told + rest
}

impl WithPlaces<'_> {
    fn placed(&self, media: Media) -> Media {
        let mut media = (self.filter)(media);
        for content in media.data.values_mut() {
            if let Value::String(text) = content
                && text.contains(".rs:")
            {
                *text = with_places(text, self.place_of);
            }
        }
        media
    }
}

impl CellIo for WithPlaces<'_> {
    fn stdout(&self, text: &str) {
        self.io.stdout(&with_places(text, self.place_of));
    }
    fn stderr(&self, text: &str) {
        self.io.stderr(&with_places(text, self.place_of));
    }
    fn display(&self, media: Media, id: Option<&str>) {
        self.io.display(self.placed(media), id);
    }
    fn update(&self, media: Media, id: &str) {
        self.io.update(self.placed(media), id);
    }
    fn result(&self, media: Media) {
        self.io.result(self.placed(media));
    }
    fn page(&self, media: Media) {
        self.io.page(media);
    }
    fn clear(&self, wait: bool) {
        self.io.clear(wait);
    }
    fn comm(&self, message: CommMessage) {
        self.io.comm(message);
    }
    fn lost(&self) {
        self.io.lost();
    }
    fn upcoming(&self) -> Vec<pillars_jupyter::Upcoming> {
        self.io.upcoming()
    }
    fn is_watched(&self) -> bool {
        self.io.is_watched()
    }
    fn input(&self, prompt: &str, password: bool) -> Result<String, CellError> {
        self.io.input(prompt, password)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_places_in_compiled_files_are_translated() {
        let place_of =
            |file: &str, line: usize| (file == "run_a.rs").then(|| Place::Cell(3.into(), line - 6));
        for (text, expected) in [
            ("[run_a.rs:8:1] x * 2 = 6\n", "[cell 3, line 2] x * 2 = 6\n"),
            ("a\n[run_a.rs:7:9] v = [\n    1,\n]", "a\n[cell 3, line 1] v = [\n    1,\n]"),
            (
                "panicked at ./run_a.rs:8: é, run_a.rs:9:2.",
                "panicked at cell 3, line 2: é, cell 3, line 3.",
            ),
            (
                "[src/main.rs:8:1] x\n[1, 2] y\n[a:b:c] d",
                "[src/main.rs:8:1] x\n[1, 2] y\n[a:b:c] d",
            ),
        ] {
            assert_eq!(with_places(text, &place_of), expected);
        }
    }
}
