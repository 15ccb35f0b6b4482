//! What the tokens of a text tell without its syntax. The text may be unfinished or wrong.

use ra_ap_parser::{Edition, LexedStr, SyntaxKind, T};
use std::ops::Range;

/// Tells white space and comments from code. The parser counts doc comments as code, because they are attributes.
pub trait Blank {
    /// Whether this is white space or a comment of any kind.
    fn is_blank(&self) -> bool;
}

impl Blank for SyntaxKind {
    fn is_blank(&self) -> bool {
        self.is_trivia()
            || matches!(self, Self::DOC_COMMENT | Self::INNER_DOC_COMMENT | Self::OUTER_DOC_COMMENT)
    }
}

/// The tokens of a text with their ranges, without white space. All comments have the kind `COMMENT`.
pub(crate) fn tokens(text: &str) -> Vec<(SyntaxKind, Range<usize>)> {
    let lexed = LexedStr::new(Edition::Edition2021, text);
    let all = (0..lexed.len()).map(|at| (lexed.kind(at), lexed.text_range(at)));
    let all = all.filter(|(kind, _)| *kind != SyntaxKind::WHITESPACE);
    all.map(|(kind, range)| (if kind.is_blank() { SyntaxKind::COMMENT } else { kind }, range))
        .collect()
}

/// The ranges of the string literals.
pub fn strings(text: &str) -> Vec<Range<usize>> {
    let kinds = [SyntaxKind::STRING, SyntaxKind::BYTE_STRING, SyntaxKind::C_STRING];
    tokens(text).into_iter().filter(|(kind, _)| kinds.contains(kind)).map(|it| it.1).collect()
}

/// The ranges of the comments.
pub fn comments(text: &str) -> Vec<Range<usize>> {
    tokens(text)
        .into_iter()
        .filter(|(kind, _)| *kind == SyntaxKind::COMMENT)
        .map(|it| it.1)
        .collect()
}

/// The lines of a text with their line ends, each with whether it begins inside a string literal.
pub fn lines(text: &str) -> Vec<(&str, bool)> {
    let (mut strings, mut start) = (strings(text).into_iter().peekable(), 0);
    let lines = text.split_inclusive('\n').map(|line| {
        while strings.next_if(|string| string.end <= start).is_some() {}
        let is_inside = strings.peek().is_some_and(|string| string.start < start);
        start += line.len();
        (line, is_inside)
    });
    lines.collect()
}

/// The text with a `;` behind its code, before any last comments.
pub fn with_semicolon(text: &str) -> String {
    let last = tokens(text).into_iter().rfind(|(kind, _)| *kind != SyntaxKind::COMMENT);
    let (code, comments) = text.split_at(last.map_or(0, |(_, range)| range.end));
    format!("{code};{comments}")
}

/// Whether the byte offset `at` is inside a literal or a comment, where a word is not a name.
pub fn is_in_literal(text: &str, at: usize) -> bool {
    let word =
        text[..at].trim_end_matches(|sign: char| sign.is_alphanumeric() || sign == '_').len();
    if tokens(&text[word..]).first().is_some_and(|(kind, _)| [T![true], T![false]].contains(kind)) {
        return true;
    }
    // The token before the offset continues if a letter that is put there becomes a part of it.
    let last = tokens(&format!("{}a", &text[..at])).pop();
    last.is_some_and(|(kind, _)| kind.is_literal() || kind == SyntaxKind::COMMENT)
}

/// For each call whose arguments are still open at the end of `text`, the byte offset at which the name of its function,
/// method or macro ends. The innermost call comes first.
pub fn open_calls(text: &str) -> Vec<usize> {
    let mut tokens = tokens(text);
    tokens.retain(|(kind, _)| *kind != SyntaxKind::COMMENT);
    let mut open = vec![];
    for (at, (kind, _)) in tokens.iter().enumerate() {
        match kind {
            T!['('] | T!['['] | T!['{'] => open.push(at),
            T![')'] | T![']'] | T!['}'] => drop(open.pop()),
            _ => {}
        }
    }
    open.into_iter().rev().filter_map(|bracket| callee(&tokens[..=bracket])).collect()
}

/// The end of the name that is called, if the last of these tokens opens the arguments of a call.
fn callee(tokens: &[(SyntaxKind, Range<usize>)]) -> Option<usize> {
    match tokens {
        [.., (T![fn], _), _, _] => None,
        [.., (T![ident], name), (T![!], _), _] | [.., (T![ident], name), (T!['('], _)] => {
            Some(name.end)
        }
        // `sum::<Vec<f64>>(`
        [.., (T![>], _), (T!['('], _)] => {
            let mut depth = 0;
            let start = tokens.windows(2).rposition(|pair| {
                match (pair[0].0, pair[1].0) {
                    (T![-], T![>]) => {}
                    (_, T![>]) => depth += 1,
                    (_, T![<]) => depth -= 1,
                    _ => return false,
                }
                depth == 0
            })?;
            let [.., (T![ident], name), (T![:], _), (T![:], _)] = &tokens[..=start] else {
                return None;
            };
            Some(name.end)
        }
        _ => None,
    }
}
