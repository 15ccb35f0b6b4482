//! Takes the HTML of an output apart into its results and the code of its player.
//!
//! The library writes this HTML in `display/motion/mod.rs` and `display/player.rs`. Only what is recognised as the
//! library's own code counts as the player, so a script or a style sheet that a cell writes itself is a result.

use std::io::Read as _;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::read::ZlibDecoder;
use serde_json::Value;

use super::masking::{checksum, is_base64};

/// The most bytes that are unpacked. A few bytes of compressed data can claim any size.
const MOST_BYTES: u64 = 1 << 29;

/// In the script of `explore`, this text precedes the packed controls and figures.
pub const SLIDER_CALL: &str = "document.currentScript.parentElement,";

/// The HTML of one output.
#[derive(Default)]
pub struct Page {
    /// What is shown where no script runs.
    pub figure: Figure,
    /// The sliders and menus, each with its label, its values and its initial position.
    pub controls: Vec<Value>,
    /// The figure for each position of the controls, after a name such as "W = 2, R = 1".
    pub positions: Vec<(String, Figure)>,
    /// The library's scripts and style sheets, and the versions in the names of its elements.
    pub player: Vec<String>,
}

/// The results in a piece of HTML.
#[derive(Default, PartialEq)]
pub struct Figure {
    /// The HTML without the player, the recorded runs and the bitmaps. Embedded SVG images are decoded.
    pub markup: String,
    /// The recorded run of each animation.
    pub runs: Vec<Value>,
    /// The embedded PNG images, in base64.
    pub bitmaps: Vec<String>,
}

impl Page {
    pub fn read(html: &str) -> Self {
        let mut page = Self::default();
        page.figure = page.read_figure(html);
        page
    }

    fn read_figure(&mut self, html: &str) -> Figure {
        let mut figure = Figure::default();
        let html = self.without_player(html);
        let html = self.without_runs(&html, &mut figure.runs);
        figure.markup = with_decoded_images(&html, &mut figure.bitmaps);
        figure
    }

    fn without_player(&mut self, html: &str) -> String {
        let html = replace_spans(html, "<script", "</script>", |script| {
            let code = match script.starts_with("<script class=\"pillars-projector\"") {
                true => script.to_owned(),
                false => self.take_positions(script)?,
            };
            self.player.push(code);
            Some(String::new())
        });

        let mut take = |code: &str| {
            self.player.push(code.to_owned());
            String::new()
        };
        let html = replace_spans(&html, "<style", "</style>", |style| {
            style.contains(".pillars-").then(|| take(style))
        });
        // This paragraph says that the controls appear when the cell runs.
        let html = replace_spans(&html, "<p class=\"pillars-still\"", "</p>", |it| Some(take(it)));
        // The box around a slider's figure had no class in earlier releases.
        replace_spans(&html, "<div class=\"pillars-explored\"", ">", |tag| {
            Some(take(tag) + "<div>")
        })
    }

    /// Reads the figures that are packed into the script of `explore`, and returns the script without them.
    fn take_positions(&mut self, script: &str) -> Option<String> {
        let (_, argument) = script.rsplit_once(SLIDER_CALL)?;
        let packed = argument.split('"').nth(1)?;
        let content = unpack(packed)?;
        let controls = content["controls"].as_array()?;
        let figures = content["figures"].as_array()?.iter().map(Value::as_str);
        let figures: Vec<&str> = figures.collect::<Option<_>>()?;
        let names = position_names(controls, figures.len())?;

        self.controls.extend_from_slice(controls);
        for (name, html) in names.into_iter().zip(figures) {
            // Here an SVG image is not in base64, but stands between two control characters.
            let figure = self.read_figure(&html.replace(['\u{1}', '\u{2}'], ""));
            self.positions.push((name, figure));
        }
        Some(script.replace(packed, ""))
    }

    /// An animation is an element such as `<pillars-live-d1cd6760 data-film="...">`, named after its player's version.
    fn without_runs(&mut self, html: &str, runs: &mut Vec<Value>) -> String {
        let html = replace_spans(html, "<pillars-", ">", |tag| {
            let (name, attributes) = tag.split_once(' ')?;
            let (_, packed) = attributes.split_once("data-film=\"")?;
            let (packed, _) = packed.split_once('"')?;
            let kind = without_version(name)?;
            runs.push(unpack(packed)?);
            self.player.push(name.to_owned());
            Some(format!("{kind} {}", attributes.replace(packed, "")))
        });
        replace_spans(&html, "</pillars-", ">", |tag| {
            Some(format!("{}>", without_version(tag.strip_suffix('>')?)?))
        })
    }
}

