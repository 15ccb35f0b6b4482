//! Shows doubts. They are display data, because nbgrader takes points off for standard error, and
//! scripts read standard output.

use super::{Bundle, player};
use crate::text::content;
use crate::tools::doubt::Doubt;

fn html(doubt: &Doubt) -> String {
    let part = |(at, text): (usize, &str)| match at % 2 {
        0 => content(text).to_string(),
        _ => format!("<code>{}</code>", content(text)),
    };
    let sentence: String = doubt.sentence.split('`').enumerate().map(part).collect();
    format!(
        "<p class=\"pillars-doubt\" style=\"margin:.3em 0;padding:.1em .6em;border-left:4px solid #e69f00\">\
         <b>?</b> {sentence}</p>"
    )
}

/// Shows the doubts of the cell that its tables and charts have not shown.
#[cfg(unix)]
pub(crate) fn end_cell() {
    for doubt in crate::tools::doubt::end_cell() {
        super::display(Bundle::plain(doubt.to_string()).with("text/html", html(&doubt)));
    }
}

/// The same output, followed by those of the doubts that it does not show yet.
pub fn doubted(bundle: Bundle, doubts: &[Doubt]) -> Bundle {
    doubts.iter().fold(bundle, |bundle, doubt| {
        let text = bundle.text("text/plain").unwrap_or_default();
        if text.contains(&doubt.sentence) {
            return bundle;
        }
        let (text, page) = (format!("{text}\n{doubt}"), player::page(&bundle) + &html(doubt));
        bundle.with("text/plain", text).with("text/html", page)
    })
}
