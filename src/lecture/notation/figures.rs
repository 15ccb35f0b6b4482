//! Numbers the figures. A caption becomes a cell below its figure, and `@fig-wait` becomes a link with the number.

use std::ops::Range;

use super::{part_of, put_below};
use crate::cell::Cell;
use crate::markdown::{Zones, replaced};
use crate::{Concern, Fault};

/// The id of the figure's cell, if this is a caption whose number we keep up to date.
fn figure_of(cell: &Cell) -> Option<&str> {
    cell.own("figure").as_str()
}

pub fn is_caption(cell: &Cell) -> bool {
    figure_of(cell).is_some()
}

pub fn add_captions(cells: &mut Vec<Cell>) {
    for at in (0..cells.len()).rev() {
        if let Some(serde_json::Value::String(words)) = cells[at].take_own("caption") {
            let caption = part_of(&cells[at], &format!("**Figure 0.** {words}"));
            put_below(cells, at, caption, "figure", "figure-");
        }
    }
}

pub fn number(cells: &mut [Cell], faults: &mut Vec<Fault>) {
    let figures = Vec::from_iter(cells.iter().filter_map(figure_of).map(str::to_owned));
    let number_of = |label: &str| Some(figures.iter().position(|it| it == label)? + 1);

    for cell in cells.iter_mut().filter(|cell| cell.is_markdown()) {
        let mut links = vec![];
        for (place, label) in references(&cell.source) {
            match number_of(label) {
                Some(number) => links.push((place, format!("[Figure {number}](#cell-id={label})"))),
                None if cell.source[place.clone()].starts_with('@') => {
                    let sentence = format!(
                        "@{label} is none of the figures [{}]: correct it, or begin the figure's cell with `//| label: {label}` and `//| fig-cap: A caption`",
                        figures.join(", ")
                    );
                    faults.push(Fault::at(Concern::Prose, cell, place.start, sentence));
                }
                None => {}
            }
        }
        let text = replaced(&cell.source, links);

        let caption = text.strip_prefix("**Figure ").and_then(|it| it.split_once(".**"));
        cell.source = match figure_of(cell).and_then(number_of).zip(caption) {
            Some((number, (_, words))) => format!("**Figure {number}.**{words}"),
            None => text,
        };
    }
}

/// The typed references and the links that were made of earlier ones, each with its place and the figure's label.
pub fn references(text: &str) -> Vec<(Range<usize>, &str)> {
    if !text.contains("@fig-") && !text.contains("[Figure ") {
        return vec![];
    }
    let prose = Zones::of(text).outside_code(text);
    let found =
        regex!(r"@(fig-[\w-]*[^\W_])|\[Figure \d*\]\(#cell-id=([^)]*)\)").captures_iter(&prose);
    let reference = |found: regex_lite::Captures| {
        let (place, label) = (found.get(0)?.range(), found.get(1).or(found.get(2))?.range());
        let is_address = text[place.clone()].starts_with('@')
            && text[..place.start].ends_with(|c: char| c.is_alphanumeric() || c == '\\');
        (!is_address).then(|| (place, &text[label]))
    };
    found.filter_map(reference).collect()
}
