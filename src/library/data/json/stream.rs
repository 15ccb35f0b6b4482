//! The successive objects of a file, which may be on a line each, spread over lines, or in lists.

use super::syntax::{Fault, Json, after_space};
use crate::ReadError;
use crate::limits::{NESTING, OBJECT};
use crate::source::Source;
use std::path::Path;

/// Takes an object and the line in which it begins, or says why the file is refused.
pub type Visit<'a> = dyn FnMut(Json, usize) -> Result<(), String> + 'a;

/// The reason to think that the end of a file is cut off.
pub struct Cut(pub String);

impl Cut {
    pub fn warning(self) -> String {
        format!("Read only the complete objects: {}.", self.0)
    }
}

/// Visits each value of a file; the elements of an outermost list count as values.
pub fn each_value(path: &Path, visit: &mut Visit) -> Result<Option<Cut>, ReadError> {
    read(path, visit).map_err(|reason| ReadError::new(path, &reason))
}

fn read(path: &Path, visit: &mut Visit) -> Result<Option<Cut>, String> {
    let mut source = Source::open(path)?;
    let mut stream = Stream { text: String::new(), line: 1, place: Place::Outside, values: 0 };
    let mut has_ended = false;
    while !has_ended {
        // An unfinished value is parsed again only once the text has doubled, which keeps the time linear.
        let wanted = (2 * stream.text.len()).min(OBJECT);
        while stream.text.len() <= wanted && !has_ended {
            match source.lines()? {
                Some(block) => stream.text.push_str(&block),
                None => has_ended = true,
            }
        }
        stream.advance(visit)?;
    }
    stream.end()
}

/// A place in relation to an outermost list.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Outside,
    BeforeElement,
    AfterElement,
}

struct Stream {
    /// What has been read but not visited.
    text: String,
    /// The line in which `text` begins.
    line: usize,
    place: Place,
    values: usize,
}

impl Stream {
    /// Visits and removes all complete values.
    fn advance(&mut self, visit: &mut Visit) -> Result<(), String> {
        let bytes = self.text.as_bytes();
        let (mut at, mut counted) = (0, 0);
        loop {
            at = after_space(bytes, at);
            self.line += line_ends(&bytes[counted..at]);
            counted = at;
            self.place = match (self.place, bytes.get(at)) {
                (_, None) => break,
                // Files that were joined have a byte order mark at each joint.
                (place, _) if self.text[at..].starts_with('\u{feff}') => {
                    at += 2;
                    place
                }
                (Place::Outside, Some(b'[')) | (Place::AfterElement, Some(b',')) => {
                    Place::BeforeElement
                }
                (Place::BeforeElement | Place::AfterElement, Some(b']')) => Place::Outside,
                (Place::AfterElement, _) => {
                    return Err(self.refusal(at, Fault::Expected("`,` or `]`", at)));
                }
                _ => {
                    let value = match Json::at(&self.text, at) {
                        Ok(value) => value,
                        Err(Fault::Ended) if bytes.len() - at <= OBJECT => break,
                        Err(fault) => return Err(self.refusal(at, fault)),
                    };
                    visit(value, self.line)?;
                    self.values += 1;
                    at += value.written().len() - 1;
                    if self.place == Place::Outside { Place::Outside } else { Place::AfterElement }
                }
            };
            at += 1;
        }
        // The start of the line stays as spaces, so that an error names the right column.
        let indent = " ".repeat(column(&self.text, at) - 1);
        self.text.replace_range(..at, &indent);
        Ok(())
    }

    /// Why the value that begins at byte `begin` is refused.
    fn refusal(&self, begin: usize, fault: Fault) -> String {
        let line = self.line;
        match fault {
            Fault::Expected(what, at) => format!(
                "line {line} is not a JSON object: expected {what} in line {}, column {}; correct or remove it",
                line + line_ends(&self.text.as_bytes()[begin..at]),
                column(&self.text, at)
            ),
            Fault::TooDeep => format!(
                "the value in line {line} is nested more than {NESTING} levels deep, which is the limit"
            ),
            Fault::Ended => format!(
                "the value that begins in line {line} is larger than {} MiB, which is the limit: \
                 write one object in each line",
                OBJECT >> 20
            ),
        }
    }

    fn end(self) -> Result<Option<Cut>, String> {
        let (line, rest) = (self.line, self.text.trim_ascii());
        match (rest.is_empty(), self.place) {
            (true, Place::Outside) => Ok(None),
            (false, _) if !rest.starts_with(['{', '[']) => {
                Err(format!("line {line} is not a JSON object; correct or remove it"))
            }
            _ if self.values == 0 => Err(format!(
                "the JSON that begins in line {line} is cut off: copy or export the file again"
            )),
            (true, _) => {
                Ok(Some(Cut("the list has no `]`, so the file may be cut off".to_owned())))
            }
            (false, _) => Ok(Some(Cut(format!(
                "line {line} is not a JSON object, because the end of the file is cut off"
            )))),
        }
    }
}

fn line_ends(bytes: &[u8]) -> usize {
    bytes.iter().filter(|byte| **byte == b'\n').count()
}

/// The column of a byte in its line, in characters from 1.
fn column(text: &str, at: usize) -> usize {
    text[..at].chars().rev().take_while(|letter| *letter != '\n').count() + 1
}
