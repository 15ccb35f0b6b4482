//! The code, the comments, the formulas and the markup of a text. Our notation counts only outside them.

use std::ops::Range;

use pulldown_cmark::{Event, Tag};

use super::{blanked, parser};

/// Stands for a byte of a zone. Unlike a space, it changes neither the indentation nor the words around it.
const FILLER: char = '\u{1}';

#[derive(Default)]
pub struct Zones {
    /// Blocks and spans of code, and HTML elements whose content is not prose.
    pub code: Vec<Range<usize>>,
    /// A comment that is never closed lasts until the end of the text.
    pub comments: Vec<Range<usize>>,
    pub formulas: Vec<Range<usize>>,
    /// HTML tags with attributes, the addresses of links, and the descriptions of pictures.
    pub markup: Vec<Range<usize>>,
}

impl Zones {
    pub fn of(text: &str) -> Self {
        let mut zones = Self::default();
        zones.find_code_and_comments(text);

        let bare = blanked(text, zones.code.iter().chain(&zones.comments), FILLER);
        let elements = regex!(
            r"(?is)<code\b.*?</code>|<pre\b.*?</pre>|<script\b.*?</script>|<style\b.*?</style>"
        );
        let markup = regex!(r"!\[[^\]\n]*\]|\]\([^)\n]*\)|<[a-zA-Z][\w-]*\s+[\w-]+=[^<>]*>");
        if bare.contains("</") {
            zones.code.extend(elements.find_iter(&bare).map(|it| it.range()));
        }
        if bare.contains(['<', ']']) {
            zones.markup.extend(markup.find_iter(&bare).map(|it| it.range()));
        }
        // A definition that leads nowhere is Markdown's own way to write a comment.
        if bare.contains("]:") {
            let definitions =
                regex!(r#"(?m)^ {0,3}\[[^\]^]*\]: *(#|<>) +["'(].*"#).find_iter(&bare);
            zones.comments.extend(definitions.map(|it| it.range()));
        }

        zones.formulas = formulas(&zones.prose_of(text));
        zones
    }

    /// CommonMark ends a comment with its paragraph, unless it begins a line. Its author means it to last until `-->`.
    fn find_code_and_comments(&mut self, text: &str) {
        let mut next = 0;
        self.code = code_in(text);
        while let Some(start) = text[next..].find("<!--").map(|offset| next + offset) {
            let before = self.code.partition_point(|code| code.start <= start);
            if self.code[..before].last().is_some_and(|code| code.contains(&start)) {
                next = start + "<!--".len();
                continue;
            }
            next =
                text[start..].find("-->").map_or(text.len(), |offset| start + offset + "-->".len());
            self.comments.push(start..next);

            // A fence in the comment may have been paired with one after it.
            if self.code[before..].first().is_some_and(|code| code.start < next) {
                self.code = code_in(&blanked(text, &self.comments, ' '));
            }
        }
    }

    /// The text in which each zone is filled, so that a search finds only prose, at its place in the original.
    pub fn prose_of(&self, text: &str) -> String {
        let all = [&self.code, &self.comments, &self.formulas, &self.markup];
        blanked(text, all.into_iter().flatten(), FILLER)
    }

    /// The same with the formulas and the markup left in.
    pub fn outside_code(&self, text: &str) -> String {
        blanked(text, self.code.iter().chain(&self.comments), FILLER)
    }
}

fn code_in(text: &str) -> Vec<Range<usize>> {
    let is_code = |event: &Event| matches!(event, Event::Code(_) | Event::Start(Tag::CodeBlock(_)));
    parser(text)
        .into_offset_iter()
        .filter(|(event, _)| is_code(event))
        .map(|(_, range)| range)
        .collect()
}

/// Jupyter takes formulas out of a text before it reads the Markdown, so a line of one may look like a list or a heading.
fn formulas(prose: &str) -> Vec<Range<usize>> {
    let (mut found, mut next) = (vec![], 0);
    while let Some(start) = prose[next..].find(['$', '\\']).map(|offset| next + offset) {
        let rest = &prose[start..];
        let length = formula_length(rest);
        found.extend(length.map(|length| start..start + length));

        let escaped = rest.strip_prefix('\\').and_then(|it| it.chars().next());
        next = start + length.unwrap_or(1 + escaped.map_or(0, char::len_utf8));
    }
    found
}

/// The length of the formula with which a text begins.
fn formula_length(text: &str) -> Option<usize> {
    if let Some((environment, _)) = text.strip_prefix("\\begin{").and_then(|it| it.split_once('}'))
    {
        let end = format!("\\end{{{environment}}}");
        return Some(text.find(&end)? + end.len());
    }

    let signs = [("$$", "$$"), ("$", "$"), ("\\\\(", "\\\\)"), ("\\\\[", "\\\\]")];
    let (opening, closing) = signs.into_iter().find(|(opening, _)| text.starts_with(opening))?;
    let rest = &text[opening.len()..];
    let mut ends = rest.match_indices(closing).map(|(at, _)| at);
    let inside = &rest[..ends.find(|at| opening != "$" || !rest[..*at].ends_with('\\'))?];
    let after = &rest[inside.len() + closing.len()..];

    // Pandoc's rule tells a price from a formula: that ends neither after a space nor before a digit.
    let is_digit = |c: char| c.is_ascii_digit();
    let is_price = opening == "$"
        && inside.starts_with(is_digit)
        && (inside.ends_with(char::is_whitespace) || after.starts_with(is_digit));
    let leaves_paragraph = regex!(r"\n[ \t\r]*\n").is_match(inside);
    (!is_price && !leaves_paragraph).then(|| text.len() - after.len())
}
