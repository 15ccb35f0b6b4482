//! Figures for every position of some controls, with the script that shows them. A saved page has
//! no kernel that could draw them.

use super::Bundle;
use super::motion::{self, WITHOUT_SCRIPTS, packed};
use crate::text::{escape, with_collapsed_hint};
use base64::{Engine, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

const SCRIPT: &str = include_str!("player.js");

/// The prefix of an embedded SVG image. Such images are decoded before compression, because similar drawings no longer
/// look similar in base64.
const DRAWING: &str = "data:image/svg+xml;base64,";

/// An output that shows the figure for the current positions of the controls. `figures` has the HTML for each
/// combination of positions, with the last control changing fastest. `still` is shown where scripts do not run.
pub fn played(controls: &[Value], figures: &[String], still: Bundle) -> Bundle {
    let mut scripts = vec![];
    let shown = motion::without_scripts(&page(&still), &mut scripts);
    let figure = |html: &String| with_plain_drawings(&motion::bare(html, &mut scripts));
    let figures: Vec<String> = figures.iter().map(figure).collect();
    let packed = packed(&json!({ "controls": controls, "figures": figures }).to_string());
    let script: Vec<&str> =
        SCRIPT.lines().map(str::trim).filter(|line| !line.starts_with("//")).collect();
    let html = format!(
        "<div><div class=\"pillars-explored\">{}{WITHOUT_SCRIPTS}</div>\
         <script>({})(document.currentScript.parentElement,\"{packed}\")</script></div>{}",
        shown.replace(WITHOUT_SCRIPTS, ""),
        script.join("\n"),
        scripts.concat()
    );
    still.with("text/html", with_collapsed_hint(&html))
}

/// The HTML of an output.
pub fn page(bundle: &Bundle) -> String {
    let plain = || format!("<pre>{}</pre>", escape(bundle.text("text/plain").unwrap_or_default()));
    bundle.text("text/html").map_or_else(plain, str::to_owned)
}

/// Replaces each base64 image in the HTML by its SVG text, between two control characters that the script looks for.
fn with_plain_drawings(html: &str) -> String {
    let mut parts = html.split(DRAWING);
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let end = part.find('"').unwrap_or(part.len());
        let drawing = STANDARD.decode(&part[..end]).ok().and_then(|it| String::from_utf8(it).ok());
        match drawing {
            Some(drawing) => plain.extend(["\u{1}", &drawing, "\u{2}", &part[end..]]),
            None => plain.extend([DRAWING, part]),
        }
    }
    plain
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drawings_are_told_as_they_are() {
        let html = format!("<img src=\"{DRAWING}{}\" alt=\"a\">", STANDARD.encode("<svg>ρ</svg>"));
        assert_eq!(with_plain_drawings(&html), "<img src=\"\u{1}<svg>ρ</svg>\u{2}\" alt=\"a\">");
        assert_eq!(with_plain_drawings("<p>1</p>"), "<p>1</p>");
    }

    #[test]
    fn a_hundred_figures_that_are_alike_take_little() {
        let lines: String = (0..500).map(|x| format!("<line x=\"{}\"/>", x * x % 977)).collect();
        let step = |n: usize| format!("<svg>{lines}{n}</svg>");
        let alone = packed(&step(0)).len();
        let all: String = (0..100).map(step).collect();
        assert!(packed(&all).len() < 20 * alone, "{} {alone}", packed(&all).len());
    }
}
