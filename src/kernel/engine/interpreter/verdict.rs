//! Keeps the verdict of an exercise in sight. A judge may call the student's function thousands of times, so one
//! `println!` in it would push the verdict hundreds of screens down.
//!
//! We show the first printed lines at once, and the others when the cell has ended. Each stream keeps all of its text,
//! in order, so a script that reads it finds the same as before.

use crate::parse::code;
use pillars_jupyter::{CellError, CellId, CellIo, CommMessage, Media, Upcoming};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// How much text may come before the verdict: about a screen.
const LINES: usize = 30;
const BYTES: usize = 4_000;

/// This is a display and not a line on standard error, for which nbgrader would take away the cell's points.
const NOTE: &str = "[This cell prints a lot of text. The rest of it follows below the verdict.]";

/// Whether a cell calls `exercise`.
pub fn has_verdict(cell: &str) -> bool {
    let is_call = |it: &[&str]| it[1..] == ["exercise", "("] && !["fn", "."].contains(&it[0]);
    [vec![";"], code::plain(cell)].concat().windows(3).any(is_call)
}

/// Forwards the outputs of a cell, but holds back a flood of printed text until it is dropped.
pub struct VerdictFirst<'a> {
    io: &'a dyn CellIo,
    printed: Mutex<Printed>,
}

#[derive(Default)]
struct Printed {
    lines: usize,
    bytes: usize,
    /// The text that waits. The limit on a cell's output bounds its size.
    held: Vec<(Stream, String)>,
}

#[derive(Clone, Copy)]
enum Stream {
    Stdout,
    Stderr,
}

impl<'a> VerdictFirst<'a> {
    pub fn new(io: &'a dyn CellIo) -> Self {
        Self { io, printed: Mutex::default() }
    }

    fn printed(&self) -> MutexGuard<'_, Printed> {
        self.printed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn print(&self, stream: Stream, text: &str) {
        let mut printed = self.printed();
        if !printed.held.is_empty() {
            return printed.held.push((stream, text.to_owned()));
        }

        let lines = text.split_inclusive('\n').take(LINES - printed.lines);
        let length = lines.map(str::len).sum::<usize>().min(BYTES - printed.bytes);
        let (shown, rest) = text.split_at(text.floor_char_boundary(length));
        printed.lines += shown.matches('\n').count();
        printed.bytes += shown.len();

        if !shown.is_empty() {
            self.forward(stream, shown);
        }
        if !rest.is_empty() {
            self.io.display(Media::plain(NOTE), None);
            printed.held.push((stream, rest.to_owned()));
        }
    }

    fn forward(&self, stream: Stream, text: &str) {
        match stream {
            Stream::Stdout => self.io.stdout(text),
            Stream::Stderr => self.io.stderr(text),
        }
    }

    /// Forwards the text that waits, and starts to count anew.
    fn release(&self) {
        let held = std::mem::take(&mut *self.printed()).held;
        for (stream, text) in held {
            self.forward(stream, &text);
        }
    }
}

impl Drop for VerdictFirst<'_> {
    fn drop(&mut self) {
        self.release();
    }
}

