//! Why a lecture is not accepted or not published.

use std::fmt;
use std::path::Path;

use crate::cell::Cell;

/// One or more lines for the lecturer, each of which says what is wrong, where, and how to fix it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal(pub String);

pub type Result<T> = std::result::Result<T, Refusal>;

impl fmt::Display for Refusal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl std::error::Error for Refusal {}

/// What would go wrong if a fault were passed over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Concern {
    /// Something that is meant to be private would be published.
    Privacy,
    /// Code would not run as its author expects.
    Code,
    /// The page would be garbled, or lack some of the text.
    Prose,
    /// The same, because the text has notation of Quarto or MyST.
    Quarto,
}

/// A place in a lecture that Pillars does not understand.
#[derive(Clone, Debug)]
pub struct Fault {
    pub concern: Concern,
    /// The line in the text, if the lecture is one.
    line: Option<usize>,
    place: String,
    sentence: String,
}

impl Fault {
    pub(crate) fn at_line(concern: Concern, line: usize, sentence: impl Into<String>) -> Self {
        Self { concern, line: Some(line), place: format!("line {line}"), sentence: sentence.into() }
    }

    /// A fault at this byte of the cell's source.
    pub(crate) fn at(
        concern: Concern,
        cell: &Cell,
        offset: usize,
        sentence: impl Into<String>,
    ) -> Self {
        let index = cell.source[..offset].matches('\n').count();
        match cell.line(index) {
            Some(line) => Self::at_line(concern, line, sentence),
            None => {
                let place = format!("{}, line {}", cell.name(), index + 1);
                Self { concern, line: None, place, sentence: sentence.into() }
            }
        }
    }

    /// The same fault, which concerns privacy if the lecturer seems to have meant to hide something.
    pub(crate) fn hiding_if(self, is_hiding: bool) -> Self {
        if is_hiding { Self { concern: Concern::Privacy, ..self } } else { self }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}: {}", self.place, self.sentence)
    }
}

/// Refuses a lecture that has any faults, and lists them all in the order of their lines.
pub(crate) fn unless_sound(
    path: &Path,
    mut faults: Vec<Fault>,
    has_private_parts: bool,
) -> Result<()> {
    if faults.is_empty() {
        return Ok(());
    }
    faults.sort_by_key(|fault| fault.line);
    let name = path.display();
    let mut lines = Vec::from_iter(faults.iter().map(|fault| format!("{name}: {fault}")));
    lines.dedup();

    let has = |concern| faults.iter().any(|fault| fault.concern == concern);
    if has(Concern::Quarto) {
        let route = "to keep Quarto's notation, render the lecture with Quarto and `jupyter: pillars` instead";
        let warning = match has_private_parts || has(Concern::Privacy) {
            true => {
                ", but first take out its solutions and its private notes and cells, because Quarto does not know our marks for them"
            }
            false => "",
        };
        lines.push(format!("{name}: {route}{warning}"));
    }
    Err(Refusal(lines.join("\n")))
}
