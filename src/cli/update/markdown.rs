//! Finds the headings in Markdown.

use pulldown_cmark::{Event, Parser, Tag};

pub struct Heading<'a> {
    /// Where it begins in the text.
    pub at: usize,
    pub level: usize,
    pub title: &'a str,
}

/// The headings that begin with `#`, apart from those in code, comments, quotations and lists.
pub fn headings(text: &str) -> Vec<Heading<'_>> {
    if !text.contains('#') {
        return vec![];
    }
    let (mut found, mut depth, mut is_code, mut comment_end) = (vec![], 0, false, 0);
    for (event, range) in Parser::new(text).into_offset_iter() {
        let (at, own) = (range.start, &text[range]);
        match event {
            Event::Start(tag) => {
                if let Tag::Heading { level, .. } = tag
                    && depth == 0
                    && at >= comment_end
                    && own.starts_with('#')
                {
                    let title = own.trim_start_matches('#').trim();
                    found.push(Heading { at, level: level as usize, title });
                }
                (depth, is_code) = (depth + 1, matches!(tag, Tag::CodeBlock(_)));
            }
            Event::End(_) => (depth, is_code) = (depth - 1, false),
            // In a deck, a comment that begins within a line goes on beyond its paragraph.
            Event::Text(_) | Event::Html(_) if !is_code => {
                let mut starts = own.rmatch_indices('<').map(|(offset, _)| at + offset);
                if let Some(start) = starts.find(|start| text[*start..].starts_with("<!--")) {
                    comment_end = start + text[start..].find("-->").unwrap_or(0);
                }
            }
            _ => {}
        }
    }
    found
}