impl CellIo for VerdictFirst<'_> {
    fn stdout(&self, text: &str) {
        self.print(Stream::Stdout, text);
    }

    fn stderr(&self, text: &str) {
        self.print(Stream::Stderr, text);
    }

    fn clear(&self, wait: bool) {
        self.release();
        self.io.clear(wait);
    }

    /// The user may need the printed text to answer.
    fn input(&self, prompt: &str, password: bool) -> Result<String, CellError> {
        self.release();
        self.io.input(prompt, password)
    }

    fn display(&self, media: Media, id: Option<&str>) {
        self.io.display(media, id);
    }

    fn update(&self, media: Media, id: &str) {
        self.io.update(media, id);
    }

    fn result(&self, media: Media) {
        self.io.result(media);
    }

    fn page(&self, media: Media) {
        self.io.page(media);
    }

    fn status(&self, line: Option<&str>) {
        self.io.status(line);
    }

    fn comm(&self, message: CommMessage) {
        self.io.comm(message);
    }

    fn lost(&self) {
        self.io.lost();
    }

    fn cell_id(&self) -> Option<CellId> {
        self.io.cell_id()
    }

    fn upcoming(&self) -> Vec<Upcoming> {
        self.io.upcoming()
    }

    fn is_watched(&self) -> bool {
        self.io.is_watched()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All outputs as one text, with the rich ones in angle brackets.
    #[derive(Default)]
    struct Shown(Mutex<String>);

    impl CellIo for Shown {
        fn stdout(&self, text: &str) {
            self.0.lock().unwrap().push_str(text);
        }
        fn stderr(&self, text: &str) {
            self.stdout(&text.to_uppercase());
        }
        fn display(&self, media: Media, _: Option<&str>) {
            self.stdout(&format!("<{}>", media.data["text/plain"].as_str().unwrap()));
        }
        fn update(&self, _: Media, _: &str) {}
        fn result(&self, _: Media) {}
        fn page(&self, _: Media) {}
        fn clear(&self, _: bool) {
            self.0.lock().unwrap().clear();
        }
        fn input(&self, prompt: &str, _: bool) -> Result<String, CellError> {
            self.stdout(prompt);
            Ok(String::new())
        }
    }

    /// What a cell shows that does this before its verdict.
    fn shown(cell: impl FnOnce(&dyn CellIo)) -> String {
        let shown = Shown::default();
        let io = VerdictFirst::new(&shown);
        cell(&io);
        io.display(Media::plain("verdict"), None);
        drop(io);
        shown.0.into_inner().unwrap()
    }

    #[test]
    fn a_flood_follows_the_verdict_whole_and_in_order() {
        let lines: Vec<String> = (0..500).map(|line| format!("é {line}\n")).collect();
        let (first, rest) = (lines[..LINES].concat(), lines[LINES..].concat());
        for size in [1, 7, LINES, 500] {
            let found = shown(|io| {
                lines.chunks(size).for_each(|chunk| io.stdout(&chunk.concat()));
                io.stderr("last");
            });
            assert_eq!(found, format!("{first}<{NOTE}><verdict>{rest}LAST"), "{size}");
        }
    }

    #[test]
    fn one_endless_line_is_a_flood_too() {
        let found = shown(|io| io.stdout(&"€".repeat(BYTES)));
        let (before, after) = found.split_once("<verdict>").unwrap();
        let counts = [before, after].map(|part| part.matches('€').count());
        assert_eq!(counts, [BYTES / 3, BYTES - BYTES / 3]);
    }

    #[test]
    fn a_screen_of_text_stays_above_the_verdict() {
        let text = "line\n".repeat(LINES);
        assert_eq!(shown(|io| io.stdout(&text)), format!("{text}<verdict>"));
    }

    #[test]
    fn nothing_waits_beyond_a_question_or_a_clearing() {
        let flood = "line\n".repeat(2 * LINES);
        let asked = shown(|io| {
            io.stdout(&flood);
            io.input("Name?", false).unwrap();
        });
        assert!(asked.ends_with("line\nName?<verdict>"), "{asked}");

        let cleared = shown(|io| {
            io.stdout(&flood);
            io.clear(false);
            io.stdout("new");
        });
        assert_eq!(cleared, "new<verdict>");
    }

    #[test]
    fn only_a_call_of_exercise_counts() {
        assert!(has_verdict("exercise(\"Goal.\", true);"));
        assert!(has_verdict("fn f() {}\npillars::prelude::exercise (goal, judge(f))"));
        for cell in [
            "// exercise(",
            "\"exercise(\"",
            "let exercise = 1;",
            "fn exercise() {}",
            "me.exercise()",
        ] {
            assert!(!has_verdict(cell), "{cell}");
        }
    }
}
