//! Numbers in the prose that are tied to the run.
//!
//! An author types `{{slow pages: #}}`, as on a slide. `pillars accept` stores that as
//! `<span data-tie="slow pages: #; in tail">87</span>`, which every viewer shows as 87.

use std::ops::Range;

use crate::Result;
use crate::cell::{Cell, named};
use crate::markdown::{Zones, escaped, on_one_line, replaced};
use crate::numbers::{Placeholder, is_number};
use crate::outputs::{printed, unplay};

#[derive(Clone)]
pub struct Tie {
    placeholder: String,
    /// The number that the text has, unless the tie has only been typed.
    number: Option<String>,
}

impl Tie {
    pub fn as_stored(&self) -> String {
        // Markdown looks for the borders of tables, formulas and code even inside an attribute.
        let spelt =
            |c: char| if "|$`\\".contains(c) { format!("&#{};", c as u32) } else { c.into() };
        let words: String = escaped(self.words()).chars().map(spelt).collect();
        format!("<span data-tie=\"{words}\">{}</span>", self.as_number())
    }

    pub fn as_number(&self) -> String {
        self.number.clone().unwrap_or_default()
    }

    fn words(&self) -> &str {
        &self.placeholder[2..self.placeholder.len() - 2]
    }

    /// The id of the cell that prints the number, once that is known.
    pub(crate) fn source(&self) -> Option<&str> {
        Placeholder::all(&self.placeholder).first()?.source()
    }

    /// The words without the id that `pillars accept` has added.
    fn typed_words(&self) -> &str {
        self.words().rsplit_once("; in ").map_or(self.words(), |(typed, _)| typed)
    }
}

/// The text of a Markdown cell with the numbers of the run.
#[derive(Debug, Default)]
pub struct Prose {
    pub source: String,
    /// A sentence for each number that was not up to date.
    pub changes: Vec<String>,
    /// A sentence for each tie that gives no number.
    pub mistakes: Vec<String>,
}

/// What the cells of a notebook have printed.
pub struct Run(Vec<Cell>);

impl Run {
    /// Each cell's source is replaced by the text of its outputs, as they were before anybody played.
    pub fn of(cells: &[Cell]) -> Self {
        let printing = |cell: &Cell| {
            let first = |output: &serde_json::Value| {
                let mut output = output.clone();
                unplay(&mut output);
                output
            };
            let text = printed(&Vec::from_iter(cell.outputs.iter().map(first)));
            Cell { id: cell.id.clone(), index: cell.index, ..Cell::code(text) }
        };
        Self(cells.iter().map(printing).collect())
    }

    /// Brings the ties of a text up to date. `write` gives the form that each has afterwards.
    pub fn updated(&self, text: &str, write: impl Fn(&Tie) -> String) -> Prose {
        let (mut prose, mut replacements) = (Prose::default(), vec![]);
        for (place, tie) in ties_in(text, &mut prose.mistakes) {
            let now = self.refreshed(&tie).unwrap_or_else(|mistake| {
                prose.mistakes.push(mistake.0);
                tie.clone()
            });
            let has_changed = now.number != tie.number;
            if has_changed {
                let said = match tie.as_number().as_str() {
                    "" => "the text has no number yet".to_owned(),
                    number => format!("the text says {number}"),
                };
                prose.changes.push(format!(
                    "{said}, and the run gives {} for {}",
                    now.as_number(),
                    tie.placeholder
                ));
            }
            replacements.extend(
                now.number.is_some().then(|| (place, write(if has_changed { &now } else { &tie }))),
            );
        }
        Prose { source: replaced(text, replacements), ..prose }
    }

    /// The cells for an export, in which each tie is a plain number.
    pub(crate) fn with_numbers(
        &self,
        mut cells: Vec<Cell>,
        mistakes: &mut Vec<String>,
    ) -> Vec<Cell> {
        for cell in cells.iter_mut().filter(|cell| may_have_ties(cell.markdown())) {
            let prose = self.updated(&cell.source, Tie::as_number);
            mistakes
                .extend(prose.mistakes.iter().map(|mistake| format!("{}: {mistake}", cell.name())));
            cell.source = prose.source;
        }
        cells
    }

