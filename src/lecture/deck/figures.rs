//! Reads the controls and the film of a saved figure, which the library's `display/player.rs` and `motion/mod.rs` write.

use std::io::Read as _;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;

use crate::Result;
use crate::markdown::on_one_line;

/// The JSON that is compressed between `opening` and the next quotation mark.
fn unpacked(page: &str, opening: &str) -> Option<Value> {
    page.split(opening).skip(1).find_map(|rest| {
        let packed = BASE64_STANDARD.decode(rest.split_once('"')?.0).ok()?;
        let mut json = vec![];
        flate2::read::ZlibDecoder::new(&packed[..]).read_to_end(&mut json).ok()?;
        serde_json::from_slice(&json).ok()
    })
}

/// The HTML of a figure with its controls at these positions.
pub fn page_at(page: &str, positions: &[(String, String)]) -> Result<String> {
    if positions.is_empty() {
        return Ok(page.to_owned());
    }
    let player = unpacked(page, "currentScript.parentElement,\"").unwrap_or_default();
    let controls = player["controls"].as_array().map_or(&[][..], Vec::as_slice);
    let index_of =
        |control: &Value, text: &str| control["texts"].as_array()?.iter().position(|it| it == text);
    for (label, text) in positions {
        if !controls
            .iter()
            .any(|control| control["label"] == *label && index_of(control, text).is_some())
        {
            refuse!("the figure has no position {label} = {text}; correct \"set\"");
        }
    }

    let mut at = 0;
    for control in controls {
        let set = positions
            .iter()
            .find(|(label, _)| control["label"] == *label)
            .and_then(|(_, text)| index_of(control, text));
        let initial = control["at"].as_u64().unwrap_or_default() as usize;
        at = at * control["texts"].as_array().map_or(0, Vec::len) + set.unwrap_or(initial);
    }
    // The earliest versions saved a list of frames for each position.
    let last_frame = || player["runs"][at].as_array()?.last();
    Ok(player["figures"]
        .get(at)
        .or_else(last_frame)
        .and_then(Value::as_str)
        .unwrap_or_default()
        .to_owned())
}

pub fn film_in(page: &str) -> Result<Value> {
    unpacked(page, "data-film=\"")
        .map_or_else(|| refuse!("the figure is not an animation; remove \"step\""), Ok)
}

/// Finds the stretches that begin and end with one of these pairs of texts, and gives the page with `replace` of each.
fn replaced(page: &str, pairs: &[(&str, &str)], mut replace: impl FnMut(&str) -> String) -> String {
    // A figure is large, so each pair is searched for only once in each part of it.
    let next_after = |(opening, closing): (&str, &str), from: usize| {
        let start = from + page[from..].find(opening)?;
        let inside = start + opening.len();
        Some(start..inside + page[inside..].find(closing)? + closing.len())
    };
    let mut upcoming = Vec::from_iter(pairs.iter().map(|pair| next_after(*pair, 0)));
    let (mut new, mut end) = (String::new(), 0);
    while let Some(found) = upcoming.iter().flatten().min_by_key(|it| it.start).cloned() {
        new.extend([&page[end..found.start], &replace(&page[found.clone()])]);
        end = found.end;
        for (next, pair) in upcoming
            .iter_mut()
            .zip(pairs)
            .filter(|(next, _)| next.as_ref().is_some_and(|it| it.start < end))
        {
            *next = next_after(*pair, end);
        }
    }
    new + &page[end..]
}

const SCRIPT: (&str, &str) = ("<script", "</script>");
const STYLE: (&str, &str) = ("<style", "</style>");

/// What a screen reader gets of a figure, which for a picture is its description.
fn words_of(page: &str) -> String {
    let page =
        replaced(page, &[("\u{1}", "\u{2}"), SCRIPT, STYLE, ("<map", "</map>")], |_| String::new());
    let description = |tag: &str| {
        let alt =
            tag.strip_prefix("<img").and_then(|it| it.split_once(" alt=\"")?.1.split_once('"'));
        format!(" {} ", alt.map_or("", |(words, _)| words))
    };
    replaced(&page, &[("<", ">")], description)
}

pub fn text_of(page: &str) -> String {
    on_one_line(&html_escape::decode_html_entities(&words_of(page)))
}

/// What a figure shows, without the code of its player: its words, its pictures and its recorded runs.
pub fn drawing_of(page: &str) -> String {
    let page =
        replaced(page, &[SCRIPT, STYLE, ("<p class=\"pillars-still\"", "</p>")], |_| String::new());
    let mut parts = vec![text_of(&page)];
    // At other positions of its controls, a picture's source is the SVG itself, between two control characters.
    let page = page.replace(" src=\"\u{1}", "");
    replaced(&page, &[(" src=\"", "\""), (" data-film=\"", "\""), ("<svg", "</svg>")], |picture| {
        parts.extend((!picture.ends_with("=\"\"")).then(|| picture.to_owned()));
        String::new()
    });
    parts.join(" ")
}
