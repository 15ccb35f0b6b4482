//! Animations. Each is a custom element of HTML that holds a *film*, the record of a run, and a still for
//! places where scripts do not run. The browser only draws the film; it simulates nothing.

use super::Bundle;
use crate::text::{escape, with_collapsed_hint};
use base64::{Engine, engine::general_purpose::STANDARD};
use flate2::{Compression, write::ZlibEncoder};
use pillars_core::numbering::hash_of;
use serde_json::{Value, json};
use std::io::Write;
use std::sync::OnceLock;

/// Stands below the still figure. JupyterLab runs no scripts in the saved outputs of a notebook that it does not trust.
pub const WITHOUT_SCRIPTS: &str = "<p class=\"pillars-still\" style=\"font-size:90%;opacity:.8\">This figure has controls, which \
                               appear when you run the cells up to this one.</p>";

/// The modules and the style that all pictures share.
const MODULES: [&str; 4] = [
    include_str!("elements.js"),
    include_str!("controls.js"),
    include_str!("autoplay.js"),
    include_str!("projector.js"),
];
const STYLE: &str = include_str!("motion.css");

/// What encloses a script and a still in the HTML of an output.
const SCRIPT: [&str; 2] = ["<script class=\"pillars-projector\">", "</script>"];
const STILL: [&str; 2] = ["<!-- still -->", "<!-- end of still -->"];

/// The code that shows the films of one kind.
pub struct Projector {
    kind: &'static str,
    /// JavaScript modules, each after those that it imports. The last exports the function `begin`.
    modules: &'static [&'static str],
    style: &'static str,
    built: OnceLock<Built>,
}

struct Built {
    tag: String,
    script: String,
}

impl Projector {
    pub const fn new(
        kind: &'static str,
        modules: &'static [&'static str],
        style: &'static str,
    ) -> Self {
        Self { kind, modules, style, built: OnceLock::new() }
    }

    /// An output with one animation. Print gets the other formats of `still`.
    pub fn bundle(&self, film: &Value, still: Bundle) -> Bundle {
        let html = self.element(film, still.text("text/html").unwrap_or_default()) + self.script();
        still.with("text/html", with_collapsed_hint(&html))
    }

    /// An animation as HTML. It shows the HTML `still` until [`Projector::script`] has run in the same page.
    pub fn element(&self, film: &Value, still: &str) -> String {
        let (tag, [before, after]) = (&self.built().tag, STILL);
        format!(
            "<div class=\"pillars-motion\"><{tag} data-film=\"{}\">{before}{still}{WITHOUT_SCRIPTS}{after}</{tag}></div>",
            packed(&film.to_string())
        )
    }

    /// The script that starts all pictures of this kind in a page, also those that are added later.
    pub fn script(&self) -> &str {
        &self.built().script
    }

    fn built(&self) -> &Built {
        self.built.get_or_init(|| {
            let modules = MODULES.iter().chain(self.modules);
            let code: String = modules.map(|module| compact(module)).collect();
            let style = json!(compact(STYLE) + &compact(self.style));
            // A page may have outputs of several versions, and each needs its own code.
            let version = hash_of(&format!("{code}{style}")) as u32;
            let tag = format!("pillars-{}-{version:08x}", self.kind);
            let program = packed(&format!("(()=>{{{code}define(\"{tag}\",{style},begin)}})()"));
            let [before, after] = SCRIPT;
            let loader = compact(include_str!("loader.js"));
            let script = format!("{before}({loader})(\"{tag}\",\"{program}\"){after}");
            Built { tag, script }
        })
    }
}

/// A page of its own for the HTML of an output.
pub fn page(title: &str, html: &str) -> String {
    format!(
        "<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width\"><title>{}</title>\
         <body style=\"font-family:sans-serif;margin:1em\">{html}</body></html>\n",
        escape(title)
    )
}

/// The HTML without the scripts of its animations. Those that are new are added to `scripts`.
pub fn without_scripts(html: &str, scripts: &mut Vec<String>) -> String {
    without(html, SCRIPT, |script| {
        if scripts.iter().all(|known| known != script) {
            scripts.push(script.to_owned());
        }
    })
}

/// The same, and without the stills.
pub fn bare(html: &str, scripts: &mut Vec<String>) -> String {
    without(&without_scripts(html, scripts), STILL, |_| ())
}

fn without(mut html: &str, [before, after]: [&str; 2], mut removed: impl FnMut(&str)) -> String {
    let mut kept = String::new();
    while let Some(start) = html.find(before)
        && let Some(length) = html[start..].find(after)
    {
        let end = start + length + after.len();
        kept += &html[..start];
        removed(&html[start..end]);
        html = &html[end..];
    }
    kept + html
}

/// A module or a style sheet without indentation, and without the lines that are comments or imports. All modules
/// then share one scope.
fn compact(source: &str) -> String {
    let is_needed = |line: &&str| {
        let is_remark = ["//", "/*", "* ", "*/", "import "].iter().any(|it| line.starts_with(it));
        !is_remark && !["", "*"].contains(line)
    };
    let lines = source.lines().map(str::trim).filter(is_needed);
    lines.flat_map(|line| [line.strip_prefix("export ").unwrap_or(line), "\n"]).collect()
}

/// A text, compressed and in base64.
pub fn packed(text: &str) -> String {
    let mut encoder = ZlibEncoder::new(vec![], Compression::best());
    // Writing to memory does not fail.
    let bytes = encoder.write_all(text.as_bytes()).and_then(|()| encoder.finish());
    STANDARD.encode(bytes.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_share_one_script_and_need_no_still() {
        static PROJECTOR: Projector = Projector::new("test", &["export function begin() {}"], "");
        let frame = |n: u8| PROJECTOR.element(&json!(n), "<img>") + PROJECTOR.script() + "<hr>";
        let mut scripts = vec![];
        let frames = [1, 2].map(|n| bare(&frame(n), &mut scripts));
        assert_eq!(scripts, [PROJECTOR.script()]);
        assert_ne!(frames[0], frames[1]);
        for frame in frames {
            assert!(frame.contains("data-film") && frame.ends_with("</div><hr>"), "{frame}");
            assert!(!frame.contains("<img>") && !frame.contains("<script"), "{frame}");
        }
    }
}