fn without_version(name: &str) -> Option<&str> {
    let (kind, version) = name.rsplit_once('-')?;
    (version.len() == 8 && version.bytes().all(|it| it.is_ascii_hexdigit())).then_some(kind)
}

/// The name of each combination of positions, if there are `count` of them. The last control changes fastest.
fn position_names(controls: &[Value], count: usize) -> Option<Vec<String>> {
    let mut names = vec![String::new()];
    for control in controls {
        let (label, values) = (control["label"].as_str()?, control["texts"].as_array()?);
        if names.len().checked_mul(values.len())? > count {
            return None;
        }

        let mut longer = vec![];
        for name in &names {
            let comma = if name.is_empty() { "" } else { ", " };
            for value in values {
                longer.push(format!("{name}{comma}{label} = {}", value.as_str()?));
            }
        }
        names = longer;
    }
    (names.len() == count).then_some(names)
}

/// Reads JSON that was compressed with zlib and written in base64.
fn unpack(packed: &str) -> Option<Value> {
    let (compressed, mut text) = (STANDARD.decode(packed).ok()?, String::new());
    ZlibDecoder::new(&compressed[..]).take(MOST_BYTES).read_to_string(&mut text).ok()?;
    let mut value: Value = serde_json::from_str(&text).ok()?;
    value.sort_all_objects();
    Some(value)
}

/// Replaces the base64 of each data URL: an SVG image by its text, and anything but a PNG image by its checksum.
fn with_decoded_images(html: &str, bitmaps: &mut Vec<String>) -> String {
    let mut parts = html.split(";base64,");
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let end = part.find(|it| !is_base64(it) && !"\r\n".contains(it)).unwrap_or(part.len());
        let data = part[..end].replace(['\r', '\n'], "");
        let drawing = || String::from_utf8(STANDARD.decode(&data).ok()?).ok();

        if text.ends_with("png") {
            bitmaps.push(data);
        } else if let Some(drawing) = text.ends_with("svg+xml").then(drawing).flatten() {
            text += &with_decoded_images(&drawing, bitmaps);
        } else {
            text += &format!(" (checksum {})", checksum(&data));
        }
        text += &part[end..];
    }
    text
}

/// Offers `replace` each span of the text from `start` to the next `end`. A span stays if the answer is `None`.
fn replace_spans(
    mut text: &str,
    start: &str,
    end: &str,
    mut replace: impl FnMut(&str) -> Option<String>,
) -> String {
    let mut result = String::new();
    while let Some(from) = text.find(start)
        && let Some(length) = text[from..].find(end)
    {
        let (span, rest) = text[from..].split_at(length + end.len());
        result += &text[..from];
        result += replace(span).as_deref().unwrap_or(span);
        text = rest;
    }
    result + text
}

impl Figure {
    /// The text that a reader sees, with the description of each image in its place.
    pub fn words(&self) -> String {
        let mut html = self.without_drawings();
        for (start, end) in [("<script", "</script>"), ("<style", "</style>"), ("<!--", "-->")] {
            html = replace_spans(&html, start, end, |_| Some(String::new()));
        }

        let text = replace_spans(&html, "<", ">", |tag| {
            let name = tag[1..].trim_start_matches('/').split([' ', '>', '/']).next()?;
            Some(match name {
                "img" => format!("\n{}\n", attribute(tag, "alt").unwrap_or_default()),
                "td" | "th" if tag.starts_with("</") => "  ".to_owned(),
                "td" | "th" | "span" | "a" | "b" | "i" | "em" | "strong" | "code" | "small"
                | "sub" | "sup" => String::new(),
                _ => "\n".to_owned(),
            })
        });
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        lines.map(|line| unescaped(line) + "\n").collect()
    }

    /// The texts that appear under the mouse pointer, such as the exact values of a chart's points.
    pub fn tooltips(&self) -> String {
        let html = self.without_drawings();
        let titles = html.split('<').filter_map(|tag| attribute(tag.split('>').next()?, "title"));
        titles.map(|title| unescaped(title) + "\n").collect()
    }

    pub fn has_images(&self) -> bool {
        self.markup.contains("<img") || self.markup.contains("<svg")
    }

    fn without_drawings(&self) -> String {
        let html = replace_spans(&self.markup, "<?xml", "?>", |_| Some(String::new()));
        replace_spans(&html, "<svg", "</svg>", |_| Some(String::new()))
    }
}

fn attribute<'a>(tag: &'a str, name: &str) -> Option<&'a str> {
    tag.split_once(&format!(" {name}=\""))?.1.split('"').next()
}

/// Undoes the escapes that the library writes.
fn unescaped(html: &str) -> String {
    let escapes = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&amp;", "&")];
    escapes.iter().fold(html.to_owned(), |text, (escape, sign)| text.replace(escape, sign))
}
