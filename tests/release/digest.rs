//! A short digest of what a cell shows. It covers the text, the stills and the recorded runs, but no player's code.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::io::read_to_string;

pub fn digest_of(cell: &Value) -> String {
    let displays = outputs(cell).flat_map(|output| output["data"].as_object());
    let mut shown = vec![text_of(cell)];
    for data in displays {
        // The PNG is a copy of the drawing in the HTML, and its bytes depend on the font library.
        let is_compared = |mime: &str| match mime {
            "image/png" => !data.contains_key("text/html"),
            _ => mime.starts_with("text/") || mime.starts_with("image/"),
        };
        let mut forms = Vec::from_iter(data.iter().filter(|(mime, _)| is_compared(mime)));
        forms.sort_by_key(|(mime, _)| *mime);
        shown.extend(forms.into_iter().map(|(_, content)| without_players(&joined(content))));
    }

    // The kernel erases a progress bar by emptying it, and only a slow run shows one.
    shown.retain(|part| !part.is_empty());
    let hash = Sha256::digest(json!(shown).to_string());
    hash[..6].iter().map(|byte| format!("{byte:02x}")).collect()
}

/// What a cell prints, the plain text of what it displays, and its error.
pub fn text_of(cell: &Value) -> String {
    let text = |output: &Value| match output["output_type"].as_str() {
        Some("stream") => joined(&output["text"]),
        Some("error") => format!("{}: {}\n", joined(&output["ename"]), joined(&output["evalue"])),
        _ => joined(&output["data"]["text/plain"]).lines().flat_map(|it| [it, "\n"]).collect(),
    };
    outputs(cell).map(text).collect()
}

fn outputs(cell: &Value) -> impl Iterator<Item = &Value> {
    cell["outputs"].as_array().into_iter().flatten()
}

/// A notebook stores a text whole, or as a list of lines.
fn joined(text: &Value) -> String {
    let lines = text.as_array().map_or(std::slice::from_ref(text), Vec::as_slice);
    lines.iter().filter_map(Value::as_str).collect()
}

/// The HTML without the code and the versions of its players, and with their data unpacked.
fn without_players(html: &str) -> String {
    let html = replace_between(html, "<script class=\"pillars-projector\">", "</script>", |_| {
        String::new()
    });

    // The script of sliders and menus ends with their data, whose figures may be animations.
    let html = replace_between(&html, "<script>", "\")</script>", |script| {
        let data: Value =
            serde_json::from_str(&unpack(script.rsplit('"').next().unwrap())).unwrap();
        let figures = data["figures"].as_array().unwrap().iter();
        let figures: Vec<_> = figures.map(|figure| without_players(&joined(figure))).collect();
        json!([data["controls"], figures]).to_string()
    });

    // An animation is an element such as `<pillars-run-730571df data-film="...">`, whose name has the player's version.
    let html = replace_between(&html, "<pillars-", "\">", |tag| {
        unpack(tag.split_once(" data-film=\"").unwrap().1)
    });
    replace_between(&html, "</pillars-", ">", |_| String::new())
}

/// Replaces each stretch from `start` to the next `end` by what `replacement` makes of the text between them.
fn replace_between(
    text: &str,
    start: &str,
    end: &str,
    replacement: impl Fn(&str) -> String,
) -> String {
    let mut replaced = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once(start) {
        let (inside, behind) = after.split_once(end).unwrap();
        replaced += before;
        replaced += &replacement(inside);
        rest = behind;
    }
    replaced + rest
}

fn unpack(packed: &str) -> String {
    let bytes = STANDARD.decode(packed).unwrap();
    read_to_string(flate2::read::ZlibDecoder::new(&bytes[..])).unwrap()
}

mod tests {
    use super::*;
    use std::io::Read as _;

    fn pack(text: &str) -> String {
        let mut bytes = vec![];
        let mut encoder = flate2::read::ZlibEncoder::new(text.as_bytes(), Default::default());
        encoder.read_to_end(&mut bytes).unwrap();
        STANDARD.encode(bytes)
    }

    /// A cell that prints a text, and shows a slider with two animations.
    fn cell([player, text, still, run, hidden_run, label]: [&str; 6]) -> Value {
        let animation = |run: &str| {
            let tag = format!("pillars-run-{player}");
            format!("<{tag} data-film=\"{}\">{still}</{tag}>", pack(run))
        };
        let data =
            json!({ "controls": [label], "figures": [animation(run), animation(hidden_run)] });
        let html = format!(
            "{}<script>({player})(root,\"{}\")</script><script class=\"pillars-projector\">{player}</script>",
            animation(run),
            pack(&data.to_string())
        );
        json!({ "outputs": [
            { "output_type": "stream", "text": [text] },
            { "output_type": "display_data", "data": { "text/html": html } },
        ]})
    }

    #[test]
    fn every_part_but_the_player_changes_the_digest() {
        let parts = ["player", "text", "still", "run", "hidden run", "label"];
        for (index, part) in parts.into_iter().enumerate() {
            let mut changed = parts;
            changed[index] = "other";
            let is_same = digest_of(&cell(changed)) == digest_of(&cell(parts));
            assert_eq!(is_same, part == "player", "{part}");
        }
    }
}
