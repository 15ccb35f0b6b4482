//! The comments and the strings of Rust code, which may be a fragment or have prose in it.

use std::ops::Range;

use pillars_parse::tokens;

use crate::markdown::{blanked, lines};

#[derive(Default)]
pub struct Tokens {
    pub comments: Vec<Range<usize>>,
    pub strings: Vec<Range<usize>>,
}

impl Tokens {
    pub fn of(code: &str) -> Self {
        let (mut found, mut start) = (Self::default(), 0);
        loop {
            let (rest, moved) =
                (&code[start..], |it: Range<usize>| it.start + start..it.end + start);
            found.comments.extend(tokens::comments(rest).into_iter().map(moved));
            found.strings.extend(tokens::strings(rest).into_iter().map(moved));

            // A quotation mark that is never closed must not hide the comments after it.
            let is_open = |string: &mut Range<usize>| content(&code[string.clone()]).is_none();
            let Some(open) = found.strings.pop_if(is_open) else { return found };
            start = open.start + code[open].find('"').unwrap_or_default() + 1;
        }
    }
}

/// What stands between the quotation marks of a literal.
fn content(literal: &str) -> Option<&str> {
    literal.split_once('"')?.1.trim_end_matches('#').strip_suffix('"')
}

/// The contents of the string literals, any of which may be a path.
pub fn strings(code: &str) -> Vec<&str> {
    Tokens::of(code).strings.into_iter().filter_map(|string| content(&code[string])).collect()
}

/// The comments, and the lines that begin with `#` and a space: headings in a cell of the wrong type, or the comments of
/// another language.
pub fn remarks(code: &str) -> Vec<Range<usize>> {
    let Tokens { mut comments, strings } = Tokens::of(code);
    let bare = blanked(code, comments.iter().chain(&strings), ' ');
    let is_heading = |line: &str| regex!(r"^[ \t]*#+(\s|$)").is_match(line);
    let headings = lines(&bare).filter(|(_, line)| line.contains('#') && is_heading(line));
    comments.extend(headings.map(|(at, line)| at..at + line.len()));
    comments.sort_by_key(|comment| comment.start);
    comments
}

pub fn without_remarks(code: &str) -> String {
    blanked(code, &remarks(code), ' ')
}

/// Whether there is anything to run.
pub fn has_code(code: &str) -> bool {
    !without_remarks(code).trim().is_empty()
}

/// Whether the code calls `exercise`, which gives a verdict on an answer.
pub fn calls_exercise(code: &str) -> bool {
    code.contains("exercise(") && without_remarks(code).contains("exercise(")
}
