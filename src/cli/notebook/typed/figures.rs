//! Numbers the figures. A caption becomes a cell below its figure, and `@fig-wait` becomes a link with the number.

use anyhow::{Result, bail};
use pulldown_cmark::{Event, Parser, Tag};
use serde_json::{Value, json};

use super::{id, part_of, put_below, source};

const REFERENCE: &str = "@fig-";
const LINK: (&str, &str) = ("[Figure ", "](#cell-id=");

/// The id of the figure's cell, if this is a caption whose number we keep up to date.
fn figure_of(cell: &Value) -> Option<&str> {
    cell["metadata"]["pillars"]["figure"].as_str()
}

pub fn is_caption(cell: &Value) -> bool {
    figure_of(cell).is_some()
}

pub fn add_captions(cells: &mut Vec<Value>) {
    for at in (0..cells.len()).rev() {
        let own = cells[at]["metadata"].get_mut("pillars").and_then(Value::as_object_mut);
        let Some(Value::String(words)) = own.and_then(|it| it.remove("caption")) else { continue };

        let mut caption = part_of(&cells[at], &format!("**Figure 0.** {words}"));
        caption["id"] = json!(format!("figure-{}", id(&cells[at])));
        caption["metadata"]["pillars"]["figure"] = cells[at]["id"].clone();
        put_below(cells, at, caption);
    }
}

pub fn number(cells: &mut [Value]) -> Result<()> {
    let figures = Vec::from_iter(cells.iter().filter_map(figure_of).map(str::to_owned));
    let number_of = |label: &str| Some(figures.iter().position(|it| it == label)? + 1);

    for cell in cells.iter_mut().filter(|cell| cell["cell_type"] == "markdown") {
        let mut text = source(cell).to_owned();
        for (place, label) in references(source(cell)).into_iter().rev() {
            match number_of(label) {
                Some(number) => {
                    text.replace_range(place, &format!("{}{number}{}{label})", LINK.0, LINK.1));
                }
                None if text[place].starts_with(REFERENCE) => bail!(
                    "{}: @{label} is none of the figures [{}]: correct it, or begin the figure's cell with `//| label: {label}` and `//| fig-cap: A caption`",
                    super::place(cell),
                    figures.join(", ")
                ),
                None => {}
            }
        }

        let caption = text.strip_prefix("**Figure ").and_then(|it| it.split_once(".**"));
        if let Some((number, (_, words))) = figure_of(cell).and_then(number_of).zip(caption) {
            text = format!("**Figure {number}.**{words}");
        }
        cell["source"] = json!(text);
    }
    Ok(())
}

/// The typed references and the links that were made of earlier ones, each with its place and the figure's label.
pub fn references(text: &str) -> Vec<(std::ops::Range<usize>, &str)> {
    let is_code =
        |it: &(Event, _)| matches!(it.0, Event::Code(_) | Event::Start(Tag::CodeBlock(_)));
    let code = Vec::from_iter(Parser::new(text).into_offset_iter().filter(is_code).map(|it| it.1));
    let label_at = |start: usize| {
        let mut words =
            text[start..].split(|c: char| !c.is_ascii_alphanumeric() && !"-_".contains(c));
        words.next().unwrap_or_default().trim_end_matches(['-', '_'])
    };

    let typed = text.match_indices(REFERENCE).filter_map(|(at, _)| {
        let (label, is_address) = (label_at(at + 1), text[..at].ends_with(char::is_alphanumeric));
        (!is_address).then(|| (at..at + 1 + label.len(), label))
    });
    let linked = text.match_indices(LINK.0).filter_map(|(at, _)| {
        let rest = text[at + LINK.0.len()..].trim_start_matches(|c: char| c.is_ascii_digit());
        let (label, after) = rest.strip_prefix(LINK.1)?.split_once(')')?;
        Some((at..text.len() - after.len(), label))
    });

    let mut found = Vec::from_iter(typed.chain(linked));
    found.retain(|(place, _)| !code.iter().any(|it| it.contains(&place.start)));
    found.sort_by_key(|(place, _)| place.start);
    found
}