    /// The tie with the number that the outputs have now, and with the id of the cell that prints it.
    fn refreshed(&self, tie: &Tie) -> Result<Tie> {
        let name = &tie.placeholder;
        let Some(placeholder) = Placeholder::all(name).pop().filter(|it| it.text == name) else {
            refuse!("{name} needs one #; write it like {{{{mean wait: #}}}}");
        };
        if let Some(id) = placeholder.source() {
            let source = named(&self.0, id, "in")
                .or_else(|mistake| refuse!("{name} has no source: {mistake}"))?;
            return Ok(Tie {
                placeholder: name.clone(),
                number: Some(placeholder.number(&source.source)?),
            });
        }

        let sources = Vec::from_iter(
            self.0.iter().filter(|cell| !placeholder.places(&cell.source).is_empty()),
        );
        if sources.len() > 1 {
            let names = sources.iter().map(|it| {
                if it.id.is_empty() { (it.index + 1).to_string() } else { it.id.clone() }
            });
            let names = Vec::from_iter(names).join(", ");
            refuse!(
                "{name} fits the outputs of the cells {names}; name one, as in {{{{… #; in ID}}}}"
            );
        }
        let number = Some(placeholder.number(sources.first().map_or("", |cell| &cell.source))?);

        // With the id, the tie still works when another cell later prints the same words.
        let placeholder = match sources[0].id.as_str() {
            "" => name.clone(),
            id => format!("{{{{{}; in {id}}}}}", tie.words()),
        };
        Ok(Tie { placeholder, number })
    }
}

pub fn may_have_ties(text: &str) -> bool {
    text.contains("{{") || text.contains("data-tie")
}

/// Each tie with its place. `mistakes` gets a sentence for each one that cannot work where it stands.
fn ties_in(text: &str, mistakes: &mut Vec<String>) -> Vec<(Range<usize>, Tie)> {
    if !may_have_ties(text) {
        return vec![];
    }
    // A dollar sign among the words of a tie begins no formula.
    let typed =
        Vec::from_iter(Placeholder::all(text).into_iter().filter(|it| !it.is_other_syntax()));
    let signs =
        typed.iter().flat_map(|it| it.text.match_indices('$').map(|(at, _)| it.range.start + at));
    let zones = Zones::of(&replaced(text, signs.map(|at| (at..at + 1, "x".to_owned())).collect()));
    // A stored tie is markup itself, so only a zone that begins before it counts.
    let is_in = |zones: &[Range<usize>], at: usize| {
        zones.iter().any(|zone| zone.start < at && at < zone.end)
    };
    let is_code = |at: usize| zones.code.iter().any(|code| code.contains(&at));
    let is_quoted =
        |at: usize| is_code(at) || is_in(&zones.comments, at) || text[..at].ends_with('\\');

    let mut found = Vec::from_iter(typed.iter().map(|it| {
        (it.range.clone(), Some(Tie { placeholder: on_one_line(it.text), number: None }))
    }));
    let stored = regex!(r#"<span[^<>]*?data-tie(?:=(?:"([^"]*)"|'([^']*)')\s*>([^<]*)</span>)?"#);
    for span in stored.captures_iter(text) {
        let parts = span
            .get(1)
            .or(span.get(2))
            .zip(span.get(3))
            .filter(|(_, number)| number.is_empty() || is_number(number.as_str()));
        let tie = parts.map(|(words, number)| Tie {
            placeholder: format!("{{{{{}}}}}", html_escape::decode_html_entities(words.as_str())),
            number: Some(number.as_str().to_owned()),
        });
        found.extend(span.get(0).map(|it| (it.range(), tie)));
    }
    found.sort_by_key(|(place, _)| place.start);

    let mut ties = vec![];
    for (place, tie) in found.into_iter().filter(|(place, _)| !is_quoted(place.start)) {
        match tie {
            Some(tie) if is_in(&zones.formulas, place.start) || is_in(&zones.markup, place.start) => {
                let name = if tie.number.is_none() { &tie.placeholder } else { "a tied number" };
                mistakes.push(format!(
                    "{name} cannot stand in a formula, an address or a picture's description; move it into the text, or write \\$ for a dollar sign that begins no formula"
                ));
            }
            Some(tie) => ties.push((place, tie)),
            None => mistakes.push("a tied number is damaged; write it like <span data-tie=\"mean wait: #\">2.5</span>".into()),
        }
    }
    ties
}

/// Gives the typed ties of a text the numbers that its earlier version has stored, if their sources still exist.
pub(crate) fn carried_over(earlier: &str, text: &str, has_cell: impl Fn(&str) -> bool) -> String {
    let stored = ties_in(earlier, &mut vec![]);
    let carried = |(place, typed): (Range<usize>, Tie)| {
        let is_same = |it: &Tie| {
            it.number.is_some() && [it.words(), it.typed_words()].contains(&typed.words())
        };
        let (found, _) =
            stored.iter().find(|(_, it)| is_same(it) && it.source().is_some_and(&has_cell))?;
        typed.number.is_none().then(|| (place, earlier[found.clone()].to_owned()))
    };
    replaced(text, ties_in(text, &mut vec![]).into_iter().filter_map(carried).collect())
}

/// The text with only the words of each tie, which are the same before and after a run.
pub(crate) fn as_words(text: &str) -> String {
    let ties = ties_in(text, &mut vec![]).into_iter();
    replaced(text, ties.map(|(place, tie)| (place, tie.typed_words().to_owned())).collect())
}
