//! What we need to know about Markdown: its blocks, and the zones in which no notation counts.

pub mod paragraphs;
pub mod portable;
mod zones;

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};

pub use zones::Zones;

/// The parts of GitHub's Markdown that change where a block begins or ends.
pub fn parser(text: &str) -> Parser<'_> {
    Parser::new_ext(
        text,
        Options::ENABLE_TABLES | Options::ENABLE_TASKLISTS | Options::ENABLE_FOOTNOTES,
    )
}

/// A block of code between two fences.
pub struct Fence {
    pub range: Range<usize>,
    /// The opening fence, and what follows it, such as `rust`.
    pub markup: String,
    pub info: String,
    /// The lines between the fences: their place, and their text without the indentation of the block.
    pub inside: Range<usize>,
    pub code: String,
    pub is_closed: bool,
    /// Whether it stands in a list, a quotation or a footnote.
    pub is_nested: bool,
}

impl Fence {
    /// The first word after the fence, in lower case.
    pub fn language(&self) -> String {
        let mut words = self.info.split(|c: char| !c.is_alphanumeric() && c != '-');
        words.find(|word| !word.is_empty()).unwrap_or_default().to_lowercase()
    }
}

pub fn fences(text: &str) -> Vec<Fence> {
    if !text.contains("```") && !text.contains("~~~") {
        return vec![];
    }
    let (mut found, mut depth, mut is_inside) = (Vec::<Fence>::new(), 0, false);
    for (event, range) in parser(text).into_offset_iter() {
        match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_))) => {
                found.push(opened(text, range, depth > 0));
                (depth, is_inside) = (depth + 1, true);
            }
            Event::Start(_) => depth += 1,
            Event::End(_) => (depth, is_inside) = (depth - 1, false),
            Event::Text(code) if is_inside => {
                let Some(fence) = found.last_mut() else { continue };
                fence.code.push_str(&code);
                fence.inside.end = range.end;
            }
            _ => {}
        }
    }

    for fence in &mut found {
        // If its author has forgotten the end, the end of the next block passes for it.
        let opens_another = |line: &str| {
            let info = line.trim_start().strip_prefix(&fence.markup).unwrap_or_default();
            info.trim_start().starts_with(|c: char| c.is_alphabetic() || c == '{')
                && !info.contains('`')
        };
        let has_end = text[fence.inside.end..fence.range.end].contains(&fence.markup);
        fence.is_closed = has_end && !fence.code.lines().any(opens_another);
    }
    found
}

/// A fence of which only the first line is known so far.
fn opened(text: &str, range: Range<usize>, is_nested: bool) -> Fence {
    let first_line = text[range.clone()].split_inclusive('\n').next().unwrap_or_default();
    let info = first_line.trim().trim_start_matches(['`', '~']);
    let markup = first_line.trim().strip_suffix(info).unwrap_or_default().to_owned();
    let start = range.start + first_line.len();
    let (info, code) = (info.trim().to_owned(), String::new());
    Fence { range, markup, info, inside: start..start, code, is_closed: false, is_nested }
}

/// The place and the level of each heading that is not inside another block.
pub fn heading_levels(text: &str) -> Vec<(usize, usize)> {
    let (mut found, mut depth) = (vec![], 0);
    for (event, range) in parser(text).into_offset_iter() {
        if let (Event::Start(Tag::Heading { level, .. }), 0) = (&event, depth) {
            found.push((range.start, *level as usize));
        }
        depth += usize::from(matches!(event, Event::Start(_)));
        depth -= usize::from(matches!(event, Event::End(_)));
    }
    found
}

/// The lines without their ends, each with its place.
pub fn lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    text.split_inclusive('\n').scan(0, |next, line| {
        let start = std::mem::replace(next, *next + line.len());
        Some((start, line.trim_end_matches(['\n', '\r'])))
    })
}

/// The text with an ASCII `filler` in these places. Its length and its lines stay the same.
pub fn blanked<'a>(
    text: &str,
    places: impl IntoIterator<Item = &'a Range<usize>>,
    filler: char,
) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for place in places {
        for byte in bytes[place.clone()].iter_mut().filter(|byte| **byte != b'\n') {
            *byte = filler as u8;
        }
    }
    String::from_utf8_lossy_owned(bytes)
}

/// Makes these replacements. Of two that overlap, the one that begins first counts.
pub fn replaced(text: &str, mut replacements: Vec<(Range<usize>, String)>) -> String {
    replacements.sort_by_key(|(place, _)| place.start);
    let (mut new, mut end) = (String::new(), 0);
    for (place, replacement) in replacements {
        if place.start >= end {
            new.extend([&text[end..place.start], &replacement]);
            end = place.end;
        }
    }
    new + &text[end..]
}

pub fn without_comments(text: &str) -> String {
    if !text.contains("<!--") && !text.contains("]:") {
        return text.to_owned();
    }
    replaced(text, Zones::of(text).comments.into_iter().map(|it| (it, String::new())).collect())
}

pub fn on_one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

/// Text for HTML, also inside an attribute.
pub fn escaped(text: &str) -> String {
    html_escape::encode_quoted_attribute(text).into_owned()
}

/// Text in which neither Markdown nor HTML finds any markup.
pub fn literal(text: &str) -> String {
    let spelt =
        |c: char| if c.is_ascii_punctuation() { format!("&#{};", c as u32) } else { c.into() };
    text.chars().map(spelt).collect()
}
